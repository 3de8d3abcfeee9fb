//! Membership: the member list that travels with gossip, after SWIM (Das, Gupta and Motivala, DSN 2002).
//!
//! In each *protocol period*, a node probes one member. If there is no ack, it asks others to probe that member
//! indirectly (§3.1). If that fails too, the member is suspected, and declared dead after a timeout (§4.2). A member
//! that learns that it is suspected refutes this with a higher *incarnation* number, which no other node may raise. So
//! the greater of two entries for a member is the newer one, and member lists are merged by taking the maximum.
//!
//! Unlike in the paper, a member can also refute being declared dead, and does not have to rejoin. Left out: joining
//! and leaving, and round-robin probing (§4.3).

use std::rc::Rc;

use sim::{Fx, NodeId, bug};

use super::{Msg, Node, Note, Timer, draw};

/// The number of members that are asked to probe an unresponsive member (the paper's k).
const INDIRECT_PROBERS: usize = 2;
/// The number of probe intervals after which a suspect is declared dead.
pub(super) const SUSPICION_PERIODS: u64 = 6;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum MemberState {
    #[default]
    Alive,
    Suspect,
    Dead,
}

/// An entry of the member list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Member {
    pub incarnation: u32,
    pub state: MemberState,
}

/// The member list, indexed by node. Empty without SWIM. Nodes whose lists are equal share one allocation.
pub(super) type MemberList = Rc<Vec<Member>>;

/// A node's view of the membership.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Members {
    table: MemberList,
    /// The member whose ack is outstanding.
    probe_target: Option<NodeId>,
}

impl Members {
    pub fn boot(fx: &mut Fx<'_, Node>) -> Self {
        let config = fx.config();
        let count = if config.swim { fx.nodes() as usize } else { 0 };
        if config.swim {
            let after_us = fx.draw(draw::PROBE, 1, config.probe_us.max(1));
            fx.set_timer(Timer::Probe, after_us);
        }
        Self { table: Rc::new(vec![Member::default(); count]), probe_target: None }
    }

    pub fn table(&self) -> MemberList {
        Rc::clone(&self.table)
    }

    /// Returns a member's entry.
    pub fn entry(&self, node: NodeId) -> Member {
        self.table.get(node.index()).copied().unwrap_or_default()
    }

    /// Merges another node's table into this one.
    pub fn merge(&mut self, theirs: &MemberList, fx: &mut Fx<'_, Node>) {
        if self.table == *theirs {
            self.table = Rc::clone(theirs);
            return;
        }

        for (node, &member) in (0..).map(NodeId).zip(theirs.iter()) {
            self.update(node, member, fx);
        }
    }

    /// Applies a reported entry if it is newer. Refutes a report that this node is suspected or dead.
    fn update(&mut self, node: NodeId, report: Member, fx: &mut Fx<'_, Node>) {
        let known = self.entry(node);
        if report <= known || node.index() >= self.table.len() {
            return;
        }

        let mut member = report;
        if node == fx.me() && report.state != MemberState::Alive {
            let refuted = Member { incarnation: report.incarnation.saturating_add(1), state: MemberState::Alive };
            member = refuted.max(report);
            if member == refuted {
                fx.note(Note::Refutes(refuted.incarnation));
            }
        }

        Rc::make_mut(&mut self.table)[node.index()] = member;
        if member.state == MemberState::Suspect {
            fx.set_timer(Timer::Suspicion(node), fx.config().probe_us.saturating_mul(SUSPICION_PERIODS));
        } else {
            fx.cancel_timer(Timer::Suspicion(node));
        }

        match (known.state, member.state) {
            (MemberState::Dead, MemberState::Dead) => {}
            (_, MemberState::Dead) => fx.note(Note::Dead(node)),
            (MemberState::Dead, _) => fx.note(Note::Back(node)),
            (_, MemberState::Suspect) => fx.note(Note::Suspects(node)),
            _ => {}
        }
    }

    /// Picks up to `count` random neighbors that satisfy `is_eligible` and are not listed as dead.
    fn pick_peers(&self, count: usize, fx: &mut Fx<'_, Node>, is_eligible: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
        let config = fx.config();
        let me = fx.me();
        let is_candidate = |&peer: &NodeId| {
            config.linked(me, peer) && self.entry(peer).state != MemberState::Dead && is_eligible(peer)
        };
        let mut peers: Vec<NodeId> = fx.peers().filter(is_candidate).collect();

        let count = count.min(peers.len());
        (0..count).map(|_| peers.swap_remove(fx.draw(draw::PROBE, 0, peers.len() as u64 - 1) as usize)).collect()
    }

    /// Suspects the previous period's target if it never acknowledged, and probes a new one.
    pub fn start_protocol_period(&mut self, fx: &mut Fx<'_, Node>) {
        if let Some(target) = self.probe_target.take() {
            let report = if bug!(fx, no_suspicion) {
                // No incarnation is higher, so the member can never refute this report.
                Member { incarnation: u32::MAX, state: MemberState::Dead }
            } else {
                Member { state: MemberState::Suspect, ..self.entry(target) }
            };
            self.update(target, report, fx);
        }

        let period_us = fx.config().probe_us;
        self.probe_target = self.pick_peers(1, fx, |_| true).pop();
        if let Some(target) = self.probe_target {
            fx.send(target, Msg::Probe { prober: fx.me(), members: self.table() });
            fx.set_timer(Timer::IndirectProbe, period_us / 3);
        }
        fx.set_timer(Timer::Probe, period_us.max(1));
    }

    /// Asks other members to probe the target, if it has not acknowledged yet.
    pub fn probe_indirectly(&self, fx: &mut Fx<'_, Node>) {
        let Some(target) = self.probe_target else { return };
        let config = fx.config();
        for helper in self.pick_peers(INDIRECT_PROBERS, fx, |peer| config.linked(peer, target)) {
            fx.send(helper, Msg::ProbeRequest(target));
        }
    }

    /// Declares a member dead if it is still suspected.
    pub fn on_suspicion_timeout(&mut self, node: NodeId, fx: &mut Fx<'_, Node>) {
        let member = self.entry(node);
        if member.state == MemberState::Suspect {
            self.update(node, Member { state: MemberState::Dead, ..member }, fx);
        }
    }

    /// Answers or relays a probe or an ack.
    pub fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Probe { prober, members } => {
                self.merge(&members, fx);
                fx.send(from, Msg::Ack { prober, node: fx.me(), members: self.table() });
            }
            Msg::ProbeRequest(node) => fx.send(node, Msg::Probe { prober: from, members: self.table() }),
            Msg::Ack { prober, node, members } => {
                self.merge(&members, fx);
                if prober != fx.me() {
                    fx.send(prober, Msg::Ack { prober, node, members: self.table() });
                } else if self.probe_target == Some(node) {
                    self.probe_target = None;
                }
            }
            _ => {}
        }
    }
}
