//! The `cargo test` commands of the native suites.
//!
//! A family's unit tests compile the whole family a second time, and in most families optimizing takes longer than the tests run.
//! Cargo sets `opt-level` by package, not by target, so those tests get an invocation of their own that overrides it. Families
//! do not depend on each other, so both invocations share all dependencies.

use std::process::Command;

use crate::{proc, systems};

/// All crates but the page's own, which needs its framework and is tested in a browser.
pub const NATIVE: [&str; 3] = ["--workspace", "--exclude", "netsplit-app"];

/// The families whose unit tests run exhaustive searches or long simulations. Optimizing a family takes about 25 s more, and
/// makes its tests several times faster, so a family belongs here once its unoptimized tests take half a minute.
const OPTIMIZED_FAMILIES: [&str; 4] = ["consensus", "replication", "traffic", "transactions"];

/// The families whose unit tests are not optimized.
fn unoptimized_families() -> Result<Vec<String>, String> {
    let families = systems::families(&systems::home())?.into_iter();
    Ok(families.filter(|family| !OPTIMIZED_FAMILIES.contains(&family.as_str())).collect())
}

fn package(name: impl AsRef<str>) -> String {
    format!("netsplit-{}", name.as_ref())
}

/// The cargo option that compiles this crate without optimization.
pub fn unoptimized(name: &str) -> String {
    format!("--config=profile.dev.package.{}.opt-level=0", package(name))
}

fn test() -> Command {
    proc::cargo(&["test", "--locked", "--no-fail-fast"])
}

/// All native tests except those of [`families`] and [`family_docs`].
pub fn workspace(args: &[&str]) -> Result<Command, String> {
    let mut cargo = test();
    cargo.args(NATIVE);
    for family in unoptimized_families()? {
        cargo.args(["--exclude", &package(family)]);
    }
    cargo.args(args);
    Ok(cargo)
}

/// The tests of these crates and of the families that [`families`] leaves out.
pub fn crates(names: &[&str]) -> Command {
    let mut cargo = test();
    for name in names.iter().chain(&OPTIMIZED_FAMILIES) {
        cargo.args(["--package", &package(name)]);
    }
    cargo
}

/// The unit tests of the families that are not optimized.
pub fn families(args: &[&str]) -> Result<Command, String> {
    Ok(unit_tests(&unoptimized_families()?, args))
}

/// The unit tests of one family, compiled as for the whole suite.
pub fn family(name: &str, args: &[&str]) -> Command {
    if !OPTIMIZED_FAMILIES.contains(&name) {
        return unit_tests(&[name.to_owned()], args);
    }
    let mut cargo = test();
    cargo.args(["--lib", "--package", &package(name)]).args(args);
    cargo
}

fn unit_tests(families: &[String], args: &[&str]) -> Command {
    let mut cargo = test();
    cargo.arg("--lib");
    for family in families {
        cargo.args(["--package", &package(family), &unoptimized(family)]);
    }
    cargo.args(args);
    cargo
}

/// The doc tests of the families that [`workspace`] leaves out. They link the optimized library.
pub fn family_docs() -> Result<Command, String> {
    let mut cargo = test();
    cargo.arg("--doc");
    for family in unoptimized_families()? {
        cargo.args(["--package", &package(family)]);
    }
    Ok(cargo)
}

/// The commands that build the tests of [`family`] and [`catalog`]. With the same profile, one command compiles both side by side.
/// `options` are for the catalog's.
pub fn family_and_catalog_builds(name: &str, options: &[&str]) -> Vec<Command> {
    if OPTIMIZED_FAMILIES.contains(&name) {
        vec![catalog(&[options, &["--no-run", "--lib", "--package", &package(name)]].concat())]
    } else {
        vec![family(name, &["--no-run"]), catalog(&[options, &["--no-run"]].concat())]
    }
}

/// The catalog's integration tests.
pub fn catalog(args: &[&str]) -> Command {
    let mut cargo = test();
    cargo.args(["--package", "netsplit-catalog", "--test", "it"]).args(args);
    cargo
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Each crate that a selection of packages compiles, with its features.
    fn features(selection: &[&str], edges: &str) -> BTreeSet<String> {
        let mut tree =
            proc::cargo(&["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]", "--edges", edges]);
        tree.args(["--color", "never"]).args(selection);
        let text = proc::quiet(tree).expect("cargo tree works");
        text.lines().filter(|line| !line.is_empty()).map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    }

    /// A dependency with other features would be compiled again, and so would everything that depends on it.
    #[test]
    fn every_selection_of_packages_shares_the_workspaces_dependencies() {
        let workspace = features(&NATIVE, "normal,build,dev");
        let families = systems::families(&systems::home()).unwrap();
        let tested = families.iter().map(String::as_str).chain(["catalog"]).map(|name| (name, "normal,build,dev"));
        for (name, edges) in tested.chain([("cli", "normal,build")]) {
            let alone = features(&["--package", &package(name)], edges);
            let others: Vec<_> = alone.difference(&workspace).collect();
            assert!(
                others.is_empty(),
                "`--package {}` has other features than the workspace: {others:#?}",
                package(name)
            );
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
