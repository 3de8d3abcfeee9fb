//! Property tests that compare the checkers on random histories.

use std::collections::BTreeMap;

use netsplit_check::linearizability::Incremental;
use netsplit_check::operations::End;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use sim::hash::mix;

use crate::cross_check::cross_check;
use crate::events::{Event, feed};
use crate::store::{Kv, Op, Ret, key, step};

/// The parameters of a random history.
#[derive(Clone, Copy, Debug)]
struct Shape {
    clients: u32,
    operations: u32,
    keys: u32,
    /// Values come from `0..values`. A small range makes equal values likely.
    values: u32,
    /// The number of responses to corrupt.
    corruptions: u32,
}

/// Generates a history of a correct store, with all random choices read from `tape`. Each operation takes effect at a
/// random point between its invocation and its response, and some clients crash. Then up to `shape.corruptions`
/// responses are changed.
fn record(shape: Shape, tape: &[u8]) -> Vec<Event> {
    #[derive(Clone, Copy)]
    enum Client {
        Idle,
        Invoked(Op),
        Applied(Ret),
    }

    let mut tape = tape.iter().copied();
    let mut draw = move |below: u32| tape.next().map(|byte| u32::from(byte) % below);
    let mut clients = vec![Client::Idle; shape.clients as usize];
    // Clients get new ids after a crash.
    let mut client_ids: Vec<u32> = (0..shape.clients).collect();
    let mut events = Vec::new();
    let mut invoked = 0;
    let mut store: BTreeMap<char, u32> = BTreeMap::new();

    while let Some(index) = draw(shape.clients) {
        let client = &mut clients[index as usize];
        let client_id = &mut client_ids[index as usize];
        let Some(roll) = draw(16) else { break };
        match *client {
            Client::Idle if invoked < shape.operations => {
                let Some(key_index) = draw(shape.keys) else { break };
                let key = char::from(b'x' + key_index as u8);
                let (Some(first), Some(second)) = (draw(shape.values), draw(shape.values)) else { break };
                let op = match roll {
                    0..6 => Op::Get(key),
                    6..12 => Op::Put(key, first),
                    12..14 => Op::Add(key, first),
                    _ => Op::Cas(key, first, second),
                };

                invoked += 1;
                events.push(Event::Invoke(*client_id, op));
                *client = Client::Invoked(op);
            }
            Client::Idle => {}
            Client::Invoked(_) | Client::Applied(_) if roll == 0 => {
                // Half of the crashes are reported. The others look like clients that keep waiting.
                if client_id.is_multiple_of(2) {
                    events.push(Event::Abandon(*client_id));
                }
                *client_id += shape.clients;
                // The crashed client's operation may or may not have taken effect.
                *client = Client::Idle;
            }
            Client::Invoked(op) => {
                let value = store.entry(key(op)).or_insert(0);
                let (next, ret) = step(*value, op);
                *value = next;
                *client = Client::Applied(ret);
            }
            Client::Applied(ret) => {
                events.push(Event::Respond(*client_id, ret));
                *client = Client::Idle;
            }
        }
    }

    corrupt_responses(shape, &mut events);
    events
}

/// Changes up to `shape.corruptions` numeric responses.
fn corrupt_responses(shape: Shape, events: &mut [Event]) {
    let responses: Vec<usize> =
        (0..events.len()).filter(|&index| matches!(events[index], Event::Respond(_, Ret::Number(_)))).collect();
    if responses.is_empty() {
        return;
    }

    for corruption in 0..shape.corruptions {
        let index = responses[mix(u64::from(corruption) + events.len() as u64) as usize % responses.len()];
        if let Event::Respond(_, Ret::Number(number)) = &mut events[index] {
            *number = (*number + 1) % shape.values.max(2);
        }
    }
}

fn tape(len: usize) -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(any::<u8>(), len / 2..len)
}

fn shape(clients: u32, operations: u32) -> impl Strategy<Value = Shape> {
    (1..=clients, 1..=2_u32, 2..=9_u32, 0..=2_u32).prop_map(move |(clients, keys, values, corruptions)| Shape {
        clients,
        operations,
        keys,
        values,
        corruptions,
    })
}

// The seed is fixed because some histories take a thousand times as long as others: depending on the seed, 3,000 cases
// take from fifteen seconds to eight minutes. Set `PROPTEST_RNG_SEED` to try other cases.
proptest! {
    #![proptest_config(ProptestConfig {
        cases: 3000,
        failure_persistence: None,
        rng_seed: match ProptestConfig::default().rng_seed {
            RngSeed::Random => RngSeed::Fixed(3),
            chosen => chosen,
        },
        ..ProptestConfig::default()
    })]

    #[test]
    fn short_histories_agree_with_brute_force(shape in shape(5, 6), tape in tape(90)) {
        let events = record(shape, &tape);
        let verdict = cross_check(&events);
        prop_assert!(shape.corruptions > 0 || verdict == "linearizable", "a correct store is linearizable");
    }

    #[test]
    fn the_incremental_checker_agrees_with_the_batch_checker(shape in shape(6, 30), tape in tape(220)) {
        let events = record(shape, &tape);
        let verdict = cross_check(&events);
        prop_assert!(shape.corruptions > 0 || verdict == "linearizable", "a correct store is linearizable");
    }
}

#[test]
fn random_histories_are_not_vacuous() {
    let mut violated = 0;
    let mut abandoned = 0;
    let mut pending = 0;
    let mut completed = 0;

    for seed in 0..500_u64 {
        let tape: Vec<u8> = (0..200).map(|index| mix(seed << 32 | index) as u8).collect();
        let shape = Shape { clients: 5, operations: 30, keys: 2, values: 5, corruptions: (seed % 2) as u32 };
        let mut checker = Incremental::<Kv>::default();
        feed(&mut checker, &record(shape, &tape), 2, |_| {});

        violated += u32::from(checker.violation().is_some());
        for operation in checker.history().iter() {
            match operation.end {
                End::Open => pending += 1,
                End::GivenUp { .. } => abandoned += 1,
                End::Answered { .. } => completed += 1,
            }
        }
    }

    assert!((150..=250).contains(&violated), "{violated} of 500 violated");
    assert!(
        abandoned > 200 && pending > 400 && completed > 5000,
        "{abandoned} abandoned, {pending} pending, {completed} completed"
    );
}
