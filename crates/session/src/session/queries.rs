//! Read-only views of a session: JSON state, narrated steps, panes and inspector.

use std::any::Any;

use serde_json::{Map, Value};
use sim::{BranchId, Command, NodeId, Presence};
use view::lens::{Inspector, LensQuery};
use view::pane::{Pane, PaneQuery};
use view::stage::Condition;

use super::Session;

use crate::inspector;
use crate::moment::{self, Moment};
use lab::commands::write_message_id;
use lab::facts::Facts;
use lab::narration::commands::{self, Words};
use lab::narration::record::PlainRecord;
use lab::runtime::erased::{InFlightMessage, NodeSnapshot, SentMessage, Vocabulary};
use lab::runtime::state::{
    BranchState, Figure, LinkState, MessageState, NodeState, NoteState, State, VerdictState, branch_name,
};

/// The maximum number of steps that a summary breaks down by topic.
const SUMMARY_STEPS_MAX: u64 = 500;
/// The maximum number of times that a pending pane is polled.
const PENDING_MAX: u32 = 100_000;

impl Session {
    /// Returns a serializable snapshot of the current state.
    #[must_use]
    pub fn state(&self) -> State {
        let net = self.core.net();
        let stage = self.stage_without_custom_names();
        let name = |BranchId(index)| branch_name(index);
        let directions = net.node_ids().flat_map(|from| net.node_ids().map(move |to| (from, to)));
        State {
            lab: self.run.entry.info.id,
            variant: self.run.variant.id,
            seed: self.run.seed,
            set: self.run.settings.to_json(self.run.entry.info.params),
            time_us: self.time_us(),
            step: self.step_count(),
            digest: self.digest(),
            state_hash: self.state_hash(),
            sides: stage.side_ids(),
            nodes: net
                .node_ids()
                .zip(stage.nodes)
                .map(|(id, node)| NodeState {
                    role: if node.condition == Condition::Crashed { "crashed".into() } else { node.role },
                    up: net.is_up(id),
                    paused: net.is_paused(id),
                    x: node.position.x,
                    y: node.position.y,
                    label: node.label,
                    detail: self.detail(id),
                    work: (node.work != view::Work::default()).then_some(node.work),
                    id: node.id,
                })
                .collect(),
            links: directions
                .filter(|(from, to)| from != to)
                .map(|(from, to)| LinkState {
                    from: self.names.of(from).to_owned(),
                    to: self.names.of(to).to_owned(),
                    up: net.link_up(from, to),
                    held: net.link_held_by_command(from, to),
                })
                .collect(),
            in_flight: self
                .core
                .in_flight(None)
                .into_iter()
                .map(|InFlightMessage { flight, kind, .. }| MessageState {
                    id: write_message_id(flight.id, &self.names),
                    from: self.names.of(flight.id.from).to_owned(),
                    to: self.names.of(flight.id.to).to_owned(),
                    kind,
                    sent_us: flight.sent_us,
                    due_us: flight.due_us,
                    held: flight.held() || net.is_manual(),
                })
                .collect(),
            verdicts: self.verdicts(),
            summary: self.summarize(Vocabulary { short: &self.names, shown: &self.names }),
            branch: self.branch(),
            branches: self
                .core
                .branches()
                .into_iter()
                .map(|(id, parent, at_us)| BranchState { id: name(id), parent: parent.map(name), at_us })
                .collect(),
        }
    }

    /// Returns the verdict on each property.
    #[must_use]
    pub fn verdicts(&self) -> Vec<VerdictState> {
        let state = |verdict: check::Verdict| VerdictState {
            suspended: self.core.suspension(&verdict.property),
            ..verdict.into()
        };
        self.core.verdicts().into_iter().map(state).collect()
    }

    /// Returns the facts of the present moment.
    #[must_use]
    pub fn facts(&self) -> Facts {
        self.core.facts(self.vocabulary())
    }

    /// Returns the lab's metrics by name.
    #[must_use]
    pub fn metrics(&self) -> Map<String, Value> {
        let names = self.run.entry.metrics().into_iter().map(str::to_owned);
        names.zip(self.core.metrics().into_iter().map(Value::from)).collect()
    }

    /// Returns the metrics formatted for display.
    #[must_use]
    pub fn figures(&self) -> Vec<Figure> {
        let names = self.run.entry.metrics().into_iter();
        names.zip(self.core.metrics()).map(|(name, value)| inspector::figure(name, value)).collect()
    }

    /// Describes a command in a few words.
    pub(crate) fn words(&self, command: &Command<Value>) -> Words {
        let kind = match command {
            Command::Message { id, .. } => self.kinds.get(id).copied(),
            _ => None,
        };
        Words::of(command, kind, &self.sentence_names, self.run.entry.info)
    }

    /// Returns the time in µs and a description of the first fault, or else of the first command, if any.
    #[must_use]
    pub fn first_fault(&self) -> Option<(u64, String)> {
        let commands = self.without_implied(self.run().commands);
        let (at_us, text) = commands::first_fault(&commands, |command| self.words(command))?;
        Some((at_us, self.renames.text(&text)))
    }

    /// Returns a step in the [`lab::runtime::trace`] format, or `None` if this branch has not reached it.
    #[must_use]
    pub fn event(&self, step: u64) -> Option<Value> {
        Some(lab::runtime::trace::event(&self.look(step)?, &self.names, self.run.entry.info))
    }

    /// Returns the process names in id order. Machines added in any branch come last.
    #[must_use]
    pub fn processes(&self) -> Vec<String> {
        (0..self.names.len()).map(|number| self.names.of(NodeId(number as u32)).to_owned()).collect()
    }

    /// Returns a step's process and message events, or `None` if this branch has not reached it.
    #[must_use]
    pub fn moment(&self, step: u64) -> Option<Moment> {
        Some(moment::moment(self.look(step)?, &self.names, self.run.entry.info, self.forgets()))
    }

    /// Returns the notes emitted in a step, in order. It is empty if this branch has not reached the step.
    #[must_use]
    pub fn notes(&self, step: u64) -> Vec<NoteState> {
        let Some(record) = self.look(step) else { return Vec::new() };
        // Only a step that runs at a node can emit notes.
        let Some(node) = record.node() else { return Vec::new() };
        let (time_us, node) = (record.time_us, self.names.of(node));
        record.notes().map(|note| NoteState { step, time_us, node: node.to_owned(), note }).collect()
    }

    /// Summarizes the steps `from..=to` by topic: `9 heartbeats, 1 disk sync`. A long range gets only a total.
    #[must_use]
    pub fn summary(&self, from: u64, to: u64) -> String {
        let steps = (to + 1).saturating_sub(from);
        if steps > SUMMARY_STEPS_MAX {
            return format!("{steps} steps");
        }
        inspector::tally((from..=to).filter_map(|step| self.look(step)).map(|record| record.narration.topic))
    }

    /// The messages that the latest step has sent.
    #[must_use]
    pub fn sent_messages(&self) -> Vec<SentMessage> {
        self.core.sent_messages(&self.sentence_names)
    }

    /// A message's text in a sequence diagram.
    #[must_use]
    pub fn message_text(&self, message: &SentMessage) -> String {
        match &message.label {
            Some(label) => self.renames.text(label.in_diagram.as_ref().unwrap_or(&label.text)),
            None => self.renames.reword(&message.kind.replace('-', " ")),
        }
    }

    /// Builds a pane to draw, with the names of sentences, or returns `None` if the lab has no such pane.
    #[must_use]
    pub fn displayed_pane(&self, id: &str, query: &PaneQuery) -> Option<Pane> {
        let known = self.run.entry.info.panes().find(|info| info.id == id)?;
        let mut pane = self.core.pane(known.id, query, &self.sentence_names);
        self.reword_pane(&mut pane);
        Some(pane)
    }

    /// Builds a pane as data, with ids, or returns `None` if the lab has no such pane.
    #[must_use]
    pub fn pane(&self, id: &str, query: &PaneQuery) -> Option<Pane> {
        let known = self.run.entry.info.panes().find(|info| info.id == id)?;
        Some(self.core.pane(known.id, query, &self.names))
    }

    /// Returns the client history, or `None` if the lab is not a store.
    #[must_use]
    pub fn transcript(&self) -> Option<check::transcript::Transcript> {
        self.core.transcript(&self.names)
    }

    /// Returns the text of the lab's data file at the current time, if it has one.
    #[must_use]
    pub fn export(&self) -> Option<String> {
        let text = self.core.answer(&self.run.entry.info.capabilities.export?, &self.names)?;
        Some(*text.downcast().ok()?)
    }

    /// Builds a pane to completion, polling while it is pending and playing any runs that it needs.
    #[must_use]
    pub fn whole_pane(&self, catalog: &crate::catalog::Catalog, id: &str, query: &PaneQuery) -> Option<Pane> {
        Self::complete_pane(catalog, &|| self.pane(id, query))
    }

    /// Like [`Self::whole_pane`], for drawing.
    #[must_use]
    pub fn whole_displayed_pane(&self, catalog: &crate::catalog::Catalog, id: &str, query: &PaneQuery) -> Option<Pane> {
        Self::complete_pane(catalog, &|| self.displayed_pane(id, query))
    }

    fn complete_pane(catalog: &crate::catalog::Catalog, build: &dyn Fn() -> Option<Pane>) -> Option<Pane> {
        let mut pane = build()?;
        for _ in 0..PENDING_MAX {
            if let Some(need) = pane.needs {
                crate::run::Run::from_text(catalog, need.run).and_then(|run| run.play_for(need)).ok()?;
            } else if !pane.pending {
                break;
            }
            pane = build()?;
        }
        Some(pane)
    }

    pub(super) fn detail(&self, node: NodeId) -> Value {
        self.core.detail(node, &self.names)
    }

    /// Returns a node's snapshot, now or right after a step.
    pub(super) fn node_snapshot(&self, step: Option<u64>, node: NodeId) -> Option<NodeSnapshot> {
        self.core.snapshot(step, node, &self.names)
    }

    fn answer(&self, question: &dyn Any) -> Option<Box<dyn Any>> {
        self.core.answer(question, &self.names)
    }

    /// Builds the inspector for a node, or returns `None` if it does not exist. With `changes`, it marks the fields
    /// that the last step changed, which replays up to one keyframe interval.
    #[must_use]
    pub fn inspector(&self, node: &str, changes: bool) -> Option<Inspector> {
        let net = self.core.net();
        let id = self.names.find(node).ok().filter(|&id| net.presence(id) == Presence::Present)?;
        let snapshot = self.node_snapshot(None, id)?;
        let mut groups = inspector::groups(&snapshot);
        let before = self.step_count().checked_sub(1).filter(|_| changes);
        let before = before.and_then(|step| self.node_snapshot(Some(step), id));
        if let Some(before) = before.filter(|before| before.presence == Presence::Present) {
            inspector::mark_changes(&mut groups, &inspector::groups(&before));
        }

        // A leader's state names no leader, because that is the node itself.
        if let Some(roles) = self.run.entry.info.capabilities.roles
            && snapshot.detail.get(roles.holder).is_some_and(Value::is_null)
            && self.stage().nodes.iter().any(|it| it.id == node && it.role == roles.holder)
        {
            inspector::set_value(&mut groups, roles.holder, "itself");
        }
        inspector::put_names(&mut groups, &|text| self.with_names(text));
        Some(Inspector { node: node.to_owned(), groups })
    }

    /// Answers a built-in lens's query, or returns `None` if the lab does not support it.
    #[must_use]
    pub fn ask<Q: LensQuery>(&self, question: &Q) -> Option<Q::Answer> {
        self.answer(question)?.downcast().ok().map(|answer| *answer)
    }

    /// Returns a step's record, or `None` if this branch has not reached it.
    #[must_use]
    pub fn look(&self, step: u64) -> Option<PlainRecord> {
        self.core.look(step, &self.names, self.run.entry.info)
    }
}
