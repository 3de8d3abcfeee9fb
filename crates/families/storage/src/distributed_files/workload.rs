//! The client's input, its background writes, and the bulk load of the file that a run starts with.

use sim::random::{Domain, Stream};
use sim::{Disk, Fx, Map, NodeId, cell};

use super::client::split;
use super::placement::place;
use super::{CHOICES, Cell, Chunk, Config, Msg, Node, NodeSet, Note, Timer};

/// The payload of a TCP segment on Ethernet.
const PACKET_BYTES: u64 = 1_460;

/// The reason for refusing a stored file that exceeds the cluster's capacity.
pub(super) const FILE_TOO_LARGE: &str = "the stored file needs more than 10,000 chunks";

/// A file that arrives over a socket: a read never goes past the end of a packet.
pub(super) struct Input {
    pub position: u64,
    len: u64,
}

impl Input {
    pub const fn new(len: u64) -> Self {
        Self { position: 0, len }
    }

    pub const fn is_done(&self) -> bool {
        self.position == self.len
    }

    /// Reads at most `wanted` bytes, and returns their number.
    pub fn read(&mut self, wanted: u64) -> u64 {
        let count = wanted.min(PACKET_BYTES - self.position % PACKET_BYTES).min(self.len - self.position);
        self.position += count;
        count
    }
}

/// Returns the size of a file that is written in the background.
pub(super) const fn file_bytes(config: &Config) -> u64 {
    2 * config.chunk_bytes
}

pub(super) fn schedule_write(fx: &mut Fx<'_, Node>) {
    if fx.config().write_interval_us > 0 {
        fx.set_timer(Timer::Load, fx.config().write_interval_us);
    }
}

/// Loads the stored file with one message per data node, and the same splitting and placement as any write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Import {
    pub chunks: u32,
    pub bytes: u64,
    seed: u64,
    unconfirmed: NodeSet,
}

impl Import {
    pub fn start(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let config = fx.config();
        let seed = cell!(disk, Cell::ImageSeed).copied().unwrap_or_else(|| fx.draw(CHOICES, 0, u32::MAX.into()));
        fx.save(Cell::ImageSeed(seed));
        let file = split(1, config.file_bytes, config).unwrap_or_else(|| {
            fx.note(Note::Refused(FILE_TOO_LARGE));
            Vec::new()
        });
        let bytes = file.last().map_or(0, |last| last.offset + last.len);
        fx.set_timer(Timer::SeedSaved, 0);
        Self { chunks: file.len() as u32, bytes, seed, unconfirmed: config.all_data_nodes() }
    }

    /// Sends the shares that are not confirmed yet.
    pub fn send(&self, fx: &mut Fx<'_, Node>) {
        if self.unconfirmed.is_empty() {
            return;
        }
        let (config, mut random) = (fx.config(), Stream::new(self.seed, Domain::Workload, 0));
        let mut shares: Map<NodeId, Vec<Chunk>> = Map::new();
        for chunk in split(1, self.bytes, config).unwrap_or_default() {
            for node in place(config.all_data_nodes(), &mut random, config).unwrap_or_default() {
                shares.entry(node).or_default().push(chunk);
            }
        }
        for node in self.unconfirmed.iter() {
            fx.send(node, Msg::Import(shares.remove(&node).unwrap_or_default().into(), self.chunks));
        }
        fx.set_timer(Timer::Import, config.timeout_us);
    }

    pub fn is_confirmed(&self) -> bool {
        self.unconfirmed.is_empty()
    }

    /// Records a confirmation. After the last one, returns the offset of the file's last byte, to verify it.
    pub fn on_imported(&mut self, node: NodeId) -> Option<u64> {
        let was_waiting = self.unconfirmed.contains(node);
        self.unconfirmed = self.unconfirmed.without(node);
        if was_waiting && self.unconfirmed.is_empty() { self.bytes.checked_sub(1) } else { None }
    }
}
