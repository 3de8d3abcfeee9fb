//! The stage of three-phase commit: the shared row of banks, with a phase track on every node and the sum of all balances.

mod answers;
mod callouts;
mod cards;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::participant::Doubt;
use super::{Config, Node};
use crate::commitment::lab::CommitLab;
use crate::commitment::scene::cards::{account, dollars};
use crate::commitment::scene::{self, TransferState, Transfers, banks};
use crate::commitment::{BALANCE, COORDINATOR, Msg, Tx};
use crate::three_phase_commit::lab::PACE;
use callouts::Callouts;

type Context<'a> = scene::Context<'a, Node>;

#[derive(Clone)]
pub(super) struct PhaseScene {
    banks: usize,
    transfers: Transfers,
    callouts: Callouts,
    locked_accounts: Level,
    total_money: Level,
}

impl PhaseScene {
    pub fn new(config: &Config) -> Self {
        let banks = config.participants as usize;
        let mut total_money = Level::new(PACE.window_us);
        total_money.set(0, opening_money(banks));
        Self {
            banks,
            transfers: Transfers::default(),
            callouts: Callouts::default(),
            locked_accounts: Level::new(PACE.window_us),
            total_money,
        }
    }

    /// A transfer with conflicting decisions stays in focus for a while.
    fn in_focus(&self, now_us: u64) -> Option<&TransferState> {
        let split = self.callouts.recent_split(now_us).and_then(|tx| self.transfers.get(tx));
        split.or(self.transfers.in_focus())
    }

    /// The total also differs while a commit has reached only some banks, which is no cause for a warning.
    fn money_headline(&self, now_us: u64) -> Headline {
        Headline::formatted("Money in all banks", self.total_money.history(now_us), |total| dollars(total as i64))
            .warn_if(self.total_money.get() != opening_money(self.banks) && self.callouts.has_seen_split())
    }
}

impl SceneModel<CommitLab<Node>> for PhaseScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        self.transfers.observe(record, context);
        self.callouts.observe(record, context);
        let (mut locked, mut money) = (0, 0);
        for bank in (1..=self.banks as u32).map(NodeId) {
            let account = account(bank, context.world);
            locked += u64::from(account.is_some_and(|account| account.locked_by().is_some()));
            money += account.map_or(BALANCE, |account| account.balance);
        }
        self.locked_accounts.set(record.time_us, locked);
        self.total_money.set(record.time_us, money.unsigned_abs());
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        scene::identity(node, self.banks, names)
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let (world, now_us) = (context.world, context.world.time_us());
        let transfer = self.in_focus(now_us);
        let mut cards = vec![cards::coordinator(transfer, context)];
        cards.extend(banks(world).map(|bank| cards::bank(bank, transfer, context)));
        Scene {
            cards,
            headlines: vec![
                self.money_headline(now_us),
                scene::locked_headline(&self.locked_accounts, self.banks, now_us),
            ],
            controls: vec![
                Control::slider("transfer-every-ms", "Transfer interval", (0, 500), 20),
                Control::switch("stall", "Stall after the votes"),
            ],
            key_moment: self.callouts.is_key_moment(now_us),
            ..scene::base(transfer, world, context.names)
        }
    }

    fn answers(&self) -> Option<&dyn Answers<CommitLab<Node>>> {
        Some(self)
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.callouts.current(self.in_focus(context.world.time_us()).map(|transfer| transfer.tx), context)
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        cards::node_states(node, self.in_focus(context.world.time_us()), context)
    }

    fn events(&self, record: &Record<Node>, _: Context<'_>) -> Vec<&'static str> {
        crate::commitment::scenario::events(record.notes())
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(match *msg {
            Msg::PreCommit { tx } => MessageLabel::new(format!("pre-commit T{tx}")).lands(cards::PHASE),
            Msg::PreCommitted { .. } => MessageLabel::new("pre-committed").leaves(cards::PHASE),
            Msg::InDoubtToo { .. } => MessageLabel::new("only voted yes").leaves(cards::PHASE),
            Msg::Elect { .. } => MessageLabel::new("take over"),
            Msg::StateRequest { .. } => MessageLabel::new("which phase?"),
            Msg::Recovered { .. } => MessageLabel::new("restarted too"),
            Msg::Vote { yes: true, .. } => MessageLabel::new("yes").lands(cards::VOTES),
            _ => return scene::label(msg, cards::PHASE, cards::PHASE),
        })
    }
}

const fn opening_money(banks: usize) -> u64 {
    banks as u64 * BALANCE.unsigned_abs()
}

/// Returns a bank's state between its yes vote and the decision, unless the bank is down.
fn doubt(bank: NodeId, world: &World<Node>) -> Option<&Doubt> {
    world.node(bank)?.participant()?.doubt.as_ref()
}

/// Returns the transaction at which the lab's breakpoint holds the coordinator.
fn stalled_on(world: &World<Node>) -> Option<Tx> {
    world.node(COORDINATOR)?.coordinator()?.stalled_on()
}
