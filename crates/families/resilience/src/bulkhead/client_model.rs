//! Calls in the client ledger. Each kind has to succeed while its own service works, whatever happens to the others.

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::lab::BulkheadLab;
use super::oracle::BulkheadOracle;
use super::workload::SERVICE_US;
use super::{CALLER, CLIENTS, Config, Kind, Msg, Node, Note, Op, SERVERS, SERVICES, Scenario as Traffic};
use crate::client_model::{Answered, Frontend, RequestMatcher};
use crate::wire::network_us;

/// Returns a kind's name in the ledger.
pub(super) const fn noun(kind: Kind) -> &'static str {
    match kind {
        Kind::Payment => "payment",
        Kind::Shipping => "shipment",
        Kind::High => "high-priority call",
        Kind::Medium => "medium-priority call",
        Kind::Low => "low-priority call",
    }
}

#[derive(Clone, Default)]
pub(super) struct BulkheadClients {
    requests: RequestMatcher,
}

impl ClientModel<BulkheadLab> for BulkheadClients {
    const UNIT: &'static str = "call";

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &BulkheadOracle, ledger: &mut ClientLedger) {
        self.requests.feed(record, world, ledger);
        if matches!(record.event, Event::Command(Command::Request { op: Op::Call(_, 2..), .. })) {
            // A burst is a brief overload.
            ledger.disturb();
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let network_us = round_trip_us(cluster);
        let work_us = config.kinds().iter().map(|&kind| config.work_us(kind)).fold(SERVICE_US, u64::max);
        let timeout_us = config.patience_us * 5 / 4 + network_us;
        ServiceLimits::new(2 * work_us + 3 * network_us, 2 * timeout_us + 20 * config.request_interval_us)
            .with_timeout(timeout_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        _: &BulkheadOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        let Some(&kind) = config.kinds().iter().find(|&&kind| noun(kind) == flow.kind) else { return Ok(()) };
        health.path(&[flow.client, CALLER, kind.service()])?;
        let Some(mode) = world.node(kind.service()).and_then(Node::service) else { return Ok(()) };
        let call_us = config.work_us(kind).max(network_us(world, CALLER, kind.service()) + SERVICE_US);
        mode.check_call(call_us, config.patience_us)?;
        // Kinds are drawn at random, so one of them can get all requests for a while.
        let affordable_us = u64::from(config.workers) * config.request_interval_us;
        // After restarts, all clients may send at the same moment.
        let fits_burst = config.workers + config.queue >= CLIENTS
            && u64::from(CLIENTS.div_ceil(config.workers)) * call_us < config.patience_us;
        if config.scenario != Traffic::Steady {
            Ok(())
        } else if call_us > affordable_us || !fits_burst {
            Err(Cause::Other("the thread pool is too small for the load"))
        } else if call_us + mode.extra_delay_us() > affordable_us {
            Err(Cause::Other("a slow service fills its thread pool"))
        } else if !config.bulkheads && SERVICES.into_iter().any(|service| holds_threads(service, affordable_us, world))
        {
            Err(Cause::Other("calls to another service fill the shared thread pool"))
        } else {
            Ok(())
        }
    }
}

/// Returns whether calls to a service may take longer than its share of the threads can afford.
fn holds_threads(service: NodeId, affordable_us: u64, world: &World<Node>) -> bool {
    let Some(mode) = world.node(service).and_then(Node::service) else { return true };
    let is_reachable = !world.is_paused(service) && world.link_up(CALLER, service) && world.link_up(service, CALLER);
    !is_reachable || network_us(world, CALLER, service) + SERVICE_US + mode.extra_delay_us() > affordable_us
}

impl Frontend for Node {
    const SERVERS: u32 = SERVERS;

    fn requests(msg: &Msg) -> Option<(&'static str, u32)> {
        let Msg::Request { kind, calls } = *msg else { return None };
        Some((noun(kind), calls))
    }

    fn service(msg: &Msg) -> Option<Service> {
        let Msg::Response(outcome) = *msg else { return None };
        Some(Service::served_if(outcome == Outcome::Succeeded))
    }

    fn answered(note: &Note) -> Option<Answered> {
        let Note::Ended { call, .. } = note else { return None };
        Some(Answered::Call(call.id.number))
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::bulkhead::ENTRY;

    const FIGURES: [&str; 3] = ["client-served", "client-failed", "client-waiting"];

    #[test]
    fn payments_do_not_hide_an_outage_of_shipments() {
        let run = Scenario::<BulkheadLab>::new(&ENTRY).at_ms(1_000, cmd::cut("n1", "n3")).run_until_ms(20_000);
        assert_eq!(run.service_text(), "No shipment has succeeded for 18 s: the link between n1 and n3 is cut");
        assert_eq!(run.metrics(FIGURES), [188, 203, 9]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn each_call_of_a_batch_counts() {
        let run = Scenario::<BulkheadLab>::new(&ENTRY).set("scenario=payment").run_until_ms(600);
        assert_eq!(run.service_text(), "2 of the last 10 calls failed");
        assert_eq!(run.metrics(FIGURES), [8, 2, 0]);
        assert!(!run.service().is_violated());
    }
}
