//! The workload: a client that spreads background requests and bursts over the gateways, and never retries.

use algorithms::traffic::{self, Arrivals};
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId};

use super::{FIRST_GATEWAY, Msg, Node, Note, Op, PENDING_MAX, Pattern, Rule, Timer};

/// The times and the size of the bursts of [`Pattern::Edge`].
const EDGE_TIMES_US: [u64; 2] = [900_000, 1_100_000];
const EDGE_BURST: u64 = 20;

/// The RNG stream for random arrivals.
const ARRIVALS: u32 = 0;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client {
    /// The deadline of each unanswered request.
    pub pending: Map<u64, u64>,
    next_id: u64,
    straddle: Option<Straddle>,
}

/// Two bursts around a window boundary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Straddle {
    rule: Rule,
    first_id: u64,
    /// The id after the second burst, once that is sent.
    end_id: Option<u64>,
    admitted: u64,
}

impl Rule {
    /// The number of requests in each burst of a straddle.
    pub(super) fn straddle_burst(self) -> u64 {
        2 * self.limit.max(1)
    }
}

impl Actor<Node> for Client {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        schedule_load(fx);
        schedule_pattern(fx);
        // Ids keep growing across restarts.
        Self { pending: Map::new(), next_id: u64::from(fx.incarnation()) << 32, straddle: None }
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let Msg::Response { id, admitted } = msg else { return };
        if self.pending.remove(&id).is_none() {
            return;
        }
        fx.note(Note::Answered { admitted });
        if self.pending.is_empty() {
            fx.cancel_timer(Timer::Timeout);
        }
        if let Some(straddle) = &mut self.straddle
            && (straddle.first_id..straddle.end_id.unwrap_or(u64::MAX)).contains(&id)
        {
            straddle.admitted += u64::from(admitted);
        }
        self.finish_straddle(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let rule = fx.config().rule();
        match timer {
            Timer::Load => {
                if fx.config().has_load() {
                    self.send(1, fx);
                    schedule_load(fx);
                }
            }
            Timer::Pattern => {
                self.burst(EDGE_BURST, fx);
                schedule_pattern(fx);
            }
            Timer::BeforeBoundary => {
                self.straddle = Some(Straddle { rule, first_id: self.next_id, end_id: None, admitted: 0 });
                self.burst(rule.straddle_burst(), fx);
                fx.set_timer(Timer::AfterBoundary, rule.window_us / 5);
            }
            Timer::AfterBoundary => {
                self.burst(rule.straddle_burst(), fx);
                if let Some(straddle) = &mut self.straddle {
                    straddle.end_id = Some(self.next_id);
                }
            }
            Timer::Timeout => self.expire(fx),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        match op {
            Op::Burst(count) => self.burst(count, fx),
            Op::Straddle => {
                // The first burst leaves a tenth of a window before the boundary.
                let window_us = fx.config().window_us;
                fx.set_timer(Timer::BeforeBoundary, window_us - (fx.monotonic_us() + window_us / 10) % window_us);
            }
        }
        fx.reply(id, ());
    }
}

impl Client {
    fn burst(&mut self, count: u64, fx: &mut Fx<'_, Node>) {
        fx.note(Note::Burst(count));
        self.send(count, fx);
    }

    /// Sends requests to the gateways in round-robin order.
    fn send(&mut self, count: u64, fx: &mut Fx<'_, Node>) {
        let room = (PENDING_MAX - self.pending.len()) as u64;
        if count > room {
            fx.note(Note::Dropped(count - room));
        }
        if self.pending.is_empty() {
            fx.set_timer(Timer::Timeout, fx.config().timeout_us);
        }
        let gateways = u64::from(fx.nodes() - FIRST_GATEWAY.0);
        for _ in 0..count.min(room) {
            let id = self.next_id;
            self.next_id += 1;
            self.pending.insert(id, fx.monotonic_us() + fx.config().timeout_us);
            fx.send(NodeId(FIRST_GATEWAY.0 + (id % gateways) as u32), Msg::Request(id));
        }
    }

    /// Gives up on the requests whose deadline has passed.
    fn expire(&mut self, fx: &mut Fx<'_, Node>) {
        let (now_us, mut expired) = (fx.monotonic_us(), 0);
        while let Some((_, &deadline_us)) = self.pending.first_key_value() {
            if deadline_us > now_us {
                fx.set_timer(Timer::Timeout, deadline_us - now_us);
                break;
            }
            self.pending.pop_first();
            expired += 1;
        }
        if expired > 0 {
            fx.note(Note::TimedOut(expired));
        }
        self.finish_straddle(fx);
    }

    /// Reports on a straddle once none of its requests is pending, unless the rule changed in the meantime.
    fn finish_straddle(&mut self, fx: &mut Fx<'_, Node>) {
        let oldest_id = self.pending.first_key_value().map_or(self.next_id, |(&id, _)| id);
        if let Some(Straddle { rule, admitted, .. }) =
            self.straddle.take_if(|straddle| straddle.end_id.is_some_and(|end_id| end_id <= oldest_id))
            && rule == fx.config().rule()
        {
            fx.note(Note::Straddled { rule, admitted });
        }
    }
}

fn schedule_load(fx: &mut Fx<'_, Node>) {
    let config = fx.config();
    if config.has_load() {
        let arrivals = if config.pattern == Pattern::Random { Arrivals::Poisson } else { Arrivals::Constant };
        let gap_us = arrivals.gap_us(config.request_interval_us, 0, traffic::random(ARRIVALS, fx));
        fx.set_timer(Timer::Load, gap_us.max(1));
    }
}

fn schedule_pattern(fx: &mut Fx<'_, Node>) {
    let now_us = fx.monotonic_us();
    if fx.config().pattern == Pattern::Edge
        && let Some(due_us) = EDGE_TIMES_US.into_iter().find(|&due_us| due_us > now_us)
    {
        fx.set_timer(Timer::Pattern, due_us - now_us);
    }
}
