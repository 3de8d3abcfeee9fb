//! The state machine: a job that is started and stopped, and adds up how long it ran.

use sim::{Named, Operation};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
pub(super) enum Op {
    Start,
    Stop,
    Ping,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) enum State {
    #[default]
    Init,
    Started,
    Stopped,
}

impl State {
    pub const fn title(self) -> &'static str {
        match self {
            Self::Init => "INIT",
            Self::Started => "STARTED",
            Self::Stopped => "STOPPED",
        }
    }
}

/// The transition table. Any other command changes nothing.
pub(super) const TRANSITIONS: [(State, Op, State); 3] = [
    (State::Init, Op::Start, State::Started),
    (State::Started, Op::Stop, State::Stopped),
    (State::Stopped, Op::Start, State::Started),
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Machine {
    pub state: State,
    /// The time of the last transition.
    pub since_ms: i64,
    /// The total time in STARTED, up to the last stop.
    pub ran_ms: i64,
}

impl Machine {
    pub fn apply(&mut self, op: Op, time_ms: i64) {
        let Some(&(.., next)) = TRANSITIONS.iter().find(|&&(from, on, _)| (from, on) == (self.state, op)) else {
            return;
        };
        if self.state == State::Started {
            self.ran_ms = self.ran_ms.saturating_add((time_ms - self.since_ms).max(0));
        }
        (self.state, self.since_ms) = (next, time_ms);
    }

    /// Describes the whole state.
    pub fn describe(&self) -> String {
        let ran = if self.ran_ms == 0 { String::new() } else { format!(" (ran {} ms)", self.ran_ms) };
        format!("{} since {} ms{ran}", self.state.title(), self.since_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::State::{Init, Started, Stopped};
    use super::*;

    #[test]
    fn there_are_three_transitions_and_other_events_change_nothing() {
        for state in [Init, Started, Stopped] {
            for op in [Op::Start, Op::Stop, Op::Ping] {
                let mut machine = Machine { state, since_ms: 10, ran_ms: 1 };
                let expected = match (state, op) {
                    (Init | Stopped, Op::Start) => Machine { state: Started, since_ms: 30, ran_ms: 1 },
                    (Started, Op::Stop) => Machine { state: Stopped, since_ms: 30, ran_ms: 21 },
                    _ => machine,
                };
                machine.apply(op, 30);
                assert_eq!(machine, expected);
            }
        }
    }
}
