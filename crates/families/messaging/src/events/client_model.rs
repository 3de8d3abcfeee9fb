//! The command handlers' jobs in the client ledger.

use lab::prelude::*;

use super::handler::RESEND_US;
use super::{Handler, Host, Reply, STORE, StoreNote};

/// Any job of a handler. They share one queue, so they fail together.
pub const COMMAND: &str = "command";

/// One handler's jobs, which are numbered in the order in which they run.
#[derive(Clone, Copy, Default)]
struct Jobs {
    begun: u64,
    ended: u64,
    conflict: LastSeen,
}

#[derive(Clone, Default)]
pub struct HandlerClients {
    /// By node.
    jobs: Vec<Jobs>,
    /// The number of appends that clients have seen acknowledged.
    acknowledged: u64,
}

impl HandlerClients {
    /// Enters a client's step, given its notes and its handler, which is `None` while it is down.
    pub fn observe<'a>(
        &mut self,
        client: NodeId,
        handler: Option<&Handler>,
        notes: impl Iterator<Item = &'a StoreNote>,
        now_us: u64,
        ledger: &mut ClientLedger,
    ) {
        if self.jobs.len() <= client.index() {
            self.jobs.resize(client.index() + 1, Jobs::default());
        }
        let jobs = &mut self.jobs[client.index()];
        let Some(handler) = handler else {
            *jobs = Jobs::default();
            return ledger.abandon(client);
        };
        for note in notes {
            match note {
                StoreNote::Finished { reply: Reply::Dropped, .. } => ledger.record(client, COMMAND, Service::Failed),
                // Refusing an overdraft is the right answer.
                StoreNote::Finished { reply, .. } => {
                    let service = if matches!(reply, Reply::Refused(_)) { Service::Declined } else { Service::Served };
                    ledger.end(client, jobs.ended, service);
                    (jobs.ended, jobs.conflict) = (jobs.ended + 1, LastSeen::default());
                    self.acknowledged += u64::from(matches!(reply, Reply::Accepted(_)));
                }
                StoreNote::Retried(_) => jobs.conflict.mark(now_us),
                _ => {}
            }
        }
        while jobs.begun < jobs.ended + handler.jobs.len() as u64 {
            ledger.begin(client, jobs.begun, COMMAND);
            jobs.begun += 1;
        }
    }

    /// A command takes a load and an append, and may lose to each other client once.
    pub fn limits(clients: u32, cluster: &ClusterConfig) -> ServiceLimits {
        let usual_us = 2 * u64::from(clients + 1) * round_trip_us(cluster);
        ServiceLimits::new(usual_us, 2 * (RESEND_US + usual_us))
    }

    pub fn can_serve<P: Host>(&self, client: NodeId, health: Health<'_>, world: &World<P>) -> Result<(), Cause> {
        health.path(&[client, STORE])?;
        let attempt_us = RESEND_US + 4 * round_trip_us(world.cluster());
        if self.jobs.get(client.index()).is_some_and(|jobs| jobs.conflict.is_within(attempt_us, world.time_us())) {
            return Err(Cause::Other("other clients keep appending first"));
        }
        Ok(())
    }

    /// The store is not replicated, so all events go with its disk.
    pub fn lost_writes<P: Host>(&self, world: &World<P>) -> u64 {
        if world.presence(STORE) == sim::Presence::Present { 0 } else { self.acknowledged }
    }
}
