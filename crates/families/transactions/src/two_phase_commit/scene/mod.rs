//! The stage of two-phase commit: the coordinator above a row of banks, each with its balance and its lock.
//!
//! Most of the scene is read straight from the nodes and their disks. The model remembers only what they forget: the
//! recent transfers, the latest incident, and the history of the headlines.

mod callouts;
mod cards;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::{Config, Node};
use crate::commitment::lab::CommitLab;
use crate::commitment::scene::{self, Transfers, banks};
use crate::commitment::{COORDINATOR, Msg, Note};
use crate::two_phase_commit::lab::PACE;
use callouts::Callouts;

type Context<'a> = scene::Context<'a, Node>;

#[derive(Clone)]
pub(super) struct BankScene {
    banks: usize,
    transfers: Transfers,
    callouts: Callouts,
    commits: Level,
    locked_accounts: Level,
}

impl BankScene {
    pub fn new(config: &Config) -> Self {
        Self {
            banks: config.participants as usize,
            transfers: Transfers::default(),
            callouts: Callouts::default(),
            commits: Level::new(PACE.window_us),
            locked_accounts: Level::new(PACE.window_us),
        }
    }

    fn headlines(&self, context: Context<'_>) -> Vec<Headline> {
        let now_us = context.world.time_us();
        let recent_commits = context.ledger.recent().latencies_us.within(context.window()).count;
        let is_stuck =
            recent_commits == 0 && context.oracle.shared.locks.held().any(|lock| cards::is_overdue(&lock, context));
        vec![
            self.commits.headline("Commits so far", now_us).warn_if(is_stuck),
            scene::locked_headline(&self.locked_accounts, self.banks, now_us),
        ]
    }
}

impl SceneModel<CommitLab<Node>> for BankScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        self.callouts.observe(record, context);
        self.transfers.observe(record, context);
        if record.noted().any(|noted| matches!(noted, (COORDINATOR, Note::Decided { commit: true, .. }))) {
            self.commits.set(record.time_us, self.commits.get() + 1);
        }

        // The coordinator's steps change no account.
        if record.event.node() != Some(COORDINATOR) {
            let accounts = banks(context.world).filter_map(|bank| scene::cards::account(bank, context.world));
            self.locked_accounts.set(record.time_us, accounts.filter(|it| cards::is_locked(it)).count() as u64);
        }
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        scene::identity(node, self.banks, names)
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let world = context.world;
        let transfer = self.transfers.in_focus();
        let mut cards = Vec::with_capacity(1 + self.banks);
        cards.push(cards::coordinator(&self.transfers, context));
        cards.extend(banks(world).map(|bank| cards::bank(bank, transfer, context)));
        Scene {
            cards,
            lesson: Some(Lesson::Row { node: COORDINATOR.index(), row: 1 }),
            headlines: self.headlines(context),
            controls: vec![
                Control::slider("timeout-ms", "Timeout", (10, 500), 10),
                Control::switch("stall", "Stall before deciding"),
            ],
            key_moment: self.callouts.is_key_moment(world.time_us()),
            ..scene::base(transfer, world, context.names)
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.callouts.current(self.transfers.in_focus(), context)
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        cards::node_states(node, self.transfers.in_focus(), context)
    }

    fn events(&self, record: &Record<Node>, _: Context<'_>) -> Vec<&'static str> {
        crate::commitment::scenario::events(record.notes())
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        scene::label(msg, cards::PENDING, cards::STATE)
    }
}
