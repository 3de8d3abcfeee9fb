//! Leader liveness: a leader is elected whenever the network allows it, and stays while the cluster is healthy.

use check::works::Backlogs;
use check::{At, Board, Property};
use sim::{Command, Event, NodeId, Outcome, Presence, Record, Set, World, Write};

use super::network::{Network, broadcast_max_us, is_blocked};
use super::stability::Stability;
use super::wipes_disk;
use crate::raft::{Config, Note, Op, Raft};

/// While a majority can communicate in time, it has a leader or soon elects one. While all members can communicate in
/// time, the leader stays, and entries commit (§5.6).
pub const EVENTUALLY_A_LEADER: Property = Property::eventually(
    "eventually-a-leader",
    "Leader Liveness",
    "A connected majority has a leader; where everything works it stays, and commits",
);

/// The deadline, as a multiple of the maximum election timeout. The chance of a split vote is well below one half, so
/// twenty in a row practically never happen.
const DEADLINE_TIMEOUTS: u64 = 20;

// The reasons for suspending the check.
const BAD_TIMEOUTS: &str = "the election timeouts are too alike, or shorter than two heartbeats";
const TOO_SLOW: &str = "the election timeout is too short for the network and disks";
pub const NO_MAJORITY: &str = "no majority of the servers is connected";
pub const SLOW_MAJORITY: &str = "too many servers have a faulty disk, clock or link";
pub const HALF_CONNECTED: &str = "a partly connected server can disrupt elections";

/// Whether the cluster should have a leader, and whether it has one.
#[derive(Clone, Copy)]
enum Leadership {
    /// No leader can be expected, for this reason.
    Excused(&'static str),
    /// A leader has a majority.
    Present,
    /// A majority could elect a leader, but has none.
    Missing,
}

/// The liveness oracle.
#[derive(Clone, Debug)]
pub(super) struct Liveness {
    deadline_us: u64,
    /// Whether the timeout and heartbeat settings allow elections to succeed at all (§5.6, §9.3).
    has_viable_timing: bool,
    backlogs: Backlogs,
    /// The servers that lost their disk and have stored nothing since. They count as having a faulty disk, because a
    /// leader never resends entries that a follower has acknowledged.
    wiped: Set<NodeId>,
    stability: Stability,
}

impl Liveness {
    pub(super) fn new(board: &mut Board, config: &Config) -> Self {
        let (min_timeout_us, max_timeout_us) = config.election_timeout_us;
        let deadline_us = DEADLINE_TIMEOUTS * max_timeout_us;
        // A message carries up to 16 entries, and a round trip takes at most half of the minimum timeout. This allows
        // twice the time that a follower needs to catch up.
        let per_entry_us = min_timeout_us / 16;

        let liveness = Self {
            deadline_us,
            has_viable_timing: has_viable_timing(config),
            backlogs: Backlogs::default(),
            wiped: Set::new(),
            stability: Stability::new(deadline_us, per_entry_us),
        };
        liveness.report(board, board.moment(0), Leadership::Missing, config.initial_servers());
        liveness
    }

    /// Checks how long an entry has waited to commit, which the board does not track.
    pub(super) fn check_deadline(&self, board: &mut Board, at: At) {
        self.stability.check_deadline(board, at);
    }

    pub(super) fn observe(&mut self, board: &mut Board, at: At, record: &Record<Raft>, world: &World<Raft>) {
        if matches!(record.event, Event::Command(Command::Set { .. })) {
            self.has_viable_timing = has_viable_timing(world.config());
            if !self.has_viable_timing {
                board.excuse(&EVENTUALLY_A_LEADER, BAD_TIMEOUTS);
                self.stability.on_unhealthy();
            }
        }

        let caught_up = self.backlogs.observe(record, world);
        let wiped_changed = self.track_wiped(record);
        let changed = caught_up || wiped_changed || may_change_leadership(record, world);
        let disturbed = is_disturbance(record);

        if (changed || disturbed) && self.has_viable_timing {
            let network = Network::of(world, &self.backlogs, &self.wiped);
            let present = network.nodes().filter(|&node| world.presence(node) == Presence::Present);
            self.report(board, at, leadership(&network, world), present);

            if !network.is_fully_healthy(world) {
                self.stability.on_unhealthy();
            } else if disturbed {
                self.stability.on_disturbance(at);
            } else {
                self.stability.on_healthy(at);
            }
        }

        if let Some(node) = record.event.node() {
            self.observe_leader(board, at, node, record, world);
        }
    }

    /// Updates the set of wiped servers, and returns whether it changed.
    fn track_wiped(&mut self, record: &Record<Raft>) -> bool {
        let Some(node) = record.event.node() else { return false };
        if wipes_disk(record) {
            return self.wiped.insert(node);
        }
        self.wiped.contains(&node)
            && record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { write: Write::Append(_), .. }))
            && self.wiped.remove(&node)
    }

    /// Passes a leader's election and its progress on to the stability check.
    fn observe_leader(&mut self, board: &mut Board, at: At, node: NodeId, record: &Record<Raft>, world: &World<Raft>) {
        let Some(leader) = world.node(node).and_then(Raft::server).filter(|server| server.is_leader()) else { return };
        for note in record.notes() {
            match note {
                Note::BecameLeader { term, .. } => self.stability.check_new_leader(board, at, node, *term),
                Note::Proposed { .. } | Note::Applied { .. } => {}
                _ => continue,
            }
            self.stability.on_progress(at, node, leader.current_term, leader.log.last_index(), leader.commit_index);
        }
    }

    /// Updates the verdict. The evidence of a missed deadline names `servers`.
    fn report(&self, board: &mut Board, at: At, leadership: Leadership, servers: impl IntoIterator<Item = NodeId>) {
        match leadership {
            _ if !self.has_viable_timing => board.excuse(&EVENTUALLY_A_LEADER, BAD_TIMEOUTS),
            Leadership::Excused(reason) => board.excuse(&EVENTUALLY_A_LEADER, reason),
            Leadership::Present => board.meet(&EVENTUALLY_A_LEADER),
            Leadership::Missing => {
                let premise = "a majority has been connected";
                let missing = "it still has no leader";
                board.wait_for(&EVENTUALLY_A_LEADER, at, self.deadline_us, premise, missing, servers);
            }
        }
    }
}

/// Decides whether a leader can be expected, and whether there is one.
fn leadership(network: &Network, world: &World<Raft>) -> Leadership {
    if network.can_elect_leader() {
        let has_majority = |node| world.node(node).is_some_and(Raft::is_leader) && network.is_followed(node);
        return if network.nodes().any(has_majority) { Leadership::Present } else { Leadership::Missing };
    }

    let broadcast_us = world.cluster().link.latency_us.1 + world.cluster().disk_sync_us.1;
    Leadership::Excused(if !network.nodes().any(|node| network.hears_majority(node, world)) {
        NO_MAJORITY
    } else if broadcast_us > broadcast_max_us(world.config()) {
        TOO_SLOW
    } else if network.has_connected_majority() {
        HALF_CONNECTED
    } else {
        SLOW_MAJORITY
    })
}

/// Whether a step can change the connectivity or the leader: a boot, a fault or repair, a write that blocks on a full
/// disk, or a change of role or configuration.
fn may_change_leadership(record: &Record<Raft>, world: &World<Raft>) -> bool {
    let changes_cluster = match record.event {
        Event::Command(Command::Request { .. } | Command::Message { .. }) => false,
        Event::Command(_) | Event::Boot(_) => true,
        _ => false,
    };
    let changes_role_or_members = |note: &Note| {
        matches!(
            note,
            Note::BecameCandidate { .. }
                | Note::BecameLeader { .. }
                | Note::SteppedDown { .. }
                | Note::MembersChanged { .. }
        )
    };
    changes_cluster || writes_to_full_disk(record, world) || record.notes().any(changes_role_or_members)
}

/// Whether a step is a command other than a read or write. Dropping a message or forcing an election changes no link,
/// but may still depose the leader.
fn is_disturbance(record: &Record<Raft>) -> bool {
    match &record.event {
        Event::Command(Command::Request { op, .. }) => !matches!(op, Op::Kv(_)),
        other => matches!(other, Event::Command(_)),
    }
}

/// Whether a server writes to a full disk in this step, which blocks its messages.
fn writes_to_full_disk(record: &Record<Raft>, world: &World<Raft>) -> bool {
    record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }))
        && record.event.node().is_some_and(|node| is_blocked(world, node))
}

/// Whether elections can succeed and last: the timeouts vary enough, and two heartbeats fit into the minimum timeout.
/// The paper finds that a spread of a few broadcast times is enough, so a spread of a third of the minimum timeout is
/// safe.
const fn has_viable_timing(config: &Config) -> bool {
    let (low, high) = config.election_timeout_us;
    high - low >= low / 3 && config.heartbeat_us * 2 <= low
}

#[cfg(test)]
mod tests {
    use check::Status;
    use check::testing::at;

    use super::super::test_board;
    use super::*;

    fn config() -> Config {
        Config { servers: 5, election_timeout_us: (150_000, 300_000), heartbeat_us: 50_000, ..Config::default() }
    }

    #[test]
    fn a_connected_majority_without_a_leader_is_a_violation_after_the_deadline() {
        let mut board = test_board();
        let liveness = Liveness::new(&mut board, &config());

        liveness.report(&mut board, at(1_000_000), Leadership::Present, []);
        assert_eq!(board.status(&EVENTUALLY_A_LEADER, 1_000_000), Status::Met);

        liveness.report(&mut board, at(2_000_000), Leadership::Missing, []);
        assert_eq!(board.status(&EVENTUALLY_A_LEADER, 8_000_000), Status::Pending);
        assert_eq!(board.status(&EVENTUALLY_A_LEADER, 8_000_001), Status::Violated);
    }

    #[test]
    fn rare_heartbeats_and_similar_timeouts_are_not_viable() {
        let mut config = config();
        assert!(has_viable_timing(&config));

        config.heartbeat_us = 100_000;
        assert!(!has_viable_timing(&config), "only one heartbeat is sure to fit into a timeout");

        config.heartbeat_us = 50_000;
        config.election_timeout_us = (150_000, 160_000);
        assert!(!has_viable_timing(&config), "such similar timeouts split every vote");
    }

    #[test]
    fn without_a_connected_majority_the_check_stays_pending() {
        let mut board = test_board();
        let liveness = Liveness::new(&mut board, &config());

        liveness.report(&mut board, at(0), Leadership::Excused(NO_MAJORITY), []);
        assert_eq!(board.status(&EVENTUALLY_A_LEADER, 60_000_000), Status::Pending);
    }
}
