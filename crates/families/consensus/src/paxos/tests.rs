//! The rules of "Paxos Made Simple", one node at a time. `lab/tests.rs` has whole clusters.

use sim::testing::{Bench, Sent, Unsynced};

use super::*;

pub(super) const N1: NodeId = NodeId(0);
pub(super) const N2: NodeId = NodeId(1);
pub(super) const N3: NodeId = NodeId(2);
pub(super) const P1: NodeId = NodeId(3);

pub(super) fn config() -> Config {
    Config { acceptors: 3, proposers: 1, timeout_us: 200_000, ..Config::default() }
}

const fn ballot(round: u64) -> Ballot {
    Ballot { round, proposer: 1 }
}

pub(super) fn proposal(round: u64, value: i64) -> Proposal {
    Proposal { ballot: ballot(round), before: Log::default(), decree: Decree { by: P1, serial: (0, 0), value } }
}

fn boot(me: NodeId) -> Bench<Node> {
    Bench::boot(me, 4, config()).0
}

#[test]
fn a_promise_reports_what_was_accepted_and_survives_a_crash() {
    let mut acceptor = boot(N1);
    acceptor.message(P1, Msg::Accept(proposal(1, 10)));
    let promise = Msg::Promise { ballot: ballot(3), accepted: Some(proposal(1, 10)) };
    assert_eq!(acceptor.message(P1, Msg::Prepare(ballot(3))).sent(), [Sent::durable(P1, promise)]);
    acceptor.sync();
    acceptor.reboot(Unsynced::Lost);
    let rejected = Note::Rejected { ballot: ballot(2), promised: ballot(3) };
    assert_eq!(acceptor.message(P1, Msg::Accept(proposal(2, 20))).notes(), [&rejected]);
}

#[test]
fn a_restarted_proposer_uses_a_new_ballot_and_adopts_the_highest_proposal() {
    for [first, second] in [[proposal(1, 20), proposal(2, 10)], [proposal(2, 10), proposal(1, 20)]] {
        let mut proposer = boot(P1);
        proposer.request(Op::Propose(7));
        proposer.sync();
        proposer.reboot(Unsynced::Lost);
        assert_eq!(proposer.request(Op::Propose(8)).1.sent()[0], Sent::durable(N1, Msg::Prepare(ballot(4))));
        // Neither a duplicate nor a promise for the old ballot counts.
        for (from, round) in [(N1, 4), (N1, 4), (N3, 1)] {
            let promise = Msg::Promise { ballot: ballot(round), accepted: Some(first.clone()) };
            assert!(proposer.message(from, promise).sent().is_empty());
        }
        let effects = proposer.message(N2, Msg::Promise { ballot: ballot(4), accepted: Some(second) });
        assert_eq!(effects.notes(), [&Note::Adopted(proposal(4, 10).vote())]);
    }
}
