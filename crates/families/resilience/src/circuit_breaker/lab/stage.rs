//! The nodes' positions.

use lab::prelude::*;

use crate::circuit_breaker::SERVERS;

/// Places the caller in the middle, the services on its right and the clients on its left.
pub(super) fn positions(clients: u32) -> Vec<layout::Position> {
    let points = [(320, 370), (530, 260), (530, 480), (110, 230), (110, 370), (110, 510)];
    points.into_iter().take((SERVERS + clients) as usize).map(|(x, y)| layout::Position { x, y }).collect()
}
