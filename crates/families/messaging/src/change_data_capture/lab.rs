//! The lab: its settings, operations and hints.

#[cfg(test)]
mod tests;

use check::works::Bounds;
use lab::prelude::*;

use super::client_model::CaptureClients;
use super::oracle::{CaptureMetrics, CaptureOracle, deadline_us};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::CaptureScene;
use super::table::Table;
use super::{Bugs, Capture, Config, DATABASE, Msg, Node, Note, Op, Workload, panes, words};
use crate::client_model::describe_damage;

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<CaptureLab>(&INFO);

/// Slow enough to read each message.
const READABLE: Setting = Setting { low: 180, high: 200 };

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "change-data-capture",
    revision: 3,
    title: "Change data capture",
    listing: ListingInfo {
        family: "Messaging and events",
        summary: "A connector copies a table by polling, and silently misses deletes and late commits. Reading the transaction log misses nothing.",
        topics: &[
            "CDC",
            "Debezium",
            "Kafka Connect",
            "PostgreSQL",
            "logical replication",
            "replication slot",
            "binlog",
            "WAL",
            "polling",
            "high-water mark",
            "trigger",
            "snapshot",
            "search index",
            "ETL",
        ],
        aliases: &["cdc"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("The connector saves its offset only after the copy has the changes, and the copy ignores repeats."),
        bug(Bugs::POLL_BY_TIMESTAMP)
            .ignoring(&["capture"])
            .with(&[("scenario", Setting::number(Workload::Script as u64))]),
        bug(Bugs::NO_ORDER_BY).ignoring(&["capture"]).with(&[
            ("capture", Setting::number(Capture::Poll as u64)),
            ("poll-ms", Setting::number(3_000)),
            ("batch-rows", Setting::number(2)),
        ]),
        bug(Bugs::STARTS_AT_NEWEST),
        bug(Bugs::OFFSET_BEFORE_APPLY).with(&[("latency-ms", READABLE)]),
    ],
    params: &[
        param(Config::CAPTURE),
        param(Config::SCENARIO),
        param(Config::ROWS),
        param(Config::WRITE_EVERY_MS),
        param(Config::POLL_MS),
        param(Config::BATCH_ROWS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("insert", "Insert a row", "The database inserts a new row.").sent_to(&["n1"]),
        op("update", "Update a row", "The database updates a random row.").sent_to(&["n1"]),
        op("delete", "Delete a row", "The database deletes its first row.").sent_to(&["n1"]),
        op("commit-late", "Commit late", "A slow transaction inserts a row whose timestamp is from when it began.")
            .sent_to(&["n1"]),
    ],
    metrics: CaptureMetrics::IDS,
    guide: GuideInfo {
        prompt: ("Will the copy see a delete?", "A connector captures the table’s changes and applies them to a copy."),
        actions: &[action("Delete a row", || vec![cmd::request("n1", Op::Delete)])],
        hints: &[
            hint(
                Predicate::Given("delete"),
                "The row is gone from the table.",
                "The log and triggers record a delete. Polling never sees one, so its copy keeps the row.",
            )
            .with_actions(&[action("Commit late", || vec![cmd::request("n1", Op::CommitLate)])])
            .expecting_violation(),
            hint(
                Predicate::Given("commit-late"),
                "A row commits with an old timestamp.",
                "Polling asks only for newer timestamps, and can miss it. The log and triggers cannot.",
            )
            .expecting_violation()
            .leads_to("change-data-capture"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("capture", "log"), ("poll-ms", "2000"), ("write-every-ms", "1300"), ("latency-ms", "280..300")],
        speed: 0.45,
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("capture", "poll"), ("poll-ms", "2000"), ("write-every-ms", "1300"), ("latency-ms", "280..300")],
        speed: 0.45,
        traffic: &["write-every-ms"],
        needs_load: true,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&panes::ROWS)], ..Capabilities::DEFAULT },
};

/// A sweep injects faults for this long, which covers the script.
const CHAOS_US: u64 = 16_000_000;

const RANDOM_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 500_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |random, _| {
        let op = [Op::Insert, Op::Update, Op::Delete, Op::CommitLate][random.range(0, 3) as usize];
        Some(Command::Request { node: DATABASE, op })
    },
};

pub(super) struct CaptureLab;

fn rows_json(table: &Table) -> Value {
    table.rows().map(|row| (row.key.to_string(), json!(row.value))).collect::<Map<_, _>>().into()
}

impl Lab for CaptureLab {
    type Protocol = Node;
    type Oracle = CaptureOracle;
    type Clients = CaptureClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers(3);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let oracle = CaptureOracle::new(names.clone(), &config);
        let is_polling = config.method() == Capture::Poll;
        let calm_us = deadline_us(Bounds::GENEROUS, if is_polling { config.poll_us } else { 0 }) + 500_000;
        let layout = [110, 320, 530].map(|x| layout::Position { x, y: 300 }).to_vec();
        let mut faults = FaultKind::ALL.to_vec();
        if config.capture == Capture::Poll {
            // Polling does not tolerate a clock that steps back.
            faults.retain(|&kind| kind != FaultKind::ClockOffset);
        }
        Setup {
            fault_model: FaultModel { interval_us: 600_000, ..FaultModel::of(&faults, CHAOS_US, calm_us) },
            // Polling is known to miss deletes and late commits, so a search would find nothing else.
            planned_ops: if config.capture == Capture::Poll { Vec::new() } else { vec![RANDOM_CHANGES] },
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().capture != Capture::Poll
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(CaptureScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Query { .. } => (MessageShape::Triangle, None),
            Msg::Rows { .. } => (MessageShape::Diamond, Some(0)),
            Msg::Apply { .. } => (MessageShape::Circle, Some(0)),
            Msg::Applied { .. } => (MessageShape::Ring, None),
        }
    }

    /// The `rows` of the database and the copy, the database's `lsn` and `backlog`, and the connector's `offset` and `cursor-us`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Database(it) => json!({"rows": rows_json(&it.table), "lsn": it.lsn, "backlog": it.backlog.len()}),
            Node::Connector(it) => {
                let cursor_us = it.offset.map(|it| words::time_in_run_us(it.timestamp_us).unwrap_or(0));
                json!({"offset": it.offset.map(|it| it.lsn), "cursor-us": cursor_us})
            }
            Node::Sink(it) => json!({"rows": rows_json(&it.table)}),
        }
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        if request.record.notes().any(|note| *note == Note::Refused) {
            return RequestOutcome::Refused("too many changes are waiting for the connector or the disk");
        }
        request.unless_ignored(match request.op {
            Op::Insert | Op::CommitLate => "the table is full",
            Op::Update | Op::Delete => "the table is empty",
        })
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        describe_damage(&[(context.oracle.missed_rows(context.world), "wrong row")]).map(|rows| rows + " in the copy")
    }

    /// Opens once the copy has its snapshot, which takes four messages.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        world.flights().first().map_or(0, |flight| 5 * flight.due_us).min(1_500_000)
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::rows(context)
    }
}
