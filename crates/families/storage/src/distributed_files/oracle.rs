//! Checks the replicas on the data nodes' disks against the acknowledgments that the client got.

mod census;

use check::works::Backlogs;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, DiskMode, Event, Metrics, NodeId, Observer, Record, World};

use super::placement::{rack_number, spans_racks};
use super::{ChunkId, Config, Msg, NAME_NODES, Node, NodeSet, Note, STANDBY};
pub(super) use census::Census;

pub(super) const DURABILITY: Property =
    Property::always("durability", "Durability", "An acknowledged chunk survives fewer failures than it has replicas");
pub(super) const RACK_DIVERSITY: Property =
    Property::always("rack-diversity", "Rack Diversity", "Every chunk is on at least two racks");
pub(super) const READ_EQUALS_WRITTEN: Property =
    Property::always("read-equals-written", "Read Equals Written", "A read returns the bytes written at its offset");
pub(super) const RE_REPLICATED: Property =
    Property::eventually("re-replicated", "Re-replication", "Missing replicas are replaced");
pub(super) const STANDBY_TAKES_OVER: Property =
    Property::sometimes("standby-takes-over", "Failover", "The standby takes over from the name node");

const PROPERTIES: [Property; 5] = [DURABILITY, RACK_DIVERSITY, READ_EQUALS_WRITTEN, RE_REPLICATED, STANDBY_TAKES_OVER];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct FileMetrics {
    pub chunks: u64,
    pub replicas_stored: u64,
    pub copysets: u64,
    pub under_replicated: u64,
    pub chunks_lost: u64,
    pub re_replicated: u64,
    /// The duration of the latest repair, from its first order to its last copy.
    pub repair_ms: u64,
    pub repair_nodes: u64,
    pub rebalanced: u64,
    pub files_written: u64,
    pub reads: u64,
    pub failed: u64,
    pub pending: u64,
}

#[derive(Clone, Debug)]
pub(super) struct FileOracle {
    board: Board,
    /// The settings that the run started with.
    config: Config,
    pub census: Census,
    /// The metrics that count events. The others come from the census.
    pub counts: FileMetrics,
    /// The data nodes that have confirmed their share of the stored file.
    imported: NodeSet,
    file_chunks: u32,
    /// Whether some of them are still missing after the timeout.
    is_import_overdue: bool,
    backlogs: Backlogs,
    repair_nodes: NodeSet,
    repair_start_us: u64,
    /// The time of the latest order in the repair that is under way.
    last_order_us: Option<u64>,
    last_crash_step: Option<u64>,
    /// The longest time that repairs may stand still, or the reason why none are due.
    patience_us: Result<u64, &'static str>,
}

impl Observer<Node> for FileOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        let has_caught_up = self.backlogs.observe(record, world);
        if has_caught_up {
            self.patience_us = self.patience_us(world);
        }
        let was_overdue = self.is_import_overdue;
        self.is_import_overdue = at.time_us >= self.config.timeout_us && self.imported != self.config.all_data_nodes();
        if self.update_census(record, world) || has_caught_up || self.is_import_overdue != was_overdue {
            if self.is_import_overdue {
                self.census.adopt(self.file_chunks, at.step);
            }
            self.census.recount(&self.config);
            self.check_replicas(at);
            self.check_repair(at);
        }
        for (node, note) in record.noted() {
            self.on_note(at, node, *note, &record.event);
        }
        let client = world.node(self.config.client()).and_then(Node::client);
        self.counts.pending = client.map_or(0, |client| client.pending() as u64);
    }
}

impl Oracle<Node> for FileOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            RACK_DIVERSITY if !self.claims_two_racks() => "not promised with these settings".to_owned(),
            DURABILITY | RACK_DIVERSITY => format!("{} chunks checked", self.census.acknowledged),
            READ_EQUALS_WRITTEN => format!("{} reads checked", self.counts.reads),
            _ => String::new(),
        }
    }

    /// Durability is conceded only while some chunk has no live replica.
    fn suspension(&self, property: &Property) -> Option<&'static str> {
        if *property == DURABILITY && self.census.first_lost.is_none() { None } else { self.board.suspension(property) }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

impl FileOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            config: config.clone(),
            census: Census::new(config),
            counts: FileMetrics::default(),
            imported: NodeSet::EMPTY,
            file_chunks: 0,
            is_import_overdue: false,
            backlogs: Backlogs::default(),
            repair_nodes: NodeSet::EMPTY,
            repair_start_us: 0,
            last_order_us: None,
            last_crash_step: None,
            patience_us: Err("the cluster is starting"),
        }
    }

    pub fn metrics(&self) -> FileMetrics {
        let census = &self.census;
        FileMetrics {
            chunks: census.acknowledged,
            replicas_stored: census.live_replicas,
            copysets: census.copysets(&self.config),
            under_replicated: census.under_replicated,
            chunks_lost: census.lost,
            repair_nodes: self.repair_nodes.len().into(),
            ..self.counts
        }
    }

    pub fn claims_two_racks(&self) -> bool {
        census::claims_two_racks(&self.config)
    }

    /// Records acknowledgments, disk contents and faults. Returns whether anything may have changed.
    fn update_census(&mut self, record: &Record<Node>, world: &World<Node>) -> bool {
        let data_nodes = self.config.all_data_nodes();
        match &record.event {
            Event::Deliver { msg: Msg::Ack(chunk), .. } => self.census.acknowledge(*chunk, record.step),
            Event::Deliver { msg: Msg::Import(_, chunks), .. } => {
                self.file_chunks = *chunks;
                return false;
            }
            Event::Deliver { id, msg: Msg::Imported(chunks) } => {
                self.imported = self.imported.with(id.from);
                if self.imported != data_nodes {
                    return false;
                }
                (1..=*chunks).for_each(|chunk| self.census.acknowledge(chunk, record.step));
            }
            Event::Synced(node) if data_nodes.contains(*node) => {
                if self.census.scan(*node, world) {
                    // A repair is making progress, so its deadline starts over.
                    self.board.meet(&RE_REPLICATED);
                }
            }
            Event::Command(Command::Request { .. }) => return false,
            Event::Command(command) => {
                if let Command::Crash(node) | Command::RemoveNode(node) = *command
                    && data_nodes.contains(node)
                {
                    self.last_crash_step = Some(record.step);
                    self.census.scan(node, world);
                }
                self.census.live = NodeSet::of(data_nodes.iter().filter(|&node| world.is_up(node)));
                self.patience_us = self.patience_us(world);
                self.board.meet(&RE_REPLICATED);
            }
            Event::Boot(node) if *node == self.config.client() => self.patience_us = self.patience_us(world),
            _ => return false,
        }
        true
    }

    fn check_replicas(&mut self, at: At) {
        let (config, census) = (&self.config, &self.census);
        let claims_two_racks = self.claims_two_racks();
        let holders = |chunk: ChunkId, names: &Names| names.list(&census.stored(chunk).iter().collect::<Vec<_>>());
        // Only the failures of a chunk's own holders can excuse its loss, however many other nodes are down.
        let should_survive = |chunk: ChunkId| {
            let failures = census.failures(chunk);
            let is_tolerated =
                failures.len() < config.replication() || claims_two_racks && !spans_racks(failures, config);
            is_tolerated && !census.is_partial(chunk)
        };
        if let Some(first_lost) = census.first_lost {
            let chunk = census.lost_chunks().find(|&chunk| should_survive(chunk)).unwrap_or(first_lost);
            let reason = |names: &Names| {
                let text = format!("chunk {chunk} was acknowledged, but is only on {}", holders(chunk, names));
                let steps = census.ack_step(chunk).into_iter().chain(self.last_crash_step);
                Reason::new(text + ", and so has no live replica").involves(census.failures(chunk).iter()).cites(steps)
            };
            if should_survive(chunk) {
                self.board.violate_with(&DURABILITY, at, reason);
            } else if census.is_partial(chunk) {
                self.board.concede_with(&DURABILITY, at, "the stored file was never fully loaded", reason);
            } else {
                self.board.concede_with(&DURABILITY, at, "as many nodes are down as a chunk has replicas", reason);
            }
        }
        if claims_two_racks
            && let Some(chunk) = census.first_in_one_rack
            && let Some(node) = census.stored(chunk).first()
        {
            self.board.violate_with(&RACK_DIVERSITY, at, |names| {
                let rack = rack_number(node, config) + 1;
                Reason::new(format!("all replicas of chunk {chunk} are in rack {rack}, on {}", holders(chunk, names)))
                    .involves(census.stored(chunk).iter())
            });
        }
    }

    fn check_repair(&mut self, at: At) {
        let live = self.census.live;
        let has_room =
            self.census.fewest_replicas < live.len() && (!self.claims_two_racks() || spans_racks(live, &self.config));
        let repairable = self.census.under_replicated + self.census.stranded;
        match self.patience_us {
            _ if repairable + self.census.lost == 0 => self.board.meet(&RE_REPLICATED),
            _ if repairable == 0 => self.board.excuse(&RE_REPLICATED, "no replica is left to copy"),
            _ if !has_room => self.board.excuse(&RE_REPLICATED, "too few data nodes or racks are up"),
            Err(why) => self.board.excuse(&RE_REPLICATED, why),
            Ok(bound_us) => {
                let (premise, missing) = ("the survivors have been connected", "no missing replica has been replaced");
                self.board.wait_for(&RE_REPLICATED, at, bound_us, premise, missing, NAME_NODES);
            }
        }
    }

    /// Allows for a failover or the detection of a dead node, for one lost order, and for the copy itself.
    fn patience_us(&self, world: &World<Node>) -> Result<u64, &'static str> {
        let name_nodes = NodeSet::of(NAME_NODES.into_iter().filter(|&node| world.is_up(node)));
        if name_nodes.is_empty() {
            return Err("both name nodes are down");
        }
        let (servers, mut slowest_us) = (name_nodes | self.census.live, 0);
        for from in servers.iter() {
            let is_slow = matches!(world.disk_mode(from), (DiskMode::Slow | DiskMode::Full, _) | (_, Some(_)));
            if world.is_paused(from) || is_slow || self.backlogs.contains(from) {
                return Err("a node is paused, or its disk is slow or full");
            }
            for to in servers.without(from).iter() {
                let profile = world.link_profile(from, to);
                if !world.link_up(from, to)
                    || world.link_held(from, to)
                    || profile.loss_ppm > 0
                    || profile.bandwidth_bps > 0
                {
                    return Err("a link between the survivors is faulty");
                }
                slowest_us = slowest_us.max(world.longest_way_us(from, to));
            }
        }
        let delays_us = slowest_us.saturating_add(world.cluster().disk_sync_us.1).saturating_mul(8);
        Ok(delays_us.saturating_add(3 * self.config.timeout_us + 3 * self.config.copy_us))
    }

    fn on_note(&mut self, at: At, node: NodeId, note: Note, event: &Event<Node>) {
        match note {
            Note::TookOver => {
                self.board.see(&STANDBY_TAKES_OVER, at, |names| format!("{} takes over", names.of(STANDBY)));
            }
            Note::Copied(copy) if copy.is_repair => {
                self.counts.re_replicated += 1;
                self.repair_nodes = self.repair_nodes.with(copy.source).with(copy.target);
                self.counts.repair_ms = (at.time_us - self.repair_start_us) / 1_000;
            }
            Note::Ordered(copy) if copy.is_repair => self.on_repair_order(at),
            Note::Repaired => self.last_order_us = None,
            Note::Copied(_) => self.counts.rebalanced += 1,
            Note::Written(_) => self.counts.files_written += 1,
            Note::Failed(_) | Note::Refused(_) => self.counts.failed += 1,
            Note::Read { offset, found } => {
                self.counts.reads += 1;
                if let Event::Deliver { id, msg: Msg::Data(chunk) } = event
                    && found != Some(offset)
                {
                    self.board.violate_with(&READ_EQUALS_WRITTEN, at, |names| {
                        let (client, last) = (names.of(node), chunk.offset + chunk.len - 1);
                        let held = format!("chunk {}, which holds bytes {} to {last}", chunk.id, chunk.offset);
                        let text = format!("{client} looks for byte {offset} in {held}, and does not get it");
                        Reason::new(text).blames([node]).involves([id.from])
                    });
                }
            }
            _ => {}
        }
    }

    /// Starts the clock of `repair-ms`, unless a repair is under way. One whose orders have all expired has ended.
    fn on_repair_order(&mut self, at: At) {
        let idle_us = 2 * (self.config.copy_us + self.config.timeout_us);
        if self.last_order_us.replace(at.time_us).is_none_or(|last_us| last_us + idle_us < at.time_us) {
            self.repair_start_us = at.time_us;
        }
    }
}
