//! The words and figures of single labs mean what they say.

use session::picture;
use view::{PaneQuery, Theme};

use super::{compile, diagram, errors, last_picture, step_ends};

fn told(text: &str) -> String {
    let outcomes = scenario::check(catalog::catalog(), text).outcomes;
    outcomes.into_iter().flat_map(|it| it.events.into_iter().chain([it.text])).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_job_is_done_when_the_broker_has_its_ack() {
    for source in ["broker", "table"] {
        let start =
            format!("work-queue: W1\nset source = {source}, ack-timeout-ms = 5000\nenqueue 1 job\nwait for processed");
        let claims = ["ack", "done", "1 job is done", "queue is empty", "all jobs are done"];
        for claim in claims {
            let early = format!("{start}\nexpect {claim}\nwait 1s");
            assert!(errors(&early)[0].starts_with("line 5: expected"), "{early}");
            let end = step_ends(&compile(&format!("{start}\nwait for {claim}\nwait 1ms"))).pop().unwrap();
            assert_eq!(end.metrics()["client-served"], 1, "{claim}");
        }
    }
}

#[test]
fn a_job_whose_ack_is_lost_stays_in_the_queue() {
    compile(
        "work-queue: W1\nenqueue 1 job\nisolate W1\nwait 5s\nexpect processed = 1\nexpect no ack\nexpect client-waiting = 1",
    );
}

#[test]
fn a_job_that_is_acked_early_is_done_only_after_its_work() {
    compile(
        "work-queue auto-ack: W1\nenqueue 1 job\nwait for ack\nexpect not done\nwait for done\nexpect processed = 1",
    );
}

#[test]
fn a_worker_that_crashes_before_its_ack_has_not_sent_it() {
    for work_ms in [20, 50, 100, 200, 300, 700] {
        compile(&format!(
            "work-queue: W1, W2\nset work-ms = {work_ms}\nenqueue job\ncrash W1 before ack\nwait for redelivery"
        ));
    }
}

#[test]
fn consumers_wait_for_the_minimum_of_in_sync_replicas_whatever_the_acks() {
    for acks in ["0", "1"] {
        let start =
            format!("pub-sub\nbrokers B1, B2, B3\nconsumers Reader\nset min-in-sync = 2, acks = {acks}\ncrash B2, B3");
        let held = "wait 5s\npublish 1 event\nwait 20s\nexpect write succeeds\nexpect no delivery";
        compile(&format!("{start}\n{held}\nrestart B2\nwait for delivery\nexpect safe"));
    }
}

#[test]
fn a_false_claim_of_two_leaders_says_that_a_restart_demotes() {
    let text = "single-leader two-primaries: Ash, Birch, Cedar\ncrash Ash\nwait for new primary\nisolate Ash\nrestart Ash\nexpect two leaders";
    let found = errors(text);
    assert!(found[0].contains("Ash lost its role in the crash, and restarted as replica"), "{found:?}");
}

#[test]
fn chord_tells_a_large_key_with_its_position() {
    let found = told("chord\nlook up 100");
    assert!(found.contains("owns key 100, which is 36 on this ring"), "{found}");
    assert!(!told("chord\nlook up 36").contains("which is"));
    compile("chord\nwait 1ms\nexpect n6 owns key 36\nexpect n6 owns key 100");
}

#[test]
fn a_status_of_presumed_death_makes_sense_by_its_first_word() {
    let stage = last_picture("map-reduce\nisolate Worker 2, Worker 3\nCoordinator count \"it is what it is\"").stage();
    let text = format!("{stage:?}");
    assert!(text.contains("Suspected dead"), "{text}");
}

#[test]
fn a_story_of_files_begins_after_the_opening_read() {
    let text = "distributed-files\nClient read 5000";
    assert_eq!(told(text).matches("reads byte").count(), 1, "{}", told(text));
}

#[test]
fn the_key_space_marks_the_requested_key() {
    for line in ["read 17", "write 17"] {
        let tour = compile(&format!("sharding\n{line}"));
        let mut session = step_ends(&tour).pop().unwrap();
        session.seek(session.run().commands.last().unwrap().at_us + 500_000);
        assert!(format!("{:?}", session.stage()).contains("key-17\""), "{line}");
    }
}

#[test]
fn the_previous_policy_keeps_the_response_time_that_it_had() {
    let ends = step_ends(&compile(include_str!("../../../starters/load-balancing.netsplit")));
    let [.., before, after] = &ends[..] else { panic!() };
    let previous = &after.facts().headlines[1];
    assert_eq!((&*previous.label, &previous.value), ("With the previous policy", &before.facts().headlines[0].value));
}

#[test]
fn a_vote_against_is_not_yet_the_decision() {
    for lab in ["two-phase-commit", "three-phase-commit"] {
        let found = told(&format!("{lab}: C, A, B\nA votes no\nwait for decision\nwait 1ms"));
        let waited = found.lines().find(|line| line.starts_with("After ")).unwrap();
        assert!(waited.contains("C aborts T1"), "{found}");
    }
}

#[test]
fn no_listed_example_is_a_refused_fault() {
    for info in crate::systems::entries().into_iter().map(|entry| entry.info).filter(|info| !info.takes_script()) {
        for line in scenario::example_lines(catalog::catalog(), info.id).unwrap() {
            let report = scenario::check(catalog::catalog(), &format!("{}\n{line}\nwait 1ms", info.id));
            assert!(report.diagnostics.iter().all(|it| !it.message.contains("does not happen")), "{}: {line}", info.id);
        }
    }
    compile("gateway\nstall");
    compile("pbft\nfake a reply");
}

#[test]
fn the_picture_of_a_pane_leaves_out_a_hidden_node() {
    let has_search = |text: &str| {
        let session = last_picture(text).with_display_names();
        let info = session.run().entry.info.panes().find(|info| info.id == "breakers").unwrap();
        let pane = session.whole_displayed_pane(catalog::catalog(), info.id, &PaneQuery::default()).unwrap();
        picture::pane(&session, info, &pane, Theme::Light, None).contains("Search")
    };
    assert!(has_search("circuit-breaker\nwait 1s"));
    assert!(!has_search("circuit-breaker\nhide Search\nwait 1s"));
}

#[test]
fn the_vector_entry_of_a_restarted_process_has_its_name() {
    let found =
        diagram("clocks: A, B, C\nA sends m1 to B\nB receives m1\ncrash A\nrestart A\nA sends m2 to C\nC receives m2");
    assert!(found.contains("0,0,1,A′:1"), "{found}");
}

#[test]
fn a_straddle_plays_until_both_bursts_are_answered() {
    compile("rate-limiting\nset algorithm = fixed-window\nClient straddle\nexpect 20 admitted\nwait 1ms");
}
