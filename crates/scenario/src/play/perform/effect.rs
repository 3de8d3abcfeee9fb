//! Warns about a fault, a repair or a setting that changes nothing.

use lab::commands::NamedCommand;
use view::Condition;

use super::Performer;
use crate::play::network::{LinkSet, Repair};
use crate::play::remark::Remedy;
use crate::print;
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::cast::MemberId;
use crate::story::nodes::Nodes;

impl Performer {
    /// Applies an action. If that changes nothing, the reason replaces the action's description.
    pub(super) fn apply_and_check_effect(&mut self, action: &Action) -> Result<(), Problem> {
        if let Action::Together(parts) = action {
            return self.apply_each_and_check_effect(parts);
        }

        let reason = self.reason_if_no_op(action)?;
        let is_repeated_split = self.is_repeated_split(action)?;
        let changes_before = self.playhead.changes;
        let remarks_before = self.remarks.len();
        self.apply(action)?;

        let is_no_op = is_repeated_split || self.playhead.changes == changes_before;
        if is_no_op && let Some(reason) = reason {
            self.is_turned_down = true;
            self.descriptions.pop();
            self.descriptions.push(format!("Nothing changes: {reason}."));
            if self.remarks.len() == remarks_before {
                self.warn_about_no_op(action, &reason);
            }
        }
        Ok(())
    }

    fn apply_each_and_check_effect(&mut self, parts: &[Action]) -> Result<(), Problem> {
        for part in parts {
            let reason = self.reason_if_no_op(part)?;
            let changes_before = self.playhead.changes;
            self.apply(part)?;

            if self.playhead.changes == changes_before
                && let Some(reason) = reason
            {
                self.warn(format!("`{}` has no effect: {reason}", print::action(part, &self.playhead.cast)), None);
            }
        }
        Ok(())
    }

    fn warn_about_no_op(&mut self, action: &Action, reason: &str) {
        let cast = &self.playhead.cast;
        let crashed: Vec<_> = cast.present().filter(|&node| cast[node].condition == Condition::Crashed).collect();
        if matches!(action, Action::Heal(None)) && !crashed.is_empty() {
            let text = format!("this has no effect: {reason}, and `heal` restarts no node");
            self.warn(text, Some(Remedy::Replace(Action::Restart(Nodes::named(crashed)))));
        } else {
            self.warn(format!("this has no effect: {reason}"), None);
        }
    }

    /// The reason to give if an action's commands turn out to change nothing. It is `None` if the action may matter even then.
    fn reason_if_no_op(&self, action: &Action) -> Result<Option<String>, Problem> {
        // A link fault that overlaps one with a length lasts beyond that one's end.
        let has_timed_link_fault = self.playhead.scheduled.iter().any(|(_, it)| matches!(it, Repair::Links(_)));
        let reason = match action {
            Action::Crash(nodes) | Action::Pause(nodes) => self.describe_stopped(&self.playhead.nodes(nodes)?),
            Action::Isolate(_) | Action::Split { .. } | Action::Cut(_) | Action::Slow(..) | Action::Lose(..)
                if has_timed_link_fault =>
            {
                return Ok(None);
            }
            Action::Isolate(_) | Action::Cut(_) => "these links are already cut".to_owned(),
            Action::Split { .. } => "the network is already split in this way".to_owned(),
            Action::Slow(..) => "these links already have this latency".to_owned(),
            Action::Lose(..) => "these links already have this loss rate".to_owned(),
            Action::Heal(None) => "no link is cut, slow or lossy".to_owned(),
            Action::Heal(Some(_)) => "none of these links is cut, slow or lossy".to_owned(),
            Action::Clock(..) => "the clock already has this offset".to_owned(),
            Action::Drift(..) => "the clock already has this drift".to_owned(),
            Action::Set(_) => "the run already has this setting".to_owned(),
            // A second crash or pause does not postpone the end of the first.
            Action::Timed(fault, _) => match &**fault {
                Action::Crash(nodes) | Action::Pause(nodes) if self.all_end_by_themselves(nodes)? => {
                    return self.reason_if_no_op(fault);
                }
                Action::Pause(nodes) if self.all_are_down(nodes)? => return self.reason_if_no_op(fault),
                _ => return Ok(None),
            },
            _ => return Ok(None),
        };
        Ok(Some(reason))
    }

    /// Whether each node has a crash or a pause with a length.
    fn all_end_by_themselves(&self, nodes: &Nodes) -> Result<bool, Problem> {
        let now_us = self.playhead.now_us();
        let ends = |node: &MemberId| self.outage_ends_us.get(node).is_some_and(|&end_us| end_us > now_us);
        Ok(self.playhead.nodes(nodes)?.iter().all(ends))
    }

    fn all_are_down(&self, nodes: &Nodes) -> Result<bool, Problem> {
        Ok(self.playhead.nodes(nodes)?.iter().all(|&node| self.playhead.cast[node].condition == Condition::Crashed))
    }

    /// "B is already down"
    fn describe_stopped(&self, nodes: &[MemberId]) -> String {
        let cast = &self.playhead.cast;
        let states: Vec<_> =
            nodes.iter().map(|&node| format!("{} is already {}", cast[node].name, cast[node].state())).collect();
        states.join(", ")
    }

    /// A split heals all links first, so its commands change something even if the result is the same.
    fn is_repeated_split(&self, action: &Action) -> Result<bool, Problem> {
        let Action::Split { sides, has_rest } = action else { return Ok(false) };
        let playhead = &self.playhead;
        let sides = playhead.sides(sides, *has_rest)?;

        if playhead.would_change(&self.partition_command(&sides))? {
            return Ok(false);
        }
        for side in sides {
            for link in LinkSet::between(side.clone(), side).iter() {
                if playhead.would_change(&NamedCommand::Heal(link.named(&playhead.cast)))? {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }
}
