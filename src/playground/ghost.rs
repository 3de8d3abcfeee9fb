//! Another branch as a ghost: how its nodes stand at the moment that is shown. The run itself stays as it is.

use session::Session;
use view::{Node, Stage};

use super::{Playground, open_session};

/// Most steps that are simulated for a ghost at once; further along there is none.
const STEPS_MAX: u32 = 30_000;

impl Playground {
    /// Shows how another branch stands at this moment, for as long as somebody looks at its lane; nothing ends it.
    pub fn glimpse(self, branch: Option<&str>) {
        let run = branch.and_then(|id| self.read(|session| session.run_of_branch(id)));
        self.player.update_value(|player| player.ghost = run.map(|run| open_session(&run)));
        self.follow_with_ghost();
    }

    /// Whether nothing on the stage tells the other branch from this one; none where that is not known.
    pub fn looks_alike(self) -> Option<bool> {
        self.ghost.with_untracked(|ghost| {
            let ghost = ghost.as_ref()?;
            Some(self.stage.with_untracked(|stage| ghost.nodes.iter().all(|node| !differs(node, stage))))
        })
    }

    /// Brings the ghost to the moment that is shown.
    pub(super) fn follow_with_ghost(self) {
        let stage = self.player.try_update_value(|player| {
            let time_us = player.session.time_us();
            stage_at(player.ghost.as_mut()?, time_us)
        });
        let stage = stage.flatten();
        if self.ghost.with_untracked(|before| *before != stage) {
            self.ghost.set(stage);
        }
    }
}

/// Whether a node of another branch stands otherwise than here.
pub fn differs(node: &Node, stage: &Stage) -> bool {
    let looks = |node: &Node| (node.condition, node.hue, node.in_charge, node.contends, node.label.clone());
    stage.nodes.iter().find(|here| here.id == node.id).is_none_or(|here| looks(here) != looks(node))
}

fn stage_at(ghost: &mut Session, time_us: u64) -> Option<Stage> {
    if time_us < ghost.time_us() {
        ghost.seek(time_us);
    }
    ghost.advance(time_us, STEPS_MAX).then(|| ghost.stage())
}
