//! The stage: clients above a row of replicas, with the latest write quorum and read quorum drawn around them.

mod answers;
mod callout;
mod cards;
mod repairs;
mod siblings;
#[cfg(test)]
mod tests;

use algorithms::bounded::LastN;
use algorithms::client::Origin;
use lab::prelude::*;
use sim::{Map, Set, cell};

use self::answers::{Situation, UserRequest, lacks_quorum, name_request};
use self::repairs::Repairs;
use super::lab::{PACE, QuorumLab};
use super::words::{is_authors, key_name};
use super::{Cell as DiskCell, Config, Msg, Node, Note, Op, StoreReason, Version, Versioned, WorkloadMix, workload};

pub(super) use siblings::{SiblingScene, writer_hue};

const CLIENT_TIER: usize = 0;
const SERVER_TIER: usize = 1;
/// The hue of reads. [`version_hue`] never returns it.
pub(super) const READ_HUE: Option<u32> = Some(1);
/// The longest value that fits a compact card.
const VALUE_CHARS: usize = 7;

/// The hue of a version. Consecutive versions get different hues.
pub(super) const fn version_hue(version: Version) -> Option<u32> {
    Some([0, 2, 3][(version.counter % 3) as usize])
}

/// An acknowledged write.
#[derive(Clone, Debug)]
struct Write {
    stored: Versioned,
    /// The servers whose acknowledgments counted.
    quorum: Set<NodeId>,
}

/// A read in progress, or a finished one.
#[derive(Clone, Debug)]
struct Read {
    key: u64,
    /// The servers that the read relies on. Empty until they are known.
    quorum: Set<NodeId>,
    /// The last write that was acknowledged before the read began.
    last_write: Option<Write>,
    /// The newest value that any read had returned before this read began.
    last_read: Option<Versioned>,
}

/// A result that a single copy of the data could not have given, or a failed write, which can lead to such a result.
#[derive(Clone, Debug)]
enum Anomaly {
    /// The read missed an acknowledged write.
    Stale(Read),
    /// The read returned an older value than an earlier read did.
    NonMonotonic(Read),
    /// The read returned a write that was reported as failed.
    ReadFailedWrite,
    /// The write was reported as failed.
    WriteFailed,
}

/// The quorums on the stage.
#[derive(Clone, Copy)]
struct DrawnQuorums<'a> {
    write: Option<&'a Write>,
    /// The client and the quorum of a read.
    read: Option<(NodeId, &'a Set<NodeId>)>,
}

impl DrawnQuorums<'_> {
    /// The servers in both quorums, or `None` unless both are drawn.
    fn shared_servers(&self) -> Option<impl Iterator<Item = NodeId>> {
        Some(self.write?.quorum.intersection(self.read?.1).copied())
    }
}

/// A client's recent operations.
#[derive(Clone, Debug, Default)]
struct ClientLog {
    outcomes: LastN<CallOutcome, 7>,
    reading: Option<Read>,
    /// The last version that was acknowledged before the client's latest write began.
    overwrites: Option<Version>,
    /// The quorum that completed the client's last successful operation.
    quorum: Set<NodeId>,
    /// The anomaly in the client's last finished operation.
    anomaly: Option<Anomaly>,
}

#[derive(Clone, Debug)]
pub(super) struct QuorumScene {
    /// The initial configuration, for the settings that cannot change during a run.
    initial: Config,
    clients: Map<NodeId, ClientLog>,
    /// The key that the replicas show: that of the latest read, or of the latest write before any read.
    key: u64,
    /// The last acknowledged write of each key.
    writes: Map<u64, Write>,
    /// The newest value of each key that a read has returned.
    returned: Map<u64, Versioned>,
    /// The client and the quorum of the latest read whose quorum is known.
    read_quorum: Option<(NodeId, Set<NodeId>)>,
    /// The ids of the latest writes and deletes, so that their queries are labeled as asking only for versions.
    write_origins: LastN<Origin, 16>,
    failed_writes: LastN<Version, 16>,
    stale_reads: Level,
    overlap: Level,
    /// The client of the latest stale read since a setting last changed.
    stale_reader: Option<NodeId>,
    request: Option<UserRequest>,
    repairs: Repairs,
}

impl QuorumScene {
    pub fn new(initial: Config) -> Self {
        Self {
            initial,
            clients: Map::new(),
            key: 1,
            writes: Map::new(),
            returned: Map::new(),
            read_quorum: None,
            write_origins: LastN::new(),
            failed_writes: LastN::new(),
            stale_reads: Level::new(PACE.window_us),
            overlap: Level::new(PACE.window_us),
            stale_reader: None,
            request: None,
            repairs: Repairs::default(),
        }
    }

    fn on_note(&mut self, client: NodeId, note: &Note, context: LabContext<'_, QuorumLab>) {
        let config = &*context.world.config().for_client(client);
        match note {
            Note::Invoked { op: Op::Read(key), .. } => {
                let last_write = self.writes.get(key).cloned();
                let last_read = self.returned.get(key).copied();
                self.log(client).reading = Some(Read { key: *key, quorum: Set::new(), last_write, last_read });

                // A client that asks exactly R replicas has chosen its quorum already, if they can all answer.
                let queried =
                    context.world.node(client).and_then(Node::client).map_or(&[][..], |client| client.queried());
                let can_answer = |server: &NodeId| reachable(context.world, client).any(|other| other == *server);
                if queried.len() == config.read_quorum() && queried.iter().all(can_answer) {
                    self.set_read_quorum(client, queried.iter().copied().collect());
                }
            }
            Note::Invoked { origin, op } => {
                self.log(client).overwrites = self.writes.get(&op.key()).map(|last| last.stored.version);
                self.write_origins.push(*origin);
            }
            Note::Collected { from, .. } => self.set_read_quorum(client, from.clone()),
            Note::Answered { op: Op::Read(_), stored, .. } => self.finish_read(client, *stored, context),
            Note::Answered { op, stored: Some(stored), by, .. } => {
                let quorum: Set<NodeId> =
                    by.iter().copied().filter(|&server| config.counts_for_quorum(server)).collect();
                self.log(client).quorum.clone_from(&quorum);

                // A write that began after the last one was acknowledged replaces it, even with a lower version from a
                // skewed clock or a small quorum. Versions decide only between concurrent writes.
                let last = self.writes.get(&op.key()).map(|last| last.stored.version);
                if last == self.log(client).overwrites || last < Some(stored.version) {
                    self.writes.insert(op.key(), Write { stored: *stored, quorum });
                }

                if self.read_quorum.is_none() {
                    self.key = op.key();
                }
                self.finish(client, None);
            }
            Note::Failed { version, .. } => {
                self.failed_writes.push(*version);
                self.finish(client, Some(Anomaly::WriteFailed));
            }
            _ => {}
        }
    }

    fn log(&mut self, client: NodeId) -> &mut ClientLog {
        self.clients.entry(client).or_default()
    }

    /// Records the servers that a client relies on, if it is reading.
    fn set_read_quorum(&mut self, client: NodeId, quorum: Set<NodeId>) {
        let Some(read) = &mut self.log(client).reading else { return };
        read.quorum.clone_from(&quorum);
        self.key = read.key;
        self.read_quorum = Some((client, quorum));
    }

    /// Updates the number of stale reads after an operation has ended, and returns whether it has grown.
    fn counts_new_stale_read(&mut self, context: LabContext<'_, QuorumLab>) -> bool {
        let stale_count = context.oracle.metrics().stale_reads;
        let has_grown = stale_count > self.stale_reads.get();
        self.stale_reads.set(context.world.time_us(), stale_count);
        has_grown
    }

    fn finish_read(&mut self, client: NodeId, stored: Option<Versioned>, context: LabContext<'_, QuorumLab>) {
        let Some(read) = self.log(client).reading.take() else { return };
        let is_stale = self.counts_new_stale_read(context);
        // A tombstone that has expired reads as nothing.
        let went_back = stored < read.last_read
            && (stored.is_some()
                || self.initial.tombstone_ttl_us == 0
                || read.last_read.is_some_and(|it| it.value.is_some()));

        self.log(client).quorum.clone_from(&read.quorum);
        if let Some(stored) = stored {
            let newest = self.returned.entry(read.key).or_insert(stored);
            *newest = stored.max(*newest);
        }

        let anomaly = if is_stale {
            self.stale_reader = Some(client);
            Some(Anomaly::Stale(read))
        } else if went_back {
            Some(Anomaly::NonMonotonic(read))
        } else if stored.is_some_and(|stored| self.failed_writes.contains(&stored.version)) {
            Some(Anomaly::ReadFailedWrite)
        } else {
            None
        };
        self.finish(client, anomaly);
    }

    fn finish(&mut self, client: NodeId, anomaly: Option<Anomaly>) {
        let log = self.log(client);
        log.outcomes.push(match anomaly {
            None => CallOutcome::Ok,
            Some(Anomaly::WriteFailed) => CallOutcome::TimedOut,
            Some(_) => CallOutcome::Failed,
        });
        log.anomaly = anomaly;
    }

    /// A stale read that the callout explains, and its client. The stage shows that read's quorums while the callout
    /// lasts.
    fn stale_read(&self) -> Option<(NodeId, &Read)> {
        self.clients.iter().find_map(|(&client, log)| match &log.anomaly {
            Some(Anomaly::Stale(read)) if read.key == self.key => Some((client, read)),
            _ => None,
        })
    }

    /// The write on display: the one that a stale read missed, or else the last acknowledged one.
    fn write(&self) -> Option<&Write> {
        self.stale_read().map_or(self.writes.get(&self.key), |(_, read)| read.last_write.as_ref())
    }

    /// The client and the quorum of the read on display.
    fn read(&self) -> Option<(NodeId, &Set<NodeId>)> {
        let latest = self.read_quorum.as_ref().map(|(client, quorum)| (*client, quorum));
        self.stale_read().map(|(client, read)| (client, &read.quorum)).or(latest)
    }

    /// The write and the read whose quorums are drawn. A quorum is left out while a cut separates it from its client,
    /// or while that client has no quorum.
    fn drawn_quorums(&self, world: &World<Node>) -> DrawnQuorums<'_> {
        let is_intact = |client: NodeId, quorum: &Set<NodeId>| {
            let is_connected = |&server: &NodeId| world.link_up(client, server) && world.link_up(server, client);
            quorum.iter().all(is_connected) && !lacks_quorum(world, client)
        };
        DrawnQuorums {
            write: self.write().filter(|write| is_intact(write.stored.version.writer.client, &write.quorum)),
            read: self.read().filter(|(client, quorum)| is_intact(*client, quorum)),
        }
    }

    /// Formats a version: `#3`, or a time in seconds if versions come from wall clocks.
    fn version_text(&self, version: Version) -> String {
        let number = version.number();
        if self.initial.bugs.wall_clock_versions || self.initial.tombstone_ttl_us > 0 {
            format!("@{}", signed(number, |us| format!("{}.{:02}", us / 1_000_000 % 1_000, us / 10_000 % 100)))
        } else {
            format!("#{number}")
        }
    }

    /// Formats a value with its key and version, `x=5 #3`, leaving out the parts that do not fit a card.
    fn value_text(&self, key: u64, stored: Option<Versioned>, names: &Names) -> String {
        let Some(Versioned { version, value }) = stored else { return "nothing".into() };
        let name = key_name(key, names);
        let version = self.version_text(version);
        let mut text = match value {
            Some(value) => format!("{name}={} {version}", names.datum(value)),
            None => format!("{name}=del {version}"),
        };

        if is_authors(key, names) {
            return text;
        }

        if text.len() > VALUE_CHARS {
            text.replace_range(..=name.len(), "");
        }
        if text.len() > VALUE_CHARS { version } else { text }
    }

    fn groups(drawn: DrawnQuorums<'_>, config: &Config) -> Vec<Group> {
        let group = |name: &str, quorum: Option<&Set<NodeId>>, hue| {
            let members: Vec<usize> = quorum.into_iter().flatten().map(|server| server.index()).collect();
            let replicas = members.iter().filter(|&&server| server < config.n as usize).count();
            let label = match members.len() - replicas {
                0 => format!("{name} quorum: {replicas} of {}", config.n),
                _ => format!("Sloppy {} quorum", name.to_ascii_lowercase()),
            };
            Group { label, tier: SERVER_TIER, members, hue }
        };

        let write_hue = drawn.write.and_then(|write| version_hue(write.stored.version));
        vec![
            group("Write", drawn.write.map(|write| &write.quorum), write_hue),
            group("Read", drawn.read.map(|(_, quorum)| quorum), READ_HUE),
        ]
    }

    /// The links from the latest reader and writer to their quorums, and plain ones to the other `servers`.
    fn wires(drawn: DrawnQuorums<'_>, servers: &[usize]) -> Vec<Wire> {
        let read = drawn.read.map(|(client, quorum)| (client, quorum, READ_HUE));
        let write = drawn
            .write
            .map(|write| (write.stored.version.writer.client, &write.quorum, version_hue(write.stored.version)));

        let mut wires: Vec<Wire> = Vec::new();
        let mut add = |client: NodeId, server: usize, hue| {
            let wire = Wire { hue, ..Wire::new(client.index(), server) };
            if !wires.iter().any(|known| (known.from, known.to) == (wire.from, wire.to)) {
                wires.push(wire);
            }
        };
        let quorums = || read.into_iter().chain(write);
        for (client, quorum, hue) in quorums() {
            for server in quorum {
                add(client, server.index(), hue);
            }
        }
        for (client, ..) in quorums() {
            for &server in servers {
                add(client, server, None);
            }
        }
        wires
    }

    fn headlines(&self, drawn: DrawnQuorums<'_>, now_us: u64) -> Vec<Headline> {
        let shared = drawn.shared_servers().map(Iterator::count);
        let overlap = self
            .overlap
            .headline("Replicas in both quorums", now_us)
            .showing(shared.map_or_else(|| "–".to_owned(), |count| count.to_string()))
            .warn_if(shared == Some(0));
        vec![overlap, self.stale_headline(now_us)]
    }

    fn stale_headline(&self, now_us: u64) -> Headline {
        self.stale_reads.headline("Stale reads so far", now_us).warn_above(0)
    }

    /// Whether answers are on their way to a read that is about to go wrong.
    fn is_key_moment(&self, world: &World<Node>) -> bool {
        // One anomaly in slow motion is enough.
        if self
            .clients
            .values()
            .any(|log| log.anomaly.as_ref().is_some_and(|anomaly| !matches!(anomaly, Anomaly::WriteFailed)))
        {
            return false;
        }

        self.clients.iter().any(|(&id, log)| {
            let Some(read) = &log.reading else { return false };
            let Some(client) = world.node(id).and_then(Node::client) else { return false };
            let expected = read.last_write.as_ref().map(|write| write.stored).max(read.last_read);

            // Listing the messages in flight is costly, and an answer that has arrived may already settle the matter.
            if self.failed_writes.is_empty() && client.answers().values().copied().max().flatten() >= expected {
                return false;
            }

            let mut answers: Vec<(u64, Option<Versioned>)> = Vec::new();
            for flight in world.flights().iter().filter(|flight| !flight.held()) {
                if let Msg::Answer { origin, stored } = *flight.msg
                    && client.requests.waits_for(origin)
                {
                    answers.push((flight.due_us, stored));
                }
            }

            // The first answers to arrive will complete the quorum.
            let missing = world.config().for_client(id).read_quorum().saturating_sub(client.answers().len());
            if missing == 0 || answers.len() < missing {
                return false;
            }
            answers.sort_by_key(|&(due_us, _)| due_us);
            let arriving = answers[..missing].iter().map(|&(_, stored)| stored);
            let result = arriving.chain(client.answers().values().copied()).max().flatten();

            result < expected || result.is_some_and(|stored| self.failed_writes.contains(&stored.version))
        })
    }
}

impl SceneModel<QuorumLab> for QuorumScene {
    fn observe(&mut self, record: &Record<Node>, context: LabContext<'_, QuorumLab>) {
        match record.event {
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => _ = self.clients.remove(&node),
            Event::Command(Command::Set { .. }) => self.stale_reader = None,
            _ => {}
        }
        self.follow_command(record, context.world);
        self.repairs.observe(record);

        for (node, note) in record.noted() {
            self.on_note(node, note, context);
            self.follow_note(node, note, record, context.world);

            let latest = DrawnQuorums { write: self.write(), read: self.read() };
            let shared = latest.shared_servers().map_or(0, Iterator::count);
            self.overlap.set(record.time_us, shared as u64);
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        let config = &self.initial;
        let Some(number) = node.0.checked_sub(config.servers()) else {
            return Identity::new(if node.0 < config.n { "Replica" } else { "Spare" }, NodeKind::Database);
        };

        let letter = |number: u32| char::from(b'A' + number as u8);
        let name = match config.workload {
            _ if number >= config.clients => "Client".to_owned(),
            WorkloadMix::Turns if config.spread && number == 0 => "Writer".to_owned(),
            WorkloadMix::Turns if config.spread && config.clients == 2 => "Reader".to_owned(),
            WorkloadMix::Turns if config.spread => format!("Reader {}", letter(number - 1)),
            _ => format!("Client {}", letter(number)),
        };
        Identity::new(name, NodeKind::Client)
    }

    fn scene(&self, LabContext { world, ledger, names, .. }: LabContext<'_, QuorumLab>) -> Scene {
        let drawn = self.drawn_quorums(world);
        let is_local = world.config().local_quorum;
        let mut headlines = self.headlines(drawn, world.time_us());
        if !world.topology().is_empty() {
            headlines[0] = ledger.latency_headline(world.time_us());
        }
        let cards: Vec<Card> = world.node_ids().map(|node| self.card(world, node, names)).collect();
        let servers: Vec<usize> = cards.iter().filter(|card| card.tier == SERVER_TIER).map(|card| card.node).collect();
        Scene {
            flow: Flow::Down,
            cards,
            wires: Self::wires(drawn, &servers),
            groups: Self::groups(drawn, world.config()),
            quorum: (!is_local).then(|| write_quorum(world.config())),
            headlines,
            controls: if is_local { Vec::new() } else { quorum_sliders(world.config()) },
            key_moment: self.is_key_moment(world),
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, QuorumLab>) -> Option<Finding> {
        self.choose_callout(world, names)
    }

    fn states(&self, node: NodeId, _: LabContext<'_, QuorumLab>) -> States {
        self.repairs.states(node)
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        let into_first_row = |text: String| MessageLabel::new(text).lands(Slot::Row(0));
        Some(match *msg {
            Msg::Read { origin, .. } if self.write_origins.contains(&origin) => MessageLabel::new("version?"),
            Msg::Read { key, .. } => MessageLabel::new(format!("read {}", key_name(key, names))),
            Msg::Answer { origin, stored } if self.write_origins.contains(&origin) => {
                MessageLabel::new(stored.map_or_else(|| "none".to_owned(), |stored| self.version_text(stored.version)))
            }
            Msg::Answer { origin, stored } => {
                // An answer that arrives after its read has finished changes nothing.
                let Some(key) = self.clients.get(&origin.client).and_then(|client| Some(client.reading.as_ref()?.key))
                else {
                    let version = stored.map_or_else(|| "none".to_owned(), |stored| self.version_text(stored.version));
                    return Some(MessageLabel::routine(version));
                };
                MessageLabel::new(self.value_text(key, stored, names)).leaves(Slot::Row(0))
            }
            Msg::Store { reason, key, stored, .. } => match reason {
                StoreReason::Write => into_first_row(self.value_text(key, Some(stored), names)).leaves(Slot::Row(0)),
                StoreReason::WriteBack => into_first_row(format!("write back {}", self.version_text(stored.version))),
                StoreReason::Handoff => into_first_row(format!("handoff {}", self.version_text(stored.version))),
                StoreReason::ReadRepair | StoreReason::AntiEntropy => {
                    into_first_row(format!("repair {}", self.version_text(stored.version)))
                }
            },
            Msg::Hint { stored, .. } => into_first_row(format!("hint {}", self.version_text(stored.version))),
            Msg::Ack { .. } => MessageLabel::new("ack"),
            Msg::Copy(_) => into_first_row("full copy".into()).leaves(Slot::Row(0)),
            Msg::Keys { ref keys, .. } if !keys.is_empty() => into_first_row("anti-entropy".into()),
            Msg::Keys { .. } | Msg::Compare(_) | Msg::Restore | Msg::Ping { .. } | Msg::Pong { .. } => return None,
            Msg::Put { .. } | Msg::Siblings { .. } | Msg::Push(_) => return None,
        })
    }

    /// A client that generates only reads has a button for one more.
    fn actions(&self, selected: Selected, context: LabContext<'_, QuorumLab>) -> Vec<SelectionAction> {
        let config = &self.initial;
        let replicas = u64::from(context.world.config().n);
        match selected {
            Selected::Cluster if replicas < Config::N.bounds.1 => {
                vec![SelectionAction { label: "Add a replica", commands: vec![cmd::set(Config::N, replicas + 1)] }]
            }
            Selected::Node(node) if workload::makes_load(node, config) && !workload::generates_writes(node, config) => {
                vec![SelectionAction { label: "Read", commands: vec![cmd::request(node, Op::Read(self.key))] }]
            }
            _ => Vec::new(),
        }
    }

    fn answers(&self) -> Option<&dyn Answers<QuorumLab>> {
        Some(self)
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, QuorumLab>) -> Option<Values> {
        crate::quorum::scenario::stored(context.world.node(node)?)
    }

    fn access(&self, record: &Record<Node>, _: LabContext<'_, QuorumLab>) -> Option<Access> {
        crate::quorum::scenario::access(record)
    }
}

impl Answers<QuorumLab> for QuorumScene {
    fn findings(&self, context: LabContext<'_, QuorumLab>) -> Vec<Finding> {
        Situation::new(self, context.world, context.names).map(|situation| situation.findings()).unwrap_or_default()
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: LabContext<'_, QuorumLab>) -> Option<String> {
        name_request(made, context.names)
    }

    fn explain_move(
        &self,
        made: UserMove<'_, Op>,
        effect: Effect,
        context: LabContext<'_, QuorumLab>,
    ) -> Option<Explanation> {
        Situation::new(self, context.world, context.names)?.explain_move(made, effect)
    }

    fn explain_node(&self, node: NodeId, context: LabContext<'_, QuorumLab>) -> Option<Explanation> {
        Situation::new(self, context.world, context.names)?.explain_node(node)
    }
}

/// The servers that a write needs, for the labels of a partition.
fn write_quorum(config: &Config) -> lab::prelude::Quorum {
    // A write first reads the version from R servers, unless it takes the version from a clock.
    let queried = if config.bugs.wall_clock_versions { 0 } else { config.read_quorum() };
    lab::prelude::Quorum {
        voters: (0..config.servers())
            .map(NodeId)
            .filter(|&server| config.counts_for_quorum(server))
            .map(NodeId::index)
            .collect(),
        needed: config.write_quorum().max(queried),
        with: "Enough replicas for a write",
        without: "Too few replicas for a write",
        is_gathered_by_client: true,
    }
}

fn quorum_sliders(config: &Config) -> Vec<Control> {
    let sizes = (1, u64::from(config.n));
    vec![Control::slider("w", "Write quorum W", sizes, 1), Control::slider("r", "Read quorum R", sizes, 1)]
}

/// A server's newest value of a key, including hints. While the server is down, the value is read from its disk.
fn stored_at(world: &World<Node>, server: NodeId, key: u64) -> Option<Versioned> {
    if let Some(replica) = world.node(server).and_then(Node::replica) {
        return replica.newest(key);
    }
    let disk = world.disk(server);
    let hints = cell!(disk, DiskCell::Hints).into_iter().flatten().filter(|((_, hinted), _)| *hinted == key);
    hints.map(|(_, stored)| stored).chain(cell!(disk, DiskCell::Table).and_then(|table| table.get(&key))).max().copied()
}

/// Whether a client's current operation has timed out at least once.
fn has_timed_out(world: &World<Node>, client: NodeId) -> bool {
    let job = match world.node(client) {
        Some(Node::Client(client)) => client.requests.current.as_ref(),
        Some(Node::DynamoClient(client)) => client.requests.current.as_ref(),
        _ => None,
    };
    job.is_some_and(|job| job.attempts > 1)
}

/// The servers that can answer a client now and count toward its quorum.
fn reachable(world: &World<Node>, client: NodeId) -> impl Iterator<Item = NodeId> {
    let config = world.config().for_client(client);
    (0..config.servers()).map(NodeId).filter(move |&server| {
        let is_running = world.is_up(server) && !world.is_paused(server);
        config.counts_for_quorum(server) && is_running && world.link_up(client, server) && world.link_up(server, client)
    })
}
