//! Short forms of users' text and JSON, for the stage.

pub(crate) mod intern;

use serde_json::{Map, Value};
use view::MessageShape;
use view::scene::MessageLabel;

const LABEL_CHARS: usize = 18;
/// Longer messages are not parsed for their label.
const LABELED_BYTES_MAX: usize = 2_000;

/// Returns a value in at most `chars` characters. A long list or object is given by its size.
pub(crate) fn brief(value: &Value, chars: usize) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    };
    let count = value.as_array().map(Vec::len).or_else(|| value.as_object().map(Map::len));
    match count.filter(|_| text.len() > chars) {
        Some(1) => clip("1 item", chars),
        Some(count) => clip(&format!("{count} items"), chars),
        None => clip(&text, chars),
    }
}

/// Cuts a text to one line of at most `chars` characters.
pub(crate) fn clip(text: &str, chars: usize) -> String {
    let is_long = text.chars().nth(chars).is_some();
    let plain = text.chars().map(|character| if character.is_control() { ' ' } else { character });
    plain.take(chars - usize::from(is_long)).chain(is_long.then_some('…')).collect()
}

/// Returns the type of a message and its first field, in at most `chars` characters: "broadcast 7".
pub(crate) fn message_summary(kind: &str, body: &str, chars: usize) -> String {
    let body = if body.len() <= LABELED_BYTES_MAX { serde_json::from_str::<Value>(body).ok() } else { None };
    let fields = body.as_ref().and_then(Value::as_object).into_iter().flatten();
    let mut payload = fields.filter(|(name, _)| !["type", "msg_id", "in_reply_to", "key"].contains(&name.as_str()));
    let room = chars.saturating_sub(kind.len() + 1);
    match payload.next() {
        Some((_, value)) if room >= 3 && !value.is_object() => {
            format!("{kind} {}", brief(value, room)).trim_end().to_owned()
        }
        _ => clip(kind, chars),
    }
}

pub(crate) fn message_label(kind: &str, body: &str) -> MessageLabel {
    MessageLabel::new(message_summary(kind, body, LABEL_CHARS))
}

/// Tells requests, replies and errors apart.
pub(crate) fn message_shape(kind: &str) -> MessageShape {
    match kind {
        "error" => MessageShape::Square,
        _ if kind.ends_with("_ok") => MessageShape::Diamond,
        _ => MessageShape::Triangle,
    }
}

/// Shortens the name of a request for a client's card.
pub(crate) fn short_name(f: &'static str) -> &'static str {
    match f {
        "broadcast" => "send",
        "generate" => "id",
        _ => f.split('_').next().unwrap_or(f),
    }
}
