//! The lab: its settings, hints and pane.

#[cfg(test)]
mod tests;

use lab::prelude::*;
use view::pane::{Block, Column, Item, Row, Table};

use super::client_model::CancellationClients;
use super::oracle::{CancellationMetrics, CancellationOracle};
use super::process::{Process, Task};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::CancellationScene;
use super::{Bugs, Config, MAX_ITEMS, MAX_WORK_MS, Note, Op, PROCESS, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<CancellationLab>(&INFO);

const TASKS: PaneInfo = PaneInfo { id: "tasks", title: "Tasks", heading: "The state of each task" };

/// The playback speed: a deadline of 450 ms passes after about four seconds.
const SPEED: f64 = 0.12;
/// A sweep injects faults for this long, and then leaves the request time to finish.
const CHAOS_US: u64 = 1_000_000;
const CALM_US: u64 = 4_000_000;

pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "cancellation",
    title: "Cancellation and deadlines",
    listing: ListingInfo {
        family: "Parallel computing",
        summary: "The deadline has passed, and the tasks are still running. Drag it, and see what it takes to stop them.",
        topics: &[
            "cooperative cancellation",
            "deadline",
            "timeout",
            "context",
            "structured concurrency",
            "goroutine leak",
            "wait group",
            "errgroup",
            "select",
            "CancellationToken",
            "Go",
            "Rust",
            "concurrent tasks",
        ],
        aliases: &["structured-concurrency", "errgroup"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Tasks check for cancellation, and the request waits for all of them and reports the first error."),
        bug(Bugs::IGNORES_CANCEL).ignoring(&["check-every-ms"]),
        bug(Bugs::ERROR_LOST_IN_SELECT),
    ],
    params: &[
        param(Config::ITEMS),
        param(Config::DEADLINE_MS),
        param(Config::WORKLOAD),
        param(Config::CHECK_EVERY_MS),
        param(Config::FAIL_ITEM),
    ],
    ops: &[
        op("cancel", "Cancel the request", "Cancels the group, as a caller that hangs up does."),
        op("fail", "Fail a task", "Makes a running task fail at the end of its work.")
            .says("make task {0} fail")
            .fault()
            .with(&[ops::number("Task", 3, (1, MAX_ITEMS)).at_most("items")]),
        op("slow", "Slow down a task", "Makes a running task take longer.")
            .says("slow task {0} down by {1} ms")
            .fault()
            .with(&[
                ops::number("Task", 3, (1, MAX_ITEMS)).at_most("items"),
                ops::number("Extra time (ms)", 500, (1, MAX_WORK_MS.cast_signed())),
            ]),
        op("rerun", "Start a new request", "Drops the request, and starts a new one."),
    ],
    metrics: CancellationMetrics::IDS,
    guide: GuideInfo {
        prompt: ("A request's tasks share one deadline.", "Will they stop when it passes, or when one of them fails?"),
        actions: &[action("Rerun with an error", || {
            vec![cmd::request(PROCESS, Op::Rerun), cmd::request(PROCESS, Op::Fail(1))]
        })],
        hints: &[
            hint(
                Predicate::Given("fail"),
                "The first error also cancels the group.",
                "Once one task has failed, the other results are no longer needed.",
            ),
            hint(
                Predicate::Note("answered"),
                "The response waited for every task.",
                "A task stops only when it checks. Drag the deadline, or change how often tasks check.",
            )
            .allowing(&["set"])
            .leads_to("cancellation-and-deadlines"),
        ],
        prompt_allows: &["set"],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("workload", "steps"), ("deadline-ms", "450"), ("check-every-ms", "400")],
        speed: SPEED,
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("workload", "steps"), ("deadline-ms", "450"), ("check-every-ms", "400")],
        speed: 0.12,
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&TASKS)], ..Capabilities::DEFAULT },
    ..LabInfo::BASE
};

pub(super) struct CancellationLab;

/// A fault for sweeps: the caller gives up, or one of the first ten tasks slows down or fails.
fn disturbance(stream: &mut Stream, _: u32) -> Option<Command<Op>> {
    let number = stream.range(1, 10);
    let op = match stream.range(0, 9) {
        0 => Op::Cancel,
        1..=2 => Op::Slow(number, stream.range(1, 300)),
        _ => Op::Fail(number),
    };
    Some(Command::Request { node: PROCESS, op })
}

impl Lab for CancellationLab {
    type Protocol = Process;
    type Oracle = CancellationOracle;
    type Clients = CancellationClients;

    lab::derived!(message_look, narrate);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let (names, config) = (check::Names::servers(1), Config { bugs: run.bugs(), ..run.config() });
        let mut setup = Setup::new(names.clone(), config, CancellationOracle::new(names), layout::circle(1));
        setup.cluster.disk_sync_us = (0, 0);
        let kinds = [FaultKind::Crash, FaultKind::Pause, FaultKind::ClockDrift];
        let planned_ops = vec![PlannedOps { interval_us: 80_000, until_us: CHAOS_US, swarm: false, next: disturbance }];
        Setup { fault_model: FaultModel::of(&kinds, CHAOS_US, CALM_US), planned_ops, ..setup }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(CancellationScene::new())
    }

    fn detail(process: &Process, _: &Names) -> Value {
        let tasks: Vec<_> = process.tasks.iter().map(|task| words::state(task.outcome)).collect();
        let work_ms: Vec<_> = process.tasks.iter().map(|task| task.work_us / 1_000).collect();
        let response = process.is_answered().then(|| words::response(process.failure()));
        json!({"tasks": tasks, "work_ms": work_ms, "canceled": process.cause.is_some(), "response": response})
    }

    fn outcome(request: &RequestStep<'_, Process>) -> RequestOutcome {
        if matches!(request.op, Op::Cancel) && !request.record.notes().any(|note| matches!(note, Note::Canceled(_))) {
            return RequestOutcome::Refused("the request has already ended or been canceled");
        }
        request.unless_noted(|note| matches!(note, Note::NotRunning(_)).then_some("that task is not running"))
    }

    fn metrics(oracle: &CancellationOracle, _: &ClientLedger, _: u64) -> Vec<u64> {
        oracle.request.metrics.values()
    }

    fn pane(_: &str, LabContext { world, .. }: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        let row = |(index, task): (usize, &Task)| {
            let work = Item::new(format!("{} ms", task.work_us / 1_000));
            Row::new(Item::new(words::name(index)), vec![vec![work], vec![Item::new(words::state(task.outcome))]])
        };
        let tasks = world.node(PROCESS).into_iter().flat_map(|process| &process.tasks);
        Pane::of([Block::Table(Table {
            caption: "All tasks start at once. A result that comes after the cancellation is discarded".into(),
            corner: "Task".into(),
            columns: vec![Column::of_words("Work"), Column::of_words("State")],
            rows: tasks.enumerate().map(row).collect(),
        })])
    }
}
