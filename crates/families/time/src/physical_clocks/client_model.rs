//! The client model. Each client expects a measurement or a correction once per poll interval, whichever side starts
//! the exchange.

use lab::prelude::*;

use super::lab::PhysicalClocksLab;
use super::oracle::PhysicalOracle;
use super::{Config, Node, Note, SERVER, Scheme, TIMEOUT_US, Timer};

const SYNC: &str = "clock sync";
/// The request id in the ledger. One id is enough, because a client waits for one sync at a time.
const SYNC_ID: u64 = 0;

/// The number of polls without a result after which a client counts as unserved.
const ROUNDS: u64 = 3;
/// Berkeley's value of `ROUNDS`. While a node is silent, a round's corrections leave together with the next round's
/// requests. About half of the corrections are then overtaken by a request, and ignored.
const BERKELEY_ROUNDS: u64 = 24;

/// The client model of the clock synchronization lab.
#[derive(Clone, Default)]
pub struct SyncClients {
    /// The longest poll interval so far, in µs. After the interval is shortened, an older timer may still be running.
    poll_max_us: u64,
    /// The time at which the server last found its clock set, and so dropped its unfinished exchanges.
    server_set_us: u64,
    /// The clients that were waiting then, and have had no result since.
    interrupted: Vec<NodeId>,
}

impl ClientModel<PhysicalClocksLab> for SyncClients {
    const UNIT: &'static str = SYNC;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &PhysicalOracle, ledger: &mut ClientLedger) {
        self.poll_max_us = self.poll_max_us.max(world.config().poll_us);

        if record.noted().any(|(node, note)| node == SERVER && matches!(note, Note::ClockSet(_))) {
            self.server_set_us = record.time_us;
            self.interrupted = world.node_ids().filter(|&node| ledger.waiting(node).next().is_some()).collect();
        }

        match record.event {
            Event::Boot(node) | Event::Timer { node, timer: Timer::Poll, .. } if node != SERVER => {
                ledger.begin(node, SYNC_ID, SYNC)
            }
            Event::Deliver { id, .. } if record.notes().any(is_sync_result) => {
                ledger.end(id.to, SYNC_ID, Service::Served);
                self.interrupted.retain(|&client| client != id.to);
            }
            _ => {}
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = self.poll_max_us.max(config.poll_us) + 2 * exchange_us(config, cluster);
        let rounds = if config.scheme == Scheme::Berkeley { BERKELEY_ROUNDS } else { ROUNDS };
        ServiceLimits::new(usual_us, rounds * (usual_us + TIMEOUT_US))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        _: &PhysicalOracle,
    ) -> Result<(), Cause> {
        health.path(&[flow.client, SERVER])?;

        let config = world.config();
        let exchange_us = exchange_us(config, world.cluster());
        let dropped_us = exchange_us..TIMEOUT_US + config.poll_us + exchange_us;
        if self.interrupted.contains(&flow.client) && dropped_us.contains(&(world.time_us() - self.server_set_us)) {
            return Err(Cause::Other("the server dropped the exchange when its clock was set"));
        }

        let timeout_us = if config.scheme == Scheme::Ptp { config.poll_us } else { config.poll_us.max(TIMEOUT_US) };
        if exchange_us >= timeout_us { Err(Cause::Other("replies come after the next poll")) } else { Ok(()) }
    }
}

/// Whether a note reports a measurement or a correction.
const fn is_sync_result(note: &Note) -> bool {
    matches!(note, Note::Measured { .. } | Note::Slewing(_) | Note::Stepped(_))
}

/// Returns the longest time from a request to its reply.
fn exchange_us(config: &Config, cluster: &ClusterConfig) -> u64 {
    round_trip_us(cluster) + 2 * config.queueing_us + config.processing_us
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::physical_clocks::ENTRY;

    #[test]
    fn each_client_syncs_once_per_poll() {
        let run = Scenario::<PhysicalClocksLab>::new(&ENTRY).run_until_ms(5_000);

        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([30, 0, 0], "30 clock syncs have succeeded"));
    }

    #[test]
    fn an_exchange_that_setting_the_servers_clock_drops_is_explained() {
        let scenario = Scenario::<PhysicalClocksLab>::opening(&ENTRY).set("serve-us=10000 wait-us=0");
        let is_serving = |&ms: &u64| !scenario.run_until_ms(ms).node("n1").serving.is_empty();
        let set_ms = (2_000..3_000).step_by(5).find(is_serving).unwrap();
        let scenario = scenario.at_ms(set_ms, cmd::clock("n1", -50_000, 0));
        let texts: Vec<String> =
            (1..15).map(|tenths| scenario.run_until_ms(set_ms + 100 * tenths).service_text()).collect();

        let stalls: Vec<&String> = texts.iter().filter(|text| text.starts_with("No clock sync")).collect();
        assert!(!stalls.is_empty() && stalls.iter().all(|text| text.ends_with("its clock was set")), "{texts:?}");
    }

    #[test]
    fn no_clock_syncs_without_the_server() {
        let run = Scenario::<PhysicalClocksLab>::new(&ENTRY).at_ms(1_000, cmd::crash("n1")).run_until_ms(10_000);

        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([6, 0, 3], "No clock sync has succeeded for 8.6 s: n1 is down")
        );
    }
}
