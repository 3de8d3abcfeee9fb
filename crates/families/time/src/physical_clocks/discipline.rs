//! The clock discipline: correcting the software clock by a sample, and bounding the error that remains.
//!
//! Corrections are slewed, so a software clock never goes back. RFC 5905 (§11.3) steps in either direction once an
//! offset above 128 ms has persisted. This lab steps without waiting, but only forward, as both Cristian's paper and
//! Gusella and Zatti's require. Kernels slew at 500 ppm; the default here is a hundred times faster, so that slewing is
//! visible.

use algorithms::physical_clocks::Measured;
use sim::clock::scale;
use sim::{Fx, bug};

use super::{Correction, HardwareClock, Node, Note, SERVER, Scheme};

/// A clock this far behind is stepped forward (RFC 5905's step threshold), in µs.
const STEP_THRESHOLD_US: i64 = 128_000;

/// A client's new measurement of the server's clock.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    /// The offset between the hardware clocks, and the round trip.
    pub measured: Measured,
    /// The server's correction, which turns its hardware clock into its software clock.
    pub server_correction: Correction,
    /// The client's counter at the start of the exchange, in µs.
    pub started_us: u64,
    /// PTP: the nonce of the exchange's sync.
    pub sync_nonce: Option<u64>,
}

/// The sample that a clock was last corrected by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SelectedSample {
    /// The round trip, in µs.
    pub delay_us: u64,
    /// The bound on the measurement's error, in µs.
    pub error_max_us: u64,
    /// The client's counter at the start of the exchange, in µs.
    pub started_us: u64,
    /// The amount that the server had left to slew, in µs.
    pub server_slew_us: u64,
}

/// A node's estimate of its software clock's error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErrorEstimate {
    /// The estimated lead over the server's clock, in µs.
    pub error_us: i64,
    /// The bound on the estimate's error, in µs.
    pub bound_us: u64,
}

impl Node {
    /// Corrects a client's clock with a new sample. NTP uses the best of the recent samples instead.
    pub(super) fn apply_sample(&mut self, sample: Sample, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let Sample { measured, server_correction, started_us, sync_nonce } = sample;
        // The offset to the server's software clock, once the server has finished slewing.
        let newest = Measured { offset_us: measured.offset_us.saturating_add(server_correction.target_us), ..measured };

        let (best, best_started_us) = match fx.config().scheme {
            Scheme::Ntp => self.filter_sample(newest, started_us),
            Scheme::Cristian | Scheme::Berkeley | Scheme::Ptp => (newest, started_us),
        };
        // A sample is used only once, and never after a newer one (RFC 5905 §10).
        let is_fresh = self.selected.is_none_or(|selected| selected.started_us < best_started_us);

        let (applied_us, _) = self.clock.added_and_left(hardware.counter_us);
        fx.note(Note::Measured {
            peer: SERVER,
            measured,
            elapsed_us: hardware.counter_us.saturating_sub(started_us),
            sync_nonce,
            behind_us: newest.offset_us.saturating_sub(applied_us),
            is_selected: is_fresh && best_started_us == started_us,
        });

        if is_fresh {
            self.selected = Some(SelectedSample {
                delay_us: best.delay_us,
                error_max_us: best.error_max_us(),
                started_us: best_started_us,
                server_slew_us: server_correction.remaining_us.unsigned_abs(),
            });
            self.adjust_clock(best.offset_us, hardware, fx);
        }
    }

    /// Slews the clock to a total correction of `target_us`, or steps it forward if it is far behind.
    pub(super) fn adjust_clock(&mut self, target_us: i64, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        let (applied_us, _) = self.clock.added_and_left(hardware.counter_us);
        let offset_us = target_us.saturating_sub(applied_us);

        if bug!(fx, steps_backwards) && offset_us != 0 {
            // Every correction is applied at once, even one that sets the clock back.
            return self.step_clock(offset_us, hardware, fx);
        }
        if offset_us >= STEP_THRESHOLD_US {
            self.step_clock(offset_us, hardware, fx);
        } else {
            self.clock.correct_by(hardware.counter_us, offset_us, fx.config().slew_ppm);
            fx.note(Note::Slewing(offset_us));
        }
    }

    /// Changes the clock by an offset at once.
    fn step_clock(&mut self, offset_us: i64, hardware: HardwareClock, fx: &mut Fx<'_, Self>) {
        self.clock.step(hardware.counter_us, offset_us);
        fx.note(Note::Stepped(offset_us));
    }

    /// Returns the node's estimate of its error, or `None` before the first measurement.
    ///
    /// The bound grows with the sample's age, because the clock may drift by up to `phi_ppm`.
    pub fn error_estimate(&self, hardware: HardwareClock, phi_ppm: u64) -> Option<ErrorEstimate> {
        let selected = self.selected?;
        let age_us = hardware.counter_us.saturating_sub(selected.started_us);
        // A slow clock also underestimates the sample's age, so divide by the slowest assumed clock rate.
        let phi_ppm = phi_ppm.min(900_000);
        let drift_us = scale(age_us, phi_ppm, 1_000_000 - phi_ppm);

        Some(ErrorEstimate {
            error_us: -self.correction(hardware).remaining_us,
            bound_us: selected.error_max_us.saturating_add(drift_us).saturating_add(selected.server_slew_us),
        })
    }
}
