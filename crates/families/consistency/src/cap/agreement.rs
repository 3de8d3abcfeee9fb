//! How sites agree on whose a ticket is: Paxos, once for each ticket.

use sim::{Fx, Map, NodeId, Set};

use super::{Cell, Msg, RETRY_US, Site, Timer, draw};

/// Orders what sites ask for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Ballot {
    pub round: u64,
    pub site: u32,
}

/// What a site has promised for a ticket. It has to remember that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Vote {
    /// It takes nothing with a lower ballot any more.
    pub promised: Ballot,
    /// Who was to get the ticket in the highest ballot that it has accepted.
    accepted: Option<(Ballot, NodeId)>,
}

/// A ticket that a site asks for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Deal {
    pub ticket: u64,
    ballot: Ballot,
    /// Who has promised, and what had been accepted there.
    promises: Map<NodeId, Option<(Ballot, NodeId)>>,
    /// Who has to get the ticket, once enough have promised.
    owner: Option<NodeId>,
    accepted: Set<NodeId>,
}

impl Site {
    /// Asks for a ticket that is free as far as is known. Each site begins at another place, so that they seldom want the same.
    pub(super) fn bid(&mut self, fx: &mut Fx<'_, Self>) {
        let (config, me) = (fx.config(), fx.me());
        if self.deal.is_some() {
            return;
        }
        let free: Vec<u64> = (1..=config.stock).filter(|ticket| !self.books.owners.contains_key(ticket)).collect();
        let Some(&ticket) = free.get(free.len() * me.index() / config.nodes as usize) else { return };
        self.round += 1;
        let ballot = Ballot { round: self.round, site: me.0 };
        self.deal = Some(Deal { ticket, ballot, promises: Map::new(), owner: None, accepted: Set::new() });
        self.ask_all(&Msg::Ask { ticket, ballot }, fx);
        let mine = self.promise(ticket, ballot, fx);
        self.on_vote(me, mine, fx);
    }

    fn ask_all(&self, msg: &Msg, fx: &mut Fx<'_, Self>) {
        let me = fx.me();
        for other in fx.config().sites().filter(|&other| other != me) {
            fx.send_durable(other, msg.clone());
        }
        // Where enough answer, that is soon enough.
        let after_us = fx.config().patience_us / 2 + fx.draw(draw::RETRY, 0, RETRY_US);
        fx.set_timer(Timer::Again, after_us);
    }

    /// What it answers to somebody who asks for a ticket.
    pub(super) fn promise(&mut self, ticket: u64, ballot: Ballot, fx: &mut Fx<'_, Self>) -> Msg {
        let vote = self.votes.entry(ticket).or_default();
        if ballot <= vote.promised {
            return Msg::Outbid { ticket, ballot: vote.promised };
        }
        vote.promised = ballot;
        let accepted = vote.accepted;
        self.round = self.round.max(ballot.round);
        fx.save(Cell::Votes(self.votes.clone()));
        Msg::Promise { ticket, ballot, accepted }
    }

    /// What it answers to somebody who says whose a ticket is.
    pub(super) fn accept(&mut self, ticket: u64, ballot: Ballot, owner: NodeId, fx: &mut Fx<'_, Self>) -> Msg {
        let vote = self.votes.entry(ticket).or_default();
        if ballot < vote.promised {
            return Msg::Outbid { ticket, ballot: vote.promised };
        }
        *vote = Vote { promised: ballot, accepted: Some((ballot, owner)) };
        fx.save(Cell::Votes(self.votes.clone()));
        Msg::Accepted { ticket, ballot }
    }

    /// Handles an acceptor's reply to this site's proposal.
    pub(super) fn on_vote(&mut self, from: NodeId, answer: Msg, fx: &mut Fx<'_, Self>) {
        let (quorum, me) = (fx.config().quorum(), fx.me());
        let Some(deal) = &mut self.deal else { return };
        match answer {
            Msg::Promise { ticket, ballot, accepted }
                if (ticket, ballot) == (deal.ticket, deal.ballot) && deal.owner.is_none() =>
            {
                deal.promises.insert(from, accepted);
                if deal.promises.len() >= quorum {
                    // It may be decided already: then it stays so.
                    let decided = deal.promises.values().flatten().max().map(|(_, owner)| *owner);
                    let owner = decided.unwrap_or(me);
                    deal.owner = Some(owner);
                    self.ask_all(&Msg::Accept { ticket, ballot, owner }, fx);
                    let mine = self.accept(ticket, ballot, owner, fx);
                    self.on_vote(me, mine, fx);
                }
            }
            Msg::Accepted { ticket, ballot } if (ticket, ballot) == (deal.ticket, deal.ballot) => {
                deal.accepted.insert(from);
                if let Some(owner) = deal.owner.filter(|_| deal.accepted.len() >= quorum) {
                    self.deal = None;
                    fx.cancel_timer(Timer::Again);
                    self.books.owners.insert(ticket, owner);
                    self.save(fx);
                    self.broadcast_books(fx);
                    self.sell(fx);
                }
            }
            Msg::Outbid { ticket, ballot } if ticket == deal.ticket && ballot > deal.ballot => {
                self.round = self.round.max(ballot.round);
                let after_us = fx.draw(draw::RETRY, 0, RETRY_US);
                fx.set_timer(Timer::Again, after_us);
            }
            _ => {}
        }
    }
}
