//! The final phase of `kafka`: a client polls each log from its start up to its last known message.

use std::collections::BTreeMap;

use histories::{Op, Request};
use serde_json::{Map, Value};

/// The most keys in one poll, so that a node that asks a service for each can answer in time.
const KEYS_PER_POLL: usize = 16;

/// The offsets of a log that are still to be polled.
#[derive(Clone, Debug, Default, Hash)]
struct Unread {
    next: i64,
    last: i64,
}

/// One client's progress. It polls in rounds, each of which asks once for every unfinished log.
#[derive(Clone, Debug, Default, Hash)]
pub(crate) struct FinalPolls {
    logs: BTreeMap<String, Unread>,
    /// The keys that this round has not asked for yet.
    round: Vec<String>,
}

impl FinalPolls {
    /// Finds the last offset of each key that a send or a poll returned.
    pub fn new(history: &[Op]) -> Self {
        let mut polls = Self::default();
        for op in history {
            let Some(result) = op.result() else { continue };
            if let ("send", Some(key)) = (op.f, op.call.value[0].as_str()) {
                polls.extend_to(key, result.value.as_i64());
            } else if let ("poll", Some(logs)) = (op.f, result.value.as_object()) {
                for (key, pairs) in logs {
                    polls.extend_to(key, last_offset(pairs));
                }
            }
        }
        polls
    }

    fn extend_to(&mut self, key: &str, offset: Option<i64>) {
        if let Some(offset) = offset {
            let log = self.logs.entry(key.to_owned()).or_default();
            log.last = log.last.max(offset);
        }
    }

    pub fn is_caught_up(&self) -> bool {
        self.logs.is_empty()
    }

    pub fn is_round_over(&self) -> bool {
        self.round.is_empty()
    }

    pub fn next_request(&mut self) -> Request {
        if self.is_round_over() {
            self.round = self.logs.keys().cloned().collect();
        }
        let keys = self.round.split_off(self.round.len().saturating_sub(KEYS_PER_POLL));
        let offsets: Map<_, _> = keys.iter().map(|key| (key.clone(), self.logs[key].next.into())).collect();
        Request::with("poll", "offsets", offsets)
    }

    /// Advances past the messages of a poll, and returns whether any were new.
    pub fn on_result(&mut self, request: &Request, result: &Value) -> bool {
        let mut has_advanced = false;
        for key in request.value.as_object().into_iter().flat_map(Map::keys) {
            if let (Some(log), Some(offset)) = (self.logs.get_mut(key), last_offset(&result[key]))
                && offset >= log.next
            {
                has_advanced = true;
                if offset < log.last {
                    log.next = offset + 1;
                } else {
                    self.logs.remove(key);
                }
            }
        }
        has_advanced
    }
}

fn last_offset(pairs: &Value) -> Option<i64> {
    pairs.as_array()?.last()?[0].as_i64()
}
