//! The panes: each server's versions, and the fate of each write.

use lab::prelude::*;
use view::pane::{Block, Column, Item, Mark, Pattern, Row, Table};

use super::Leader;
use super::lab::LeadersLab;
use super::words::{author_hue, city};

pub(super) const REPLICAS: PaneInfo =
    PaneInfo { id: "replicas", title: "Versions", heading: "Versions and their vectors" };
pub(super) const WRITES: PaneInfo = PaneInfo { id: "writes", title: "Writes", heading: "Recent writes" };

/// The number of writes shown.
const SHOWN: usize = 8;

/// The pane [`REPLICAS`].
pub(super) fn replicas(look: LabContext<'_, LeadersLab>) -> Pane {
    let (world, names) = (look.world, look.names);
    let cells = |leader: &Leader| {
        let title = |version: &super::Version| {
            let pattern = if leader.state.versions.len() > 1 { Pattern::Tentative } else { Pattern::Plain };
            let full = format!("{}, written in {}", version.text, city(version.clock.dot.node, names));
            Item::new(version.text.as_str()).hue(author_hue(version.clock.dot.node)).pattern(pattern).full(full)
        };
        let clock = |version: &super::Version| {
            // A line may break only between entries.
            let entry = |(node, count)| format!("{} {count}", city(node, names)).replace(' ', "\u{a0}");
            let entries: Vec<String> = version.clock.ceiling().entries().map(entry).collect();
            Item::new(format!("[{}]", entries.join(", ")))
        };
        let of = |item: &dyn Fn(&super::Version) -> Item| leader.state.versions.iter().map(item).collect();
        vec![of(&title), of(&clock)]
    };
    let row = |id: NodeId| {
        let head = names.item(id);
        match world.node(id) {
            Some(leader) => Row::new(head, cells(leader)),
            None => Row::new(head.pattern(Pattern::Down), Vec::new()),
        }
    };
    let vectors = if world.config().bugs.counter_called_vector_clock { "True vector" } else { "Version vector" };
    Pane::of([Block::Table(Table {
        caption: "The title, with its version vector: how many writes from each server it includes".into(),
        corner: "Server".into(),
        columns: vec![Column::of_words(&names.datum("Title")), Column::of_words(vectors)],
        rows: world.node_ids().map(row).collect(),
    })])
}

/// The pane [`WRITES`].
pub(super) fn writes(look: LabContext<'_, LeadersLab>) -> Pane {
    let (bugs, names) = (look.world.config().bugs, look.names);
    let seconds = |us: u64| format!("{}.{:03}", us / 1_000_000, us / 1_000 % 1_000);
    let writes = &look.oracle.writes;
    let row = |write: &super::oracle::Write| {
        let version = &write.version;
        let shown = look.world.node_ids().filter_map(|id| look.world.node(id));
        let stays = shown.flat_map(|leader| &leader.state.versions).any(|other| other.clock.dot == version.clock.dot);
        let fate = match &write.lost_to {
            Some(kept) => Item::new(format!("lost to “{}”", kept.text)).pattern(Pattern::Fault).mark(Some(Mark::No)),
            None if stays => Item::new("current").mark(Some(Mark::Yes)),
            None => Item::new("replaced").pattern(Pattern::Faint),
        };
        let stamp = version.stamp.time_us;
        let time = if bugs.counter_called_vector_clock {
            stamp.to_string()
        } else {
            signed(sim::clock::since_start_us(stamp), seconds)
        };
        let cells = vec![
            vec![names.item(version.clock.dot.node)],
            vec![Item::new(seconds(write.at.time_us))],
            vec![Item::new(time)],
            vec![fate],
        ];
        Row::new(Item::new(version.text.as_str()), cells)
    };
    let by = if bugs.counter_called_vector_clock { "Count" } else { "Stamp, s" };
    Pane::of([Block::Table(Table {
        caption: "Newest first".into(),
        corner: names.datum("Title"),
        columns: vec![
            Column::of_words("Server"),
            Column::of_numbers("Time, s"),
            Column::of_numbers(by),
            Column::of_words("Status"),
        ],
        rows: writes.iter().rev().take(SHOWN).map(row).collect(),
    })])
}
