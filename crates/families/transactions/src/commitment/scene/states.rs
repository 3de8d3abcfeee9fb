//! The states that both protocols have, for a scenario's claims. They are about the transfer that the node's card shows.

use lab::prelude::*;

use super::cards::{account, shown_tx};
use super::{Context, TransferState, history};
use crate::commitment::lab::LabProtocol;
use crate::commitment::oracle::Waiter;

pub(crate) fn coordinator(in_focus: Option<&TransferState>, has_pre_committed: bool) -> States {
    outcome(in_focus.and_then(|transfer| transfer.decision), has_pre_committed)
}

pub(crate) fn bank<P: LabProtocol>(
    bank: NodeId,
    in_focus: Option<&TransferState>,
    has_pre_committed: bool,
    context: Context<'_, P>,
) -> States {
    let account = account(bank, context.world);
    let Some((account, tx)) = account.zip(shown_tx(bank, account, in_focus)) else { return States::new() };
    let decision = account.outcomes.get(&tx).copied();
    let is_in_doubt = decision.is_none() && account.is_in_doubt(tx);

    let mut states = outcome(decision, has_pre_committed);
    states.extend(state_tags(&[
        ("voted-yes", is_in_doubt || history(tx, context).is_some_and(|history| history.has_voted_yes(bank))),
        ("prepared", is_in_doubt && !has_pre_committed),
        ("in-doubt", is_in_doubt),
        ("blocked", P::shared_oracle(context.oracle).blocking.is_blocked(Waiter { tx, node: bank })),
    ]));
    states
}

fn outcome(decision: Option<bool>, has_pre_committed: bool) -> States {
    state_tags(&[
        ("pre-committed", decision.is_none() && has_pre_committed),
        ("committed", decision == Some(true)),
        ("aborted", decision == Some(false)),
    ])
}
