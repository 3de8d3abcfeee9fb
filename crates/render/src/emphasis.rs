//! Emphasis that lasts for viewing time, not simulated time: marks on changed values, and callouts that stay long enough to read.

use view::scene::{Callout, Mark, Scene};
use view::{Condition, Stage};

/// The time for which a changed value stays marked, in ms.
const CHANGED_MS: f64 = 1_000.0;
/// The shortest time for which a callout is shown, in ms.
const CALLOUT_MS: f64 = 4_000.0;

/// The recent history of one playback. Reset it to its default after a seek.
#[derive(Clone, Debug, Default)]
pub struct Emphasis {
    /// The viewing time so far, in ms.
    now_ms: f64,
    /// The node ids that `rows` and the callout's target refer to.
    ids: Vec<String>,
    /// The rows of each node's card.
    rows: Vec<Vec<SeenRow>>,
    /// The latest callout, and the viewing time until which it stays.
    callout: Option<(Callout, f64)>,
    facts: Facts,
}

/// The state that callouts commonly describe. A callout that the scene has dropped is held only while this stays the same.
#[derive(Clone, Debug, Default, PartialEq)]
struct Facts {
    /// Each node's condition, and whether it is in charge.
    nodes: Vec<(Condition, bool)>,
    token_holders: Vec<usize>,
    cut_links: usize,
}

impl Facts {
    fn of(stage: &Stage, scene: &Scene) -> Self {
        Self {
            nodes: stage.nodes.iter().map(|node| (node.condition, node.in_charge)).collect(),
            token_holders: scene.cards.iter().filter(|card| card.token.is_some()).map(|card| card.node).collect(),
            cut_links: stage.links.iter().filter(|link| !link.up() || link.held).count(),
        }
    }
}

#[derive(Clone, Debug)]
struct SeenRow {
    value: String,
    marked_until_ms: f64,
}

impl Emphasis {
    /// Lets viewing time pass. It stands still while playback is paused.
    pub fn advance(&mut self, elapsed_ms: f64) {
        self.now_ms += elapsed_ms;
    }

    /// Records what is new in a stage that is fresh from the session.
    pub fn observe(&mut self, stage: &Stage) {
        let Some(scene) = &stage.scene else { return };
        let ids = || stage.nodes.iter().map(|node| &node.id);
        if !ids().eq(&self.ids) {
            let rows = vec![Vec::new(); stage.nodes.len()];
            *self = Self { now_ms: self.now_ms, ids: ids().cloned().collect(), rows, ..Self::default() };
        }
        let facts = Facts::of(stage, scene);
        if facts != self.facts && scene.callout.is_none() {
            self.callout = None;
        }
        self.facts = facts;
        for card in &scene.cards {
            let seen = &mut self.rows[card.node];
            for (index, row) in card.rows.iter().enumerate() {
                match seen.get_mut(index) {
                    Some(seen) if seen.value == row.value => {}
                    Some(seen) => {
                        *seen = SeenRow { value: row.value.clone(), marked_until_ms: self.now_ms + CHANGED_MS }
                    }
                    None => seen.push(SeenRow { value: row.value.clone(), marked_until_ms: 0.0 }),
                }
            }
        }
        match (&scene.callout, &mut self.callout) {
            (Some(callout), Some((held, _))) if callout.title == held.title => held.clone_from(callout),
            (Some(callout), held) => *held = Some((callout.clone(), self.now_ms + CALLOUT_MS)),
            (None, held) => drop(held.take_if(|(_, until_ms)| *until_ms <= self.now_ms)),
        }
    }

    /// Stops holding the latest callout. It stays only while the scene has it.
    pub fn release_callout(&mut self) {
        self.callout = None;
    }

    /// Marks the changed values of the scene that was observed last, and restores a callout that ended too soon.
    pub fn apply(&self, scene: &mut Scene) {
        for card in &mut scene.cards {
            for (row, seen) in card.rows.iter_mut().zip(self.rows.get(card.node).into_iter().flatten()) {
                if row.mark == Mark::Plain && !row.value.is_empty() && self.now_ms < seen.marked_until_ms {
                    row.mark = Mark::Changed;
                }
            }
        }
        if scene.callout.is_none() {
            scene.callout = self.callout.as_ref().map(|(callout, _)| callout.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use view::Node;
    use view::scene::{Card, Row, Target};

    use super::*;

    /// Shows a node with one row after `elapsed_ms`, and returns the row's mark and the callout's title.
    fn show(
        emphasis: &mut Emphasis,
        elapsed_ms: f64,
        id: &str,
        row: Row,
        title: Option<&str>,
    ) -> (Mark, Option<String>) {
        let callout = title.map(|title| Callout::new(Target::Node(0), title, ""));
        let scene = Scene { cards: vec![Card { rows: vec![row], ..Card::new(0, 0) }], callout, ..Scene::default() };
        let stage =
            Stage { nodes: vec![Node { id: id.into(), ..Node::default() }], scene: Some(scene), ..Stage::default() };
        emphasis.advance(elapsed_ms);
        emphasis.observe(&stage);
        let mut scene = stage.scene.unwrap();
        emphasis.apply(&mut scene);
        (scene.cards[0].rows[0].mark, scene.callout.map(|callout| callout.title))
    }

    #[test]
    fn a_plain_value_is_marked_for_one_second_after_it_changes() {
        let mut emphasis = Emphasis::default();
        let mut mark = |elapsed_ms, row| show(&mut emphasis, elapsed_ms, "n1", row, None).0;
        assert_eq!(mark(0.0, Row::new("x", "1")), Mark::Plain, "the first value is not a change");
        assert_eq!(mark(10.0, Row::new("x", "2")), Mark::Changed);
        assert_eq!(mark(990.0, Row::new("x", "2")), Mark::Changed);
        assert_eq!(mark(10.0, Row::new("x", "2")), Mark::Plain);
        assert_eq!(mark(10.0, Row::new("x", "3").mark_if(true, Mark::Running)), Mark::Running);
        assert_eq!(mark(10.0, Row::new("x", "4").mark_if(true, Mark::Stale)), Mark::Stale);
    }

    #[test]
    fn a_callout_stays_for_four_seconds_unless_a_newer_one_replaces_it() {
        let mut emphasis = Emphasis::default();
        let mut title = |elapsed_ms, title| show(&mut emphasis, elapsed_ms, "n1", Row::default(), title).1;
        title(0.0, Some("first"));
        assert_eq!(title(100.0, Some("second")).as_deref(), Some("second"));
        assert_eq!(title(3_990.0, None).as_deref(), Some("second"));
        assert_eq!(title(10.0, None), None);
        title(0.0, Some("third"));
        assert_eq!(title(9_000.0, Some("third")).as_deref(), Some("third"));
        assert_eq!(title(10.0, None), None, "it has had its time");
    }

    #[test]
    fn a_released_callout_stays_only_while_the_scene_has_it() {
        let mut emphasis = Emphasis::default();
        for title in [Some("first"), None] {
            show(&mut emphasis, 10.0, "n1", Row::default(), Some("first"));
            emphasis.release_callout();
            assert_eq!(show(&mut emphasis, 0.0, "n1", Row::default(), title).1.as_deref(), title);
        }
    }

    #[test]
    fn a_held_callout_goes_when_a_node_crashes_or_takes_charge() {
        let n1 = Node { id: "n1".into(), ..Node::default() };
        for node in [Node { condition: Condition::Crashed, ..n1.clone() }, Node { in_charge: true, ..n1 }] {
            let (mut emphasis, mut scene) = (Emphasis::default(), Scene::default());
            show(&mut emphasis, 0.0, "n1", Row::default(), Some("n1 is waiting"));
            emphasis.observe(&Stage { nodes: vec![node], scene: Some(scene.clone()), ..Stage::default() });
            emphasis.apply(&mut scene);
            assert_eq!(scene.callout, None);
        }
    }

    #[test]
    fn nothing_carries_over_to_other_nodes() {
        let mut emphasis = Emphasis::default();
        show(&mut emphasis, 0.0, "n1", Row::new("x", "1"), Some("about n1"));
        assert_eq!(show(&mut emphasis, 10.0, "n2", Row::new("x", "2"), None), (Mark::Plain, None));
    }
}
