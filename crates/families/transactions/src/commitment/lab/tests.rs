//! Compares the two protocols under the same crash at the same moment.

use check::Status;
use testkit::Scenario;
use view::pane::Block;

use super::*;
use crate::commitment::Transfer;
use crate::commitment::oracle::properties::ATOMIC_COMMITMENT;
use crate::{three_phase_commit, two_phase_commit};

/// At this time all participants have voted yes, and the votes are still in flight.
const AFTER_VOTES_MS: u64 = 20;

/// One transfer from n2 to n3 and n4. The coordinator crashes during it, and restarts at 5 s.
fn coordinator_crash<P: LabProtocol>(entry: &'static Entry, crash_ms: u64) -> Scenario<CommitLab<P>> {
    let transfer = Transfer { from: NodeId(1), to: vec![NodeId(2), NodeId(3)], amount: 10 };
    Scenario::new(entry)
        .set("latency-ms=10 transfer-every-ms=0")
        .at_ms(0, cmd::request("n1", transfer))
        .at_ms(crash_ms, cmd::crash("n1"))
        .at_ms(5_000, cmd::restart("n1"))
}

fn two_phase(crash_ms: u64) -> Scenario<CommitLab<two_phase_commit::Node>> {
    coordinator_crash(&two_phase_commit::ENTRY, crash_ms)
}

fn three_phase(crash_ms: u64) -> Scenario<CommitLab<three_phase_commit::Node>> {
    coordinator_crash(&three_phase_commit::ENTRY, crash_ms)
}

#[test]
fn two_phase_commit_blocks_until_the_coordinator_restarts() {
    let blocked_ms_at = |time_ms| two_phase(AFTER_VOTES_MS).run_until_ms(time_ms).metric("blocked-ms-max");
    // The metric advances with each step, and participants ask every 150 ms.
    assert!((830..=980).contains(&blocked_ms_at(1_000)));
    assert!((3_830..=3_980).contains(&blocked_ms_at(4_000)));
    assert_eq!([6_000, 9_000].map(blocked_ms_at), [4_980, 4_980]);
}

#[test]
fn three_phase_commit_blocks_for_one_timeout() {
    let blocked_ms_at = |time_ms| three_phase(AFTER_VOTES_MS).run_until_ms(time_ms).metric("blocked-ms-max");
    // From the crash until n2, which voted at 11 ms, has timed out and made one round trip to its peers.
    assert_eq!([1_000, 4_000, 6_000, 9_000].map(blocked_ms_at), [161; 4]);
}

#[test]
fn three_phase_commit_blocks_only_briefly_whenever_the_coordinator_crashes() {
    fn blocked_ms<P: LabProtocol>(scenario: Scenario<CommitLab<P>>) -> u64 {
        let run = scenario.run_until_ms(6_000);
        assert_eq!(run.status(&ATOMIC_COMMITMENT), Status::Holds);
        run.metric("blocked-ms-max")
    }
    // From the votes at 11 ms until the restart.
    assert_eq!((1..70).map(two_phase).map(blocked_ms).max(), Some(4_989));
    // A message that is still in flight, a timeout and a round trip.
    assert_eq!((1..70).map(three_phase).map(blocked_ms).max(), Some(179));
}

#[test]
fn the_disks_pane_shows_synced_records_even_on_a_node_that_is_down() {
    /// Returns the undecided and decided records of n1, then those of n2.
    fn records<P: LabProtocol>(scenario: Scenario<CommitLab<P>>, time_us: u64) -> Vec<String> {
        let mut run = scenario.start();
        let context = run.run_until_us(time_us).context();
        let pane = CommitLab::pane("disks", context, &PaneQuery::default());
        let Block::Table(table) = &pane.blocks[0] else { panic!("no table") };
        table.rows[..2].iter().flat_map(|row| &row.cells).map(|cell| cell[0].text.clone()).collect()
    }
    assert_eq!(records(two_phase(20), 11_500), ["T1 begun", "none", "none", "none"]);
    assert_eq!(records(two_phase(20), 100_000), ["T1 begun", "none", "T1 prepared", "none"]);
    assert_eq!(records(two_phase(40), 100_000), ["none", "T1 commit", "none", "T1 commit"]);
    assert_eq!(records(three_phase(40), 100_000), ["T1 begun", "none", "T1 pre-commit", "none"]);
}

#[test]
fn a_participant_that_was_removed_is_not_blocked() {
    let session = two_phase(AFTER_VOTES_MS).at_ms(100, cmd::remove_node("n2")).session_at_ms(100);
    let locks = json!(session.pane("locks", &PaneQuery::default())).to_string();
    assert!(locks.contains("n3 has been locked by T1 for 89 ms. Blocked"));
    assert!(!locks.contains("n2 has been locked"));
}
