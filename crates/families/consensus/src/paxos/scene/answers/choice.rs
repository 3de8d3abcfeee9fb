//! Remembers why the first value won.

use lab::prelude::*;

use crate::paxos::lab::{ProposerState, Step};
use crate::paxos::scene::{Context, reach};
use crate::paxos::{Msg, Node};

/// The ballot that got the first value chosen.
#[derive(Clone, Copy)]
pub(super) struct Choice {
    pub proposer: NodeId,
    pub time_us: u64,
    advantage: Advantage,
}

/// The reason why no rival preempted that ballot. Each names the rival.
#[derive(Clone, Copy)]
enum Advantage {
    /// The value was the rival's own.
    Adopted(NodeId),
    RivalDown(NodeId),
    RivalPaused(NodeId),
    RivalBlocked(NodeId),
    RivalBackingOff(NodeId),
    RivalLossy(NodeId),
    RivalSlower(NodeId),
    Timing(NodeId),
    Unopposed,
}

impl Choice {
    /// Reads the step in which the first value is chosen.
    pub fn of(record: &Record<Node>, LabContext { world, oracle, .. }: Context<'_>) -> Option<Self> {
        let voted_for = record.sent(world).find(|(_, msg)| matches!(msg, Msg::Accepted(_))).map(|(id, _)| id.to);
        let proposer = voted_for.or(record.event.node()).filter(|node| node.0 >= world.config().acceptors)?;
        let decree = oracle.slots.values().next()?.decree;
        let is_adopted = decree.by != proposer && !decree.is_no_op();
        let advantage = if is_adopted { Advantage::Adopted(decree.by) } else { Advantage::of(proposer, world) };
        Some(Self { proposer, time_us: record.time_us, advantage })
    }

    pub fn reason(self, names: &Names) -> String {
        let winner = names.of(self.proposer);
        match self.advantage {
            Advantage::Adopted(rival) => {
                format!("{winner} found {}'s value on an acceptor, and had to propose it.", names.of(rival))
            }
            Advantage::RivalDown(rival) => {
                format!("With {} and its value gone, nobody outbid {winner}.", names.of(rival))
            }
            Advantage::RivalPaused(rival) => format!("With {} paused, nobody outbid {winner}.", names.of(rival)),
            Advantage::RivalBlocked(rival) => {
                format!("{winner} finished both phases while {} was stuck.", names.of(rival))
            }
            Advantage::RivalBackingOff(rival) => {
                format!("{winner} finished both phases while {} was backing off.", names.of(rival))
            }
            Advantage::RivalLossy(rival) => {
                format!("{winner} finished both phases while {} depended on a lossy link.", names.of(rival))
            }
            Advantage::RivalSlower(rival) => {
                format!("{winner} reached a majority faster than {}, and finished first.", names.of(rival))
            }
            Advantage::Timing(rival) => {
                format!("{winner} got a majority to accept it before {} could outbid it.", names.of(rival))
            }
            Advantage::Unopposed => format!("{winner} had no rival, and a majority accepted its ballot."),
        }
    }
}

impl Advantage {
    fn of(winner: NodeId, world: &World<Node>) -> Self {
        let config = world.config();
        let rivals = || (config.acceptors..config.acceptors + config.proposers).map(NodeId).filter(|&it| it != winner);
        let Some(rival) = rivals().find(|&rival| reach::is_trying(world, rival)) else {
            return match rivals().find_map(|rival| stopped(world, rival)) {
                Some(Cause::Paused(rival)) => Self::RivalPaused(rival),
                Some(Cause::Down(rival) | Cause::Removed(rival)) => Self::RivalDown(rival),
                _ => Self::Unopposed,
            };
        };

        let step = world.node(rival).and_then(ProposerState::of).map(|state| state.step);
        if !reach::can_finish(world, rival) {
            Self::RivalBlocked(rival)
        } else if config.backoff && matches!(step, Some(Step::Waiting)) {
            Self::RivalBackingOff(rival)
        } else if reach::needs_lossy_link(world, rival) {
            Self::RivalLossy(rival)
        } else if reach::phase_us(world, winner).is_some_and(|us| Some(us) < reach::phase_us(world, rival)) {
            Self::RivalSlower(rival)
        } else {
            Self::Timing(rival)
        }
    }
}
