//! Checks that a request suits its node and the run's settings.

use serde_json::Value;
use sim::{Command, NodeId};

use super::Roster;
use crate::commands::ops::OpInfo;
use crate::input::error::InputError;

/// Builds a request. `read_op` parses the operation; the lab's [`OpInfo`] then decides whether this node may receive it.
pub(super) fn read<Op>(
    roster: &Roster,
    node: NodeId,
    value: &Value,
    read_op: impl Fn(&Value) -> Result<Op, InputError>,
) -> Result<Command<Op>, InputError> {
    let op = read_op(value).map_err(|error| error.within("op"))?;
    if let Some(info) = roster.schema.ops.iter().find(|info| value == info.id || value.get(info.id).is_some()) {
        check_node(info, roster.names().of(node))?;
        check_limits(info, &value[info.id], roster).map_err(|error| error.within("op"))?;
    }
    Ok(Command::Request { node, op })
}

impl Roster {
    /// False for a request that its node or the run's settings rule out.
    pub(crate) fn accepts(&self, command: &Command<Value>) -> bool {
        let Command::Request { node, op } = command else { return true };
        read(self, *node, op, |_| Ok(())).is_ok()
    }
}

fn check_node(info: &OpInfo, node: &str) -> Result<(), InputError> {
    if info.can_be_sent_to(node) {
        return Ok(());
    }
    let spell_out = |name: &&str| {
        if name.ends_with(|letter: char| letter.is_ascii_digit()) {
            (*name).to_owned()
        } else {
            format!("one of {name}1, {name}2, …")
        }
    };
    let allowed: Vec<String> = info.sent_to.iter().map(spell_out).collect();
    Err(InputError::new("node", format!("{node} does not accept \"{}\"; send it to {}", info.id, allowed.join(" or "))))
}

fn check_limits(info: &OpInfo, arguments: &Value, roster: &Roster) -> Result<(), InputError> {
    for (index, arg) in info.args.iter().enumerate() {
        let given = arguments.get(index).unwrap_or(arguments).as_u64();
        let limit = roster.limits.iter().find(|(key, _)| arg.at_most == Some(*key));
        if let (Some(given), Some((key, most))) = (given, limit)
            && given > *most
        {
            let name = arg.name.to_ascii_lowercase();
            return Err(InputError::new(info.id, format!("there is no {name} {given}: the run has {key}={most}")));
        }
    }
    Ok(())
}
