//! Whole runs of both stores.

mod contention;
mod oracle;
mod reserved;
mod scene;

use check::{Oracle, Status};
use lab::cmd;
use sim::NodeId;
use sim::testing::{Bench, Unsynced};
use testkit::Scenario;

use super::super::oracle::{MAJORITY_SERVES, NO_OVERSELLING};
use super::super::{Config, ENTRY, Msg, Note, Op, Ret, Site, Store};
use super::ShopLab;

fn shop() -> Scenario<ShopLab> {
    Scenario::new(&ENTRY)
}

/// n1 is alone from the first to the twelfth second.
fn partitioned() -> Scenario<ShopLab> {
    shop().at_ms(1_000, cmd::partition(&[&["n1"], &["n2", "n3"]])).at_ms(12_000, cmd::heal_all())
}

#[test]
fn one_store_refuses_and_the_other_one_oversells() {
    let cp = partitioned().run_until_ms(16_000);
    assert!(cp.metric("refused") > 5);
    assert_eq!(cp.metrics(["oversold", "sold"]), [0, 30]);
    let available = partitioned().set("store=ap");
    let ap = available.run_until_ms(16_000);
    assert_eq!(ap.metrics(["refused", "availability-ppm"]), [0, 1_000_000]);
    let oversold = ap.metric("oversold");
    assert!(oversold > 5);
    assert_eq!(ap.metrics(["apologies", "sold"]), [oversold, 30 + oversold]);
    assert_eq!((cp.status(&NO_OVERSELLING), ap.status(&NO_OVERSELLING)), (Status::Holds, Status::Violated));
    // Everybody agrees in the end that nothing is left.
    let stage = available.session_at_ms(16_000).stage();
    assert!(stage.nodes.iter().all(|node| node.remark.as_ref().unwrap().starts_with("0 left")));
}

#[test]
fn the_majority_side_goes_on_selling_unless_it_asks_everybody() {
    let sold = |variant: &str| {
        let run = partitioned().variant(variant).set("stock=500").run_until_ms(9_000);
        (run.metric("sold"), run.status(&MAJORITY_SERVES) == Status::Violated)
    };
    let ((majority, fine), (all, broken)) = (sold("correct"), sold("refuses-on-majority-side"));
    assert!(majority > 30 && !fine && all < 12 && broken, "{majority} {all}");
}

#[test]
fn agreement_takes_two_round_trips_even_when_nothing_is_cut() {
    let took = |store: &str| shop().set(store).run_until_ms(4_000).metric("answer-us-p50");
    assert!((30_000..60_000).contains(&took("store=cp")) && took("store=ap") < 1_000);
}

fn bench(node: u32, store: Store) -> Bench<Site> {
    let config = Config { nodes: 3, store, stock: 1, patience_us: 500_000, ..Config::default() };
    Bench::boot(NodeId(node), 3, config).0
}

#[test]
fn a_ticket_belongs_to_whom_most_have_promised_it_even_after_a_crash() {
    let (mut n1, mut n2, mut n3) = (bench(0, Store::Cp), bench(1, Store::Cp), bench(2, Store::Cp));
    let ask = n1.request(Op::Buy).1.sent()[0].msg.clone();
    let promise = n2.message(NodeId(0), ask).sent()[0].msg.clone();
    let accept = n1.message(NodeId(1), promise).sent()[0].msg.clone();
    let accepted = n2.message(NodeId(0), accept).sent()[0].msg.clone();
    assert!(matches!(n1.message(NodeId(1), accepted).notes()[..], [Note::Answered { ret: Ret::Sold, .. }]));
    // n3 has heard nothing, and wants the same ticket. n2 remembers whose it is.
    n2.reboot(Unsynced::Kept);
    let ask = n3.request(Op::Buy).1.sent()[0].msg.clone();
    let promise = n2.message(NodeId(2), ask).sent()[0].msg.clone();
    let accept = n3.message(NodeId(1), promise).sent()[0].msg.clone();
    assert!(matches!(accept, Msg::Accept { owner: NodeId(0), .. }), "{accept:?}");
    let accepted = n2.message(NodeId(2), accept).sent()[0].msg.clone();
    assert!(matches!(n3.message(NodeId(1), accepted).notes()[..], [Note::Answered { ret: Ret::SoldOut, .. }]));
}

#[test]
fn equal_counts_hide_a_sale() {
    let both_sell = shop()
        .set("customer-every-ms=0 store=ap")
        .commands(["n1", "n2"].map(|site| cmd::request(site, Op::Buy).at_ms(100)));
    let left = |variant: &str| {
        both_sell.clone().variant(variant).session_at_ms(2_000).stage().nodes[2].remark.clone().unwrap()
    };
    assert_eq!((left("correct"), left("counter-called-vector-clock")), ("28 left".into(), "29 left".into()));
}

#[test]
fn a_workload_that_was_off_can_be_switched_on() {
    let scenario = shop().set("customer-every-ms=0").at_ms(1_000, cmd::set(Config::CUSTOMER_EVERY_MS, 300));
    assert!(scenario.run_until_ms(3_000).metric("sold") > 3);
}

#[test]
fn switching_back_to_the_cp_store_does_not_cancel_the_bill() {
    let scenario = partitioned().set("store=ap").at_ms(11_000, cmd::set(Config::STORE, Store::Cp));
    assert!(scenario.run_until_ms(14_000).metric("apologies") > 5);
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<ShopLab>::new(&ENTRY), "src/cap/scripts");
}
