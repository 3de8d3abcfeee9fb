//! Reads and writes of replicated registers. Every process has a replica of each register.
//!
//! A local write replaces every value in the local replica. A process can also act as a client of another process. The
//! client reads a register, keeps the causal context, and later writes with that context, however stale it has become.

use algorithms::clocks::VectorClock;
use sim::{Fx, NodeId, bug};

use super::config::{REGISTERS_MAX, SIBLINGS_MAX};
use super::register::NewWrite;
use super::{EventKind, Msg, Note, Process, Register, Ret, Version};
use crate::stamp::{EventId, Stamp};

/// The replica's side.
impl Process {
    /// Writes to the local replica. The writer has seen all the replica's values, so the write replaces them.
    pub(super) fn write_locally(&mut self, key: &str, value: u64, fx: &mut Fx<'_, Self>) -> EventId {
        let stamp = self.record_event(EventKind::Wrote { key: key.to_owned(), value }, fx);
        let context = self.registers.get(key).map_or(VectorClock::EMPTY, Register::context);
        self.write_and_replicate(&stamp, key, value, context, fx);
        stamp.event
    }

    /// Answers a client's read with all siblings, and the context that covers them.
    pub(super) fn on_get(&self, client: NodeId, stamp: Stamp, key: String, fx: &mut Fx<'_, Self>) {
        let register = self.registers.get(&key);
        let values = register.map(Register::values).unwrap_or_default();
        let context = register.map(Register::context).unwrap_or_default();

        fx.note(Note::ServedRead(values.clone(), context.clone()));
        fx.send(client, Msg::GetReply { stamp, key, values, context });
    }

    /// Applies a client's write, which replaces the values that its context covers. `stamp` is the receive event's.
    pub(super) fn on_put(
        &mut self,
        stamp: &Stamp,
        key: &str,
        value: u64,
        mut context: VectorClock,
        fx: &mut Fx<'_, Self>,
    ) {
        if bug!(fx, ignores_contexts) {
            // The write replaces nothing, so siblings pile up.
            context = VectorClock::EMPTY;
        }

        let unseen = self.registers.get(key).map_or(0, |register| register.count_unseen(&context));
        if self.has_room_for(key) && unseen < SIBLINGS_MAX {
            self.write_and_replicate(stamp, key, value, context, fx);
        } else {
            fx.note(Note::Refused);
        }
    }

    /// Applies a write, and sends all resulting siblings to the other replicas.
    fn write_and_replicate(
        &mut self,
        stamp: &Stamp,
        key: &str,
        value: u64,
        context: VectorClock,
        fx: &mut Fx<'_, Self>,
    ) {
        let register = self.registers.entry(key.to_owned()).or_default();
        let update =
            register.write(NewWrite { event: stamp.event, value, wall_us: stamp.wall_us, context }, fx.config());
        fx.note(Note::Updated { key: key.to_owned(), update });

        for peer in fx.peers() {
            let versions = register.siblings().to_vec();
            fx.send(peer, Msg::Write { stamp: stamp.clone(), key: key.to_owned(), versions });
        }
    }

    /// Merges the siblings of another replica into the local one.
    pub(super) fn merge_versions(&mut self, key: &str, versions: &[Version], fx: &mut Fx<'_, Self>) {
        let register = self.registers.entry(key.to_owned()).or_default();
        if let Some(update) = register.sync(versions, fx.config()) {
            fx.note(Note::Updated { key: key.to_owned(), update });
        }
    }

    /// Whether a register with this key exists or may be created.
    pub(super) fn has_room_for(&self, key: &str) -> bool {
        self.registers.len() < REGISTERS_MAX || self.registers.contains_key(key)
    }
}

/// The client's side.
impl Process {
    /// Starts a read at another process, unless there is no room for its context.
    pub(super) fn send_get(&mut self, server: NodeId, key: String, fx: &mut Fx<'_, Self>) -> Ret {
        if self.contexts.len() >= REGISTERS_MAX && !self.contexts.contains_key(&key) {
            return Ret::TooManyRegisters;
        }
        self.contexts.entry(key.clone()).or_default();

        let stamp = self.record_event(EventKind::Get(server, key.clone()), fx);
        let event = stamp.event;
        fx.send(server, Msg::Get { stamp, key });
        Ret::Done(event)
    }

    /// Stores the context of a read for the next write. The reply is ignored if this process has never sent a read of
    /// the key, which happens when the read was sent before a restart.
    pub(super) fn on_get_reply(&mut self, key: &str, values: Vec<u64>, context: VectorClock, fx: &mut Fx<'_, Self>) {
        if let Some(stored) = self.contexts.get_mut(key) {
            stored.clone_from(&context);
            fx.note(Note::Read(values, context));
        }
    }

    /// Sends a write to another process, with the context of the last read. Without a read, the context is empty.
    pub(super) fn send_put(&mut self, server: NodeId, key: String, value: u64, fx: &mut Fx<'_, Self>) -> EventId {
        let context = self.contexts.get(&key).cloned().unwrap_or_default();
        let kind = EventKind::Put { server, key: key.clone(), value, context: context.clone() };

        let stamp = self.record_event(kind, fx);
        let event = stamp.event;
        fx.send(server, Msg::Put { stamp, key, value, context });
        event
    }
}
