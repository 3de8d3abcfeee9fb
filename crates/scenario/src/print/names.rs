//! Writes nodes, texts and amounts.

use crate::parse::KEYWORDS;
use crate::parse::token::{TokenKind, tokenize};
use crate::story::cast::Cast;
use crate::story::datum::Datum;
use crate::story::nodes::{Node, Nodes};
use crate::words::{self, third_person};

/// Whether a text is up to `most` words, none of which ends a name.
fn is_bare(text: &str, most: usize) -> bool {
    let Ok(tokens) = tokenize(text, 0) else { return false };
    let is_plain = tokens.iter().all(|token| {
        token.kind == TokenKind::Word
            && !token.is(KEYWORDS)
            && !token.is(&["at", "as", "in", "not", "no"])
            && words::duration(&token.text).is_none()
    });
    is_plain
        && (1..=most).contains(&tokens.len())
        && !text.contains(": ")
        && !text.contains('#')
        && !text.ends_with(['.', ';', ':'])
}

/// A node's name, in quotes if it needs them.
pub fn name(text: &str) -> String {
    if is_bare(text, usize::MAX) { text.to_owned() } else { format!("\"{text}\"") }
}

/// Free text, in quotes unless it is one word.
pub fn word(text: &str) -> String {
    if is_bare(text, 1) { text.to_owned() } else { format!("\"{text}\"") }
}

pub fn datum(datum: &Datum) -> String {
    let value = if datum.value.is_empty() { "nothing".to_owned() } else { word(&datum.value) };
    if datum.key.is_empty() { value } else { format!("{}={value}", word(&datum.key)) }
}

pub fn node(node: &Node, cast: &Cast) -> String {
    match node {
        Node::Named(member) => name(cast.unique_name(*member)),
        Node::Role(role) => role.clone(),
        Node::OldLeader => "old leader".to_owned(),
        Node::Owner(key) => format!("owner of {key}"),
    }
}

pub fn nodes(nodes: &Nodes, cast: &Cast) -> String {
    match nodes {
        Nodes::List(list) => {
            let names: Vec<String> = match nodes.ids() {
                Some(ids) => cast.each_name(&ids, |node| cast.unique_name(node)).into_iter().map(name).collect(),
                None => list.iter().map(|it| node(it, cast)).collect(),
            };
            names.join(", ")
        }
        Nodes::Servers | Nodes::Everyone => "all nodes".to_owned(),
        Nodes::Role(role) if third_person(role).ends_with("es") && !role.ends_with('e') => format!("every {role}"),
        Nodes::Role(role) => format!("{role}s"),
        Nodes::Some(count, group) => format!("{count} {}", self::nodes(group, cast).trim_start_matches("all ")),
    }
}

/// Divides by `10^digits` without rounding: `decimal(1500, 3)` is "1.5".
fn decimal(number: u64, digits: u32) -> String {
    let (unit, width) = (10_u64.pow(digits), digits as usize);
    let text = format!("{}.{:0width$}", number / unit, number % unit);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

pub fn duration(us: u64) -> String {
    if us > 0 && us.is_multiple_of(1_000_000) {
        format!("{}s", us / 1_000_000)
    } else {
        format!("{}ms", decimal(us, 3))
    }
}

pub fn share(ppm: u64) -> String {
    format!("{}%", decimal(ppm, 4))
}

pub fn signed(number: i64, write: fn(u64) -> String) -> String {
    format!("{}{}", if number < 0 { '-' } else { '+' }, write(number.unsigned_abs()))
}
