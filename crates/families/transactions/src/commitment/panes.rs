//! Who has voted what, who holds which lock, and what is on each disk.

use lab::definition::LabContext;
use lab::kit::hue;
use sim::NodeId;
use view::pane::{Block, Column, Id, Item, Lane, Lanes, Mark, Pane, PaneInfo, Pattern, Row, Span, Table};

use super::lab::{CommitLab, Staged};
use super::witness::{Lock, Said};
use super::{COORDINATOR, Cell, Tx, words};

/// The newest transactions: votes and decisions.
pub(crate) const TRANSACTIONS: PaneInfo =
    PaneInfo { id: "transactions", title: "Transactions", heading: "Votes and decisions" };

/// Who holds its lock how long.
pub(crate) const LOCKS: PaneInfo = PaneInfo { id: "locks", title: "Locks", heading: "Account locks" };

/// What would survive a crash.
pub(crate) const DISKS: PaneInfo = PaneInfo { id: "disks", title: "Disks", heading: "What each node has logged" };

/// So many transactions are shown, and so much time.
const SHOWN: usize = 6;
const WINDOW_US: u64 = 500_000;
/// How many records of each kind a disk shows.
const RECORDS_SHOWN: usize = 2;

/// The pane [`TRANSACTIONS`]: the newest, and those in doubt.
pub(crate) fn transactions<P: Staged>(look: LabContext<'_, CommitLab<P>>) -> Pane {
    let LabContext { world, oracle, names } = look;
    let said = &oracle.said;
    let nodes = world.config().nodes();
    let newest: Vec<Tx> = said.keys().rev().take(SHOWN / 2).copied().collect();
    let open = |(tx, said): &(&Tx, &Said)| nodes.iter().any(|node| said.is_in_doubt(*node)) || newest.contains(tx);
    let mut shown: Vec<(&Tx, &Said)> = said.iter().rev().filter(open).take(SHOWN).collect();
    shown.reverse();
    let row =
        |&(&tx, said): &(&Tx, &Said)| Row::new(transaction(tx), nodes.iter().map(|&node| cell(said, node)).collect());
    let table = Table {
        caption: "The newest, and those in doubt".into(),
        corner: "Txn".into(),
        columns: nodes.iter().map(|&node| Column::of_words(names.of(node))).collect(),
        rows: shown.iter().map(row).collect(),
    };
    let told = shown.iter().filter(|(_, said)| !said.parts.is_empty());
    let told = told.map(|(tx, said)| Item::new(format!("T{tx}: {}", words::changes(&said.parts, names))));
    Pane::of([Block::Table(table), Block::text(told)])
}

/// A transaction, in its colour.
fn transaction(tx: Tx) -> Item {
    Item::new(format!("T{tx}")).hue(hue(tx)).id(Id::Own(format!("T{tx}")))
}

/// A node's latest vote or decision.
fn cell(said: &Said, node: NodeId) -> Vec<Item> {
    let takes_part = node == COORDINATOR || said.parts.contains_key(&node);
    vec![match said.decided.get(&node) {
        _ if !takes_part => return Vec::new(),
        Some(true) => Item::new("commit").pattern(Pattern::Strong),
        Some(false) if said.votes.get(&node) == Some(&false) => Item::new("no").mark(Some(Mark::No)),
        Some(false) => Item::new("abort").pattern(Pattern::Strong),
        None if said.pre_committed.contains(&node) => Item::new("pre-commit").pattern(Pattern::Tentative),
        None if said.is_in_doubt(node) => Item::new("yes").mark(Some(Mark::Waits)).pattern(Pattern::Tentative),
        None if node == COORDINATOR => Item::new("asks"),
        None => Item::new("silent").pattern(Pattern::Faint),
    }]
}

/// The pane [`LOCKS`].
pub(crate) fn locks<P: Staged>(look: LabContext<'_, CommitLab<P>>) -> Pane {
    let LabContext { world, oracle, names } = look;
    let now = world.time_us();
    let from = now.saturating_sub(WINDOW_US);
    let span = |Lock { tx, from_us, until_us, .. }: Lock| {
        let pattern = if until_us.is_none() { Pattern::Tentative } else { Pattern::Plain };
        Span { item: transaction(tx).pattern(pattern), from: from_us, until: until_us }
    };
    let lane = |&node: &NodeId| {
        let shown = oracle.locks().filter(|lock| lock.node == node && lock.until_us.is_none_or(|until| until > from));
        let down = if world.is_up(node) { Pattern::Plain } else { Pattern::Down };
        Lane { head: Item::node(names.of(node)).pattern(down), spans: shown.map(span).collect(), ..Lane::default() }
    };
    let line = |Lock { node, tx, from_us, .. }: Lock| {
        let held_ms = now.saturating_sub(from_us) / 1_000;
        let cause = if oracle.is_blocked(tx, node) { " Blocked: it cannot reach n1." } else { "" };
        let text = format!("{} has been locked by T{tx} for {held_ms} ms.{cause}", names.of(node));
        Item::new(text).mark(Some(Mark::Waits))
    };
    let lanes = world.config().nodes()[1..].iter().map(lane).collect();
    let lanes = Lanes::recent("From a yes vote to the outcome", now, WINDOW_US, lanes);
    Pane::of([Block::Lanes(lanes), Block::text(oracle.held().map(line))])
}

/// The pane [`DISKS`]. It reads the disks, so it also shows nodes that are down, and nothing that still waits for a sync.
pub(crate) fn disks<P: Staged>(LabContext { world, names, .. }: LabContext<'_, CommitLab<P>>) -> Pane {
    let row = |node: NodeId| {
        let down = if world.is_up(node) { Pattern::Plain } else { Pattern::Down };
        Row::new(Item::node(names.of(node)).pattern(down), logged(world.disk(node).cells()))
    };
    let table = Table {
        caption: "The newest records that would survive a crash".into(),
        corner: "Node".into(),
        columns: ["Undecided", "Decided"].map(Column::of_words).into(),
        rows: world.config().nodes().into_iter().map(row).collect(),
    };
    let hint = Item::new("n1 drops a record once every participant has acknowledged the outcome.");
    Pane::of([Block::Table(table), Block::text([hint])])
}

/// The newest undecided and decided transactions on a disk.
fn logged(cells: &[Cell]) -> Vec<Vec<Item>> {
    let record = |tx: Tx, state: &str| Item { text: format!("T{tx} {state}"), ..transaction(tx) };
    let outcome = |tx, commit| record(tx, if commit { "commit" } else { "abort" });
    let (mut undecided, mut decided) = (Vec::new(), Vec::new());
    for cell in cells {
        match cell {
            Cell::Transactions(records) => {
                for (&tx, open) in &records.open {
                    match open.outcome {
                        Some(commit) => decided.push(outcome(tx, commit)),
                        None => undecided.push(record(tx, "begun").pattern(Pattern::Tentative)),
                    }
                }
            }
            Cell::Account(account) => {
                let state = |tx| if cells.contains(&Cell::PreCommitted(tx)) { "pre-commit" } else { "prepared" };
                undecided.extend(account.prepared.keys().map(|&tx| record(tx, state(tx)).pattern(Pattern::Tentative)));
                decided.extend(account.outcomes.iter().map(|(&tx, &commit)| outcome(tx, commit)));
            }
            Cell::PreCommitted(_) => {}
        }
    }
    let newest = |records: Vec<Item>| {
        if records.is_empty() {
            vec![Item::new("none").pattern(Pattern::Faint)]
        } else {
            records.into_iter().rev().take(RECORDS_SHOWN).collect()
        }
    };
    vec![newest(undecided), newest(decided)]
}
