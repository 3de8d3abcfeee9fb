//! Checks strong eventual consistency: replicas accept updates without coordination and still converge.
//!
//! Every update reaches all replicas. Replicas that have received the same updates are equal, at every moment and
//! without a round of agreement (Shapiro, Preguiça, Baquero, Zawirski, "Conflict-free Replicated Data Types", SSS 2011,
//! definition 2.3).
//!
//! Replicas that all discard the same updates also converge, so check for lost updates separately.

mod reach;

use sim::NodeId;

use crate::board::Board;
use crate::reason::Reason;
use crate::verdict::{At, Property};

pub use reach::{DiskQueues, Group, Reach};

/// Replicas that have received the same updates have equal state. Checked by [`compare`].
pub const STRONG_CONVERGENCE: Property = Property::always(
    "strong-convergence",
    "Strong Convergence",
    "Replicas that have received the same updates have equal state",
);

/// Every update reaches all replicas once nodes and links are healthy. Checked by [`Deliveries`].
pub const EVENTUAL_DELIVERY: Property = Property::eventually(
    "eventual-delivery",
    "Eventual Delivery",
    "Once machines and links work, what one replica has received reaches all",
);

/// The set of updates that a replica has received, such as a version vector.
pub trait Received: Clone {
    /// Returns whether `other` includes every update in `self`.
    fn at_most(&self, other: &Self) -> bool;
    /// Adds the updates in `other`.
    fn merge(&mut self, other: &Self);
}

impl<R: Received, const N: usize> Received for [R; N] {
    fn at_most(&self, other: &Self) -> bool {
        self.iter().zip(other).all(|(ours, theirs)| ours.at_most(theirs))
    }

    fn merge(&mut self, other: &Self) {
        for (ours, theirs) in self.iter_mut().zip(other) {
            ours.merge(theirs);
        }
    }
}

/// Compares the values of two replicas that have received the same updates, and reports a violation of
/// [`STRONG_CONVERGENCE`] if they differ.
pub fn compare(board: &mut Board, at: At, (node, value): (NodeId, &str), (other_node, other_value): (NodeId, &str)) {
    if value != other_value {
        board.violate_with(&STRONG_CONVERGENCE, at, |names| {
            let one = names.of(node);
            let other = names.of(other_node);
            let text = format!(
                "{one} and {other} have received the same updates, but {one} has “{value}” and {other} “{other_value}”"
            );
            Reason::new(text).blames([node, other_node])
        });
    }
}

/// Checks that every update reaches every replica, while all nodes and links are healthy.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// use check::convergence::{Deliveries, EVENTUAL_DELIVERY, Received};
/// use check::{Board, Names, Status, testing::at};
///
/// #[derive(Clone)]
/// struct LogLength(u64);
///
/// impl Received for LogLength {
///     fn at_most(&self, other: &Self) -> bool {
///         self.0 <= other.0
///     }
///
///     fn merge(&mut self, other: &Self) {
///         self.0 = self.0.max(other.0);
///     }
/// }
///
/// let mut board = Board::new(&[EVENTUAL_DELIVERY], Names::servers(2));
/// let mut deliveries = Deliveries::default();
/// deliveries.turn(&mut board, true);
/// deliveries.look(&mut board, at(1_000), 5_000, &[LogLength(1), LogLength(0)]);
/// assert_eq!(board.status(&EVENTUAL_DELIVERY, 1_000), Status::Pending);
/// deliveries.look(&mut board, at(3_000), 5_000, &[LogLength(1), LogLength(1)]);
/// assert_eq!(board.status(&EVENTUAL_DELIVERY, 3_000), Status::Met);
/// ```
#[derive(Clone, Debug)]
pub struct Deliveries<R> {
    /// Whether the premise holds, so that a deadline may start.
    healthy: bool,
    /// The replicas that are checked, as set by [`regroup`](Self::regroup). [`turn`](Self::turn) clears the group.
    group: Group,
    /// The updates that every replica must receive, and the time at which the wait began, in µs.
    awaited: Option<(R, u64)>,
    longest_us: u64,
}

impl<R> Default for Deliveries<R> {
    fn default() -> Self {
        Self { healthy: false, group: Group::default(), awaited: None, longest_us: 0 }
    }
}

impl<R: Received> Deliveries<R> {
    /// Returns the longest time that an update took to reach all replicas, in µs.
    #[must_use]
    pub const fn longest_us(&self) -> u64 {
        self.longest_us
    }

    /// Resets the check after nodes or links change. `healthy` says whether all nodes and links are healthy. If not,
    /// the check is suspended.
    pub fn turn(&mut self, board: &mut Board, healthy: bool) {
        self.healthy = healthy;
        self.group = Group::default();
        self.awaited = None;

        if healthy {
            board.meet(&EVENTUAL_DELIVERY);
        } else {
            board.excuse(&EVENTUAL_DELIVERY, "not everything works");
        }
    }

    /// Resets the check after nodes or links change, and restricts it to `group`.
    ///
    /// Unlike [`turn`](Self::turn), this keeps checking the replicas that are still connected. From now on, pass only
    /// the updates of the [`members`](Self::members). If the group excludes some replicas, the check is reported as
    /// suspended, not as met, while the members agree.
    pub fn regroup(&mut self, board: &mut Board, group: Group) {
        self.healthy = true;
        self.group = group;
        self.awaited = None;
        self.clear_deadline(board);
    }

    /// Returns the members of the group that was last passed to [`regroup`](Self::regroup).
    #[must_use]
    pub fn members(&self) -> &[NodeId] {
        &self.group.members
    }

    /// Marks the property as met, or as suspended if the group excludes some replicas.
    fn clear_deadline(&self, board: &mut Board) {
        match self.group.fault {
            Some(why) => board.excuse(&EVENTUAL_DELIVERY, why),
            None => board.meet(&EVENTUAL_DELIVERY),
        }
    }

    /// Clears the deadline if every replica in `received` has the awaited updates.
    pub fn arrive(&mut self, board: &mut Board, at: At, received: &[R]) {
        let delivered = self.awaited.take_if(|(awaited, _)| received.iter().all(|updates| awaited.at_most(updates)));
        if let Some((_, since_us)) = delivered {
            if self.group.fault.is_none() {
                self.longest_us = self.longest_us.max(at.time_us - since_us);
            }
            self.clear_deadline(board);
        }
    }

    /// Calls [`arrive`](Self::arrive) and, if no deadline is running, requires all updates received so far to reach
    /// every replica within `bound_us`.
    pub fn look(&mut self, board: &mut Board, at: At, bound_us: u64, received: &[R]) {
        self.arrive(board, at, received);

        let [first, others @ ..] = received else { return };
        let equals_first = |other: &R| first.at_most(other) && other.at_most(first);
        if !self.healthy || self.awaited.is_some() || others.iter().all(equals_first) {
            return;
        }

        let mut awaited = first.clone();
        for other in others {
            awaited.merge(other);
        }
        self.awaited = Some((awaited, at.time_us));

        let (premise, missing) = match self.group.fault {
            None => ("machines and links have worked", "an update has not reached all replicas"),
            Some(_) => ("some replicas have reached each other", "an update has not spread among them"),
        };
        // Without a group, `received` has one item for each node, in order.
        let replica = |index: usize| self.group.members.get(index).copied().unwrap_or(NodeId(index as u32));
        board.wait_for(&EVENTUAL_DELIVERY, at, bound_us, premise, missing, (0..received.len()).map(replica));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::names::Names;
    use crate::testing::at;
    use crate::verdict::Status;

    /// A count of the updates from a single source.
    impl Received for u64 {
        fn at_most(&self, other: &Self) -> bool {
            self <= other
        }

        fn merge(&mut self, other: &Self) {
            *self = (*self).max(*other);
        }
    }

    fn board() -> Board {
        Board::new(&[STRONG_CONVERGENCE, EVENTUAL_DELIVERY], Names::servers(2))
    }

    #[test]
    fn replicas_that_differ_after_the_same_updates_are_rejected() {
        let mut board = board();
        let [one, other] = [0, 1].map(NodeId);
        compare(&mut board, at(1_000), (one, "tea"), (other, "tea"));
        assert!(!board.violated());

        compare(&mut board, at(2_000), (one, "tea"), (other, ""));
        let expected = "n1 and n2 have received the same updates, but n1 has “tea” and n2 “”";
        assert_eq!(board.evidence(&STRONG_CONVERGENCE).unwrap().reason, expected);
        assert_eq!(board.citations(&STRONG_CONVERGENCE, 2_000).unwrap().at_fault, [one, other]);
    }

    #[test]
    fn an_update_is_a_violation_only_if_it_misses_its_deadline() {
        let status = |board: &Board, now_us| board.verdicts(now_us, |_| String::new())[1].status;
        for (second, expected) in [(3, Status::Pending), (2, Status::Violated)] {
            let mut board = board();
            let mut deliveries = Deliveries::default();
            deliveries.look(&mut board, at(1_000), 10_000, &[3, 1]);
            assert_eq!(status(&board, 90_000), Status::Met, "no deadline runs before the cluster is healthy");

            deliveries.turn(&mut board, true);
            deliveries.look(&mut board, at(100_000), 10_000, &[3, 1]);
            // An update that appears during the wait gets a deadline of its own.
            deliveries.look(&mut board, at(109_000), 10_000, &[4, second]);
            assert_eq!(status(&board, 112_000), expected);
        }
    }

    #[test]
    fn a_late_update_involves_the_group_and_cites_the_step_at_which_it_became_due() {
        let mut board = board();
        let mut deliveries = Deliveries::default();
        let members = vec![NodeId(1), NodeId(4)];
        deliveries.regroup(&mut board, Group { members: members.clone(), fault: None });
        deliveries.look(&mut board, at(3_000), 10_000, &[3_u64, 1]);

        let citations = board.citations(&EVENTUAL_DELIVERY, 20_000).unwrap();
        assert_eq!((citations.involved, citations.steps), (members, vec![3]));
    }

    #[test]
    fn no_deadline_runs_while_the_cluster_is_unhealthy() {
        let mut board = board();
        let mut deliveries = Deliveries::default();
        deliveries.turn(&mut board, true);
        deliveries.look(&mut board, at(1_000), 10_000, &[3_u64, 1]);

        deliveries.turn(&mut board, false);
        deliveries.look(&mut board, at(2_000), 10_000, &[3, 1]);
        board.observe(at(90_000));

        assert_eq!(board.verdicts(90_000, |_| String::new())[1].status, Status::Pending);
    }
}
