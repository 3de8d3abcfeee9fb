//! Small helpers for words. Keywords ignore case.

use lab::commands::parse_duration;
use lab::input::unicode::nfc;

/// The text after a keyword, which may have several words.
pub fn after<'a>(text: &'a str, keyword: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(keyword.len())?;
    (start.eq_ignore_ascii_case(keyword) && (rest.is_empty() || rest.starts_with(' '))).then(|| rest.trim_start())
}

pub fn after_any<'a>(text: &'a str, keywords: &[&str]) -> Option<&'a str> {
    keywords.iter().find_map(|keyword| after(text, keyword))
}

/// Skips one optional word.
pub fn skip<'a>(text: &'a str, words: &[&str]) -> &'a str {
    after_any(text, words).unwrap_or(text)
}

/// `time out` becomes `times out`.
pub fn third_person(verb: &str) -> String {
    let (first, particles) = verb.split_at(verb.find(' ').unwrap_or(verb.len()));
    match first.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies{particles}"),
        _ if first.ends_with(['s', 'h', 'o']) => format!("{first}es{particles}"),
        _ => format!("{first}s{particles}"),
    }
}

/// The text after a verb such as `time-out`, which may also be written `time out` or `times out`.
pub fn after_verb<'a>(text: &'a str, verb: &str) -> Option<&'a str> {
    let spaced = verb.replace('-', " ");
    after_any(text, &[verb, &spaced, &verb.replace('-', ""), &third_person(&spaced)])
}

/// The text after the longest verb of a list.
pub fn after_verbs<'a>(text: &'a str, verbs: &str) -> Option<&'a str> {
    verbs.split('|').filter_map(|verb| after_verb(text, verb)).min_by_key(|rest| rest.len())
}

/// Every way to split a text at a separator, from left to right.
pub fn splits<'a>(text: &'a str, separator: &str) -> Vec<(&'a str, &'a str)> {
    let lowercase = text.to_ascii_lowercase();
    lowercase.match_indices(separator).map(|(at, _)| (text[..at].trim(), text[at + separator.len()..].trim())).collect()
}

/// Splits a text at the first separator outside quotes.
pub fn split_unquoted<'a>(text: &'a str, separator: &str) -> Option<(&'a str, &'a str)> {
    splits(text, separator).into_iter().find(|(before, _)| before.matches('"').count().is_multiple_of(2))
}

/// The items of a list with commas. A comma in quotes belongs to its item.
pub fn items(text: &str) -> Vec<&str> {
    let text = text.trim().trim_start_matches(['[', '{']).trim_end_matches([']', '}']);
    let has_pairs = text.matches('"').count().is_multiple_of(2);
    let mut is_quoted = false;
    let is_separator = |character| {
        is_quoted ^= has_pairs && character == '"';
        !is_quoted && character == ','
    };
    text.split(is_separator).map(|item| unquoted(skip(item.trim(), &["and"]))).filter(|item| !item.is_empty()).collect()
}

pub fn unquoted(text: &str) -> &str {
    ['"', '\'', '`'].iter().find_map(|&quote| text.strip_prefix(quote)?.strip_suffix(quote)).unwrap_or(text)
}

/// An id as people write it: `Two Phase Commit` is `two-phase-commit`.
pub fn kebab(text: &str) -> String {
    unquoted(text.trim()).to_lowercase().replace([' ', '_'], "-")
}

/// Parses `200ms`, `1.5 s` or `2 seconds`, in µs.
pub fn duration(text: &str) -> Option<u64> {
    let text = text.to_lowercase();
    let (number, unit) = text.split_at(text.find(char::is_alphabetic)?);
    let unit = match unit.trim_end_matches('s') {
        "millisecond" => "ms",
        "sec" | "second" => "s",
        "min" | "minute" => "min",
        "hour" => "h",
        _ => unit,
    };
    parse_duration(&format!("{}{unit}", number.trim_end()))
}

/// Parses `3`, `three` or `twice`.
pub fn count(word: &str) -> Option<usize> {
    const NUMBERS: [&str; 11] =
        ["zero", "one|once", "two|twice", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    word.parse().ok().or_else(|| NUMBERS.iter().position(|list| is_listed(list, word)))
}

/// Whether a list such as `read|get` has this word. A hyphen and a space count as the same.
pub fn is_listed(list: &str, word: &str) -> bool {
    let fold = |byte: u8| if byte == b'-' { b' ' } else { byte.to_ascii_lowercase() };
    !word.is_empty() && list.split('|').any(|it| it.bytes().map(fold).eq(word.bytes().map(fold)))
}

/// The canonical word of a list.
pub fn first(list: &str) -> &str {
    list.split('|').next().unwrap_or(list)
}

/// The words without duplicates, in their order.
pub fn distinct<'a>(words: impl IntoIterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = std::collections::BTreeSet::new();
    words.into_iter().filter(|word| seen.insert(*word)).collect()
}

/// Joins names: "Oslo, Paris and Tokyo".
pub fn listed(names: &[&str]) -> String {
    match names {
        [most @ .., last] if !most.is_empty() => format!("{} and {last}", most.join(", ")),
        _ => names.concat(),
    }
}

/// A text of at most `chars_max` characters, with an ellipsis if it was longer.
pub fn shortened(text: &str, chars_max: usize) -> String {
    if text.chars().count() <= chars_max {
        text.to_owned()
    } else {
        text.chars().take(chars_max - 1).chain(['…']).collect()
    }
}

pub const fn is_invisible(character: char) -> bool {
    matches!(character, '\u{feff}' | '\u{200b}' | '\u{1a}')
}

/// Replaces typographic punctuation, composes accents, and collapses spaces. Names, keys and values are compared in this form.
pub fn plain(text: &str) -> String {
    if text.is_ascii() && !text.contains('\u{1a}') {
        return text.split_whitespace().collect::<Vec<_>>().join(" ");
    }
    let text = text
        .replace(['“', '”', '„'], "\"")
        .replace(['‘', '’'], "'")
        .replace(['‐', '‑', '–', '—', '−'], "-")
        .replace(['，', '、'], ",")
        .replace(['→', '⟶', '➔'], "->")
        .replace('↔', "<->")
        .replace(is_invisible, "");
    nfc(&text).split_whitespace().collect::<Vec<_>>().join(" ")
}
