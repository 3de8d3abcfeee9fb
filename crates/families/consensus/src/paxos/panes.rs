//! Beside the stage: what each acceptor has promised and accepted, and what is chosen.

use lab::prelude::*;
use view::pane::{Block, Column, Item, Mark, Pattern, Row, Table};

use super::lab::{PaxosLab, ballot_hue};
use super::oracle::Slot;
use super::{Acceptor, Ballot, Cell, Node};

pub(super) const ACCEPTORS: PaneInfo =
    PaneInfo { id: "acceptors", title: "Acceptors", heading: "What each acceptor remembers" };
pub(super) const CHOSEN: PaneInfo = PaneInfo { id: "chosen", title: "Chosen", heading: "What is chosen" };
pub(super) const DISKS: PaneInfo = PaneInfo { id: "disks", title: "Disks", heading: "What each node has on disk" };

const SLOTS_SHOWN: usize = 6;

/// An acceptor that is down shows what is on its disk.
pub(super) fn acceptors(look: LabContext<'_, PaxosLab>) -> Pane {
    let none = || vec![Item::new("none").pattern(Pattern::Faint)];
    let item = |text: String, ballot: Ballot| vec![Item::new(text).hue(ballot_hue(ballot))];
    let row = |id: NodeId| {
        let head = Item::node(look.names.of(id));
        let (head, Acceptor { promised, accepted }) = match look.world.node(id).and_then(Node::acceptor) {
            Some(acceptor) => (head, acceptor.clone()),
            None => (head.pattern(Pattern::Down), Acceptor::on_disk(look.world.disk(id))),
        };
        let promised = if promised.round == 0 { none() } else { item(promised.to_string(), promised) };
        let slot = accepted.iter().map(|last| Item::new(last.slot().to_string())).collect();
        let accepted =
            accepted.map_or_else(none, |last| item(format!("{} in {}", last.decree.value, last.ballot), last.ballot));
        Row::new(head, vec![promised, accepted, slot])
    };
    Pane::of([Block::Table(Table {
        caption: "Ballot 3.2 means round 3, proposer p2".into(),
        corner: "Node".into(),
        columns: vec![Column::of_words("Promised"), Column::of_words("Accepted"), Column::of_numbers("Slot")],
        rows: look.world.node_ids().filter(|id| id.0 < look.world.config().acceptors).map(row).collect(),
    })])
}

pub(super) fn chosen(look: LabContext<'_, PaxosLab>) -> Pane {
    if look.oracle.slots.is_empty() {
        return Pane::of([Block::text([Item::new(
            "Nothing yet. A majority has to accept a value in the same ballot.",
        )])]);
    }
    let row = |(number, slot): (&u64, &Slot)| {
        let mut values = vec![Item::new(slot.decree.value.to_string()).mark(Some(Mark::Yes))];
        values.extend(slot.conflict.map(|decree| Item::new(decree.value.to_string()).pattern(Pattern::Fault)));
        let from = [slot.decree].into_iter().chain(slot.conflict).map(|decree| Item::node(look.names.of(decree.by)));
        Row::new(Item::new(number.to_string()), vec![values, from.collect()])
    };
    Pane::of([Block::Table(Table {
        caption: "One value per slot, newest first".into(),
        corner: "Slot".into(),
        columns: vec![Column::of_words("Value"), Column::of_words("From")],
        rows: look.oracle.slots.iter().rev().take(SLOTS_SHOWN).map(row).collect(),
    })])
}

pub(super) fn disks(LabContext { world, names, .. }: LabContext<'_, PaxosLab>) -> Pane {
    let row = |id: NodeId| {
        let records = match world.disk(id).cells().first() {
            Some(Cell::Acceptor(Acceptor { promised, accepted })) => {
                let promise = Item::new(format!("promised {promised}")).hue(ballot_hue(*promised));
                let vote = accepted.iter().map(|last| {
                    Item::new(format!("accepted {} in {}", last.decree.value, last.ballot)).hue(ballot_hue(last.ballot))
                });
                [promise].into_iter().chain(vote).collect()
            }
            Some(Cell::Reserved(round)) => vec![Item::new(format!("reserved rounds up to {round}"))],
            None => vec![Item::new("empty").pattern(Pattern::Faint)],
        };
        let head = Item::node(names.of(id)).pattern(if world.is_up(id) { Pattern::Plain } else { Pattern::Down });
        Row::new(head, vec![records])
    };
    Pane::of([Block::Table(Table {
        caption: "What would survive a crash".into(),
        corner: "Node".into(),
        columns: vec![Column::of_words("Records")],
        rows: world.node_ids().map(row).collect(),
    })])
}
