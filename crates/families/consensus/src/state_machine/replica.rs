//! A replica submits commands to the log one at a time, and applies the log in order.

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug};

use super::{Input, Machine, Msg, Node, Note, Op, Snapshot, Timer, workload};

/// The interval at which a replica fetches missed entries and retries its command.
pub(super) const POLL_US: u64 = 700_000;

const PENDING_MAX: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Replica {
    pub machine: Machine,
    /// The index of the last log entry that it has processed.
    pub index: u64,
    /// Its commands that it has not seen in the log yet. The first is in flight.
    pub pending: Vec<Input>,
    /// Whether it has applied the command in flight ahead of the log.
    pub ahead: bool,
    taken: u64,
}

impl Replica {
    /// Timestamps a command and queues it for the log.
    pub fn enqueue(&mut self, op: Op, fx: &mut Fx<'_, Node>) {
        self.taken += 1;
        let serial = (fx.incarnation(), self.taken);
        self.pending.push(Input { origin: fx.me(), serial, op, time_ms: fx.signed_wall_us().div_euclid(1_000) });
        fx.note(Note::Submitted(op));
        if self.pending.len() == 1 {
            self.submit(fx);
        }
    }

    fn submit(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(&input) = self.pending.first() else { return };
        fx.send(fx.config().log(), Msg::Submit(input));
        if bug!(fx, own_order) && !self.ahead {
            // The log may put another replica's command first.
            self.apply(input, fx);
            self.ahead = true;
        }
    }

    fn apply(&mut self, input: Input, fx: &mut Fx<'_, Node>) {
        let reads_clock = fx.config().local_clock || bug!(fx, reads_the_clock);
        let time_ms = if reads_clock { fx.signed_wall_us().div_euclid(1_000) } else { input.time_ms };
        let from = self.machine.state;
        self.machine.apply(input.op, time_ms);
        let to = self.machine.state;
        fx.note(Note::Applied { position: self.index + u64::from(self.ahead) + 1, input, from, to });
        if reads_clock && from != to {
            fx.note(Note::ReadClock { op: input.op, time_ms });
        }
    }

    fn on_entry(&mut self, input: Input, fx: &mut Fx<'_, Node>) {
        let own = self.pending.first() == Some(&input);
        if bug!(fx, own_order) && own && self.ahead {
            // It applied this command when it submitted it.
            self.ahead = false;
        } else {
            self.apply(input, fx);
        }
        self.index += 1;
        if own {
            self.pending.remove(0);
        }
        if bug!(fx, own_order) && self.ahead {
            // Its state includes a command that is not in the log yet.
            return;
        }
        fx.note(Note::Reached(self.index, self.machine));
    }

    fn restore(&mut self, snapshot: &Snapshot, fx: &mut Fx<'_, Node>) {
        (self.index, self.machine, self.ahead) = (snapshot.index, snapshot.machine, false);
        self.pending.retain(|input| !snapshot.covers(input));
        fx.note(Note::Restored(self.index));
    }

    fn fetch(&self, fx: &mut Fx<'_, Node>) {
        fx.send(fx.config().log(), Msg::Fetch(self.index));
    }
}

impl Actor<Node> for Replica {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let replica = Self::default();
        replica.fetch(fx);
        fx.set_timer(Timer::Poll, POLL_US);
        workload::start(fx);
        replica
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Entries { after, snapshot, entries } = msg else { return };
        let (recovering, waiting) = (self.index == 0 && fx.incarnation() > 0, self.pending.len());
        if after > self.index {
            let Some(snapshot) = snapshot else {
                fx.note(Note::Gap(self.index + 1));
                return self.fetch(fx);
            };
            self.restore(&snapshot, fx);
        }
        for &input in entries.iter().skip((self.index - after) as usize) {
            self.on_entry(input, fx);
        }
        if recovering {
            fx.note(Note::Replayed(self.index));
        }
        if self.pending.len() < waiting {
            self.submit(fx);
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Poll => {
                self.fetch(fx);
                self.submit(fx);
                fx.set_timer(timer, POLL_US);
            }
            Timer::Workload => self.on_workload_timer(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let has_room = self.pending.len() < PENDING_MAX;
        if has_room {
            self.enqueue(op, fx);
        }
        fx.reply(id, has_room);
    }
}
