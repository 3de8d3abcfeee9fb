//! Finds the nodes that prose mentions, in texts that cannot ask for a name: hints, purposes and tours.

use view::wording::is_quoted_after;

/// Replaces each mention of a name once, the longest first. Quoted text, keys (`n1=5`) and compound ids (`n1:3`) stay.
///
/// A pair of equal names, such as "Bob’s bank", keeps a shorter name inside it, such as "Bob", from being replaced.
#[must_use]
pub fn replace_names(text: &str, pairs: &[(&str, &str)]) -> String {
    if let Some((_, new)) = pairs.iter().find(|(old, _)| *old == text) {
        return (*new).to_owned();
    }

    // Most texts mention few of the names, or none.
    let pairs: Vec<(&str, &str)> = pairs.iter().copied().filter(|(old, _)| text.contains(old)).collect();
    let mut out = String::with_capacity(text.len());
    let mut is_quoted = false;
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        is_quoted = is_quoted_after(first, is_quoted);
        let mentions = pairs.iter().filter(|(old, _)| !is_quoted && starts_with_name(rest, old));
        let word = &rest[..word_length(rest).max(first.len_utf8())];
        let (old, new) = mentions.max_by_key(|(old, _)| old.len()).copied().unwrap_or((word, word));
        out.push_str(new);
        rest = &rest[old.len()..];
    }
    out
}

fn starts_with_name(text: &str, name: &str) -> bool {
    let Some(after) = text.strip_prefix(name) else { return false };
    let ends_word = !after.starts_with(|next: char| next.is_ascii_alphanumeric())
        && (!starts_with_joiner(after) || is_count_in_braces(after));
    // An id such as `registry` is also an ordinary word, so it is not replaced inside a longer text.
    ends_word && !name.bytes().all(|byte| byte.is_ascii_lowercase())
}

/// Whether a text continues an entry of a vector such as `{Alice:1, Bob:2}` after its name.
fn is_count_in_braces(text: &str) -> bool {
    text.starts_with(':') && text.bytes().find(|byte| matches!(byte, b'{' | b'}')) == Some(b'}')
}

/// Returns the length of the word at the start of a text, including any punctuation that joins its parts.
fn word_length(text: &str) -> usize {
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
        let replace = |text| replace_names(text, &pairs);

        assert_eq!(replace("Alice pays Bob at Bob’s bank: n1→n2."), "Bob pays 東京 at Bob’s bank: Bob→n2.");
        assert_eq!(replace("n1:3 has {n1:1, Bob:2}"), "n1:3 has {Bob:1, 東京:2}");
        assert_eq!(replace("registry"), "etcd");
        for data in ["n12 on1 n1=5 x=n1 n1:3 Bobby", "the key “n1”", "ask the registry"] {
            assert_eq!(replace(data), data);
        }
    }
}
