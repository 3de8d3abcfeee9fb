//! Property tests of the machine, and of interleaving counts against brute force.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::Instruction::{Acquire, Add, AtomicAdd, Load, Lock, Store, TryLock, Unlock};
use super::{Code, Instruction, Machine, Program, TooLarge, interleavings};

fn program(bodies: Vec<Vec<Instruction>>, rounds: u32) -> Program {
    let threads = bodies.into_iter().map(|body| Code { body, fallback: Vec::new() }).collect();
    Program { threads, rounds: Some(rounds), variables: 1, permits: vec![2, 2] }
}

fn any_body() -> impl Strategy<Value = Vec<Instruction>> {
    prop::sample::select(vec![
        vec![Load(0), Add, Store(0)],
        vec![AtomicAdd(0)],
        vec![Lock(0), Lock(1), Unlock(1), Unlock(0)],
        vec![Lock(1), Lock(0), Unlock(0), Unlock(1)],
        vec![Acquire(0), AtomicAdd(0), Unlock(0)],
    ])
}

/// Counts the interleavings that lead to each final state, by brute force.
fn enumerate(program: &Program, machine: Machine, endings: &mut BTreeMap<Machine, u64>) {
    let mut is_end = true;
    for thread in 0..program.threads.len() {
        let mut next = machine.clone();
        if next.step(program, thread).is_some() {
            is_end = false;
            enumerate(program, next, endings);
        }
    }
    if is_end {
        *endings.entry(machine).or_default() += 1;
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn counts_equal_brute_force_and_each_schedule_leads_to_its_ending(
        bodies in prop::collection::vec(any_body(), 1..=3),
    ) {
        let rounds = if bodies.len() < 3 { 2 } else { 1 };
        let program = program(bodies, rounds);
        let mut expected = BTreeMap::new();
        enumerate(&program, Machine::new(&program), &mut expected);

        let endings = interleavings(&program).unwrap();
        let counts: BTreeMap<_, _> = endings.iter().map(|ending| (ending.machine.clone(), ending.count)).collect();
        prop_assert_eq!(counts, expected);

        for ending in endings {
            let mut machine = Machine::new(&program);
            prop_assert!(ending.schedule.iter().all(|&thread| machine.step(&program, thread.into()).is_some()));
            prop_assert_eq!(machine, ending.machine);
        }
    }

    #[test]
    fn a_mutex_loses_no_update_and_a_semaphore_never_exceeds_its_permits(
        schedule in prop::collection::vec(0..4_usize, 0..300),
    ) {
        let guarded = vec![Acquire(1), Lock(0), Load(0), Add, Store(0), Unlock(0), Unlock(1)];
        let program = program(vec![guarded; 4], 3);
        let mut machine = Machine::new(&program);

        for thread in schedule.into_iter().chain((0..4).cycle().take(400)) {
            machine.step(&program, thread);
            prop_assert!(machine.locks[0].holders().count() <= 1 && machine.locks[1].holders().count() <= 2);
        }

        prop_assert!(machine.is_finished(&program));
        prop_assert_eq!(machine.memory[0], 12);
    }
}

#[test]
fn a_failed_try_lock_runs_the_fallback_and_starts_over() {
    let mut program = program(vec![vec![Lock(1), Unlock(1)], vec![Lock(0), TryLock(1, 4), Unlock(1), Unlock(0)]], 1);
    program.threads[1].fallback = vec![Unlock(0)];
    let mut machine = Machine::new(&program);
    machine.step(&program, 0);
    let before = machine.clone();

    assert_eq!([1; 3].map(|thread| machine.step(&program, thread).unwrap()), [Lock(0), TryLock(1, 4), Unlock(0)]);
    assert_eq!(machine, before);
    assert_eq!(interleavings(&program), Err(TooLarge::Endless));
}

#[test]
fn large_programs_are_refused() {
    let racy = |threads, rounds| interleavings(&program(vec![vec![Load(0), Add, Store(0)]; threads], rounds));
    assert_eq!(racy(10, 1_000), Err(TooLarge::Instructions));
    assert_eq!(racy(10, 1), Err(TooLarge::States));
}
