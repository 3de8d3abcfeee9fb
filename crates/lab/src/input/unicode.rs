//! Compares names after Unicode normalization: "ü" is the same letter as "u" with a combining accent.
//!
//! The page supplies the browser's normalizer, because a library would add its tables to every download.

use std::borrow::Cow;

#[cfg(target_family = "wasm")]
static NORMALIZER: std::sync::OnceLock<fn(&str) -> String> = std::sync::OnceLock::new();

/// Sets the function that converts a text to NFC. The page calls this once, before it reads any input.
#[cfg(target_family = "wasm")]
pub fn install_normalizer(normalizer: fn(&str) -> String) {
    _ = NORMALIZER.set(normalizer);
}

#[cfg(target_family = "wasm")]
fn compose(text: &str) -> String {
    NORMALIZER.get().expect("the page has installed a normalizer")(text)
}

#[cfg(not(target_family = "wasm"))]
fn compose(text: &str) -> String {
    unicode_normalization::UnicodeNormalization::nfc(text).collect()
}

/// Returns a text in Normalization Form C.
#[must_use]
pub fn nfc(text: &str) -> Cow<'_, str> {
    if text.is_ascii() { text.into() } else { compose(text).into() }
}

/// Finds the item with a name. One that is encoded like `name` wins, because stored data may use both forms as different names.
pub fn find_by_name<'a, T>(items: &'a [T], name: &str, name_of: impl Fn(&T) -> &str) -> Option<&'a T> {
    position_by_name(items, name, name_of).map(|index| &items[index])
}

/// Like [`find_by_name`], but returns the item's index.
pub fn position_by_name<T>(items: &[T], name: &str, name_of: impl Fn(&T) -> &str) -> Option<usize> {
    items.iter().position(|item| name_of(item) == name).or_else(|| {
        let name = nfc(name);
        items.iter().position(|item| nfc(name_of(item)) == name)
    })
}
