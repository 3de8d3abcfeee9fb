//! The oracle against hand-built traces and mutants.

use check::testing::at;

use sim::{ClusterConfig, Command, Driver, Outcome, Stamped};

use super::super::{Config, Msg, Op, Ret};
use super::*;

/// The properties that T1 and T2 violate with these steps.
fn broken(notes: &[Note]) -> Vec<&'static str> {
    let mut oracle = MvccOracle::new(Names::servers_and_clients(1, 2));
    let begin = [1, 2].map(|tx| Note::Began { tx, client: NodeId(tx as u32) });
    begin.iter().chain(notes).for_each(|note| oracle.notes(at(1_000), note));
    oracle.keeps(at(2_000), 2, 3);
    PROPERTIES.iter().filter(|it| oracle.board.evidence(it).is_some()).map(|it| it.id).collect()
}

/// A read of the initial version (`from` is 0) or of T1's (1).
fn read(tx: u64, row: Row, from: u64, table: Option<Table>) -> Note {
    Note::Read { tx, table, seen: vec![Seen { row, value: i64::from(from == 0), from, at: from }] }
}

const fn write(tx: u64, row: Row) -> Note {
    Note::Wrote { tx, row, value: 0 }
}

const fn commit(tx: u64) -> Note {
    Note::Committed { tx, at: tx }
}

#[test]
fn a_dirty_read_is_rejected() {
    assert_eq!(broken(&[write(1, 0), read(2, 0, 1, None), commit(1)]), ["no-dirty-read"]);
    assert!(broken(&[write(1, 0), commit(1), read(2, 0, 1, None)]).is_empty());
}

#[test]
fn a_second_read_or_count_that_differs_is_rejected() {
    for (table, property) in [(None, "no-nonrepeatable-read"), (Some(Table::Doctors), "no-phantom")] {
        let again = |from| broken(&[read(2, 0, 0, table), write(1, 0), commit(1), read(2, 0, from, table)]);
        assert_eq!((again(1), again(0)), (vec![property], vec![]));
    }
}

#[test]
fn a_lost_update_and_write_skew_are_rejected() {
    for (row, property) in [(0, "no-lost-update"), (1, "no-write-skew")] {
        let both = |from| {
            broken(&[read(1, row, 0, None), write(1, 0), commit(1), read(2, 0, from, None), write(2, row), commit(2)])
        };
        assert_eq!((both(0), both(1)), (vec![property, "serializability"], vec![]));
    }
}

/// Shows the oracle altered records, and perhaps another world.
#[derive(Clone)]
struct Mutant {
    oracle: MvccOracle,
    alter: fn(&mut Record<Node>),
    /// The level that n1 claims to provide.
    claimed: Isolation,
}

impl Observer<Node> for Mutant {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (mut record, mut world) = (record.clone(), world.clone());
        (self.alter)(&mut record);
        let key = sim::ParamKey::of("isolation");
        world.command(&Command::Set { key, value: (self.claimed as u64, self.claimed as u64) }, &mut ());
        self.oracle.observe(&record, &world);
    }
}

fn violated(
    config: Config,
    claimed: Isolation,
    commands: &[Stamped<Op>],
    alter: fn(&mut Record<Node>),
) -> Vec<&'static str> {
    let mutant = Mutant { oracle: MvccOracle::new(Names::servers_and_clients(1, 3)), alter, claimed };
    let link = sim::LinkProfile { latency_us: (5_000, 15_000), ..sim::LinkProfile::default() };
    let mut driver = Driver::new(1, config, ClusterConfig { link, ..ClusterConfig::of(4) }, mutant);
    driver.run_until(commands, 5_000_000);
    let verdicts = driver.observer.oracle.verdicts(5_000_000).into_iter();
    verdicts.filter(|verdict| verdict.status == check::Status::Violated).map(|verdict| verdict.property.id).collect()
}

/// Whether a property is violated at a level under its own name, and when it is passed off as a stronger one.
fn passed_off(isolation: Isolation, claimed: Isolation, property: &Property) -> [bool; 2] {
    let config = Config { isolation, begin_us: 300_000, ..Config::default() };
    [isolation, claimed].map(|claimed| violated(config.clone(), claimed, &[], |_| ()).contains(&property.id))
}

#[test]
fn violates_no_dirty_read_when_read_uncommitted_is_called_read_committed() {
    assert_eq!(passed_off(Isolation::ReadUncommitted, Isolation::ReadCommitted, &DIRTY_READ), [false, true]);
}

#[test]
fn violates_no_nonrepeatable_read_when_read_committed_is_called_snapshot() {
    assert_eq!(passed_off(Isolation::ReadCommitted, Isolation::Snapshot, &NONREPEATABLE_READ), [false, true]);
}

#[test]
fn violates_no_phantom_when_read_committed_is_called_snapshot() {
    assert_eq!(passed_off(Isolation::ReadCommitted, Isolation::Snapshot, &PHANTOM), [false, true]);
}

#[test]
fn violates_no_write_skew_when_snapshot_is_called_serializable() {
    assert_eq!(passed_off(Isolation::Snapshot, Isolation::Serializable, &WRITE_SKEW), [false, true]);
}

#[test]
fn violates_serializability_when_snapshot_is_called_serializable() {
    assert_eq!(passed_off(Isolation::Snapshot, Isolation::Serializable, &SERIALIZABILITY), [false, true]);
}

/// c1 adds a like.
fn violated_by_one_transaction(alter: fn(&mut Record<Node>)) -> Vec<&'static str> {
    let add = Stamped::at(10_000, Command::Request { node: NodeId(1), op: Op::Add("likes".into()) });
    violated(Config::default(), Isolation::Serializable, &[add], alter)
}

#[test]
fn violates_valid_reads_when_a_value_is_made_up() {
    let in_the_answer = |record: &mut Record<Node>| {
        if let Event::Deliver { msg: Msg::Answer { ret: Ret::Value(value), .. }, .. } = &mut record.event {
            *value += 7;
        }
    };
    let in_the_note_too = |record: &mut Record<Node>| {
        if let Event::Deliver { msg: Msg::Answer { ret: Ret::Value(value @ 0), .. }, .. } = &mut record.event {
            *value = 7;
        }
        for outcome in &mut record.outcomes {
            if let Outcome::Noted(Note::Read { seen, .. }) = outcome {
                seen[0].value = 7;
            }
        }
    };
    assert_eq!(violated_by_one_transaction(in_the_answer), ["valid-reads"]);
    assert_eq!(violated_by_one_transaction(in_the_note_too), ["valid-reads"]);
    assert!(violated_by_one_transaction(|_| ()).is_empty());
}

#[test]
fn violates_durability_when_the_acknowledged_commit_is_not_on_disk() {
    let later_commit = |record: &mut Record<Node>| {
        for outcome in &mut record.outcomes {
            if let Outcome::Noted(Note::Committed { at, .. }) = outcome {
                *at += 1;
            }
        }
    };
    assert_eq!(violated_by_one_transaction(later_commit), ["durability"]);
}
