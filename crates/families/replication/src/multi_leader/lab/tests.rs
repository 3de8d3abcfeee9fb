//! One server event by event, and whole runs.

use lab::cmd::{self, LabCommand};
use sim::NodeId;
use sim::testing::{Bench, Unsynced};
use testkit::{Scenario, Trial};

use super::super::{Config, Conflicts, ENTRY, Leader, Msg, Note, Op, Policy, Timer, Topology, neighbors};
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
    assert_eq!(n2.node().state.title(Policy::Keep), "Home | Start");
    assert_eq!(n2.node().state.title(Policy::Concatenate), "Home Start");
    n2.request(Op::Write("Welcome".into()));
    let from_n2 = copies(&mut n2).remove(0);
    assert_eq!(n1.message(N2, from_n2).notes(), [&Note::CaughtUp]);
    assert_eq!(n1.node().state.title(Policy::Keep), "Welcome");
}

#[test]
fn what_is_acknowledged_survives_a_crash() {
    let mut n1 = bench(0);
    n1.request(Op::Write("Home".into()));
    n1.sync();
    n1.request(Op::Write("Start".into()));
    n1.reboot(Unsynced::Lost);
    assert_eq!(n1.node().state.title(Policy::Keep), "Home");
    assert_eq!(copies(&mut n1).len(), 2, "nobody has acknowledged it");
}

#[test]
fn each_topology_reaches_everybody() {
    for (topology, links) in [(Topology::All, 12), (Topology::Ring, 4), (Topology::Star, 6)] {
        let of = |node| neighbors(topology, NodeId(node), 4);
        assert_eq!((0..4).flat_map(of).count(), links);
        let mut reached = vec![NodeId(2)];
        for _ in 0..4 {
            let next: Vec<NodeId> = reached.iter().flat_map(|node| of(node.0)).collect();
            reached.extend(next);
        }
        assert!((0..4).all(|node| reached.contains(&NodeId(node))), "{topology:?}");
    }
}

/// A run in which servers generate no writes.
fn quiet(settings: &str) -> Scenario<LeadersLab> {
    Scenario::new(&ENTRY).set("write-every-ms=0").set(settings)
}

/// The title at each server; empty if it is down.
fn titles(run: &Trial<LeadersLab>) -> Vec<String> {
    let title = |id| run.world().node(id).map(|leader| leader.state.title(Policy::Keep)).unwrap_or_default();
    run.world().node_ids().map(title).collect()
}

fn write(node: &str, text: &str) -> LabCommand {
    cmd::request(node, Op::Write(text.into()))
}

fn concurrent_writes(settings: &str) -> Scenario<LeadersLab> {
    quiet(settings).at_ms(100, write("n1", "Home")).at_ms(100, write("n2", "Start"))
}

#[test]
fn the_later_write_loses_to_the_faster_clock() {
    // n1 is two seconds fast. A second after its change, n2 has seen that and replaces it.
    let skewed = quiet("")
        .at_ms(0, cmd::clock("n1", 2_000_000, 0))
        .at_ms(100, write("n1", "Draft"))
        .at_ms(1_100, write("n2", "Final"));
    let broken = skewed.clone().variant("lww-with-skew").run_until_ms(3_000);
    assert_eq!((titles(&broken), broken.metric("lost-updates")), (vec!["Draft".to_owned(); 3], 1));
    // A clock that never falls behind what it has seen mends that.
    let mended = skewed.set("conflicts=last-write-wins").run_until_ms(3_000);
    assert_eq!((titles(&mended), mended.metric("lost-updates")), (vec!["Final".to_owned(); 3], 0));
}

#[test]
fn two_counts_of_one_hide_a_conflict_for_ever() {
    assert_eq!(titles(&concurrent_writes("").run_until_ms(3_000)), ["Home | Start"; 3]);
    let different = titles(&concurrent_writes("").variant("counter-called-vector-clock").run_until_ms(3_000));
    assert_eq!((different[0].as_str(), different[1].as_str()), ("Home", "Start"));
}

#[test]
fn a_ring_is_broken_by_one_server_and_an_all_to_all_network_is_not() {
    let reached = |topology: &str| {
        let scenario =
            quiet(&format!("topology={topology}")).at_ms(0, cmd::crash("n2")).at_ms(100, write("n1", "Home"));
        titles(&scenario.run_until_ms(3_000))[2] == "Home"
    };
    assert_eq!(["all", "ring", "star"].map(reached), [true, false, true]);
}

#[test]
fn a_workload_that_was_off_can_be_switched_on() {
    let run = quiet("").at_ms(1_000, cmd::set(Config::WRITE_EVERY_MS, 300)).run_until_ms(3_000);
    assert_ne!(run.metric("writes"), 0);
}

#[test]
fn a_server_that_is_added_later_gets_the_title() {
    let run = quiet("").at_ms(100, write("n1", "Home")).at_ms(1_000, cmd::add_node("n4")).run_until_ms(6_000);
    assert_eq!(titles(&run), ["Home"; 4]);
    run.assert_no_violation();
}

#[test]
fn last_write_wins_violates_no_lost_update() {
    assert_eq!(concurrent_writes("conflicts=last-write-wins").run_until_ms(1_000).violated(), ["no-lost-update"]);
}

#[test]
fn a_shorter_delay_applies_to_writes_that_already_wait() {
    let scenario =
        quiet("copy-after-ms=10000").at_ms(100, write("n1", "Home")).at_ms(200, cmd::set(Config::COPY_AFTER_MS, 10));
    assert_eq!(titles(&scenario.run_until_ms(1_000)), ["Home"; 3]);
}

/// The merged title at each server after two concurrent edits of `base`.
fn merged(base: &str, edits: [&str; 2]) -> Vec<String> {
    let scenario = quiet("conflicts=merge merge=words").at_ms(100, write("n3", base));
    let run = scenario.at_ms(1_000, write("n1", edits[0])).at_ms(1_000, write("n2", edits[1])).run_until_ms(2_000);
    run.assert_no_violation();
    ["n1", "n2", "n3"].map(|node| run.node(node).state.title(Policy::MergeWords)).to_vec()
}

#[test]
fn a_merge_applies_the_additions_and_deletions_of_both_edits() {
    assert_eq!(merged("Toy Sale", ["Big Toy Sale", "Book Sale"]), ["Big Book Sale"; 3]);
    assert_eq!(merged("Sale", ["Sale Today", "Big Sale"]), ["Big Sale Today"; 3]);
    assert_eq!(merged("Sale", ["Big Sale", "Big Sale"]), ["Big Sale"; 3]);
    assert_eq!(merged("Toy Sale", ["Toy", "Sale"]), [""; 3]);
}

#[test]
fn a_word_that_is_added_again_survives_a_concurrent_deletion() {
    let run = quiet("conflicts=merge merge=words")
        .at_ms(100, write("n3", "Big Sale"))
        .at_ms(1_000, write("n1", "Sale"))
        .at_ms(1_000, write("n2", "Sale"))
        .at_ms(1_010, write("n2", "Big Sale"))
        .run_until_ms(2_000);
    run.assert_no_violation();
    assert_eq!(run.node("n1").state.title(Policy::MergeWords), "Big Sale");
}

#[test]
fn merging_can_be_switched_on_and_off_during_a_run() {
    let mut scenario = Scenario::<LeadersLab>::new(&ENTRY).set("write-every-ms=200 merge=words");
    for (index, policy) in (1..12).zip([Conflicts::Merge, Conflicts::Keep].into_iter().cycle()) {
        scenario = scenario.at_ms(index * 450, cmd::set(Config::CONFLICTS, policy));
    }
    scenario.run_until_ms(6_000).assert_no_violation();
}

#[test]
fn a_deletion_counts_although_merging_was_off_when_it_was_made() {
    for settings in ["merge=words", "conflicts=merge", "conflicts=keep"] {
        let scenario = quiet(settings)
            .at_ms(100, write("n1", "Hot Tea"))
            .at_ms(1_000, write("n1", "Tea"))
            .at_ms(1_000, write("n2", "Hot Tea Now"))
            .at_ms(2_000, cmd::set(Config::CONFLICTS, Conflicts::Merge))
            .at_ms(2_000, cmd::set_text("merge", "words"));
        let run = scenario.run_until_ms(4_000);
        let state = &run.assert_no_violation().node("n3").state;
        assert_eq!(state.title(Policy::MergeWords), "Tea Now", "{settings}");
        assert!(run.oracle().edits.fault(&state.versions, "Hot Tea Now").is_some(), "{settings}");
    }
}

#[test]
fn edits_that_last_write_wins_dropped_do_not_count_in_a_later_merge() {
    for seed in 1..=30 {
        let run = Scenario::<LeadersLab>::new(&ENTRY)
            .seed(seed)
            .set("write-every-ms=200 merge=words conflicts=merge")
            .at_ms(500, cmd::set(Config::CONFLICTS, Conflicts::LastWriteWins))
            .at_ms(1_500, cmd::set(Config::CONFLICTS, Conflicts::Merge))
            .run_until_ms(2_500);
        assert!(!run.violated().contains(&"merge-keeps-edits"), "seed {seed}");
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<LeadersLab>::new(&ENTRY), "src/multi_leader/scripts");
}
