//! The `cargo test` commands of the native suites.
//!
//! They all use one profile, so each crate is compiled once. If a dependency is compiled twice, a `--package` selection gives it
//! other features than the workspace does. A test in this file names it, for Linux, Apple silicon and Windows, from any host.

use std::process::Command;

use crate::{proc, systems};

/// All crates but the page's own, which is tested in a browser.
pub const NATIVE: [&str; 3] = ["--workspace", "--exclude", "netsplit-app"];

fn package(name: impl AsRef<str>) -> String {
    format!("netsplit-{}", name.as_ref())
}

fn test() -> Command {
    let mut cargo = proc::cargo(&["test", "--locked", "--no-fail-fast"]);
    // Every suite builds the interpreter first, so the player's tests can include the lab that runs scripts.
    cargo.env("NETSPLIT_TEST_SCRIPTS", "1");
    cargo
}

/// The tests of all native crates but the families.
pub fn shared(args: &[&str]) -> Result<Command, String> {
    let mut cargo = test();
    cargo.args(NATIVE);
    for family in systems::families(&systems::home())? {
        cargo.args(["--exclude", &package(family)]);
    }
    cargo.args(args);
    Ok(cargo)
}

/// The tests of these crates.
pub fn crates(names: &[impl AsRef<str>], args: &[&str]) -> Command {
    let mut cargo = test();
    for name in names {
        cargo.args(["--package", &package(name)]);
    }
    cargo.args(args);
    cargo
}

/// The unit tests of these families.
pub fn families(names: &[impl AsRef<str>], args: &[&str]) -> Command {
    let mut cargo = crates(names, &["--lib"]);
    cargo.args(args);
    cargo
}

/// The catalog's integration tests.
pub fn catalog(args: &[&str]) -> Command {
    let mut cargo = test();
    cargo.args(["--package", "netsplit-catalog", "--test", "it"]).args(args);
    cargo
}

/// The commands for somebody who edits a lab. They compile its family and the catalog incrementally, because each edit rebuilds those.
pub struct EditedFamily<'a>(pub &'a str);

impl EditedFamily<'_> {
    /// Builds both kinds of tests, side by side.
    pub fn build(&self) -> Command {
        self.catalog_tests(&["--no-run", "--lib", "--package", &package(self.0)])
    }

    pub fn unit_tests(&self, args: &[&str]) -> Command {
        self.incremental(families(&[self.0], &[]), args)
    }

    pub fn catalog_tests(&self, args: &[&str]) -> Command {
        self.incremental(catalog(&[]), args)
    }

    fn incremental(&self, mut cargo: Command, args: &[&str]) -> Command {
        for name in [self.0, "catalog"] {
            cargo.arg(format!("--config=profile.dev.package.{}.incremental=true", package(name)));
        }
        cargo.args(args);
        cargo
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Each crate that a selection of packages compiles for a target, with its features.
    fn features(target: &str, selection: &[&str], edges: &str) -> BTreeSet<String> {
        let mut tree =
            proc::cargo(&["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]", "--edges", edges]);
        tree.args(["--color", "never", "--target", target]).args(selection);
        let text = proc::quiet(tree).expect("cargo tree works");
        text.lines().filter(|line| !line.is_empty()).map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    }

    /// A dependency with other features would be compiled again, and so would everything that depends on it.
    fn assert_selections_share_dependencies(target: &str) {
        let workspace = features(target, &NATIVE, "normal,build,dev");
        let families = systems::families(&systems::home()).unwrap();
        let tested = families.iter().map(String::as_str).chain(["catalog"]).map(|name| (name, "normal,build,dev"));
        let assert_shares = |selection: &[&str], edges| {
            let alone = features(target, selection, edges);
            let others: Vec<_> = alone.difference(&workspace).filter(|it| !it.starts_with("netsplit-app ")).collect();
            assert!(others.is_empty(), "{selection:?} has other features than the workspace on {target}: {others:#?}");
        };

        for (name, edges) in tested.chain([("cli", "normal,build")]) {
            assert_shares(&["--package", &package(name)], edges);
        }
        // The default members, which a plain `cargo test` selects.
        assert_shares(&[], "normal,build,dev");
    }

    #[test]
    fn every_selection_of_packages_shares_the_workspaces_dependencies() {
        for target in ["x86_64-unknown-linux-gnu", "aarch64-apple-darwin", "x86_64-pc-windows-msvc"] {
            assert_selections_share_dependencies(target);
        }
    }

    /// `families` runs unit tests only.
    #[test]
    fn families_have_no_other_test_targets() {
        for family in systems::families(&systems::home()).unwrap() {
            for folder in ["tests", "examples"] {
                assert!(!systems::home().join(&family).join(folder).exists(), "{family}/{folder} would not be built");
            }
        }
    }
}
