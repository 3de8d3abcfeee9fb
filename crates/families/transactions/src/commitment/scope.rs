//! The parts of exhaustive search that both protocols share: a coordinator, two participants, and transfers between them.

use check::exhaustive::Identity;
use sim::{Flags, Map, NodeId};

use super::oracle::{CommitOracle, TxHistory};
use super::{BALANCE, COORDINATOR, Config, Transfer};

pub(crate) const THREE_NODES: &str = "participants=2 transfer-every-ms=0";

/// Transfers from n2 to all others. n2 can afford only one, so it votes no to a second even when its account is unlocked.
pub(crate) fn transfers<B: Flags>(config: &Config<B>, count: usize) -> Vec<(NodeId, Transfer)> {
    let to = (2..=config.participants).map(NodeId).collect();
    let amount = BALANCE / i64::from(config.participants - 1);
    vec![(COORDINATOR, Transfer { from: NodeId(1), to, amount }); count]
}

/// Adds the oracle state that safety depends on: votes, decisions and held locks. Step numbers are left out, so that different
/// paths to one state merge. The oracle's copies of the accounts equal the disks after every move, so they add nothing.
pub(crate) fn identify(oracle: &CommitOracle, identity: &mut Identity) {
    assert!(oracle.excused() == 0, "a scope stays within its protocol's fault model");
    for (tx, history) in &oracle.transactions {
        let votes: Map<NodeId, bool> = history.votes.iter().map(|(&node, vote)| (node, vote.yes)).collect();
        let decisions: Map<NodeId, bool> =
            history.decisions.iter().map(|(&node, decision)| (node, decision.commit)).collect();
        identity.add(("history", tx, &history.parts, &votes, &decisions));
    }
    for lock in oracle.locks.held() {
        identity.add_to(lock.node, ("lock", lock.tx));
    }
}

/// The two ways in which a transaction ends, followed by a landmark of the protocol's own.
pub(crate) fn landmarks(oracle: &CommitOracle, own: (&'static str, bool)) -> Vec<(&'static str, bool)> {
    let any_ended_in = |commit| oracle.transactions.values().any(|history| all_participants_decided(history, commit));
    vec![("all-committed", any_ended_in(true)), ("all-aborted", any_ended_in(false)), own]
}

fn all_participants_decided(history: &TxHistory, commit: bool) -> bool {
    !history.parts.is_empty() && history.participants().all(|node| history.decision(node) == Some(commit))
}
