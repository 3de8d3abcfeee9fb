//! The stage of both Raft labs: a mesh of servers and clients and, in the log lab, each server's log.

mod answers;
mod callouts;
mod cards;
mod labels;
mod membership;
mod shelves;
mod tally;
#[cfg(test)]
mod tests;
mod writes;

use std::ops::Range;

use lab::prelude::*;

use self::answers::{Cluster, History, Recovery};
use self::callouts::Moment;
use self::membership::{MemberState, Membership};
use self::writes::WriteTracker;
use super::{RaftLab, is_log_lab, role_name};
use crate::raft::common::PACE;
use crate::raft::oracles::is_blocked;
use crate::raft::{AppendEntries, Bugs, Config, Msg, Note, Op, Origin, Raft, Server, Term, VoteRefusal};

/// The number of replication rounds whose acknowledgments get a label.
const ROUNDS_KEPT: usize = 8;

const CLIENT_NAMES: [&str; 5] = ["Alice", "Bob", "Carol", "Dave", "Erin"];

/// The scene model of both labs.
#[derive(Clone)]
pub struct RaftScene {
    shows_logs: bool,
    clients: Range<u32>,
    /// The newest term that has had a leader.
    leader_term: Term,
    /// The leader of that term, until it steps down or crashes.
    leader: Option<NodeId>,
    /// The latest event that deserves a callout.
    moment: Option<Moment>,
    /// Playback is slowed until this time, by which the current election or write should have finished its round trip.
    slow_until_us: u64,
    /// The latest rounds that carried entries, by term and number.
    rounds: [(Term, u64); ROUNDS_KEPT],
    /// Each server's last applied index. A crashed server's log is shown as committed up to this index.
    applied: Vec<u64>,
    /// Each server's latest refusal to vote, with the term in which it refused.
    refusals: sim::Map<NodeId, (Term, VoteRefusal)>,
    writes: WriteTracker,
    membership: Membership,
    recovery: Option<Recovery>,
    history: History,
    /// Whether a server has lost its disk, after which even a committed entry can be overwritten.
    has_lost_disk: bool,
    leaders: Level,
    elections: Level,
    commits: Level,
    wait_us: Level,
}

impl RaftScene {
    /// Creates the model for a run.
    pub fn new(run: RunConfig<'_>) -> Self {
        let config: Config = run.config();
        let Config { servers, clients, .. } = config;
        Self {
            shows_logs: is_log_lab(run) || !run.given().is_empty(),
            refusals: sim::Map::new(),
            clients: servers..servers + clients,
            leader_term: 0,
            leader: None,
            moment: None,
            slow_until_us: 0,
            rounds: [(0, 0); ROUNDS_KEPT],
            applied: Vec::new(),
            writes: WriteTracker::default(),
            membership: Membership::new(&config),
            recovery: None,
            history: History::default(),
            has_lost_disk: false,
            leaders: Level::new(PACE.window_us),
            elections: Level::new(PACE.window_us),
            commits: Level::new(PACE.window_us),
            wait_us: Level::new(PACE.window_us),
        }
    }

    fn observe_note(&mut self, node: NodeId, note: &Note, record: &Record<Raft>, world: &World<Raft>) {
        if let Some(server) = server(world, node) {
            self.writes.observe(node, server, note, record.time_us);
        }

        self.recovery = Recovery::of(node, note, self.commits.get(), world).or(self.recovery);

        match *note {
            Note::BecameCandidate { .. } => {
                self.elections.set(record.time_us, self.elections.get() + 1);
                self.slow_for_round_trip(node, world);
            }
            Note::Proposed { .. } if self.shows_logs => self.slow_for_round_trip(node, world),
            Note::Invoked { origin: Origin::Direct(_), .. } => self.slow_for_round_trip(node, world),
            Note::Answered { origin: Origin::Direct(_), .. } => self.slow_until_us = 0,
            Note::BecameLeader { term, .. } if term >= self.leader_term => {
                self.leader_term = term;
                self.leader = Some(node);
                self.slow_until_us = 0;
            }
            Note::RefusedVote { term, reason, pre_vote: false, .. } => _ = self.refusals.insert(node, (term, reason)),
            Note::SteppedDown { .. } if self.leader == Some(node) => self.leader = None,
            Note::Appended { .. } => {
                if let Event::Deliver { msg: Msg::AppendEntries(AppendEntries { term, round, .. }), .. } = record.event
                {
                    self.rounds[round as usize % ROUNDS_KEPT] = (term, round);
                }
            }
            Note::Applied { ref entry } => {
                self.applied.resize(self.applied.len().max(node.index() + 1), 0);
                self.applied[node.index()] = entry.index;
                if entry.index > self.commits.get() {
                    self.slow_until_us = 0;
                    self.commits.set(record.time_us, entry.index);
                    self.membership.on_commit(entry);
                }
            }
            _ => {}
        }
    }

    /// Slows playback while a server waits for a majority, unless it cannot reach a majority.
    fn slow_for_round_trip(&mut self, node: NodeId, world: &World<Raft>) {
        if reaches_quorum(world, node) {
            let cluster = world.cluster();
            let way_us = cluster.link.latency_us.1.max(world.topology().longest_us());
            self.slow_until_us = world.time_us() + 2 * (way_us + cluster.disk_sync_us.1);
        }
    }

    /// Whether a server still acts as the leader, although a later term has elected a leader.
    const fn is_deposed(&self, server: &Server) -> bool {
        server.is_leader() && server.current_term < self.leader_term && self.recovery.is_none()
    }

    /// Returns the quorum of the newest leader's configuration. There is no single majority in a joint configuration,
    /// or while a member has another configuration that could still win.
    fn quorum(&self, world: &World<Raft>) -> Option<Quorum> {
        let reference = self.leader.and_then(|leader| server(world, leader));
        let reference = reference
            .or_else(|| running_servers(world).map(|(_, server)| server).max_by_key(|server| server.commit_index))?;

        let voters = reference.members().iter().map(|member| member.index()).collect();
        let (majority_text, minority_text) = if world.config().bugs == Bugs::default() {
            ("Can elect a leader and commit", "Cannot commit new writes")
        } else {
            ("Enough to elect a leader", "Should not commit new writes")
        };

        let index = reference.log.members_index();
        let is_superseded = |member: &Server| member.log.members_index() < index && index <= reference.commit_index;
        let mut members = running_servers(world).filter(|(node, _)| reference.members().contains(node));
        let is_agreed = members.all(|(_, member)| member.members() == reference.members() || is_superseded(member));
        (is_agreed && !reference.log.members().is_joint())
            .then(|| Quorum::majority(voters, majority_text, minority_text))
    }

    fn headlines(&self, context: LabContext<'_, RaftLab>) -> Vec<Headline> {
        let now_us = context.world.time_us();
        if !context.world.topology().is_empty() {
            return vec![context.ledger.latency_headline(now_us)];
        }
        if !self.shows_logs {
            return vec![
                self.leaders.headline("Acting as leader", now_us).warn_if(self.leaders.get() != 1),
                self.elections.headline("Elections so far", now_us),
            ];
        }

        let mut wait_us = self.wait_us.clone();
        wait_us.set(now_us, longest_wait_us(context));
        let timeout_us = context.world.config().election_timeout_us.0;
        vec![
            self.commits.headline("Entries committed so far", now_us),
            Headline::duration("Oldest open request", wait_us.history(now_us)).warn_above(timeout_us),
        ]
    }
}

impl SceneModel<RaftLab> for RaftScene {
    fn observe(&mut self, record: &Record<Raft>, context: LabContext<'_, RaftLab>) {
        let world = context.world;
        self.history.observe(record, self.leader, world);

        let Some(node) = record.event.node() else { return };
        for note in record.notes() {
            self.observe_note(node, note, record, world);
        }
        self.observe_moments(node, record, context);

        self.leader.take_if(|leader| !world.is_up(*leader));
        if self.shows_logs {
            self.wait_us.set(record.time_us, longest_wait_us(context));
        } else {
            self.leaders
                .set(record.time_us, running_servers(world).filter(|(_, server)| server.is_leader()).count() as u64);
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        if self.clients.contains(&node.0) {
            Identity::new(CLIENT_NAMES[(node.0 - self.clients.start) as usize], NodeKind::Client)
        } else {
            Identity::new("", NodeKind::Service)
        }
    }

    fn scene(&self, context: LabContext<'_, RaftLab>) -> Scene {
        let LabContext { world, names, .. } = context;
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|node| self.card(node, world, names)).collect(),
            wires: cards::wires(world),
            quorum: self.quorum(world),
            shelves: if self.shows_logs { self.shelves(world, names) } else { Vec::new() },
            headlines: self.headlines(context),
            controls: Vec::from_iter(
                world.topology().is_empty().then(|| Control::slider("heartbeat-ms", "Heartbeat every", (10, 400), 10)),
            ),
            key_moment: world.time_us() < self.slow_until_us,
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, RaftLab>) -> Option<Finding> {
        self.choose_callout(world, names)
    }

    fn changing_role(&self, node: NodeId, context: LabContext<'_, RaftLab>) -> Option<&'static str> {
        server(context.world, node).map(|server| role_name(&server.role))
    }

    fn states(&self, node: NodeId, context: LabContext<'_, RaftLab>) -> States {
        let state = self.member_state(node, context.world);
        state_tags(&[
            (STARTING, state == MemberState::Joining),
            ("leaving", state == MemberState::Leaving),
            ("learner", state == MemberState::Learner),
        ])
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        self.message_label(msg, names)
    }

    fn actions(&self, selected: Selected, context: LabContext<'_, RaftLab>) -> Vec<SelectionAction> {
        match selected {
            Selected::Cluster => self.add_server_action(context.world).into_iter().collect(),
            Selected::Node(node) => self.membership_actions(node, context.world),
            Selected::Message(_) => Vec::new(),
        }
    }

    fn answers(&self) -> Option<&dyn Answers<RaftLab>> {
        Some(self)
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, RaftLab>) -> Option<Values> {
        crate::raft::scenario::stored(context.world.node(node)?)
    }

    fn access(&self, record: &Record<Raft>, _: LabContext<'_, RaftLab>) -> Option<Access> {
        crate::raft::scenario::access(record)
    }
}

impl Answers<RaftLab> for RaftScene {
    fn findings(&self, context: LabContext<'_, RaftLab>) -> Vec<Finding> {
        Cluster::new(self, context).findings()
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: LabContext<'_, RaftLab>) -> Option<String> {
        answers::name_move(made, context.names)
    }

    fn explain_move(
        &self,
        made: UserMove<'_, Op>,
        effect: Effect,
        context: LabContext<'_, RaftLab>,
    ) -> Option<Explanation> {
        if effect == Effect::None { Cluster::new(self, context).explain_no_effect(made) } else { None }
    }

    fn explain_node(&self, node: NodeId, context: LabContext<'_, RaftLab>) -> Option<Explanation> {
        Cluster::new(self, context).explain_node(node)
    }
}

fn server(world: &World<Raft>, node: NodeId) -> Option<&Server> {
    world.node(node)?.server()
}

fn running_servers(world: &World<Raft>) -> impl Iterator<Item = (NodeId, &Server)> {
    world.node_ids().filter_map(|node| Some((node, server(world, node)?)))
}

/// Whether a node can act: it is up, not paused, and not waiting for a full disk.
fn is_active(world: &World<Raft>, node: NodeId) -> bool {
    is_running(world, node) && !is_blocked(world, node)
}

/// Whether `node` can send a request to `peer` and get a reply.
fn reaches(world: &World<Raft>, node: NodeId, peer: NodeId) -> bool {
    node == peer || (is_active(world, peer) && passes(world, node, peer) && passes(world, peer, node))
}

/// Returns the number of members that a server reaches in its own configuration, including itself.
fn reach_count(world: &World<Raft>, node: NodeId, own: &Server) -> usize {
    own.members().iter().filter(|&&peer| reaches(world, node, peer)).count()
}

/// Whether a running server can reach a majority of the members in its own configuration.
fn reaches_quorum(world: &World<Raft>, node: NodeId) -> bool {
    server(world, node).is_some_and(|server| server.log.members().quorum().is_met_by(|peer| reaches(world, node, peer)))
}

/// Returns the age of the oldest unanswered request.
fn longest_wait_us(LabContext { world, ledger, .. }: LabContext<'_, RaftLab>) -> u64 {
    ledger.oldest_waiting_us(None).map_or(0, |since_us| world.time_us() - since_us)
}
