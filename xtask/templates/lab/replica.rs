//! A replica keeps the largest value that it has seen.

use sim::{Disk, Fx, Inspect, NodeId, Protocol, RequestId, bug, cell};

use super::{Cell, Config, Msg, Note, Op, Timer, workload};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub(super) struct Replica {
    #[inspect]
    pub value: u64,
}

impl Protocol for Replica {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = u64;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let value = cell!(disk, Cell::Value).copied().unwrap_or(0);
        fx.note(Note::Started(value));
        workload::schedule_increment(fx);
        Self { value }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let Msg::Gossip(value) = msg;
        if value > self.value {
            self.adopt(value, fx);
        }
        if bug!(fx, last_message_wins) && value < self.value {
            // The sender may be behind, or its message may be old.
            self.adopt(value, fx);
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Increment => {
                self.add(1, fx);
                // The message leaves once the value is on disk, so a crash cannot take back what a peer has seen.
                let peer = workload::random_peer(fx);
                fx.send_durable(peer, Msg::Gossip(self.value));
                workload::schedule_increment(fx);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let Op::Add(amount) = op;
        self.add(amount, fx);
        fx.reply_durable(id, self.value);
    }

    /// Restarts the increments when their interval is raised from 0.
    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (config.increment_us > 0).then_some((Timer::Increment, config.increment_us))
    }
}

impl Replica {
    fn add(&mut self, amount: u64, fx: &mut Fx<'_, Self>) {
        self.value = self.value.saturating_add(amount);
        fx.save(Cell::Value(self.value));
        fx.note(Note::Incremented(self.value));
    }

    fn adopt(&mut self, value: u64, fx: &mut Fx<'_, Self>) {
        self.value = value;
        fx.save(Cell::Value(value));
        fx.note(Note::Adopted(value));
    }
}
