//! Reads a list in a place that takes one node, key or value as one step for each item: `clock A, B +90ms`.

use std::ops::Range;

use lab::commands::ops::ArgKind;

use super::scope::Scope;
use crate::parse;
use crate::parse::syntax::Step;
use crate::parse::token::{Token, TokenKind, Words, locate};
use crate::problem::Problem;
use crate::story::action::{Action, RingAction};
use crate::story::hand::Hand;
use crate::words::{is_listed, third_person};

/// The most lists in one step, as in `read x, y from A, B`.
const LISTS_MAX: usize = 2;
/// The most steps that they stand for.
const STEPS_MAX: usize = 100;

/// Resolves a step without a list.
type Resolve<'a> = &'a dyn Fn(&Step<'_>) -> Result<Action, Problem>;

/// The form that all items of a list have.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Item {
    /// `A +90ms`
    Skew,
    /// `x=1`
    Datum,
    Node,
    Key,
}

/// The action for each item, or `None` if the words have no list that could be meant that way.
pub fn expand(scope: &Scope, words: Words<'_>, resolve: Resolve<'_>) -> Option<Result<Vec<Action>, Problem>> {
    let actions = Expander { scope, resolve }.expand(words, LISTS_MAX)?;
    if actions.as_ref().is_ok_and(|actions| actions.len() > STEPS_MAX) {
        return Some(Err(Problem::new(format!("the lists of a line make at most {STEPS_MAX} steps"))));
    }
    Some(actions)
}

struct Expander<'a> {
    scope: &'a Scope,
    resolve: Resolve<'a>,
}

impl Expander<'_> {
    fn expand(&self, words: Words<'_>, lists_left: usize) -> Option<Result<Vec<Action>, Problem>> {
        let end = (1..words.len()).find(|&at| separator_length(&words[at..]) > 0)?;
        let mut first_problem = None;
        for item in [Item::Skew, Item::Datum, Item::Node, Item::Key] {
            let is_item = |&start: &usize| self.item_length(item, &words[start..end]) == Some(end - start);
            let Some(start) = (0..end).find(is_item) else { continue };
            match self.expand_from(words, item, start..end, lists_left) {
                Some(Ok(actions)) => return Some(Ok(actions)),
                Some(Err(problem)) => first_problem = first_problem.or(Some(problem)),
                None => {}
            }
        }
        first_problem.map(Err)
    }

    /// Expands the list whose first item is known.
    fn expand_from(
        &self,
        words: Words<'_>,
        item: Item,
        first: Range<usize>,
        lists_left: usize,
    ) -> Option<Result<Vec<Action>, Problem>> {
        let before = &words[..first.start];
        let mut after = &words[first.end..];
        let mut items = vec![&words[first]];
        while let gap @ 1.. = separator_length(after) {
            let rest = &after[gap..];
            // A misspelled node is an item too, so that it gets its own error.
            let length = self.item_length(item, rest).or_else(|| self.misspelled_node(item, rest))?;
            items.push(&rest[..length]);
            after = &rest[length..];
        }

        let mut actions = Vec::new();
        for written in items {
            let mut single = [before, written, after].concat();
            if let Some(verb) = single.get_mut(written.len()).filter(|it| it.is(&["receive", "do", "tick"])) {
                verb.text = third_person(&verb.text);
            }
            let parts = match self.read(&single, lists_left - 1) {
                Ok(parts) => parts,
                Err(_) if actions.is_empty() => return None,
                Err(problem) if item == Item::Node => {
                    return Some(Err(self.scope.node(written).err().unwrap_or(problem)));
                }
                Err(problem) => return Some(Err(problem)),
            };

            if parts.iter().any(is_election) {
                let text = "only one node at a time can be elected; for several timeouts at once, put `by hand` above";
                return Some(Err(locate(Problem::new(text), words)));
            }
            if !parts.iter().all(|action| takes(action, item, written)) {
                return None;
            }
            actions.extend(parts);
        }
        Some(Ok(actions))
    }

    fn read(&self, words: Words<'_>, lists_left: usize) -> Result<Vec<Action>, Problem> {
        match (self.resolve)(&Step { words, common: parse::common(words), timing: None }) {
            Ok(action) => Ok(vec![action]),
            Err(problem) if lists_left > 0 => self.expand(words, lists_left).ok_or(problem)?,
            Err(problem) => Err(problem),
        }
    }

    /// The number of tokens in the item that some words begin with.
    fn item_length(&self, item: Item, words: Words<'_>) -> Option<usize> {
        let is_text = |token: &Token| token.kind != TokenKind::Symbol;
        match (item, words) {
            (Item::Skew, _) => {
                let (_, rest) = self.scope.leading_node(words)?;
                let amount = rest.iter().take_while(|token| separator_length(std::slice::from_ref(token)) == 0).count();
                rest.first()?.text.starts_with(['+', '-']).then_some(words.len() - rest.len() + amount)
            }
            (Item::Datum, [key, sign, value, ..]) if is_text(key) && sign.is(&["="]) && is_text(value) => Some(3),
            (Item::Node, _) => self.scope.leading_node(words).map(|(_, rest)| words.len() - rest.len()),
            (Item::Key, [key, ..]) if is_text(key) => Some(1),
            _ => None,
        }
    }

    fn misspelled_node(&self, item: Item, words: Words<'_>) -> Option<usize> {
        if item != Item::Node || words.is_empty() {
            return None;
        }
        let is_typo = |&length: &usize| self.scope.node(&words[..length]).is_err_and(|it| it.replacement.is_some());
        Some((1..=words.len()).find(is_typo).unwrap_or(1))
    }
}

fn separator_length(words: Words<'_>) -> usize {
    match words {
        [comma, and, ..] if comma.is(&[","]) && and.is(&["and"]) => 2,
        [first, ..] if first.is(&[",", "and"]) => 1,
        _ => 0,
    }
}

/// Whether an action makes a node campaign and plays to the result, so that the next would come too late.
fn is_election(action: &Action) -> bool {
    action.request().is_some_and(|request| is_listed("elect|time-out|campaign", request.op.id))
}

/// Whether an action has used an item as that kind of thing, and means the same when it is repeated for others.
fn takes(action: &Action, item: Item, written: Words<'_>) -> bool {
    let word = &written[0].text;
    match (item, action) {
        (Item::Skew | Item::Node, Action::Clock(..) | Action::Drift(..))
        | (Item::Node, Action::Look(..) | Action::Arrange { .. } | Action::Hand(Hand::TimeOut(..)))
        | (Item::Datum, Action::Request(_) | Action::Ring(RingAction::Write(..))) => true,
        (Item::Node, Action::Request(request)) => request.datum.as_ref().is_none_or(|datum| datum.value != *word),
        (Item::Node, Action::Event(event)) => event.messages().is_empty(),
        (Item::Key, Action::Look(_, key) | Action::Ring(RingAction::LookUp(key) | RingAction::Read(key))) => {
            key == word
        }
        (Item::Key, Action::Request(request)) => match &request.datum {
            Some(datum) => datum.key == *word,
            None => matches!(request.op.args, [only] if matches!(only.kind, ArgKind::Key(..))),
        },
        _ => false,
    }
}
