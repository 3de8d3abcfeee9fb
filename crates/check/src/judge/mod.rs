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

/// What it means that each of them is broken.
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

/// Whether a guarantee holds, or why that cannot be told.
type Holds = Result<bool, &'static str>;

/// Checks a transcript and returns one ruling for each of [`GUARANTEES`], in order.
#[must_use]
pub fn judge(transcript: &Transcript) -> Vec<Ruling> {
    if !transcript.whole {
        return vec![Ruling::Unknown("the history is incomplete"); GUARANTEES.len()];
    }
    let all: Vec<&Call> = transcript.calls.iter().collect();
    let counts = |call: &&Call| call.answered || read_of(call, &all).is_some();
    let calls = in_order(&all.iter().copied().filter(counts).collect::<Vec<_>>(), end);
    let mut rulings = Vec::new();
    for (guarantee, anomaly) in GUARANTEES.iter().zip(ANOMALIES) {
        // Where one order of all operations explains everything, clients have seen nothing that a weaker guarantee forbids.
        let implied = rulings.iter().take(2).any(|ruling| *ruling == Ruling::Holds);
        rulings.push(match if implied { Ok(true) } else { holds(guarantee, &calls) } {
            Ok(true) => Ruling::Holds,
            Ok(false) => Ruling::Broken(witness(transcript, anomaly, &fewest(guarantee, calls.clone()))),
            Err(why) => Ruling::Unknown(why),
        });
    }
    rulings
}

fn end(call: &Call) -> At {
    call.ended.unwrap_or(call.asked)
}

fn in_order<'a>(calls: &[&'a Call], at: fn(&Call) -> At) -> Vec<&'a Call> {
    let mut sorted = calls.to_vec();
    sorted.sort_by_key(|call| at(call).step);
    sorted
}

fn same(one: &Datum, other: &Datum) -> bool {
    (one.key, one.value) == (other.key, other.value)
}

/// What a write wrote, as somebody has read it.
fn read_of<'a>(write: &Call, calls: &[&'a Call]) -> Option<&'a Datum> {
    let mut read = calls.iter().filter(|call| !call.writes && call.answered).flat_map(|call| &call.data);
    read.find(|read| write.writes && same(read, &write.data[0]))
}

/// Takes away what is not needed to break a guarantee. A write stays while it is read, so that nothing new breaks.
fn fewest<'a>(guarantee: &Property, mut calls: Vec<&'a Call>) -> Vec<&'a Call> {
    // The second round is for writes whose readers went in the first.
    for _ in 0..2 {
        for place in (0..calls.len()).rev() {
            let call = calls.remove(place);
            if read_of(call, &calls).is_some() || holds(guarantee, &calls) != Ok(false) {
                calls.insert(place, call);
            }
        }
    }
    calls
}

fn witness(transcript: &Transcript, anomaly: &str, calls: &[&Call]) -> Witness {
    // A write may be read before it is answered.
    let calls = in_order(calls, |call| if call.writes { call.asked } else { end(call) });
    let said = |call: &&Call| format!("{} “{}”", transcript.names.of(call.client), call.words);
    Witness {
        reason: format!("{anomaly}: {}", calls.iter().map(said).collect::<Vec<_>>().join(", then ")),
        time_us: calls.last().map_or(0, |call| end(call).time_us),
        calls: calls.iter().filter_map(|call| transcript.calls.iter().position(|other| other == *call)).collect(),
    }
}

fn holds(guarantee: &Property, calls: &[&Call]) -> Holds {
    if *guarantee == LINEARIZABILITY {
        return linearizable(calls);
    }
    let calls = in_order(calls, |call| if call.writes { call.asked } else { end(call) });
    for (place, call) in calls.iter().enumerate() {
        if !call.answered && calls[place + 1..].iter().any(|later| later.client == call.client) {
            return Err("a write without an answer has no place in the order of its client");
        }
    }
    match *guarantee {
        SEQUENTIAL => memory::sequential(&accesses(&calls)?).ok_or(TOO_LONG),
        CAUSAL => match accesses(&calls)? {
            accesses if accesses.len() > memory::OPERATIONS_MAX => Err(TOO_LONG),
            accesses => Ok(memory::causal(&accesses).is_none()),
        },
        _ => in_sessions(guarantee, &calls),
    }
}

/// The calls, one key at a time.
fn accesses(calls: &[&Call]) -> Result<Vec<Operation>, &'static str> {
    let mut accesses: Vec<Operation> = Vec::new();
    for call in calls {
        // Keys that read the same twice in a row had these values at one moment.
        for &Datum { key, value, .. } in call.data.iter().chain(call.data.iter().rev().skip(1)) {
            let fresh = |value| !accesses.iter().any(|it| it.key == key && it.access == Access::Write(value));
            let access = match value {
                _ if !call.writes => Access::Read(value),
                Some(value) if fresh(value) => Access::Write(value),
                _ => return Err("a key is deleted or gets a value twice, so a read does not tell which write it saw"),
            };
            accesses.push(Operation { client: call.client, key, access });
        }
    }
    Ok(accesses)
}

fn in_sessions(guarantee: &Property, calls: &[&Call]) -> Holds {
    let (mut sessions, mut keys) = (Sessions::default(), sim::Set::new());
    for call in calls {
        let mut seen = Vec::new();
        for datum in &call.data {
            // Whoever has read a write knows its version, provided that a value tells which write it was.
            let version = datum.version.or_else(|| accesses(calls).ok().and(read_of(call, calls))?.version);
            seen.push((datum.key, version.ok_or("the store does not tell the order of its writes")?));
            keys.insert(datum.key);
        }
        let broken = if call.writes {
            sessions.write(end(call), call.client, seen[0].0, seen[0].1)
        } else {
            sessions.read(end(call), call.client, &seen)
        };
        if broken.iter().any(|broken| broken.guarantee == *guarantee) {
            return Ok(false);
        }
    }
    let forgot = keys.len() > KEYS || calls.iter().filter(|call| call.writes).count() > WRITES;
    if forgot { Err(TOO_LONG) } else { Ok(true) }
}

/// Tries the orders that respect real time, with all keys as one object, because a read may be of several. Histories are short
/// here; a second copy of [`crate::linearizability`], which is made for long ones, would cost the page 10 KB.
fn linearizable(calls: &[&Call]) -> Holds {
    let mut seen = sim::Set::new();
    // The places of the calls that have not taken effect, and by key that of the write that was last.
    let mut open = vec![((0..calls.len()).collect::<Vec<_>>(), Map::<u64, usize>::new())];
    while let Some((left, last)) = open.pop() {
        let answered = left.iter().filter(|&&place| calls[place].answered);
        let Some((due, first)) = answered.map(|&place| (end(calls[place]).step, place)).min() else { return Ok(true) };
        if !seen.insert((left.clone(), last.values().copied().collect::<Vec<_>>())) {
            continue;
        }
        if seen.len() > memory::STATES_MAX {
            return Err(TOO_LONG);
        }
        let fits = |datum: &Datum| last.get(&datum.key).and_then(|&write| calls[write].data[0].value) == datum.value;
        // Within a step a client is answered first, and then asks again.
        for &place in left.iter().filter(|&&place| place == first || calls[place].asked.step < due) {
            let (call, mut last) = (calls[place], last.clone());
            if call.writes {
                last.insert(call.data[0].key, place);
            } else if !call.data.iter().all(fits) {
                continue;
            }
            open.push((left.iter().copied().filter(|&other| other != place).collect(), last));
        }
    }
    Ok(false)
}

#[cfg(test)]
mod tests;
