//! `cargo xtask engines`: builds the page of each earlier engine from git history, once, and publishes it at `dist/engine/N/`,
//! so that old links can be opened by the engine that recorded them.

use std::fs;
use std::path::{Path, PathBuf};

use crate::{build, files, paths, proc};

const LIST: &str = "xtask/engines.txt";

pub fn command() -> Result<(), String> {
    let mut node = proc::command("node");
    node.arg("xtask/src/engines.mjs").arg(paths::dist());
    for (engine, commit) in parse(&files::read_text(&paths::root().join(LIST))?)? {
        let page = page_of(&paths::root(), commit, &paths::cache()?.join("engines"));
        node.arg(engine.to_string()).arg(page.map_err(|problem| format!("engine {engine}: {problem}"))?);
    }
    build::page(build::BuildProfile::Publish)?;
    proc::show(node, "publishing the earlier engines")
}

/// Engines and their last commits.
fn parse(list: &str) -> Result<Vec<(u64, &str)>, String> {
    let mut engines = Vec::new();
    for (number, line) in (1..).zip(list.lines()).filter(|(_, line)| !line.is_empty() && !line.starts_with('#')) {
        let (engine, commit) = line.split_once(' ').unwrap_or_default();
        let is_hash = commit.len() == 40 && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
        match engine.parse() {
            Ok(engine) if is_hash => engines.push((engine, commit)),
            _ => return Err(format!("{LIST}:{number}: expected an engine's number and a full commit hash")),
        }
    }
    Ok(engines)
}

/// The folder with a commit's page, which that commit's own xtask builds unless it is in the cache.
fn page_of(repository: &Path, commit: &str, cache: &Path) -> Result<PathBuf, String> {
    let (page, checkout) = (cache.join(commit), cache.join(format!("{commit}-checkout")));
    if page.is_dir() {
        return Ok(page);
    }
    println!("engines: building {commit}; this takes several minutes, once");
    files::remove_dir(&checkout)?;
    let mut clone = proc::command("git");
    clone
        .args(["clone", "--quiet", "--shared", "--no-checkout", "--config", "core.autocrlf=false"])
        .arg(repository)
        .arg(&checkout);
    proc::show(clone, "cloning the repository")?;
    let mut switch = proc::command("git");
    switch.args(["checkout", "--quiet", "--detach", commit]).current_dir(&checkout);
    proc::show(switch, &format!("checking out {commit}"))
        .map_err(|problem| format!("{problem}; a shallow clone needs `git fetch --unshallow`"))?;
    // With the commit's own toolchain, and without this site's addresses, which the cache is not keyed by.
    let mut cargo = proc::command("cargo");
    cargo.args(["xtask", "build"]).current_dir(&checkout);
    for name in ["CARGO", "CARGO_TARGET_DIR", "RUSTUP_TOOLCHAIN"].into_iter().chain(build::SETTINGS) {
        cargo.env_remove(name);
    }
    proc::show(cargo, &format!("building the page in {}", checkout.display()))?;
    fs::rename(checkout.join("dist"), &page)
        .map_err(|error| format!("{} cannot be written: {error}", page.display()))?;
    files::remove_dir(&checkout)?;
    Ok(page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_earlier_engine_is_listed() {
        let read = |path| files::read_text(&paths::root().join(path)).unwrap();
        let source = read("crates/session/src/run.rs");
        let (_, rest) = source.split_once("const ENGINE_VERSION: u64 = ").unwrap();
        let current: u64 = rest.split_once(';').unwrap().0.parse().unwrap();
        let listed: Vec<u64> = parse(&read(LIST)).unwrap().iter().map(|(engine, _)| *engine).collect();
        assert_eq!(listed, Vec::from_iter(1..current), "{LIST} needs the last commit of each earlier engine");
    }

    #[test]
    fn a_bad_line_is_named() {
        assert!(parse("# A comment.\n1 main\n").unwrap_err().contains("engines.txt:2:"));
    }

    #[test]
    fn a_commit_is_built_from_history_once() {
        let folder = std::env::temp_dir().join(format!("netsplit-engines-{}", std::process::id()));
        let (repository, cache) = (folder.join("repository"), folder.join("cache"));
        files::remove_dir(&folder).unwrap();
        let write = |path, text: &str| files::write(&repository.join(path), text.as_bytes()).unwrap();
        let git = |args: &str| {
            let mut git = proc::command("git");
            git.args("-c user.name=test -c user.email=test@example.org -c commit.gpgsign=false".split(' '));
            git.args(args.split(' ')).current_dir(&repository);
            proc::quiet(git).expect(args)
        };
        write("rust-toolchain.toml", include_str!("../../rust-toolchain.toml"));
        write(".cargo/config.toml", "alias.xtask = 'run --quiet --'");
        write("Cargo.toml", "package = { name = 'old', edition = '2024' }\n[workspace]");
        write("src/main.rs", r#"fn main() { std::fs::rename("page", "dist").unwrap() }"#);
        git("init");
        for version in ["old", "new"] {
            write("page/index.html", version);
            git("add .");
            git("commit --message page");
        }
        let commit = git("rev-parse HEAD~");
        let page = page_of(&repository, &commit, &cache).unwrap();
        assert_eq!(files::read_text(&page.join("index.html")).unwrap(), "old");
        assert!(page_of(&repository, &"1".repeat(40), &cache).unwrap_err().contains("--unshallow"));
        assert_eq!(page_of(&folder.join("gone"), &commit, &cache), Ok(page));
        files::remove_dir(&folder).unwrap();
    }
}
