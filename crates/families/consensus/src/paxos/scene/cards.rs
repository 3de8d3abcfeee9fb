//! The cards and logs of acceptors and proposers.

use lab::prelude::*;

use super::{ACCEPTOR_TIER, Context, PROPOSER_TIER, shows_logs};
use crate::paxos::lab::{AcceptorState, ProposerState, Step, ballot_hue};
use crate::paxos::{Ballot, Decree, Node, Timer, Vote};

/// The row with a proposer's ballot or an acceptor's promise.
pub(super) const BALLOT: Slot = Slot::Row(0);
/// The row with the value that a proposer wants or an acceptor has accepted.
pub(super) const VALUE: Slot = Slot::Row(1);

fn ballot_row(label: &'static str, ballot: Ballot) -> Row {
    if ballot.round == 0 { Row::new(label, "") } else { Row::new(label, ballot.to_string()).hue(ballot_hue(ballot)) }
}

/// A value with its key, if the story has one: "x=2".
fn value_text(decree: Decree, names: &Names) -> String {
    let key = if names.has_datum("Value") { names.datum("Value") + "=" } else { String::new() };
    key + &names.datum(decree)
}

fn value_row(label: &'static str, decree: Option<Decree>, names: &Names) -> Row {
    Row::new(label, decree.map(|decree| value_text(decree, names)).unwrap_or_default())
}

pub(super) fn acceptor(node: NodeId, state: &AcceptorState, context: Context<'_>) -> Card {
    let last = state.votes.last();
    let is_wrong = last.and_then(|vote| context.oracle.slots.get(&vote.slot)).is_some_and(|it| it.conflict.is_some());
    let accepted = value_row("Accepted", last.map(|vote| vote.decree), context.names)
        .hue(last.and_then(|vote| ballot_hue(vote.ballot)))
        .mark_if(is_wrong, Mark::Wrong);
    Card {
        rows: vec![ballot_row("Promised", state.promised), accepted],
        hue: context.world.node(node).and(ballot_hue(state.promised)),
        ..Card::new(node.index(), ACCEPTOR_TIER).role("acceptor").label(ballot_label(state.promised))
    }
}

pub(super) fn proposer(node: NodeId, context: Context<'_>) -> Card {
    let (running, config) = (context.world.node(node), context.world.config());
    let state = running.and_then(ProposerState::of).unwrap_or_default();
    let wants = running.and_then(|it| it.queue().first().copied());
    let status = match state.step {
        Step::Preparing => Some("Preparing"),
        Step::Accepting => Some("Proposing"),
        Step::Waiting => Some("Waiting to retry"),
        Step::Idle | Step::Leading => None,
    };
    let hue = ballot_hue(state.ballot);
    let asked = context.oracle.asked.get(&node).and_then(|asked| asked.iter().next_back().copied());
    // Once the single value is chosen, a proposer drops its own. The card keeps it, to show who lost.
    let wish = if wants.is_none() && state.learned.is_some() && !shows_logs(context) {
        value_row("Wanted", asked, context.names)
    } else {
        value_row("Wants", wants, context.names)
    };
    let ballot = ballot_row("Ballot", state.ballot);
    // With pipelining, its log shows what it has learned.
    let rows = if config.pipeline {
        vec![ballot, wish]
    } else {
        vec![ballot, wish, value_row("Learned", state.learned, context.names)]
    };
    let in_charge = state.leads(config);
    Card {
        rows,
        status: status.filter(|_| !context.world.is_paused(node)).map(|text| Status::new(StatusKind::Blocked, text)),
        token: in_charge.then(|| Token { kind: TokenKind::Crown, label: "leader".into(), hue, valid: true }),
        hue,
        in_charge,
        contends: !in_charge && running.is_some_and(|it| it.is_busy()),
        timer_us: context.world.timers(node).find(|it| it.timer == Timer::Retry).map(|it| (it.set_us, it.due_us)),
        ..Card::new(node.index(), PROPOSER_TIER)
            .role(proposer_role(node, context.world))
            .label(ballot_label(state.ballot))
    }
}

/// The votes in the latest ballot with a majority or, if there is none, in the latest ballot with a vote.
pub(super) fn leading_tally(context: Context<'_>) -> Option<&(Vote, sim::Set<NodeId>)> {
    let tallies = &context.oracle.tallies;
    let needed = context.world.config().majority();
    tallies.iter().rfind(|(_, voters)| voters.len() >= needed).or(tallies.back())
}

/// The outline around the acceptors of the leading tally.
pub(super) fn voters(context: Context<'_>) -> Group {
    let needed = context.world.config().majority();
    let Some((vote, voters)) = leading_tally(context) else {
        return Group { tier: ACCEPTOR_TIER, ..Group::default() };
    };
    let value = value_text(vote.decree, context.names);
    let acceptors = context.world.config().acceptors;
    Group {
        label: format!("{value} accepted by {} of {acceptors}: quorum is {needed}", voters.len()),
        tier: ACCEPTOR_TIER,
        members: voters.iter().map(|voter| voter.index()).collect(),
        hue: ballot_hue(vote.ballot),
    }
}

fn cell(decree: Decree, state: CellState, names: &Names) -> Cell {
    Cell::new(if decree.is_no_op() { "noop".into() } else { names.datum(decree) }, None).state(state)
}

/// A log up to slot `last`. A slot without a cell is part of the snapshot, or else a hole.
fn shelf(node: NodeId, snapshot: u64, last: u64, cell: &dyn Fn(u64) -> Option<Cell>) -> Shelf {
    let first = last.saturating_sub(Shelf::CELLS_MAX as u64) + 1;
    let blank = |slot| if slot <= snapshot { Cell::new("·", None) } else { Cell::default().state(CellState::Hollow) };
    let cells = (first..last + 1).map(|slot| cell(slot).unwrap_or_else(|| blank(slot))).collect();
    Shelf { owner: node.index(), label: "Log", first, cells, ..Shelf::default() }
}

/// An acceptor's vote in each slot, and the chosen values that its snapshot stands for.
pub(super) fn votes(node: NodeId, state: &AcceptorState, context: Context<'_>) -> Shelf {
    let last = state.votes.last().map_or(state.snapshot, |vote| vote.slot);
    shelf(node, state.snapshot, last, &|slot| {
        let chosen = context.oracle.slots.get(&slot);
        let Some(vote) = state.votes.iter().find(|vote| vote.slot == slot) else {
            return chosen.filter(|_| slot <= state.snapshot).map(|it| cell(it.decree, CellState::Done, context.names));
        };
        Some(match chosen {
            Some(it) if it.conflict.is_some() => cell(vote.decree, CellState::AtRisk, context.names),
            Some(it) if it.decree == vote.decree => cell(vote.decree, CellState::Done, context.names),
            _ => Cell { hue: ballot_hue(vote.ballot), ..cell(vote.decree, CellState::Pending, context.names) },
        })
    })
}

/// The slots that a proposer has applied, knows to be chosen behind a gap, or has open.
pub(super) fn learned(node: NodeId, context: Context<'_>) -> Shelf {
    let Some(leader) = context.world.node(node).and_then(Node::leader) else {
        return shelf(node, 0, 0, &|_| None);
    };
    let log = &leader.log;
    let last = leader.open.last_key_value().map_or(0, |(&slot, _)| slot).max(log.last_slot());
    shelf(node, log.snapshot.slots, last, &|slot| match log.entries.get(&slot) {
        Some(&decree) => Some(cell(
            decree,
            if slot <= log.applied.slots { CellState::Done } else { CellState::Waiting },
            context.names,
        )),
        None => leader.open.get(&slot).map(|(vote, _)| cell(vote.decree, CellState::Pending, context.names)),
    })
}

fn ballot_label(ballot: Ballot) -> Option<String> {
    (1..100_000).contains(&ballot.round).then(|| ballot.to_string())
}

pub(super) fn proposer_role(node: NodeId, world: &World<Node>) -> &'static str {
    let state = world.node(node).and_then(ProposerState::of).unwrap_or_default();
    if state.leads(world.config()) { "leader" } else { "proposer" }
}
