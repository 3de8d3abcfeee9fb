//! Checks that every client's clock comes close to the server's within a deadline.

use algorithms::physical_clocks::FILTER_STAGES;
use check::{At, Reason, span};
use sim::clock::scale;
use sim::{LinkProfile, NodeId, World};

use super::premises::{extra_drift_ppm, find_obstacle};
use super::{CONVERGES, MARGIN_US, NodeRecord, PhysicalOracle, hardware_clock, offset_text, software_time_us};
use crate::physical_clocks::clock::difference_us;
use crate::physical_clocks::{Config, Node, SERVER, Scheme, TIMEOUT_US};

/// A period in which a client is able to synchronize, but is not within the error limit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Divergence {
    pub since: At,
    /// The time that the client may take to converge, in µs.
    allowed_us: u64,
}

impl PhysicalOracle {
    /// Computes a client's error limit, looks for a reason why it need not converge, and checks its lead over the
    /// server.
    pub(super) fn observe_convergence(&mut self, at: At, client: NodeId, lead_us: i64, world: &World<Node>) {
        let config = world.config();
        // Berkeley's coordinator follows the drift of all clients.
        let involved =
            world.node_ids().filter(|&other| config.scheme == Scheme::Berkeley || other == SERVER || other == client);
        let drift_ppm = config.drift_ppm + extra_drift_ppm(world, involved);
        let limit_us = error_limit_us(config, &world.cluster().link, drift_ppm);

        self.record_of(client).obstacle = find_obstacle(world, client);
        self.check_convergence(at, client, lead_us, limit_us, || convergence_time_us(config, spread_us(world)));
    }

    /// Checks that a client without an obstacle does not stay beyond the error limit for too long.
    ///
    /// `allowed_us` computes the time allowed for converging. It is called only when a [`Divergence`] begins.
    pub(super) fn check_convergence(
        &mut self,
        at: At,
        client: NodeId,
        lead_us: i64,
        limit_us: u64,
        allowed_us: impl FnOnce() -> u64,
    ) {
        let record = self.record_of(client);
        record.is_running = true;
        record.is_synchronized = lead_us.unsigned_abs() <= limit_us;
        if record.is_synchronized || record.obstacle.is_some() {
            record.divergence = None;
            return;
        }

        let Divergence { since, allowed_us } =
            *record.divergence.get_or_insert_with(|| Divergence { since: at, allowed_us: allowed_us() });
        let correction_step = record.correction_step;
        if at.time_us - since.time_us > allowed_us {
            self.board.miss_with(&CONVERGES, at, |names| {
                let text = format!(
                    "{} has been able to sync since {} ms, but is still {}; the limit is {}",
                    names.of(client),
                    since.time_us / 1_000,
                    offset_text(lead_us),
                    span(limit_us)
                );
                Reason::new(text).involves([client, SERVER]).cites([since.step]).cites(correction_step)
            });
        }
    }

    /// Gives every client a new deadline, because a clock or a setting has changed.
    pub(super) fn restart_deadlines(&mut self) {
        for record in &mut self.nodes {
            record.divergence = None;
        }
    }

    pub(super) fn running_clients(&self) -> impl Iterator<Item = &NodeRecord> {
        self.nodes.iter().skip(1).filter(|record| record.is_running)
    }

    /// Updates the verdict. The check is suspended only if every unsynchronized client has an obstacle.
    pub(super) fn report_convergence(&mut self) {
        let unsynchronized = || self.running_clients().filter(|client| !client.is_synchronized);
        if self.running_clients().next().is_none() {
            self.board.excuse(&CONVERGES, "no client is running");
        } else if unsynchronized().any(|client| client.obstacle.is_none()) {
            self.board.lack(&CONVERGES);
        } else {
            let obstacle = unsynchronized().find_map(|client| client.obstacle);
            match obstacle {
                Some(why) => self.board.excuse(&CONVERGES, why),
                None => self.board.meet(&CONVERGES),
            }
        }
    }
}

/// Returns the largest error of a synchronized client while latency is symmetric, in µs.
pub fn error_limit_us(config: &Config, link: &LinkProfile, drift_ppm: u64) -> u64 {
    // Latency and queueing vary from message to message, and Cristian counts the processing time as latency too.
    let (low_us, high_us) = link.latency_us;
    let processing_us = if config.scheme == Scheme::Cristian { config.processing_us } else { 0 };
    let jitter_us = (high_us - low_us + config.queueing_us + processing_us) / 2;

    // The clocks drift apart until the next sample is selected.
    let sample_age_us = (FILTER_STAGES as u64 + 3) * config.poll_us + 2 * TIMEOUT_US;
    let drift_us = sample_age_us * 2 * drift_ppm / 1_000_000;

    // Berkeley's coordinator starts to slew before its corrections reach the clients.
    let head_start_us = (high_us + 2 * config.queueing_us) * config.slew_ppm / 1_000_000;

    jitter_us + drift_us + head_start_us + MARGIN_US
}

/// Returns the time allowed for clocks that are `spread_us` apart to converge: several polls, and the slewing.
fn convergence_time_us(config: &Config, spread_us: u64) -> u64 {
    let slewing_us = scale(spread_us, 1_000_000, config.slew_ppm.max(1));
    let polling_us = (FILTER_STAGES as u64 + 6) * config.poll_us + 4 * TIMEOUT_US;
    slewing_us.saturating_mul(2).saturating_add(polling_us)
}

/// Adds each running clock's remaining slew to its distance from the server's clock, and returns the maximum, in µs.
fn spread_us(world: &World<Node>) -> u64 {
    let server_us = software_time_us(world, SERVER).unwrap_or(0);
    let distance_us = |id: NodeId| {
        let node = world.node(id)?;
        let hardware = hardware_clock(world, id);
        let offset_us = difference_us(node.software_time_us(hardware), server_us).unsigned_abs();
        Some(offset_us.saturating_add(node.correction(hardware).remaining_us.unsigned_abs()))
    };
    world.node_ids().filter_map(distance_us).max().unwrap_or(0)
}
