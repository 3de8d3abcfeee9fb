//! Chooses a scenario's lab from its text alone, because a page has to know which lab's code to load.

use session::catalog::{Catalog, LabListing};

use super::operation::{WRITE, after_verbs};
use super::phrase::{self, kebab};
use super::problem::Problem;
use super::text::{HOW_TO_BEGIN, Line, plain};
use super::vocabulary::{is_listed, means};

/// The most words in a lab's name.
const NAME_WORDS_MAX: usize = 8;

/// The first line's name for its lab, and its list of servers.
pub(super) fn split_header(line: &Line) -> (&str, String) {
    let (name, servers) = match line.statement.split_once(':') {
        Some(parts) => parts,
        None if line.statement.eq_ignore_ascii_case("lab") => (line.caption.as_str(), ""),
        None => (line.statement.as_str(), line.caption.as_str()),
    };
    (name, plain(servers))
}

/// The lab, alias and variant of a scenario's first line.
pub(super) struct Choice<'a> {
    pub lab: &'static LabListing,
    /// The id or alias by which it names the lab.
    pub name: &'static str,
    /// The words after that name: `distributed-lock no-fencing`.
    pub variant: Option<&'a str>,
}

/// The lab that plays the lines below a header.
pub(super) fn choose<'a>(catalog: &Catalog, header: &'a Line, story: &[Line]) -> Result<Choice<'a>, Problem> {
    let (name, _) = split_header(header);
    let with_variant = || {
        phrase::splits(name, " ").into_iter().take(NAME_WORDS_MAX).rev().find_map(|(name, rest)| {
            let variant = phrase::skip(rest.trim_matches(['(', ')']), &["variant"]);
            Some(Choice { variant: Some(variant), ..find(catalog, name.trim_end_matches(','), story)? })
        })
    };

    find(catalog, name, story).or_else(with_variant).ok_or_else(|| {
        let aliases = catalog.iter().flat_map(|lab| lab.card.aliases.iter().copied());
        let known: Vec<_> =
            ["raft", "ring"].into_iter().chain(catalog.iter().map(|lab| lab.card.id)).chain(aliases).collect();
        Problem::new(format!("{}. {HOW_TO_BEGIN}", Problem::unknown("lab", name, &known).text))
    })
}

fn find(catalog: &Catalog, name: &str, story: &[Line]) -> Option<Choice<'static>> {
    let id = kebab(name);
    let id = match id.as_str() {
        "raft" if story.iter().any(changes_members) => "raft-log",
        "raft" => "raft-election",
        "ring" => "hash-ring",
        // The CAP lab sells seats, and has no keys.
        "cap" | "cap-theorem" if story.iter().any(writes_value) => "quorum",
        id => id,
    };

    for spelling in [id, id.trim_end_matches('s'), &format!("{id}s"), id.trim_end_matches("-replication")] {
        if let Ok(lab) = catalog.find(spelling) {
            let name = lab.card.aliases.iter().copied().find(|alias| *alias == spelling).unwrap_or(lab.card.id);
            return Some(Choice { lab, name, variant: None });
        }
    }
    let lab = catalog.iter().find(|lab| kebab(lab.card.title) == id)?;
    Some(Choice { lab, name: lab.card.id, variant: None })
}

/// A line from each word on at which its verb may stand.
fn predicates(line: &Line) -> Vec<&str> {
    let text = line.action();
    if phrase::after_any(text, &["say", "note", "title", "set", "expect", "assert", "wait"]).is_some() {
        return Vec::new();
    }
    [text].into_iter().chain(phrase::splits(text, " ").into_iter().map(|(_, rest)| rest)).collect()
}

fn changes_members(line: &Line) -> bool {
    // `add x 1` increments a key, but `add node 4` does not.
    let is_increment = |rest: &str| {
        rest.split([' ', '=']).any(|word| word.parse::<i64>().is_ok())
            && !rest.split(' ').any(|word| means("node|server", word))
    };
    predicates(line).into_iter().any(|text| {
        after_verbs(text, "join|leave|remove|add-server|remove-server|change-members").is_some()
            || after_verbs(text, "add").is_some_and(|rest| !is_increment(rest))
    })
}

fn writes_value(line: &Line) -> bool {
    predicates(line)
        .into_iter()
        .filter_map(|text| after_verbs(text, WRITE))
        .any(|rest| rest.split(' ').next().is_some_and(|word| !word.is_empty() && !is_listed("to|at|on", word)))
}
