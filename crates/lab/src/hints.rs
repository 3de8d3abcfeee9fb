//! Hints: the short guided sequence that follows a lab's opening prompt.
//!
//! A lab lists its [`Hint`]s, each with a trigger. [`Progress`] is part of the observer state, so seeking back in time
//! restores the hint of that moment. Simulation builds no text: [`Goal`](crate::Goal) fills in the names when a hint is displayed.

use sim::{Net, NodeId};

use crate::cast::Cast;
use crate::cmd::LabCommand;

/// How long a hint waits for the next trigger after the latest command, in real µs at the lab's own speed.
pub const PATIENCE_US: f64 = 15_000_000.0;

/// One step of a lab's guidance.
#[derive(Clone, Copy, Debug)]
pub struct Hint {
    /// The condition that shows it. It is checked once the previous hint has been shown.
    pub when: Trigger,
    /// What happened, in a few words. Placeholders such as `{who}` and `{new}` are filled from the [`Cast`] of that moment.
    pub title: &'static str,
    /// The explanation and the next thing to try. It is omitted if the role of one of its placeholders is vacant.
    pub text: &'static str,
    /// Its buttons: at most two.
    pub actions: &'static [Action],
    /// The id of the tour that continues from here, or empty.
    pub tour: &'static str,
    /// Whether a check is meant to fail during this hint. If so, the violation does not replace it.
    pub expects_violation: bool,
}

/// A button that applies commands.
#[derive(Clone, Copy, Debug)]
pub struct Action {
    /// The button's label.
    pub label: &'static str,
    /// Builds its commands. The button is hidden while a role that they refer to is vacant.
    pub commands: fn() -> Vec<LabCommand>,
}

/// The condition that shows a hint.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// A node emits the note with this name.
    Note(&'static str),
    /// A command with this name is applied (`crash`), this operation is requested (`put`), or this parameter is set to a
    /// nonzero value.
    Given(&'static str),
    /// This many nodes believe that they are in charge.
    InCharge(usize),
    /// The node in charge cannot reach a majority of the servers.
    CutOff,
}

/// A hint without buttons.
#[must_use]
pub const fn hint(when: Trigger, title: &'static str, text: &'static str) -> Hint {
    Hint { when, title, text, actions: &[], tour: "", expects_violation: false }
}

/// A button: `action("Crash n2", || vec![cmd::crash("n2")])`.
#[must_use]
pub const fn action(label: &'static str, commands: fn() -> Vec<LabCommand>) -> Action {
    Action { label, commands }
}

impl Hint {
    /// Adds buttons.
    #[must_use]
    pub const fn with_actions(self, actions: &'static [Action]) -> Self {
        Self { actions, ..self }
    }

    /// Marks that a check is meant to fail during this hint.
    #[must_use]
    pub const fn expecting_violation(self) -> Self {
        Self { expects_violation: true, ..self }
    }

    /// Links to the tour that continues from here.
    #[must_use]
    pub const fn leads_to(self, tour: &'static str) -> Self {
        Self { tour, ..self }
    }
}

/// The hints that a run has triggered so far.
#[derive(Clone)]
pub struct Progress {
    pub(crate) hints: &'static [Hint],
    /// The number of servers. Clients have the ids after them.
    pub servers: u32,
    /// The cast at the moment when each hint was triggered.
    pub(crate) casts: Vec<Cast>,
}

impl Progress {
    /// The progress at the start of a run.
    pub const fn new(hints: &'static [Hint], servers: u32) -> Self {
        Self { hints, servers, casts: Vec::new() }
    }

    /// The trigger of the next hint, if there is one.
    pub fn awaits(&self) -> Option<Trigger> {
        self.hints.get(self.casts.len()).map(|hint| hint.when)
    }

    /// Records that the next hint was triggered.
    pub fn reach(&mut self, cast: Cast) {
        self.casts.push(cast);
    }

    /// Whether a node lacks two-way links to a majority of the servers, counting itself.
    pub fn is_cut_off(&self, net: &Net, node: NodeId) -> bool {
        let servers = || net.node_ids().filter(|other| other.0 < self.servers);
        let reached = servers().filter(|&other| other == node || net.link_up(node, other) && net.link_up(other, node));
        2 * reached.count() <= servers().count()
    }
}
