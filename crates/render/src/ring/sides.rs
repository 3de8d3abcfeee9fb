//! Ranks the sides of a partition. Servers keep their positions on the ring, so the smaller sides are islands in the largest.

use view::Stage;

/// Numbers each node's side, from the largest to the smallest. A client that reaches several sides counts to the largest.
pub fn of(stage: &Stage) -> Vec<usize> {
    let mut by_size: Vec<usize> = (0..stage.sides.count()).collect();
    by_size.sort_by_key(|&side| stage.nodes.len() - stage.sides.members(side).count());
    let rank = |node| by_size.iter().position(|&side| Some(side) == stage.sides.of(node)).unwrap_or(0);
    (0..stage.nodes.len()).map(rank).collect()
}
