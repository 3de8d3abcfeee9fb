//! Long histories: the number of states that the checkers explore, and their behavior when a budget runs out.

use std::collections::BTreeMap;

use netsplit_check::linearizability::{Incremental, Judgement, Limits, check};
use sim::hash::mix;

use crate::AMPLE_STATES;
use crate::events::{Event, feed, parse, verdict_name};
use crate::store::{Kv, Op, Ret, key, step};

/// The parameters of a long history of a correct store.
#[derive(Clone, Copy, Debug)]
struct Workload {
    seed: u64,
    clients: u32,
    operations_per_client: u32,
    keys: u32,
    /// The number of writes among 16 operations, on average.
    puts_of_16: u32,
    crashes: bool,
}

const TEN_CLIENTS: Workload =
    Workload { seed: 0, clients: 10, operations_per_client: 1000, keys: 1, puts_of_16: 8, crashes: false };
const LONG_RUN: Workload = Workload { seed: 3, clients: 3, operations_per_client: 2_000, keys: 2, ..TEN_CLIENTS };

/// Generates a history. Each client waits a random time, and each operation takes effect at a random point. No value is
/// written twice.
fn generate(workload: Workload) -> Vec<Event> {
    let Workload { seed, clients, operations_per_client, keys, puts_of_16, crashes } = workload;
    let mut draws = seed << 32;
    let mut draw = |below: u32| {
        draws += 1;
        (mix(draws) >> 16) as u32 % below
    };

    let mut remaining = vec![operations_per_client; clients as usize];
    // Each client's pending operation, with its response once it has taken effect.
    let mut pending: Vec<Option<(Op, Option<Ret>)>> = vec![None; clients as usize];
    let mut client_ids: Vec<u32> = (0..clients).collect();
    let mut store = BTreeMap::new();
    let mut events = Vec::new();
    let mut value = 0;

    while remaining.iter().any(|&count| count > 0) || pending.iter().any(Option::is_some) {
        let client = draw(clients) as usize;
        match pending[client] {
            None if remaining[client] > 0 => {
                remaining[client] -= 1;
                let key = char::from(b'a' + draw(keys) as u8);
                value += 1;
                let op = if draw(16) < puts_of_16 { Op::Put(key, value) } else { Op::Get(key) };
                events.push(Event::Invoke(client_ids[client], op));
                pending[client] = Some((op, None));
            }
            None => {}
            Some(_) if crashes && draw(100) == 0 => {
                events.push(Event::Abandon(client_ids[client]));
                client_ids[client] += clients;
                pending[client] = None;
            }
            Some((op, None)) => {
                let state = store.entry(key(op)).or_insert(0);
                let (next, ret) = step(*state, op);
                *state = next;
                pending[client] = Some((op, Some(ret)));
            }
            Some((_, Some(ret))) => {
                events.push(Event::Respond(client_ids[client], ret));
                pending[client] = None;
            }
        }
    }
    events
}

/// Makes a read stale by subtracting `age` from the first response in `events` that is greater than `age`.
fn make_read_stale(events: &mut [Event], age: u32) {
    let value = events.iter_mut().find_map(|event| match event {
        Event::Respond(_, Ret::Number(number)) if *number > age => Some(number),
        _ => None,
    });
    *value.expect("the events include a read of a large enough value") -= age;
}

/// The work that the checkers did on one history.
#[derive(Debug)]
struct Cost {
    /// The states that the batch checker explored.
    batch: u64,
    /// The states that the incremental checker explored.
    incremental: u64,
    /// The most states that the incremental checker explored for one event.
    per_event: u64,
    /// The number of times that the incremental checker searched a key's whole history.
    searches: u64,
}

/// Asserts that both checkers give the `expected` verdict, and returns their cost. The batch checker gets two million
/// states per key.
fn measure(events: &[Event], expected: &str) -> Cost {
    let mut checker = Incremental::<Kv>::default();
    let mut explored_before = 0;
    let mut per_event = 0;
    feed(&mut checker, events, 1, |checker| {
        per_event = per_event.max(checker.explored() - explored_before);
        explored_before = checker.explored();
    });
    assert_eq!(verdict_name(&checker.judgement()), expected);

    let outcome = check::<Kv>(checker.history(), 2_000_000);
    assert_eq!(verdict_name(&outcome), expected);
    let batch = match outcome {
        Judgement::Linearizable { explored } | Judgement::Unknown { explored } => explored,
        Judgement::Violated { .. } => 0,
    };
    Cost { batch, incremental: checker.explored(), per_event, searches: checker.searches() }
}

/// Asserts that a workload is linearizable and costs at most `bound`. The bounds are a quarter above the measured
/// costs.
fn assert_cost_within(workload: Workload, bound: Cost) {
    let cost = measure(&generate(workload), "linearizable");
    println!("{workload:?}: {cost:?}");

    let within = cost.batch <= bound.batch
        && cost.incremental <= bound.incremental
        && cost.per_event <= bound.per_event
        && cost.searches <= bound.searches;
    assert!(within, "expected at most {bound:?}, found {cost:?}");
}

#[test]
fn ten_clients_on_ten_keys_stay_within_budget() {
    let bound = Cost { batch: 22_000, incremental: 27_000, per_event: 220, searches: 0 };
    assert_cost_within(Workload { keys: 10, ..TEN_CLIENTS }, bound);
}

#[test]
fn ten_crashing_clients_on_ten_keys_stay_within_budget() {
    let bound = Cost { batch: 48_000, incremental: 1_420_000, per_event: 2_100, searches: 0 };
    assert_cost_within(Workload { keys: 10, crashes: true, ..TEN_CLIENTS }, bound);
}

#[test]
fn ten_clients_that_mostly_read_one_key_stay_within_budget() {
    let bound = Cost { batch: 38_000, incremental: 73_000, per_event: 2_100, searches: 0 };
    assert_cost_within(Workload { puts_of_16: 2, ..TEN_CLIENTS }, bound);
}

#[test]
fn ten_clients_that_only_write_one_key_stay_within_budget() {
    let bound = Cost { batch: 10_000, incremental: 14_300_000, per_event: 2_100, searches: 0 };
    assert_cost_within(Workload { puts_of_16: 16, ..TEN_CLIENTS }, bound);
}

#[test]
fn ten_clients_on_one_key_stay_within_budget() {
    let bound = Cost { batch: 151_000, incremental: 6_800_000, per_event: 170_000, searches: 4 };
    assert_cost_within(TEN_CLIENTS, bound);
}

#[test]
fn ten_crashing_clients_on_one_key_are_unknown() {
    // This history exceeds the budgets of both checkers: ten clients share a register, and about two hundred abandoned
    // writes may take effect at any time. Neither checker guesses.
    let cost = measure(&generate(Workload { crashes: true, ..TEN_CLIENTS }), "unknown");
    assert!(cost.per_event <= 1_002_100, "{cost:?}");
}

/// Fifty concurrent clients have too many orders to try. The batch checker must still reach either verdict about as
/// fast as the incremental one.
#[test]
fn fifty_concurrent_clients_get_a_verdict_within_budget() {
    for seed in 0..3 {
        let mut events = generate(Workload { seed, clients: 50, operations_per_client: 100, keys: 10, ..TEN_CLIENTS });
        let last_quarter = events.len() * 3 / 4;
        for expected in ["linearizable", "violated"] {
            let mut checker = Incremental::<Kv>::default();
            feed(&mut checker, &events, 1, |_| {});

            // This budget is about a second of work. Trying every order would take years.
            let batch = verdict_name(&check::<Kv>(checker.history(), 2_000_000));
            assert_eq!((batch, verdict_name(&checker.judgement())), (expected, expected), "seed {seed}");

            make_read_stale(&mut events[last_quarter..], 400);
        }
    }
}

#[test]
fn five_crashing_clients_always_get_a_verdict() {
    let mut searches = 0;
    for seed in 0..6 {
        let mut events =
            generate(Workload { seed, clients: 5, operations_per_client: 300, keys: 2, puts_of_16: 8, crashes: true });
        searches += measure(&events, "linearizable").searches;

        let last_quarter = events.len() * 3 / 4;
        make_read_stale(&mut events[last_quarter..], 40);
        searches += measure(&events, "violated").searches;
    }
    assert!((1..=60).contains(&searches), "{searches} searches");
}

/// Settled operations are discarded however long a run lasts, and later violations are still found and explained.
#[test]
fn a_long_history_uses_bounded_memory() {
    let limits = Limits { operations_min: 200, ..Limits::default() };
    let mut events = generate(LONG_RUN);

    let mut checker = Incremental::<Kv>::new(limits);
    feed(&mut checker, &events, 1, |checker| assert!(checker.history().iter().count() < 700));
    assert_eq!((verdict_name(&checker.judgement()), checker.history().len()), ("linearizable", 6_000));
    assert_eq!(
        verdict_name(&check::<Kv>(checker.history(), AMPLE_STATES)),
        "unknown",
        "the start of the history was discarded"
    );

    let tail = events.len() - 200;
    make_read_stale(&mut events[tail..], 40);
    let mut checker = Incremental::<Kv>::new(limits);
    feed(&mut checker, &events, 1, |_| {});
    let (_, witness) = checker.violation().expect("a stale read is a violation");
    assert!(witness.reason.contains("returned") && witness.order.len() > 20, "{witness:?}");
}

/// A checker that has dropped configurations needs a full search, which is impossible once the history is discarded.
/// The result is unknown, not a violation.
#[test]
fn discarded_history_never_causes_a_false_violation() {
    let tight = Limits { operations_min: 200, configurations_max: 1, ..Limits::default() };
    for (limits, crashes) in [(tight, false), (Limits { configurations_max: 8, ..tight }, true)] {
        let mut checker = Incremental::<Kv>::new(limits);
        feed(&mut checker, &generate(Workload { crashes, ..LONG_RUN }), 1, |checker| {
            assert!(checker.violation().is_none() && checker.history().iter().count() < 700);
        });
        assert_eq!(verdict_name(&checker.judgement()), "unknown");
    }
}

#[test]
fn an_exhausted_budget_gives_unknown() {
    let events = generate(Workload { clients: 4, operations_per_client: 50, keys: 2, ..TEN_CLIENTS });
    let no_budget = Limits { states_max: 0, search_states_max: 0, configurations_max: 1, ..Limits::default() };
    let mut checker = Incremental::<Kv>::new(no_budget);
    let mut verdicts = Vec::new();
    feed(&mut checker, &events, 1, |checker| verdicts.push(verdict_name(&checker.judgement())));

    let first_unknown = verdicts.iter().position(|verdict| *verdict == "unknown").unwrap();
    assert!(
        verdicts[..first_unknown].iter().all(|verdict| *verdict == "linearizable"),
        "the verdict is linearizable until the budget runs out"
    );
    assert!(verdicts[first_unknown..].iter().all(|verdict| *verdict == "unknown"), "an unknown key stays unknown");
    assert_eq!(checker.unknown_keys(), 2);

    // The history is still complete, so a larger budget decides it.
    assert_eq!(checker.history().len(), 200);
    assert_eq!(verdict_name(&check::<Kv>(checker.history(), 100)), "unknown");
    assert_eq!(verdict_name(&check::<Kv>(checker.history(), AMPLE_STATES)), "linearizable");
}

#[test]
fn an_unknown_key_does_not_hide_a_violation_on_another() {
    let mut events = generate(Workload { clients: 8, operations_per_client: 40, ..TEN_CLIENTS });
    events.extend(parse(&["Z put z 1", "Z done", "Z get z", "Z 0"]));
    let mut checker = Incremental::<Kv>::default();
    feed(&mut checker, &events, 1, |_| {});

    assert_eq!(verdict_name(&check::<Kv>(checker.history(), 100)), "violated");
}
