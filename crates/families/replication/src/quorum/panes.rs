//! The panes: each server's data, and the clients' history.

use check::operations::End;
use check::transcript::Datum;
use lab::prelude::*;
use view::pane::{Block, Cell, Fact, Facts, Grid, Group, Item, Line, Pattern, Sign};

use super::lab::QuorumLab;
use super::oracle::QuorumMetrics;
use super::replica::Replica;
use super::scene::version_hue;
use super::words::{key_name, values};
use super::{Config, KEYS_MAX, Node, Op, Stored, Table, siblings_on_disk, tree};

/// Keys by replica.
pub(super) const REPLICAS: PaneInfo = PaneInfo { id: "replicas", title: "Replicas", heading: "What each server has" };

/// The newest of each key that any replica has.
fn newest(world: &World<Node>) -> Table {
    let mut newest = Table::new();
    let replicas = world.config().replicas().filter_map(|id| world.node(id)?.replica());
    for (key, stored) in replicas.flat_map(|replica| replica.table.iter()) {
        let known = newest.entry(*key).or_insert(*stored);
        *known = (*stored).max(*known);
    }
    newest
}

/// The pane [`REPLICAS`].
pub(super) fn replicas(look: LabContext<'_, QuorumLab>) -> Pane {
    let (world, config) = (look.world, look.world.config());
    if config.dynamo {
        return siblings(look);
    }
    let newest = newest(world);
    let keys: Vec<u64> = (1..=KEYS_MAX).filter(|key| *key <= config.keys.min(8) || newest.contains_key(key)).collect();
    let row = |id: NodeId| {
        let head = Item::node(look.names.of(id));
        let Some(replica) = world.node(id).and_then(Node::replica) else {
            return Line { head: head.pattern(Pattern::Down), cells: Vec::new() };
        };
        let mut cells: Vec<Cell> = keys.iter().map(|key| cell(replica, *key, &newest, look.names)).collect();
        if id.0 < config.n {
            cells.push(Cell::new(root(&replica.table, &newest)));
        }
        Line { head, cells }
    };
    let sample = |text: &str| Item::new(text);
    let grid = Grid {
        caption: "Values by key, and the root of each Merkle tree".into(),
        corner: "Server".into(),
        columns: keys.iter().map(|key| key_name(*key)).chain(["tree".to_owned()]).collect(),
        rows: (0..config.servers()).map(NodeId).map(row).collect(),
        legend: vec![
            Cell::new(sample("out of date").pattern(Pattern::Tentative)),
            Cell::new(sample("a hint, kept for a replica").pattern(Pattern::Faint)).sign(Sign::Below, true),
        ],
    };
    Pane::of([Block::Grid(grid), Block::Facts(quorums(config, &look.oracle.metrics()))])
}

/// The pane [`REPLICAS`] in Dynamo mode.
fn siblings(LabContext { world, names, .. }: LabContext<'_, QuorumLab>) -> Pane {
    let config = world.config();
    let is_stored = |key: u64| config.replicas().any(|id| !siblings_on_disk(world, id, key).is_empty());
    let keys: Vec<u64> = (1..=KEYS_MAX).filter(|&key| key == 1 || is_stored(key)).collect();
    let row = |id: NodeId| Line {
        head: Item::node(names.of(id)).pattern(if world.is_up(id) { Pattern::Plain } else { Pattern::Down }),
        cells: keys.iter().map(|&key| Cell::new(Item::new(values(siblings_on_disk(world, id, key))))).collect(),
    };
    Pane::of([Block::Grid(Grid {
        caption: "The siblings of each key on disk".into(),
        corner: "Server".into(),
        columns: keys.iter().map(|&key| key_name(key)).collect(),
        rows: config.replicas().map(row).collect(),
        legend: Vec::new(),
    })])
}

/// What a server has of a key.
fn cell(server: &Replica, key: u64, newest: &Table, names: &Names) -> Cell {
    let hinted = server.hints.iter().filter(|((_, hinted), _)| *hinted == key);
    let whose: Vec<NodeId> = hinted.clone().map(|((replica, _), _)| *replica).collect();
    let hint = hinted.map(|(_, stored)| *stored).max();
    let Some(stored) = server.table.get(&key).copied().or(hint) else { return Cell::new(Item::default()) };
    let Stored { version, value } = stored;
    let said = value.map_or_else(|| "deleted".to_owned(), |value| value.to_string());
    let (counter, writer) = (version.counter, names.of(version.writer.client));
    let (pattern, how) = match newest.get(&key) {
        _ if hint.is_some() => (Pattern::Faint, format!(", kept for {}", names.list(&whose))),
        Some(newest) if newest.version > version => (Pattern::Tentative, ", out of date".to_owned()),
        _ => (Pattern::Plain, String::new()),
    };
    let item = Item::new(value.map_or_else(|| "del".to_owned(), |value| value.to_string()));
    let full = format!("{} {said}, version {counter} of {writer}{how}", key_name(key));
    Cell::new(item.hue(version_hue(version)).pattern(pattern).full(full)).sign(Sign::Below, hint.is_some())
}

/// The root of a replica’s tree, and in how many buckets it lacks something.
fn root(table: &Table, newest: &Table) -> Item {
    let hash = tree::hash(table, tree::ROOT);
    let buckets = tree::BUCKETS..2 * tree::BUCKETS;
    let behind = buckets.filter(|bucket| tree::hash(table, *bucket) != tree::hash(newest, *bucket)).count();
    let pattern = if behind > 0 { Pattern::Tentative } else { Pattern::Plain };
    let how =
        if behind > 0 { format!("out of date in {behind} of {} buckets", tree::BUCKETS) } else { "up to date".into() };
    let short = format!("{:03x}", hash >> 52);
    let full = format!("Root hash {short}, {how}");
    Item::new(short).pattern(pattern).full(full)
}

/// How many reads are fresh, and how many would be if nothing spread.
fn quorums(config: &Config, metrics: &QuorumMetrics) -> Facts {
    let (n, r, w) = (config.n.into(), config.read_quorum() as u64, config.write_quorum() as u64);
    let overlap =
        if config.sloppy { "a sloppy quorum may not overlap" } else { "read and write quorums always overlap" };
    let (sum, always) = if r + w > n { (">", overlap) } else { ("≤", "a read may miss a write") };
    let percent = |ppm: u64| format!("{}.{} %", ppm / 10_000, ppm / 1_000 % 10);
    let (reads, fresh) = (metrics.reads, metrics.fresh_reads);
    let measured = (fresh * 1_000_000).checked_div(reads).map_or_else(|| "none yet".to_owned(), percent);
    let fact = |name: &str, value: String| Fact::new(name, Item::new(value));
    let facts = vec![
        fact("Quorums", format!("{r} + {w} {sum} {n}: {always}")),
        fact("Fresh reads", format!("{measured} of {reads}")),
        fact("Expected if writes stop at W", percent(fresh_ppm(n, r, w))),
    ];
    Facts { groups: vec![Group { title: String::new(), facts }] }
}

/// The share of reads that find the newest write where that is on W replicas only, in parts per million:
/// 1 − C(N−W, R) / C(N, R) (Bailis et al., "Probabilistically Bounded Staleness", VLDB 2012, §3.1).
pub(super) fn fresh_ppm(n: u64, r: u64, w: u64) -> u64 {
    let ways = |of: u64| (0..r).map(|place| of.saturating_sub(place)).product::<u64>();
    1_000_000 - ways(n - w) * 1_000_000 / ways(n).max(1)
}

/// What clients were told.
pub(super) fn transcript(look: LabContext<'_, QuorumLab>) -> Transcript {
    let versions = &look.oracle.versions;
    let rank =
        |version: &Option<_>| versions.values().filter(|other| other.is_some() && *other <= version).count() as u64;
    Transcript::of(&look.oracle.clients, look.names, |operation| {
        let (read, version) = match operation.end {
            End::Answered { at, ret, .. } => (ret.and_then(|found| found.value), versions.get(&at.step).map(rank)),
            _ => (None, None),
        };
        let value = if let Op::Write(_, value) = operation.op { Some(value) } else { read };
        Datum { key: operation.op.key(), value, version }
    })
}
