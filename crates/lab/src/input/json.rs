//! Strict JSON reading. Objects are read field by field, so every error names its field and an
//! unknown field is never silently ignored.

use std::fmt;

use serde::de::{Deserialize, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use crate::input::error::InputError;
use crate::input::text::line_breaks;

/// Parses JSON. `otherwise` prefixes the message of a syntax error. A duplicate field is rejected
/// by name, because either value could be the intended one.
pub fn parse(text: &[u8], otherwise: &str) -> Result<Value, InputError> {
    let Strict(value) = serde_json::from_slice(text).map_err(|error| {
        let problem = if error.is_data() { error.to_string() } else { format!("{otherwise}: {error}") };
        InputError::new("", problem)
    })?;
    Ok(value)
}

/// Calls `sink` with each value in a sequence and the line on which it starts. The values may be
/// one per line, span several lines, or be the items of an array.
pub fn each(text: &str, sink: &mut dyn FnMut(usize, Value) -> Result<(), InputError>) -> Result<(), InputError> {
    let at_line = |line: usize, problem: String| InputError::new(format!("line {line}"), problem);
    let mut at = 0;
    let mut line = 1;
    let mut array_line = None;

    while let Some(next) = text[at..].chars().next() {
        let mut length = next.len_utf8();
        match next {
            '[' if array_line.is_none() => array_line = Some(line),
            ']' if array_line.is_some() => array_line = None,
            _ if next == ',' || next.is_whitespace() => {}
            _ => {
                let mut values = serde_json::Deserializer::from_slice(&text.as_bytes()[at..]).into_iter();
                match values.next() {
                    Some(Ok(Strict(value))) => sink(line, value)?,
                    Some(Err(error)) => return Err(at_line(line, message_with_position(&error, &text[..at], line))),
                    None => break,
                }
                length = values.byte_offset();
            }
        }
        line += line_breaks(&text[at..at + length]);
        at += length;
    }

    array_line.map_or(Ok(()), |line| Err(at_line(line, "not JSON: a closing ] is missing".into())))
}

/// Formats a parse error with its position in the whole text. The value starts on `line`, after the
/// text `before`.
fn message_with_position(error: &serde_json::Error, before: &str, line: usize) -> String {
    let message = error.to_string();
    let message = message.rsplit_once(" at line ").map_or(message.as_str(), |(message, _)| message);
    let kind = if error.is_data() { "" } else { "not JSON: " };
    match error.line() {
        0 | 1 => {
            let indent = before.rsplit('\n').next().map_or(0, str::len);
            format!("{kind}{message} at column {}", indent + error.column())
        }
        later => format!("{kind}{message} at line {} column {}", line + later - 1, error.column()),
    }
}

/// A value in which no object has a duplicate field.
struct Strict(Value);

impl<'de> Deserialize<'de> for Strict {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(StrictVisitor).map(Self)
    }
}

struct StrictVisitor;

impl<'de> Visitor<'de> for StrictVisitor {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut list = Vec::new();
        while let Some(Strict(item)) = items.next_element()? {
            list.push(item);
        }
        Ok(list.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Value, A::Error> {
        let mut map = Map::new();
        while let Some((key, Strict(value))) = fields.next_entry::<String, _>()? {
            if map.contains_key(&key) {
                return Err(A::Error::custom(format_args!("the field \"{key}\" is given twice")));
            }
            map.insert(key, value);
        }
        Ok(map.into())
    }
}

/// A reader for a JSON object. Read its fields, then call [`Fields::finish`].
#[derive(Debug)]
pub struct Fields<'a> {
    map: &'a Map<String, Value>,
    known: Vec<&'static str>,
}

impl<'a> Fields<'a> {
    /// Starts reading `value`, which must be an object. `what` names it in the error message.
    pub fn of(value: &'a Value, what: &str) -> Result<Self, InputError> {
        match value {
            Value::Object(map) => Ok(Self { map, known: Vec::new() }),
            other => Err(InputError::expected("", format!("{what} (an object)"), kind_of(other))),
        }
    }

    /// Reads an optional field.
    pub fn get(&mut self, key: &'static str) -> Option<&'a Value> {
        self.known.push(key);
        self.map.get(key)
    }

    /// Reads a required field.
    pub fn need(&mut self, key: &'static str) -> Result<&'a Value, InputError> {
        self.get(key).ok_or_else(|| InputError::new(key, "is missing"))
    }

    /// Reads a required string.
    pub fn text(&mut self, key: &'static str) -> Result<&'a str, InputError> {
        let value = self.need(key)?;
        value.as_str().ok_or_else(|| InputError::expected(key, "a string", kind_of(value)))
    }

    /// Reads an optional unsigned integer of at most `max`.
    pub fn whole(&mut self, key: &'static str, max: u64) -> Result<Option<u64>, InputError> {
        self.get(key).map(|value| whole(value, max).map_err(|error| error.within(key))).transpose()
    }

    /// Reads an optional signed integer between `min` and `max`.
    pub fn signed(&mut self, key: &'static str, min: i64, max: i64) -> Result<Option<i64>, InputError> {
        let Some(value) = self.get(key) else { return Ok(None) };
        match value.as_i64() {
            Some(number) if (min..=max).contains(&number) => Ok(Some(number)),
            _ => Err(InputError::expected(key, format!("a whole number from {min} to {max}"), value)),
        }
    }

    /// Reads a boolean, or returns `default` if the field is absent.
    pub fn flag(&mut self, key: &'static str, default: bool) -> Result<bool, InputError> {
        match self.get(key) {
            None => Ok(default),
            Some(Value::Bool(flag)) => Ok(*flag),
            Some(other) => Err(InputError::expected(key, "true or false", kind_of(other))),
        }
    }

    /// Fails on the first field that was never read.
    pub fn finish(self) -> Result<(), InputError> {
        match self.map.keys().find(|key| !self.known.contains(&key.as_str())) {
            None => Ok(()),
            Some(key) => {
                Err(InputError::new(key.as_str(), format!("unknown field; expected one of {}", self.known.join(", "))))
            }
        }
    }
}

/// The maximum nesting depth of any input. A run needs at most four levels.
pub const DEPTH_MAX: usize = 32;

/// Rejects a value nested so deeply that reading, printing or dropping it could overflow the stack.
/// The parser already limits text input, but the page passes in values directly.
pub fn check_depth(value: &Value) -> Result<(), InputError> {
    let mut open: Vec<(&Value, usize)> = vec![(value, 0)];
    while let Some((value, depth)) = open.pop() {
        if depth > DEPTH_MAX {
            return Err(InputError::new("", format!("is nested more than {DEPTH_MAX} levels deep")));
        }
        match value {
            Value::Array(items) => open.extend(items.iter().map(|item| (item, depth + 1))),
            Value::Object(map) => open.extend(map.values().map(|item| (item, depth + 1))),
            _ => {}
        }
    }
    Ok(())
}

/// Parses a finite decimal number such as `-1.5`, `.25` or `1e-3`.
#[must_use]
pub fn number(text: &str) -> Option<f64> {
    text.trim().parse().ok().filter(|number: &f64| number.is_finite())
}

/// Reads an unsigned integer of at most `max`.
pub fn whole(value: &Value, max: u64) -> Result<u64, InputError> {
    match value.as_u64() {
        Some(number) if number <= max => Ok(number),
        _ => Err(InputError::expected("", format!("a whole number from 0 to {max}"), value)),
    }
}

/// Reads a list. `place` is the location of the error.
pub(crate) fn list<'a>(value: &'a Value, place: &str) -> Result<&'a [Value], InputError> {
    value.as_array().map(Vec::as_slice).ok_or_else(|| InputError::expected(place, "a list", kind_of(value)))
}

/// Reads an object whose keys are not known in advance.
pub(crate) fn object(value: &Value) -> Result<&Map<String, Value>, InputError> {
    value.as_object().ok_or_else(|| InputError::expected("", "an object", kind_of(value)))
}

/// Formats a value on one line, with a space after commas and colons: `{"put": ["x", 1]}`.
#[must_use]
pub fn one_line(value: &Value) -> String {
    let list = |items: Vec<String>| items.join(", ");
    match value {
        Value::Object(map) => {
            let fields = map.iter().map(|(key, value)| format!("{}: {}", Value::from(key.as_str()), one_line(value)));
            format!("{{{}}}", list(fields.collect()))
        }
        Value::Array(items) => format!("[{}]", list(items.iter().map(one_line).collect())),
        other => other.to_string(),
    }
}

/// Names a value's type, for error messages.
#[must_use]
pub const fn kind_of(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "a boolean",
        Value::Number(_) => "a number",
        Value::String(_) => "a string",
        Value::Array(_) => "a list",
        Value::Object(_) => "an object",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parse_agrees_with_serde_json() {
        let text = r#"{"a": [1, -2, 2.5, 18446744073709551615, true, null, "x\n\u00e9"], "b": {"a": {}}}"#;
        assert_eq!(parse(text.as_bytes(), "").unwrap(), serde_json::from_str::<Value>(text).unwrap());
        assert!(parse(b"{\"a\": }", "no JSON").unwrap_err().to_string().starts_with("no JSON: expected value"));
    }

    #[test]
    fn duplicate_field_is_reported_at_any_depth() {
        for text in
            [r#"{"seed":1,"lab":"x","seed":1}"#, r#"[{"a":[{"seed":1,"seed":2}]}]"#, r#"{"seed":1,"\u0073eed":2}"#]
        {
            let problem = parse(text.as_bytes(), "").unwrap_err().to_string();
            assert!(problem.starts_with("the field \"seed\" is given twice at line 1"), "{problem}");
        }
    }

    #[test]
    fn number_accepts_only_finite_decimals() {
        assert_eq!([" -1.5 ", ".25", "2.5E+4"].map(number), [-1.5, 0.25, 25_000.0].map(Some));
        for text in ["", "-", "1e", "1,5", "inf", "NaN", "1e999", "0x1"] {
            assert_eq!(number(text), None, "{text}");
        }
    }
}
