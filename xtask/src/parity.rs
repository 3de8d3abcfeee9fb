//! Compares the native command line tool with the page, digest by digest. The comparison itself is in e2e/parity.mjs,
//! because the page is driven from there and the runs are JSON.

use std::process::Command;

use crate::{browser, build, proc};

pub fn command() -> Result<(), String> {
    build::page(build::BuildProfile::Publish)?;
    proc::show(native(), "building the command line tool")?;
    proc::show(compare(&[])?, "parity")
}

/// Builds the command line tool, with the profile of tests: after them it is there.
pub fn native() -> Command {
    proc::cargo(&["build", "--locked", "--package", "netsplit-cli"])
}

pub fn compare(flags: &[&str]) -> Result<Command, String> {
    browser::node(&[&["e2e/parity.mjs"], flags].concat())
}
