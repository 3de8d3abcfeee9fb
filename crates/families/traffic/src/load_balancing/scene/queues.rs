//! The servers' queues on one scale, and the two servers that the balancer has just compared.

use lab::prelude::*;

use super::REQUEST_HUE;
use super::cards::{fails_open, in_rotation, is_failing, queue_length, server_letters, server_name};
use crate::load_balancing::lab::PACE;
use crate::load_balancing::{BALANCER, Config, Node, Note, Sessions, Strategy};

/// The most servers whose queues are on the board. With more, each has a short queue beside its card.
const ROWS_MAX: u32 = 8;
/// The length of a queue that fills its row. If one is longer, all shrink to fit.
const FULL_LENGTH: usize = 20;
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
    /// Whether the queues still agree with it. Later requests soon change them.
    fn is_current(self, world: &World<Node>) -> bool {
        !picks_shorter_queue(world.config())
            || queue_length(self.picked, world) <= queue_length(self.passed_over, world)
    }

    /// It has no numbers, because the queues change several times while it is shown.
    fn title(self, config: &Config) -> String {
        if !picks_shorter_queue(config) {
            return format!("It picked {} over {}", server_name(self.picked), server_name(self.passed_over));
        }
        let picked = server_letters(self.picked);
        let other = server_letters(self.passed_over);
        format!("It compared {picked} with {other}, and picked {picked}")
    }

    pub fn hue_of(self, number: usize, world: &World<Node>) -> Option<u32> {
        match number {
            _ if !self.is_current(world) => None,
            _ if number == self.picked => PICKED_HUE,
            _ if number == self.passed_over => PASSED_OVER_HUE,
            _ => None,
        }
    }
}

/// Whether the lengths of two queues explain a pick. Weights, latencies and old reports can favor the longer one.
fn picks_shorter_queue(config: &Config) -> bool {
    config.policy == Strategy::P2c && !config.unequal && config.counts_us == 0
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
    let passed_over = if picked == first { second } else { first };
    let picked_length = queue_length(picked, world);
    let passed_over_length = queue_length(passed_over, world);

    // The balancer also counts requests on the wire, so the queues do not explain every pick. A tie is the last resort.
    let is_overdue = shown.is_none_or(|it| record.time_us >= it.at_us + 2 * HOLD_US);
    let is_clear = picked_length < passed_over_length || (is_overdue && picked_length == passed_over_length);
    if picks_shorter_queue(world.config()) && !is_clear {
        return shown;
    }
    Some(Comparison { picked, passed_over, at_us: record.time_us })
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
        let candidate_hue = comparison.and_then(|it| it.hue_of(number, world));
        let result = match candidate_hue {
            _ if !world.is_up(Config::server(number)) => (Verdict::Bad, "down".to_owned()),
            _ if !in_rotation(number, world) => (Verdict::Bad, "ejected".to_owned()),
            _ if is_failing(number, world) => (Verdict::Bad, "failing".to_owned()),
            PICKED_HUE => (Verdict::Good, format!("{length} waiting")),
            _ => (Verdict::Neutral, format!("{length} waiting")),
        };
        let bars = bars(length, full_length, candidate_hue);
        BarRow { label: server_name(number), bars, result: Some(result), ..BarRow::default() }
    };
    let rows = lengths.iter().enumerate().map(row).collect();
    let ranges = Ranges { rows, label_chars: 8, result_chars: 10, ..Ranges::default() };
    let title = match comparison.filter(|it| it.is_current(world)) {
        None => "The queue at each server".to_owned(),
        Some(it) => it.title(world.config()),
    };
    BoardPart::new(title, Content::Ranges(ranges)).owned_by(BALANCER.index())
}

/// Draws a queue with its head at the end of the row. The picked server's next place has an outline.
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
    if candidate_hue == PICKED_HUE && length < full_length {
        bars.push(Bar { state: CellState::Pending, ..bar(length, length + 1) });
    }
    bars
}
