//! Which store keeps which promise, in many runs, and what it costs.

use serde_json::{Value, json};
use session::{Run, Session};
use sim::NodeId;
use sim::testing::Bench;

use super::super::oracle::PROPERTIES;
use super::super::{Config, ENTRY, Msg, Node, Note, Store};
use super::TalkLab;

fn play(variant: &str, seed: u64, settings: &[(&str, &str)], commands: &Value, until_us: u64) -> Session {
    let mut run = Run { seed, variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

/// One slow link, and one that is cut for a while.
fn trouble(seed: u64) -> Value {
    let node = |number: u64| format!("n{}", number % 3 + 1);
    let (one, other, third) = (node(seed), node(seed + 1), node(seed + 2));
    json!([
        {"at_us": 0, "do": "link", "from": one, "to": other, "both": false, "latency_us": 400_000},
        {"at_us": 4_000_000, "do": "cut", "from": other, "to": third},
        {"at_us": 5_000_000, "do": "heal-all"},
        {"at_us": 6_000_000, "do": "crash", "node": third},
        {"at_us": 6_500_000, "do": "restart", "node": third},
    ])
}

#[test]
fn each_store_keeps_its_promises_and_breaks_all_others() {
    for store in Store::ALL {
        let mut broken = [false; PROPERTIES.len()];
        for seed in 0..40 {
            let settings = [("store", sim::Named::name(&store)), ("thread-every-ms", "300")];
            let verdicts = play("correct", seed, &settings, &trouble(seed), 12_000_000).verdicts();
            for (place, verdict) in verdicts.iter().enumerate().take(PROPERTIES.len()) {
                assert_ne!(verdict.status, "violated", "{store:?}, seed {seed}: {verdict:?}");
                broken[place] |= verdict.reason.is_some();
            }
        }
        let promised: Vec<bool> = (0..PROPERTIES.len()).map(|place| store.promises(place)).collect();
        assert_eq!(broken.map(|broken| !broken).to_vec(), promised, "{store:?}");
    }
}

#[test]
fn a_stronger_store_is_not_blamed_for_what_a_weaker_one_has_left() {
    let commands = json!([
        {"at_us": 0, "do": "link", "from": "n1", "to": "n3", "both": false, "latency_us": 400_000},
        {"at_us": 4_000_000, "do": "set", "key": "store", "value": "causal"},
    ]);
    let pane = play("correct", 1, &[("store", "eventual")], &commands, 8_000_000)
        .pane("guarantees", &view::PaneAsk::default());
    let cells = &json!(pane)["blocks"][1]["rows"][2]["cells"];
    assert_eq!([&cells[2][0]["mark"], &cells[3][0]["mark"]], ["yes", "no"]);
}

#[test]
fn no_switch_between_stores_is_a_violation() {
    for (first, second) in Store::ALL.into_iter().flat_map(|first| Store::ALL.map(|second| (first, second))) {
        for seed in 0..6 {
            let mut commands = trouble(seed);
            let set = json!({"at_us": 7_000_000, "do": "set", "key": "store", "value": sim::Named::name(&second)});
            commands.as_array_mut().unwrap().push(set);
            let settings = [("store", sim::Named::name(&first)), ("thread-every-ms", "300")];
            let violation = play("correct", seed, &settings, &commands, 12_000_000).violation();
            assert_eq!(violation, None, "{first:?} to {second:?}, seed {seed}");
        }
    }
}

#[test]
fn the_less_is_promised_the_sooner_a_write_is_done() {
    let took = |store: &str, what: &str| {
        let session = play("correct", 1, &[("store", store), ("latency-ms", "10")], &json!([]), 20_000_000);
        session.metrics()[what].as_u64().unwrap() / 1_000
    };
    // To the replica nearby and back: 20 ms. To n1, from there to the replica nearby, and back: 30 ms and more.
    assert_eq!(["strong", "sequential", "causal", "eventual"].map(|store| took(store, "read-us-mean")), [20; 4]);
    let writes = ["strong", "sequential", "causal", "eventual"].map(|store| took(store, "write-us-mean"));
    assert!(writes[1] > 30 && writes[2] < 23 && writes[3] < 23, "{writes:?}");
}

#[test]
fn a_causal_replica_holds_an_answer_back_until_its_question_is_there() {
    let bench = |node, bugs| {
        let config = Config { store: Store::Causal, bugs, ..Config::default() };
        Bench::<Node>::boot(NodeId(node), 6, config).0
    };
    let origin = |client| algorithms::client::Origin { client: NodeId(client), session: 1, number: 1 };
    let write = |client: u32| Msg::Write {
        origin: origin(client),
        key: super::super::key(1, client - 3),
        value: client.into(),
    };
    let copy = |bench: &mut Bench<Node>| bench.fire(super::super::Timer::Copy).sent()[0].msg.clone();
    for (bugs, early) in [
        (super::super::Bugs::default(), "nothing"),
        (super::super::Bugs { reply_before_comment: true, ..super::super::Bugs::default() }, "c2"),
    ] {
        let (mut n1, mut n2, mut n3) = (bench(0, bugs), bench(1, bugs), bench(2, bugs));
        n1.message(NodeId(3), write(3));
        let question = copy(&mut n1);
        n2.message(NodeId(0), question.clone());
        n2.message(NodeId(4), write(4));
        let answer = copy(&mut n2);
        let shows = |bench: &Bench<Node>| super::super::client::authors(&bench.node().server().unwrap().thread(1));
        let held = n3.message(NodeId(1), answer).notes() == [&Note::Waits];
        assert_eq!((shows(&n3).as_str(), held), (early, early == "nothing"));
        n3.message(NodeId(0), question);
        assert_eq!(shows(&n3), "c1 c2");
    }
}

#[test]
fn the_table_lists_what_is_checked() {
    let session = play("correct", 1, &[], &json!([]), 1_000_000);
    let verdicts = session.verdicts();
    assert!(verdicts.iter().zip(&PROPERTIES).all(|(verdict, property)| verdict.property == property.id));
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<TalkLab>::new(&ENTRY), "src/consistency_models/scripts");
}
