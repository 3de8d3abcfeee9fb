//! The process: it starts the job, and runs whichever task is ready.

use sim::{Disk, Fx, NodeId, Protocol, RequestId};

use super::job::Job;
use super::{Config, Note, Op, Timer};
use crate::jobs::Unused;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub job: Job,
}

impl Protocol for Process {
    type Config = Config;
    type Msg = Unused;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Unused;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        fx.set_timer(Timer::Start, 0);
        Self { job: Job::new(*fx.config()) }
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        if timer == Timer::Start {
            self.job = Job::new(*fx.config());
            fx.note(Note::Started);
        }
        self.run(fx);
    }

    fn on_request(&mut self, id: RequestId, Op::Run: Op, fx: &mut Fx<'_, Self>) {
        fx.set_timer(Timer::Start, 0);
        fx.reply(id, ());
    }

    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (self.job.config != *config).then_some((Timer::Start, 0))
    }
}

impl Process {
    /// Runs tasks until all of them wait. Work that ends now ends before the next item is handed out.
    fn run(&mut self, fx: &mut Fx<'_, Self>) {
        let (job, now_us) = (&mut self.job, fx.monotonic_us());
        let was_throttled = job.is_throttled();
        loop {
            let mut next = job.runtime.next(now_us);
            if next.is_none() {
                job.fan_out(fx);
                next = job.runtime.next(now_us);
            }
            let Some((task, wake)) = next else { break };
            job.resume(task, &wake, fx);
        }
        if job.is_throttled() && !was_throttled {
            fx.note(Note::WindowFull);
        }
        if let Some(due_us) = job.runtime.next_timer_us() {
            fx.set_timer(Timer::WorkDone, due_us - now_us);
        }
    }
}
