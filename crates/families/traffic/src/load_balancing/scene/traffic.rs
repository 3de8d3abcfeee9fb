//! Figures about the latest requests: response times, errors, lost sessions, and each server's request rate.

use lab::prelude::*;

use crate::load_balancing::lab::{BalanceLab, PACE};
use crate::load_balancing::oracle::{BalanceOracle, Loss};
use crate::load_balancing::{Node, Note, Sessions};

/// A request counts as stuck once it has waited for this many service times, and then for `STUCK_SHOWN_US`.
const STUCK_SERVICE_TIMES: u64 = 50;
const STUCK_SHOWN_US: u64 = 5_000_000;
/// A command restarts the window of the figures. For this long, too few requests have ended to judge a new policy.
const SETTLING_US: u64 = PACE.window_us / 4;

#[derive(Clone)]
pub(super) struct Traffic {
    lost_sessions: Level,
    last_loss: LastSeen,
    /// The window of the figures at the latest step that was no command.
    window: Option<Window>,
    /// The mean response time that was shown when the policy last changed, in µs.
    mean_before_us: Option<u64>,
    policy_change: LastSeen,
    /// The requests that each server gets.
    picks: Vec<Samples>,
}

impl Traffic {
    pub fn new(servers: usize) -> Self {
        Self {
            lost_sessions: Level::new(PACE.window_us),
            last_loss: LastSeen::default(),
            window: None,
            mean_before_us: None,
            policy_change: LastSeen::default(),
            picks: vec![Samples::EMPTY; servers],
        }
    }

    pub fn observe(&mut self, record: &Record<Node>, context: LabContext<'_, BalanceLab>) {
        let LabContext { world, oracle, ledger, .. } = context;
        let window = ledger.window(world.time_us());
        match record.event {
            Event::Command(Command::Set { key, .. }) if key == sim::ParamKey::of("policy") => {
                // The command has already restarted the ledger's window.
                let shown = self.window.map(|window| Self::response_time(window.at(record.time_us), context));
                self.mean_before_us = shown.and_then(|headline| headline.figure()).filter(|&mean_us| mean_us > 0);
                self.policy_change.mark(record.time_us);
            }
            Event::Command(_) => self.mean_before_us = None,
            _ => self.window = Some(window),
        }
        for note in record.notes() {
            if let Note::Picked(server) = *note
                && let Some(number) = world.config().number_of(server)
            {
                self.picks[number].add(window, 1);
            }
        }
        if oracle.sessions.lost > self.lost_sessions.get() {
            self.lost_sessions.set(record.time_us, oracle.sessions.lost);
            self.last_loss.mark(record.time_us);
        }
    }

    /// Returns the number of requests per second that a server gets, unless the window has only just begun.
    pub fn rate(&self, number: usize, window: Window) -> Option<u64> {
        self.picks[number].rate(window)
    }

    /// Returns the cause of the last lost session, while it is news.
    pub fn recent_loss(&self, oracle: &BalanceOracle, now_us: u64) -> Option<Loss> {
        if self.last_loss.is_within(PACE.callout_us, now_us) { oracle.sessions.last_loss } else { None }
    }

    pub fn headlines(&self, context: LabContext<'_, BalanceLab>) -> [Headline; 2] {
        let (errors, now_us) = (Self::failures(context), context.world.time_us());
        if context.world.config().sessions != Sessions::Off {
            let is_losing = self.last_loss.is_within(PACE.window_us, now_us);
            return [self.lost_sessions.headline("Sessions lost so far", now_us).warn_if(is_losing), errors];
        }

        let mut response_time = Self::response_time(context.window(), context);
        if self.policy_change.is_within(SETTLING_US, now_us) {
            response_time = response_time.showing(Headline::UNKNOWN);
        }
        match self.mean_before_us {
            Some(before_us) if !errors.warning => {
                // Without a history it is no figure, so no answer reports it as the result of a move.
                [response_time, Headline::duration("With the previous policy", Vec::new()).showing(duration(before_us))]
            }
            _ => [response_time, errors],
        }
    }

    /// Shows the share of requests that failed or are stuck. Clients have no timeout, so an overload alone causes no errors.
    pub fn failures(LabContext { world, oracle, ledger, .. }: LabContext<'_, BalanceLab>) -> Headline {
        let window = ledger.window(world.time_us());
        let stuck_us = (STUCK_SERVICE_TIMES * world.config().service_us).max(PACE.window_us);
        let is_stuck = |age_us: &u64| (stuck_us..stuck_us + STUCK_SHOWN_US).contains(age_us);
        let stuck = oracle.requests.ages_us().filter(is_stuck).count() as u64;
        let ended = ledger.recent().failed_percent.within(window).count;
        let mut history = ledger.recent().failed_percent.means(window);
        let total = history.pop().unwrap_or(0) * ended + 100 * stuck;
        history.push(total.div_ceil((ended + stuck).max(1)));
        let headline = Headline::percent("Failed or stuck", history).warn_above(0);
        if ended + stuck == 0 { headline.showing("–") } else { headline }
    }

    /// Shows the mean response time. Requests that are still waiting count with their age, but can only raise the mean:
    /// an age is a lower bound.
    fn response_time(window: Window, LabContext { oracle, ledger, .. }: LabContext<'_, BalanceLab>) -> Headline {
        let mut history = ledger.recent().waits_us.means(window);
        let mut count = ledger.recent().waits_us.within(window).count;
        let ended_mean_us = history.pop().unwrap_or(0);
        let mut total_us = ended_mean_us * count;
        for age_us in oracle.requests.ages_us() {
            count += 1;
            total_us += age_us;
        }
        let mean_us = ended_mean_us.max(total_us / count.max(1));
        history.push(mean_us);
        Headline::duration("Mean response time", history)
    }
}
