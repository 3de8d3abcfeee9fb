//! Adds up the money at a cut.

use std::collections::BTreeMap;

use view::global_state::{Cut, CutPoint, RecordedState};
use view::lens::space_time::SpaceTime;

/// A transfer that crosses a cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Crossing {
    /// The event that sent it.
    pub send: u32,
    pub amount: i64,
    /// Whether it was sent after the cut and received before it.
    pub is_from_future: bool,
}

/// The global state at a cut.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutSum {
    pub(super) state: RecordedState,
    pub(super) crossings: Vec<Crossing>,
    real_total: i64,
    is_by_hand: bool,
}

impl CutSum {
    /// Adds up the bookings in a diagram, unless a snapshot has recorded the state.
    #[must_use]
    pub fn new(diagram: &SpaceTime, cut: &Cut) -> Self {
        // Going backward: each process's balance before its later bookings, and at the cut.
        let (mut earlier_balances, mut balances) = (vec![None; cut.points.len()], vec![None; cut.points.len()]);
        let mut received_before_cut = BTreeMap::new();
        let mut crossings = Vec::new();
        for (index, event) in diagram.events.iter().enumerate().rev() {
            let process = event.process as usize;
            let booking = event.annotation.as_ref().and_then(|it| it.booking);
            let (Some(booking), Some(point)) = (booking, cut.points.get(process)) else { continue };
            // Skip a booking that a crash rolled back: it left $80, say, but the next one starts from $100.
            if earlier_balances[process].is_some_and(|balance| balance != booking.balance) {
                continue;
            }
            earlier_balances[process] = Some(booking.balance - booking.change);

            let is_before = point.is_none_or(|point| CutPoint { time_us: event.time_us, step: event.step } <= point);
            if is_before {
                balances[process].get_or_insert(booking.balance);
            }
            if booking.change > 0 {
                received_before_cut.insert(booking.transfer, is_before);
            } else if received_before_cut.remove(&booking.transfer).unwrap_or(false) != is_before {
                crossings.push(Crossing { send: index as u32, amount: -booking.change, is_from_future: !is_before });
            }
        }
        if cut.points.contains(&None) {
            crossings.clear();
        }

        let state = cut.recorded.clone().unwrap_or_else(|| RecordedState {
            balances: balances
                .into_iter()
                .zip(earlier_balances)
                .zip(&cut.opening_balances)
                .map(|((at_cut, first), &opening)| at_cut.or(first).or(Some(opening)))
                .collect(),
            in_flight: Some(crossings.iter().filter(|it| !it.is_from_future).map(|it| it.amount).sum()),
        });
        Self { state, crossings, real_total: cut.opening_balances.iter().sum(), is_by_hand: cut.recorded.is_none() }
    }

    /// The balances and the money in flight, once all are known.
    #[must_use]
    pub fn total(&self) -> Option<i64> {
        self.state.balances.iter().copied().chain([self.state.in_flight]).sum()
    }

    /// Describes the inconsistency, if there is one.
    #[must_use]
    pub fn fault(&self) -> Option<String> {
        let from_future: i64 = self.crossings.iter().filter(|it| it.is_from_future).map(|it| it.amount).sum();
        match self.total()? - self.real_total {
            _ if from_future > 0 => Some(format!("${from_future} arrives from the future")),
            0 => None,
            excess @ 1.. => Some(format!("${excess} counts twice")),
            excess => Some(format!("${} is missing", -excess)),
        }
    }

    pub(super) fn verdict(&self) -> String {
        let state = if self.total().is_some() { "consistent" } else { "recording" };
        let subject = if self.is_by_hand { "Your cut" } else { "Snapshot" };
        format!("{}: {}", subject, self.fault().as_deref().unwrap_or(state))
    }
}
