//! The client model. It records each post, write and read in the ledger.
//!
//! Local operations need no other node. Remote ones are sent once, without retries.

use lab::prelude::*;

use super::lab::VectorClocksLab;
use super::oracle::FeedOracle;
use super::{Config, EventKind, Msg, Note, Op, Process, Register, Ret};

const POST: &str = "post";
const WRITE: &str = "write";
const REMOTE_READ: &str = "remote read";
const REMOTE_WRITE: &str = "remote write";
/// The time beyond a round trip after which a remote request counts as lost.
const TIMEOUT_MARGIN_US: u64 = 1_000_000;

/// A client, and a kind of operation.
type FlowKey = (NodeId, &'static str);

/// The client model of the vector clocks lab.
#[derive(Clone, Default)]
pub struct FeedClients {
    /// The server of each client's latest remote request of each kind.
    servers: sim::Map<FlowKey, NodeId>,
    /// The flows whose latest operation was refused, because there were too many registers or siblings.
    refused: sim::Set<FlowKey>,
    /// The number of posts by each process.
    posts: sim::Map<NodeId, u64>,
    /// The number of writes that each process has made to each register.
    writes: sim::Map<String, sim::Map<NodeId, u64>>,
}

impl FeedClients {
    /// Counts a write that `process` has accepted, and returns `Service::Served`.
    fn on_write(&mut self, flow: FlowKey, key: &str, process: &Process) -> Service {
        self.refused.remove(&flow);
        *self.writes.entry(key.to_owned()).or_default().entry(process.me).or_default() += 1;
        Service::Served
    }

    /// Marks a flow as refused, and returns `Service::Failed`.
    fn on_refusal(&mut self, flow: FlowKey) -> Service {
        self.refused.insert(flow);
        Service::Failed
    }

    /// Opens a remote request in the ledger. The request's id is `event`, the number of its send event.
    fn on_sent(&mut self, flow: FlowKey, server: NodeId, event: u64, ledger: &mut ClientLedger) {
        let (client, kind) = flow;
        self.servers.insert(flow, server);
        ledger.begin(client, event, kind);
    }

    /// Records the operations that a user's request or the workload starts in this step.
    fn on_action(&mut self, node: NodeId, record: &Record<Process>, world: &World<Process>, ledger: &mut ClientLedger) {
        for outcome in &record.outcomes {
            match (outcome, world.node(node)) {
                (Outcome::Noted(Note::Happened { stamp, kind }), Some(process)) => match kind {
                    EventKind::Posted(post) => {
                        self.posts.insert(post.id.author, post.id.number);
                        ledger.record(node, POST, Service::Served);
                    }
                    EventKind::Wrote { key, .. } => {
                        ledger.record(node, WRITE, self.on_write((node, WRITE), key, process))
                    }
                    EventKind::Get(server, _) => self.on_sent((node, REMOTE_READ), *server, stamp.event.number, ledger),
                    EventKind::Put { server, .. } => {
                        self.on_sent((node, REMOTE_WRITE), *server, stamp.event.number, ledger)
                    }
                    _ => {}
                },
                (Outcome::Replied { ret: Ret::TooManyRegisters, .. }, _) => {
                    if let Some(kind) = requested_kind(record) {
                        ledger.record(node, kind, self.on_refusal((node, kind)));
                    }
                }
                (Outcome::Refused(_), _) => {
                    if let Some(kind) = requested_kind(record) {
                        ledger.record(node, kind, Service::Failed);
                    }
                }
                _ => {}
            }
        }
    }
}

impl ClientModel<VectorClocksLab> for FeedClients {
    const UNIT: &'static str = "operation";
    const STORES_DATA: bool = true;

    fn observe(&mut self, record: &Record<Process>, world: &World<Process>, _: &FeedOracle, ledger: &mut ClientLedger) {
        let Some(node) = record.event.node() else { return };
        match &record.event {
            Event::Deliver { msg: Msg::GetReply { .. }, .. } => ledger.end_oldest(node, REMOTE_READ, Service::Served),
            // A remote write has no acknowledgment, so it ends at its server.
            Event::Deliver { id, msg: Msg::Put { stamp, key, .. } } => {
                let service = match world.node(node) {
                    Some(server) if !record.notes().any(|note| matches!(note, Note::Refused)) => {
                        self.on_write((id.from, REMOTE_WRITE), key, server)
                    }
                    _ => self.on_refusal((id.from, REMOTE_WRITE)),
                };
                ledger.end(id.from, stamp.event.number, service);
            }
            Event::Deliver { .. } => {}
            _ => self.on_action(node, record, world, ledger),
        }
    }

    fn limits(&self, _: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let timeout_us = TIMEOUT_MARGIN_US + round_trip_us(cluster);
        ServiceLimits::new(2 * round_trip_us(cluster), 2 * timeout_us).with_timeout(timeout_us)
    }

    fn can_serve(&self, flow: ClientFlow, health: Health<'_>, _: &World<Process>, _: &FeedOracle) -> Result<(), Cause> {
        if let Some(&server) = self.servers.get(&(flow.client, flow.kind)) {
            health.path(&[flow.client, server])?;
        }
        if self.refused.contains(&(flow.client, flow.kind)) {
            Err(Cause::Other("there are too many registers or siblings"))
        } else {
            Ok(())
        }
    }

    fn lost_writes(&self, world: &World<Process>, _: &FeedOracle) -> u64 {
        // Nothing is on disk. Data survives only in a running process, or in a message in flight from the data's
        // author.
        let flights = world.flights();
        let processes = || world.node_ids().filter_map(|node| world.node(node));
        let is_gone = |author| {
            processes().all(|process| process.me != author)
                && flights.iter().all(|flight| flight.msg.stamp().event.process != author)
        };

        let mut lost = 0;
        for (&author, &count) in self.posts.iter().filter(|(author, _)| is_gone(**author)) {
            let held = processes().flat_map(|process| process.feed.held_back()).filter(|post| post.id.author == author);
            let kept =
                processes().map(|process| process.feed.delivered().get(author)).chain(held.map(|post| post.id.number));
            lost += count.saturating_sub(kept.max().unwrap_or(0));
        }

        for (key, writers) in &self.writes {
            let contexts: Vec<_> =
                processes().filter_map(|process| process.registers.get(key)).map(Register::context).collect();
            for (&writer, &count) in writers.iter().filter(|(writer, _)| is_gone(**writer)) {
                lost += count.saturating_sub(contexts.iter().map(|context| context.get(writer)).max().unwrap_or(0));
            }
        }
        lost
    }
}

/// Returns the kind of work that a request command asks for.
const fn requested_kind(record: &Record<Process>) -> Option<&'static str> {
    let Event::Command(Command::Request { op, .. }) = &record.event else { return None };
    match op {
        Op::Post(_) | Op::Reply(_) => Some(POST),
        Op::Write(..) => Some(WRITE),
        Op::Get(..) => Some(REMOTE_READ),
        Op::Put(..) => Some(REMOTE_WRITE),
        Op::Local | Op::Tell(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::vector_clocks::ENTRY;

    #[test]
    fn a_remote_read_fails_across_a_cut() {
        let run = Scenario::<VectorClocksLab>::new(&ENTRY)
            .set("act-every-ms=0")
            .at_ms(100, cmd::cut("n1", "n2"))
            .at_ms(200, cmd::request("n1", Op::Get(NodeId(1), "a".into())))
            .run_until_ms(3_000);

        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([0, 1, 0], "The last operation failed: the link between n1 and n2 is cut")
        );
    }

    #[test]
    fn data_that_reached_no_other_process_is_lost_in_a_crash() {
        let run = Scenario::<VectorClocksLab>::new(&ENTRY)
            .set("nodes=2 act-every-ms=0")
            .at_ms(10, cmd::request("n1", Op::Write("a".into(), 1)))
            .at_ms(100, cmd::cut("n1", "n2"))
            .at_ms(200, cmd::request("n1", Op::Post("hi".into())))
            .at_ms(200, cmd::request("n1", Op::Write("a".into(), 2)))
            .at_ms(300, cmd::crash("n1"))
            .at_ms(400, cmd::restart("n1"))
            .run_until_ms(3_000);

        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(run.metric("client-lost-writes"), 2);
        assert_eq!((figures, run.service_text().as_str()), ([3, 0, 0], "3 operations have succeeded"));
    }
}
