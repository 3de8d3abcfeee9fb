//! Compares phrases by their stems, so that "the lease to expire" and "lease expired" are the same.

use lab::info::scenario::ScenarioInfo;

use crate::resolve::scope::NOUNS;
use crate::words::is_listed;

/// Words that do not change a claim.
const GLUE: &str = "a|an|the|to|be|is|are|was|were|been|still|now|again|its|it|only|exactly|eventually|already|some";

fn stem(word: &str) -> String {
    let word = word.to_lowercase().replace("ies", "y").replace("ied", "y");
    let word = word.strip_suffix('s').filter(|rest| rest.len() > 2).unwrap_or(&word);
    let shorter = ["ion", "ing", "ed", "e"].iter().find_map(|end| word.strip_suffix(end).filter(|rest| rest.len() > 2));
    let mut letters: Vec<_> = shorter.unwrap_or(word).chars().collect();
    letters.dedup_by(|a, b| a == b && a.is_alphabetic());
    letters.into_iter().collect()
}

/// The stems of the words that matter.
pub fn stems(text: &str) -> Vec<String> {
    let words = text.split(|it: char| !it.is_alphanumeric());
    words.filter(|word| !word.is_empty() && !is_listed(GLUE, word)).map(stem).collect()
}

/// Whether a text is a form of a phrase in a list.
pub fn means(list: &str, text: &str) -> bool {
    let given = stems(text);
    !given.is_empty() && list.split('|').any(|it| stems(it) == given)
}

pub fn is_noun(info: &ScenarioInfo, word: &str) -> bool {
    means(NOUNS, word) || means(info.nouns, word)
}

pub fn without_nouns(info: &ScenarioInfo, text: &str) -> String {
    text.split(' ').filter(|word| !is_noun(info, word)).collect::<Vec<_>>().join(" ")
}

/// The entry for a text in a table of words.
pub fn look_up<'a, T>(
    info: &ScenarioInfo,
    table: impl Iterator<Item = &'a (&'static str, T)> + Clone,
    text: &str,
) -> Option<&'a (&'static str, T)> {
    let find = |text: &str| table.clone().find(|(words, _)| means(words, text));
    find(text).or_else(|| find(&without_nouns(info, text)))
}
