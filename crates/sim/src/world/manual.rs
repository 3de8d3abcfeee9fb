//! Carries out [manual delivery](crate::manual). A message or timer waits by having no entry in the event queue.

use crate::manual::Manual;
use crate::network::NodeId;
use crate::protocol::Protocol;

use super::{Net, RunningTimer, World};

impl<P: Protocol> World<P> {
    /// Returns the timers of a node that wait for [`Manual::Fire`], in the order of their deadlines.
    #[must_use]
    pub fn waiting_timers(&self, node: NodeId) -> Vec<RunningTimer<P::Timer>> {
        self.waiting_positions(node).into_iter().map(|position| self.running_timer(node, position)).collect()
    }
}

impl Net {
    /// Returns whether messages and timers wait for commands. See [`Manual`].
    #[must_use]
    #[inline]
    pub const fn is_manual(&self) -> bool {
        self.manual
    }

    /// Returns the [positions](Net::timer_at) of the timers that wait for [`Manual::Fire`], in the order of their deadlines.
    #[must_use]
    pub fn waiting_positions(&self, node: NodeId) -> Vec<usize> {
        let Some(machine) = self.machines.get(node.index()).filter(|_| self.manual) else { return Vec::new() };

        let timers = &machine.timers;
        let mut positions: Vec<usize> = (0..timers.len()).filter(|&position| timers[position].is_held()).collect();
        positions.sort_unstable_by_key(|&position| (timers[position].due_us, position));
        positions
    }

    /// Returns whether a command of manual delivery would have any effect now.
    #[must_use]
    pub fn would_apply_manual(&self, command: Manual) -> bool {
        match command {
            Manual::Start => !self.manual,
            Manual::Stop => self.manual,
            Manual::Fire { node, index } => (index as usize) < self.waiting_positions(node).len(),
        }
    }

    pub(super) fn apply_manual(&mut self, command: Manual) {
        if !self.would_apply_manual(command) {
            return;
        }

        if let Manual::Fire { node, index } = command {
            let position = self.waiting_positions(node)[index as usize];
            self.machines[node.index()].timers[position].enqueue(node, &mut self.queue);
        } else {
            self.set_manual(command == Manual::Start);
        }
    }

    fn set_manual(&mut self, manual: bool) {
        self.manual = manual;
        for slot in self.all_slots() {
            let flight = self.flight_mut(slot);
            if manual {
                flight.sequence = 0;
            } else if flight.sequence == 0 && !flight.held() {
                self.reschedule(slot);
            }
        }

        for (node, machine) in (0..).map(NodeId).zip(&mut self.machines) {
            for slot in &mut machine.timers {
                if manual && !slot.is_immediate() {
                    slot.hold(&mut self.queue);
                } else if slot.is_held() {
                    slot.enqueue(node, &mut self.queue);
                }
            }
        }
    }
}
