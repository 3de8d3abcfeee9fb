//! The lab definition: settings, operations, guide and fault model.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::SyncClients;
use super::clock::difference_us;
use super::config::towards_server;
use super::oracle::{PhysicalMetrics, PhysicalOracle, hardware_clock, reference_us};
use super::purposes::PURPOSES;
use super::scene::{ClockScene, MISLED};
use super::words::{narrate_event, narrate_notes, topic};
use super::{Bugs, Config, ErrorEstimate, HardwareClock, Msg, Node, Op, Ret, SERVER, Scheme, Timer, panes};

const NODES: ParamInfo = params::number("nodes", "Nodes, including the server", 4, (2, 7), "");
pub(super) const TOWARDS: ParamInfo =
    live(params::number("towards-ms", "Extra latency to the server", 0, (0, 10_000), "ms"));

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<PhysicalClocksLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

/// The lab's description, settings and guide.
static INFO: LabInfo = LabInfo {
    id: "physical-clocks",
    revision: 2,
    title: "Clock synchronization",
    listing: ListingInfo {
        family: "Time and order",
        summary: "NTP, PTP, Cristian and Berkeley correct drifting clocks, but none can detect an asymmetric network delay.",
        topics: &[
            "TrueTime",
            "Spanner",
            "clock skew",
            "clock drift",
            "IEEE 1588",
            "slewing",
            "chrony",
            "asymmetric delay",
        ],
        aliases: &["clock-synchronization", "ntp", "ptp"],
        alias_settings: &[("ntp", &[("scheme", "ntp")]), ("ptp", &[("scheme", "ptp-like")])],
    },
    variants: &[
        correct(
            "Each direction is assumed to take half the round trip. Clocks are slewed, or stepped forward if far behind; real NTP also steps back.",
        ),
        bug(Bugs::IGNORES_DELAY),
        bug(Bugs::STEPS_BACKWARDS).ignoring(&["slew-ppm"]),
    ],
    params: &[
        NODES,
        param(Config::SCHEME),
        param(Config::SKEW_MS),
        param(Config::DRIFT_PPM),
        param(Config::POLL_MS),
        LATENCY.by_default_range(8, 14),
        TOWARDS,
        param(Config::WAIT_US),
        param(Config::SLEW_PPM),
        param(Config::SERVE_US),
        param(Config::GAMMA_MS),
        DISTANCE,
    ],
    ops: &[op(
        "poll",
        "Ask for the time",
        "Polls now. In Cristian and NTP the clients poll; in Berkeley and PTP the server does.",
    )],
    metrics: PhysicalMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Can syncing make a clock wrong?",
            "Clients steer toward the server’s time. Drag a clock, or slow one direction.",
        ),
        actions: &[action("Slow one direction", || vec![cmd::set(TOWARDS.id(), 50)])],
        hints: &[
            hint(
                Predicate::Given("towards-ms"),
                "You slowed one direction.",
                "On the ruler, compare each clock with true time and with its own error bound.",
            ),
            hint(
                Predicate::Note("slewing"),
                "Syncing now steers a clock to the wrong time.",
                "An asymmetric round trip skews the result by half the difference. No client can tell.",
            )
            .once(Predicate::finding(MISLED))
            .within_ms(6_000)
            .leads_to("perfectly-in-sync"),
        ],
        prompt_allows: &["clock", "towards-ms"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Cristian has no sample filter, so an asymmetry shows at the next poll. The latency leaves time to read a message.
        settings: &[("scheme", "cristian"), ("latency-ms", "100")],
        speed: 0.15,
        lenses: &[LensKind::Checks, LensKind::Pane(&panes::CLOCK_ERROR), LensKind::Story],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("scheme", "cristian"), ("latency-ms", "100")],
        speed: 0.15,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: &[
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Pane(&panes::CLOCK_ERROR),
            LensKind::SpaceTime,
            LensKind::Comparison,
            LensKind::Inspector,
            LensKind::Wire,
            LensKind::Code,
            LensKind::Story,
        ],
        ..Capabilities::DEFAULT
    },
};

/// The time between the opening and the first request, in µs.
const OPENING_LEAD_US: u64 = 5_000;

/// The duration of a sweep's fault phase, in µs.
const CHAOS_US: u64 = 6_000_000;
/// The minimum duration of the calm phase after the faults, in µs.
const CALM_US: u64 = 12_000_000;

/// Extra polls at random nodes.
const POLLS: PlannedOps<Op> = PlannedOps {
    interval_us: 400_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, nodes| {
        let node = NodeId(stream.range(0, u64::from(nodes.max(1)) - 1) as u32);
        Some(Command::Request { node, op: Op::Poll })
    },
};

/// Random changes of the scheme.
const SCHEMES: PlannedOps<Op> = PlannedOps {
    interval_us: 800_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let scheme = stream.range(0, Scheme::ALL.len() as u64 - 1);
        Some(Command::Set { key: Config::SCHEME.into(), value: (scheme, scheme) })
    },
};

/// Random changes of the extra latency to the server. Half of them make the paths symmetric again.
const ASYMMETRIES: PlannedOps<Op> = PlannedOps {
    interval_us: 600_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let extra_ms = if stream.happens(500_000) { 0 } else { stream.range(1, 80) };
        Some(Command::Set { key: TOWARDS.id(), value: (extra_ms, extra_ms) })
    },
};

/// The clock synchronization lab.
pub struct PhysicalClocksLab;

/// Returns the true error of a node's software clock in µs and the node's own estimate, or `None` while it is down.
pub(super) fn error_and_estimate(world: &World<Node>, id: NodeId) -> Option<(i64, Option<ErrorEstimate>)> {
    let node = world.node(id)?;
    let hardware = hardware_clock(world, id);
    let error_us = difference_us(node.software_time_us(hardware), reference_us(world.time_us()));
    let estimate = if id == SERVER { None } else { node.error_estimate(hardware, world.config().phi_ppm()) };
    Some((error_us, estimate))
}

impl Lab for PhysicalClocksLab {
    type Protocol = Node;
    type Oracle = PhysicalOracle;
    type Clients = SyncClients;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let nodes = run.count(&NODES);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(nodes);
        let calm_us = CALM_US.max(24 * config.poll_us);

        let mut setup = Setup::new(names.clone(), config, PhysicalOracle::new(names), layout::fan(nodes as usize));
        setup.cluster.link.towards = towards_server(run.us(&TOWARDS));
        setup.fault_model = FaultModel {
            interval_us: 200_000,
            drift_ppm_max: 800,
            offset_us_max: 150_000,
            spike_us_max: 300_000,
            ..FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, calm_us)
        };
        setup.planned_ops = vec![POLLS, SCHEMES, ASYMMETRIES];
        setup
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ClockScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let server = Some(SERVER.0);
        match msg {
            Msg::TimeRequest { .. } | Msg::DelayRequest { .. } => (MessageShape::Triangle, None),
            Msg::TimeReply(_) | Msg::DelayResponse { .. } => (MessageShape::Diamond, server),
            Msg::Adjust(_) => (MessageShape::Square, server),
            Msg::Sync { .. } => (MessageShape::Circle, server),
            Msg::FollowUp { .. } => (MessageShape::Ring, server),
        }
    }

    /// Returns a node's state as JSON. The true error is absent, because a node does not know it.
    ///
    /// - `added_us`: the total correction once slewing ends.
    /// - `delay_us`: the round trip of the measurement in use.
    /// - `waits`: whether a time request is pending.
    /// - `unanswered`: the number of requests that timed out or were abandoned.
    fn detail(node: &Node, _: &Names) -> Value {
        // The target of the correction is the same at every moment, so any clock reading will do.
        let correction = node.correction(HardwareClock { counter_us: u64::MAX, base_us: 0 });
        json!({
            "added_us": correction.target_us,
            "delay_us": node.selected.map(|sample| sample.delay_us),
            "waits": !node.pending.is_empty(),
            "unanswered": node.timeouts,
        })
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        narrate_notes(record, names).unwrap_or_else(|| narrate_event(record, names)).counted(topic(record))
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Ret::NotPoller) => RequestOutcome::Refused("other nodes start the exchanges in this scheme"),
            _ => request.accepted(),
        }
    }

    fn metrics(oracle: &PhysicalOracle, _: &ClientLedger, now_us: u64) -> Vec<u64> {
        oracle.metrics_at(now_us).values()
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let scheme = world.config().scheme;
        before_first(world, OPENING_LEAD_US, |id, timer| scheme.is_poller(id) && timer == Timer::Poll)
    }

    fn pane(_: &str, context: LabContext<'_, Self>, query: &PaneQuery) -> Pane {
        panes::clock_error(context, query)
    }
}
