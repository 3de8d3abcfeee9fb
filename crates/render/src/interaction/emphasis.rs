//! Marks on changed values. They last for viewing time, not simulated time.

use view::Stage;
use view::scene::{Mark, Scene};

/// The time for which a changed value stays marked, in ms.
const CHANGED_MS: f64 = 1_000.0;

/// The recent history of one playback. Reset it to its default after a seek.
#[derive(Clone, Debug, Default)]
pub struct Emphasis {
    /// The viewing time so far, in ms.
    now_ms: f64,
    /// The node ids that `rows` refers to.
    ids: Vec<String>,
    /// The rows of each node's card.
    rows: Vec<Vec<SeenRow>>,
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
            *self = Self { now_ms: self.now_ms, ids: ids().cloned().collect(), rows };
        }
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
    }

    /// Marks the changed values of the scene that was observed last.
    pub fn apply(&self, scene: &mut Scene) {
        for card in &mut scene.cards {
            for (row, seen) in card.rows.iter_mut().zip(self.rows.get(card.node).into_iter().flatten()) {
                if row.mark == Mark::Plain && !row.value.is_empty() && self.now_ms < seen.marked_until_ms {
                    row.mark = Mark::Changed;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use view::Node;
    use view::scene::{Card, Row};

    use super::*;

    /// Shows a node with one row after `elapsed_ms`, and returns the row's mark.
    fn show(emphasis: &mut Emphasis, elapsed_ms: f64, id: &str, row: Row) -> Mark {
        let scene = Scene { cards: vec![Card { rows: vec![row], ..Card::new(0, 0) }], ..Scene::default() };
        let stage =
            Stage { nodes: vec![Node { id: id.into(), ..Node::default() }], scene: Some(scene), ..Stage::default() };
        emphasis.advance(elapsed_ms);
        emphasis.observe(&stage);
        let mut scene = stage.scene.unwrap();
        emphasis.apply(&mut scene);
        scene.cards[0].rows[0].mark
    }

    #[test]
    fn a_plain_value_is_marked_for_one_second_after_it_changes() {
        let mut emphasis = Emphasis::default();
        let mut mark = |elapsed_ms, row| show(&mut emphasis, elapsed_ms, "n1", row);
        assert_eq!(mark(0.0, Row::new("x", "1")), Mark::Plain, "the first value is not a change");
        assert_eq!(mark(10.0, Row::new("x", "2")), Mark::Changed);
        assert_eq!(mark(990.0, Row::new("x", "2")), Mark::Changed);
        assert_eq!(mark(10.0, Row::new("x", "2")), Mark::Plain);
        assert_eq!(mark(10.0, Row::new("x", "3").mark_if(true, Mark::Running)), Mark::Running);
        assert_eq!(mark(10.0, Row::new("x", "4").mark_if(true, Mark::Stale)), Mark::Stale);
    }

    #[test]
    fn nothing_carries_over_to_other_nodes() {
        let mut emphasis = Emphasis::default();
        show(&mut emphasis, 0.0, "n1", Row::new("x", "1"));
        assert_eq!(show(&mut emphasis, 10.0, "n2", Row::new("x", "2")), Mark::Plain);
    }
}
