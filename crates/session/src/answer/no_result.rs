//! Answers a move for which no result holds, from the purpose of what it has lost or changed.

use lab::clients::reach::stopped;
use lab::commands::NamedCommand;
use lab::facts::{self, Effect, Explanation, TROUBLE, UserMove, offer_repair};
use lab::info::hints::Action;
use lab::info::predicate::FactSource;
use lab::info::purposes::Demo;
use sim::Command;

use super::purpose::{AffectedPart, Impact};
use super::words::Wording;
use super::{Answer, AnswerKind, NextAction, NextStep};

impl Wording<'_> {
    /// The answer to a move that has made no difference.
    pub(super) fn no_effect(&self) -> Answer {
        match self.lab_reason(Effect::None) {
            Some(explanation) => Answer { kind: AnswerKind::NoEffect, ..self.result(&explanation) },
            None => self.explain_by_purpose(self.describe_no_effect()),
        }
    }

    /// An answer with the purpose of the move's part. Its title is that part's consequence, or else `measured`, the effect on the
    /// node itself, or the move.
    pub(super) fn explain_by_purpose(&self, measured: Option<&str>) -> Answer {
        if let Some(explanation) = self.remaining_fault() {
            return Answer { kind: AnswerKind::NoEffect, ..self.result(&explanation) };
        }

        // A consequence may rely on other parts: "The other replicas take over."
        let consequence = self.part.filter(|_| !self.effects.had_fault).and_then(AffectedPart::consequence);
        // A node's purpose says nothing about its clock or its disk.
        let is_hardware = self.part.is_some_and(|it| matches!(it.impact, Impact::ClockChanged | Impact::DiskChanged));
        let purpose = if is_hardware && measured.is_some() { None } else { self.purpose_text() };
        let purpose = purpose.or_else(|| self.service_since()).unwrap_or_default();
        let title = consequence.or(measured).map(|title| self.session.vocabulary().shown.in_prose(title));
        let answer = match title.or_else(|| self.effect_on_node()) {
            Some(title) => {
                let mut explanation = Explanation::new(title, purpose);
                if let Some(&[node]) = self.part.map(|part| &part.nodes[..]) {
                    explanation = explanation.at(node);
                }
                self.result(&explanation)
            }
            None => self.move_with(&purpose),
        };
        Answer { kind: AnswerKind::NoEffect, next_step: self.demo(), ..answer }
    }

    /// After a repair, another fault that keeps clients from being served, with the button that repairs it.
    fn remaining_fault(&self) -> Option<Explanation> {
        let is_repair = self.part.is_some_and(|part| part.impact == Impact::Repaired)
            || UserMove(&self.session.commands_of(self.latest)).only() == Some(&Command::HealAll);
        if !is_repair {
            return None;
        }

        // A cause such as "no majority is left" has no repair, but a stopped node behind it has.
        let net = self.session.core().net();
        let faults = std::iter::once(self.facts.cause?).chain(net.node_ids().filter_map(|node| stopped(net, node)));
        let mut explanations = faults.map(|fault| {
            let title = format!("Another fault remains: {}.", fault.describe(self.session.vocabulary().shown));
            offer_repair(Explanation::new(title, self.purpose_text().unwrap_or_default()), &[fault])
        });
        explanations.find(|explanation| explanation.next_step.is_some())
    }

    /// What a crash, a pause or their end has done to the node, while that holds.
    fn effect_on_node(&self) -> Option<String> {
        let commands = self.session.commands_of(self.latest);
        let command = UserMove(&commands).only()?;
        let node = command.node()?;
        let net = self.session.core().net();
        let forgets = self.session.run_as_opened().entry.info.capabilities.forgets_on_restart;
        let effect = match command {
            Command::Crash(_) if net.is_up(node) => return None,
            Command::Crash(_) if forgets => "has lost all its state",
            Command::Crash(_) => "has lost its memory, and kept its disk",
            Command::Pause(_) if net.is_paused(node) => "keeps its memory, and its messages and timers wait",
            _ if stopped(net, node).is_some() => return None,
            Command::Restart(_) if forgets => "has started again, without any of its state",
            Command::Restart(_) => "has started again, with only what was on its disk",
            Command::Resume(_) => "goes on where it had stopped",
            _ => return None,
        };
        Some(format!("{} {effect}.", self.session.vocabulary().shown.of(node)))
    }

    /// What the experiment has measured. An idle run measures nothing.
    fn describe_no_effect(&self) -> Option<&'static str> {
        let commands = self.session.commands_of(self.latest);
        let is_healthy = self.successes_since() > 0 && !self.facts.has_finding(TROUBLE, None);
        match self.part.map(|part| part.impact) {
            _ if self.facts.time_us > self.effects.end_us || self.is_request => None,
            _ if commands.iter().all(is_cut) && !self.effects.loses_messages => {
                Some("No message goes that way for now.")
            }
            Some(Impact::ClockChanged) => Some("No request has failed because of that clock so far."),
            Some(Impact::DiskChanged) => Some("That disk has held nothing up so far."),
            _ => is_healthy.then_some("The service shows no clear change."),
        }
    }

    /// Whether no client has had work since the move.
    fn is_idle(&self) -> bool {
        self.facts.totals.waiting == 0 && self.facts.totals.ended() == self.effects.totals_before.ended()
    }

    fn workload(&self) -> Option<Action> {
        self.session.run_as_opened().entry.info.guide.workload
    }

    /// The button that would show the move's effect.
    fn demo(&self) -> Option<NextStep> {
        let is_repair = self.part.is_some_and(|part| part.impact == Impact::Repaired);
        match self.part.map(|part| part.purpose.demo) {
            Some(Demo::Replay) if self.latest.time_us > 0 => {
                Some(NextStep { label: "Replay with it", action: NextAction::ApplyFromStart })
            }
            Some(Demo::Action(action)) if !is_repair && let Some(step) = self.button(action) => Some(step),
            _ if self.is_idle() => self.button(self.workload()?),
            _ => None,
        }
    }

    /// The button for an action, unless the node that would get its request is not running.
    fn button(&self, action: Action) -> Option<NextStep> {
        let step = facts::NextStep { label: action.label, action: facts::NextAction::Commands((action.commands)()) };
        let step = self.session.resolve_step(&step)?;
        let NextAction::Commands(commands) = &step.action else { return None };

        let is_stopped = |id: &str| {
            let net = self.session.core().net();
            self.session.names().find(id).is_ok_and(|node| !lab::clients::reach::is_running(net, node))
        };
        let is_refused = matches!(commands.first(), Some(NamedCommand::Request { node, .. }) if is_stopped(node));
        (!is_refused).then_some(step)
    }
}

const fn is_cut<Op>(stamped: &sim::Stamped<Op>) -> bool {
    matches!(stamped.command, Command::Cut { .. } | Command::Partition(_))
}
