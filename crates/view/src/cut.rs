//! Works out which links and nodes a gesture on the stage cuts off.

use crate::geometry::{self, Point};
use crate::scene::NodeKind;
use crate::shapes::route;
use crate::stage::{Condition, Link, Node, Stage};

/// A stroke that is shorter than this and crosses at most one link never partitions, in stage units.
const DIVIDING_LENGTH_MIN: f64 = 160.0;

/// The effect that a stroke would have if it ended now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CutPreview {
    /// The links that would be cut, as pairs of indices into [`Stage::nodes`].
    pub links: Vec<(usize, usize)>,
    /// The nodes that would be partitioned from the rest. Empty if the stroke only cuts links.
    pub nodes: Vec<usize>,
    /// The ids of the waiting messages that would be lost. A stroke that loses any cuts nothing.
    pub messages: Vec<String>,
}

impl CutPreview {
    /// Previews a stroke. A lasso around some of the nodes partitions them, and so does a line right through the
    /// cluster. Any other stroke cuts the working links that it visibly crosses.
    #[must_use]
    pub fn of_stroke(stage: &Stage, stroke: &[Point], links_drawn: bool) -> Self {
        if geometry::is_too_short(stroke) {
            return Self::default();
        }

        if let Some(lasso) = geometry::lasso(stroke) {
            let inside =
                |node: &Node| geometry::encloses(lasso, Point::new(node.position.x.into(), node.position.y.into()));
            let nodes: Vec<usize> = stage.shown_nodes().filter(|&index| inside(&stage.nodes[index])).collect();
            if !nodes.is_empty() && nodes.len() < stage.shown_nodes().count() {
                return Self::partition(stage, nodes);
            }
        }

        let crossed = |link: &&Link| {
            links_drawn
                && route(stage, link.a, link.b)
                    .windows(2)
                    .any(|piece| geometry::stroke_crosses(stroke, [piece[0], piece[1]]))
        };
        let links: Vec<_> = cuttable_links(stage).filter(crossed).map(|link| (link.a, link.b)).collect();

        let targets_one_link = links.len() <= 1 && geometry::stroke_length(stroke) < DIVIDING_LENGTH_MIN;
        match smaller_side(stage, stroke) {
            Some(nodes) if !targets_one_link => Self::partition(stage, nodes),
            _ => Self { links, ..Self::default() },
        }
    }

    fn partition(stage: &Stage, nodes: Vec<usize>) -> Self {
        let is_severed = |link: &&Link| nodes.contains(&link.a) != nodes.contains(&link.b);
        Self {
            links: cuttable_links(stage).filter(is_severed).map(|link| (link.a, link.b)).collect(),
            nodes,
            messages: Vec::new(),
        }
    }
}

/// Returns the working links that are visible: those that are drawn, and those under a labeled message.
fn cuttable_links(stage: &Stage) -> impl Iterator<Item = &Link> {
    let carries_label = |link: &Link| {
        let mut labeled = stage.messages.iter().filter(|message| message.label.is_some());
        labeled.any(|message| (message.from.min(message.to), message.from.max(message.to)) == (link.a, link.b))
    };
    stage.links.iter().filter(move |link| link.up() && (stage.shows_link(link) || carries_label(link)))
}

/// Returns the smaller of two groups of nodes, if the stroke passes between every node of one group and every node of
/// the other. Pairs of clients are exempt: the stroke need not pass between them.
fn smaller_side(stage: &Stage, stroke: &[Point]) -> Option<Vec<usize>> {
    let center = |node: usize| Point::new(stage.nodes[node].position.x.into(), stage.nodes[node].position.y.into());
    let is_client = |node: usize| stage.nodes[node].identity.kind == NodeKind::Client;
    let separates = |a: usize, b: usize| geometry::crossings(stroke, [center(a), center(b)]) % 2 == 1;

    let server = stage.shown_nodes().find(|&node| !is_client(node));
    let (far, near): (Vec<usize>, Vec<usize>) =
        stage.shown_nodes().partition(|&node| separates(server.unwrap_or(0), node));

    let is_exempt = |a, b| server.is_some() && is_client(a) && is_client(b);
    let is_complete = far.iter().all(|&a| near.iter().all(|&b| is_exempt(a, b) || separates(a, b)));
    (is_complete && !far.is_empty()).then_some(if far.len() < near.len() { far } else { near })
}

/// Returns the target of "Cut off the leader": the running leader with the most working links. A leader that is already
/// isolated still believes that it leads, and is skipped.
#[must_use]
pub fn connected_leader(stage: &Stage) -> Option<&Node> {
    let degree = |index| stage.links.iter().filter(|link| (link.a == index || link.b == index) && link.up()).count();
    let leaders = stage.nodes.iter().enumerate().filter(|(_, node)| node.in_charge && node.condition == Condition::Up);
    let (degree, leader) = leaders.map(|(index, node)| (degree(index), node)).max_by_key(|(degree, _)| *degree)?;
    (degree > 0).then_some(leader)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pointer::tests::{link, node};
    use crate::scene::{Scene, Wire};

    /// n1, n2 and n3 in a row at x = 100, 300 and 500, with a link between neighbors.
    fn row() -> Stage {
        let nodes = vec![node("n1", 100), node("n2", 300), node("n3", 500)];
        Stage { nodes, links: vec![link(0, 1), link(1, 2)], ..Stage::default() }
    }

    fn lasso(left: f64, right: f64) -> [Point; 5] {
        [
            Point::new(left, 20.0),
            Point::new(right, 20.0),
            Point::new(right, 180.0),
            Point::new(left, 180.0),
            Point::new(left, 25.0),
        ]
    }

    #[test]
    fn a_stroke_cuts_the_working_links_that_it_crosses() {
        let mut stage = row();
        let stroke = [Point::new(200.0, 50.0), Point::new(200.0, 150.0)];

        assert_eq!(
            CutPreview::of_stroke(&stage, &stroke, true),
            CutPreview { links: vec![(0, 1)], nodes: vec![], messages: vec![] }
        );
        assert_eq!(CutPreview::of_stroke(&stage, &stroke, false), CutPreview::default(), "links are not drawn");

        let too_short = [Point::new(200.0, 97.0), Point::new(200.0, 103.0)];
        assert_eq!(CutPreview::of_stroke(&stage, &too_short, true), CutPreview::default());

        stage.links[0].forward = false;
        assert_eq!(CutPreview::of_stroke(&stage, &stroke, true), CutPreview::default(), "already cut");
    }

    #[test]
    fn a_stroke_leaves_hidden_links_alone() {
        let mut stage = Stage { links: vec![link(0, 1), link(0, 2)], ..row() };
        stage.scene = Some(Scene { wires: vec![Wire::new(0, 1)], ..Scene::default() });

        assert_eq!(
            CutPreview::of_stroke(&stage, &[Point::new(200.0, 50.0), Point::new(200.0, 150.0)], true).links,
            [(0, 1)]
        );
    }

    #[test]
    fn a_line_partitions_the_nodes_once_it_runs_right_through_them() {
        let mut stage = row();
        stage.nodes[0].position.y = 500;
        let down_to = |y| {
            CutPreview::of_stroke(
                &stage,
                &[Point::new(400.0, -100.0), Point::new(400.0, 100.0), Point::new(400.0, y)],
                true,
            )
        };

        assert_eq!(down_to(150.0), CutPreview { links: vec![(1, 2)], nodes: vec![], messages: vec![] });
        assert_eq!(down_to(400.0), CutPreview { links: vec![(1, 2)], nodes: vec![2], messages: vec![] });

        let without_links =
            CutPreview::of_stroke(&stage, &[Point::new(400.0, -100.0), Point::new(400.0, 400.0)], false);
        assert_eq!(without_links.nodes, [2]);
    }

    #[test]
    fn a_lasso_partitions_the_nodes_inside_unless_that_is_all_of_them() {
        let two_inside = CutPreview { links: vec![(1, 2)], nodes: vec![0, 1], messages: vec![] };
        for links_drawn in [true, false] {
            assert_eq!(CutPreview::of_stroke(&row(), &lasso(20.0, 400.0), links_drawn), two_inside);
            assert_eq!(CutPreview::of_stroke(&row(), &lasso(20.0, 600.0), links_drawn), CutPreview::default());
        }
    }

    #[test]
    fn the_leader_to_cut_off_is_running_and_best_connected() {
        let leader = |stage: &Stage| connected_leader(stage).map(|node| node.id.clone());
        let mut stage = row();
        assert_eq!(leader(&stage), None);

        stage.nodes[1].in_charge = true;
        stage.nodes[2].in_charge = true;
        assert_eq!(leader(&stage).as_deref(), Some("n2"));

        stage.nodes[1].condition = Condition::Paused;
        assert_eq!(leader(&stage).as_deref(), Some("n3"));

        stage.links[1].backward = false;
        assert_eq!(leader(&stage), None, "n3 is isolated");
    }
}
