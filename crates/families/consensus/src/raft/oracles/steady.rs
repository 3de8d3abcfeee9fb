//! Where everything works, a leader stays and entries commit.
//!
//! "Raft will be able to elect and maintain a steady leader" as long as messages are much quicker than timeouts (§5.6). A
//! cluster that elects one leader after another, or whose leader commits nothing, always has a leader all the same.

use check::{At, Board, Reason};
use sim::NodeId;

use super::{EVENTUALLY_A_LEADER, Term};

/// Entries of a leader that are not committed yet.
#[derive(Clone, Copy, Debug)]
struct Open {
    /// Up to where anybody has committed.
    commit: u64,
    since: At,
    /// How long the next one may take: a majority may have to catch up first.
    room_us: u64,
}

/// What is known of the time since everything works.
#[derive(Clone, Debug)]
pub(super) struct Steady {
    bound_us: u64,
    /// How long followers may take for an entry that they lack, in µs.
    entry_us: u64,
    /// Since when all members run and reach each other in good time, and nobody has interfered; none while that is not so.
    since: Option<At>,
    /// The newest term that anybody has led.
    term: Term,
    /// The leader of that term, and the step at which it was first seen leading.
    leader: Option<(NodeId, u64)>,
    open: Option<Open>,
}

impl Steady {
    /// Both bounds are in µs.
    pub(super) const fn new(bound_us: u64, entry_us: u64) -> Self {
        Self { bound_us, entry_us, since: None, term: 0, leader: None, open: None }
    }

    /// Records whether the cluster is healthy. `disturbed` means that a command has just interfered with it.
    pub(super) fn look(&mut self, at: At, works: bool, disturbed: bool) {
        self.since = match self.since {
            _ if !works => None,
            Some(since) if !disturbed => Some(since),
            _ => Some(at),
        };
    }

    /// Checks a new leader: once the cluster has been healthy for long enough, the old one should have stayed.
    pub(super) fn leads(&self, board: &mut Board, at: At, node: NodeId, term: Term) {
        let Some(since) = self.since.filter(|since| at.time_us > since.time_us + self.bound_us) else { return };
        board.miss_with(&EVENTUALLY_A_LEADER, at, |names| {
            let (who, since_ms, later_ms) = (names.of(node), since.time_us / 1_000, (at.time_us - since.time_us) / 1_000);
            let text = format!(
                "everything has worked since {since_ms} ms, and {later_ms} ms later {who} takes over in term {term}: no \
                 leader stays"
            );
            self.with_leader(Reason::new(text)).involves([node]).cites([since.step])
        });
    }

    /// Adds the newest leader and its election to a reason.
    fn with_leader(&self, reason: Reason) -> Reason {
        let (leader, step) = self.leader.unzip();
        reason.involves(leader).cites(step)
    }

    /// Records the end of a leader's log and its commit index.
    pub(super) fn logs(&mut self, at: At, leader: NodeId, term: Term, last_index: u64, commit: u64) {
        // Whoever was paused may come to lead a term that is long over; nobody waits for what it appends.
        if term < self.term {
            return;
        }
        if term > self.term {
            (self.term, self.leader) = (term, Some((leader, at.step)));
        }
        let room_us = self.bound_us + (last_index - commit) * self.entry_us;
        self.open = match self.open {
            _ if last_index == commit => None,
            // A new leader may know of less than the one before; that is no progress.
            Some(open) if open.commit >= commit => Some(open),
            _ => Some(Open { commit, since: at, room_us }),
        };
    }

    /// Checks how long an entry has waited to commit.
    pub(super) fn check_deadline(&self, board: &mut Board, at: At) {
        let (Some(Open { commit, since, room_us }), Some(healthy)) = (self.open, self.since) else { return };
        let since_us = since.time_us.max(healthy.time_us);
        if at.time_us > since_us + room_us {
            board.miss_with(&EVENTUALLY_A_LEADER, at, |_| {
                let (since_ms, room_ms, next) = (since_us / 1_000, room_us / 1_000, commit + 1);
                let text = format!(
                    "everything has worked since {since_ms} ms, and {room_ms} ms later entry {next} is not committed"
                );
                self.with_leader(Reason::new(text)).cites([since.step, healthy.step])
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::super::some_board;
    use super::*;

    /// What is wrong with a takeover.
    fn leads(steady: &Steady, time_us: u64, node: NodeId, term: Term) -> Option<String> {
        let mut board = some_board();
        steady.leads(&mut board, at(time_us), node, term);
        board.evidence(&EVENTUALLY_A_LEADER).map(|evidence| evidence.reason.clone())
    }

    /// What has waited for too long.
    fn overdue(steady: &Steady, now_us: u64) -> Option<String> {
        let mut board = some_board();
        steady.check_deadline(&mut board, at(now_us));
        board.evidence(&EVENTUALLY_A_LEADER).map(|evidence| evidence.reason.clone())
    }

    /// Everything works from 1 s on, and six seconds are the bound.
    fn steady() -> Steady {
        let mut steady = Steady::new(6_000_000, 10_000);
        steady.look(at(1_000_000), true, true);
        steady
    }

    #[test]
    fn one_leader_after_another_is_rejected() {
        let mut steady = steady();
        // A leader every half second, none of which is missed for long.
        for half in 2..=14 {
            assert_eq!(leads(&steady, half * 500_000, NodeId(half as u32 % 5), half), None);
            steady.look(at(half * 500_000), true, false);
        }
        let reason = leads(&steady, 7_500_000, NodeId(1), 15).unwrap();
        assert!(reason.contains("since 1000 ms, and 6500 ms later n2 takes over in term 15"), "{reason}");
        // Whoever interferes may well cause an election, and while something is broken nothing is promised.
        for works in [true, false] {
            let mut disturbed = steady.clone();
            disturbed.look(at(7_400_000), works, true);
            assert_eq!(leads(&disturbed, 7_500_000, NodeId(1), 15), None);
        }
    }

    #[test]
    fn a_leader_that_commits_nothing_is_rejected() {
        let mut steady = steady();
        steady.logs(at(2_000_000), NodeId(0), 1, 9, 8);
        // More entries, and a new leader that knows of fewer commits, are no progress.
        steady.logs(at(5_000_000), NodeId(0), 1, 12, 8);
        steady.logs(at(7_000_000), NodeId(0), 2, 12, 3);
        assert_eq!(overdue(&steady, 8_010_000), None);
        let reason = overdue(&steady, 8_010_001).unwrap();
        assert!(reason.contains("since 2000 ms, and 6010 ms later entry 9 is not committed"), "{reason}");
        let mut goes_on = steady.clone();
        goes_on.logs(at(8_000_000), NodeId(0), 2, 12, 9);
        assert_eq!(overdue(&goes_on, 9_000_000), None);
        goes_on.logs(at(8_000_000), NodeId(0), 2, 12, 12);
        assert_eq!(overdue(&goes_on, 90_000_000), None);
        steady.look(at(8_000_000), false, true);
        assert_eq!(overdue(&steady, 90_000_000), None);
    }
    #[test]
    fn nobody_waits_for_a_leader_of_a_term_that_is_over() {
        let mut steady = steady();
        steady.logs(at(2_000_000), NodeId(0), 3, 2, 2);
        // It resumes, leads term 2 with the votes that have waited for it, appends an entry, and hears of term 3.
        steady.logs(at(4_000_000), NodeId(0), 2, 2, 1);
        assert_eq!(overdue(&steady, 90_000_000), None);
    }
}
