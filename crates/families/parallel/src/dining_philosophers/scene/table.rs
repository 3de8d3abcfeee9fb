//! The round table: philosophers, forks, and an arrow from each waiter to the holder of its fork.

use algorithms::threads::Machine;
use lab::prelude::*;

use crate::dining_philosophers::SEATS;
use crate::dining_philosophers::oracle::forks;
use crate::dining_philosophers::words::NAMES;
use crate::threads::{PROCESS, Process};

/// With more philosophers than this, their tiles show only a short name.
const LARGE_MAX: usize = 6;

pub const fn seat_place(philosopher: usize) -> Place {
    Place::new(0, 2 * philosopher, 0)
}

/// Fork i lies before philosopher i, going clockwise.
pub const fn fork_place(fork: usize, count: usize) -> Place {
    Place::new(0, (2 * (fork + count) - 3) % (2 * count), 0)
}

pub fn table(machine: &Machine, world: &World<Process>) -> BoardPart {
    let (program, count) = (&world.config().program, machine.threads.len());
    let is_deadlocked = machine.is_deadlocked(program);
    let (mut tiles, mut arrows) = (vec![Tile::default(); 2 * count], Vec::new());
    for (philosopher, name) in NAMES.into_iter().enumerate().take(count) {
        let (hand, awaited) = (forks(machine, program, philosopher), machine.awaited(program, philosopher));
        let blocked = if is_deadlocked { CellState::AtRisk } else { CellState::Waiting };
        let backs_off = machine.threads[philosopher].pc >= program.threads[philosopher].body.len();
        let (text, state) = match (awaited, &hand[..]) {
            _ if machine.next(program, philosopher).is_none() => ("done".to_owned(), CellState::Hollow),
            (Some(SEATS), _) => ("no seat".to_owned(), blocked),
            (Some(fork), _) => (format!("needs F{fork}"), blocked),
            (None, [_, _]) => ("eats".to_owned(), CellState::Done),
            (None, [_]) if backs_off => ("backs off".to_owned(), CellState::Pending),
            (None, [fork]) => (format!("holds F{fork}"), CellState::Plain),
            (None, _) => ("thinks".to_owned(), CellState::Plain),
        };
        let can_run = world.is_up(PROCESS) && machine.is_runnable(program, philosopher);
        let (seat, small) = (seat_place(philosopher).row, count > LARGE_MAX);
        tiles[seat] = Tile {
            small,
            title: if small { name[..3].to_owned() } else { name.to_owned() },
            text,
            state,
            press: Some(Press::new(philosopher as u32, format!("Step {name}")).enabled_if(can_run)),
            ..Tile::default()
        };
        let holder = awaited.filter(|&lock| lock != SEATS).and_then(|fork| machine.locks[fork].holders().next());
        arrows.extend(holder.map(|holder| Arrow { from: seat, to: seat_place(holder).row, state: blocked }));
    }
    for fork in 1..=count {
        let held_by = machine.locks[fork].holders().next().map(|holder| seat_place(holder).row);
        let hue = held_by.map(|_| 1);
        tiles[fork_place(fork, count).row] =
            Tile { small: true, title: format!("F{fork}"), hue, held_by, ..Tile::default() };
    }
    let graph = Graph { arrangement: Arrangement::Ring, chars: 8, tiles, arrows };
    BoardPart::new("Philosophers need both forks (F) beside them", Content::Graph(graph))
}
