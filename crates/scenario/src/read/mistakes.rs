//! Finds the likely cause of an error, and the line that its author meant. It offers only lines that can be read.

use lab::info::scenario::Mistake;

use super::diagnose::{invalid, replace};
use super::interpret::interpret;
use crate::parse::lines::{self, Line};
use crate::parse::pattern::rewrite;
use crate::parse::token::{Words, text, tokenize};
use crate::problem::Problem;
use crate::report::{Diagnostic, Fix};
use crate::resolve::scope::Scope;
use crate::story::cast::SERVER;
use crate::story::claim::Claim;
use crate::story::{SET_UP_KEYWORDS, Statement};
use crate::words::{after, after_any, is_listed, unquoted};

/// The most misspelled words that one fix corrects.
const TYPOS_MAX: usize = 3;

const NEEDS_COLON: &str = "a caption follows a colon and a space";
const NEXT_STEP: &str = "the next step follows `, then`";
const NO_SINGLE_VALUE: &str = "each node has its own copy, so say where the value is";

/// The mistakes of every lab. Without a cause, the grammar's error stays.
const MISTAKES: &[Mistake] = &[
    Mistake::new(
        "NODES is|are down|dead",
        "crash NODES",
        "this is a claim, which needs `expect`; an action needs a verb",
    ),
    Mistake::new(
        "A is|becomes [the] [new] leader|primary",
        "elect A",
        "this is a claim, which needs `expect` or `wait for`; an action needs a verb",
    ),
    Mistake::new(
        "take NODES offline",
        "isolate NODES",
        "a node can be offline because it is cut off, or after `crash`",
    ),
    Mistake::new("crash|kill KEY VALUE", "crash KEY, VALUE", ""),
    Mistake::new("cut|disconnect A [and|to] NAME", "cut A - NAME", "a dash stands between the ends of a link"),
    Mistake::new(
        "add TIME [of] latency|delay",
        "set latency-ms = TIME",
        "`add` adds servers, and the latency of all links is a setting",
    ),
    Mistake::new("set KEY =|to VALUE", "write KEY=VALUE", ""),
    Mistake::new("enable TEXT , MORE", "enable TEXT, then enable MORE", "`enable` takes one setting"),
    Mistake::new("use|enable TEXT", "show TEXT", "that is a part of the picture, and no setting"),
    Mistake::new("TEXT before [the] replication|sync", "TEXT before converged", ""),
    Mistake::new("TEXT and MORE", "TEXT, then MORE", NEXT_STEP),
    Mistake::new("TEXT , MORE", "TEXT, then MORE", NEXT_STEP),
    Mistake::new("TEXT when|once CLAIM", "TEXT after CLAIM", "an action waits with `after`"),
    Mistake::new("wait for [the] commit", "wait for write succeeds", "a claim names the request or the value"),
    Mistake::new("expect [the] logs match", "expect converged", "a claim compares the nodes' values"),
    Mistake::new("expect A KEY is|= VALUE", "expect A has KEY=VALUE", "a node's value follows `has`"),
    Mistake::new("expect [the] chosen [value] is VALUE", "expect VALUE is chosen", "the value comes first"),
    Mistake::new("expect KEY is|= VALUE", "expect KEY=VALUE is everywhere", NO_SINGLE_VALUE),
    Mistake::new("expect [the] counter|value is|= VALUE", "expect VALUE is everywhere", NO_SINGLE_VALUE),
    Mistake::new("expect [the] NAME is VALUE", "expect at least 1 NAME is VALUE", "it is unclear which one is meant"),
    Mistake::new("expect A clock > B clock", "expect A after B", "clocks are compared with `before` and `after`"),
    Mistake::new("expect A clock < B clock", "expect A before B", "clocks are compared with `before` and `after`"),
];

/// A possible cause of an error, and the edit that would remove it.
struct Suggestion {
    cause: &'static str,
    fix: Fix,
}

/// The error of a line that cannot be read.
pub fn error_of(scope: &Scope, line: &Line, problem: &Problem) -> Diagnostic {
    let error = invalid(line, problem.clone());
    if line.is_generated() {
        return error;
    }

    // A typo is the most likely cause, and missing quotes the least: they would turn any words into a name.
    let corrected = error.fix.clone().and_then(|fix| with_all_typos_fixed(scope, fix));
    let adds_quotes = problem.replacement.as_ref().is_some_and(|text| text.starts_with('"'));
    let is_valid = |it: &Suggestion| lines::split(0, &it.fix.text).is_some_and(|line| interpret(scope, &line).is_ok());
    let suggestion = if corrected.is_none() || adds_quotes {
        suggestions(scope, line, problem).into_iter().find(is_valid)
    } else {
        None
    };

    match suggestion {
        Some(Suggestion { cause: "", fix }) => Diagnostic { fix: Some(fix), ..error },
        Some(Suggestion { cause, fix }) => {
            let message = format!("{cause}: `{}`", fix.text[line.span.start..].trim_end());
            Diagnostic { message, columns: line.span.clone(), fix: Some(fix), ..error }
        }
        None => Diagnostic { fix: corrected, ..error },
    }
}

fn with_all_typos_fixed(scope: &Scope, mut fix: Fix) -> Option<Fix> {
    for _ in 0..TYPOS_MAX {
        let line = lines::split(0, &fix.text)?;
        match interpret(scope, &line) {
            Err(problem) if after_any(&line.statement, SET_UP_KEYWORDS).is_none() => {
                fix.text = invalid(&line, problem).fix?.text;
            }
            _ => return Some(fix),
        }
    }
    None
}

/// The suggestions that fit a line's form, the most likely first.
fn suggestions(scope: &Scope, line: &Line, problem: &Problem) -> Vec<Suggestion> {
    let (written, offset) = line.written();
    let tokens = tokenize(written, offset).unwrap_or_default();
    let mut all: Vec<Suggestion> = comment(line).into_iter().collect();
    all.extend(note(scope, line, &tokens));
    all.extend(caption_alone(line));

    let mut add = |cause, text: &str| all.push(Suggestion { cause, fix: replace(line, line.span.clone(), text, text) });
    for mistake in scope.info.scenario.mistakes.iter().chain(MISTAKES) {
        if let Some(meant) = rewrite(mistake.written, mistake.meant, &tokens) {
            // A key and its value have no spaces between them, but a setting does.
            let sign = if mistake.meant.contains(" = ") { " = " } else { "=" };
            add(mistake.cause, &text(&meant).replace(" = ", sign));
        }
    }
    if let Ok(Statement::Expect(claim)) = super::statement(scope, &format!("expect {written}"), 0, "") {
        let keyword = if matches!(claim, Claim::Request(_)) { "expect" } else { "wait for" };
        add("this is a claim, which needs `expect` or `wait for`", &format!("{keyword} {written}"));
    }
    if tokens.is_empty() {
        add("a text takes double quotes", &written.replace(['\'', '‘', '’', '`'], "\""));
    }
    if let Some(span) = &problem.span {
        for (at, dash) in line.source[span.clone()].match_indices('-') {
            let at = span.start + at;
            let fix = replace(line, at..at + dash.len(), " - ", " - ");
            all.push(Suggestion { cause: "the dash of a link has a space on both sides", fix });
        }
    }
    if line.caption.is_empty() {
        all.extend(missing_colons(scope, line, &tokens, problem));
    }
    all
}

/// `crash B #for now`. In `crash node #4`, the author means a name.
fn comment(line: &Line) -> Option<Suggestion> {
    let at = line.span.start + line.written().0.find(" #")? + 1;
    let stem = line.source[..at].split_whitespace().next_back()?;
    let fix = Fix { label: "Make it a comment".to_owned(), ..replace(line, at..at + 1, "# ", "") };
    (!is_listed(SERVER, stem)).then_some(Suggestion { cause: "a comment begins with `#` and a space", fix })
}

/// `note on A the leader`, `note A: the leader`
fn note(scope: &Scope, line: &Line, tokens: Words<'_>) -> Option<Suggestion> {
    let (_, words) = tokens.split_first().filter(|(keyword, _)| keyword.is(&["note"]))?;
    let words = if words.first()?.is(&["on"]) { &words[1..] } else { words };
    let (_, rest) = scope.leading_node(words)?;
    let (note, end) = match rest.first() {
        Some(first) => (&line.source[first.span.start..line.span.end], line.span.end),
        None => (line.caption.as_str(), line.uncommented().len()),
    };

    let meant =
        format!("note on {} \"{}\"", text(&words[..words.len() - rest.len()]), note.trim_matches(['"', '“', '”']));
    let fix = replace(line, line.span.start..end, &meant, &meant);
    Some(Suggestion { cause: "a note has a subject after `on`, and its text in quotes", fix })
}

/// `say hello`, `note: hello`
fn caption_alone(line: &Line) -> Option<Suggestion> {
    let written = line.written().0;
    let caption = after(written, "say").or_else(|| after(written, "note").filter(|it| after(it, "on").is_none()))?;
    let meant = if caption.is_empty() { "say".to_owned() } else { format!("say: {}", unquoted(caption)) };
    Some(Suggestion { cause: NEEDS_COLON, fix: replace(line, line.span.clone(), &meant, "say: …") })
}

/// `crash A It goes down`, `crash A - it goes down`, `crash A:it goes down`
fn missing_colons(scope: &Scope, line: &Line, tokens: Words<'_>, problem: &Problem) -> Vec<Suggestion> {
    let mut gaps = Vec::new();
    for at in 1..tokens.len() {
        let token = &tokens[at];
        let caption = if token.is(&["-"]) { &tokens[at + 1..] } else { &tokens[at..] };
        let begins_sentence = token.is(&["-"]) || token.text.starts_with(char::is_uppercase);
        let is_misread = problem.span.as_ref().is_some_and(|span| span.contains(&token.span.start));
        if is_misread && let Some(colon) = line.source[token.span.clone()].find(':') {
            gaps.push(token.span.start + colon..token.span.start + colon + 1);
        } else if begins_sentence && caption.len() > 2 && scope.leading_node(caption).is_none() {
            gaps.push(tokens[at - 1].span.end..caption[0].span.start);
        }
    }

    let suggest = |gap| Suggestion {
        cause: NEEDS_COLON,
        fix: Fix { label: "Add “: ”".to_owned(), ..replace(line, gap, ": ", "") },
    };
    gaps.into_iter().map(suggest).collect()
}
