//! A lab's scene, words and panes, as the shared code sees them.

use std::any::Any;

use check::transcript::Transcript;
use serde_json::Value;
use sim::{NodeId, Outcome, Protocol, Recorder, RequestId, Stamped};
use view::MessageShape;
use view::lens::versions::VersionsOf;
use view::pane::{Pane, PaneQuery};
use view::scene::{Identity, MessageLabel, Scene};

use super::{AnyCluster, AnyMessage, AnyOp, AnyRecord, TypedLab, restore};
use crate::clients::ClientLedger;
use crate::clients::requests::{RequestOutcome, RequestStep};
use crate::commands::builders::Reaction;
use crate::definition::link::LinkContext;
use crate::definition::{Lab, LabContext, RoleChange, RunConfig, SceneModel, Selected, SelectionAction};
use crate::facts::{Effect, Explanation, Finding, UserMove};
use crate::info::display_options::DisplayOptions;
use crate::info::scenario::{Access, States, Values};
use crate::input::names::Names;
use crate::narration::Narration;

/// The part of a [`LabContext`] that is the same in all labs.
#[derive(Clone, Copy)]
pub struct ViewContext<'a> {
    pub ledger: &'a ClientLedger,
    pub names: &'a Names,
    pub display: &'a DisplayOptions,
}

/// A request that is still followed. See [`RequestStep`].
pub struct OpenRequest<'a> {
    pub id: RequestId,
    pub op: &'a AnyOp,
    pub is_first: bool,
    pub has_failed_at_once: bool,
}

/// The part of a lab that only displays use. See [`Lab`], [`SceneModel`] and [`Answers`](crate::definition::Answers) for the
/// methods of the same names.
///
/// The methods of the last two panic before [`LabViews::show`].
pub trait LabViews {
    /// Gives the run its scene model. Call it before the first step.
    fn show(&mut self, run: RunConfig<'_>);

    fn opening_us(&self, context: ViewContext<'_>) -> u64;
    fn uses_link(&self, link: LinkContext<'_>) -> bool;
    fn message_look(&self, msg: &dyn AnyMessage) -> (MessageShape, Option<u32>);
    fn role_change(&self, note: &dyn Any) -> Option<RoleChange>;
    fn narrate(&self, record: &dyn AnyRecord, names: &Names) -> Narration;
    /// A node's state in this run or in a replay of it, or null while it is down.
    fn detail(&self, cluster: &dyn AnyCluster, node: NodeId, names: &Names) -> Value;
    /// The outcome of a request after the latest step.
    fn outcome(&self, request: OpenRequest<'_>) -> RequestOutcome;
    fn damage(&self, context: ViewContext<'_>) -> Option<String>;
    fn pane(&self, id: &str, query: &PaneQuery, context: ViewContext<'_>) -> Pane;
    fn transcript(&self, context: ViewContext<'_>) -> Option<Transcript>;
    fn query(&self, query: &dyn Any, context: ViewContext<'_>) -> Option<Box<dyn Any>>;

    /// Shows the latest step to the scene model.
    fn observe_scene(&mut self, context: ViewContext<'_>);
    fn identity(&self, node: NodeId, names: &Names) -> Identity;
    fn scene(&self, context: ViewContext<'_>) -> Scene;
    fn label(&self, msg: &dyn AnyMessage, names: &Names) -> Option<MessageLabel>;
    fn callout(&self, context: ViewContext<'_>) -> Option<Finding>;
    fn act(&self, id: u32, value: u64, context: ViewContext<'_>) -> Reaction;
    fn actions(&self, selected: Selected, context: ViewContext<'_>) -> Vec<SelectionAction>;
    fn changing_role(&self, node: NodeId, context: ViewContext<'_>) -> Option<&'static str>;
    fn states(&self, node: NodeId, context: ViewContext<'_>) -> States;
    fn events(&self, record: &dyn AnyRecord, context: ViewContext<'_>) -> Vec<&'static str>;
    fn stored(&self, node: NodeId, context: ViewContext<'_>) -> Option<Values>;
    fn access(&self, record: &dyn AnyRecord, context: ViewContext<'_>) -> Option<Access>;
    fn versions(&self, query: &VersionsOf, context: ViewContext<'_>) -> Option<Scene>;

    fn findings(&self, context: ViewContext<'_>) -> Option<Vec<Finding>>;
    fn name_move(&self, commands: &[Stamped<AnyOp>], context: ViewContext<'_>) -> Option<String>;
    fn explain_move(
        &self,
        commands: &[Stamped<AnyOp>],
        effect: Effect,
        context: ViewContext<'_>,
    ) -> Option<Explanation>;
    fn explain_node(&self, node: NodeId, context: ViewContext<'_>) -> Option<Explanation>;
}

impl<L: Lab> TypedLab<L> {
    /// The view from which the lab builds its displays.
    #[must_use]
    pub const fn context<'a>(&'a self, shared: ViewContext<'a>) -> LabContext<'a, L> {
        let ViewContext { ledger, names, display } = shared;
        LabContext { world: &self.cluster.world, oracle: &self.oracle, ledger, names, display }
    }

    fn model(&self) -> &dyn SceneModel<L> {
        self.scene_model.as_deref().expect("the run is shown")
    }

    #[inline(never)]
    fn typed_commands(commands: &[Stamped<AnyOp>]) -> Vec<Stamped<<L::Protocol as Protocol>::Op>> {
        let mut typed = Vec::new();
        for stamped in commands {
            typed.push(stamped.map_op(&AnyOp::to_typed));
        }
        typed
    }
}

impl<L: Lab> LabViews for TypedLab<L> {
    fn show(&mut self, run: RunConfig<'_>) {
        self.scene_model = Some(L::scene_model(run));
    }

    fn opening_us(&self, context: ViewContext<'_>) -> u64 {
        L::opening_us(self.context(context))
    }

    fn uses_link(&self, link: LinkContext<'_>) -> bool {
        L::uses_link(&self.cluster.world, link)
    }

    fn message_look(&self, msg: &dyn AnyMessage) -> (MessageShape, Option<u32>) {
        L::message_look(restore(msg))
    }

    fn role_change(&self, note: &dyn Any) -> Option<RoleChange> {
        L::role_change(restore(note))
    }

    fn narrate(&self, record: &dyn AnyRecord, names: &Names) -> Narration {
        L::narrate(restore(record), names)
    }

    fn detail(&self, cluster: &dyn AnyCluster, node: NodeId, names: &Names) -> Value {
        match restore::<Recorder<L::Protocol>>(cluster).world.node(node) {
            Some(state) => L::detail(state, names),
            None => Value::Null,
        }
    }

    fn outcome(&self, request: OpenRequest<'_>) -> RequestOutcome {
        let OpenRequest { id, op, is_first, has_failed_at_once } = request;
        let Recorder { world, record, .. } = &self.cluster;
        let reply = record.outcomes.iter().find_map(|outcome| match outcome {
            Outcome::Replied { id: answered, ret } if *answered == id => Some(ret),
            _ => None,
        });
        L::outcome(&RequestStep { node: id.node, op: op.typed(), reply, record, world, is_first, has_failed_at_once })
    }

    fn damage(&self, context: ViewContext<'_>) -> Option<String> {
        L::damage(self.context(context))
    }

    fn pane(&self, id: &str, query: &PaneQuery, context: ViewContext<'_>) -> Pane {
        L::pane(id, self.context(context), query)
    }

    fn transcript(&self, context: ViewContext<'_>) -> Option<Transcript> {
        L::transcript(self.context(context))
    }

    fn query(&self, query: &dyn Any, context: ViewContext<'_>) -> Option<Box<dyn Any>> {
        L::query(query, self.context(context))
    }

    fn observe_scene(&mut self, context: ViewContext<'_>) {
        let ViewContext { ledger, names, display } = context;
        let context = LabContext { world: &self.cluster.world, oracle: &self.oracle, ledger, names, display };
        self.scene_model.as_mut().expect("the run is shown").observe(&self.cluster.record, context);
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        self.model().identity(node, names)
    }

    fn scene(&self, context: ViewContext<'_>) -> Scene {
        self.model().scene(self.context(context))
    }

    fn label(&self, msg: &dyn AnyMessage, names: &Names) -> Option<MessageLabel> {
        self.model().label(restore(msg), names)
    }

    fn callout(&self, context: ViewContext<'_>) -> Option<Finding> {
        self.model().callout(self.context(context))
    }

    fn act(&self, id: u32, value: u64, context: ViewContext<'_>) -> Reaction {
        self.model().act(id, value, self.context(context))
    }

    fn actions(&self, selected: Selected, context: ViewContext<'_>) -> Vec<SelectionAction> {
        self.model().actions(selected, self.context(context))
    }

    fn changing_role(&self, node: NodeId, context: ViewContext<'_>) -> Option<&'static str> {
        self.model().changing_role(node, self.context(context))
    }

    fn states(&self, node: NodeId, context: ViewContext<'_>) -> States {
        self.model().states(node, self.context(context))
    }

    fn events(&self, record: &dyn AnyRecord, context: ViewContext<'_>) -> Vec<&'static str> {
        self.model().events(restore(record), self.context(context))
    }

    fn stored(&self, node: NodeId, context: ViewContext<'_>) -> Option<Values> {
        self.model().stored(node, self.context(context))
    }

    fn access(&self, record: &dyn AnyRecord, context: ViewContext<'_>) -> Option<Access> {
        self.model().access(restore(record), self.context(context))
    }

    fn versions(&self, query: &VersionsOf, context: ViewContext<'_>) -> Option<Scene> {
        self.model().versions(query, self.context(context))
    }

    fn findings(&self, context: ViewContext<'_>) -> Option<Vec<Finding>> {
        Some(self.model().answers()?.findings(self.context(context)))
    }

    fn name_move(&self, commands: &[Stamped<AnyOp>], context: ViewContext<'_>) -> Option<String> {
        self.model().answers()?.name_move(UserMove(&Self::typed_commands(commands)), self.context(context))
    }

    fn explain_move(
        &self,
        commands: &[Stamped<AnyOp>],
        effect: Effect,
        context: ViewContext<'_>,
    ) -> Option<Explanation> {
        self.model().answers()?.explain_move(UserMove(&Self::typed_commands(commands)), effect, self.context(context))
    }

    fn explain_node(&self, node: NodeId, context: ViewContext<'_>) -> Option<Explanation> {
        self.model().answers()?.explain_node(node, self.context(context))
    }
}
