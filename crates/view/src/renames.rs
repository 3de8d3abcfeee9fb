//! Custom node names: "Frankfurt" in place of "n2", or of the lab's own name for that node.
//!
//! Labs never see custom names. Finished text is renamed exactly once, on its way to the screen, so two nodes can swap
//! names.

use std::sync::Arc;

/// A table of words and their replacements, which is cheap to clone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Renames(Arc<Vec<(String, String)>>);

impl Renames {
    /// Creates a table. Mapping a name to itself, such as "Bob’s bank", keeps a shorter name inside it, such as "Bob",
    /// from being replaced.
    #[must_use]
    pub fn new(pairs: Vec<(String, String)>) -> Self {
        Self(Arc::new(pairs))
    }

    /// Whether nothing is renamed.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the custom name of the node with this id, or else the id.
    #[must_use]
    pub fn name<'a>(&'a self, id: &'a str) -> &'a str {
        self.0.iter().find(|(old, _)| old == id).map_or(id, |(_, new)| new)
    }

    /// Returns a text with its names replaced. Quoted text, keys (`n1=5`) and compound ids (`n1:3`) are data, and are
    /// left unchanged.
    #[must_use]
    pub fn text(&self, text: &str) -> String {
        if self.is_empty() || self.name(text) != text {
            return self.name(text).to_owned();
        }

        replace_words(text, &|rest| {
            let ends_word = |after: &str| {
                !after.starts_with(|next: char| next.is_ascii_alphanumeric()) && !starts_with_joiner(after)
            };
            // An id such as `registry` is also an ordinary word, so it is not replaced inside a longer text.
            let is_name = |old: &str| !old.bytes().all(|byte| byte.is_ascii_lowercase());
            let matches =
                self.0.iter().filter(|(old, _)| rest.strip_prefix(&**old).is_some_and(ends_word) && is_name(old));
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
    let mut out = String::with_capacity(text.len());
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
        out.push_str(new);
        rest = &rest[length..];
    }
    out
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
}
