//! What quorums promise, and what they do not: clients say what they were told and by whom, and replicas are looked at.

mod freshness;
mod premise;
mod siblings;

use algorithms::bounded::LastN;
use algorithms::client::Origin;
use check::clients::{ClientHistory, LINEARIZABILITY};
use check::linearizability::Model;
use check::{At, Board, Names, Oracle, Property, Reason, Verdict};
use sim::{Command, Event, Map, Metrics, Named, NodeId, Observer, Presence, Record, Set, World};

use self::freshness::Writes;
use self::siblings::{Causality, NO_LOST_SIBLINGS, ONE_ROUND};
use super::words::{key_name, operand};
use super::{Node, Note, Op, Stored, Version, Why, siblings_on_disk};
use crate::liveness::{self, Deadline, GRACE_US, Watch};

/// Gifford, "Weighted Voting for Replicated Data", SOSP 1979: it follows from R + W > N.
const INTERSECTION: Property = Property::always(
    "quorum-intersection",
    "Quorum Intersection",
    "Every read quorum shares a replica with the last write’s quorum",
);
/// Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994.
const MONOTONIC_READS: Property = Property::always(
    "monotonic-reads",
    "Monotonic Reads",
    "No client reads something older than what it has read before",
);
/// G1a of Adya, "Weak Consistency", 1999.
const NO_ABORTED_READS: Property =
    Property::always("no-aborted-reads", "No Aborted Reads", "A write that was reported as failed is never read");
const TERMINATION: Property =
    Property::eventually("termination", "Termination", "Each operation ends in time while its client reaches a quorum");
const CONVERGENCE: Property = Property::eventually(
    "convergence",
    "Convergence",
    "Each acknowledged write gets to every replica that reaches a server which has it",
);
const REPAIRED: Property = Property::sometimes("repaired-by-read", "Read Repair", "A read brings a replica up to date");
const HANDED_OFF: Property =
    Property::sometimes("hinted-handoff", "Hinted Handoff", "A replica gets a write that was kept for it");
const ANTI_ENTROPY: Property =
    Property::sometimes("anti-entropy", "Anti-Entropy", "Comparing Merkle trees brings a replica up to date");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 10] = [
    LINEARIZABILITY,
    INTERSECTION,
    MONOTONIC_READS,
    NO_ABORTED_READS,
    TERMINATION,
    CONVERGENCE,
    REPAIRED,
    HANDED_OFF,
    ANTI_ENTROPY,
    NO_LOST_SIBLINGS,
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct QuorumMetrics {
    pub reads: u64,
    pub fresh_reads: u64,
    pub stale_reads: u64,
    repairs: u64,
    operations_answered: u64,
    hints: u64,
    /// The mean duration of all operations, including failed and waiting ones.
    mean_ms: u64,
    /// Operations whose client gave up or crashed.
    operations_failed: u64,
    operations_waiting: u64,
}

/// So many failed writes are remembered.
const FAILED_MAX: usize = 256;

/// The result of a read: a value, and in Dynamo mode the number of its siblings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Found {
    pub value: Option<i64>,
    others: u32,
}

/// A map that can be read, written and deleted from, one key at a time.
#[derive(Clone, Copy, Debug)]
pub(super) struct Registers;

impl Model for Registers {
    type Op = Op;
    /// What was read; none for what only had to be done.
    type Ret = Option<Found>;
    type State = Option<i64>;
    type Key = u64;

    fn key(op: &Op) -> u64 {
        op.key()
    }

    fn init(_: &u64) -> Option<i64> {
        None
    }

    fn step(state: &Option<i64>, op: &Op) -> (Option<i64>, Self::Ret) {
        match *op {
            Op::Write(_, value) => (Some(value), None),
            Op::Read(_) => (*state, Some(Found { value: *state, others: 0 })),
            Op::Delete(_) => (None, None),
        }
    }

    fn reads_only(op: &Op) -> bool {
        matches!(op, Op::Read(_))
    }

    fn op_words(op: &Op) -> String {
        format!("{} {}", op.name(), operand(*op))
    }

    fn ret_words(ret: &Self::Ret) -> String {
        match *ret {
            None => String::new(),
            Some(Found { value, others: 0 }) => super::words::value(value),
            Some(Found { others, .. }) => format!("{} siblings", others + 1),
        }
    }
}

/// An acknowledged write.
#[derive(Clone, Debug)]
struct Acked {
    version: Version,
    /// The servers that had it on disk by then.
    by: Set<NodeId>,
    step: u64,
}

/// A client's latest read of a key.
#[derive(Clone, Copy, Debug)]
struct LastRead {
    session: u64,
    version: Option<Version>,
    step: u64,
}

/// An operation that is not done.
#[derive(Clone, Debug)]
struct Open {
    client: NodeId,
    op: Op,
    began: At,
    /// The newest write that was acknowledged before.
    floor: Option<Acked>,
    /// [`Writes::barrier`] when it began.
    barrier: Option<u64>,
    /// The largest quorum that the settings have asked of it.
    needed: usize,
    deadline: Deadline,
}

/// A replica's wait for an acknowledged write.
#[derive(Clone, Debug)]
struct Lag {
    key: u64,
    replica: NodeId,
    version: Version,
    acked_step: u64,
    since_us: u64,
    deadline: Deadline,
}

#[derive(Clone, Debug)]
pub(super) struct QuorumOracle {
    board: Board,
    pub clients: ClientHistory<Registers, Origin>,
    /// The versions of the first answers, by step: only a short history is judged as a whole.
    pub versions: Map<u64, Option<Version>>,
    open: Map<Origin, Open>,
    /// The newest acknowledged write of each key.
    acked: Map<u64, Acked>,
    /// By client and key.
    seen: Map<(NodeId, u64), LastRead>,
    /// The writes that were reported as failed, each with the step of the report.
    failed: LastN<(Version, u64), FAILED_MAX>,
    /// The latest replica to overwrite its data with a copy, and the step.
    restored: Option<(NodeId, u64)>,
    writes: Map<u64, Writes>,
    /// By key and replica: an acknowledged write that the replica's disk lacks.
    behind: Map<(u64, NodeId), Lag>,
    dynamo: bool,
    causality: Causality,
    /// The client of the latest lost write, and the time of the loss.
    pub lost: Option<(NodeId, u64)>,
    /// The acknowledged writes that an older or concurrent one has displaced.
    displaced: u64,
    watch: Watch,
    now_us: u64,
    counts: QuorumMetrics,
    /// The total duration of the operations that have ended, answered or not.
    took_us: u64,
}

impl QuorumOracle {
    pub fn new(names: Names, dynamo: bool) -> Self {
        Self {
            board: Board::new(if dynamo { &siblings::PROPERTIES } else { &PROPERTIES }, names),
            dynamo,
            causality: Causality::default(),
            lost: None,
            displaced: 0,
            clients: ClientHistory::default(),
            versions: Map::new(),
            open: Map::new(),
            acked: Map::new(),
            seen: Map::new(),
            failed: LastN::new(),
            restored: None,
            behind: Map::new(),
            writes: Map::new(),
            watch: Watch::default(),
            now_us: 0,
            counts: QuorumMetrics::default(),
            took_us: 0,
        }
    }

    pub fn metrics(&self) -> QuorumMetrics {
        let (counts, waiting) = (self.counts, self.open.len() as u64);
        let waited_us: u64 = self.open.values().map(|open| self.now_us - open.began.time_us).sum();
        let operations = counts.operations_answered + counts.operations_failed + waiting;
        QuorumMetrics {
            stale_reads: counts.reads - counts.fresh_reads,
            mean_ms: (self.took_us + waited_us) / operations.max(1) / 1_000,
            operations_waiting: waiting,
            ..counts
        }
    }

    /// The number of replicas that a client's current operation needs.
    pub fn replicas_needed(&self, client: NodeId) -> Option<usize> {
        self.open.values().find(|open| open.client == client).map(|open| open.needed)
    }

    /// Counts the acknowledged writes that were displaced, and the latest ones that are on no disk.
    pub fn lost_writes(&self, world: &World<Node>) -> u64 {
        let servers = || (0..world.config().servers()).map(NodeId);
        let is_stored = |key, version| {
            servers().any(|server| {
                premise::on_disk(world, server, key) >= Some(version)
                    || !premise::hinted_for(world, server, key, version).is_empty()
                    || self.causality.covers(key, siblings_on_disk(world, server, key), version)
            })
        };
        let latest = self.acked.iter().chain(self.causality.acked.iter().map(|((key, _), acked)| (key, acked)));
        self.displaced + latest.filter(|&(&key, acked)| !is_stored(key, acked.version)).count() as u64
    }

    /// The newest acknowledged version of a key.
    fn newest(&self, key: u64) -> Option<Version> {
        self.acked.get(&key).map(|acked| acked.version)
    }

    /// Ends the operations of a client that gives up or crashes.
    fn abandon(&mut self, at: At, client: NodeId) {
        for (_, open) in self.open.extract_if(.., |origin, _| origin.client == client) {
            self.counts.operations_failed += 1;
            self.took_us += at.time_us - open.began.time_us;
        }
    }

    /// Ends an operation that was answered.
    fn close(&mut self, at: At, origin: Origin) -> Option<Open> {
        let open = self.open.remove(&origin)?;
        self.counts.operations_answered += 1;
        self.took_us += at.time_us - open.began.time_us;
        Some(open)
    }

    fn noted(&mut self, at: At, node: NodeId, note: &Note) {
        match note {
            Note::Asked { origin, op } => {
                self.clients.invoke(at, origin.client, *origin, *op);
                if self.dynamo {
                    self.causality.begin(*origin, *op, at.step);
                }
                let floor = self.acked.get(&op.key()).cloned();
                let writes = self.writes.entry(op.key()).or_default();
                if !matches!(op, Op::Read(_)) {
                    writes.begin(*origin, at.step);
                }
                let (barrier, deadline) = (writes.barrier, Deadline::default());
                self.open
                    .insert(*origin, Open { client: node, op: *op, began: at, floor, barrier, needed: 0, deadline });
            }
            Note::Collected { origin, from } => {
                let floor = self.open.get(origin).and_then(|open| open.floor.as_ref());
                if let Some(acked) = floor
                    && acked.by.intersection(from).next().is_none()
                {
                    self.board.violate_with(&INTERSECTION, at, |names| {
                        let (who, asked, by) = (names.of(node), names.list(from.iter()), names.list(acked.by.iter()));
                        Reason::new(format!("{who} has asked {asked}; the newest write was acknowledged by {by}"))
                            .involves([node, acked.version.writer.client])
                            .involves(from.iter().chain(acked.by.iter()).copied())
                            .cites([acked.step])
                    });
                }
            }
            Note::Answered { origin, op, stored, by } => self.answered(at, *origin, *op, *stored, by),
            Note::Returned { origin, op, siblings, by } => self.returned(at, *origin, *op, siblings, by),
            Note::Failed { origin, version, .. } => {
                self.clients.give_up(at, *origin);
                self.abandon(at, origin.client);
                self.failed.push((*version, at.step));
            }
            Note::HintKept { .. } => self.counts.hints += 1,
            Note::CaughtUp { why, from, key } => {
                self.counts.repairs += 1;
                let property = match why {
                    Why::Handoff => &HANDED_OFF,
                    Why::AntiEntropy => &ANTI_ENTROPY,
                    _ => &REPAIRED,
                };
                self.board.see(property, at, |names| {
                    format!("{} gets a newer {} from {}", names.of(node), key_name(*key), names.of(*from))
                });
            }
            Note::Restored(_) => self.restored = Some((node, at.step)),
            Note::AskedAgain(_) => {}
        }
    }

    fn answered(&mut self, at: At, origin: Origin, op: Op, stored: Option<Stored>, by: &Set<NodeId>) {
        let (key, version) = (op.key(), stored.map(|stored| stored.version));
        if self.versions.len() < check::memory::OPERATIONS_MAX {
            self.versions.insert(at.step, version);
        }
        let read = matches!(op, Op::Read(_));
        let ret = read.then(|| Found { value: stored.and_then(|stored| stored.value), others: 0 });
        if let Some(reason) = self.clients.check_answer(at, origin, ret) {
            self.board.violate_with(&LINEARIZABILITY, at, |_| match self.restored {
                Some((replica, step)) => reason.blames([replica]).cites([step]),
                None => reason.involves(by.iter().copied()),
            });
        }
        let Some(Open { began, barrier, floor, .. }) = self.close(at, origin) else { return };
        let writes = self.writes.entry(key).or_default();
        if let Some(version) = version.filter(|_| !read) {
            writes.acknowledge(origin, began.step, at.step);
            self.displaced += u64::from(floor.is_some_and(|floor| floor.version > version));
            if self.newest(key).is_none_or(|newest| newest < version) {
                self.acked.insert(key, Acked { version, by: by.clone(), step: at.step });
            }
            return;
        }
        if let Some(barrier) = barrier {
            self.counts.reads += 1;
            self.counts.fresh_reads += u64::from(!writes.is_stale(barrier, version.map(|version| version.writer)));
        }
        let read = LastRead { session: origin.session, version, step: at.step };
        if let Some(before) = self.seen.insert((origin.client, key), read)
            && before.session == origin.session
            && version < before.version
        {
            self.board.violate_with(&MONOTONIC_READS, at, |names| {
                Reason::new(format!("{} has read a newer {} before", names.of(origin.client), key_name(key)))
                    .involves([origin.client])
                    .involves(by.iter().copied())
                    .cites([before.step])
            });
        }
        if let Some(&(failed, step)) = self.failed.iter().find(|(failed, _)| Some(*failed) == version) {
            self.board.violate_with(&NO_ABORTED_READS, at, |names| {
                let (who, writer) = (names.of(origin.client), names.of(failed.writer.client));
                Reason::new(format!("{who} reads a write of {} that {writer} has reported as failed", key_name(key)))
                    .blames([failed.writer.client])
                    .involves([origin.client])
                    .cites([step])
            });
        }
    }

    fn check_liveness(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        for open in self.open.values_mut() {
            open.needed = open.needed.max(premise::replicas_needed(config, open.op));
        }
        let Some(health) = self.watch.observe(record, world, false) else { return };

        let waiting = self.open.values_mut().filter(|open| at.time_us >= open.began.time_us + GRACE_US);
        let waits = waiting.map(|open| {
            (
                (open.client, open.began.step),
                &mut open.deadline,
                premise::of_operation(&health, open.client, open.needed),
            )
        });
        liveness::judge(&mut self.board, &TERMINATION, at, waits, |names, (client, step), bound_ms| {
            Reason::new(format!(
                "{} has waited for more than {bound_ms} ms, although it reaches a quorum",
                names.of(client)
            ))
            .involves([client])
            .cites([step])
        });

        let has = |server: NodeId, key: u64, version: Version| {
            if self.dynamo {
                self.causality.covers(key, siblings_on_disk(world, server, key), version)
            } else {
                premise::on_disk(world, server, key) >= Some(version)
            }
        };
        self.behind.retain(|&(key, replica), lag| !has(replica, key, lag.version));
        let concurrent = self.causality.acked.iter().map(|((key, _), acked)| (key, acked));
        for (&key, &Acked { version, step: acked_step, .. }) in self.acked.iter().chain(concurrent) {
            let present = config.replicas().filter(|&replica| world.presence(replica) != Presence::Removed);
            for replica in present.filter(|&replica| !has(replica, key, version)) {
                let lag =
                    Lag { key, replica, version, acked_step, since_us: at.time_us, deadline: Deadline::default() };
                self.behind.entry((key, replica)).or_insert(lag);
            }
        }
        let waiting = self.behind.values_mut().filter(|lag| at.time_us >= lag.since_us + GRACE_US);
        let waits = waiting.map(|lag| {
            (
                (lag.key, lag.replica, lag.version.writer.client, lag.acked_step),
                &mut lag.deadline,
                premise::of_repair(&health, lag.replica, lag.key, lag.version, |server| {
                    has(server, lag.key, lag.version)
                }),
            )
        });
        let cause = if config.anti_entropy { "" } else { ", and anti-entropy is off" };
        liveness::judge(&mut self.board, &CONVERGENCE, at, waits, |names, (key, replica, writer, step), bound_ms| {
            let text = format!(
                "{} lacks a write of {} that was acknowledged more than {bound_ms} ms ago{cause}",
                names.of(replica),
                key_name(key)
            );
            Reason::new(text).involves([replica, writer]).cites([step])
        });
    }
}

impl Observer<Node> for QuorumOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.now_us = at.time_us;
        self.board.observe(at);
        self.clients.observe(record);
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.abandon(at, node);
        }
        for (node, note) in record.noted() {
            self.noted(at, node, note);
        }
        self.check_disks(at, world);
        self.check_liveness(record, world);
    }
}

impl Oracle<Node> for QuorumOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            NO_LOST_SIBLINGS if self.dynamo => "every disk and every read checked".to_owned(),
            NO_LOST_SIBLINGS => "not checked: Dynamo mode is off".to_owned(),
            LINEARIZABILITY if self.dynamo => format!("not promised: {ONE_ROUND}"),
            LINEARIZABILITY => self.clients.basis(),
            INTERSECTION | MONOTONIC_READS => format!("{} reads checked", self.counts.reads),
            CONVERGENCE => format!("{} copies of acknowledged writes are missing", self.behind.len()),
            TERMINATION => {
                format!("{} operations answered, {} waiting", self.counts.operations_answered, self.open.len())
            }
            HANDED_OFF => format!("{} hints kept", self.counts.hints),
            _ => String::new(),
        })
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use testkit::{Scenario, Trace};

    use super::*;
    use crate::quorum::ENTRY;
    use crate::quorum::lab::QuorumLab;

    const C1: NodeId = NodeId(3);
    const VERSION: Version = Version { counter: 1, writer: origin(1) };
    const SEVEN: Option<Stored> = Some(Stored { version: VERSION, value: Some(7) });

    const fn origin(number: u64) -> Origin {
        Origin { client: C1, session: 1, number }
    }

    /// c1 has begun to write 7.
    fn writing() -> Trace<QuorumLab> {
        let mut trace = Scenario::new(&ENTRY).set("n=3 spares=0 clients=1").trace();
        trace.note("c1", Note::Asked { origin: origin(1), op: Op::Write(1, 7) });
        trace
    }

    /// n1 has acknowledged that write.
    fn written() -> Trace<QuorumLab> {
        let (mut trace, by) = (writing(), [NodeId(0)].into_iter().collect());
        trace.note("c1", Note::Answered { origin: origin(1), op: Op::Write(1, 7), stored: SEVEN, by });
        trace
    }

    fn read(trace: &mut Trace<QuorumLab>, number: u64, replica: u32, stored: Option<Stored>) {
        let (origin, op) = (origin(number), Op::Read(1));
        let from: Set<NodeId> = [NodeId(replica)].into_iter().collect();
        trace.at_ms(number * 10).note("c1", Note::Asked { origin, op });
        trace.note("c1", Note::Collected { origin, from: from.clone() });
        trace.note("c1", Note::Answered { origin, op, stored, by: from });
    }

    #[test]
    fn disjoint_quorums_and_a_read_that_goes_back_are_rejected() {
        let mut trace = written();
        read(&mut trace, 2, 0, SEVEN);
        trace.assert_no_violation();
        read(&mut trace, 3, 1, SEVEN);
        assert_eq!(trace.violated(), ["quorum-intersection"]);
        read(&mut trace, 4, 2, None);
        assert_eq!(trace.violated(), ["linearizability", "quorum-intersection", "monotonic-reads"]);
    }

    #[test]
    fn a_read_of_a_failed_write_is_rejected() {
        let mut trace = writing();
        let reported = trace.note("c1", Note::Failed { origin: origin(1), key: 1, version: VERSION }).last_step();
        read(&mut trace, 2, 0, None);
        trace.assert_no_violation();
        read(&mut trace, 3, 0, SEVEN);
        assert_eq!(trace.violated(), ["no-aborted-reads"]);
        let citations = trace.oracle().citations(&NO_ABORTED_READS, trace.time_us()).unwrap();
        assert_eq!((citations.at_fault, citations.steps), (vec![C1], vec![reported]));
    }
}
