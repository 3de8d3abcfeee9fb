//! Remembers the latest notable decisions, and chooses the callout that explains the current situation.

use lab::prelude::*;

use super::TIMELINE;
use super::timeline::{Axis, TOTAL};
use crate::rate_limiting::lab::PACE;
use crate::rate_limiting::oracle::{Decision, Promise, store_time_us};
use crate::rate_limiting::words::duration;
use crate::rate_limiting::{Algorithm, FIRST_GATEWAY, Node, Rule, STORE};

/// The time for which an event stays explained.
const NEWS_US: u64 = 1_000_000;

/// More admissions than the limit, within a quarter of a fixed window.
#[derive(Clone, Copy)]
pub(super) struct Spike {
    pub time_us: u64,
    /// The admissions in the whole window that ends with it.
    pub total: u64,
}

#[derive(Clone, Default)]
pub(super) struct News {
    spike: Option<Spike>,
    broken_us: Option<u64>,
    rejected_us: Option<u64>,
    pub restarted_us: Option<u64>,
}

impl News {
    pub fn on_decision(&mut self, Decision { time_us, admitted, breaks_promise }: Decision, promise: &Promise) {
        let Rule { algorithm, limit, window_us } = promise.rule;
        if breaks_promise {
            self.broken_us = Some(time_us);
        } else if !admitted {
            self.rejected_us = Some(time_us);
        } else if algorithm == Algorithm::FixedWindow && promise.count_last(window_us / 4, time_us) > limit {
            self.spike = Some(Spike { time_us, total: promise.count_last(window_us, time_us) });
        }
    }

    /// Returns the latest spike while it is explained. The figures hold it for that long.
    pub fn recent_spike(&self, shown_us: u64) -> Option<Spike> {
        self.spike.filter(|spike| {
            shown_us < spike.time_us + NEWS_US && self.broken_us.is_none_or(|us| us + NEWS_US <= shown_us)
        })
    }

    pub fn is_key_moment(&self, world: &World<Node>) -> bool {
        let latest_us = self.broken_us.max(self.spike.map(|spike| spike.time_us));
        latest_us.is_some_and(|time_us| store_time_us(world) < time_us + PACE.key_moment_us)
    }

    /// Explains the situation at `shown_us`, the moment that the timeline shows.
    pub fn explain(&self, world: &World<Node>, shown_us: u64, uses_store: bool) -> Option<Finding> {
        let (bugs, Rule { algorithm, limit, window_us }) = (world.config().bugs, world.config().rule());
        let is_news = |time_us: Option<u64>, now_us| time_us.is_some_and(|time_us| now_us < time_us + NEWS_US);
        let end_us = self.recent_spike(shown_us).map_or(shown_us, |spike| spike.time_us);
        let middle = Axis::new(shown_us, window_us).position(end_us.saturating_sub(window_us / 2));
        let total = Target::Board(Place::new(TIMELINE, TOTAL, middle.into()));
        let now_us = store_time_us(world);
        let gateways = world.node_ids().filter(|&node| node >= FIRST_GATEWAY).count() as u64;

        Some(if uses_store && (!world.is_up(STORE) || world.is_paused(STORE)) {
            let text = "The gateways fail closed. Failing open would keep the API up, but without a limit.";
            Finding::at(STORE, "store-stopped", "Without the store, nothing gets through.", text)
        } else if is_news(self.broken_us, shown_us) && bugs.check_then_count {
            let text = "Each one saw free quota, because the others had not been counted yet.";
            Finding::at(total, "check-raced", "Concurrent requests all passed the check.", text)
        } else if is_news(self.broken_us, shown_us) && gateways > 1 {
            let text = format!("So {gateways} gateways turn a limit of {limit} into one of {}.", gateways * limit);
            Finding::at(total, "local-counts", "Each gateway counts only its own requests.", text)
        } else if let Some(spike) = self.recent_spike(shown_us) {
            let (count, window) = (spike.total, duration(window_us));
            let text = format!("{count} requests got through within {window}, despite a limit of {limit}.");
            Finding::at(total, "boundary-spike", "The count reset at the window boundary.", text)
        } else if !uses_store {
            let text = "But each further gateway would add a whole limit. Raise the number of gateways.";
            (gateways == 1 && self.broken_us.is_none())
                .then(|| Finding::at(total, "single-gateway", "One gateway can count on its own.", text))?
        } else if is_news(self.restarted_us, now_us) {
            let text = "It assumed that the quota was spent, so that no window is spent twice.";
            Finding::at(STORE, "counts-lost", "The store restarted without its counts.", text)
        } else if is_news(self.rejected_us, shown_us) {
            explain_rejection(algorithm)
        } else {
            return None;
        })
    }
}

fn explain_rejection(algorithm: Algorithm) -> Finding {
    match algorithm {
        Algorithm::TokenBucket => {
            let text = "Each new token admits one request. The others get 429.";
            Finding::at(STORE, "bucket-empty", "The bucket ran out of tokens.", text)
        }
        Algorithm::FixedWindow => {
            let text = "In a full window every request gets 429, until the next one starts.";
            Finding::at(STORE, "quota-spent", "The window’s quota ran out.", text)
        }
        Algorithm::SlidingLog => {
            let text = "A request gets 429 unless an earlier one has slid out of the window.";
            Finding::at(STORE, "sliding-window-full", "The sliding window filled up.", text)
        }
        Algorithm::SlidingCounter => {
            let text = "It adds a shrinking share of the last window to this one’s count.";
            Finding::at(STORE, "estimate-at-limit", "The estimate reached the limit.", text)
        }
    }
}
