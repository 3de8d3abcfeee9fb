//! Carries numbers through `serde_json`, which rounds integers beyond 64 bits and can misread the last digit of a double.
//!
//! Such a number is *wrapped* in a marked string before parsing, and unwrapped in any text that leaves the crate. The features
//! of `serde_json` that avoid this would apply to the whole workspace.

use serde_json::{Number, Value};

/// Begins a wrapped number. Unicode reserves U+FDD0 for a program's internal use.
const MARK: &str = "\u{fdd0}number:";

/// Splits a text after the number that it starts with.
fn split_number(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(|byte| b"0123456789+-.eE".contains(byte)).count())
}

/// Parses JSON, and wraps every number but 64-bit integers.
pub(crate) fn parse_wrapped(text: &str) -> serde_json::Result<Value> {
    let (mut wrapped, mut at, mut copied, mut in_string) = (String::new(), 0, 0, false);
    // Syntax errors have to refer to the original text.
    let plain = serde_json::from_str(text)?;
    while let Some(byte) = text.as_bytes().get(at) {
        let mut length = 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' => length = 2,
            b'-' | b'0'..=b'9' if !in_string => {
                let (number, _) = split_number(&text[at..]);
                length = number.len();
                if number == "-0" || (number.parse::<i64>().is_err() && number.parse::<u64>().is_err()) {
                    wrapped.extend([&text[copied..at], "\"", MARK, number, "\""]);
                    copied = at + length;
                }
            }
            _ => {}
        }
        at += length;
    }
    if copied == 0 { Ok(plain) } else { serde_json::from_str(&(wrapped + &text[copied..])) }
}

/// Replaces wrapped fractions by the nearest double, so that they compare by value. Wide integers stay wrapped.
pub(crate) fn unwrap_doubles(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(unwrap_doubles),
        Value::Object(fields) => fields.values_mut().for_each(unwrap_doubles),
        Value::String(text) => {
            if let Some(number) = text.strip_prefix(MARK)
                && (number == "-0" || number.contains(['.', 'e', 'E']))
                && let Some(double) = number.parse().ok().and_then(Number::from_f64)
            {
                *value = double.into();
            }
        }
        _ => {}
    }
}

/// Turns 5.0 into 5, as `check-history` does: some languages have only doubles.
pub(crate) fn round_whole_doubles(value: &mut Value) {
    if let Value::Array(items) = value {
        items.iter_mut().for_each(round_whole_doubles);
    } else if let (true, Some(double)) = (value.is_f64(), value.as_f64())
        && (double as i64) as f64 == double
    {
        *value = (double as i64).into();
    }
}

/// Restores the wrapped numbers in JSON, or in a sentence that quotes JSON.
pub(crate) fn unwrap_text(text: &str) -> String {
    let mut parts = text.split(MARK);
    let mut restored = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (number, rest) = split_number(part);
        // The quotes are escaped where an error's text cites a value.
        let quote = if restored.ends_with("\\\"") { "\\\"" } else { "\"" };
        if restored.ends_with(quote) && !number.is_empty() && (rest.starts_with(quote) || rest.starts_with('…')) {
            restored.truncate(restored.len() - quote.len());
            restored.extend([number, rest.strip_prefix(quote).unwrap_or(rest)]);
        } else {
            restored.extend([MARK, part]);
        }
    }
    restored
}
