//! The Replicas pane: each replica's value and the metadata behind it.

use algorithms::clocks::VectorClock;
use algorithms::crdt::{Letter, LetterId, LwwRegister, Rga};
use lab::prelude::*;
use view::pane::{Block, Cell, Column, Editor, Grid, Item, Line, Mark, Pattern, Row, Table};

use super::lab::CrdtLab;
use super::state::State;
use super::{Replica, Type};

/// The number of letters in the grid.
const LETTERS: usize = 13;
/// The number of lost writes that are listed.
const LOST: usize = 3;

/// The pane.
pub(super) fn replicas(look: LabContext<'_, CrdtLab>) -> Pane {
    let config = look.world.config();
    let has_total = running(look).any(|replica| replica.state.total.stamp != Default::default());
    let mut blocks = match config.shown {
        Type::Text => text(look),
        Type::Counter if has_total => written(look, |state| &state.total),
        Type::Counter => counter(look),
        Type::Set => set(look),
        Type::Register => written(look, |state| &state.register),
    };
    let lost = look.oracle.writes.iter().rev().filter(|(_, write)| write.lost).take(LOST).map(|(stamp, write)| {
        let (who, value) = (look.names.short(stamp.node), &write.value);
        Item::new(format!("“{value}” from {who} was lost: a later writer had not seen it")).mark(Some(Mark::No))
    });
    let lost: Vec<Item> = lost.collect();
    if !lost.is_empty() && matches!(config.shown, Type::Counter | Type::Register) {
        blocks.push(Block::text(lost));
    }
    Pane { blocks, ..Pane::default() }
}

/// A table of each replica's value, followed by `columns`.
fn table(look: LabContext<'_, CrdtLab>, columns: Vec<Column>, cells: impl Fn(&Replica) -> Vec<Vec<Item>>) -> Block {
    let shown = look.world.config().shown;
    let ids = || look.world.node_ids();
    let values: Vec<_> = ids().map(|id| look.world.node(id).map(|replica| replica.value(shown))).collect();
    let row = |((id, value), hue): ((NodeId, &Option<String>), Option<u32>)| {
        let head = look.names.item(id);
        let (Some(replica), Some(value)) = (look.world.node(id), value) else {
            return Row::new(head.pattern(Pattern::Down), Vec::new());
        };
        let mut all = vec![vec![Item::new(value.trim_end()).hue(hue)]];
        all.extend(cells(replica));
        Row::new(head, all)
    };
    let mut different: Vec<&String> = values.iter().flatten().collect();
    different.sort_unstable();
    different.dedup();
    let caption = match different.len() {
        0 | 1 => "The replicas have converged".to_owned(),
        count => format!("The replicas have {count} different values"),
    };
    let rows = ids().zip(&values).zip(hues(&values)).map(row).collect();
    let columns = std::iter::once(Column::of_words("Value")).chain(columns).collect();
    Block::Table(Table { caption, corner: "Replica".into(), columns, rows })
}

/// An item that is dashed if it differs between replicas.
fn dashed_if(text: String, differs: bool) -> Item {
    Item::new(text).pattern(if differs { Pattern::Tentative } else { Pattern::Plain })
}

fn running<'a>(look: LabContext<'a, CrdtLab>) -> impl Iterator<Item = &'a Replica> {
    look.world.node_ids().filter_map(|id| look.world.node(id))
}

/// A vector: `n1:2 n2:1`.
fn vector(clock: &VectorClock, names: &Names) -> Vec<Item> {
    let entry = |(node, count)| format!("{}:{count}", names.short(node));
    vec![Item::new(clock.entries().map(entry).collect::<Vec<_>>().join(" "))]
}

fn counter(look: LabContext<'_, CrdtLab>) -> Vec<Block> {
    let columns = look.world.node_ids().map(|id| Column::of_numbers(&format!("By {}", look.names.short(id))));
    let cells = |replica: &Replica| {
        let by = |replica: &Replica, id| {
            let counter = &replica.state.counter;
            (counter.added.of(id), counter.subtracted.of(id))
        };
        let cell = |id: NodeId| {
            let (added, subtracted) = by(replica, id);
            let text = if subtracted > 0 { format!("+{added} −{subtracted}") } else { format!("+{added}") };
            vec![dashed_if(text, running(look).any(|other| by(other, id) != (added, subtracted)))]
        };
        look.world.node_ids().map(cell).collect()
    };
    vec![table(look, columns.collect(), cells)]
}

fn written<T>(look: LabContext<'_, CrdtLab>, register: impl Fn(&State) -> &LwwRegister<T>) -> Vec<Block> {
    let cells = |replica: &Replica| {
        let stamp = register(&replica.state).stamp;
        let differs = running(look).any(|other| register(&other.state).stamp != stamp);
        let time = signed(sim::clock::since_start_us(stamp.time_us), |us| format!("{}.{:03}", us / 1_000, us % 1_000));
        let at = format!("{time} ms by {}", look.names.short(stamp.node));
        vec![vec![dashed_if(if stamp.time_us > 0 { at } else { "never".into() }, differs)]]
    };
    vec![table(look, vec![Column::of_words("Timestamp")], cells)]
}

fn set(look: LabContext<'_, CrdtLab>) -> Vec<Block> {
    let cells = |replica: &Replica| {
        let tag = |tag: &(String, algorithms::clocks::Dot)| {
            let (item, dot) = tag;
            let everywhere = running(look).all(|other| other.state.set.tags().any(|other| other == tag));
            dashed_if(format!("{item} {}:{}", look.names.short(dot.node), dot.number), !everywhere)
        };
        vec![replica.state.set.tags().map(tag).collect(), vector(replica.state.set.seen(), look.names)]
    };
    vec![table(look, vec![Column::of_words("Tags"), Column::of_words("Tags seen")], cells)]
}

fn text(look: LabContext<'_, CrdtLab>) -> Vec<Block> {
    let texts: Vec<&Rga> = running(look).filter_map(|it| it.text.as_ref()).map(|text| &text.letters).collect();
    let find = |text: &Rga, id: LetterId| text.letters().iter().find(|letter| letter.id == id).copied();
    let shows = |text: &Rga, id| find(text, id).is_some_and(|letter| !letter.deleted);
    let differs = |id: LetterId| texts.windows(2).any(|pair| shows(pair[0], id) != shows(pair[1], id));
    let all = in_order(&texts);
    // The window starts just before the first difference.
    let first = all.iter().position(|&id| differs(id)).unwrap_or(0).saturating_sub(4);
    let first = first.min(all.len().saturating_sub(LETTERS));
    let part = &all[first..all.len().min(first + LETTERS)];
    let cell = |text: &Rga, id: LetterId| {
        let Some(Letter { letter, deleted, .. }) = find(text, id) else { return Cell::new(Item::default()) };
        let pattern = match (deleted, differs(id)) {
            (true, _) => Pattern::Off,
            (_, true) => Pattern::Tentative,
            _ => Pattern::Plain,
        };
        let gone = if deleted { ", deleted" } else { "" };
        let full = format!("“{letter}”, typed at {}{gone}", look.names.short(id.node));
        Cell::new(Item::new(if letter == ' ' { '·' } else { letter }).full(full).pattern(pattern))
    };
    let row = |id: NodeId| {
        let text = look.world.node(id).and_then(|replica| replica.text.as_ref());
        let cells = text.map(|text| part.iter().map(|&id| cell(&text.letters, id)).collect());
        Line { head: look.names.item(id), cells: cells.unwrap_or_default() }
    };
    let sample = |text: &str, pattern| Cell::new(Item::new(text).pattern(pattern));
    let grid = Grid {
        caption: format!("Letters {} to {} of {}, by author", first + 1, first + part.len(), all.len()),
        corner: "Replica".into(),
        columns: part.iter().map(|id| look.names.short(id.node).to_owned()).collect(),
        rows: look.world.node_ids().map(row).collect(),
        legend: vec![sample("not yet replicated", Pattern::Tentative), sample("tombstone", Pattern::Off)],
    };
    let ids = || look.world.node_ids();
    let values: Vec<_> = ids().map(|id| look.world.node(id).map(|replica| replica.value(Type::Text))).collect();
    let editor = |((id, value), hue): ((NodeId, &Option<String>), _)| {
        Some(Block::Editor(Editor { node: look.names.id(id).to_owned(), text: value.clone()?, hue }))
    };
    let mut blocks: Vec<Block> = ids().zip(&values).zip(hues(&values)).filter_map(editor).collect();
    if !part.is_empty() {
        blocks.push(Block::Grid(grid));
    }
    blocks
}

/// All letters of these texts, in an order that each of them has.
fn in_order(texts: &[&Rga]) -> Vec<LetterId> {
    let mut all: Vec<LetterId> = Vec::new();
    for text in texts {
        let mut place = 0;
        for Letter { id, .. } in text.letters() {
            let known = if all.get(place) == Some(id) { Some(place) } else { all.iter().position(|known| known == id) };
            place = known.unwrap_or_else(|| {
                all.insert(place, *id);
                place
            });
            place += 1;
        }
    }
    all
}
