//! Applies a handler's effects: messages, replies, disk writes, timers and notes.
//!
//! The inlining attributes follow the policy that is described in `step.rs`.

use crate::disk::Write;
use crate::network::{LossReason, MessageId, NodeId};
use crate::protocol::{Effect, Protocol};
use crate::world::record::{FlightSlot, Outcome};

use super::links::Transmission;
use super::timers::Placement;
use super::{Deferred, DurableEffect, World};

impl<P: Protocol> World<P> {
    /// Applies the effects that a handler has emitted, in order.
    #[inline(never)]
    pub(super) fn apply_effects(&mut self, node: NodeId) {
        // Popping leaves the buffer where it is; draining would have to move it out of `self` and back.
        self.effects.0.reverse();
        while let Some(effect) = self.effects.0.pop() {
            self.apply(node, effect);
        }
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn apply(&mut self, node: NodeId, effect: Effect<P>) {
        match effect {
            Effect::Send { to, msg, durable: false } => self.transmit(node, to, msg, self.net.step),
            Effect::Send { to, msg, durable: true } => {
                self.when_durable(node, DurableEffect::Message { to, msg });
            }
            Effect::Reply { id, ret, durable: false } => self.outcomes.push(Outcome::Replied { id, ret }),
            Effect::Reply { id, ret, durable: true } => self.when_durable(node, DurableEffect::Reply { id, ret }),
            Effect::Write(write) => self.issue_write(node, write),
            Effect::SetTimer { timer, after_us } if P::waits_for_disk(timer) => {
                self.cancel_timer(node, timer);
                self.when_durable(node, DurableEffect::Timer { timer, after_us });
            }
            Effect::SetTimer { timer, after_us } => self.start_timer(node, timer, after_us),
            Effect::CancelTimer(timer) => self.cancel_timer(node, timer),
            Effect::Note(note) => self.outcomes.push(Outcome::Noted(note)),
        }
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn issue_write(&mut self, node: NodeId, write: Write<P>) {
        let due_us = self.net.issue_write(node, P::transfer_us(&write, &self.config));
        self.nodes[node.index()].unsynced.0.push_back(write.clone());
        self.outcomes.push(Outcome::Wrote { write, due_us });
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn start_timer(&mut self, node: NodeId, timer: P::Timer, after_us: u64) {
        let due_us = self.set_timer(node, timer, after_us);
        self.outcomes.push(Outcome::TimerSet { timer, due_us });
    }

    fn cancel_timer(&mut self, node: NodeId, timer: P::Timer) {
        if let Some(position) = self.nodes[node.index()].timer_position(timer) {
            self.nodes[node.index()].timers.remove(position);
            self.net.cancel_timer(node, position);
        }

        if P::waits_for_disk(timer) {
            let deferred = &mut self.nodes[node.index()].deferred.0;
            for _ in 0..deferred.len() {
                if let Some(oldest) = deferred.pop_front()
                    && !matches!(oldest.effect, DurableEffect::Timer { timer: other, .. } if other == timer)
                {
                    deferred.push_back(oldest);
                }
            }
        }
    }

    /// Applies an effect now if all of the node's writes are synced, and defers it otherwise.
    #[inline(never)]
    fn when_durable(&mut self, node: NodeId, effect: DurableEffect<P>) {
        match self.net.machines[node.index()].drive.last_unsynced() {
            Some(write_number) => {
                self.nodes[node.index()].deferred.0.push_back(Deferred { write_number, cause: self.net.step, effect });
                self.outcomes.push(Outcome::Waiting);
            }
            None => self.apply_durable(node, effect, self.net.step),
        }
    }

    /// Applies the deferred effects whose writes are now synced. Callers skip a paused process until it resumes.
    pub(super) fn release_deferred(&mut self, node: NodeId) {
        let synced = self.net.machines[node.index()].drive.last_synced();
        while let Some(deferred) =
            self.nodes[node.index()].deferred.0.pop_front_if(|deferred| deferred.write_number <= synced)
        {
            // The cause is the step that emitted the effect, not the sync.
            self.apply_durable(node, deferred.effect, deferred.cause);
        }
    }

    #[inline(never)]
    fn apply_durable(&mut self, node: NodeId, effect: DurableEffect<P>, cause: u64) {
        match effect {
            DurableEffect::Message { to, msg } => self.transmit(node, to, msg, cause),
            DurableEffect::Reply { id, ret } => self.outcomes.push(Outcome::Replied { id, ret }),
            // The guard lets the compiler drop this arm for protocols whose timers never wait for the disk.
            DurableEffect::Timer { timer, after_us } if P::waits_for_disk(timer) => {
                self.start_timer(node, timer, after_us)
            }
            DurableEffect::Timer { .. } => {}
        }
    }

    /// Starts or reschedules a timer, and returns its deadline in true time.
    #[inline(never)]
    pub(super) fn set_timer(&mut self, node: NodeId, timer: P::Timer, after_us: u64) -> u64 {
        let position = self.nodes[node.index()].timer_position(timer);
        let (due_us, placement) = self.net.set_timer(node, position, after_us);
        if placement == Placement::Last {
            let timers = &mut self.nodes[node.index()].timers;
            if let Some(position) = position {
                timers.remove(position);
            }
            timers.push(timer);
        }
        due_us
    }

    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn transmit(&mut self, from: NodeId, to: NodeId, msg: P::Msg, cause: u64) {
        let Some(id) = self.net.next_message_id(from, to) else { return };
        match self.net.fast_arrival_us(id) {
            Some(due_us) => self.add_flight(id, msg, cause, due_us),
            None => self.transmit_slow(id, msg, cause),
        }
    }

    /// Sends a message over a link that the fast path, `Net::fast_arrival_us`, does not handle.
    #[cold]
    fn transmit_slow(&mut self, id: MessageId, msg: P::Msg, cause: u64) {
        let size_bytes = if self.net.has_bandwidth_limit(id) { P::size_bytes(&msg) } else { 0 };
        let Transmission { departure_us, duplicated, loss } = self.net.transmit(id, size_bytes);

        if duplicated {
            self.depart(MessageId { copy: 1, ..id }, msg.clone(), cause, departure_us);
        }
        match loss {
            Some(why) => self.outcomes.push(Outcome::Lost { id, msg, why, passed_ppm: None }),
            None => self.depart(id, msg, cause, departure_us),
        }
    }

    /// Puts a message in flight that leaves its sender at `departure_us`.
    #[inline(never)]
    pub(super) fn depart(&mut self, id: MessageId, msg: P::Msg, cause: u64, departure_us: u64) {
        self.add_flight(id, msg, cause, self.net.arrival_us(id, departure_us));
    }

    /// Puts a message in flight that arrives at `due_us`.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    fn add_flight(&mut self, id: MessageId, msg: P::Msg, cause: u64, due_us: u64) {
        let slot = self.net.add_flight(id, cause, due_us);
        match self.messages.get_mut(slot as usize) {
            Some(payload) => *payload = Some(msg),
            None => self.messages.push(Some(msg)),
        }
        self.outcomes.push(Outcome::Sent { id, due_us, slot: FlightSlot(slot) });
    }

    /// Frees a message's slot, and returns its id, the step that sent it and its payload.
    #[cfg_attr(not(target_family = "wasm"), inline(always))]
    pub(super) fn remove_flight(&mut self, slot: u32) -> (MessageId, u64, P::Msg) {
        let (id, cause) = self.net.remove_flight(slot);
        let msg = self.messages[slot as usize].take().expect("a message in flight has a payload");
        (id, cause, msg)
    }

    /// Drops the messages in these slots and records each as lost.
    #[inline(never)]
    pub(super) fn drop_messages(&mut self, slots: &[u32], why: LossReason) {
        for &slot in slots {
            let passed_ppm = self.net.progress_ppm(slot);
            let (id, _, msg) = self.remove_flight(slot);
            self.outcomes.push(Outcome::Lost { id, msg, why, passed_ppm });
        }
    }
}
