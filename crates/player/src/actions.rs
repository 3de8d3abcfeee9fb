//! Chooses the actions that a selected node offers first, from its lab's operations and the faults that its guide names.

use lab::LabInfo;
use lab::info::predicate::Predicate;
use view::Picture;

pub use crate::display::node_name;
pub use crate::quick_request::accepts;
use crate::{Player, QuickRequest, Side};

/// The most actions outside *More*, in a wide and in a narrow window.
const PRIMARY_MAX: usize = 5;
const NARROW_PRIMARY_MAX: usize = 3;

/// An action on a node. An action and its opposite, such as crash and restart, are one entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NodeAction {
    /// One of the lab's own buttons, by its position.
    Lab(usize),
    Crash,
    CutOff,
    ChangeSide,
    Pause,
    /// A pause that ends by itself.
    TimedPause,
    /// The node's [`QuickRequest`].
    QuickRequest,
    /// The form with all operations.
    Request,
    /// The list of all that waits for the node during delivery by hand.
    Waiting,
    /// The form for the node's given state.
    Given,
    /// A read of the key that the quick request writes.
    QuickRead,
    Clock,
    Disk,
    RingMembership,
    RingWeight,
    MoveOrRemove,
    /// The form for a server's name and site.
    Placement,
    /// Opens or closes the stack of a component's replicas.
    Replicas,
    /// Moves a stack, which cannot be removed.
    Move,
}

/// The actions of a node, in display order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeMenu {
    pub primary: Vec<NodeAction>,
    pub more: Vec<NodeAction>,
}

impl NodeMenu {
    pub fn new(player: &Player, id: &str, is_narrow: bool) -> Self {
        let run = player.run(Side::First);
        let (lab, stage) = (run.session().run_as_opened().entry.info, run.stage());
        let Some(index) = stage.nodes.iter().position(|node| node.id == id) else { return Self::default() };
        if stage.stack(index).is_some() {
            return Self { primary: vec![NodeAction::Replicas], more: vec![NodeAction::Move] };
        }
        let (node, component) = (&stage.nodes[index], stage.architecture().and_then(|it| it.component_of(index)));
        let quick = QuickRequest::of(player, id);
        let applies = |action: &NodeAction| match action {
            NodeAction::MoveOrRemove | NodeAction::ChangeSide if !stage.sites.is_empty() => false,
            NodeAction::Placement => run.session().placed_server(id).is_some(),
            NodeAction::CutOff | NodeAction::MoveOrRemove => !player.is_one_machine(),
            NodeAction::ChangeSide => player.display().picture == Picture::Network && stage.sides.count() > 0,
            NodeAction::Request => lab.ops.iter().any(|op| accepts(node, op)),
            NodeAction::RingMembership | NodeAction::RingWeight => lab.opening.picture == Picture::Ring && !node.small,
            NodeAction::Waiting => run.session().is_by_hand(),
            NodeAction::Given => !run.session().given_texts(id).is_empty(),
            NodeAction::Replicas => component.is_some_and(|component| component.nodes.len() > 1),
            _ => true,
        };
        let (mut primary, mut rare) = (
            vec![NodeAction::Replicas, NodeAction::Crash, NodeAction::Placement, NodeAction::RingMembership],
            Vec::new(),
        );
        if run.session().is_by_hand() {
            primary.extend([NodeAction::Given, NodeAction::Waiting]);
        } else {
            rare.push(NodeAction::Given);
        }
        primary.extend((0..run.session().lab_actions(id).len()).map(NodeAction::Lab));
        for (action, command) in
            [(NodeAction::TimedPause, "pause"), (NodeAction::Clock, "clock"), (NodeAction::Disk, "disk")]
        {
            let list = if guide_names(lab, command) { &mut primary } else { &mut rare };
            list.push(action);
        }
        // Change side comes and goes with a partition. At the end, it moves no other action.
        primary.extend([NodeAction::CutOff, NodeAction::Request, NodeAction::Pause, NodeAction::ChangeSide]);
        primary.retain(applies);
        rare.extend([NodeAction::RingWeight, NodeAction::MoveOrRemove]);

        let has_field = quick.as_ref().is_some_and(|quick| quick.field.is_some());
        if quick.is_some()
            && let Some(position) = primary.iter().position(|action| *action == NodeAction::Request)
        {
            rare.insert(0, primary.remove(position));
            primary.insert(if has_field || node.small { 0 } else { position }, NodeAction::QuickRequest);
            if has_field && QuickRequest::read(player, id).is_some() {
                // At a server, the faults matter more.
                if node.small {
                    primary.insert(1, NodeAction::QuickRead)
                } else {
                    rare.insert(0, NodeAction::QuickRead)
                }
            }
        }

        // A field takes the room of several buttons.
        let limit = match (is_narrow, has_field) {
            (true, true) => NARROW_PRIMARY_MAX - 1,
            (true, false) => NARROW_PRIMARY_MAX,
            (false, true) => PRIMARY_MAX - 2,
            (false, false) => PRIMARY_MAX,
        };
        // During a partition, Change side matters more than the last of the others.
        if !is_narrow && primary.len() > limit && primary.last() == Some(&NodeAction::ChangeSide) {
            primary[limit - 1..].rotate_right(1);
        }
        let mut more = primary.split_off(limit.min(primary.len()));
        more.extend(rare.into_iter().filter(applies));
        Self { primary, more }
    }

    /// Keeps the menu that is already shown if the lab has withdrawn one of its buttons, so that the others stay in place.
    #[must_use]
    pub fn following(self, shown: Option<&Self>) -> Self {
        match shown {
            Some(shown) if shown.lab_buttons() > self.lab_buttons() => shown.clone(),
            _ => self,
        }
    }

    fn lab_buttons(&self) -> usize {
        self.primary.iter().chain(&self.more).filter(|action| matches!(action, NodeAction::Lab(_))).count()
    }
}

/// Whether a lab's guide invites a command or waits for it.
fn guide_names(lab: &LabInfo, command: &'static str) -> bool {
    lab.guide.prompt_allows.contains(&command)
        || lab.guide.hints.iter().any(|hint| hint.when == Predicate::Given(command) || hint.allows.contains(&command))
}
