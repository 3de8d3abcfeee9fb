//! The timeline's marks for commands and pauses.

use serde_json::Value;
use sim::{Command, NodeId, Stamped};
use view::timeline::{Mark, MarkKind};

use crate::narration::commands::Words;

/// Labels of faults and repairs that are longer than this are shortened to the action alone.
const SHORT_MAX: usize = 12;
/// Lists longer than this end in "and N more".
const LISTED_MAX: usize = 4;

/// Sorts marks by time.
pub fn in_order(mut marks: Vec<Mark>) -> Vec<Mark> {
    marks.sort_by_key(|mark| mark.at_us);
    marks
}

/// Returns the start and end of each node pause, in µs.
pub fn pauses_us<Op>(commands: &[Stamped<Op>]) -> Vec<(u64, Option<u64>)> {
    let mut pauses: Vec<(NodeId, u64, Option<u64>)> = Vec::new();
    for Stamped { at_us, command, .. } in commands {
        match *command {
            Command::Pause(node) => pauses.push((node, *at_us, None)),
            Command::Resume(node) | Command::Crash(node) | Command::RemoveNode(node) => {
                for (.., end_us) in pauses.iter_mut().filter(|(paused, ..)| *paused == node) {
                    end_us.get_or_insert(*at_us);
                }
            }
            _ => {}
        }
    }
    pauses.into_iter().map(|(_, from_us, to_us)| (from_us, to_us)).collect()
}

/// A button of the guide, and the commands that it gives.
pub struct Button {
    pub label: &'static str,
    pub commands: Vec<Command<Value>>,
}

impl Button {
    /// Whether the commands of an instant are its own. A run leaves out a `set` that changes nothing, so those may be missing
    /// beside a request or a fault.
    fn has_given(&self, moment: &[Stamped<Value>]) -> bool {
        let is_set = |command: &Command<Value>| matches!(command, Command::Set { .. });
        let may_lack_sets = !self.commands.iter().all(is_set);

        let mut given = moment.iter().map(|stamped| &stamped.command).peekable();
        for command in &self.commands {
            if given.next_if_eq(&command).is_none() && !(may_lack_sets && is_set(command)) {
                return false;
            }
        }
        given.next().is_none()
    }
}

/// Builds the timeline marks for a branch's commands. `steps` holds the steps of the applied commands. The commands of one of the
/// `buttons` share a mark with its label.
pub fn command_marks(
    commands: &[Stamped<Value>],
    steps: &[u64],
    words: impl Fn(&Command<Value>) -> Words,
    buttons: &[Button],
) -> Vec<Mark> {
    let mut marks = Vec::new();
    let mut start = 0;
    for moment in commands.chunk_by(|a, b| a.at_us == b.at_us) {
        let mut own = marks_by_action(moment, steps.get(start..).unwrap_or_default(), &words);
        start += moment.len();

        let button = buttons.iter().find(|button| button.has_given(moment));
        if let Some(button) = button {
            let kind =
                own.iter().map(|mark| mark.kind).find(|&kind| kind != MarkKind::Request).unwrap_or(MarkKind::Request);
            let Some(last) = own.pop() else { continue };
            marks.push(Mark { kind, short: button.label.into(), text: button.label.into(), ..last });
        } else {
            marks.append(&mut own);
        }
    }
    marks
}

/// A command in the words of its mark.
struct Described {
    subject: String,
    action: String,
    kind: MarkKind,
    /// Its step, if it has been applied.
    step: Option<u64>,
}

impl Described {
    fn shares_mark_with(&self, other: &Self) -> bool {
        self.action == other.action && self.kind == other.kind && self.step.is_some() == other.step.is_some()
    }
}

/// Marks the commands of one instant. Consecutive ones with the same action share a mark.
fn marks_by_action(commands: &[Stamped<Value>], steps: &[u64], words: impl Fn(&Command<Value>) -> Words) -> Vec<Mark> {
    let mut described = Vec::new();
    for (index, stamped) in commands.iter().enumerate() {
        let words = words(&stamped.command);
        let kind = words.kind;
        let (subject, action) = words.done();
        described.push(Described { subject, action, kind, step: steps.get(index).copied() });
    }

    let mut marks = Vec::new();
    for group in described.chunk_by(Described::shares_mark_with) {
        let last = group.last().expect("groups are not empty");
        let subjects: Vec<&str> = group.iter().map(|command| command.subject.as_str()).collect();
        let text = format!("{} {}", list(&subjects), last.action);
        // "Set to 16" or "requested at c1" would not say what happened.
        let keeps_subject = last.kind == MarkKind::Request || text.chars().count() <= SHORT_MAX;
        let short = if keeps_subject { text.clone() } else { last.action.clone() };
        marks.push(Mark { kind: last.kind, short, text, step: last.step, at_us: commands[0].at_us });
    }
    marks
}

fn list(items: &[&str]) -> String {
    match items.len().checked_sub(LISTED_MAX) {
        None | Some(0) => items.join(", "),
        Some(more) => format!("{} and {more} more", items[..LISTED_MAX].join(", ")),
    }
}
