//! The caller runs each call in the pool of its kind, and rejects it if that pool is full.

use algorithms::traffic::{Call as Job, Discipline, Outcome, Pool};
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::{Call, CallId, Capacity, Config, Kind, Msg, Node, Note, Op, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Caller {
    /// The number of calls since it started.
    pub call_count: u64,
    pub pools: Vec<Pool<CallId>>,
    /// The calls in all pools.
    pub calls: Map<CallId, PooledCall>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct PooledCall {
    pub call: Call,
    /// The time at which a worker started it, on the caller's monotonic clock. `None` while it is queued.
    pub started_us: Option<u64>,
    /// Whether its client has given up.
    pub abandoned: bool,
}

impl Actor<Node> for Caller {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        Self { call_count: 0, pools: empty_pools(fx.config()), calls: Map::new() }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        self.follow_setting(fx);
        match msg {
            Msg::Request { kind, calls } => {
                for _ in 0..calls {
                    self.call_count += 1;
                    let id = CallId { arrived_us: fx.monotonic_us(), number: self.call_count };
                    self.submit(Call { id, client: from, kind }, fx);
                }
                self.dispatch(kind, fx);
            }
            Msg::Result { id, ok } => self.on_result(id, ok, fx),
            Msg::Response(_) | Msg::Call(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        self.follow_setting(fx);
        match timer {
            Timer::GiveUp(id) => self.on_timeout(id, fx),
            Timer::Finish { id, ok } => self.finish(id, ok, fx),
            Timer::Request | Timer::Serve { .. } => {}
        }
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}

impl Caller {
    /// Replaces the pools after bulkheads were switched on or off. The calls in the old pools are canceled.
    fn follow_setting(&mut self, fx: &mut Fx<'_, Node>) {
        if self.pools.len() == fx.config().pool_count() {
            return;
        }

        self.pools = empty_pools(fx.config());
        for PooledCall { call, started_us, abandoned } in std::mem::take(&mut self.calls).into_values() {
            if !abandoned {
                respond(call, Outcome::Cancelled, fx);
            }
            fx.cancel_timer(Timer::GiveUp(call.id));
            fx.note(Note::Left { call, begun: started_us.is_some() });
        }
    }

    /// Adds a call to its pool, or rejects it if the pool is full.
    fn submit(&mut self, call: Call, fx: &mut Fx<'_, Node>) {
        if self.pools[fx.config().pool_of(call.kind)].submit(Job::new(call.id)) {
            self.calls.insert(call.id, PooledCall { call, started_us: None, abandoned: false });
            fx.set_timer(Timer::GiveUp(call.id), fx.config().patience_us);
            fx.note(Note::Accepted(call));
        } else {
            respond(call, Outcome::Rejected, fx);
        }
    }

    /// Hands queued calls to the idle workers of a kind's pool.
    fn dispatch(&mut self, kind: Kind, fx: &mut Fx<'_, Node>) {
        let pool = &mut self.pools[fx.config().pool_of(kind)];
        while let Some(job) = pool.start() {
            let pooled = self.calls.get_mut(&job.id).expect("every job has a call");
            pooled.started_us = Some(fx.monotonic_us());
            fx.send(pooled.call.kind.service(), Msg::Call(job.id));
            fx.note(Note::Begun(pooled.call));
        }
    }

    /// Finishes a call, once its worker has also done its own share of the work.
    fn on_result(&mut self, id: CallId, ok: bool, fx: &mut Fx<'_, Node>) {
        let Some(&PooledCall { call, started_us: Some(started_us), .. }) = self.calls.get(&id) else { return };
        let done_us = started_us + fx.config().work_us(call.kind);
        match done_us.saturating_sub(fx.monotonic_us()) {
            0 => self.finish(id, ok, fx),
            remaining_us => fx.set_timer(Timer::Finish { id, ok }, remaining_us),
        }
    }

    /// Drops a call whose client has given up, whether it is queued or running.
    fn on_timeout(&mut self, id: CallId, fx: &mut Fx<'_, Node>) {
        let Some(pooled) = self.calls.get_mut(&id) else { return };
        let call = pooled.call;
        respond(call, Outcome::TimedOut, fx);
        if bug!(fx, zombie_work) {
            // The call keeps its worker or queue slot, although nobody wants the result.
            pooled.abandoned = true;
            return;
        }
        self.release(call, fx);
    }

    /// Responds to the client. A result after the timeout is ignored.
    fn finish(&mut self, id: CallId, ok: bool, fx: &mut Fx<'_, Node>) {
        let Some(pooled) = self.calls.get(&id) else { return };
        let call = pooled.call;
        if bug!(fx, zombie_work) && pooled.abandoned {
            // The work was wasted.
            return self.release(call, fx);
        }
        respond(call, if ok { Outcome::Succeeded } else { Outcome::Failed }, fx);
        self.release(call, fx);
    }

    /// Removes a call from its pool and starts the next one.
    fn release(&mut self, call: Call, fx: &mut Fx<'_, Node>) {
        fx.cancel_timer(Timer::GiveUp(call.id));
        self.pools[fx.config().pool_of(call.kind)].end(&call.id);
        let begun = self.calls.remove(&call.id).is_some_and(|pooled| pooled.started_us.is_some());
        fx.note(Note::Left { call, begun });
        self.dispatch(call.kind, fx);
    }
}

fn empty_pools(config: &Config) -> Vec<Pool<CallId>> {
    let pool = |Capacity { workers, queue }| Pool::new(workers as usize, Discipline::Fifo, queue as usize);
    config.pools().into_iter().map(pool).collect()
}

fn respond(call: Call, outcome: Outcome, fx: &mut Fx<'_, Node>) {
    fx.send(call.client, Msg::Response(outcome));
    fx.note(Note::Ended { call, outcome });
}
