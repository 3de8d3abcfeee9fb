//! Identifiers: the numbers by which an algorithm such as Chord or the bully election tells its nodes apart.
//!
//! The setting `identifiers` lists them. The nodes that a run starts with get the first ones, sorted, so that n1 always has the
//! lowest. The order of the list is that of an election ring. Further entries go to the nodes that are added later.

use crate::input::error::{InputError, Quoted};
use crate::input::params::{IDENTIFIERS_KEY, Settings};

/// The largest identifier in any lab.
pub const IDENTIFIER_MAX: u32 = 65_535;

/// The longest list of identifiers.
const IDENTIFIERS_MAX: usize = 96;

/// The description of a lab's setting `identifiers`.
#[derive(Clone, Copy, Debug)]
pub struct IdentifierInfo {
    pub title: &'static str,
    /// The key of the parameter that limits the identifiers, if there is one.
    pub limited_by: Option<&'static str>,
    /// Returns the identifiers of a run with these settings.
    pub numbering: fn(&Settings) -> Numbering,
}

/// The identifiers of a run.
#[derive(Clone, Debug)]
pub struct Numbering {
    /// The identifier of each node, in the order of the nodes, including those that may be added later.
    pub by_node: Vec<u32>,
    /// The largest identifier that the settings allow.
    pub max: u32,
}

/// Parses a list such as `1,4,9`.
pub fn parse(text: &str) -> Result<Vec<u32>, InputError> {
    let mut identifiers = Vec::new();
    for item in text.split(',') {
        let Some(identifier) = item.trim().parse::<u32>().ok().filter(|&number| number <= IDENTIFIER_MAX) else {
            let expected = format!("whole numbers up to {IDENTIFIER_MAX}, separated by commas");
            return Err(error(format!("expected {expected}, found {}", Quoted(item.trim()))));
        };
        if identifiers.contains(&identifier) {
            return Err(error(format!("{identifier} is listed twice")));
        }
        if identifiers.len() == IDENTIFIERS_MAX {
            return Err(error(format!("has more than {IDENTIFIERS_MAX} numbers")));
        }
        identifiers.push(identifier);
    }
    Ok(identifiers)
}

/// Creates an error about the setting.
#[must_use]
pub fn error(problem: String) -> InputError {
    InputError::new(format!("set.{IDENTIFIERS_KEY}"), problem)
}

/// Returns the number in a name such as `28`, `N28` or `Node 28`: the name's only digits, at its end. It saturates.
#[must_use]
pub fn number_in(name: &str) -> Option<u32> {
    let (word, digits) = name.split_at(name.find(|it: char| it.is_ascii_digit())?);
    let is_word = word.is_empty() || word.contains(char::is_alphabetic);
    let is_number = digits.bytes().all(|byte| byte.is_ascii_digit());
    (is_word && is_number).then(|| digits.parse().unwrap_or(u32::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_single_number_at_the_end_of_a_name_counts() {
        for name in ["28", "N28", "Node 28", "peer-028", "Узел 28"] {
            assert_eq!(number_in(name), Some(28), "{name}");
        }
        for name in ["Oslo", "28th", "10.0.0.28", "r2d2", "-28", ""] {
            assert_eq!(number_in(name), None, "{name}");
        }
        assert_eq!(number_in("N99999999999"), Some(u32::MAX));
    }

    #[test]
    fn a_list_keeps_its_order_and_an_error_names_the_wrong_entry() {
        assert_eq!(parse("9, 0,4"), Ok(vec![9, 0, 4]));

        let problem = |text: &str| parse(text).unwrap_err().to_string();
        assert_eq!(problem("1,4,1"), "set.identifiers: 1 is listed twice");
        assert!(problem("1,65536").ends_with("found \"65536\""));
        assert!(problem("1 4").ends_with("separated by commas, found \"1 4\""));
        let many: Vec<String> = (0..=IDENTIFIERS_MAX).map(|number| number.to_string()).collect();
        assert_eq!(problem(&many.join(",")), "set.identifiers: has more than 96 numbers");
    }
}
