//! `cargo xtask test full`: runs all parts in turn, and resumes after those that passed on the same sources.

use std::fs;
use std::path::{Path, PathBuf};

use super::plan::{Plan, all_parts};
use super::report::Report;
use crate::{files, git, paths};

pub fn run(report: &mut Report) -> Result<(), String> {
    let progress = Progress::current()?;
    let parts = all_parts()?;
    let failed = progress.run_remaining(&parts, |part| {
        let failed_before = report.failed();
        Plan::of_parts(&[part])?.run(report)?;
        Ok(report.failed() == failed_before)
    })?;
    if !failed.is_empty() {
        println!("\nrepeat the failed parts with: cargo xtask test full {}", failed.join(" "));
    }
    Ok(())
}

pub fn list() -> Result<(), String> {
    let progress = Progress::current()?;
    for part in all_parts()? {
        println!("{part}{}", if progress.has_passed(&part) { " (passed)" } else { "" });
    }
    Ok(())
}

/// The parts that have passed in an unfinished run. Each has a file with the hash of the sources that it passed on.
struct Progress {
    folder: PathBuf,
    sources: String,
}

impl Progress {
    fn current() -> Result<Self, String> {
        Ok(Self::new(&paths::target().join("test-full"), &git::working_tree_hash()?))
    }

    fn new(folder: &Path, sources: &str) -> Self {
        Self { folder: folder.to_owned(), sources: sources.to_owned() }
    }

    fn has_passed(&self, part: &str) -> bool {
        fs::read_to_string(self.folder.join(part)).is_ok_and(|sources| sources == self.sources)
    }

    /// Returns the parts that failed. If there are none, the next run starts over.
    fn run_remaining(
        &self,
        parts: &[String],
        mut passes: impl FnMut(&str) -> Result<bool, String>,
    ) -> Result<Vec<String>, String> {
        let mut failed = Vec::new();
        for (number, part) in (1..).zip(parts) {
            println!("\n==== part {number} of {}: {part}", parts.len());
            if self.has_passed(part) {
                println!("already passed on these sources");
            } else if passes(part)? {
                files::write(&self.folder.join(part), self.sources.as_bytes())?;
            } else {
                failed.push(part.clone());
            }
        }
        if failed.is_empty() {
            files::remove_dir(&self.folder)?;
        }
        Ok(failed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_resumes_until_the_sources_change_or_all_parts_pass() {
        let folder = paths::target().join("tmp/progress");
        files::remove_dir(&folder).unwrap();
        let parts_run = |sources: &str, failing: &str| {
            let mut ran = String::new();
            let failed = Progress::new(&folder, sources).run_remaining(&["a", "b", "c"].map(String::from), |part| {
                ran.push_str(part);
                Ok(!failing.contains(part))
            });
            assert_eq!(failed.unwrap().concat(), failing);
            ran
        };
        assert_eq!(parts_run("one", "b"), "abc");
        assert_eq!(parts_run("one", "b"), "b");
        assert_eq!(parts_run("two", "c"), "abc");
        assert_eq!(parts_run("two", ""), "c");
        assert_eq!(parts_run("two", ""), "abc");
    }
}
