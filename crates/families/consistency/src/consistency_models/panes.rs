//! Which guarantees there are, which store promises them, and which hold in this run.

use check::Property;
use runs::prelude::*;
use view::pane::{Block, Column, Does, Fact, Facts, Group, Item, Mark, Pattern, Row, Table};

use super::lab::TalkLab;
use super::oracle::PROPERTIES;
use super::{Node, PEOPLE, Store};

pub(super) const GUARANTEES: PaneInfo =
    PaneInfo { id: "guarantees", title: "Guarantees", heading: "Which store promises what" };
pub(super) const THREADS: PaneInfo = PaneInfo { id: "threads", title: "Threads", heading: "Who sees which message" };

/// So many threads are shown.
const SHOWN: u64 = 4;

/// The pane [`GUARANTEES`].
pub(super) fn guarantees(look: Look<'_, TalkLab>) -> Pane {
    let now = look.world.config().store;
    let cell = |store: Store, place: usize, property: &Property| {
        let broken = look.oracle.broken(property).filter(|_| store == now);
        let used = if store == now { Pattern::Strong } else { Pattern::Faint };
        match (broken, store.promises(place)) {
            (Some(evidence), promised) => Item::new("")
                .mark(Some(Mark::No))
                .pattern(if promised { Pattern::Fault } else { used })
                .full(&evidence.reason)
                .act("see", Does::Seek(evidence.time_us)),
            (None, true) => Item::new("").mark(Some(Mark::Yes)).pattern(used).full("promised"),
            (None, false) => Item::new("–").pattern(used).full("not promised"),
        }
    };
    let row = |(place, property): (usize, &Property)| {
        let cells = Store::ALL.iter().map(|&store| vec![cell(store, place, property)]).collect();
        Row::new(Item::new(property.name).full(property.claim), cells)
    };
    let table = Table {
        caption: "A cross: this run has broken it".into(),
        corner: "Guarantee".into(),
        columns: ["Strong", "Sequential", "Causal", "Eventual"].map(Column::of_words).into(),
        rows: PROPERTIES.iter().enumerate().map(row).collect(),
    };
    let choose = |&store: &Store| {
        let name = store.name();
        let does = Does::Run(json!({"do": "set", "key": "store", "value": name}).to_string());
        if store == now { Item::new(name).pattern(Pattern::Strong) } else { Item::new("").act(name, does) }
    };
    let fact = Fact { name: "Store".into(), value: Store::ALL.iter().map(choose).collect() };
    let facts = Facts { groups: vec![Group { title: String::new(), facts: vec![fact] }] };
    Pane::of([Block::Facts(facts), Block::Table(table)])
}

/// The pane [`THREADS`].
pub(super) fn threads(look: Look<'_, TalkLab>) -> Pane {
    let world = look.world;
    let servers = || (0..PEOPLE).map(NodeId).filter_map(|id| Some((id, world.node(id)?.server()?)));
    let newest = servers().map(|(_, server)| server.newest()).max().unwrap_or(0).max(1);
    let shown: Vec<u64> = (newest.saturating_sub(SHOWN - 1).max(1)..=newest).collect();
    let cell = |thread: &super::Thread| {
        let item = |(place, stored): (usize, &Option<super::Stored>)| {
            let author = format!("c{}", place + 1);
            let (full, pattern) = match stored {
                Some(_) => (format!("the message of {author}"), Pattern::Plain),
                None => (format!("no message of {author}"), Pattern::Off),
            };
            Item::new(author).hue(hue(place as u64 + 1)).pattern(pattern).full(full)
        };
        thread.iter().enumerate().map(item).collect::<Vec<Item>>()
    };
    let row = |id: NodeId| {
        let head = Item::node(look.names.of(id));
        match world.node(id) {
            Some(Node::Server(server)) => {
                Row::new(head, shown.iter().map(|thread| cell(&server.thread(*thread))).collect())
            }
            Some(Node::Client(client)) => {
                let seen = |thread: &u64| if *thread == client.thread { cell(&client.seen) } else { Vec::new() };
                Row::new(head, shown.iter().map(seen).collect())
            }
            None => Row::new(head.pattern(Pattern::Down), Vec::new()),
        }
    };
    Pane::of([Block::Table(Table {
        caption: "Messages at each replica, and what each client sees of its thread".into(),
        corner: "Node".into(),
        columns: shown.iter().map(|thread| Column::of_words(&format!("Thread {thread}"))).collect(),
        rows: (0..2 * PEOPLE).map(NodeId).map(row).collect(),
    })])
}
