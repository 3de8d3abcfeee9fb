//! What one server does, event by event, and what is said of several.

use serde_json::{Value, json};
use session::{Run, Session};
use sim::NodeId;
use sim::testing::{Bench, Unsynced};

use super::super::{Config, ENTRY, Leader, Msg, Note, Op, Timer, Topology, neighbours};
use super::LeadersLab;

const N2: NodeId = NodeId(1);

fn bench(node: u32) -> Bench<Leader> {
    Bench::boot(NodeId(node), 3, Config { nodes: 3, copy_us: 100_000, ..Config::default() }).0
}

/// The messages with which a server tells of what is new.
fn copies(bench: &mut Bench<Leader>) -> Vec<Msg> {
    bench.fire(Timer::Copy).sent().into_iter().map(|sent| sent.msg).collect()
}

#[test]
fn a_change_is_sent_until_the_others_have_it_and_then_no_more() {
    let (mut n1, mut n2) = (bench(0), bench(1));
    n1.request(Op::Write("Home".into()));
    let sent = n1.fire(Timer::Copy).sent();
    assert!(sent.len() == 2 && sent.iter().all(|sent| sent.durable));
    let effects = n2.message(NodeId(0), sent[0].msg.clone());
    assert_eq!(effects.notes(), [&Note::CaughtUp]);
    n1.message(N2, effects.sent()[0].msg.clone());
    assert_eq!(n1.fire(Timer::Copy).to(), [NodeId(2)]);
    n1.message(NodeId(2), effects.sent()[0].msg.clone());
    assert!(copies(&mut n1).is_empty());
    // n2 knows that n1 has it, and tells only n3.
    assert_eq!(n2.fire(Timer::Copy).to(), [NodeId(2)]);
}

#[test]
fn whoever_writes_after_a_conflict_ends_it() {
    let (mut n1, mut n2) = (bench(0), bench(1));
    n1.request(Op::Write("Home".into()));
    n2.request(Op::Write("Start".into()));
    let from_n1 = copies(&mut n1).remove(0);
    assert!(matches!(n2.message(NodeId(0), from_n1).notes()[..], [Note::Conflict(..), Note::CaughtUp]));
    assert_eq!(n2.node().title(super::super::Conflicts::Keep), "Home | Start");
    assert_eq!(n2.node().title(super::super::Conflicts::Merge), "Home Start");
    n2.request(Op::Write("Welcome".into()));
    let from_n2 = copies(&mut n2).remove(0);
    assert_eq!(n1.message(N2, from_n2).notes(), [&Note::CaughtUp]);
    assert_eq!(n1.node().title(super::super::Conflicts::Keep), "Welcome");
}

#[test]
fn what_is_acknowledged_survives_a_crash() {
    let mut n1 = bench(0);
    n1.request(Op::Write("Home".into()));
    n1.sync();
    n1.request(Op::Write("Start".into()));
    n1.reboot(Unsynced::Lost);
    assert_eq!(n1.node().title(super::super::Conflicts::Keep), "Home");
    assert_eq!(copies(&mut n1).len(), 2, "nobody has acknowledged it");
}

#[test]
fn each_topology_reaches_everybody() {
    for (topology, links) in [(Topology::All, 12), (Topology::Ring, 4), (Topology::Star, 6)] {
        let of = |node| neighbours(topology, NodeId(node), 4);
        assert_eq!((0..4).flat_map(of).count(), links);
        let mut reached = vec![NodeId(2)];
        for _ in 0..4 {
            let next: Vec<NodeId> = reached.iter().flat_map(|node| of(node.0)).collect();
            reached.extend(next);
        }
        assert!((0..4).all(|node| reached.contains(&NodeId(node))), "{topology:?}");
    }
}

/// A run in which servers write nothing by themselves.
fn play(variant: &str, settings: &[(&str, &str)], commands: &Value, until_us: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.iter().chain(&[("write-every-ms", "0")]) {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn titles(session: &Session) -> Vec<String> {
    let nodes = session.state().nodes.into_iter();
    nodes.map(|node| node.detail["title"].as_str().unwrap_or_default().to_owned()).collect()
}

fn write(at_ms: u64, node: &str, text: &str) -> Value {
    json!({"at_us": at_ms * 1_000, "do": "request", "node": node, "op": {"write": text}})
}

#[test]
fn the_later_write_loses_to_the_faster_clock() {
    // n1 is two seconds fast. A second after its change, n2 has seen that and replaces it.
    let commands = json!([
        {"at_us": 0, "do": "clock", "node": "n1", "offset_us": 2_000_000},
        write(100, "n1", "Draft"),
        write(1_100, "n2", "Final"),
    ]);
    let broken = play("lww-with-skew", &[], &commands, 3_000_000);
    assert_eq!((titles(&broken), &broken.metrics()["lost-updates"]), (vec!["Draft".to_owned(); 3], &json!(1)));
    // A clock that never falls behind what it has seen mends that.
    let mended = play("correct", &[("conflicts", "last-write-wins")], &commands, 3_000_000);
    assert_eq!((titles(&mended), &mended.metrics()["lost-updates"]), (vec!["Final".to_owned(); 3], &json!(0)));
}

#[test]
fn two_counts_of_one_hide_a_conflict_for_ever() {
    let commands = json!([write(100, "n1", "Home"), write(100, "n2", "Start")]);
    assert_eq!(titles(&play("correct", &[], &commands, 3_000_000)), ["Home | Start"; 3]);
    let different = titles(&play("counter-called-vector-clock", &[], &commands, 3_000_000));
    assert_eq!((different[0].as_str(), different[1].as_str()), ("Home", "Start"));
}

#[test]
fn a_ring_is_broken_by_one_server_and_an_all_to_all_network_is_not() {
    let reached = |topology: &str| {
        let commands = json!([{"at_us": 0, "do": "crash", "node": "n2"}, write(100, "n1", "Home")]);
        titles(&play("correct", &[("topology", topology)], &commands, 3_000_000))[2] == "Home"
    };
    assert_eq!(["all", "ring", "star"].map(reached), [true, false, true]);
}

#[test]
fn a_workload_that_was_off_can_be_switched_on() {
    let on = json!([{"at_us": 1_000_000, "do": "set", "key": "write-every-ms", "value": 300}]);
    assert_ne!(play("correct", &[], &on, 3_000_000).metrics()["writes"], 0);
}

#[test]
fn a_server_that_is_added_later_gets_the_title() {
    let commands = json!([write(100, "n1", "Home"), {"at_us": 1_000_000, "do": "add-node", "node": "n4"}]);
    let session = play("correct", &[], &commands, 6_000_000);
    assert_eq!(titles(&session), ["Home"; 4]);
    assert!(session.violation().is_none());
}

#[test]
fn last_write_wins_violates_no_lost_update() {
    let commands = json!([write(100, "n1", "Home"), write(100, "n2", "Start")]);
    let verdicts = play("correct", &[("conflicts", "last-write-wins")], &commands, 1_000_000).verdicts();
    assert_eq!((verdicts[0].property, verdicts[0].status), ("no-lost-update", "violated"));
}

#[test]
fn a_shorter_delay_applies_to_writes_that_already_wait() {
    let commands =
        json!([write(100, "n1", "Home"), {"at_us": 200_000, "do": "set", "key": "copy-after-ms", "value": 10}]);
    assert_eq!(titles(&play("correct", &[("copy-after-ms", "10000")], &commands, 1_000_000)), ["Home"; 3]);
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<LeadersLab>::new(&ENTRY), "src/multi_leader/scripts");
}
