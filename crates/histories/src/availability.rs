//! The share of operations that succeed, in any workload.

use crate::{Analysis, Op, Outcome};

/// Checks that at least `required_ppm` of a million operations succeed.
pub fn check(history: &[Op], required_ppm: u32, analysis: &mut Analysis) {
    let Some(first) = history.iter().find(|op| op.outcome != Outcome::Ok) else { return };
    let (succeeded, all) = (history.iter().filter(|op| op.outcome == Outcome::Ok).count() as u64, history.len() as u64);
    if succeeded * 1_000_000 < u64::from(required_ppm) * all {
        let needed = (u64::from(required_ppm) * all).div_ceil(1_000_000);
        analysis.report("unavailable", first.line(), || {
            format!(
                "{succeeded} of {all} operations succeeded, but {needed} had to; the first miss is {}",
                first.name()
            )
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn availability_is_a_share_of_all_operations() {
        let half = history("0 done echo; 0 invoke echo; 0 info echo");
        for (required_ppm, kinds) in [(500_000, ""), (500_001, "unavailable")] {
            let mut analysis = Analysis::default();
            check(&half, required_ppm, &mut analysis);
            assert_eq!(analysis.kinds().join(" "), kinds);
        }
    }
}
