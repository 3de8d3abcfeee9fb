//! A lab's cluster, oracle and client model, as the shared checks see them.

use check::{At, Citations, Oracle, Property, Verdict};
use sim::{ClusterConfig, Event, Net, Observer, Outcome, Stamped};

use super::{AnyCluster, AnyOp, TypedLab};
use crate::clients::{Cause, ClientFlow, ClientLedger, Health, ServiceLimits};
use crate::definition::{ClientModel, Lab};

/// The kind of a step's [`Event`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum StepKind {
    Boot,
    Deliver,
    Vanish,
    Timer,
    Synced,
    Command,
}

/// All that most steps need to tell the shared observers, which then do not have to read the record.
#[derive(Clone, Copy)]
pub struct StepSummary {
    pub at: At,
    pub kind: StepKind,
    pub has_outcomes: bool,
    /// Whether the step has left no event scheduled.
    pub is_idle: bool,
}

/// The kinds of outcome in the latest step that the displays follow.
#[derive(Clone, Copy, Default)]
pub struct OutcomeKinds {
    pub has_notes: bool,
    pub has_losses: bool,
    pub has_replies: bool,
}

/// The constants of a [`ClientModel`].
#[derive(Clone, Copy)]
pub struct ClientTraits {
    pub unit: &'static str,
    pub stores_data: bool,
    pub survives_crash: bool,
    pub has_workload: bool,
}

/// The part of a lab that every run uses, sweeps included. See [`Oracle`] and [`ClientModel`] for the methods of the same names.
pub trait LabChecks {
    fn cluster(&self) -> &dyn AnyCluster;
    fn cluster_mut(&mut self) -> &mut dyn AnyCluster;
    /// [`AnyCluster::network`] in one call, because every step needs it.
    fn net(&self) -> &Net;
    /// [`AnyCluster::step_any`] in one call.
    fn step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool;
    fn outcome_kinds(&self) -> OutcomeKinds;

    /// Shows the latest step to the oracle.
    fn observe_oracle(&mut self) -> StepSummary;
    fn verdicts(&self, now_us: u64) -> Vec<Verdict>;
    fn violated(&self) -> bool;
    fn suspension(&self, property: &Property) -> Option<&'static str>;
    fn citations(&self, property: &Property, now_us: u64) -> Option<Citations>;
    fn extra_work(&self) -> u64;
    /// See [`Lab::metrics`].
    fn metrics(&self, ledger: &ClientLedger, now_us: u64) -> Vec<u64>;

    fn client_traits(&self) -> ClientTraits;
    /// Enters the latest step in the ledger.
    fn observe_clients(&mut self, ledger: &mut ClientLedger);
    fn limits(&self, cluster: &ClusterConfig) -> ServiceLimits;
    fn can_serve(&self, flow: ClientFlow, health: Health<'_>) -> Result<(), Cause>;
    fn serves_part(&self, flow: ClientFlow, health: Health<'_>) -> bool;
    fn lost_writes(&self) -> u64;
}

impl<L: Lab> LabChecks for TypedLab<L> {
    fn cluster(&self) -> &dyn AnyCluster {
        &self.cluster
    }

    fn cluster_mut(&mut self) -> &mut dyn AnyCluster {
        &mut self.cluster
    }

    fn net(&self) -> &Net {
        self.cluster.world.net()
    }

    fn step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool {
        self.cluster.step_any(commands, horizon_us)
    }

    fn outcome_kinds(&self) -> OutcomeKinds {
        let mut kinds = OutcomeKinds::default();
        for outcome in &self.cluster.record.outcomes {
            kinds.has_notes |= matches!(outcome, Outcome::Noted(_));
            kinds.has_losses |= matches!(outcome, Outcome::Lost { .. });
            kinds.has_replies |= matches!(outcome, Outcome::Replied { .. });
        }
        kinds
    }

    fn observe_oracle(&mut self) -> StepSummary {
        let record = &self.cluster.record;
        self.oracle.observe(record, &self.cluster.world);

        let kind = match record.event {
            Event::Boot(_) => StepKind::Boot,
            Event::Deliver { .. } => StepKind::Deliver,
            Event::Vanish { .. } => StepKind::Vanish,
            Event::Timer { .. } => StepKind::Timer,
            Event::Synced(_) => StepKind::Synced,
            Event::Command(_) => StepKind::Command,
        };
        let is_idle = self.cluster.world.queue_len() == 0;
        StepSummary { at: At::of(record), kind, has_outcomes: !record.outcomes.is_empty(), is_idle }
    }

    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.oracle.verdicts(now_us)
    }

    fn violated(&self) -> bool {
        self.oracle.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.oracle.suspension(property)
    }

    fn citations(&self, property: &Property, now_us: u64) -> Option<Citations> {
        self.oracle.citations(property, now_us)
    }

    fn extra_work(&self) -> u64 {
        self.oracle.extra_work()
    }

    fn metrics(&self, ledger: &ClientLedger, now_us: u64) -> Vec<u64> {
        L::metrics(&self.oracle, ledger, now_us)
    }

    fn client_traits(&self) -> ClientTraits {
        ClientTraits {
            unit: L::Clients::UNIT,
            stores_data: L::Clients::STORES_DATA,
            survives_crash: L::Clients::SURVIVES_CRASH,
            has_workload: L::Clients::HAS_WORKLOAD,
        }
    }

    fn observe_clients(&mut self, ledger: &mut ClientLedger) {
        self.clients.observe(&self.cluster.record, &self.cluster.world, &self.oracle, ledger);
    }

    fn limits(&self, cluster: &ClusterConfig) -> ServiceLimits {
        self.clients.limits(self.cluster.world.config(), cluster)
    }

    fn can_serve(&self, flow: ClientFlow, health: Health<'_>) -> Result<(), Cause> {
        self.clients.can_serve(flow, health, &self.cluster.world, &self.oracle)
    }

    fn serves_part(&self, flow: ClientFlow, health: Health<'_>) -> bool {
        self.clients.serves_part(flow, health, &self.cluster.world)
    }

    fn lost_writes(&self) -> u64 {
        self.clients.lost_writes(&self.cluster.world, &self.oracle)
    }
}
