//! User-supplied text: decoding a file's bytes, and quoting text so that it cannot affect the line
//! around it.
//!
//! `assets/addons/kit/text.js` decodes by the same rules for add-ons.

use std::borrow::Cow;
use std::fmt::Write as _;

use crate::input::error::{InputError, is_control};

const BOM: char = '\u{feff}';

/// Windows-1252 from 0x80 to 0x9F. Above that it is Latin-1.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";

/// The decoded text of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decoded {
    /// The text, after [`normalize`].
    pub text: String,
    /// The first line with bytes that are not UTF-8.
    pub legacy_line: Option<usize>,
}

impl Decoded {
    /// Returns a warning if the encoding had to be guessed.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        self.legacy_line.map(|line| format!("line {line}: is not UTF-8; such bytes are read as Windows-1252"))
    }
}

/// Decodes UTF-8 or UTF-16, with or without a byte order mark. Bytes that are not UTF-8 are read as Windows-1252, which
/// keeps different values different where a replacement character would not.
///
/// # Errors
///
/// For binary data, UTF-32 and damaged UTF-16.
pub fn decode(bytes: &[u8]) -> Result<Decoded, InputError> {
    let decoded = match bytes {
        [0xff, 0xfe, ..] | [1..=0x7f, 0, _, 0, ..] => utf16(bytes, 0),
        [0xfe, 0xff, ..] | [0, 1..=0x7f, 0, _, ..] => utf16(bytes, 1),
        _ => utf8(bytes),
    };
    let problem = "is not text in UTF-8 or UTF-16; unpack it, or save it as UTF-8";
    let Decoded { text, legacy_line } = decoded.ok_or_else(|| InputError::new("", problem))?;

    let text = match normalize(&text) {
        Cow::Borrowed(_) => text,
        Cow::Owned(changed) => changed,
    };
    Ok(Decoded { text, legacy_line })
}

/// `low` is the index of the low byte within a code unit.
fn utf16(bytes: &[u8], low: usize) -> Option<Decoded> {
    let (pairs, []) = bytes.as_chunks::<2>() else { return None };
    let mut text = String::new();
    for character in char::decode_utf16(pairs.iter().map(|pair| u16::from_le_bytes([pair[low], pair[1 - low]]))) {
        text.push(character.ok().filter(|&character| character != '\0')?);
    }
    Some(Decoded { text, legacy_line: None })
}

fn utf8(bytes: &[u8]) -> Option<Decoded> {
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    if let Ok(text) = str::from_utf8(bytes) {
        return Some(Decoded { text: text.to_owned(), legacy_line: None });
    }
    if bytes.contains(&0) {
        return None;
    }

    let mut text = String::new();
    let mut legacy_line = None;
    for run in bytes.chunk_by(|a, b| a.is_ascii() == b.is_ascii()) {
        if let Ok(valid) = str::from_utf8(run) {
            text.push_str(valid);
            continue;
        }
        legacy_line.get_or_insert_with(|| 1 + line_breaks(&normalize(&text)));
        for &byte in run {
            text.push(WINDOWS_1252.chars().nth(usize::from(byte - 0x80)).unwrap_or(char::from(byte)));
        }
    }
    Some(Decoded { text, legacy_line })
}

/// Counts the line feeds in a text.
#[must_use]
pub fn line_breaks(text: &str) -> usize {
    text.bytes().filter(|&byte| byte == b'\n').count()
}

/// Turns every line end into a line feed, and drops byte order marks at the start of lines, where joining files leaves them.
#[must_use]
pub fn normalize(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') && !text.contains(BOM) {
        return text.into();
    }

    let mut out = String::with_capacity(text.len());
    let mut returns = 0;
    for character in text.chars() {
        match character {
            '\r' => {
                returns += 1;
                out.push('\n');
                continue;
            }
            // Writing CRLF in text mode on Windows gives CR CR LF, which is one line end too.
            '\n' if returns > 0 => out.truncate(out.len() + 1 - returns),
            BOM if out.is_empty() || out.ends_with('\n') => {}
            _ => out.push(character),
        }
        returns = 0;
    }
    out.into()
}

/// Escapes the characters that move the cursor or reorder the text after them: controls and bidirectional overrides.
#[must_use]
pub fn escape_controls(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for character in text.chars() {
        if character == '\t' {
            out.push(' ');
        } else if is_control(character) {
            let _ = write!(out, "\\u{:04x}", u32::from(character));
        } else {
            out.push(character);
        }
    }
    out
}

/// Prepares user text for use in a sentence or label. Right-to-left text is isolated, so that it
/// keeps its direction and its neighbors keep their order.
#[must_use]
pub fn isolate(text: &str) -> String {
    let right_to_left = |character| {
        matches!(character, '\u{590}'..='\u{8ff}' | '\u{200f}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
            || matches!(character, '\u{10800}'..='\u{10fff}' | '\u{1e800}'..='\u{1efff}')
    };
    let escaped = escape_controls(text);
    if text.chars().any(right_to_left) { format!("\u{2068}{escaped}\u{2069}") } else { escaped }
}

/// Whether a name has a line break, or a control character that could disturb the text around it.
#[must_use]
pub fn has_controls(name: &str) -> bool {
    name.chars().any(is_control)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_encoding_and_line_end_gives_the_same_text() {
        let plain = "{é€}\n\n🙂\n";
        for line_end in ["\n", "\r\n", "\r", "\r\r\n"] {
            for mark in ["", "\u{feff}"] {
                let saved = format!("{mark}{}", plain.replace('\n', line_end));
                let utf16 = |order: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(order).collect::<Vec<u8>>();
                for bytes in [saved.clone().into_bytes(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
                    assert_eq!(decode(&bytes), Ok(Decoded { text: plain.into(), legacy_line: None }), "{bytes:?}");
                }
            }
        }
        assert_eq!(normalize("\u{feff}a\r\n\u{feff}b\u{feff}"), "a\nb\u{feff}");
    }

    #[test]
    fn stray_bytes_are_windows_1252_and_their_line_is_named() {
        let decoded = decode(b"\xc3\xa9\r\ncaf\xe9 \x80 \x9f \xc3\xa9").unwrap();
        assert_eq!(decoded, Decoded { text: "é\ncafé € Ÿ é".into(), legacy_line: Some(2) });
    }

    #[test]
    fn binary_data_is_refused() {
        let (gzip, utf32, lone_surrogate) = (b"\x1f\x8b\x08\0\0\0", b"\xff\xfe\0\0a\0\0\0", b"\xff\xfe\0\xd8a\0");
        for bytes in [&gzip[..], utf32, lone_surrogate, b"\xff\xfea"] {
            assert!(decode(bytes).unwrap_err().problem.starts_with("is not text"), "{bytes:?}");
        }
    }

    #[test]
    fn quoted_text_cannot_reorder_its_sentence() {
        assert_eq!(isolate("a\u{202e}b\u{1b}[2J"), "a\\u202eb\\u001b[2J");
        assert_eq!(isolate("שלום!"), "\u{2068}שלום!\u{2069}");
        assert_eq!(isolate("café"), "café");
    }
}
