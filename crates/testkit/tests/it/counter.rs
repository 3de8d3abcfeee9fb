//! A toy lab: two nodes add to a counter and send each other the sum.

use check::{At, Board, Oracle, Property, Verdict};
use lab::prelude::*;
use sim::{Disk, Fx, Inspect, Message, Observer, Operation, Params, Protocol, RequestId};

#[derive(Clone, Debug, Default, Hash, Params)]
pub struct Config {
    #[param(title = "Factor", default = 1, bounds = 1..=9, live)]
    pub factor: u64,
    /// A fault: every addition starts from zero.
    pub resets: bool,
}

#[derive(Clone, Debug, Hash, Named, Message)]
pub enum Msg {
    Count(u64),
}

#[derive(Clone, Debug, Hash, Named, Operation)]
pub enum Op {
    Add(u64),
}

#[derive(Clone, Debug, Hash, Named)]
pub enum Note {
    Counted(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
pub enum Never {}

#[derive(Clone, Debug, Hash, Inspect)]
pub struct Counter {
    #[inspect]
    pub count: u64,
}

impl Protocol for Counter {
    type Config = Config;
    type Msg = Msg;
    type Timer = Never;
    type Op = Op;
    type Ret = ();
    type Cell = Never;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, _: &mut Fx<'_, Self>) -> Self {
        Self { count: 0 }
    }

    fn on_message(&mut self, _: NodeId, Msg::Count(count): Msg, _: &mut Fx<'_, Self>) {
        self.count = self.count.max(count);
    }

    fn on_timer(&mut self, _: Never, _: &mut Fx<'_, Self>) {}

    fn on_request(&mut self, _: RequestId, Op::Add(amount): Op, fx: &mut Fx<'_, Self>) {
        if fx.config().resets {
            self.count = 0;
        }
        self.count += amount * fx.config().factor;
        fx.note(Note::Counted(self.count));
        fx.send(NodeId(1 - fx.me().0), Msg::Count(self.count));
    }
}

pub const MONOTONIC: Property = Property::always("monotonic", "Monotonic", "No count is below the last one noted");

#[derive(Clone, Default, Metrics)]
struct CounterMetrics {
    additions: u64,
    received: u64,
}

#[derive(Clone)]
pub struct CounterOracle {
    board: Board,
    last: u64,
    metrics: CounterMetrics,
}

impl CounterOracle {
    fn check(&mut self, count: u64, at: At) {
        if count < self.last {
            self.board.violate(&MONOTONIC, at, |_| format!("{count} follows {}", self.last));
        }
    }
}

impl Observer<Counter> for CounterOracle {
    fn observe(&mut self, record: &Record<Counter>, world: &World<Counter>) {
        for &Note::Counted(count) in record.notes() {
            self.check(count, At::of(record));
            self.last = count;
            self.metrics.additions += 1;
        }
        for (_, &Msg::Count(count)) in record.sent(world) {
            self.check(count, At::of(record));
        }
        self.metrics.received += u64::from(matches!(record.event, Event::Deliver { .. }));
    }
}

impl Oracle<Counter> for CounterOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |_| String::new())
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }
}

pub static ENTRY: Entry = Entry::of::<CounterLab>(&INFO);

pub const INFO: LabInfo = LabInfo {
    id: "counter",
    variants: &[correct("The count never decreases.")],
    params: &[param(Config::FACTOR), LATENCY],
    ops: &[op("add", "Add", "Adds to the count.").with(&[ops::number("Amount", 1, (1, 100))])],
    metrics: CounterMetrics::IDS,
    guide: GuideInfo { actions: &[action("Add 1", || vec![cmd::request("n1", Op::Add(1))])], ..GuideInfo::DEFAULT },
    ..LabInfo::BASE
};

pub struct CounterLab;

impl Lab for CounterLab {
    type Protocol = Counter;
    type Oracle = CounterOracle;
    type Clients = NoClients;

    lab::derived!(detail, message_look, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers(2);
        let board = Board::new(&[MONOTONIC], names.clone());
        let oracle = CounterOracle { board, last: 0, metrics: CounterMetrics::default() };
        Setup::new(names, run.config(), oracle, layout::circle(2))
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn lab::prelude::SceneModel<Self>> {
        Box::new(testkit::scene::BlankScene)
    }

    fn narrate(_: &Record<Counter>, _: &Names) -> Narration {
        routine("acts")
    }
}
