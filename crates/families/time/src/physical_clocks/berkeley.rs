//! The Berkeley algorithm (Gusella and Zatti 1989): all clocks move to their average, so no node needs the true time.
//!
//! In each round, the coordinator measures the offset of every client, with four timestamps as in NTP. It averages the
//! largest set of clocks that agree to within γ, and sends each client its correction.

use algorithms::physical_clocks::{Measured, berkeley};
use sim::{Fx, NodeId};

use super::discipline::SelectedSample;
use super::exchange::PollTrigger;
use super::messages::{Adjustment, TimeReply};
use super::{HardwareClock, Msg, Node, Note};

/// The coordinator's measurement of one client's clock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ClientReading {
    client: NodeId,
    nonce: u64,
    measured: Measured,
    /// The client's total correction once its slewing ends, in µs.
    target_us: i64,
}

impl ClientReading {
    /// Returns the lead of the client's software clock over the coordinator's, once both have finished slewing.
    const fn lead_us(&self, own_target_us: i64) -> i64 {
        self.measured.offset_us.saturating_add(self.target_us).saturating_sub(own_target_us)
    }
}

/// The coordinator's latest time request, as a client remembers it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LastPoll {
    nonce: u64,
    /// The client's counter when the request arrived, in µs.
    arrived_us: u64,
}

/// The coordinator's side.
impl Node {
    /// Asks every client for its time, if a new poll may start. A round that is still open ends first, with the
    /// readings collected so far.
    pub(super) fn start_round(&mut self, trigger: PollTrigger, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        if !self.may_poll(trigger, hardware) {
            return;
        }
        self.abandon_requests(fx);
        self.finish_round(hardware, fx);

        self.round = Some(Vec::new());
        for client in fx.peers() {
            self.send_time_request(client, hardware, fx);
        }
    }

    /// Adds a client's reading to the round, and ends the round once all clients have replied.
    pub(super) fn collect_reading(
        &mut self,
        client: NodeId,
        reply: TimeReply,
        measured: Measured,
        started_us: u64,
        hardware: HardwareClock,
        fx: &mut Fx<'_, Self>,
    ) {
        let reading = ClientReading { client, nonce: reply.nonce, measured, target_us: reply.correction.target_us };
        fx.note(Note::Measured {
            peer: client,
            measured,
            elapsed_us: hardware.counter_us.saturating_sub(started_us),
            sync_nonce: None,
            behind_us: reading.lead_us(self.correction(hardware).target_us),
            is_selected: true,
        });

        self.round.get_or_insert_default().push(reading);
        if self.pending.is_empty() {
            self.finish_round(hardware, fx);
        }
    }

    /// Ends a round: averages the clocks, corrects the coordinator's clock, and sends each responder its correction.
    fn finish_round(&mut self, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let readings = self.round.take().unwrap_or_default();
        if readings.is_empty() {
            return;
        }

        let own_target_us = self.correction(hardware).target_us;
        let leads_us: Vec<i64> = readings.iter().map(|reading| reading.lead_us(own_target_us)).collect();
        // The first change is the coordinator's, and the others are in the order of the readings.
        let changes_us = berkeley(&leads_us, fx.config().gamma_us);
        self.adjust_clock(own_target_us.saturating_add(changes_us[0]), hardware, fx);

        let server_slew_us = self.correction(hardware).remaining_us.unsigned_abs();
        for (reading, &change_us) in readings.iter().zip(&changes_us[1..]) {
            let adjustment = Adjustment {
                nonce: reading.nonce,
                target_us: reading.target_us.saturating_add(change_us),
                delay_us: reading.measured.delay_us,
                server_slew_us,
            };
            self.enqueue(reading.client, Msg::Adjust(adjustment), fx);
        }
    }
}

/// The client's side.
impl Node {
    /// Remembers the coordinator's request, so that only the correction of this round is accepted.
    pub(super) const fn remember_poll(&mut self, nonce: u64, hardware: HardwareClock) {
        self.last_poll = Some(LastPoll { nonce, arrived_us: hardware.counter_us });
    }

    /// Applies the coordinator's correction, unless it is a duplicate or belongs to an earlier round.
    pub(super) fn on_adjust(&mut self, adjustment: Adjustment, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let Adjustment { nonce, target_us, delay_us, server_slew_us } = adjustment;
        let Some(poll) = self.last_poll.take_if(|poll| poll.nonce == nonce) else { return };

        let error_max_us = delay_us.div_ceil(2);
        self.selected = Some(SelectedSample { delay_us, error_max_us, started_us: poll.arrived_us, server_slew_us });
        self.adjust_clock(target_us, hardware, fx);
    }
}
