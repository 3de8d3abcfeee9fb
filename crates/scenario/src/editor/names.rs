//! Invents and replaces the names of nodes.

use crate::parse::lines::Line;

const NEW_NAMES: &[&str] = &["Oslo", "Paris", "Tokyo", "Lima", "Cairo", "Delhi", "Perth", "Quito", "Seoul"];

/// Drops names from the end, or continues their pattern: P3, P4 and cache-d, cache-e.
pub(super) fn resized(names: &[&str], count: usize) -> Vec<String> {
    let last = names.last().copied().unwrap_or_default();
    let stem = last.trim_end_matches(|it: char| it.is_ascii_digit());
    let like_last: Vec<_> = match last.char_indices().last() {
        _ if stem != last => (names.len() + 1..=count).map(|number| format!("{stem}{number}")).collect(),
        Some((at, letter)) if !last[..at].ends_with(char::is_alphabetic) => {
            (letter..='z').take_while(char::is_ascii_alphabetic).map(|next| format!("{}{next}", &last[..at])).collect()
        }
        _ => NEW_NAMES.iter().map(ToString::to_string).collect(),
    };
    let new = like_last.into_iter().chain((count + 1..).map(|number| format!("Node {number}")));
    names
        .iter()
        .map(ToString::to_string)
        .chain(new.filter(|name| !names.contains(&name.as_str())))
        .take(count)
        .collect()
}

/// Below the first line, replaces each name that is gone by the new one in its place.
pub(super) fn renamed(text: &str, lines: &[Line], old: &[&str], new: &[&str]) -> String {
    let header_length = text.split_inclusive('\n').take(lines[0].number as usize).map(str::len).sum();
    let (header, mut rest) = text.split_at(header_length);
    let mut result = header.to_owned();
    while let Some(next) = rest.chars().next() {
        let is_here = |name: &str| {
            !result.ends_with(char::is_alphanumeric)
                && rest.strip_prefix(name).is_some_and(|it| !it.starts_with(char::is_alphanumeric))
        };
        let longest = old.iter().enumerate().filter(|(_, name)| is_here(name)).max_by_key(|(_, name)| name.len());
        let (from, to) = match longest {
            Some((index, name)) => {
                // A name that has only moved within the list is not renamed.
                let replacement = new.get(index).filter(|it| !old.contains(it) && !new.contains(name));
                (*name, *replacement.unwrap_or(name))
            }
            None => (&rest[..next.len_utf8()], &rest[..next.len_utf8()]),
        };
        result.push_str(to);
        rest = &rest[from.len()..];
    }
    result
}
