//! Decides which changes of a state are drawn. Counters, timers and a lab's bookkeeping are not.

use sim::{Command, Map, Set};
use view::lens::sequence::{SpanKind, Tone};
use view::scene::NodeKind;

use super::states::Slot;
use super::trace::{Change, Participant, Step, Trace, Trigger};

/// A slot that changes more often than this in one step of the story is a counter or a timer.
const CHANGES_MAX: usize = 4;

pub struct ChangeFilter<'a> {
    trace: &'a Trace,
    counters: Set<(usize, Slot)>,
    /// The rows that hold data, by tier. Peers have the same rows.
    data_rows: Set<(usize, usize)>,
    /// The changes that tell nothing new, by their step, node and slot.
    echoes: Set<(usize, usize, Slot)>,
    /// The entries that the story's requests have put into a log.
    entries: Set<&'a str>,
}

impl<'a> ChangeFilter<'a> {
    pub fn new(trace: &'a Trace, story_steps: &[usize]) -> Self {
        let tier = |node: usize| trace.nodes.get(&node).map_or(0, |it| it.tier);
        let data_rows = trace.data_rows.iter().map(|&(node, row)| (tier(node), row)).collect();
        let mut filter = Self { trace, counters: Set::new(), echoes: Set::new(), data_rows, entries: Set::new() };
        let mut counts: Map<(usize, usize, Slot), usize> = Map::new();
        let mut statuses = Set::new();
        let requests = trace.requests_behind();
        for (index, step) in trace.steps.iter().enumerate().skip(1) {
            for change in &step.changes {
                let Some(state) = change.state.as_ref().filter(|_| change.slot != Slot::Condition) else { continue };
                if matches!(change.slot, Slot::Cell(_)) && requests[index].is_some() {
                    filter.entries.insert(&state.text);
                }
                if let Slot::Row(row) = change.slot
                    && matches!(state.tone, Tone::Value(Some(_)))
                {
                    filter.data_rows.insert((tier(change.node), row));
                }
                // Background traffic makes a status come and go. A request cannot affect another node at once.
                let is_status_again = change.slot == Slot::Status
                    && requests[index].is_none()
                    && matches!(step.trigger, Trigger::Delivery(_))
                    && !statuses.insert((story_steps[index], change.node, &state.text));
                let is_remote = matches!(step.trigger, Trigger::Command(Command::Request { .. }, _))
                    && step.node != Some(change.node)
                    && !matches!(state.tone, Tone::Bad | Tone::Held(_));
                if is_status_again || is_remote {
                    filter.echoes.insert((index, change.node, change.slot));
                }

                let count = counts.entry((story_steps[index], change.node, change.slot)).or_default();
                *count += 1;
                if *count > CHANGES_MAX {
                    filter.counters.insert((change.node, change.slot));
                }
            }
        }
        filter
    }

    /// Where all nodes are people's devices, each is a replica.
    fn is_client(&self, node: usize) -> bool {
        let has_client_icon = |it: &Participant| it.lifeline.kind == NodeKind::Client;
        self.trace.nodes.get(&node).is_some_and(has_client_icon) && !self.trace.nodes.values().all(has_client_icon)
    }

    /// The changes of a step that get a chip. Of a node's rows, only the first does, and only if its role and its token stay.
    pub fn drawn<'b>(&self, step: &'b Step) -> Vec<&'b Change> {
        let mut drawn: Vec<&Change> = Vec::new();
        for change in step.changes.iter().filter(|change| self.is_drawn(change)) {
            let says_more = |earlier: &&Change| {
                earlier.node == change.node && matches!(earlier.slot, Slot::Role | Slot::Token | Slot::Row(_))
            };
            let is_plain_row =
                matches!(change.slot, Slot::Row(_)) && change.state.as_ref().is_some_and(|it| it.tone != Tone::Bad);
            // A second value, such as a sibling, is news too.
            let is_new_value = change.before.is_none()
                && change.state.as_ref().is_some_and(|it| matches!(it.tone, Tone::Value(Some(_))))
                && drawn.iter().all(|it| it.node != change.node || matches!(it.slot, Slot::Row(_)));
            if !is_plain_row || is_new_value || !drawn.iter().any(says_more) {
                drawn.push(change);
            }
        }
        drawn
    }

    pub fn is_drawn(&self, change: &Change) -> bool {
        let (Some(state), Some(node)) = (&change.state, self.trace.nodes.get(&change.node)) else { return false };
        let is_echo = self.echoes.contains(&(change.step, change.node, change.slot));
        if node.is_hidden || is_echo || self.counters.contains(&(change.node, change.slot)) {
            return false;
        }

        // A client's bar and arrows say what it waits for, and what it has got.
        let is_client = self.is_client(change.node);
        match change.slot {
            Slot::Condition | Slot::Token | Slot::Gate(_) => true,
            Slot::Role => change.before.is_some() || state.span.is_some(),
            Slot::Row(row) => state.tone == Tone::Bad || !is_client && self.data_rows.contains(&(node.tier, row)),
            Slot::Cell(_) => {
                state.tone == Tone::Bad
                    || self.entries.contains(state.text.as_str())
                    || self.discarded(change).is_some()
            }
            Slot::Cursor(_) => {
                change.before.is_some() && state.text.split_once(": ").is_some_and(|(_, entry)| self.is_entry(entry))
            }
            Slot::Status => {
                let has_bar = self.trace.clients.contains(&change.node);
                !(is_client && has_bar && state.span == Some(SpanKind::Band(Tone::Waiting)))
            }
        }
    }

    /// The story's entry that a change overwrites in a log.
    pub fn discarded<'b>(&self, change: &'b Change) -> Option<&'b str> {
        let (before, now) = (change.before.as_ref()?, change.state.as_ref()?);
        let is_overwritten = matches!(change.slot, Slot::Cell(_)) && now.tone != Tone::Bad;
        (is_overwritten && self.entries.contains(before.text.as_str())).then_some(&before.text)
    }

    /// Whether a text is an entry that one of the story's requests has put into a log.
    pub fn is_entry(&self, text: &str) -> bool {
        self.entries.contains(text)
    }
}
