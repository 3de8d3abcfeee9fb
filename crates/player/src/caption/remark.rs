//! The answers to moves that give the run no command, and so have no twin: a stroke that misses, a moved cut, a rewind, an undo and a
//! restart.

use lab::prelude::Command;
use session::{Run, Undone};

use super::selector::IS_PAUSED;
use super::{Caption, CaptionSource};

const STARTED_OVER: &str = "The run started over.";
const UNDONE: &str = "Your last move is undone.";

pub(crate) fn missed_stroke() -> Caption {
    remark("Your line cut nothing.", "To cut nodes off, draw all the way around them.".to_owned())
}

pub(crate) fn moved_cut(inconsistency: Option<&str>) -> Caption {
    const RULE: &str = "In a consistent cut, each message that has arrived has also been sent.";
    let title =
        inconsistency.map_or("Your cut is consistent.".to_owned(), |it| format!("Your cut is inconsistent: {it}."));
    remark(&title, format!("{RULE} {IS_PAUSED}"))
}

pub(crate) fn rewound(time_us: u64) -> Caption {
    let title = format!("You went back to {}, before your latest move.", view::duration(time_us));
    remark(&title, "Play repeats your moves. A new move here starts a branch without them.".to_owned())
}

/// The answer to a setting that has opened `run` at its start. `text` names the move and explains it.
pub(crate) fn restarted(text: String, run: &Run) -> Caption {
    let repeats_faults =
        run.commands.iter().any(|stamped| !matches!(stamped.command, Command::Set { .. } | Command::Manual(_)));
    let title = if repeats_faults { "The run started over, and will repeat your faults." } else { STARTED_OVER };
    remark(title, text)
}

/// The notice of an older fault that follows the reader's latest move. `sentence` names that fault.
pub(crate) fn repeated_fault(sentence: &str) -> Caption {
    remark("An earlier fault is repeated.", format!("It was: {sentence} Reset removes all faults."))
}

/// The answer to a setting with which the run so far was played again.
pub(crate) fn replayed(text: String) -> Caption {
    remark("The run was replayed from the start.", text)
}

/// The answer to an edit of the sites, until the survival table has its result. `sentence` names the edit.
pub(crate) fn edited_sites(sentence: &str, run: &Run) -> Caption {
    let text = if run.commands.is_empty() { "" } else { "The run was replayed with the same faults." };
    remark(sentence, text.to_owned())
}

pub(crate) fn survival(verdict: &str, details: &str, sentence: &str) -> Caption {
    remark(verdict, format!("{sentence} {details}").trim_end().to_owned())
}

pub(crate) fn fixed_in_site() -> Caption {
    remark("That one stays in its site.", "Each site has its own client. Drag a server instead.".to_owned())
}

/// `button` is the text of the button that was pressed, unless the move was another gesture.
pub(crate) fn restarted_by_board(button: Option<&str>) -> Caption {
    let text = button.map_or("Your change applies from the start.".to_owned(), |it| format!("You pressed “{it}”."));
    remark(STARTED_OVER, text)
}

pub(crate) fn restarted_by_hand(prompt: &str) -> Caption {
    remark(STARTED_OVER, format!("You are the network. {prompt}"))
}

/// The answer to an edit that has muted or removed a command. `verb` says which.
pub(crate) fn dropped_command(verb: &str, command: &str) -> Caption {
    remark(&format!("You {verb} “{command}”."), "The run was replayed without it.".to_owned())
}

pub(crate) fn undone(undone: &Undone) -> Caption {
    match undone {
        Undone::Move(sentence) => remark(UNDONE, format!("It was: {sentence} The run was replayed without it.")),
        Undone::Edit => remark("Your last edit is undone.", String::new()),
    }
}

/// The answer to the undo of a move that had restarted the run. `sentence` names that move.
pub(crate) fn undone_restart(sentence: &str) -> Caption {
    remark(UNDONE, format!("It was: {sentence} The earlier run is back."))
}

pub(super) fn is_about_undo(remark: &Caption) -> bool {
    remark.title == UNDONE
}

fn remark(title: &str, text: String) -> Caption {
    Caption { source: CaptionSource::Answer, title: title.to_owned(), text, ..Caption::default() }
}
