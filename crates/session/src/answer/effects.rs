//! Finds the differences between a run and its twin that stand out from chance.

use std::ops::Range;

use lab::clients::Cause;
use lab::clients::Totals;
use lab::facts::{DAMAGE, Effect, Facts, Finding, FindingKey, Harm, LOST_WRITES, Rank, SERVING, TROUBLE};
use lab::info::predicate::{FactSource, Predicate};
use sim::NodeId;
use view::scene::Headline;

/// The twin must lack a finding for this many seconds on screen, or the two runs differ only in timing.
const TIMING_SECONDS: u64 = 2;
/// The seconds on screen for which a result must last to be shown: the first time, and when it returns.
const FIRST_SPAN_SECONDS: u64 = 1;
const LATER_SPAN_SECONDS: u64 = 3;
/// The smallest change of a headline, and of the mean latency, that counts, in percent of the larger value.
const FIGURE_CHANGE_PERCENT: u64 = 15;
const LATENCY_CHANGE_PERCENT: u64 = 25;
/// A headline's value before the move is quoted only if the twin's stays within this percentage of it.
const DRIFT_PERCENT: u64 = 75;
/// The fewest results from which a mean latency is trusted.
const LATENCY_RESULTS_MIN: u64 = 4;

/// The facts of both runs at one time.
pub(super) struct Sample {
    pub real: Facts,
    pub twin: Facts,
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
    /// A headline has changed. `earlier` is its value before the move, if that was like the twin's.
    Figure {
        headline: usize,
        has_risen: bool,
        earlier: Option<String>,
    },
}

/// A result of the move.
pub(super) struct Difference {
    pub change: Change,
    pub rank: Rank,
    /// The predicate that makes its sentence true.
    pub predicate: Predicate,
    /// The periods in which it may be shown, in µs. One that lasts beyond the experiment ends at `u64::MAX`.
    pub spans: Vec<Span>,
    /// The time by which it had first been seen, in µs, and its title for after it has ended.
    pub past: Option<(u64, String)>,
    /// For a callout, its title when it was first seen.
    pub callout_title: Option<String>,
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
    /// The time of the next sample without it.
    pub until_us: u64,
}

/// All that a move has changed, as far as the experiment could see.
pub struct Effects {
    pub(super) differences: Vec<Difference>,
    /// The clauses after "Without that,", each with its period in µs.
    pub(super) counterfactuals: Vec<(Range<u64>, String)>,
    /// The findings of the real run at the end of the experiment. A later one may or may not be due to the move.
    pub(super) final_keys: Vec<FindingKey>,
    /// The callouts that the twin has shown at any time.
    pub(super) twin_callouts: Vec<&'static str>,
    pub(super) end_us: u64,
    /// The time by which the guide had reached its next hint, in µs.
    pub(super) next_hint_us: Option<u64>,
    /// Whether the real run lost more messages than the twin.
    pub(super) loses_messages: bool,
    /// Whether the real run violated more properties than the twin.
    pub(super) adds_violation: bool,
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
            counterfactuals: analysis.counterfactuals(),
            final_keys: last.iter().flat_map(|sample| &sample.real.findings).map(|finding| finding.key).collect(),
            twin_callouts: analysis.twin_callouts(),
            end_us: last.map_or(move_us, |sample| sample.real.time_us),
            next_hint_us: next_hint.map(|sample| sample.real.time_us),
            loses_messages: last.is_none_or(|sample| sample.real.lost_messages > sample.twin.lost_messages),
            adds_violation: last.is_some_and(|sample| sample.real.harm.violations > sample.twin.harm.violations),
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
            Change::Figure { headline, earlier, .. } if *headline == index && difference.span_at(facts).is_some() => {
                earlier.as_deref()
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

    fn twin_callouts(&self) -> Vec<&'static str> {
        let findings = self.samples.iter().flat_map(|sample| &sample.twin.findings).chain(&self.before.findings);
        let mut ids: Vec<_> = findings.filter(|finding| finding.key.is_callout).map(|finding| finding.key.id).collect();
        ids.dedup();
        ids
    }

    fn finding(&self, key: FindingKey) -> Option<Difference> {
        let first = (0..self.samples.len()).find(|&index| self.is_caused(key, index))?;
        let finding = self.samples[first].real.finding(key)?;
        let past = finding.past.clone().map(|title| (self.samples[first].real.time_us, title));
        let spans = self.spans(first, &key.into());
        let is_ever_shown = !spans.is_empty() || past.is_some();
        is_ever_shown.then(|| Difference {
            change: Change::Finding(key),
            rank: finding.rank,
            predicate: key.into(),
            spans,
            past,
            callout_title: key.is_callout.then(|| finding.explanation.title.clone()),
        })
    }

    /// Whether the real run has a finding at a sample because of the move.
    fn is_caused(&self, key: FindingKey, index: usize) -> bool {
        let Sample { real, twin } = &self.samples[index];
        if real.finding(key).is_none() {
            return false;
        }

        let before = self.before;
        let is_exclusive = || self.is_exclusive(key, index, |sample| [&sample.real, &sample.twin]);
        match key.id {
            // Harm only grows, so the twin may have the same finding with a smaller count.
            LOST_WRITES => real.harm.lost_writes > self.ahead(index).twin.harm.lost_writes.max(before.harm.lost_writes),
            // Damage may also be a state that passes, such as two leaders, so the twin must lack it throughout.
            DAMAGE => {
                let is_spared = |sample: &Sample| sample.twin.harm.damage == before.harm.damage;
                real.harm.damage != before.harm.damage
                    && self.samples[index..=self.index_ahead(index)].iter().all(is_spared)
            }
            TROUBLE | SERVING if self.differs_only_by_old_failure(index) => false,
            // Both runs may be in trouble, and one much more than the other.
            TROUBLE => {
                is_exclusive()
                    || is_clearly_more(
                        failures(real) - failures(before),
                        failures(twin).saturating_sub(failures(before)),
                    )
            }
            // A stopped node can keep a callout up that the twin has moved on from.
            _ if key.is_callout => is_exclusive() && before.finding(key).is_none(),
            SERVING => is_exclusive() && successes(&real.totals) > successes(&before.totals),
            _ => is_exclusive(),
        }
    }

    /// Whether a run is still reported to be in trouble after failures that all precede the move.
    ///
    /// The status reports a failure until the next command, so any move ends that report, and the twin keeps it.
    fn has_only_old_failures(&self, facts: &Facts) -> bool {
        all_failures_precede(&self.before.totals, &facts.totals) && facts.has_finding(TROUBLE, None)
    }

    fn differs_only_by_old_failure(&self, index: usize) -> bool {
        let Sample { real, twin } = self.ahead(index);
        self.has_only_old_failures(twin) && real.totals == twin.totals
    }

    /// Whether the first of two runs has a finding that the second does not get soon, and has had much less often.
    fn is_exclusive(&self, key: FindingKey, index: usize, runs: fn(&Sample) -> [&Facts; 2]) -> bool {
        let end = self.index_ahead(index);
        let count = |range: Range<usize>, run: usize| {
            self.samples[range].iter().filter(|sample| runs(sample)[run].finding(key).is_some()).count()
        };
        count(index..end + 1, 1) == 0 && count(0..end + 1, 0) > 2 * count(0..end + 1, 1)
    }

    /// The last sample within [`TIMING_SECONDS`] after another.
    fn index_ahead(&self, index: usize) -> usize {
        let until_us = self.samples[index].real.time_us + TIMING_SECONDS * self.second_us;
        self.samples.partition_point(|sample| sample.real.time_us <= until_us) - 1
    }

    fn ahead(&self, index: usize) -> &Sample {
        &self.samples[self.index_ahead(index)]
    }

    /// The periods from a sample on in which a predicate holds in the real run, without those that are too short to read.
    fn spans(&self, first: usize, predicate: &Predicate) -> Vec<Span> {
        let holds = |index: usize| predicate.holds(&self.samples[index].real);
        let time_us = |index: usize| self.samples.get(index).map_or(u64::MAX, |sample| sample.real.time_us);
        let mut spans = Vec::new();
        let mut index = first;
        while let Some(start) = (index..self.samples.len()).find(|&index| holds(index)) {
            index = (start..self.samples.len()).find(|&index| !holds(index)).unwrap_or(self.samples.len());
            let from_us = start.checked_sub(1).map_or(self.move_us, |previous| time_us(previous) + 1);
            let span = Span {
                from_us,
                first_seen_us: time_us(start),
                last_seen_us: time_us(index - 1),
                until_us: time_us(index),
            };

            let seconds_min = if spans.is_empty() { FIRST_SPAN_SECONDS } else { LATER_SPAN_SECONDS };
            if span.until_us == u64::MAX || span.last_seen_us - time_us(start) >= seconds_min * self.second_us {
                spans.push(span);
            }
        }
        spans
    }

    /// The last third of the samples, by which both runs have usually settled.
    fn settled(&self) -> &[Sample] {
        &self.samples[self.samples.len() * 2 / 3..]
    }

    fn latency(&self) -> Option<Difference> {
        let start = self.settled().first()?;
        let end = self.settled().last()?;
        let real_us = mean_latency_us(&start.real.totals, &end.real.totals)?;
        let twin_us = mean_latency_us(&start.twin.totals, &end.twin.totals)?;
        if !differs_by(real_us, twin_us, LATENCY_CHANGE_PERCENT) || real_us.abs_diff(twin_us) < 1_000 {
            return None;
        }
        let means =
            |run: fn(&Sample) -> &Facts| self.settled().iter().filter_map(|sample| run(sample).latency_us).collect();
        let threshold_us = threshold(means(|sample| &sample.real), means(|sample| &sample.twin))?;

        let (effect, predicate) = if real_us > twin_us {
            (Effect::Slower, Predicate::Latency { least_us: threshold_us, most_us: u64::MAX })
        } else {
            (Effect::Faster, Predicate::Latency { least_us: 0, most_us: threshold_us })
        };
        let first =
            self.samples.iter().position(|sample| sample.real.latency_us.is_some() && predicate.holds(&sample.real))?;
        let mut spans = self.spans(first, &predicate);
        // The predicate also holds while nothing has finished, which shows no change yet.
        spans.first_mut()?.from_us = spans[0].from_us.max(self.samples[first].real.time_us);
        Some(Difference {
            change: Change::Latency { effect, twin_us },
            rank: Rank::Figure,
            predicate,
            spans,
            past: None,
            callout_title: None,
        })
    }

    fn figure(&self, headline: usize) -> Option<Difference> {
        let earlier = &self.before.headlines[headline];
        let is_same_headline =
            |facts: &&Facts| facts.headlines.get(headline).is_some_and(|it| it.label == earlier.label);
        let figures = |run: fn(&Sample) -> &Facts| -> Vec<u64> {
            self.settled().iter().map(run).filter(is_same_headline).filter_map(|facts| facts.figure(headline)).collect()
        };
        let real = figures(|sample| &sample.real);
        let twin = figures(|sample| &sample.twin);
        let has_risen = median(&real)? > median(&twin)?;
        if !is_figure_change(median(&real)?, median(&twin)?) {
            return None;
        }

        let twin_median = median(&twin)?;
        let threshold = threshold(real, twin)?;
        let predicate = if has_risen {
            Predicate::figure_at_least(headline, threshold + 1)
        } else {
            Predicate::figure_at_most(headline, threshold)
        };
        let is_apart = |sample: &Sample| predicate.holds(&sample.real) && !predicate.holds(&sample.twin);
        let spans = self.spans(self.samples.iter().position(is_apart)?, &predicate);
        // A figure that would have changed a lot by itself is not the move's starting point.
        let was_steady = earlier.figure().is_none_or(|figure| !differs_by(figure, twin_median, DRIFT_PERCENT));
        let was_like_twin = earlier.value != Headline::UNKNOWN && !predicate.holds(self.before) && was_steady;
        let change = Change::Figure { headline, has_risen, earlier: was_like_twin.then(|| earlier.value.clone()) };
        Some(Difference { change, rank: Rank::Figure, predicate, spans, past: None, callout_title: None })
    }

    fn counterfactuals(&self) -> Vec<(Range<u64>, String)> {
        let mut clauses: Vec<(Range<u64>, String)> = Vec::new();
        for (index, pair) in self.samples.windows(2).enumerate() {
            let is_avoided = |finding: &&Finding| {
                // Trouble that is only postponed, or of another kind, is not avoided.
                let is_replaced = finding.key.id == TROUBLE
                    && self.samples[index..].iter().any(|sample| sample.real.has_finding(TROUBLE, None));
                // A lab's own cause need not be a fault: its threads may only wait for the reader's steps.
                let is_by_design = finding.key.id == TROUBLE && matches!(pair[0].twin.cause, Some(Cause::Other(_)));
                let is_old = finding.key.id == TROUBLE && self.has_only_old_failures(&pair[0].twin);
                finding.counterfactual.is_some()
                    && !is_by_design
                    && !is_old
                    && !is_replaced
                    && pair[1].twin.finding(finding.key).is_some()
                    && self.is_exclusive(finding.key, index, |sample| [&sample.twin, &sample.real])
            };
            let avoided = pair[0].twin.findings.iter().filter(is_avoided).rev().max_by_key(|finding| finding.rank);
            let Some(clause) = avoided.and_then(|finding| finding.counterfactual.as_ref()) else { continue };

            let period = pair[0].real.time_us..pair[1].real.time_us;
            match clauses.last_mut() {
                Some((previous, same)) if previous.end == period.start && same == clause => previous.end = period.end,
                _ => clauses.push((period, clause.clone())),
            }
        }
        clauses
    }
}

const fn failures(facts: &Facts) -> u64 {
    facts.totals.failed + facts.totals.aborted
}

/// Whether there were failures before, and none since.
pub(super) const fn all_failures_precede(before: &Totals, now: &Totals) -> bool {
    let earlier = before.failed + before.aborted;
    earlier > 0 && now.failed + now.aborted == earlier
}

pub(super) const fn successes(totals: &Totals) -> u64 {
    totals.served + totals.degraded - totals.declined - totals.aborted
}

/// Whether a count exceeds another by a half, and by four standard deviations of their difference.
const fn is_clearly_more(count: u64, other: u64) -> bool {
    2 * count > 3 * other && (count - other).pow(2) > 16 * (count + other)
}

/// Whether two figures of a headline differ enough to be reported.
#[must_use]
pub fn is_figure_change(one: u64, other: u64) -> bool {
    differs_by(one, other, FIGURE_CHANGE_PERCENT)
}

fn differs_by(one: u64, other: u64, percent: u64) -> bool {
    one != other && one.abs_diff(other).saturating_mul(100) >= one.max(other).saturating_mul(percent)
}

/// The mean latency of the useful results between two moments, in µs, if there are enough of them.
fn mean_latency_us(start: &Totals, end: &Totals) -> Option<u64> {
    let count = (end.served + end.degraded) - (start.served + start.degraded);
    (count >= LATENCY_RESULTS_MIN).then(|| (end.latency_sum_us - start.latency_sum_us) / count)
}

fn median(values: &[u64]) -> Option<u64> {
    percentile(values, 50)
}

/// Selects by counting, which is enough for a few dozen values and spares the page another sort.
fn percentile(values: &[u64], percent: usize) -> Option<u64> {
    let rank = values.len().checked_sub(1)? * percent / 100;
    values.iter().copied().filter(|value| values.iter().filter(|other| *other <= value).count() > rank).min()
}

/// A value that separates two series, apart from a tenth of outliers in each. The lower series is at most this value.
fn threshold(one: Vec<u64>, other: Vec<u64>) -> Option<u64> {
    let (low, high) = if median(&one)? < median(&other)? { (one, other) } else { (other, one) };
    let top = percentile(&low, 90)?;
    let bottom = percentile(&high, 10)?;
    (top < bottom).then(|| top + (bottom - top - 1) / 2)
}
