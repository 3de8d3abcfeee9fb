//! The cards of the clients, the balancer and the servers.

use lab::prelude::*;

use super::queues::{self, Comparison};
use crate::load_balancing::lab::ROOMY;
use crate::load_balancing::oracle::BalanceOracle;
use crate::load_balancing::{BALANCER, Config, Health, Node, Server, Sessions, Strategy, Timer};
use crate::serving::{CLIENTS, lab as serving};

const CLIENT_TIER: usize = 0;
const BALANCER_TIER: usize = 1;
const SERVER_TIER: usize = 2;

/// Names servers like the columns of a spreadsheet, because numbers would clash with their ids.
pub(super) fn server_name(number: usize, names: &Names) -> String {
    names.custom_or(Config::server(number), format!("Server {}", server_letters(number)))
}

pub(super) fn server_letters(number: usize) -> String {
    let letter = |index: usize| char::from(b'A' + index as u8);
    match number / 26 {
        0 => letter(number).to_string(),
        round => format!("{}{}", letter(round - 1), letter(number % 26)),
    }
}

pub(super) fn client(node: NodeId, world: &World<Node>, display: &DisplayOptions) -> Card {
    let card = Card::new(node.index(), CLIENT_TIER).role("client").small();
    if queues::is_focused(world.config(), display) {
        return Card { chars: 0, ..card };
    }

    let waiting = world.node(node).and_then(Node::client).map(|client| client.sent.saturating_sub(client.answered));
    // A phone shows the value without its label.
    let row = running_row("Requests", waiting.map(|count| format!("{count} waiting")).unwrap_or_default());
    Card { chars: 20, rows: vec![row], ..card }
}

pub(super) fn balancer(
    comparison: Option<Comparison>,
    world: &World<Node>,
    names: &Names,
    display: &DisplayOptions,
) -> Card {
    let load = load_percent(world);
    let is_overloaded = load.is_some_and(|percent| percent >= 100);
    let mut rows = vec![Row::new("Policy", policy_name(world.config().policy))];
    if world.config().automatic {
        let text = load.map(|percent| format!("{percent} %")).unwrap_or_default();
        rows.push(Row::new("Load", text).mark_if(is_overloaded, Mark::Wrong));
    }
    let status = match comparison {
        _ if fails_open(world) => Some(Status::new(StatusKind::Trouble, "Failing\u{a0}open")),
        Some(comparison) if queues::is_focused(world.config(), display) => Some(comparison.status(names)),
        _ => None,
    };
    Card { chars: 17, rows, status, ..Card::new(BALANCER.index(), BALANCER_TIER).role("balancer") }
}

const fn policy_name(policy: Strategy) -> &'static str {
    match policy {
        Strategy::Random => "random",
        Strategy::RoundRobin => "round robin",
        Strategy::Weighted => "weighted",
        Strategy::SmoothWeighted => "smooth",
        Strategy::LeastConnections => "least conn.",
        Strategy::P2c => "two choices",
        Strategy::Hash => "user hash",
        Strategy::Latency => "latency",
    }
}

pub(super) fn server(
    number: usize,
    rate: Option<u64>,
    oracle: &BalanceOracle,
    world: &World<Node>,
    display: &DisplayOptions,
) -> Card {
    let config = world.config();
    // An ejected server gets nothing now, whatever it got earlier in the window.
    let rate = if in_rotation(number, world) { rate } else { Some(0) };
    let mut rows = Vec::new();
    if !queues::is_focused(config, display) {
        rows.push(running_row("Gets", rate.map(|rate| format!("{rate}/s")).unwrap_or_default()));
    }
    if config.sessions != Sessions::Off {
        rows.insert(0, running_row("Sessions", oracle.servers[number].sessions));
    }
    if config.unequal {
        rows.push(Row::new("Speed", format!("{}×", config.speed(number))));
    }
    let status = server_state(number, world).and_then(|server| match server.health {
        _ if !in_rotation(number, world) => Some(Status::new(StatusKind::Trouble, "Ejected")),
        Health::Fails => Some(Status::new(StatusKind::Trouble, "Failing")),
        Health::Slow(times) => Some(Status::new(StatusKind::Trouble, format!("Slow ({times}×)"))),
        Health::Works => fails_open(world).then(|| Status::new(StatusKind::Blocked, "Suspect")),
    });
    let node = Config::server(number);
    let mut card = Card { chars: 12, rows, status, ..Card::new(node.index(), SERVER_TIER).role("server").small() };
    card.busy_ppm = Some(oracle.servers[number].usage.ppm(1, world.time_us()));
    if let Some(server) = server_state(number, world) {
        card.hue = hue(node.0.into());
        card.crowd = (config.servers > 10).then_some(if config.servers > ROOMY { 10 } else { 16 });
        if config.servers <= ROOMY {
            card.pools = vec![serving::pool(world, node, (&server.station, 1), |it| matches!(it, Timer::Serve(_)))];
        }
    }
    card
}

/// Returns a server's state, unless it is down.
pub(super) fn server_state(number: usize, world: &World<Node>) -> Option<&Server> {
    world.node(Config::server(number))?.server()
}

/// Returns whether a server runs, but answers every request with an error.
pub(super) fn is_failing(number: usize, world: &World<Node>) -> bool {
    server_state(number, world).is_some_and(|server| server.health == Health::Fails)
}

pub(super) fn queue_length(number: usize, world: &World<Node>) -> usize {
    server_state(number, world).map_or(0, |server| server.station.pool.queue().len())
}

/// Returns whether a server gets requests.
pub(super) fn in_rotation(number: usize, world: &World<Node>) -> bool {
    passes_check(number, world) || fails_open(world)
}

pub(super) fn fails_open(world: &World<Node>) -> bool {
    world.config().fail_open && none_passes_check(world)
}

pub(super) fn none_passes_check(world: &World<Node>) -> bool {
    !(0..world.config().servers as usize).any(|number| passes_check(number, world))
}

/// Returns false if a server has failed or missed its health checks. A restarted balancer trusts all of them.
fn passes_check(number: usize, world: &World<Node>) -> bool {
    world.node(BALANCER).and_then(Node::dispatcher).is_none_or(|dispatcher| dispatcher.balancer.servers()[number].up)
}

/// Returns whether a node runs, and has a link to the balancer in both directions.
pub(super) fn is_connected(node: NodeId, world: &World<Node>) -> bool {
    world.is_up(node) && !world.is_paused(node) && world.link_up(node, BALANCER) && world.link_up(BALANCER, node)
}

/// Returns the rate of the requests that reach the balancer, as a percentage of the capacity of the servers in rotation, if there
/// are any and the clients send on their own.
pub(super) fn load_percent(world: &World<Node>) -> Option<u64> {
    const PPM: u64 = 1_000_000;
    let config = world.config();
    if !config.automatic {
        return None;
    }

    let speed_ppm = |number: usize| match server_state(number, world).map(|server| server.health) {
        Some(Health::Slow(times)) => u64::from(config.speed(number)) * PPM / times.max(1),
        _ => u64::from(config.speed(number)) * PPM,
    };
    let capacity_ppm: u64 =
        (0..config.servers as usize).filter(|&number| in_rotation(number, world)).map(speed_ppm).sum();

    let is_sending =
        |&client: &NodeId| world.is_up(client) && !world.is_paused(client) && world.link_up(client, BALANCER);
    let senders = (1..=CLIENTS).map(|number| NodeId(config.servers + number)).filter(is_sending).count() as u64;
    (config.arrivals_per_s * config.service_us * 100 * senders).checked_div(capacity_ppm * u64::from(CLIENTS))
}
