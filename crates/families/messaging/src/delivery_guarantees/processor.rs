//! The processor: each worker fetches an event, applies its effect, stores the result and dequeues it.

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug};

use super::workload::crash_point;
use super::{
    CallId, CrashPoint, Guarantee, Job, Msg, Node, Note, Op, QUEUE, RESULTS, Request, Response, Status, TARGET, Timer,
};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Processor {
    /// One worker per shard, and one for the fast track.
    pub workers: Vec<Worker>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Worker {
    pub job: Option<Job>,
    /// Whether the job was dequeued before the work.
    dequeued_first: bool,
    /// The latest call, and its request while it is unanswered.
    call: CallId,
    pub pending: Option<(NodeId, Request)>,
}

impl Actor<Node> for Processor {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut workers = Vec::new();
        for shard in 0..=fx.config().shards {
            let call = CallId { shard, incarnation: fx.incarnation(), number: 0 };
            let mut worker = Worker { call, ..Worker::default() };
            worker.fetch(fx);
            workers.push(worker);
        }
        Self { workers }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Response { call, response } = msg else { return };
        let worker = &mut self.workers[call.shard as usize];
        if call == worker.call && worker.pending.take().is_some() {
            fx.cancel_timer(Timer::Timeout(call.shard));
            worker.on_response(response, fx);
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Work(shard) => self.workers[shard as usize].apply(fx),
            Timer::Timeout(shard) => self.workers[shard as usize].on_timeout(fx),
            Timer::Restart(shard) => self.workers[shard as usize].fetch(fx),
            _ => {}
        }
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

impl Worker {
    fn on_response(&mut self, response: Response, fx: &mut Fx<'_, Node>) {
        if let Response::Job(job) = response {
            return self.begin(job, fx);
        }
        let Some(job) = self.job else { return };
        match response {
            Response::Dequeued(true) if self.dequeued_first => self.work(job, fx),
            Response::Found(_, None) if bug!(fx, dedup_by_result) => {
                // No result does not mean no effect: the last attempt may have crashed in between.
                fx.set_timer(Timer::Work(self.call.shard), fx.config().work_us(job.event.id));
            }
            Response::Found(..) if bug!(fx, dedup_by_result) => self.finish(job, fx),
            Response::Applied => self.on_applied(job, fx),
            Response::Stored => self.on_stored(job, fx),
            Response::Rejected => self.on_rejected(job, fx),
            Response::Canceled => self.store(job, Status::Failed, fx),
            _ => self.fetch(fx),
        }
    }

    fn fetch(&mut self, fx: &mut Fx<'_, Node>) {
        self.job = None;
        self.send(QUEUE, Request::Fetch, fx);
    }

    fn begin(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        self.job = Some(job);
        self.dequeued_first = false;
        if job.event.guarantee == Guarantee::AtMostOnce || bug!(fx, dequeue_before_work) {
            // From here on nobody will retry the event.
            self.dequeued_first = true;
            return self.send(QUEUE, Request::Dequeue(job.event.id), fx);
        }
        self.work(job, fx);
    }

    fn work(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if job.attempt > fx.config().max_attempts {
            return self.give_up(job, fx);
        }
        if bug!(fx, dedup_by_result) {
            return self.send(RESULTS, Request::Lookup(job.event.id), fx);
        }
        fx.set_timer(Timer::Work(self.call.shard), fx.config().work_us(job.event.id));
    }

    fn apply(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(job @ Job { event, .. }) = self.job else { return };
        if self.crashes(job, CrashPoint::BeforeEffect, fx) {
            return;
        }
        if bug!(fx, dedup_by_result) {
            // The target gets no idempotency key.
            return self.send(TARGET, Request::Apply { id: event.id, deduplicate: false }, fx);
        }
        let request = match event.guarantee {
            Guarantee::AtMostOnce | Guarantee::AtLeastOnce => Request::Apply { id: event.id, deduplicate: false },
            Guarantee::Deduplicated => Request::Apply { id: event.id, deduplicate: true },
            Guarantee::Transactional => Request::Commit(event.id),
        };
        self.send(TARGET, request, fx);
    }

    fn on_applied(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if self.crashes(job, CrashPoint::AfterEffect, fx) {
            return;
        }
        if fx.config().is_transactional(job.event) {
            // The commit included the result.
            return self.on_stored(job, fx);
        }
        self.store(job, Status::Succeeded, fx);
    }

    fn on_rejected(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if self.dequeued_first || job.attempt >= fx.config().max_attempts {
            return self.give_up(job, fx);
        }
        // The event comes back when its lease expires.
        self.fetch(fx);
    }

    /// Lets the target decide the result: an earlier call may have succeeded unnoticed, or may still be in flight.
    fn give_up(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if fx.config().is_transactional(job.event) {
            // The target keeps the first result, so this loses to an earlier commit and stops a later one.
            return self.store(job, Status::Failed, fx);
        }
        self.send(TARGET, Request::Cancel(job.event.id), fx);
    }

    fn store(&mut self, job: Job, status: Status, fx: &mut Fx<'_, Node>) {
        self.send(fx.config().result_store(job.event), Request::Store(job.event.id, status), fx);
    }

    fn on_stored(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if !self.crashes(job, CrashPoint::AfterStore, fx) {
            self.finish(job, fx);
        }
    }

    fn finish(&mut self, job: Job, fx: &mut Fx<'_, Node>) {
        if self.dequeued_first {
            return self.fetch(fx);
        }
        self.send(QUEUE, Request::Dequeue(job.event.id), fx);
    }

    fn on_timeout(&mut self, fx: &mut Fx<'_, Node>) {
        if let Some((_, Request::Apply { .. } | Request::Commit(_))) = self.pending {
            // The effect may or may not have happened. Only a redelivery tries it again.
            return self.fetch(fx);
        }
        // All other calls are idempotent.
        self.transmit(fx);
    }

    fn send(&mut self, to: NodeId, request: Request, fx: &mut Fx<'_, Node>) {
        self.call.number += 1;
        self.pending = Some((to, request));
        self.transmit(fx);
    }

    fn transmit(&self, fx: &mut Fx<'_, Node>) {
        if let Some((to, request)) = self.pending {
            fx.send(to, Msg::Request { call: self.call, request });
            fx.set_timer(Timer::Timeout(self.call.shard), fx.config().timeout_us);
        }
    }

    /// Forgets the job if a crash is due at this point, and returns whether it was.
    fn crashes(&mut self, job: Job, point: CrashPoint, fx: &mut Fx<'_, Node>) -> bool {
        if crash_point(job, fx.config()) != point {
            return false;
        }
        let dropped = self.dequeued_first && point == CrashPoint::BeforeEffect;
        fx.note(Note::Crashed { id: job.event.id, point, dropped });
        self.job = None;
        fx.set_timer(Timer::Restart(self.call.shard), fx.config().restart_us);
        true
    }
}
