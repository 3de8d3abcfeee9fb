//! Resolves the lines about a ring's servers and keys.

use lab::commands::ops::ArgKind;
use lab::info::LabInfo;

use super::scope::Scope;
use crate::parse::syntax::{Action, NodeVerb, Step};
use crate::parse::token::{Words, text};
use crate::problem::Problem;
use crate::story::Dialect;
use crate::story::action::{Keys, RingAction};
use crate::story::bound::Bound;
use crate::story::claim::{Claim, KeySet, RingClaim};
use crate::story::request::Request;
use crate::words::{self, after, after_any, is_listed, skip};

/// The most keys that one line writes.
const WRITES_MAX: usize = 200;

/// Reads a line, unless it is a common one.
pub fn action(scope: &Scope, step: &Step<'_>) -> Option<Result<RingAction, Problem>> {
    let keys = |keys: Keys| check_keys(&keys, scope.info).map(|()| RingAction::AddKeys(keys));
    match &step.common {
        Some(Ok(Action::Keys(list))) => {
            Some(keys(read_keys(&list.iter().map(|it| text(it)).collect::<Vec<_>>().join(","))))
        }
        Some(Ok(Action::AddSome(count, noun))) if noun.is(&["key", "keys"]) => Some(keys(Keys::Count(*count))),
        Some(Ok(Action::AddSome(count, noun))) if noun.is(&["server", "servers", "node", "nodes"]) => {
            Some(super::naming::unnamed(*count).map(|names| RingAction::Add(names, None)))
        }
        Some(Ok(Action::AddSome(..))) => {
            Some(Err(Problem::new("`add` takes servers or keys: `add cache-e`, `add 2 servers`, `add 12 keys`")))
        }
        Some(Ok(Action::Add(list))) => Some(super::naming::new_names(list).map(|names| RingAction::Add(names, None))),
        Some(Ok(Action::OnNodes(NodeVerb::Remove, list))) => Some(scope.nodes(list).map(RingAction::Remove)),
        Some(Ok(Action::Set(assignments))) => match &assignments[..] {
            [only] if is_listed("vnodes|virtual nodes", &text(only.key)) => Some(vnodes(&text(only.value))),
            _ => None,
        },
        Some(_) => None,
        None => access(scope, step.words),
    }
}

/// `look up KEY`, `read KEY` or `write KEY=7`.
fn access(scope: &Scope, words: Words<'_>) -> Option<Result<RingAction, Problem>> {
    match words {
        [look, up, key] if look.is(&["look"]) && up.is(&["up"]) => Some(Ok(RingAction::LookUp(key.text.clone()))),
        [read, key] if read.is(&["read"]) => Some(Ok(RingAction::Read(key.text.clone()))),
        [verb, key, sign, value] if verb.is(&["write"]) && sign.is(&["="]) => Some(write(&key.text, &value.text)),
        [verb, ..] if verb.is(&["look", "read"]) => {
            Some(Err(Problem::new("a lookup takes one key, and the ring chooses the server: `look up user:1`")))
        }
        [verb, ..] if verb.is(&["write"]) => Some(write("", "")),
        _ => {
            let (node, rest) = scope.leading_node(words)?;
            let is_access =
                Request::with_verb(scope.info, &text(rest), None).is_some_and(|it| ["put", "get"].contains(&it.op.id));
            let is_server = node.id().is_some_and(|node| !scope.cast[node].is_client);
            (is_access && is_server).then(|| Err(only_clients()))
        }
    }
}

fn only_clients() -> Problem {
    Problem::new("only clients read and write, and the ring chooses the server: `write user:1=7`")
}

fn write(key: &str, value: &str) -> Result<RingAction, Problem> {
    let problem = |_| Problem::new("a value is a whole number, and the ring chooses the server: `write user:1=7`");
    Ok(RingAction::Write(key.to_owned(), value.parse().map_err(problem)?))
}

fn vnodes(number: &str) -> Result<RingAction, Problem> {
    number.parse().map(RingAction::Vnodes).map_err(|_| Problem::new("a number is missing: `set vnodes = 32`"))
}

/// Reads a number of keys, or their names.
pub fn read_keys(text: &str) -> Keys {
    let text = skip(text, &["="]);
    let list = if text.contains([',', '"']) { text.replace(" and ", ",") } else { text.replace(' ', ",") };
    text.parse().map_or_else(|_| Keys::Named(words::items(&list).into_iter().map(str::to_owned).collect()), Keys::Count)
}

pub fn check_keys(keys: &Keys, info: &LabInfo) -> Result<(), Problem> {
    let (count, names) = match keys {
        Keys::Count(count) => (*count, &[][..]),
        Keys::Named(names) => (names.len(), &names[..]),
    };
    if !(1..=WRITES_MAX).contains(&count) {
        return Err(Problem::new(format!(
            "a line adds 1 to {WRITES_MAX} keys; for more, put `keys 1000` before the first action"
        )));
    }

    for arg in info.ops.iter().flat_map(|op| op.args) {
        if let ArgKind::Key(_, bytes_max) = arg.kind
            && let Some(key) = names.iter().find(|key| !(1..=bytes_max).contains(&key.len()))
        {
            return Err(Problem::new(format!("\"{key}\" is not {}", arg.describe())));
        }
    }
    Ok(())
}

/// `3 keys moved`, `only B's keys moved`, `user:1 moved to D`, `user:1 stayed`. `amount` stands before the words.
pub fn moves(scope: &Scope, amount: Option<Bound>, words: Words<'_>) -> Option<Claim> {
    if scope.dialect != Dialect::Ring {
        return None;
    }
    let at = words.iter().position(|token| token.is(&["moved", "stayed"]))?;
    let target = match &words[at + 1..] {
        [] => None,
        rest => Some(scope.find(after(&text(rest), "to")?).ok()?),
    };

    let subject = text(&words[..at]);
    let keys = match (amount, &words[..at]) {
        (Some(bound), [noun]) if noun.is(&["key", "keys"]) => KeySet::Amount(bound),
        (None, [key]) if !key.is(&["keys"]) => KeySet::One(key.text.clone()),
        (None, _) => {
            let names = after_any(&subject, &["only"])?.strip_suffix("'s keys")?;
            KeySet::OnlyOf(words::items(names).into_iter().map(|name| scope.find(name).ok()).collect::<Option<_>>()?)
        }
        _ => return None,
    };
    Some(Claim::Ring(RingClaim::Moves { keys, is_move: words[at].is(&["moved"]), target }))
}
