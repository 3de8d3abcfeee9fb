//! A client waits for the lock, then loops: check the lease, prepare a write, send it.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::{Answer, DATABASE, FencingToken, Msg, Node, Note, Op, Owner, Timer, Topology};

/// When the first client starts.
pub(super) const START_US: u64 = 100_000;
/// How long a client rests before it wants the lock again.
pub(super) const REST_US: u64 = 500_000;
const WRITES_PER_TTL: u64 = 10;
const DRAW_BACKOFF: u32 = 1;

/// Times are on the client's monotonic clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Lease {
    pub token: FencingToken,
    since_us: u64,
    pub until_us: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    pub lease: Option<Lease>,
    pub waiting_since_us: Option<u64>,
    owner: Owner,
    /// The request under way: its round, when it was sent, and who has answered what.
    round: u64,
    asked_us: u64,
    answers: Map<NodeId, Option<FencingToken>>,
    /// The token that this attempt has settled on.
    token: FencingToken,
    pub read: Read,
}

/// A client's latest read of the lock. The first answer counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) enum Read {
    #[default]
    Never,
    Asked,
    Answered(Option<NodeId>),
}

/// Whether clients act only on request, and this node neither holds nor wants the lock.
pub(super) fn is_idle(world: &sim::World<Node>, node: NodeId) -> bool {
    let wants_lock = |client: &Client| client.lease.is_some() || client.waiting_since_us.is_some();
    !world.config().automatic && !world.node(node).and_then(Node::client).is_some_and(wants_lock)
}

fn broadcast(msg: &Msg, fx: &mut Fx<'_, Node>) {
    for store in fx.config().stores() {
        fx.send(store, msg.clone());
    }
}

impl Client {
    /// Ends an attempt, and returns whether there was anything to give back.
    fn abandon(&mut self, fx: &mut Fx<'_, Node>) -> bool {
        let granted = self.round > 0 || self.answers.values().any(Option::is_some);
        if granted {
            broadcast(&Msg::Release(self.owner), fx);
        }
        self.owner.attempt += 1;
        self.round = 0;
        self.answers.clear();
        granted
    }

    fn acquire(&mut self, fx: &mut Fx<'_, Node>) {
        let (now_us, config) = (fx.monotonic_us(), fx.config());
        if self.abandon(fx) {
            // The stores may be split between clients. A random wait breaks the tie.
            let backoff_us = fx.draw(DRAW_BACKOFF, config.retry_us, 3 * config.retry_us);
            return fx.set_timer(Timer::Retry, backoff_us);
        }
        let waited_us = now_us - *self.waiting_since_us.get_or_insert(now_us);
        if waited_us >= config.deadline_us && !bug!(fx, stale_now) {
            return self.rest(Note::TimedOut, fx);
        }
        self.asked_us = now_us;
        if bug!(fx, stale_now) {
            // The request carries the time at which the wait began.
            broadcast(&Msg::Acquire { owner: self.owner, stale_us: waited_us }, fx);
        } else {
            broadcast(&Msg::Acquire { owner: self.owner, stale_us: 0 }, fx);
        }
        fx.set_timer(Timer::Retry, config.request_timeout_us());
    }

    fn next_round(&mut self) {
        self.round += 1;
        self.answers.clear();
    }

    fn extend(&self, fx: &mut Fx<'_, Node>) {
        broadcast(&Msg::Extend { owner: self.owner, round: self.round, token: self.token }, fx);
    }

    fn renew(&mut self, fx: &mut Fx<'_, Node>) {
        self.next_round();
        self.asked_us = fx.monotonic_us();
        self.extend(fx);
        fx.set_timer(Timer::Renew, fx.config().request_timeout_us());
    }

    fn rest(&mut self, why: Note, fx: &mut Fx<'_, Node>) {
        self.abandon(fx);
        (self.lease, self.waiting_since_us) = (None, None);
        fx.note(why);
        fx.cancel_timer(Timer::Renew);
        fx.cancel_timer(Timer::Work);
        if fx.config().automatic {
            fx.set_timer(Timer::Retry, REST_US);
        }
    }

    /// The stores have refused a renewal, or the database has rejected a write.
    fn on_lease_lost(&mut self, fx: &mut Fx<'_, Node>) {
        if bug!(fx, silent_renewal_loss) {
            // The code that does the work is never told.
            return;
        }
        if self.lease.is_some() {
            self.rest(Note::Lost, fx);
        }
    }

    /// Sends the write that is ready, and starts the next one if the lease leaves time for it. A pause between that check and
    /// the write is what no client can guard against.
    fn work(&mut self, fx: &mut Fx<'_, Node>) {
        let Some(lease) = self.lease else { return };
        let (now_us, config) = (fx.monotonic_us(), fx.config());
        let work_us = config.ttl_us / WRITES_PER_TTL;
        fx.send(DATABASE, Msg::Write(lease.token));
        if now_us + work_us >= lease.until_us && !bug!(fx, silent_renewal_loss) {
            self.rest(Note::Lost, fx);
        } else if config.hold_us > 0 && now_us >= lease.since_us + config.hold_us {
            self.rest(Note::Released, fx);
        } else {
            fx.set_timer(Timer::Work, work_us);
        }
    }

    /// A quorum has said yes.
    fn granted(&mut self, fx: &mut Fx<'_, Node>) {
        let (now_us, config, first) = (fx.monotonic_us(), fx.config(), self.round == 0);
        let until_us = self.asked_us + config.trusted_us();
        if first {
            self.token = self.answers.values().flatten().copied().max().unwrap_or_default();
        }
        self.next_round();
        if now_us >= self.lease.map_or(until_us, |lease| lease.until_us) {
            return;
        }
        if let Some(lease) = &mut self.lease {
            lease.until_us = until_us;
            fx.note(Note::Renewed);
        } else if first && config.quorum() > 1 {
            self.extend(fx);
            fx.set_timer(Timer::Retry, config.request_timeout_us());
        } else {
            (self.lease, self.waiting_since_us) = (Some(Lease { token: self.token, since_us: now_us, until_us }), None);
            fx.note(Note::Acquired(self.owner, self.token));
            fx.cancel_timer(Timer::Retry);
            // A grant from an elected leader takes so long that the first renewal counts from the request.
            let since_us = if config.store == Topology::Elected { self.asked_us } else { now_us };
            fx.set_timer(Timer::Renew, (since_us + config.request_timeout_us()).saturating_sub(now_us));
            self.work(fx);
        }
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if fx.config().automatic {
            fx.set_timer(Timer::Retry, START_US + REST_US * u64::from(fx.me().0.min(1)));
        }
        let owner = Owner { client: fx.me(), incarnation: fx.incarnation(), attempt: 0 };
        Self {
            lease: None,
            waiting_since_us: None,
            owner,
            round: 0,
            asked_us: 0,
            answers: Map::new(),
            token: FencingToken::NONE,
            read: Read::default(),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let config = fx.config();
        match msg {
            Msg::Answer(Answer { owner, round, token }) if (owner, round) == (self.owner, self.round) => {
                self.answers.insert(from, token);
                let yes = self.answers.values().flatten().count();
                if yes >= config.quorum() {
                    self.granted(fx);
                } else if self.lease.is_none() && token.is_none() {
                    fx.set_timer(Timer::Retry, config.retry_us);
                } else if self.answers.len() - yes >= config.quorum() {
                    self.on_lease_lost(fx);
                }
            }
            // A grant that comes too late would block everybody for a whole TTL.
            Msg::Answer(Answer { owner, token: Some(_), .. }) if owner != self.owner => {
                broadcast(&Msg::Release(owner), fx);
            }
            Msg::Holder(holder) if self.read == Read::Asked => {
                self.read = Read::Answered(holder);
                fx.note(Note::HolderRead { store: from, holder });
            }
            Msg::Rejected(token) if token == self.token => self.on_lease_lost(fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Renew => self.renew(fx),
            Timer::Work => self.work(fx),
            _ => self.acquire(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        match (op, self.lease) {
            (Op::Acquire, None) => self.acquire(fx),
            (Op::Extend, Some(_)) => self.renew(fx),
            (Op::Release, Some(_)) => self.rest(Note::Released, fx),
            (Op::Peek, _) => {
                self.read = Read::Asked;
                broadcast(&Msg::Read, fx);
            }
            _ => return fx.reply(id, false),
        }
        fx.reply(id, true);
    }
}
