//! Names the lab's own move, and says why a move has changed nothing.

use lab::prelude::*;

use super::Situation;
use crate::classic_election::Op;
use crate::classic_election::oracle::leader_of;
use crate::words::obstacles::{Touched, describe};

pub(in crate::classic_election::scene) fn name_move(made: UserMove<'_, Op>, names: &Names) -> Option<String> {
    let (node, Op::Elect) = made.request()?;
    Some(format!("You told {} to start an election.", names.of(node)))
}

impl Situation<'_> {
    pub fn explain_move(self, made: UserMove<'_, Op>, effect: Effect) -> Option<Explanation> {
        let touched = Touched::by(made);
        if effect != Effect::None {
            return None;
        }
        if let Touched::Request(node, _) = touched {
            return Some(self.explain_futile_request(node));
        }

        let leaders: Vec<NodeId> = self.leaders().collect();
        let title = match leaders[..] {
            [leader] if is_running(self.world, leader) => self.leader_stays(leader),
            [] | [_] => "That does not change who leads.".to_owned(),
            [_, _] => format!("{} both lead either way.", self.names.list(&leaders)),
            _ => format!("{} nodes lead at once either way.", leaders.len()),
        };
        Some(match (self.reason(touched), &leaders[..]) {
            (Some(text), _) => Explanation::new(title, text),
            (None, &[lower, higher, ..]) => self.explain_rivalry(lower, higher, title),
            (None, _) => Explanation::new(title, "Elections start with missed heartbeats, a restart or your request."),
        })
    }

    fn explain_futile_request(self, node: NodeId) -> Explanation {
        let name = self.names.of(node);
        let text = if self.leads(node) {
            format!("{name} leads, and has heard from no higher number.")
        } else {
            "Whoever calls an election, the highest number that answers wins it.".to_owned()
        };
        Explanation::new("Nothing comes of it.", text)
    }

    fn reason(self, touched: Touched<Op>) -> Option<String> {
        let text = match touched {
            Touched::Clock => "Timeouts measure elapsed time, and never read the time of day.",
            Touched::Disk(_) => "The nodes keep nothing on disk.",
            Touched::Node(node) if !self.config.is_member(node) => {
                "A node that is added later has no number, and takes no part."
            }
            Touched::Node(node)
                if !is_running(self.world, node) && self.history.last_leader_of(node).is_some_and(|it| it != node) =>
            {
                "Nobody waits for a follower, so its silence starts no election."
            }
            Touched::Position(_) => "Distance delays heartbeats, but does not make them rarer.",
            Touched::Message => "A follower's timeout outlasts one missing heartbeat.",
            Touched::Link(a, b) => return self.link_reason(a.min(b), a.max(b)),
            _ => return None,
        };
        Some(text.to_owned())
    }

    fn link_reason(self, lower: NodeId, higher: NodeId) -> Option<String> {
        let low = self.names.of(lower);
        let high = self.names.of(higher);
        if let Some(cause) = stopped(self.world, lower).or(stopped(self.world, higher)) {
            return Some(format!("{}, so that link has no work.", describe(&[cause], self.names)));
        }

        if !self.leads(higher) {
            return Some(self.follower_link_rule().to_owned());
        }
        if leader_of(self.world, lower) != Some(higher) || !self.hears(lower, higher) {
            return None;
        }
        Some(if passes(self.world, lower, higher) {
            format!("{low} suspects {high} only after {} or more of silence.", duration(self.config.timeout_us))
        } else {
            format!("Heartbeats go only from {high} to {low}, and need no reply.")
        })
    }
}
