//! The steady scenario: the queue, the workers, the line at the store, and the curves.

use lab::scene::*;

use super::super::oracle::Tally;
use super::super::pool::Pool;
use super::super::worker::Worker;
use super::super::{Config, Job};
use super::curves::Measurements;
use super::{flow, queued, shutdown_callout, strip};

const QUEUE: Target = Target::Board(Place::new(0, 0, 3));
const STORE: Target = Target::Board(Place::new(0, 3, 0));

/// The cells of the workers that `select` picks, the one with the oldest job first.
fn worker_cells(pool: Option<&Pool>, select: fn(Worker) -> Option<Job>, state: CellState) -> Vec<Cell> {
    let workers = pool.iter().flat_map(|pool| &pool.workers).enumerate();
    let mut picked: Vec<(Job, usize)> = workers.filter_map(|(index, &it)| Some((select(it)?, index + 1))).collect();
    picked.sort_unstable();

    let hue = (state != CellState::Waiting).then_some(0);
    picked.into_iter().map(|(_, number)| Cell::new(format!("W{number}"), hue).state(state)).collect()
}

pub(super) fn scene(pool: Option<&Pool>, config: &Config, tally: &Tally, measurements: &Measurements) -> Scene {
    let fetching =
        worker_cells(pool, |it| if let Worker::Fetching(job) = it { Some(job) } else { None }, CellState::Plain);
    let waiting =
        worker_cells(pool, |it| if let Worker::Waiting(job, _) = it { Some(job) } else { None }, CellState::Waiting);
    let storing =
        worker_cells(pool, |it| if let Worker::Storing(job) = it { Some(job) } else { None }, CellState::Active);
    let line = waiting.len();
    let busy = fetching.len() + storing.len();
    let title = format!("Workers (W): {busy} busy, {line} in line");

    let row = |label: &str, cells| Strip { label: label.into(), cells, ..Strip::default() };
    let rows = vec![
        Strip { capacity: Some(config.frontier as usize), ..strip("Job queue", &queued(pool), None, CellState::Plain) },
        row("Fetching", fetching),
        row("In line", waiting),
        Strip { capacity: Some(1), ..row("At store", storing) },
    ];
    Scene {
        board: [flow(title, rows, pool)].into_iter().chain(measurements.curves(config)).collect(),
        lesson: Some(Lesson::Part(0)),
        callout: pool.and_then(|pool| callout(pool, config, tally, measurements)),
        // The line at the store is forming.
        key_moment: measurements.points.len() == 1 && !measurements.is_settled() && (1..8).contains(&line),
        ..Scene::default()
    }
}

fn callout(pool: &Pool, config: &Config, tally: &Tally, measurements: &Measurements) -> Option<Callout> {
    if pool.is_stopped() {
        return Some(shutdown_callout(pool, QUEUE));
    }
    // The smallest pool that keeps the store busy.
    let knee = (config.fetch_us + config.store_us).div_ceil(config.store_us.max(1));
    let (size, is_saturated) = (pool.size as u64, tally.is_store_saturated(config));
    let (title, text) = if size > knee && is_saturated && !measurements.points.contains_key(&size) {
        ("Workers line up at the store.", "It is already saturated. Will the throughput still rise?".to_owned())
    } else if size > knee && is_saturated {
        (
            "More workers only wait longer.",
            "The store is already saturated. Each extra worker adds latency, not throughput.".to_owned(),
        )
    } else if !measurements.is_settled() || measurements.points.len() < 2 {
        return None;
    } else if is_saturated {
        ("This pool just saturates the store.", "It has the full throughput, and hardly anyone waits.".to_owned())
    } else {
        ("The store has idle time.", "Nobody waits for it, so another worker adds throughput.".to_owned())
    };
    Some(Callout::new(STORE, title, text))
}
