//! The router: it splits traffic between two versions, compares their error rates, and advances or rolls back the release.

use algorithms::hashing::HashKind;
use algorithms::traffic::Outcome;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug, cell};

use super::{CallId, Cell, Config, DRAW_VERSION, Msg, Node, Note, Op, Plan, SERVERS, Strategy, TIMEOUT_US, Timer};

/// The interval at which the router evaluates the rollout.
const EVALUATION_US: u64 = 1_000_000;
/// The results that the new version needs before the next step.
const RESULTS_MIN: u32 = 5;
/// The errors that it takes to roll back.
const ERRORS_MIN: u32 = 3;
/// The percentage points by which the new version's error rate may exceed the old one's.
pub(super) const TOLERANCE_POINTS: u32 = 5;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Router {
    pub plan: Plan,
    /// The number of requests since boot.
    requests: u64,
    calls: Map<CallId, Call>,
    /// The results of the old and the new version in the current step.
    results: [Results; 2],
    /// The start of the current step, on the router's clock.
    step_started_us: u64,
    /// The server that is installing the other version. It gets no requests.
    installing: Option<usize>,
}

/// A request that is waiting for a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Call {
    client: NodeId,
    user: u64,
    new: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Results {
    total: u32,
    errors: u32,
}

impl Results {
    fn error_percent(self) -> u32 {
        (self.errors * 100).checked_div(self.total).unwrap_or(0)
    }
}

impl Config {
    /// Hashes a user to a bucket from 0 to 99. The release salts the hash, so each one starts with different users.
    pub(super) fn bucket(&self, release: u32, user: u64) -> u32 {
        if bug!(self, unsalted_hash) {
            // Every release starts with the same users.
            return HashKind::Crc32.of(format!("user-{user}").as_bytes()) % 100;
        }
        HashKind::Crc32.of(format!("v{release}:user-{user}").as_bytes()) % 100
    }
}

impl Router {
    /// Forwards a request to a server that runs the user's version.
    fn route(&mut self, client: NodeId, user: u64, fx: &mut Fx<'_, Node>) {
        self.requests += 1;
        let bucket = if bug!(fx, random_per_request) {
            // A user's version changes from one request to the next.
            fx.draw(DRAW_VERSION, 0, 99) as u32
        } else {
            fx.config().bucket(self.plan.release, user)
        };
        let Some(server) = self.pick_server(bucket < self.plan.share, fx.config().strategy) else {
            return fx.send(client, Msg::Response { outcome: Outcome::Rejected });
        };
        let (id, new) = ((fx.monotonic_us(), self.requests), self.plan.new[server]);
        self.calls.insert(id, Call { client, user, new });
        fx.note(Note::Gets { user, new });
        fx.send(Config::server(server), Msg::Call { id, new });
        fx.set_timer(Timer::TimeOut(id), TIMEOUT_US);
    }

    /// Picks among a version's servers by round robin. A rolling update picks among all servers.
    fn pick_server(&self, new: bool, strategy: Strategy) -> Option<usize> {
        let mut eligible = (0..SERVERS).filter(|&server| {
            self.installing != Some(server) && (strategy == Strategy::Rolling || self.plan.new[server] == new)
        });
        let turn = self.requests.checked_rem(eligible.clone().count() as u64)?;
        eligible.nth(turn as usize)
    }

    /// Answers the client and counts the result, unless the call has already ended.
    fn end_call(&mut self, id: CallId, outcome: Outcome, fx: &mut Fx<'_, Node>) {
        let Some(Call { client, user, new }) = self.calls.remove(&id) else { return };
        fx.cancel_timer(Timer::TimeOut(id));
        fx.send(client, Msg::Response { outcome });
        fx.note(Note::Ended { user, new, outcome });
        let results = &mut self.results[usize::from(new)];
        results.total += 1;
        results.errors += u32::from(outcome != Outcome::Succeeded);
    }

    /// Runs the periodic part of a rollout.
    fn evaluate(&mut self, fx: &mut Fx<'_, Node>) {
        self.apply_manual_share(fx);
        let servers_ready = self.update_servers(fx);
        if fx.config().rollout && !self.plan.stopped {
            self.advance_or_roll_back(servers_ready, fx);
        }
        fx.set_timer(Timer::Look, EVALUATION_US);
    }

    /// The canary analysis: compares the new version with the old one over the same period.
    fn advance_or_roll_back(&mut self, servers_ready: bool, fx: &mut Fx<'_, Node>) {
        let [baseline, canary] = self.results;
        if canary.error_percent() > baseline.error_percent() + TOLERANCE_POINTS {
            if canary.errors >= ERRORS_MIN {
                self.plan.stopped = true;
                self.set_share(0, Note::RolledBack, fx);
            }
            return;
        }
        let has_waited = fx.monotonic_us() - self.step_started_us >= fx.config().step_us;
        let has_evidence = self.plan.share == 0 || canary.total >= RESULTS_MIN;
        if has_waited
            && has_evidence
            && servers_ready
            && let Some(&next) = fx.config().strategy.steps().iter().find(|&&step| step > self.plan.share)
        {
            self.set_share(next, Note::Grows(next), fx);
        }
    }

    /// Reinstalls one server at a time. Returns whether the right number of them run the new version.
    fn update_servers(&mut self, fx: &mut Fx<'_, Node>) -> bool {
        let runs_new = self.plan.new;
        let actual = runs_new.iter().filter(|&&new| new).count();
        let wanted = fx.config().servers_on_new(self.plan.share);
        if self.installing.is_none() && actual < wanted {
            self.installing = runs_new.iter().rposition(|&new| !new);
        } else if self.installing.is_none() && actual > wanted {
            self.installing = runs_new.iter().position(|&new| new);
        }
        if let Some(server) = self.installing {
            fx.send(Config::server(server), Msg::Install);
        }
        actual == wanted
    }

    /// Adopts a share that the operator has set since the last call.
    fn apply_manual_share(&mut self, fx: &mut Fx<'_, Node>) {
        let percent = fx.config().percent;
        if self.plan.given != percent {
            (self.plan.given, self.plan.stopped) = (percent, false);
            self.set_share(percent, Note::Set(percent), fx);
        }
    }

    /// Starts a step with this percentage of users on the new version.
    fn set_share(&mut self, share: u32, note: Note, fx: &mut Fx<'_, Node>) {
        self.plan.share = share;
        self.results = Default::default();
        self.step_started_us = fx.monotonic_us();
        fx.save(Cell::Plan(self.plan));
        fx.note(note);
    }
}

impl Actor<Node> for Router {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let plan = cell!(disk, Cell::Plan).copied().unwrap_or_else(|| Plan::initial(fx.config()));
        fx.set_timer(Timer::Look, EVALUATION_US);
        let step_started_us = fx.monotonic_us();
        Self { plan, requests: 0, calls: Map::new(), results: Default::default(), step_started_us, installing: None }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Request(user) => {
                self.apply_manual_share(fx);
                self.route(from, user, fx);
            }
            Msg::Result { id, ok } => self.end_call(id, if ok { Outcome::Succeeded } else { Outcome::Failed }, fx),
            Msg::Installed => {
                if let Some(server) = self.installing.take_if(|server| Config::server(*server) == from) {
                    self.plan.new[server] ^= true;
                    fx.save(Cell::Plan(self.plan));
                    fx.note(Note::Installed { server: from, new: self.plan.new[server] });
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        if let Timer::TimeOut(id) = timer { self.end_call(id, Outcome::TimedOut, fx) } else { self.evaluate(fx) }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Node>) {
        if op == Op::Release {
            let (config, release) = (fx.config(), self.plan.release + 1);
            let share = if config.rollout { 0 } else { config.percent };
            self.plan = Plan::begin(release, share, config);
            self.installing = None;
            self.set_share(share, Note::Released(release), fx);
            fx.reply(id, ());
        }
    }
}
