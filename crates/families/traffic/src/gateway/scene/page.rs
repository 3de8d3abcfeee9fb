//! The page on the stage: its tiles, and the callout that explains them.

use lab::prelude::*;

use crate::gateway::oracle::{SLOW_US, Trace};
use crate::gateway::words::part_name;
use crate::gateway::{GATEWAY, Outcome, SERVICES, service_of};

/// Up to this fan-out, tiles are large and have names.
const NAMED_TILES_MAX: u32 = 12;
const DENSE_COLUMNS: u32 = 15;
/// A part is late once it takes half again as long as the page's fastest part, plus this margin.
const LATE_MARGIN_US: u64 = 20_000;

pub(super) const fn tile_place(part: usize) -> Place {
    Place::new(0, part, 0)
}

/// The time that a page has spent at the gateway.
fn age_us(page: &Trace, now_us: u64) -> u64 {
    page.ended.map_or_else(|| now_us.saturating_sub(page.came.time_us), |(took_us, _)| took_us)
}

/// The age at which a page's missing parts count as late.
pub(super) fn late_after_us(page: &Trace) -> u64 {
    page.fastest_us.map_or(SLOW_US, |fastest_us| fastest_us * 3 / 2 + LATE_MARGIN_US)
}

/// Whether a page was late, hedged or incomplete.
pub(super) fn is_notable(page: &Trace, now_us: u64) -> bool {
    age_us(page, now_us) > late_after_us(page)
        || !page.hedged.is_empty()
        || page.ended.is_some_and(|(_, outcome)| outcome != Outcome::Complete)
}

/// Whether a page is waiting for a late part from this service.
pub(super) fn is_held_up_by(page: &Trace, service: NodeId, now_us: u64) -> bool {
    page.ended.is_none()
        && age_us(page, now_us) > late_after_us(page)
        && (0..).zip(&page.parts).any(|(part, reply)| reply.is_none() && service_of(part) == service)
}

/// The second line and the look of a tile.
fn tile_look(page: &Trace, part: u32, now_us: u64) -> (String, CellState) {
    let age_us = age_us(page, now_us);
    match (page.parts[part as usize], page.ended) {
        (Some(_), Some((_, Outcome::Failed))) => ("wasted".into(), CellState::Hollow),
        (Some(reply), _) if reply.by_hedge => (duration(reply.after_us), CellState::Done),
        (Some(reply), _) if reply.after_us > late_after_us(page) => (duration(reply.after_us), CellState::Waiting),
        (Some(reply), _) => (duration(reply.after_us), CellState::Plain),
        (None, Some(_)) => ("missing".into(), CellState::AtRisk),
        (None, None) if page.hedged.contains(&part) => ("hedged".into(), CellState::Waiting),
        (None, None) if age_us > late_after_us(page) => ("late".into(), CellState::AtRisk),
        (None, None) => (String::new(), CellState::Hollow),
    }
}

/// Draws a page as a grid with one tile per part. Named tiles have one row per service, from the bottom up.
pub(super) fn tiles(page: Option<&Trace>, parts: u32, now_us: u64) -> BoardPart {
    let (small, services) = (parts > NAMED_TILES_MAX, SERVICES.len() as u32);
    let (columns, rows) = if small {
        (DENSE_COLUMNS, parts.div_ceil(DENSE_COLUMNS))
    } else {
        (parts.div_ceil(services).max(3), parts.min(services))
    };
    let tile = |part: u32| {
        let (text, state) = page.map_or((String::new(), CellState::Hollow), |page| tile_look(page, part, now_us));
        let (at, title) = if small {
            ((part % columns, part / columns), String::new())
        } else {
            ((part / services, rows - 1 - part % services), part_name(part))
        };
        let hue = if state == CellState::Plain { hue(1) } else { None };
        Tile { at, small, title, text, hue, state, ..Tile::default() }
    };
    let title = page.map_or_else(
        || "No page in progress".into(),
        |page| {
            let (arrived, age) = (page.parts.iter().flatten().count(), duration(age_us(page, now_us)));
            let has_timed_out = matches!(page.ended, Some((_, Outcome::Partial | Outcome::Failed)));
            format!("One page: {arrived} of {parts} parts, {age}{}", if has_timed_out { " timeout" } else { "" })
        },
    );
    let graph = Graph {
        arrangement: Arrangement::Grid { columns, rows, tile_columns: 1 },
        chars: if small { 2 } else { 8 },
        tiles: (0..parts).map(tile).collect(),
        arrows: Vec::new(),
    };
    BoardPart::new(title, Content::Graph(graph)).owned_by(GATEWAY.index())
}

/// Explains a notable page, and points at its slowest part.
pub(super) fn explain(page: &Trace, now_us: u64) -> Finding {
    let (parts, arrived) = (page.parts.len(), page.parts.iter().flatten().count());
    let slowest = (0..parts).max_by_key(|&part| page.parts[part].map_or(u64::MAX, |reply| reply.after_us));
    let (age, extra) = (duration(age_us(page, now_us)), quantity(page.hedged.len(), "extra call"));
    let hedge_won = page.parts.iter().flatten().any(|reply| reply.by_hedge);
    let (id, title, text) = match page.ended.map(|(_, outcome)| outcome) {
        None if !page.hedged.is_empty() => (
            "hedging",
            "The gateway hedges late calls.",
            "A second copy of each late call goes to another replica. The first reply wins.".into(),
        ),
        None if arrived == 0 => {
            ("no-parts-yet", "No part has arrived yet.", "The page waits for replies until its timeout.".into())
        }
        None => (
            "stragglers",
            if arrived + 1 == parts { "One straggler holds up the page." } else { "Stragglers hold up the page." },
            format!("With {arrived} of {parts} parts in, the client still sees nothing."),
        ),
        Some(Outcome::Complete) if hedge_won => (
            "hedge-won",
            "A hedged request won the race.",
            format!("The page was ready in {age}, at the cost of {extra}."),
        ),
        Some(Outcome::Complete) if !page.hedged.is_empty() => (
            "hedge-wasted",
            "Hedging did not help this page.",
            format!("The original calls answered first, so {extra} went to waste."),
        ),
        Some(Outcome::Complete) => (
            "slowest-part",
            "The slowest part set the page's latency.",
            format!("The fastest part took {}, but the page took {age}.", duration(page.fastest_us.unwrap_or(0))),
        ),
        Some(Outcome::Partial) if arrived == 0 => (
            "empty-page",
            "Timeout: the gateway sent an empty page.",
            format!("No part arrived within {age}. To the client, that is a failure."),
        ),
        Some(Outcome::Partial) => (
            "partial-page",
            "Timeout: the gateway sent a partial page.",
            format!("It stopped waiting after {age}, and sent {arrived} of {parts} parts."),
        ),
        Some(Outcome::Failed) => (
            "page-failed",
            "Timeout: the whole page failed.",
            format!("The gateway had {arrived} of {parts} parts, but sent only an error."),
        ),
    };
    Finding::at(Target::Board(tile_place(slowest.unwrap_or(0))), id, title, text)
}
