//! Compares two runs while they play: how their nodes differ now, and an incremental search for
//! their first divergence.
//!
//! `diff.rs` compares whole runs natively, and uses the same functions to identify steps and
//! fields.

use serde::Serialize;
use serde_json::Value;
use sim::hash::StableHasher;
use sim::{Command, Map, Presence};
use view::narration::Sentence;

use super::Session;
use crate::run::Run;
use lab::InputError;
use lab::narration::record::{PlainEvent, PlainRecord};
use lab::runtime::trace;

/// The maximum number of steps searched per run, not counting the prefix that both share.
const STEPS_MAX: usize = 50_000;
/// The number of steps of the shared prefix replayed per call.
const SHARED_STEPS: u32 = 200;
/// A step that the other run has not taken within this time counts as missing there, in µs.
const MATCH_TIMEOUT_US: u64 = 5_000_000;

/// A node whose state differs between two runs.
#[derive(Clone, Debug, Serialize)]
pub struct NodeDiff {
    /// The node's name.
    pub node: String,
    /// The fields that differ.
    pub fields: Vec<FieldDiff>,
}

/// A field that differs between two runs. Its value is null in a run that lacks it.
#[derive(Clone, Debug, Serialize)]
pub struct FieldDiff {
    /// The field's path, such as `detail.log[3].term`.
    pub field: String,
    /// The value in run A.
    pub a: Value,
    /// The value in run B.
    pub b: Value,
}

/// The first point at which two runs behave differently.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirstDivergence {
    /// The time at which the earlier run reaches that point, in µs.
    pub time_us: u64,
    /// A one-sentence description of the difference.
    pub text: String,
    /// The step in each run, or `None` for a run that has no corresponding step.
    pub steps: [Option<Sentence>; 2],
}

/// The result of a [`DivergenceSearch`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Alignment {
    /// The runs agree up to the requested time.
    Same,
    /// The runs agree up to this time, in µs, at which the search hit its step limit.
    SameUntil(u64),
    /// The runs diverge.
    Diverged(Box<FirstDivergence>),
}

/// A step that the other run has not matched yet.
#[derive(Clone, Copy)]
struct Unmatched {
    time_us: u64,
    number: u64,
    is_command: bool,
    hashes: [u64; 3],
}

/// The steps of one node in both runs.
#[derive(Default)]
struct Lane {
    matched: usize,
    unmatched: [Vec<Unmatched>; 2],
}

/// The replay of one of the two runs.
struct Replay {
    session: Session,
    /// The identities of the steps after the shared prefix.
    identities: Vec<u64>,
    /// The time of the last step replayed, or `u64::MAX` once no events remain.
    reached_us: u64,
}

/// Replays two runs side by side until they diverge.
pub struct DivergenceSearch {
    replays: [Replay; 2],
    /// The end of the prefix in which both runs have the same setup and commands, in µs. `None` if
    /// there is no such prefix or it has been replayed.
    shared_us: Option<u64>,
    shared_steps: u64,
    /// Lanes by node name. Network commands use the empty name.
    lanes: Map<String, Lane>,
}

fn same_setup(a: &Run, b: &Run) -> bool {
    (a.entry.info.id, a.variant.id, a.seed) == (b.entry.info.id, b.variant.id, b.seed) && a.settings == b.settings
}

impl DivergenceSearch {
    /// Starts at the beginning of both runs.
    pub fn new([a, b]: &[Run; 2]) -> Result<Self, InputError> {
        let common = a.commands.iter().zip(&b.commands).take_while(|(a, b)| a == b).count();
        let fork_us = [a, b].into_iter().filter_map(|run| Some(run.commands.get(common)?.at_us)).min();
        let shared_us = fork_us.unwrap_or(u64::MAX).checked_sub(1).filter(|_| same_setup(a, b));
        let replay = |run: &Run| {
            let session = run.open()?.with_display_names();
            Ok::<_, InputError>(Replay { session, identities: Vec::new(), reached_us: 0 })
        };
        Ok(Self { replays: [replay(a)?, replay(b)?], shared_us, shared_steps: 0, lanes: Map::new() })
    }

    /// Returns whether this search is comparing these runs.
    #[must_use]
    pub fn compares(&self, runs: &[Run; 2]) -> bool {
        let own = self.replays.iter().map(|replay| &replay.session.run);
        own.zip(runs).all(|(own, run)| same_setup(own, run) && own.commands == run.commands)
    }

    /// Does a small amount of work. Call it until it returns the alignment up to `until_us`; the
    /// search can then continue to a later time.
    pub fn advance(&mut self, until_us: u64) -> Option<Alignment> {
        if let Some(shared_us) = self.shared_us {
            if until_us <= shared_us {
                return Some(Alignment::Same);
            }
            if self.replays.each_mut().map(|replay| replay.session.advance(shared_us, SHARED_STEPS)) == [true; 2] {
                (self.shared_us, self.shared_steps) = (None, self.replays[0].session.step_count());
            }
            return None;
        }
        let behind = usize::from(self.replays[1].reached_us < self.replays[0].reached_us);
        let reached_us = self.replays[behind].reached_us;
        let heads = self.lanes.iter().flat_map(|(node, lane)| {
            let heads = lane.unmatched.each_ref().map(|steps| steps.first().copied());
            heads.into_iter().flatten().map(move |step| (step, node, heads))
        });
        let earliest = heads.min_by_key(|(step, ..)| (step.time_us, step.number, !step.is_command));
        let agreed_us = earliest.map_or(reached_us, |(step, ..)| step.time_us.min(reached_us));
        if agreed_us > until_us {
            return Some(Alignment::Same);
        }
        if let Some((step, node, heads)) = earliest
            && reached_us > step.time_us
            && (step.is_command || heads.iter().all(Option::is_some) || reached_us - step.time_us > MATCH_TIMEOUT_US)
        {
            return Some(Alignment::Diverged(Box::new(self.describe(step, node, heads))));
        }
        if self.replays[behind].identities.len() == STEPS_MAX {
            return Some(Alignment::SameUntil(agreed_us));
        }
        self.step(behind);
        None
    }

    /// Takes the next step of one run and tries to match it with a step of the other.
    fn step(&mut self, side: usize) {
        let Replay { session, identities, reached_us } = &mut self.replays[side];
        let number = self.shared_steps + identities.len() as u64 + 1;
        // Opening a run has already executed the boot steps.
        if number > session.step_count() {
            session.step();
        }
        let Some(record) = session.look(number) else {
            *reached_us = u64::MAX;
            return;
        };
        *reached_us = record.time_us;
        // Within the shared prefix, a step's number is its identity.
        let identity = |step: u64| identities.get(step.checked_sub(self.shared_steps + 1)? as usize).copied();
        let hashes = match record.event {
            // Two values of a setting are the question. The answer is the first step in which they make a difference.
            PlainEvent::Command(Command::Set { key, .. }) => [StableHasher::of(&key); 3],
            _ => hashes(session, &record, record.cause.map(|cause| identity(cause).unwrap_or(cause))),
        };
        let lane = self.lanes.entry(record.node().map_or("", |node| session.names.of(node)).to_owned()).or_default();
        identities.push(StableHasher::of(&(hashes[0], (lane.matched + lane.unmatched[side].len()) as u64)));
        let candidate = lane.unmatched[1 - side].first();
        if lane.unmatched[side].is_empty() && candidate.is_some_and(|candidate| candidate.hashes == hashes) {
            lane.unmatched[1 - side].remove(0);
            lane.matched += 1;
        } else {
            let is_command = matches!(record.event, PlainEvent::Command(_));
            lane.unmatched[side].push(Unmatched { time_us: record.time_us, number, is_command, hashes });
        }
    }

    fn describe(&self, step: Unmatched, node: &str, heads: [Option<Unmatched>; 2]) -> FirstDivergence {
        let node = if node.is_empty() { "The network" } else { node };
        let heads = heads.map(|head| head.filter(|head| !step.is_command || head.time_us == step.time_us));
        let text = match heads.map(|head| head.map(|head| head.hashes)) {
            [Some(a), Some(b)] if a[..2] == b[..2] => format!("{node} takes the same step into a different state"),
            [Some(a), Some(b)] if a[0] == b[0] => format!("{node} handles the same event differently"),
            [Some(_), Some(_)] => format!("{node} takes a different step"),
            _ => "Only one run has this step".to_owned(),
        };
        let steps = [0, 1].map(|side| self.replays[side].session.sentence(heads[side]?.number));
        FirstDivergence { time_us: step.time_us, text: self.replays[0].session.with_names(&text), steps }
    }
}

impl Session {
    /// Returns the nodes whose current state differs from that in `other`. For a node that is up in
    /// only one run, only that difference is reported.
    #[must_use]
    pub fn differing_nodes(&self, other: &Self) -> Vec<NodeDiff> {
        let mut names = self.processes();
        names.extend(other.processes().into_iter().filter(|name| self.names.find(name).is_err()));
        let diff = |node: String| {
            let [(status_a, a), (status_b, b)] = [self, other].map(|session| session.status_and_detail(&node));
            let mut differing = fields("process", &status_a.into(), &status_b.into());
            if !a.is_null() && !b.is_null() {
                differing.extend(fields("", &a, &b));
            }
            (!differing.is_empty()).then_some(NodeDiff { node, fields: differing })
        };
        names.into_iter().filter_map(diff).collect()
    }

    fn status_and_detail(&self, name: &str) -> (&'static str, Value) {
        let net = self.core.net();
        match self.names.find(name).ok().filter(|&node| net.presence(node) == Presence::Present) {
            None => ("absent", Value::Null),
            Some(node) if !net.is_up(node) => ("crashed", Value::Null),
            Some(node) => (if net.is_paused(node) { "paused" } else { "up" }, self.detail(node)),
        }
    }
}

/// Returns three hashes of the step that the session just took: its event together with the
/// identity of its cause, its effects, and its node's state.
pub(super) fn hashes(session: &Session, record: &PlainRecord, cause: Option<u64>) -> [u64; 3] {
    let mut event = trace::event(record, session.names(), session.run.entry.info);
    let effects = hash_without_times(&event["outcomes"].take());
    // Times in a command are arguments, so they must stay in the hash.
    let command = event["command"].take().to_string();
    event["step"] = Value::Null;
    event["cause"] = cause.into();
    let state = record.node().map_or(0, |node| hash_without_times(&session.detail(node)));
    [StableHasher::of(&(hash_without_times(&event), command)), effects, state]
}

/// Hashes a value, ignoring times and message serial numbers, which shift when a message is
/// omitted.
fn hash_without_times(value: &Value) -> u64 {
    match value {
        Value::Array(items) => items.iter().fold(1, |hash, item| StableHasher::of(&(hash, hash_without_times(item)))),
        Value::Object(fields) => fields.iter().fold(2, |hash, (key, value)| match value.as_str() {
            _ if key.ends_with("_us") || key.ends_with("_ms") => hash,
            Some(id) if key == "message" => StableHasher::of(&(hash, id.split('#').next())),
            _ => StableHasher::of(&(hash, key, hash_without_times(value))),
        }),
        plain => StableHasher::of(plain),
    }
}

/// Returns the union of two objects' keys.
pub(super) fn keys<'a>(a: &'a Value, b: &'a Value) -> impl Iterator<Item = &'a String> {
    let of = |value: &'a Value| value.as_object().into_iter().flat_map(|fields| fields.keys());
    of(a).chain(of(b).filter(move |key| a.get(key).is_none()))
}

/// Returns the innermost fields under `path` in which two values differ.
pub(super) fn fields(path: &str, a: &Value, b: &Value) -> Vec<FieldDiff> {
    match (a, b) {
        _ if a == b => Vec::new(),
        (Value::Object(_) | Value::Null, Value::Object(_) | Value::Null) if path.is_empty() => {
            keys(a, b).flat_map(|key| fields(key, &a[key], &b[key])).collect()
        }
        (Value::Object(_), Value::Object(_)) => {
            keys(a, b).flat_map(|key| fields(&format!("{path}.{key}"), &a[key], &b[key])).collect()
        }
        (Value::Array(first), Value::Array(second)) => {
            (0..first.len().max(second.len())).flat_map(|at| fields(&format!("{path}[{at}]"), &a[at], &b[at])).collect()
        }
        _ => vec![FieldDiff { field: path.to_owned(), a: a.clone(), b: b.clone() }],
    }
}
