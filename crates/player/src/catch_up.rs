//! Simulates up to a distant time in slices, so that the page keeps responding.

use session::Session;

/// The sizes of slices, in steps.
struct Slices {
    first: u32,
    later: u32,
    /// The number of slices after which the replay waits for the user.
    count_max: u32,
}

/// A stranger's script can make every step slow. The first slice covers a typical shrunk run.
const SCRIPT_SLICES: Slices = Slices { first: 30_000, later: 8_000, count_max: 200 };
/// The first slice covers any step of a tour.
const LAB_SLICES: Slices = Slices { first: 400_000, later: 40_000, count_max: u32::MAX };

/// The action to take at the target time.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Arrival {
    Stay { plays: bool },
    Start { time_us: Option<u64> },
    Recording { time_us: Option<u64>, plays: bool },
}

pub(crate) enum Progress {
    Arrived,
    Unfinished,
    OutOfSlices,
}

/// A replay in progress.
#[derive(Clone, Debug)]
pub(crate) struct CatchUp {
    pub until_us: u64,
    pub arrival: Arrival,
    slices_done: u32,
    /// The session's step and digest after the latest slice.
    position: (u64, String),
}

impl CatchUp {
    pub const fn new(until_us: u64, arrival: Arrival) -> Self {
        Self { until_us, arrival, slices_done: 0, position: (0, String::new()) }
    }

    pub fn run_slice(&mut self, session: &mut Session) -> Progress {
        let slices = if session.run_as_opened().entry.info.takes_script() { SCRIPT_SLICES } else { LAB_SLICES };
        if session.advance(self.until_us, if self.slices_done == 0 { slices.first } else { slices.later }) {
            return Progress::Arrived;
        }
        if self.slices_done == slices.count_max {
            return Progress::OutOfSlices;
        }
        self.slices_done += 1;
        self.position = (session.step_count(), session.digest());
        Progress::Unfinished
    }

    /// Whether the session has moved or been replaced since the latest slice.
    pub fn is_interrupted(&self, session: &Session) -> bool {
        self.position != (session.step_count(), session.digest())
    }

    /// Whether `netsplit.ready` waits for this replay. It does not wait for a user's script or system, which may be very slow.
    pub fn delays_ready(&self, session: &Session) -> bool {
        match self.arrival {
            Arrival::Stay { .. } => false,
            Arrival::Start { .. } => session.run_as_opened().settings.source.is_none(),
            Arrival::Recording { .. } => true,
        }
    }
}
