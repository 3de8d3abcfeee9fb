//! Chooses the direction, the level of detail and the scale that show the most in a viewport.

use view::geometry::Size;
use view::scene::Flow;

use super::graph::Graph;
use super::labels::LabelSize;
use super::layers::ordered_layers;
use super::place::{Route, Sizes, Style};
use crate::layout::Viewport;
use crate::layout::detail::Detail;
use crate::layout::plan::Plan;

/// The levels of detail, the richest first.
const LEVELS: [(Detail, LabelSize); 9] = [
    (Detail::Full(3), LabelSize::Full),
    (Detail::Full(1), LabelSize::Full),
    (Detail::Compact(1), LabelSize::Full),
    (Detail::Compact(1), LabelSize::Short),
    (Detail::Compact(1), LabelSize::Tiny),
    (Detail::Line, LabelSize::Tiny),
    (Detail::Compact(0), LabelSize::Full),
    (Detail::Compact(0), LabelSize::Short),
    (Detail::Compact(0), LabelSize::Tiny),
];
/// The most cards that scroll in order to keep their values. More become an overview.
const SCROLLED_CARDS_MAX: usize = 12;
/// Below this width, calls go downward.
const NARROW_WIDTH: f64 = 640.0;
/// A narrow window is flat from this width and aspect ratio on, as one side of a comparison is on a laptop.
const FLAT_WIDTH_MIN: f64 = 460.0;
const FLAT_ASPECT_MIN: f64 = 1.3;

/// The default picture in a viewport. Its plan has a seat for each card.
pub struct Fitted {
    pub plan: Plan,
    pub routes: Vec<Route>,
    pub scale: f64,
    pub labels: LabelSize,
    pub is_overview: bool,
}

pub fn best(graph: &Graph, viewport: Viewport, may_grow: bool) -> Fitted {
    let unit = viewport.scale_min;
    let window = viewport.size_in_units();
    let layers = ordered_layers(graph);
    let styles = LEVELS
        .iter()
        .flat_map(|&(detail, labels)| [Flow::Right, Flow::Down].map(|flow| Style { detail, labels, flow }));
    let choices: Vec<Sizes<'_>> = styles.map(|style| Sizes::new(graph, &layers, style)).collect();

    let zoom_to_fit =
        |sizes: &Sizes<'_>| (window.width / sizes.min_size().width).min(window.height / sizes.min_size().height);
    let has_values = |sizes: &Sizes<'_>| sizes.style.detail != Detail::Compact(0);
    let fitted = |sizes: &Sizes<'_>, size: Size, zoom: f64| {
        let (plan, routes) = sizes.place(size);
        let is_overview = zoom < 1.0 || !has_values(sizes);
        Fitted { plan, routes, scale: unit * zoom, labels: sizes.style.labels, is_overview }
    };
    let grown = |sizes: &Sizes<'_>, Size { width, height }: Size| {
        fitted(sizes, Size::new(width.max(window.width).ceil(), height.max(window.height).ceil()), 1.0)
    };

    // Rotating the picture is the last resort, after dropping detail and, in a narrow window, scrolling. So a new label seldom
    // changes its direction, and the two sides of a comparison look alike.
    let is_narrow = window.width < NARROW_WIDTH;
    // Scrolling would hide half of a flat window's picture, and the two sides of a comparison scroll separately.
    let is_flat = is_narrow && window.width >= FLAT_WIDTH_MIN.max(FLAT_ASPECT_MIN * window.height);
    let flow = if is_narrow && !is_flat { Flow::Down } else { Flow::Right };
    let is_rotated = |sizes: &Sizes<'_>| sizes.style.flow != flow;
    let fitting = choices.iter().filter(|it| zoom_to_fit(it) >= 1.0).min_by_key(|it| (!has_values(it), is_rotated(it)));
    let is_small = graph.cards.len() <= SCROLLED_CARDS_MAX;
    let scrolled = choices
        .iter()
        .filter(|it| is_small && viewport.scrolls && has_values(it) && it.min_size().width <= window.width);
    let prefers_scrolling = |scrolled: &Sizes<'_>, fitting: &Sizes<'_>| {
        let avoids_rotation = flow == Flow::Down && is_rotated(fitting) && !is_rotated(scrolled);
        !is_flat && (avoids_rotation || !has_values(fitting))
    };
    if let Some(shortest) = scrolled.min_by_key(|it| (is_rotated(it), it.min_size().height as u32))
        && fitting.is_none_or(|it| prefers_scrolling(shortest, it))
    {
        return grown(shortest, shortest.min_size());
    }
    if may_grow && (!is_small || fitting.is_none()) {
        let Size { width, height } = choices[0].min_size();
        return grown(&choices[0], Size::new(1.1 * width, height));
    }

    let largest = || choices.iter().rev().max_by_key(|sizes| (1e3 * zoom_to_fit(sizes)) as u32);
    let sizes = fitting.or_else(largest).expect("there are levels");
    // Arrows get a share of any spare room before the cards are enlarged.
    let zoom_max = zoom_to_fit(sizes);
    let zoom = if zoom_max < 1.0 { zoom_max } else { (0.9 * zoom_max).min(viewport.scale_max / unit).max(1.0) };
    fitted(sizes, Size::new(window.width / zoom, window.height / zoom), zoom)
}
