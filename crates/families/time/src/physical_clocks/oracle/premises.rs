//! The premises of the checks: the conditions under which a client must converge, and the assumptions behind its stated
//! error bound.

use check::works::Bounds;
use sim::{Command, Event, LinkProfile, Map, MessageAct, NodeId, ParamKey, Record, World};

use super::hardware_clock;
use crate::physical_clocks::discipline::SelectedSample;
use crate::physical_clocks::{Config, Msg, Node, SERVER, Scheme, TIMEOUT_US};

/// Clocks that drift by more than this do not have to converge, in parts per million.
const DRIFT_PPM_MAX: u64 = 1_000;

// Reasons why a stated error bound may be too small.
const SERVER_MOVED: &str = "the server's clock was set or corrected after the client measured it";
const DRIFTED: &str = "the client's or the server's clock drifted by more than the client assumes";
const FAST_MESSAGE: &str = "a message may have been faster than the client assumes";

/// Returns the largest drift that a command has given to one of these machines, in parts per million.
pub(super) fn extra_drift_ppm(world: &World<Node>, nodes: impl IntoIterator<Item = NodeId>) -> u64 {
    nodes.into_iter().map(|node| world.clock(node).drift_ppm().unsigned_abs().into()).max().unwrap_or(0)
}

/// Returns the reason why a client does not have to converge, if any.
pub(super) fn find_obstacle(world: &World<Node>, client: NodeId) -> Option<&'static str> {
    let config = world.config();
    let link = &world.cluster().link;
    if link.towards.is_some() || link.distance_us > 0 {
        return Some("latency is asymmetric or depends on distance");
    }

    let (low_us, high_us) = link.latency_us;
    let round_trip_us = 2 * (high_us + config.queueing_us) + config.processing_us;
    match config.scheme {
        // A new sync replaces the client's unfinished exchange.
        Scheme::Ptp if 3 * high_us + 4 * config.queueing_us >= config.poll_us + low_us => {
            Some("the next sync may arrive before a delay request is answered")
        }
        Scheme::Ptp => find_pair_obstacle(world, client),
        _ if round_trip_us > TIMEOUT_US * 19 / 20 => Some("a round trip may outlast the timeout"),
        // Berkeley's coordinator follows all clients that answer.
        Scheme::Berkeley => {
            let others = world.node_ids().filter(|&id| id != SERVER && world.is_up(id));
            others.chain([client]).find_map(|id| find_pair_obstacle(world, id))
        }
        Scheme::Cristian | Scheme::Ntp => find_pair_obstacle(world, client),
    }
}

/// Looks for an obstacle between a client and the server: too much drift, a stopped node, or a faulty or unusual link.
fn find_pair_obstacle(world: &World<Node>, client: NodeId) -> Option<&'static str> {
    let config = world.config();
    let drift_ppm = config.drift_ppm + extra_drift_ppm(world, [SERVER, client]);
    if drift_ppm > DRIFT_PPM_MAX || drift_ppm * 8 > config.slew_ppm {
        return Some("a clock that it depends on drifts too much");
    }
    if [SERVER, client].iter().any(|&node| !world.is_up(node) || world.is_paused(node)) {
        return Some("the server or a client is down or paused");
    }

    [(SERVER, client), (client, SERVER)].into_iter().find_map(|(from, to)| {
        let profile = world.link_profile(from, to);
        let has_own_latency = profile.reorder_ppm > 0 || profile.latency_us != world.cluster().link.latency_us;
        let fault = Bounds { way_us: u64::MAX, ..Bounds::GENEROUS }.link_fault(world, from, to);
        fault.or(has_own_latency.then_some("a link that it depends on has a latency of its own"))
    })
}

/// The last times at which a client's assumptions were broken, as readings of the client's counter. A breach
/// invalidates the measurements that started before it.
#[derive(Clone, Copy, Debug, Default)]
struct Breaches {
    /// The last time that a clock moved or drifted unexpectedly, with the reason.
    clock: Option<(u64, &'static str)>,
    /// The last time that a message may have been too fast. Only a bound that uses the minimum latency is affected.
    latency_us: Option<u64>,
}

/// Tracks the assumptions behind the error bound that each client states.
#[derive(Clone, Debug, Default)]
pub(super) struct Assumptions {
    breaches: Map<NodeId, Breaches>,
    /// The target of the server's correction at the previous step, in µs.
    server_target_us: i64,
    /// The simulated time at which the server's clock last moved or drifted, in µs.
    server_moved_us: Option<u64>,
}

impl Assumptions {
    /// Records the assumptions that are broken at this step.
    pub(super) fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let was_set = |id| matches!(record.event, Event::Command(Command::Clock { node, .. }) if node == id);

        let server_clock = hardware_clock(world, SERVER);
        let target_us = world.node(SERVER).map_or(0, |server| server.correction(server_clock).target_us);
        let previous_target_us = std::mem::replace(&mut self.server_target_us, target_us);
        let server_moved = was_set(SERVER) || target_us != previous_target_us;
        if server_moved || world.clock(SERVER).drift_ppm() != 0 {
            self.server_moved_us = Some(record.time_us);
        }

        for client in world.node_ids().filter(|&id| id != SERVER) {
            let counter_us = hardware_clock(world, client).counter_us;
            let is_adjusted = matches!(record.event, Event::Deliver { id, msg: Msg::Adjust(_) } if id.to == client);
            if server_moved || is_adjusted {
                self.breaches.entry(client).or_default().clock = Some((counter_us, SERVER_MOVED));
            } else if was_set(client) || extra_drift_ppm(world, [SERVER, client]) > 0 {
                self.breaches.entry(client).or_default().clock = Some((counter_us, DRIFTED));
            }
            if may_have_fast_message(&record.event, world, client) {
                self.breaches.entry(client).or_default().latency_us = Some(counter_us);
            }
        }
    }

    /// Records a breach if the server's clock may have moved since a sync left at `sync_sent_us`.
    ///
    /// The client's measurement starts when the sync arrives, so a breach while the sync was in flight would otherwise
    /// be missed.
    pub(super) fn on_ptp_measurement(&mut self, client: NodeId, sync_sent_us: Option<u64>, counter_us: u64) {
        let Some(moved_us) = self.server_moved_us else { return };
        if sync_sent_us.is_none_or(|sent_us| sent_us <= moved_us) {
            self.breaches.entry(client).or_default().clock = Some((counter_us, SERVER_MOVED));
        }
    }

    /// Returns the reason why the error bound from a client's sample may be too small, if any.
    pub(super) fn broken_for(&self, client: NodeId, sample: SelectedSample) -> Option<&'static str> {
        let Breaches { clock, latency_us } = *self.breaches.get(&client)?;
        let uses_minimum_latency = sample.error_max_us < sample.delay_us.div_ceil(2);
        match clock {
            Some((counter_us, why)) if counter_us >= sample.started_us => Some(why),
            _ => (uses_minimum_latency && latency_us >= Some(sample.started_us)).then_some(FAST_MESSAGE),
        }
    }
}

/// Whether a link may be faster than the minimum latency that Cristian's clients assume. If latency depends on
/// distance, close neighbors can be arbitrarily fast.
pub(super) const fn is_fast(link: &LinkProfile, config: &Config) -> bool {
    link.distance_us > 0 || link.latency_us.0 < config.latency_min_us
}

/// Whether, as of this event, a message between a client and the server may beat the minimum latency that Cristian's
/// clients assume.
fn may_have_fast_message(event: &Event<Node>, world: &World<Node>, client: NodeId) -> bool {
    let is_fast_link = |from, to| is_fast(&world.link_profile(from, to), world.config());
    match event {
        Event::Command(Command::Set { key, .. }) if [ParamKey::LATENCY_MS, ParamKey::DISTANCE_US].contains(key) => true,
        Event::Command(Command::Link { from, to, .. }) if [*from, *to].contains(&client) => true,
        Event::Command(Command::Message { id, act: MessageAct::Deliver }) if [id.from, id.to].contains(&client) => true,
        _ => is_fast_link(SERVER, client) || is_fast_link(client, SERVER),
    }
}
