//! The recent results of requests, for the cards, the callout and the headlines.

use lab::prelude::*;

use super::cards::{pages, waited_us};
use crate::common::RecentOutcomes;
use crate::timeouts_and_fallbacks::lab::PACE;
use crate::timeouts_and_fallbacks::{Answer, Msg, Node, Note};

#[derive(Clone)]
pub(super) struct Requests {
    pub outcomes: RecentOutcomes,
    /// The last time that the server gave each [`Answer`].
    answered_us: [Option<u64>; 4],
    /// The start of the latest series of rejections.
    pub exhausted_us: Option<u64>,
}

impl Requests {
    pub fn new() -> Self {
        Self { outcomes: RecentOutcomes::default(), answered_us: [None; 4], exhausted_us: None }
    }

    pub fn observe(&mut self, record: &Record<Node>, ledger: &ClientLedger) {
        let now_us = record.time_us;
        let error_to = match record.event {
            Event::Deliver { id, msg: Msg::Page { answer: Answer::Error | Answer::NoThread } } => Some(id.to),
            _ => None,
        };
        self.outcomes.observe(ledger, error_to);
        for note in record.notes() {
            let Note::Answered { answer, .. } = *note else { continue };
            if answer == Answer::NoThread && !self.is_recent(answer, now_us) {
                self.exhausted_us = Some(now_us);
            }
            self.answered_us[answer as usize] = Some(now_us);
        }
    }

    /// Returns whether the server has just given this answer.
    pub fn is_recent(&self, answer: Answer, now_us: u64) -> bool {
        self.answered_us[answer as usize].is_some_and(|time_us| now_us < time_us + PACE.callout_us)
    }

    /// Returns whether the server has sent a full page since it last gave this answer.
    pub fn has_full_page_since(&self, answer: Answer) -> bool {
        self.answered_us[Answer::Complete as usize] > self.answered_us[answer as usize]
    }

    /// Shows the share of requests that failed, or that still hold a thread or lack a response after the timeout.
    pub fn failure_headline(world: &World<Node>, ledger: &ClientLedger) -> Headline {
        let now_us = world.time_us();
        let timeout_us = world.config().timeout_us;
        let held = pages(world).filter(|(id, _)| waited_us(**id, world) > timeout_us).count();
        let due_us = timeout_us + round_trip_us(world.cluster());
        let overdue = ages_us(world, ledger).filter(|&age_us| age_us > due_us).count().max(held) as u64;
        let ended = ledger.recent().failed_percent.within(ledger.window(now_us)).count;
        let mut history = ledger.recent().failed_percent.means(ledger.window(now_us));
        let percent = (history.pop().unwrap_or(0) * ended + 100 * overdue) / (ended + overdue).max(1);
        history.push(percent);
        Headline::percent("Failed or overdue, last 1 s", history).warn_above(0)
    }

    /// Shows the mean wait, or the age of an unanswered request if that is longer. A hang must not look fast.
    pub fn wait_headline(world: &World<Node>, ledger: &ClientLedger) -> Headline {
        let held_us = pages(world).map(|(id, _)| waited_us(*id, world));
        let longest_us = ages_us(world, ledger).chain(held_us).max().unwrap_or(0);
        let mut history = ledger.recent().waits_us.means(ledger.window(world.time_us()));
        let wait_us = history.pop().unwrap_or(0).max(longest_us);
        history.push(wait_us);
        Headline::duration("Wait for a page, last 1 s", history).warn_above(world.config().timeout_us)
    }
}

/// Returns the age of each unanswered request.
fn ages_us(world: &World<Node>, ledger: &ClientLedger) -> impl Iterator<Item = u64> {
    world.node_ids().flat_map(|client| ledger.waiting(client)).map(|(.., began_us)| world.time_us() - began_us)
}
