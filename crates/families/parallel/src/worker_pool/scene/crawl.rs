//! The crawl: a tree of the pages seen so far, and the pages on their way through the pool.

use lab::prelude::*;

use super::super::oracle::Tally;
use super::super::pool::Pool;
use super::super::worker::Worker;
use super::super::{Config, Job};
use super::{fetching, flow, jobs_of, queued, shutdown_callout, strip};

/// The tree shows five levels.
const SHOWN_PAGES: Job = 121;
/// The first page of the fifth level, whose pages are stacked below their parents.
const FIRST_LEAF: Job = 40;

const ROOT: Target = Target::Board(Place::new(0, 0, 0));

pub(super) fn scene(pool: Option<&Pool>, config: &Config, tally: &Tally) -> Scene {
    let held: Vec<Job> = pool.iter().flat_map(|pool| &pool.coordinator.held).copied().collect();
    let blocked = jobs_of(pool, |worker| if let Worker::Reporting(page) = worker { Some(page) } else { None });
    let stages = [
        ("Held", held, None, CellState::Plain),
        ("Frontier", queued(pool), None, CellState::Waiting),
        ("Fetching", fetching(pool), Some(0), CellState::Active),
        ("Blocked", blocked, None, CellState::AtRisk),
    ];
    let mut graph =
        Graph { arrangement: Arrangement::Grid { columns: 54, rows: 7, tile_columns: 2 }, ..Graph::default() };
    let pages: Vec<Job> =
        (0..SHOWN_PAGES).filter(|page| pool.is_some_and(|pool| pool.coordinator.seen.contains(page))).collect();
    for (index, &page) in pages.iter().enumerate() {
        let (hue, state) = match stages.iter().find(|(_, jobs, ..)| jobs.contains(&page)) {
            Some(&(_, _, hue, state)) => (hue, state),
            None if tally.fetch_steps[page as usize].is_some() => (None, CellState::Done),
            None => (None, CellState::Hollow),
        };
        graph.tiles.push(Tile { at: position(page), title: format!("page {page}"), hue, state, ..Tile::default() });
        if page > 0
            && let Ok(from) = pages.binary_search(&((page - 1) / 3))
        {
            let state = if state == CellState::Hollow { CellState::Lost } else { CellState::Plain };
            graph.arrows.push(Arrow { from, to: index, state });
        }
    }
    let mut rows: Vec<_> = stages.iter().map(|(label, jobs, hue, state)| strip(label, jobs, *hue, *state)).collect();
    rows[1].capacity = Some(config.frontier as usize);
    let strips = Strips { columns: 22, chars: 4, label_chars: 9, rows, ..Strips::default() };
    let metrics = &tally.metrics;
    let title = format!("{} of {} pages fetched, {} dropped", metrics.fetched, config.pages, metrics.dropped);
    Scene {
        board: vec![
            BoardPart::new(title, Content::Graph(graph)),
            flow("Pages in the pool".into(), Content::Strips(strips), pool).on_new_row(),
        ],
        key_moment: pool.is_some_and(|pool| !stages[3].1.is_empty() && !pool.runtime.is_deadlocked()),
        ..Scene::default()
    }
}

/// Returns a page's column and row in the tree.
fn position(page: Job) -> (u32, u32) {
    if page >= FIRST_LEAF {
        return (2 * ((page - FIRST_LEAF) / 3), 4 + (page - FIRST_LEAF) % 3);
    }
    let (mut first, mut width, mut row) = (0, 27, 0);
    while page > 3 * first {
        (first, width, row) = (3 * first + 1, width / 3, row + 1);
    }
    (2 * ((page - first) * width + width / 2), row)
}

pub(super) fn callout(pool: &Pool, tally: &Tally) -> Option<Finding> {
    let (id, title, text) = if pool.runtime.is_deadlocked() {
        let text = "The coordinator waits for room in the frontier. The workers wait to report to it.";
        ("deadlock", "Deadlock: each side waits for the other.", text)
    } else if pool.is_stopped() {
        return Some(shutdown_callout(pool, ROOT));
    } else if tally.metrics.dropped > 0 {
        let text = "The frontier was full. Later links skip these hollow pages, so nobody fetches them.";
        ("pages-dropped", "Pages are marked as seen, then dropped.", text)
    } else if pool.is_finished() {
        ("crawl-complete", "The crawl is complete.", "The seen set kept any page from being fetched twice.")
    } else if !pool.coordinator.held.is_empty() {
        ("frontier-full", "The frontier is full.", "New links wait at the coordinator until there is room.")
    } else {
        return None;
    };
    Some(Finding::at(ROOT, id, title, text))
}
