//! The stage: the coordinator and its workers. Below them, a job over a text shows its words on their way to their counts. A job
//! over the corpus shows a timeline of its attempts, and each reducer's pile of pairs.

mod answers;
mod board;
mod callout;
#[cfg(test)]
mod tests;
mod word_count;

use std::rc::Rc;

use algorithms::bounded::LastN;
use lab::prelude::*;

use super::coordinator::Coordinator;
use super::functions::{Pair, Partitions, map_task, reduce};
use super::lab::{HOT_WORDS, MapReduceLab, PACE, SLOWDOWN, run_with, task_hue};
use super::words::{grouped, key_text};
use super::worker::{Phase, file_number};
use super::workload::split_text;
use super::{Attempt, Input, Job, Msg, Node, Note, STRAGGLER, Task};
use crate::gantt::common::Pauses;

type Context<'a> = LabContext<'a, MapReduceLab>;

/// The ids of the board's buttons.
const RERUN: u32 = 0;
const TOGGLE_HOT_KEY: u32 = 1;
const TOGGLE_STRAGGLER: u32 = 2;

/// A worker's time with one attempt.
#[derive(Clone, Copy)]
struct Execution {
    worker: NodeId,
    attempt: Attempt,
    from_us: u64,
    until_us: Option<u64>,
    /// Whether it got as far as reporting its output.
    is_complete: bool,
    /// The time at which the coordinator accepted its output.
    committed_us: Option<u64>,
}

#[derive(Clone)]
pub(super) struct JobScene {
    coordinator: NodeId,
    job: Job,
    /// The coordinator's text when the job began.
    text: Rc<str>,
    /// Whether any job has read a text.
    has_read_text: bool,
    /// The job's map output for each split.
    outputs: Rc<[Partitions]>,
    executions: LastN<Execution, 96>,
    pauses: Pauses,
    /// The job's latest dead worker with map output, and the time at which it was declared dead.
    loss: Option<(NodeId, u64)>,
    /// The duration of the job, once it has finished, and that of the finished job before it.
    duration_us: Option<u64>,
    previous_us: Option<u64>,
    busy: Level,
    elapsed: Level,
}

fn coordinator(context: Context<'_>) -> Option<&Coordinator> {
    context.world.node(context.world.config().coordinator()).and_then(Node::coordinator)
}

/// Returns the attempt that a worker is busy with.
fn current(world: &World<Node>, worker: NodeId) -> Option<&(Attempt, Phase)> {
    world.node(worker)?.worker()?.running.as_ref().filter(|(_, phase)| !matches!(phase, Phase::Reporting(_)))
}

fn workers(world: &World<Node>) -> impl Iterator<Item = NodeId> {
    world.node_ids().filter(|&node| node != world.config().coordinator())
}

/// A worker's display name: n3 is "Worker 3".
fn worker_name(worker: NodeId, names: &Names) -> String {
    names.custom_or(worker, format!("Worker {}", names.id(worker).trim_start_matches('n')))
}

/// The pairs of a user's text, if they are few: `(go, 1), (go, 1)`.
fn typed_pairs_text(pairs: &[Pair]) -> String {
    if !(1..=3).contains(&pairs.len()) {
        return quantity(pairs.len(), "pair");
    }
    pairs.iter().map(|pair| format!("({}, {})", key_text(&pair.key), pair.value)).collect::<Vec<_>>().join(", ")
}

/// The most common key among some pairs: "the ×60" for separate pairs, or "the: 60" for combined ones.
fn pairs_text(pairs: &[Pair]) -> String {
    let totals = reduce(pairs);
    let Some((key, &total)) = totals.iter().max_by_key(|(_, total)| **total) else { return "no pairs".to_owned() };
    let is_combined = pairs.iter().any(|pair| pair.value > 1);
    format!("{}{}{}", key_text(key), if is_combined { ": " } else { " ×" }, grouped(total))
}

impl JobScene {
    pub fn new(coordinator: NodeId) -> Self {
        Self {
            coordinator,
            job: Job::default(),
            text: Rc::default(),
            has_read_text: false,
            outputs: Rc::from([]),
            executions: LastN::new(),
            pauses: Pauses::default(),
            loss: None,
            duration_us: None,
            previous_us: None,
            busy: Level::new(PACE.window_us),
            elapsed: Level::new(PACE.window_us),
        }
    }

    fn start_job(&mut self, job: Job, context: Context<'_>) {
        let config = context.world.config();
        self.text = coordinator(context).map(|it| Rc::clone(&it.text)).unwrap_or_default();
        self.has_read_text |= job.reads_text();
        let splits = job.splits(config);
        let output = |split| map_task(config, job, split, &split_text(&self.text, split, splits));
        self.outputs = (0..splits).map(output).collect();

        // The times of jobs over different inputs cannot be compared.
        self.previous_us = if job.input == self.job.input { self.duration_us.or(self.previous_us) } else { None };
        (self.job, self.loss) = (job, None);
        self.executions.clear();
    }

    /// Ends a worker's execution once it is no longer busy with that attempt.
    fn follow_worker(&mut self, worker: NodeId, world: &World<Node>, time_us: u64) {
        let running = world.node(worker).and_then(Node::worker).and_then(|it| it.running.as_ref());
        for execution in self.executions.iter_mut().filter(|it| it.worker == worker && it.until_us.is_none()) {
            let phase = running.filter(|(attempt, _)| *attempt == execution.attempt).map(|(_, phase)| phase);
            execution.is_complete = matches!(phase, Some(Phase::Reporting(_)));
            if phase.is_none() || execution.is_complete {
                execution.until_us = Some(time_us);
            }
        }
    }

    fn worker_card(&self, worker: NodeId, context: Context<'_>) -> Card {
        let world = context.world;
        let running = current(world, worker);
        let task = running.map(|(attempt, _)| attempt.task);
        let on_disk = |split: &u32| world.disk(worker).files().contains_key(&file_number(self.job, *split));
        let splits: Vec<String> = (0..world.config().splits).filter(on_disk).map(|it| format!("M{}", it + 1)).collect();
        let list = splits.join(" ");
        let files = if splits.len() > 2 { format!("{} maps", splits.len()) } else { list };
        let is_dead = coordinator(context).is_some_and(|it| !it.workers.contains_key(&worker));
        let status = match running {
            _ if is_dead => Some(Status::new(StatusKind::Trouble, "Suspected dead")),
            Some((_, Phase::Shuffling { .. })) => Some(Status::new(StatusKind::Blocked, "Shuffling")),
            Some((attempt, Phase::Mapping)) if worker == STRAGGLER && attempt.job.options.straggler > 1 => {
                Some(Status::new(StatusKind::Trouble, format!("Slow: {}× as long", attempt.job.options.straggler)))
            }
            Some(_) if task.is_some() && task == self.hot_reducer(context) => {
                Some(Status::new(StatusKind::Trouble, "Overloaded"))
            }
            _ => None,
        };
        let label = if running.is_some_and(|(attempt, _)| attempt.is_backup) { "Backup" } else { "Task" };
        let rows = vec![
            Row::new(label, task.map_or(String::new(), |task| task.to_string())).hue(task.and_then(task_hue)),
            Row::new("Disk", files).mark_if(is_dead || !world.is_up(worker), Mark::Stale),
        ];
        Card { rows, status: status.filter(|_| world.is_up(worker)), ..Card::new(worker.index(), 0).role("worker") }
    }

    fn coordinator_card(&self, context: Context<'_>) -> Card {
        let config = context.world.config();
        let progress = |it: &Coordinator| format!("{} of {}", it.commits.len(), config.splits + config.reducers);
        let rows = vec![Row::new("Done", coordinator(context).map_or(String::new(), progress))];
        Card { rows, ..Card::new(self.coordinator.index(), 0).role("coordinator") }
    }

    /// Returns the reducer that has more than half of the committed pairs, if there are more than two reducers.
    fn hot_reducer(&self, context: Context<'_>) -> Option<Task> {
        let sizes = coordinator(context)?.partition_sizes(context.world.config());
        let total: u64 = sizes.iter().sum();
        let is_skewed = sizes.len() > 2 && !self.job.options.combiner;
        sizes.iter().position(|size| is_skewed && 2 * size > total).map(|partition| Task::Reduce(partition as u32))
    }

    fn headlines(&self, context: Context<'_>, is_held_up: bool) -> Vec<Headline> {
        let LabContext { world, oracle, .. } = context;
        let now_us = world.time_us();
        let elapsed_us = self.duration_us.unwrap_or(now_us - oracle.progress.started_us);
        let first = if self.job.reads_text() {
            // These tasks are so short that the workers are mostly idle.
            let used = workers(world).filter(|&worker| self.executions.iter().any(|it| it.worker == worker)).count();
            Headline::formatted("Workers used", vec![used as u64], |count| count.to_string())
        } else {
            let busy = format!("{} of {}", self.busy.get(), workers(world).count());
            self.busy.headline("Busy workers", now_us).showing(busy).warn_if(is_held_up)
        };
        let time = if self.duration_us.is_some() {
            self.elapsed.headline("Job time", now_us)
        } else {
            // Without a history it is no figure, so no answer compares a running clock with a finished job's time.
            Headline::duration("Job time so far", Vec::new())
        };
        vec![first, time.showing(duration(elapsed_us))]
    }
}

impl SceneModel<MapReduceLab> for JobScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        let LabContext { world, oracle, .. } = context;
        let (progress, time_us) = (&oracle.progress, record.time_us);
        if progress.job != self.job {
            self.start_job(progress.job, context);
        }
        self.pauses.observe(world, time_us);
        self.duration_us = progress.finished_us.map(|end_us| end_us - progress.started_us);
        if let Some(node) = record.event.node() {
            self.follow_worker(node, world, time_us);
        }
        for (node, note) in record.noted() {
            match (*note, &record.event) {
                (Note::Started(attempt), _) if attempt.job == self.job => {
                    let (until_us, committed_us) = (None, None);
                    self.executions.push(Execution {
                        worker: node,
                        attempt,
                        from_us: time_us,
                        until_us,
                        is_complete: false,
                        committed_us,
                    });
                }
                (Note::Committed(_) | Note::BackupWon(_), Event::Deliver { msg: Msg::Done { attempt, .. }, .. }) => {
                    if let Some(execution) =
                        self.executions.iter_mut().find(|it| it.attempt == *attempt && it.is_complete)
                    {
                        execution.committed_us = Some(time_us);
                    }
                }
                (Note::DeclaredDead { worker, maps: 1.. }, _) => self.loss = Some((worker, time_us)),
                _ => {}
            }
        }
        self.busy.set(time_us, workers(world).filter(|&worker| current(world, worker).is_some()).count() as u64);
        self.elapsed.set(time_us, self.duration_us.unwrap_or(time_us - progress.started_us));
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        if node == self.coordinator {
            Identity::new("Coordinator", NodeKind::Coordinator)
        } else {
            Identity::new(worker_name(node, names), NodeKind::Worker)
        }
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let world = context.world;
        let mut cards: Vec<Card> = workers(world).map(|worker| self.worker_card(worker, context)).collect();
        // With the coordinator in their row, the workers keep their names on a phone.
        cards.insert(cards.len() / 2, self.coordinator_card(context));
        let (board, moves) = if self.job.reads_text() {
            // The board shows the tasks and their output, and needs the room.
            cards.iter_mut().for_each(|card| card.rows.clear());
            self.word_count(context)
        } else {
            (vec![self.timeline(context), self.piles(context)], self.moves(context))
        };

        let mut controls = vec![Control::switch("combiner", "Combiner")];
        if !self.job.reads_text() {
            controls.push(Control::switch("backups", "Backup tasks"));
        }
        if self.has_read_text {
            // Counting a typed text leaves the setting as it was.
            let is_current = self.job.reads_text() == (world.config().input == Input::Text);
            controls.push(Control::switch("input", if is_current { "Input" } else { "Next job" }));
        }

        Scene {
            flow: Flow::Down,
            cards,
            wires: workers(world).map(|worker| Wire::new(self.coordinator.index(), worker.index())).collect(),
            board,
            lesson: Some(Lesson::Part(0)),
            moves,
            headlines: self.headlines(context, self.bottleneck(context).is_some()),
            controls,
            key_moment: world.flights().iter().any(|flight| matches!(flight.msg, Msg::Pairs { .. })),
            ..Scene::default()
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.explain(context)
    }

    fn answers(&self) -> Option<&dyn Answers<MapReduceLab>> {
        Some(self)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(MessageLabel::new(match msg {
            Msg::Assign { attempt, .. } if attempt.is_backup => format!("back up {}", attempt.task),
            Msg::Assign { attempt, .. } => attempt.task.to_string(),
            Msg::Done { attempt, output: super::Output::Totals(totals) }
                if attempt.job.reads_text() && totals.len() <= 3 =>
            {
                let text = format!("{} done", attempt.task);
                let totals: Vec<String> =
                    totals.iter().map(|(key, total)| format!(", {}: {total}", key_text(key))).collect();
                return Some(MessageLabel::new(&text).in_diagram(text + &totals.concat()));
            }
            Msg::Done { attempt, .. } => format!("{} done", attempt.task),
            // The board shows these pairs on their way.
            Msg::Pairs { attempt, pairs } if attempt.job.reads_text() => {
                return Some(MessageLabel::routine(typed_pairs_text(pairs)));
            }
            Msg::Pairs { pairs, .. } => pairs_text(pairs),
            Msg::Submit => "new job".to_owned(),
            Msg::Stop(_) | Msg::Heartbeat { .. } | Msg::Fetch { .. } => return None,
        }))
    }

    fn act(&self, id: u32, _: u64, context: Context<'_>) -> Reaction {
        let config = context.world.config();
        Reaction::Commands(match id {
            TOGGLE_HOT_KEY => run_with(&[("hot-words", if config.hot_words > 0 { "0" } else { HOT_WORDS })]),
            TOGGLE_STRAGGLER => run_with(&[("straggler", if config.straggler > 1 { "1" } else { SLOWDOWN })]),
            _ => run_with(&[]),
        })
    }
}
