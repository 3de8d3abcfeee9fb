//! Resolves a statement of the story.

use std::borrow::Cow;

use render::layout::reveal::Part;

use super::naming::{new_names, unnamed};
use super::scope::Scope;
use super::{claim, exercise, hand, lists, operation, ring, settings};
use crate::parse::syntax::{self, List, NodeVerb, Step, Timing};
use crate::parse::token::{Words, locate, text, unused};
use crate::parse::{self, VERBS, synonyms};
use crate::problem::{Problem, first_valid};
use crate::story::action::{Action, RingAction};
use crate::story::bound::Bound;
use crate::story::claim::{Claim, NodeClaim, NodeTest};
use crate::story::nodes::{Links, Nodes};
use crate::story::request::{BALLOT_KEY, Request, is_offered, op_with_id};
use crate::story::{Dialect, SET_UP_KEYWORDS, Shown, Statement};
use crate::words::{self, is_listed, kebab};

/// The latency of `slow` without an amount, in seconds at the lab's speed.
const SLOW_SECONDS: f64 = 5.0;

/// Resolves a statement. In a clock exercise, the caption of an arrow is its message's name.
pub fn statement(scope: &Scope, syntax: &syntax::Statement<'_>, caption: &str) -> Result<Statement, Problem> {
    Ok(match syntax {
        syntax::Statement::Expect(syntax) => Statement::Expect(claim::claim(scope, syntax)?),
        syntax::Statement::Show(list) => match exercise::shown_clocks(scope, list) {
            Some(clocks) => Statement::ShowClocks(clocks),
            None => Statement::Show(shown_items(scope, list)?),
        },
        syntax::Statement::ShowVersions(key) => Statement::ShowVersions(key.text.clone()),
        syntax::Statement::Hide(list) => Statement::Hide(shown_items(scope, list)?),
        syntax::Statement::Say if caption.is_empty() => return Err(Problem::new("the caption is missing: `say: …`")),
        syntax::Statement::Say => Statement::Act(Action::Say),
        syntax::Statement::Start => Statement::Start,
        syntax::Statement::ShowSequence => Statement::ShowSequence,
        syntax::Statement::Still => Statement::Still,
        syntax::Statement::Steps(steps) => {
            let mut scope = Cow::Borrowed(scope);
            let mut actions: Vec<Action> = Vec::new();
            for syntax in steps {
                if let Some(previous) = actions.last() {
                    scope.to_mut().record(previous);
                }
                actions.push(step(&scope, syntax, caption)?);
            }
            Statement::Act(sequence(actions)?)
        }
    })
}

/// Joins the steps of a line.
fn sequence(actions: Vec<Action>) -> Result<Action, Problem> {
    // A send needs a line of its own, by which its receipt finds it.
    let may_share_line =
        |it: &Action| it.is_event() && !matches!(it, Action::Event(event) if !event.messages().is_empty());
    if actions.len() > 1 && actions.iter().any(Action::is_event) && !actions.iter().all(may_share_line) {
        return Err(Problem::new("an event takes a line of its own"));
    }
    Ok(Action::sequence(actions))
}

fn shown_items(scope: &Scope, list: &List<'_>) -> Result<Vec<Shown>, Problem> {
    list.iter().map(|words| shown(scope, &text(words)).map_err(|problem| locate(problem, words))).collect()
}

/// A node, a part of the picture, or else a kind of message. Only the run can tell whether it has that kind.
fn shown(scope: &Scope, name: &str) -> Result<Shown, Problem> {
    let found = scope.cast.named(name).map(Shown::Node).or_else(|| Part::parse(&kebab(name)).map(Shown::Part));
    let found = found.or_else(|| name.eq_ignore_ascii_case("majority").then_some(Shown::Majority));
    if let Some(found) = found {
        return Ok(found);
    }

    let parts: Vec<&str> = Part::ALL.iter().map(|(id, _)| *id).chain(["majority", "sequence"]).collect();
    let problem = Problem::unknown("part", name, &parts);
    let is_type = scope.message_types.contains(&kebab(name).as_str());
    if is_type || problem.replacement.is_none() && scope.info.has_network() {
        Ok(Shown::Kind(name.to_owned()))
    } else {
        Err(problem)
    }
}

/// Resolves a step as it stands, or else as a synonym, a sentence about an event, or a line about messages.
fn step(scope: &Scope, step: &Step<'_>, caption: &str) -> Result<Action, Problem> {
    let problem = match as_written(scope, step, caption) {
        Ok(action) => return Ok(action),
        Err(problem) => problem,
    };

    let rewritten = |words: Words<'_>| {
        let meant = parse::step(words)?;
        as_written(scope, &Step { timing: meant.timing.or(step.timing.clone()), ..meant }, caption)
    };
    let synonym = synonyms::of_step(scope.dialect, step.words).map(|words| rewritten(&words)).reduce(first_valid);
    let other = synonym
        .clone()
        .and_then(Result::ok)
        .or_else(|| rewritten(&settings::with_implied_set(scope.info, step)?).ok())
        .or_else(|| with_settings(scope, step, caption))
        .or_else(|| narration(scope, step));
    if let Some(action) = other {
        return Ok(action);
    }

    let is_loss_rate = step.words.iter().any(|token| token.text.ends_with('%'));
    let message_line = if is_loss_rate || step.timing.is_some() { None } else { hand::action(scope, step.words) };
    // If the lab has the verb, its error says more.
    let has_lab_verb = operation::action(scope, step.words).is_some();
    match (message_line, synonym) {
        (Some(Ok(action)), _) => Ok(action),
        _ if has_lab_verb || scope.dialect == Dialect::Clocks && exercise::event(scope, step, caption).is_some() => {
            Err(problem)
        }
        (Some(error), _) | (None, Some(error)) => error,
        (None, None) => Err(problem),
    }
}

/// `write x=1 with W=1` changes the setting first.
fn with_settings(scope: &Scope, step: &Step<'_>, caption: &str) -> Option<Action> {
    let (words, clause) = step.words.split_at(step.words.iter().rposition(|token| token.is(&["with"]))?);
    let settings = settings::of_clause(scope.info, &clause[1..]).ok()?;
    let request = Step { words, common: Some(Err(unused(clause))), timing: step.timing.clone() };
    let request = if words.is_empty() { None } else { as_written(scope, &request, caption).ok() };
    Some(Action::sequence(vec![Action::Set(settings), request?]))
}

/// A sentence that tells of one of the lab's events waits for it: `the lease expires`, `A steps down`.
fn narration(scope: &Scope, step: &Step<'_>) -> Option<Action> {
    let has_verb = step.words[1..].iter().any(|token| token.text.ends_with('s'));
    let has_copula = step.words.iter().any(|token| token.is(&["is", "are"]));
    if !has_verb || step.timing.is_some() {
        return None;
    }

    let claim = claim::claim(scope, &parse::claim(step.words).ok()?).ok()?;
    let is_event = match &claim {
        Claim::Event(_, count) | Claim::Node(NodeClaim { test: NodeTest::Event(_, count), .. }) => {
            *count == Bound::SOME
        }
        Claim::Node(NodeClaim { test: NodeTest::State(_), .. }) | Claim::Named(..) => !has_copula,
        _ => false,
    };
    is_event.then_some(Action::WaitFor(claim))
}

fn as_written(scope: &Scope, step: &Step<'_>, caption: &str) -> Result<Action, Problem> {
    let actions = match untimed(scope, step, caption) {
        Ok(action) => return with_timing(scope, step, action),
        Err(problem) => lists::expand(scope, step.words, &|step| untimed(scope, step, caption)).ok_or(problem)??,
    };

    // One wait is enough for the whole list.
    let is_delay = matches!(step.timing, Some(Timing::After(_) | Timing::AfterTime(_)));
    let mut parts = Vec::new();
    for action in actions {
        parts.push(if is_delay && !parts.is_empty() { action } else { with_timing(scope, step, action)? });
    }
    Ok(Action::sequence(parts))
}

fn with_timing(scope: &Scope, step: &Step<'_>, action: Action) -> Result<Action, Problem> {
    if matches!(action, Action::Event(_)) && step.timing.is_some() {
        return Err(Problem::new("an event takes a line of its own; put its name in quotes"));
    }
    Ok(match &step.timing {
        None => action,
        Some(Timing::For(length_us)) => timed(scope, action, *length_us)?,
        Some(Timing::Before(syntax)) => {
            Action::Before(Box::new(action), at_sending(scope, claim::deadline(scope, syntax)?))
        }
        Some(Timing::AfterTime(delay_us)) => Action::Sequence(vec![Action::Wait(*delay_us), action]),
        Some(Timing::After(syntax)) => Action::Sequence(vec![Action::WaitFor(claim::claim(scope, syntax)?), action]),
    })
}

/// The claim that a `before` waits for. A worker that crashes `before ack` has not sent the ack, which it is too late to stop in flight.
fn at_sending(scope: &Scope, mut claim: Claim) -> Claim {
    if let Claim::Event(event, _) | Claim::Node(NodeClaim { test: NodeTest::Event(event, _), .. }) = &mut claim
        && let Some((_, earlier)) = scope.info.scenario.sent_at.iter().find(|(name, _)| *name == event.meaning)
    {
        event.meaning = earlier;
    }
    claim
}

/// Gives a fault a length.
fn timed(scope: &Scope, fault: Action, length_us: u64) -> Result<Action, Problem> {
    match fault.representative() {
        Action::Crash(_) | Action::Pause(_) | Action::Isolate(_) | Action::Split { .. } => {}
        Action::Cut(_) | Action::Slow(..) | Action::Lose(..) => {}
        Action::Request(request) if request.is_fault() => {
            Request::with_verb(scope.info, "recover", None).ok_or_else(|| Problem::new("this lab cannot undo that"))?;
        }
        _ => return Err(Problem::new("only a fault has a length; put a `wait` on the next line")),
    }
    Ok(Action::Timed(Box::new(fault), length_us))
}

/// The lab's own meaning of a verb comes before the common one.
fn untimed(scope: &Scope, step: &Step<'_>, caption: &str) -> Result<Action, Problem> {
    let written = text(step.words);
    let is_loss_rate = matches!(step.common, Some(Ok(syntax::Action::Drop(..))));
    let may_select_messages = scope.is_by_hand && !is_loss_rate;
    if (may_select_messages || is_listed("by hand|automatic", &written))
        && let Some(action) = hand::action(scope, step.words)
    {
        return action;
    }
    if scope.dialect == Dialect::Ring
        && let Some(action) = super::ring_positions::action(scope, step.words)
    {
        return action.map(Action::Ring);
    }
    if let Some(action) = with_ballot(scope, step.words).or_else(|| addition_to_site(scope, step.words)) {
        return action;
    }
    if let Some((_, action)) = scope.lab_lines.iter().find(|(words, _)| is_listed(words, &written)) {
        return Ok(action.clone());
    }
    let dialect_action = match scope.dialect {
        Dialect::Plain => None,
        Dialect::Clocks => exercise::event(scope, step, caption).map(|event| event.map(Action::Event)),
        Dialect::Ring => ring::action(scope, step).map(|action| action.map(Action::Ring)),
    };
    if let Some(action) = dialect_action {
        return action;
    }

    let common = step.common.clone().map(|syntax| common(scope, &syntax?));
    let lab_action =
        if step.words[0].is(&["set", "wait", "sleep"]) { None } else { operation::action(scope, step.words) };
    // Raft's `add` also adds to a counter, but only with a number.
    let has_number = step.words.iter().any(|token| token.text.parse::<i64>().is_ok());
    let adds_server =
        matches!(step.common, Some(Ok(syntax::Action::Add(_)))) && op_with_id(scope.info, "add-server").is_some();
    let lab_action = lab_action.filter(|it| it.is_ok() || has_number || !adds_server);
    choose(lab_action, common).unwrap_or_else(|| Err(unknown_action(scope, step.words)))
}

/// `Ann proposes tea with ballot 7`
fn with_ballot(scope: &Scope, words: Words<'_>) -> Option<Result<Action, Problem>> {
    let [proposal @ .., with, ballot, number] = words else { return None };
    if !with.is(&["with"]) || !ballot.is(&["ballot"]) {
        return None;
    }
    let param = scope.info.params.iter().find(|param| param.key == BALLOT_KEY)?;

    let Some(round) = number.text.parse().ok().filter(|round| (1..=param.max).contains(round)) else {
        return Some(
            Err(Problem::new(format!("a ballot is a number from 1 to {}", param.max)).at(number.span.clone())),
        );
    };
    match operation::action(scope, proposal)? {
        Ok(Action::Request(request)) => {
            Some(Ok(Action::Request(Box::new(Request { ballot: Some(round), ..*request }))))
        }
        Ok(_) => None,
        Err(problem) => Some(Err(problem)),
    }
}

/// `add D to Dublin`
fn addition_to_site(scope: &Scope, words: Words<'_>) -> Option<Result<Action, Problem>> {
    if scope.cast.sites.is_empty() {
        return None;
    }
    let at = words.iter().position(|word| word.is(&["to", "in"]))?;
    let (addition, place) = (&words[..at], &words[at + 1..]);
    let names = match parse::common(addition)?.ok()? {
        syntax::Action::AddSome(count, noun) if noun.is(&["server", "servers", "node", "nodes"]) => unnamed(count),
        // `add x 5 to Dublin` is Raft's addition to a counter.
        syntax::Action::Add(list) if !matches!(operation::action(scope, words), Some(Ok(_))) => {
            Ok(new_names(&list).ok()?)
        }
        _ => return None,
    };

    let site = match scope.cast.site(&text(place)) {
        Some(nodes) => Some(scope.cast.site_of(nodes[0])),
        None if scope.node(place).is_ok() || place.is_empty() => return None,
        None => {
            let known: Vec<&str> = scope.cast.sites.iter().map(|(name, _)| name.as_str()).collect();
            return Some(Err(locate(Problem::unknown("site", &text(place), &known), place)));
        }
    };
    Some(names.map(|names| match scope.dialect {
        Dialect::Ring => Action::Ring(RingAction::Add(names, site)),
        _ => Action::Add(names, site),
    }))
}

/// Chooses between the lab's own reading of a line and the common one.
fn choose(
    lab_action: Option<Result<Action, Problem>>,
    common: Option<Result<Action, Problem>>,
) -> Option<Result<Action, Problem>> {
    match (lab_action, common) {
        (_, Some(Ok(Action::Elect(node)))) => Some(Ok(Action::Elect(node))),
        // `add 2 servers` does not add 2 to the key "servers".
        (_, Some(Ok(add @ Action::Add(..)))) if !add.names_an_added_server() => Some(Ok(add)),
        (Some(Ok(lab_action)), Some(Ok(Action::Recover { nodes, .. }))) => {
            Some(Ok(Action::Recover { nodes, otherwise: Some(Box::new(lab_action)) }))
        }
        (lab_action, common) => lab_action.into_iter().chain(common).reduce(first_valid),
    }
}

fn common(scope: &Scope, syntax: &syntax::Action<'_>) -> Result<Action, Problem> {
    use syntax::Action as Syntax;

    Ok(match syntax {
        Syntax::OnNodes(verb, list) => on_nodes(scope, *verb, list)?,
        Syntax::Split(sides) => {
            let is_rest =
                |side: &&List<'_>| matches!(side[..], [only] if is_listed("rest|the rest|the others", &text(only)));
            let named: Vec<_> =
                sides.iter().filter(|side| !is_rest(side)).map(|side| scope.nodes(side)).collect::<Result<_, _>>()?;
            // A single side implies the rest: `split A, B`.
            Action::Split { has_rest: named.len() < sides.len().max(2), sides: named }
        }
        Syntax::Cut(list) => on_links(scope, list, &|links| Ok(Action::Cut(links)))?,
        Syntax::Slow(list, latency_us) => {
            let latency_us = latency_us.unwrap_or_else(|| usual_latency_us(scope));
            on_links(scope, list, &|links| Ok(Action::Slow(links, latency_us)))?
        }
        Syntax::Drop(ppm, Some(list)) => on_links(scope, list, &|links| loss(links, *ppm))?,
        Syntax::Drop(ppm, None) => loss(Links::everywhere(), *ppm)?,
        Syntax::DropNext(from, to) => Action::DropNext(scope.node(from)?, scope.node(to)?),
        Syntax::Heal(Some(list)) => on_links(scope, list, &|links| Ok(Action::Heal(Some(links))))?,
        Syntax::Heal(None) => Action::Heal(None),
        Syntax::Clock(node, offset_us) => Action::Clock(scope.node(node)?, *offset_us),
        Syntax::Drift(node, ppm) => Action::Drift(scope.node(node)?, *ppm),
        Syntax::Set(_) | Syntax::Switch(..) => {
            Action::Set(settings::of_action(scope.info, syntax, scope.majority).unwrap_or(Ok(Vec::new()))?)
        }
        Syntax::Add(list) => Action::Add(new_names(list)?, None),
        Syntax::AddSome(count, noun) if noun.is(&["server", "servers", "node", "nodes"]) => {
            Action::Add(unnamed(*count)?, None)
        }
        Syntax::AddSome(_, noun) => {
            return Err(Problem::new("`add` takes new servers: `add D`, `add 2 servers`").at(noun.span.clone()));
        }
        Syntax::Wait(length_us) => Action::Wait(*length_us),
        Syntax::WaitRounds(count) => match scope.info.scenario.round_us.saturating_mul(*count) {
            0 => return Err(Problem::new("there are no rounds to wait for; write a time, such as `wait 2s`")),
            length_us => Action::Wait(length_us),
        },
        Syntax::WaitFor(syntax) => Action::WaitFor(claim::claim(scope, syntax)?),
        Syntax::Settle => Action::Settle,
        Syntax::Keys(_) => return Err(Problem::new("only `hash-ring` lists its keys")),
        Syntax::Arrow { .. } => {
            return Err(Problem::new("an arrow alone is a message in `clocks`; for a link, write `cut A -> B`"));
        }
    })
}

fn usual_latency_us(scope: &Scope) -> u64 {
    (SLOW_SECONDS * scope.info.scenario.speed * 1e6) as u64
}

fn loss(links: Links, ppm: u64) -> Result<Action, Problem> {
    if ppm > 1_000_000 { Err(Problem::new("a loss is at most 100%")) } else { Ok(Action::Lose(links, ppm)) }
}

fn on_nodes(scope: &Scope, verb: NodeVerb, list: &List<'_>) -> Result<Action, Problem> {
    let picked = || match scope.nodes(list) {
        Err(problem) if list.len() == 1 => scope.some_of_group(&text(list[0])).ok_or(problem),
        nodes => nodes,
    };
    Ok(match verb {
        NodeVerb::Crash => Action::Crash(picked()?),
        NodeVerb::Pause => Action::Pause(picked()?),
        NodeVerb::Isolate => Action::Isolate(picked()?),
        NodeVerb::Restart => Action::Restart(scope.nodes(list)?),
        NodeVerb::Resume => Action::Resume(scope.nodes(list)?),
        NodeVerb::Recover => Action::Recover { nodes: scope.nodes(list)?, otherwise: None },
        NodeVerb::Remove => Action::Remove(scope.nodes(list)?),
        NodeVerb::Elect if list.len() > 1 => return Err(locate(Problem::new("`elect` takes one node"), list[1])),
        NodeVerb::Elect if scope.cast.site(&text(list[0])).is_some() => {
            return Err(locate(
                Problem::new("`elect` takes a server; for a site, put `prefer` in the set-up"),
                list[0],
            ));
        }
        NodeVerb::Elect => Action::Elect(scope.node(list[0])?),
    })
}

fn on_links(
    scope: &Scope,
    list: &[syntax::Links<'_>],
    action: &dyn Fn(Links) -> Result<Action, Problem>,
) -> Result<Action, Problem> {
    let mut parts = list.iter().map(|syntax| action(links(scope, syntax)?)).collect::<Result<Vec<_>, _>>()?;
    Ok(if parts.len() == 1 { parts.remove(0) } else { Action::Together(parts) })
}

fn links(scope: &Scope, syntax: &syntax::Links<'_>) -> Result<Links, Problem> {
    let Some(to) = &syntax.to else {
        let around = scope.node_or_site(syntax.from[0]).map(|nodes| Links::around(Nodes::List(nodes)));
        return around.or_else(|problem| unspaced_link(scope, &text(syntax.from[0])).ok_or(problem));
    };
    Ok(Links { from: scope.nodes(&syntax.from)?, to: Some(scope.nodes(to)?), is_one_way: syntax.is_one_way })
}

/// `A-B`, unless a name has a dash too.
fn unspaced_link(scope: &Scope, text: &str) -> Option<Links> {
    let (from, to) = text.split_once('-').filter(|(_, to)| !to.contains('-'))?;
    Some(Links { from: scope.find(from).ok()?.into(), to: Some(scope.find(to).ok()?.into()), is_one_way: false })
}

/// The error for a statement without a known verb.
fn unknown_action(scope: &Scope, words: Words<'_>) -> Problem {
    let info = scope.info;
    if let Some(field) =
        info.capabilities.given.into_iter().flat_map(|given| given.fields).find(|field| words[0].is(&[field.key]))
    {
        let example = if field.key == "channels" { "A - B".to_owned() } else { format!("A: {}", field.example) };
        return Problem::new(format!(
            "given state comes before the first action, and looks like `{} {example}`",
            field.key
        ));
    }
    if info.capabilities.sites.is_some() && words[0].is(&["site", "zone", "rack", "prefer", "learner"]) {
        return Problem::new("sites come before the first action, and look like `site Dublin: D, E`");
    }

    if words[0].is(&["note"]) {
        return Problem::new("a note looks like `note on A \"will be lost\"`, and a caption alone like `say: …`");
    }
    if scope.dialect == Dialect::Ring && words[0].is(&["token"]) {
        return Problem::new(
            "to give a server a position, write `place s0 at 45` before the first action, or `move s0 to 45` later",
        );
    }
    if scope.dialect != Dialect::Ring && words[0].is(&["place"]) && scope.leading_node(&words[1..]).is_some() {
        return Problem::new(format!("to place a node, {}", parse::place::EXAMPLE));
    }

    // The verb may be right, and its subject misspelled: `Olso writes x=1`.
    let subject = scope.leading_node(words);
    if subject.is_none()
        && let Some(at) = (1..words.len()).find(|&at| Request::with_verb(info, &text(&words[at..]), None).is_some())
        && let Err(problem) = scope.node(&words[..at])
        && problem.replacement.is_some()
    {
        return problem;
    }

    let rest = subject.map_or(words, |(_, rest)| rest);
    let Some(verb) = rest.first() else { return locate(Problem::new("a verb is missing after the node"), words) };
    let own = lab_verbs(scope);
    let common =
        VERBS.iter().map(|verb| verb.words[0]).filter(|verb| *verb != "keys" || scope.dialect == Dialect::Ring);
    let keywords = ["wait", "say", "expect", "show", "hide", "still", "highlight"].iter().chain(SET_UP_KEYWORDS);
    let common: Vec<&str> = common.chain(keywords.copied()).collect();
    if verb.is(&common) || verb.is(&own) && rest.len() < words.len() {
        return locate(Problem::new(format!("`{}` begins its line", verb.text)), words);
    }
    Problem::unknown_action(&verb.text, &own, &common, info.id).at(verb.span.clone()).advising(info.scenario.advice)
}

fn lab_verbs(scope: &Scope) -> Vec<&'static str> {
    let info = scope.info;
    match scope.dialect {
        Dialect::Plain => {}
        Dialect::Clocks => return vec!["does", "sends", "receives"],
        Dialect::Ring => return vec!["look up", "write", "move", "weight"],
    }
    let phrases = info.scenario.phrases.iter().filter(|phrase| is_offered(info, phrase));
    let lab_verbs = phrases.map(|phrase| words::first(phrase.verbs)).chain(info.ops.iter().map(|op| op.id));
    let store = ["write", "read"].into_iter().filter(|verb| Request::with_verb(info, verb, None).is_some());
    words::distinct(store.chain(lab_verbs))
}
