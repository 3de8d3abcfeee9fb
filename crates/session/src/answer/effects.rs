//! Finds the results of a move: what the run has after it, and neither had before it nor has without it.

use lab::clients::{Cause, Totals};
use lab::facts::{DAMAGE, Effect, Facts, FindingKey, Harm, LOST_WRITES, Rank, SERVING, TROUBLE};
use lab::info::predicate::{FactSource, Predicate};
use sim::NodeId;
use view::scene::Headline;

use super::Evidence;
use super::statistics::{differs_by, is_clearly_more, is_figure_change, median, threshold_between};

/// The twin must lack a finding for this many seconds on screen, or the two runs differ only in timing.
const TIMING_SECONDS: u64 = 2;
/// The seconds on screen for which a result must last to be shown: the first time, and when it returns.
const FIRST_SPAN_SECONDS: u64 = 1;
const LATER_SPAN_SECONDS: u64 = 3;
/// The smallest change of the mean latency that counts, in percent of the larger value and in µs.
const LATENCY_CHANGE_PERCENT: u64 = 25;
const LATENCY_CHANGE_US: u64 = 1_000;
/// The fewest results from which a mean latency is trusted.
const LATENCY_RESULTS_MIN: u64 = 4;

/// The facts of both runs at one time.
pub(super) struct Sample {
    pub real: Facts,
    pub twin: Facts,
}

impl Sample {
    const fn has_fewer_successes(&self) -> bool {
        successes(&self.real.totals) < successes(&self.twin.totals)
    }
}

/// The subject of a [`Difference`].
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Change {
    Finding(FindingKey),
    /// The clients' mean latency has changed. `twin_us` is the twin's.
    Latency {
        effect: Effect,
        twin_us: u64,
    },
    /// A headline has changed. `earlier` is its value before the move.
    Figure {
        headline: usize,
        earlier: String,
    },
}

/// A result of the move.
pub(super) struct Difference {
    pub change: Change,
    pub rank: Rank,
    /// The predicate that makes its sentence true.
    pub predicate: Predicate,
    /// The periods in which it may be shown.
    pub spans: Vec<Span>,
    /// The time by which it had first been seen, in µs, and its title for after it has ended.
    pub past: Option<(u64, String)>,
}

/// A period in which a difference was seen. It began and ended somewhere between two samples.
#[derive(Clone, Copy)]
pub(super) struct Span {
    /// The time after the last sample without it.
    pub from_us: u64,
    /// The time of the first sample with it.
    pub first_seen_us: u64,
    /// The time of the last sample with it.
    pub last_seen_us: u64,
    /// The time of the next sample without it, or `u64::MAX` if it outlasts the experiment.
    pub until_us: u64,
}

/// All that a move has changed, as far as the experiment could see.
pub struct Effects {
    pub(super) differences: Vec<Difference>,
    pub(super) end_us: u64,
    /// The time by which the guide had reached its next hint, in µs.
    pub(super) next_hint_us: Option<u64>,
    /// Whether the real run lost more messages than the twin.
    pub(super) loses_messages: bool,
    /// Whether the real run violated more properties than the twin.
    pub(super) adds_violation: bool,
    /// Whether a fault already kept clients from being served before the move.
    pub(super) had_fault: bool,
    pub(super) totals_before: Totals,
    pub(super) roles_before: Vec<(NodeId, &'static str)>,
    harm_before: Harm,
}

impl Effects {
    pub(super) fn new(move_us: u64, second_us: u64, before: Facts, samples: &[Sample]) -> Self {
        let analysis = Analysis { move_us, second_us, before: &before, samples };
        let mut differences = analysis.findings();
        differences.extend(analysis.latency());
        differences.extend((0..before.headlines.len()).filter_map(|headline| analysis.figure(headline)));

        let last = samples.last();
        let next_hint = samples.iter().find(|sample| sample.real.hints_reached > before.hints_reached);
        Self {
            differences,
            end_us: last.map_or(move_us, |sample| sample.real.time_us),
            next_hint_us: next_hint.map(|sample| sample.real.time_us),
            loses_messages: last.is_none_or(|sample| sample.real.lost_messages > sample.twin.lost_messages),
            adds_violation: last.is_some_and(|sample| sample.real.harm.violations > sample.twin.harm.violations),
            had_fault: !matches!(before.cause, None | Some(Cause::Other(_))),
            totals_before: before.totals,
            roles_before: before.roles,
            harm_before: before.harm,
        }
    }

    /// The harm that the run had done before the move.
    #[must_use]
    pub const fn harm_before(&self) -> &Harm {
        &self.harm_before
    }

    /// The value that a headline had before the move, if it now shows the change that the move has made.
    #[must_use]
    pub fn earlier_value(&self, index: usize, facts: &Facts) -> Option<&str> {
        self.differences.iter().find_map(|difference| match &difference.change {
            Change::Figure { headline, earlier } if *headline == index && difference.span_at(facts).is_some() => {
                Some(earlier.as_str())
            }
            _ => None,
        })
    }
}

impl Difference {
    /// The present period, if the difference holds now and may be shown.
    pub fn span_at(&self, facts: &Facts) -> Option<Span> {
        let span = self.spans.iter().find(|span| (span.from_us..span.until_us).contains(&facts.time_us))?;
        self.predicate.holds(facts).then_some(*span)
    }

    /// The evidence of the sample at a time.
    pub const fn evidence(&self, seen_us: u64) -> Evidence {
        let finding = if let Change::Finding(key) = self.change { Some(key) } else { None };
        Evidence { finding, seen_us }
    }
}

impl Span {
    pub const fn is_lasting(&self) -> bool {
        self.until_us == u64::MAX
    }
}

struct Analysis<'a> {
    move_us: u64,
    second_us: u64,
    before: &'a Facts,
    samples: &'a [Sample],
}

impl Analysis<'_> {
    fn findings(&self) -> Vec<Difference> {
        let mut keys: Vec<FindingKey> = Vec::new();
        for finding in self.samples.iter().flat_map(|sample| &sample.real.findings) {
            if !keys.contains(&finding.key) {
                keys.push(finding.key);
            }
        }
        keys.into_iter().filter_map(|key| self.finding(key)).collect()
    }

    fn finding(&self, key: FindingKey) -> Option<Difference> {
        let is_caused = |index| self.is_caused(key, index);
        let first = &self.samples[(0..self.samples.len()).find(|&index| is_caused(index))?].real;
        let finding = first.finding(key)?;

        let past = finding.past.clone().map(|title| (first.time_us, title));
        let mut spans = self.spans(&key.into(), is_caused);
        // A problem that returns was not fixed.
        spans.retain(|span| key.id != SERVING || span.is_lasting());
        if spans.is_empty() && past.is_none() {
            return None;
        }
        Some(Difference { change: Change::Finding(key), rank: finding.rank, predicate: key.into(), spans, past })
    }

    /// Whether the real run has a finding at a sample because of the move.
    fn is_caused(&self, key: FindingKey, index: usize) -> bool {
        let real = &self.samples[index].real;
        if real.finding(key).is_none() {
            return false;
        }

        let before = self.before;
        let soon = self.samples_soon_after(index);
        let last = &soon[soon.len() - 1];
        let is_new = || before.finding(key).is_none() && self.twin_lacks(key, soon);
        match key.id {
            // Harm only grows, so the twin may have the same finding with a smaller count.
            LOST_WRITES => real.harm.lost_writes > last.twin.harm.lost_writes.max(before.harm.lost_writes),
            // Damage may also be a state that passes, such as two leaders, so the twin must lack it throughout.
            DAMAGE => {
                real.harm.damage != before.harm.damage
                    && soon.iter().all(|sample| sample.twin.harm.damage == before.harm.damage)
            }
            // Trouble that the twin has too, or that is older than the move, may only have changed its kind, or be on the mend.
            TROUBLE
                if [&last.twin, before].iter().any(|it| it.has_finding(TROUBLE, None))
                    && !last.has_fewer_successes() =>
            {
                false
            }
            TROUBLE => is_new() || is_clearly_more(self.new_failures(real), self.new_failures(&last.twin)),
            // Any command ends the status's report of an old failure.
            SERVING if last.real.totals == last.twin.totals => false,
            SERVING => is_new() && successes(&real.totals) > successes(&before.totals),
            _ => is_new(),
        }
    }

    /// Whether the twin lacks a finding in these samples, and has had it much less often than the real run. A callout is an event
    /// that may recur by chance, so its later occurrences count too.
    fn twin_lacks(&self, key: FindingKey, soon: &[Sample]) -> bool {
        let until_us = if key.is_callout { u64::MAX } else { soon[soon.len() - 1].real.time_us };
        let counted = || self.samples.iter().take_while(|sample| sample.real.time_us <= until_us);
        let in_real = counted().filter(|sample| sample.real.finding(key).is_some()).count();
        let in_twin = counted().filter(|sample| sample.twin.finding(key).is_some()).count();
        soon.iter().all(|sample| sample.twin.finding(key).is_none()) && in_real > 2 * in_twin
    }

    const fn new_failures(&self, facts: &Facts) -> u64 {
        failures(&facts.totals).saturating_sub(failures(&self.before.totals))
    }

    /// A sample and those within [`TIMING_SECONDS`] after it.
    fn samples_soon_after(&self, index: usize) -> &[Sample] {
        let until_us = self.samples[index].real.time_us + TIMING_SECONDS * self.second_us;
        &self.samples[index..self.samples.partition_point(|sample| sample.real.time_us <= until_us)]
    }

    /// The periods that begin at a sample with evidence and last while a predicate holds, without those too short to read.
    fn spans(&self, predicate: &Predicate, has_evidence: impl Fn(usize) -> bool) -> Vec<Span> {
        let count = self.samples.len();
        let time_us = |index: usize| self.samples.get(index).map_or(u64::MAX, |sample| sample.real.time_us);
        let mut spans = Vec::new();
        let mut end = 0;
        while let Some(start) = (end..count).find(|&index| has_evidence(index)) {
            end = (start + 1..count).find(|&index| !predicate.holds(&self.samples[index].real)).unwrap_or(count);
            let span = Span {
                from_us: start.checked_sub(1).map_or(self.move_us, |previous| time_us(previous) + 1),
                first_seen_us: time_us(start),
                last_seen_us: time_us(end - 1),
                until_us: time_us(end),
            };

            let seconds_min = if spans.is_empty() { FIRST_SPAN_SECONDS } else { LATER_SPAN_SECONDS };
            if span.is_lasting() || span.last_seen_us - span.first_seen_us >= seconds_min * self.second_us {
                spans.push(span);
            }
        }
        spans
    }

    /// The last third of the samples, by which both runs have usually settled.
    fn settled(&self) -> &[Sample] {
        &self.samples[self.samples.len() * 2 / 3..]
    }

    /// A value in each settled sample that has one: of the real run, and of the twin.
    fn settled_series(&self, value: impl Fn(&Facts) -> Option<u64>) -> (Vec<u64>, Vec<u64>) {
        let real = self.settled().iter().filter_map(|sample| value(&sample.real)).collect();
        let twin = self.settled().iter().filter_map(|sample| value(&sample.twin)).collect();
        (real, twin)
    }

    fn latency(&self) -> Option<Difference> {
        let start = self.settled().first()?;
        let end = self.settled().last()?;
        let real_us = mean_latency_us(&start.real.totals, &end.real.totals)?;
        let twin_us = mean_latency_us(&start.twin.totals, &end.twin.totals)?;
        if !differs_by(real_us, twin_us, LATENCY_CHANGE_PERCENT) || real_us.abs_diff(twin_us) < LATENCY_CHANGE_US {
            return None;
        }

        let (real, twin) = self.settled_series(|facts| facts.latency_us);
        let threshold_us = threshold_between(&real, &twin)?;
        let (effect, predicate) = if real_us > twin_us {
            (Effect::Slower, Predicate::Latency { least_us: threshold_us, most_us: u64::MAX })
        } else {
            (Effect::Faster, Predicate::Latency { least_us: 0, most_us: threshold_us })
        };

        // The predicate also holds while nothing has finished, which shows no change yet.
        let is_measured = |real: &Facts| real.latency_us.is_some() && predicate.holds(real);
        // Results from before the move count toward the mean for a while, in the twin too.
        let is_apart = |sample: &Sample| is_measured(&sample.real) && !is_measured(&sample.twin);
        let mut spans = self.spans(&predicate, |index| is_apart(&self.samples[index]));
        let first = spans.first_mut()?;
        first.from_us = first.first_seen_us;
        let change = Change::Latency { effect, twin_us };
        Some(Difference { change, rank: Rank::Figure, predicate, spans, past: None })
    }

    /// The change of a headline, if the move accounts for most of it.
    fn figure(&self, headline: usize) -> Option<Difference> {
        let earlier = &self.before.headlines[headline];
        let (real, twin) = self.settled_series(|facts| {
            facts.headlines.get(headline).filter(|it| it.label == earlier.label).and_then(Headline::figure)
        });
        let real_median = median(&real)?;
        let twin_median = median(&twin)?;
        let drift = twin_median.abs_diff(earlier.figure()?);
        if !is_figure_change(real_median, twin_median) || drift >= real_median.abs_diff(twin_median) {
            return None;
        }

        let threshold = threshold_between(&real, &twin)?;
        let predicate = if real_median > twin_median {
            Predicate::figure_at_least(headline, threshold + 1)
        } else {
            Predicate::figure_at_most(headline, threshold)
        };
        if predicate.holds(self.before) || self.has_stayed_idle() {
            return None;
        }

        let is_apart = |sample: &Sample| predicate.holds(&sample.real) && !predicate.holds(&sample.twin);
        let spans = self.spans(&predicate, |index| is_apart(&self.samples[index]));
        let change = Change::Figure { headline, earlier: earlier.value.clone() };
        Some(Difference { change, rank: Rank::Figure, predicate, spans, past: None })
    }

    /// Whether clients had work before the move, and none begins or ends after it in either run. A meter that moves then was only reset.
    fn has_stayed_idle(&self) -> bool {
        let before = self.before.totals;
        let is_unchanged = |sample: &Sample| sample.real.totals == before && sample.twin.totals == before;
        before.ended() > 0 && self.samples.last().is_some_and(is_unchanged)
    }
}

const fn failures(totals: &Totals) -> u64 {
    totals.failed + totals.aborted
}

pub(super) const fn successes(totals: &Totals) -> u64 {
    totals.served + totals.degraded - totals.declined - totals.aborted
}

/// The mean latency of the useful results between two moments, in µs, if there are enough of them.
fn mean_latency_us(start: &Totals, end: &Totals) -> Option<u64> {
    let count = (end.served + end.degraded) - (start.served + start.degraded);
    (count >= LATENCY_RESULTS_MIN).then(|| (end.latency_sum_us - start.latency_sum_us) / count)
}
