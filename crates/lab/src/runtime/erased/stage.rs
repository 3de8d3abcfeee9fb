//! The parts of a [`Core`] that are drawn: messages, the scene, panes and the inspector.

use check::transcript::Transcript;
use serde_json::Value;
use sim::NodeId;
use sim::world::RunningTimer;
use view::pane::{Pane, PaneQuery};
use view::scene::{Identity, NodeKind, Scene};
use view::stage::Stage;

use super::losses::Lost;
use super::{Core, InFlightMessage, NodeSnapshot, SentMessage};
use crate::commands::builders::Reaction;
use crate::definition::{Selected, SelectionAction, link};
use crate::input::names::Names;
use crate::runtime::typed::{AnyCluster, AnyOutcome, AnyRecord, DiskSummary, ViewContext};

impl Core {
    /// Returns the messages that the latest step has sent, including those that were lost at once.
    pub fn sent_messages(&self, names: &Names) -> Vec<SentMessage> {
        let lab = self.lab();
        let sent_in = |record: &dyn AnyRecord| {
            let mut sent = Vec::new();
            for outcome in record.outcomes() {
                let (id, msg) = match outcome {
                    AnyOutcome::Sent { id, slot, .. } => (id, lab.cluster().message(slot)),
                    AnyOutcome::Lost { id, msg, passed_ppm: None, .. } => (id, Some(msg)),
                    _ => continue,
                };
                if let Some(msg) = msg {
                    let label = lab.label(msg, names);
                    sent.push(SentMessage { id, kind: msg.kind(), shape: lab.message_look(msg).0, label });
                }
            }
            sent
        };
        self.read_record(self.net().step_count(), sent_in).unwrap_or_default()
    }

    /// Returns the messages in flight, ordered by id. They get labels only if `names` is given.
    pub fn in_flight(&self, names: Option<&Names>) -> Vec<InFlightMessage> {
        let lab = self.lab();
        let cluster = lab.cluster();
        let flights = self.net().flight_slots();

        let mut messages = Vec::with_capacity(flights.len());
        for (slot, flight) in flights {
            let msg = cluster.message(slot).expect("a message in flight has a payload");
            let (shape, hue) = lab.message_look(msg);
            let label = names.and_then(|names| self.shown().stage_label(msg, names));
            messages.push(InFlightMessage { flight: flight.clone(), kind: msg.kind(), shape, hue, label });
        }
        messages
    }

    /// Returns the timers of a node that wait to be fired by hand, in the order of their deadlines.
    pub fn waiting_timers(&self, node: NodeId) -> Vec<RunningTimer<&'static str>> {
        let positions = self.net().waiting_positions(node).into_iter();
        positions.map(|position| named_timer(self.lab().cluster(), node, position)).collect()
    }

    /// Returns the recently lost messages.
    pub fn losses(&self, names: &Names) -> Vec<Lost> {
        let shown = self.shown();
        let mut losses = Vec::new();
        for (lost, msg) in shown.tracker.losses() {
            let mut lost = lost.clone();
            // The label was made with the ids, when the message was lost.
            if !names.has_same_words(&shown.names)
                && let Some(label) = msg.as_deref().and_then(|msg| shown.stage_label(msg, names))
            {
                lost.look.label = Some(label.text);
            }
            losses.push(lost);
        }
        losses
    }

    /// Adds the scene to the stage, and removes the links that the lab does not use.
    pub fn complete_stage(&self, names: &Names, stage: &mut Stage) {
        let ids: Vec<NodeId> = self.net().node_ids().collect();
        let indices: Vec<usize> = ids.iter().map(|id| id.index()).collect();

        let mut scene = self.scenes.take(names, &|| self.build_scene(names));
        debug_assert!(scene.callout.is_none(), "return the callout from `SceneModel::callout`, not in the scene");
        scene.callout = self.lab().callout(self.context(names)).and_then(|finding| finding.into_callout());
        stage.set_scene(scene, &indices);
        link::retain_used(stage, &ids, &|link| self.lab().uses_link(link));
    }

    /// Returns a node's display name and kind.
    pub fn identity(&self, node: NodeId, names: &Names) -> Identity {
        match self.sites.site_of_client(node) {
            Some(site) => Identity::new(self.sites.client_name(site), NodeKind::Client),
            None => self.lab().identity(node, &names.ids()),
        }
    }

    /// Returns the effect of a gesture on the board.
    pub fn act(&self, id: u32, value: u64, names: &Names) -> Reaction {
        self.lab().act(id, value, self.context(names))
    }

    /// Returns the lab's buttons for the selection.
    pub fn actions(&self, selected: Selected, names: &Names) -> Vec<SelectionAction> {
        self.lab().actions(selected, self.context(names))
    }

    /// Builds one of the lab's panes.
    pub fn pane(&self, id: &str, query: &PaneQuery, names: &Names) -> Pane {
        self.lab().pane(id, query, self.context(names))
    }

    /// Returns the client history.
    pub fn transcript(&self, names: &Names) -> Option<Transcript> {
        let mut transcript = self.lab().transcript(self.context(names))?;
        transcript.whole &= transcript.calls.iter().all(|call| self.net().incarnation(call.client) == 0);
        Some(transcript)
    }

    /// Returns a node's state as JSON, or null while it is down.
    pub fn detail(&self, node: NodeId, names: &Names) -> Value {
        self.lab().detail(self.lab().cluster(), node, names)
    }

    /// Returns a node's snapshot, now or right after `step` on this branch. Returns `None` if the step has not been
    /// simulated or the node does not exist.
    pub fn snapshot(&self, step: Option<u64>, node: NodeId, names: &Names) -> Option<NodeSnapshot> {
        let cluster = match step {
            Some(step) => &*self.timeline.replay_after(step)?,
            None => self.lab().cluster(),
        };
        let net = cluster.network();
        if node.index() >= net.machine_count() {
            return None;
        }

        let clock = net.clock(node);
        let DiskSummary { records, cells, torn } = cluster.disk_summary(node);
        let timers = (0..net.timer_count(node)).map(|position| named_timer(cluster, node, position));
        Some(NodeSnapshot {
            detail: self.lab().detail(cluster, node, names),
            actor: cluster.actor(node),
            timers: timers.map(|running| (running.timer, running.due_us.saturating_sub(net.time_us()))).collect(),
            presence: net.presence(node),
            up: net.is_up(node),
            paused: net.is_paused(node),
            clock: (clock.offset_us(), clock.drift_ppm()),
            disk: net.disk_mode(node),
            records,
            cells,
            torn,
            unsynced: net.unsynced_writes(node),
            incarnation: net.incarnation(node),
        })
    }

    pub(super) const fn context<'a>(&'a self, names: &'a Names) -> ViewContext<'a> {
        self.shown().context(names)
    }

    pub(super) fn build_scene(&self, names: &Names) -> Scene {
        let context = self.context(names);
        let mut scene = self.lab().scene(context);
        crate::clients::cards::show_overdue_work(&mut scene, context.ledger, self.net().time_us());
        scene
    }
}

fn named_timer(cluster: &dyn AnyCluster, node: NodeId, position: usize) -> RunningTimer<&'static str> {
    let RunningTimer { set_us, due_us, .. } = cluster.network().timer_at(node, position);
    RunningTimer { timer: cluster.timer_name(node, position), set_us, due_us }
}
