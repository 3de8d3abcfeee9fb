//! Histories as lists of events: parsing them from text, and feeding them to a checker.

use std::collections::BTreeMap;

use netsplit_check::At;
use netsplit_check::linearizability::{Incremental, Judgement, Model};
use netsplit_check::operations::OpId;
use sim::NodeId;

use crate::store::{Op, Ret};

/// An event of the client with the given number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    Invoke(u32, Op),
    Respond(u32, Ret),
    Abandon(u32),
}

/// Returns the id of the operation that `client` invokes in the given event.
pub fn id(client: u32, event_number: u64) -> OpId {
    OpId { at_us: event_number, node: NodeId(client), ordinal: 0 }
}

/// Feeds events to a checker, `events_per_step` in each step, and calls `inspect` after each event.
pub fn feed<M: Model<Op = Op, Ret = Ret>>(
    checker: &mut Incremental<M>,
    events: &[Event],
    events_per_step: u64,
    mut inspect: impl FnMut(&Incremental<M>),
) {
    let mut ids = BTreeMap::new();
    for (event_number, event) in (1_u64..).zip(events) {
        let at = At { step: event_number.div_ceil(events_per_step), time_us: 10 * event_number };
        match *event {
            Event::Invoke(client, op) => {
                ids.insert(client, id(client, event_number));
                checker.invoke(ids[&client], at, op);
            }
            Event::Respond(client, ret) => {
                checker.answer(ids[&client], at, ret);
            }
            Event::Abandon(client) => checker.give_up(ids[&client], at),
        }

        inspect(checker);
    }
}

/// Parses events such as `a put x 1`, `a done`, `b get x`, `b 1`, `c add x 2`, `c cas x 1 2` and `c gives up`.
pub fn parse(lines: &[&str]) -> Vec<Event> {
    let number = |word: &str| word.parse::<u32>().unwrap();
    let letter = |word: &str| word.chars().next().unwrap();

    let event = |line: &&str| {
        let words: Vec<&str> = line.split(' ').collect();
        let client = u32::from(letter(words[0]));
        match words[1..] {
            ["get", key] => Event::Invoke(client, Op::Get(letter(key))),
            ["put", key, value] => Event::Invoke(client, Op::Put(letter(key), number(value))),
            ["add", key, amount] => Event::Invoke(client, Op::Add(letter(key), number(amount))),
            ["cas", key, old, new] => Event::Invoke(client, Op::Cas(letter(key), number(old), number(new))),
            ["done"] => Event::Respond(client, Ret::Done),
            ["gives", "up"] => Event::Abandon(client),
            [value] => Event::Respond(client, Ret::Number(number(value))),
            _ => panic!("expected an event, found {line:?}"),
        }
    };
    lines.iter().map(event).collect()
}

/// Returns the kind of a judgement as one word.
pub fn verdict_name<K>(outcome: &Judgement<K>) -> &'static str {
    match outcome {
        Judgement::Linearizable { .. } => "linearizable",
        Judgement::Violated { .. } => "violated",
        Judgement::Unknown { .. } => "unknown",
    }
}
