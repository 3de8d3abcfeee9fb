//! Jepsen's bank workload: transfers move money between accounts, and each `read` returns all balances.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::op::{integer, successful};
use crate::{Analysis, Event, Malformed, Op};

/// The invariants of a bank.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Rules {
    /// The sum of all balances. By default it is the sum that most reads return.
    pub total: Option<i64>,
    /// Whether an account may be overdrawn.
    pub negative_balances: bool,
}

/// An account's name and balance.
type Balance = (String, Option<i128>);

/// Reads a map from accounts to balances, or a list of balances.
fn balances(result: &Event) -> Result<Vec<Balance>, Malformed> {
    let malformed = || result.malformed("a map from accounts to integer balances");
    let balance = |account: String, value: &Value| match integer(value) {
        None if !value.is_null() => Err(malformed()),
        amount => Ok((account, amount)),
    };
    match &result.value {
        Value::Object(map) => map.iter().map(|(account, value)| balance(account.clone(), value)).collect(),
        Value::Array(list) => list.iter().enumerate().map(|(index, value)| balance(index.to_string(), value)).collect(),
        _ => Err(malformed()),
    }
}

/// Returns the most frequent sum, preferring the earliest.
fn usual_total(sums: &[(&Op, i128)]) -> Option<i128> {
    let mut frequency: BTreeMap<i128, usize> = BTreeMap::new();
    for (_, sum) in sums {
        *frequency.entry(*sum).or_default() += 1;
    }
    sums.iter().rev().map(|&(_, sum)| sum).max_by_key(|sum| frequency[sum])
}

/// Checks that every read has a balance for each of its accounts, that none is negative, and that they add up to the total.
pub(super) fn check(history: &[Op], rules: Rules, analysis: &mut Analysis) -> Result<(), Malformed> {
    let (mut reads, mut sums) = (0, Vec::new());
    for (read, result) in successful(history, "read") {
        reads += 1;
        let balances = balances(result)?;
        if let Some((account, _)) = balances.iter().find(|(_, amount)| amount.is_none()) {
            let sentence = || format!("{} has no balance for account {account}", read.name());
            analysis.report("nil-balance", result.line, sentence);
            continue;
        }
        if !rules.negative_balances
            && let Some((account, Some(amount))) = balances.iter().find(|(_, amount)| *amount < Some(0))
        {
            let sentence = || format!("{} shows account {account} overdrawn, at {amount}", read.name());
            analysis.report("negative-value", result.line, sentence);
        }
        sums.push((read, balances.iter().filter_map(|(_, amount)| *amount).sum()));
    }
    analysis.count("reads", reads);
    if reads == 0 {
        analysis.inconclusive = Some("no read succeeded".into());
    }
    let Some(total) = rules.total.map(i128::from).or_else(|| usual_total(&sums)) else { return Ok(()) };
    if rules.total.is_none() {
        analysis.warnings.push(format!("no total is given, so it is taken to be {total}, the most frequent one"));
    }
    for (read, sum) in sums.into_iter().filter(|&(_, sum)| sum != total) {
        let sentence = || format!("the balances in {} add up to {sum}, not {total}", read.name());
        analysis.report("wrong-total", read.line(), sentence);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::analyze;

    fn judge(text: &'static str, rules: Rules) -> Analysis {
        analyze(text, |history, analysis| check(history, rules, analysis))
    }

    #[test]
    fn blames_the_read_that_disagrees_with_most_others_even_if_it_is_first() {
        let analysis = judge("0 done read [9,0]; 0 done read [5,5]; 0 done read [2,8]", Rules::default());
        assert_eq!(
            analysis.anomalies[0].witness,
            ["the balances in the read on line 1 (process 0) add up to 9, not 10"]
        );
        assert_eq!(analysis.anomalies[0].count, 1);
    }

    #[test]
    fn a_given_total_catches_reads_that_agree_on_a_wrong_one() {
        let rules = Rules { total: Some(100), ..Rules::default() };
        assert_eq!(judge(r#"0 done read {"a":50,"b":49}"#, rules).kinds(), ["wrong-total"]);
    }

    #[test]
    fn balances_are_present_and_not_negative() {
        assert_eq!(
            judge("0 done read [11,-1]; 0 done read [10,null]", Rules::default()).kinds(),
            ["negative-value", "nil-balance"]
        );
        let rules = Rules { negative_balances: true, ..Rules::default() };
        assert_eq!(judge("0 done read [11,-1]", rules).valid(), Some(true));
    }
}
