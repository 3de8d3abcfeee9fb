//! The board: the threads and the memory, the latest instructions, and the histogram of all interleavings.

use algorithms::threads::Instruction;
use lab::prelude::*;
use sim::Map;

use super::{Executed, FIRST_COLUMN, RaceScene, STEPS_SHOWN};
use crate::race::lab::RaceLab;
use crate::race::oracle::counter;
use crate::race::words::line;
use crate::threads::common::{endings, histogram};
use crate::threads::{PROCESS, Process};

/// With more threads than this, each is a tile instead of a listing.
const LISTINGS_MAX: usize = 3;
const TILES_PER_ROW: u32 = 5;

pub fn thread_hue(thread: usize) -> Option<u32> {
    Some([1, 0, 2, 3, 4, 5, 6][thread % 7])
}

impl RaceScene {
    fn has_listings(&self) -> bool {
        self.machine().threads.len() <= LISTINGS_MAX
    }

    /// The memory is the second part, between the first two listings.
    pub(super) const fn memory_place(&self) -> Place {
        Place::new(1, 0, 0)
    }

    pub(super) fn register_place(&self, thread: usize) -> Place {
        if self.has_listings() { Place::new(thread + usize::from(thread > 0), 0, 0) } else { Place::new(0, thread, 0) }
    }

    pub(super) fn board(&self, context: LabContext<'_, RaceLab>) -> Vec<BoardPart> {
        let (world, count) = (context.world, self.machine().threads.len());
        let mut parts = if self.has_listings() {
            (0..count).map(|thread| self.listing(thread, world)).collect()
        } else {
            vec![self.tiles(world)]
        };
        parts.insert(1, self.memory(context));
        parts.push(self.lanes(context.oracle.instructions).on_new_row());
        if endings(&world.config().program).is_ok() {
            parts.push(self.histogram(world));
        }
        parts
    }

    fn press(&self, thread: usize, world: &World<Process>) -> Press {
        let can_run = world.is_up(PROCESS) && self.machine().is_runnable(&world.config().program, thread);
        Press::new(thread as u32, format!("Step thread {}", thread + 1)).enabled_if(can_run)
    }

    fn listing(&self, thread: usize, world: &World<Process>) -> BoardPart {
        let (machine, program) = (self.machine(), &world.config().program);
        let (state, next) = (machine.threads[thread], machine.next(program, thread));
        let code =
            program.threads[thread].lines().map(|it| format!(" {}", line(it, &self.settings, program.variables > 1)));
        let increments = self.settings.increments;
        let heading = format!("loop {} of {increments}:", (state.round + 1).min(increments));
        let heading = if increments < 100 { heading } else { format!("loop {}:", (state.round + 1).min(increments)) };
        let register = Row::new("Register r", state.register.map_or(String::new(), |value| value.to_string()));
        let listing = Listing {
            lines: [heading].into_iter().chain(code).collect(),
            current: next.map(|_| state.pc + 1),
            hue: thread_hue(thread),
            rows: vec![
                register.hue(thread_hue(thread)).mark_if(self.stale_value(thread, world).is_some(), Mark::Stale),
            ],
            status: match (next, machine.awaited(program, thread)) {
                (None, _) => Some(Status::new(StatusKind::Idle, "Finished")),
                (_, Some(_)) => Some(Status::new(StatusKind::Blocked, "Blocked")),
                _ => None,
            },
        };
        let button = Button::new("Step", self.press(thread, world));
        BoardPart::new(format!("Thread {}", thread + 1), Content::Listing(listing)).button(button)
    }

    fn tiles(&self, world: &World<Process>) -> BoardPart {
        let (machine, program) = (self.machine(), &world.config().program);
        let tile = |thread: usize| {
            let (text, state) = match (machine.next(program, thread), machine.threads[thread].register) {
                (None, _) => ("done".to_owned(), CellState::Hollow),
                _ if machine.awaited(program, thread).is_some() => ("blocked".to_owned(), CellState::Waiting),
                (_, Some(value)) if self.stale_value(thread, world).is_some() => {
                    (format!("r={value}"), CellState::AtRisk)
                }
                (_, Some(value)) => (format!("r={value}"), CellState::Plain),
                (_, None) => ("ready".to_owned(), CellState::Plain),
            };
            let at = (thread as u32 % TILES_PER_ROW, thread as u32 / TILES_PER_ROW);
            let (title, press) = (format!("T{}", thread + 1), Some(self.press(thread, world)));
            Tile { at, title, text, hue: thread_hue(thread), state, press, ..Tile::default() }
        };
        let rows = self.settings.threads.div_ceil(TILES_PER_ROW);
        let graph = Graph {
            arrangement: Arrangement::Grid { columns: TILES_PER_ROW, rows, tile_columns: 1 },
            chars: 7,
            tiles: (0..machine.threads.len()).map(tile).collect(),
            arrows: Vec::new(),
        };
        BoardPart::new("Threads and their registers", Content::Graph(graph))
    }

    fn memory(&self, LabContext { world, oracle, .. }: LabContext<'_, RaceLab>) -> BoardPart {
        let (machine, program) = (self.machine(), &world.config().program);
        let label = if program.variables > 1 { "sum" } else { "counter" };
        let mut rows = vec![Row::new(label, counter(machine).to_string()).mark_if(oracle.lost() > 0, Mark::Wrong)];
        if program.threads[0].lines().any(|it| matches!(it, Instruction::Unlock(_))) {
            let holders: Vec<usize> = machine.locks.iter().flat_map(|lock| lock.holders()).collect();
            rows.push(match holders[..] {
                [] => Row::new("lock", "free"),
                [holder] => Row::new("lock", format!("T{}", holder + 1)).hue(thread_hue(holder)),
                _ => Row::new("lock", format!("{} in", holders.len())).mark_if(true, Mark::Wrong),
            });
        }
        BoardPart::new("Memory", Content::Listing(Listing { rows, ..Listing::default() }))
    }

    /// `executed` is the number of instructions so far.
    fn lanes(&self, executed: u64) -> BoardPart {
        let first = executed.saturating_sub(self.recent.len() as u64);
        let steps = || (first..).zip(&self.recent);
        let span = |index: u64, Executed { step, .. }: &Executed| {
            let text = match step.instruction {
                Instruction::Load(_) => format!("load {}", step.value),
                Instruction::Store(_) => format!("store {}", step.value),
                Instruction::Add | Instruction::AtomicAdd(_) => "+1".to_owned(),
                Instruction::Unlock(_) => "unlock".to_owned(),
                Instruction::Lock(_) | Instruction::TryLock(..) | Instruction::Acquire(_) => "lock".to_owned(),
            };
            let state = if step.is_stale_store() { SpanState::Failed } else { SpanState::Working };
            Span { from: index, until: index + 1, text, hue: thread_hue(step.thread), state, running: false }
        };
        let lane = |thread: usize| {
            let own = steps().filter(|(_, it)| it.step.thread == thread);
            Lane { label: format!("T{}", thread + 1), spans: own.map(|(index, it)| span(index, it)).collect() }
        };
        let mut values: Vec<Span> = Vec::new();
        for (index, it) in steps() {
            let (text, is_stale) = (it.counter.to_string(), it.step.is_stale_store());
            match values.last_mut().filter(|last| last.text == text && !is_stale) {
                Some(last) => last.until += 1,
                None => {
                    let state = if is_stale { SpanState::Failed } else { SpanState::Working };
                    values.push(Span { from: index, until: index + 1, text, state, ..Span::default() });
                }
            }
        }
        let lanes =
            (0..self.machine().threads.len()).map(lane).chain([Lane { label: "counter".into(), spans: values }]);
        let axis = (format!("instruction {}", first + 1), (first + STEPS_SHOWN as u64).to_string());
        let lanes = Lanes { window: (first, first + STEPS_SHOWN as u64), axis, lanes: lanes.collect(), marker: None };
        BoardPart::new("This interleaving", Content::Lanes(lanes))
    }

    fn histogram(&self, world: &World<Process>) -> BoardPart {
        let (endings, mut counts) = (endings(&world.config().program), Map::<u64, u64>::new());
        for ending in endings.as_ref().iter().flatten() {
            *counts.entry(counter(&ending.machine)).or_default() += ending.count;
        }
        let column = |(&value, &count): (&u64, &u64)| Column {
            label: value.to_string(),
            count,
            verdict: if value == self.goal() { Verdict::Good } else { Verdict::Bad },
            press: Some(Press::new(FIRST_COLUMN + value as u32, format!("Play an interleaving that ends at {value}"))),
        };
        histogram(&endings, "by final value", counts.iter().map(column).collect())
    }
}
