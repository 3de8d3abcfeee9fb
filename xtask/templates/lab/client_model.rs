//! The faults under which a client's addition must succeed.

use lab::prelude::*;

use super::Replica;
use super::lab::CounterLab;
use super::oracle::CounterOracle;

#[derive(Clone, Default)]
pub(super) struct CounterClients;

impl ClientModel<CounterLab> for CounterClients {
    const UNIT: &'static str = "addition";

    /// A replica answers by itself, as long as its disk keeps up.
    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Replica>,
        _: &CounterOracle,
    ) -> Result<(), Cause> {
        health.node(flow.client)?;
        if world.unsynced_writes(flow.client) > 8 { Err(Cause::DiskSlow(flow.client)) } else { Ok(()) }
    }
}
