//! Compares the status with a count of its own, in every lab, under random faults and settings.
//!
//! The count uses none of the status's logic. It reads the run's totals, and the trace events that the lab's `expect.json` lists
//! under `failures`, which also catch a client model that takes a failure for a success. `NETSPLIT_STATUS_SEEDS` sets the number of seeds.

use std::sync::Mutex;

use lab::clients::Cause;
use lab::info::pace::Pace;
use lab::runtime::summary::{Severity, SummaryLine};
use serde_json::Value;
use session::{Run, Session, link};
use sim::Command;

use crate::sweeps::{base, each_lab};
use crate::systems::{entry, scaled};

const SEEDS: u64 = 8;
const STEPS_MAX: u64 = 12_000;
/// The number of moments at which a run is looked at.
const PROBES: u64 = 60;
/// This many results without a bad one show that clients are served, and this many more waiting ones a backlog.
const MANY: u64 = 70;

/// The count at one moment.
#[derive(Clone, Copy, Default)]
struct Count {
    time_us: u64,
    good: u64,
    bad: u64,
    waiting: u64,
}

/// The count and the status at one moment.
struct Probe {
    count: Count,
    /// The number of bad results in the window before it.
    recently_bad: u64,
    service: SummaryLine,
    has_suspended_check: bool,
    /// Threads that the user schedules are not stuck while they wait for a step.
    awaits_user: bool,
    /// Operations can leave a service slow, which its card shows.
    has_troubled_card: bool,
}

/// A run, and the failures in its trace so far.
struct Replay<'a> {
    session: Session,
    failure_events: &'a [Value],
    failures: u64,
}

impl Replay<'_> {
    fn count_at(&mut self, time_us: u64) -> Option<Count> {
        while self.session.next_event_us().is_some_and(|next_us| next_us <= time_us) {
            self.session.step();
            if self.session.step_count() > STEPS_MAX {
                return None;
            }
            if !self.failure_events.is_empty() {
                let event = self.session.event(self.session.step_count()).expect("the latest step");
                self.failures += u64::from(self.failure_events.iter().any(|pattern| matches(pattern, &event)));
            }
        }
        self.session.seek(time_us);
        let metrics = self.session.metrics();
        let [good, degraded, failed, waiting] =
            ["served", "degraded", "failed", "waiting"].map(|id| metrics[&format!("client-{id}")].as_u64().unwrap());
        Some(Count { time_us, good, bad: degraded + failed + self.failures, waiting })
    }

    fn probe(&mut self, time_us: u64, window_us: u64) -> Option<Probe> {
        let (before, count) = (self.count_at(time_us - window_us)?, self.count_at(time_us)?);
        let summary = self.session.checks_summary();
        // A check that was broken while it was suspended has a reason, and records real harm.
        let has_suspended_check = self
            .session
            .verdicts()
            .iter()
            .any(|it| it.kind == "always" && it.suspended.is_some() && it.reason.is_none());
        let mut statuses = self.session.stage().scene?.cards.clone().into_iter().filter_map(|card| card.status);
        let has_troubled_card = statuses.any(|status| status.kind == view::scene::StatusKind::Trouble);
        Some(Probe {
            count,
            recently_bad: count.bad - before.bad,
            service: summary.service?,
            has_suspended_check,
            awaits_user: self.session.verdicts().iter().any(|it| it.suspended == Some(Cause::USER_SCHEDULES.brief())),
            has_troubled_card,
        })
    }
}

/// Whether a trace event, or one of its outcomes, has each field of a pattern such as `{"note": "aborted"}`.
fn matches(pattern: &Value, event: &Value) -> bool {
    let parts = || event["outcomes"].as_array().unwrap().iter().chain([event]);
    pattern.as_object().unwrap().iter().all(|(field, value)| parts().any(|part| part[field] == *value))
}

/// A sweep's run. Its faults are all repaired, unless it keeps only its first one for good.
struct Case {
    run: Run,
    has_random_settings: bool,
    has_lasting_fault: bool,
    /// The time of the last fault or repair, in µs.
    settled_us: u64,
    /// A time within which a healthy cluster answers, and the status catches up, in µs.
    long_us: u64,
}

impl Case {
    fn new(lab: &str, seed: u64) -> Self {
        let plain = base(lab, "correct");
        let has_random_settings = seed % 4 >= 2;
        let settings = if has_random_settings { search::with_random_settings(&plain, seed) } else { plain };
        let mut run = search::planned(&settings, seed);
        let is_fault = |command: &Command<Value>| !matches!(command, Command::Request { .. });
        let is_lasting = |command: &Command<Value>| {
            matches!(command, Command::Crash(_) | Command::Pause(_) | Command::Cut { .. } | Command::Partition(_))
        };
        let lasting = run.commands.iter().position(|it| seed % 2 == 1 && is_lasting(&it.command));
        if let Some(index) = lasting {
            run.commands.truncate(index + 1);
        }
        let settled_us = run.commands.iter().rfind(|it| is_fault(&it.command)).map_or(0, |it| it.at_us);
        // Some plans have a single fault, and no repair.
        let has_lasting_fault =
            lasting.is_some() || run.commands.iter().filter(|it| is_fault(&it.command)).count() == 1;
        let limits = (run.entry.service_limits)(run.config());
        let long_us = (4 * Pace::of(run.entry.info).window_us).max(limits.deadline_us).max(4 * limits.usual_us);
        Self { run, has_random_settings, has_lasting_fault, settled_us, long_us }
    }

    /// Whether random settings alone give a warning. They can void a guarantee or slow one client, which the count does not see.
    fn has_harmful_settings(&self, span: &[Probe]) -> bool {
        let mut session = Run { commands: Vec::new(), ..self.run.clone() }.open().unwrap();
        self.has_random_settings
            && span.iter().any(|probe| {
                session.seek(probe.count.time_us);
                session.checks_summary().lines().any(|line| line.severity != Severity::Ok)
            })
    }

    /// Judges the last of these probes.
    fn problem(&self, probes: &[Probe]) -> Option<&'static str> {
        let Probe { count: now, recently_bad, service, .. } = probes.last()?;
        let is_green = service.severity == Severity::Ok;
        if is_green && *recently_bad > 0 {
            return Some("green after a bad result");
        }
        let span = &probes[probes.iter().rposition(|it| it.count.time_us + self.long_us <= now.time_us)?..];
        let before = span[0].count;
        let is_stuck = now.good == before.good && span.iter().all(|it| it.count.waiting > 0 && !it.awaits_user);
        let is_piling_up =
            span.is_sorted_by(|a, b| a.count.waiting < b.count.waiting) && now.waiting > before.waiting + MANY;
        if is_green && (is_stuck || is_piling_up) {
            return Some("green while work is stuck or piles up");
        }
        if before.time_us < self.settled_us + self.long_us {
            return None;
        }
        let is_amber = span.iter().all(|it| it.service.severity == Severity::Warning && !it.has_troubled_card);
        if self.has_lasting_fault {
            return (is_amber
                && span.iter().all(|it| !it.service.text.contains(": "))
                && !self.has_harmful_settings(span))
            .then_some("amber without a cause");
        }
        let is_flowing = probes.iter().any(|it| {
            it.count.time_us <= before.time_us && it.count.bad == now.bad && it.count.good + MANY <= now.good
        });
        // By Little's law, work then waits for less than an eighth of the span.
        let is_prompt = span.iter().all(|it| it.count.waiting * 8 < now.good - before.good);
        let is_suspended = span.iter().all(|it| it.has_suspended_check);
        (is_flowing && is_prompt && (is_amber || is_suspended) && !self.has_harmful_settings(span))
            .then_some("amber long after the repair, although all work succeeds")
    }
}

#[test]
fn the_status_agrees_with_a_count_from_the_trace() {
    let seeds = std::env::var("NETSPLIT_STATUS_SEEDS").map_or(SEEDS, |seeds| seeds.parse().unwrap());
    let problems = Mutex::new(Vec::new());
    each_lab(|lab, expected| {
        if !entry(lab).has_workload() {
            return;
        }
        let failure_events = expected["failures"].as_array().map_or(&[][..], Vec::as_slice);
        let (window_us, mut failures, mut probed) = (Pace::of(entry(lab).info).window_us, 0, 0);
        for seed in 0..scaled(lab, seeds) {
            let case = Case::new(lab, seed);
            let mut replay = Replay { session: case.run.open().unwrap(), failure_events, failures: 0 };
            let (interval_us, mut probes) =
                (((case.settled_us + 4 * case.long_us) / PROBES).max(window_us), Vec::new());
            for probe in (1..=PROBES).map_while(|index| replay.probe(index * interval_us, window_us)) {
                let place = format!("{lab}, seed {seed}, {} ms, “{}”", probe.count.time_us / 1_000, probe.service.text);
                probes.push(probe);
                if let Some(problem) = case.problem(&probes) {
                    problems
                        .lock()
                        .unwrap()
                        .push(format!("{place}: {problem}\n  {}", link::encode(&case.run).unwrap()));
                    break;
                }
            }
            failures += replay.failures;
            probed += probes.len();
        }
        assert!(
            probed > 0 && (failures > 0 || failure_events.is_empty()),
            "{lab}: {probed} probes, {failures} failures in the trace"
        );
    });
    let problems = problems.into_inner().unwrap();
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n"));
}
