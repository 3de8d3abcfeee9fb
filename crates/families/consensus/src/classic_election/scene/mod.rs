//! The stage: a circle of numbered nodes, each in the color of its leader.

mod answers;

use lab::prelude::*;

use super::lab::{ElectionLab, PACE};
use super::oracle::leader_of;
use super::{Algorithm, Msg, Node, Numbers, Op, Timer, color};
use answers::{History, Situation};

type Context<'a> = LabContext<'a, ElectionLab>;

#[derive(Clone)]
pub(super) struct ElectionScene {
    numbers: Numbers,
    leaders: Level,
    messages: Level,
    election_message: LastSeen,
    history: History,
}

impl ElectionScene {
    pub fn new(numbers: Numbers) -> Self {
        let level = Level::new(PACE.window_us);
        Self {
            numbers,
            leaders: level.clone(),
            messages: level,
            election_message: LastSeen::default(),
            history: History::default(),
        }
    }
}

const fn election_rule(algorithm: Algorithm) -> &'static str {
    match algorithm {
        Algorithm::Bully => "A candidate asks the higher numbers, and wins if none of them answers.",
        Algorithm::Ring => "Each node passes the higher number on. The one that gets its own back wins.",
    }
}

fn role_and_title(node: NodeId, state: &Node) -> (&'static str, &'static str) {
    match state.leader() {
        Some(leader) if leader == node => ("leader", "Leader"),
        Some(_) => ("follower", "Follower"),
        None if state.is_electing() => ("candidate", "Candidate"),
        None => ("spare", "Spare"),
    }
}

fn card(node: NodeId, world: &World<Node>) -> Card {
    let card = Card::new(node.index(), 0);
    let Some(state) = world.node(node) else { return Card { title: Some("Crashed"), ..card } };
    let (role, title) = role_and_title(node, state);
    let in_charge = state.leader() == Some(node);
    let timeout = world.timers(node).find(|it| matches!(it.timer, Timer::LeaderSilent | Timer::NoAnswer));
    Card {
        role,
        title: Some(title),
        remark: state.leader().map(|leader| format!("number {} leads", world.config().numbers.of(leader))),
        hue: state.leader().and_then(|leader| hue(color(leader))),
        in_charge,
        contends: state.is_electing() && !in_charge,
        timer_us: timeout.map(|it| (it.set_us, it.due_us)),
        token: in_charge.then(|| Token { kind: TokenKind::Crown, label: "leader".into(), hue: None, valid: true }),
        ..card
    }
}

/// Draws a bully's link to its leader, or a ring member's to its successor, in their leader's color.
fn wires(world: &World<Node>) -> Vec<Wire> {
    let config = world.config();
    let uses = |from, to| match world.node(from) {
        Some(Node::RingMember(member)) => member.successor == to,
        _ => leader_of(world, from) == Some(to),
    };
    let mut wires = Vec::new();
    for a in config.members() {
        for b in config.members().filter(|&b| a < b) {
            let (wire, leader) = (Wire::new(a.index(), b.index()), leader_of(world, a));
            if uses(a, b) || uses(b, a) {
                let shared = leader.filter(|&leader| leader_of(world, b) == Some(leader));
                wires.push(Wire { hue: shared.and_then(|leader| hue(color(leader))), ..wire });
            } else if config.algorithm == Algorithm::Bully {
                wires.push(wire);
            }
        }
    }
    wires
}

impl SceneModel<ElectionLab> for ElectionScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        self.history.observe(record, context);

        let metrics = context.oracle.metrics;
        if metrics.election_messages > self.messages.get() {
            self.election_message.mark(record.time_us);
        }
        self.leaders.set(record.time_us, metrics.leaders);
        self.messages.set(record.time_us, metrics.election_messages);
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        let name = match self.numbers.by_node.get(node.index()) {
            Some(number) if self.numbers.are_chosen => format!("Node {number}"),
            _ => String::new(),
        };
        Identity::new(name, NodeKind::Service)
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let (world, now_us) = (context.world, context.world.time_us());
        let mut controls = vec![Control::switch("algorithm", "Algorithm")];
        if world.config().algorithm == Algorithm::Ring && !self.numbers.are_chosen {
            controls.push(Control::switch("order", "Order"));
        }
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|node| card(node, world)).collect(),
            wires: wires(world),
            headlines: vec![
                self.leaders.headline("Acting as leader", now_us).warn_if(self.leaders.get() != 1),
                self.messages.headline("Election messages so far", now_us),
            ],
            controls,
            key_moment: self.election_message.is_within(PACE.key_moment_us, now_us),
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, oracle, names, .. }: Context<'_>) -> Option<Finding> {
        let leaders: Vec<_> = oracle.leaders.keys().copied().collect();
        if let [.., lower, higher] = leaders[..] {
            let text = if world.is_paused(higher) {
                "The old leader is only paused, but a timeout cannot tell slow from dead."
            } else if world.link_up(higher, lower) {
                "This is a split brain. It lasts until the lower number steps down."
            } else {
                "Each side elects its highest number. Nobody counts a majority."
            };
            let title = format!("{} and {} both lead.", names.of(lower), names.of(higher));
            return Some(Finding::at(lower, "split-brain", title, text));
        }
        let electing = world.node_ids().filter(|&node| world.node(node).is_some_and(Node::is_electing));
        if let Some(highest) = electing.last() {
            let text = election_rule(world.config().algorithm);
            return Some(Finding::at(highest, "election", "An election is under way.", text));
        }
        match leaders[..] {
            [leader] if self.election_message.is_within(PACE.callout_us, world.time_us()) => {
                let title = format!("{} has won the election.", names.of(leader));
                Some(Finding::at(leader, "elected", title, "It has heard from no higher number."))
            }
            _ => None,
        }
    }

    fn changing_role(&self, node: NodeId, context: Context<'_>) -> Option<&'static str> {
        Some(role_and_title(node, context.world.node(node)?).0)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(MessageLabel::new(match *msg {
            Msg::Election(candidate) => format!("elect {}?", self.numbers.of(candidate)),
            Msg::Answer => "I’m higher".into(),
            Msg::Coordinator(winner) => format!("leader: {}", self.numbers.of(winner)),
            Msg::Heartbeat(_) | Msg::Ping | Msg::Pong => return None,
        }))
    }

    fn actions(&self, selected: Selected, LabContext { world, .. }: Context<'_>) -> Vec<SelectionAction> {
        match selected {
            Selected::Node(node) if world.config().is_member(node) && world.is_up(node) && !world.is_paused(node) => {
                vec![SelectionAction { label: "Start election", commands: vec![cmd::request(node, Op::Elect)] }]
            }
            _ => Vec::new(),
        }
    }

    fn answers(&self) -> Option<&dyn Answers<ElectionLab>> {
        Some(self)
    }
}

impl Answers<ElectionLab> for ElectionScene {
    fn findings(&self, context: Context<'_>) -> Vec<Finding> {
        Situation::new(&self.history, context).findings()
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: Context<'_>) -> Option<String> {
        answers::name_move(made, context.names)
    }

    fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect, context: Context<'_>) -> Option<Explanation> {
        Situation::new(&self.history, context).explain_move(made, effect)
    }

    fn explain_node(&self, node: NodeId, context: Context<'_>) -> Option<Explanation> {
        Situation::new(&self.history, context).explain_node(node)
    }
}
