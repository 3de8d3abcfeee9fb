//! Tours as URL fragments: `#tour1.` followed by the raw-deflated text in unpadded base64url. A program that cannot
//! deflate, such as the script of a fence, writes `#scenario=` and the percent-encoded text.

use crate::{BYTES_MAX, TourError};
use lab::input::error::{InputError, Quoted};
use session::link::{deflate, fragment, inflate};

const PREFIX: &str = "tour1.";
const PLAIN_PREFIX: &str = "scenario=";

/// Returns whether a fragment, with or without its `#`, has the prefix of any tour link version.
#[must_use]
pub fn looks_like_tour(fragment: &str) -> bool {
    let fragment = fragment.strip_prefix('#').unwrap_or(fragment);
    let version = fragment.strip_prefix("tour").and_then(|rest| rest.split_once('.'));
    fragment.starts_with(PLAIN_PREFIX)
        || version.is_some_and(|(version, _)| !version.is_empty() && version.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Encodes a tour's text as a `#tour1.…` fragment, with its notes and comments. For readers, use `scenario::link`.
pub fn encode_verbatim(text: &str) -> Result<String, TourError> {
    check_size(text)?;
    Ok(format!("#{PREFIX}{}", deflate(text.as_bytes())))
}

/// Decodes a tour's text from a fragment or a full URL.
pub fn decode(text: &str) -> Result<String, InputError> {
    if let Some(encoded) = text.split_once('#').map_or(text, |(_, fragment)| fragment).strip_prefix(PLAIN_PREFIX) {
        return utf8(percent_encoding::percent_decode_str(encoded).collect());
    }
    let fragment = fragment(text).unwrap_or(text);
    let Some(payload) = fragment.strip_prefix(PREFIX) else {
        let version: String = fragment.split('.').next().unwrap_or_default().chars().take(16).collect();
        return Err(InputError::expected("tour", format!("the prefix {}", Quoted(PREFIX)), Quoted(&version)));
    };
    utf8(inflate(payload, BYTES_MAX).map_err(|problem| InputError::new("tour", problem))?)
}

fn utf8(bytes: Vec<u8>) -> Result<String, InputError> {
    String::from_utf8(bytes).map_err(|_| InputError::new("tour", "is not text in UTF-8"))
}

/// Rejects a text larger than [`BYTES_MAX`].
pub fn check_size(text: &str) -> Result<(), TourError> {
    if text.len() > BYTES_MAX {
        let kib = text.len().div_ceil(1024);
        return Err(TourError::whole(format!("has {kib} KiB; the limit is {} KiB", BYTES_MAX / 1024)));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_a_percent_encoded_scenario() {
        assert!(looks_like_tour("#scenario=raft"));
        assert_eq!(decode("https://example.org/#scenario=raft%0Asay:%20%C3%A4+%231").unwrap(), "raft\nsay: ä+#1");
        assert!(decode("#scenario=%FF").is_err());
    }

    #[test]
    fn round_trips_and_reports_damaged_links() {
        let fragment = encode_verbatim("title = \"ä\"").unwrap();
        assert!(looks_like_tour(&fragment) && looks_like_tour(&fragment[1..]));
        assert!(looks_like_tour("#tour2.x") && !looks_like_tour("#v1.x") && !looks_like_tour("#tour.x"));
        assert_eq!(decode(&fragment).unwrap(), "title = \"ä\"");
        assert_eq!(decode(&format!("https://example.org/{fragment}")).unwrap(), "title = \"ä\"");
        let (head, tail) = fragment[1..].split_at(12);
        assert_eq!(decode(&format!("<https://example.org/%23{head}\n> {tail}>.")).unwrap(), "title = \"ä\"");
        let problem = |text: &str| decode(text).unwrap_err().to_string();
        assert!(problem("#tour2.abc").starts_with("tour: expected the prefix \"tour1.\", found \"tour2\""));
        assert!(problem("#tour1.%%%").contains("is damaged"));
        assert!(problem(&fragment[..fragment.len() - 4]).contains("is damaged"));
        let bomb = deflate(&vec![b'#'; BYTES_MAX + 1]);
        assert!(problem(&format!("#tour1.{bomb}")).contains("more than 256 KiB"));
        assert!(problem(&format!("#tour1.{}", deflate(&[0xff]))).contains("UTF-8"));
        assert!(encode_verbatim(&"#".repeat(BYTES_MAX + 1)).is_err());
    }
}
