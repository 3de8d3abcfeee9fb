//! Parsers for the small parts that actions and claims share.

use winnow::Parser;
use winnow::combinator::{alt, not, opt, preceded, repeat, separated, terminated};
use winnow::error::EmptyError;

use super::syntax::{Datum, List};
use super::token::{Token, TokenKind, Words};
use crate::story::bound::{Bound, COMPARISONS, Comparison, Unit};
use crate::words;

pub type Parsed<T> = Result<T, EmptyError>;

/// The words that end a name. A name with one of them takes quotes.
pub const KEYWORDS: &[&str] = &[
    "and", "or", "then", "for", "before", "after", "from", "to", "by", "on", "is", "are", "was", "were", "has", "have",
    "had", "never", "lacks", "lack", "owns", "agree", "disagree", "-x",
];

pub fn token<'a>(input: &mut Words<'a>) -> Parsed<&'a Token> {
    let (first, rest) = input.split_first().ok_or(EmptyError)?;
    *input = rest;
    Ok(first)
}

/// The first of some keywords, each of which may have several words.
pub fn keyword<'a>(choices: &'static [&'static str]) -> impl Parser<Words<'a>, (), EmptyError> {
    move |input: &mut Words<'a>| {
        for choice in choices {
            let length = choice.split(' ').count();
            if input.len() >= length && choice.split(' ').zip(input.iter()).all(|(word, token)| token.is(&[word])) {
                *input = &input[length..];
                return Ok(());
            }
        }
        Err(EmptyError)
    }
}

/// Whether an optional keyword is there.
pub fn flag<'a>(choices: &'static [&'static str]) -> impl Parser<Words<'a>, bool, EmptyError> {
    opt(keyword(choices)).map(|found| found.is_some())
}

/// One or more tokens, up to the first match of `end` or the end of the input.
pub fn until<'a, T>(end: impl Parser<Words<'a>, T, EmptyError>) -> impl Parser<Words<'a>, Words<'a>, EmptyError> {
    repeat::<_, _, (), _, _>(1.., preceded(not(end), token)).take()
}

pub fn rest<'a>(input: &mut Words<'a>) -> Parsed<Words<'a>> {
    if input.is_empty() { Err(EmptyError) } else { Ok(std::mem::take(input)) }
}

/// A word that a function accepts.
pub fn word<'a, T>(read: impl Fn(&str) -> Option<T>) -> impl Parser<Words<'a>, T, EmptyError> {
    token.verify_map(move |it: &Token| if it.kind == TokenKind::Word { read(&it.text) } else { None })
}

/// A quoted text, or words up to a keyword, a symbol or a time.
pub fn name<'a>(input: &mut Words<'a>) -> Parsed<Words<'a>> {
    let quoted = token.verify(|it: &Token| it.kind == TokenKind::Quoted).take();
    let other = token.verify(|it: &Token| it.kind != TokenKind::Word || it.is(KEYWORDS)).void();
    alt((quoted, until(alt((other, signed_duration.void(), signed_share.void()))))).parse_next(input)
}

/// Names with commas or `and` between them.
pub fn names<'a>(input: &mut Words<'a>) -> Parsed<List<'a>> {
    separated(1.., name, keyword(&[", and", ",", "and"])).parse_next(input)
}

/// `200ms` or `2 seconds`, in µs.
pub fn duration(input: &mut Words<'_>) -> Parsed<u64> {
    signed_duration.verify_map(|us| u64::try_from(us).ok()).parse_next(input)
}

pub fn signed_duration(input: &mut Words<'_>) -> Parsed<i64> {
    let read = |text: &str| signed(text, words::duration);
    let spaced =
        (word(|it| Some(it.to_owned())), word(|it| it.starts_with(char::is_alphabetic).then(|| it.to_owned())));
    alt((word(read), spaced.verify_map(|(number, unit)| read(&format!("{number}{unit}"))))).parse_next(input)
}

/// `25%` or `0.5%`, in parts per million.
pub fn share(input: &mut Words<'_>) -> Parsed<u64> {
    word(share_ppm).parse_next(input)
}

pub fn signed_share(input: &mut Words<'_>) -> Parsed<i64> {
    word(|text| signed(text, share_ppm)).parse_next(input)
}

fn share_ppm(text: &str) -> Option<u64> {
    // Borrows the exact decimal parser of durations: `0.5s` is 500,000 µs, and `0.5%` is a hundredth of that in ppm.
    let number = text.strip_suffix('%').filter(|it| it.ends_with(|it: char| it.is_ascii_digit()))?;
    words::duration(&format!("{number}s")).filter(|us| us.is_multiple_of(100)).map(|us| us / 100)
}

fn signed(text: &str, read: impl Fn(&str) -> Option<u64>) -> Option<i64> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text.trim_start_matches('+')), |digits| (-1, digits));
    Some(sign * i64::try_from(read(digits)?).ok()?)
}

pub fn count(input: &mut Words<'_>) -> Parsed<usize> {
    word(words::count).parse_next(input)
}

/// `3`, `twice`, `at least 2 times`, `under 200ms`
pub fn bound(input: &mut Words<'_>) -> Parsed<Bound> {
    let written = COMPARISONS.iter().find(|(choices, _)| keyword(choices).parse_next(input).is_ok());
    let comparison = written.map_or(Comparison::Exactly, |(_, comparison)| *comparison);
    let (number, unit) = alt((
        duration.map(|us| (us, Unit::Microseconds)),
        share.map(|ppm| (ppm, Unit::Ppm)),
        terminated(word(|it| it.parse().ok().or(words::count(it).map(|it| it as u64))), flag(&["times", "time"]))
            .map(|count| (count, Unit::Count)),
    ))
    .parse_next(input)?;
    Ok(Bound { comparison, number, unit })
}

/// A word or a quoted text.
pub fn value<'a>(input: &mut Words<'a>) -> Parsed<&'a Token> {
    token.verify(|it: &Token| it.kind != TokenKind::Symbol).parse_next(input)
}

/// `x=7` or `7`
pub fn datum<'a>(input: &mut Words<'a>) -> Parsed<Datum<'a>> {
    (opt(terminated(value, keyword(&["="]))), value).map(|(key, value)| Datum { key, value }).parse_next(input)
}
