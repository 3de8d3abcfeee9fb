//! Answers a step by hand. Nothing else happens meanwhile, so no twin is needed: the answer is the lab's narration.

use lab::facts::explain_request;
use lab::narration::commands::capital;
use lab::narration::record::PlainEvent;
use sim::{Command, Manual};
use view::Sentence;
use view::scene::Target;

use super::{Answer, AnswerKind, LatestMove, NextAction, NextStep};
use crate::Session;

/// The most steps that are searched for the answer.
const STEPS_MAX: u64 = 1_000;

impl Session {
    /// Tells the most important event since the step `since`, or else names the latest move.
    #[must_use]
    pub fn answer_by_hand(&self, latest: &LatestMove, since: u64) -> Answer {
        let has_messages = !self.core().in_flight(None).is_empty();
        let has_timers = self.core().net().node_ids().any(|node| !self.waiting_timers(node).is_empty());
        let prompt = match (has_messages, has_timers) {
            (true, _) => "Click a message to deliver it. Draw across it to lose it.",
            (false, true) if self.has_given_logs() => {
                "Click a timer to fire it, or a log to start over with other entries."
            }
            (false, true) => "No message is waiting. Click a timer to fire it, or select a node.",
            (false, false) => "No message or timer is waiting. Select a node to send it a request.",
        };
        let next_step = has_messages.then_some(NextStep { label: "Deliver all", action: NextAction::DeliverAll });
        let answer = Answer { text: prompt.to_owned(), next_step, kind: AnswerKind::Result, ..Answer::default() };

        let info = self.run_as_opened().entry.info;
        if let Some(request) = self.failed_request(latest)
            && let Some(explanation) = explain_request(request, info, self.vocabulary().shown, self.core().net())
        {
            return Answer { next_step: answer.next_step, ..self.to_answer(&explanation, AnswerKind::Result) };
        }

        if let Some(sentence) = self.weightiest_since(since) {
            let node = self.look(sentence.step).and_then(|record| record.node());
            return Answer {
                title: self.as_sentence(&sentence.statement.headline()),
                text: sentence.statement.reason.map_or(answer.text, |reason| self.as_sentence(&reason)),
                subject: self.stage_target(node.map(|node| Target::Node(node.index()))),
                ..answer
            };
        }

        let has_started = self.commands_of(latest).last().and_then(|it| Manual::of(&it.command)) == Some(Manual::Start);
        Answer { title: if has_started { "You are the network.".to_owned() } else { self.name_move(latest) }, ..answer }
    }

    /// Adds a period and a capital, but keeps the spelling of a node's name.
    fn as_sentence(&self, clause: &str) -> String {
        let first_word = clause.split([' ', '\'', '’']).next().unwrap_or_default();
        let stage = self.stage();
        let is_name = (0..stage.nodes.len()).any(|node| stage.name(node) == first_word);
        format!("{}.", if is_name { clause.to_owned() } else { capital(clause) })
    }

    /// Whether the stage shows logs that can be given a starting state.
    #[must_use]
    pub fn has_given_logs(&self) -> bool {
        self.run_as_opened().entry.info.given.is_some_and(|given| given.fields.iter().any(|field| field.key == "log"))
    }

    /// The most important delivery, timer or request from the step `since` on. Among equals, it is the last.
    #[must_use]
    pub fn weightiest_since(&self, since: u64) -> Option<Sentence> {
        let first = since.max(self.step_count().saturating_sub(STEPS_MAX));
        let events = (first..=self.step_count()).filter_map(|step| {
            let record = self.look(step)?;
            let is_told = match &record.event {
                PlainEvent::Deliver(..) | PlainEvent::Vanish(..) | PlainEvent::Timer(..) => true,
                PlainEvent::Command(command) => matches!(command, Command::Request { .. }),
                PlainEvent::Boot(_) | PlainEvent::Synced(_) => false,
            };
            is_told.then_some(record)
        });
        self.sentence(events.max_by_key(|record| record.narration.weight)?.step)
    }
}
