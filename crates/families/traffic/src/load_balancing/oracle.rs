//! The checks of a load balancer. They go by messages: the calls and health checks that n1 sends, the answers that reach
//! it, and the responses that reach the clients.

mod queues;
mod sessions;

use algorithms::traffic::{Outcome, Usage};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Event, Map, MessageId, Metrics, NodeId, Observer, Record, World};

use super::{BALANCER, Config, Health, Msg, Node, Sessions, Strategy, Timer};
use crate::serving::{RequestKey, Requests, mean_us, quantiles, sent};
use sessions::SessionLog;

pub(super) use queues::QUEUES;
pub(super) use sessions::{AFFINITY, Loss};

const HEALTH: Property =
    Property::always("health-checks", "Health Checks", "A failing server gets no requests after two seconds");
const SHARES: Property = Property::always(
    "weighted-shares",
    "Weighted Shares",
    "Round robin gives each server a share in proportion to its weight",
);
const RECOVERY: Property = Property::sometimes("recovery", "Recovery", "An ejected server gets requests again");
const AVAILABILITY: Property = Property::always(
    "availability",
    "Availability",
    "The balancer rejects no request while a healthy server passes its checks",
);

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 6] = [HEALTH, SHARES, AVAILABILITY, RECOVERY, QUEUES, AFFINITY];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct BalanceMetrics {
    pub p50_us: u64,
    pub p95_us: u64,
    pub p99_us: u64,
    pub mean_response_us: u64,
    pub max_over_mean_ppm: u64,
    pub rejected: u64,
    pub failed: u64,
    pub served: u64,
    pub unanswered: u64,
    pub sessions_lost: u64,
}

/// The two seconds of [`HEALTH`], in µs: a passed health check vouches for a server for so long.
const DETECTION_US: u64 = 2_000_000;

/// What is known of a server.
#[derive(Clone, Debug, Default)]
pub(super) struct Seen {
    /// Since when it fails or is down, by n1's clock, in µs.
    failing_since_us: Option<u64>,
    /// The steps in which it began to fail, the balancer last received its health, and it last got a call; 0 for never.
    failing_step: u64,
    health_step: u64,
    call_step: u64,
    /// Whether it has reported itself healthy since it began to fail.
    hides_failure: bool,
    /// Whether its health checks entitle it to calls, until when by n1's clock, and whether they ever did not.
    pub up: bool,
    up_until_us: u64,
    given_up: bool,
    /// How many calls it has got, and how many of these since everybody's turns began anew.
    pub calls: u64,
    turns: u64,
    /// Its fair share of all calls so far, minus the calls that it got. Each call counts as the sum of the weights then.
    owed: i64,
    pub usage: Usage,
    /// The number of its crashes, and the unanswered calls and the sessions that it has got since the last one.
    incarnation: u32,
    backlog: u64,
    /// The start of the period in which its long backlog has to shrink, and the backlog then.
    draining: Option<(At, u64)>,
    pub sessions: u64,
}

#[derive(Clone, Debug)]
pub(super) struct BalanceOracle {
    board: Board,
    pub servers: Vec<Seen>,
    /// How servers are chosen, and how many were since that or who is up has changed.
    strategy: Strategy,
    turns: u64,
    /// The step of the first of those turns.
    first_turn_step: u64,
    /// How often n1 was started before, and when it was last, by its clock, in µs.
    incarnation: u32,
    since_us: u64,
    /// The latest health check that n1 sent.
    check: u64,
    /// The client and request of each call that n1 has not answered.
    calls: Map<u64, (NodeId, RequestKey)>,
    pub requests: Requests<Outcome>,
    /// Responses that have reached their clients.
    pub served: u64,
    pub rejected: u64,
    pub failed: u64,
    pub sessions: SessionLog,
}

impl BalanceOracle {
    pub fn new(names: Names, config: &Config) -> Self {
        let mut oracle = Self {
            board: Board::new(&PROPERTIES, names),
            servers: vec![Seen::default(); config.servers as usize],
            strategy: config.policy,
            turns: 0,
            first_turn_step: 0,
            incarnation: 0,
            since_us: 0,
            check: 0,
            calls: Map::new(),
            requests: Requests::new(NodeId(config.servers + 1)),
            served: 0,
            rejected: 0,
            failed: 0,
            sessions: SessionLog::default(),
        };
        oracle.starts(0);
        oracle
    }

    pub fn metrics(&self) -> BalanceMetrics {
        let latencies = self.requests.latencies();
        let [p50_us, p95_us, p99_us] = quantiles(&latencies);
        let calls = || self.servers.iter().map(|server| server.calls);
        let (most, all, count) = (calls().max().unwrap_or(0), calls().sum::<u64>(), self.servers.len() as u64);
        BalanceMetrics {
            p50_us,
            p95_us,
            p99_us,
            mean_response_us: mean_us(&latencies),
            max_over_mean_ppm: most * count * 1_000_000 / all.max(1),
            rejected: self.rejected,
            failed: self.failed,
            served: self.served,
            unanswered: self.requests.unanswered(),
            sessions_lost: self.sessions.lost,
        }
    }

    /// Returns whether every server is entitled to calls because none passes its health check.
    fn fails_open(&self, config: &Config) -> bool {
        config.fail_open && !self.servers.iter().any(|server| server.up)
    }

    /// Turns begin anew.
    fn begin_turns(&mut self) {
        self.turns = 0;
        self.servers.iter_mut().for_each(|server| server.turns = 0);
    }

    /// n1 starts again.
    fn starts(&mut self, clock_us: u64) {
        self.since_us = clock_us;
        self.calls.clear();
        self.sessions.routes.clear();
        for server in &mut self.servers {
            (server.up, server.up_until_us, server.owed) = (true, clock_us + DETECTION_US, 0);
        }
        self.begin_turns();
    }

    /// Records whether a server fails or is down.
    fn set_failing(&mut self, at: At, number: usize, fails: bool, clock_us: u64) {
        let server = &mut self.servers[number];
        if !fails {
            (server.failing_since_us, server.hides_failure) = (None, false);
        } else if server.failing_since_us.is_none() {
            (server.failing_since_us, server.failing_step) = (Some(clock_us), at.step);
        }
    }

    /// A server is entitled to calls from now on, or to none.
    fn turns(&mut self, number: usize, up: bool) {
        let server = &mut self.servers[number];
        if server.up != up {
            (server.up, server.given_up) = (up, true);
            self.begin_turns();
        }
    }

    /// Takes out the servers whose last passed health check is too old.
    fn expire(&mut self, clock_us: u64) {
        for number in 0..self.servers.len() {
            if self.servers[number].up_until_us <= clock_us {
                self.turns(number, false);
            }
        }
    }

    /// A server gets a call.
    fn picks(&mut self, at: At, clock_us: u64, number: usize, config: &Config) {
        if self.turns == 0 {
            self.first_turn_step = at.step;
        }
        self.turns += 1;
        let fails_open = self.fails_open(config);
        let server = &mut self.servers[number];
        server.calls += 1;
        server.turns += 1;
        let node = Config::server(number);
        if server.given_up && !fails_open {
            self.board.see(&RECOVERY, at, |names| format!("{} gets a request again", names.of(node)));
        }
        if let Some(since_us) = server.failing_since_us
            && clock_us >= since_us.max(self.since_us) + DETECTION_US
        {
            let failing_ms = (clock_us - since_us) / 1_000;
            let reason = |names: &Names| {
                let (who, whom) = (names.of(BALANCER), names.of(node));
                Reason::new(format!("{who} sends a request to {whom}, which has been failing for {failing_ms} ms"))
                    .blames([if server.hides_failure { node } else { BALANCER }])
                    .involves([BALANCER, node])
                    .cites([server.failing_step, server.health_step])
            };
            if fails_open {
                self.board.concede_with(&HEALTH, at, "no server passes its check and the balancer fails open", reason);
            } else {
                self.board.violate_with(&HEALTH, at, reason);
            }
        }
        if matches!(config.policy, Strategy::RoundRobin | Strategy::Weighted | Strategy::SmoothWeighted) {
            self.check_share(at, number, config);
        }
        self.servers[number].call_step = at.step;
    }

    /// Checks that the server which has just got a call is not ahead of its weight.
    fn check_share(&mut self, at: At, number: usize, config: &Config) {
        let (mut all, mut up, mut all_owed) = (0, 0, 0);
        let fails_open = self.fails_open(config);
        for (other, server) in self.servers.iter_mut().enumerate().filter(|(_, server)| server.up || fails_open) {
            let weight = config.weight(other);
            server.owed += i64::from(weight);
            (all, up, all_owed) = (all + u64::from(weight), up + 1, all_owed + server.owed);
        }
        let server = &mut self.servers[number];
        // Smooth round robin carries credit over when servers come and go, and pays it off with extra calls.
        let catches_up = config.policy == Strategy::SmoothWeighted && server.owed * up >= all_owed;
        server.owed -= all as i64;
        let (got, turns, weight) = (server.turns, self.turns, u64::from(config.weight(number)));
        // Counting may begin in the middle of a round.
        if got * all > turns * weight + (weight + 2) * all && !catches_up {
            let reason = |names: &Names| {
                let whom = names.of(Config::server(number));
                Reason::new(format!("{whom} got {got} of {turns} requests, but its weight is {weight} of {all}"))
                    .blames([BALANCER])
                    .involves([Config::server(number)])
                    .cites([self.first_turn_step, server.call_step])
            };
            if config.sessions == Sessions::Sticky {
                self.board.concede_with(&SHARES, at, "sticky sessions override the policy", reason);
            } else {
                self.board.violate_with(&SHARES, at, reason);
            }
        }
    }

    /// n1 answers a request without calling a server.
    fn turns_away(&mut self, at: At, client: NodeId, config: &Config) {
        // A rejection uses up a turn.
        self.begin_turns();
        let reason = |names: &Names, number: usize| {
            let node = Config::server(number);
            Reason::new(format!("{} rejects a request, although {} is healthy", names.of(BALANCER), names.of(node)))
                .involves([BALANCER, node, client])
                .cites([self.servers[number].health_step])
        };
        let works = |server: &Seen| server.failing_since_us.is_none();
        if let Some(number) = self.servers.iter().position(|server| works(server) && (server.up || config.fail_open)) {
            self.board.violate_with(&AVAILABILITY, at, |names| reason(names, number).blames([BALANCER]));
        } else if let Some(number) = self.servers.iter().position(works) {
            self.board.concede_with(
                &AVAILABILITY,
                at,
                "no working server has passed a health check in time",
                |names| reason(names, number),
            );
        }
    }

    /// Follows a step of n1.
    fn observe_balancer(&mut self, record: &Record<Node>, world: &World<Node>, clock_us: u64) {
        let (at, config) = (At::of(record), world.config());
        let mut responses: Vec<(MessageId, Outcome)> = Vec::new();
        let mut call = None;
        for (id, msg) in sent(record, world) {
            match *msg {
                Msg::Check(check) => self.check = check,
                Msg::Call(number) => call = config.number_of(id.to).map(|server| (number, server)),
                Msg::Response { outcome } => responses.push((id, outcome)),
                _ => {}
            }
        }
        match record.event {
            Event::Deliver { id, msg: Msg::Request(user) } => {
                self.expire(clock_us);
                if self.strategy != config.policy {
                    self.strategy = config.policy;
                    self.servers.iter_mut().for_each(|server| server.owed = 0);
                    self.begin_turns();
                }
                let request = RequestKey::delivered(record, id);
                if let Some((call, server)) = call {
                    self.calls.insert(call, (id.from, request));
                    self.picks(at, clock_us, server, config);
                    if config.sessions != Sessions::Off {
                        self.route_session(at, user, server, config);
                    }
                } else {
                    self.turns_away(at, id.from, config);
                    if let Some((id, outcome)) = responses.pop() {
                        self.requests.reply(request, id, outcome);
                    }
                }
            }
            Event::Deliver { id, msg: Msg::Health { check, healthy } } if check == self.check => {
                if let Some(number) = config.number_of(id.from) {
                    self.servers[number].up_until_us = if healthy { check + DETECTION_US } else { 0 };
                    self.servers[number].health_step = at.step;
                    self.turns(number, healthy);
                }
            }
            Event::Deliver { msg: Msg::Result { call, .. }, .. } => {
                if let Some((id, outcome)) = responses.pop()
                    && let Some((_, request)) = self.calls.remove(&call)
                {
                    self.requests.reply(request, id, outcome);
                }
            }
            Event::Timer { .. } => self.expire(clock_us),
            _ => {}
        }
        if !responses.is_empty() {
            self.match_errors(responses, world);
        }
    }

    /// Matches the errors that n1 sends for calls that it has given up. A response names no request, so each goes to a call
    /// of its client that n1 has dropped.
    fn match_errors(&mut self, mut responses: Vec<(MessageId, Outcome)>, world: &World<Node>) {
        let Some(dispatcher) = world.node(BALANCER).and_then(Node::dispatcher) else { return };
        for (_, (client, request)) in self.calls.extract_if(.., |call, _| !dispatcher.under_way.contains_key(call)) {
            if let Some(place) = responses.iter().position(|(id, _)| id.to == client) {
                let (id, outcome) = responses.remove(place);
                self.requests.reply(request, id, outcome);
            }
        }
    }
}

impl Observer<Node> for BalanceOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        match self.requests.observe(record, world).map(|answer| answer.tag) {
            Some(Outcome::Succeeded) => self.served += 1,
            Some(Outcome::Rejected) => self.rejected += 1,
            Some(_) => self.failed += 1,
            None => {}
        }
        let clock_us = world.clock(BALANCER).monotonic_us(at.time_us);
        if matches!(record.event, Event::Command(_)) {
            let incarnation = world.incarnation(BALANCER);
            // The number changes at the crash, but health checks only begin at the restart.
            if self.incarnation != incarnation && world.is_up(BALANCER) {
                self.incarnation = incarnation;
                self.starts(clock_us);
            }
            for number in 0..self.servers.len() {
                let server = world.node(Config::server(number)).and_then(Node::server);
                self.set_failing(at, number, server.is_none_or(|server| server.health == Health::Fails), clock_us);
                let (seen, incarnation) = (&mut self.servers[number], world.incarnation(Config::server(number)));
                if seen.incarnation != incarnation || server.is_none() {
                    (seen.incarnation, seen.backlog) = (incarnation, 0);
                    self.wipe_sessions(at, number);
                }
            }
        }
        if record.event.node() == Some(BALANCER) {
            self.observe_balancer(record, world, clock_us);
        } else if let Some(number) = record.event.node().and_then(|node| config.number_of(node)) {
            let seen = &mut self.servers[number];
            if seen.failing_since_us.is_some() {
                seen.hides_failure |=
                    sent(record, world).any(|(_, msg)| matches!(msg, Msg::Health { healthy: true, .. }));
            }
            let server = world.node(Config::server(number)).and_then(Node::server);
            let busy = server.map_or(0, |server| server.station.pool.running().len());
            seen.usage.set(busy as u32, at.time_us);
            self.count_backlog(record, world, number);
        }
        if matches!(record.event, Event::Command(_) | Event::Timer { timer: Timer::Check, .. }) {
            self.check_queues(record, world);
        }
    }
}

impl Oracle<Node> for BalanceOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            HEALTH => format!("{} calls checked", self.servers.iter().map(|server| server.calls).sum::<u64>()),
            QUEUES => {
                let longest = self.servers.iter().map(|server| server.backlog).max().unwrap_or(0);
                format!("the longest backlog is {longest}")
            }
            AFFINITY => match self.servers.iter().map(|server| server.sessions).sum::<u64>() {
                0 if self.sessions.lost == 0 => "there are no sessions".into(),
                open => format!("{open} open, {} lost", self.sessions.lost),
            },
            _ => String::new(),
        }
    }

    /// Two checks are conceded while no server passes its health check. They resume as soon as one does.
    fn suspension(&self, property: &Property) -> Option<&'static str> {
        let has_resumed = matches!(*property, AVAILABILITY | HEALTH) && self.servers.iter().any(|server| server.up);
        if has_resumed { None } else { self.board.suspension(property) }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::*;

    /// Three servers, of which the second has the weight 2, and calls for them in turn.
    fn oracle(policy: Strategy, calls: &[usize]) -> (BalanceOracle, Config) {
        let config = Config { policy, servers: 3, unequal: true, ..Config::default() };
        let mut oracle = BalanceOracle::new(Names::servers(4), &config);
        calls.iter().for_each(|&number| oracle.picks(at(0), 0, number, &config));
        (oracle, config)
    }

    fn reason<'a>(oracle: &'a BalanceOracle, property: &Property) -> &'a str {
        &oracle.board.evidence(property).expect("it is violated").reason
    }

    #[test]
    fn a_call_for_a_server_that_has_long_failed_is_rejected() {
        let (mut oracle, config) = oracle(Strategy::Random, &[]);
        oracle.set_failing(at(0), 1, true, 500_000);
        oracle.set_failing(at(0), 1, true, 900_000);
        oracle.picks(at(0), 2_499_999, 1, &config);
        oracle.picks(at(0), 2_500_000, 0, &config);
        assert!(!oracle.violated());
        oracle.picks(at(0), 2_500_000, 1, &config);
        assert_eq!(reason(&oracle, &HEALTH), "n1 sends a request to n3, which has been failing for 2000 ms");
    }

    #[test]
    fn a_balancer_that_has_just_started_may_not_know_it_yet() {
        let (mut oracle, config) = oracle(Strategy::Random, &[]);
        oracle.set_failing(at(0), 1, true, 0);
        oracle.starts(5_000_000);
        oracle.picks(at(0), 6_999_999, 1, &config);
        assert!(!oracle.violated());
        oracle.picks(at(0), 7_000_000, 1, &config);
        assert!(oracle.violated());
    }

    #[test]
    fn equal_shares_for_unequal_weights_are_rejected() {
        let rounds = |round: &[usize]| round.repeat(20);
        assert!(!oracle(Strategy::Weighted, &rounds(&[1, 1, 2, 0])).0.violated());
        assert!(!oracle(Strategy::Random, &rounds(&[0])).0.violated(), "only turns have shares");
        assert!(!oracle(Strategy::RoundRobin, &rounds(&[0, 1, 2])).0.violated(), "it has no weights");
        assert!(!oracle(Strategy::SmoothWeighted, &rounds(&[1, 0, 2, 1])).0.violated());
        assert!(oracle(Strategy::SmoothWeighted, &rounds(&[0, 1, 2])).0.violated());
        let (oracle, _) = oracle(Strategy::Weighted, &rounds(&[0, 1, 2]));
        assert_eq!(reason(&oracle, &SHARES), "n2 got 11 of 31 requests, but its weight is 1 of 4");
    }

    #[test]
    fn turns_begin_anew_when_a_server_is_given_up() {
        let (mut oracle, config) = oracle(Strategy::RoundRobin, &[0, 1, 2, 0, 1, 2]);
        oracle.turns(2, false);
        (0..40).for_each(|turn| oracle.picks(at(0), 0, turn % 2, &config));
        assert!(!oracle.violated() && oracle.board.evidence(&RECOVERY).is_none());
        oracle.turns(2, true);
        oracle.picks(at(0), 0, 2, &config);
        assert_eq!(reason(&oracle, &RECOVERY), "n4 gets a request again");
    }
}
