//! The observer that tracks roles, hint progress and lost messages during simulation.

use std::rc::Rc;

use check::verdict::At;
use sim::{Command, Net, NodeId};

use crate::commands;
use crate::commands::cast::Cast;
use crate::commands::distance::CommandRole;
use crate::definition::RoleChange;
use crate::info::LabInfo;
use crate::info::hints::{BUTTON, Departure, Progress};
use crate::info::predicate::{FactSource, Leaders, Predicate};
use crate::input::names::Names;
use crate::runtime::adherence::{Adherence, Situation};
use crate::runtime::bands::Spans;
use crate::runtime::checks::Checks;
use crate::runtime::typed::{AnyEvent, AnyLab, AnyMessage, AnyOp, AnyOutcome, AnyRecord, OutcomeKinds};

use super::losses::{ARRIVED_PPM, Losses, RecentLoss};

/// How many of the latest commands and role changes keep their records.
const TURNING_POINTS_MAX: usize = 32;

/// The step that a run has just executed. The lab has its whole record.
#[derive(Clone, Copy)]
pub(super) struct LatestStep<'a> {
    pub at: At,
    pub command: Option<&'a Command<AnyOp>>,
    pub outcomes: OutcomeKinds,
}

/// Observes a run and maps the lab's notes to role changes.
#[derive(Clone)]
pub(super) struct Tracker {
    spans: Spans,
    losses: Losses,
    /// The number of messages that have been lost.
    pub(super) lost_messages: u64,
    /// The role of the latest command.
    pub(super) role: CommandRole,
    progress: Progress,
    adherence: Adherence,
    /// Cached records with their steps. The story shows them after every seek, however old they are, and each would otherwise need its
    /// own replay.
    turning_points: Vec<(u64, Rc<dyn AnyRecord>)>,
}

impl Tracker {
    pub(super) fn new(progress: Progress) -> Self {
        Self {
            spans: Spans::default(),
            progress,
            adherence: Adherence::default(),
            losses: Losses::default(),
            lost_messages: 0,
            role: CommandRole::Own,
            turning_points: Vec::new(),
        }
    }

    pub(super) const fn progress(&self) -> &Progress {
        &self.progress
    }

    pub(super) const fn spans(&self) -> &Spans {
        &self.spans
    }

    pub(super) fn losses(&self) -> &[RecentLoss] {
        self.losses.all()
    }

    /// Checks whether the guide asked for a step's command. Call it before [`Self::observe`], which moves the guide on.
    #[inline]
    pub(super) fn observe_adherence(
        &mut self,
        step: LatestStep<'_>,
        lab: &dyn AnyLab,
        info: &LabInfo,
        names: &Names,
        checks: &Checks,
    ) {
        let Some(command) = step.command else { return };
        // Dragging a node contradicts no hint.
        if self.progress.hints.is_empty() || self.role != CommandRole::Own {
            return;
        }

        let net = lab.net();
        let names = names.with_added(net.machine_count().saturating_sub(names.len()) as u32);
        let now = Situation {
            at: step.at,
            cast: self.progress.cast_of(net, self.spans.in_charge()),
            info,
            names: &names,
            would_change: &|command| checks.would_change(&command.without_op(), lab),
        };
        self.adherence.compare(&mut self.progress, &command.map_op(&AnyOp::spelled_out), now);

        if self.progress.departure.is_none() && self.progress.is_contradicted_by(net) {
            self.progress.departure = Some(Departure { first_step: step.at.step, latest_step: step.at.step });
        }
    }

    /// Follows the roles and the guide through a step.
    pub(super) fn observe(&mut self, step: LatestStep<'_>, lab: &dyn AnyLab) {
        let is_command = step.command.is_some();
        if !is_command && !step.outcomes.has_notes {
            return;
        }

        let record = lab.cluster().record();
        let mut changes = Vec::new();
        if let Some(Command::Crash(node) | Command::RemoveNode(node)) = step.command {
            changes.push((*node, RoleChange::Ends));
        }
        let mut latest_note = None;
        if let Some(node) = record.head().node {
            for (name, note) in record.named_notes() {
                changes.extend(lab.role_change(note).map(|change| (node, change)));
                latest_note = Some((step.at.step, node, name));
            }
        }

        if is_command && !self.role.is_implied() || !changes.is_empty() {
            if self.turning_points.len() == TURNING_POINTS_MAX {
                self.turning_points.remove(0);
            }
            self.turning_points.push((step.at.step, record.share()));
        }
        self.spans.enter(step.at, changes, is_command);
        self.spans.noted = latest_note;

        // Dragging a node is not an answer to a hint.
        if is_command && self.role == CommandRole::Own {
            self.progress.record_command();
        }
        if let Some(trigger) = self.progress.awaits()
            && trigger.holds(&StepFacts { tracker: self, command: step.command, record, net: lab.net() })
        {
            let leaders = self.progress.cast_of(lab.net(), self.spans.in_charge());
            let who = self.triggering_node(trigger, step, record);
            self.progress.triggered = Some(Cast { who, next: self.next_to_time_out(lab.net()), ..leaders });
            if self.progress.next_evidence().is_none() {
                self.conclude(step.at.step, step.at.time_us);
            }
        }
    }

    /// Records the messages that the latest step has lost.
    pub(super) fn observe_losses(&mut self, lab: &dyn AnyLab, label: &dyn Fn(&dyn AnyMessage) -> Option<String>) {
        let record = lab.cluster().record();
        let mut add = |id, msg: &dyn AnyMessage, passed_ppm| {
            let labeled = label(msg).map(|text| (text, msg.share()));
            self.losses.record(lab.net(), id, lab.message_look(msg), labeled, passed_ppm);
        };

        if let AnyEvent::Vanish(id, msg) = record.event() {
            add(id, msg, Some(ARRIVED_PPM));
        }
        for outcome in record.outcomes() {
            if let AnyOutcome::Lost { id, msg, passed_ppm, .. } = outcome {
                self.lost_messages += 1;
                add(id, msg, passed_ppm);
            }
        }
    }

    /// Returns a step's record if it is a cached command or role change.
    pub(super) fn turning_point(&self, step: u64) -> Option<Rc<dyn AnyRecord>> {
        self.turning_points.iter().find(|(cached, _)| *cached == step).map(|(_, record)| Rc::clone(record))
    }

    /// The nodes that are in charge.
    pub(super) fn leaders(&self, net: &Net) -> Leaders {
        let [_, newest] = self.spans.in_charge();
        let is_cut_off = newest.is_some_and(|(node, _)| self.progress.is_cut_off(net, node));
        Leaders { count: self.spans.count_in_charge(), is_cut_off }
    }

    /// Gives this copy a timeline log of its own, so that it can go another way than the run that is shown.
    pub(super) fn detach(&mut self) {
        self.spans.detach();
    }

    /// Shows the hint that was waiting for its evidence.
    pub(super) fn conclude(&mut self, step: u64, time_us: u64) {
        if let Some(cast) = self.progress.triggered {
            self.progress.reach(cast, step, time_us);
        }
    }

    /// The node that made a hint's trigger true in this step.
    fn triggering_node(&self, trigger: Predicate, step: LatestStep<'_>, record: &dyn AnyRecord) -> Option<NodeId> {
        match (trigger, step.command) {
            (Predicate::Note(_), _) | (Predicate::Given(_), Some(_)) => record.head().node,
            _ => self.spans.in_charge()[1].map(|(node, _)| node),
        }
    }

    /// Returns the server whose timer fires first, among those with no link from a node in charge.
    fn next_to_time_out(&self, net: &Net) -> Option<NodeId> {
        let waits = |node: &NodeId| node.0 < self.progress.servers && !self.spans.hears_holder(*node, net);
        let first_due = |node: NodeId| {
            let deadlines_us = (0..net.timer_count(node)).map(|position| net.timer_at(node, position).due_us);
            Some((deadlines_us.min()?, node))
        };
        net.node_ids().filter(waits).filter_map(first_due).min().map(|(_, node)| node)
    }
}

/// The facts of one step that are cheap enough to check a hint's trigger against.
struct StepFacts<'a> {
    tracker: &'a Tracker,
    command: Option<&'a Command<AnyOp>>,
    record: &'a dyn AnyRecord,
    net: &'a Net,
}

impl FactSource for StepFacts<'_> {
    fn has_note(&self, name: &str, node: Option<&str>) -> bool {
        node.is_none() && self.record.named_notes().any(|(noted, _)| noted == name)
    }

    fn was_given(&self, name: &str) -> bool {
        match self.command {
            Some(_) if self.tracker.role.is_implied() => false,
            Some(_) if name == BUTTON => self.tracker.progress.pressed.is_some(),
            // A stroke that separates nodes cuts their links with a partition.
            Some(Command::Partition(_)) if name == "cut" => true,
            Some(command) => commands::is_called(command, name),
            None => false,
        }
    }

    fn leaders(&self) -> Option<Leaders> {
        Some(self.tracker.leaders(self.net))
    }
}
