//! In seeded random systems, each single-fault verdict agrees with a count from the trace of a run that holds the fault for ten minutes.
//!
//! `NETSPLIT_SYSTEMS=200` checks that many systems, and `NETSPLIT_SYSTEMS=50..60` a range of them. With `--nocapture`, it prints totals.
//!
//! ```text
//! NETSPLIT_SYSTEMS=200 cargo test --release -p netsplit-custom --lib each_verdict_agrees -- --nocapture    # 9 processor minutes
//! ```

use std::collections::BTreeMap;
use std::ops::Range;

use search::single_faults::Outcome;

use super::loaded_systems::{LoadedSystem, loaded_system};
use super::trace_count::{CountedRun, SECOND_US};
use super::*;

const HOLD_S: u64 = 600;
/// The least length of a run after its repair, and its last part, which shows the final state.
const AFTER_S: u64 = 150;
const FINAL_S: u64 = 50;
const LATER_REPAIRS: u64 = 4;
/// A window with fewer bad requests can be a stray one, long after a recovery.
const OUTAGE_BAD_MIN: u64 = 4;
/// The points by which the share of bad requests must exceed the usual one for a harm, and for an outage.
const HARM_PERCENT: u64 = 1;
const DOWN_PERCENT: u64 = 10;
const DEADLINE_S: u64 = 5;
/// The manual says that the search can miss a harm to fewer than one in this many requests.
const RARE_ONE_IN: u64 = 500;

fn seeds(default: Range<u64>) -> Range<u64> {
    let Ok(text) = std::env::var("NETSPLIT_SYSTEMS") else { return default };
    let (first, end) = text.split_once("..").unwrap_or(("0", &text));
    first.parse().unwrap()..end.parse().unwrap()
}

fn search(text: &str) -> SingleFaults {
    SingleFaults::with_seeds(&system(text).session_at_ms(0).run(), 1..2).unwrap()
}

/// Judges the runs of one system.
struct Referee<'a> {
    design: &'a LoadedSystem,
    from_s: u64,
    /// The run up to the fault.
    warm: CountedRun,
    /// For each client, the bad requests in a window that ten minutes without a fault explain.
    noise: BTreeMap<String, u64>,
    /// For each client, the requests and the bad ones among them in those ten minutes.
    usual: BTreeMap<String, (u64, u64)>,
    /// The number of tolerated faults under which a rare request was bad.
    rare_harms: u64,
    /// The number of faults whose recovery after ten minutes depends on the moment of the repair.
    toss_ups: u64,
}

impl Referee<'_> {
    fn misses(&self, run: &CountedRun, client: &str) -> Vec<(u64, u64)> {
        let mut misses = run.misses(client, if client == "Users" { self.design.budget_percent } else { 1 });
        misses.retain(|&(time_s, _)| time_s > self.from_s);
        misses
    }

    /// The last second in which a client missed its objective by more than chance explains, as the manual defines it, and with at
    /// least this many bad requests.
    fn last_miss_s(&self, run: &CountedRun, finding: &Finding, bad_min: u64) -> Option<u64> {
        let of_client = |client: &str| {
            let noise = self.noise[client];
            self.misses(run, client)
                .into_iter()
                .rfind(|&(_, bad)| bad > noise && bad >= bad_min)
                .map(|(time_s, _)| time_s)
        };
        finding.impacts.iter().filter_map(|impact| of_client(&impact.client)).max()
    }

    fn last_harm_s(&self, run: &CountedRun, finding: &Finding) -> Option<u64> {
        self.last_miss_s(run, finding, 1)
    }

    /// Whether the servers hold far more at the end of ten minutes than halfway, or than any request rate explains.
    fn piles_up(&self, run: &CountedRun) -> bool {
        let mean_before = |time_s: u64| {
            let end = (self.from_s + time_s) as usize;
            run.held[end - 19..=end].iter().sum::<u64>() / 20
        };
        let [middle, end] = [HOLD_S / 2, HOLD_S].map(mean_before);
        end > 60 && 2 * end > 3 * middle || end >= 1_000
    }

    fn stuck_users(run: &CountedRun, finding: &Finding) -> u64 {
        let closed = finding.impacts.iter().filter(|impact| impact.users.is_some());
        closed.map(|impact| run.open_since(&impact.client, run.now_s() - FINAL_S)).sum()
    }

    /// Whether a client's share of bad requests in a period is twice that without a fault, and so many points more.
    fn fails_more(&self, run: &CountedRun, finding: &Finding, period_s: Range<u64>, margin_percent: u64) -> bool {
        finding.impacts.iter().any(|impact| {
            let (sent, bad) = run.sent_and_bad(&impact.client, period_s.clone());
            let (usually_sent, usually_bad) = self.usual[&impact.client];
            100 * bad * usually_sent > sent * (200 * usually_bad + margin_percent * usually_sent)
        })
    }

    /// Whether clients are harmed at the end by more than they are without a fault, or the servers hold a backlog that is not shrinking.
    fn is_down(&self, run: &CountedRun, finding: &Finding) -> bool {
        let [earlier, now] = [run.now_s() - FINAL_S, run.now_s()].map(|time_s| run.held[time_s as usize]);
        self.last_miss_s(run, finding, OUTAGE_BAD_MIN).is_some_and(|time_s| time_s > run.now_s() - FINAL_S)
            || self.fails_more(run, finding, run.now_s() - FINAL_S..run.now_s() - DEADLINE_S, DOWN_PERCENT)
            || Self::stuck_users(run, finding) > 0
            || now > 200 && now > earlier + 50
    }

    /// Returns the first claim of a finding that the trace contradicts.
    fn check(&mut self, finding: &Finding) -> Result<(), String> {
        let commands = &finding.run.commands;
        let (inject, repair) = commands.split_at(commands.partition_point(|it| it.at_us == self.from_s * SECOND_US));
        let repair_s = self.from_s + finding.held_us / SECOND_US;
        let verdict_s = match finding.outcome {
            Outcome::Recovers(us) | Outcome::StaysDown(us) | Outcome::NotRecovered(us) => us / SECOND_US,
            _ => 0,
        };

        let mut long = self.warm.clone();
        long.apply(inject);
        long.run_until_s(repair_s);
        let mut short = long.clone();
        short.apply(repair);
        let last_bad_s = self.from_s + finding.last_bad_us.unwrap_or(0) / SECOND_US;
        short.run_until_s((repair_s + verdict_s + FINAL_S).max(last_bad_s) + 10);
        self.check_own_run(finding, &short, repair_s)?;

        long.run_until_s(self.from_s + HOLD_S);
        let mut held = long.clone();
        long.apply(repair);
        // A backlog of ten minutes takes longer to drain than the finding says, and it says so.
        let is_comparable = match finding.outcome {
            Outcome::Recovers(_) => !finding.is_growing,
            outcome => matches!(outcome, Outcome::StaysDown(_)),
        };
        let after_s = if is_comparable { AFTER_S.max(2 * verdict_s) } else { 10 };
        long.run_until_s(long.now_s() + after_s);
        self.check_long_run(finding, &long, &short)?;
        if !is_comparable || self.is_down(&long, finding) != finding.recovers {
            return Ok(());
        }

        // A system on the edge of a retry storm tips either way. After a long hold, the finding's own run is one such moment.
        if !finding.recovers && finding.held_us >= HOLD_S / 2 * SECOND_US {
            self.toss_ups += 1;
            return Ok(());
        }
        for _ in 0..LATER_REPAIRS {
            held.run_until_s(held.now_s() + 7);
            let mut later = held.clone();
            later.apply(repair);
            later.run_until_s(later.now_s() + after_s);
            if self.is_down(&later, finding) != finding.recovers {
                self.toss_ups += 1;
                return Ok(());
            }
        }
        Err(format!("after ten minutes it always {}", if finding.recovers { "stays down" } else { "recovers" }))
    }

    /// Checks the figures of a finding against a run with the same hold.
    fn check_own_run(&self, finding: &Finding, run: &CountedRun, repair_s: u64) -> Result<(), String> {
        for impact in &finding.impacts {
            let counted = run.sent_and_bad(&impact.client, self.from_s..self.from_s + finding.counted_us / SECOND_US);
            ensure(counted == (impact.during.sent, impact.during.failed), format!("{counted:?} were sent and failed"))?;
        }
        if let Some(after_us) = finding.last_bad_us {
            let mut times_us = finding.impacts.iter().flat_map(|impact| run.bad_times_us(&impact.client));
            ensure(times_us.any(|it| it == self.from_s * SECOND_US + after_us), "no request went bad at that time")?;
        }

        match finding.outcome {
            Outcome::Recovers(after_us) => {
                let misses = finding.impacts.iter().flat_map(|impact| self.misses(run, &impact.client));
                let harm_s = misses.map(|(time_s, _)| time_s).max().unwrap_or(0).saturating_sub(repair_s);
                let outage_s = self.last_miss_s(run, finding, OUTAGE_BAD_MIN).unwrap_or(0).saturating_sub(repair_s);
                let after_s = after_us / SECOND_US;
                // Where misses are usual, one request more or less decides whether the last windows of an outage count.
                let slack_s = if self.noise.values().any(|&noise| noise > 0) { 5 } else { 2 };
                // After a growing queue, the time also covers its draining.
                let is_on_time = outage_s <= after_s + slack_s && (finding.is_growing || after_s <= harm_s + 2);
                ensure(is_on_time, format!("its own run recovers after {outage_s} to {harm_s} s"))?;
                ensure(Self::stuck_users(run, finding) == 0, "its own run has stuck users")
            }
            Outcome::StaysDown(_) => ensure(self.is_down(run, finding), "its own run recovers"),
            _ => Ok(()),
        }
    }

    fn check_long_run(&mut self, finding: &Finding, long: &CountedRun, short: &CountedRun) -> Result<(), String> {
        let harm_s = self.last_harm_s(long, finding);
        let is_clogged = self.piles_up(long) || Self::stuck_users(long, finding) > 0;
        let is_harmed = harm_s.is_some() || is_clogged;
        match finding.outcome {
            Outcome::Tolerated if !is_harmed => return Ok(()),
            Outcome::Tolerated => {
                let counts =
                    finding.impacts.iter().map(|it| long.sent_and_bad(&it.client, self.from_s..self.from_s + HOLD_S));
                let (sent, bad) = counts.fold((0, 0), |sum, counts| (sum.0 + counts.0, sum.1 + counts.1));
                let is_rare = !is_clogged && RARE_ONE_IN * bad < sent;
                self.rare_harms += u64::from(is_rare);
                return ensure(
                    is_rare,
                    format!("in ten minutes {bad} of {sent} requests are bad (clogged: {is_clogged})"),
                );
            }
            Outcome::Untested | Outcome::Unknown => return Ok(()),
            // The harm can come from the repair, such as that of a cache which restarts empty.
            _ if is_harmed || self.last_harm_s(short, finding).is_some() => {}
            _ => {
                let hold_s = self.from_s..self.from_s + HOLD_S;
                ensure(self.fails_more(long, finding, hold_s, HARM_PERCENT), "ten minutes do no harm")?;
            }
        }

        for impact in finding.impacts.iter().filter(|it| !finding.is_growing && it.at_end.sent >= 30) {
            let (sent, bad) = long.sent_and_bad(&impact.client, self.from_s + HOLD_S / 2..self.from_s + HOLD_S);
            let Some(percent) = (100 * bad).checked_div(sent) else { continue };
            let claimed = [impact.during, impact.at_end].map(|it| 100 * it.failed / it.sent);
            let range = claimed[0].min(claimed[1]).saturating_sub(25)..=claimed[0].max(claimed[1]) + 25;
            ensure(
                range.contains(&percent),
                format!("{percent} % of {} fail in the last five minutes", impact.client),
            )?;
        }
        Ok(())
    }
}

fn ensure(holds: bool, otherwise: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.into()) }
}

#[test]
fn each_verdict_agrees_with_ten_minutes_of_its_fault() {
    let mut verdicts = BTreeMap::<_, u64>::new();
    let mut disagreements = Vec::new();

    for seed in seeds(1..4) {
        let design = loaded_system(seed);
        let faults = search(&design.text());
        let from_s = faults.period_us().start / SECOND_US;
        let mut warm = CountedRun::new(&system(&design.text()).seed(1).session_at_ms(0).run());
        warm.run_until_s(from_s);
        let mut healthy = warm.clone();
        healthy.run_until_s(from_s + HOLD_S);
        let mut referee = Referee {
            design: &design,
            from_s,
            warm,
            noise: BTreeMap::new(),
            usual: BTreeMap::new(),
            rare_harms: 0,
            toss_ups: 0,
        };

        let without_fault = faults.try_fault(0).unwrap();
        let mut problems = Vec::new();
        for impact in &without_fault.impacts {
            let noise = referee.misses(&healthy, &impact.client).iter().map(|&(_, bad)| 2 * bad + 3).max();
            referee.noise.insert(impact.client.clone(), noise.unwrap_or(0));
            let (sent, bad) = healthy.sent_and_bad(&impact.client, from_s..from_s + HOLD_S - 10);
            referee.usual.insert(impact.client.clone(), (sent, bad));
            let allowed_one_in = if impact.has_objective { RARE_ONE_IN } else { 100 };
            if without_fault.outcome == Outcome::Tolerated && noise.is_some() && allowed_one_in * bad >= sent {
                problems.push(format!("No fault: tolerated, but {bad} of {sent} requests are bad"));
            }
        }

        for finding in (1..faults.count()).map(|index| faults.try_fault(index).unwrap()) {
            *verdicts.entry(finding.outcome.id()).or_default() += 1;
            if let Err(problem) = referee.check(&finding) {
                let details = [finding.timing(), finding.remarks()].concat().join("; ");
                problems.push(format!(
                    "{}: {} ({}; {details}), but {problem}",
                    finding.fault,
                    finding.verdict(),
                    finding.harm()
                ));
            }
        }
        *verdicts.entry("tolerated with a rare harm").or_default() += referee.rare_harms;
        *verdicts.entry("depends on the moment").or_default() += referee.toss_ups;
        println!("system {seed}: {} without a fault; so far {verdicts:?}", without_fault.verdict());
        if !problems.is_empty() {
            println!("{}\n  {}", design.text(), problems.join("\n  "));
            disagreements.push(seed);
        }
    }

    assert!(disagreements.is_empty(), "the verdicts of these systems disagree: {disagreements:?}");
    for verdict in ["tolerated", "recovers", "stays-down"] {
        assert!(verdicts.contains_key(verdict), "no verdict is {verdict}");
    }
}

/// The verdict on each fault, if it is clear: the system was never near its limits, or most requests failed.
fn clear_verdicts(text: &str) -> BTreeMap<String, Option<&'static str>> {
    let faults = search(text);
    let findings = (0..faults.count()).map(|index| faults.try_fault(index).unwrap());
    let verdict = |finding: &Finding| {
        let mut shares = finding.impacts.iter().map(|impact| (impact.during.failed, impact.during.sent));
        let is_clear = match finding.outcome {
            Outcome::Tolerated => finding.held_us < HOLD_S * SECOND_US && finding.harm().is_empty(),
            Outcome::Recovers(_) | Outcome::StaysDown(_) => shares.all(|(failed, sent)| 2 * failed > sent),
            _ => false,
        };
        is_clear.then(|| finding.outcome.id())
    };
    // Of several callers with the same timeout, a fault's name has the first in the file.
    let name = |finding: &Finding| finding.fault.split(", just within").next().unwrap().to_owned();
    findings.map(|finding| (name(&finding), verdict(&finding))).collect()
}

#[test]
fn renaming_and_reordering_components_changes_no_clear_verdict() {
    let mut compared = 0;
    for seed in seeds(2..4) {
        let rename = |text: &str| text.replace("Db", "Archive").replace("Web", "Zone");
        let mut design = loaded_system(seed);
        let before = clear_verdicts(&design.text());
        design.tables.reverse();
        let after = clear_verdicts(&rename(&design.text()));

        assert_eq!(before.len(), after.len(), "system {seed}");
        for (fault, verdict) in before {
            if let Some((one, other)) = verdict.zip(after[&rename(&fault)]) {
                assert_eq!(one, other, "{fault} in system {seed}:\n{}", design.text());
                compared += 1;
            }
        }
    }
    assert!(compared >= 20, "only {compared} verdicts are clear");
}
