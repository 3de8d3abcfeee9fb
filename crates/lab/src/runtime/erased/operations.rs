//! Conversions between JSON operations and a lab's typed operations.

use check::fault_plan::PlannedOps;
use serde_json::Value;
use sim::{Protocol, Stamped};

use super::records;
use crate::commands::ops::{self, OpInfo};
use crate::definition::{Lab, RunConfig, Setup};
use crate::input::error::InputError;
use crate::input::names::Names;

/// Converts the operations in these commands from JSON to the lab's type.
pub(crate) fn read_ops<L: Lab>(
    commands: &[Stamped<Value>],
    names: &Names,
    known: &[OpInfo],
) -> Result<Vec<Stamped<<L::Protocol as Protocol>::Op>>, InputError> {
    let mut read = Vec::with_capacity(commands.len());
    for Stamped { at_us, after, command } in commands.iter().cloned() {
        let command = command.try_map_op(|op| ops::read(&op, names, known))?;
        read.push(Stamped { at_us, after, command });
    }
    Ok(read)
}

/// Draws the lab's own commands for a seed. Requests that a run would refuse are left out, so that the link of a hit opens.
pub(crate) fn draw_planned<L: Lab>(
    run: RunConfig<'_>,
    setup: &Setup<L>,
    seed: u64,
) -> Vec<Stamped<<L::Protocol as Protocol>::Op>> {
    let mut plan = PlannedOps::draw(&setup.planned_ops, seed, setup.cluster.nodes);
    plan.extend(setup.closing_ops.iter().cloned());
    if run.info.ops.iter().any(OpInfo::is_restricted) {
        let roster = run.roster(&Names::from(setup.names.clone()));
        plan.retain(|stamped| roster.accepts(&records::write_command::<L>(&stamped.command, roster.names())));
    }
    plan
}

/// Converts the operations in these commands to JSON.
pub(crate) fn write_ops<L: Lab>(
    commands: &[Stamped<<L::Protocol as Protocol>::Op>],
    names: &Names,
) -> Vec<Stamped<Value>> {
    let mut written = Vec::with_capacity(commands.len());
    for &Stamped { at_us, after, ref command } in commands {
        written.push(Stamped { at_us, after, command: records::write_command::<L>(command, names) });
    }
    written
}
