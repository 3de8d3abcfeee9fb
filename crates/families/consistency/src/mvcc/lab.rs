//! Defines the MVCC lab: its catalog entry, its setup, and how the page shows it.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::MvccClients;
use super::oracle::{MvccMetrics, MvccOracle};
use super::panes::{DEPENDENCIES, TRANSACTIONS, VERSIONS};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::MvccScene;
use super::{
    AbortReason, Bugs, CLIENTS, Config, DATABASE, Isolation, Msg, Node, Op, ROWS, Ret, Row, Statement, Table, Timer,
    row_name, words,
};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<MvccLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// Both doctors ask to leave. One who is off call comes back instead.
pub(super) fn both_leave() -> [cmd::LabCommand; 2] {
    [cmd::request("c1", Op::Leave("alice".into())), cmd::request("c2", Op::Leave("bob".into()))]
}

fn both_leave_under_snapshot_isolation() -> Vec<cmd::LabCommand> {
    std::iter::once(cmd::set(Config::ISOLATION, Isolation::Snapshot)).chain(both_leave()).collect()
}

/// Both doctors come back on call, and then ask to leave with row locks.
fn retry_with_locks() -> Vec<cmd::LabCommand> {
    std::iter::once(cmd::set(Config::FOR_UPDATE, true)).chain(both_leave()).chain(both_leave()).collect()
}

pub(super) fn count_doctors() -> Vec<cmd::LabCommand> {
    vec![cmd::request("c3", Op::Count("doctors".into())), cmd::request("c3", Op::Commit)]
}

const SNAPSHOT: (&str, Setting) = ("isolation", Setting::number(Isolation::Snapshot as u64));
const FOR_UPDATE: (&str, Setting) = ("for-update", Setting::number(1));

/// A weaker level, which allows some anomalies by design.
const fn level(
    id: &'static str,
    title: &'static str,
    summary: &'static str,
    overrides: &'static [(&'static str, Setting)],
) -> VariantInfo {
    VariantInfo { id, title, summary, kind: VariantKind::Cost, overrides, flaw: &["isolation"], ignored: &[] }
}

/// The lab.
pub(super) static INFO: LabInfo = LabInfo {
    id: "mvcc",
    title: "MVCC and isolation levels",
    listing: ListingInfo {
        family: "Consistency",
        summary: "Two doctors each check that the other is on call, and both leave. See write skew under snapshot isolation, and two fixes.",
        topics: &[
            "multi-version concurrency control",
            "transactions",
            "ACID",
            "serializable",
            "repeatable read",
            "read committed",
            "dirty read",
            "lost update",
            "phantom read",
            "SSI",
            "SELECT FOR UPDATE",
            "row lock",
            "pessimistic locking",
            "serialization failure",
            "vacuum",
            "PostgreSQL",
            "MySQL",
            "Oracle",
            "CockroachDB",
            "Hermitage",
            "Elle",
            "race condition",
        ],
        aliases: &["isolation-levels", "snapshot-isolation", "write-skew"],
        alias_settings: &[("snapshot-isolation", &[("isolation", "snapshot")])],
    },
    variants: &[
        correct("Each isolation level keeps its promise. The default is serializable snapshot isolation."),
        level(
            "read-uncommitted",
            "read uncommitted",
            "A transaction sees the uncommitted writes of others, which may still be rolled back.",
            &[("isolation", Setting::number(Isolation::ReadUncommitted as u64))],
        ),
        level(
            "read-committed",
            "read committed",
            "Each statement sees the latest committed data, so two reads in one transaction may differ.",
            &[("isolation", Setting::number(Isolation::ReadCommitted as u64))],
        ),
        level(
            "snapshot",
            "snapshot isolation",
            "A transaction reads from one snapshot. Only writes to the same row conflict, so write skew is possible.",
            &[SNAPSHOT],
        ),
        bug(Bugs::NO_CONFLICT_CHECK),
        bug(Bugs::NO_LOCK_RECHECK).with(&[SNAPSHOT, FOR_UPDATE]),
        bug(Bugs::NO_DEADLOCK_DETECTION).with(&[FOR_UPDATE]),
    ],
    params: &[
        param(Config::ISOLATION),
        param(Config::FOR_UPDATE),
        param(Config::WORKLOAD),
        param(Config::BEGIN_EVERY_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[
        op("begin", "Begin", "Begins a transaction, which stays open until it commits or aborts.")
            .says("begin a transaction")
            .for_any_node(),
        op("read", "Read", "Reads a row. If no transaction is open, one begins.")
            .says("read {0}")
            .with(&[ROW])
            .for_any_node(),
        op("count", "Count", "Counts the doctors on call, or the orders.")
            .says("count the {0}")
            .with(&[TABLE])
            .for_any_node(),
        op("write", "Write", "Writes a row. 0 means off call, or deleted.")
            .says("write {0}={1}")
            .with(&[ROW, ops::number("Value", 0, (-1_000_000, 1_000_000))])
            .for_any_node(),
        op("commit", "Commit", "Commits the open transaction, unless it has a conflict.").for_any_node(),
        op("abort", "Roll back", "Aborts the open transaction and discards its writes.").for_any_node(),
        op("leave", "Leave or come back", "A doctor goes off call if two are on call. One who is off call comes back.")
            .says("ask to put {0} off call or back on")
            .with(&[ROW])
            .for_any_node(),
        op("add", "Add one", "A transaction reads a row, and writes back the value plus one.")
            .says("add one to {0}")
            .with(&[text("Row", "likes", 12)])
            .for_any_node(),
        op("transfer", "Transfer", "A transaction moves money from savings to checking.")
            .says("transfer {0} from savings to checking")
            .with(&[ops::number("Amount", 10, (1, 1_000_000))])
            .for_any_node(),
        op("toggle", "Insert or delete", "A transaction inserts an order, or deletes it if it exists.")
            .says("toggle the row {0}")
            .with(&[text("Row", "order2", 12)])
            .for_any_node(),
        op("report", "Report", "A read-only transaction queries a table five times.")
            .says("run a report on the {0}")
            .with(&[TABLE])
            .for_any_node(),
        op("read-for-update", "Read FOR UPDATE", "Reads a row and locks it until the transaction ends.")
            .says("read {0} FOR UPDATE")
            .with(&[ROW])
            .for_any_node(),
    ],
    metrics: MvccMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Two doctors want to leave.",
            "One must stay on call. Lower the isolation to Snapshot, and let both ask.",
        ),
        actions: &[action("Let both leave", both_leave_under_snapshot_isolation)
            .then_watch("One must stay. So each now counts the doctors on call, and leaves only if there are two.")],
        hints: &[
            hint(
                Predicate::Note("committed"),
                "With both commits, nobody is left on call.",
                "The rule is that one doctor must stay, but each checked it alone. Ask the auditor.",
            )
            .with_actions(&[action("Count the doctors", count_doctors)]),
            hint(
                Predicate::Note("nobody-on-call"),
                "The auditor found nobody on call.",
                "That is write skew. Bring both back, and have them lock the rows that they count.",
            )
            .with_actions(&[action("Retry with FOR UPDATE", retry_with_locks)
                .then_watch("Both come back on call. Then each tries to leave again, and locks the rows first.")]),
            hint(
                Predicate::Note("lock-wait"),
                "One transaction waits for a row lock.",
                "SELECT FOR UPDATE locks the rows that it returns, until the transaction ends.",
            ),
            hint(
                Predicate::Note("refused"),
                "A transaction was aborted.",
                "A row changed after its snapshot. The retry gets a new snapshot, and sees the change.",
            )
            .leads_to("two-correct-doctors"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // The isolation level is not among these, because it would override the level of a variant that is chosen later.
        settings: &[("begin-every-ms", "0"), ("latency-ms", "10..11")],
        speed: 0.015,
        lenses: &[LensKind::Pane(&TRANSACTIONS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&TRANSACTIONS), LensKind::Pane(&VERSIONS), LensKind::Pane(&DEPENDENCIES)],
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

const ROW: ArgInfo = text("Row", "alice", 12);
const TABLE: ArgInfo = text("Table", "doctors", 12);

/// The time for which a sweep injects faults, and the calm time after it, in µs.
const CHAOS_US: u64 = 6_000_000;
const CALM_US: u64 = 2_000_000;

/// In a sweep, users request random transactions and single statements.
const REQUESTS: PlannedOps<Op> = PlannedOps {
    interval_us: 100_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let node = NodeId(stream.range(1, u64::from(CLIENTS)) as u32);
        let row = ROWS[stream.range(0, ROWS.len() as u64 - 1) as usize].0.to_owned();
        let op = match stream.range(0, 9) {
            0 => Op::Read(row),
            1 => Op::Write(row, stream.range(0, 2) as i64),
            2 => Op::Count("doctors".into()),
            3 => Op::Abort,
            4 => Op::Transfer(10),
            5 => Op::Leave(row),
            6 => Op::Add(row),
            7 => Op::Toggle(row),
            _ => Op::Commit,
        };
        Some(Command::Request { node, op })
    },
};

pub(super) struct MvccLab;

impl Lab for MvccLab {
    type Protocol = Node;
    type Oracle = MvccOracle;
    type Clients = MvccClients;

    lab::derived!(narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(1, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        let layout = [(430, 290), (130, 130), (130, 290), (130, 450)].map(|(x, y)| layout::Position { x, y });
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            planned_ops: vec![REQUESTS],
            ..Setup::new(names.clone(), config, MvccOracle::new(names), layout.into())
        }
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        // Clients talk only to the database.
        link.ids.contains(&DATABASE)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(MvccScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Ask { tx, statement: Statement::Begin, .. } => (MessageShape::Circle, hue(*tx)),
            Msg::Ask { tx, .. } => (MessageShape::Triangle, hue(*tx)),
            Msg::Answer { ret: Ret::Aborted(_), tx, .. } => (MessageShape::Square, hue(*tx)),
            Msg::Answer { ret: Ret::Committed, tx, .. } => (MessageShape::Diamond, hue(*tx)),
            Msg::Answer { tx, .. } => (MessageShape::Ring, hue(*tx)),
        }
    }

    /// The database has each row's newest value in `rows`, and the numbers of doctors `on_call`, of `versions` and of `open`
    /// transactions. A client has its open transaction `tx`, and its last `answer`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Database(database) => {
                let value = |row: Row| database.newest(row).value;
                let rows = (0..).take(ROWS.len()).map(|row| (row_name(row).to_owned(), json!(value(row))));
                json!({
                    "rows": rows.collect::<Map<_, _>>(),
                    "on_call": Table::Doctors.rows().filter(|&row| value(row) > 0).count(),
                    "versions": database.rows.iter().map(Vec::len).sum::<usize>(),
                    "open": database.open.len(),
                })
            }
            Node::Client(client) => json!({"tx": client.tx, "answer": client.results.last()}),
        }
    }

    fn metrics(oracle: &MvccOracle, ledger: &ClientLedger, _: u64) -> Vec<u64> {
        MvccMetrics { waiting: ledger.totals().waiting, ..oracle.metrics }.values()
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let metrics = context.oracle.metrics;
        // Each with the weakest level that prevents it.
        let anomalies = [
            (metrics.lost_updates, "lost update", Isolation::Snapshot),
            (metrics.write_skews, "write skew", Isolation::Serializable),
            (metrics.dirty_reads, "dirty read", Isolation::ReadCommitted),
            (metrics.nonrepeatable_reads, "non-repeatable read", Isolation::Snapshot),
            (metrics.phantoms, "phantom", Isolation::Snapshot),
        ];
        let seen = anomalies.into_iter().filter(|&(number, ..)| number > 0);
        let is_prevented_now = seen.clone().all(|(.., level)| level <= context.world.config().isolation)
            && !check::Oracle::violated(context.oracle);
        let list = seen
            .map(|(number, noun, _)| count(number as usize, noun))
            .reduce(|list, next| format!("{list}, {next}"))?;
        Some(if is_prevented_now { list + " under the earlier isolation level" } else { list })
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 5_000, |_, timer| timer == Timer::Turn)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        let reason = match request.reply {
            Some(Ret::Unknown) => "there is no row or table of that name",
            Some(Ret::Aborted(AbortReason::Overwritten(_))) => "another transaction changed the row after its snapshot",
            Some(Ret::Aborted(AbortReason::Dangerous(_))) => "another transaction changed a row that it had read",
            Some(Ret::Aborted(AbortReason::TooLong)) => "the transaction ran for too long",
            Some(Ret::Aborted(AbortReason::Gone)) => "the database has no such open transaction",
            Some(Ret::Aborted(AbortReason::Deadlock(_))) => "waiting for the row would be a deadlock",
            _ => return request.unless_dropped(matches!(request.state(), Some(Node::Client(_)))),
        };
        RequestOutcome::Refused(reason)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        super::panes::pane(id, look)
    }
}
