//! The election's checks. Two nodes may both *believe* that they lead; only the newer one may start new work.

use algorithms::bounded::keep_last;
use check::works::{Backlogs, Bounds};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, MessageId, Metrics, NodeId, Observer, Outcome, Record, World};

use super::{Candidate, DRIFT_PPM_MAX, Database, Msg, Node, Note, Op, Timer};

const FENCED: Property =
    Property::always("fenced-writes", "Fenced Writes", "The database applies no token lower than one it has seen");
const SAFETY: Property =
    Property::always("lease-safety", "Lease Safety", "No leader starts new work once its successor is elected");
const HOLDER: Property =
    Property::eventually("eventually-a-holder", "Eventual Leadership", "Some candidate gets the lease and leads");
const TWO: Property = Property::sometimes("two-leaders", "Two Leaders", "Two nodes both believe they lead");

/// A *stale* write has a lower token than one that the database has seen. A *late* write has a lower token than the newest
/// leader's, which the database may not have seen yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct ElectionMetrics {
    pub elections: u64,
    pub resigned: u64,
    pub expired: u64,
    pub wakeups: u64,
    pub writes: u64,
    pub stale_writes_rejected: u64,
    pub stale_writes_applied: u64,
    pub late_writes_applied: u64,
}

/// The number of TTLs for which there may be no leader.
pub(super) const VACANT_TTLS: u64 = 3;

/// The number of ended terms and stale writes that are kept for the pane.
const KEPT: usize = 48;

/// A time during which a node believed that it led.
#[derive(Clone, Copy, Debug)]
pub(super) struct Term {
    pub node: NodeId,
    pub token: u64,
    pub from_us: u64,
    /// When the registry expired its session, if that was before it stepped down.
    pub expired_us: Option<u64>,
    pub until_us: Option<u64>,
    elected_step: u64,
    expired_step: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct ElectionOracle {
    board: Board,
    backlogs: Backlogs,
    pub metrics: ElectionMetrics,
    pub terms: Vec<Term>,
    /// When a stale write reached the database, and whether it was applied.
    pub stale_writes: Map<u64, bool>,
    /// The highest token elected, and whose it is.
    newest: Option<(u64, NodeId)>,
    /// The highest token applied.
    highest: u64,
    /// The writer and step that first applied that token, unless a crash has undone the write.
    highest_write: Option<(NodeId, u64)>,
    /// Until when each clock drifted beyond the margin in the unsafe direction: slow at a candidate, fast at the registry.
    drifted_until_us: Map<NodeId, u64>,
}

impl ElectionOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&[FENCED, SAFETY, HOLDER, TWO], names),
            backlogs: Backlogs::default(),
            metrics: ElectionMetrics::default(),
            terms: Vec::new(),
            stale_writes: Map::new(),
            newest: None,
            highest: 0,
            highest_write: None,
            drifted_until_us: Map::new(),
        }
    }

    /// Notes only feed metrics, panes and citations.
    fn note(&mut self, at: At, note: Note) {
        match note {
            Note::Resigned => self.metrics.resigned += 1,
            Note::Woken => self.metrics.wakeups += 1,
            Note::Expired(_, token) => {
                self.metrics.expired += 1;
                if let Some(term) = self.terms.iter_mut().find(|term| term.token == token && term.until_us.is_none()) {
                    term.expired_us = Some(at.time_us);
                    term.expired_step = Some(at.step);
                }
            }
            _ => {}
        }
    }

    /// Follows a candidate by its state and its timers: a write begins when its timer is set.
    fn watch_candidate(&mut self, at: At, node: NodeId, record: &Record<Node>, world: &World<Node>) {
        if let Some(token) = world.node(node).and_then(Node::candidate).and_then(Candidate::leads)
            && !self.terms.iter().any(|term| (term.node, term.token, term.until_us) == (node, token, None))
        {
            self.elected(at, node, token);
        }
        for outcome in &record.outcomes {
            if let Outcome::TimerSet { timer: Timer::Write(token), .. } = outcome {
                self.working(at, node, *token, world);
            }
        }
    }

    /// Follows a write by the data that the database holds afterwards, and by its answer.
    fn watch_database(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        let Event::Deliver { id, msg: Msg::Write(token) } = record.event else { return };
        let holds = world.node(id.to).and_then(Node::database).is_some_and(|data| data.written == token);
        let saved = record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }));
        let rejected = record.sent(world).any(|(_, msg)| matches!(msg, Msg::Rejected(_)));
        if holds && (saved || !rejected) {
            self.applied(at, id, token, record.cause);
        } else if rejected {
            self.metrics.stale_writes_rejected += 1;
            self.stale_writes.insert(at.time_us, false);
        }
        keep_last(&mut self.stale_writes, KEPT);
    }

    fn watch_clock(&mut self, at: At, node: NodeId, world: &World<Node>) {
        let drift_ppm = i64::from(world.clock(node).drift_ppm());
        let unsafe_ppm = if node == world.config().registry() { drift_ppm } else { -drift_ppm };
        if unsafe_ppm > i64::from(DRIFT_PPM_MAX) {
            self.drifted_until_us.insert(node, u64::MAX);
        } else if let Some(until_us) = self.drifted_until_us.get_mut(&node) {
            *until_us = at.time_us.min(*until_us);
        }
    }

    fn elected(&mut self, at: At, node: NodeId, token: u64) {
        self.metrics.elections += 1;
        self.newest = self.newest.max(Some((token, node)));
        if let Some(old) = self.terms.iter().find(|term| term.until_us.is_none()) {
            self.board.see(&TWO, at, |names| format!("{} both believe they lead", names.list(&[old.node, node])));
        }
        let oldest = self.terms.iter().position(|term| term.until_us.is_some());
        if let Some(oldest) = oldest.filter(|_| self.terms.len() >= KEPT) {
            self.terms.remove(oldest);
        }
        self.terms.push(Term {
            node,
            token,
            from_us: at.time_us,
            expired_us: None,
            until_us: None,
            elected_step: at.step,
            expired_step: None,
        });
    }

    fn working(&mut self, at: At, node: NodeId, token: u64, world: &World<Node>) {
        let Some((newer, successor)) = self.newest.filter(|&newest| newest != (token, node)) else { return };
        let reason = |names: &Names| {
            let (old, new) = (names.of(node), names.of(successor));
            Reason::new(format!(
                "{old} starts a new write with token {token} after {new} was elected with token {newer}"
            ))
            .involves([node, successor])
            .cites(term_of(&self.terms, node, token).and_then(|term| term.expired_step))
            .cites(term_of(&self.terms, successor, newer).map(|term| term.elected_step))
        };
        // A lease is shorter than a TTL, so earlier drift cannot have stretched the current one.
        let (registry, since_us) = (world.config().registry(), at.time_us.saturating_sub(world.config().ttl_us));
        let drifted = |node| self.drifted_until_us.get(&node).is_some_and(|&until_us| until_us > since_us);
        if drifted(node) {
            self.board.concede_with(&SAFETY, at, "the old leader's clock ran more than 5 % slow", reason);
        } else if drifted(registry) {
            self.board.concede_with(&SAFETY, at, "the registry's clock ran more than 5 % fast", reason);
        } else {
            self.board.violate_with(&SAFETY, at, |names| reason(names).blames([node]));
        }
    }

    fn applied(&mut self, at: At, write: MessageId, token: u64, sent_step: Option<u64>) {
        self.metrics.writes += 1;
        self.metrics.late_writes_applied += u64::from(self.newest.is_some_and(|(newest, _)| token < newest));
        let highest = self.highest;
        if token < highest {
            self.metrics.stale_writes_applied += 1;
            self.stale_writes.insert(at.time_us, true);
            self.board.violate_with(&FENCED, at, |names| {
                let writer = names.of(write.from);
                let (successor, newer_step) = self.highest_write.unzip();
                let expired_step = term_of(&self.terms, write.from, token).and_then(|term| term.expired_step);
                Reason::new(format!("db applies a write from {writer} with token {token} after seeing token {highest}"))
                    .blames([write.to])
                    .involves([write.from])
                    .involves(successor)
                    .cites(newer_step)
                    .cites(expired_step.or(sent_step))
            });
        } else if token > highest {
            (self.highest, self.highest_write) = (token, Some((write.from, at.step)));
        }
    }

    /// Why no leader can be expected: that takes a candidate that works with the registry, and none ahead of it on a bad link.
    fn obstacle(&self, event: &Event<Node>, world: &World<Node>) -> Option<&'static str> {
        let (registry, ttl_us) = (world.config().registry(), world.config().ttl_us);
        let bounds = Bounds { way_us: ttl_us / 8, sync_us: ttl_us / 32, ..Bounds::GENEROUS };
        // Candidates keep nothing on disk.
        let fault = |id| {
            if world.is_paused(id) || world.clock(id).drift_ppm().unsigned_abs() > bounds.drift_ppm {
                return bounds.node_fault(world, id);
            }
            bounds.link_fault(world, id, registry).or_else(|| bounds.link_fault(world, registry, id))
        };
        let campaigns = |&id: &NodeId| is_campaigning(world, id);
        if let Some(why) = bounds.node_fault(world, registry) {
            return Some(why);
        }
        if self.backlogs.contains(registry) {
            return Some("the registry's disk is catching up");
        }
        if !world.node_ids().filter(campaigns).any(|id| fault(id).is_none()) {
            return world.node_ids().find(campaigns).map_or(Some("no node is campaigning"), fault);
        }
        let blocks = matches!(event, Event::Deliver { id, .. } if id.to == registry && fault(id.from).is_some());
        blocks.then_some("a faulty candidate may be holding up the queue")
    }
}

fn term_of(terms: &[Term], node: NodeId, token: u64) -> Option<&Term> {
    terms.iter().rfind(|term| (term.node, term.token) == (node, token))
}

pub(super) fn is_campaigning(world: &World<Node>, node: NodeId) -> bool {
    world.node(node).and_then(Node::candidate).is_some_and(|candidate| candidate.session.is_some())
}

/// Whether a command may delay an election. The database has no part in one.
fn disturbs(command: &Command<Op>, database: NodeId) -> bool {
    match *command {
        Command::Cut { from, to, .. }
        | Command::Heal { from, to, .. }
        | Command::Hold { from, to, .. }
        | Command::Release { from, to, .. }
        | Command::Link { from, to, .. } => from != database && to != database,
        _ => command.node() != Some(database),
    }
}

impl Observer<Node> for ElectionOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        self.backlogs.observe(record, world);
        for note in record.notes() {
            self.note(at, *note);
        }
        if let Some(node) = record.event.node() {
            self.watch_candidate(at, node, record, world);
        }
        self.watch_database(at, record, world);
        if let Event::Command(command) = &record.event {
            for node in world.node_ids() {
                self.watch_clock(at, node, world);
            }
            if disturbs(command, config.database()) {
                // The wait for a leader starts over.
                self.board.meet(&HOLDER);
            }
            // A write that a crash undoes has not been applied.
            if world.node(config.database()).is_none() {
                let durable = Database::on(world.disk(config.database())).highest;
                if durable != self.highest {
                    (self.highest, self.highest_write) = (durable, None);
                }
            }
        }
        let mut led = false;
        for term in self.terms.iter_mut().filter(|term| term.until_us.is_none()) {
            if world.node(term.node).and_then(Node::candidate).and_then(Candidate::leads) == Some(term.token) {
                led |= !world.is_paused(term.node) && self.newest == Some((term.token, term.node));
            } else {
                term.until_us = Some(at.time_us);
            }
        }
        if led {
            self.board.meet(&HOLDER);
        } else if let Some(why) = self.obstacle(&record.event, world) {
            self.board.excuse(&HOLDER, why);
        } else {
            let premise = "a candidate has been able to reach the registry";
            let nodes = world.node_ids().filter(|&id| id == config.registry() || is_campaigning(world, id));
            self.board.wait_for(&HOLDER, at, VACANT_TTLS * config.ttl_us, premise, "nobody leads", nodes);
        }
    }
}

impl Oracle<Node> for ElectionOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            FENCED => format!("writes checked: {}", self.metrics.writes),
            SAFETY => format!("elections checked: {}", self.metrics.elections),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
