//! Checks that a request is rejected only when the quota is spent.

use check::{At, Board, Reason};
use sim::{NodeId, World};

use super::promise::{Admission, Promise};
use super::{NO_FALSE_REJECTION, store_time_us};
use crate::rate_limiting::{Node, Rule, STORE};

#[derive(Clone, Debug)]
pub(super) struct Rejections {
    /// The admissions, and the quota that a restart of the store has forfeited.
    spent: Promise,
    is_store_down: bool,
}

impl Rejections {
    pub const fn new(rule: Rule) -> Self {
        Self { spent: Promise::new(rule), is_store_down: false }
    }

    /// Follows the store's restarts, each of which spends the whole quota.
    pub fn observe(&mut self, at: At, world: &World<Node>) {
        let was_down = std::mem::replace(&mut self.is_store_down, world.node(STORE).is_none());
        if was_down && !self.is_store_down && world.incarnation(STORE) > 0 {
            self.spent = Promise::new(world.config().rule());
            for _ in 0..self.spent.rule.limit {
                self.spent.admit(Admission { time_us: store_time_us(world), step: at.step, node: STORE });
            }
        }
    }

    pub fn on_decision(&mut self, board: &mut Board, at: At, node: NodeId, admitted: bool, world: &World<Node>) {
        let (rule, time_us) = (world.config().rule(), store_time_us(world));
        if rule != self.spent.rule {
            self.spent = Promise::new(rule);
        }
        if admitted {
            self.spent.admit(Admission { time_us, step: at.step, node });
        } else if self.spent.has_room(time_us) {
            board.violate_with(&NO_FALSE_REJECTION, at, |names| {
                Reason::new(format!("{} rejects a request that is within the limit", names.of(node))).blames([node])
            });
        }
    }
}
