//! The cost of scrubbing through a million events, measured in replayed steps instead of time.

use std::cell::Cell;

use sim::timeline::{KEYFRAMES_MAX, RECENT_STEPS};
use sim::{ClusterConfig, Disk, Event, Fx, LinkProfile, Named, NodeId, Protocol, RequestId, Timeline};

thread_local! {
    /// The number of steps executed. The handler counts them, because observers do not see the replays that produce
    /// records.
    static EXECUTED: Cell<u64> = const { Cell::new(0) };
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
struct Unused;

#[derive(Clone, Debug, Hash, Named)]
enum Msg {
    /// Carries the number of the step that delivers it.
    Ball { step: u64 },
}

/// Two nodes pass one message back and forth.
#[derive(Clone, Debug, Hash)]
struct Player;

impl Protocol for Player {
    type Config = ();
    type Msg = Msg;
    type Timer = Unused;
    type Op = Unused;
    type Ret = ();
    type Cell = Unused;
    type Entry = ();
    type Note = Unused;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        if fx.me() == NodeId(1) {
            fx.send(NodeId(0), Msg::Ball { step: 3 });
        }
        Self
    }

    fn on_message(&mut self, from: NodeId, Msg::Ball { step }: Msg, fx: &mut Fx<'_, Self>) {
        EXECUTED.set(EXECUTED.get() + 1);
        fx.send(from, Msg::Ball { step: step + 1 });
    }

    fn on_timer(&mut self, _: Unused, _: &mut Fx<'_, Self>) {}
    fn on_request(&mut self, _: RequestId, _: Unused, _: &mut Fx<'_, Self>) {}
}

#[test]
fn a_scrub_in_a_million_events_replays_one_keyframe_interval() {
    const INTERVAL: u64 = 8_192;
    let link = LinkProfile { latency_us: (500, 1_500), ..LinkProfile::default() };
    let cluster = ClusterConfig { link, ..ClusterConfig::of(2) };
    let mut timeline: Timeline<Player, ()> = Timeline::new(1, (), cluster, (), Vec::new());

    timeline.seek_step(1_000_000);
    assert_eq!(timeline.explored_step(), 1_000_000);

    let end_us = timeline.explored_us();
    for n in 1..101 {
        EXECUTED.set(0);
        timeline.seek(end_us * (n * 62 % 101) / 101);

        let now = timeline.world().step_count();
        for recent in now - RECENT_STEPS + 1..=now {
            let record = timeline.record(recent).unwrap();
            assert!(matches!(record.event, Event::Deliver { msg: Msg::Ball { step }, .. } if step == recent));
        }
        assert!(EXECUTED.get() <= INTERVAL + 2 * RECENT_STEPS, "{} steps replayed for step {now}", EXECUTED.get());

        let facts = timeline.facts();
        assert!(facts.keyframes <= KEYFRAMES_MAX && facts.records < 4_100, "{facts:?}");
    }
}
