//! Names the lab's own moves, and says why a move has changed nothing.

use lab::prelude::*;

use super::Situation;
use crate::pbft::{Behavior, Op};
use crate::words::obstacles::Touched;

impl Situation<'_> {
    pub fn name_move(self, made: UserMove<'_, Op>) -> Option<String> {
        let (node, &op) = made.request()?;
        let name = self.names.of(node);
        let send = |to: NodeId, message: &str| format!("had {name} send {} a false {message}", self.names.of(to));
        let deed = match op {
            Op::Pay => format!("asked {name} to pay Bob"),
            Op::LieToPeers => format!("made {name} lie to its peers"),
            Op::LieToClients => format!("made {name} lie to clients"),
            Op::StaySilent => format!("silenced {name}"),
            Op::BeHonest => format!("told {name} to be honest"),
            Op::Forge => format!("had {name} forge a request"),
            Op::FakePrePrepare(to, _) => send(to, "pre-prepare"),
            Op::FakePrepare(to, _) => send(to, "prepare"),
            Op::FakeCommit(to, _) => send(to, "commit"),
            Op::FakeReply(number) => send(self.config.client(number), "reply"),
        };
        Some(format!("You {deed}."))
    }

    pub fn explain_move(self, made: UserMove<'_, Op>, effect: Effect) -> Option<Explanation> {
        let touched = Touched::by(made);
        if effect != Effect::None {
            return None;
        }
        if let Some(reason) = self.reason_anywhere(touched) {
            return Some(Explanation::new("Nothing changes.", reason));
        }

        let running = self.clients().find(|&client| is_running(self.world, client));
        let blocker = running.or(self.clients().next()).and_then(|client| self.blocker(client));
        let title =
            if self.config.pay_every_us > 0 { "That makes no difference to payments." } else { "Nothing changes." };
        match blocker.or_else(|| self.no_client()).or_else(|| self.beyond_f()).or_else(|| self.needs_traitor()) {
            Some(finding) => {
                let text = format!("That does not change this. {}", finding.explanation.text);
                Some(Explanation { text, ..finding.explanation })
            }
            None => Some(Explanation::new(title, self.reason_while_working(touched)?)),
        }
    }

    /// The reasons that hold whether or not payments go through.
    fn reason_anywhere(self, touched: Touched<Op>) -> Option<&'static str> {
        let is_client = |node| !self.config.is_replica(node);
        match touched {
            Touched::Clock => Some("PBFT orders requests by number, not by the time of day."),
            Touched::Disk(node) if is_client(node) => Some("A client stores nothing on disk."),
            Touched::Link(a, b) if is_client(a) && is_client(b) => Some("Clients never talk to each other."),
            _ => None,
        }
    }

    fn reason_while_working(self, touched: Touched<Op>) -> Option<String> {
        let quorum = self.config.quorum();
        let replies = self.awaited_replies();
        let nodes = self.config.nodes;
        Some(match touched {
            Touched::Link(a, b) if !self.config.is_replica(a.max(b)) => {
                format!("{} needs only {replies} of {nodes}.", self.names.of(a.max(b)))
            }
            Touched::Link(a, b) if is_lossy(self.world, a, b) || is_lossy(self.world, b, a) => {
                format!("A replica needs only {quorum} of the {nodes} votes, and asks again for what it misses.")
            }
            Touched::Network => {
                format!("A payment needs only {quorum} of the {nodes} votes, and its client only {replies}.")
            }
            Touched::Link(..) | Touched::Message => {
                format!("A replica needs only the first {quorum} matching votes of {nodes}.")
            }
            Touched::Position(node) if self.config.is_replica(node) && node != self.primary => {
                format!("Each phase waits only for the fastest {quorum} of the {nodes} replicas.")
            }
            Touched::Position(node) => format!("The links of {} are not slow enough to matter.", self.names.of(node)),
            Touched::Request(node, _) if self.behavior(node).is_some_and(|it| it != Behavior::Honest) => {
                format!("A quorum of {quorum} does not need {}.", self.names.of(node))
            }
            Touched::Node(node) | Touched::Disk(node) if self.config.is_replica(node) => {
                format!("Any {quorum} of the {nodes} replicas are a quorum.")
            }
            _ => return None,
        })
    }
}
