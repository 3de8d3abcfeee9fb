//! Checks each measured offset and each stated error bound against the true clocks.

use algorithms::physical_clocks::Measured;
use check::{At, Names, Reason, span};
use sim::clock::scale;
use sim::{NodeId, World};

use super::premises::extra_drift_ppm;
use super::{
    CONFIDENTLY_WRONG, MARGIN_US, PhysicalOracle, TRUTH_IN_BAND, WITHIN_HALF, client_of, hardware_clock, offset_text,
};
use crate::physical_clocks::clock::difference_us;
use crate::physical_clocks::{ErrorEstimate, Node, SERVER};

/// The largest measured offset that counts as no offset, in µs.
const NEGLIGIBLE_OFFSET_US: u64 = 1_000;

/// The smallest true error that counts as large, in µs.
const LARGE_ERROR_US: u64 = 10_000;

/// The tolerance for rounding in integer divisions, in µs.
const ROUNDING_US: u64 = 4;

/// A node's measurement of a peer's hardware clock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Measurement {
    pub node: NodeId,
    pub peer: NodeId,
    pub measured: Measured,
    /// The duration of the exchange by the node's clock, in µs.
    pub elapsed_us: u64,
}

/// A PTP sync that the master has sent.
#[derive(Clone, Copy, Debug)]
pub(super) struct SentSync {
    pub client: NodeId,
    pub nonce: u64,
    /// The simulated time at which the sync left, in µs.
    pub sent_us: u64,
}

impl PhysicalOracle {
    /// Checks a measurement, unless one of its two clocks was set during the exchange.
    pub(super) fn on_measurement(
        &mut self,
        at: At,
        measurement: Measurement,
        sync_nonce: Option<u64>,
        world: &World<Node>,
    ) {
        let Measurement { node, peer, measured, elapsed_us } = measurement;
        let config = world.config();
        let own_clock = hardware_clock(world, node);

        // The earliest time at which the exchange may have started, if it is known.
        let start_us = match sync_nonce {
            // A sync may have waited at a paused client, so `elapsed_us` does not tell when the sync was sent.
            Some(nonce) => self.sync_sent_us(node, nonce),
            // A clock runs at half speed or faster, so the exchange took at most twice `elapsed_us`.
            None => Some(at.time_us.saturating_sub(elapsed_us.saturating_mul(2).saturating_add(1_000))),
        };
        if sync_nonce.is_some() {
            self.assumptions.on_ptp_measurement(node, start_us, own_clock.counter_us);
        }

        if let Some(start_us) = start_us
            && self.is_undisturbed_since(node, start_us)
            && self.is_undisturbed_since(peer, start_us)
        {
            let true_offset_us = difference_us(hardware_clock(world, peer).time_us(), own_clock.time_us());
            let drift_ppm = extra_drift_ppm(world, [node, peer]) + config.drift_ppm + 1;
            self.check_measurement(at, measurement, true_offset_us, drift_ppm);
        }

        // A measurement that was delayed by an earlier fault may throw the clock further off, so the node's convergence
        // deadline restarts.
        let usual_delay_us =
            2 * (world.cluster().link.latency_us.1 + 2 * config.queueing_us) + config.processing_us + MARGIN_US;
        if measured.delay_us > usual_delay_us {
            self.record_of(node).divergence.take_if(|divergence| start_us < Some(divergence.since.time_us));
        }
    }

    /// Checks that a measured offset is within its error bound of the peer's true lead, allowing for drift.
    pub(super) fn check_measurement(&mut self, at: At, measurement: Measurement, true_offset_us: i64, drift_ppm: u64) {
        let Measurement { node, peer, measured, elapsed_us } = measurement;
        let drift_ppm = drift_ppm.min(900_000);
        let drift_us = scale(elapsed_us, 3 * drift_ppm, 1_000_000 - drift_ppm);
        let bound_us = if self.has_fast_link { measured.delay_us.div_ceil(2) } else { measured.error_max_us() };
        if measured.offset_us.abs_diff(true_offset_us) <= bound_us.saturating_add(drift_us) + ROUNDING_US {
            return;
        }

        let request_step = self.record_of(client_of(node, peer)).request_step;
        self.board.violate_with(&WITHIN_HALF, at, |names| {
            let text = format!(
                "{} measures that {} is {}, with a round trip of {}; it is really {}",
                names.of(node),
                names.of(peer),
                offset_text(measured.offset_us),
                span(measured.delay_us),
                offset_text(true_offset_us)
            );
            Reason::new(text).blames([node]).involves([peer]).cites(request_step)
        });
    }

    /// Checks a client's error estimate against its true lead over the server.
    ///
    /// If an assumption behind the estimate was broken, a wrong estimate is conceded instead of counting as a
    /// violation.
    pub(super) fn check_estimate(
        &mut self,
        at: At,
        client: NodeId,
        lead_us: i64,
        estimate: ErrorEstimate,
        broken_assumption: Option<&'static str>,
    ) {
        let is_within_bound = lead_us.abs_diff(estimate.error_us) <= estimate.bound_us.saturating_add(ROUNDING_US);
        // The consequences of a wrong measurement are not reported a second time.
        if is_within_bound || self.board.evidence(&WITHIN_HALF).is_some() {
            return;
        }

        let correction_step = self.record_of(client).correction_step;
        let reason = |names: &Names| {
            let text = format!(
                "{} states that it is {}, ± {}; it is {}",
                names.of(client),
                offset_text(estimate.error_us),
                span(estimate.bound_us),
                offset_text(lead_us)
            );
            Reason::new(text).blames([client]).involves([SERVER]).cites(correction_step)
        };
        match broken_assumption {
            Some(why) => self.board.concede_with(&TRUTH_IN_BAND, at, why, reason),
            None => self.board.violate_with(&TRUTH_IN_BAND, at, reason),
        }
    }

    /// Reports `CONFIDENTLY_WRONG` if a node measures a negligible offset from its peer, but its true error is large.
    pub(super) fn detect_hidden_error(
        &mut self,
        at: At,
        node: NodeId,
        peer: NodeId,
        behind_us: i64,
        world: &World<Node>,
    ) {
        let Some(error_us) = error_after_slewing(world, node, peer) else { return };

        if behind_us.unsigned_abs() <= NEGLIGIBLE_OFFSET_US && error_us.unsigned_abs() >= LARGE_ERROR_US {
            self.board.see(&CONFIDENTLY_WRONG, at, |names| {
                format!(
                    "{} measures that it is {}, and is {}",
                    names.of(node),
                    offset_text(-behind_us),
                    offset_text(error_us)
                )
            });
        }
    }

    /// Whether a node's error estimate can be checked: the node has noticed every change to its clock.
    pub(super) fn knows_its_clock(&self, node: NodeId) -> bool {
        self.nodes.get(node.index()).is_none_or(|record| !record.is_set_unnoticed)
    }

    /// Whether no command has set a hardware clock since a time.
    fn is_undisturbed_since(&self, node: NodeId, since_us: u64) -> bool {
        let set_us = self.nodes.get(node.index()).and_then(|record| record.set_us);
        set_us.is_none_or(|set_us| set_us < since_us)
    }

    /// Returns the simulated time at which a sync left, unless it has been forgotten.
    fn sync_sent_us(&self, client: NodeId, nonce: u64) -> Option<u64> {
        self.syncs.iter().find(|sync| sync.client == client && sync.nonce == nonce).map(|sync| sync.sent_us)
    }
}

/// Returns the lead of a node's software clock over its peer's, in µs.
///
/// As in a measurement, the peer's remaining slew counts as already applied. If the node is Berkeley's coordinator, so
/// does its own.
fn error_after_slewing(world: &World<Node>, id: NodeId, peer_id: NodeId) -> Option<i64> {
    let node = world.node(id)?;
    let peer = world.node(peer_id)?;
    let own_clock = hardware_clock(world, id);
    let peer_clock = hardware_clock(world, peer_id);

    let lead_us = difference_us(node.software_time_us(own_clock), peer.software_time_us(peer_clock));
    let own_slew_us = if id == SERVER { node.correction(own_clock).remaining_us } else { 0 };
    Some(lead_us.saturating_add(own_slew_us).saturating_sub(peer.correction(peer_clock).remaining_us))
}
