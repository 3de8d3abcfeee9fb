//! Queries to git about the repository.

use crate::hash::Fnv;
use crate::{paths, proc};

/// A file that differs from some commit.
pub struct Change {
    pub path: String,
    /// Lines added and removed, and at least 1.
    pub lines: u64,
}

fn output(args: &[&str]) -> Result<String, String> {
    let mut git = proc::command("git");
    git.args(args);
    proc::quiet(git).ok_or_else(|| format!("`git {}` failed in {}", args.join(" "), paths::root().display()))
}

/// The hashes of HEAD and its ancestors, newest first.
pub fn history() -> Result<Vec<String>, String> {
    Ok(output(&["rev-list", "HEAD"])?.lines().map(str::to_owned).collect())
}

/// The newest common ancestor of HEAD and a revision.
pub fn merge_base(revision: &str) -> Result<String, String> {
    output(&["merge-base", "HEAD", revision])
}

/// The newest ancestor that is a day older than HEAD, if there is one.
pub fn a_day_before_head() -> Option<String> {
    let committed_s: u64 = output(&["log", "-1", "--format=%ct"]).ok()?.parse().ok()?;
    let before = format!("--min-age={}", committed_s.saturating_sub(24 * 60 * 60));
    output(&["rev-list", "-1", &before, "HEAD"]).ok().filter(|hash| !hash.is_empty())
}

/// The tracked files in which the working tree differs from a commit.
pub fn changes_since(commit: &str) -> Result<Vec<Change>, String> {
    Ok(output(&["diff", "--numstat", "--no-renames", "-z", commit, "--"])?
        .split('\0')
        .filter_map(parse_change)
        .collect())
}

/// Parses `ADDED\tREMOVED\tPATH`. A binary file has `-` for both numbers.
fn parse_change(record: &str) -> Option<Change> {
    let mut fields = record.splitn(3, '\t');
    let lines: u64 = fields.by_ref().take(2).map(|count| count.parse().unwrap_or(0)).sum();
    Some(Change { path: fields.next()?.to_owned(), lines: lines.max(1) })
}

/// A hash of all files that git does not ignore, committed or not.
pub fn working_tree_hash() -> Result<String, String> {
    let listing = output(&["ls-files", "-z", "--cached", "--others", "--exclude-standard"])?;
    let mut files: Vec<&str> = listing.split_terminator('\0').collect();
    files.sort_unstable();
    let mut hash = Fnv::new();
    for file in files {
        hash = hash.field(file.as_bytes()).tree(&paths::root().join(file))?;
    }
    Ok(hash.hex())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_and_binary_changes_are_parsed() {
        let parsed = |record| parse_change(record).map(|change| (change.path, change.lines));
        assert_eq!(parsed("3\t4\tsrc/a b.rs"), Some(("src/a b.rs".into(), 7)));
        assert_eq!(parsed("-\t-\ta.png"), Some(("a.png".into(), 1)));
        assert_eq!(parsed(""), None);
    }
}
