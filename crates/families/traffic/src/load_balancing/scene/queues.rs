//! The servers' queues on one scale, and the two servers that the balancer has just compared.

use lab::prelude::*;
use lab::scene::*;

use super::REQUEST_HUE;
use super::cards::{fails_open, in_rotation, queue_length, server_name};
use crate::load_balancing::lab::PACE;
use crate::load_balancing::{BALANCER, Config, Node, Note, Sessions, Strategy};

/// The most servers whose queues are on the board. With more, each has a short queue beside its card.
const ROWS_MAX: u32 = 8;
/// The length of a queue that fills its row. If one is longer, all shrink to fit.
const FULL_LENGTH: usize = 30;
/// Up to this scale, each request is a cell of its own.
const CELLS_MAX: usize = 60;
/// The position at the end of a row.
const ROW_END: usize = 1_000;

/// The hues of the candidate that got the request, and of the other one.
const PICKED_HUE: Option<u32> = Some(2);
const PASSED_OVER_HUE: Option<u32> = Some(1);
/// Picks are too frequent to follow, so one stays on the stage for up to a second.
const HOLD_US: u64 = PACE.window_us / 4;

/// The numbers of the two servers that were compared for one request.
#[derive(Clone, Copy)]
pub(super) struct Comparison {
    picked: usize,
    passed_over: usize,
    at_us: u64,
}

impl Comparison {
    /// Whether the queues still agree with it: the picked one has grown by no more than the request that it got.
    fn is_current(self, world: &World<Node>) -> bool {
        queue_length(self.picked, world) <= queue_length(self.passed_over, world) + 1
    }

    pub fn hue_of(self, number: usize) -> Option<u32> {
        match number {
            _ if number == self.picked => PICKED_HUE,
            _ if number == self.passed_over => PASSED_OVER_HUE,
            _ => None,
        }
    }
}

/// Whether the balancer chooses each server from two random ones. Sticky sessions and failing open overrule that.
fn compares_two(world: &World<Node>) -> bool {
    let config = world.config();
    matches!(config.policy, Strategy::P2c | Strategy::Latency)
        && config.sessions != Sessions::Sticky
        && world.is_up(BALANCER)
        && !fails_open(world)
}

/// Returns the comparison to show after a step, given the one that was shown before it.
pub(super) fn follow(shown: Option<Comparison>, record: &Record<Node>, world: &World<Node>) -> Option<Comparison> {
    if !compares_two(world) {
        return None;
    }
    let shown = shown.filter(|it| in_rotation(it.picked, world) && in_rotation(it.passed_over, world));
    let is_held = shown.is_some_and(|it| record.time_us < it.at_us + HOLD_US && it.is_current(world));
    let Some(&Note::Picked(server)) = record.notes().find(|note| !is_held && matches!(note, Note::Picked(_))) else {
        return shown;
    };

    let picked = world.config().number_of(server)?;
    let [first, second] = world.node(BALANCER)?.dispatcher()?.latest_candidates()?;
    if first == second {
        // A server that is drawn twice is compared with no other.
        return shown;
    }
    Some(Comparison { picked, passed_over: if picked == first { second } else { first }, at_us: record.time_us })
}

pub(super) const fn is_on_board(config: &Config) -> bool {
    config.queue_chart && config.servers <= ROWS_MAX
}

/// Returns the place of a server's queue, for a callout.
pub(super) fn target(number: usize, config: &Config) -> Target {
    if is_on_board(config) {
        Target::Board(Place::new(0, number, 950))
    } else {
        Target::Shelf(Config::server(number).index())
    }
}

pub(super) fn board(comparison: Option<Comparison>, world: &World<Node>) -> BoardPart {
    let lengths: Vec<usize> = (0..world.config().servers as usize).map(|number| queue_length(number, world)).collect();
    let full_length = lengths.iter().copied().fold(FULL_LENGTH, usize::max);
    let row = |(number, &length): (usize, &usize)| {
        let candidate_hue = comparison.and_then(|it| it.hue_of(number));
        let result = match candidate_hue {
            _ if !world.is_up(Config::server(number)) => (Verdict::Bad, "down".to_owned()),
            _ if !in_rotation(number, world) => (Verdict::Bad, "ejected".to_owned()),
            PICKED_HUE => (Verdict::Good, format!("{length} waiting")),
            _ => (Verdict::Neutral, format!("{length} waiting")),
        };
        let bars = bars(length, full_length, candidate_hue);
        BarRow { label: server_name(number), bars, result: Some(result), ..BarRow::default() }
    };
    let rows = lengths.iter().enumerate().map(row).collect();
    let ranges = Ranges { rows, label_chars: 8, result_chars: 10, ..Ranges::default() };
    let title = match comparison {
        None => "The queue at each server".to_owned(),
        Some(it) => format!("It picked {} over {}", server_name(it.picked), server_name(it.passed_over)),
    };
    BoardPart::new(title, Content::Ranges(ranges)).owned_by(BALANCER.index())
}

/// Draws a queue with its head at the end of the row. A candidate's next place has an outline, so an empty one shows too.
fn bars(length: usize, full_length: usize, candidate_hue: Option<u32>) -> Vec<Bar> {
    let position = |requests: usize| (String::new(), (ROW_END - requests * ROW_END / full_length) as u32);
    let bar = |from: usize, until: usize| Bar {
        low: position(until),
        high: position(from),
        hue: candidate_hue.or(REQUEST_HUE),
        ..Bar::default()
    };

    let mut bars: Vec<Bar> = if full_length <= CELLS_MAX {
        (0..length).map(|index| bar(index, index + 1)).collect()
    } else {
        (length > 0).then(|| bar(0, length)).into_iter().collect()
    };
    if candidate_hue.is_some() && length < full_length {
        bars.push(Bar { state: CellState::Pending, ..bar(length, length + 1) });
    }
    bars
}
