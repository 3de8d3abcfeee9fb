//! The panes: each server's data, and the clients' history.

use check::operations::End;
use check::transcript::Datum;
use lab::prelude::*;
use view::pane::{Block, Cell, Fact, Facts, Grid, Group, Item, Line, Pattern, Sign};

use super::lab::QuorumLab;
use super::oracle::{QuorumMetrics, siblings_on_disk};
use super::replica::Replica;
use super::scene::version_hue;
use super::words::{key_name, values};
use super::{Config, KEYS_MAX, Node, Op, Table, Versioned, merkle};

/// A grid of each server's values, by key.
pub(super) const REPLICAS: PaneInfo = PaneInfo { id: "replicas", title: "Replicas", heading: "What each server has" };

/// Returns the newest value of each key on any running replica.
fn newest(world: &World<Node>) -> Table {
    let mut newest = Table::new();
    let replicas = world.config().replicas().filter_map(|id| world.node(id)?.replica());
    for (key, stored) in replicas.flat_map(|replica| replica.table.iter()) {
        let known = newest.entry(*key).or_insert(*stored);
        *known = (*stored).max(*known);
    }
    newest
}

/// Builds the pane [`REPLICAS`].
pub(super) fn replicas(context: LabContext<'_, QuorumLab>) -> Pane {
    let world = context.world;
    let config = context.world.config();
    if config.dynamo {
        return siblings(context);
    }

    let newest = newest(world);
    let keys: Vec<u64> = (1..=KEYS_MAX).filter(|key| *key <= config.keys.min(8) || newest.contains_key(key)).collect();
    let row = |id: NodeId| {
        let head = context.names.item(id);
        let Some(replica) = world.node(id).and_then(Node::replica) else {
            return Line { head: head.pattern(Pattern::Down), cells: Vec::new() };
        };
        let mut cells: Vec<Cell> = keys.iter().map(|key| cell(replica, *key, &newest, context.names)).collect();
        if id.0 < config.n {
            cells.push(Cell::new(root_hash(&replica.table, &newest)));
        }
        Line { head, cells }
    };

    let sample = |text: &str| Item::new(text);
    let grid = Grid {
        caption: "Values by key, and the root of each Merkle tree".into(),
        corner: "Server".into(),
        columns: keys.iter().map(|key| key_name(*key, context.names)).chain(["tree".to_owned()]).collect(),
        rows: (0..config.servers()).map(NodeId).map(row).collect(),
        legend: vec![
            Cell::new(sample("out of date").pattern(Pattern::Tentative)),
            Cell::new(sample("a hint, kept for a replica").pattern(Pattern::Faint)).sign(Sign::Below, true),
        ],
    };
    Pane::of([Block::Grid(grid), Block::Facts(quorum_facts(config, &context.oracle.metrics()))])
}

/// Builds the pane [`REPLICAS`] in Dynamo mode.
fn siblings(LabContext { world, names, .. }: LabContext<'_, QuorumLab>) -> Pane {
    let config = world.config();
    let is_stored = |key: u64| config.replicas().any(|id| !siblings_on_disk(world, id, key).is_empty());
    let keys: Vec<u64> = (1..=KEYS_MAX).filter(|&key| key == 1 || is_stored(key)).collect();
    let row = |id: NodeId| Line {
        head: names.item(id).pattern(if world.is_up(id) { Pattern::Plain } else { Pattern::Down }),
        cells: keys.iter().map(|&key| Cell::new(Item::new(values(siblings_on_disk(world, id, key), names)))).collect(),
    };

    Pane::of([Block::Grid(Grid {
        caption: "The siblings of each key on disk".into(),
        corner: "Server".into(),
        columns: keys.iter().map(|&key| key_name(key, names)).collect(),
        rows: config.replicas().map(row).collect(),
        legend: Vec::new(),
    })])
}

/// Builds the cell for a server's value of a key, or its hint.
fn cell(server: &Replica, key: u64, newest: &Table, names: &Names) -> Cell {
    let hinted = server.hints.iter().filter(|((_, hinted), _)| *hinted == key);
    let hinted_replicas: Vec<NodeId> = hinted.clone().map(|((replica, _), _)| *replica).collect();
    let hint = hinted.map(|(_, stored)| *stored).max();
    let Some(stored) = server.table.get(&key).copied().or(hint) else { return Cell::new(Item::default()) };

    let Versioned { version, value } = stored;
    let value_text = value.map_or_else(|| "deleted".to_owned(), |value| names.datum(value));
    let number = version.number();
    let writer = names.of(version.writer.client);

    let (pattern, remark) = match newest.get(&key) {
        _ if hint.is_some() => (Pattern::Faint, format!(", kept for {}", names.list(&hinted_replicas))),
        Some(newest) if newest.version > version => (Pattern::Tentative, ", out of date".to_owned()),
        _ => (Pattern::Plain, String::new()),
    };

    let item = Item::new(value.map_or_else(|| "del".to_owned(), |value| names.datum(value)));
    let full = format!("{} {value_text}, version {number} of {writer}{remark}", key_name(key, names));
    Cell::new(item.hue(version_hue(version)).pattern(pattern).full(full)).sign(Sign::Below, hint.is_some())
}

/// Shows the root hash of a replica's Merkle tree, and the number of buckets that are out of date.
fn root_hash(table: &Table, newest: &Table) -> Item {
    let hash = merkle::hash(table, merkle::ROOT);
    let buckets = merkle::BUCKETS..2 * merkle::BUCKETS;
    let stale_buckets = buckets.filter(|bucket| merkle::hash(table, *bucket) != merkle::hash(newest, *bucket)).count();
    let pattern = if stale_buckets > 0 { Pattern::Tentative } else { Pattern::Plain };
    let remark = if stale_buckets > 0 {
        format!("out of date in {stale_buckets} of {} buckets", merkle::BUCKETS)
    } else {
        "up to date".into()
    };

    let short = format!("{:03x}", hash >> 52);
    let full = format!("Root hash {short}, {remark}");
    Item::new(short).pattern(pattern).full(full)
}

/// Compares the measured share of fresh reads with the share expected if writes stopped at W replicas.
fn quorum_facts(config: &Config, metrics: &QuorumMetrics) -> Facts {
    let n = config.n.into();
    let r = config.read_quorum() as u64;
    let w = config.write_quorum() as u64;
    let overlap =
        if config.sloppy { "a sloppy quorum may not overlap" } else { "read and write quorums always overlap" };
    let (relation, consequence) = if r + w > n { (">", overlap) } else { ("≤", "a read may miss a write") };

    let percent = |ppm: u64| format!("{}.{} %", ppm / 10_000, ppm / 1_000 % 10);
    let reads = metrics.reads;
    let fresh = metrics.fresh_reads;
    let measured = (fresh * 1_000_000).checked_div(reads).map_or_else(|| "none yet".to_owned(), percent);

    let fact = |name: &str, value: String| Fact::new(name, Item::new(value));
    let facts = vec![
        fact("Quorums", format!("{r} + {w} {relation} {n}: {consequence}")),
        fact("Fresh reads", format!("{measured} of {reads}")),
        fact("Expected if writes stop at W", percent(fresh_ppm(n, r, w))),
    ];
    Facts { groups: vec![Group { title: String::new(), facts }] }
}

/// The share of reads that find the newest write if only W replicas have it, in parts per million. The formula is 1 −
/// C(N−W, R) / C(N, R) (Bailis et al., "Probabilistically Bounded Staleness", VLDB 2012, §3.1).
pub(super) fn fresh_ppm(n: u64, r: u64, w: u64) -> u64 {
    let permutations = |count: u64| (0..r).map(|drawn| count.saturating_sub(drawn)).product::<u64>();
    1_000_000 - permutations(n - w) * 1_000_000 / permutations(n).max(1)
}

/// The clients' operations and results, for the history pane.
pub(super) fn transcript(context: LabContext<'_, QuorumLab>) -> Transcript {
    let versions = &context.oracle.versions;
    let rank =
        |version: &Option<_>| versions.values().filter(|other| other.is_some() && *other <= version).count() as u64;
    Transcript::worded(&context.oracle.clients, context.names, &|text| context.names.fill(text), |operation| {
        let (read, version) = match operation.end {
            End::Answered { at, ret, .. } => (ret.and_then(|found| found.value), versions.get(&at.step).map(rank)),
            _ => (None, None),
        };
        let value = if let Op::Write(_, value) = operation.op { Some(value) } else { read };
        Datum { key: operation.op.key(), value, version }
    })
}
