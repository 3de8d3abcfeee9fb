//! Follows each read at its client, for the clients' cards and the headlines.

use algorithms::bounded::LastN;
use lab::prelude::*;
use sim::Map;

use crate::cache::client_model::READ;
use crate::cache::{Msg, Node, Note, Timer};

/// A lower hit rate, in percent, gets a warning.
const HIT_RATE_MIN: u64 = 50;
/// A slower read gets a warning.
const SLOW_US: u64 = 1_000_000;

#[derive(Clone, Copy, Default)]
struct PendingRead {
    key: u64,
    /// The version of the newest write that had completed when it started.
    written: u64,
    /// Whether the cache has failed to answer it at once.
    missed: bool,
    /// Whether it has queried the database without a lease.
    bypassed: bool,
    /// The lease of its miss, or 0.
    lease_us: u64,
}

#[derive(Clone, Copy)]
pub(super) enum ReadResult {
    Answered { version: u64, hit: bool, stale: bool },
    TimedOut,
}

#[derive(Clone)]
pub(super) struct Reads {
    /// By read number and client. Every read ends at its timeout, which bounds the map.
    pending: Map<(u64, NodeId), PendingRead>,
    results: Map<NodeId, LastN<ReadResult, 7>>,
    /// The version of each key's newest completed write.
    written: Map<u64, u64>,
    /// 100 for a hit and 0 for any other read, recorded as soon as the client knows which it is.
    hits: Samples,
}

impl Reads {
    pub fn new() -> Self {
        Self { pending: Map::new(), results: Map::new(), written: Map::new(), hits: Samples::EMPTY }
    }

    pub fn observe(&mut self, record: &Record<Node>, window: Window) {
        match record.event {
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => {
                self.pending.retain(|(_, client), _| *client != node);
                self.results.remove(&node);
            }
            Event::Deliver { id, msg: Msg::Miss { read, lease_us, .. } } => {
                if let Some(pending) = self.miss((read, id.to), window) {
                    pending.lease_us = lease_us;
                }
            }
            Event::Deliver { id, msg: Msg::Wait(read) } => {
                self.miss((read, id.to), window);
            }
            _ => {}
        }
        for (client, note) in record.noted() {
            match *note {
                Note::Reads { read, key } => {
                    let pending = PendingRead { key, written: self.written(key), ..PendingRead::default() };
                    self.pending.insert((read, client), pending);
                }
                Note::Fetches(_) => {
                    if let Some(read) = bypassing_read(record)
                        && let Some(pending) = self.miss((read, client), window)
                    {
                        pending.bypassed = true;
                    }
                }
                Note::Got { read, version, .. } => self.end((read, client), Some(version), window),
                Note::Failed(read) => self.end((read, client), None, window),
                Note::Wrote { key, version } => {
                    self.written.insert(key, version.max(self.written(key)));
                }
                Note::Filled { .. } | Note::Discarded(_) => {}
            }
        }
    }

    /// Counts a read as a miss, once, and returns it.
    fn miss(&mut self, id: (u64, NodeId), window: Window) -> Option<&mut PendingRead> {
        let pending = self.pending.get_mut(&id)?;
        if !pending.missed {
            pending.missed = true;
            self.hits.add(window, 0);
        }
        Some(pending)
    }

    /// Ends a read with a version, or with a timeout.
    fn end(&mut self, id: (u64, NodeId), version: Option<u64>, window: Window) {
        let Some(pending) = self.pending.remove(&id) else { return };
        if !pending.missed {
            self.hits.add(window, 100);
        }
        let result = if let Some(version) = version {
            ReadResult::Answered { version, hit: !pending.missed, stale: version < pending.written }
        } else {
            ReadResult::TimedOut
        };
        self.results.entry(id.1).or_default().push(result);
    }

    /// Returns the version of a key's newest completed write, or 0.
    pub fn written(&self, key: u64) -> u64 {
        self.written.get(&key).copied().unwrap_or(0)
    }

    /// Returns whether a client still waits for the reply to this query. Read numbers alone are not unique among clients.
    pub fn is_pending(&self, read: u64, key: u64, lease_us: u64) -> bool {
        let mut candidates = self.pending.range((read, NodeId(0))..(read + 1, NodeId(0)));
        candidates.any(|(_, it)| it.key == key && if lease_us == 0 { it.bypassed } else { it.lease_us == lease_us })
    }

    /// Returns a client's latest results, oldest first.
    pub fn results(&self, client: NodeId) -> impl Iterator<Item = ReadResult> {
        self.results.get(&client).into_iter().flat_map(|results| results.iter().copied())
    }

    /// A read that is still waiting or has timed out counts as a miss.
    pub fn hit_rate(&self, window: Window) -> Headline {
        let headline = self.hits.mean_headline(Headline::percent, "Hit rate", window);
        let is_low = self.hits.within(window).count > 0 && headline.history.last() < Some(&HIT_RATE_MIN);
        headline.warn_if(is_low)
    }
}

/// Includes the reads that are still waiting, so that a hang does not look fast.
pub(super) fn slowest(ledger: &ClientLedger, window: Window) -> Headline {
    let reads = ledger.recent_of(READ);
    let mut history = reads.waits_us.peaks(window);
    let age_us = ledger.oldest_waiting_us(Some(READ)).map_or(0, |began_us| window.now_us() - began_us);
    let slowest_us = history.pop().unwrap_or(0).max(age_us);
    history.push(slowest_us);
    let headline = Headline::duration("Slowest read", history);
    if reads.failed_percent.within(window).sum > 0 {
        headline.showing("timeout").warn_if(true)
    } else {
        headline.warn_above(SLOW_US)
    }
}

/// Returns the read that gives up on the cache and queries the database in this step.
pub(super) fn bypassing_read(record: &Record<Node>) -> Option<u64> {
    let Event::Timer { timer: Timer::TimeOut(read), .. } = record.event else { return None };
    record.notes().any(|note| matches!(note, Note::Fetches(_))).then_some(read)
}
