//! Reads the lines that released scenarios may have, and that the grammar does not.
//!
//! It tries every split of a line and compares words by their stems, so its readings are guesses. Each gets a warning that
//! shows the canonical line. **Add no phrases here.** Only `read` calls this module.

mod action;
mod bound;
mod card;
mod claim;
mod exercise;
pub mod job_names;
mod lab_words;
mod node_claim;
mod nodes;
mod operation;
pub mod ring;
pub mod settings;
mod stems;

use crate::problem::Problem;
use crate::resolve::action::{sequence, shown};
use crate::resolve::scope::Scope;
use crate::story::action::Action;
use crate::story::{Dialect, Statement};
use crate::words::{self, after, after_any};
use action::Reader;
use claim::ClaimReader;

/// Reads a statement. A name or a text never takes in the next step.
pub fn statement(scope: &Scope, text: &str, caption: &str) -> Result<Statement, Problem> {
    let whole = as_whole(scope, text, caption);
    // Without a comma, "then" may be a word of a text, but not of a new server's name.
    let adds_servers = matches!(&whole, Ok(Statement::Act(action)) if !action.added().is_empty());
    let separators: &[&str] = if adds_servers { &[", then ", " and then ", " then "] } else { &[", then "] };
    let Some((first, rest)) = separators.iter().find_map(|separator| words::split_unquoted(text, separator)) else {
        return whole;
    };
    let first = match as_whole(scope, first.trim_end_matches(','), caption) {
        Ok(Statement::Act(action)) if !matches!(action, Action::Say(_)) => action,
        _ => return whole,
    };

    let swallows_rest = matches!(&whole, Ok(Statement::Act(action)) if action.parts().len() == 1);
    let is_list = adds_servers || matches!(first, Action::Ring(_));
    match statement(&scope.after(&first), rest, caption) {
        Ok(Statement::Act(next)) => sequence(vec![first, next]).map(Statement::Act),
        _ if swallows_rest && (is_list || action::find_verb(rest).is_some()) => {
            Err(Problem::new("the next step is unreadable"))
        }
        _ => whole,
    }
}

fn as_whole(scope: &Scope, text: &str, caption: &str) -> Result<Statement, Problem> {
    let special = match scope.dialect {
        Dialect::Plain => None,
        Dialect::Clocks => exercise::statement(scope, text, caption),
        Dialect::Ring => ring::statement(scope, text),
    };
    if let Some(statement) = special {
        return statement;
    }

    if let Some(claim) = after_any(text, &["expect", "assert"]) {
        return ClaimReader::for_expect(scope).read(claim).map(Statement::Expect);
    }
    if let Some(list) = after_any(text, &["show", "hide"]) {
        let items = words::items(list).into_iter().map(|name| shown(scope, name)).collect::<Result<_, _>>()?;
        return Ok(if after(text, "show").is_some() { Statement::Show(items) } else { Statement::Hide(items) });
    }

    // A line that only tells what happens, such as `the lease expires`, waits for that.
    let action = Reader { scope }.read(text).or_else(|problem| {
        let may_be_claim = !text.contains('=') && after_any(text, &["read", "wait", "sleep"]).is_none();
        match ClaimReader::for_wait(scope).without_guesses().read(text) {
            Ok(claim) if may_be_claim => Ok(Action::WaitFor(claim)),
            _ => Err(problem),
        }
    })?;
    match action {
        Action::Say(text) if text.is_empty() && caption.is_empty() => Err(Problem::new("the caption is missing")),
        action => Ok(Statement::Act(action)),
    }
}
