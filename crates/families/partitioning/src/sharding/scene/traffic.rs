//! The recent writes and scans, and the headlines made of them.

use algorithms::bounded::LastN;
use lab::prelude::*;

use crate::sharding::lab::{PACE, ShardingLab};
use crate::sharding::workload::HOT_STREAK;
use crate::sharding::{Access, CallId, Key, Msg, Node, Note, Op, ROUTER};
use algorithms::shard_map::{Shard, ShardMap};

/// The number of writes and scans that the figures cover.
const WRITES: usize = HOT_STREAK as usize;
const SCANS: u64 = 100;
/// Fewer writes say nothing about the balance.
const WRITES_MIN: usize = 8;

#[derive(Clone, Copy)]
pub(super) struct Write {
    pub key: Key,
    /// The shard that it was routed to.
    pub shard: Shard,
    time_us: u64,
}

/// A range scan that the user asked for.
#[derive(Clone, Copy)]
pub(super) struct RangeScan {
    pub asked: u64,
    pub shards: u64,
    pub time_us: u64,
}

#[derive(Clone)]
pub(super) struct Traffic {
    last_id: CallId,
    writes: LastN<Write, WRITES>,
    /// The busiest shard's share of the recent writes, in percent.
    busiest: Level,
    /// The oracle's count of slow scans when each recent scan began.
    slow_before: LastN<u64, { SCANS as usize }>,
    /// The share of the recent scans that were slow, in percent.
    pub slow_scans: Level,
    /// The share of the keys that the latest move relocated, in percent.
    moved: Level,
    pub range_scan: Option<RangeScan>,
    /// The key of the user's latest read or write, and the time of that request.
    requested: Option<(Key, u64)>,
    turned_hot_us: Option<u64>,
    /// The epoch of the latest redirect, and the time of that epoch's first one.
    redirect: Option<(u64, u64)>,
}

impl Traffic {
    pub fn new() -> Self {
        Self {
            last_id: 0,
            writes: LastN::new(),
            busiest: Level::new(PACE.window_us),
            slow_before: LastN::new(),
            slow_scans: Level::new(PACE.window_us),
            moved: Level::new(PACE.window_us),
            range_scan: None,
            requested: None,
            turned_hot_us: None,
            redirect: None,
        }
    }

    pub fn observe(&mut self, record: &Record<Node>, LabContext { world, oracle, .. }: LabContext<'_, ShardingLab>) {
        let (time_us, slow) = (record.time_us, oracle.slow_scans());
        // Writes that an earlier map routed say nothing about the balance of this one.
        if record.notes().any(|note| matches!(note, Note::Switched { .. })) {
            self.writes = LastN::new();
        }
        if let Some(router) = world.node(ROUTER).and_then(Node::router) {
            let routing = &router.mover.plan.routing;
            for (_, msg) in record.sent(world) {
                if let Msg::Request { key, .. } = *msg
                    && matches!(record.event, Event::Command(Command::Request { op: Op::Get(_) | Op::Put(_), .. }))
                {
                    self.requested = Some((key, time_us));
                }
                match *msg {
                    Msg::Request { id, access: Access::Put, key } if id > self.last_id => {
                        self.last_id = id;
                        self.writes.push(Write { key, shard: routing.map.shard_of(&key), time_us });
                        let shares = self.recent_writes(world).map(|write| self.share(|it| it == write.shard, world));
                        let busiest = shares.max().unwrap_or(0);
                        if self.writes.len() >= WRITES_MIN {
                            self.busiest.set(time_us, busiest);
                        }
                    }
                    Msg::Scan { id, .. } if id > self.last_id => {
                        self.last_id = id;
                        self.slow_before.push(slow);
                        if matches!(record.event, Event::Command(Command::Request { .. })) {
                            let metrics = oracle.metrics();
                            self.range_scan =
                                Some(RangeScan { asked: metrics.scan_fan_out, shards: metrics.shards, time_us });
                        }
                    }
                    Msg::Redirect { .. } if self.redirect.is_none_or(|(epoch, _)| epoch < routing.epoch) => {
                        self.redirect = Some((routing.epoch, time_us));
                    }
                    _ => {}
                }
            }
        }
        if let Some(before) = self.slow_before.front() {
            self.slow_scans.set(time_us, ((slow - before) * 100 / self.slow_before.len() as u64).min(100));
        }
        if let Some(switch) = oracle.switch {
            self.moved.set(time_us, switch.percent());
        }
        if record.notes().any(|note| matches!(note, Note::HotShard(_))) {
            self.turned_hot_us = Some(time_us);
        }
    }

    /// Returns the latest writes, oldest first. They fade once the writes stop.
    pub fn recent_writes(&self, world: &World<Node>) -> impl Iterator<Item = &Write> {
        let age_us = PACE.window_us.max(2 * WRITES as u64 * world.config().write_interval_us);
        let since_us = world.time_us().saturating_sub(age_us);
        self.writes.iter().filter(move |write| write.time_us >= since_us)
    }

    /// Returns the key that the bar marks: the one that the user has just asked for, or else the latest write's.
    pub fn marked_key(&self, world: &World<Node>) -> Option<Key> {
        match self.requested {
            Some((key, time_us)) if world.time_us() <= time_us + PACE.window_us => Some(key),
            _ => self.recent_writes(world).last().map(|write| write.key),
        }
    }

    /// Returns the percentage of the recent writes that went to the shards that pass a test.
    pub fn share(&self, test: impl Fn(Shard) -> bool, world: &World<Node>) -> u64 {
        let count = self.recent_writes(world).filter(|write| test(write.shard)).count();
        (count * 100).checked_div(self.recent_writes(world).count()).unwrap_or(0) as u64
    }

    /// Returns the shard that took all recent writes and still owns their keys, unless it is the only shard.
    pub fn hot_shard(&self, map: &ShardMap, world: &World<Node>) -> Option<Shard> {
        let shard = self.writes.back()?.shard;
        let own = self.recent_writes(world).filter(|write| write.shard == shard).count();
        let is_owner = map.shard_of(&self.writes.back()?.key) == shard;
        (own == WRITES && is_owner && map.shards().len() > 1).then_some(shard)
    }

    pub fn is_key_moment(&self, world: &World<Node>) -> bool {
        let times = [self.turned_hot_us, self.redirect.map(|(_, time_us)| time_us)];
        times.into_iter().flatten().any(|time_us| world.time_us() < time_us + PACE.key_moment_us)
    }

    pub fn headlines(
        &self,
        is_hot: bool,
        LabContext { world, oracle, .. }: LabContext<'_, ShardingLab>,
    ) -> Vec<Headline> {
        let headline = |label, level: &Level, is_known: bool, warning| {
            let headline = Headline::percent(label, level.history(world.time_us())).warn_if(warning);
            if is_known { headline } else { headline.showing("–") }
        };
        let second = if world.config().scan_interval_us > 0 {
            headline("Slow scans", &self.slow_scans, !self.slow_before.is_empty(), self.slow_scans.get() >= 50)
        } else {
            headline("Keys last moved", &self.moved, oracle.switch.is_some(), false)
        };
        vec![
            headline("Writes to busiest shard", &self.busiest, self.recent_writes(world).count() >= WRITES_MIN, is_hot),
            second,
        ]
    }
}
