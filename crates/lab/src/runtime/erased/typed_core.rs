//! The implementation of [`Core`] for a lab's concrete types.

use std::any::Any;
use std::ops::{Range, RangeInclusive};

use check::transcript::Transcript;
use check::{FaultModel, Oracle, Verdict};
use serde_json::Value;
use sim::disk::DiskManners;
use sim::timeline::Facts as EngineStats;
use sim::world::RunningTimer;
use sim::{
    BranchId, Command, Manual, MessageId, Named, Net, NodeId, Outcome, ParamKey, Protocol, Stamped, Timeline, World,
};
use view::Condition;
use view::pane::{Pane, PaneQuery};
use view::scene::{Identity, NodeKind, Scene};
use view::stage::Stage;

use super::fork::{Fork, TypedFork};
use super::losses::Lost;
use super::node_facts::{self, FixedRoles};
use super::observers::{Observers, Vocabulary};
use super::operations::{draw_planned, read_ops, write_ops};
use super::scene_cache::SceneCache;
use super::{Core, InFlightMessage, NodeSnapshot, Opened, SentMessage, TimelinePosition, records};
use crate::clients::requests::LatestRequests;
use crate::clients::{CLIENTS_SERVED, Faults, ServiceReport, WaitingWork};
use crate::commands::builders::Reaction;
use crate::commands::distance::{self, CommandRole, Distances};
use crate::commands::{ADDED_MAX, ops};
use crate::definition::link;
use crate::definition::{Lab, LabContext, RunConfig, Selected, SelectionAction, Setup};
use crate::facts::node::NodeSources;
use crate::facts::{Effect, Explanation, Facts, UserMove};
use crate::info::LabInfo;
use crate::info::hints::Progress;
use crate::info::purposes::NodeRole;
use crate::info::scenario::{FactsOf, LatestEvents, LatestStep, MessageNames, NodeFacts, NoteNames, StoredAt};
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::input::sites::{ProgressOf, Sites};
use crate::narration::record::PlainRecord;
use crate::runtime::bands::Spans;
use crate::runtime::checks::Checks;
use crate::runtime::summary::Damage;

/// A run of one lab.
struct TypedCore<L: Lab> {
    timeline: Timeline<L::Protocol, Observers<L>>,
    roles: FixedRoles,
    scenes: SceneCache,
    commands_revision: u64,
    /// Whether any branch has ever delivered messages by hand.
    has_been_manual: bool,
    sites: Sites,
}

/// Opens a run at time 0.
pub(crate) fn open<L: Lab>(run: RunConfig<'_>, seed: u64, commands: &[Stamped<Value>]) -> Result<Opened, InputError> {
    let setup = Setup::<L>::of(run);
    let names = Names::from(setup.names.clone());
    let commands = read_ops::<L>(commands, &names.with_added(ADDED_MAX), run.info.ops)?;

    let observers = Observers::new(run, &setup);
    let has_been_manual = commands.iter().any(|stamped| matches!(stamped.command, Command::Manual(_)));
    let timeline = Timeline::new(seed, setup.config, setup.cluster, observers, commands);
    let opening_us = L::opening_us(timeline.observer().checks.context(timeline.world(), &names));

    let core = TypedCore::<L> {
        timeline,
        roles: FixedRoles::default(),
        scenes: SceneCache::default(),
        commands_revision: 0,
        has_been_manual,
        sites: run.sites().clone(),
    };
    Ok(Opened { core: Box::new(core), names, layout: setup.layout, opening_us })
}

/// Returns the fault model, the node count and the requests planned for a seed.
pub(crate) fn workload<L: Lab>(run: RunConfig<'_>, seed: u64) -> (FaultModel, u32, Vec<Stamped<Value>>) {
    let setup = Setup::<L>::of(run);
    let requests = draw_planned(run, &setup, seed);
    let requests = write_ops::<L>(&requests, &Names::from(setup.names).with_added(ADDED_MAX));
    (setup.fault_model, setup.cluster.nodes, requests)
}

impl<L: Lab> TypedCore<L> {
    /// Returns the lab's view of the current state.
    fn context<'a>(&'a self, names: &'a Names) -> LabContext<'a, L> {
        self.checks().context(self.timeline.world(), names)
    }

    fn node_facts(&self, node: NodeId, context: LabContext<'_, L>) -> Option<NodeFacts> {
        let model = &self.timeline.observer().model;
        let condition = node_facts::condition(self.net(), node)?;
        let period = (self.timeline.branch(), self.timeline.applied());
        let role = if condition == Condition::Crashed {
            ""
        } else {
            model.changing_role(node, context).unwrap_or_else(|| self.roles.get(node, period, &|| model.scene(context)))
        };
        Some(NodeFacts { role: role.to_ascii_lowercase(), condition, states: model.states(node, context) })
    }

    fn was_manual_at(&self, time_us: u64) -> bool {
        let commands = self.timeline.commands();
        let earlier = &commands[..commands.partition_point(|stamped| stamped.at_us <= time_us)];
        let latest = earlier.iter().rfind(|stamped| matches!(stamped.command, Command::Manual(_)));
        latest.is_some_and(|stamped| !matches!(stamped.command, Command::Manual(Manual::Stop)))
    }

    fn checks(&self) -> &Checks<L> {
        &self.timeline.observer().checks
    }

    fn build_scene(&self, names: &Names) -> Scene {
        let context = self.context(names);
        let mut scene = self.timeline.observer().model.scene(context);
        crate::clients::cards::show_overdue_work(&mut scene, context.ledger, context.world.time_us());
        scene
    }

    /// Returns the timeline, for going to another moment.
    fn timeline_to_move(&mut self) -> &mut Timeline<L::Protocol, Observers<L>> {
        self.scenes = SceneCache::default();
        &mut self.timeline
    }

    /// Returns the timeline, for changing its commands or its branch.
    fn timeline_to_edit(&mut self) -> &mut Timeline<L::Protocol, Observers<L>> {
        self.commands_revision += 1;
        self.timeline_to_move()
    }
}

fn snapshot_of<L: Lab>(world: &World<L::Protocol>, node: NodeId, names: &Names) -> NodeSnapshot {
    let clock = world.clock(node);
    let stored = world.disk(node);
    let left_us = |due_us: u64| due_us.saturating_sub(world.time_us());
    NodeSnapshot {
        detail: world.node(node).map_or(Value::Null, |state| L::detail(state, names)),
        actor: world.node(node).map_or("", sim::Protocol::actor),
        timers: world.timers(node).map(|running| (running.timer.name(), left_us(running.due_us))).collect(),
        presence: world.presence(node),
        up: world.is_up(node),
        paused: world.is_paused(node),
        clock: (clock.offset_us(), clock.drift_ppm()),
        disk: world.disk_mode(node),
        records: stored.entries().len(),
        cells: stored.cells().iter().map(Named::name).collect(),
        torn: stored.torn_tail(),
        unsynced: world.unsynced_writes(node),
        incarnation: world.incarnation(node),
    }
}

impl<L: Lab> Core for TypedCore<L> {
    fn net(&self) -> &Net {
        self.timeline.world().net()
    }

    fn state_hash(&self) -> u64 {
        self.timeline.world().state_hash()
    }

    fn digest(&self) -> u64 {
        self.timeline.world().digest()
    }

    fn position(&self) -> TimelinePosition {
        TimelinePosition {
            branch: self.timeline.branch(),
            explored_us: self.timeline.explored_us(),
            explored_step: self.timeline.explored_step(),
            applied: self.timeline.applied(),
            would_fork: self.timeline.would_fork(),
        }
    }

    fn branches(&self) -> Vec<(BranchId, Option<BranchId>, u64)> {
        self.timeline.branches().collect()
    }

    fn course(&self, branch: BranchId, names: &Names) -> (Vec<Stamped<Value>>, u64) {
        let (commands, explored_us) = self.timeline.course(branch).unwrap_or_default();
        (write_ops::<L>(commands, names), explored_us)
    }

    fn commands_revision(&self) -> u64 {
        self.commands_revision
    }

    fn command_count(&self) -> usize {
        self.timeline.commands().len()
    }

    fn command_times_us(&self) -> Vec<u64> {
        self.timeline.commands().iter().map(|stamped| stamped.at_us).collect()
    }

    fn step_until(&mut self, time_us: u64) -> bool {
        self.timeline_to_move().step_until(time_us)
    }

    fn settle(&mut self, time_us: u64) {
        self.timeline_to_move().settle(time_us);
    }

    fn next_us(&mut self) -> Option<u64> {
        self.timeline.next_us()
    }

    fn next_pick(&mut self, horizon_us: u64) -> Option<&mut MessageId> {
        self.timeline_to_edit().next_pick(horizon_us)
    }

    fn seek_step(&mut self, step: u64) {
        self.timeline_to_move().seek_step(step);
    }

    fn seek(&mut self, time_us: u64) {
        self.timeline_to_move().seek(time_us);
    }

    fn bookmark(&mut self) {
        self.timeline.bookmark();
    }

    fn apply(&mut self, command: Command<Value>, names: &Names, info: &LabInfo) -> Result<(), InputError> {
        self.has_been_manual |= matches!(command, Command::Manual(_));
        self.timeline_to_edit().apply(command.try_map_op(|op| ops::read(&op, names, info.ops))?);
        Ok(())
    }

    fn would_apply_manual(&self, command: Manual) -> bool {
        self.timeline.world().would_apply_manual(command)
    }

    fn would_set(&self, key: ParamKey, value: (u64, u64)) -> bool {
        self.checks().would_set(self.timeline.world(), key, value)
    }

    fn latest_setting(&self, key: ParamKey) -> Option<(u64, u64)> {
        let now_us = self.net().time_us();
        self.timeline.commands().iter().rev().find_map(|stamped| match stamped.command {
            Command::Set { key: set, value } if set == key && stamped.at_us <= now_us => Some(value),
            _ => None,
        })
    }

    fn disk_mode(&self, node: NodeId) -> DiskManners {
        self.timeline.world().disk_mode(node)
    }

    fn pause_for(&mut self, node: NodeId, length_us: u64) {
        self.timeline_to_edit().pause_for(node, length_us);
    }

    fn fork(&mut self) {
        self.timeline_to_edit().fork();
    }

    fn undo(&mut self) -> bool {
        self.timeline_to_edit().undo()
    }

    fn revise(
        &mut self,
        commands: &[Stamped<Value>],
        fork_us: u64,
        names: &Names,
        info: &LabInfo,
    ) -> Result<(), InputError> {
        self.timeline_to_edit().revise(read_ops::<L>(commands, names, info.ops)?, fork_us);
        Ok(())
    }

    fn switch(&mut self, branch: BranchId) {
        self.timeline_to_edit().switch(branch);
    }

    fn verdicts(&self) -> Vec<Verdict> {
        let mut verdicts = self.checks().oracle().verdicts(self.net().time_us());
        verdicts.extend(self.service().map(|service| service.verdict(&self.timeline.observer().names)));
        verdicts
    }

    fn violated(&self) -> bool {
        self.checks().violated()
    }

    fn suspension(&self, property: &check::Property) -> Option<&'static str> {
        if property.id == CLIENTS_SERVED.id {
            return self.service()?.suspension();
        }
        self.checks().oracle().suspension(property)
    }

    fn citations(&self, property: &check::Property) -> Option<check::Citations> {
        if property.id == CLIENTS_SERVED.id {
            return self.service()?.citations();
        }
        self.checks().oracle().citations(property, self.net().time_us())
    }

    fn service(&self) -> Option<ServiceReport> {
        self.checks().service(self.timeline.world())
    }

    fn damage(&self, names: &Names) -> Damage {
        let lost_writes = self.checks().lost_writes(self.timeline.world()).unwrap_or(0);
        let background_work = self.timeline.observer().info.capabilities.background_work.as_ref();
        let held_up = background_work.and_then(|(property, text)| Some((*text, self.suspension(property)?)));

        // The ledger cannot tell this before the first request.
        let mut servers =
            self.net().node_ids().filter(|&node| self.identity(node, names).kind != NodeKind::Client).peekable();
        let are_all_down = servers.peek().is_some() && servers.all(|node| !self.net().is_up(node));
        let held_up = held_up.or(are_all_down.then_some(("New work would fail", "no server is up")));

        let troubled_node = self.scenes.troubled_node(names, &|| self.build_scene(names));
        let faults = if are_all_down { Faults::default() } else { self.checks().faults(self.timeline.world(), &[]) };
        let is_by_hand = self.net().is_manual();
        Damage { lost_writes, other: L::damage(self.context(names)), held_up, faults, troubled_node, is_by_hand }
    }

    fn metrics(&self) -> Vec<u64> {
        self.checks().metrics(self.timeline.world(), self.net().time_us())
    }

    fn extra_work(&self) -> u64 {
        sim::Observer::extra_work(self.timeline.observer())
    }

    fn spans(&self) -> &Spans {
        self.timeline.observer().tracker.spans()
    }

    fn progress(&self) -> &Progress {
        self.timeline.observer().tracker.progress()
    }

    fn look(&self, step: u64, names: &Names, info: &LabInfo) -> Option<PlainRecord> {
        let record = self.timeline.observer().tracker.turning_point(step).or_else(|| self.timeline.record(step))?;
        let mut plain = records::plain::<L>(&record, names, info);
        if self.has_been_manual && self.was_manual_at(plain.time_us) {
            plain.weigh_as_chosen_by_hand();
        }
        Some(plain)
    }

    fn steps_without_bug(&self, steps: RangeInclusive<u64>, run: RunConfig<'_>, names: &Names) -> Vec<PlainRecord> {
        let mut plain = Vec::new();
        for record in self.timeline.counterfactuals(L::setup(run.without_bugs()).config, steps) {
            plain.push(records::plain::<L>(&record, names, run.info));
        }
        plain
    }

    fn sent_messages(&self, names: &Names) -> Vec<SentMessage> {
        let world = self.timeline.world();
        let mut sent = Vec::new();
        let Some(record) = self.timeline.record(world.step_count()) else { return sent };
        for outcome in &record.outcomes {
            let (id, msg) = match outcome {
                Outcome::Sent { id, slot, .. } => (id, world.flight_in(*slot).map(|flight| flight.msg)),
                Outcome::Lost { id, msg, passed_ppm: None, .. } => (id, Some(msg)),
                _ => continue,
            };
            if let Some(msg) = msg {
                let label = self.timeline.observer().model.label(msg, names);
                sent.push(SentMessage { id: *id, kind: msg.name(), shape: L::message_look(msg).0, label });
            }
        }
        sent
    }

    fn in_flight(&self, names: Option<&Names>) -> Vec<InFlightMessage> {
        let flights = self.timeline.world().flights().into_iter();
        let in_flight = flights.map(|flight| {
            let (shape, hue) = L::message_look(flight.msg);
            let kind = flight.msg.name();
            let label = names.and_then(|names| self.timeline.observer().stage_label(flight.msg, names));
            InFlightMessage { flight: (*flight).clone(), kind, shape, hue, label }
        });
        in_flight.collect()
    }

    fn waiting_timers(&self, node: NodeId) -> Vec<RunningTimer<&'static str>> {
        let timers = self.timeline.world().waiting_timers(node).into_iter();
        timers
            .map(|RunningTimer { timer, set_us, due_us }| RunningTimer { timer: timer.name(), set_us, due_us })
            .collect()
    }

    fn losses(&self, names: &Names) -> Vec<Lost> {
        let observers = self.timeline.observer();
        let mut losses = Vec::new();
        for (lost, msg) in observers.tracker.losses() {
            let mut lost = lost.clone();
            // The label was made with the ids, when the message was lost.
            if !names.has_same_words(&observers.names)
                && let Some(label) = msg.as_ref().and_then(|msg| observers.stage_label(msg, names))
            {
                lost.look.label = Some(label.text);
            }
            losses.push(lost);
        }
        losses
    }

    fn complete_stage(&self, names: &Names, stage: &mut Stage) {
        let context = self.context(names);
        let ids: Vec<NodeId> = context.world.node_ids().collect();
        let indices: Vec<usize> = ids.iter().map(|id| id.index()).collect();

        let mut scene = self.scenes.take(names, &|| self.build_scene(names));
        debug_assert!(scene.callout.is_none(), "return the callout from `SceneModel::callout`, not in the scene");
        scene.callout = self.timeline.observer().model.callout(context).and_then(|finding| finding.into_callout());
        stage.set_scene(scene, &indices);
        link::retain_used(stage, &ids, &|link| L::uses_link(context.world, link));
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        match self.sites.site_of_client(node) {
            Some(site) => Identity::new(self.sites.client_name(site), NodeKind::Client),
            None => self.timeline.observer().model.identity(node, &names.ids()),
        }
    }

    fn act(&self, id: u32, value: u64, names: &Names) -> Reaction {
        self.timeline.observer().model.act(id, value, self.context(names))
    }

    fn actions(&self, selected: Selected, names: &Names) -> Vec<SelectionAction> {
        self.timeline.observer().model.actions(selected, self.context(names))
    }

    fn pane(&self, id: &str, query: &PaneQuery, names: &Names) -> Pane {
        L::pane(id, self.context(names), query)
    }

    fn transcript(&self, names: &Names) -> Option<Transcript> {
        let context = self.context(names);
        let mut transcript = L::transcript(context)?;
        transcript.whole &= transcript.calls.iter().all(|call| context.world.incarnation(call.client) == 0);
        Some(transcript)
    }

    fn detail(&self, node: NodeId, names: &Names) -> Value {
        self.timeline.world().node(node).map_or(Value::Null, |state| L::detail(state, names))
    }

    fn snapshot(&self, step: Option<u64>, node: NodeId, names: &Names) -> Option<NodeSnapshot> {
        let timeline = &self.timeline;
        let world = match step {
            Some(step) => &timeline.world_after(step)?,
            None => timeline.world(),
        };
        (node.index() < world.net().machine_count()).then(|| snapshot_of::<L>(world, node, names))
    }

    fn distances(&self) -> &Distances {
        self.checks().distances()
    }

    fn command_roles(&self) -> Vec<CommandRole> {
        distance::roles(self.timeline.commands())
    }

    fn engine_stats(&self) -> EngineStats {
        self.timeline.facts()
    }

    fn facts(&self, names: Vocabulary<'_>) -> Facts {
        let scene = self.scenes.take(names.short, &|| self.build_scene(names.short));
        let facts = self.timeline.observer().facts_with_scene(self.timeline.world(), names, &scene);
        self.scenes.put_back(scene);
        facts
    }

    fn copy_before(&self, first: usize, count: usize) -> Box<dyn Fork> {
        let mut driver = self.timeline.keyframe_before(first);
        driver.observer.tracker.detach();
        Box::new(TypedFork { driver, commands: self.timeline.commands()[..count].to_vec() })
    }

    fn move_commands(&self, commands: Range<usize>, names: &Names) -> Vec<Stamped<Value>> {
        write_ops::<L>(&distance::without_upkeep(self.timeline.commands(), commands), names)
    }

    fn name_move(&self, commands: Range<usize>, names: &Names) -> Option<String> {
        let commands = distance::without_upkeep(self.timeline.commands(), commands);
        self.timeline.observer().model.answers()?.name_move(UserMove(&commands), self.context(names))
    }

    fn explain_move(&self, commands: Range<usize>, effect: Effect, names: &Names) -> Option<Explanation> {
        let commands = distance::without_upkeep(self.timeline.commands(), commands);
        self.timeline.observer().model.answers()?.explain_move(UserMove(&commands), effect, self.context(names))
    }

    fn explain_node(&self, node: NodeId, peers: Vec<NodeId>, names: Vocabulary<'_>) -> Explanation {
        let model = &self.timeline.observer().model;
        if let Some(explanation) = model.answers().and_then(|it| it.explain_node(node, self.context(names.shown))) {
            return explanation;
        }

        let scene = self.build_scene(names.short);
        let info = self.timeline.observer().info;
        let role = scene.card(node.index()).map_or(scene.default_role, |card| card.role);
        let purpose = info.role_purpose(NodeRole { role, name: &self.identity(node, names.short).name });
        let purpose = purpose.map(|purpose| names.shown.in_prose(purpose.text));
        let sources = NodeSources {
            node,
            names: names.shown,
            net: self.net(),
            card: scene.card(node.index()),
            client: self.checks().client_state(node, self.timeline.world()),
            peers,
            purpose: purpose.as_deref(),
            forgets: info.capabilities.forgets_on_restart,
        };
        sources.explain()
    }

    fn answer(&self, question: &dyn Any, names: &Names) -> Option<Box<dyn Any>> {
        let context = self.context(names);
        if let Some(StoredAt(node)) = question.downcast_ref() {
            return Some(Box::new(self.timeline.observer().model.stored(*node, context)?));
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
            return Some(Box::new(self.timeline.observer().model.versions(query, context)?));
        }
        if question.is::<LatestRequests>() {
            return Some(Box::new(self.timeline.observer().requests.states().to_vec()));
        }
        if question.is::<LatestEvents>() {
            let record = self.timeline.last_record()?;
            return Some(Box::new(self.timeline.observer().model.events(&record, context)));
        }
        if question.is::<NoteNames>() {
            return Some(Box::new(<L::Protocol as Protocol>::Note::names()));
        }
        if question.is::<MessageNames>() {
            return Some(Box::new(<L::Protocol as Protocol>::Msg::names()));
        }
        if let Some(LatestStep(step)) = question.downcast_ref() {
            let access =
                self.timeline.record(*step).and_then(|record| self.timeline.observer().model.access(&record, context));
            return Some(Box::new((context.ledger.completions().to_vec(), access)));
        }
        L::query(question, context)
    }
}
