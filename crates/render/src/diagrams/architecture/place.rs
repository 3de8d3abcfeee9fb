//! Turns ordered layers into seats and routes.
//!
//! The *main* axis is the direction of the calls, and the *cross* axis runs along a layer. Edges are straight within a layer and
//! bend only in the gaps between layers, so none can pass behind a card.

use view::geometry::{Point, Size};
use view::scene::Flow;

use super::detour::s_curve;
use super::graph::Graph;
use super::labels::{self, LabelSize};
use crate::diagrams::layering::Layers;
use crate::layout::detail::Detail;
use crate::layout::diagram::STACK_OFFSET;
use crate::layout::plan::{Plan, Seat};
use crate::layout::spec::NodeSpec;
use crate::shapes::rect::Rect;

const MARGIN: f64 = 8.0;
/// The width of a lane without a label.
const LANE: f64 = 8.0;
/// The space between the labels of adjacent lanes.
const LABEL_GAP: f64 = 5.0;
/// The straight end of an edge, for its arrowhead.
const TIP: f64 = 8.0;
/// The most that edges are apart where they meet a card.
const PORT_PITCH: f64 = 14.0;
/// The indexes of a segment's two ends.
const START: usize = 0;
const END: usize = 1;
/// The share of a row's slack on each side of a card, and of a lane for an edge.
const CARD_SLACK_SHARE: f64 = 0.5;
const LANE_SLACK_SHARE: f64 = 0.125;
/// The most spare room that goes into each gap, and around each card.
const GAP_SLACK_MAX: f64 = 110.0;
const CARD_SLACK_MAX: f64 = 64.0;
const ALIGNMENT_SWEEPS: usize = 12;

/// A size along the main axis and the cross axis.
#[derive(Clone, Copy)]
struct Extent {
    main: f64,
    cross: f64,
}

#[derive(Clone, Copy)]
pub struct Style {
    pub detail: Detail,
    pub labels: LabelSize,
    pub flow: Flow,
}

impl Style {
    /// Converts between (x, y) and (main, cross).
    fn orient(self, point: Point) -> Point {
        if self.flow == Flow::Down { Point::new(point.y, point.x) } else { point }
    }

    fn extent(self, Size { width, height }: Size) -> Extent {
        let (main, cross) = if self.flow == Flow::Down { (height, width) } else { (width, height) };
        Extent { main, cross }
    }

    fn size(self, main: f64, cross: f64) -> Size {
        if self.flow == Flow::Down { Size::new(cross, main) } else { Size::new(main, cross) }
    }

    fn card_size(self, card: &NodeSpec) -> Size {
        let Size { width, height } = self.detail.size(card);
        match self.detail {
            Detail::Compact(0) => Size::new((card.label_width + 12.0).max(60.0), height + 4.0),
            Detail::Compact(_) => Size::new((card.label_width + 12.0).max(86.0), height),
            _ => Size::new(width, height),
        }
    }
}

/// The line of an edge, and the center of the room for its label.
#[derive(Clone, Default)]
pub struct Route {
    pub points: Vec<Point>,
    pub label: Option<Point>,
}

/// The room that something takes on the cross axis, on either side of its center line.
#[derive(Clone, Copy)]
struct Span {
    before: f64,
    after: f64,
}

impl Span {
    fn centered(width: f64) -> Self {
        Self { before: width / 2.0, after: width / 2.0 }
    }

    fn width(self) -> f64 {
        self.before + self.after
    }
}

/// The part of an edge between two adjacent layers.
#[derive(Clone, Copy)]
struct Segment {
    edge: usize,
    ends: [usize; 2],
    /// The size of the label that it carries.
    label: Option<Extent>,
}

impl Segment {
    fn span(&self) -> Span {
        Span::centered(self.label.map_or(LANE, |label| label.cross + LABEL_GAP))
    }
}

/// The room between two layers.
#[derive(Clone, Default)]
struct Gap {
    segments: Vec<Segment>,
    /// The length over which all segments are straight, for their labels.
    straight: f64,
    min_length: f64,
}

/// The sizes of a graph's parts in one style.
pub struct Sizes<'a> {
    pub style: Style,
    graph: &'a Graph,
    layers: &'a Layers,
    bodies: Vec<Extent>,
    /// By vertex.
    spans: Vec<Span>,
    /// The length of each layer on the main axis.
    depths: Vec<f64>,
    gaps: Vec<Gap>,
}

impl<'a> Sizes<'a> {
    pub fn new(graph: &'a Graph, layers: &'a Layers, style: Style) -> Self {
        let mut sizes = Self {
            style,
            graph,
            layers,
            bodies: graph.cards.iter().map(|card| style.extent(style.card_size(card))).collect(),
            spans: vec![Span::centered(LANE); layers.layer_of.len()],
            depths: vec![0.0; layers.rows.len()],
            gaps: vec![Gap::default(); layers.rows.len() - 1],
        };
        sizes.measure_cards();
        sizes.measure_edges();
        sizes
    }

    fn measure_cards(&mut self) {
        let status = self.style.extent(Size::new(0.0, self.style.detail.status_height()));
        for (card, &Extent { main, cross }) in self.bodies.iter().enumerate() {
            let after = cross / 2.0 + status.cross.max(STACK_OFFSET + 2.0);
            self.spans[card] = Span { before: cross / 2.0 + STACK_OFFSET, after };
            let depth = &mut self.depths[self.layers.layer_of[card]];
            *depth = depth.max(main + status.main);
        }
        if self.style.flow == Flow::Right {
            for (body, &layer) in self.bodies.iter_mut().zip(&self.layers.layer_of) {
                body.main = self.depths[layer];
            }
        }
    }

    fn measure_edges(&mut self) {
        for (index, (edge, chain)) in self.graph.edges.iter().zip(&self.layers.chains).enumerate() {
            let mut label = labels::room(edge, self.style.labels, self.style.flow).map(|size| self.style.extent(size));
            // A long edge has its label in its first lane.
            if chain.len() > 2
                && let Some(Extent { main, cross }) = label.take()
            {
                self.spans[chain[1]] = Span::centered(cross + LABEL_GAP);
                let depth = &mut self.depths[self.layers.layer_of[chain[1]]];
                *depth = depth.max(main);
            }
            for pair in chain.windows(2) {
                let segment = Segment { edge: index, ends: [pair[0], pair[1]], label };
                self.gaps[self.layers.layer_of[pair[0]]].segments.push(segment);
            }
        }

        for gap in &mut self.gaps {
            let longest = gap.segments.iter().filter_map(|it| it.label).map(|label| label.main).fold(0.0, f64::max);
            let bend = (14.0 + 3.0 * gap.segments.len() as f64).min(90.0);
            (gap.straight, gap.min_length) = match self.style.labels {
                LabelSize::Tiny => (0.0, bend.max(longest + 8.0) + TIP),
                _ => (longest, longest + bend + 2.0 * TIP),
            };
        }
    }

    fn row_width(&self, row: &[usize]) -> f64 {
        row.iter().map(|&vertex| self.spans[vertex].width()).sum()
    }

    /// The least width and height of the picture.
    pub fn min_size(&self) -> Size {
        let main = self.depths.iter().sum::<f64>() + self.gaps.iter().map(|gap| gap.min_length).sum::<f64>();
        let labeled = self.gaps.iter().filter(|gap| gap.straight > 0.0);
        let gaps = labeled.map(|gap| gap.segments.iter().map(|segment| segment.span().width()).sum());
        let cross = self.layers.rows.iter().map(|row| self.row_width(row)).chain(gaps).fold(0.0, f64::max);
        self.style.size(main + 2.0 * MARGIN, cross + 2.0 * MARGIN)
    }

    /// Fills a picture of this size, which is at least [`Self::min_size`].
    pub fn place(&self, size: Size) -> (Plan, Vec<Route>) {
        let Extent { main, cross } = self.style.extent(size);
        let starts = self.layer_starts(main);
        let centers = self.centers(cross);
        let seat = |(card, &body): (usize, &Extent)| {
            let layer = self.layers.layer_of[card];
            let center = Point::new(starts[layer] + body.main / 2.0, centers[card]);
            let Size { width, height } = self.style.size(body.main, body.cross);
            Seat::new(layer, self.style.detail, Rect::around(self.style.orient(center), width, height))
        };

        let mut routes = vec![Route::default(); self.graph.edges.len()];
        for layer in 0..self.gaps.len() {
            self.route_gap(layer, &starts, &centers, cross, &mut routes);
        }
        for ((route, edge), chain) in routes.iter_mut().zip(&self.graph.edges).zip(&self.layers.chains) {
            if let [_, lane, _, ..] = chain[..] {
                let layer = self.layers.layer_of[lane];
                route.label = Some(Point::new(starts[layer] + self.depths[layer] / 2.0, centers[lane]));
            }
            for point in route.points.iter_mut().chain(&mut route.label) {
                *point = self.style.orient(*point);
            }
            if chain.first() == Some(&edge.to) {
                route.points.reverse();
            }
        }

        let bounds = Rect::new(0.0, 0.0, size.width, size.height);
        let seats = self.bodies.iter().enumerate().map(seat).collect();
        let nodes_area = bounds.grown(-STACK_OFFSET - 1.0);
        (Plan { bounds, map: bounds, nodes_area, flow: self.style.flow, seats, ..Plan::default() }, routes)
    }

    /// The start of each layer on the main axis. A short gap with many edges gets more of the spare room.
    fn layer_starts(&self, length: f64) -> Vec<f64> {
        let spare = (length - self.style.extent(self.min_size()).main).max(0.0);
        let slack = (spare - (spare / 3.0).min(24.0)).min(GAP_SLACK_MAX * self.gaps.len() as f64);
        let weight = |gap: &Gap| gap.segments.len() as f64 / gap.min_length.sqrt();
        let total: f64 = self.gaps.iter().map(weight).sum();
        let mut starts = vec![MARGIN + (spare - slack) / 2.0];
        for (layer, gap) in self.gaps.iter().enumerate() {
            starts.push(starts[layer] + self.depths[layer] + gap.min_length + slack * weight(gap) / total);
        }
        starts
    }

    /// The center of each vertex on the cross axis: as near to its neighbors as its layer allows.
    fn centers(&self, length: f64) -> Vec<f64> {
        let Layers { rows, neighbors, .. } = self.layers;
        let mut centers = vec![length / 2.0; self.spans.len()];
        for row in (0..ALIGNMENT_SWEEPS).flat_map(|_| rows.iter().rev().chain(rows)) {
            let slack = (0.7 * (length - 2.0 * MARGIN - self.row_width(row)) / row.len() as f64).min(CARD_SLACK_MAX);
            let target = |&vertex: &usize| {
                let others = || neighbors[vertex].iter().flatten().map(|&other| centers[other]);
                let count = others().count();
                let center = if count == 0 { centers[vertex] } else { others().sum::<f64>() / count as f64 };
                let span = self.spans[vertex];
                let is_card = vertex < self.bodies.len();
                let extra = slack * if is_card { CARD_SLACK_SHARE } else { LANE_SLACK_SHARE };
                Target { center, span: Span { before: span.before + extra, after: span.after + extra } }
            };
            let mut targets: Vec<Target> = row.iter().map(target).collect();
            // Slack toward the picture's edges would only bend arrows.
            if let Some((&first, &last)) = row.first().zip(row.last()) {
                targets[0].span.before = self.spans[first].before;
                targets[row.len() - 1].span.after = self.spans[last].after;
            }
            for (&vertex, center) in row.iter().zip(spread(&targets, length)) {
                centers[vertex] = center;
            }
        }

        let first = centers.iter().zip(&self.spans).map(|(center, span)| center - span.before).fold(length, f64::min);
        let last = centers.iter().zip(&self.spans).map(|(center, span)| center + span.after).fold(0.0, f64::max);
        centers.iter().map(|center| (center + (length - first - last) / 2.0).round()).collect()
    }

    /// The place where a segment meets one of its ends. The edges of a card are in the order of their other ends.
    fn port(&self, segment: &Segment, end: usize, centers: &[f64]) -> f64 {
        let (vertex, other) = (segment.ends[end], segment.ends[opposite(end)]);
        let Some(body) = self.bodies.get(vertex) else { return centers[vertex] };
        let siblings = &self.layers.neighbors[vertex][opposite(end)];
        let rank = siblings.iter().filter(|&&it| centers[it] < centers[other]).count();
        let count = siblings.len() as f64;
        centers[vertex] + (rank as f64 - (count - 1.0) / 2.0) * ((body.cross - 4.0) / count).min(PORT_PITCH)
    }

    /// Extends the routes through the gap after a layer.
    fn route_gap(&self, layer: usize, starts: &[f64], centers: &[f64], length: f64, routes: &mut [Route]) {
        let gap = &self.gaps[layer];
        let mut segments = Vec::new();
        for segment in &gap.segments {
            segments.push(PortedSegment { segment, ports: [START, END].map(|end| self.port(segment, end, centers)) });
        }

        // Labels line up at the side of the gap where fewer edges share a card.
        let label_side = if self.crowding(gap, END) <= self.crowding(gap, START) { END } else { START };
        segments.sort_by(|a, b| a.ports[label_side].total_cmp(&b.ports[label_side]));
        let targets = segments.iter().map(|it| Target { center: it.ports[label_side], span: it.segment.span() });
        let lanes = spread(&targets.collect::<Vec<_>>(), length);

        // The bends before and after the straight part share the gap. The one that moves farther sideways gets more.
        let [first_bend, second_bend] = [START, END].map(|end| {
            segments.iter().zip(&lanes).map(|(it, lane)| (it.ports[end] - lane).abs()).fold(4.0, f64::max).sqrt()
        });
        let gap_start = starts[layer] + self.depths[layer];
        let gap_end = starts[layer + 1] - TIP;
        let straight_from = gap_start + (gap_end - gap_start - gap.straight) * first_bend / (first_bend + second_bend);

        for (&PortedSegment { segment, ports: [from, to] }, &lane) in segments.iter().zip(&lanes) {
            let route = &mut routes[segment.edge];
            route
                .points
                .extend(self.bodies.get(segment.ends[START]).map(|body| Point::new(starts[layer] + body.main, from)));
            if gap.straight > 0.0 {
                route.points.extend(s_curve(Point::new(gap_start, from), Point::new(straight_from, lane)));
                route.points.extend(s_curve(Point::new(straight_from + gap.straight, lane), Point::new(gap_end, to)));
                route.label = Some(Point::new(straight_from + gap.straight / 2.0, lane));
            } else {
                route.points.extend(s_curve(Point::new(gap_start, from), Point::new(gap_end, to)));
            }
            route.points.push(Point::new(gap_end + TIP, to));
        }
    }

    /// The number of edges that share a card with a labeled segment, at one end of a gap.
    fn crowding(&self, gap: &Gap, end: usize) -> usize {
        let labeled = gap.segments.iter().filter(|segment| segment.label.is_some());
        labeled.map(|segment| self.layers.neighbors[segment.ends[end]][opposite(end)].len()).sum()
    }
}

/// A segment, with the places on the cross axis at which it meets its ends.
struct PortedSegment<'a> {
    segment: &'a Segment,
    ports: [f64; 2],
}

/// The place that an item wants, and the room that it needs around it.
struct Target {
    center: f64,
    span: Span,
}

const fn opposite(end: usize) -> usize {
    if end == START { END } else { START }
}

/// Places items in order and without overlap, with the least squared distance from their targets (pool adjacent violators).
fn spread(targets: &[Target], length: f64) -> Vec<f64> {
    /// A run of touching items, with the sum of the shifts that they want from a tight packing.
    struct Block {
        sum: f64,
        count: usize,
    }
    let mean = |block: &Block| block.sum / block.count as f64;

    let mut blocks = Vec::new();
    let mut packed = Vec::new();
    let mut used = 0.0;
    for Target { center, span } in targets {
        packed.push(used + span.before);
        let mut block = Block { sum: center - used - span.before, count: 1 };
        used += span.width();
        while let Some(last) = blocks.pop_if(|last| mean(last) > mean(&block)) {
            block = Block { sum: block.sum + last.sum, count: block.count + last.count };
        }
        blocks.push(block);
    }

    let shifts = blocks.iter().flat_map(|block| std::iter::repeat_n(mean(block), block.count));
    shifts.zip(packed).map(|(shift, center)| center + shift.min(length - MARGIN - used).max(MARGIN)).collect()
}
