//! A database's primary and standby. The primary sends heartbeats, and the standby takes over when they stop.

use sim::{Fx, NodeId};

use super::agenda::{Agenda, Task, Ticket};
use super::system::Component;
use super::{Cell, Msg, Node, Note};

/// The number of heartbeats within the failover time.
const HEARTBEATS: u64 = 10;

/// Returns the replica that is the primary in an epoch. Each failover begins a new one.
pub(super) const fn primary_in(epoch: u64) -> u32 {
    (epoch % 2) as u32
}

#[derive(Clone, Debug, Hash)]
pub(super) struct Failover {
    replica: u32,
    epoch: u64,
    failover_us: u64,
    next: Option<Ticket>,
}

impl Failover {
    /// Returns `None` for a component without a standby.
    pub fn new(database: &Component, me: NodeId, epoch: u64) -> Option<Self> {
        Some(Self { replica: database.replica_of(me) as u32, epoch, failover_us: database.failover_us?, next: None })
    }

    pub const fn is_primary(&self) -> bool {
        primary_in(self.epoch) == self.replica
    }

    /// Schedules a primary's next heartbeat, or a standby's takeover.
    pub fn restart_timer(&mut self, agenda: &mut Agenda, fx: &Fx<'_, Node>) {
        agenda.cancel(self.next);
        let after_us = if self.is_primary() { self.failover_us / HEARTBEATS } else { self.failover_us };
        self.next = Some(agenda.schedule(Task::Failover, after_us, fx));
    }

    pub fn on_timer(&mut self, database: &Component, agenda: &mut Agenda, fx: &mut Fx<'_, Node>) {
        if !self.is_primary() {
            self.enter(self.epoch + 1, fx);
            fx.note(Note::TookOver);
        }
        let peer = database.node(1 - self.replica as usize);
        for to in fx.config().system.callers_of(database).chain([peer]) {
            fx.send_durable(to, Msg::Heartbeat { epoch: self.epoch });
        }
        self.restart_timer(agenda, fx);
    }

    pub fn on_heartbeat(&mut self, epoch: u64, agenda: &mut Agenda, fx: &mut Fx<'_, Node>) {
        if epoch > self.epoch {
            self.enter(epoch, fx);
        }
        if epoch == self.epoch {
            self.restart_timer(agenda, fx);
        }
    }

    fn enter(&mut self, epoch: u64, fx: &mut Fx<'_, Node>) {
        self.epoch = epoch;
        fx.save(Cell::Epoch(epoch));
    }
}
