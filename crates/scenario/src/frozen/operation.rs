//! Requests with articles, currency signs, unquoted texts, and their words in any order.

use lab::commands::ops::{ArgKind, OpInfo};
use lab::info::scenario::Phrase;

use super::stems::is_noun;
use crate::problem::{Problem, first_valid};
use crate::resolve::operation::{self, PREPOSITIONS, is_free_text, needs};
use crate::resolve::scope::Scope;
use crate::story::action::Action;
use crate::story::datum::Datum;
use crate::story::nodes::Node;
use crate::story::request::{self, Argument, Kind, READ, Request, op_with_id};
use crate::words::{self, after_any, after_verbs, is_listed, skip, splits, unquoted};

/// Reads a text that begins with one of the lab's verbs.
pub fn read(scope: &Scope, subject: Option<&Node>, text: &str) -> Option<Result<Action, Problem>> {
    if scope.info.scenario.store.is_some_and(|store| store.read.is_empty())
        && let Some(rest) = after_verbs(text, READ)
    {
        return Some(split_target(scope, rest, true).and_then(|(key, target)| {
            Ok(Action::Look(target.or(subject.cloned()).map_or_else(|| scope.find(""), Ok)?, unquoted(key).to_owned()))
        }));
    }

    let read = |(phrase, rest): (Phrase, &str)| match op_with_id(scope.info, phrase.op) {
        Some(op) => Some(request(scope, Request::new(op, phrase, subject.cloned()), rest)),
        None if rest.is_empty() => operation::arrange(scope, phrase, subject?),
        None => operation::arrange(scope, phrase, &scope.find(skip(rest, &["at"])).ok()?),
    };
    request::phrases(scope.info, text).into_iter().filter_map(read).reduce(first_valid)
}

fn request(scope: &Scope, mut request: Request, text: &str) -> Result<Action, Problem> {
    let op = request.op;
    let (text, times) = split_times(text);
    let (text, mut count) = take_count(scope, text);
    let mut rest = text.as_str();
    if operation::may_have_target(&request) {
        (rest, request.target) = split_target(scope, rest, operation::may_target_lead(&request))?;
    }

    if operation::is_store_access(scope, op) {
        request.datum = Some(datum(op, request.kind() == Kind::Write, rest)?);
    } else {
        let count = count.take_if(|_| request.phrase.defaults.contains(&"#"));
        request.is_subject_argument = operation::is_subject_argument(scope, &request);
        arguments(scope, &mut request, &count.map_or_else(|| rest.to_owned(), |count| format!("{count} {rest}")))?;
    }
    request.times = times.saturating_mul(count.unwrap_or(1));
    operation::finish(scope, request)
}

/// Splits off `3 times`, `twice` or `again`.
fn split_times(text: &str) -> (&str, usize) {
    let last_word = |text| str::rsplit_once(text, ' ').unwrap_or(("", text));
    match last_word(text) {
        (rest, "again" | "once") => (rest, 1),
        (rest, "twice") => (rest, 2),
        (rest, "times") => {
            let (rest, count) = last_word(rest.trim_end_matches(" more"));
            words::count(count).map_or((text, 1), |count| (rest, count))
        }
        _ => (text, 1),
    }
}

/// Removes a unit of work such as `5 more requests`, and returns the other words with its count.
fn take_count(scope: &Scope, text: &str) -> (String, Option<usize>) {
    let mut words: Vec<_> = text.split(' ').collect();
    let is_unit = |word: &&str| {
        word.chars().all(char::is_alphabetic) && is_noun(&scope.info.scenario, word) && scope.cast.named(word).is_none()
    };
    let unquoted = words.iter().take_while(|word| !word.contains('"')).count();
    let Some(end) = words[..unquoted].iter().position(is_unit).filter(|&at| words.get(at + 1) != Some(&"=")) else {
        return (text.to_owned(), None);
    };

    let is_article = |word: &&&str| **word != "A" && is_listed("a|an|the|another|more|new|its|his|her", word);
    let start = end - words[..end].iter().rev().take_while(is_article).count();
    let count = words[..start].last().and_then(|word| words::count(word));
    let has_preposition = words[..start].last().is_some_and(|word| PREPOSITIONS.contains(word));
    words.drain(start - usize::from(count.is_some() || has_preposition)..=end);
    (words.join(" "), count)
}

/// Splits `x=7 to Tokyo` into the arguments and the node. If `may_lead`, the node may also come first.
pub fn split_target<'a>(scope: &Scope, text: &'a str, may_lead: bool) -> Result<(&'a str, Option<Node>), Problem> {
    let starts = [("", text)].into_iter().chain(splits(text, " "));
    let mut candidates = starts
        .filter(|(before, _)| before.matches('"').count() % 2 == 0)
        .filter_map(|(before, rest)| Some((before, after_any(rest, PREPOSITIONS)?)));
    let leading = |text: &'a str| {
        let mut ends = splits(text, " ").into_iter().chain([(text, "")]).rev();
        ends.find_map(|(name, rest)| Some((rest, Some(scope.find(name).ok()?))))
    };

    match candidates.next_back() {
        Some(("", rest)) if leading(rest).is_some() => Ok(leading(rest).unwrap_or_default()),
        Some((before, name)) if name.parse::<i64>().is_err() && words::duration(name).is_none() => {
            Ok((before, Some(scope.find(name)?)))
        }
        _ if may_lead => Ok(leading(text).unwrap_or((text, None))),
        _ => Ok((text, None)),
    }
}

/// Splits at spaces, commas, brackets and `=`, except in quotes.
fn split_words(text: &str) -> Vec<&str> {
    let mut is_quoted = false;
    let is_separator = |character| {
        is_quoted ^= character == '"';
        !is_quoted && matches!(character, ' ' | ',' | '=' | '[' | ']')
    };
    text.split(is_separator).filter(|word| !word.is_empty()).collect()
}

/// A key and a value, each of which may be in quotes.
pub fn quoted_datum(key: &str, value: &str) -> Datum {
    Datum::new(unquoted(key.trim()), unquoted(value.trim()))
}

fn datum(op: &OpInfo, is_write: bool, text: &str) -> Result<Datum, Problem> {
    let needs_value = op.args.iter().any(|arg| arg.name != "Key");
    let words: Vec<_> = split_words(text).into_iter().filter(|word| *word != "to").collect();
    let datum = match (&words[..], text.split_once('=')) {
        ([], _) => Datum::default(),
        ([key], None) if !is_write || !needs_value && !op.args.is_empty() => quoted_datum(key, ""),
        ([_, extra, ..], _) if !is_write => return Err(unused(extra)),
        ([_], _) if !text.ends_with('=') => quoted_datum("", text),
        (_, Some((key, value))) if is_free_text(op) && !value.contains('=') => quoted_datum(key, value),
        (_, None) if is_free_text(op) => quoted_datum("", text),
        ([key, value], _) => quoted_datum(key, value),
        ([_, _, extra, ..] | [extra], _) => return Err(unused(extra)),
    };
    if is_write && needs_value && datum.value.is_empty() { Err(Problem::new("a value is missing")) } else { Ok(datum) }
}

fn unused(word: &str) -> Problem {
    Problem::new(format!("there is no use for \"{word}\""))
}

fn is_filler(word: &str) -> bool {
    PREPOSITIONS.contains(&word) || ["and", "by", "->"].contains(&word)
}

/// Takes nodes first, then numbers, then text.
fn arguments(scope: &Scope, request: &mut Request, text: &str) -> Result<(), Problem> {
    let op = request.op;
    if is_free_text(op) && !text.is_empty() {
        request.arguments[0] = Some(Argument::Text(unquoted(text).to_owned()));
        return Ok(());
    }
    if matches!(request.phrase.defaults, [only] if only.ends_with("ms"))
        && let Some(us) = words::duration(skip(text, &["by", "to"]))
    {
        request.arguments[0] = Some(Argument::Number((us / 1_000) as i64));
        return Ok(());
    }

    let mut words = split_words(text);
    let mut nodes = if request.is_subject_argument { request.subject.as_slice().to_vec() } else { Vec::new() };
    let room: usize = op
        .args
        .iter()
        .map(|arg| match arg.kind {
            ArgKind::Node(_) => 1,
            ArgKind::Nodes(..) => words.len(),
            _ => 0,
        })
        .sum();
    nodes.extend(std::iter::from_fn(|| take_node(scope, &mut words)).take(room.saturating_sub(nodes.len())));
    operation::place_nodes(request, nodes)?;

    for index in (0..op.args.len()).filter(|&at| matches!(op.args[at].kind, ArgKind::Number(..))) {
        let number = |word: &str| word.trim_matches(['$', '€', '%', 'x', '×']).parse::<i64>().ok();
        if let Some((at, value)) = words.iter().enumerate().find_map(|(at, word)| Some((at, number(word)?))) {
            words.remove(at);
            request.arguments[index] =
                Some(operation::number(request, index, value).map_err(|_| needs(op, &op.args[index]))?);
        }
    }
    // Of several texts, each is one word.
    let has_several = op.args.iter().filter(|it| matches!(it.kind, ArgKind::Text(..))).count() > 1;
    for (arg, argument) in op.args.iter().zip(&mut request.arguments) {
        let text = match arg.kind {
            ArgKind::Text(..) if !has_several && !words.is_empty() => Some(std::mem::take(&mut words).join(" ")),
            ArgKind::Text(..) | ArgKind::Key(..) => {
                words.iter().position(|word| !is_filler(word)).map(|at| words.remove(at).to_owned())
            }
            _ => continue,
        };
        *argument = text.map(|text| Argument::Text(unquoted(&text).to_owned()));
    }
    words.iter().find(|word| !is_filler(word)).map_or(Ok(()), |word| Err(unused(word)))
}

/// Takes the first node, whose name may have several words, with the preposition before it.
fn take_node(scope: &Scope, words: &mut Vec<&str>) -> Option<Node> {
    let mut ranges = (0..words.len()).flat_map(|start| (start + 1..=words.len()).rev().map(move |end| start..end));
    let (range, node) = ranges.find_map(|range| Some((range.clone(), scope.find(&words[range].join(" ")).ok()?)))?;
    let has_preposition = range.start > 0 && is_filler(words[range.start - 1]);
    words.drain(range.start - usize::from(has_preposition)..range.end);
    Some(node)
}
