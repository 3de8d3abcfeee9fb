//! Given promises and accepted values, with which a run of single-decree Paxos can start, and the numbers that an exercise asks for.

use lab::prelude::*;

use super::PaxosLab;
use crate::paxos::{Acceptor, Ballot, Config, Decree, Log, Proposal};

pub(super) const GIVEN: GivenInfo = GivenInfo {
    fields: &[ACCEPTED, PROMISED],
    settings: &[],
    is_for: |run, node| node.0 < run.count(&param(Config::NODES)),
    check: check_rules,
};

const ACCEPTED: GivenField = GivenField {
    key: "accepted",
    title: "Accepted at the start",
    expected: "a ballot from 1 to 999 and a value",
    example: "3 7",
    count: (2, 2),
    bounds: &[(1, 999), (0, 999)],
    value_at: Some(1),
};

const PROMISED: GivenField = GivenField {
    key: "promised",
    title: "Promised at the start",
    expected: "one ballot from 1 to 999",
    example: "5",
    count: (1, 1),
    bounds: &[(1, 999)],
    value_at: None,
};

/// Returns each acceptor's state, or nothing if none is given. The given ballots belong to no proposer of the run.
pub(super) fn starting_acceptors(run: RunConfig<'_>) -> Vec<Acceptor> {
    let given = run.given();
    if given.is_empty() {
        return Vec::new();
    }

    let count = run.count(&param(Config::NODES));
    let ballot = |round| Ballot { round, proposer: 0 };
    let acceptor = |node| {
        let accepted = match *given.get(node, &ACCEPTED) {
            [round, value] => {
                // No request has the serial number (0, 0), so no proposer takes the value for one of its own.
                let decree = Decree { by: NodeId(count), serial: (0, 0), value: value as i64 };
                Some(Proposal { ballot: ballot(round), before: Log::default(), decree })
            }
            _ => None,
        };
        let promised = given.get(node, &PROMISED).first().map(|&round| ballot(round));
        Acceptor { promised: promised.or(accepted.as_ref().map(|it| it.ballot)).unwrap_or_default(), accepted }
    };
    (0..count).map(NodeId).map(acceptor).collect()
}

fn check_rules(run: RunConfig<'_>, names: &Names) -> Result<(), String> {
    if run.count(&param(Config::PIPELINE)) > 0 {
        return Err("the pipelined log takes no given state; turn `pipeline` off".to_owned());
    }

    let acceptors = starting_acceptors(run);
    let votes =
        || (0..).map(NodeId).zip(&acceptors).filter_map(|(node, it)| Some((node, it.accepted.as_ref()?.vote())));
    for (node, vote) in votes() {
        let name = names.of(node);
        let ballot = vote.ballot;
        let promised = acceptors[node.index()].promised;
        if promised < ballot {
            return Err(format!(
                "accepting a ballot also promises it, but {name} accepted {ballot} and promised {promised}"
            ));
        }

        let is_chosen = votes().filter(|(_, other)| *other == vote).count() > acceptors.len() / 2;
        for (other_node, other) in votes().filter(|(_, other)| other.decree != vote.decree) {
            let other_name = names.of(other_node);
            if other.ballot == ballot {
                return Err(format!("a ballot has one value, but {name} and {other_name} differ in ballot {ballot}"));
            }
            if is_chosen && other.ballot > ballot {
                return Err(format!(
                    "every ballot after a choice has the chosen value, but ballot {ballot} is chosen and {other_name} accepted another value in ballot {}",
                    other.ballot
                ));
            }
        }
    }
    Ok(())
}

pub(super) fn numbers(question: NumbersOf, context: LabContext<'_, PaxosLab>) -> Option<Vec<u64>> {
    match question {
        NumbersOf::Chosen => {
            let slot = context.oracle.slots.get(&1)?;
            Some([slot.decree].into_iter().chain(slot.conflict).map(|decree| decree.value as u64).collect())
        }
        NumbersOf::Round(node) => Some(vec![context.world.node(node)?.proposer().filter(|it| !it.is_busy())?.round]),
        _ => None,
    }
}
