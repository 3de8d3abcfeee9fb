//! The latest crash and pause of each node, for a violation to cite.

use sim::{Command, Event, Map, NodeId, Protocol, Record};

#[derive(Clone, Debug, Default)]
pub(crate) struct Outages {
    crash_steps: Map<NodeId, u64>,
    pause_steps: Map<NodeId, u64>,
}

impl Outages {
    pub fn observe<P: Protocol>(&mut self, record: &Record<P>) {
        match record.event {
            Event::Command(Command::Crash(node)) => self.crash_steps.insert(node, record.step),
            Event::Command(Command::Pause(node)) => self.pause_steps.insert(node, record.step),
            _ => None,
        };
    }

    /// Returns the steps of a node's latest crash and latest pause, if they came after `step`.
    pub fn after(&self, node: NodeId, step: u64) -> impl Iterator<Item = u64> {
        let latest = [self.crash_steps.get(&node), self.pause_steps.get(&node)];
        latest.into_iter().flatten().copied().filter(move |&outage| outage > step)
    }
}
