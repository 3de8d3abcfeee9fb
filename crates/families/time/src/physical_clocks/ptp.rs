//! A two-step protocol like PTP (IEEE 1588), with its delay request-response mechanism.
//!
//! 1. The master sends a *sync* at T1, which arrives at T2.
//! 2. The master sends T1 in a *follow-up*, because it learns that time only when the sync leaves.
//! 3. The client sends a *delay request* at T3, which arrives at T4.
//! 4. The master sends T4 in a *delay response*.
//!
//! The network card takes the timestamps, so they exclude queueing in the sender's operating system.

use algorithms::physical_clocks::ptp;
use sim::{Fx, NodeId, bug};

use super::clock::difference_us;
use super::discipline::Sample;
use super::{Correction, HardwareClock, Msg, Node, SERVER};

/// A client's progress in an exchange. A sync and its follow-up may arrive in either order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PtpExchange {
    sync: Option<ReceivedSync>,
    follow_up: Option<ReceivedFollowUp>,
    delay_request: Option<PendingDelayRequest>,
}

/// The latest sync at a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct ReceivedSync {
    nonce: u64,
    t2_us: u64,
    /// The client's counter at T2, in µs.
    started_us: u64,
}

/// The latest follow-up at a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct ReceivedFollowUp {
    nonce: u64,
    t1_us: u64,
    master_correction: Correction,
}

/// A delay request that awaits its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingDelayRequest {
    nonce: u64,
    sync_nonce: u64,
    t1_us: u64,
    t2_us: u64,
    /// The client's counter at T2, in µs.
    started_us: u64,
    /// `None` until the request has left the operating system.
    t3_us: Option<u64>,
    master_correction: Correction,
}

/// The master's side.
impl Node {
    /// Starts an exchange with every client.
    pub(super) fn send_syncs(&mut self, fx: &mut Fx<'_, Self>) {
        for client in fx.peers() {
            let nonce = Self::draw_nonce(fx);
            self.enqueue(client, Msg::Sync { nonce }, fx);
        }
    }

    /// Records T1 as a sync leaves the network card, and sends it in a follow-up.
    pub(super) fn on_sync_transmitted(
        &mut self,
        client: NodeId,
        nonce: u64,
        hardware: HardwareClock,
        fx: &mut Fx<'_, Self>,
    ) {
        let follow_up =
            Msg::FollowUp { nonce, sync_sent_us: hardware.time_us(), correction: self.correction(hardware) };
        self.enqueue(client, follow_up, fx);
    }

    /// Records T4, and sends it in a delay response.
    pub(super) fn on_delay_request(
        &mut self,
        client: NodeId,
        nonce: u64,
        hardware: HardwareClock,
        fx: &mut Fx<'_, Self>,
    ) {
        self.enqueue(client, Msg::DelayResponse { nonce, received_us: hardware.time_us() }, fx);
    }
}

/// The client's side.
impl Node {
    /// Records T2.
    pub(super) fn on_sync(&mut self, nonce: u64, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        self.ptp.sync = Some(ReceivedSync { nonce, t2_us: hardware.time_us(), started_us: hardware.counter_us });
        self.send_delay_request(fx);
    }

    /// Stores T1.
    pub(super) fn on_follow_up(
        &mut self,
        nonce: u64,
        t1_us: u64,
        master_correction: Correction,
        fx: &mut Fx<'_, Self>,
    ) {
        self.ptp.follow_up = Some(ReceivedFollowUp { nonce, t1_us, master_correction });
        self.send_delay_request(fx);
    }

    /// Sends the delay request once both a sync and its follow-up have arrived.
    fn send_delay_request(&mut self, fx: &mut Fx<'_, Self>) {
        let PtpExchange { sync: Some(sync), follow_up: Some(follow_up), .. } = self.ptp else { return };
        if sync.nonce != follow_up.nonce {
            return;
        }

        let nonce = Self::draw_nonce(fx);
        let request = PendingDelayRequest {
            nonce,
            sync_nonce: sync.nonce,
            t1_us: follow_up.t1_us,
            t2_us: sync.t2_us,
            started_us: sync.started_us,
            t3_us: None,
            master_correction: follow_up.master_correction,
        };
        self.ptp = PtpExchange { sync: None, follow_up: None, delay_request: Some(request) };
        self.enqueue(SERVER, Msg::DelayRequest { nonce }, fx);
    }

    /// Records T3 as a delay request leaves the network card.
    pub(super) const fn on_delay_request_transmitted(&mut self, nonce: u64, hardware: HardwareClock) {
        if let Some(request) = &mut self.ptp.delay_request
            && request.nonce == nonce
        {
            request.t3_us = Some(hardware.time_us());
        }
    }

    /// Completes the exchange with T4. The master's offset is ((T1 − T2) + (T4 − T3)) / 2.
    pub(super) fn on_delay_response(&mut self, nonce: u64, t4_us: u64, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        // Ignore duplicate and late responses.
        let is_match = |request: &mut PendingDelayRequest| request.nonce == nonce && request.t3_us.is_some();
        let Some(request) = self.ptp.delay_request.take_if(is_match) else { return };

        let mut measured = ptp(request.t1_us, request.t2_us, request.t3_us.unwrap_or(0), t4_us);
        if bug!(fx, ignores_delay) {
            // The sync is used as if it had taken no time to arrive.
            measured.offset_us = difference_us(request.t1_us, request.t2_us);
        }

        let sample = Sample {
            measured,
            server_correction: request.master_correction,
            started_us: request.started_us,
            sync_nonce: Some(request.sync_nonce),
        };
        self.apply_sample(sample, hardware, fx);
    }
}
