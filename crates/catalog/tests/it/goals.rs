//! What each lab invites to comes true on its cluster, as it is said, and is taken back by going back in time.

use lab::commands::NamedCommand;
use lab::info::predicate::Predicate;
use lab::{Goal, VariantKind};
use serde_json::json;
use session::{Run, Session};
use view::timeline::MarkKind;

/// How long a beat may take, in µs of simulated time, and how often one looks meanwhile.
const BEAT_US: u64 = 8_000_000;
const LOOK_US: u64 = 1_000;
/// A line of the card has room for so many characters.
const LINE_CHARS: usize = 90;

/// What somebody does at each beat of a lab, from the invitation on: a button by its place, something else, or nothing.
enum Try {
    Press(usize),
    Do(fn(&mut Session)),
    Watch,
}
use Try::{Do, Press, Watch};

fn way(lab: &str) -> Vec<Try> {
    match lab {
        "raft-election" => vec![Do(cut_off), Watch, Press(1)],
        "raft-log" => vec![Press(0), Press(0), Watch, Press(1)],
        "amdahl" | "assembly" | "own-node" | "work-stealing" => vec![Press(0), Press(0)],
        "race" => vec![Press(0), Watch],
        "dining-philosophers" => vec![Press(0)],
        "own-system" => vec![Press(0), Press(0)],
        "pipeline" => vec![Press(0), Press(0), Press(0)],
        "fan-out-fan-in" => vec![Press(0), Press(0)],
        "worker-pool" => vec![Press(0), Press(0)],
        "cancellation" => vec![Press(0), Watch],
        "change-data-capture" => vec![Press(0), Press(0)],
        "map-reduce" => vec![Press(0), Press(0), Press(0), Press(0), Press(0)],
        "paxos" => vec![Press(0), Press(0), Press(0)],
        "classic-election" => vec![Press(0), Watch, Press(0)],
        "pbft" => vec![Press(0), Watch, Watch, Press(0)],
        "lease-election" => vec![Press(0), Watch, Press(0), Press(0)],
        "state-machine" => vec![Press(0), Press(0)],
        "clocks" => vec![Press(0), Press(0)],
        "broadcast" | "snapshot" => vec![Press(0), Press(0)],
        "true-time" => vec![Press(0), Press(0), Press(0)],
        "physical-clocks" => vec![Press(0), Watch],
        "hash-ring" => vec![Press(0), Press(0), Press(0)],
        "chord" => vec![Press(0), Press(0), Press(0), Press(0)],
        "sharding" => vec![Press(0), Press(0), Press(0)],
        "vector-clocks" => vec![Press(0), Do(post_once_the_network_is_quiet), Press(0), Press(0)],
        "global-transaction-clock" => vec![Press(0), Press(0), Watch, Press(0), Press(0)],
        "two-phase-commit" => vec![Press(0), Press(0), Press(0), Press(0)],
        "three-phase-commit" => vec![Press(0), Watch, Do(pay_again_once_unlocked), Press(0)],
        "saga" => vec![Press(0), Press(0)],
        "idempotency" => vec![Press(0), Watch, Press(0), Press(0)],
        "distributed-lock" => vec![Press(0), Watch, Watch, Press(0)],
        "lock-ordering" => vec![Press(0), Watch, Press(0), Press(0)],
        "circuit-breaker" => vec![Press(0), Press(0)],
        "delivery-guarantees" => vec![Press(0), Press(0), Press(0)],
        "work-queue" => vec![Press(0), Do(crash_under_a_short_lease), Press(0), Press(0)],
        "service-mesh" => vec![Do(crash_after_enabling_ejection), Press(0), Press(0)],
        "pub-sub" => vec![Press(0), Press(0), Press(0), Press(0)],
        "timeouts-and-fallbacks" => vec![Press(0), Press(0), Press(0), Press(0), Press(0)],
        "load-balancing" => vec![Press(0), Press(0), Watch, Press(0)],
        "capacity" => vec![Press(0), Press(0)],
        "service-discovery" => vec![Press(0), Watch, Press(0), Watch],
        "rate-limiting" => vec![Press(0), Press(0), Press(0)],
        "rpc" => vec![Press(0), Watch, Press(0)],
        "canary" => vec![Press(0), Press(0)],
        "failover" => vec![Press(0), Press(0), Watch, Watch],
        "bulkhead" => vec![Press(0), Press(0)],
        "retry-backoff" => vec![Press(0), Press(0), Press(0)],
        "cache" => vec![Press(0), Press(0), Watch],
        "gossip" => vec![Do(let_the_rumor_spread), Do(let_the_rumor_spread), Press(0)],
        "event-sourcing" => vec![Press(0), Press(0), Press(0)],
        "cqrs" => vec![Press(0), Press(0), Press(0)],
        "tracing" => vec![Press(0), Press(0)],
        "gateway" => vec![Press(0), Press(0), Press(0), Press(0)],
        "lsm-tree" => vec![Press(0), Press(0), Press(0), Press(0), Press(0)],
        "chain" => vec![Press(0), Watch, Press(0), Press(0)],
        "backup-restore" => vec![Press(0), Press(0), Press(0)],
        "mvcc" => vec![Press(0), Press(0), Press(0), Watch],
        "quorum" => vec![Press(0), Press(0)],
        "crdt" => vec![Press(0), Press(0), Press(0), Press(0)],
        "primary-log-replication" => vec![Press(0), Press(0), Press(0)],
        "multi-leader" => vec![Press(0), Press(0), Press(0), Press(0)],
        "distributed-files" => vec![Press(0), Watch, Press(0)],
        "cap" => vec![Press(0), Watch, Press(0), Do(heal_some_time_later)],
        "consistency-models" => vec![Press(0), Press(0), Press(0)],
        "single-leader" => vec![Press(0), Press(0), Do(crash_some_time_later)],
        other => panic!("{other} has beats, and nobody says here how to get through them"),
    }
}

/// What the button on the stage does.
fn cut_off(session: &mut Session) {
    let stage = session.stage();
    let (leaders, others): (Vec<_>, Vec<_>) = stage.nodes.iter().partition(|node| node.in_charge);
    let ids = |nodes: Vec<&view::Node>| nodes.into_iter().map(|node| node.id.clone()).collect::<Vec<_>>();
    session.apply(&json!({"do": "partition", "groups": [ids(leaders), ids(others)]})).unwrap();
}

fn press(session: &mut Session, button: usize) {
    assert!(session.violation().is_none() || session.goal().expects_violation, "hidden: {:?}", session.goal());
    let (goal, was_free_play) = (session.goal(), session.is_free_play());
    session.execute_all(&goal.actions[button].1).unwrap();
    assert_eq!(session.is_free_play(), was_free_play, "a button leaves the guide: {goal:?}");
}

/// Presses the button, and waits for a while. By default, a round of gossip takes up to five seconds.
fn let_the_rumor_spread(session: &mut Session) {
    press(session, 0);
    session.advance(session.time_us() + 7_000_000, u32::MAX);
}

/// Presses the button once the abort has reached the other banks.
fn pay_again_once_unlocked(session: &mut Session) {
    session.advance(session.time_us() + 50_000, u32::MAX);
    press(session, 0);
}

/// Presses the button with the ack timeout that the page opens with.
fn crash_under_a_short_lease(session: &mut Session) {
    session.apply(&json!({"do": "set", "key": "ack-timeout-ms", "value": 1_400})).unwrap();
    session.advance(session.time_us() + 500_000, u32::MAX);
    press(session, 0);
}

/// Presses the button once the sidecars have the outlier detection that the page opens with.
fn crash_after_enabling_ejection(session: &mut Session) {
    session.apply(&json!({"do": "set", "key": "eject-after", "value": 3})).unwrap();
    session.advance(session.time_us() + 100_000, u32::MAX);
    press(session, 0);
}

/// Presses the button once the restarted server has caught up.
fn crash_some_time_later(session: &mut Session) {
    session.advance(session.time_us() + 1_500_000, u32::MAX);
    press(session, 0);
}

/// Presses the button once the last random posts have arrived.
fn post_once_the_network_is_quiet(session: &mut Session) {
    session.advance(session.time_us() + 100_000, u32::MAX);
    press(session, 0);
}

/// Presses the button once everything is sold.
fn heal_some_time_later(session: &mut Session) {
    session.advance(session.time_us() + 8_000_000, u32::MAX);
    press(session, 0);
}

/// Whether the card offers *Try again*.
fn is_missed(session: &Session) -> bool {
    let is_enabled = |commands: &[NamedCommand]| commands.iter().any(|command| session.has_effect(command));
    session.time_us() >= session.goal_deadline_us() && session.goal().can_stall(is_enabled)
}

/// Plays until the goal has so many beats behind it; the moment before the last of them came true, and that one.
fn play(session: &mut Session, done: usize) -> (u64, u64) {
    let from_us = session.time_us();
    let mut before_us = from_us;
    while session.goal().done.len() < done {
        before_us = session.time_us();
        assert!(before_us < from_us + BEAT_US, "nothing comes of it: {:?}", session.goal());
        session.advance(before_us + LOOK_US, u32::MAX);
    }
    (before_us, session.time_us())
}

#[test]
fn each_goal_comes_true_and_is_taken_back_by_going_back() {
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().unwrap();
        if entry.info.guide.hints.is_empty() {
            continue;
        }
        for seed in 1..=6 {
            // These prompts are about the settings that the page opens with.
            let is_puzzle =
                matches!(
                    entry.info.id,
                    "race" | "dining-philosophers" | "work-stealing" | "mvcc" | "cqrs" | "three-phase-commit"
                ) || matches!(entry.info.id, "broadcast" | "snapshot" | "true-time" | "timeouts-and-fallbacks")
                    || matches!(entry.info.id, "event-sourcing" | "single-leader" | "retry-backoff");
            let start = if is_puzzle { Run::of_opening(entry).unwrap() } else { Run::of_entry(entry) };
            let mut session = Run { seed, ..start }.open().unwrap();
            // Where somebody is in charge, the invitation is about him.
            let opening_us = session.opening_us().max(300_000);
            session.seek(opening_us);
            let mut seen: Vec<(u64, Goal)> = vec![(opening_us - 1, session.goal())];
            for (place, attempt) in way(entry.info.id).into_iter().enumerate() {
                // At one instant only one thing comes true.
                session.advance(session.time_us() + LOOK_US, u32::MAX);
                match attempt {
                    Press(button) => press(&mut session, button),
                    Do(something) => something(&mut session),
                    Watch => {}
                }
                let (_, at_us) = play(&mut session, place + 1);
                let goal = session.goal();
                check_words(entry.info.id, &goal);
                check_claim(entry.info.guide.hints[place].when, &session, &goal);
                seen.push((at_us, goal));
            }
            let (_, last) = seen.last().unwrap();
            assert_eq!(last.done.len() + 1, last.count, "{} stops before its end", entry.info.id);
            assert_eq!(catalog::catalog().find_tour(last.tour).unwrap().lab, entry.info.id);
            for (at_us, goal) in seen.iter().rev().chain(&seen) {
                session.seek(*at_us);
                assert_eq!(session.goal().done, goal.done, "{} at {at_us} µs", entry.info.id);
                assert_eq!(session.goal().title, goal.title);
            }
        }
    }
}

#[test]
fn a_goal_is_missed_after_a_crash_at_the_wrong_moment_until_that_is_undone() {
    let entry = catalog::catalog().find("two-phase-commit").unwrap().entry().unwrap();
    let mut session = Run::of_entry(entry).open().unwrap();
    session.apply(&json!({"do": "crash", "node": "n1"})).unwrap();
    press(&mut session, 0);
    assert!(!is_missed(&session), "the next beat may still come");
    session.seek(session.goal_deadline_us());
    assert!(is_missed(&session), "{:?}", session.goal());
    while session.undo() {}
    session.seek(BEAT_US);
    assert!(!is_missed(&session), "a card whose buttons all work waits as long as it takes");
}

fn check_words(lab: &str, goal: &Goal) {
    assert!(!goal.title.is_empty() && !goal.text.is_empty(), "{lab}: {goal:?}");
    assert!(!goal.title.contains('{') && !goal.text.contains('{'), "{lab}: {goal:?}");
    assert!(goal.actions.len() <= 2, "{lab}: {goal:?}");
    for line in [&goal.title, &goal.text] {
        assert!(line.chars().count() <= LINE_CHARS, "{lab}: {line}");
    }
}

/// What is said of who is in charge, and of who will be, is so.
fn check_claim(cue: Predicate, session: &Session, goal: &Goal) {
    let stage = session.stage();
    if let Predicate::InCharge(count) = cue {
        assert_eq!(stage.nodes.iter().filter(|node| node.in_charge).count(), count, "{goal:?}");
    }
    if let Some((before, _)) = goal.text.split_once("'s timer is the shortest") {
        let next = &before[before.len() - 2..];
        let mut later = session.run().open().unwrap();
        later.seek(session.time_us());
        while !later.stage().nodes.iter().any(|node| node.contends) {
            later.step();
        }
        let asks = later.stage().nodes.into_iter().find(|node| node.contends).unwrap();
        assert_eq!(asks.id, next, "{goal:?}");
    }
    for node in stage.nodes.iter().filter(|node| node.in_charge) {
        if goal.text.contains("leads term") {
            let claim = format!("{} leads {}", node.id, node.label);
            assert!(goal.text.contains(&claim), "{claim}: {goal:?}");
        }
    }
}

#[test]
fn a_wrong_variant_and_a_lab_without_beats_keep_their_words() {
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().unwrap();
        for variant in entry.info.variants.iter().filter(|variant| variant.kind != VariantKind::Correct) {
            let mut session = Run { variant, ..Run::of_entry(entry) }.open().unwrap();
            session.seek(2_000_000);
            assert_eq!((session.goal().count, session.goal().title), (1, entry.info.guide.prompt.0.to_owned()));
        }
    }
}

/// The recorded run of each mistake at its end, where something is violated.
pub fn broken() -> Vec<(String, Session)> {
    let mut sessions = Vec::new();
    for lab in catalog::catalog().iter() {
        let info = lab.entry().unwrap().info;
        for variant in info.variants.iter().filter(|variant| variant.kind == VariantKind::Bug) {
            let path = crate::systems::folder(info.id).join(format!("bugs/{}.json", variant.id));
            let run = Run::from_text(catalog::catalog(), &std::fs::read_to_string(path).unwrap()).unwrap();
            let mut session = run.open().unwrap();
            session.check_end().unwrap();
            sessions.push((format!("{}/{}", info.id, variant.id), session));
        }
    }
    sessions
}

#[test]
fn what_broke_has_its_causes_in_order() {
    let mut told = String::new();
    for (name, session) in broken() {
        let violation = session.violation().unwrap_or_else(|| panic!("{name}: nothing is violated at its end"));
        let causes = session.causes(&violation);
        assert!((1..=4).contains(&causes.len()), "{name}: {causes:?}");
        assert!(causes.windows(2).all(|pair| pair[0].step < pair[1].step), "{name}: {causes:?}");
        // What the step itself was about comes last; a write that reaches the disk was decided before.
        assert!(causes.last().unwrap().step <= violation.step, "{name}");
        assert!(causes.iter().all(|cause| !cause.text.is_empty()), "{name}: {causes:?}");
        // These runs are minimal: without any one of their faults nothing would have broken.
        let marks = session.strip().marks;
        let faults = marks.iter().filter(|mark| mark.kind == MarkKind::Fault);
        let faults: Vec<u64> = faults.filter_map(|mark| mark.step.filter(|&step| step < violation.step)).collect();
        let names_one = causes.iter().any(|cause| faults.contains(&cause.step));
        assert!(faults.is_empty() || names_one, "{name}: none of what was done is among {causes:?}");
        told.push_str(&format!("{name}: {}\n", violation.reason));
        for cause in causes {
            told.push_str(&format!("  {} {}\n", cause.step, cause.text));
        }
    }
    // Whoever reads it has the whole story of the mistake.
    let story = [
        "raft-election/forgets-vote: n1 votes for n5 in term 1, but its vote went to n1 at step 8",
        "  7 n1 starts an election for term 1 and votes for itself",
        "  27 n1 crashes",
        "  33 n1 restarts from its disk",
        "  38 n1 votes for n5 in term 1",
    ];
    let lines = told.lines().skip_while(|line| !line.starts_with("raft-election/forgets-vote"));
    assert!(lines.zip(story).all(|(line, begins)| line.starts_with(begins)), "{told}");
}

#[test]
fn every_button_gives_valid_commands() {
    let problems: Vec<String> = crate::systems::entries().into_iter().flat_map(testkit::command_problems).collect();
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n"));
}
