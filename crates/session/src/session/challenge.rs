//! Whether a run has achieved what its lab dares people to do.

use sim::{Command, DiskMode};

use super::Session;

use lab::challenge::Challenge;

impl Session {
    /// Whether the run has met a challenge by now.
    #[must_use]
    pub fn has_met(&self, challenge: &Challenge) -> bool {
        let stands =
            |id: &str, status: &str| self.verdicts().iter().any(|one| one.property == id && one.status == status);
        self.run_as_opened().variant.id == challenge.variant
            && stands(challenge.property, challenge.status)
            && faults(self) <= challenge.faults_max
    }
}

/// How many faults have been made by now. Repairs, requests and settings are none.
fn faults(session: &Session) -> usize {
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
