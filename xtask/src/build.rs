//! Builds the page unless it is up to date, and installs it in dist/. The steps of a build are in `bundle.rs`.
//!
//! Each profile has its own folder, so tests can use a draft while another process builds the published page.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Instant;

use crate::hash::Fnv;
use crate::{bundle, files, paths};

/// The page's sources, apart from Markdown other than the articles and the manual.
const INPUTS: &[&str] = &[
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "README.md",
    "assets",
    "crates",
    "docs",
    "index.html",
    "package-lock.json",
    "packages",
    "rust-toolchain.toml",
    "src",
    "style",
    "tools/split",
    "xtask/browsers.json",
    "xtask/src/addons.mjs",
    "xtask/src/build.rs",
    "xtask/src/bundle.rs",
    "xtask/src/draft-site.mjs",
    "xtask/src/embed.mjs",
    "xtask/src/labs.mjs",
    "xtask/src/notices.mjs",
    "xtask/src/order.mjs",
    "xtask/src/sandbox",
    "xtask/src/shrink.mjs",
    "xtask/src/site",
    "xtask/src/site.mjs",
    "xtask/src/sources",
    "xtask/src/sources.mjs",
    "xtask/src/systems.rs",
    "xtask/src/targets.mjs",
];

/// Variables of the environment that end up in the page.
pub const SETTINGS: [&str; 3] = ["NETSPLIT_SITE_URL", "NETSPLIT_REPOSITORY_URL", "NETSPLIT_ISSUES_URL"];

/// Cargo's variable that overrides the published page's link-time optimization. `.ci/run` turns that off.
const LTO_SETTING: &str = "CARGO_PROFILE_PAGE_LTO";

/// Whether the published page is built as it is released, so that its size limits apply. `e2e/sizes.mjs` has the same rule.
pub fn has_final_sizes() -> bool {
    std::env::var_os(LTO_SETTING).is_none()
}

/// The kind of page to build.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum BuildProfile {
    /// The published page: split into chunks, small and fast.
    Publish,
    /// For development: one file, quick to build, large and slow.
    Draft,
    /// A draft with only the consensus, time and partitioning labs, for a first start.
    Starter,
    /// A draft that is fast enough for all journeys.
    Unsplit,
}

impl BuildProfile {
    pub fn cargo_profile(self) -> &'static str {
        match self {
            Self::Publish => "page",
            Self::Draft | Self::Starter => "draft",
            Self::Unsplit => "unsplit",
        }
    }

    /// The folder for this profile's intermediate files and its output.
    pub fn work(self) -> PathBuf {
        paths::page_work().join(if self == Self::Starter { "starter" } else { self.cargo_profile() })
    }

    fn output(self) -> PathBuf {
        self.work().join("output")
    }

    fn stamp_file(self) -> PathBuf {
        self.work().join("stamp")
    }
}

/// Builds the page unless it is up to date, and installs it in dist/.
pub fn page(profile: BuildProfile) -> Result<(), String> {
    let output = page_in_target(profile)?;
    let _lock = files::lock(&paths::page_work().join("dist.lock"))?;
    if content_hash(&output)? == content_hash(&paths::dist())? {
        eprintln!("build: dist/ is up to date");
        return Ok(());
    }
    let copy = paths::page_work().join("dist");
    files::remove_dir(&copy)?;
    files::copy_tree(&output, &copy)?;
    swap(&copy, &paths::dist())
}

/// Builds the page unless it is up to date, and returns its folder. It leaves dist/ alone.
pub fn page_in_target(profile: BuildProfile) -> Result<PathBuf, String> {
    // Builds with the same cargo profile write the same wasm file.
    let _lock = files::lock(&paths::page_work().join(profile.cargo_profile()).with_extension("lock"))?;
    if !is_current(profile)? {
        let (started, inputs) = (Instant::now(), inputs_hash()?);
        swap(&bundle::make(profile)?, &profile.output())?;
        files::write(&profile.stamp_file(), stamp(profile, &inputs)?.as_bytes())?;
        println!("build: done after {:.1} s", started.elapsed().as_secs_f64());
    }
    Ok(profile.output())
}

/// Whether this profile has been built from the current sources.
pub fn is_current(profile: BuildProfile) -> Result<bool, String> {
    let Ok(recorded) = fs::read_to_string(profile.stamp_file()) else { return Ok(false) };
    Ok(recorded == stamp(profile, &inputs_hash()?)?)
}

/// The published page if it is up to date, a draft if an earlier one makes that quick, and otherwise the starter page.
pub fn quickest_profile() -> Result<BuildProfile, String> {
    if is_current(BuildProfile::Publish)? {
        return Ok(BuildProfile::Publish);
    }
    Ok(if BuildProfile::Draft.stamp_file().is_file() { BuildProfile::Draft } else { BuildProfile::Starter })
}

pub fn inputs_hash() -> Result<String, String> {
    inputs_hash_in(&paths::root())
}

fn inputs_hash_in(root: &Path) -> Result<String, String> {
    let is_markdown = |path: &Path| {
        let is_published = path.parent().is_some_and(|folder| folder.ends_with("articles") || folder.ends_with("docs"));
        path.extension().is_some_and(|extension| extension == "md") && !is_published
    };
    let mut hash = Fnv::new();
    for input in INPUTS {
        hash = hash.field(input.as_bytes()).tree_except(&root.join(input), is_markdown)?;
    }
    for setting in SETTINGS.into_iter().chain(["CARGO_PROFILE_DRAFT_STRIP", LTO_SETTING]) {
        hash = hash.field(std::env::var(setting).unwrap_or_default().as_bytes());
    }
    Ok(hash.hex())
}

fn content_hash(folder: &Path) -> Result<String, String> {
    Ok(Fnv::new().tree(folder)?.hex())
}

/// A stamp covers the output too, so that a damaged one is built again.
fn stamp(profile: BuildProfile, inputs: &str) -> Result<String, String> {
    Ok(format!("{inputs} {}", content_hash(&profile.output())?))
}

/// Replaces a folder by renaming, so that nobody sees it half-written. Across file systems, it copies.
fn swap(fresh: &Path, destination: &Path) -> Result<(), String> {
    let old = fresh.with_extension("old");
    files::remove_dir(&old)?;
    let gone = !destination.exists() || fs::rename(destination, &old).is_ok();
    if gone && fs::rename(fresh, destination).is_ok() {
        return files::remove_dir(&old);
    }
    files::remove_dir(destination)?;
    files::copy_tree(fresh, destination)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_source_is_an_input_and_a_readme_is_not() {
        let root = paths::target().join("tmp/inputs");
        files::remove_dir(&root).unwrap();
        let hash_after = |file: &str, text: &str| {
            files::write(&root.join("crates/lab").join(file), text.as_bytes()).unwrap();
            inputs_hash_in(&root).unwrap()
        };
        let first = hash_after("lib.rs", "one");
        assert_eq!(hash_after("README.md", "new"), first);
        assert_ne!(hash_after("lib.rs", "two"), first);
    }
}
