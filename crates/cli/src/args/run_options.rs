//! The options that describe a run, for calls that read their own command line.

use labs::Run;
use labs::statistics::Shard;

use super::{Failure, Options, chosen_run, explore_call, once, text};

/// `--seed`, `--variant`, `--set`, `--commands` and `--for`.
#[derive(Default)]
pub struct RunOptions(Options);

impl RunOptions {
    /// Reads the value of one of them; any other option is an error.
    pub fn read(&mut self, option: &str, parser: &mut lexopt::Parser) -> Result<(), Failure> {
        let (name, slot) = match option {
            "--seed" => ("--seed", &mut self.0.seed),
            "--variant" => ("--variant", &mut self.0.variant),
            "--commands" => ("--commands", &mut self.0.commands),
            "--for" => ("--for", &mut self.0.horizon),
            "--set" => {
                self.0.given.push("--set");
                self.0.set.push(text(parser.value()?)?);
                return Ok(());
            }
            _ => return Err(lexopt::Error::UnexpectedOption(option.to_owned()).into()),
        };
        self.0.given.push(name);
        once(name, slot, parser)
    }

    /// The run that they make of a lab, a link or a file, and its horizon in µs.
    pub fn run(&self, call: &str, what: &str) -> Result<(Box<Run>, u64), Failure> {
        chosen_run(call, what, &self.0, &[])
    }
}

/// `--seeds` and `--shard`, as `explore` reads them.
pub fn shard(run: &Run, seeds: Option<String>, shard: Option<String>) -> Result<Shard, Failure> {
    let call = explore_call(run.entry.info.id, &Options { seeds, shard, ..Options::default() })?;
    Ok(Shard { seeds: call.seeds, number: call.shard, of: call.shards })
}
