//! Requests in the client ledger. The faults that a user's script tolerates are unknown, so only a healthy cluster has to serve.
//! The built-in scripts that answer from one node's state have to serve whenever that node can be reached.

use histories::errors::{ABORT, TXN_CONFLICT};
use lab::prelude::*;
use sim::Set;

use super::lab::ScriptLab;
use super::oracle::{ScriptOracle, is_result};
use super::{Config, Node, Note, starters};

/// A client has one request open at a time.
const REQUEST_ID: u64 = 0;

#[derive(Clone, Default)]
pub(super) struct ScriptClients {
    /// The clients whose latest request was aborted.
    aborted: Set<NodeId>,
    /// The servers of each client's latest two requests.
    servers: sim::Map<NodeId, [NodeId; 2]>,
}

impl ClientModel<ScriptLab> for ScriptClients {
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Node>, _: &World<Node>, _: &ScriptOracle, ledger: &mut ClientLedger) {
        for (client, note) in record.noted() {
            match note {
                Note::Invoked(invocation) => {
                    let previous = self.servers.get(&client).map_or(invocation.server, |&[latest, _]| latest);
                    self.servers.insert(client, [invocation.server, previous]);
                    ledger.begin(client, REQUEST_ID, Self::UNIT);
                }
                Note::Completed(invocation, completion, _) => {
                    ledger.end(client, REQUEST_ID, Service::served_if(is_result(invocation.f, completion)));
                    if matches!(completion.error_code(), Some(ABORT | TXN_CONFLICT)) {
                        self.aborted.insert(client);
                    } else {
                        self.aborted.remove(&client);
                    }
                }
                _ => {}
            }
        }
    }

    /// Like the check of progress, the deadline allows one more failure after the recovery time.
    fn limits(&self, config: &Config, _: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(config.timeout_us(), config.recovery_us + 3 * config.timeout_us() + 2 * config.request_us)
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &ScriptOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        if !(0..config.servers).any(|server| world.is_up(NodeId(server))) {
            return Err(Cause::Other("all nodes are down"));
        }
        if let Err(why) = oracle.health {
            if let Some(servers) = self.servers.get(&flow.client)
                && starters::answers_locally(config)
            {
                return servers.iter().try_for_each(|&server| {
                    health.path(&[flow.client, server])?;
                    oracle.fault_among(&[flow.client, server], world).map_or(Ok(()), |why| Err(Cause::Other(why)))
                });
            }
            // Name the faulty node or link if possible.
            let others = (0..config.addresses.len() as u32).map(NodeId).filter(|&node| !config.is_client(node));
            health.mesh(&others.chain([flow.client]).collect::<Vec<_>>())?;
            return Err(Cause::Other(why));
        }
        // The check of progress requires that other transactions commit.
        if self.aborted.contains(&flow.client) { Err(Cause::Other("transactions conflict")) } else { Ok(()) }
    }

    /// The elements of a set that a final read has lacked. The other workloads cannot name a lost write.
    fn lost_writes(&self, _: &World<Node>, oracle: &ScriptOracle) -> u64 {
        oracle.trail.lost.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::own_node::ENTRY;

    const FIGURES: [&str; 3] = ["client-served", "client-failed", "client-waiting"];

    #[test]
    fn a_cluster_that_is_down_serves_nobody() {
        let run = Scenario::<ScriptLab>::new(&ENTRY)
            .set("workload=echo")
            .at_ms(500, cmd::crash("n1"))
            .at_ms(500, cmd::crash("n2"))
            .at_ms(500, cmd::crash("n3"))
            .run_until_ms(5_000);
        assert_eq!(run.service_text(), "No request has succeeded for 4.4 s: all nodes are down");
        assert_eq!(run.metrics(FIGURES), [9, 18, 2]);
        assert!(!run.service().is_violated());
    }

    #[test]
    fn a_fault_elsewhere_does_not_hide_the_cause() {
        let run = Scenario::<ScriptLab>::new(&ENTRY)
            .set("workload=echo clients=2")
            .at_ms(100, cmd::crash("n3"))
            .at_ms(500, cmd::cut("c1", "n1"))
            .run_until_ms(3_000);
        assert!(run.service_text().ends_with("the link between c1 and n1 is cut"), "{}", run.service_text());
    }

    #[test]
    fn the_client_of_a_dead_node_is_named() {
        let run =
            Scenario::<ScriptLab>::new(&ENTRY).set("workload=echo").at_ms(500, cmd::crash("n1")).run_until_ms(5_000);
        assert_eq!(run.service_text(), "No request of c1 has succeeded for 4.3 s: n1 is down");
        assert_eq!(run.metrics(FIGURES), [57, 6, 2]);
        assert!(!run.service().is_violated());
    }
}
