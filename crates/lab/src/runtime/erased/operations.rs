//! Converts commands between their JSON form and the form that a run executes.

use check::FaultModel;
use serde_json::Value;
use sim::{Command, Stamped};

use crate::commands::ADDED_MAX;
use crate::commands::ops::OpInfo;
use crate::definition::RunConfig;
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::runtime::typed::{AnyOp, AnySetup, MakeSetup, ParseOp};

/// Parses the operation in a command.
pub(super) fn read_command(
    command: Command<Value>,
    names: &Names,
    known: &[OpInfo],
    parse: ParseOp,
) -> Result<Command<AnyOp>, InputError> {
    command.try_map_op(|op| AnyOp::read(&op, names, known, parse))
}

/// Parses the operations in these commands.
pub(super) fn read_ops(
    commands: &[Stamped<Value>],
    names: &Names,
    known: &[OpInfo],
    parse: ParseOp,
) -> Result<Vec<Stamped<AnyOp>>, InputError> {
    let mut read = Vec::with_capacity(commands.len());
    for Stamped { at_us, after, command } in commands.iter().cloned() {
        read.push(Stamped { at_us, after, command: read_command(command, names, known, parse)? });
    }
    Ok(read)
}

/// Checks that a JSON value is one of the `known` operations.
pub(crate) fn check_op(op: &Value, names: &Names, known: &[OpInfo], parse: ParseOp) -> Result<(), InputError> {
    AnyOp::read(op, names, known, parse).map(drop)
}

/// Converts the operations in these commands to JSON.
pub(super) fn write_ops(commands: &[Stamped<AnyOp>], names: &Names) -> Vec<Stamped<Value>> {
    commands.iter().map(|stamped| stamped.map_op(&|op| op.to_json(names))).collect()
}

/// Draws the lab's own commands for a seed. Requests that a run would refuse are left out, so that the link of a hit opens.
pub(super) fn draw_planned(run: RunConfig<'_>, setup: &dyn AnySetup, seed: u64) -> Vec<Stamped<AnyOp>> {
    let mut plan = setup.draw_plan(seed);
    if run.info.ops.iter().any(OpInfo::is_restricted) {
        let roster = run.roster(&Names::from(setup.names().clone()));
        plan.retain(|stamped| roster.accepts(&stamped.command.map_op(&|op| op.to_json(roster.names()))));
    }
    plan
}

/// Returns the fault model, the node count and the requests planned for a seed.
pub(crate) fn workload(make_setup: MakeSetup, run: RunConfig<'_>, seed: u64) -> (FaultModel, u32, Vec<Stamped<Value>>) {
    let setup = make_setup(run);
    let names = Names::from(setup.names().clone()).with_added(ADDED_MAX);
    (setup.fault_model().clone(), setup.node_count(), write_ops(&draw_planned(run, &*setup, seed), &names))
}
