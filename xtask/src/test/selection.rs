//! Selects the labs and features whose slow suites CI runs: those that changed most, and others in rotation.

use std::cmp::Reverse;
use std::fmt;

use super::features::{self, FEATURES};
use crate::git::Change;
use crate::systems::System;

/// The caps on a CI run.
const LAB_QUOTA: Quota = Quota { changed_max: 1, rotation: 1 };
const FEATURE_QUOTA: Quota = Quota { changed_max: 2, rotation: 1 };

#[derive(Clone, Copy)]
struct Quota {
    changed_max: usize,
    rotation: usize,
}

struct Candidate<'a> {
    name: &'a str,
    changed_lines: u64,
}

/// Names of labs or of features.
pub struct Selection {
    pub changed: Vec<String>,
    pub rotation: Vec<String>,
    /// Changed, but not selected.
    pub over_cap: Vec<String>,
}

impl fmt::Display for Selection {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let changed = if self.changed.is_empty() { "none".to_owned() } else { self.changed.join(" ") };
        write!(out, "  changed: {changed}\n  rotation: {}", self.rotation.join(" "))?;
        if !self.over_cap.is_empty() {
            write!(out, "\n  changed but over the cap, so run: cargo xtask test full {}", self.over_cap.join(" "))?;
        }
        Ok(())
    }
}

/// Selects labs. `turn` advances the rotation. A change to a family's shared code is divided among its labs.
pub fn labs(all: &[System], changes: &[Change], turn: usize) -> Selection {
    let mut candidates: Vec<_> = all.iter().map(|lab| Candidate { name: &lab.id, changed_lines: 0 }).collect();
    for change in changes {
        let affected = affected_labs(all, &change.path);
        for &index in &affected {
            candidates[index].changed_lines += change.lines.div_ceil(affected.len() as u64);
        }
    }
    select(candidates, LAB_QUOTA, turn)
}

/// The index of the lab that a file belongs to, or those of all labs in the file's family.
fn affected_labs(all: &[System], path: &str) -> Vec<usize> {
    let file = crate::paths::root().join(path);
    match all.iter().position(|lab| file.starts_with(&lab.folder)) {
        Some(index) => vec![index],
        None => (0..all.len()).filter(|&index| file.starts_with(all[index].family())).collect(),
    }
}

/// Selects features. `turn` advances the rotation.
pub fn features(changes: &[Change], turn: usize) -> Selection {
    let candidates = FEATURES.iter().map(|feature| {
        let own = changes.iter().filter(|change| features::covering(&change.path).contains(&feature.name));
        Candidate { name: feature.name, changed_lines: own.map(|change| change.lines).sum() }
    });
    select(candidates.collect(), FEATURE_QUOTA, turn)
}

fn select(mut candidates: Vec<Candidate<'_>>, quota: Quota, turn: usize) -> Selection {
    // Rotating first also makes equally changed candidates take turns.
    let start = turn * quota.rotation % candidates.len();
    candidates.rotate_left(start);
    let mut ranked: Vec<_> = candidates.iter().filter(|candidate| candidate.changed_lines > 0).collect();
    ranked.sort_by_key(|candidate| Reverse(candidate.changed_lines));
    let mut ranked = ranked.into_iter().map(|candidate| candidate.name.to_owned());
    let changed: Vec<_> = ranked.by_ref().take(quota.changed_max).collect();
    let others = candidates.iter().map(|candidate| candidate.name.to_owned()).filter(|name| !changed.contains(name));
    let rotation: Vec<_> = others.take(quota.rotation).collect();
    let over_cap = ranked.filter(|name| !rotation.contains(name)).collect();
    Selection { changed, rotation, over_cap }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::systems;

    fn changed(path: &str) -> [Change; 1] {
        [Change { path: path.to_owned(), lines: 1 }]
    }

    #[test]
    fn a_file_selects_its_lab_or_its_family() {
        let selected = |path| {
            let Selection { changed, over_cap, .. } = labs(&systems::all().unwrap(), &changed(path), 0);
            [changed, over_cap].concat()
        };
        assert_eq!(selected("crates/families/time/src/clocks/mod.rs"), ["clocks"]);
        assert_eq!(selected("crates/families/storage/src/lib.rs"), ["distributed-files", "lsm-tree"]);
        assert!(selected("crates/sim/src/lib.rs").is_empty());
    }

    #[test]
    fn a_file_selects_the_features_with_the_longest_matching_path() {
        let selected = |path| features(&changed(path), 0).changed;
        assert_eq!(selected("src/components/ring/bar.rs"), ["ring"]);
        assert_eq!(selected("src/components/not_listed.rs"), ["shell"]);
        assert_eq!(selected("packages/embed/index.js"), ["embed", "embed-hosts"]);
        assert_eq!(selected("e2e/hands.spec.mjs"), ["stage"]);
        assert!(selected("CHANGELOG.md").is_empty());
    }

    #[test]
    fn the_largest_changes_win_and_the_rest_is_reported() {
        let lines = [("a", 0), ("b", 5), ("c", 9), ("d", 1), ("e", 7)];
        let candidates = lines.map(|(name, changed_lines)| Candidate { name, changed_lines });
        let selected = select(candidates.into(), Quota { changed_max: 2, rotation: 2 }, 0);
        assert_eq!(
            [selected.changed, selected.rotation, selected.over_cap].map(|names| names.concat()),
            ["ce", "ab", "d"]
        );
    }

    #[test]
    fn the_rotation_reaches_every_lab_and_feature() {
        let all = systems::all().unwrap();
        let turns = 0..all.len().div_ceil(LAB_QUOTA.rotation);
        assert_eq!(turns.flat_map(|turn| labs(&all, &[], turn).rotation).collect::<BTreeSet<_>>().len(), all.len());
        let seen: BTreeSet<_> = (0..FEATURES.len()).flat_map(|turn| features(&[], turn).rotation).collect();
        assert_eq!(seen.len(), FEATURES.len());
    }
}
