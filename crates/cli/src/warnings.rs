//! Warnings about a user's system: settings without effect, and what its verdicts do not cover.

use session::{Run, Session};
use view::lens::system;

use crate::exit::Failure;
use crate::output::say;

/// The warnings on a run so far. Only a system has any.
pub fn of(session: &Session) -> Vec<String> {
    let system = session.ask(&system::Query).unwrap_or_default();
    let unjudged = system.unjudged.iter().map(|what| format!("{what}; use --for to run longer"));
    let limit = system.limit_reached.map(|limit| format!("{limit}, so a real system may differ"));
    system.warnings.into_iter().chain(unjudged).chain(limit).collect()
}

/// Prints the warnings on one run of this length, before it is repeated under many seeds.
pub fn before_seeds(run: &Run, time_us: u64) -> Result<(), Failure> {
    if run.entry.read_system.is_some() {
        let mut session = run.open()?;
        session.seek(time_us);
        print(&of(&session));
    }
    Ok(())
}

/// Prints the warnings on a system's file.
pub fn before_search(run: &Run) -> Result<(), Failure> {
    if run.entry.read_system.is_some() {
        print(&run.open()?.ask(&system::Query).unwrap_or_default().warnings);
    }
    Ok(())
}

fn print(warnings: &[String]) {
    for warning in warnings {
        say(&format!("warning: {warning}"));
    }
}
