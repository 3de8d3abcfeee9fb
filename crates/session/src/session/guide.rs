//! The guide's current step, and free play.

use lab::cmd::Resolver;
use lab::info::hints::{Action, Progress};
use lab::info::predicate::Predicate;
use lab::runtime::bands::Button;
use lab::{Goal, VariantKind, Violation};
use sim::{Command, NodeId};

use super::Session;

impl Session {
    /// Returns the lab's current prompt or hint.
    #[must_use]
    pub fn goal(&self) -> Goal {
        self.goal_with_selection(None)
    }

    /// Like [`Session::goal`], given the id of the selected node, on which the prompt's button may act.
    #[must_use]
    pub fn goal_with_selection(&self, selected: Option<&str>) -> Goal {
        // The hints describe a built-in script or system.
        if self.run.settings.source.is_some() {
            let title = if self.run.entry.info.takes_system() {
                "This is a custom system."
            } else {
                "Every node runs a custom script."
            };
            let text = "Break it by hand, or let Find a bug try faults for you.";
            return Goal { title: title.into(), text: text.into(), ..Goal::default() };
        }
        if !self.sites().is_empty() {
            let title = match &self.survival {
                Some(verdict) if !self.has_changed_membership() => verdict,
                _ => "Will this cluster survive?",
            };
            let text = "Drag a server to another site, or select a site or link. A row plays its failure.";
            return Goal { title: title.into(), text: text.into(), ..Goal::default() };
        }
        let mut now = self.core.progress().cast_of(self.core.net(), self.core.spans().in_charge());
        let existing = self.names.first(self.core.net().machine_count());
        now.who = selected.and_then(|id| existing.find(id).ok());
        let goal = |names| Goal::of(self.run.entry.info, self.core.progress(), now, names);
        // The text uses display names, and the buttons' commands use ids.
        let mut goal = Goal { actions: goal(&existing).actions, ..goal(&self.sentence_names) };
        let hint = goal.done.len().checked_sub(1).and_then(|index| self.run.entry.info.guide.hints.get(index));
        if hint.is_some_and(|hint| hint.when == Predicate::CutOff)
            && let Some(title) = now.old.and_then(|(leader, _)| self.describe_reach(leader))
        {
            goal.title = title;
        }

        self.renames.edit(&mut goal.title);
        self.renames.edit(&mut goal.text);
        for text in &mut goal.done {
            self.renames.edit(text);
        }
        goal
    }

    /// Says which servers a leader without a majority still reaches. Links that work one way have no such short sentence.
    fn describe_reach(&self, leader: NodeId) -> Option<String> {
        let net = self.core.net();
        let peers: Vec<NodeId> =
            net.node_ids().filter(|&node| node.0 < self.progress().servers && node != leader).collect();
        let reached: Vec<NodeId> = peers.iter().copied().filter(|&peer| net.link_up(leader, peer)).collect();
        let has_one_way_link = peers.iter().any(|&peer| net.link_up(leader, peer) != net.link_up(peer, leader));
        if has_one_way_link || 2 * (reached.len() + 1) > peers.len() + 1 {
            return None;
        }

        let names = &self.sentence_names;
        Some(if reached.is_empty() {
            format!("{} is cut off.", names.of(leader))
        } else {
            format!("{} reaches only {}.", names.of(leader), names.list(&reached))
        })
    }

    /// The guide's buttons that send a request to a fixed node. Their labels say more than the names of their operations.
    pub(crate) fn request_buttons(&self) -> Vec<Button> {
        let info = self.run.entry.info;
        let resolver = Resolver::new(info.params, &self.names);
        let button = |action: &Action| {
            let commands: Vec<_> =
                (action.commands)().iter().map(|it| it.resolve(&resolver).ok()).collect::<Option<_>>()?;
            let sends_request = commands.iter().any(|command| matches!(command, Command::Request { .. }));
            (sends_request && !action.label.contains('{')).then_some(Button { label: action.label, commands })
        };
        info.guide
            .actions
            .iter()
            .chain(info.guide.hints.iter().flat_map(|hint| hint.actions))
            .filter_map(button)
            .collect()
    }

    /// The time from which a goal that [can stall](Goal::can_stall) counts as missed, in µs.
    #[must_use]
    pub fn goal_deadline_us(&self) -> u64 {
        let latest_us = self.applied().checked_sub(1).map_or(0, |latest| self.command_times_us()[latest]);
        self.core.progress().deadline_us(latest_us.max(self.opening_us()), self.run.entry.info.opening.speed)
    }

    /// Whether the reader has given a command that the guide did not ask for. [`Session::goal`] may then be false.
    #[must_use]
    pub fn is_free_play(&self) -> bool {
        self.core.progress().departure.is_some() && self.run.settings.source.is_none()
    }

    /// The progress through the guide's hints.
    #[must_use]
    pub fn progress(&self) -> &Progress {
        self.core.progress()
    }

    /// Whether the button that was pressed in this step says what to watch.
    #[must_use]
    pub fn has_watch_text(&self) -> bool {
        let info = self.run.entry.info;
        let goal = self.goal();
        let actions = goal.done.len().checked_sub(1).map_or(info.guide.actions, |hint| info.guide.hints[hint].actions);
        actions.iter().any(|action| action.label == goal.pressed && !action.watch.is_empty())
    }

    /// Whether the guide led to a violation on purpose, so that it needs no notice of its own.
    #[must_use]
    pub fn is_expected(&self, violation: &Violation) -> bool {
        // A check may fail just before the hint about it appears.
        let goal = self.goal();
        let next = self.run.entry.info.guide.hints.get(goal.done.len());
        let is_coming = !goal.pressed.is_empty()
            && self.run.variant.kind == VariantKind::Correct
            && next.is_some_and(|hint| hint.expects_violation);
        (goal.expects_violation || is_coming)
            && self.core.progress().departure.is_none_or(|it| violation.step < it.first_step)
    }

    /// Goes back to the moment before the reader left the guide, in a new branch. The free play stays in the old one.
    pub fn return_to_guide(&mut self) {
        if let Some(departure) = self.core.progress().departure {
            self.seek_step(departure.first_step - 1);
            self.fork();
        }
    }
}
