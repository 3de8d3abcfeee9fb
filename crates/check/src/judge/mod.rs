//! Checks a short [`Transcript`] of any store against seven consistency guarantees.
//!
//! Linearizability and the [`memory`] models are checked by value, and [`sessions`](crate::sessions) by the store's
//! versions. A witness is minimized by removing calls, latest first, as long as the guarantee stays violated.
//!
//! Reads without a response are ignored. A write without a response counts only if a read observed it.

use sim::Map;

use crate::clients::LINEARIZABILITY;
use crate::memory::{self, Access, CAUSAL, Operation, SEQUENTIAL};
use crate::sessions::{
    KEYS, MONOTONIC_READS, MONOTONIC_WRITES, READ_YOUR_WRITES, Sessions, WRITES, WRITES_FOLLOW_READS,
};
use crate::transcript::{Call, Datum, Transcript, Witness};
use crate::verdict::{At, Property};

/// The guarantees that are checked, strongest first.
pub const GUARANTEES: [Property; 7] =
    [LINEARIZABILITY, SEQUENTIAL, CAUSAL, READ_YOUR_WRITES, MONOTONIC_READS, WRITES_FOLLOW_READS, MONOTONIC_WRITES];

/// The description of a violation of each of [`GUARANTEES`].
const ANOMALIES: [&str; 7] = [
    "No order that respects real time explains these operations",
    "No order that keeps the order of each client explains these operations",
    "A read contradicts its causal past",
    "A client reads something older than its own write",
    "A client reads something older than what it has read before",
    "A write takes effect ahead of something that its client had read",
    "A write takes effect ahead of an earlier write of its client",
];

const TOO_LONG: &str = "the history is too long to check";

/// The result of checking one guarantee against one history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ruling {
    /// The history satisfies the guarantee.
    Holds,
    /// The history violates the guarantee.
    Broken(Witness),
    /// The check was inconclusive, for the given reason.
    Unknown(&'static str),
}

/// Whether a guarantee holds, or the reason that the check is inconclusive.
type CheckResult = Result<bool, &'static str>;

/// Checks a transcript and returns one ruling for each of [`GUARANTEES`], in order.
#[must_use]
pub fn judge(transcript: &Transcript) -> Vec<Ruling> {
    if !transcript.whole {
        return vec![Ruling::Unknown("the history is incomplete"); GUARANTEES.len()];
    }

    let all: Vec<&Call> = transcript.calls.iter().collect();
    let took_effect = |call: &&Call| call.answered || find_read_of(call, &all).is_some();
    let calls = sorted_by(&all.iter().copied().filter(took_effect).collect::<Vec<_>>(), end_of);

    let mut rulings = Vec::new();
    for (guarantee, anomaly) in GUARANTEES.iter().zip(ANOMALIES) {
        // Linearizability and sequential consistency each imply all the guarantees after them.
        let implied = rulings.iter().take(2).any(|ruling| *ruling == Ruling::Holds);
        let result = if implied { Ok(true) } else { holds(guarantee, &calls) };
        rulings.push(match result {
            Ok(true) => Ruling::Holds,
            Ok(false) => Ruling::Broken(witness(transcript, anomaly, &minimize(guarantee, calls.clone()))),
            Err(why) => Ruling::Unknown(why),
        });
    }
    rulings
}

/// Returns the point at which a call finished, or its invocation if it is still pending.
fn end_of(call: &Call) -> At {
    call.ended.unwrap_or(call.asked)
}

/// Returns the point at which a call is ordered. A write is ordered by its invocation, because it may be read before
/// its response.
fn ordering_point(call: &Call) -> At {
    if call.writes { call.asked } else { end_of(call) }
}

/// Returns the calls sorted by the step of `at`.
fn sorted_by<'a>(calls: &[&'a Call], at: fn(&Call) -> At) -> Vec<&'a Call> {
    let mut sorted = calls.to_vec();
    sorted.sort_by_key(|call| at(call).step);
    sorted
}

/// Returns the datum of a completed read that observed `write`, or `None` if there is none or the call is not a write.
fn find_read_of<'a>(write: &Call, calls: &[&'a Call]) -> Option<&'a Datum> {
    if !write.writes {
        return None;
    }
    let mut data_read = calls.iter().filter(|call| !call.writes && call.answered).flat_map(|call| &call.data);
    data_read.find(|read| read.key == write.data[0].key && read.value == write.data[0].value)
}

/// Removes the calls that the violation does not need. A write is kept while any remaining read observes it, because
/// removing the write would create a different violation.
fn minimize<'a>(guarantee: &Property, mut calls: Vec<&'a Call>) -> Vec<&'a Call> {
    // The second pass removes the writes whose readers were removed in the first.
    for _ in 0..2 {
        for index in (0..calls.len()).rev() {
            let call = calls.remove(index);
            if find_read_of(call, &calls).is_some() || holds(guarantee, &calls) != Ok(false) {
                calls.insert(index, call);
            }
        }
    }
    calls
}

/// Builds a witness that quotes `calls` in order.
fn witness(transcript: &Transcript, anomaly: &str, calls: &[&Call]) -> Witness {
    let calls = sorted_by(calls, ordering_point);
    let quote = |call: &&Call| format!("{} “{}”", transcript.names.of(call.client), call.words);
    Witness {
        reason: format!("{anomaly}: {}", calls.iter().map(quote).collect::<Vec<_>>().join(", then ")),
        time_us: calls.last().map_or(0, |call| end_of(call).time_us),
        calls: calls.iter().filter_map(|call| transcript.calls.iter().position(|other| other == *call)).collect(),
    }
}

/// Checks one guarantee.
fn holds(guarantee: &Property, calls: &[&Call]) -> CheckResult {
    if *guarantee == LINEARIZABILITY {
        return linearizable(calls);
    }

    let calls = sorted_by(calls, ordering_point);
    for (index, call) in calls.iter().enumerate() {
        if !call.answered && calls[index + 1..].iter().any(|later| later.client == call.client) {
            return Err("a write without an answer has no place in the order of its client");
        }
    }

    match *guarantee {
        SEQUENTIAL => memory::sequential(&accesses(&calls)?).ok_or(TOO_LONG),
        CAUSAL => match accesses(&calls)? {
            accesses if accesses.len() > memory::OPERATIONS_MAX => Err(TOO_LONG),
            accesses => Ok(memory::causal(&accesses).is_none()),
        },
        _ => check_session_guarantee(guarantee, &calls),
    }
}

/// Splits the calls into accesses to single keys.
fn accesses(calls: &[&Call]) -> Result<Vec<Operation>, &'static str> {
    let mut accesses: Vec<Operation> = Vec::new();
    for call in calls {
        // A snapshot read becomes one read of each key, forward and then backward (a double collect). Keys that read
        // the same in both passes had these values at one instant.
        for &Datum { key, value, .. } in call.data.iter().chain(call.data.iter().rev().skip(1)) {
            let is_unique =
                |value| !accesses.iter().any(|other| other.key == key && other.access == Access::Write(value));
            let access = match value {
                _ if !call.writes => Access::Read(value),
                Some(value) if is_unique(value) => Access::Write(value),
                _ => return Err("a key is deleted or gets a value twice, so a read does not tell which write it saw"),
            };
            accesses.push(Operation { client: call.client, key, access });
        }
    }
    Ok(accesses)
}

/// Checks one of the four session guarantees.
fn check_session_guarantee(guarantee: &Property, calls: &[&Call]) -> CheckResult {
    let mut sessions = Sessions::default();
    let mut keys = sim::Set::new();

    for call in calls {
        let mut versions = Vec::new();
        for datum in &call.data {
            // If a write has no version, use the version from a read that observed the write, provided that values are
            // unique.
            let version = datum.version.or_else(|| accesses(calls).ok().and(find_read_of(call, calls))?.version);
            versions.push((datum.key, version.ok_or("the store does not tell the order of its writes")?));
            keys.insert(datum.key);
        }

        let violations = if call.writes {
            let (key, version) = versions[0];
            sessions.write(end_of(call), call.client, key, version)
        } else {
            sessions.read(end_of(call), call.client, &versions)
        };
        if violations.iter().any(|violation| violation.guarantee == *guarantee) {
            return Ok(false);
        }
    }

    // Beyond these limits, the checker evicts data and may have missed a violation.
    let evicted = keys.len() > KEYS || calls.iter().filter(|call| call.writes).count() > WRITES;
    if evicted { Err(TOO_LONG) } else { Ok(true) }
}

/// Checks linearizability by trying the orders that respect real time. All keys form one object, because a read may
/// span several.
///
/// Transcripts are short, so a simple search is enough. [`crate::linearizability`] is built for long histories, and
/// instantiating it for another model would add 10 KB to the web page.
fn linearizable(calls: &[&Call]) -> CheckResult {
    let mut visited = sim::Set::new();
    // A state is the indices of the calls that are not yet linearized, and the index of each key's latest write.
    let mut stack = vec![((0..calls.len()).collect::<Vec<_>>(), Map::<u64, usize>::new())];

    while let Some((remaining, latest_writes)) = stack.pop() {
        let completed = remaining.iter().filter(|&&index| calls[index].answered);
        let Some((response_step, earliest)) = completed.map(|&index| (end_of(calls[index]).step, index)).min() else {
            return Ok(true);
        };
        if !visited.insert((remaining.clone(), latest_writes.values().copied().collect::<Vec<_>>())) {
            continue;
        }
        if visited.len() > memory::STATES_MAX {
            return Err(TOO_LONG);
        }

        let is_current =
            |datum: &Datum| latest_writes.get(&datum.key).and_then(|&write| calls[write].data[0].value) == datum.value;
        // Within one step, a client's response precedes its next invocation.
        for &index in remaining.iter().filter(|&&index| index == earliest || calls[index].asked.step < response_step) {
            let call = calls[index];
            let mut next_writes = latest_writes.clone();
            if call.writes {
                next_writes.insert(call.data[0].key, index);
            } else if !call.data.iter().all(is_current) {
                continue;
            }
            stack.push((remaining.iter().copied().filter(|&other| other != index).collect(), next_writes));
        }
    }
    Ok(false)
}

#[cfg(test)]
mod tests;
