//! The ring election: pass the higher number on. A node that gets its own number back is the highest.
//!
//! Chang and Roberts assume an intact ring. Here each node pings its successor, and bypasses it while it is silent.

use sim::{Actor, Disk, Fx, Inspect, NodeId, RequestId, Set, bug};

use super::leadership::Leadership;
use super::{Msg, Node, Note, Op, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub(super) struct RingMember {
    #[inspect("leader")]
    pub leadership: Leadership,
    /// The number that this node last sent, while it is a *participant* in an election.
    #[inspect]
    pub candidate: Option<NodeId>,
    /// The next node that is alive, or this one if it is alone.
    #[inspect]
    pub successor: NodeId,
    /// The nodes that have not answered the latest round of pings.
    silent: Set<NodeId>,
}

impl RingMember {
    fn start_election(&mut self, fx: &mut Fx<'_, Node>) {
        if !self.leadership.leads(fx) {
            self.leadership.forget(fx);
            fx.note(Note::BecameCandidate(fx.config().numbered(fx.me())));
        }
        self.send_election(fx.me(), fx);
    }

    fn on_election(&mut self, candidate: NodeId, fx: &mut Fx<'_, Node>) {
        if candidate == fx.me() {
            self.announce(candidate, fx);
        } else if candidate > fx.me() {
            self.leadership.forget(fx);
            fx.note(Note::Forwarded(fx.config().numbered(candidate)));
            self.send_election(candidate, fx);
        } else if self.candidate.is_none() {
            self.start_election(fx);
        } else if bug!(fx, forwards_every_number) {
            // The lower number can get all the way around too.
            self.send_election(candidate, fx);
        } else {
            fx.note(Note::Discarded(fx.config().numbered(candidate)));
        }
    }

    fn send_election(&mut self, candidate: NodeId, fx: &mut Fx<'_, Node>) {
        if self.successor == fx.me() {
            return self.announce(fx.me(), fx);
        }
        self.candidate = Some(candidate);
        self.pass_on(Msg::Election(candidate), candidate, fx);
        // An election takes less than three laps, unless a message is lost or the candidate crashes.
        let lap_us = u64::from(fx.config().nodes) * fx.config().round_trip_us() / 2;
        fx.set_timer(Timer::NoCoordinator, 3 * lap_us);
    }

    /// Accepts the winner, and tells the next node.
    fn announce(&mut self, winner: NodeId, fx: &mut Fx<'_, Node>) {
        self.candidate = None;
        fx.cancel_timer(Timer::NoCoordinator);
        self.leadership.accept(winner, fx);
        self.pass_on(Msg::Coordinator(winner), winner, fx);
    }

    /// Drops a message whose origin is bypassed, because it would circle forever.
    fn pass_on(&self, msg: Msg, origin: NodeId, fx: &mut Fx<'_, Node>) {
        let mut bypassed = fx.config().ring_after(fx.me()).take_while(|&node| node != self.successor);
        if self.successor != fx.me() && !bypassed.any(|node| node == origin) {
            fx.send(self.successor, msg);
        }
    }

    /// Picks the first node that has not missed a ping. The bypassed ones get pings too, so that they can return.
    fn repair_ring(&mut self, fx: &mut Fx<'_, Node>) {
        let (config, me) = (fx.config(), fx.me());
        let successor = config.ring_after(me).find(|node| !self.silent.contains(node)).unwrap_or(me);
        if successor != self.successor {
            self.successor = successor;
            fx.note(Note::NewSuccessor(successor));
            if let Some(candidate) = self.candidate {
                self.send_election(candidate, fx);
            }
        }
        self.silent = config.ring_after(me).take_while(|&node| node != successor).collect();
        if successor != me {
            self.silent.insert(successor);
        }
        for &node in &self.silent {
            fx.send(node, Msg::Ping);
        }
        fx.set_timer(Timer::Ping, config.round_trip_us());
    }
}

impl Actor<Node> for RingMember {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let successor = fx.config().ring_after(fx.me()).next().unwrap_or(fx.me());
        let mut member = Self { leadership: Leadership::default(), candidate: None, successor, silent: Set::new() };
        if !fx.config().is_member(fx.me()) {
            return member;
        }
        member.repair_ring(fx);
        if fx.incarnation() == 0 {
            member.leadership.accept(fx.config().highest(), fx);
        } else {
            member.start_election(fx);
        }
        member
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Election(candidate) => self.on_election(candidate, fx),
            Msg::Coordinator(winner) if winner > fx.me() => self.announce(winner, fx),
            // That election bypassed this node.
            Msg::Coordinator(winner) if winner < fx.me() => self.start_election(fx),
            Msg::Heartbeat(sender) => self.leadership.on_heartbeat(sender, fx),
            Msg::Ping => fx.send(from, Msg::Pong),
            Msg::Pong => {
                self.silent.remove(&from);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Heartbeat => Leadership::send_heartbeats(fx),
            Timer::LeaderSilent | Timer::NoCoordinator => self.start_election(fx),
            Timer::Ping => self.repair_ring(fx),
            Timer::NoAnswer => {}
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        if fx.config().is_member(fx.me()) && self.candidate.is_none() {
            self.start_election(fx);
        }
        fx.reply(id, ());
    }
}
