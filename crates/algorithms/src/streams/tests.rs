//! Property tests against plain vectors of events.

use proptest::prelude::*;

use super::*;

/// An aggregate that remembers every event, so that any omission or reordering shows.
impl Aggregate for Vec<u8> {
    type Event = u8;

    fn apply(&mut self, event: &u8) {
        self.push(*event);
    }
}

type Log = Streams<Vec<u8>, u8>;

fn writes() -> impl Strategy<Value = Vec<(StreamId, u8)>> {
    prop::collection::vec((0..3u32, any::<u8>()), 0..40)
}

fn log_of(writes: &[(StreamId, u8)], snapshot_every: u64) -> Log {
    let mut log = Log::new(Archive::default());
    for &(stream, event) in writes {
        log.commit(log.prepare(stream, Some(log.version(stream)), event, snapshot_every).unwrap());
    }
    log
}

fn events_of(writes: &[(StreamId, u8)], stream: StreamId) -> Vec<u8> {
    writes.iter().filter(|write| write.0 == stream).map(|write| write.1).collect()
}

proptest! {
    #[test]
    fn only_the_current_version_may_append(writes in writes(), expected in 0..15u64) {
        let log = log_of(&writes, 0);
        let actual = events_of(&writes, 0).len() as u64;
        let expected_result = if expected == actual { Ok(actual + 1) } else { Err(Conflict { expected, actual }) };
        prop_assert_eq!(log.prepare(0, Some(expected), 7, 0).map(|record| record.version), expected_result);
        prop_assert_eq!(log.prepare(0, None, 7, 0).unwrap().version, actual + 1);
    }

    #[test]
    fn a_load_replays_from_the_latest_snapshot(writes in writes(), snapshot_every in 0..6u64, as_of in 0..20u64) {
        let mut state = events_of(&writes, 1);
        state.truncate(as_of as usize);

        let replay = log_of(&writes, snapshot_every).load(1, Some(as_of));
        let version = state.len() as u64;
        prop_assert_eq!(replay.events.len() as u64, version.checked_rem(snapshot_every).unwrap_or(version));
        prop_assert_eq!(replay.fold(), Snapshot { version, state });
    }

    #[test]
    fn archiving_changes_neither_loads_nor_projections(
        writes in writes(), snapshot_every in 0..6u64, archived in 0..45u64, limit in 1..8usize,
    ) {
        let mut log = log_of(&writes, snapshot_every);
        log.archive_until(archived);
        prop_assert_eq!(log.records.len(), writes.len().saturating_sub(archived as usize));

        let mut projection = Archive::default();
        while projection.position < log.head() {
            let batch = log.feed(projection.position, limit);
            projection = batch.archive.unwrap_or(projection);
            for record in &batch.records {
                projection.apply(record);
            }
        }

        for stream in 0..3 {
            prop_assert_eq!(&projection.stream(stream).state, &events_of(&writes, stream));
            prop_assert_eq!(log.load(stream, None).fold(), projection.stream(stream));
        }
    }

    #[test]
    fn recovery_ignores_records_that_are_already_archived(writes in writes(), archived in 0..45u64) {
        let mut log = log_of(&writes, 3);
        let on_disk = log.feed(0, usize::MAX).records;
        log.archive_until(archived);

        let mut recovered = Log::new(log.archive().clone());
        for record in on_disk {
            recovered.commit(record);
        }

        prop_assert_eq!(recovered, log);
    }
}
