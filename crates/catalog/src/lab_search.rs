//! The home page's lab search: ranked, and tolerant of typos, hyphens and plurals.
//!
//! Queries and labs are split into words, and a query word matches the start of a word, so "lock" does not find "clock".
//! A match counts more in a lab's name than in its topics, and more there than in its prose.

use session::LabListing;

use crate::catalog;

/// The weight of a lab's id, title and aliases.
const NAME_WEIGHT: u32 = 100;
/// The weight of a lab's first topic. Each later topic weighs one less, down to [`PROSE_WEIGHT`].
const TOPIC_WEIGHT: u32 = 60;
/// The weight of a lab's family, summary, variant titles and tour titles.
const PROSE_WEIGHT: u32 = 20;

/// A query is cut off after this many words.
const QUERY_WORDS_MAX: usize = 12;

/// Words that a lab does not have to match, unless the query has no others.
const STOP_WORDS: [&str; 12] = ["a", "an", "and", "are", "do", "how", "in", "is", "of", "the", "vs", "what"];

/// The quality of a match, as a factor for the weight of the phrase that matched.
#[derive(Clone, Copy)]
enum Match {
    /// A query word is a misspelling of a word.
    Typo = 2,
    /// A query word is the start of a word.
    Prefix = 3,
    /// A query word is a word.
    Word = 6,
    /// The whole query is the whole phrase.
    Phrase = 12,
}

/// A name, topic or sentence by which a lab can be found.
struct Phrase {
    /// The words, and each pair of neighbors joined, so that "splitbrain" finds "split brain".
    words: Vec<String>,
    /// All words joined, so that "dead lock" finds "deadlock".
    joined: String,
    weight: u32,
}

/// Returns the labs that match a query, best first. Ties are in catalog order, and an empty query matches every lab.
///
/// A lab has to match every word. If none does but each word occurs in some lab, as in "raft vs paxos", one word is enough.
#[must_use]
pub fn matching_labs(query: &str) -> Vec<&'static LabListing> {
    let mut terms = words(query);
    terms.truncate(QUERY_WORDS_MAX);
    let joined = terms.concat();
    let is_keyword = |term: &String| !STOP_WORDS.contains(&term.as_str());
    if terms.iter().any(is_keyword) {
        terms.retain(is_keyword);
    }

    let labs: Vec<Vec<Phrase>> = catalog().iter().map(phrases).collect();
    let mut scores = vec![Score::default(); labs.len()];
    let mut all_terms_known = true;
    for term in &terms {
        // Only a word that occurs nowhere can be a typo. Otherwise "lock" would find "clock" after all.
        let is_known = labs.iter().any(|phrases| term_score(term, phrases, false) > 0);
        all_terms_known &= is_known;
        for (score, phrases) in scores.iter_mut().zip(&labs) {
            let points = term_score(term, phrases, !is_known);
            score.points += points;
            score.misses_a_term |= points == 0;
        }
    }
    for (score, phrases) in scores.iter_mut().zip(&labs) {
        // Phrases are in order of weight, so the first one is the best.
        if let Some(phrase) = phrases.iter().find(|phrase| is_same_word(&phrase.joined, &joined)) {
            score.points += phrase.weight * Match::Phrase as u32;
            score.misses_a_term = false;
        }
    }

    let accept_partial = all_terms_known && scores.iter().all(|score| score.misses_a_term);
    let mut ranked: Vec<_> = scores.iter().zip(catalog().iter()).collect();
    ranked.retain(|(score, _)| !score.misses_a_term || (accept_partial && score.points > 0));
    ranked.sort_by_key(|(score, _)| std::cmp::Reverse(score.points));
    ranked.into_iter().map(|(_, lab)| lab).collect()
}

/// A lab's relevance to a query.
#[derive(Clone, Copy, Default)]
struct Score {
    points: u32,
    misses_a_term: bool,
}

/// Returns the score of a query word's best match in a lab, or 0 if it has none.
fn term_score(term: &str, phrases: &[Phrase], allow_typos: bool) -> u32 {
    let mut best = 0;
    for phrase in phrases {
        for word in &phrase.words {
            let quality = if is_same_word(word, term) {
                Match::Word
            } else if word.starts_with(term) {
                Match::Prefix
            } else if allow_typos && is_typo(term, word) {
                Match::Typo
            } else {
                continue;
            };
            best = best.max(phrase.weight * quality as u32);
        }
    }
    best
}

/// Compares two words, ignoring a plural "s".
fn is_same_word(a: &str, b: &str) -> bool {
    let is_plural_of = |plural: &str, singular: &str| singular.len() > 2 && plural.strip_suffix('s') == Some(singular);
    a == b || is_plural_of(a, b) || is_plural_of(b, a)
}

/// Returns whether `term` is a misspelling of `word`, or of its start while the user is still typing. Longer terms may
/// have more typos, and swapping two neighboring letters counts as one.
fn is_typo(term: &str, word: &str) -> bool {
    let edits_max = match term.len() {
        0..4 => return false,
        4..8 => 1,
        _ => 2,
    };
    let is_near =
        |text: &str| term.len().abs_diff(text.len()) <= edits_max && strsim::osa_distance(term, text) <= edits_max;
    is_near(word) || (term.len() > 5 && word.get(..term.len()).is_some_and(is_near))
}

/// Returns a lab's phrases, in descending order of weight. They all come from its listing, so results do not depend on
/// which labs' code has been loaded.
fn phrases(lab: &LabListing) -> Vec<Phrase> {
    let card = &lab.card;
    let mut phrases = Vec::new();
    let mut add = |texts: &[&str], weight: u32| {
        for text in texts {
            let mut words = words(text);
            let joined = words.concat();
            for second in 1..words.len() {
                words.push(words[second - 1..=second].concat());
            }
            phrases.push(Phrase { words, joined, weight });
        }
    };
    add(&[card.id, card.title], NAME_WEIGHT);
    add(card.aliases, NAME_WEIGHT);
    for (topic, index) in card.topics.iter().zip(0..) {
        add(&[topic], TOPIC_WEIGHT.saturating_sub(index).max(PROSE_WEIGHT));
    }
    add(&[card.family, lab.family.question, card.summary], PROSE_WEIGHT);
    add(card.mistakes, PROSE_WEIGHT);
    for tour in catalog().tours_of(card.id) {
        add(&[tour.title], PROSE_WEIGHT);
    }
    phrases
}

/// Splits text into lowercase words at spaces and punctuation, including typographic dashes and quotes.
fn words(text: &str) -> Vec<String> {
    let is_separator =
        |c: char| (c.is_ascii() && !c.is_ascii_alphanumeric()) || matches!(c, '\u{a0}' | '\u{2000}'..='\u{206f}');
    text.split(is_separator).filter(|word| !word.is_empty()).map(str::to_ascii_lowercase).collect()
}
