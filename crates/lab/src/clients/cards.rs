//! Keeps clients' cards in step with the ledger.

use sim::NodeId;
use view::scene::{CallOutcome, Mark, Scene};

use super::ClientLedger;

/// Adds overdue work to each card that lists only finished calls, and marks that card's values as old. A card with only successes
/// gets the failure that has followed them.
pub(crate) fn show_overdue_work(scene: &mut Scene, ledger: &ClientLedger, now_us: u64) {
    let usual_us = ledger.limits().usual_us.min(ledger.window(now_us).length_us());
    for card in &mut scene.cards {
        let Some(outcomes) = card.outcomes.as_mut().filter(|all| !all.contains(&CallOutcome::Waiting)) else {
            continue;
        };
        // A lab may not notice that a client has given up.
        if outcomes.iter().all(|it| *it == CallOutcome::Ok)
            && !outcomes.is_empty()
            && has_failed_last(ledger, card.node)
        {
            outcomes.push(CallOutcome::Failed);
        }

        let waiting = ledger.waiting(NodeId(card.node as u32));
        let overdue = waiting.take_while(|&(.., began_us)| now_us - began_us > usual_us).count();
        if overdue == 0 {
            continue;
        }

        outcomes.extend(std::iter::repeat_n(CallOutcome::Waiting, overdue));
        for row in card.rows.iter_mut().filter(|row| row.mark != Mark::Wrong) {
            row.mark = Mark::Stale;
        }
    }
}

/// Whether a client's latest result is a failure.
fn has_failed_last(ledger: &ClientLedger, client: usize) -> bool {
    let accounts = || ledger.accounts().iter().filter(|account| account.flow.client.index() == client);
    let served_us = accounts().map(|account| account.served_us).max().unwrap_or(0);
    accounts().any(|account| account.failures.count > 0 && account.failures.ended_us > served_us)
}
