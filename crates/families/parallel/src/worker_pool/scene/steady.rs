//! The steady scenario: the queue, the workers, the line at the store, and the curves.

use lab::scene::*;

use super::super::Config;
use super::super::oracle::Tally;
use super::super::pool::Pool;
use super::super::worker::Worker;
use super::curves::Measurements;
use super::{fetching, flow, jobs_of, queued, shutdown_callout, strip};

const QUEUE: Target = Target::Board(Place::new(0, 0, 3));
const STORE: Target = Target::Board(Place::new(0, 3, 0));

pub(super) fn scene(pool: Option<&Pool>, config: &Config, tally: &Tally, measurements: &Measurements) -> Scene {
    let waiting = jobs_of(pool, |worker| if let Worker::Waiting(job, _) = worker { Some(job) } else { None });
    let storing = jobs_of(pool, |worker| if let Worker::Storing(job) = worker { Some(job) } else { None });
    let fetching = fetching(pool);
    let rows = vec![
        Strip { capacity: Some(config.frontier as usize), ..strip("Queue", &queued(pool), None, CellState::Plain) },
        strip("Fetching", &fetching, Some(0), CellState::Plain),
        strip("Waiting", &waiting, None, CellState::Waiting),
        Strip { capacity: Some(1), ..strip("Store", &storing, Some(0), CellState::Active) },
    ];
    let title = format!("{} working, {} waiting", fetching.len() + storing.len(), waiting.len());
    Scene {
        board: [flow(title, rows, pool)].into_iter().chain(measurements.curves(config)).collect(),
        callout: pool.and_then(|pool| callout(pool, config, tally, measurements)),
        // The line at the store is forming.
        key_moment: measurements.points.len() == 1 && !measurements.is_settled() && (1..8).contains(&waiting.len()),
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
