//! Draws an exchange that repeats once, with its count.

use sim::{Command, Map, Set};
use view::lens::sequence::Fate;

use super::select::Reason;
use super::trace::{Message, Trace, Trigger};

/// The most equal attempts that get an arrow each, and the most labels of one kind of background traffic.
const ATTEMPTS_MAX: usize = 12;
const LOST_RETRIES_MAX: usize = 3;
const LABELS_MAX: usize = 3;
/// A route with more labels than this in one step carries a stream. On its link, each kind of message gets one arrow.
const STREAM_LABELS_MIN: usize = 12;

/// The arrow of a message.
#[derive(Clone, Copy, Default)]
pub struct Count {
    /// The number of messages that it stands for. It is 0 if the message has no arrow of its own.
    pub messages: usize,
    /// Whether any arrow stands for the message.
    pub is_drawn: bool,
    /// Whether those messages have different labels.
    pub is_generic: bool,
    /// Whether it only sums up background traffic, so that its place among the other arrows says nothing.
    pub is_summary: bool,
    /// The step in which the first of them ends. The arrow ends there, above whatever any of them causes.
    pub ended: Option<usize>,
}

/// The messages that one arrow can stand for.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Key<'a> {
    origin: Origin,
    route: Route,
    label: &'a str,
}

/// A message's sender, receiver, kind and fate.
type Route = (usize, usize, &'static str, Fate);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Origin {
    /// They begin an exchange in this step of the story.
    Step(usize),
    /// They leave together, in this step of the trace.
    Burst(usize),
    /// They follow from the messages of this message's arrow.
    Arrow(usize),
    /// They are background traffic after this step of the trace, which is a command.
    Background(usize),
}

pub fn count(trace: &Trace, story_steps: &[usize], parents: &[Option<usize>], reasons: &[Reason]) -> Vec<Count> {
    let commands: Vec<usize> = (0..trace.steps.len()).filter(|&step| may_change_traffic(trace, step)).collect();
    let route = |index: usize| {
        let message = &trace.messages[index];
        (message.from, message.to, message.kind, message.fate)
    };
    let root_key = |index: usize| {
        let message = &trace.messages[index];
        let origin = if reasons[index] == Reason::Background {
            Origin::Background(commands.partition_point(|&command| command <= message.sent))
        } else {
            Origin::Step(story_steps[message.sent])
        };
        Key { origin, route: route(index), label: &message.label }
    };

    let mut sizes: Map<Key<'_>, usize> = Map::new();
    let mut label_counts: Map<_, usize> = Map::new();
    for index in (0..reasons.len()).filter(|&index| reasons[index] > Reason::None) {
        let key = root_key(index);
        let origin = key.origin;
        let size = sizes.entry(key).or_default();
        *size += 1;
        if *size == 1 {
            *label_counts.entry((origin, route(index))).or_default() += 1;
        }
    }

    let link_of = |origin, (from, to, ..): Route| (origin, from.min(to), from.max(to));
    let many_labels = label_counts.iter().filter(|(_, count)| **count > STREAM_LABELS_MIN);
    let streams: Set<_> = many_labels.map(|(&(origin, route), _)| link_of(origin, route)).collect();

    let mut counts = vec![Count::default(); reasons.len()];
    // The message whose arrow each message has.
    let mut owners: Vec<usize> = (0..reasons.len()).collect();
    let mut groups: Map<Key<'_>, usize> = Map::new();
    for (index, message) in trace.messages.iter().enumerate() {
        let key = root_key(index);
        let key = match (reasons[index], parents[index]) {
            (Reason::None, _) => continue,
            // The diagram ends with the story's last effect.
            (Reason::Background, _) if message.fate == Fate::InFlight => continue,
            (Reason::Story, _) if message.fate == Fate::InFlight && message.is_routine => continue,
            (Reason::Background, _) if label_counts.get(&(key.origin, key.route)) > Some(&LABELS_MAX) => {
                Some(Key { label: "", ..key })
            }
            (Reason::Background, _) => Some(key),
            (Reason::Cause, _) => None,
            _ if streams.contains(&link_of(key.origin, key.route)) => Some(Key { label: "", ..key }),
            (_, Some(parent)) => Some(Key { origin: Origin::Arrow(owners[parent]), ..key }),
            (Reason::Attempt, None) if sizes.get(&key) <= Some(&attempts_max(trace, message)) => {
                Some(Key { origin: Origin::Burst(message.sent), ..key })
            }
            (Reason::Attempt | Reason::Story, None) => Some(key),
        };

        let owner = key.map_or(index, |key| *groups.entry(key).or_insert(index));
        owners[index] = owner;
        counts[index].is_drawn = true;
        counts[owner].messages += 1;
        counts[owner].is_summary = reasons[owner] == Reason::Background;
        counts[owner].ended = counts[owner].ended.into_iter().chain(message.ended).min();
        counts[owner].is_generic |= trace.messages[owner].label != message.label;
    }
    counts
}

/// Whether a step is a command after which the background traffic may differ. A client's request is only more of it.
fn may_change_traffic(trace: &Trace, step: usize) -> bool {
    match &trace.steps[step].trigger {
        Trigger::Command(Command::Message { .. }, _) => false,
        Trigger::Command(..) => trace.request_begun_in(step).is_none() && trace.steps[step].refusal.is_none(),
        _ => false,
    }
}

/// The retries that a fault stops behind a request's client are not its attempts, so fewer of them get an arrow each.
fn attempts_max(trace: &Trace, message: &Message) -> usize {
    let is_clients = trace.clients.contains(&message.from);
    if message.fate == Fate::Lost && !is_clients { LOST_RETRIES_MAX } else { ATTEMPTS_MAX }
}
