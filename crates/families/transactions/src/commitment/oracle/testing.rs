//! Hand-built steps for testing the oracles of both protocols.

use sim::{Event, MessageId, NodeId, Outcome, Write};
use testkit::{Scenario, Trace};

use crate::commitment::lab::{CommitLab, LabProtocol};
use crate::commitment::{Account, Cell, Msg, Parts, Timer, Tx};

pub(crate) const N1: NodeId = NodeId(0);
pub(crate) const N2: NodeId = NodeId(1);
pub(crate) const N3: NodeId = NodeId(2);

pub(crate) type CommitTrace<P> = Trace<CommitLab<P>>;

/// Starts a trace in which n1 has asked n2 and n3 to prepare T1, and these votes have been sent.
pub(crate) fn after_votes<P: LabProtocol>(lab: Scenario<CommitLab<P>>, votes: &[(&str, bool)]) -> CommitTrace<P> {
    let mut trace = lab.set("participants=2 transfer-every-ms=0").trace();
    trace.send("n1", "n2", Msg::Prepare { tx: 1, parts: Parts::from([(N2, -5), (N3, 5)]) });
    for &(node, yes) in votes {
        trace.send(node, "n1", Msg::Vote { tx: 1, yes });
    }
    trace
}

/// Adds a step in which a participant writes its account with locks for these transactions.
pub(crate) fn log_prepared<P: LabProtocol>(trace: &mut CommitTrace<P>, node: NodeId, transactions: &[Tx]) {
    let prepared = transactions.iter().map(|&tx| (tx, Parts::new())).collect();
    write(trace, timeout(node), Account { prepared, ..Account::default() });
}

/// Adds a step in which a participant logs the abort of T1: on a message from `sender`, or else on a timeout.
pub(crate) fn log_abort<P: LabProtocol>(trace: &mut CommitTrace<P>, node: NodeId, sender: Option<NodeId>) {
    let event = match sender {
        Some(from) => Event::Deliver {
            id: MessageId { from, to: node, number: trace.last_step(), copy: 0 },
            msg: Msg::Decision { tx: 1, commit: false },
        },
        None => timeout(node),
    };
    write(trace, event, Account { outcomes: [(1, false)].into(), ..Account::default() });
}

fn timeout<P: LabProtocol>(node: NodeId) -> Event<P> {
    Event::Timer { node, timer: Timer::Timeout(1) }
}

fn write<P: LabProtocol>(trace: &mut CommitTrace<P>, event: Event<P>, account: Account) {
    trace.step(event, vec![Outcome::Wrote { write: Write::Save(Cell::Account(account)), due_us: 0 }]);
}
