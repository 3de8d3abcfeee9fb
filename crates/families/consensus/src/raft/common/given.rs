//! Given logs and terms, with which a run can start, and the logs that an exercise asks for.

use lab::prelude::*;

use super::RaftLab;
use super::log_source::LogSource;
use crate::raft::{Config, StartingState};

/// The given state of both Raft labs.
pub const GIVEN: GivenInfo = GivenInfo {
    fields: &[LOG, TERM],
    settings: &[("skip-vote-guard", "on")],
    is_for: |run, node| node.0 < run.count(&param(Config::NODES)),
    check: check_rules,
};

const TERM_MAX: u64 = 999;

const LOG: GivenField = GivenField {
    key: "log",
    title: "Starting log",
    expected: "the terms of up to 12 entries, each from 1 to 999",
    example: "1 1 2",
    count: (0, Shelf::CELLS_MAX),
    bounds: &[(1, TERM_MAX)],
    value_at: None,
};

const TERM: GivenField = GivenField {
    key: "term",
    title: "Starting term",
    expected: "one term from 0 to 999",
    example: "3",
    count: (0, 1),
    bounds: &[(0, TERM_MAX)],
    value_at: None,
};

/// Returns each server's state, or nothing if none is given. A server without a term has the highest one of any log.
pub(super) fn starting_states(run: RunConfig<'_>) -> Vec<StartingState> {
    let given = run.given();
    if given.is_empty() {
        return Vec::new();
    }

    let servers = || (0..run.count(&param(Config::NODES))).map(NodeId);
    let highest = servers().flat_map(|node| given.get(node, &LOG)).copied().max().unwrap_or(0);
    let state = |node| StartingState {
        term: given.get(node, &TERM).first().copied().unwrap_or(highest),
        log_terms: given.get(node, &LOG).to_vec(),
    };
    servers().map(state).collect()
}

fn check_rules(run: RunConfig<'_>, names: &Names) -> Result<(), String> {
    let states = starting_states(run);
    let name = |index: usize| names.of(NodeId(index as u32));

    for (index, StartingState { term, log_terms }) in states.iter().enumerate() {
        let server = name(index);
        if let Some(pair) = log_terms.windows(2).find(|pair| pair[0] > pair[1]) {
            return Err(format!("the terms in a log never decrease, but {server} has {} after {}", pair[1], pair[0]));
        }
        if let Some(last) = log_terms.last().filter(|last| *last > term) {
            return Err(format!("no entry is newer than its server's term, but {server} has {last} in term {term}"));
        }

        for (other_index, other) in states[..index].iter().enumerate() {
            let pairs = || (1..).zip(log_terms.iter().zip(&other.log_terms));
            let Some((differing, _)) = pairs().find(|(_, (own, theirs))| own != theirs) else { continue };
            if let Some((shared, (term, _))) = pairs().skip(differing).find(|(_, (own, theirs))| own == theirs) {
                return Err(format!(
                    "logs that share an entry agree before it (Log Matching), but {} and {server} share entry {shared} of term {term} and differ at entry {differing}",
                    name(other_index)
                ));
            }
        }
    }
    Ok(())
}

/// A log that a snapshot has shortened has no answer.
pub(super) fn numbers(question: NumbersOf, context: LabContext<'_, RaftLab>) -> Option<Vec<u64>> {
    match question {
        NumbersOf::Log(node) if !context.world.config().is_client(node) => {
            let log = LogSource::of(context.world, node);
            (1..=log.last_index()).map(|index| Some(log.entry(index)?.term)).collect()
        }
        NumbersOf::Committed => Some(vec![context.oracle.entries_committed()]),
        _ => None,
    }
}
