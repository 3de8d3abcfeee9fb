//! The lab: its settings, examples and operations.

mod client_log;
mod diff;
mod probe;
mod read;
mod report;
mod setup;
#[cfg(test)]
mod tests;

use std::any::Any;

use lab::prelude::*;
use lab::runtime::probe::{OpenProbe, Probe};
use view::lens::system;

use super::client_model::SystemClients;
use super::oracle::{SystemMetrics, SystemOracle};
use super::panes::{self, COMPONENTS};
use super::purposes::PURPOSES;
use super::scene::SystemScene;
use super::{Config, Msg, Node, Op, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    read_system: Some(|run| {
        let system = setup::system_of(run)?;
        Ok((0..system.machines.len() as u32).map(|node| system.machine_name(NodeId(node))).collect())
    }),
    // The opening shop misses its objectives under almost any fault, which is its lesson.
    off_in_searches: |run| {
        (run.source().is_none() && run.variant.id == run.info.variants[0].id).then_some("objectives")
    },
    ..Entry::of::<SystemLab>(&INFO)
};

/// Payments, in the opening shop.
const PAYMENTS: &str = "n5";

const fn example(id: &'static str, title: &'static str, summary: &'static str) -> VariantInfo {
    VariantInfo { id, title, summary, kind: VariantKind::Example, overrides: &[], flaw: &[], ignored: &[] }
}

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "own-system",
    revision: 2,
    title: "Build your own system",
    listing: ListingInfo {
        family: "Your own",
        summary: "Draw your architecture, send requests through it, break it and fix it.",
        topics: &["architecture", "microservices", "SLO"],
        aliases: &["system-design"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        VariantInfo { title: "Shop", ..correct("A shop with a cache, a payment provider and a queue.") },
        example("monolith", "One service", "One service and a database. Crash either, and every request hangs."),
        example("replicas", "Replicas", "A timeout and a retry hide a crashed replica, but not a slow dependency."),
        example("services", "Services", "A bulkhead and a circuit breaker contain Payments. Now raise the traffic."),
        example(
            "cached",
            "Cache and queue",
            "A cache absorbs the reads, and a queue holds orders while the database is down.",
        ),
        example(
            "retry-storm",
            "Retry storm",
            "The database is slow from 3 s to 5 s. Retries then keep it overloaded for good.",
        ),
        example("cold-cache", "Cold cache", "The cache is flushed at 5 s, and the database cannot take the misses."),
        example(
            "recommendations",
            "Fan-out",
            "Ads goes down at 2 s, and Reviews gets slow at 7 s. Only one call has a timeout for it.",
        ),
        example("demo-shop", "24 components", "The language model gets slow at 4 s, and takes the whole shop down."),
        example(
            "health-checks",
            "Health checks",
            "An optional dependency goes down at 3 s, and health checks eject the whole fleet.",
        ),
        example(
            "late-autoscaling",
            "Late autoscaling",
            "Traffic quadruples at 3 s. New replicas arrive when the peak is almost over.",
        ),
        example(
            "video-pipeline",
            "Recommendations",
            "Viewing peaks at 3 s. Every request succeeds, but the recommendations go stale.",
        ),
        example(
            "navigation",
            "Navigation",
            "The traffic model is down from 3 s to 5 s. Routes use old positions for much longer.",
        ),
    ],
    params: &[
        param(Config::TRAFFIC),
        param(Config::EVENTS),
        param(Config::OBJECTIVES),
        param(Config::CALL_TIMEOUT_MS),
        param(Config::CALL_LIMIT),
        param(Config::RETRY_BUDGET),
        param(Config::SINGLE_FLIGHT),
        param(Config::SERVICE_LIMIT),
    ],
    ops: &[
        op("slow", "Slow down", "Each request takes this long at this machine.")
            .says("slow down to {0} ms per request")
            .fault()
            .with(&[ops::number("Time in ms", 3_000, (0, 600_000))]),
        op("errors", "Return errors", "This share of the machine’s requests fails.")
            .says("return errors for {0}% of its requests")
            .fault_unless(0)
            .with(&[ops::number("Percent", 50, (0, 100))]),
        op("recover", "Recover", "Ends a slowdown and errors."),
        op("flush", "Flush", "A cache drops its entries.").says("drop its entries").fault(),
        op("burst", "Send a burst", "A client sends this many extra requests at once.")
            .says("send {0 request}")
            .with(&[ops::number("Requests", 100, (1, 1_000))])
            .for_any_node()
            .sent_to(&["c"]),
    ],
    metrics: SystemMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Draw a system, then test it with faults.",
            "This shop is an example. Can slow payments stop its browsing?",
        ),
        actions: &[action("Slow down Payments", || vec![cmd::request(PAYMENTS, Op::Slow(3_000))])
            .then_watch("Each payment now takes 3 s, and holds one of the shop’s workers.")],
        hints: &[
            hint(
                Predicate::Note("overloaded"),
                "The shop now turns browsers away too.",
                "It has no free worker, because most wait for Payments. Let only a few of them do that.",
            )
            .once(Predicate::figure_at_most(0, 80))
            .expecting_violation()
            .with_actions(&[action("Limit its calls", || vec![cmd::set(Config::SERVICE_LIMIT, 6)])
                .then_watch("Each replica now lets only 6 workers wait for Payments. Watch the others come free.")]),
            hint(
                Predicate::Given("service-limit"),
                "Browsing works again, although Payments is slow.",
                "That limit is a bulkhead. Now build your own: add a component, or click one to edit it.",
            )
            .once(Predicate::figure_at_least(0, 88))
            .expecting_violation()
            .leads_to("grow-a-shop"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        speed: 0.5,
        lenses: &[LensKind::System, LensKind::Pane(&COMPONENTS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        speed: 0.5,
        states: &[("overloaded|out of workers", "overloaded")],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: &[
            LensKind::System,
            LensKind::Pane(&COMPONENTS),
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Inspector,
            LensKind::SpaceTime,
            LensKind::Wire,
            LensKind::Story,
        ],
        ..Capabilities::DEFAULT
    },
};

pub(super) struct SystemLab;

impl Lab for SystemLab {
    type Protocol = Node;
    type Oracle = SystemOracle;
    type Clients = SystemClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        setup::setup(run)
    }

    /// The opening shop meets its objectives up to this load, unless a default policy cuts its calls short.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let cuts_calls_short = config.call_timeout_us > 0 || config.call_limit > 0 || config.service_limit > 0;
        !config.objectives || config.traffic_percent <= 150 && !cuts_calls_short
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(SystemScene::new(setup::config_of(run).system))
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let [Some(a), Some(b)] = link.ids.map(|id| world.config().system.component_of(id)) else { return false };
        let has_call =
            a.calls.iter().any(|call| call.callee == b.index) || b.calls.iter().any(|call| call.callee == a.index);
        has_call || a.index == b.index && (a.failover_us.is_some() || a.autoscale.is_some())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        let shape = match msg {
            Msg::Request { .. } => MessageShape::Circle,
            Msg::Response { answer, .. } if answer.is_success() => MessageShape::Diamond,
            Msg::Response { .. } => MessageShape::Square,
            Msg::Heartbeat { .. } | Msg::Load { .. } | Msg::Registration { .. } | Msg::Discover => MessageShape::Ring,
        };
        (shape, None)
    }

    fn detail(node: &Node, _: &Names) -> Value {
        let Some(machine) = node.machine() else { return json!({}) };
        json!({
            "requests": machine.jobs.len(),
            "queued": machine.pool.as_ref().map_or(0, |pool| pool.queue().len()),
            "calls": machine.caller.open_calls(),
            "backlog": machine.backlog,
            "standby": machine.failover.as_ref().is_some_and(|failover| !failover.is_primary()),
        })
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_ignored("it is down, or sends no requests")
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::components(context)
    }

    fn query(question: &dyn Any, context: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        if question.is::<OpenProbe>() {
            let probe: Box<dyn Probe> = Box::new(probe::SystemProbe::new(context.world, context.names));
            return Some(Box::new(probe));
        }
        // An earlier system asks for the sentence that names the edit since.
        if let Some(earlier) = question.downcast_ref::<system::System>() {
            return Some(Box::new(diff::name_edit(&earlier.source, &context.world.config().system.source)));
        }
        question.downcast_ref::<system::Query>()?;
        Some(Box::new(report::describe(context.world, context.oracle, context.names)))
    }
}
