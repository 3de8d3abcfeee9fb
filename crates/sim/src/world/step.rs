//! The event loop: takes the next event from the queue, runs its handler and records the step.
//!
//! Native builds force the send and delivery paths inline. Otherwise a value that is passed to a call is written field
//! by field and then read whole, which causes a store-forwarding stall. Wasm builds do not force inlining: every lab
//! has its own copy of this code, so size comes first.

use crate::command::Stamped;
use crate::network::NodeId;
use crate::protocol::{Fx, Protocol};
use crate::queue::EntryKind;
use crate::world::record::{Event, Observed, Observer, Record, Sink};

use super::{Due, Node, World, digest};

impl<P: Protocol> World<P> {
    /// Returns the time of the next event in µs, discarding stale queue entries before it.
    pub fn next_event_us(&mut self) -> Option<u64> {
        self.net.next_event_us_outlined()
    }

    /// Executes the next event and notifies the observer, or returns `false` if there is none.
    pub fn step(&mut self, observer: &mut impl Observer<P>) -> bool {
        let Some(time_us) = self.net.next_event_us() else { return false };
        self.run_next(time_us, &mut Observed(observer));
        true
    }

    /// Executes the next boot, command or event that is due at or before `horizon_us`, or returns `false` if there is none.
    ///
    /// `applied` counts the commands that have been executed. `to_op` gives the protocol's form of a requested operation.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(crate) fn step_with<Op>(
        &mut self,
        (commands, applied): (&[Stamped<Op>], &mut usize),
        horizon_us: u64,
        to_op: fn(&Op) -> P::Op,
        sink: &mut impl Sink<P>,
    ) -> bool {
        if let Some(node) = self.net.next_boot() {
            self.first_boot(node, sink);
            return true;
        }

        let event_us = self.net.next_event_us();
        match Due::of(&self.net, commands.get(*applied), event_us, horizon_us) {
            Some(Due::Event(time_us)) => self.run_next(time_us, sink),
            Some(Due::Command) => {
                let Stamped { at_us, command, .. } = &commands[*applied];
                // A command whose time has passed applies now.
                self.net.advance_to(self.time_us.max(*at_us));
                self.run_command(command.map_op(&to_op), sink);
                *applied += 1;
            }
            None => return false,
        }
        true
    }

    /// Executes the next event. `time_us` must be the time that [`Self::next_event_us`] has just returned.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn run_next(&mut self, time_us: u64, sink: &mut impl Sink<P>) {
        let entry = self.net.queue.pop();
        self.net.advance_to(time_us);
        self.net.instant_events += 1;
        self.net.step += 1;

        let (cause, event) = match entry.kind {
            EntryKind::Arrival(slot) => {
                let (id, cause, msg) = self.remove_flight(slot);
                if self.is_up(id.to) {
                    self.deliver(id.from, id.to, &msg);
                    return self.record_step(Some(cause), Event::Deliver { id, msg }, sink);
                }
                (cause, Event::Vanish { id, msg })
            }
            EntryKind::Timer(node) => self.run_timer(node, entry.sequence),
            EntryKind::Sync(node) => (self.sync(node), Event::Synced(node)),
        };

        self.record_step_outlined(Some(cause), event, sink);
    }

    /// Advances the clock to `time_us` without executing an event.
    ///
    /// # Panics
    ///
    /// If an event is due at or before `time_us`, or `time_us` is in the past.
    pub fn idle_until(&mut self, time_us: u64) {
        self.net.idle_until(time_us);
    }

    /// Calls [`Self::record_step`] out of line, so that all steps except deliveries share one copy of its code.
    #[cfg_attr(not(target_family = "wasm"), inline(never))]
    pub(super) fn record_step_outlined(&mut self, cause: Option<u64>, event: Event<P>, sink: &mut impl Sink<P>) {
        self.record_step(cause, event, sink);
    }

    /// Adds the step to the digest, and passes its record on.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn record_step(&mut self, cause: Option<u64>, event: Event<P>, sink: &mut impl Sink<P>) {
        let wall_us = self.net.wall_us_of(event.node());
        let outcomes = self.outcomes.take();
        let record = Record { step: self.net.step, time_us: self.net.time_us, wall_us, cause, event, outcomes };

        digest::add_step(&record, &mut self.step_hasher);
        let spare = sink.take(record, self);
        self.outcomes.restore(spare);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn deliver(&mut self, from: NodeId, to: NodeId, msg: &P::Msg) {
        let msg = msg.clone();
        self.handle(to, |state, fx| state.on_message(from, msg, fx));
    }

    #[inline(never)]
    fn run_timer(&mut self, node: NodeId, sequence: u64) -> (u64, Event<P>) {
        let (position, cause) = self.net.expire_timer(node, sequence);
        let timer = self.nodes[node.index()].timers.swap_remove(position);
        self.handle(node, |state, fx| state.on_timer(timer, fx));
        (cause, Event::Timer { node, timer })
    }

    /// Makes the oldest write durable and returns the step that issued it.
    #[inline(never)]
    fn sync(&mut self, node: NodeId) -> u64 {
        self.nodes[node.index()].store_oldest_write();
        let cause = self.net.sync_write(node);
        if !self.is_paused(node) {
            self.release_deferred(node);
        }
        cause
    }

    #[inline(never)]
    pub(super) fn boot(&mut self, node: NodeId) {
        self.net.machines[node.index()].up = true;
        let (booting, mut fx) = self.node_and_fx(node);
        booting.state = Some(P::boot(&booting.disk, &mut fx));
        self.apply_effects(node);
    }

    /// Runs a handler on a node and applies its effects.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn handle(&mut self, node: NodeId, handler: impl FnOnce(&mut P, &mut Fx<'_, P>)) {
        let (running, mut fx) = self.node_and_fx(node);
        handler(running.state.as_mut().expect("only running nodes handle events"), &mut fx);
        self.apply_effects(node);
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn node_and_fx(&mut self, node: NodeId) -> (&mut Node<P>, Fx<'_, P>) {
        let nodes = self.nodes.len() as u32;
        let now_us = self.net.time_us;
        let machine = &mut self.net.machines[node.index()];
        let fx = Fx {
            me: node,
            incarnation: machine.incarnation,
            nodes,
            source: machine.source,
            monotonic_us: machine.clock.monotonic_us(now_us),
            wall_us: machine.clock.signed_wall_us(now_us),
            unsynced_writes: self.nodes[node.index()].unsynced.0.len(),
            config: &self.config,
            counters: &mut machine.counters,
            effects: &mut self.effects.0,
        };
        (&mut self.nodes[node.index()], fx)
    }
}
