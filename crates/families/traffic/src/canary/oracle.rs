//! Checks a release against the router's calls, the results that reach it, the plans on its disk, and the responses that reach
//! the clients.

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Event, Map, Metrics, NodeId, Observer, Record, World, Write};

use super::{CallId, Cell, Config, Msg, Node, Plan, ROUTER, SERVERS, Strategy, Timer, USERS};
use crate::serving::{RequestKey, Requests, sent};

const STICKY: Property = Property::always(
    "sticky-assignment",
    "Sticky assignment",
    "No user goes back to the old version unless the share shrinks",
);
const GUARDED: Property = Property::always(
    "guarded-rollout",
    "Guarded rollout",
    "A rollout never advances while the new version’s measured error rate is over 5 points above the old one’s",
);
const TIMELY: Property = Property::always(
    "timely-rollback",
    "Timely rollback",
    "A rollout that has seen three errors, at a rate over 5 points above the old version’s, is rolled back within two seconds",
);
const ROLL_BACK: Property = Property::sometimes("roll-back", "Rollback", "A failing version is rolled back");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [STICKY, GUARDED, TIMELY, ROLL_BACK];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct CanaryMetrics {
    pub share_percent: u64,
    pub served_new_ppm: u64,
    pub users_flipped_back: u64,
    pub users_failed: u64,
    pub failed: u64,
    pub released: u64,
    pub users_always_first: u64,
    pub unanswered: u64,
}

/// The figures in the claims of [`GUARDED`] and [`TIMELY`]. Error rates are compared in whole percent.
const TOLERANCE_POINTS: u64 = 5;
const ERRORS: u32 = 3;
const ROLLBACK_US: u64 = 2_000_000;

/// Users who get a version at this share or less are its first users.
const FIRST_PERCENT: u32 = 5;
/// The number of first users that are listed, and of releases that keep such a list.
const NAMED: usize = 6;
const RELEASES: usize = 6;

/// A user's experience of the current release.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct User {
    /// The version of the last request, if there was one in this release.
    pub new: Option<bool>,
    /// The oracle's count of decreases when the user last got the new version.
    decreases: u32,
    /// The step in which the user last got the new version.
    new_step: u64,
    flipped: bool,
    failed: bool,
    /// Whether a request to this release's new version has failed. `failed` covers all requests.
    pub hurt: bool,
    /// Whether the user was among the first of this release, and of how many releases.
    first: bool,
    firsts: u32,
}

/// The user of a request, and the number of releases when it was routed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Origin {
    user: u64,
    released: u32,
    /// Whether the request went to the new version.
    is_new: bool,
}

/// A call that the router has not answered.
#[derive(Clone, Copy, Debug)]
struct Call {
    request: RequestKey,
    origin: Origin,
    new: bool,
    server: NodeId,
}

/// A failed call to the new version.
#[derive(Clone, Copy, Debug)]
struct Failure {
    server: NodeId,
    step: u64,
}

/// Blames the router for ignoring errors, and cites the start of the rollout step and the latest error.
fn ignored_errors(text: String, share_step: u64, failure: Option<Failure>) -> Reason {
    Reason::new(text)
        .blames([ROUTER])
        .involves(failure.map(|failure| failure.server))
        .cites([share_step])
        .cites(failure.map(|failure| failure.step))
}

#[derive(Clone, Debug)]
pub(super) struct CanaryOracle {
    board: Board,
    pub users: Vec<User>,
    /// The number of users who are `hurt`.
    pub users_hurt: u64,
    /// The last time that a user lost the new version although the share had not shrunk.
    pub last_flip_us: Option<u64>,
    /// The percentage of users on the new version, and the number of times that it has decreased.
    share: u32,
    decreases: u32,
    /// The number of releases, and some first users of the latest ones.
    released: u32,
    pub firsts: LastN<(u32, Vec<u64>), RELEASES>,
    /// The results of the old and the new version since the share changed: all, and the failed ones.
    pub results: [(u32, u32); 2],
    /// The plan that the router wrote last, or started with.
    pub plan: Option<Plan>,
    down: bool,
    /// The step that last set the share.
    share_step: u64,
    last_failure: Option<Failure>,
    /// Since when a rollback is due: the time by the router's clock in µs, and the step.
    failing_since: Option<(u64, u64)>,
    calls: Map<CallId, Call>,
    pub requests: Requests<Origin>,
    /// Errors that have reached their clients.
    failed: u64,
}

impl CanaryOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            users: vec![User::default(); USERS as usize],
            users_hurt: 0,
            last_flip_us: None,
            share: 0,
            decreases: 0,
            released: 1,
            firsts: LastN::from_iter([(2, Vec::new())]),
            results: [(0, 0); 2],
            plan: None,
            down: true,
            share_step: 0,
            last_failure: None,
            failing_since: None,
            calls: Map::new(),
            requests: Requests::new(NodeId(SERVERS as u32 + 1)),
            failed: 0,
        }
    }

    /// Records the share, and counts a decrease.
    fn share(&mut self, share: u32) {
        if share != self.share {
            self.decreases += u32::from(share < self.share);
            self.share = share;
        }
    }

    /// Starts a rollout step, with fresh results.
    fn steps(&mut self, share: u32) {
        self.share(share);
        self.results = [(0, 0); 2];
    }

    fn releases(&mut self, release: u32) {
        self.released += 1;
        (self.users_hurt, self.last_flip_us) = (0, None);
        self.results = [(0, 0); 2];
        for user in &mut self.users {
            *user = User { firsts: user.firsts, ..User::default() };
        }
        self.firsts.push((release, Vec::new()));
    }

    /// A user’s request goes to a version.
    fn gets(&mut self, at: At, number: u64, new: bool, config: &Config) {
        let (share, decreases) = (self.share, self.decreases);
        let Some(user) = self.users.get_mut(number as usize - 1) else { return };
        let had_new = user.new == Some(true);
        user.new = Some(new);
        if new {
            (user.decreases, user.new_step) = (decreases, at.step);
            if share <= FIRST_PERCENT && !user.first {
                (user.first, user.firsts) = (true, user.firsts + 1);
                if let Some((_, named)) = self.firsts.back_mut()
                    && named.len() < NAMED
                {
                    named.push(number);
                }
            }
        } else if had_new {
            user.flipped = true;
            if user.decreases == decreases {
                self.last_flip_us = Some(at.time_us);
                let said = |_: &Names| {
                    let growth = (self.share_step > user.new_step).then_some(self.share_step);
                    Reason::new(format!("user {number} goes back to the old version at a share of {share} %"))
                        .blames([ROUTER])
                        .cites([user.new_step])
                        .cites(growth)
                };
                if config.strategy == Strategy::Rolling {
                    self.board.concede_with(&STICKY, at, "a rolling update sends users to any server", said);
                } else {
                    self.board.violate_with(&STICKY, at, said);
                }
            }
        }
    }

    fn ends(&mut self, new: bool, succeeded: bool) {
        let (all, failed) = &mut self.results[usize::from(new)];
        *all += 1;
        *failed += u32::from(!succeeded);
    }

    /// The error rates of the old and of the new version, in percent.
    pub fn error_percent(&self) -> [u64; 2] {
        self.results.map(|(all, failed)| u64::from(failed) * 100 / u64::from(all.max(1)))
    }

    fn exceeds_tolerance(&self) -> bool {
        let [old, new] = self.error_percent();
        new > old + TOLERANCE_POINTS
    }

    /// Checks an advance to the next step.
    fn grows(&mut self, at: At, share: u32) {
        if self.exceeds_tolerance() {
            let [_, failed] = self.error_percent();
            self.board.violate_with(&GUARDED, at, |names| {
                let text = format!("{} advances to {share} % despite an error rate of {failed} %", names.of(ROUTER));
                ignored_errors(text, self.share_step, self.last_failure)
            });
        }
    }

    /// Follows a plan that the router writes.
    fn plans(&mut self, at: At, plan: Plan, config: &Config) {
        let Some(before) = self.plan.replace(plan) else { return };
        let set_by_hand = plan.given != before.given && plan.share == config.percent;
        if plan.release != before.release {
            self.releases(plan.release);
        } else if plan.stopped && !before.stopped {
            let [_, failed] = self.error_percent();
            self.board.see(&ROLL_BACK, at, |_| format!("the new version fails {failed} % of its requests"));
        } else if !set_by_hand {
            if plan.share == before.share {
                return;
            }
            if plan.share > before.share {
                self.grows(at, plan.share);
            }
        }
        self.share_step = at.step;
        self.steps(plan.share);
    }

    /// Follows the plan that the router boots with. A crash may have undone the last step, or the last release.
    fn starts(&mut self, plan: Plan) {
        if self.plan.replace(plan).is_some_and(|before| before.release != plan.release) {
            self.decreases += 1;
        }
        self.steps(plan.share);
    }

    fn check_rollback(&mut self, at: At, world: &World<Node>) {
        let failing =
            world.config().rollout && self.share > 0 && self.results[1].1 >= ERRORS && self.exceeds_tolerance();
        if !failing || world.is_paused(ROUTER) {
            self.failing_since = None;
            return;
        }
        let clock_us = world.clock(ROUTER).monotonic_us(at.time_us);
        let (since_us, since_step) = *self.failing_since.get_or_insert((clock_us, at.step));
        if clock_us > since_us + ROLLBACK_US {
            let ([_, failed], share) = (self.error_percent(), self.share);
            self.board.violate_with(&TIMELY, at, |_| {
                let text = format!("{share} % of users are still on a version with an error rate of {failed} %");
                ignored_errors(text, self.share_step, self.last_failure).cites([since_step])
            });
        }
    }

    fn observe_router(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        let Some(router) = world.node(ROUTER).and_then(Node::router) else {
            // A crash loses the results and the open calls.
            self.results = [(0, 0); 2];
            self.calls.clear();
            self.down = true;
            return;
        };
        if std::mem::take(&mut self.down) {
            self.starts(router.plan);
        }
        for outcome in &record.outcomes {
            if let sim::Outcome::Wrote { write: Write::Save(Cell::Plan(plan)), .. } = *outcome {
                self.plans(at, plan, config);
            }
        }
        let (ended, succeeded) = match (&record.event, sent(record, world).next()) {
            (&Event::Deliver { id, msg: Msg::Request(user) }, Some((sent_id, msg))) => {
                let request = RequestKey::delivered(record, id);
                let origin =
                    Origin { user, released: self.released, is_new: matches!(msg, Msg::Call { new: true, .. }) };
                if let Msg::Call { id, new } = *msg {
                    self.calls.insert(id, Call { request, origin, new, server: sent_id.to });
                    self.gets(at, user, new, config);
                } else {
                    self.requests.reply(request, sent_id, origin);
                }
                return;
            }
            (&Event::Deliver { msg: Msg::Result { id, ok }, .. }, _) => (id, ok),
            (&Event::Timer { timer: Timer::TimeOut(id), .. }, _) => (id, false),
            _ => return,
        };
        if let Some(Call { request, origin, new, server }) = self.calls.remove(&ended) {
            self.ends(new, succeeded);
            if new && !succeeded {
                self.last_failure = Some(Failure { server, step: at.step });
            }
            for (id, _) in sent(record, world) {
                self.requests.reply(request, id, origin);
            }
        }
    }

    pub fn metrics(&self) -> CanaryMetrics {
        let count = |counts: fn(&User) -> bool| self.users.iter().filter(|user| counts(user)).count() as u64;
        let [old, new] = self.results.map(|(all, _)| u64::from(all));
        let always = self.users.iter().filter(|user| self.released > 1 && user.firsts == self.released).count() as u64;
        CanaryMetrics {
            share_percent: self.share.into(),
            served_new_ppm: new * 1_000_000 / (old + new).max(1),
            users_flipped_back: count(|user| user.flipped),
            users_failed: count(|user| user.failed),
            failed: self.failed,
            released: self.released.into(),
            users_always_first: always,
            unanswered: self.requests.unanswered(),
        }
    }
}

impl Observer<Node> for CanaryOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Some(answer) = self.requests.observe(record, world)
            && !matches!(record.event, Event::Deliver { msg: Msg::Response { outcome: Outcome::Succeeded }, .. })
        {
            self.failed += 1;
            if let Some(user) = self.users.get_mut(answer.tag.user as usize - 1) {
                user.failed = true;
                if answer.tag.is_new && answer.tag.released == self.released && !user.hurt {
                    user.hurt = true;
                    self.users_hurt += 1;
                }
            }
        }
        if record.event.node() == Some(ROUTER) {
            self.observe_router(record, world);
        }
        self.check_rollback(at, world);
    }
}

impl Oracle<Node> for CanaryOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            STICKY => format!("{} users tracked", self.users.iter().filter(|user| user.new.is_some()).count()),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::*;

    fn oracle() -> (CanaryOracle, Config) {
        (CanaryOracle::new(Names::servers(5)), Config::default())
    }

    fn reason<'a>(oracle: &'a CanaryOracle, property: &Property) -> &'a str {
        &oracle.board.evidence(property).expect("it has evidence").reason
    }

    #[test]
    fn a_user_who_gets_the_old_version_back_while_the_share_grows_is_rejected() {
        let (mut oracle, config) = oracle();
        for (share, new) in [(5, false), (50, true), (5, false), (50, true)] {
            oracle.share(share);
            oracle.gets(at(0), 7, new, &config);
        }
        assert!(!oracle.violated(), "with a smaller share one may");
        assert_eq!(oracle.metrics().users_flipped_back, 1);
        oracle.share(100);
        oracle.gets(at(0), 7, false, &config);
        assert_eq!(reason(&oracle, &STICKY), "user 7 goes back to the old version at a share of 100 %");
    }

    #[test]
    fn a_rolling_update_promises_nothing_to_users() {
        let (mut oracle, _) = oracle();
        let config = Config { strategy: Strategy::Rolling, ..Config::default() };
        oracle.share(50);
        [true, false].into_iter().for_each(|new| oracle.gets(at(0), 7, new, &config));
        assert!(!oracle.violated() && oracle.metrics().users_flipped_back == 1);
    }

    #[test]
    fn a_version_that_fails_and_still_gets_more_users_is_rejected() {
        let ends = |failed: u64| {
            let (mut oracle, _) = oracle();
            (0..20).for_each(|number| oracle.ends(true, number >= failed));
            oracle.grows(at(0), 50);
            oracle
        };
        assert!(!ends(1).violated());
        assert_eq!(reason(&ends(3), &GUARDED), "n1 advances to 50 % despite an error rate of 15 %");
    }

    #[test]
    fn who_is_always_among_the_first_is_counted() {
        let (mut oracle, config) = oracle();
        oracle.share(5);
        for release in 3..6 {
            oracle.gets(at(0), 7, true, &config);
            oracle.gets(at(0), release, true, &config);
            oracle.releases(release as u32);
        }
        oracle.gets(at(0), 7, true, &config);
        assert_eq!((oracle.metrics().released, oracle.metrics().users_always_first), (4, 1));
        assert_eq!(oracle.firsts.back(), Some(&(5, vec![7])));
    }
}
