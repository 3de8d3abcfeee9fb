//! One of Maelstrom's services, with a limit on its size. It is durable.

use std::rc::Rc;

use histories::errors::{TEMPORARILY_UNAVAILABLE, error};
use serde_json::Value;
use sim::hash::StableHasher;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId};

use super::limits::SERVICE_BYTES_MAX;
use super::{Cell, Msg, Node, Op, Timer};

/// The memory of a parsed value per byte of JSON, at most.
const PARSED_BYTES_PER_BYTE: usize = 40;

/// RNG stream ids.
const DRAW_STALENESS: u32 = 1;

#[derive(Clone, Debug, Hash)]
pub(super) struct Service {
    store: Rc<histories::Service>,
    /// The most bytes that each key may hold, by the key's hash.
    sizes: Map<u64, u64>,
    bytes: u64,
    pub requests: u64,
}

impl Actor<Node> for Service {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if let Some(Cell::Service(saved)) = disk.cells().first() {
            return saved.clone();
        }
        let store = Rc::new(histories::Service::named(&fx.config().addresses[fx.me().index()]));
        Self { store, sizes: Map::new(), bytes: 0, requests: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Ok(body) = serde_json::from_str::<Value>(&msg.body) else { return };
        self.requests += 1;
        let reply = if self.reserve(&body) {
            Rc::make_mut(&mut self.store).handle(from.0, &body, |low, high| fx.draw(DRAW_STALENESS, low, high))
        } else {
            let mut reply = error(TEMPORARILY_UNAVAILABLE, "the service is full");
            reply["in_reply_to"] = body["msg_id"].clone();
            reply
        };
        fx.save(Cell::Service(self.clone()));
        if body.get("msg_id").is_some() {
            fx.send_durable(from, Msg::of(&reply));
        }
    }

    fn on_timer(&mut self, _: Timer, _: &mut Fx<'_, Node>) {}

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

impl Service {
    /// Counts the room that a request may take. Returns false if there is not enough.
    fn reserve(&mut self, body: &Value) -> bool {
        let [key, value, to] = ["key", "value", "to"].map(|field| body[field].to_string());
        let size = key.len() as u64 + value.len().max(to.len()) as u64 * self.store.versions_max();
        let key = StableHasher::of(&key);
        let growth = size.saturating_sub(self.sizes.get(&key).copied().unwrap_or(0));
        if self.bytes + growth > SERVICE_BYTES_MAX {
            return false;
        }
        if growth > 0 {
            self.bytes += growth;
            self.sizes.insert(key, size);
        }
        true
    }

    /// The cost of a request, which copies the state, in ordinary steps.
    pub const fn work(&self) -> u64 {
        self.bytes / 200
    }

    pub const fn keyframe_bytes(&self) -> usize {
        self.bytes as usize * PARSED_BYTES_PER_BYTE
    }
}
