//! Checks that no old value replaces a newer one, that every node eventually has the newest one, and that no live
//! member stays listed as dead.
//!
//! It reads each node's value and member table after each of its steps, and counts.

use std::rc::Rc;

use algorithms::bounded::LastN;
use check::{At, Board, Names, Oracle, Property, Reason, Verdict};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, World, cell};

use super::deadlines::Deadline;
use super::swim::{MemberState, Table};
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

/// The first four metrics are about the newest value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct GossipMetrics {
    /// The round in which the last node learned it; 0 until then.
    pub rounds_to_all: u64,
    /// The messages sent up to then.
    messages: u64,
    /// Those of them that carried a value.
    pub updates: u64,
    /// The share of nodes that do not have it.
    pub residue_ppm: u64,
    /// How often a running node was listed as dead.
    false_deaths: u64,
    /// Writes that got a lower version than an earlier write.
    pub outranked_writes: u64,
}

/// The most points in the chart of informed nodes.
const CURVE: usize = 1_024;

/// The traffic since the newest value was written.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Spread {
    pub since_us: u64,
    pub messages: u64,
    pub updates: u64,
    /// The round in which the last node got it.
    pub rounds: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct GossipOracle {
    board: Board,
    round_us: u64,
    /// Each node's value; `None` while it is down.
    has: Vec<Option<Value>>,
    /// The highest version that was written, unless a crash has destroyed it.
    pub newest: Value,
    /// The step in which that version became the newest.
    newest_step: u64,
    /// The step in which each node got the value that it has.
    value_steps: Map<NodeId, u64>,
    /// The number of running nodes, and of those that have the newest value.
    pub up: u32,
    pub informed: u32,
    pub spread: Spread,
    /// The number of informed nodes over time, in µs.
    pub curve: LastN<(u64, u32), CURVE>,
    /// The deadlines of Eventual Consistency and Eventual Accuracy, or why they are suspended; `None` while they are met.
    spreading: Option<Result<Deadline, &'static str>>,
    refuting: Option<Result<Deadline, &'static str>>,
    /// The node that each caller waits for, and the step in which its call was deferred.
    waits: Map<NodeId, (NodeId, u64)>,
    /// Whom each node lists as dead, and since which step.
    dead: Map<NodeId, Map<NodeId, u64>>,
    /// The member table from which each list was made.
    tables: Map<NodeId, Table>,
    false_deaths: u64,
    outranked_writes: u64,
}

impl GossipOracle {
    pub fn new(names: Names, round_us: u64) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            round_us,
            has: Vec::new(),
            newest: None,
            newest_step: 0,
            value_steps: Map::new(),
            up: 0,
            informed: 0,
            spread: Spread::default(),
            curve: LastN::new(),
            spreading: None,
            refuting: None,
            waits: Map::new(),
            dead: Map::new(),
            tables: Map::new(),
            false_deaths: 0,
            outranked_writes: 0,
        }
    }

    /// The round of a moment, counted from when the newest value was written.
    fn round(&self, at_us: u64) -> u64 {
        at_us / self.round_us - self.spread.since_us / self.round_us
    }

    /// A node has this from now on; nothing if it is down.
    fn holds(&mut self, at_us: u64, node: NodeId, value: Option<Value>) {
        if self.has.len() <= node.index() {
            self.has.resize(node.index() + 1, None);
        }
        let before = std::mem::replace(&mut self.has[node.index()], value);
        self.up = self.up + u32::from(value.is_some()) - u32::from(before.is_some());
        if value.is_some_and(|value| value > self.newest) {
            self.newest = value.flatten();
            self.informed = 1;
            self.spread = Spread { since_us: at_us, ..Spread::default() };
        } else {
            let newest = Some(self.newest);
            self.informed = self.informed + u32::from(value == newest) - u32::from(before == newest);
        }
        self.plot(at_us);
    }

    fn plot(&mut self, at_us: u64) {
        self.curve.push((at_us, self.informed));
    }

    /// A node adopts a value from a peer.
    fn learns(&mut self, at: At, node: NodeId, version: Version, from: NodeId) {
        if let Some(Some(Some(old))) = self.has.get(node.index()).copied().filter(|old| *old > Some(Some(version))) {
            self.board.violate_with(&NEWEST_WINS, at, |names| {
                let told = |version: Version| format!("version {} of {}", version.number, names.of(version.by));
                let text = format!(
                    "{} replaces {} with {} received from {}",
                    names.of(node),
                    told(old),
                    told(version),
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
        self.holds(at.time_us, node, Some(Some(version)));
    }

    /// `node` lets another one wait, because it waits itself.
    fn defers(&mut self, at: At, node: NodeId, from: NodeId) {
        self.waits.insert(from, (node, at.step));
        let next = |node: &NodeId| self.waits.get(node).map(|&(callee, _)| callee);
        let circle: Vec<NodeId> = std::iter::successors(Some(from), next).skip(1).take(self.waits.len()).collect();
        let Some(end) = circle.iter().position(|&waits| waits == from) else { return };
        self.board.violate_with(&DEADLOCK, at, |names| {
            let waits =
                |(node, other): (&NodeId, &NodeId)| format!("{} waits for {}", names.of(*node), names.of(*other));
            let pairs = std::iter::once(&from).chain(&circle).zip(&circle[..=end]);
            Reason::new(format!("{}: none of them can reply", pairs.map(waits).collect::<Vec<_>>().join(", ")))
                .blames(circle[..=end].iter().copied())
                .cites(circle[..=end].iter().filter_map(|node| self.waits.get(node)).map(|&(_, step)| step))
        });
    }

    /// Whether `viewer` lists `node` as dead from now on.
    fn lists(&mut self, at: At, viewer: NodeId, node: NodeId, dead: bool) {
        let list = self.dead.entry(viewer).or_default();
        if !dead {
            list.remove(&node);
        } else if node != viewer && list.insert(node, at.step).is_none() && self.runs(node) {
            self.false_deaths += 1;
        }
    }

    fn runs(&self, node: NodeId) -> bool {
        self.has.get(node.index()).is_some_and(Option::is_some)
    }

    /// Each node that lists a running member as dead, with that member.
    fn mistakes(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let listed = self.dead.iter().flat_map(|(&viewer, list)| list.keys().map(move |&member| (viewer, member)));
        listed.filter(|&(_, member)| self.runs(member))
    }

    fn is_informed(&self, node: NodeId) -> bool {
        self.has.get(node.index()) == Some(&Some(self.newest))
    }

    fn goes_down(&mut self, at: At, node: NodeId, world: &World<Node>) {
        self.waits.remove(&node);
        self.dead.remove(&node);
        self.tables.remove(&node);
        let stored = |node| cell!(world.disk(node), Cell::Value).copied().flatten();
        // A value that was overwritten everywhere stays the newest. Only a crash or a removal may take it.
        let may_take_it = self.is_informed(node) || self.informed == 0 && !world.node_ids().any(|id| id == node);
        self.holds(at.time_us, node, None);
        if may_take_it && self.informed == 0 {
            let surviving = world.node_ids().map(|id| world.node(id).map_or_else(|| stored(id), |node| node.value));
            self.newest = surviving.max().flatten();
            self.informed = self.has.iter().filter(|value| **value == Some(self.newest)).count() as u32;
            self.plot(at.time_us);
        }
    }

    /// Reads the state of the node at which a step took place. Returns whether its value or its list of the dead has changed.
    fn observe_node(&mut self, record: &Record<Node>, id: NodeId, node: &Node) -> bool {
        let at = At::of(record);
        let mut changed = self.has.get(id.index()) != Some(&Some(node.value));
        match (&record.event, node.value) {
            _ if !changed => {}
            (Event::Deliver { id: message, .. }, Some(version)) => self.learns(at, id, version, message.from),
            (event, value) => {
                let wrote = matches!(event, Event::Command(Command::Request { .. }));
                self.outranked_writes += u64::from(wrote && value < self.newest);
                self.holds(at.time_us, id, Some(value));
            }
        }
        if changed {
            self.value_steps.insert(id, at.step);
        }
        match &record.event {
            Event::Deliver { msg: Msg::Feedback { .. }, .. } => drop(self.waits.remove(&id)),
            Event::Deliver { id: message, msg: Msg::Gossip { .. } } if node.call.is_some() => {
                self.defers(at, id, message.from)
            }
            _ => {}
        }
        let table = node.members.table();
        if !table.is_empty() && self.tables.get(&id).is_none_or(|known| !Rc::ptr_eq(known, &table)) {
            let known = self.tables.insert(id, Rc::clone(&table)).unwrap_or_default();
            for (place, member) in table.iter().enumerate() {
                let dead = member.is == MemberState::Dead;
                if dead != known.get(place).is_some_and(|member| member.is == MemberState::Dead) {
                    self.lists(at, id, NodeId(place as u32), dead);
                    changed = true;
                }
            }
        }
        changed
    }

    /// Updates both liveness verdicts after a change. With `restart`, their deadlines begin anew.
    fn judge(&mut self, at: At, world: &World<Node>, restart: bool) {
        if self.informed == self.up && self.newest.is_some() && self.spread.rounds.is_none() {
            self.spread.rounds = Some(self.round(at.time_us));
        }
        if restart {
            (self.spreading, self.refuting) = (None, None);
        }
        let pair = |wait: Option<Result<Deadline, _>>| wait?.ok()?.pair;

        if self.informed == self.up {
            self.spreading = None;
        } else if self.spreading.is_none() || pair(self.spreading).is_some_and(|(node, _)| self.is_informed(node)) {
            let running = world.node_ids().filter(|&node| self.runs(node));
            let (informed, others): (Vec<_>, Vec<_>) = running.partition(|&node| self.is_informed(node));
            self.spreading = Some(Deadline::to_spread(world, &informed, &others));
        }

        if !world.config().swim {
            self.refuting = Some(Err("membership (SWIM) is off"));
        } else if self.mistakes().next().is_none() {
            self.refuting = None;
        } else if self.refuting.is_none()
            || pair(self.refuting).is_some_and(|pair| self.mistakes().all(|it| it != pair))
        {
            self.refuting = Some(Deadline::to_refute(world, self.mistakes()));
        }

        for (property, wait) in [(&CONVERGENCE, self.spreading), (&ACCURACY, self.refuting)] {
            match wait {
                None => self.board.meet(property),
                Some(Ok(_)) => self.board.lack(property),
                Some(Err(why)) => self.board.excuse(property, why),
            }
        }
    }

    /// Whether it has been too long.
    fn expire(&mut self, at: At) {
        let passed = |wait: Option<Result<Deadline, _>>| wait?.ok().filter(|deadline| at.time_us > deadline.until_us);
        if let Some(deadline) = passed(self.spreading) {
            let lacks = (0..self.has.len() as u32).map(NodeId).find(|&node| self.runs(node) && !self.is_informed(node));
            if let Some(node) = deadline.pair.map(|(node, _)| node).or(lacks) {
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
        if let Some(deadline) = passed(self.refuting)
            && let Some((viewer, node)) = deadline.pair.or_else(|| self.mistakes().next())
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
        self.expire(at);
        if self.spread.rounds.is_none() {
            for (_, msg) in record.sent(world) {
                self.spread.messages +=
                    u64::from(matches!(msg, Msg::Gossip { .. } | Msg::News(_) | Msg::Feedback { .. }));
                self.spread.updates += u64::from(matches!(msg, Msg::Gossip { kind, .. } if kind.tells()));
                self.spread.updates += u64::from(matches!(msg, Msg::News(_)));
            }
        }
        let (command, newest) = (matches!(record.event, Event::Command(_)), self.newest);
        let mut changed = command;
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.goes_down(at, node, world);
        } else if let Some(id) = record.event.node()
            && let Some(node) = world.node(id)
        {
            changed |= self.observe_node(record, id, node);
        }
        if newest != self.newest {
            self.newest_step = at.step;
        }
        // Nobody looks at a cluster that has only half begun.
        let booting = matches!(record.event, Event::Boot(_)) && self.has.len() < world.machine_count();
        if changed && !booting {
            self.judge(at, world, command || newest != self.newest);
        }
    }
}

impl Oracle<Node> for GossipOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            CONVERGENCE => format!("{} of {} have the newest value", self.informed, self.up),
            ACCURACY => format!("{} false alarms", self.false_deaths),
            _ => String::new(),
        })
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
        oracle.holds(0, N1, Some(Some(version(1, N1))));
        [N2, N3].into_iter().for_each(|node| oracle.holds(0, node, Some(None)));
        oracle
    }

    fn reason<'a>(oracle: &'a GossipOracle, property: &Property) -> &'a str {
        oracle.board.evidence(property).map_or("", |evidence| &evidence.reason)
    }

    #[test]
    fn an_old_value_in_place_of_a_newer_one_is_rejected() {
        let mut oracle = oracle();
        oracle.learns(at(1_000), N2, version(1, N1), N1);
        oracle.learns(at(2_000), N2, version(2, N1), N1);
        // A crash may take what was not on disk.
        oracle.holds(3_000, N2, None);
        oracle.holds(4_000, N2, Some(Some(version(1, N1))));
        assert!(!oracle.violated() && reason(&oracle, &EPIDEMIC).is_empty());
        oracle.learns(at(5_000), N2, version(2, N3), N3);
        oracle.learns(at(6_000), N2, version(2, N1), N3);
        let wanted = "n2 replaces version 2 of n3 with version 2 of n1 received from n3";
        assert_eq!(reason(&oracle, &NEWEST_WINS), wanted);
        assert_eq!(reason(&oracle, &EPIDEMIC), "n2 learns from n3 what n1 has written");
    }

    #[test]
    fn a_circle_of_nodes_that_wait_is_rejected() {
        let mut oracle = oracle();
        oracle.defers(at(1_000), N2, N1);
        oracle.defers(at(2_000), N3, N2);
        // n1 has its answer before n3 waits for it.
        oracle.waits.remove(&N1);
        oracle.defers(at(3_000), N1, N3);
        assert!(!oracle.violated());
        oracle.defers(at(4_000), N2, N1);
        assert_eq!(
            reason(&oracle, &DEADLOCK),
            "n1 waits for n2, n2 waits for n3, n3 waits for n1: none of them can reply"
        );
        let citations = oracle.citations(&DEADLOCK, 4_000).unwrap();
        assert_eq!((citations.at_fault, citations.steps), (vec![N1, N2, N3], vec![2, 3, 4]));
    }

    #[test]
    fn only_a_running_member_is_wrongly_listed_as_dead() {
        let mut oracle = oracle();
        oracle.holds(0, N3, None);
        oracle.lists(at(1_000), N1, N3, true);
        oracle.lists(at(1_000), N1, N2, true);
        assert_eq!((oracle.mistakes().collect::<Vec<_>>(), oracle.false_deaths), (vec![(N1, N2)], 1));
        oracle.lists(at(1_000), N1, N2, false);
        assert_eq!(oracle.mistakes().next(), None);
    }
}
