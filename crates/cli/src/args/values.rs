//! Parsers for the values of options. The caller puts the option's name before an error.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use lab::commands::{TIME_US_MAX, parse_duration};

/// Any whole number.
pub fn number(text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| format!("takes a whole number, not \"{text}\""))
}

/// A whole number other than zero.
pub fn positive(text: &str) -> Result<u64, String> {
    match number(text)? {
        0 => Err("takes a whole number above zero".to_owned()),
        number => Ok(number),
    }
}

/// A whole number from `min` to `max`.
pub fn within(min: u64, max: u64) -> impl Fn(&str) -> Result<u64, String> + Clone {
    move |text| match text.parse() {
        Ok(number) if (min..=max).contains(&number) => Ok(number),
        _ => Err(format!("takes a whole number from {min} to {max}, not \"{text}\"")),
    }
}

/// A length of simulated time, in µs.
pub fn duration(text: &str) -> Result<u64, String> {
    match parse_duration(text) {
        None | Some(0) => Err(format!("takes a time above zero such as 12us, 250ms, 3.2s or 1m, not \"{text}\"")),
        Some(us) if us > TIME_US_MAX => Err(format!("{text} is too long; the limit is one day")),
        Some(us) => Ok(us),
    }
}

/// A point in simulated time, in µs. Unlike a duration, it may be zero.
pub fn moment(text: &str) -> Result<u64, String> {
    if parse_duration(text) == Some(0) { Ok(0) } else { duration(text) }
}

/// `KEY=VALUE`.
pub fn assignment(text: &str) -> Result<(String, String), String> {
    let (key, value) = text.split_once('=').ok_or_else(|| format!("takes key=value, not \"{text}\""))?;
    Ok((key.to_owned(), value.to_owned()))
}

/// One of some named values. The names appear in the help and in completions.
pub fn choice<T: Copy + Send + Sync + 'static, const N: usize>(
    choices: [(&'static str, T); N],
) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(choices.map(|(name, _)| name))
        .map(move |given| choices.iter().find(|(name, _)| *name == given).expect("clap has checked the name").1)
}

/// A time in µs as [`duration`] reads it.
pub fn format_duration(us: u64) -> String {
    match (us % 1_000_000, us % 1_000) {
        (0, _) => format!("{}s", us / 1_000_000),
        (_, 0) => format!("{}ms", us / 1_000),
        _ => format!("{us}us"),
    }
}
