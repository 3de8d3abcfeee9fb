//! What the labs of this family have in common: services that fail, slow down and recover, and the calls that have
//! ended.

use algorithms::traffic::Outcome;
use lab::prelude::*;
use sim::Protocol;
use sim::world::RunningTimer;
use view::pane::{Block, Column, Item, Mark, Pattern, Row, Table};
use view::stage::{Pool, Running};

use crate::services::Service;

pub const FAILS: OpInfo = op("fails", "Fail", "A service answers every call with an error.");
pub const SLOW: OpInfo =
    op("slow", "Slow down", "A service needs so many ms longer.").with(&[ops::number("ms", 2_000, (1, 60_000))]);
pub const WORKS: OpInfo = op("works", "Recover", "A service works again.");

pub const CALLS: PaneInfo = PaneInfo { id: "calls", title: "Calls", heading: "The latest calls" };

/// What is said of a service that is another way from now on.
pub fn tell_service(service: Service, me: &str) -> (String, Weight) {
    let text = match service {
        Service::Slow(ms) => format!("{me} needs {ms} ms longer for each call from now on"),
        _ => format!("{me} {} from now on", service.name()),
    };
    (text, Weight::Event)
}

/// What a service is at, by its timers: it begins whatever comes.
pub fn at_work<P: Protocol>(world: &World<P>, node: NodeId, serves: impl Fn(P::Timer) -> bool) -> Vec<Pool> {
    let serving = world.timers(node).filter(|running| serves(running.timer));
    let running = |timer: RunningTimer<P::Timer>| Running { hue: None, since_us: timer.set_us, due_us: timer.due_us };
    vec![Pool { running: serving.map(running).collect(), ..Pool::default() }]
}

/// A call that has ended: its number, its client, the service, its outcome, and how long the client waited, in µs.
pub type Ended = (u64, NodeId, NodeId, Outcome, u64);

/// The pane [`CALLS`], of calls the newest of which comes first.
pub fn calls(ended: impl Iterator<Item = Ended>, names: &Names) -> Pane {
    let row = |(number, client, service, outcome, waited_us): Ended| {
        let mark = if outcome == Outcome::Succeeded { Mark::Yes } else { Mark::No };
        let pattern = if outcome == Outcome::Rejected { Pattern::Faint } else { Pattern::Plain };
        let node = |node| vec![Item::node(names.of(node))];
        let outcome = Item::new(outcome.name()).mark(Some(mark)).pattern(pattern);
        let waited = Item::new(format!("{} ms", waited_us / 1_000));
        Row::new(Item::new(format!("#{number}")), vec![node(client), node(service), vec![outcome], vec![waited]])
    };
    let words = ["Client", "Service", "Outcome"].map(Column::of_words);
    let table = Table {
        caption: "The newest first".into(),
        corner: "Call".into(),
        columns: words.into_iter().chain([Column::of_numbers("Waited")]).collect(),
        rows: ended.take(10).map(row).collect(),
    };
    Pane::of([Block::Table(table)])
}
