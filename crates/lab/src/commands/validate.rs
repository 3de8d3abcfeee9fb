//! The checks that JSON commands and named commands share.

use std::fmt::Display;

use sim::{MessageId, NodeId};

use super::limits::SPAN_US_MAX;
use super::roster::Roster;
use crate::input::error::{InputError, Quoted};

pub(super) fn check_ends(from: NodeId, to: NodeId) -> Result<(), InputError> {
    if from == to {
        return Err(InputError::new("to", "is the same node as `from`; a link needs two different nodes"));
    }
    Ok(())
}

/// Adds a node to one group of a partition. A node may appear only once.
pub(super) fn add_to_group(
    groups: &mut [Vec<NodeId>],
    index: usize,
    name: &str,
    roster: &Roster,
) -> Result<(), InputError> {
    let place = format!("groups[{index}]");
    let node = roster.find(name).map_err(|error| error.within(&place))?;
    if groups.iter().any(|group| group.contains(&node)) {
        return Err(InputError::new(place, format!("{name} is listed twice")));
    }
    groups[index].push(node);
    Ok(())
}

pub(super) fn check_span(key: &str, span: Option<(u64, u64)>) -> Result<Option<(u64, u64)>, InputError> {
    match span {
        Some((low, high)) if low > high || high > SPAN_US_MAX => {
            Err(span_error(key, Quoted(&format!("{low}..{high}"))))
        }
        _ => Ok(span),
    }
}

pub(super) fn span_error(key: &str, found: impl Display) -> InputError {
    let expected = format!("a number of µs or a range like \"5000..15000\", at most {SPAN_US_MAX}");
    InputError::expected(key, expected, found)
}

pub(super) fn read_message_id(text: &str, roster: &Roster) -> Result<MessageId, InputError> {
    let wrong = || InputError::expected("", "a message id like n1>n2#17", Quoted(text));
    let (from, rest) = text.split_once('>').ok_or_else(wrong)?;
    let (to, rest) = rest.split_once('#').ok_or_else(wrong)?;
    let (number, copy) = rest.split_once('.').unwrap_or((rest, "0"));
    Ok(MessageId {
        from: roster.find(from)?,
        to: roster.find(to)?,
        number: number.parse().map_err(|_| wrong())?,
        copy: copy.parse().map_err(|_| wrong())?,
    })
}
