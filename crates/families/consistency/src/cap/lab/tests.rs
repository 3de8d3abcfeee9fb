//! What is said of consistency and availability, held against the lab.

use serde_json::{Value, json};
use session::{Run, Session};
use sim::NodeId;
use sim::testing::{Bench, Unsynced};

use super::super::{Config, ENTRY, Msg, Note, Op, Ret, Site, Store};
use super::ShopLab;

fn play(variant: &str, settings: &[(&str, &str)], commands: &Value, until_us: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn metric(session: &Session, key: &str) -> u64 {
    session.metrics()[key].as_u64().unwrap()
}

/// n1 is alone from the first to the twelfth second.
fn cut() -> Value {
    json!([
        {"at_us": 1_000_000, "do": "partition", "groups": [["n1"], ["n2", "n3"]]},
        {"at_us": 12_000_000, "do": "heal-all"},
    ])
}

#[test]
fn one_store_refuses_and_the_other_one_oversells() {
    let cp = play("correct", &[], &cut(), 16_000_000);
    assert!(metric(&cp, "refused") > 5 && metric(&cp, "oversold") == 0 && metric(&cp, "sold") == 30);
    let ap = play("correct", &[("store", "ap")], &cut(), 16_000_000);
    assert_eq!((metric(&ap, "refused"), metric(&ap, "availability-ppm")), (0, 1_000_000));
    assert!(metric(&ap, "oversold") > 5);
    assert_eq!(
        (metric(&ap, "apologies"), metric(&ap, "sold")),
        (metric(&ap, "oversold"), 30 + metric(&ap, "oversold"))
    );
    assert_eq!((cp.verdicts()[0].status, ap.verdicts()[0].status), ("holds", "violated"));
    // Everybody agrees in the end that nothing is left.
    assert!(ap.stage().nodes.iter().all(|node| node.remark.as_ref().unwrap().starts_with("0 left")));
}

#[test]
fn the_majority_side_goes_on_selling_unless_it_asks_everybody() {
    let sold = |variant: &str| {
        let session = play(variant, &[("stock", "500")], &cut(), 9_000_000);
        (metric(&session, "sold"), session.verdicts()[1].status == "violated")
    };
    let ((majority, fine), (all, broken)) = (sold("correct"), sold("refuses-on-majority-side"));
    assert!(majority > 30 && !fine && all < 12 && broken, "{majority} {all}");
}

#[test]
fn agreement_takes_two_ways_there_and_back_even_when_nothing_is_cut() {
    let took = |store: &str| metric(&play("correct", &[("store", store)], &json!([]), 4_000_000), "answer-us-p50");
    assert!((30_000..60_000).contains(&took("cp")) && took("ap") < 1_000);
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
    let commands = json!([
        {"at_us": 100_000, "do": "request", "node": "n1", "op": "buy"},
        {"at_us": 100_000, "do": "request", "node": "n2", "op": "buy"},
    ]);
    let left = |variant: &str| {
        let settings = [("customer-every-ms", "0"), ("store", "ap")];
        play(variant, &settings, &commands, 2_000_000).stage().nodes[2].remark.clone().unwrap()
    };
    assert_eq!((left("correct"), left("counter-called-vector-clock")), ("28 left".into(), "29 left".into()));
}

#[test]
fn a_workload_that_was_off_can_be_switched_on() {
    let on = json!([{"at_us": 1_000_000, "do": "set", "key": "customer-every-ms", "value": 300}]);
    assert!(metric(&play("correct", &[("customer-every-ms", "0")], &on, 3_000_000), "sold") > 3);
}

#[test]
fn switching_back_to_the_cp_store_does_not_cancel_the_bill() {
    let back = json!({"at_us": 11_000_000, "do": "set", "key": "store", "value": "cp"});
    let session = play("correct", &[("store", "ap")], &json!([cut()[0], back, cut()[1]]), 14_000_000);
    assert!(metric(&session, "apologies") > 5);
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<ShopLab>::new(&ENTRY), "src/cap/scripts");
}
