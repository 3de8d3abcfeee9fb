//! Hardware and software clocks.
//!
//! A node's *software* clock is its *hardware* clock plus a correction. Measurements compare hardware clocks, so that
//! slewing does not distort them, and the correction is sent separately.

use algorithms::physical_clocks::Slewed;
use sim::clock::{Clock, WALL_AT_START_US, scale};
use sim::{Fx, NodeId};

use super::ptp::PtpExchange;
use super::{Config, Node, Note};

/// A hardware clock at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HardwareClock {
    /// The monotonic counter, in µs.
    pub counter_us: u64,
    /// The clock's reading minus the counter, in µs. It changes only when the clock is set.
    pub base_us: i64,
}

impl HardwareClock {
    /// Returns the clock's reading, in µs.
    pub const fn time_us(self) -> u64 {
        self.counter_us.saturating_add_signed(self.base_us)
    }

    /// Returns the reading with a software correction, in µs.
    pub fn corrected_us(self, correction: &Slewed) -> u64 {
        let (applied_us, _) = correction.added_and_left(self.counter_us);
        self.time_us().saturating_add_signed(applied_us)
    }
}

/// A node's correction to its hardware clock, at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Correction {
    /// The total once slewing ends, in µs.
    pub target_us: i64,
    /// The amount left to slew, in µs.
    pub remaining_us: i64,
}

impl Config {
    /// Returns a node's hardware clock: its machine's clock readings, with the configured offset and drift.
    pub fn hardware_clock(&self, node: NodeId, monotonic_us: u64, wall_us: i64) -> HardwareClock {
        let rate_ppm = 1_000_000_u64.saturating_add_signed(self.initial_drift_ppm(node));
        let machine_offset_us = difference_us(wall_us, monotonic_us);
        HardwareClock {
            counter_us: scale(monotonic_us, rate_ppm, 1_000_000),
            base_us: (WALL_AT_START_US as i64)
                .saturating_add(self.initial_offset_us(node))
                .saturating_add(machine_offset_us),
        }
    }

    /// Returns a node's hardware clock at the true time `now_us`, given its machine's clock.
    pub fn hardware_clock_at(&self, node: NodeId, clock: &Clock, now_us: u64) -> HardwareClock {
        self.hardware_clock(node, clock.monotonic_us(now_us), clock.signed_wall_us(now_us))
    }
}

impl Node {
    /// Reads the hardware clock. If it has been set since the last reading, all measurements are discarded.
    pub(super) fn read_clock(&mut self, fx: &mut Fx<'_, Self>) -> HardwareClock {
        let hardware = fx.config().hardware_clock(self.me, fx.monotonic_us(), fx.signed_wall_us());
        if hardware.base_us != self.base_us {
            fx.note(Note::ClockSet(hardware.base_us.saturating_sub(self.base_us)));
            self.base_us = hardware.base_us;
            self.discard_measurements(hardware);
        }
        hardware
    }

    /// Stops slewing, and drops all samples and unfinished exchanges.
    fn discard_measurements(&mut self, hardware: HardwareClock) {
        self.clock.correct(hardware.counter_us, 0);
        self.filter.clear();
        self.selected = None;

        self.pending.clear();
        self.serving.clear();
        self.round = None;
        self.last_poll = None;
        self.ptp = PtpExchange::default();
    }

    /// Returns the software clock's reading, in µs.
    pub fn software_time_us(&self, hardware: HardwareClock) -> u64 {
        hardware.corrected_us(&self.clock)
    }

    /// Returns the current correction.
    pub fn correction(&self, hardware: HardwareClock) -> Correction {
        let (applied_us, remaining_us) = self.clock.added_and_left(hardware.counter_us);
        Correction { target_us: applied_us.saturating_add(remaining_us), remaining_us }
    }
}

/// Returns the signed difference `a_us − b_us` of two clock readings, or 0 if it overflows.
pub fn difference_us(a_us: impl Into<i128>, b_us: impl Into<i128>) -> i64 {
    i64::try_from(a_us.into() - b_us.into()).unwrap_or(0)
}
