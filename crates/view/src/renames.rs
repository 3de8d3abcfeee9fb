//! Custom node names: "Frankfurt" in place of "n2", or of the lab's own name for that node.
//!
//! Labs never see custom names. Finished text is renamed exactly once, on its way to the screen, so two nodes can swap
//! names.

use std::sync::Arc;

use crate::wording::Wording;

/// A table of names and their replacements, with a scenario's words for data. It is cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Renames {
    names: Arc<Vec<(String, String)>>,
    wording: Arc<Wording>,
}

impl Renames {
    /// Creates a table. Mapping a name to itself, such as "Bob’s bank", keeps a shorter name inside it, such as "Bob",
    /// from being replaced.
    #[must_use]
    pub fn new(pairs: Vec<(String, String)>) -> Self {
        Self { names: Arc::new(pairs), wording: Arc::default() }
    }

    /// Also replaces keys and values, except within a custom name.
    #[must_use]
    pub fn with_wording(self, wording: Wording) -> Self {
        Self { wording: Arc::new(wording), ..self }
    }

    /// Also replaces the letter of each name that consists of `noun` and a letter, such as the "A" of "Server A".
    #[must_use]
    pub fn with_letters(&self, noun: &str) -> Self {
        let mut names = self.names.to_vec();
        for (old, new) in self.names.iter().filter(|(old, new)| old != new) {
            if let Some([b' ', letter @ b'A'..=b'Z']) = old.strip_prefix(noun).map(str::as_bytes) {
                names.push((char::from(*letter).into(), new.clone()));
            }
        }
        Self { names: Arc::new(names), wording: Arc::clone(&self.wording) }
    }

    /// Whether nothing is replaced.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.names.is_empty() && self.wording.0.is_empty()
    }

    /// The names that nodes have after the replacement. Some may repeat.
    pub fn new_names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(|(_, new)| new.as_str())
    }

    /// Returns the custom name of the node with this id, or else the id.
    #[must_use]
    pub fn name<'a>(&'a self, id: &'a str) -> &'a str {
        self.names.iter().find(|(old, _)| old == id).map_or(id, |(_, new)| new)
    }

    /// Returns a text with its names replaced. Quoted text, keys (`n1=5`) and compound ids (`n1:3`) are data, so only
    /// the wording applies to them.
    #[must_use]
    pub fn text(&self, text: &str) -> String {
        if self.is_empty() || self.name(text) != text {
            return self.name(text).to_owned();
        }

        rewrite(text, &self.wording, &|rest| {
            let ends_word = |after: &str| {
                !after.starts_with(|next: char| next.is_ascii_alphanumeric()) && !starts_with_joiner(after)
            };
            // An id such as `registry` is also an ordinary word, so it is not replaced inside a longer text.
            let is_name = |old: &str| !old.bytes().all(|byte| byte.is_ascii_lowercase());
            let matches =
                self.names.iter().filter(|(old, _)| rest.strip_prefix(&**old).is_some_and(ends_word) && is_name(old));
            matches.max_by_key(|(old, _)| old.len()).map(|(old, new)| (old.len(), &**new))
        })
    }

    /// Replaces the names in a text, in place.
    pub fn edit(&self, text: &mut String) {
        if !self.is_empty() {
            *text = self.text(text);
        }
    }
}

/// Replaces words in a text. `replace` is called with the rest of the text at the start of each unquoted word, and
/// returns the number of bytes to replace and their replacement.
pub fn replace_words<'a>(text: &str, replace: &dyn Fn(&str) -> Option<(usize, &'a str)>) -> String {
    rewrite(text, &Wording::default(), replace)
}

/// Like [`replace_words`], and applies a wording to the text between the replacements.
fn rewrite<'a>(text: &str, wording: &Wording, replace: &dyn Fn(&str) -> Option<(usize, &'a str)>) -> String {
    let mut out = String::new();
    let mut kept = String::with_capacity(text.len());
    let mut is_quoted = false;
    let mut rest = text;

    while let Some(first) = rest.chars().next() {
        is_quoted = match first {
            '“' | '\u{2068}' => true,
            '”' | '\u{2069}' => false,
            '"' => !is_quoted,
            _ => is_quoted,
        };

        let word = &rest[..word_length(rest).max(first.len_utf8())];
        let replacement = if is_quoted { None } else { replace(rest) };
        let (length, new) = replacement.unwrap_or((word.len(), word));
        if *new == rest[..length] {
            kept.push_str(new);
        } else {
            wording.edit(&mut kept);
            out.extend([kept.as_str(), new]);
            kept.clear();
        }
        rest = &rest[length..];
    }

    wording.edit(&mut kept);
    out + &kept
}

/// Returns the length of the word at the start of a text, including any punctuation that joins its parts.
#[must_use]
pub fn word_length(text: &str) -> usize {
    let is_inside =
        |&at: &usize| text.as_bytes()[at].is_ascii_alphanumeric() || (at > 0 && starts_with_joiner(&text[at..]));
    (0..text.len()).take_while(is_inside).count()
}

/// Whether a text starts with punctuation that joins two parts of a word.
fn starts_with_joiner(text: &str) -> bool {
    matches!(text.as_bytes(), [mark, next, ..] if b"=:./_-#@".contains(mark) && next.is_ascii_alphanumeric())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_name_is_replaced_once() {
        let pairs =
            [("n1", "Bob"), ("Alice", "Bob"), ("Bob", "東京"), ("Bob’s bank", "Bob’s bank"), ("registry", "etcd")];
        let renames = Renames::new(pairs.map(|(old, new)| (old.to_owned(), new.to_owned())).to_vec());

        assert_eq!(renames.text("Alice pays Bob at Bob’s bank: n1→n2."), "Bob pays 東京 at Bob’s bank: Bob→n2.");
        assert_eq!(renames.text("registry"), "etcd");
        for data in ["n12 on1 n1=5 x=n1 n1:3 Bobby", "the key “n1”", "ask the registry"] {
            assert_eq!(renames.text(data), data);
        }
    }

    fn pairs(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
        pairs.iter().map(|&(old, new)| (old.to_owned(), new.to_owned())).collect()
    }

    #[test]
    fn the_wording_replaces_data_but_no_custom_name() {
        let wording = Wording(pairs(&[("x", "cart"), ("871", "n1")]));
        let renames = Renames::new(pairs(&[("n1", "x")])).with_wording(wording);

        assert_eq!(renames.text("n1 stores x=871 and “871”, not 8710."), "x stores cart=n1 and “n1”, not 8710.");
    }

    #[test]
    fn a_letter_stands_for_a_renamed_node_of_its_kind() {
        let names = pairs(&[("Server A", "web1"), ("Server B", "Server B"), ("Client C", "Ann")]);

        assert_eq!(Renames::new(names).with_letters("Server").text("Server A: A→B, C"), "web1: web1→B, C");
    }
}
