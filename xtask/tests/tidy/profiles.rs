//! Rules for the build profiles in `Cargo.toml`.

use std::fs;

use super::{code_lines, each, root};

/// The crates whose tests are compiled without debug assertions, by the names of their folders.
fn crates_without_debug_assertions(manifest: &str) -> Vec<&str> {
    let table = manifest.lines().skip_while(|&line| line != "[profile.dev.package]").skip(1);
    table
        .take_while(|line| !line.starts_with('['))
        .filter(|line| line.contains("debug-assertions = false"))
        .filter_map(|line| line.trim_start_matches("netsplit-").split(['.', ' ']).next())
        .collect()
}

/// Reports debug assertions that no test would run.
fn disabled_assertions(manifest: &str, path: &str, text: &str) -> Vec<String> {
    let folder = path.split('/').find(|&part| part != "crates" && part != "families").unwrap_or_default();
    if !crates_without_debug_assertions(manifest).contains(&folder) {
        return Vec::new();
    }
    code_lines(text)
        .filter(|(_, code, _)| code.contains("debug_assert"))
        .map(|(number, ..)| {
            format!(
                "{path}:{number}: Cargo.toml turns debug assertions off for `{folder}`; turn them on, or use `assert!`"
            )
        })
        .collect()
}

#[test]
fn every_debug_assertion_runs_in_the_tests() {
    each(&["crates/", "xtask/src/"], &["rs"], |path, text| {
        disabled_assertions(&fs::read_to_string(root().join("Cargo.toml")).unwrap(), path, text)
    });
}

#[test]
fn a_debug_assertion_is_reported_only_where_the_profile_disables_it() {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let complaints = |path| disabled_assertions(&manifest, path, "debug_assert_eq!(left, right);").len();

    for disabled in ["crates/render/src/lib.rs", "crates/families/time/src/lib.rs", "xtask/src/main.rs"] {
        assert_eq!(complaints(disabled), 1, "{disabled}");
    }
    for enabled in ["crates/sim/src/lib.rs", "crates/families/consensus/src/lib.rs"] {
        assert_eq!(complaints(enabled), 0, "{enabled}");
    }
}

/// With function names, the draft's wasm is twice as large, and takes much longer to bind.
#[test]
fn the_draft_of_the_app_is_stripped() {
    let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let table = manifest.lines().skip_while(|&line| line != "[profile.draft.package.netsplit-app]").skip(1);
    assert!(table.take_while(|line| !line.starts_with('[')).any(|line| line == r#"strip = "symbols""#));
}
