//! Decides when a move in a *break it* challenge has missed, and says what happened in its place.

use lab::commands::write_message_id;
use lab::runtime::summary::{Severity, Summary};
use session::{Run, Session};
use sim::{Command, MessageAct};

use super::Challenge;

/// The least time on screen before a move gets its verdict, in seconds.
const VERDICT_SECONDS: u64 = 8;
/// The time on screen within which a move may still win, in seconds.
const OUTLOOK_SECONDS: u64 = 40;
/// The most steps after a dropped message that are searched for its retry.
const RETRY_STEPS_MAX: usize = 500;

/// A move that is not going to win by itself.
pub(super) struct Miss {
    /// A sentence about the retry that made up for a dropped message.
    resent: Option<String>,
    /// The summary without the move.
    usual: Summary,
}

impl Miss {
    /// Describes the move's result at the session's time.
    pub fn describe(&self, session: &Session) -> String {
        let summary = session.checks_summary();
        let trouble = summary
            .lines()
            .find(|line| line.severity > Severity::Ok && self.usual.lines().all(|it| it.brief != line.brief));
        match (&self.resent, trouble) {
            (Some(sentence), _) => sentence.clone(),
            (None, Some(line)) => format!("{}, but that is not the goal.", line.brief),
            (None, None) => "The system copes with that move.".to_owned(),
        }
    }
}

impl Challenge {
    /// The time of the player's latest move, in µs.
    fn last_move_us(&self, run: &Run) -> Option<u64> {
        let mut moves = run.commands.iter().filter(|it| !self.start.commands.contains(it));
        moves.rfind(|it| !matches!(it.command, Command::Move { .. })).map(|it| it.at_us)
    }

    /// An attempt without its latest move, and the time of that move, in µs.
    #[must_use]
    pub fn rewound(&self, run: &Run) -> Option<(Run, u64)> {
        let (move_us, mut run) = (self.last_move_us(run)?, Run { end: None, ..run.clone() });
        run.commands.retain(|it| it.at_us < move_us || self.start.commands.contains(it));
        Some((run, move_us))
    }

    fn second_us(&self) -> u64 {
        (self.speed.unwrap_or(self.start.entry.info.opening.speed) * 1e6) as u64
    }

    /// The time at which the latest move gets its verdict, in µs. It allows for the longest wait in the author's solution.
    /// A move by hand gets none, because it leads nowhere by itself.
    pub(super) fn verdict_us(&self, run: &Run) -> Option<u64> {
        if self.is_by_hand() {
            return None;
        }
        let gaps_us = self.solution.commands.windows(2).map(|pair| pair[1].at_us - pair[0].at_us);
        Some(self.last_move_us(run)? + gaps_us.max().unwrap_or(0) + VERDICT_SECONDS * self.second_us())
    }

    /// The latest move as a miss, unless it is going to win.
    pub(super) fn find_miss(&self, run: &Run) -> Option<Miss> {
        let ((without, move_us), verdict_us) = (self.rewound(run)?, self.verdict_us(run)?);
        let (mut session, mut baseline) =
            (run.open().ok()?.with_display_names(), without.open().ok()?.with_display_names());
        baseline.seek(move_us);
        session.seek(move_us);
        let resent = resent_message(run, &baseline, &mut session, verdict_us);
        baseline.seek(verdict_us);
        session.seek(verdict_us + OUTLOOK_SECONDS * self.second_us());
        if self
            .goals
            .iter()
            .flat_map(|goal| &goal.when)
            .all(|condition| condition.holds(&crate::condition::Present(&session)))
        {
            return None;
        }
        Some(Miss { resent, usual: baseline.checks_summary() })
    }
}

/// A sentence about the message that the latest move dropped, if it is sent again by `until_us`. `before` is the run without that move.
fn resent_message(run: &Run, before: &Session, session: &mut Session, until_us: u64) -> Option<String> {
    let Command::Message { id, act: MessageAct::Drop } = run.commands.last()?.command else { return None };
    let (id, stage) = (write_message_id(id, &run.names()), before.stage());
    let dropped = stage.messages.iter().find(|message| message.id == id)?;
    let label = &dropped.label.as_ref()?.text;
    let is_copy = |it: &view::Message| (it.from, it.to, &it.label) == (dropped.from, dropped.to, &dropped.label);
    let stages = std::iter::from_fn(|| (!session.advance(until_us, 1)).then(|| session.stage()));
    let is_resent = stages.take(RETRY_STEPS_MAX).any(|stage| stage.messages.iter().any(is_copy));
    is_resent.then(|| format!("{} sent “{label}” again, so one lost message was not enough.", stage.name(dropped.from)))
}
