//! Deadlines for a liveness property that waits for several things at once, each under its own premise.

use check::works::Bounds;
use check::{At, Board, Property};
use sim::{Map, NodeId, Protocol, World};

/// The time that a wait is allowed, in µs, or the reason why it is suspended.
pub(crate) type Allowance = Result<u64, &'static str>;

/// The reason to suspend a wait while [`check::works::Backlogs`] lists a disk that it depends on.
pub(crate) const BACKLOG: &str = "a disk is still catching up after a fault";

/// Something that is outstanding.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wait<K> {
    pub key: K,
    pub allowance: Allowance,
    /// The nodes that a missed deadline involves, such as a client and its server.
    pub nodes: [NodeId; 2],
    /// The step that a missed deadline cites, such as the request. Only the value at the start of the deadline is used.
    pub step: u64,
}

#[derive(Clone, Copy, Debug)]
struct Deadline {
    since_us: u64,
    bound_us: u64,
    nodes: [NodeId; 2],
    step: u64,
}

/// One deadline per key, so that a suspended wait does not hide an overdue one.
#[derive(Clone, Debug)]
pub(crate) struct Deadlines<K> {
    property: Property,
    /// The two halves of a violation's reason; see [`Board::wait_for`].
    premise: &'static str,
    missing: &'static str,
    running: Map<K, Deadline>,
}

impl<K: Ord> Deadlines<K> {
    pub fn new(property: Property, premise: &'static str, missing: &'static str) -> Self {
        Self { property, premise, missing, running: Map::new() }
    }

    /// Takes everything that is outstanding, and puts the earliest deadline on the board. A running deadline never gets
    /// shorter, because timers and queued writes outlive the setting that they started under.
    pub fn update(&mut self, board: &mut Board, at: At, outstanding: impl IntoIterator<Item = Wait<K>>) {
        let (mut running, mut suspended) = (Map::new(), None);
        for Wait { key, allowance, nodes, step } in outstanding {
            match allowance {
                Ok(bound_us) => {
                    let new = Deadline { since_us: at.time_us, bound_us, nodes, step };
                    let old = self.running.get(&key).copied().unwrap_or(new);
                    running.insert(key, Deadline { bound_us: bound_us.max(old.bound_us), nodes, ..old });
                }
                Err(why) => suspended = suspended.or(Some(why)),
            }
        }
        self.running = running;
        board.meet(&self.property);
        if let Some(first) = self.running.values().min_by_key(|it| it.since_us + it.bound_us) {
            let since = At { step: first.step, time_us: first.since_us };
            board.wait_for(&self.property, since, first.bound_us, self.premise, self.missing, first.nodes);
        } else if let Some(why) = suspended {
            board.excuse(&self.property, why);
        }
    }
}

/// The premise of a deadline that grows with [`round_trip_us`] and [`write_delay_us`]: no latency is too long for it.
pub(crate) fn any_latency<P: Protocol>(world: &World<P>) -> Bounds {
    Bounds { way_us: u64::MAX, ..Bounds::configured(world) }
}

/// Why a machine is not running on time, for a property that does not depend on its disk.
pub(crate) fn process_fault<P: Protocol>(world: &World<P>, node: NodeId) -> Option<&'static str> {
    let keeps_time = world.clock(node).drift_ppm().unsigned_abs() <= Bounds::GENEROUS.drift_ppm;
    if world.is_up(node) && !world.is_paused(node) && keeps_time {
        None
    } else {
        Bounds::GENEROUS.node_fault(world, node)
    }
}

/// The longest that a write issued at this moment takes to become durable, counting the writes queued before it, in µs.
pub(crate) fn write_delay_us<P: Protocol>(world: &World<P>, node: NodeId) -> u64 {
    let (_, sync_us) = world.disk_mode(node).1.unwrap_or(world.cluster().disk_sync_us);
    (world.unsynced_writes(node) as u64 + 1) * sync_us
}

/// The longest that a message and its reply spend on the wire, in µs.
pub(crate) fn round_trip_us<P: Protocol>(world: &World<P>, one: NodeId, other: NodeId) -> u64 {
    world.longest_way_us(one, other) + world.longest_way_us(other, one)
}

#[cfg(test)]
mod tests {
    use check::testing::at;
    use check::{Names, Status};

    use super::*;

    const LIVE: Property = Property::eventually("live", "Live", "It ends");
    const NODES: [NodeId; 2] = [NodeId(0), NodeId(1)];

    /// The board after these updates, each at a time in µs.
    fn after(updates: &[(u64, &[(char, Allowance)])]) -> Board {
        let (mut board, mut deadlines) = (Board::new(&[LIVE], Names::servers(2)), Deadlines::new(LIVE, "", ""));
        for &(time_us, outstanding) in updates {
            let wait = |&(key, allowance)| Wait { key, allowance, nodes: NODES, step: 100 + time_us };
            deadlines.update(&mut board, at(time_us), outstanding.iter().map(wait));
        }
        board
    }

    fn is_due_at(board: &Board, time_us: u64) -> bool {
        [time_us, time_us + 1].map(|now_us| board.status(&LIVE, now_us)) == [Status::Pending, Status::Violated]
    }

    #[test]
    fn a_suspended_wait_does_not_hide_another() {
        assert!(is_due_at(&after(&[(0, &[('a', Err("down")), ('b', Ok(10))])]), 10));
        assert_eq!(after(&[(0, &[('a', Err("down"))])]).verdicts(99, |_| String::new())[0].basis, "down");
    }

    #[test]
    fn a_wait_restarts_only_after_it_was_suspended() {
        assert!(is_due_at(&after(&[(0, &[('a', Ok(10)), ('b', Ok(10))]), (5, &[('b', Ok(10))])]), 10));
        assert!(is_due_at(&after(&[(0, &[('a', Ok(10))]), (4, &[('a', Err("down"))]), (5, &[('a', Ok(10))])]), 15));
        assert_eq!(after(&[(0, &[('a', Ok(10))]), (5, &[])]).status(&LIVE, 99), Status::Met);
    }

    #[test]
    fn a_missed_deadline_cites_its_nodes_and_its_first_step() {
        let citations = after(&[(1, &[('a', Ok(10))]), (5, &[('a', Ok(10))])]).citations(&LIVE, 99).unwrap();
        assert_eq!((citations.involved, citations.steps), (NODES.to_vec(), vec![101]));
    }

    #[test]
    fn a_running_deadline_keeps_its_largest_bound() {
        assert!(is_due_at(&after(&[(0, &[('a', Ok(10))]), (1, &[('a', Ok(30))]), (2, &[('a', Ok(5))])]), 30));
    }
}
