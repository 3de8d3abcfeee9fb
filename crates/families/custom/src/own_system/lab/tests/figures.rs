//! The simulation reproduces results of queueing theory and probability.

use super::*;

fn one_server(rate: u32, server: &str, seconds: u64) -> Trial<SystemLab> {
    system(&format!("[client.C]; rate = {rate}; calls = ['S']; [service.S]; {server}")).run_until_ms(seconds * 1_000)
}

#[test]
fn one_worker_is_an_m_m_1_queue() {
    assert_near(figures(&one_server(80, "workers = 1; takes = '~10ms'", 1_500), "C").mean_us, 50_000, 7);
}

#[test]
fn four_workers_follow_erlang_c() {
    assert_near(figures(&one_server(300, "workers = 4; takes = '~10ms'", 200), "C").mean_us, 15_100, 4);
}

#[test]
fn no_queue_follows_erlang_b() {
    assert_near(1_000 - success_permille(&one_server(300, "workers = 4; takes = '10ms'; queue = 0", 100), "C"), 206, 4);
}

#[test]
fn percentiles_are_met() {
    let measured = figures(&one_server(500, "takes = { p50 = '20ms', p99 = '200ms' }", 60), "S");
    assert_near(measured.p50_us, 20_000, 4);
    assert_near(measured.p99_us, 200_000, 6);
}

#[test]
fn errors_in_a_chain_multiply() {
    let text = "[client.C]; rate = 500; calls = ['A']; [service.A]; errors = '10%'; calls = ['B']
        [service.B]; errors = '10%'; calls = ['D']; [service.D]; errors = '10%'";
    assert_near(success_permille(&system(text).run_until_ms(30_000), "C"), 729, 2);
}

#[test]
fn retries_in_a_chain_multiply() {
    let text =
        "[client.C]; rate = 10; calls = [{ to = 'A', retries = 2 }]; [service.A]; calls = [{ to = 'B', retries = 2 }]
        [service.B]; calls = [{ to = 'D', retries = 2 }]; [service.D]; errors = '100%'";
    let run = system(text).run_until_ms(10_000);
    assert!(figures(&run, "C").received > 50);
    assert_eq!(figures(&run, "D").received, 27 * figures(&run, "C").received);
    run.assert_no_violation();
}

#[test]
fn parallel_calls_take_as_long_as_the_slowest() {
    let run = system("[client.C]; rate = 200; calls = [['S', 'S', 'S', 'S']]; [service.S]; takes = '~10ms'")
        .run_until_ms(50_000);
    assert_near(figures(&run, "C").mean_us, 20_833, 2);
}

#[test]
fn a_cache_misses_once_for_each_ttl() {
    let text = "[client.C]; rate = 9; calls = ['K']; [cache.K]; keys = 1; ttl = '1s'; calls = ['D']; [database.D]";
    let run = system(text).run_until_ms(1_000_000);
    assert_near(1_000 * figures(&run, "D").received / figures(&run, "K").received, 100, 4);
}

#[test]
fn a_bulkhead_keeps_browsing_up_while_payments_is_slow() {
    let outage = |text: &str| {
        let text = text.replace("latency = \"10ms\"", "latency = \"0ms\"");
        let event = "[[event]]\nat = '10s'\nuntil = '30s'\non = 'Payments'\ntakes = '3s'";
        Scenario::<SystemLab>::new(&ENTRY).system(&format!("{text}{event}")).run_until_ms(40_000)
    };
    let plain = outage(SHOP);
    assert_eq!(plain.violated(), ["c1-success", "c1-p99"]);
    assert!(success_permille(&plain, "Browsers") < 750);
    assert_eq!(plain.metric("objectives-missed"), 0, "it recovers");
    let protected = outage(&SHOP.replace("[\"Payments\",", "[{ to = \"Payments\", limit = 4 },"));
    assert_eq!(figures(protected.assert_no_violation(), "Browsers").failed, 0);
}
