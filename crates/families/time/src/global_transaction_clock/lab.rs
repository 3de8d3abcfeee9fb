//! The lab's catalog entry, guide, settings and setup.

#[cfg(test)]
mod oracle_tests;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::ReplicaClients;
use super::oracle::{OrderMetrics, OrderOracle, delivery_us};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::SequencerScene;
use super::{Bugs, Config, Msg, Node, Op, Ret, Store, Timer, Tx, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<SequencerLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "global-transaction-clock",
    title: "Total order broadcast",
    listing: ListingInfo {
        family: "Time and order",
        summary: "One sequencer numbers every transaction, so all replicas agree on the order. When it stops, they all stop.",
        topics: &[
            "global transaction clock",
            "total order",
            "atomic broadcast",
            "sequence numbers",
            "hold-back queue",
            "log replay",
            "single point of failure",
            "timestamp oracle",
            "FoundationDB",
            "CORFU",
            "Défago",
        ],
        aliases: &["sequencer", "global-sequencer", "total-order-broadcast"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct(
            "The sequencer logs each number before it broadcasts it. Replicas apply in order and replay what they miss.",
        ),
        bug(Bugs::LAMPORT_AS_SEQUENCER).ignoring(&["retry-ms"]),
        bug(Bugs::SENDS_BEFORE_FSYNC),
        bug(Bugs::SKIPS_GAPS),
        bug(Bugs::RENUMBERS_RETRIES),
        bug(Bugs::NO_REPLAY),
    ],
    params: &[
        param(Config::REPLICAS),
        param(Config::TRANSACTION_EVERY_MS),
        param(Config::RETRY_MS),
        LATENCY.by_default_range(30, 50),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("deposit", "Deposit", "This replica submits a deposit.").says("deposit {0}").with(&[ops::number(
            "Amount",
            100,
            (1, 999),
        )]),
        op("interest", "Add interest", "This replica submits an interest payment on the whole balance.")
            .says("add {0}% interest")
            .with(&[ops::number("Percent", 10, (1, 99))]),
        op("withdraw", "Withdraw", "This replica submits a withdrawal. It has no effect if the balance is too low.")
            .says("withdraw {0}")
            .with(&[ops::number("Amount", 500, (1, 999))]),
    ],
    metrics: OrderMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Make a replica miss a transaction.",
            "The sequencer numbers every transaction, and each replica applies them in that order.",
        ),
        actions: &[action("Cut off Replica 3", || {
            vec![cmd::cut("seq", "n3").one_way(), cmd::request("n3", Op::Deposit(100))]
        })],
        hints: &[
            hint(
                Predicate::Note("stalled"),
                "Replica 3 is falling behind.",
                "It cannot even apply its own deposit. Reconnect it: can it apply the next transaction?",
            )
            .with_actions(&[action("Reconnect it", || vec![cmd::heal_all(), cmd::request("n2", Op::Interest(10))])]),
            hint(
                Predicate::Note("held-back"),
                "A gap blocks the log.",
                "Later transactions wait in the hold-back queue until the missing ones are replayed.",
            ),
            hint(
                Predicate::Note("caught-up"),
                "The replay filled the gap.",
                "The same order gives the same balance. Now try it without the sequencer.",
            )
            .with_actions(&[action("Crash the sequencer", || {
                vec![cmd::crash("seq"), cmd::request("n1", Op::Deposit(100))]
            })]),
            hint(
                Predicate::Note("stalled"),
                "Every write has to wait.",
                "The sequencer is a single point of failure, and more replicas do not help.",
            )
            .with_actions(&[action("Restart it", || vec![cmd::restart("seq")])]),
            hint(
                Predicate::Note("recovered"),
                "The sequencer picks up where it left off.",
                "Its log is on disk, so no number is used twice. The waiting writes are retried.",
            )
            .leads_to("take-a-number"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("latency-ms", "75..85")],
        speed: 0.12,
        lenses: &[LensKind::Pane(&panes::ORDER), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("latency-ms", "75..85")],
        speed: 0.12,
        size: "replicas",
        infrastructure: &["seq"],
        traffic: &["transaction-every-ms"],
        advice: "For `A broadcasts m1`, begin with `broadcast` and `set order = total`",
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&panes::ORDER)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

/// The lab opens once the load has put a few transactions in the log.
const OPENING_US: u64 = 1_340_000;

/// The time for which sweeps inject faults, and the time that they run beyond the deadline for delivery, in µs.
const CHAOS_US: u64 = 3_000_000;
const SPARE_US: u64 = 1_000_000;

pub(super) struct SequencerLab;

impl Lab for SequencerLab {
    type Protocol = Node;
    type Oracle = OrderOracle;
    type Clients = ReplicaClients;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers(config.replicas).and("seq");
        let places: &[_] = match config.replicas {
            2 => &[(430, 200), (430, 440)],
            3 => &[(390, 165), (500, 320), (390, 475)],
            4 => &[(310, 135), (480, 240), (480, 400), (310, 495)],
            _ => &[(260, 125), (430, 175), (510, 320), (430, 460), (260, 500)],
        };
        let layout = places.iter().chain(&[(130, 320)]).map(|&(x, y)| layout::Position { x, y }).collect();
        let bound_us = delivery_us(run.range_us(&LATENCY).1, run.range_us(&DISK_SYNC).1, config.retry_us);
        let oracle = OrderOracle::new(names.clone(), config.sequencer());
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, bound_us + SPARE_US),
            ..Setup::new(names, config, oracle, layout)
        }
    }

    /// A replica takes two heartbeats to notice a gap. If it cannot hold back everything that is numbered meanwhile, it can
    /// have a new gap right after it has caught up.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let Config { replicas, workload_us, retry_us, .. } = run.config();
        workload_us == 0 || u64::from(replicas) * 2 * retry_us <= super::LOG_MAX as u64 * workload_us
    }

    fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
        let (hub, [_, higher]) = (world.config().sequencer(), link.ids);
        if world.config().bugs.lamport_as_sequencer { higher < hub } else { higher == hub }
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        let config: Config = run.config();
        Box::new(SequencerScene::new(config.sequencer()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Submit(tx) => (MessageShape::Triangle, hue_of(*tx)),
            Msg::Ordered(entry) => (MessageShape::Circle, hue_of(entry.tx)),
            Msg::Heartbeat(_) => (MessageShape::Ring, None),
            Msg::Fetch(_) => (MessageShape::Triangle, None),
            Msg::Replay(_) | Msg::Snapshot(_) => (MessageShape::Diamond, None),
        }
    }

    /// The `balance`, the highest `number` applied, and how many transactions are `waiting` for a number or `held` back.
    fn detail(node: &Node, _: &Names) -> Value {
        let Store { ledger, queue, .. } = node.store();
        let held = node.replica().map_or(0, |replica| replica.held.len());
        json!({"balance": ledger.balance, "number": ledger.number, "waiting": queue.len(), "held": held})
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        if (1..=OPENING_US).contains(&world.config().workload_us) {
            return OPENING_US;
        }
        before_first(world, 20_000, |_, timer| timer == Timer::Workload && world.config().workload_us > 0)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        match request.reply {
            Some(Ret::Busy) => RequestOutcome::Refused(requests::QUEUE_FULL),
            Some(Ret::NotAReplica) => RequestOutcome::Refused("only a replica takes transactions"),
            _ => request.accepted(),
        }
    }

    fn pane(_: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::order(look)
    }
}

/// A transaction's hue shows its type. None is amber, which marks the held-back ones.
pub(super) fn hue_of(tx: Tx) -> Option<u32> {
    hue(match tx.op {
        Op::Deposit(_) => 1,
        Op::Withdraw(_) => 3,
        Op::Interest(_) => 4,
    })
}
