//! CI's cached clone has exactly the files of HEAD, and keeps build products and the times of unchanged files.
#![cfg(target_os = "linux")]

use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn the_cached_clone_follows_head() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("ci-cache");
    let repository = folder.join("a repository");
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&repository).unwrap();
    let bash = |args: &[&str]| {
        let mut bash = Command::new("bash");
        bash.args(args).current_dir(&repository).env("NETSPLIT_CACHE", "../cache").env_remove("NETSPLIT_BASE");
        let output = bash.output().unwrap();
        let last_line = String::from_utf8(output.stdout).unwrap().lines().last().unwrap_or_default().to_owned();
        if output.status.success() { Ok(last_line) } else { Err(String::from_utf8(output.stderr).unwrap()) }
    };
    let commit = |edits: &str| {
        let git = "git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false";
        bash(&["-ec", &format!("{edits}; git add -A; {git} commit -m edit")]).unwrap();
    };
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../.ci/in-cached-clone");
    let in_clone = |command: &str| bash(&[script, "bash", "-ec", command]);

    commit("git init; echo one > edited; touch kept removed");
    let build = "mkdir -p target/tmp; touch target/built target/tmp/old stray; echo dirty > edited; stat -c %y kept";
    let kept_time = in_clone(build).unwrap();
    commit("echo two > edited; rm removed");
    fs::write(repository.join("edited"), "uncommitted").unwrap();
    assert_eq!(in_clone("echo * target/* $(cat edited)").unwrap(), "edited kept target target/built target/tmp two");
    assert_eq!(in_clone("ls -A target/tmp | wc -l").unwrap(), "0", "cached tests find an empty temporary folder");
    assert_eq!(in_clone("stat -c %y kept").unwrap(), kept_time);
    assert!(in_clone("touch .git/index.lock; false").is_err());
    assert_eq!(in_clone("cat edited").unwrap(), "two", "it recovers from an interrupted run");
}
