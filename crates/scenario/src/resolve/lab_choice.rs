//! Chooses a scenario's lab from its text alone, because a page has to know which lab's code to load.

use render::layout::reveal::Part;
use session::catalog::{Catalog, LabListing};

use super::exercise::clock_named;
use crate::parse::lines::{self, HOW_TO_BEGIN, Line};
use crate::parse::mermaid;
use crate::problem::Problem;
use crate::story::request::WRITE;
use crate::words::{self, after_any, after_verbs, is_listed, kebab, plain, splits};

/// The most words in a lab's name.
const NAME_WORDS_MAX: usize = 8;

/// The first line's name for its lab, and its list of servers.
pub fn split_header(line: &Line) -> (&str, String) {
    let (name, servers) = match line.statement.split_once(':') {
        Some(parts) => parts,
        None if line.statement.eq_ignore_ascii_case("lab") => (line.caption.as_str(), ""),
        None => (line.statement.as_str(), line.caption.as_str()),
    };
    (name, plain(servers))
}

/// The lab, alias and variant of a scenario's first line.
pub struct Choice<'a> {
    pub lab: &'static LabListing,
    /// The id or alias by which it names the lab.
    pub name: &'static str,
    /// The words after that name: `distributed-lock no-fencing`.
    pub variant: Option<&'a str>,
    /// The clock that the name asks for: `lamport-clocks`.
    pub clock: Option<Part>,
}

/// The lab that a scenario names.
pub fn lab_of(catalog: &Catalog, text: &str) -> Option<&'static LabListing> {
    if mermaid::is_diagram(text) {
        return catalog.find(mermaid::LAB).ok();
    }
    let lines = lines::read(text).ok()?;
    let (header, story) = lines.split_first()?;
    Some(choose(catalog, header, story).ok()?.lab)
}

/// The lab that plays the lines below a header.
pub fn choose<'a>(catalog: &Catalog, header: &'a Line, story: &[Line]) -> Result<Choice<'a>, Problem> {
    let (name, servers) = split_header(header);
    if clock_named(name) == Some(Part::VectorClocks)
        && story.iter().any(|line| is_exercise_line(line, &servers))
        && let Some(choice) = find(catalog, mermaid::LAB, story)
    {
        return Ok(choice);
    }

    let with_variant = || {
        splits(name, " ").into_iter().take(NAME_WORDS_MAX).rev().find_map(|(name, rest)| {
            let variant = words::skip(rest.trim_matches(['(', ')']), &["variant"]);
            Some(Choice { variant: Some(variant), ..find(catalog, name.trim_end_matches(','), story)? })
        })
    };

    find(catalog, name, story).or_else(with_variant).ok_or_else(|| {
        let aliases = catalog.iter().flat_map(|lab| lab.card.aliases.iter().copied());
        let known: Vec<_> =
            ["raft", "ring"].into_iter().chain(catalog.iter().map(|lab| lab.card.id)).chain(aliases).collect();
        Problem::unknown("lab", name, &known).advising(HOW_TO_BEGIN)
    })
}

fn find(catalog: &Catalog, name: &str, story: &[Line]) -> Option<Choice<'static>> {
    let (id, clock) = (kebab(name), clock_named(name));
    let id = match id.as_str() {
        "raft" if story.iter().any(|line| changes_members(line) || needs_log_lab(line)) => "raft-log",
        "raft" => "raft-election",
        "ring" => "hash-ring",
        // The CAP lab sells seats, and has no keys.
        "cap" | "cap-theorem" if story.iter().any(writes_value) => "quorum",
        id => id,
    };

    for spelling in [id, id.trim_end_matches('s'), &format!("{id}s"), id.trim_end_matches("-replication")] {
        if let Ok(lab) = catalog.find(spelling) {
            let name = lab.card.aliases.iter().copied().find(|alias| *alias == spelling).unwrap_or(lab.card.id);
            return Some(Choice { lab, name, variant: None, clock });
        }
    }
    let lab = catalog.iter().find(|lab| kebab(lab.card.title) == id)?;
    Some(Choice { lab, name: lab.card.id, variant: None, clock })
}

/// The suffixes of a line that may begin with its verb: `A adds B`, `adds B` and `B`.
fn predicates(line: &Line) -> Vec<&str> {
    let text = line.action();
    if after_any(text, &["say", "note", "title", "set", "expect", "assert", "wait"]).is_some() {
        return Vec::new();
    }
    [text].into_iter().chain(splits(text, " ").into_iter().map(|(_, rest)| rest)).collect()
}

fn changes_members(line: &Line) -> bool {
    // `add x 1` increments a key, but `add node 4` does not.
    let is_increment = |rest: &str| {
        rest.split([' ', '=']).any(|word| word.parse::<i64>().is_ok())
            && !rest.split(' ').any(|word| is_listed("node|nodes|server|servers", word))
    };
    predicates(line).into_iter().any(|text| {
        after_verbs(text, "join|leave|remove|add-server|remove-server|change-members").is_some()
            || after_verbs(text, "add").is_some_and(|rest| !is_increment(rest))
    })
}

/// Whether a line gives a log, or uses an operation or a setting that `raft-election` lacks.
fn needs_log_lab(line: &Line) -> bool {
    const SETTINGS: [&str; 3] = ["skip-no-op", "one-entry-per-message", "skip-vote-guard"];
    let has_terms = line.caption.starts_with(|it: char| it.is_ascii_digit() || it == '[');
    let gives_log = has_terms && after_any(&line.statement, &["log"]).is_some();
    gives_log
        || SETTINGS.iter().any(|key| line.statement.contains(key))
        || predicates(line).into_iter().any(|text| after_verbs(text, "wipe|wipe-disk").is_some())
}

fn writes_value(line: &Line) -> bool {
    predicates(line)
        .into_iter()
        .filter_map(|text| after_verbs(text, WRITE))
        .any(|rest| rest.split(' ').next().is_some_and(|word| !word.is_empty() && !is_listed("to|at|on", word)))
}

/// Whether a line is an event that no other lab could take as an operation. `names` is the header's list of nodes.
fn is_exercise_line(line: &Line, names: &str) -> bool {
    const COMMON_VERBS: &[&str] = &[
        "cut",
        "disconnect",
        "slow",
        "delay",
        "heal",
        "reconnect",
        "expect",
        "assert",
        "say",
        "note",
        "title",
        "wait",
    ];
    let text = line.statement.as_str();
    let has_verb = |(subject, rest): (&str, &str)| {
        (!subject.contains(' ') || names.contains(subject))
            && after_verbs(rest, "do|tick|send|receive|event|local-event").is_some()
    };
    let has_arrow = text.contains("->") || text.contains(" -x ");
    after_any(text, COMMON_VERBS).is_none()
        && (has_arrow || [("", text)].into_iter().chain(splits(text, " ")).any(has_verb))
}
