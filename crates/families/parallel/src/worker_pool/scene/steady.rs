//! The steady scenario: the queue, the workers and the store from left to right, and the curves.

use lab::prelude::*;

use super::super::Config;
use super::super::oracle::Tally;
use super::super::pool::{Pool, task_of};
use super::super::worker::Worker;
use super::curves::Measurements;
use super::{flow, queued, shutdown_callout};

/// The indices of the first two tiles.
const QUEUE_TILE: usize = 0;
const STORE_TILE: usize = 1;
const QUEUE: Target = Target::Board(Place::new(0, QUEUE_TILE, 0));
const STORE: Target = Target::Board(Place::new(0, STORE_TILE, 0));

/// The fewest and the most rows. A small pool leaves a phone room for the curves.
const ROWS_MIN: u32 = 3;
const ROWS: u32 = 7;
/// The most columns of workers. With the queue and the store, they fit across a phone.
const POOL_COLUMNS: u32 = 3;
/// A tile spans two columns of the grid, so that any number of them can be centered.
const TILE_COLUMNS: u32 = 2;
/// Tiles show the last three digits of a job's number.
const JOB_NUMBERS: u32 = 1_000;

/// The workers that have not exited, with their indices.
fn running_workers(pool: &Pool) -> Vec<(usize, Worker)> {
    pool.workers.iter().copied().enumerate().filter(|(index, _)| !pool.runtime.has_exited(task_of(*index))).collect()
}

fn worker_tile(index: usize, worker: Worker) -> Tile {
    let (text, hue, state) = match worker {
        Worker::Idle => ("idle".to_owned(), None, CellState::Hollow),
        Worker::Fetching(job) | Worker::Reporting(job) => {
            (format!("job {}", job % JOB_NUMBERS), Some(0), CellState::Plain)
        }
        Worker::Waiting(..) => ("waiting".to_owned(), None, CellState::Waiting),
        Worker::Storing(job) => (format!("saves {}", job % JOB_NUMBERS), Some(0), CellState::Active),
    };
    Tile { title: format!("Worker {}", index + 1), text, hue, state, ..Tile::default() }
}

fn queue_tile(pool: Option<&Pool>, row: u32) -> Tile {
    let text = queued(pool).first().map_or("empty".to_owned(), |job| format!("next: {}", job % JOB_NUMBERS));
    Tile { at: (0, row), title: "Job queue".into(), text, ..Tile::default() }
}

fn store_tile(workers: &[(usize, Worker)], row: u32) -> Tile {
    let job = workers.iter().find_map(|(_, it)| if let Worker::Storing(job) = it { Some(job) } else { None });
    Tile {
        at: ((POOL_COLUMNS + 1) * TILE_COLUMNS, row),
        title: "Store".into(),
        text: job.map_or("idle".to_owned(), |job| format!("job {}", job % JOB_NUMBERS)),
        state: if job.is_some() { CellState::Active } else { CellState::Plain },
        ..Tile::default()
    }
}

/// Draws the workers as a block between the queue and the store. Only a single column has arrows, because several
/// would look like stages.
fn graph(pool: Option<&Pool>, workers: &[(usize, Worker)]) -> Graph {
    let mut tiles: Vec<Tile> = workers.iter().map(|&(index, worker)| worker_tile(index, worker)).collect();
    if pool.is_none() {
        tiles.iter_mut().for_each(|tile| tile.text = "down".to_owned());
    }
    if tiles.is_empty() {
        tiles.push(Tile {
            title: "Workers".into(),
            text: "exited".into(),
            state: CellState::Hollow,
            ..Tile::default()
        });
    }
    let tiles_max = (ROWS * POOL_COLUMNS) as usize;
    if tiles.len() > tiles_max {
        tiles.truncate(tiles_max - 1);
        let title = format!("+{} more", workers.len() - tiles.len());
        tiles.push(Tile { title, state: CellState::Hollow, ..Tile::default() });
    }

    let columns = (tiles.len() as u32).div_ceil(ROWS).max(1);
    let rows = (tiles.len() as u32).div_ceil(columns);
    let left = TILE_COLUMNS + (POOL_COLUMNS - columns) * TILE_COLUMNS / 2;
    // The pool's size decides, so that the picture keeps its height while workers exit.
    let is_small = pool.is_some_and(|pool| pool.size <= ROWS_MIN as usize) && rows <= ROWS_MIN;
    let grid_rows = if is_small { ROWS_MIN } else { ROWS };
    let top = (grid_rows - rows) / 2;

    let mut graph = Graph {
        arrangement: Arrangement::Grid {
            columns: (POOL_COLUMNS + 2) * TILE_COLUMNS,
            rows: grid_rows,
            tile_columns: TILE_COLUMNS,
        },
        chars: 9,
        tiles: vec![queue_tile(pool, grid_rows / 2), store_tile(workers, grid_rows / 2)],
        arrows: Vec::new(),
    };
    for (position, tile) in (0..).zip(tiles) {
        let column = position / rows;
        let index = graph.tiles.len();
        if columns == 1 {
            graph.arrows.push(Arrow { from: QUEUE_TILE, to: index, state: CellState::Plain });
            graph.arrows.push(Arrow { from: index, to: STORE_TILE, state: tile.state });
        }
        graph.tiles.push(Tile { at: (left + column * TILE_COLUMNS, top + position % rows), ..tile });
    }
    graph
}

pub(super) fn scene(pool: Option<&Pool>, config: &Config, measurements: &Measurements) -> Scene {
    let lost_workers = || (0..config.workers as usize).map(|index| (index, Worker::Idle)).collect();
    let workers = pool.map_or_else(lost_workers, running_workers);
    let busy = workers.iter().filter(|(_, it)| matches!(it, Worker::Fetching(_) | Worker::Storing(_))).count();
    let waiting = workers.iter().filter(|(_, it)| matches!(it, Worker::Waiting(..))).count();
    let title = match pool {
        Some(_) => format!("{busy} busy, {waiting} waiting for the store"),
        None => "The workers are down".to_owned(),
    };

    let part = flow(title, Content::Graph(graph(pool, &workers)), pool);
    Scene {
        board: [part].into_iter().chain(measurements.curves(config)).collect(),
        lesson: Some(Lesson::Part(0)),
        ..Scene::default()
    }
}

pub(super) fn callout(pool: &Pool, config: &Config, tally: &Tally, measurements: &Measurements) -> Option<Finding> {
    if pool.is_stopped() {
        return Some(shutdown_callout(pool, QUEUE));
    }
    // The smallest pool that keeps the store busy.
    let knee = (config.fetch_us + config.store_us).div_ceil(config.store_us.max(1));
    let (size, is_saturated) = (pool.size as u64, tally.is_store_saturated(config));
    let (id, title, text) = if size > knee && is_saturated && !measurements.points.contains_key(&size) {
        ("store-queue", "Workers line up at the store.", "It is already saturated. Will the throughput still rise?")
    } else if size > knee && is_saturated {
        let text = "A smaller pool saturates the store. Each worker beyond it adds latency, not throughput.";
        ("pool-too-large", "This pool is larger than it needs to be.", text)
    } else if !measurements.is_settled() || measurements.points.len() < 2 {
        return None;
    } else if is_saturated {
        let text = "It has the full throughput, and hardly anyone waits.";
        ("store-saturated", "This pool just saturates the store.", text)
    } else {
        ("store-idle", "The store has idle time.", "Nobody waits for it, so another worker adds throughput.")
    };
    Some(Finding::at(STORE, id, title, text))
}
