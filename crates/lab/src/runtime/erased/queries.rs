//! The questions that captions, the status and scenarios ask a [`Core`].

use std::any::Any;
use std::ops::Range;

use sim::NodeId;
use view::Condition;
use view::scene::NodeKind;

use super::{Core, Vocabulary, node_facts};
use crate::clients::requests::LatestRequests;
use crate::clients::{Faults, WaitingWork};
use crate::commands::distance;
use crate::facts::node::NodeSources;
use crate::facts::{Effect, Explanation, Facts};
use crate::info::purposes::NodeRole;
use crate::info::scenario::{FactsOf, LatestEvents, LatestStep, MessageNames, NodeFacts, NoteNames, StoredAt};
use crate::input::names::Names;
use crate::input::sites::ProgressOf;
use crate::runtime::summary::Damage;
use crate::runtime::typed::ViewContext;

impl Core {
    /// Returns the facts of the present moment.
    pub fn facts(&self, names: Vocabulary<'_>) -> Facts {
        let scene = self.scenes.take(names.short, &|| self.build_scene(names.short));
        let facts = self.shown().facts_with_scene(names, &scene);
        self.scenes.put_back(scene);
        facts
    }

    pub fn damage(&self, names: &Names) -> Damage {
        let net = self.net();
        let lost_writes = self.checks().lost_writes(self.lab()).unwrap_or(0);
        let background_work = self.shown().info.capabilities.background_work.as_ref();
        let held_up = background_work.and_then(|(property, text)| Some((*text, self.suspension(property)?)));

        // The ledger cannot tell this before the first request.
        let mut servers = net.node_ids().filter(|&node| self.identity(node, names).kind != NodeKind::Client).peekable();
        let are_all_down = servers.peek().is_some() && servers.all(|node| !net.is_up(node));
        let held_up = held_up.or(are_all_down.then_some(("New work would fail", "no server is up")));

        let troubled_node = self.scenes.troubled_node(names, &|| self.build_scene(names));
        let faults = if are_all_down { Faults::default() } else { self.checks().faults(net, &[]) };
        let other = self.lab().damage(self.context(names));
        Damage { lost_writes, other, held_up, faults, troubled_node, is_by_hand: net.is_manual() }
    }

    /// Returns the lab's own words for the move that consists of these commands.
    pub fn name_move(&self, commands: Range<usize>, names: &Names) -> Option<String> {
        self.lab().name_move(&distance::without_upkeep(self.timeline.commands(), commands), self.context(names))
    }

    /// Returns the lab's reason for an effect of that move.
    pub fn explain_move(&self, commands: Range<usize>, effect: Effect, names: &Names) -> Option<Explanation> {
        let commands = distance::without_upkeep(self.timeline.commands(), commands);
        self.lab().explain_move(&commands, effect, self.context(names))
    }

    /// Says what a node waits for, and why.
    pub fn explain_node(&self, node: NodeId, peers: Vec<NodeId>, names: Vocabulary<'_>) -> Explanation {
        if let Some(explanation) = self.lab().explain_node(node, self.context(names.shown)) {
            return explanation;
        }

        let scene = self.build_scene(names.short);
        let info = self.shown().info;
        let role = scene.card(node.index()).map_or(scene.default_role, |card| card.role);
        let purpose = info.role_purpose(NodeRole { role, name: &self.identity(node, names.short).name });
        let purpose = purpose.map(|purpose| names.shown.in_prose(purpose.text));
        let sources = NodeSources {
            node,
            names: names.shown,
            net: self.net(),
            card: scene.card(node.index()),
            client: self.checks().client_state(node, self.lab()),
            peers,
            purpose: purpose.as_deref(),
            forgets: info.capabilities.forgets_on_restart,
        };
        sources.explain()
    }

    /// Responds to a [query](view::lens::LensQuery), or returns `None` if the lab does not support it.
    pub fn answer(&self, question: &dyn Any, names: &Names) -> Option<Box<dyn Any>> {
        let lab = self.lab();
        let context = self.context(names);
        if let Some(StoredAt(node)) = question.downcast_ref() {
            return Some(Box::new(lab.stored(*node, context)?));
        }
        if let Some(FactsOf(node)) = question.downcast_ref() {
            return Some(Box::new(self.node_facts(*node, context)?));
        }
        if let Some(ProgressOf(client)) = question.downcast_ref() {
            return Some(Box::new(context.ledger.progress_of(*client)));
        }
        if let Some(WaitingWork(client)) = question.downcast_ref() {
            return Some(Box::new(context.ledger.waiting(*client).map(|(id, ..)| id).collect::<Vec<u64>>()));
        }
        if let Some(query) = question.downcast_ref() {
            return Some(Box::new(lab.versions(query, context)?));
        }
        if question.is::<LatestRequests>() {
            return Some(Box::new(self.shown().requests.states().to_vec()));
        }
        if question.is::<LatestEvents>() {
            return Some(Box::new(self.read_record(self.net().step_count(), |record| lab.events(record, context))?));
        }
        if question.is::<NoteNames>() {
            return Some(Box::new(lab.cluster().note_names()));
        }
        if question.is::<MessageNames>() {
            return Some(Box::new(lab.cluster().message_names()));
        }
        if let Some(LatestStep(step)) = question.downcast_ref() {
            let access = self.read_record(*step, |record| lab.access(record, context)).flatten();
            return Some(Box::new((context.ledger.completions().to_vec(), access)));
        }
        lab.query(question, context)
    }

    fn node_facts(&self, node: NodeId, context: ViewContext<'_>) -> Option<NodeFacts> {
        let lab = self.lab();
        let condition = node_facts::condition(self.net(), node)?;
        let period = (self.timeline.branch(), self.timeline.applied());
        let role = if condition == Condition::Crashed {
            ""
        } else {
            lab.changing_role(node, context).unwrap_or_else(|| self.roles.get(node, period, &|| lab.scene(context)))
        };
        Some(NodeFacts { role: role.to_ascii_lowercase(), condition, states: lab.states(node, context) })
    }
}
