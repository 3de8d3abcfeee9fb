//! Sites that want the same seat on a healthy network.

use super::*;

fn crowded(settings: &str) -> Scenario<ShopLab> {
    shop().set("nodes=5 latency-ms=50..60 seating=reserved").set(settings)
}

#[test]
fn competing_sites_sell_every_reserved_seat() {
    for seed in 1..=10 {
        let run = crowded("").seed(seed).run_until_ms(15_000);
        assert_eq!(run.assert_no_violation().metric("sold"), 30, "seed {seed}");
    }
}

#[test]
fn every_site_keeps_selling_under_overload() {
    for settings in ["", "nodes=7 customer-every-ms=900 latency-ms=48..50", "customer-every-ms=100"] {
        let run = crowded("stock=500").set(settings).run_until_ms(30_000);
        let sold = &run.assert_no_violation().oracle().sold;
        assert!(run.metric("sold") >= 100 && sold.values().all(|&count| count > 0), "{settings}: {sold:?}");
    }
}

#[test]
fn sales_go_on_when_only_one_fits_into_a_timeout() {
    assert_eq!(crowded("latency-ms=80..90").run_until_ms(20_000).assert_no_violation().metric("sold"), 30);
}

#[test]
fn reads_interrupt_neither_each_other_nor_sales() {
    let [reads, refused] = crowded("read-percent=100").run_until_ms(10_000).metrics(["reads", "refused"]);
    assert!(reads >= 95 && refused == 0, "{reads} reads, {refused} refused");
    let mixed = crowded("read-percent=50 stock=500").run_until_ms(10_000);
    let [reads, sold] = mixed.assert_no_violation().metrics(["reads", "sold"]);
    assert!(reads >= 40 && sold >= 20, "{reads} reads, {sold} sold");
}

#[test]
fn a_duel_over_the_last_general_ticket_ends() {
    for seed in 1..=10 {
        let run = crowded("seating=general nodes=7 stock=1").seed(seed).run_until_ms(3_000);
        assert_eq!(run.assert_no_violation().metric("sold"), 1, "seed {seed}");
    }
}
