//! Draws graphs: nodes, the items they hold, and labeled edges.

mod edges;
mod layout;

use view::geometry::{Point, Size};
use view::pane::{Edge, Graph, Item, Layout, Node, Pattern};
use view::shapes::Anchor;

use self::edges::{Area, LABEL_LINE_HEIGHT, Label, LabelPlacer, along, has_opposite, route};
use self::layout::{LAYER_PITCH, NODE_HEIGHT, circle, layered, tree};
use super::drawing::{BlockDrawing, Draw};
use super::item::{MARK_SIZE, PILL_RADIUS, TARGET_SIZE, background, draw_mark, item_key, item_width, text_style};
use super::lines::arrow;
use super::text::{LINE_HEIGHT, TextStyle, bold_width, label, text, text_width};
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::{Color, Rect};

/// Room for the name of a node that holds something, in pixels.
const TITLE_HEIGHT: f64 = 24.0;
/// Room for a remark, in pixels: its least width, and its height.
const REMARK_SIZE: Size = Size::new(68.0, 20.0);
/// The height of a count on its edge, in pixels.
const COUNT_HEIGHT: f64 = 16.0;
/// The space around the graph, in pixels.
const MARGIN: Size = Size::new(6.0, 8.0);
/// The gap between chips in a node, in pixels.
const CHIP_GAP: f64 = 4.0;
/// The maximum number of chips in a row.
const ROW_MAX: usize = 5;
/// The same, in a graph that would otherwise have to scroll.
const NARROW_ROW_MAX: usize = 2;

impl Draw for Graph {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let top = drawing.caption(&self.caption);
        drawing.grow_to(text_width(&self.caption), top);
        let nodes = visible_nodes(self);
        if nodes.is_empty() {
            return drawing;
        }

        let ends: Vec<(usize, usize)> = visible_edges(self).map(|edge| (edge.from, edge.to)).collect();
        let mut placed = place(self, ROW_MAX, &ends, width);
        if placed.width > width {
            placed = place(self, NARROW_ROW_MAX, &ends, width);
        }
        let Placed { grid, sizes, centers, routes, width } = placed;

        let edges = || visible_edges(self).zip(&routes);
        let counts: Vec<_> = edges().map(|(edge, points)| count_area(edge, points, &ends)).collect();
        let mut taken: Vec<Area> = centers.iter().zip(&sizes).map(|(&center, &size)| Area::new(center, size)).collect();
        taken.extend(counts.iter().flatten());
        let mut placer = LabelPlacer { width, taken, routes: &routes };
        let labels: Vec<Label> = edges().map(|(edge, points)| placer.place(&edge.item.text, points)).collect();

        // Shift everything below the caption.
        let highest = placer.taken.iter().map(|it| it.center.y - it.half.height).fold(f64::MAX, f64::min);
        let lowest = placer.taken.iter().map(|it| it.center.y + it.half.height).fold(0.0, f64::max);
        let shift_y = top + MARGIN.height - highest;

        // Labels and counts are drawn above all edges and nodes.
        let mut overlay = Drawing::default();
        for (((edge, points), count), label) in edges().zip(counts).zip(labels) {
            add_edge(&mut drawing, &mut overlay, self, PlacedEdge { edge, points, count, label }, shift_y);
        }
        for (index, node) in nodes.iter().enumerate() {
            let Size { width, height } = sizes[index];
            let area = Rect::around(centers[index], width, height).moved(Point::new(0.0, shift_y));
            let out = drawing.part(item_key(&node.item), Some(node.item.clone()), area);
            if self.cycle.contains(&index) {
                out.rect(area.grown(3.0), PILL_RADIUS, fill(Color::Fault));
            }
            draw_node(out, node, area);
            add_chips(&mut drawing, node.holds.as_deref().unwrap_or_default(), area, grid.columns);
        }
        *drawing.decoration("words") = overlay;

        let mut bottom = lowest + shift_y + MARGIN.height;
        let more = self.nodes.len() - nodes.len();
        if more > 0 {
            let at = Point::new(width / 2.0, bottom + LINE_HEIGHT / 2.0);
            label(drawing.decoration("more"), at, &format!("and {more} more"), Anchor::Middle);
            bottom += LINE_HEIGHT;
        }
        drawing.grow_to(width, bottom);
        drawing
    }
}

/// The positions of a graph's nodes and edges, in a drawing of this width.
struct Placed {
    grid: ChipGrid,
    sizes: Vec<Size>,
    centers: Vec<Point>,
    routes: Vec<Vec<Point>>,
    width: f64,
}

/// Lays out a graph and centers it in `width`, or in more if it needs that.
fn place(graph: &Graph, row_max: usize, ends: &[(usize, usize)], width: f64) -> Placed {
    let nodes = visible_nodes(graph);
    let grid = ChipGrid::new(nodes, row_max);
    let sizes: Vec<Size> = nodes.iter().map(|node| node_size(node, &grid)).collect();
    let widths: Vec<f64> = sizes.iter().map(|size| size.width).collect();
    let straight = vec![Vec::new(); ends.len()];
    let (mut centers, mut bends) = match graph.layout {
        Layout::Layered => layered(&widths, ends),
        Layout::Tree => (tree(&widths, ends), straight),
        Layout::Circle => (circle(&widths), straight),
        Layout::Given => (given_centers(nodes, &grid, &widths, width), straight),
    };

    // Layers are as far apart as tall nodes need.
    let tallest = sizes.iter().map(|size| size.height).fold(NODE_HEIGHT, f64::max);
    let stretch = if graph.layout == Layout::Given { 1.0 } else { (LAYER_PITCH + tallest - NODE_HEIGHT) / LAYER_PITCH };
    let (left, right) = x_range(&centers, &widths);
    let width = (right - left + 2.0 * MARGIN.width).max(width);
    for point in centers.iter_mut().chain(bends.iter_mut().flatten()) {
        point.x += width / 2.0 - (left + right) / 2.0;
        point.y *= stretch;
    }

    let routes = visible_edges(graph).zip(&bends).map(|(edge, bends)| route(edge, bends, &centers, &sizes, ends));
    Placed { routes: routes.collect(), grid, sizes, centers, width }
}

/// The nodes' own positions, stretched to the full width. They assume full rows of chips. With shorter rows, each
/// column and row of nodes moves so that the gaps stay the same.
fn given_centers(nodes: &[Node], grid: &ChipGrid, widths: &[f64], width: f64) -> Vec<Point> {
    let full = ChipGrid::new(nodes, ROW_MAX).node_size;
    let mut columns = Vec::new();
    let mut rows = Vec::new();
    for (x, y) in nodes.iter().filter(|node| node.holds.is_some()).filter_map(|node| node.at) {
        if !columns.contains(&x) {
            columns.push(x);
        }
        if !rows.contains(&y) {
            rows.push(y);
        }
    }

    let moved = |at: i32, all: &[i32], growth: f64| {
        f64::from(at) + all.iter().filter(|&&other| other < at).count() as f64 * growth
    };
    let center = |node: &Node| {
        let (x, y) = node.at.unwrap_or_default();
        let x = moved(x, &columns, grid.node_size.width - full.width);
        Point::new(x, moved(y, &rows, grid.node_size.height - full.height))
    };
    let centers: Vec<Point> = nodes.iter().map(center).collect();

    let (left, right) = x_range(&centers, widths);
    let (first, last) = x_range(&centers, &vec![0.0; widths.len()]);
    let spare = (width - 2.0 * MARGIN.width - (right - left)).max(0.0);
    let stretch = if last > first { 1.0 + spare / (last - first) } else { 1.0 };
    centers.into_iter().map(|center| Point::new(center.x * stretch, center.y)).collect()
}

/// The leftmost and rightmost edges of some nodes.
fn x_range(centers: &[Point], widths: &[f64]) -> (f64, f64) {
    let edges = centers.iter().zip(widths).map(|(center, width)| (center.x - width / 2.0, center.x + width / 2.0));
    edges.fold((f64::MAX, f64::MIN), |(least, most), (left, right)| (least.min(left), most.max(right)))
}

struct PlacedEdge<'a> {
    edge: &'a Edge,
    points: &'a [Point],
    count: Option<Area>,
    label: Label,
}

/// Adds an edge's arrow to `drawing`, and its label and count to `overlay`.
fn add_edge(drawing: &mut BlockDrawing, overlay: &mut Drawing, graph: &Graph, placed: PlacedEdge<'_>, shift_y: f64) {
    let PlacedEdge { edge, points, count, label } = placed;
    let (color, thickness) = edge_style(graph, edge);
    let area = label.area.lowered(shift_y);
    let target = Rect::around(area.center(), area.width.max(TARGET_SIZE), area.height.max(TARGET_SIZE));
    let key = format!("{}-{}/{}", edge.from, edge.to, item_key(&edge.item));
    let out = drawing.part(key, Some(edge_item(graph, edge)), target);
    let points: Vec<Point> = points.iter().map(|point| point.moved(0.0, shift_y)).collect();
    arrow(out, &points, color, thickness, edge.item.style.pattern);

    for (index, line) in label.lines.iter().enumerate() {
        let y = area.y + (index as f64 + 0.5) * LABEL_LINE_HEIGHT;
        text(overlay, Point::new(area.center().x, y), line, TextStyle::Halo, Anchor::Middle, color);
    }
    if let Some(pill) = count.map(|area| area.lowered(shift_y))
        && edge.count != Some(0)
    {
        overlay.rect(pill, PILL_RADIUS, fill(color));
        text(overlay, pill.center(), &count_text(edge), TextStyle::Bold, Anchor::Middle, Color::Panel);
    }
}

fn count_text(edge: &Edge) -> String {
    edge.count.map_or(String::new(), |count| format!("{count}×"))
}

/// The place of an edge's count. Opposite edges have theirs nearer to their sources, so that these do not collide.
fn count_area(edge: &Edge, points: &[Point], ends: &[(usize, usize)]) -> Option<Area> {
    let (center, _) = along(points, if has_opposite(edge, ends) { 0.36 } else { 0.5 });
    edge.count.is_some().then(|| Area::new(center, Size::new(bold_width(&count_text(edge)) + 10.0, COUNT_HEIGHT)))
}

/// The color and thickness of an edge.
fn edge_style(graph: &Graph, edge: &Edge) -> (Color, f64) {
    let is_wrong = edge.item.style.pattern == Pattern::Fault || is_on_cycle(graph, edge.from, edge.to);
    match edge.count {
        _ if is_wrong => (Color::Fault, 3.5),
        Some(0) => (Color::Mute, 1.0),
        _ => (Color::Ink, 1.5),
    }
}

/// An edge's item, with a text that names both ends and the count.
fn edge_item(graph: &Graph, edge: &Edge) -> Item {
    let (from, to) = (&graph.nodes[edge.from].item.text, &graph.nodes[edge.to].item.text);
    let detail = format!("{} {}", edge.item.text, count_text(edge));
    let colon = if detail.trim().is_empty() { "" } else { ": " };
    Item { text: format!("{from} to {to}{colon}{}", detail.trim()), ..edge.item.clone() }
}

fn node_size(node: &Node, grid: &ChipGrid) -> Size {
    let mut size = if node.holds.is_some() { grid.node_size } else { Size::new(0.0, NODE_HEIGHT) };
    size.width = size.width.max(item_width(&node.item).max(TARGET_SIZE) + 20.0);
    if let Some(remark) = &node.remark {
        size.width = size.width.max(text_width(&remark.text).max(REMARK_SIZE.width) + 16.0);
        size.height += REMARK_SIZE.height;
    }
    size
}

fn draw_node(out: &mut Drawing, node: &Node, area: Rect) {
    background(out, &node.item, area);
    let (color, style) = text_style(&node.item);
    let Point { x, y } = area.center();
    let y = if node.holds.is_some() || node.remark.is_some() { area.y + TITLE_HEIGHT / 2.0 } else { y };
    if let Some(mark) = node.item.style.mark {
        draw_mark(out, mark, Point::new(area.x + 10.0, y), color);
        text(out, Point::new(area.x + MARK_SIZE + 14.0, y), &node.item.text, style, Anchor::Start, color);
    } else {
        text(out, Point::new(x, y), &node.item.text, style, Anchor::Middle, color);
    }

    if let Some(remark) = &node.remark {
        text(out, Point::new(x, area.bottom() - 14.0), &remark.text, TextStyle::Plain, Anchor::Middle, color);
        let share = f64::from(remark.filled_ppm.unwrap_or(0).min(1_000_000)) / 1e6;
        let start = Point::new(area.x + PILL_RADIUS, area.bottom() - 4.0);
        out.line(&[start, start.moved((area.width - 2.0 * PILL_RADIUS) * share, 0.0)], stroke(Color::Mute, 3.0));
    }
}

/// The nodes that are drawn.
fn visible_nodes(graph: &Graph) -> &[Node] {
    &graph.nodes[..graph.nodes.len().min(Graph::NODES_MAX)]
}

/// The edges between nodes that are drawn.
fn visible_edges(graph: &Graph) -> impl Iterator<Item = &Edge> {
    let count = visible_nodes(graph).len();
    graph.edges.iter().filter(move |edge| edge.from < count && edge.to < count)
}

fn is_on_cycle(graph: &Graph, from: usize, to: usize) -> bool {
    let next = graph.cycle.iter().cycle().skip(1);
    graph.cycle.iter().zip(next).any(|pair| pair == (&from, &to))
}

/// Room for the chips of all nodes, so that no node changes its size when chips move.
struct ChipGrid {
    columns: usize,
    node_size: Size,
}

impl ChipGrid {
    fn new(nodes: &[Node], row_max: usize) -> Self {
        let chips: Vec<&Item> = nodes.iter().filter_map(|node| node.holds.as_ref()).flatten().collect();
        let rows_min = if chips.len() > 3 { 2 } else { 1 };
        let columns = chips.len().div_ceil(rows_min).clamp(1, row_max);
        let rows = chips.len().div_ceil(columns).max(1);
        let widest = chips.into_iter().map(chip_width).fold(0.0, f64::max);
        let node_size = Size::new(columns as f64 * (widest + CHIP_GAP) + 8.0, TITLE_HEIGHT + rows as f64 * LINE_HEIGHT);
        Self { columns, node_size }
    }
}

/// The width of a chip, at least that of a pointer target.
fn chip_width(item: &Item) -> f64 {
    let mark = if item.style.mark.is_some() { MARK_SIZE } else { 0.0 };
    (text_width(&item.text) + mark + 8.0).max(TARGET_SIZE)
}

/// The width of a row of chips.
fn chip_row_width(items: &[Item]) -> f64 {
    items.iter().map(chip_width).sum::<f64>() + CHIP_GAP * items.len().saturating_sub(1) as f64
}

/// Adds the items inside a node as rows of chips.
fn add_chips(drawing: &mut BlockDrawing, items: &[Item], node: Rect, columns: usize) {
    for (row, items) in items.chunks(columns).enumerate() {
        let top = node.y + TITLE_HEIGHT + row as f64 * LINE_HEIGHT - 3.0;
        let mut left = node.center().x - chip_row_width(items) / 2.0;
        for item in items {
            let area = Rect::new(left, top, chip_width(item), LINE_HEIGHT);
            let out = drawing.part(item_key(item), Some(item.clone()), area);
            let Point { mut x, y } = area.center();
            let (color, style) = text_style(item);
            background(out, item, Rect::around(Point::new(x, y), area.width, 18.0));
            if let Some(mark) = item.style.mark {
                draw_mark(out, mark, Point::new(left + 3.0, y), color);
                x += MARK_SIZE / 2.0;
            }
            text(out, Point::new(x, y), &item.text, style, Anchor::Middle, color);
            left += area.width + CHIP_GAP;
        }
    }
}

#[cfg(test)]
mod tests {
    use view::pane::Block;

    use super::layout::tests::random_graphs;
    use super::*;

    fn graph(names: usize, edges: &[(usize, usize)], layout: Layout) -> Graph {
        let node = |number| Node { item: Item::new(format!("t{number}")), ..Node::default() };
        let edge = |&(from, to): &(usize, usize)| Edge { from, to, ..Edge::default() };
        Graph {
            layout,
            nodes: (0..names).map(node).collect(),
            edges: edges.iter().map(edge).collect(),
            ..Graph::default()
        }
    }

    #[test]
    fn nodes_keep_their_size_when_chips_move() {
        let mut graph = graph(3, &[(0, 1), (1, 1), (1, 2)], Layout::Given);
        for (place, node) in graph.nodes.iter_mut().enumerate() {
            node.at = Some((150 * place as i32, 0));
            node.holds = (place < 2).then(Vec::new);
        }
        let all: Vec<Item> = (1..=5).map(|number| Item::node(&format!("n{number}"))).collect();
        let drawn = |graph: &Graph| {
            let areas = graph.draw(400.0).parts.into_iter().map(|part| (part.key, part.area));
            areas.collect::<std::collections::BTreeMap<String, Rect>>()
        };
        let mut boxes = Vec::new();
        for here in [0, 2, 5] {
            graph.nodes[0].holds = Some(all[..here].to_vec());
            graph.nodes[1].holds = Some(all[here..].to_vec());
            let areas = drawn(&graph);
            boxes.push((areas["t0"], areas["t1"], areas["t2"]));
            for (place, item) in all.iter().enumerate() {
                let inside = areas[if place < here { "t0" } else { "t1" }].encloses(&areas[&item_key(item)]);
                assert!(inside, "{here}: {} leaves its node", item.text);
            }
        }
        assert!(boxes.windows(2).all(|pair| pair[0] == pair[1]), "{boxes:?}");
        assert_eq!(
            Block::Graph(graph).spoken(),
            "t0: n1, n2, n3, n4, n5; t1: empty; t2. t0 to t1. t1 to t1. t1 to t2."
        );
    }

    #[test]
    fn chips_take_shorter_rows_before_a_graph_scrolls() {
        let mut graph = graph(2, &[(0, 1)], Layout::Given);
        let cities = ["Paris", "Lima", "Tokyo", "Oslo", "Rome"].map(Item::new);
        for (node, (x, holds)) in graph.nodes.iter_mut().zip([(0, &cities[..]), (200, &[])]) {
            node.at = Some((x, 0));
            node.holds = Some(holds.to_vec());
        }

        let [wide, narrow] = [400.0, 280.0].map(|width| graph.draw(width));
        assert_eq!((wide.width, narrow.width), (400.0, 280.0));
        assert!(narrow.height > wide.height);
    }

    #[test]
    fn random_empty_and_oversized_graphs_are_drawn() {
        for layout in [Layout::Layered, Layout::Tree, Layout::Circle, Layout::Given] {
            for edges in random_graphs() {
                let mut graph = graph(7, &edges, layout);
                graph.cycle = vec![0, 9, 3];
                let drawing = graph.draw(300.0);
                assert_eq!(drawing.parts.iter().filter(|part| part.item.is_some()).count(), 7 + edges.len());
            }
            assert!(graph(0, &[], layout).draw(300.0).parts.is_empty());
            let crowd = graph(Graph::NODES_MAX + 5, &[(0, Graph::NODES_MAX + 1), (1, 2), (usize::MAX, 0)], layout);
            let drawing = crowd.draw(300.0);
            assert_eq!(drawing.parts.iter().filter(|part| part.item.is_some()).count(), Graph::NODES_MAX + 1);
            assert!(drawing.parts.iter().any(|part| part.key == "more"));
        }
    }
}
