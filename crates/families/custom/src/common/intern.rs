//! Static strings for the names that a script or a system chooses, because message kinds, row labels and properties have `&'static str`.

use std::cell::RefCell;
use std::collections::BTreeSet;

/// The most names that a thread keeps. They are never freed.
const WORDS_MAX: usize = 2_000;
const WORD_BYTES_MAX: usize = 24;

thread_local! {
    static WORDS: RefCell<BTreeSet<&'static str>> = const { RefCell::new(BTreeSet::new()) };
    static TEXTS: RefCell<BTreeSet<&'static str>> = const { RefCell::new(BTreeSet::new()) };
}

/// Returns a short identifier as it is, and "other" for any other text. Use it only for display.
pub(crate) fn word(text: &str) -> &'static str {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_- ".contains(&byte));
    WORDS.with_borrow_mut(|words| match words.get(text) {
        Some(known) => known,
        None if is_plain && (1..=WORD_BYTES_MAX).contains(&text.len()) && words.len() < WORDS_MAX => {
            let word: &'static str = text.to_owned().leak();
            words.insert(word);
            word
        }
        None => "other",
    })
}

/// Returns a static copy of a text. Unlike [`word`] it never gives up, so use it only for a few short texts per run.
pub(crate) fn text(text: &str) -> &'static str {
    TEXTS.with_borrow_mut(|texts| match texts.get(text) {
        Some(known) => known,
        None => {
            let copy: &'static str = text.to_owned().leak();
            texts.insert(copy);
            copy
        }
    })
}
