//! Checks that a lab's summary tells the truth about its clients, whatever single fault stays in place.

use lab::Entry;
use lab::runtime::summary::Severity;
use serde_json::{Value, json};
use session::{Run, Session};

/// The time on screen for which a fault stays, in seconds.
const FAULT_SECONDS: f64 = 20.0;

/// The most nodes of a lab that get faults: the first and the last half of this number.
const NODES_MAX: usize = 16;

/// The result of one fault.
#[derive(Debug)]
pub struct FaultReport {
    /// The fault, in words.
    pub fault: String,
    /// The summary at the end.
    pub summary: String,
    /// The way in which the summary is wrong, if it is.
    pub problem: Option<&'static str>,
}

/// Plays a lab as the page opens it, with no fault, each node down, each node cut off, each disk full, and all servers down. A
/// lab that does nothing by itself gets its first button pressed after the fault.
///
/// Each time, either clients are served or the summary says that they are not, and `clients-served` is not violated.
#[must_use]
pub fn fault_reports(entry: &'static Entry) -> Vec<FaultReport> {
    let reports = reports_of(&Run::of_opening(entry).expect("a valid opening"));
    // An opening may switch the workload off.
    if reports[0].problem == Some(NOT_FED) { reports_of(&Run::of_entry(entry)) } else { reports }
}

fn reports_of(run: &Run) -> Vec<FaultReport> {
    let entry = run.entry;
    let length_us = (FAULT_SECONDS * 1e6 * entry.info.opening.speed) as u64;
    let length_us = length_us.max((entry.service_limits)(run.config()).usual_us * 4);
    let open = || {
        let mut session = run.open().expect("a valid opening");
        session.seek(session.opening_us() + length_us / 20);
        session
    };
    let mut quiet = open();
    let (faults, ended) = (faults(&quiet), figure(&quiet, "client-served"));
    quiet.seek(quiet.time_us() + length_us);
    let needs_press = figure(&quiet, "client-served") == ended;
    let report = |(fault, commands): (String, Vec<Value>)| {
        let mut session = open();
        let press = session.goal().actions.into_iter().next().filter(|_| needs_press);
        for command in &commands {
            session.apply(command).expect("a valid fault");
        }
        if let Some((_, commands)) = press {
            session.execute_all(&commands).expect("a valid button");
        }
        let problem = problem(&mut session, length_us, commands.is_empty(), fault == ALL_DOWN);
        let lines: Vec<_> =
            session.checks_summary().lines().map(|it| format!("[{:?}] {}", it.severity, it.text)).collect();
        FaultReport { fault, summary: lines.join(" | "), problem }
    };
    faults.into_iter().map(report).collect()
}

const NOT_FED: &str = "the ledger is not fed";
const ALL_DOWN: &str = "all servers down";

fn faults(session: &Session) -> Vec<(String, Vec<Value>)> {
    let nodes: Vec<String> = session.state().nodes.into_iter().map(|node| node.id).collect();
    let crash = |node: &String| json!({"do": "crash", "node": node});
    let is_client = |node: &str| node.strip_prefix('c').is_some_and(|number| number.parse::<u32>().is_ok());
    let all_down = nodes.iter().filter(|node| !is_client(node)).map(crash).collect();
    let mut faults = vec![("no fault".to_owned(), Vec::new()), (ALL_DOWN.to_owned(), all_down)];
    for (index, node) in nodes.iter().enumerate() {
        if index >= NODES_MAX / 2 && index + NODES_MAX / 2 < nodes.len() {
            continue;
        }
        let others: Vec<&String> = nodes.iter().filter(|other| *other != node).collect();
        faults.push((format!("{node} down"), vec![crash(node)]));
        if !others.is_empty() {
            faults.push((format!("{node} cut off"), vec![json!({"do": "partition", "groups": [[node], others]})]));
        }
        faults.push((format!("{node} disk full"), vec![json!({"do": "disk", "node": node, "mode": "full"})]));
    }
    faults
}

fn figure(session: &Session, metric: &str) -> u64 {
    session.metrics()[metric].as_u64().expect("a count")
}

fn severity(session: &Session) -> Severity {
    session.checks_summary().service.expect("a lab with a workload has a service line").severity
}

/// Plays on, and compares the summary with the figures of the second half.
fn problem(session: &mut Session, length_us: u64, is_healthy: bool, is_all_down: bool) -> Option<&'static str> {
    const SAMPLES: u64 = 40;
    let figures =
        |session: &Session| ["client-served", "client-failed", "client-waiting"].map(|id| figure(session, id));
    session.seek(session.time_us() + length_us / 2);
    let [served_before, failed_before, waiting_before] = figures(session);
    let mut severities = Vec::new();
    for _ in 0..SAMPLES {
        session.seek(session.time_us() + length_us / 2 / SAMPLES);
        severities.push(severity(session));
    }
    severities.dedup();
    let [served, failed, waiting] = figures(session);
    let is_unserved = served == served_before && (failed > failed_before || waiting.min(waiting_before) > 0);
    match severity(session) {
        Severity::Violated => Some("clients-served is violated"),
        Severity::Ok if is_unserved || is_all_down => Some("nobody is served, but the summary is green"),
        _ if is_healthy && served + failed + waiting + figure(session, "client-degraded") == 0 => Some(NOT_FED),
        _ if severities.len() > 5 => Some("the summary flickers"),
        _ => None,
    }
}
