//! Tests of the kit itself, on a toy lab.

extern crate netsplit_testkit as testkit;

mod counter;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use check::Status;
use lab::prelude::*;
use testkit::{Scenario, lab_problems, notes_mut, replace_sent};

use counter::{Config, CounterLab, ENTRY, MONOTONIC, Msg, Note, Op};

/// n1 adds 1 at 10 ms and 2 at 20 ms. Each sum reaches n2 5 ms later.
fn two_additions() -> Scenario<CounterLab> {
    let scenario = Scenario::new(&ENTRY).set("latency-ms=5");
    scenario.at_ms(20, cmd::request("n1", Op::Add(2))).at_ms(10, cmd::request("n1", Op::Add(1)))
}

fn panics<T>(test: impl FnOnce() -> T) -> bool {
    catch_unwind(AssertUnwindSafe(test)).is_err()
}

#[test]
fn a_scenario_plays_its_commands_in_order_of_time() {
    let mut run = two_additions().run_until_ms(15);
    assert_eq!(run.detail("n2"), json!({"count": 1}));
    run.run_until(100, |run| run.metric("received") == 2);
    assert_eq!((run.time_us(), run.node("n2").count), (25_000, 3));
    assert_eq!(run.apply(cmd::request("n2", Op::Add(1))).metrics(["additions", "received"]), [3, 2]);
    run.assert_no_violation();
}

#[test]
fn a_trial_and_a_session_play_the_same_run() {
    let scenario = two_additions().seed(7).set("latency-ms=1..9").at_ms(15, cmd::set(Config::FACTOR, 3));
    let run = scenario.run_until_ms(100);
    assert_eq!(run.node("n2").count, 7);
    assert_eq!(format!("{:016x}", run.world().digest()), scenario.session_at_ms(100).digest());
    assert_ne!(run.world().digest(), scenario.seed(8).run_until_ms(100).world().digest());
}

#[test]
fn a_mistake_in_a_test_panics() {
    assert!(panics(|| two_additions().variant("missing")));
    assert!(panics(|| two_additions().set("factor")));
    assert!(panics(|| two_additions().set("factor=99")));
    assert!(panics(|| two_additions().at_ms(0, cmd::crash("c1"))));
    assert!(panics(|| two_additions().start().metric("missing")));
    assert!(panics(|| two_additions().start().violation(&MONOTONIC)));
    assert!(panics(|| two_additions().start().run_until(100, |_| false).time_us()));
}

#[test]
fn a_mutant_misleads_only_the_oracle() {
    let mutant = two_additions().mutant_until_ms(100, |record, _| {
        for Note::Counted(count) in notes_mut(record) {
            *count = 10 - *count;
        }
    });
    assert_eq!(mutant.violation(&MONOTONIC), "1 follows 9", "n1 notes 9 but sends 1");
    assert_eq!(mutant.node("n2").count, 3);

    let mutant =
        two_additions().mutant_until_ms(100, |record, world| replace_sent(record, world, |_| Some(Msg::Count(0))));
    assert_eq!(mutant.violated(), ["monotonic"]);
}

#[test]
fn a_mutant_needs_a_clean_control() {
    let faulty = two_additions().adjust(|setup| setup.config.resets = true);
    let faulty = faulty.at_ms(30, cmd::request("n1", Op::Add(1)));
    assert_eq!(faulty.run_until_ms(100).violated(), ["monotonic"]);
    assert!(panics(|| faulty.mutant_until_ms(100, |_, _| {})));
}

#[test]
fn the_oracle_does_not_see_an_unobserved_command() {
    let mut run = two_additions().start();
    run.apply_unobserved(cmd::request("n1", Op::Add(5)));
    assert_eq!((run.node("n1").count, run.metric("additions")), (5, 0));
}

#[test]
fn a_trace_shows_the_oracle_hand_built_steps() {
    let mut trace = two_additions().trace();
    trace.note("n1", Note::Counted(2)).deliver("n1", "n2", Msg::Count(2)).command(cmd::crash("n2"));
    assert_eq!((trace.status(&MONOTONIC), trace.metrics(["additions", "received"])), (Status::Holds, [1, 1]));
    assert!(!trace.world().is_up(trace.id("n2")));
    trace.at_ms(40).send("n1", "n2", Msg::Count(1));
    let evidence = trace.verdict(&MONOTONIC).evidence.unwrap();
    assert_eq!((evidence.step, evidence.time_us), (trace.last_step(), 40_000));
}

#[test]
fn a_changed_digest_a_wrong_case_and_a_broken_button_are_reported() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("counter");
    let write = |file: &str, text: &str| {
        let path = folder.join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(path, text).unwrap();
    };
    let session = Scenario::<CounterLab>::new(&ENTRY).session_at_ms(10_000);
    let case =
        |violated: &[&str]| json!({"about": "Idle.", "for": "1s", "violated": violated, "run": {"lab": "counter"}});
    write("parity/1.json", r#"{"lab": "counter"}"#);
    write("parity/golden.txt", &format!("1 {} {}\n", session.step_count(), session.digest()));
    write("cases/idle.json", &case(&[]).to_string());
    assert_eq!(lab_problems(&ENTRY, &folder), [""; 0]);

    static BROKEN_INFO: LabInfo = LabInfo {
        guide: GuideInfo { actions: &[action("Crash n9", || vec![cmd::crash("n9")])], ..counter::INFO.guide },
        ..counter::INFO
    };
    static BROKEN: Entry = Entry::of::<CounterLab>(&BROKEN_INFO);
    write("parity/golden.txt", &format!("1 {} 0000000000000000\n", session.step_count()));
    write("cases/idle.json", &case(&["monotonic"]).to_string());
    let problems = lab_problems(&BROKEN, &folder);
    assert_eq!(problems.len(), 3, "{problems:?}");
    for (problem, part) in problems.iter().zip(["unknown node \"n9\"", "golden.txt has", "expected [\"monotonic\"]"]) {
        assert!(problem.contains(part), "{problem}");
    }
}
