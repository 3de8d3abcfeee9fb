//! The command side's event store. It publishes each event to the read models once the event is on disk.
//!
//! There is one stream, so an event's position in the log is also its version.

use algorithms::bounded::keep_last;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, cell};

use super::{Cell, Msg, Node, Op, READ_MODELS, Ret, Timer};
use crate::events::{BATCH_MAX, RETAINED, Store, StoreMsg};

/// The most responses that wait for the disk. While it is stuck, further requests are dropped.
const BACKLOG_MAX: u32 = 512;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct PublishingStore {
    pub store: Store,
    /// The version of the newest event on disk.
    published: u64,
    /// The monotonic time at which each recent version reached the disk.
    appended_us: Map<u64, u64>,
    /// The number of requests since the disk was last known to have caught up.
    backlog: u32,
}

impl Actor<Node> for PublishingStore {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let store = Store::boot(cell!(disk, Cell::Checkpoint), disk, fx);
        Self { published: store.log.head(), store, appended_us: Map::new(), backlog: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Store(StoreMsg::Follow { after }) => self.feed(from, after, fx),
            Msg::Store(request) if self.backlog < BACKLOG_MAX => {
                let head = self.store.log.head();
                self.store.on_request(from, request, fx);
                if self.store.log.head() > head {
                    fx.set_timer(Timer::Publish(head + 1), 0);
                }
                self.store.archive(self.published, fx);
                self.backlog += 1;
                if self.backlog == BACKLOG_MAX / 2 {
                    fx.set_timer(Timer::Drained, 0);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Publish(version) = timer else {
            self.backlog = 0;
            return;
        };
        self.published = self.published.max(version);
        self.appended_us.insert(version, fx.monotonic_us());
        keep_last(&mut self.appended_us, RETAINED as usize);
        for model in READ_MODELS {
            self.feed(model, version - 1, fx);
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, Ret::Dropped);
    }
}

impl PublishingStore {
    /// Sends a read model the published events after a version.
    fn feed(&self, model: NodeId, after: u64, fx: &mut Fx<'_, Node>) {
        if after < self.published {
            let mut batch = self.store.log.feed(after, BATCH_MAX);
            batch.records.retain(|record| record.version <= self.published);
            let appended_us = batch.records.iter().map(|it| self.appended_us.get(&it.version).copied()).collect();
            fx.send(model, Msg::Events { batch, appended_us });
        }
    }
}
