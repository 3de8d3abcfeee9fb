//! A service with one worker and a bounded queue. It drops calls whose deadline has passed.

use algorithms::traffic::{Call as Job, Discipline, Outcome, Pool};
use sim::{Actor, Disk, Fx, NodeId, RequestId};

use super::{CallId, JobId, Msg, Node, Note, Op, SERVER, Timer};
use crate::services::Service;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Backend {
    pub mode: Service,
    /// The number of calls since it started.
    call_count: u64,
    pub pool: Pool<JobId>,
}

impl Actor<Node> for Backend {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let pool = Pool::new(1, Discipline::Fifo, fx.config().queue as usize);
        Self { mode: Service::Works, call_count: 0, pool }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Call { id, left_us } = msg else { return };
        self.expire(fx);
        self.call_count += 1;
        let deadline_us = left_us.map_or(u64::MAX, |left_us| fx.monotonic_us() + left_us);
        if !self.pool.submit(Job { deadline_us, ..Job::new(JobId { number: self.call_count, call: id }) }) {
            return Self::finish(id, Outcome::Rejected, fx);
        }
        self.dispatch(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Serve { job, outcome } = timer else { return };
        self.pool.end(&job);
        Self::finish(job.call, outcome, fx);
        self.expire(fx);
        self.dispatch(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        let Op::SetMode(mode) = op else { return };
        self.mode = mode;
        fx.note(Note::ModeSet(mode));
        fx.reply(id, ());
    }
}

impl Backend {
    /// Starts the next call. The worker stops at the call's deadline.
    fn dispatch(&mut self, fx: &mut Fx<'_, Node>) {
        while let Some(job) = self.pool.start() {
            let duration_us = fx.config().service_us + self.mode.extra_delay_us();
            let left_us = job.deadline_us - fx.monotonic_us();
            let outcome = match self.mode {
                _ if left_us < duration_us => Outcome::Cancelled,
                Service::Fails => Outcome::Failed,
                Service::Works | Service::Slow(_) => Outcome::Succeeded,
            };
            fx.set_timer(Timer::Serve { job: job.id, outcome }, duration_us.min(left_us));
            fx.note(Note::Serves(job.id.call));
        }
    }

    /// Drops the queued calls whose deadline has passed.
    fn expire(&mut self, fx: &mut Fx<'_, Node>) {
        for job in self.pool.expire(fx.monotonic_us()) {
            Self::finish(job.id.call, Outcome::Cancelled, fx);
        }
    }

    fn finish(call: CallId, outcome: Outcome, fx: &mut Fx<'_, Node>) {
        if outcome != Outcome::Cancelled {
            fx.send(SERVER, Msg::Result { id: call, outcome });
        }
        fx.note(Note::Served { call, outcome });
    }
}
