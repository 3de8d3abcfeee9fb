//! The limits that a story's text alone can pass, so that it is refused before anything plays.

use lab::commands::COMMANDS_MAX;

use crate::problem::Problem;
use crate::story::Story;
use crate::story::action::Action;

/// The latest time of a scenario, in µs.
pub const TIME_US_MAX: u64 = 3_600_000_000;

pub fn too_much_time() -> Problem {
    Problem::new("a scenario covers at most one simulated hour")
}

/// The number of the first line whose requests or waits pass a limit, and the error.
pub fn first_excess(story: &Story) -> Option<(u32, Problem)> {
    let mut requests = 0;
    let mut waited_us: u64 = 0;
    for line in &story.lines {
        for action in line.action().into_iter().flat_map(Action::parts) {
            match action {
                Action::Request(request) => requests += request.times,
                Action::Wait(length_us) => waited_us = waited_us.saturating_add(*length_us),
                _ => {}
            }
        }

        if requests > COMMANDS_MAX {
            return Some((line.number, Problem::new(format!("a story makes at most {COMMANDS_MAX} requests"))));
        }
        if waited_us > TIME_US_MAX {
            return Some((line.number, too_much_time()));
        }
    }
    None
}
