//! Answers a user's move by comparing the run with a twin that lacks it.
//!
//! 1. [`Session::latest_move`](crate::Session::latest_move) finds the commands that the reader gave most recently.
//! 2. An [`Experiment`] plays two private copies of the run ahead, one with that move and one without, and samples their facts
//!    at fixed times. It runs in slices, and ends after a bounded time.
//! 3. [`Effects`] keeps the differences that stand out from chance, each with the predicate that makes its sentence true.
//! 4. [`Session::answer`](crate::Session::answer) words the most important one that the shown run has reached. Where the lab
//!    has no finding, the reason is the [purpose](lab::info::purposes) of what the move has lost or changed.
//!
//! A result holds in the moment that is shown, began after the move, and is missing from the twin. Any other trouble belongs to the
//! status. Looking ahead only decides what is worth saying. A sentence is built from the facts of the moment that is shown.
//!
//! Among results, lost data comes first, then service, then roles, then a headline.

mod by_hand;
mod effects;
mod experiment;
mod main_result;
mod move_words;
mod no_result;
mod purpose;
mod statistics;
mod words;

use lab::commands::NamedCommand;
use lab::info::predicate::Predicate;
use lab::input::params::{ParamInfo, Setting};
use view::scene::{FindingKey, Target};

pub use crate::session::LatestMove;
pub use effects::Effects;
pub use experiment::Experiment;
pub use main_result::ResultTime;
pub use statistics::is_figure_change;

/// The words of a caption about a move or a selection.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Answer {
    pub title: String,
    pub text: String,
    /// The part of the stage that it is about.
    pub subject: Option<Target>,
    pub next_step: Option<NextStep>,
    pub kind: AnswerKind,
    /// The step of the move that it answers. A selection has none.
    pub move_step: Option<u64>,
    /// The difference between the run and its twin that it reports.
    pub evidence: Option<Evidence>,
    /// The predicate that must hold while it is shown. A sentence about the past has none.
    pub basis: Option<Predicate>,
    /// The last time at which the experiment saw that predicate hold, in µs, if it saw it end.
    pub until_us: Option<u64>,
    /// The time of the result to which playback should hurry. This answer gives way to it at once.
    pub hurries_to: Option<ResultTime>,
}

/// The observation that makes a difference a result of the move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// The finding, unless the result is a change of a figure.
    pub finding: Option<FindingKey>,
    /// A time at which the run had that result and the twin did not, in µs.
    pub seen_us: u64,
}

/// The way in which playback moves on from a move.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pacing {
    /// Every result is shown in its turn.
    #[default]
    Steady,
    /// It hurries to the main result. Those on the way would be gone before they are read, so they are left out.
    Hurried,
}

/// The part of an answer that has been reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AnswerKind {
    /// Only the move is named, because no result has shown yet.
    #[default]
    Move,
    /// A result that holds now.
    Result,
    /// A result that has ended.
    PastResult,
    /// The move made no difference that matters.
    NoEffect,
    /// The state of a selected node or message.
    Selection,
}

/// A button beside an answer.
#[derive(Clone, Debug, PartialEq)]
pub struct NextStep {
    pub label: &'static str,
    pub action: NextAction,
}

/// The effect of a [`NextStep`].
#[derive(Clone, Debug, PartialEq)]
pub enum NextAction {
    Commands(Vec<NamedCommand>),
    /// Delivers every waiting message, and then the replies.
    DeliverAll,
    /// Moves the latest setting to the start of the run.
    ApplyFromStart,
    /// Plays the same faults again with another setting.
    Replay {
        param: &'static ParamInfo,
        setting: Setting,
    },
}
