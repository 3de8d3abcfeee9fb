//! Turns the lengths of links in the picture into stretches, and chooses the latencies that the stage shows.
//!
//! Cards are not drawn at their positions in the run, so lengths are measured as the user sees them, relative to the size of
//! the picture. That happens only during a drag: the run records the resulting latencies, and no window changes them later.

use lab::commands::distance::Stretch;
use render::Spread;
use render::draw::distance::DistanceMarks;
use session::{Session, measured_peers};
use view::Stage;

/// The growth at which a link has the most stretch, as a share of the picture's diagonal.
const FULL_GROWTH: f64 = 0.42;
/// Stretches are multiples of this many percent.
const STRETCH_STEP: f64 = 5.0;
/// A node with more links than this gets labels on only three.
const LABELS_MAX: usize = 8;

/// The stretch that the picture gives a link. It rises fastest at first, because a phone leaves little room to drag.
pub(crate) fn stretch_of(spread: &Spread, a: usize, b: usize) -> Stretch {
    let length = spread.length(a, b);
    let usual = spread.usual_length(a, b);
    let none = Stretch::NONE.0 as f64;
    let percent = if length < usual {
        none * length / usual
    } else {
        let share = ((length - usual) / (FULL_GROWTH * spread.diagonal)).min(1.0);
        none + (Stretch::MAX.0 as f64 - none) * share * (2.0 - share)
    };
    Stretch(((percent / STRETCH_STEP).round() * STRETCH_STEP) as u64).max(Stretch::MIN)
}

/// The marks of a node that is being dragged: the latencies that its links would get.
pub(crate) fn held_marks(session: &Session, stage: &Stage, spread: &Spread, node: usize) -> DistanceMarks {
    let stretches = measured_peers(stage, node).into_iter().map(|peer| (peer, stretch_of(spread, node, peer)));
    let latencies_us = latencies_us(session, stage, node, stretches);
    DistanceMarks { node, home: Some(spread.homes[node]), latencies_us, is_held: true }
}

/// The marks of a node at rest: the latencies of those links that do not have their usual length.
pub(crate) fn resting_marks(session: &Session, stage: &Stage, spread: &Spread, node: usize) -> DistanceMarks {
    let stretch = |peer: usize| Some((peer, session.stretch(&stage.nodes[node].id, &stage.nodes[peer].id)?));
    let stretches =
        measured_peers(stage, node).into_iter().filter_map(stretch).filter(|&(_, stretch)| stretch != Stretch::NONE);
    let latencies_us = latencies_us(session, stage, node, stretches);
    DistanceMarks { node, home: stage.nodes[node].moved.then_some(spread.homes[node]), latencies_us, is_held: false }
}

/// The latencies, slowest first. Of too many, it keeps the slowest, the median and the fastest.
fn latencies_us(
    session: &Session,
    stage: &Stage,
    node: usize,
    stretches: impl Iterator<Item = (usize, Stretch)>,
) -> Vec<(usize, u64)> {
    let latency_us = |(peer, stretch): (usize, Stretch)| {
        Some((peer, session.mean_latency_us(&stage.nodes[node].id, &stage.nodes[peer].id, stretch)?))
    };
    let mut all: Vec<(usize, u64)> = stretches.filter_map(latency_us).collect();
    all.sort_by_key(|&(_, latency_us)| std::cmp::Reverse(latency_us));
    if all.len() > LABELS_MAX { vec![all[0], all[all.len() / 2], all[all.len() - 1]] } else { all }
}
