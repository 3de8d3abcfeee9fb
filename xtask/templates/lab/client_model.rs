//! The clients' work in the ledger: each addition, from the request to its reply.

use lab::prelude::*;

use super::lab::CounterLab;
use super::oracle::CounterOracle;
use super::{Config, Replica};

#[derive(Clone, Default)]
pub(super) struct CounterClients;

impl ClientModel<CounterLab> for CounterClients {
    const UNIT: &'static str = "addition";

    fn observe(
        &mut self,
        record: &Record<Replica>,
        world: &World<Replica>,
        _: &CounterOracle,
        ledger: &mut ClientLedger,
    ) {
        ledger.observe_requests(record, world, |_| Some(Self::UNIT), |_| Service::Served);
    }

    fn limits(&self, _: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = 100_000 + round_trip_us(cluster);
        ServiceLimits::new(usual_us, 10 * usual_us)
    }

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
