//! `netsplit completions`: a completion script for a shell.

use std::io::Write;

use clap::Arg;
use clap_complete::Shell;

use crate::exit::{self, Failure};
use crate::{args, help};

const NOTES: &str = "\
The script completes commands, options and the ids of labs. To install it:

- Bash: add `source <(netsplit completions bash)` to `~/.bashrc`
- Zsh: save it as `_netsplit` in a folder of `$fpath`
- fish: save it as `~/.config/fish/completions/netsplit.fish`
- PowerShell: add `netsplit completions powershell | Out-String | Invoke-Expression` to `$PROFILE`";

const EXAMPLES: &[(&str, &str)] = &[("Write the script for Zsh", "netsplit completions zsh > _netsplit")];

/// Print a completion script for a shell
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    /// A shell
    shell: Shell,
}

pub fn run(args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let mut definition = args::definition().mut_subcommands(|command| match command.get_name() {
        "replay" => command,
        _ => command.mut_args(offer_labs),
    });
    // clap_complete panics if it cannot write, so it writes to memory.
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut definition, "netsplit", &mut script);
    out.write_all(&script)?;
    Ok(exit::OK)
}

fn offer_labs(arg: Arg) -> Arg {
    if !["lab", "run", "runs", "sources"].contains(&arg.get_id().as_str()) {
        return arg;
    }
    arg.value_parser(catalog::catalog().iter().map(|lab| lab.card.id).collect::<Vec<_>>())
}
