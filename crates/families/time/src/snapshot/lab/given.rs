//! Given balances and channels, with which a run can start, and the recorded state that an exercise asks for.

use lab::prelude::*;

use super::super::{Config, OPENING_BALANCE};
use super::SnapshotLab;

pub(super) const GIVEN: GivenInfo = GivenInfo {
    fields: &[BALANCE, CHANNELS],
    settings: &[("example", "off")],
    is_for: |run, node| node.0 < run.count(&param(Config::NODES)),
    check: check_rules,
};

const BALANCE: GivenField = GivenField {
    key: "balance",
    title: "Starting balance",
    expected: "one amount from 0 to 9999",
    example: "10",
    count: (1, 1),
    bounds: &[(0, 9_999)],
    value_at: None,
};

const CHANNELS: GivenField = GivenField {
    key: "channels",
    title: "Channels to banks",
    expected: "the positions of other banks, counted from 1",
    example: "2 3",
    count: (1, 7),
    bounds: &[(1, 8)],
    value_at: None,
};

/// Adds a run's given state to the configuration.
pub(super) fn apply(run: RunConfig<'_>, config: Config) -> Config {
    let given = run.given();
    let banks = || (0..config.nodes).map(NodeId);
    let balance = |bank| given.get(bank, &BALANCE).first().copied().unwrap_or(OPENING_BALANCE);
    let channels = |from| given.get(from, &CHANNELS).iter().map(move |&to| (from, NodeId(to as u32 - 1)));
    Config { balances: banks().map(balance).collect(), channels: banks().flat_map(channels).collect(), ..config }
}

fn check_rules(run: RunConfig<'_>, names: &Names) -> Result<(), String> {
    let config = apply(run, run.config());
    if let Some((from, to)) = config.channels.iter().find(|(from, to)| from == to || to.0 >= config.nodes) {
        return Err(format!("a channel joins two banks, but {} has one to position {}", names.of(*from), to.0 + 1));
    }

    let banks = || (0..config.nodes).map(NodeId);
    for start in banks() {
        let mut reached = vec![start];
        while let Some(next) =
            banks().find(|to| !reached.contains(to) && reached.iter().any(|&from| config.has_channel(from, *to)))
        {
            reached.push(next);
        }
        if let Some(missed) = banks().find(|bank| !reached.contains(bank)) {
            let [start, missed] = [start, missed].map(|bank| names.of(bank));
            return Err(format!("markers must reach every bank, but no channels lead from {start} to {missed}"));
        }
    }
    Ok(())
}

/// Answers from the latest snapshot, once the bank has finished its part.
pub(super) fn numbers(question: NumbersOf, context: LabContext<'_, SnapshotLab>) -> Option<Vec<u64>> {
    let part = |bank| context.oracle.latest()?.parts.get(&bank);
    match question {
        NumbersOf::Recorded(bank) => Some(vec![context.oracle.latest()?.cut.get(&bank)?.1]),
        NumbersOf::Channel { from, to } if context.world.config().has_channel(from, to) => {
            Some(part(to)?.channels.get(&from).cloned().unwrap_or_default())
        }
        _ => None,
    }
}
