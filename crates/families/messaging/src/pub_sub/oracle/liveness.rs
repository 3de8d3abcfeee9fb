//! Checks that each subscriber keeps approaching the oldest message that it has not processed.

use check::works::{Backlogs, Bounds};
use check::{At, Board, Reason};
use sim::{NodeId, Record, World};

use super::{EVERY_GROUP_GETS_ALL, Subscriber};
use crate::pub_sub::consumer::State;
use crate::pub_sub::messages::{Leadership, Logs};
use crate::pub_sub::{FETCH_MAX, Node};

#[derive(Clone, Debug, Default)]
pub struct Liveness {
    backlogs: Backlogs,
    /// The version of the controller's latest decision.
    leadership_version: u64,
    /// The longest delays that the run has been set to. A delay that began before a setting was lowered still runs its course.
    round_trip_us: u64,
    work_us: u64,
}

impl Liveness {
    /// Returns whether the premise may have changed without a command: a disk caught up, or the ISR changed while a broker is absent.
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) -> bool {
        let caught_up = self.backlogs.observe(record, world);
        let version = leadership(world).map_or(self.leadership_version, |it| it.version);
        let is_new = std::mem::replace(&mut self.leadership_version, version) != version;
        caught_up || (is_new && world.config().brokers().any(|node| is_absent(node, world)))
    }

    /// Restarts all deadlines after an intervention, and finds the subscribers that cannot make progress.
    pub fn reset(&mut self, subscribers: &mut [Subscriber], world: &World<Node>) {
        let (config, bounds) = (world.config(), Bounds::configured(world));
        let queued_writes = u64::from(config.groups * config.consumers) + 2;
        let sync_us = bounds.sync_us.max(queued_writes * world.cluster().disk_sync_us.1);
        self.round_trip_us = self.round_trip_us.max(2 * bounds.way_us + sync_us);
        self.work_us = self.work_us.max(config.work_us);
        for (index, subscriber) in subscribers.iter_mut().enumerate() {
            subscriber.obstacle = obstacle(index, &bounds, &self.backlogs, world);
            for progress in subscriber.partitions.values_mut() {
                progress.waiting_since = None;
            }
        }
    }

    pub fn check(&self, subscribers: &mut [Subscriber], logs: &Logs, at: At, world: &World<Node>, board: &mut Board) {
        let config = world.config();
        // Allow for a leader election and a rebalance, and then for one fetch from every partition in use.
        let fetched = (logs.values().filter(|log| log.end() > 0).count() * FETCH_MAX) as u64 + 1;
        let recovery_us = 3 * config.session_timeout_us + 12 * self.round_trip_us;
        let fetch_us = fetched * (self.work_us + self.round_trip_us);
        // An evicted consumer first finishes its batch.
        let bound_us = recovery_us + fetch_us + fetch_us.min(config.max_poll_interval_us);
        let can_miss_polls = fetch_us > config.max_poll_interval_us;
        let (mut is_waiting, mut excuse) = (false, None);
        for (index, subscriber) in subscribers.iter_mut().enumerate() {
            // Such a group may repeat one batch forever.
            let is_too_slow = can_miss_polls && subscriber.evicted_us.is_some_and(|it| at.time_us < it + bound_us);
            for (partition, log) in logs.iter() {
                let Some(progress) = subscriber.partitions.get_mut(partition) else { continue };
                let offset = progress.processed.first_missing(progress.owed_from);
                if config.durable && progress.processed.first_missing(0) < progress.owed_from {
                    excuse = Some("retention deleted messages before a group read them");
                }
                if offset >= log.end() {
                    progress.waiting_since = None;
                } else if subscriber.obstacle.is_some() {
                    excuse = subscriber.obstacle;
                } else if is_too_slow {
                    (excuse, progress.waiting_since) = (Some("a batch took longer than the poll interval"), None);
                } else {
                    is_waiting = true;
                    let since = *progress.waiting_since.get_or_insert(at);
                    if at.time_us > since.time_us + bound_us {
                        board.miss_with(&EVERY_GROUP_GETS_ALL, at, |_| {
                            let (group, bound_ms) = (index + 1, bound_us / 1_000);
                            let text = format!(
                                "group {group} has not processed offset {offset} of {partition}, and came no closer in {bound_ms} ms"
                            );
                            Reason::new(text).involves(config.consumers_of(index)).cites([since.step])
                        });
                    }
                }
            }
        }
        match excuse {
            Some(why) => board.excuse(&EVERY_GROUP_GETS_ALL, why),
            None if is_waiting => board.lack(&EVERY_GROUP_GETS_ALL),
            None => board.meet(&EVERY_GROUP_GETS_ALL),
        }
    }
}

/// Returns the reason why a subscriber cannot be expected to make progress. Consumers that are silent or have left are no reason,
/// as long as one remains. Neither are absent brokers, as long as the others can take over.
fn obstacle(subscriber: usize, bounds: &Bounds, backlogs: &Backlogs, world: &World<Node>) -> Option<&'static str> {
    let config = world.config();
    let is_running =
        |&node: &NodeId| world.node(node).and_then(Node::consumer).is_some_and(|it| it.state != State::Left);
    let mut consumers: Vec<NodeId> = config.consumers_of(subscriber).filter(is_running).collect();
    if consumers.is_empty() {
        return Some("a group has no running consumer");
    }
    if 4 * bounds.way_us > config.session_timeout_us {
        return Some("the session timeout is too short for the latency");
    }
    if !world.is_up(config.coordinator()) {
        return Some(if config.is_replicated() { "the controller is down" } else { "the broker is down" });
    }
    consumers.retain(|&node| !world.is_paused(node) && world.link_up(node, config.coordinator()));
    if consumers.is_empty() {
        return Some("a group’s consumers are paused or cut off");
    }
    let mut nodes = vec![config.coordinator()];
    if let Some(leadership) = leadership(world) {
        let brokers: Vec<NodeId> = config.brokers().filter(|&node| !is_absent(node, world)).collect();
        if !brokers.iter().any(|node| leadership.in_sync.contains(node)) {
            return Some("no in-sync replica is available");
        }
        if (brokers.len() as u32) < config.in_sync_for_reads() {
            return Some("fewer brokers are available than must be in sync");
        }
        nodes.extend(brokers);
    }
    let is_catching_up = nodes.iter().any(|&node| backlogs.contains(node));
    // A consumer has no use for its disk, or for its links to other consumers.
    let consumer_fault = |&consumer: &NodeId| {
        let mut links = nodes.iter().flat_map(|&server| [(consumer, server), (server, consumer)]);
        let drifts = world.clock(consumer).drift_ppm().unsigned_abs() > bounds.drift_ppm;
        links.find_map(|(from, to)| bounds.link_fault(world, from, to)).or(drifts.then_some("a clock drifts too much"))
    };
    bounds
        .fault(world, &nodes)
        .or_else(|| consumers.iter().find_map(consumer_fault))
        .or(is_catching_up.then_some("a disk is catching up"))
}

/// Returns the controller's latest decision, if there is a running controller.
fn leadership(world: &World<Node>) -> Option<&Leadership> {
    Some(&world.node(world.config().coordinator())?.controller()?.leadership)
}

/// Returns whether no other server hears from a broker, so that they go on without it.
fn is_absent(broker: NodeId, world: &World<Node>) -> bool {
    let mut others = (0..world.config().producer().0).map(NodeId).filter(|&node| node != broker);
    !world.is_up(broker) || world.is_paused(broker) || others.all(|node| !world.link_up(broker, node))
}
