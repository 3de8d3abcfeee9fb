//! The traits through which timelines and sweeps drive a run without knowing its protocol.
//!
//! [`Driver`](crate::Driver) and [`Recorder`](crate::Recorder) implement them for one protocol. A program with many protocols
//! can implement them once, for a type that holds any of them behind a trait object. It then compiles seeking, branching and
//! sweeping once.

use crate::command::Stamped;
use crate::network::LinkProfile;
use crate::params::ParamKey;
use crate::world::{Due, Net};

/// A run that moves forward through a list of commands.
pub trait Simulation: Clone {
    /// The operation in a request.
    type Op: Clone;

    /// Returns the state that is independent of the protocol.
    fn net(&self) -> &Net;

    /// Returns the number of commands applied so far.
    fn applied(&self) -> usize;

    /// See [`World::next_event_us`](crate::World::next_event_us).
    fn next_event_us(&mut self) -> Option<u64>;

    /// See [`Driver::step`](crate::Driver::step).
    fn step(&mut self, commands: &[Stamped<Self::Op>], horizon_us: u64) -> bool;

    /// See [`World::idle_until`](crate::World::idle_until).
    fn idle_until(&mut self, time_us: u64);

    /// Returns whether the next step is a command that is due at or before `horizon_us`.
    fn command_is_next(&mut self, commands: &[Stamped<Self::Op>], horizon_us: u64) -> bool {
        let event_us = self.next_event_us();
        Due::of(self.net(), commands.get(self.applied()), event_us, horizon_us) == Some(Due::Command)
    }

    /// Executes everything due at or before `time_us`, then advances the clock to that time.
    fn run_until(&mut self, commands: &[Stamped<Self::Op>], time_us: u64) {
        while self.step(commands, time_us) {}
        if time_us > self.net().time_us() {
            self.idle_until(time_us);
        }
    }
}

/// A run with its observers, of which a [timeline](crate::timeline::TimelineOf) keeps copies as keyframes.
pub trait Seekable: Simulation {
    /// The same run without observers.
    type Replay: Replay<Op = Self::Op>;

    /// Copies the run without its observers.
    fn replay(&self) -> Self::Replay;

    /// See [`Observer::extra_work`](crate::Observer::extra_work).
    fn extra_work(&self) -> u64;

    /// See [`World::keyframe_bytes`](crate::World::keyframe_bytes).
    fn keyframe_bytes(&self) -> usize;

    /// Returns a lower bound on the run's memory use, in bytes.
    fn bytes_estimate(&self) -> usize;
}

/// A run that only recomputes the records of its steps.
pub trait Replay: Simulation {
    /// A shared record.
    type Record: Clone;

    /// Copies the record of the step that has just been executed.
    fn latest_record(&self) -> Self::Record;

    /// Hashes all that this step has done: its effects with their payloads, and the state in which it has left its node, or
    /// all nodes if it has none.
    fn step_fingerprint(&self) -> u64;

    /// Continues under the configuration of another run of the same protocol.
    fn take_config(&mut self, other: &Self);

    /// Calls [`Protocol::set`](crate::Protocol::set) on the configuration, without a step.
    fn set_config(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile);
}
