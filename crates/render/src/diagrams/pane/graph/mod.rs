//! Draws graphs: nodes, the items they hold, and labeled edges.

mod edges;
pub(crate) mod layout;

use view::geometry::{Point, Size};
use view::pane::{Edge, Graph, Item, Layout, Node, Pattern};
use view::shapes::Anchor;

use self::edges::{LABEL_LINE_HEIGHT, LabelPlacer, along, route};
use self::layout::{LAYER_PITCH, NODE_HEIGHT, circle, layered, tree};
use super::drawing::{BlockDrawing, Draw};
use super::item::{MARK_SIZE, PILL_RADIUS, background, cell_width, draw_mark, item_key, text_style};
use super::lines::arrow;
use super::text::{LINE_HEIGHT, TextStyle, label, text, text_width};
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::{Color, Rect};

/// Room for the name of a node that holds something, in pixels.
const TITLE_HEIGHT: f64 = 24.0;
/// Room for a remark, in pixels: its least width, and its height.
const REMARK_SIZE: Size = Size::new(68.0, 20.0);
/// Half the height of a count on its edge, in pixels.
const COUNT_RADIUS: f64 = 8.0;
/// The gap between chips in a node, in pixels.
const CHIP_GAP: f64 = 4.0;
/// The maximum number of chips in a row.
const ROW_MAX: usize = 5;

impl Draw for Graph {
    fn draw(&self, width: f64) -> BlockDrawing {
        let mut drawing = BlockDrawing::default();
        let top = drawing.caption(&self.caption);
        drawing.grow_to(text_width(&self.caption, false), top);
        let holds = container_size(self);
        let size = |node: &Node| {
            let name = cell_width(std::slice::from_ref(&node.item)).max(24.0) + 20.0;
            let (wide, high) = node.holds.as_ref().map_or((name, NODE_HEIGHT), |_| (name.max(holds.wide), holds.high));
            let Some(remark) = &node.remark else { return Size::new(wide, high) };
            Size::new(
                wide.max(text_width(&remark.text, false).max(REMARK_SIZE.width) + 16.0),
                high + REMARK_SIZE.height,
            )
        };
        let sizes: Vec<Size> = visible_nodes(self).iter().map(size).collect();
        let widths: Vec<f64> = sizes.iter().map(|size| size.width).collect();
        let edges: Vec<(usize, usize)> = visible_edges(self).map(|edge| (edge.from, edge.to)).collect();
        let (mut spots, mut bends) = match self.layout {
            Layout::Layered => layered(&widths, &edges),
            Layout::Tree => (tree(&widths, &edges), vec![Vec::new(); edges.len()]),
            Layout::Circle => (circle(&widths), vec![Vec::new(); edges.len()]),
            Layout::Given => {
                let spot =
                    |node: &Node| node.at.map_or(Point::new(0.0, 0.0), |(x, y)| Point::new(f64::from(x), f64::from(y)));
                (visible_nodes(self).iter().map(spot).collect(), vec![Vec::new(); edges.len()])
            }
        };
        if spots.is_empty() {
            return drawing;
        }
        if self.layout != Layout::Given {
            // Layers are as far apart as high nodes need.
            let high = sizes.iter().map(|size| size.height).fold(NODE_HEIGHT, f64::max);
            let stretch = (LAYER_PITCH + high - NODE_HEIGHT) / LAYER_PITCH;
            spots.iter_mut().chain(bends.iter_mut().flatten()).for_each(|spot| spot.y *= stretch);
        }
        // Center the graph, and stretch a given layout to the full width.
        let margin = 6.0;
        let ends = |spots: &[Point], widths: &[f64]| {
            let ends = spots.iter().zip(widths).map(|(Point { x, .. }, wide)| (x - wide / 2.0, x + wide / 2.0));
            ends.fold((f64::MAX, f64::MIN), |(least, most), (low, high)| (least.min(low), most.max(high)))
        };
        if self.layout == Layout::Given {
            let ((left, right), (first, last)) = (ends(&spots, &widths), ends(&spots, &vec![0.0; widths.len()]));
            let more = (width - 2.0 * margin - (right - left)).max(0.0);
            let stretch = if last > first { 1.0 + more / (last - first) } else { 1.0 };
            spots.iter_mut().for_each(|spot| spot.x *= stretch);
        }
        let (left, right) = ends(&spots, &widths);
        let wide = (right - left + 2.0 * margin).max(width);
        let aside = wide / 2.0 - (left + right) / 2.0;
        spots.iter_mut().chain(bends.iter_mut().flatten()).for_each(|spot| spot.x += aside);
        let back = |&(from, to): &(usize, usize)| from != to && edges.contains(&(to, from));
        let lines: Vec<Vec<Point>> = visible_edges(self)
            .zip(&bends)
            .map(|(edge, bends)| route(edge, bends, &spots, &sizes, bends.is_empty() && back(&(edge.from, edge.to))))
            .collect();
        let boxes =
            spots.iter().zip(&sizes).map(|(&Point { x, y }, &size)| [x, y, size.width / 2.0, size.height / 2.0]);
        let mut placer = LabelPlacer { wide, taken: boxes.collect(), lines: &lines };
        // Opposite edges have their counts nearer to their sources, so that these do not collide.
        let counted = |edge: &Edge, points: &[Point]| {
            let (Point { x, y }, _) = along(points, if back(&(edge.from, edge.to)) { 0.36 } else { 0.5 });
            let label = edge.count.map(|count| format!("{count}×"))?;
            Some(([x, y, text_width(&label, true) / 2.0 + 5.0, COUNT_RADIUS], label))
        };
        let counts: Vec<_> = visible_edges(self).zip(&lines).map(|(edge, points)| counted(edge, points)).collect();
        placer.taken.extend(counts.iter().flatten().map(|(area, _)| area));
        let labels: Vec<_> =
            visible_edges(self).zip(&lines).map(|(edge, points)| placer.place(&edge.item.text, points)).collect();
        // Shift everything below the caption.
        let down = top + 8.0 - placer.taken.iter().map(|[_, y, _, high]| y - high).fold(f64::MAX, f64::min);
        let shifted = |[x, y, half_width, half_height]: [f64; 4]| {
            Rect::around(Point::new(x, y + down), 2.0 * half_width, 2.0 * half_height)
        };
        // Labels and counts are drawn above all edges and nodes.
        let mut overlay = Drawing::default();
        for (((edge, points), count), (rows, area)) in visible_edges(self).zip(&lines).zip(counts).zip(labels) {
            let (color, thickness) = edge_style(self, edge);
            let area = shifted(area);
            let target = Rect::around(area.center(), area.width.max(24.0), area.height.max(24.0));
            let key = format!("{}-{}/{}", edge.from, edge.to, item_key(&edge.item));
            let out = drawing.part(key, Some(edge_item(self, edge)), target);
            let points: Vec<Point> = points.iter().map(|&Point { x, y }| Point::new(x, y + down)).collect();
            arrow(out, &points, color, thickness, edge.item.style.pattern == Pattern::Tentative);
            for (index, row) in rows.iter().enumerate() {
                let y = area.y + (index as f64 + 0.5) * LABEL_LINE_HEIGHT;
                text(&mut overlay, Point::new(area.center().x, y), row, TextStyle::Halo, Anchor::Middle, color);
            }
            if let Some((area, count)) = count
                && edge.count != Some(0)
            {
                overlay.rect(shifted(area), PILL_RADIUS, fill(color));
                text(&mut overlay, shifted(area).center(), &count, TextStyle::Bold, Anchor::Middle, Color::Panel);
            }
        }
        for (index, node) in visible_nodes(self).iter().enumerate() {
            let Size { width, height } = sizes[index];
            let area = Rect::around(spots[index], width, height).moved(Point::new(0.0, down));
            let out = drawing.part(item_key(&node.item), Some(node.item.clone()), area);
            if self.cycle.contains(&index) {
                out.rect(area.grown(3.0), PILL_RADIUS, fill(Color::Fault));
            }
            draw_node(out, node, area);
            add_chips(&mut drawing, node.holds.as_deref().unwrap_or_default(), area, holds.columns);
        }
        *drawing.decoration("words") = overlay;
        let mut bottom = placer.taken.iter().map(|[_, y, _, high]| y + high).fold(0.0, f64::max) + down + 8.0;
        let more = self.nodes.len() - visible_nodes(self).len();
        if more > 0 {
            let at = Point::new(wide / 2.0, bottom + LINE_HEIGHT / 2.0);
            label(drawing.decoration("more"), at, &format!("and {more} more"), Anchor::Middle);
            bottom += LINE_HEIGHT;
        }
        drawing.grow_to(wide, bottom);
        drawing
    }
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
    let detail = format!("{} {}", edge.item.text, edge.count.map_or(String::new(), |count| format!("{count}×")));
    let colon = if detail.trim().is_empty() { "" } else { ": " };
    Item { text: format!("{from} to {to}{colon}{}", detail.trim()), ..edge.item.clone() }
}

fn draw_node(out: &mut Drawing, node: &Node, area: Rect) {
    background(out, &node.item, area);
    let (color, style) = text_style(&node.item);
    let Point { x, y: middle } = area.center();
    let y = if node.holds.is_some() || node.remark.is_some() { area.y + TITLE_HEIGHT / 2.0 } else { middle };
    if let Some(mark) = node.item.style.mark {
        draw_mark(out, mark, Point::new(area.x + 10.0, y), color);
        text(out, Point::new(area.x + MARK_SIZE + 14.0, y), &node.item.text, style, Anchor::Start, color);
    } else {
        text(out, Point::new(x, y), &node.item.text, style, Anchor::Middle, color);
    }
    if let Some(remark) = &node.remark {
        text(out, Point::new(x, area.bottom() - 14.0), &remark.text, TextStyle::Plain, Anchor::Middle, color);
        let share = f64::from(remark.filled_ppm.unwrap_or(0).min(1_000_000)) / 1e6;
        let (left, y) = (area.x + PILL_RADIUS, area.bottom() - 4.0);
        out.line(
            &[Point::new(left, y), Point::new(left + (area.width - 2.0 * PILL_RADIUS) * share, y)],
            stroke(Color::Mute, 3.0),
        );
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

/// Sizes a node to fit the chips of all nodes, so that its size is stable when chips move.
fn container_size(graph: &Graph) -> ContainerSize {
    let all: Vec<&Item> = visible_nodes(graph).iter().filter_map(|node| node.holds.as_ref()).flatten().collect();
    let rows = if all.len() > 3 { 2 } else { 1 };
    let columns = all.len().div_ceil(rows).clamp(1, ROW_MAX);
    let rows = all.len().div_ceil(columns).max(1);
    let widest = all.iter().map(|item| chip_width(item)).fold(0.0, f64::max);
    ContainerSize {
        columns,
        wide: columns as f64 * (widest + CHIP_GAP) + 8.0,
        high: if visible_nodes(graph).iter().any(|node| node.holds.is_some()) {
            TITLE_HEIGHT + rows as f64 * LINE_HEIGHT
        } else {
            NODE_HEIGHT
        },
    }
}

fn is_on_cycle(graph: &Graph, from: usize, to: usize) -> bool {
    let next = graph.cycle.iter().cycle().skip(1);
    graph.cycle.iter().zip(next).any(|pair| pair == (&from, &to))
}

/// The size and column count of a node that holds chips.
struct ContainerSize {
    columns: usize,
    wide: f64,
    high: f64,
}

/// The width of a chip, at least that of a pointer target.
fn chip_width(item: &Item) -> f64 {
    let mark = if item.style.mark.is_some() { MARK_SIZE } else { 0.0 };
    (text_width(&item.text, false) + mark + 8.0).max(24.0)
}

/// The width of a row of chips.
fn held_width(items: &[Item]) -> f64 {
    items.iter().map(chip_width).sum::<f64>() + CHIP_GAP * items.len().saturating_sub(1) as f64
}

/// Adds the items inside a node as rows of chips.
fn add_chips(drawing: &mut BlockDrawing, items: &[Item], node: Rect, columns: usize) {
    for (row, items) in items.chunks(columns).enumerate() {
        let top = node.y + TITLE_HEIGHT + row as f64 * LINE_HEIGHT - 3.0;
        let mut left = node.center().x - held_width(items) / 2.0;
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
    fn what_nodes_hold_moves_and_no_node_changes_its_size() {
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
    fn whatever_a_lab_says_is_drawn() {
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
