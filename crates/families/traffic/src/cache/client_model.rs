//! Reads and writes in the client ledger. Reads can bypass the cache, but writes need both servers.

use lab::prelude::*;

use super::availability::{RECOVERY_US, ends_requested_write};
use super::lab::CacheLab;
use super::oracle::CacheOracle;
use super::{CACHE, CACHE_TIMEOUT_US, Config, DATABASE, Node, Note, Op, SERVERS, TIMEOUT_US, Timer, WritePolicy};
use crate::serving::{CLIENTS, check_timeout};

pub(super) const READ: &str = "read";
const WRITE: &str = "write";
/// Writes take the ids between those of two reads, because the ledger is fastest when ids ascend.
const IDS_PER_READ: u64 = 1 << 16;

#[derive(Clone, Default)]
pub(super) struct CacheClients;

impl ClientModel<CacheLab> for CacheClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, _: &CacheOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node().filter(|node| node.0 >= SERVERS) else { return };
        for note in record.notes() {
            match *note {
                Note::Reads { read, .. } => ledger.begin(node, read * IDS_PER_READ, READ),
                Note::Got { read, .. } => ledger.end(node, read * IDS_PER_READ, Service::Served),
                Note::Failed(read) => ledger.end(node, read * IDS_PER_READ, Service::Failed),
                Note::Wrote { .. } => {
                    ledger.end_oldest(node, WRITE, Service::Served);
                    if ends_requested_write(record) {
                        ledger.disturb();
                    }
                }
                _ => {}
            }
        }
        let is_command = matches!(record.event, Event::Command(Command::Request { op: Op::Write(_), .. }));
        if (is_command || matches!(record.event, Event::Timer { timer: Timer::Write, .. }))
            && let Some(client) = world.node(node).and_then(Node::client)
        {
            let queued = usize::from(client.writes.current.is_some()) + client.writes.waiting();
            if queued > ledger.waiting(node).filter(|&(_, kind, _)| kind == WRITE).count() {
                let number = client.writes.number() + queued as u64;
                ledger.begin(node, client.read * IDS_PER_READ + 1 + number % (IDS_PER_READ - 1), WRITE);
            } else if is_command {
                ledger.record(node, WRITE, Service::Failed);
            }
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = CACHE_TIMEOUT_US + 4 * config.service_us + 3 * round_trip_us(cluster);
        ServiceLimits::new(usual_us, RECOVERY_US + usual_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &CacheOracle,
    ) -> Result<(), Cause> {
        let (config, to_cache) = (world.config(), health.path(&[flow.client, CACHE]));
        if flow.kind == WRITE {
            let writer = if config.policy == WritePolicy::Aside { flow.client } else { CACHE };
            return health.path(&[writer, DATABASE]).and(to_cache);
        }
        health.path(&[flow.client, DATABASE])?;
        check_timeout(world, [flow.client, DATABASE], config.service_us, TIMEOUT_US)?;
        match to_cache {
            Err(_) if !database_suffices(config) => Err(Cause::Consequence("reads can overload the database")),
            Err(Cause::Down(_) | Cause::Removed(_) | Cause::Paused(_) | Cause::Cut(..)) => Ok(()),
            Err(cause) => Err(cause),
            Ok(()) => {
                let Some(excuse) = oracle.availability.excuse(world.time_us()) else { return Ok(()) };
                // Another client's fault matters too: it may hold a lease, or load the database.
                for client in (SERVERS..SERVERS + CLIENTS).map(NodeId) {
                    health.path(&[CACHE, client, DATABASE])?;
                }
                Err(Cause::Other(excuse))
            }
        }
    }

    fn lost_writes(&self, world: &World<Node>, oracle: &CacheOracle) -> u64 {
        oracle.lost_writes(world)
    }
}

/// Whether the database can answer all reads without the cache, with headroom for random arrivals.
fn database_suffices(config: &Config) -> bool {
    2 * config.arrivals_per_s * config.service_us <= u64::from(config.workers) * 1_000_000
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::cache::ENTRY;

    const FIGURES: [&str; 4] = ["client-served", "client-failed", "client-waiting", "client-lost-writes"];

    #[test]
    fn a_backlog_of_writes_may_keep_the_cache_cold() {
        let writes = (0..45).map(|index| cmd::request(NodeId(SERVERS + index % 3), Op::Write(1)).at_ms(1_500));
        let scenario = Scenario::<CacheLab>::new(&ENTRY).set("policy=write-through workers=1 service-ms=450");
        let mut run = scenario.at_ms(1_000, cmd::crash("n1")).commands(writes).at_ms(3_000, cmd::restart("n1")).start();
        let failed = run.run_until_ms(13_100).metric("client-failed");
        run.run_until_ms(100_000).assert_no_violation();
        assert!(run.metric("client-failed") > failed && run.service().is_normal() && !run.service().is_violated());
    }

    #[test]
    fn a_light_load_of_reads_bypasses_a_dead_cache_but_writes_wait() {
        let run = Scenario::<CacheLab>::new(&ENTRY)
            .set("arrivals-per-s=5 write-every-ms=500")
            .at_ms(2_000, cmd::crash("n1"))
            .run_until_ms(20_000);
        assert_eq!(run.service_text(), "No write has succeeded for 18 s: n1 is down");
        assert_eq!(run.metrics(FIGURES), [126, 0, 5, 0]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn removing_the_database_loses_its_writes() {
        let run = Scenario::<CacheLab>::new(&ENTRY)
            .set("write-every-ms=500")
            .at_ms(3_000, cmd::remove_node("n2"))
            .run_until_ms(10_000);
        assert_eq!(run.service_text(), "No request has succeeded for 5.4 s: n2 was removed");
        assert_eq!(run.metrics(FIGURES), [472, 363, 191, 4]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn a_cut_link_is_named() {
        let mut run =
            Scenario::<CacheLab>::new(&ENTRY).seed(7_000_431).at_ms(2_000, cmd::cut("n1", "c2").one_way()).start();
        for time_ms in (30_000..40_000).step_by(170) {
            let text = run.run_until_ms(time_ms).service_text();
            assert!(text.contains("the link between n1 and c2 is cut"), "{time_ms} ms: {text}");
        }
    }

    #[test]
    fn slow_reads_without_the_cache_are_trouble() {
        let mut session = Scenario::<CacheLab>::of_story(&ENTRY).at_ms(5_000, cmd::crash("n1")).session_at_ms(5_000);
        for time_ms in (6_000..12_000).step_by(170) {
            session.seek(time_ms * 1_000);
            let line = session.checks_summary().service.unwrap();
            assert!(line.severity == lab::runtime::summary::Severity::Warning, "{time_ms} ms: {}", line.text);
        }
    }
}
