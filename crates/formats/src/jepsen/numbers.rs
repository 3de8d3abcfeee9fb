//! Canonicalizes numbers so that they compare by value: 5.0 equals 5, and no integer is rounded.

use std::borrow::Cow;

use serde_json::Value;

use lab::input::json;

/// The maximum number of zeros that an integer may end in. Every double is below 10³⁰⁹.
const DIGITS_MAX: usize = 400;

/// Returns the canonical value of a JSON number that is an integer, in any notation. Beyond 64
/// bits, the value is a string of its digits followed by `N`.
pub(super) fn integer(number: &str) -> Option<Value> {
    let (sign, unsigned) = number.strip_prefix('-').map_or(("", number), |rest| ("-", rest));
    let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, "0"));
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if !is_digits(whole) || !is_digits(fraction) || (whole.len() > 1 && whole.starts_with('0')) {
        return None;
    }
    let (all, exponent) = (format!("{whole}{fraction}"), exponent.parse::<i32>().ok()?);
    let significant = all.trim_end_matches('0');
    if significant.is_empty() {
        return Some(0.into());
    }
    let zeros = i64::from(exponent) + whole.len() as i64 - significant.len() as i64;
    let zeros = usize::try_from(zeros).ok().filter(|&zeros| zeros <= DIGITS_MAX)?;
    let digits = format!("{sign}{}{}", significant.trim_start_matches('0'), "0".repeat(zeros));
    let fitting = json::parse(digits.as_bytes(), "").ok().filter(|value| value.is_u64() || value.is_i64());
    Some(fitting.unwrap_or_else(|| format!("{digits}N").into()))
}

/// Rewrites every integer in a JSON text to its [`integer`] form, before the parser can round it.
pub(super) fn exact(text: &str) -> Cow<'_, str> {
    let (bytes, mut out) = (text.as_bytes(), String::new());
    let (mut at, mut copied, mut in_string) = (0, 0, false);
    while let Some(&byte) = bytes.get(at) {
        let mut length = 1;
        match byte {
            b'"' => in_string = !in_string,
            b'\\' => length = 2,
            b'-' | b'0'..=b'9' if !in_string => {
                length = bytes[at..].iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count();
                let number = &text[at..at + length];
                let is_plain = length < 20 && number.bytes().all(|byte| byte.is_ascii_digit());
                if !is_plain && let Some(value) = integer(number) {
                    out += &text[copied..at];
                    out += &value.to_string();
                    copied = at + length;
                }
            }
            _ => {}
        }
        at += length;
    }
    if copied == 0 { text.into() } else { (out + &text[copied..]).into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn canonicalizes_only_integers() {
        assert_eq!(exact("[5.0,5e0,500E-2,0.5e1,-0.0,-7,1.20e2]"), "[5,5,5,5,0,-7,120]");
        assert_eq!(exact("[9007199254740993.0,18446744073709551615]"), "[9007199254740993,18446744073709551615]");
        assert_eq!(exact("[18446744073709551617,1e20]"), r#"["18446744073709551617N","100000000000000000000N"]"#);
        let others = r#"[1.5,1e-3,"5.0","\"5.0\\",true,05.0,1.,-,1e999999]"#;
        assert_eq!(exact(others), others);
    }
}
