//! Checks that no old value replaces a newer one, that every node eventually has the newest one, and that no live
//! member stays listed as dead.
//!
//! The oracle reads a node's value and member list after each of its steps, and keeps running counts.

mod deadlines;

use std::rc::Rc;

use algorithms::bounded::LastN;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, World, cell};

use self::deadlines::Deadline;
use super::swim::{MemberList, MemberState};
use super::{Cell, Msg, Node, Value, Version};

const NEWEST_WINS: Property = Property::always(
    "last-writer-wins",
    "Last Writer Wins",
    "No node replaces a value with a lower version; versions count writes, not time",
);
const DEADLOCK: Property =
    Property::always("no-deadlock", "Deadlock Freedom", "Nodes never wait for each other in a cycle");
const CONVERGENCE: Property = Property::eventually(
    "convergence",
    "Eventual Consistency",
    "Once writes stop, the highest version spreads over all working links",
);
const ACCURACY: Property =
    Property::eventually("accuracy", "Eventual Accuracy", "No live, reachable node stays listed as dead");
const EPIDEMIC: Property =
    Property::sometimes("epidemic", "Epidemic Spread", "A node learns a value from a peer other than its writer");

/// The properties, in display order.
const PROPERTIES: [Property; 5] = [NEWEST_WINS, CONVERGENCE, EPIDEMIC, DEADLOCK, ACCURACY];

/// The metrics of the lab. The first four are about the newest value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct GossipMetrics {
    /// The round in which the last node learned the value; 0 until then.
    pub rounds_to_all: u64,
    /// The messages sent up to then.
    messages: u64,
    /// The number of those messages that carried a value.
    pub updates: u64,
    /// The share of running nodes that lack the value (the paper's residue).
    pub residue_ppm: u64,
    /// The number of times that a running node was listed as dead.
    false_deaths: u64,
    /// Writes that got a lower version than an earlier write.
    pub outranked_writes: u64,
}

/// The maximum number of points in the chart of informed nodes.
const CURVE_POINTS_MAX: usize = 1_024;

/// The traffic since the newest value was written.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Spread {
    pub since_us: u64,
    pub messages: u64,
    pub updates: u64,
    /// The round in which the last node learned the value.
    pub rounds: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct GossipOracle {
    board: Board,
    round_us: u64,
    /// Each node's value: `None` while the node is down, and `Some(None)` while it is up without a value.
    values: Vec<Option<Value>>,
    /// The highest version that was written, unless a crash has destroyed it.
    pub newest: Value,
    /// The step in which `newest` last changed.
    newest_step: u64,
    /// The step in which each node got its current value.
    value_steps: Map<NodeId, u64>,
    /// The number of running nodes.
    pub up: u32,
    /// The number of running nodes that have the newest value.
    pub informed: u32,
    pub spread: Spread,
    /// The chart's points: a time in µs, and the number of informed nodes at that time.
    pub curve: LastN<(u64, u32), CURVE_POINTS_MAX>,
    /// The deadline of Eventual Consistency, or why the check is suspended; `None` while it is met.
    convergence_deadline: Option<Result<Deadline, &'static str>>,
    /// The deadline of Eventual Accuracy, or why the check is suspended; `None` while it is met.
    accuracy_deadline: Option<Result<Deadline, &'static str>>,
    /// The node that each caller waits for, and the step in which its call was deferred.
    waits: Map<NodeId, (NodeId, u64)>,
    /// For each node, the members that it lists as dead, with the step in which each was listed.
    dead: Map<NodeId, Map<NodeId, u64>>,
    /// The member list of each node, as last read.
    tables: Map<NodeId, MemberList>,
    false_deaths: u64,
    outranked_writes: u64,
}

impl GossipOracle {
    pub fn new(names: Names, round_us: u64) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            round_us,
            values: Vec::new(),
            newest: None,
            newest_step: 0,
            value_steps: Map::new(),
            up: 0,
            informed: 0,
            spread: Spread::default(),
            curve: LastN::new(),
            convergence_deadline: None,
            accuracy_deadline: None,
            waits: Map::new(),
            dead: Map::new(),
            tables: Map::new(),
            false_deaths: 0,
            outranked_writes: 0,
        }
    }

    /// Returns the number of the round at `at_us`, counted from the write of the newest value.
    fn round(&self, at_us: u64) -> u64 {
        at_us / self.round_us - self.spread.since_us / self.round_us
    }

    /// Records a node's value, or `None` if the node is down, and updates the counts.
    fn set_value(&mut self, at_us: u64, node: NodeId, value: Option<Value>) {
        if self.values.len() <= node.index() {
            self.values.resize(node.index() + 1, None);
        }
        let before = std::mem::replace(&mut self.values[node.index()], value);
        self.up = self.up + u32::from(value.is_some()) - u32::from(before.is_some());

        if value.is_some_and(|value| value > self.newest) {
            self.newest = value.flatten();
            self.informed = 1;
            self.spread = Spread { since_us: at_us, ..Spread::default() };
        } else {
            let newest = Some(self.newest);
            self.informed = self.informed + u32::from(value == newest) - u32::from(before == newest);
        }
        self.extend_curve(at_us);
    }

    fn extend_curve(&mut self, at_us: u64) {
        self.curve.push((at_us, self.informed));
    }

    /// Checks and records a value that a node adopted from a peer.
    fn on_learned(&mut self, at: At, node: NodeId, version: Version, from: NodeId) {
        let previous = self.values.get(node.index()).copied().flatten().flatten();
        if let Some(old) = previous
            && old > version
        {
            self.board.violate_with(&NEWEST_WINS, at, |names| {
                let describe = |version: Version| format!("version {} of {}", version.number, names.of(version.by));
                let text = format!(
                    "{} replaces {} with {} received from {}",
                    names.of(node),
                    describe(old),
                    describe(version),
                    names.of(from)
                );
                Reason::new(text).blames([node]).involves([from]).cites(self.value_steps.get(&node).copied())
            });
        }

        if from != version.by {
            self.board.see(&EPIDEMIC, at, |names| {
                let [node, from, by] = [node, from, version.by].map(|node| names.of(node));
                format!("{node} learns from {from} what {by} has written")
            });
        }
        self.set_value(at.time_us, node, Some(Some(version)));
    }

    /// Records that `node` has deferred the call of `from`, and checks for a cycle of waiting nodes.
    fn on_deferred(&mut self, at: At, node: NodeId, from: NodeId) {
        self.waits.insert(from, (node, at.step));

        let callee_of = |node: &NodeId| self.waits.get(node).map(|&(callee, _)| callee);
        let chain: Vec<NodeId> = std::iter::successors(Some(from), callee_of).skip(1).take(self.waits.len()).collect();
        let Some(end) = chain.iter().position(|&callee| callee == from) else { return };
        let cycle = &chain[..=end];

        self.board.violate_with(&DEADLOCK, at, |names| {
            let describe =
                |(caller, callee): (&NodeId, &NodeId)| format!("{} waits for {}", names.of(*caller), names.of(*callee));
            let pairs = std::iter::once(&from).chain(cycle).zip(cycle);
            Reason::new(format!("{}: none of them can reply", pairs.map(describe).collect::<Vec<_>>().join(", ")))
                .blames(cycle.iter().copied())
                .cites(cycle.iter().filter_map(|node| self.waits.get(node)).map(|&(_, step)| step))
        });
    }

    /// Records that `viewer` now lists `member` as dead.
    fn on_listed_dead(&mut self, at: At, viewer: NodeId, member: NodeId) {
        let list = self.dead.entry(viewer).or_default();
        if member != viewer && list.insert(member, at.step).is_none() && self.is_up(member) {
            self.false_deaths += 1;
        }
    }

    /// Records that `viewer` no longer lists `member` as dead.
    fn on_listed_alive(&mut self, viewer: NodeId, member: NodeId) {
        self.dead.entry(viewer).or_default().remove(&member);
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.values.get(node.index()).is_some_and(Option::is_some)
    }

    /// Returns each node that lists a running member as dead, paired with that member.
    fn false_listings(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let listed = self.dead.iter().flat_map(|(&viewer, list)| list.keys().map(move |&member| (viewer, member)));
        listed.filter(|&(_, member)| self.is_up(member))
    }

    fn is_informed(&self, node: NodeId) -> bool {
        self.values.get(node.index()) == Some(&Some(self.newest))
    }

    /// Forgets a crashed or removed node, and falls back to the newest surviving value if the node had the last copy of
    /// `newest`.
    fn on_node_down(&mut self, at: At, node: NodeId, world: &World<Node>) {
        self.waits.remove(&node);
        self.dead.remove(&node);
        self.tables.remove(&node);

        let stored = |node| cell!(world.disk(node), Cell::Value).copied().flatten();
        // A value that was overwritten everywhere stays the newest. Only a crash or a removal can destroy it.
        let may_have_last_copy = self.is_informed(node) || self.informed == 0 && !world.node_ids().any(|id| id == node);
        self.set_value(at.time_us, node, None);

        if may_have_last_copy && self.informed == 0 {
            let surviving = world.node_ids().map(|id| world.node(id).map_or_else(|| stored(id), |node| node.value));
            self.newest = surviving.max().flatten();
            self.informed = self.values.iter().filter(|value| **value == Some(self.newest)).count() as u32;
            self.extend_curve(at.time_us);
        }
    }

    /// Reads the state of the node that took this step. Returns whether its value or its list of dead members changed.
    fn observe_node(&mut self, record: &Record<Node>, id: NodeId, node: &Node) -> bool {
        let at = At::of(record);

        let value_changed = self.values.get(id.index()) != Some(&Some(node.value));
        if value_changed {
            if let Event::Deliver { id: message, .. } = &record.event
                && let Some(version) = node.value
            {
                self.on_learned(at, id, version, message.from);
            } else {
                let is_write = matches!(record.event, Event::Command(Command::Request { .. }));
                self.outranked_writes += u64::from(is_write && node.value < self.newest);
                self.set_value(at.time_us, id, Some(node.value));
            }
            self.value_steps.insert(id, at.step);
        }

        match &record.event {
            Event::Deliver { msg: Msg::Feedback { .. }, .. } => {
                self.waits.remove(&id);
            }
            Event::Deliver { id: message, msg: Msg::Gossip { .. } } if node.callee.is_some() => {
                self.on_deferred(at, id, message.from);
            }
            _ => {}
        }

        let members_changed = self.observe_members(at, id, &node.members.table());
        value_changed || members_changed
    }

    /// Compares a node's member list with its previous one. Returns whether the set of dead members changed.
    fn observe_members(&mut self, at: At, viewer: NodeId, table: &MemberList) -> bool {
        if table.is_empty() || self.tables.get(&viewer).is_some_and(|known| Rc::ptr_eq(known, table)) {
            return false;
        }
        let previous = self.tables.insert(viewer, Rc::clone(table)).unwrap_or_default();

        let mut changed = false;
        for (index, member) in table.iter().enumerate() {
            let is_dead = member.state == MemberState::Dead;
            let was_dead = previous.get(index).is_some_and(|member| member.state == MemberState::Dead);
            if is_dead && !was_dead {
                self.on_listed_dead(at, viewer, NodeId(index as u32));
            } else if was_dead && !is_dead {
                self.on_listed_alive(viewer, NodeId(index as u32));
            }
            changed |= is_dead != was_dead;
        }
        changed
    }

    /// Updates both liveness verdicts after a change, and starts the deadlines that are missing.
    fn update_liveness(&mut self, at: At, world: &World<Node>) {
        if self.informed == self.up && self.newest.is_some() && self.spread.rounds.is_none() {
            self.spread.rounds = Some(self.round(at.time_us));
        }

        let waiter_and_neighbor = |deadline: Option<Result<Deadline, _>>| deadline?.ok()?.pair;
        if self.informed == self.up {
            self.convergence_deadline = None;
        } else if self.convergence_deadline.is_none()
            || waiter_and_neighbor(self.convergence_deadline).is_some_and(|(node, _)| self.is_informed(node))
        {
            let running = world.node_ids().filter(|&node| self.is_up(node));
            let (informed, others): (Vec<_>, Vec<_>) = running.partition(|&node| self.is_informed(node));
            self.convergence_deadline = Some(Deadline::to_spread(world, &informed, &others));
        }

        if !world.config().swim {
            self.accuracy_deadline = Some(Err("membership (SWIM) is off"));
        } else if self.false_listings().next().is_none() {
            self.accuracy_deadline = None;
        } else if self.accuracy_deadline.is_none()
            || waiter_and_neighbor(self.accuracy_deadline)
                .is_some_and(|pair| self.false_listings().all(|other| other != pair))
        {
            self.accuracy_deadline = Some(Deadline::to_refute(world, self.false_listings()));
        }

        for (property, deadline) in [(&CONVERGENCE, self.convergence_deadline), (&ACCURACY, self.accuracy_deadline)] {
            match deadline {
                None => self.board.meet(property),
                Some(Ok(_)) => self.board.lack(property),
                Some(Err(reason)) => self.board.excuse(property, reason),
            }
        }
    }

    /// Reports a violation for each deadline that has passed.
    fn check_deadlines(&mut self, at: At) {
        let passed =
            |deadline: Option<Result<Deadline, _>>| deadline?.ok().filter(|deadline| at.time_us > deadline.until_us);

        if let Some(deadline) = passed(self.convergence_deadline) {
            let uninformed =
                (0..self.values.len() as u32).map(NodeId).find(|&node| self.is_up(node) && !self.is_informed(node));
            if let Some(node) = deadline.pair.map(|(node, _)| node).or(uninformed) {
                let extinct = self.informed == 0;
                self.board.miss_with(&CONVERGENCE, at, |names| {
                    let writer = self.newest.map(|version| version.by);
                    let reason = if extinct {
                        let overwritten = writer.and_then(|writer| self.value_steps.get(&writer).copied());
                        Reason::new("The newest value has died out: no node has it").cites(overwritten)
                    } else {
                        let name = names.of(node);
                        Reason::new(format!("{name} is up and reachable, but still lacks the newest value"))
                    };
                    reason.involves([node]).involves(writer).cites([self.newest_step])
                });
            }
        }

        if let Some(deadline) = passed(self.accuracy_deadline)
            && let Some((viewer, node)) = deadline.pair.or_else(|| self.false_listings().next())
        {
            self.board.miss_with(&ACCURACY, at, |names| {
                let text =
                    format!("{} is up and reachable, but {} still lists it as dead", names.of(node), names.of(viewer));
                let listed = self.dead.get(&viewer).and_then(|list| list.get(&node).copied());
                Reason::new(text).blames([viewer]).involves([node]).cites(listed)
            });
        }
    }

    pub fn metrics(&self) -> GossipMetrics {
        let Spread { messages, updates, rounds, .. } = self.spread;
        let residue_ppm = u64::from(self.up - self.informed) * 1_000_000 / u64::from(self.up.max(1));
        GossipMetrics {
            rounds_to_all: rounds.unwrap_or(0),
            messages,
            updates,
            residue_ppm,
            false_deaths: self.false_deaths,
            outranked_writes: self.outranked_writes,
        }
    }
}

impl Observer<Node> for GossipOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.check_deadlines(at);

        if self.spread.rounds.is_none() {
            for (_, msg) in record.sent(world) {
                self.spread.messages +=
                    u64::from(matches!(msg, Msg::Gossip { .. } | Msg::News(_) | Msg::Feedback { .. }));
                self.spread.updates += u64::from(matches!(msg, Msg::Gossip { kind, .. } if kind.pushes()));
                self.spread.updates += u64::from(matches!(msg, Msg::News(_)));
            }
        }

        let is_command = matches!(record.event, Event::Command(_));
        let previous_newest = self.newest;
        let mut changed = is_command;
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.on_node_down(at, node, world);
        } else if let Some(id) = record.event.node()
            && let Some(node) = world.node(id)
        {
            changed |= self.observe_node(record, id, node);
        }
        if previous_newest != self.newest {
            self.newest_step = at.step;
        }

        // The checks wait until all nodes have booted.
        let booting = matches!(record.event, Event::Boot(_)) && self.values.len() < world.machine_count();
        if changed && !booting {
            if is_command || previous_newest != self.newest {
                // The deadlines start over.
                self.convergence_deadline = None;
                self.accuracy_deadline = None;
            }
            self.update_liveness(at, world);
        }
    }
}

impl Oracle<Node> for GossipOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            CONVERGENCE => format!("{} of {} have the newest value", self.informed, self.up),
            ACCURACY => format!("{} false alarms", self.false_deaths),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::*;

    const N1: NodeId = NodeId(0);
    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    fn version(number: u64, by: NodeId) -> Version {
        Version { number, by, boot: 0 }
    }

    /// Three nodes. Only n1 has a value.
    fn oracle() -> GossipOracle {
        let mut oracle = GossipOracle::new(Names::servers(3), 1_000_000);
        oracle.set_value(0, N1, Some(Some(version(1, N1))));
        for node in [N2, N3] {
            oracle.set_value(0, node, Some(None));
        }
        oracle
    }

    fn reason<'a>(oracle: &'a GossipOracle, property: &Property) -> &'a str {
        oracle.board.evidence(property).map_or("", |evidence| &evidence.reason)
    }

    #[test]
    fn replacing_a_value_with_an_older_one_is_rejected() {
        let mut oracle = oracle();
        oracle.on_learned(at(1_000), N2, version(1, N1), N1);
        oracle.on_learned(at(2_000), N2, version(2, N1), N1);
        // A crash may lose a value that was not yet on disk.
        oracle.set_value(3_000, N2, None);
        oracle.set_value(4_000, N2, Some(Some(version(1, N1))));
        assert!(!oracle.violated() && reason(&oracle, &EPIDEMIC).is_empty());

        oracle.on_learned(at(5_000), N2, version(2, N3), N3);
        oracle.on_learned(at(6_000), N2, version(2, N1), N3);
        let expected = "n2 replaces version 2 of n3 with version 2 of n1 received from n3";
        assert_eq!(reason(&oracle, &NEWEST_WINS), expected);
        assert_eq!(reason(&oracle, &EPIDEMIC), "n2 learns from n3 what n1 has written");
    }

    #[test]
    fn a_cycle_of_waiting_nodes_is_rejected() {
        let mut oracle = oracle();
        oracle.on_deferred(at(1_000), N2, N1);
        oracle.on_deferred(at(2_000), N3, N2);
        // n1 gets its reply before n3 starts to wait for it.
        oracle.waits.remove(&N1);
        oracle.on_deferred(at(3_000), N1, N3);
        assert!(!oracle.violated());

        oracle.on_deferred(at(4_000), N2, N1);
        assert_eq!(
            reason(&oracle, &DEADLOCK),
            "n1 waits for n2, n2 waits for n3, n3 waits for n1: none of them can reply"
        );
        let citations = oracle.citations(&DEADLOCK, 4_000).unwrap();
        assert_eq!((citations.at_fault, citations.steps), (vec![N1, N2, N3], vec![2, 3, 4]));
    }

    #[test]
    fn only_a_running_member_counts_as_a_false_death() {
        let mut oracle = oracle();
        oracle.set_value(0, N3, None);
        oracle.on_listed_dead(at(1_000), N1, N3);
        oracle.on_listed_dead(at(1_000), N1, N2);
        assert_eq!((oracle.false_listings().collect::<Vec<_>>(), oracle.false_deaths), (vec![(N1, N2)], 1));

        oracle.on_listed_alive(N1, N2);
        assert_eq!(oracle.false_listings().next(), None);
    }
}
