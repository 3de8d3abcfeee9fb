//! Failover between regions: the catalog entry, the setup and the stage.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::prelude::*;

use super::client_model::FailoverClients;
use super::oracle::{FailoverMetrics, FailoverOracle};
use super::panes::{self, STORES};
use super::purposes::PURPOSES;
use super::scene::FailoverScene;
use super::{Bugs, CLIENTS, Config, Msg, Node, Note, Op, REGIONS, ROUTER, SERVERS, Store, words};
use crate::common::{CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<FailoverLab>(&INFO);

/// The lab's display times.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The time that a hint allows for a recovered region to pass its health checks and catch up.
const FAILBACK_WAIT_MS: u64 = 6_000;

static INFO: LabInfo = LabInfo {
    id: "failover",
    revision: 2,
    title: "Multi-region failover",
    listing: ListingInfo {
        family: "Resilience",
        summary: "When the primary region fails, a standby takes over. That costs some downtime, and the writes that were not replicated yet.",
        topics: &[
            "multi-region",
            "disaster recovery",
            "asynchronous replication",
            "RPO",
            "RTO",
            "recovery point objective",
            "recovery time objective",
            "failback",
            "active-passive",
            "health check",
            "grey failure",
            "flapping",
            "hysteresis",
            "Route 53",
            "gray failure",
            "backup and restore",
        ],
        aliases: &["region-failover", "fail-over"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct(
            "A read falls back to a standby in time, and the primary changes only after several health checks in a row.",
        ),
        bug(Bugs::PRIMARY_EATS_DEADLINE),
        bug(Bugs::FLAPPING).ignoring(&["failures"]),
    ],
    params: &[
        param(Config::CALL_EVERY_MS),
        param(Config::DEADLINE_MS),
        param(Config::CHECK_EVERY_MS),
        param(Config::DEEP_CHECKS),
        param(Config::FAILURES),
        param(Config::SUCCESSES),
        param(Config::COPY_EVERY_MS),
        LATENCY,
        DISTANCE.by_default(200),
        param(Config::LAG_MS),
        param(Config::AUTOMATIC),
    ],
    ops: &[
        op("write", "Write", "A client sends a write, which only the primary accepts.").for_any_node(),
        op("read", "Read", "A client sends a read, which any region can answer.").for_any_node(),
        FAILS,
        SLOW,
        WORKS,
    ],
    metrics: FailoverMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "What if the primary region goes down?",
            "A standby takes over, without the red writes: they are not replicated yet.",
        ),
        actions: &[
            action("Crash US East", || vec![cmd::crash("n2")])
                .then_watch("US East is down. Watch the health checks fail."),
            action("Make it fail", || vec![cmd::request("n2", Op::SetMode(Service::Fails))])
                .then_watch("US East now returns errors. Watch the health checks fail."),
        ],
        hints: &[
            hint(
                Predicate::Note("failed-over"),
                "A standby took over, with the writes it had.",
                "Any write that never reached it is lost. Can the primary move back without a loss?",
            )
            .with_actions(&[action("Repair US East", || {
                vec![cmd::restart("n2"), cmd::request("n2", Op::SetMode(Service::Works))]
            })]),
            hint(
                Predicate::Given("restart"),
                "US East is running.",
                "It must pass its health checks before it can be the primary again.",
            ),
            hint(
                Predicate::Note("hands-over"),
                "A failback has begun.",
                "The router rejects writes until the recovered region has caught up.",
            )
            .within_ms(FAILBACK_WAIT_MS),
            hint(
                Predicate::Note("failed-back"),
                "The failback lost nothing.",
                "A planned switch can wait for replication. A failover after a crash cannot.",
            )
            .within_ms(FAILBACK_WAIT_MS)
            .leads_to("data-or-time"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // The failover follows a crash within seconds of playback.
        settings: &[
            ("call-every-ms", "100"),
            ("check-every-ms", "250"),
            ("successes", "3"),
            ("lag-ms", "600"),
            ("latency-ms", "95..105"),
            ("distance-us", "0"),
            ("failures", "2"),
        ],
        speed: 0.15,
        lenses: &[LensKind::Pane(&STORES), LensKind::Pane(&CALLS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&STORES), LensKind::Pane(&CALLS)],
        roles: Some(&Roles {
            holder: "primary",
            holds: "",
            seeker: "next primary",
            seeks: "next primary",
            number: "epoch",
            turning: "Failover",
        }),
        ..Capabilities::DEFAULT
    },
};

/// The lab opens at this time plus the replication lag, after the first writes have been replicated.
const OPENING_US: u64 = 1_300_000;

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 14_000_000;

/// Regions fail, slow down, and recover.
const MODE_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 2_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let node = REGIONS[stream.range(0, 2) as usize];
        Some(Command::Request { node, op: Op::SetMode(Service::random(stream)) })
    },
};

pub(super) struct FailoverLab;

impl Lab for FailoverLab {
    type Protocol = Node;
    type Oracle = FailoverOracle;
    type Clients = FailoverClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // A map: clients and the router are near the first region, and latency grows with distance.
        let layout = [(330, 250), (415, 345), (95, 390), (545, 500), (215, 170), (330, 130), (445, 170)];
        let layout = layout.map(|(x, y)| layout::Position { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 8_000_000),
            planned_ops: vec![MODE_CHANGES],
            ..Setup::new(names.clone(), config, FailoverOracle::new(names), layout)
        }
    }

    /// Shallow checks cannot see a gray failure, so writes need not recover.
    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().deep_checks
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Clients talk only to the router.
        link.ids.contains(&ROUTER) || link.b < SERVERS as usize
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(FailoverScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request { .. } | Msg::Call { .. } => (MessageShape::Triangle, None),
            Msg::Response { outcome: Outcome::Succeeded } | Msg::Result { ok: true, .. } => {
                (MessageShape::Diamond, None)
            }
            Msg::Response { .. } | Msg::Result { .. } | Msg::Health { ok: false, .. } => (MessageShape::Square, None),
            Msg::Check(_) | Msg::CopyNow => (MessageShape::Circle, None),
            Msg::Health { .. } => (MessageShape::Ring, None),
            Msg::TakeOver(epoch) => (MessageShape::Triangle, hue(*epoch)),
            Msg::TakesOver(store) => (MessageShape::Diamond, hue(store.epoch)),
            Msg::Copy(store) => (MessageShape::Circle, hue(store.epoch)),
        }
    }

    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Router(router) => json!({"primary": names.of(REGIONS[router.head.primary])}),
            Node::Region(region) => {
                let Store { epoch, writes } = region.store;
                json!({"is": region.mode.name(), "leads": region.is_primary, "epoch": epoch, "writes": writes})
            }
            Node::Client(client) => json!({"last": client.last_outcome.map(|last| last.name())}),
        }
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match note {
            Note::Leads(epoch) => Some(RoleChange::Holds(*epoch)),
            Note::Follows => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        OPENING_US + world.config().lag_us
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_unanswered(match request.op {
            Op::SetMode(_) => "only a region has a failure mode",
            _ => requests::NOT_A_CLIENT,
        })
    }

    fn pane(id: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == CALLS.id { panes::calls(context) } else { panes::regions(context) }
    }
}
