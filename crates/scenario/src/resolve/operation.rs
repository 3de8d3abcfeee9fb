//! Resolves a request for one of the lab's operations: `write x=7 to Tokyo`, `Paris transfer Oslo`, `send 5 requests`.

use lab::commands::ops::{ArgInfo, ArgKind, OpInfo, OpTarget};
use lab::info::scenario::Phrase;

use super::scope::Scope;
use super::settings;
use crate::parse::token::{Token, TokenKind, Words, locate, needs_quotes, text, unused};
use crate::problem::{Problem, first_valid};
use crate::story::Dialect;
use crate::story::action::Action;
use crate::story::cast::Cast;
use crate::story::datum::Datum;
use crate::story::nodes::Node;
use crate::story::request::{self, Argument, Kind, READ, Request, op_with_id};
use crate::words::{self, after_verbs};

/// The words that introduce a node.
const PREPOSITIONS: &[&str] = &["to", "from", "at", "on", "via", "through", "in", "into"];
const TIMES_MAX: usize = 100;

/// Reads a statement, if it has one of the lab's verbs at its start or after a node.
pub fn action(scope: &Scope, words: Words<'_>) -> Option<Result<Action, Problem>> {
    let with_subject = (1..words.len()).rev().filter_map(|at| {
        let subject = scope.node(&words[..at]).ok()?;
        from_verb(scope, Some(&subject), &words[at..])
    });
    // A ring has its own lines for the other operations without a subject.
    let has_ring_line = scope.dialect == Dialect::Ring && !words[0].is(&["weight", "force-remove"]);
    let without_subject = if has_ring_line { None } else { from_verb(scope, None, words) };
    with_subject.chain(without_subject).reduce(first_valid)
}

fn from_verb(scope: &Scope, subject: Option<&Node>, words: Words<'_>) -> Option<Result<Action, Problem>> {
    // An article may stand inside a verb of several words: `starts an election`.
    if let [verb, article, noun, rest @ ..] = words
        && is_article(article)
        && request::phrases(scope.info, &format!("{} {}", verb.text, noun.text)).iter().any(|(_, rest)| rest.is_empty())
        && let Some(Ok(action)) = from_verb(scope, subject, &[&[verb.clone(), noun.clone()], rest].concat())
    {
        return Some(Ok(action));
    }

    let written = text(words);
    let phrases = request::phrases(scope.info, &written).into_iter();
    let request =
        phrases.filter_map(|(phrase, rest)| from_phrase(scope, subject, phrase, words, rest)).reduce(first_valid);

    if scope.info.scenario.store.is_some_and(|store| store.read.is_empty())
        && let Some(rest) = after_verbs(&written, READ)
        && !matches!(&request, Some(Ok(Action::Request(request))) if is_remote_read(scope, request))
    {
        return Some(look(scope, subject, tokens_of_suffix(words, rest)));
    }
    request
}

/// Whether a request makes one node read at another. Without a subject, the first server cannot ask itself.
fn is_remote_read(scope: &Scope, request: &Request) -> bool {
    let Some(Some(Argument::Node(server))) = request.arguments.first() else { return false };
    let asks_itself =
        request.subject.is_none() && request.default_node(&scope.cast).ok() == scope.cast.find(server).ok();
    request.kind() == Kind::Read && !asks_itself
}

/// Reads a statement that begins with a phrase. `rest` is the text after that phrase.
fn from_phrase(
    scope: &Scope,
    subject: Option<&Node>,
    phrase: Phrase,
    words: Words<'_>,
    rest: &str,
) -> Option<Result<Action, Problem>> {
    let Some(op) = op_with_id(scope.info, phrase.op) else {
        return match subject {
            Some(subject) if rest.is_empty() => arrange(scope, phrase, subject),
            None if !rest.is_empty() => arrange(scope, phrase, &scope.find(rest).ok()?),
            _ => None,
        };
    };
    // A clock exercise has its own lines for these.
    if scope.dialect == Dialect::Clocks && ["local", "event", "send"].contains(&op.id) {
        return None;
    }

    let request = Request::new(op, phrase, subject.cloned());
    Some(match arguments(scope, request, tokens_of_suffix(words, rest)) {
        Ok(request) => finish(scope, request),
        Err(problem) => Err(with_example(problem, op, &scope.cast).advising(advice_for(scope, phrase))),
    })
}

/// The lab's advice for a wrong argument. Advice of the form "For `LINE`, …" is only for that line's verb.
fn advice_for(scope: &Scope, phrase: Phrase) -> &'static str {
    let advice = scope.info.scenario.advice;
    match advice.strip_prefix("For `").and_then(|rest| rest.split_once('`')) {
        Some((line, _)) if !phrase.verbs.split('|').any(|verb| line.contains(verb)) => "",
        _ => advice,
    }
}

/// The tokens whose text is this suffix of the words' text.
fn tokens_of_suffix<'a>(words: Words<'a>, suffix: &str) -> Words<'a> {
    let written = text(words);
    let before = &written[..written.len() - suffix.len()];
    &words[before.split_whitespace().count()..]
}

/// `read x from A`, in a lab without a read operation.
fn look(scope: &Scope, subject: Option<&Node>, words: Words<'_>) -> Result<Action, Problem> {
    let (rest, target) = split_target(scope, words, true)?;
    let node = target.or(subject.cloned()).ok_or_else(|| scope.missing_node())?;
    match rest {
        [] => Ok(Action::Look(node, String::new())),
        [key] => Ok(Action::Look(node, key.text.clone())),
        [_, extra @ ..] => Err(unused(extra)),
    }
}

/// A phrase about a node that stands for settings: `fail Car`.
fn arrange(scope: &Scope, phrase: Phrase, node: &Node) -> Option<Result<Action, Problem>> {
    let node = scope.cast.find(node).ok()?;
    let setting = |&(key, value): &(&str, &str)| {
        let param = settings::param(scope.info, key)?;
        Ok((param, settings::value(param, value)?))
    };
    let settings = phrase.settings.iter().map(setting).collect::<Result<_, Problem>>();
    let is_meant = phrase.node.is_empty() || phrase.node == scope.cast[node].id;
    is_meant.then(|| Ok(Action::Arrange { verb: words::first(phrase.verbs), node, settings: settings? }))
}

/// Checks a request as far as that is possible before the run, and gives it its midpoint.
fn finish(scope: &Scope, mut request: Request) -> Result<Action, Problem> {
    if !(1..=TIMES_MAX).contains(&request.times) {
        return Err(Problem::new(format!(
            "a line makes 1 to {TIMES_MAX} requests; for a steady load, write `traffic`"
        )));
    }
    for (index, arg) in request.op.args.iter().enumerate() {
        if request.datum.is_none() && request.arguments[index].is_none() && request.default_argument(index).is_empty() {
            return Err(with_example(needs(request.op, arg), request.op, &scope.cast));
        }
    }
    check_one_server(scope, &request)?;
    let dispatch = request.dispatch(&scope.cast, &|node| scope.cast.find(node));
    if let Some(problem) = dispatch.err().filter(|problem| !problem.depends_on_run) {
        return Err(problem);
    }

    let midpoint = scope.midpoints.iter().find(|(text, _)| *text == request.phrase.midpoint);
    request.midpoint = midpoint.map(|(_, claim)| claim.clone());
    Ok(Action::Request(Box::new(request)))
}

fn needs(op: &OpInfo, arg: &ArgInfo) -> Problem {
    Problem::new(format!("`{}` needs {} for “{}”", op.id, arg.describe(), arg.name))
}

fn with_example(problem: Problem, op: &'static OpInfo, cast: &Cast) -> Problem {
    problem.advising(&format!("Example: `{}`", example(op, cast)))
}

fn takes_nodes(op: &OpInfo) -> bool {
    op.args.iter().any(is_node)
}

const fn is_node(arg: &ArgInfo) -> bool {
    matches!(arg.kind, ArgKind::Node(_) | ArgKind::Nodes(..))
}

fn is_free_text(op: &OpInfo) -> bool {
    matches!(op.args, [ArgInfo { kind: ArgKind::Text(..), .. }])
}

fn is_store_access(scope: &Scope, op: &OpInfo) -> bool {
    scope.info.scenario.store.is_some_and(|store| [store.write, store.read].contains(&op.id))
}

/// Whether a node after the verb is the one that gets a request, and no argument or part of a text.
fn may_have_target(request: &Request) -> bool {
    let is_text_of_subject = request.subject.is_some() && is_free_text(request.op);
    !takes_nodes(request.op) && !is_text_of_subject
}

/// Whether the node that gets a request may stand directly after the verb: `increment Laptop by 2`.
fn may_target_lead(request: &Request) -> bool {
    let lacks_server = request.subject.is_none() && request.op.of == OpTarget::Servers;
    lacks_server || request.is_fault() || request.op.args.is_empty()
}

/// Whether the subject is an argument, because only another node takes the operation.
fn is_subject_argument(scope: &Scope, request: &Request) -> bool {
    let only = scope.cast.with_id(request.phrase.node);
    let is_other = |subject: &Node| scope.cast.find(subject).ok() != only;
    takes_nodes(request.op) && only.is_some() && request.subject.as_ref().is_some_and(is_other)
}

/// Reads the tokens after the verb.
fn arguments(scope: &Scope, mut request: Request, words: Words<'_>) -> Result<Request, Problem> {
    let (words, times) = split_times(words);
    let (mut words, mut count) = split_noun(scope, words);
    if may_have_target(&request) {
        match split_target(scope, words, may_target_lead(&request)) {
            Ok(parts) => (words, request.target) = parts,
            // In `scan a to z`, the word after `to` is no node.
            Err(problem) if problem.replacement.is_none() && request.op.args.iter().any(|arg| arg.name == "To") => {}
            Err(problem) => return Err(problem),
        }
    }

    let is_named_key = matches!(words, [key] if key.text.parse::<i64>().is_err());
    let has_reads = scope.info.scenario.store.is_some_and(|store| !store.read.is_empty());
    let deletes_key = request.op.id == "delete" && has_reads && is_named_key;
    if is_store_access(scope, request.op) || deletes_key {
        request.datum = Some(datum(&request, words)?);
    } else {
        if let Some(index) = request.phrase.defaults.iter().position(|default| *default == "#")
            && let Some(count) = count.take()
        {
            request.arguments[index] = Some(number(&request, index, count as i64)?);
        }
        request.is_subject_argument = is_subject_argument(scope, &request);
        fill_arguments(scope, &mut request, words)?;
    }
    request.times = times.saturating_mul(count.unwrap_or(1));
    Ok(request)
}

/// In a lab with an operation for writing at another node, `write` is local, and cannot involve a second one.
fn check_one_server(scope: &Scope, request: &Request) -> Result<(), Problem> {
    let is_local_write = request.datum.is_some() && op_with_id(scope.info, "put").is_some_and(takes_nodes);
    match (&request.subject, &request.target) {
        (Some(subject), Some(target)) if is_local_write && subject != target => {
            Err(Problem::new("a write goes through one server; name it before the verb or after `to`, not both"))
        }
        _ => Ok(()),
    }
}

/// A capital `A` is a node.
fn is_article(token: &Token) -> bool {
    ["a", "an", "the"].contains(&token.text.as_str())
}

/// Splits off `3 times` or `twice`.
fn split_times(words: Words<'_>) -> (Words<'_>, usize) {
    match words {
        [rest @ .., last] if last.is(&["once", "twice"]) => (rest, words::count(&last.text).unwrap_or(1)),
        [rest @ .., count, last] if last.is(&["times"]) => {
            words::count(&count.text).map_or((words, 1), |count| (rest, count))
        }
        _ => (words, 1),
    }
}

/// Splits off a unit of work such as `5 requests` or `the lock`, with its count.
fn split_noun<'a>(scope: &Scope, words: Words<'a>) -> (Words<'a>, Option<usize>) {
    let is_noun_at = |at: usize| {
        let is_noun =
            |it: &Token| it.kind == TokenKind::Word && scope.is_noun(&it.text) && scope.cast.named(&it.text).is_none();
        words.get(at).is_some_and(is_noun) && !words.get(at + 1).is_some_and(|next| next.is(&["="]))
    };
    match words {
        [_, rest @ ..] if is_noun_at(0) => (rest, None),
        [first, _, rest @ ..] if is_noun_at(1) && is_article(first) => (rest, None),
        [first, _, rest @ ..] if is_noun_at(1) && words::count(&first.text).is_some() => {
            (rest, words::count(&first.text))
        }
        _ => (words, None),
    }
}

/// Splits `x=7 to Tokyo` into the arguments and the node.
fn split_target<'a>(scope: &Scope, words: Words<'a>, may_lead: bool) -> Result<(Words<'a>, Option<Node>), Problem> {
    let is_number = |rest: &str| rest.parse::<i64>().is_ok() && scope.cast.named(rest).is_none();
    let is_amount = |rest: &str| is_number(rest) || words::duration(rest).is_some();
    let preposition = words.iter().rposition(|token| token.is(PREPOSITIONS)).filter(|at| at + 1 < words.len());
    if let Some(at) = preposition.filter(|at| !is_amount(&text(&words[at + 1..]))) {
        // `decrement on B by 2`
        if let (0, Some((node, rest))) = (at, scope.leading_node(&words[at + 1..]))
            && rest.first().is_some_and(|next| next.is(&["by"]))
        {
            return Ok((rest, Some(node)));
        }
        return Ok((&words[..at], Some(scope.node(&words[at + 1..])?)));
    }

    let is_key = |rest: Words<'_>| rest.first().is_some_and(|next| next.is(&["="]));
    let leading = scope.leading_node(words).filter(|(_, rest)| may_lead && !is_key(rest));
    Ok(leading.map_or((words, None), |(node, rest)| (rest, Some(node))))
}

/// Reads `x=7`, `x 7`, or one word: the value of a write, or the key of a read.
fn datum(request: &Request, words: Words<'_>) -> Result<Datum, Problem> {
    let (op, is_write) = (request.op, request.kind() == Kind::Write);
    let needs_value = op.args.iter().any(|arg| arg.name != "Key");
    let has_only_key_argument = !needs_value && !op.args.is_empty();
    let is_bare = request.subject.is_none() && request.target.is_none();
    let is_text = |token: &Token| token.kind != TokenKind::Symbol;
    match words {
        [] if is_write && needs_value => Err(Problem::new("a value is missing")),
        [] => Ok(Datum::default()),
        [word] if is_bare && word.is(&["fails", "succeeds", "hangs", "failed", "rejected", "stale"]) => {
            Err(Problem::new("as a key or a value, this word takes quotes").at(word.span.clone()))
        }
        // `A gets isolated`
        [word] if !is_write && word.is(&["isolated", "partitioned", "disconnected"]) => {
            Err(Problem::new("as a key, this word takes quotes").at(word.span.clone()))
        }
        [key] if is_text(key) && (!is_write || has_only_key_argument) => Ok(Datum::new(&key.text, "")),
        [value] if is_text(value) && !value.text.is_empty() => Ok(Datum::new("", &value.text)),
        [key, sign, value, extra @ ..] if is_write && sign.is(&["="]) && is_text(key) && is_text(value) => {
            match extra {
                [] if value.text.is_empty() => Err(Problem::new("a value is missing")),
                [] => Ok(Datum::new(&key.text, &value.text)),
                _ => Err(needs_quotes("a value", &words[2..])),
            }
        }
        [key, value] if is_write && !is_free_text(op) && is_text(key) && value.text.parse::<i64>().is_ok() => {
            Ok(Datum::new(&key.text, &value.text))
        }
        [_, _, ..] => Err(needs_quotes("a text", words)),
        _ => Err(unused(words)),
    }
}

/// Gives each node, number and text to the first free argument of its type: `10 from Alice to Bob`.
fn fill_arguments(scope: &Scope, request: &mut Request, mut words: Words<'_>) -> Result<(), Problem> {
    let (all, args) = (words, request.op.args);
    let mut nodes = if request.is_subject_argument { request.subject.as_slice().to_vec() } else { Vec::new() };
    let has_list = args.iter().any(|arg| matches!(arg.kind, ArgKind::Nodes(..)));

    while let [first, others @ ..] = words {
        let is_filler = first.is(PREPOSITIONS) || first.is(&["by", ",", "="]);
        if is_filler && !others.is_empty() && !is_free_text(request.op) {
            words = others;
        }
        let has_room = has_list || nodes.len() < args.iter().filter(|arg| is_node(arg)).count();
        if has_room && let Some((node, rest)) = scope.leading_node(words) {
            // `to B from A` has the same order as `from A to B`.
            let is_source = first.is(&["from"]) && !request.is_subject_argument;
            nodes.insert(if is_source { 0 } else { nodes.len() }, node);
            words = rest;
        } else {
            fill_value(scope, request, words, has_room).map_err(|problem| match problem.replacement {
                None if is_free_text(request.op) && all.len() > 1 => needs_quotes("a text", all),
                _ => problem,
            })?;
            words = &words[1..];
        }
    }
    place_nodes(request, nodes).map_err(|problem| locate(problem, all))
}

/// Assigns the first token to an unfilled number argument, or else to a text argument.
fn fill_value(scope: &Scope, request: &mut Request, words: Words<'_>, has_room_for_node: bool) -> Result<(), Problem> {
    let (token, args) = (&words[0], request.op.args);
    let free_argument =
        |fits: fn(ArgKind) -> bool| (0..args.len()).find(|&at| request.arguments[at].is_none() && fits(args[at].kind));

    if token.kind == TokenKind::Word
        && let Some(index) = free_argument(|kind| matches!(kind, ArgKind::Number(..)))
    {
        let time_ms = words::duration(&token.text)
            .filter(|us| request.default_argument(index).ends_with("ms") && us.is_multiple_of(1_000));
        if let Some(value) = token.text.parse().ok().or(time_ms.map(|us| (us / 1_000) as i64)) {
            request.arguments[index] = Some(number(request, index, value).map_err(|it| it.at(token.span.clone()))?);
            return Ok(());
        }
    }
    if token.kind != TokenKind::Symbol
        && let Some(index) = free_argument(|kind| matches!(kind, ArgKind::Key(..) | ArgKind::Text(..)))
    {
        request.arguments[index] = Some(Argument::Text(token.text.clone()));
        return Ok(());
    }

    if let Some(index) = free_argument(|kind| matches!(kind, ArgKind::Number(..)))
        && let Some(digits) = without_unit(&token.text, request, &args[index])
        && let Ok(value) = digits.parse()
    {
        request.arguments[index] = Some(number(request, index, value).map_err(|it| it.at(token.span.clone()))?);
        return Ok(());
    }

    let may_be_node = has_room_for_node || may_target_lead(request);
    Err(match scope.node(&words[..1]) {
        Err(misspelling) if may_be_node && misspelling.replacement.is_some() => misspelling,
        _ => match free_argument(|kind| matches!(kind, ArgKind::Number(..))) {
            Some(index) => needs(request.op, &args[index]).at(token.span.clone()),
            None => unused(words),
        },
    })
}

/// The digits of `$50`, or of `2x` where the argument is a factor.
fn without_unit<'a>(text: &'a str, request: &Request, arg: &ArgInfo) -> Option<&'a str> {
    match arg.name {
        "Times" => text.strip_suffix(['x', '×']),
        _ if request.is_fault() => None,
        _ => text.strip_prefix(['$', '€']),
    }
}

fn number(request: &Request, index: usize, value: i64) -> Result<Argument, Problem> {
    let arg = &request.op.args[index];
    match arg.kind {
        ArgKind::Number(_, (min, max)) if (min..=max).contains(&value) => Ok(Argument::Number(value)),
        _ => Err(needs(request.op, arg)),
    }
}

/// Gives nodes to the arguments that take them, in order.
fn place_nodes(request: &mut Request, nodes: Vec<Node>) -> Result<(), Problem> {
    let mut nodes = nodes.into_iter().peekable();
    for (arg, argument) in request.op.args.iter().zip(&mut request.arguments) {
        match arg.kind {
            ArgKind::Node(_) => *argument = nodes.next().map(Argument::Node),
            ArgKind::Nodes(..) if nodes.peek().is_some() => *argument = Some(Argument::Nodes(nodes.by_ref().collect())),
            _ => {}
        }
    }
    if nodes.peek().is_some() { Err(Problem::new(format!("`{}` takes fewer nodes", request.op.id))) } else { Ok(()) }
}

/// A valid line for an operation.
pub fn example(op: &'static OpInfo, cast: &Cast) -> String {
    match cast.info.scenario.store {
        Some(store) if store.write == op.id => return "write x=7".to_owned(),
        Some(store) if store.read == op.id => return "read x".to_owned(),
        _ => {}
    }

    let name = |id: &str| cast.with_id(id).map(|node| cast.unique_name(node).to_owned());
    let argument = |arg: &ArgInfo| match arg.kind {
        ArgKind::Node(id) => name(id).unwrap_or_else(|| cast[0].name.clone()),
        ArgKind::Nodes(ids, _) => ids.iter().filter_map(|id| name(id)).collect::<Vec<_>>().join(", "),
        ArgKind::Number(number, _) => number.to_string(),
        ArgKind::Key(text, _) | ArgKind::Text(text, _) if text.trim().contains(' ') => format!("\"{}\"", text.trim()),
        ArgKind::Key(text, _) | ArgKind::Text(text, _) => text.trim().to_owned(),
    };
    let subject = Request::new(op, Phrase::new("", ""), None).default_node(cast).ok();
    let subject = subject.map(|node| cast.unique_name(node).to_owned());
    let line =
        subject.into_iter().chain([op.id.to_owned()]).chain(op.args.iter().map(argument)).collect::<Vec<_>>().join(" ");
    // If the operation has a precondition, one of the lab's own lines brings that about first.
    let ending = format!(", then {line}");
    let mut own_lines = cast.info.scenario.lines.iter().map(|(_, meaning)| *meaning);
    own_lines.find(|meaning| meaning.ends_with(&ending)).map_or(line, str::to_owned)
}
