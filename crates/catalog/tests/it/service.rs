//! In every lab, either clients are served or the summary says that they are not. `--nocapture` prints each summary.

use std::sync::Mutex;

use crate::sweeps::each_lab;
use crate::systems::{entries, entry};

/// The labs in which nobody waits for a result.
const WITHOUT_WORKLOAD: &[&str] = &["clocks", "gossip"];

#[test]
fn every_lab_with_a_workload_feeds_the_ledger() {
    let wrong = entries().into_iter().filter(|entry| entry.has_workload() == WITHOUT_WORKLOAD.contains(&entry.info.id));
    assert_eq!(wrong.map(|entry| entry.info.id).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn under_any_single_fault_clients_are_served_or_the_summary_says_that_they_are_not() {
    let problems = Mutex::new(Vec::new());
    each_lab(|lab, _| {
        if !entry(lab).has_workload() {
            return;
        }
        for testkit::FaultReport { fault, summary, problem } in testkit::fault_reports(entry(lab)) {
            println!("{lab}, {fault}: {summary}");
            problems.lock().unwrap().extend(problem.map(|problem| format!("{lab}, {fault}: {problem}: {summary}")));
        }
    });
    let problems = problems.into_inner().unwrap();
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n"));
}

#[test]
fn a_violation_has_display_names_and_is_announced_after_a_rewind() {
    let file = &crate::systems::files(&crate::systems::folder("two-phase-commit").join("bugs"), ".json")[0];
    let run = session::Run::from_text(catalog::catalog(), &std::fs::read_to_string(file).unwrap()).unwrap();
    let mut session = run.open().unwrap().with_display_names();
    session.check_end().unwrap();
    let violation = session.violation().unwrap();
    assert!(violation.reason.starts_with("Coordinator "), "{}", violation.reason);
    session.seek_step(violation.step - 1);
    assert_eq!(
        session.checks_summary().safety.unwrap().text,
        format!("About to be violated: {}", violation.property.name)
    );
}

#[test]
fn idle_writers_and_stranded_subscribers_are_not_green() {
    for (lab, down, start) in
        [("cqrs", &["n1"][..], "New commands may fail"), ("pub-sub", &["c1", "c2"], "A subscriber is missing orders")]
    {
        let mut run = session::Run::of_opening(entry(lab)).unwrap();
        for (key, value) in run.entry.info.guide.holds_back {
            run.set(key, value).unwrap();
        }
        let mut session = run.open().unwrap();
        session.execute_all(&session.goal().actions[0].1).unwrap();
        session.seek(5_000_000);
        for node in down {
            session.apply(&serde_json::json!({"do": "crash", "node": node})).unwrap();
        }
        session.seek(15_000_000);
        let text = session.checks_summary().service.unwrap().text;
        assert!(text.starts_with(start), "{lab}: {text}");
    }
}

#[test]
fn a_dead_database_is_not_green_before_the_first_request() {
    let mut session = session::Run::of_opening(entry("mvcc")).unwrap().open().unwrap();
    session.apply(&serde_json::json!({"do": "crash", "node": "n1"})).unwrap();
    assert_eq!(session.checks_summary().service.unwrap().text, "New work would fail: no server is up");
}

#[test]
fn a_crash_that_dooms_new_work_shows_before_that_work_times_out() {
    for (lab, node) in [("distributed-lock", "n1"), ("gateway", "n2")] {
        let mut session = session::Run::of_opening(entry(lab)).unwrap().open().unwrap();
        session.seek(1_500_000);
        session.apply(&serde_json::json!({"do": "crash", "node": node})).unwrap();
        for time_us in (1_600_000..8_000_000).step_by(100_000) {
            session.seek(time_us);
            // A holder goes on writing until its lease ends.
            if lab == "distributed-lock" && session.stage().scene.unwrap().headlines[0].value != "0" {
                continue;
            }
            let line = session.checks_summary().service.unwrap();
            assert_eq!(line.severity, lab::runtime::summary::Severity::Warning, "{lab}, {time_us} µs: {}", line.text);
        }
    }
}

/// `clients-served` holds a client to its deadline as soon as it hears f + 1 members of a working quorum.
#[test]
fn pbft_misses_no_deadline_with_a_traitor_and_two_cut_links() {
    let nodes = ["c1", "n1", "n2", "n3", "n4"];
    let cut = |(from, to): (&str, &str)| serde_json::json!({"at_us": 50_000, "do": "cut", "from": from, "to": to});
    let links: Vec<_> = (0..5).flat_map(|a| (a + 1..5).map(move |b| (nodes[a], nodes[b]))).collect();

    let mut served = 0;
    for (traitor, op) in
        [("n1", "stay-silent"), ("n1", "lie-to-peers"), ("n2", "stay-silent"), ("n4", "lie-to-clients")]
    {
        let betray = serde_json::json!({"at_us": 1_000, "do": "request", "node": traitor, "op": op});
        for (&client_link, &other) in links[..4].iter().flat_map(|first| links.iter().map(move |other| (first, other)))
        {
            let run = serde_json::json!({"lab": "pbft", "commands": [betray, cut(client_link), cut(other)]});
            let mut session = session::Run::from_json(catalog::catalog(), &run).unwrap().open().unwrap();
            session.seek(40_000_000);
            assert_eq!(session.violation().map(|it| it.reason), None, "{run}");
            served += usize::from(session.facts().totals.served > 10);
        }
    }
    assert!(served > 40, "{served}");
}
