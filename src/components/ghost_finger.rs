//! A ghost finger that shows the gesture that an explainer asks for.

use leptos::prelude::*;
use view::geometry::Point;

/// A hand whose index finger points at the origin.
const HAND: &str = "M-3 2a3 3 0 0 1 6 0v8l11 2.5q4 1 3.5 5L16 29H0l-10-11q2-4 7 1z";

/// Draws a dotted path, and a hand that travels along it. A single point is a tap, and an empty path draws nothing.
pub fn ghost_finger(path: &[Point]) -> AnyView {
    let hand = view! { <circle r="9"></circle><path class="ghost-hand" d=HAND></path> };
    match path {
        [] => ().into_any(),
        [Point { x, y }] => {
            view! { <g class="ghost-finger tap" transform=format!("translate({x:.1} {y:.1})")>{hand}</g> }.into_any()
        }
        _ => {
            let points: Vec<String> = path.iter().map(|Point { x, y }| format!("{x:.1} {y:.1}")).collect();
            let d = format!("M{}", points.join("L"));
            let track = format!("path('{d}')");
            view! { <g class="ghost-finger"><path class="ghost-path" d=d></path><g style:offset-path=track>{hand}</g></g> }
                .into_any()
        }
    }
}
