//! The [`ClientModel`] trait, with which a lab feeds the client ledger.
//!
//! By default, each request is a unit of work, and its reply ends it. For other work, implement `observe`: call the
//! ledger's `begin` when a client wants a unit of work, and `end` with the result. A correct refusal is `Declined`, and
//! rolled-back work is `Aborted`.
//!
//! - `limits` derives the usual wait and the deadline from the settings.
//! - `can_serve` returns a `Cause` if a fault or load is beyond the design. A fault that the real system works around
//!   is no cause.
//! - `serves_part` says that some work must succeed despite a cause. In `sharding` and `load-balancing`, a faulty
//!   server does not excuse an outage while enough requests go to the others.
//! - A lab that sets `STORES_DATA` also counts `lost_writes`, and `Lab::damage` names any other harm.
//! - `Capabilities::background_work` warns of delayed work outside the ledger.
//!
//! A lab has no window of its own. Take rates and latencies from `ledger.recent()`, and record other events in
//! `Samples`; read both with `context.window()`. Tests compare the numbers that tours and captions quote with the
//! headlines.

use sim::{ClusterConfig, Protocol, Record, World};

use super::Lab;
use crate::clients::{Cause, ClientFlow, ClientLedger, Health, Service, ServiceLimits, round_trip_us};

/// Tells the [`ClientLedger`] which events begin and end a unit of work, and states when the lab promises service.
///
/// It observes every step of every run, sweeps included, and has no effect on the run. Like an oracle, it goes by ground truth and
/// never reads a bug flag.
///
/// | Job | Items |
/// | --- | --- |
/// | Required | `can_serve` |
/// | Work other than requests | `UNIT`, `observe`, `SURVIVES_CRASH` |
/// | Deadlines and partial outages | `limits`, `serves_part` |
/// | Stores | `STORES_DATA`, `lost_writes` |
pub trait ClientModel<L: Lab>: Clone + Default {
    /// The noun that covers all kinds of work. See [`ClientFlow::kind`].
    const UNIT: &'static str = "request";
    /// Whether the lab stores data, and so implements [`lost_writes`](Self::lost_writes).
    const STORES_DATA: bool = false;
    /// Whether a client's unfinished work outlasts its crash. Otherwise the crash fails it.
    const SURVIVES_CRASH: bool = false;
    /// False only for [`NoClients`].
    #[doc(hidden)]
    const HAS_WORKLOAD: bool = true;

    /// Enters a step in the ledger, after the oracle has observed it. A command that only changes links, and loses no message, is left out.
    ///
    /// By default, each request is a unit of work, and any reply serves it.
    fn observe(
        &mut self,
        record: &Record<L::Protocol>,
        world: &World<L::Protocol>,
        _oracle: &L::Oracle,
        ledger: &mut ClientLedger,
    ) {
        ledger.observe_requests(record, world, |_| Some(Self::UNIT), |_| Service::Served);
    }

    /// Returns the time limits. It is called at the start, and after each setting or request command.
    ///
    /// By default, work usually takes up to a round trip and 100 ms, and its deadline is ten times that.
    fn limits(&self, _config: &<L::Protocol as Protocol>::Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = 100_000 + round_trip_us(cluster);
        ServiceLimits::new(usual_us, 10 * usual_us)
    }

    /// Checks whether the design promises to serve a flow at this moment. It is called only for a flow that is not being served.
    ///
    /// # Errors
    ///
    /// With a present fault or load that the design does not tolerate. A tolerated fault, or one that is over, is no cause.
    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<L::Protocol>,
        oracle: &L::Oracle,
    ) -> Result<(), Cause>;

    /// Whether part of a flow must still succeed, although [`can_serve`](Self::can_serve) has found a cause. That cause then
    /// explains failures, but does not excuse an outage.
    fn serves_part(&self, _flow: ClientFlow, _health: Health<'_>, _world: &World<L::Protocol>) -> bool {
        false
    }

    /// Counts the writes that a client saw acknowledged and that are lost for good.
    fn lost_writes(&self, _world: &World<L::Protocol>, _oracle: &L::Oracle) -> u64 {
        0
    }
}

/// The model of a lab in which nobody waits for a result.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoClients;

impl<L: Lab> ClientModel<L> for NoClients {
    const HAS_WORKLOAD: bool = false;

    fn observe(&mut self, _: &Record<L::Protocol>, _: &World<L::Protocol>, _: &L::Oracle, _: &mut ClientLedger) {}

    fn limits(&self, _: &<L::Protocol as Protocol>::Config, _: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(0, 0)
    }

    fn can_serve(&self, _: ClientFlow, _: Health<'_>, _: &World<L::Protocol>, _: &L::Oracle) -> Result<(), Cause> {
        Ok(())
    }
}
