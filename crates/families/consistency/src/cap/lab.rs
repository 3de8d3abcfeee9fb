//! Defines the CAP lab: its catalog entry, its setup, and how the page shows it.

use lab::prelude::*;

use super::client_model::Customers;
use super::oracle::{ShopMetrics, ShopOracle};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::ShopScene;
use super::{Bugs, Config, Msg, Op, Ret, Seating, Site, Store, Timer, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<ShopLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "cap",
    revision: 2,
    title: "The CAP theorem",
    listing: ListingInfo {
        family: "Consistency",
        summary: "During a network partition, a ticket shop must either turn customers away or risk selling a seat twice.",
        topics: &[
            "consistency or availability",
            "partition tolerance",
            "network partition",
            "CP or AP",
            "stale read",
            "double booking",
            "PACELC",
            "pick two",
            "Brewer",
            "overselling",
            "reconciliation",
            "majority quorum",
            "Paxos",
            "Spanner",
            "Cassandra",
            "DynamoDB",
            "inventory",
        ],
        aliases: &["cap-theorem", "pacelc"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct(
            "On the CP store, a site sells a seat once a majority agrees. Majorities overlap, so no seat is sold twice.",
        ),
        bug(Bugs::REFUSES_ON_MAJORITY_SIDE),
        bug(Bugs::COUNTER_CALLED_VECTOR_CLOCK).with(&[("store", Setting::number(Store::Ap as u64))]),
        bug(Bugs::LOCAL_READS)
            .with(&[("seating", Setting::number(Seating::Reserved as u64)), ("read-percent", Setting::number(50))]),
    ],
    params: &[
        param(Config::STORE),
        param(Config::NODES),
        param(Config::STOCK),
        param(Config::CUSTOMER_EVERY_MS),
        param(Config::PATIENCE_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
        param(Config::SEATING),
        param(Config::READ_PERCENT),
    ],
    ops: &[
        op("buy", "Buy a seat", "A customer of this site buys one seat."),
        op("read", "Read the sales", "A customer asks this site how many seats are sold."),
    ],
    metrics: ShopMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "What if London loses the network?",
            "The sites sell seats for the same show, and a majority agrees on each sale.",
        ),
        actions: &[action("Cut London off", || vec![cut_london_off(), cmd::request("n1", Op::Buy)])],
        hints: &[
            hint(
                Predicate::Given("partition"),
                "The network is partitioned.",
                "Watch the smaller side. Can it still sell a seat?",
            ),
            hint(
                Predicate::Note("refused"),
                "{who} turned a customer away.",
                "This store is CP: consistent in a partition, even if it must refuse. What if it sold?",
            )
            .with_actions(&[action("Sell anyway", || {
                vec![cmd::set(Config::STORE, Store::Ap), cmd::request("n1", Op::Buy)]
            })]),
            hint(
                Predicate::Given("store"),
                "Now the store chooses availability.",
                "Each site trusts its own copy. Wait for a double sale, then heal the partition.",
            )
            .expecting_violation()
            .with_actions(&[action("Heal", || vec![cmd::heal_all()])]),
            hint(
                Predicate::Note("apologises"),
                "The sites discover the double sales.",
                "Their copies agree again, but some customers have paid and get no seat.",
            )
            .expecting_violation()
            .leads_to("healing-sends-the-bill"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // The majority has time to finish a sale that the cut interrupts, and its own, before the next customer competes.
        settings: &[("seating", "reserved"), ("stock", "500"), ("customer-every-ms", "1500"), ("latency-ms", "48..50")],
        speed: 0.08,
        lenses: &[LensKind::Pane(&panes::BOOKS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&panes::BOOKS)], ..Capabilities::DEFAULT },
};

/// The color of the seats that a site sells.
pub(super) fn seller_hue(site: NodeId) -> Option<u32> {
    hue(u64::from(site.0) + 1)
}

fn cut_london_off() -> cmd::LabCommand {
    cmd::partition_around("n1", |london, _| vec![london])
}

/// Two sites stand side by side, and more on a circle.
fn positions(sites: u32) -> Vec<layout::Position> {
    let corners = layout::circle(4);
    if sites == 2 { vec![corners[3], corners[1]] } else { layout::circle(sites as usize) }
}

/// The time for which a sweep injects faults, and the calm after it, in µs.
const CHAOS_US: u64 = 5_000_000;
const CALM_US: u64 = 3_000_000;

pub(super) struct ShopLab;

impl Lab for ShopLab {
    type Protocol = Site;
    type Oracle = ShopOracle;
    type Clients = Customers;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let nodes = config.nodes;
        let names = check::Names::servers(nodes);
        let oracle = ShopOracle::new(names.clone());
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            ..Setup::new(names, config, oracle, positions(nodes))
        }
    }

    /// The AP store oversells by design.
    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().store == Store::Cp
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ShopScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Ask { .. } | Msg::Query(_) => (MessageShape::Triangle, None),
            Msg::Promise { .. } | Msg::Accepted { .. } | Msg::LastAccepted { .. } => (MessageShape::Ring, None),
            Msg::Accept { .. } => (MessageShape::Circle, None),
            Msg::Outbid { .. } => (MessageShape::Square, None),
            Msg::Books(_) => (MessageShape::Diamond, None),
        }
    }

    /// `tickets_known` and `handed_out` belong to the CP store, and `sold` to the AP store. `last` is the latest answer.
    fn detail(node: &Site, names: &Names) -> Value {
        let by = node.books.sold.entries().map(|(node, count)| (names.of(node).to_owned(), count.into()));
        json!({
            "tickets_known": node.books.owners.len(),
            "sold": Value::Object(by.collect()),
            "handed_out": node.handed_out,
            "apologies": node.books.apologies,
            "last": node.last.map(|ret| ret.name()),
        })
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.oversold;
        (number > 0).then(|| count(number as usize, "seat") + " oversold")
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 20_000, |_, timer| timer == Timer::Customer)
    }

    fn outcome(request: &RequestStep<'_, Site>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Refused) if request.node.0 >= request.world.config().nodes => {
                RequestOutcome::Refused("it was added later, and sells no seats")
            }
            Some(Ret::Refused) if request.is_ignored() => RequestOutcome::Refused("too many customers are waiting"),
            Some(Ret::Refused) => RequestOutcome::Unknown("it could not reach a majority in time"),
            Some(Ret::SoldOut) => RequestOutcome::Refused("it is sold out"),
            _ => request.accepted(),
        }
    }

    fn pane(_: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::books(look)
    }
}

#[cfg(test)]
mod tests;
