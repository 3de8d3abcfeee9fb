//! The acceptor. Whatever it promises or accepts is on disk before it says so (§2.5).

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::{Ballot, Cell, Msg, Node, Note, Op, Proposal, Ret};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Acceptor {
    pub promised: Ballot,
    /// The latest proposal that it accepted, in the highest slot.
    pub accepted: Option<Proposal>,
}

impl Acceptor {
    pub fn on_disk(disk: &Disk<Node>) -> Self {
        cell!(disk, Cell::Acceptor).cloned().unwrap_or_default()
    }

    fn accept(&mut self, from: NodeId, proposal: Proposal, fx: &mut Fx<'_, Node>) {
        let vote = proposal.vote();
        if let Some(later) = self.accepted.as_ref().filter(|accepted| accepted.slot() > vote.slot) {
            fx.send(from, Msg::Learn(later.before.clone()));
            return;
        }
        // Accepting is also a promise: the prepare may never have arrived.
        (self.promised, self.accepted) = (vote.ballot, Some(proposal));
        fx.save(Cell::Acceptor(self.clone()));
        fx.note(Note::Accepted(vote));
        fx.send_durable(from, Msg::Accepted(vote));
    }
}

impl Actor<Node> for Acceptor {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        if bug!(fx, forgets_promise) {
            // It can now accept a ballot that it promised to reject.
            return Self { promised: Ballot::default(), ..Self::on_disk(disk) };
        }
        Self::on_disk(disk)
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let promised = self.promised;
        match msg {
            Msg::Prepare(ballot) | Msg::Accept(Proposal { ballot, .. }) if ballot < promised => {
                fx.note(Note::Rejected { ballot, promised });
                fx.send(from, Msg::Reject { ballot, promised });
            }
            Msg::Prepare(ballot) => {
                self.promised = ballot;
                fx.save(Cell::Acceptor(self.clone()));
                fx.note(Note::Promised(ballot));
                fx.send_durable(from, Msg::Promise { ballot, accepted: self.accepted.clone() });
            }
            Msg::Accept(proposal) => self.accept(from, proposal, fx),
            _ => {}
        }
    }

    fn on_request(&mut self, id: RequestId, Op::Propose(value): Op, fx: &mut Fx<'_, Node>) {
        fx.send(NodeId(fx.config().acceptors), Msg::Forward(value));
        fx.reply(id, Ret::Submitted);
    }
}
