//! The command line as people call it, in one binary.

mod animations;
mod arguments;
mod author;
mod calls;
mod cli;
mod clocks;
mod diagnostics;
mod diff;
#[cfg(unix)]
mod files;
mod help;
mod history;
mod inputs;
#[cfg(target_os = "linux")]
mod interrupts;
mod jobs;
mod manual;
mod names;
mod open;
mod png;
#[cfg(unix)]
mod programs;
mod readers;
mod released;
mod ring;
mod scripts;
mod sites;
mod stories;
mod sweep;
mod systems;
