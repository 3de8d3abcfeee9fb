//! `cargo xtask test ci`: runs the parts for the code that has changed since a base commit, and others while time remains.
//!
//! It always runs `lints`, `published` and `sizes`, and the lab and the two features with the most changed lines. These follow
//! if there is time:
//!
//! 1. `catalog`.
//! 2. One lab and one feature from a rotation that advances with each commit.
//! 3. `plain`.
//!
//! A file belongs to its lab, or else to its whole family, and to the features that list the longest prefix of its
//! path.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use super::plan::Plan;
use super::report::Report;
use super::selection;
use crate::{files, git, paths, systems};

/// The parts that run for every commit.
const FIXED: [&str; 3] = ["lints", "published", "sizes"];

/// The parts that CI adds to the fixed ones.
pub struct SelectedParts {
    /// The parts whose code has changed most. They run however long they take.
    changed: Vec<String>,
    /// The parts that run while there is time, the most important first.
    optional: Vec<String>,
    /// The other parts whose code has changed.
    over_cap: Vec<String>,
}

/// No optional part starts after `limit`.
pub fn run(report: &mut Report, limit: Duration) -> Result<(), String> {
    let started = Instant::now();
    let selected = select()?;
    let (head, is_committed) = (git::merge_base("HEAD")?, git::changes_since("HEAD")?.is_empty());
    Plan::of_parts(&FIXED)?.run(report)?;
    if !selected.changed.is_empty() {
        println!("\n==== {}", selected.changed.join(" "));
        Plan::of_parts(&selected.changed)?.run(report)?;
    }
    let late =
        run_within(&selected.optional, limit, || started.elapsed(), |part| Plan::of_parts(&[part])?.run(report))?;

    // The report is the end of the log, which is often all that CI keeps.
    for (name, reason, parts) in
        [("changed code", "over the cap", &selected.over_cap[..]), ("selection", "out of time", late)]
    {
        if !parts.is_empty() {
            report.not_run(name, &format!("{reason}, so run: cargo xtask test full {}", parts.join(" ")));
        }
    }
    if report.failed() == 0 && is_committed {
        files::write(&passed_commits()?.join(head), b"")?;
    }
    print_repeat_command(&selected);
    Ok(())
}

/// Runs parts in order until the limit has passed, and returns the rest.
fn run_within(
    parts: &[String],
    limit: Duration,
    elapsed: impl Fn() -> Duration,
    mut run: impl FnMut(&str) -> Result<(), String>,
) -> Result<&[String], String> {
    for (index, part) in parts.iter().enumerate() {
        if elapsed() >= limit {
            return Ok(&parts[index..]);
        }
        println!("\n==== {part}");
        run(part)?;
    }
    Ok(&[])
}

/// Parses the value of `--minutes`.
pub fn limit(minutes: &str) -> Result<Duration, String> {
    let whole: u32 = minutes.parse().map_err(|_| format!("--minutes takes a whole number, not `{minutes}`"))?;
    Ok(Duration::from_mins(whole.into()))
}

/// Prints the selection, and returns it.
pub fn select() -> Result<SelectedParts, String> {
    let history = git::history()?;
    let (base, reason) = base_commit(&history)?;
    let mut changes = git::changes_since(&base)?;
    changes.retain(|change| !change.path.ends_with("README.md"));
    println!("changed files since {base:.8} ({reason}): {}", changes.len());
    let labs = selection::labs(&systems::all()?, &changes, history.len());
    let features = selection::features(&changes, history.len());
    println!("labs\n{labs}\nfeatures\n{features}");
    let [catalog, plain] = ["catalog", "plain"].map(|part| vec![part.to_owned()]);
    let parts = SelectedParts {
        changed: [labs.changed, features.changed].concat(),
        optional: [catalog, labs.rotation, features.rotation, plain].concat(),
        over_cap: [labs.over_cap, features.over_cap].concat(),
    };
    print_repeat_command(&parts);
    Ok(parts)
}

fn print_repeat_command(selected: &SelectedParts) {
    let parts = [&FIXED.map(String::from)[..], &selected.changed, &selected.optional].concat();
    println!("repeat this selection with: cargo xtask test full {}", parts.join(" "));
}

/// The folder with an empty file for each commit that has passed on this machine.
fn passed_commits() -> Result<PathBuf, String> {
    Ok(paths::cache()?.join("ci/passed"))
}

/// Returns the commit to compare with, and the reason for choosing it.
fn base_commit(history: &[String]) -> Result<(String, &'static str), String> {
    if let Some(revision) = std::env::var("NETSPLIT_BASE").ok().filter(|revision| !revision.is_empty()) {
        return Ok((git::merge_base(&revision).map_err(|error| format!("NETSPLIT_BASE: {error}"))?, "NETSPLIT_BASE"));
    }
    let passed = passed_commits()?;
    if let Some(commit) = history.iter().find(|commit| passed.join(commit).is_file()) {
        return Ok((commit.clone(), "the last commit that passed on this machine"));
    }
    match git::a_day_before_head() {
        Some(commit) => Ok((commit, "a day before HEAD")),
        None => Ok((history.last().ok_or("the repository has no commit")?.clone(), "the oldest commit in this clone")),
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// The parts left out when each of three takes four minutes.
    fn left_out(minutes: &str) -> String {
        let parts = ["a", "b", "c"].map(String::from);
        let clock = Cell::new(Duration::ZERO);
        let take_four_minutes = |_: &str| {
            clock.set(clock.get() + Duration::from_mins(4));
            Ok(())
        };
        run_within(&parts, limit(minutes).unwrap(), || clock.get(), take_four_minutes).unwrap().concat()
    }

    #[test]
    fn no_part_starts_after_the_limit() {
        assert_eq!(["0", "4", "5", "9"].map(left_out), ["abc", "bc", "c", ""]);
    }

    #[test]
    fn a_limit_is_whole_minutes() {
        for text in ["", "-1", "1.5", "5m"] {
            assert_eq!(limit(text), Err(format!("--minutes takes a whole number, not `{text}`")));
        }
    }
}
