//! The stage: one circle per node, colored once it has the rumor, and a count of the rounds.

mod callout;
#[cfg(test)]
mod tests;

use algorithms::bounded::LastN;
use lab::prelude::*;
use sim::Map;

use super::lab::{CROWD_MIN, GossipLab, PACE, radius, version_hue};
use super::swim::MemberState;
use super::words::version_name;
use super::{Config, GossipKind, Msg, Node, StopRule, Timer, Topology, Value, Version};

/// The number of rounds in the sparkline.
const HISTORY_ROUNDS: usize = 32;
/// The maximum size of a full mesh whose links are drawn.
const WIRED_MAX: u32 = 6;
/// In a crowd, messages are labeled only while at most this many nodes have the rumor.
const LABELED_MAX: u32 = 12;

/// The id of the callout about each outcome of a rumor.
pub(super) const RUMOR_SETTLED: &str = "rumor-settled";

type Context<'a> = LabContext<'a, GossipLab>;

/// Counts the rounds since a write, also across changes of the gossip interval.
#[derive(Clone, Copy)]
struct RoundCounter {
    rounds_before: u64,
    since_us: u64,
    round_us: u64,
}

impl RoundCounter {
    const fn at(self, time_us: u64) -> u64 {
        self.rounds_before + (time_us / self.round_us).saturating_sub(self.since_us / self.round_us)
    }
}

/// An event that a callout explains for a few seconds.
#[derive(Clone, Copy)]
enum Notice {
    /// A node replaced its value with an older one.
    Overwritten,
    /// A write got a lower version than the newest one.
    Outranked,
}

/// The progress of the newest value, which the stage calls the rumor.
#[derive(Clone)]
pub(super) struct GossipScene {
    rumor: Value,
    rounds: RoundCounter,
    /// Whether the rumor has died out. Rounds do not count until something revives it.
    is_dormant: bool,
    /// Whether any node has heard the rumor since the count began.
    has_spread: bool,
    /// The next time to recompute `is_dormant`, in µs. That visits every node, so it is not done in every step.
    next_check_us: u64,
    /// The round in which each node first had the rumor.
    heard_in: Map<NodeId, u64>,
    /// Each round in which a node heard the rumor, with the number of nodes that had the rumor by then.
    history: LastN<(u64, u32), HISTORY_ROUNDS>,
    /// The value that each node had after its latest step.
    values: Map<NodeId, Value>,
    /// The latest notice, with its node and its time in µs.
    notice: Option<(Notice, NodeId, u64)>,
    is_crowd: bool,
}

impl GossipScene {
    pub fn new(config: &Config) -> Self {
        Self {
            rumor: None,
            is_dormant: false,
            has_spread: false,
            next_check_us: 0,
            rounds: RoundCounter { rounds_before: 0, since_us: 0, round_us: config.round_us() },
            heard_in: Map::new(),
            history: LastN::new(),
            values: Map::new(),
            notice: None,
            is_crowd: config.nodes >= CROWD_MIN,
        }
    }

    /// The latest round in which a node heard the rumor for the first time.
    fn last_round(&self) -> u64 {
        self.history.back().map_or(0, |&(round, _)| round)
    }

    fn has_rumor(&self, node: &Node) -> bool {
        node.value.is_some() && node.value == self.rumor
    }

    /// Whether a node or a message can still pass the rumor on.
    fn can_spread(&self, world: &World<Node>) -> bool {
        let config = world.config();
        let spreads = |node: &Node| node.hot || node.visible_state(config).hot || config.anti_entropy_us > 0;
        running(world).any(|(_, node)| self.has_rumor(node) && spreads(node))
            || world
                .flights()
                .iter()
                .any(|flight| carried(flight.msg).is_some_and(|version| Some(version) == self.rumor))
    }

    fn card(
        &self,
        id: NodeId,
        LabContext { world, names, .. }: Context<'_>,
        has_died_out: bool,
        highest: Option<Version>,
    ) -> Card {
        let config = world.config();
        let crowd = (config.nodes >= CROWD_MIN).then(|| radius(config));
        let mut card = Card { rows: vec![Row::new("", "")], crowd, ..Card::new(id.index(), 0).role("node") };
        let Some(node) = world.node(id) else { return card };

        if let Some(version) = node.value {
            let is_stale = !self.has_rumor(node);
            let write = names.whole_write(format_args!("v{}", version.number));
            let text = match self.heard_in.get(&id) {
                Some(round) if !is_stale => format!("{write} in round {round}"),
                _ => format!("old {write}"),
            };
            card.rows[0] = Row::new("", text).hue(version_hue(version)).mark_if(is_stale, Mark::Stale);
            card.label = version_name(version, names);
            // A crowd has no room for labels, so color alone shows which nodes have the rumor.
            if crowd.is_none() || node.value == highest {
                card.hue = version_hue(version);
            }
        }

        if crowd.is_none() {
            card.timer_us = world
                .timers(id)
                .find(|running| running.timer == Timer::Gossip)
                .map(|running| (running.set_us, running.due_us));
            let listed =
                running(world).filter(|&(other, _)| other != id).map(|(_, peer)| peer.members.entry(id).state).max();
            card.remark = match listed.unwrap_or_default() {
                MemberState::Dead => Some("listed as dead".into()),
                MemberState::Suspect => Some("suspected".into()),
                MemberState::Alive if config.stop_rule == StopRule::Off || node.hot || node.value.is_none() => None,
                MemberState::Alive => Some("lost interest".into()),
            };
        }

        card.status = if blocked_by(world, id).is_some() {
            Some(Status::new(StatusKind::Blocked, "Blocked"))
        } else if is_listed_as(MemberState::Dead, id, world) {
            Some(Status::new(StatusKind::Trouble, "Declared\u{a0}dead"))
        } else if is_listed_as(MemberState::Suspect, id, world) {
            Some(Status::new(StatusKind::Blocked, "Suspected"))
        } else if has_died_out && !self.has_rumor(node) {
            Some(Status::new(StatusKind::Trouble, "Missed it"))
        } else {
            None
        };
        card
    }

    fn headlines(&self, context: Context<'_>, can_spread: bool) -> Vec<Headline> {
        let informed = if self.rumor.is_some() { context.oracle.informed } else { 0 };
        let up = context.oracle.up;

        let history = self.history.iter().map(|&(_, count)| count).chain([informed]).map(u64::from).collect();
        let warning = self.rumor.is_some() && !can_spread && informed < up;

        let is_spreading = can_spread && informed < up;
        let rounds = if is_spreading { self.rounds.at(context.world.time_us()) } else { self.last_round() };

        vec![
            Headline::formatted("Nodes with the rumor", history, |informed| format!("{informed}/{up}"))
                .warn_if(warning),
            Headline::count("Rounds of spreading", Vec::new()).showing(rounds.to_string()),
        ]
    }
}

impl SceneModel<GossipLab> for GossipScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        let LabContext { world, oracle, .. } = context;
        let now_us = record.time_us;
        let round_us = world.config().round_us();

        if oracle.newest != self.rumor {
            self.rumor = oracle.newest;
            self.rounds = RoundCounter { rounds_before: 0, since_us: now_us, round_us };
            self.notice = None;
            self.has_spread = false;
            self.history.clear();
            // If a crash destroyed the newest value, the count starts again from the holders of the newest surviving
            // value.
            self.heard_in = Map::new();
            for (id, _) in running(world).filter(|(_, node)| node.value.is_some() && node.value == oracle.newest) {
                self.heard_in.insert(id, 0);
            }
            self.history.push((0, oracle.informed));
        } else if self.is_dormant {
            self.rounds = RoundCounter { rounds_before: self.last_round(), since_us: now_us, round_us };
        } else if round_us != self.rounds.round_us {
            self.rounds = RoundCounter { rounds_before: self.rounds.at(now_us), since_us: now_us, round_us };
        }

        if now_us >= self.next_check_us
            || matches!(record.event, Event::Command(_))
            || self.is_dormant && record.notes().next().is_some()
        {
            self.is_dormant = self.rumor.is_some() && !self.can_spread(world);
            self.next_check_us = now_us + round_us;
        }

        let Some((id, node)) = record.event.node().and_then(|id| Some((id, world.node(id)?))) else { return };
        let before = self.values.insert(id, node.value).flatten();
        match record.event {
            Event::Deliver { .. } if node.value < before => self.notice = Some((Notice::Overwritten, id, now_us)),
            Event::Command(_) if node.value > before && node.value < self.rumor => {
                self.notice = Some((Notice::Outranked, id, now_us));
            }
            _ => {}
        }

        if self.has_rumor(node) && self.heard_in.get(&id).is_none() {
            let round = self.rounds.at(now_us);
            self.heard_in.insert(id, round);
            self.has_spread = true;
            match self.history.back_mut() {
                Some((last_round, informed)) if *last_round == round => *informed = oracle.informed,
                _ => {
                    self.history.push((round, oracle.informed));
                }
            }
        }
    }

    /// Peers have no roles, so they go by their ids.
    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("", NodeKind::Service)
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let world = context.world;
        let can_spread = self.can_spread(world);
        let highest = running(world).filter_map(|(_, node)| node.value).max();
        let has_died_out = !can_spread && self.rumor.is_some() && context.oracle.informed > 0;

        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|id| self.card(id, context, has_died_out, highest)).collect(),
            wires: wires(world),
            headlines: self.headlines(context, can_spread),
            controls: vec![
                Control::switch("rumour", "Stop spreading"),
                Control::slider("fanout", "Peers told", (1, 10), 1),
            ],
            key_moment: !self.is_crowd
                && matches!(self.notice, Some((Notice::Overwritten, _, at_us)) if world.time_us() < at_us + PACE.key_moment_us),
            ..Scene::default()
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.choose_callout(context)
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        let world = context.world;
        state_tags(&[
            ("informed", world.node(node).is_some_and(|it| self.has_rumor(it))),
            ("suspected", is_listed_as(MemberState::Suspect, node, world)),
            ("declared-dead", is_listed_as(MemberState::Dead, node, world)),
        ])
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        let few_informed = self.history.back().is_some_and(|&(_, informed)| informed <= LABELED_MAX);
        if self.is_crowd && !(few_informed && carried(msg) == self.rumor) {
            return None;
        }

        match (carried(msg), msg) {
            (Some(version), _) => Some(MessageLabel::new(names.version(version.number))),
            (None, Msg::Gossip { kind: GossipKind::Pull, .. }) => Some(MessageLabel::new("any news?")),
            (None, Msg::Feedback { was_new: false, .. }) => Some(MessageLabel::new("old news")),
            _ => None,
        }
    }

    fn stored(&self, node: NodeId, context: Context<'_>) -> Option<Values> {
        Some(crate::gossip::scenario::stored(context.world.node(node)?))
    }

    fn access(&self, record: &Record<Node>, _: Context<'_>) -> Option<Access> {
        crate::gossip::scenario::access(record)
    }
}

fn running(world: &World<Node>) -> impl Iterator<Item = (NodeId, &Node)> {
    world.node_ids().filter_map(|id| Some((id, world.node(id)?)))
}

/// The value that a message offers to its receiver.
const fn carried(msg: &Msg) -> Option<Version> {
    match msg {
        Msg::Gossip { kind, value, .. } if kind.pushes() => *value,
        Msg::News(value) => *value,
        _ => None,
    }
}

/// The peer that has deferred this node's call.
fn blocked_by(world: &World<Node>, id: NodeId) -> Option<NodeId> {
    let callee = world.node(id)?.callee?;
    world.node(callee)?.deferred.iter().any(|(caller, _)| *caller == id).then_some(callee)
}

/// The links of a grid or of a small mesh. The links of a large mesh would hide everything else.
fn wires(world: &World<Node>) -> Vec<Wire> {
    let config = world.config();
    let mut wires = Vec::new();
    if config.nodes <= WIRED_MAX || config.topology == Topology::Square && config.nodes < CROWD_MIN {
        for a in world.node_ids() {
            let peers = world.node_ids().filter(|&b| a < b && config.linked(a, b));
            wires.extend(peers.map(|b| Wire::new(a.index(), b.index())));
        }
    }
    wires
}

/// Whether any running node lists a member in this state.
fn is_listed_as(state: MemberState, member: NodeId, world: &World<Node>) -> bool {
    world.config().swim && running(world).any(|(_, peer)| peer.members.entry(member).state == state)
}
