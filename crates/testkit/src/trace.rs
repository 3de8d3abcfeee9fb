//! The oracle harness: hand-built steps that reach an oracle through `observe`, like those of a real run.

use std::ops::Deref;

use lab::cmd::LabCommand;
use lab::definition::Lab;
use sim::{Event, LossReason, MessageId, Outcome, Protocol, Record};

use crate::trial::Trial;

type Msg<L> = <<L as Lab>::Protocol as Protocol>::Msg;
type Note<L> = <<L as Lab>::Protocol as Protocol>::Note;

/// Feeds hand-built steps to a lab's oracle, and dereferences to a [`Trial`] for the verdicts and metrics.
///
/// The world stands still: only [`Trace::command`] changes it, and its time does not advance. To test an oracle that reads
/// nodes or disks, use a mutant.
pub struct Trace<L: Lab> {
    trial: Trial<L>,
    step: u64,
}

impl<L: Lab> Trial<L> {
    /// Stops the world here, and continues with hand-built steps.
    pub fn into_trace(self) -> Trace<L> {
        Trace { step: self.world().net().step_count(), trial: self }
    }
}

impl<L: Lab> Trace<L> {
    /// Advances the time of the following steps and of the verdicts.
    #[track_caller]
    pub fn at_ms(&mut self, time_ms: u64) -> &mut Self {
        self.trial.skip_to_us(time_ms * 1_000);
        self
    }

    /// The number of the latest step.
    pub fn last_step(&self) -> u64 {
        self.step
    }

    /// A step with any event and outcomes.
    pub fn step(&mut self, event: Event<L::Protocol>, outcomes: Vec<Outcome<L::Protocol>>) -> &mut Self {
        self.step += 1;
        let time_us = self.time_us();
        let wall_us = event.node().map(|_| sim::clock::WALL_AT_START_US + time_us);
        self.trial.observe(&Record { step: self.step, time_us, wall_us, cause: None, event, outcomes });
        self
    }

    /// A step in which a node emits a note. Its event is a disk sync.
    #[track_caller]
    pub fn note(&mut self, node: &str, note: Note<L>) -> &mut Self {
        self.step(Event::Synced(self.id(node)), vec![Outcome::Noted(note)])
    }

    /// A step in which a node sends a message, as [`Record::sent`] lists it. The world does not hold the message, so it is
    /// recorded as lost on the wire.
    #[track_caller]
    pub fn send(&mut self, from: &str, to: &str, msg: Msg<L>) -> &mut Self {
        let id = self.message_id(from, to);
        self.step(Event::Synced(id.from), vec![Outcome::Lost { id, msg, why: LossReason::Random, passed_ppm: None }])
    }

    /// A step in which a message is delivered.
    #[track_caller]
    pub fn deliver(&mut self, from: &str, to: &str, msg: Msg<L>) -> &mut Self {
        self.step(Event::Deliver { id: self.message_id(from, to), msg }, Vec::new())
    }

    /// A step in which a command is applied. It changes the world, but its outcomes are left out.
    #[track_caller]
    pub fn command(&mut self, command: impl Into<LabCommand>) -> &mut Self {
        let command = self.trial.resolve(&command.into());
        self.trial.change_world(&command);
        self.step(Event::Command(command), Vec::new())
    }

    #[track_caller]
    fn message_id(&self, from: &str, to: &str) -> MessageId {
        MessageId { from: self.id(from), to: self.id(to), number: self.step + 1, copy: 0 }
    }
}

impl<L: Lab> Deref for Trace<L> {
    type Target = Trial<L>;

    fn deref(&self) -> &Trial<L> {
        &self.trial
    }
}
