//! Raft's properties, checked at every step.
//!
//! The oracles observe a server's messages, disk writes and notes, never its intentions. For example, a vote counts
//! once the message that carries it is sent.

mod catch_up;
mod consistency;
mod elections;
mod liveness;
mod logs;
#[cfg(test)]
mod mutants;
mod network;
mod outages;
mod stability;
mod transitions;

use check::linearizability::Witness;
use check::operations::History;
use check::{At, Board, Citations, Names, Oracle, Property, Verdict};
use sim::{Command, Event, Metrics, NodeId, Observer, Outcome, Record, World};

use super::{Config, KvOp, KvRet, Note, Op, Raft, Term};

pub use consistency::LINEARIZABILITY;
pub use elections::{ELECTION_SAFETY, ONE_VOTE_PER_TERM, SPLIT_VOTE};
pub use liveness::{EVENTUALLY_A_LEADER, HALF_CONNECTED, NO_MAJORITY, SLOW_MAJORITY};
pub use logs::{CONFLICT, LEADER_APPEND_ONLY, LEADER_COMPLETENESS, LOG_MATCHING, STATE_MACHINE_SAFETY};
pub use transitions::ServerState;
pub(super) use {catch_up::newest_leader, network::is_blocked};

/// The properties, in display order.
const PROPERTIES: [Property; 10] = [
    ELECTION_SAFETY,
    ONE_VOTE_PER_TERM,
    LOG_MATCHING,
    LEADER_APPEND_ONLY,
    LEADER_COMPLETENESS,
    STATE_MACHINE_SAFETY,
    LINEARIZABILITY,
    EVENTUALLY_A_LEADER,
    SPLIT_VOTE,
    CONFLICT,
];

/// The metrics of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub struct RaftMetrics {
    /// Elections started: one per candidate and term.
    pub elections: u64,
    /// Leaders elected.
    pub leaders: u64,
    /// Entries known to be committed.
    pub entries_committed: u64,
    /// Client operations that were answered.
    pub operations_answered: u64,
    /// Client operations that were invoked.
    pub operations: u64,
    /// The time until the first leader was elected.
    pub first_leader_ms: u64,
    /// The length of the latest period without a leader that runs and reaches a majority.
    pub downtime_ms: u64,
}

/// All of Raft's oracles and statistics.
#[derive(Clone, Debug)]
pub struct RaftOracle {
    board: Board,
    elections: elections::Elections,
    logs: logs::Logs,
    liveness: liveness::Liveness,
    consistency: consistency::Consistency,
    outages: outages::Outages,
    transitions: transitions::Transitions,
}

impl RaftOracle {
    /// Creates the oracles for a cluster with these settings and node names.
    #[must_use]
    pub fn new(config: &Config, names: Names) -> Self {
        let mut board = Board::new(&PROPERTIES, names);
        Self {
            elections: elections::Elections::default(),
            logs: logs::Logs::new(config),
            liveness: liveness::Liveness::new(&mut board, config),
            board,
            consistency: consistency::Consistency::default(),
            outages: outages::Outages::default(),
            transitions: transitions::Transitions::default(),
        }
    }

    /// Returns the metrics so far.
    #[must_use]
    pub fn metrics(&self) -> RaftMetrics {
        let (operations_answered, operations) = self.operations();
        let (first_us, latest_us) = self.outages_us();
        RaftMetrics {
            elections: self.elections_started(),
            leaders: self.leaders_elected(),
            entries_committed: self.entries_committed(),
            operations_answered,
            operations,
            first_leader_ms: first_us / 1_000,
            downtime_ms: latest_us / 1_000,
        }
    }

    /// Returns the board with the commit deadline checked at `now_us`, which may be later than the last step.
    fn board_at(&self, now_us: u64) -> Board {
        let mut board = self.board.clone();
        self.liveness.check_deadline(&mut board, self.board.moment(now_us));
        board
    }

    /// Returns the number of leaders elected.
    #[must_use]
    pub const fn leaders_elected(&self) -> u64 {
        self.elections.leader_count()
    }

    /// Returns each term's leader, in term order. A long run keeps only the latest terms.
    pub fn leaders(&self) -> impl Iterator<Item = (Term, NodeId)> {
        self.elections.leaders()
    }

    /// Returns the number of elections started.
    #[must_use]
    pub const fn elections_started(&self) -> u64 {
        self.elections.candidate_count()
    }

    /// Returns the lengths of the first and the latest period without a leader that runs and reaches a majority.
    #[must_use]
    pub const fn outages_us(&self) -> (u64, u64) {
        (self.outages.first_us, self.outages.latest_us)
    }

    /// Returns the number of entries known to be committed.
    #[must_use]
    pub fn entries_committed(&self) -> u64 {
        self.logs.committed_count()
    }

    /// Returns the number of client operations answered, and the number invoked.
    #[must_use]
    pub fn operations(&self) -> (u64, u64) {
        self.consistency.counts()
    }

    /// Returns the history of client operations.
    #[must_use]
    pub const fn history(&self) -> &History<KvOp, KvRet> {
        self.consistency.history()
    }

    /// Returns the evidence that the history is not linearizable, if it is not.
    #[must_use]
    pub fn witness(&self) -> Option<&Witness> {
        self.consistency.witness()
    }

    /// Returns the number of times that any server moved from one state to another.
    #[must_use]
    pub fn transitions(&self, from: ServerState, to: ServerState) -> u64 {
        self.transitions.count(from, to)
    }
}

impl Observer<Raft> for RaftOracle {
    fn observe(&mut self, record: &Record<Raft>, world: &World<Raft>) {
        let at = At::of(record);
        let board = &mut self.board;
        self.liveness.check_deadline(board, at);
        board.observe(at);

        self.elections.observe_messages(board, at, record, world);
        if let Some(node) = record.event.node() {
            self.logs.observe_log_writes(board, at, node, record, world);
            for note in record.notes() {
                self.elections.observe_note(board, at, node, note, world);
                self.logs.observe_note(board, at, node, note, world);
                self.consistency.observe_note(board, at, note, record);
            }
            self.logs.observe_snapshots(board, at, node, record);
            self.logs.check_state_machine(board, at, node, world);
        }

        self.consistency.observe(board, at, record);
        self.outages.observe(record.time_us, world);
        self.transitions.observe(record, world);
        self.liveness.observe(board, at, record, world);
    }
}

impl Oracle<Raft> for RaftOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board_at(now_us).verdicts(now_us, |property| match *property {
            ELECTION_SAFETY => self.elections.terms_basis(),
            ONE_VOTE_PER_TERM => self.elections.votes_basis(),
            LOG_MATCHING => self.logs.written_basis(),
            LEADER_COMPLETENESS | STATE_MACHINE_SAFETY => self.logs.committed_basis(),
            LINEARIZABILITY => self.consistency.basis(),
            _ => String::new(),
        })
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn citations(&self, property: &Property, now_us: u64) -> Option<Citations> {
        self.board_at(now_us).citations(property, now_us)
    }
}

/// Whether a server loses its disk in this step. A client refuses the request, and a crashed server never gets it.
pub(super) fn wipes_disk(record: &Record<Raft>) -> bool {
    matches!(record.event, Event::Command(Command::Request { op: Op::WipeDisk, .. }))
        && record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }))
}

/// Formats a count such as "3 votes checked".
fn count_of(count: u64, (singular, plural): (&str, &str), verb: &str) -> String {
    format!("{count} {} {verb}", if count == 1 { singular } else { plural })
}

/// Returns a board for five servers, for the oracles' unit tests.
#[cfg(test)]
fn test_board() -> Board {
    Board::new(&PROPERTIES, Names::servers(5))
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::{ClusterConfig, LinkProfile};

    /// The state derived from notes matches each server's actual state at every step, through crashes and partitions.
    #[test]
    fn tracked_states_match_the_servers_under_faults() {
        for pre_vote in [false, true] {
            let config = Config {
                servers: 5,
                election_timeout_us: (150_000, 300_000),
                heartbeat_us: 50_000,
                pre_vote,
                ..Config::default()
            };
            let link = LinkProfile { latency_us: (5_000, 15_000), ..LinkProfile::default() };
            let cluster = ClusterConfig { link, disk_sync_us: (1_000, 1_000), ..ClusterConfig::of(5) };
            let mut oracle = RaftOracle::new(&config, Names::servers(5));
            let mut world = World::<Raft>::new(3, config, cluster, &mut oracle);

            for round in 0..40u32 {
                let node = NodeId(round % 5);
                let command = match round % 4 {
                    0 => Command::Crash(node),
                    1 => Command::Restart(NodeId((round - 1) % 5)),
                    2 => Command::Partition(vec![
                        vec![node],
                        (0..5).map(NodeId).filter(|&other| other != node).collect(),
                    ]),
                    _ => Command::HealAll,
                };
                world.command(&command, &mut oracle);

                let until_us = u64::from(round + 1) * 400_000;
                while world.next_event_us().is_some_and(|due_us| due_us <= until_us) {
                    world.step(&mut oracle);
                    for id in world.node_ids() {
                        let actual =
                            world.node(id).and_then(Raft::server).map_or(ServerState::Crashed, ServerState::of);
                        assert_eq!(
                            oracle.transitions.state_of(id),
                            Some(actual),
                            "{id:?} at step {}",
                            world.step_count()
                        );
                    }
                }
            }

            assert_eq!(
                oracle.transitions(ServerState::Candidate, ServerState::Leader),
                oracle.leaders().count() as u64
            );
            assert!(oracle.transitions(ServerState::Leader, ServerState::Follower) > 0, "no leader was deposed");
            assert!(oracle.transitions(ServerState::Crashed, ServerState::Follower) > 0, "no server restarted");
            assert_eq!(oracle.transitions(ServerState::Follower, ServerState::PreCandidate) > 0, pre_vote);
        }
    }
}
