//! `cargo xtask test ci`: finds the changes since a base commit, and runs the fixed parts and the selected ones.

use std::path::PathBuf;

use super::plan::{FIXED_PARTS, Plan};
use super::report::Report;
use super::selection;
use crate::{files, git, paths, systems};

pub fn run(report: &mut Report) -> Result<(), String> {
    let parts = select()?;
    let (head, is_committed) = (git::merge_base("HEAD")?, git::changes_since("HEAD")?.is_empty());
    Plan::of_parts(&parts)?.run(report)?;
    if report.failed() == 0 && is_committed {
        files::write(&passed_commits()?.join(head), b"")?;
    }
    // CI often keeps only the end of a log.
    print_repeat_command(&parts);
    Ok(())
}

/// Prints the selection, and returns its parts.
pub fn select() -> Result<Vec<String>, String> {
    let history = git::history()?;
    let (base, reason) = base_commit(&history)?;
    let mut changes = git::changes_since(&base)?;
    changes.retain(|change| !change.path.ends_with("README.md"));
    println!("changed files since {base:.8} ({reason}): {}", changes.len());
    let labs = selection::labs(&systems::all()?, &changes, history.len());
    let features = selection::features(&changes, history.len());
    let mut parts = FIXED_PARTS.map(str::to_owned).to_vec();
    for (kind, selected) in [("labs", labs), ("features", features)] {
        println!("{kind}\n{selected}");
        parts.extend(selected.changed.into_iter().chain(selected.rotation));
    }
    print_repeat_command(&parts);
    Ok(parts)
}

fn print_repeat_command(parts: &[String]) {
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
