//! Measures the engine's message throughput against a bare heap-and-RNG loop in the same run.
//!
//! Every node keeps a few typed messages in flight: a ping gets a pong, and a pong triggers a ping to the next peer.
//! Each message costs one delivery and one send. The bare loop, called the floor, does only what every simulator must:
//! it pops a time from a heap of the same size, draws a latency and pushes a new entry. Compare ratios to the floor,
//! not absolute times.
//!
//! `cargo xtask bench engine` prints the results as a table; `docs/BENCHMARKS.md` explains the rows.

// The derive macros expect the crate under this name.
extern crate netsplit_sim as sim;

#[path = "common/measure.rs"]
mod measure;
#[path = "common/ping.rs"]
mod ping;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::hint::black_box;

use measure::{best_of, cpu_ms};
use ping::{LATENCY_US, MESSAGES, NODES, WINDOW};
use sim::hash::mix;
use sim::{
    ClusterConfig, Disk, Event, Fx, LinkProfile, Named, NodeId, Observer, Protocol, Record, RequestId, Timeline, World,
};

#[derive(Clone, Debug, Hash, Named)]
enum Msg {
    Ping { n: u64 },
    Pong { n: u64 },
}

/// A placeholder for the associated types that this workload does not use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
struct Unused;

#[derive(Clone, Debug, Hash)]
struct Pinger {
    received: u64,
    next: u32,
}

impl Pinger {
    fn ping(&mut self, n: u64, fx: &mut Fx<'_, Self>) {
        self.next = (self.next + 1) % fx.nodes();
        if self.next == fx.me().0 {
            self.next = (self.next + 1) % fx.nodes();
        }
        fx.send(NodeId(self.next), Msg::Ping { n });
    }
}

impl Protocol for Pinger {
    type Config = ();
    type Msg = Msg;
    type Timer = Unused;
    type Op = Unused;
    type Ret = ();
    type Cell = Unused;
    type Entry = ();
    type Note = Unused;

    fn boot(_disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let mut node = Self { received: 0, next: fx.me().0 };
        for n in 0..WINDOW {
            node.ping(n, fx);
        }
        node
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        self.received += 1;
        match msg {
            Msg::Ping { n } => fx.send(from, Msg::Pong { n }),
            Msg::Pong { n } => self.ping(n + WINDOW, fx),
        }
    }

    fn on_timer(&mut self, _: Unused, _: &mut Fx<'_, Self>) {}
    fn on_request(&mut self, _: RequestId, _: Unused, _: &mut Fx<'_, Self>) {}
}

fn cluster(nodes: u32) -> ClusterConfig {
    let link = LinkProfile { latency_us: LATENCY_US, ..LinkProfile::default() };
    ClusterConfig { link, ..ClusterConfig::of(nodes) }
}

/// Keeps the most recent records in a ring buffer.
#[derive(Clone)]
struct Trace {
    ring: Vec<Record<Pinger>>,
}

impl Observer<Pinger> for Trace {
    fn observe(&mut self, record: &Record<Pinger>, _world: &World<Pinger>) {
        if self.ring.len() < 4_096 {
            self.ring.push(record.clone());
        } else {
            self.ring[(record.step % 4_096) as usize] = record.clone();
        }
    }
}

/// Checks that each pong answers a ping that was delivered and is still unanswered.
#[derive(Clone)]
struct Oracle {
    /// The unanswered pings, indexed by sender and by position in the sender's window.
    unanswered: Vec<[Option<u64>; WINDOW as usize]>,
}

impl Observer<Pinger> for Oracle {
    fn observe(&mut self, record: &Record<Pinger>, _world: &World<Pinger>) {
        let Event::Deliver { id, msg } = &record.event else { return };
        match *msg {
            Msg::Ping { n } => self.unanswered[id.from.index()][(n % WINDOW) as usize] = Some(n),
            Msg::Pong { n } => assert_eq!(self.unanswered[id.to.index()][(n % WINDOW) as usize].take(), Some(n)),
        }
    }
}

/// The baseline: an event loop with only a heap and a random number generator.
fn floor(nodes: u64) -> u64 {
    let mut heap = BinaryHeap::new();
    let mut state = 1u64;
    let mut sequence = 0u64;
    let draw = |state: &mut u64| {
        *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        LATENCY_US.0 + (((mix(*state) >> 32) * (LATENCY_US.1 - LATENCY_US.0 + 1)) >> 32)
    };

    for _ in 0..nodes * WINDOW {
        sequence += 1;
        heap.push(Reverse((draw(&mut state), sequence, sequence)));
    }

    for _ in 0..MESSAGES {
        let Reverse((now_us, _, payload)) = heap.pop().expect("every pop is followed by a push");
        sequence += 1;
        heap.push(Reverse((now_us + draw(&mut state), sequence, payload)));
    }
    sequence
}

fn engine<O: Observer<Pinger>>(nodes: u32, mut observer: O) -> u64 {
    let mut world = World::new(1, (), cluster(nodes), &mut observer);
    for _ in 0..MESSAGES {
        world.step(&mut observer);
    }
    world.digest()
}

fn timeline(nodes: u32) -> u64 {
    let mut timeline: Timeline<Pinger, ()> = Timeline::new(1, (), cluster(nodes), (), Vec::new());
    for _ in 0..MESSAGES {
        timeline.step();
    }
    timeline.world().digest()
}

fn main() {
    for nodes in black_box(NODES) {
        let trace = || Trace { ring: Vec::new() };
        let oracle = || Oracle { unanswered: vec![Default::default(); nodes as usize] };
        let bench = |name, baseline, work: &dyn Fn() -> u64| {
            ping::report(nodes, name, best_of(20, || cpu_ms(work)), baseline);
        };

        bench("floor", "", &|| floor(black_box(nodes.into())));
        bench("engine", "floor", &|| engine(nodes, ()));
        bench("with trace", "engine", &|| engine(nodes, trace()));
        bench("with oracle", "engine", &|| engine(nodes, oracle()));
        bench("with trace and oracle", "engine", &|| engine(nodes, (trace(), oracle())));
        // Each keyframe copies all n² links, which takes too much memory in a cluster of 500.
        if nodes <= 50 {
            bench("with keyframes", "engine", &|| timeline(nodes));
        }
    }
}
