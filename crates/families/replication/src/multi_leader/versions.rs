//! Versions of the title, and what becomes of those that meet.

use algorithms::clocks::{Dotted, Order, sync};
use algorithms::crdt::Stamp;
use sim::bug;

use super::{Config, Conflicts};

/// A change of the title.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Version {
    /// Which change it is, and which ones whoever made it had seen. Oracles go by it even where servers do not.
    pub clock: Dotted,
    /// When it was made, and where. Where a mistake counts changes instead, that count.
    pub stamp: Stamp,
    pub text: String,
}

impl Version {
    /// Whether whoever made this change had seen the other one.
    pub fn has_seen(&self, other: &Self) -> bool {
        self.clock.compare(&other.clock) == Order::After
    }
}

/// What two servers have together.
pub(super) fn merge(mine: &[Version], theirs: &[Version], config: &Config) -> Vec<Version> {
    if bug!(config, counter_called_vector_clock) {
        // Equal counts look like the same version, so a conflict goes unnoticed.
        let count = |versions: &[Version]| versions.first().map(|version| version.stamp.time_us);
        return if count(theirs) > count(mine) { theirs.to_vec() } else { mine.to_vec() };
    }
    let all = || mine.iter().chain(theirs);
    if config.conflicts == Conflicts::LastWriteWins || bug!(config, lww_with_skew) {
        return all().max_by_key(|version| version.stamp).cloned().into_iter().collect();
    }
    let clocks = |versions: &[Version]| versions.iter().map(|version| version.clock.clone()).collect::<Vec<_>>();
    let stay = sync(&clocks(mine), &clocks(theirs));
    stay.iter().filter_map(|clock| all().find(|version| version.clock.dot == clock.dot).cloned()).collect()
}

/// The versions that are gone, although no version that is left was made by somebody who had seen them; each with one that is
/// left.
pub(super) fn lost(mine: &[Version], theirs: &[Version], merged: &[Version]) -> Vec<(Version, Version)> {
    let is_lost = |version: &&Version| {
        merged.iter().all(|other| other.clock.dot != version.clock.dot && !other.has_seen(version))
    };
    let mut all: Vec<(Version, Version)> = Vec::new();
    for version in mine.iter().chain(theirs).filter(is_lost) {
        // What the others have may be the same change.
        let replaced = mine.iter().chain(theirs).any(|other| other.has_seen(version));
        let known = all.iter().any(|(lost, _)| lost.clock.dot == version.clock.dot);
        if let Some(kept) = merged.first().filter(|_| !replaced && !known) {
            all.push((version.clone(), kept.clone()));
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use algorithms::clocks::{Dot, VectorClock};
    use sim::NodeId;

    use super::super::Bugs;
    use super::*;

    /// The n-th change of a server, made at a time by somebody who had seen these.
    fn version(node: u32, number: u64, time_us: u64, seen: &[(u32, u64)]) -> Version {
        let past = VectorClock::of(seen.iter().map(|&(node, number)| (NodeId(node), number)));
        let (node, text) = (NodeId(node), format!("{node}.{number}"));
        Version { clock: Dotted { dot: Dot { node, number }, past }, stamp: Stamp { time_us, node }, text }
    }

    fn texts(versions: &[Version]) -> Vec<&str> {
        versions.iter().map(|version| version.text.as_str()).collect()
    }

    #[test]
    fn both_stay_until_somebody_who_has_seen_both_writes() {
        let config = Config::default();
        let (one, two) = ([version(0, 1, 10, &[])], [version(1, 1, 20, &[])]);
        let both = merge(&one, &two, &config);
        assert_eq!(texts(&both), ["0.1", "1.1"]);
        assert!(lost(&one, &two, &both).is_empty());
        let decided = [version(2, 1, 5, &[(0, 1), (1, 1)])];
        let after = merge(&both, &decided, &config);
        assert_eq!(texts(&after), ["2.1"]);
        assert!(lost(&both, &decided, &after).is_empty());
    }

    #[test]
    fn the_later_one_wins_and_the_other_is_lost() {
        let config = Config { conflicts: Conflicts::LastWriteWins, ..Config::default() };
        let (one, two) = ([version(0, 1, 10, &[])], [version(1, 1, 20, &[])]);
        for (mine, theirs) in [(&one, &two), (&two, &one)] {
            let merged = merge(mine, theirs, &config);
            assert_eq!(texts(&merged), ["1.1"]);
            assert_eq!(lost(mine, theirs, &merged), [(one[0].clone(), two[0].clone())]);
        }
        // A later change by somebody who has seen the other one is no loss.
        let next = [version(0, 2, 30, &[(0, 1), (1, 1)])];
        assert!(lost(&two, &next, &merge(&two, &next, &config)).is_empty());
    }

    #[test]
    fn equal_counts_hide_a_conflict() {
        let bugs = Bugs { counter_called_vector_clock: true, ..Bugs::default() };
        let config = Config { bugs, ..Config::default() };
        let (one, two) = ([version(0, 1, 1, &[])], [version(1, 1, 1, &[])]);
        assert_eq!(
            (texts(&merge(&one, &two, &config)), texts(&merge(&two, &one, &config))),
            (vec!["0.1"], vec!["1.1"])
        );
        assert_eq!(lost(&one, &two, &one).len(), 1);
    }
}
