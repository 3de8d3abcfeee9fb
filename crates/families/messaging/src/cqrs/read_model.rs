//! The query side: a read model applies events in order, and holds a query back until it has the version that the query needs.
//!
//! It saves nothing. After a crash or a rebuild, it replays the stream.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, Set, bug};

use super::{BALANCE, Msg, Node, Note, Op, QueryId, Ret, Timer, View, workload};
use crate::events::account::Change;
use crate::events::{ACCOUNT, BATCH_MAX, Batch, STORE, StoreMsg};

/// The silence after which it asks the store again, in case an event was lost.
const POLL_US: u64 = 1_000_000;
/// The most events that wait to be applied. Later ones are fetched again.
const INBOX_MAX: u64 = 4_096;
/// The most queries that wait. Clients repeat the others.
const PARKED_MAX: usize = 16_384;

/// An event that has arrived and is not applied yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Pending {
    change: Change,
    due_us: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct ReadModel {
    pub view: View,
    /// The waiting queries, ordered by the version that they need.
    pub parked: Set<(u64, QueryId)>,
    /// The version that it had before the latest rebuild.
    pub rebuild_until: u64,
    inbox: Map<u64, Pending>,
    /// The version up to which every event has arrived.
    received: u64,
}

impl Actor<Node> for ReadModel {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let model = Self::default();
        model.follow(fx);
        model
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Query { id, needs } => self.on_query(id, needs, fx),
            Msg::Events { batch, appended_us } => self.on_events(&batch, &appended_us, fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if timer == Timer::Poll {
            self.follow(fx);
        } else {
            self.project(fx);
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if op != Op::Rebuild {
            return fx.reply(id, Ret::Dropped);
        }
        // The stream is the source of truth, so nothing is lost. Waiting queries stay.
        self.rebuild_until = self.rebuild_until.max(self.view.version);
        (self.view, self.inbox, self.received) = (View::default(), Map::new(), 0);
        self.follow(fx);
        fx.note(Note::Emptied);
        fx.reply(id, Ret::Rebuilding);
    }
}

impl ReadModel {
    fn on_query(&mut self, id: QueryId, needs: u64, fx: &mut Fx<'_, Node>) {
        // An event that is due at this very instant comes first.
        self.project(fx);
        if self.view.version >= needs || bug!(fx, no_version_wait) {
            fx.send(id.client, Msg::Answer { id, view: self.view });
        } else if !fx.config().wait_for_version {
            fx.note(Note::AnsweredEarly);
            fx.send(id.client, Msg::Answer { id, view: self.view });
        } else if self.parked.len() < PARKED_MAX && self.parked.insert((needs, id)) {
            fx.note(Note::Parked { needs, has: self.view.version });
        }
    }

    /// Applies the events that are due. One that is due early waits for those before it.
    fn project(&mut self, fx: &mut Fx<'_, Node>) {
        let before = self.view.version;
        while let Some(&Pending { change, due_us }) = self.inbox.get(&(self.view.version + 1)) {
            if due_us > fx.monotonic_us() {
                fx.set_timer(Timer::Project, due_us - fx.monotonic_us());
                break;
            }
            self.view.version += 1;
            if bug!(fx, shared_map) {
                // Queries take a different lock, so they get in between the two fields.
                self.release(fx);
            }
            self.view.value = fold(fx.me(), self.view.value, change);
            self.inbox.remove(&self.view.version);
        }
        if self.view.version > before {
            fx.note(Note::Projected(self.view.version));
        }
        if before < self.rebuild_until && self.rebuild_until <= self.view.version {
            fx.note(Note::Rebuilt(self.rebuild_until));
        }
        self.release(fx);
    }

    /// Answers the waiting queries whose version it has reached.
    fn release(&mut self, fx: &mut Fx<'_, Node>) {
        let waiting = self.parked.len();
        while let Some(&(needs, id)) = self.parked.iter().next()
            && needs <= self.view.version
        {
            self.parked.remove(&(needs, id));
            fx.send(id.client, Msg::Answer { id, view: self.view });
        }
        if self.parked.len() < waiting {
            fx.note(Note::Released(self.view.version));
        }
    }

    fn on_events(&mut self, batch: &Batch, appended_us: &[Option<u64>], fx: &mut Fx<'_, Node>) {
        let before = self.received;
        if let (Some(archive), Some(first)) = (&batch.archive, batch.records.first())
            && first.version > self.received
        {
            // The events that it lacks are archived, so it continues from their snapshot.
            let balance = archive.stream(ACCOUNT).state.balance;
            self.view = View { version: first.version, value: fold(fx.me(), balance, first.event.change) };
            (self.inbox, self.received) = (Map::new(), first.version);
        }
        for (record, &appended_us) in batch.records.iter().zip(appended_us) {
            let version = record.version;
            if version <= self.received || version > self.view.version + INBOX_MAX || self.inbox.contains_key(&version)
            {
                continue;
            }
            let due_us = if version <= self.rebuild_until {
                let previous_us = self.inbox.get(&(version - 1)).map_or(fx.monotonic_us(), |it| it.due_us);
                previous_us + workload::replay_us(self.rebuild_until)
            } else {
                fx.monotonic_us() + workload::remaining_delay_us(appended_us, fx)
            };
            self.inbox.insert(version, Pending { change: record.event.change, due_us });
        }
        while self.inbox.contains_key(&(self.received + 1)) {
            self.received += 1;
        }
        if self.received > before {
            fx.set_timer(Timer::Poll, POLL_US);
            if batch.records.len() == BATCH_MAX {
                self.follow(fx);
            }
        }
        self.project(fx);
    }

    fn follow(&self, fx: &mut Fx<'_, Node>) {
        fx.send(STORE, StoreMsg::Follow { after: self.received }.into());
        fx.set_timer(Timer::Poll, POLL_US);
    }
}

/// Returns a read model's value after one more event: the new balance, or the statement's new last entry.
fn fold(model: NodeId, value: i64, change: Change) -> i64 {
    let amount = match change {
        Change::Opened => 0,
        Change::Deposited(amount) => i64::from(amount),
        Change::Withdrawn(amount) => -i64::from(amount),
    };
    if model == BALANCE { value + amount } else { amount }
}
