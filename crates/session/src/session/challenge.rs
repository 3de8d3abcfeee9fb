//! Checks whether a run has met one of its lab's challenges.

use sim::{Command, DiskMode};

use super::Session;

use lab::challenge::Challenge;

impl Session {
    /// Returns whether the run has met the challenge at the current time.
    #[must_use]
    pub fn has_met(&self, challenge: &Challenge) -> bool {
        let has_status =
            |id: &str, status: &str| self.verdicts().iter().any(|one| one.property == id && one.status == status);
        self.run_as_opened().variant.id == challenge.variant
            && has_status(challenge.property, challenge.status)
            && count_faults(self) <= challenge.faults_max
    }
}

/// Counts the faults injected so far. Repairs, requests and setting changes do not count.
fn count_faults(session: &Session) -> usize {
    let now_us = session.time_us();
    let is_fault = |command: &Command<serde_json::Value>| match command {
        Command::Crash(_)
        | Command::Pause(_)
        | Command::Cut { .. }
        | Command::Partition(_)
        | Command::Hold { .. }
        | Command::Message { .. }
        | Command::RemoveNode(_) => true,
        Command::Link { change, .. } => !change.resets(),
        Command::Clock { offset_us, drift_ppm, .. } => (*offset_us, *drift_ppm) != (0, 0),
        Command::Disk { mode, .. } => *mode != DiskMode::Normal,
        _ => false,
    };
    let run = session.run();
    run.commands.iter().filter(|stamped| stamped.at_us <= now_us && is_fault(&stamped.command)).count()
}
