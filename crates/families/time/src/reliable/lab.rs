//! The setup, narration and diagram settings that the labs on reliable links share.

use lab::prelude::*;
use sim::Protocol;
use view::lens::annotation::Dot;

use super::{Packet, ReliableNode};

/// Returns the retransmission timeout: at least `min_us`, and well over a round trip.
pub fn retry_us(run: RunConfig<'_>, min_us: u64) -> u64 {
    min_us.max(3 * run.range_us(&LATENCY).1)
}

/// Returns a cluster whose disks sync instantly, so that they do not clutter the diagram.
pub fn cluster(nodes: u32) -> ClusterConfig {
    ClusterConfig { disk_sync_us: (0, 0), ..ClusterConfig::of(nodes) }
}

/// Picks one of the first `nodes` nodes at random.
pub fn random_node(random: &mut Stream, nodes: u32) -> NodeId {
    NodeId(random.range(0, u64::from(nodes) - 1) as u32)
}

/// Returns the service limits for work that usually takes `usual_us`, and may need retransmissions.
pub const fn limits(usual_us: u64, retry_us: u64) -> ServiceLimits {
    ServiceLimits::new(usual_us, 2_000_000 + 4 * (usual_us + retry_us))
}

/// Checks all members and the links between them.
pub fn all_healthy(health: Health<'_>, members: u32) -> Result<(), Cause> {
    health.mesh(&(0..members).map(NodeId).collect::<Vec<_>>())
}

/// Hides timestamps, acknowledgments and disk syncs in a diagram.
pub fn without_plumbing(conversation: Conversation) -> Conversation {
    Conversation { clocks: &[], omitted_kinds: &["ack", "synced", "clock"], ..conversation }
}

/// Returns the operation that this step refused because its node is stopped, if any.
pub fn refused<P: Protocol>(record: &Record<P>) -> Option<&P::Op> {
    let Event::Command(Command::Request { op, .. }) = &record.event else { return None };
    record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Refused(_))).then_some(op)
}

/// Narrates a step that is not specific to the lab, such as a boot, a retransmission or an acknowledgment.
pub fn narrate_plumbing<T: Named, P: ReliableNode<T>>(record: &Record<P>, names: &Names) -> Narration {
    let action = match &record.event {
        Event::Boot(_) | Event::Command(Command::Restart(_)) => return routine("starts"),
        Event::Timer { timer, .. } if *timer == P::RETRY => {
            return routine("sends again").because("no acknowledgment has come").drawn("retry", Dot::Minor);
        }
        Event::Deliver { id, msg: Packet::Ack(_) } => format!("gets {}’s acknowledgment", names.of(id.from)),
        Event::Deliver { id, msg } => format!("receives {}’s {} message", names.of(id.from), msg.name()),
        Event::Command(_) => "ignores the request, because it is not in the group".to_owned(),
        _ => "has nothing to do yet".to_owned(),
    };
    routine(action).drawn("", Dot::Minor)
}

/// Narrates a step with several events by the most important one, and gives each event its own dot.
pub fn narrate_parts(parts: Vec<Narration>) -> Option<Narration> {
    let main = parts.iter().max_by_key(|part| part.weight)?.clone();
    Some(if parts.len() > 1 { main.in_parts(parts) } else { main })
}

/// Fails the requests of a crashed node that had not reached its disk. Its durable requests stay open.
pub fn fail_undone<P: Protocol>(record: &Record<P>, ledger: &mut ClientLedger, is_durable: impl Fn(u64) -> bool) {
    let Event::Command(Command::Crash(node)) = record.event else { return };
    let undone: Vec<u64> = ledger.waiting(node).map(|(id, ..)| id).filter(|&id| !is_durable(id)).collect();
    for id in undone {
        ledger.end(node, id, Service::Failed);
    }
}
