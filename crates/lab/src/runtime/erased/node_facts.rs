//! The facts about a node that a scenario asks for after every step, without a scene for each.

use std::cell::RefCell;

use sim::world::Presence;
use sim::{BranchId, Net, NodeId};
use view::Condition;
use view::scene::Scene;

/// The branch, and the number of its commands that have been applied.
pub(super) type Period = (BranchId, usize);

/// Remembers the roles that only a command can change.
#[derive(Default)]
pub(super) struct FixedRoles(RefCell<Vec<KnownRole>>);

struct KnownRole {
    period: Period,
    node: NodeId,
    role: &'static str,
}

impl FixedRoles {
    /// Returns the role on a node's card, and builds the scene if no card of this period has told it yet.
    pub fn get(&self, node: NodeId, period: Period, scene: &dyn Fn() -> Scene) -> &'static str {
        let mut known = self.0.borrow_mut();
        known.retain(|it| it.period == period);
        if let Some(known) = known.iter().find(|it| it.node == node) {
            return known.role;
        }

        let scene = scene();
        let role = scene.card(node.index()).map_or(scene.default_role, |card| card.role);
        // A node that has not booted may have no role yet.
        if !role.is_empty() || scene.card(node.index()).is_none() {
            known.push(KnownRole { period, node, role });
        }
        role
    }
}

/// Returns a node's condition, if it is present.
pub(super) fn condition(net: &Net, node: NodeId) -> Option<Condition> {
    (net.presence(node) == Presence::Present).then(|| match (net.is_up(node), net.is_paused(node)) {
        (false, _) => Condition::Crashed,
        (true, true) => Condition::Paused,
        (true, false) => Condition::Up,
    })
}
