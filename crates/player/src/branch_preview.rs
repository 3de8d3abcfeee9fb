//! A preview of another branch at the moment that is shown. It does not affect the run.

use session::Session;
use view::{Condition, Node, Stage};

/// The most steps that a preview simulates at once. It shows nothing until it has caught up.
const STEPS_MAX: u32 = 30_000;

pub(crate) struct BranchPreview {
    session: Session,
    stage: Option<Stage>,
}

impl BranchPreview {
    pub fn new(session: Session, time_us: u64) -> Self {
        let mut this = Self { session, stage: None };
        this.follow(time_us);
        this
    }

    pub fn follow(&mut self, time_us: u64) {
        if time_us < self.session.time_us() {
            self.session.seek(time_us);
        }
        self.stage = self.session.advance(time_us, STEPS_MAX).then(|| self.session.stage());
    }

    pub const fn stage(&self) -> Option<&Stage> {
        self.stage.as_ref()
    }
}

/// Describes in a few words how a node of another branch differs from the same node on `stage`, if it does.
pub fn node_difference(preview: &Stage, index: usize, stage: &Stage) -> Option<String> {
    let node = &preview.nodes[index];
    let looks = |node: &Node| (node.condition, node.hue, node.in_charge, node.contends, node.label.clone());
    let summary = match node.condition {
        Condition::Crashed => "crashed".to_owned(),
        Condition::Paused => "paused".to_owned(),
        Condition::Up => node.label.clone(),
    };
    let Some(here) = stage.nodes.iter().position(|here| here.id == node.id) else { return Some(summary) };
    let cards =
        preview.scene.as_ref().and_then(|it| it.card(index)).zip(stage.scene.as_ref().and_then(|it| it.card(here)));
    if let Some((card, shown)) = cards.filter(|_| node.condition == Condition::Up) {
        if let Some((row, _)) = card.rows.iter().zip(&shown.rows).find(|(row, shown)| row.value != shown.value) {
            return Some(format!("{}: {}", row.label, if row.value.is_empty() { "–" } else { &row.value }));
        }
        return (looks(&stage.nodes[here]) != looks(node)).then(|| format!("{} {summary}", node.role));
    }
    (looks(&stage.nodes[here]) != looks(node)).then_some(summary)
}
