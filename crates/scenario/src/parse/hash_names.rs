//! Tells the `#` in a name, as in `crash Node #2`, from the `#` that begins a comment.
//!
//! It works on the text alone, because a scenario's lines decide which lab plays them.

use super::lines::Line;
use crate::words::is_listed;

/// The first words of the lines that introduce names, apart from plurals such as `clients` and `brokers`.
const DECLARING_WORDS: &str = "add|site|zone|rack|learner";
/// The only role of two words that has a list.
const TWO_WORD_PLURAL: &str = "read models";
/// The most words of a role, as in `name node: A`.
const ROLE_WORDS_MAX: usize = 2;

/// A `#` with the words around it. In `Node #2`, the stem is `Node` and the tag is `2`.
#[derive(Clone, Copy)]
pub struct HashSign<'a> {
    /// It is empty at the start of a list's item.
    pub stem: &'a str,
    /// It is empty if a space follows the `#`.
    pub tag: &'a str,
    /// The text after the tag.
    pub rest: &'a str,
}

impl<'a> HashSign<'a> {
    /// The `#` at a byte offset of a text.
    pub fn at(text: &'a str, offset: usize) -> Self {
        let stem = text[..offset].trim_end().rsplit(is_word_end).next().unwrap_or_default();
        let after = &text[offset + 1..];
        let tag = after.split(is_word_end).next().unwrap_or_default().trim_end_matches(['.', ';']);
        Self { stem, tag, rest: &after[tag.len()..] }
    }

    pub fn is_number(&self) -> bool {
        self.tag.starts_with(|it: char| it.is_ascii_digit())
    }

    /// Whether this `#` and its tag end a name in `list`. A tag that is not a number needs a sibling with the same stem:
    /// `Node #a, Node #b` are two names, but in `Node #a` alone, `#a` is a comment.
    fn ends_item(&self, list: &str) -> bool {
        let is_last_word = self.rest.trim_start().chars().next().is_none_or(|next| ",，、:：.;#".contains(next));
        let follows_value = self.stem.starts_with(|it: char| it.is_ascii_digit()) || self.stem.contains('=');
        let has_siblings = !self.tag.is_empty() && list.matches(&format!("{} #", self.stem)).count() > 1;
        is_last_word && !follows_value && (self.is_number() || has_siblings)
    }
}

fn is_word_end(character: char) -> bool {
    character.is_whitespace() || ",，、:：|>→⟶➔↔\"“”„".contains(character)
}

/// Whether a line uses `word` like a name: capitalized, and anywhere after its first word.
fn mentions_name(line: &Line, word: &str) -> bool {
    let after_keyword = line.statement.split(is_word_end).skip(1);
    after_keyword.chain(line.caption.split(is_word_end)).any(|it| it == word && it.starts_with(char::is_uppercase))
}

/// Whether a statement that begins with `keyword` introduces names: `clients A, B`, `add C`.
fn declares_names(statement: &str, keyword: &str, earlier: &[Line]) -> bool {
    // A node's name may end in "s" too: `Paris writes x=1`.
    let is_plural = keyword.ends_with(['s', 'S']) && !earlier.iter().any(|line| mentions_name(line, keyword));
    let is_two_word_plural = statement.get(..TWO_WORD_PLURAL.len()).is_some_and(|it| is_listed(TWO_WORD_PLURAL, it));
    is_plural || is_two_word_plural || is_listed(DECLARING_WORDS, keyword)
}

/// The stem and the tag of each declared name that has a `#`.
#[derive(Default)]
pub struct HashNames(Vec<(String, String)>);

impl HashNames {
    /// Finds the names in lines that were split as if each `#` before a word were part of a name.
    pub fn declared_in(lines: &[Line]) -> Self {
        let mut names = Self::default();
        let Some(header) = lines.first() else { return names };
        if let Some((_, list)) = header.statement.split_once(':') {
            names.add_until_comment(list);
        }
        names.add_all(&header.caption);

        for (index, line) in lines.iter().enumerate().skip(1) {
            let (keyword, list) = line.statement.split_once(' ').unwrap_or((&line.statement, ""));
            let is_declaration = declares_names(&line.statement, keyword, &lines[..index]);
            // In `name node: A`, the names follow the colon, so they were split off as the caption.
            let may_be_role = line.statement.split(' ').count() <= ROLE_WORDS_MAX && !list.contains(char::is_uppercase);
            if is_declaration {
                names.add_until_comment(list);
            }
            if is_declaration || may_be_role {
                names.add_until_comment(&line.caption);
            }
        }
        names
    }

    /// Adds every `#` of a text that is known to be a list of names.
    fn add_all(&mut self, list: &str) {
        for (offset, _) in list.match_indices('#') {
            self.add(HashSign::at(list, offset));
        }
    }

    /// Adds the names of a list that may end in a comment.
    fn add_until_comment(&mut self, list: &str) {
        for (offset, _) in list.match_indices('#') {
            let hash = HashSign::at(list, offset);
            if !hash.ends_item(list) {
                break;
            }
            self.add(hash);
        }
    }

    fn add(&mut self, hash: HashSign<'_>) {
        if !hash.tag.is_empty() {
            self.0.push((hash.stem.to_lowercase(), hash.tag.to_lowercase()));
        }
    }

    /// Whether a `#` belongs to a name. After a declared stem any number does, so that `Node #7` is reported as unknown.
    pub fn includes(&self, hash: HashSign<'_>) -> bool {
        let (stem, tag) = (hash.stem.to_lowercase(), hash.tag.to_lowercase());
        self.0.iter().any(|(known_stem, known_tag)| {
            if known_stem.is_empty() {
                *known_tag == tag
            } else {
                *known_stem == stem && (*known_tag == tag || hash.is_number())
            }
        })
    }
}
