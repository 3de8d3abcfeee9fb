//! Checks that each request in a working cluster gets its response within four message delays.

use check::works::Bounds;
use check::{At, Board};
use sim::{Command, Event, Map, NodeId, Record, World};

use super::{ANSWERED, REQUESTS_KEPT};
use crate::rate_limiting::{CLIENT, FIRST_GATEWAY, Msg, Node, PENDING_MAX, STORE};

#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    /// The requests that are owed a response, with the steps that sent them.
    owed: Map<u64, At>,
    /// The reason why no answer can be expected.
    fault: Option<&'static str>,
    /// The longest time that one message takes.
    delay_us: u64,
}

impl Answers {
    pub fn on_sent(&mut self, at: At, id: u64) {
        if self.fault.is_none() && self.owed.len() < REQUESTS_KEPT {
            self.owed.insert(id, at);
        }
    }

    pub fn check(&mut self, board: &mut Board, record: &Record<Node>, world: &World<Node>) {
        match record.event {
            Event::Command(Command::Request { .. }) => {}
            Event::Command(_) | Event::Boot(_) => {
                self.assess_cluster(world);
                // A command may have destroyed the requests that were under way.
                self.owed.clear();
            }
            Event::Deliver { msg: Msg::Response { id, .. }, .. } => _ = self.owed.remove(&id),
            Event::Deliver { id, msg: Msg::Request(_) } => self.forget_shed(id.to, world),
            _ => {}
        }
        board.meet(&ANSWERED);
        if let Some(fault) = self.fault {
            board.excuse(&ANSWERED, fault);
        } else if let Some((_, &sent)) = self.owed.first_key_value() {
            // A reordered message can take twice as long.
            let bound_us = 8 * self.delay_us + 100_000;
            board.wait_for(
                &ANSWERED,
                sent,
                bound_us,
                "every node has been working",
                "a request has no answer",
                [CLIENT],
            );
        }
    }

    /// A gateway that is full sheds its oldest requests.
    fn forget_shed(&mut self, node: NodeId, world: &World<Node>) {
        if let Some(gateway) = world.node(node).and_then(Node::gateway)
            && gateway.pending.len() == PENDING_MAX
            && let Some(oldest) = gateway.pending.iter().next()
        {
            self.owed.retain(|id, _| id >= oldest);
        }
    }

    /// Finds the longest message delay and the first fault on the links that requests take.
    fn assess_cluster(&mut self, world: &World<Node>) {
        let bounds = Bounds { way_us: u64::MAX, ..Bounds::GENEROUS };
        (self.fault, self.delay_us) = (None, 0);
        for gateway in (FIRST_GATEWAY.0..world.machine_count() as u32).map(NodeId) {
            for peer in [CLIENT, STORE] {
                self.fault = bounds.fault(world, &[gateway, peer]);
                if self.fault.is_some() {
                    return;
                }
                let delay_us = world.longest_way_us(gateway, peer).max(world.longest_way_us(peer, gateway));
                self.delay_us = self.delay_us.max(delay_us);
            }
        }
    }
}
