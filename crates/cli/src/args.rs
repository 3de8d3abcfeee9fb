//! Parses the command line with clap. Each command declares its own arguments in `commands/`.

mod errors;
pub mod run_options;
pub mod seeds;
pub mod values;

use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, CommandFactory, FromArgMatches};

use crate::commands::Command;
use crate::exit::Failure;

/// A valid command line.
pub enum Parsed {
    /// The help or the version, ready to print.
    Text(String),
    /// A command, and the matches that its arguments were read from.
    Call(Box<Command>, ArgMatches),
}

/// The definition of the whole command line.
pub fn definition() -> clap::Command {
    Command::command().mut_subcommands(|command| command.mut_args(apply_conventions))
}

/// In every command, a flag may be repeated, and the word after an option is its value even if it starts with a hyphen.
fn apply_conventions(arg: Arg) -> Arg {
    if matches!(arg.get_action(), ArgAction::SetTrue) {
        let id = arg.get_id().clone();
        arg.overrides_with(id)
    } else if arg.is_positional() {
        arg
    } else {
        arg.allow_hyphen_values(true)
    }
}

/// Parses the arguments that follow the program's name.
pub fn parse(arguments: impl Iterator<Item = OsString>) -> Result<Parsed, Failure> {
    let not_text = |word: OsString| Failure::input(format!("\"{}\" is not valid text", word.to_string_lossy()));
    let words = arguments.map(OsString::into_string).collect::<Result<Vec<_>, _>>().map_err(not_text)?;
    let mut definition = definition();
    let words = command_first(words, &definition);
    let matches = definition.try_get_matches_from_mut([&["netsplit".to_owned()], &words[..]].concat());
    match matches.and_then(|matches| Ok((Command::from_arg_matches(&matches)?, matches))) {
        Ok((command, mut matches)) => {
            let (_, matches) = matches.remove_subcommand().expect("a command is required");
            Ok(Parsed::Call(Box::new(command), matches))
        }
        Err(error) if matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) => {
            let text = error.render();
            Ok(Parsed::Text(if console::colors_enabled() { text.ansi().to_string() } else { text.to_string() }))
        }
        Err(error) => {
            let command = words.first().and_then(|name| definition.find_subcommand(name));
            Err(Failure::Input(errors::describe(&error, &definition, command)))
        }
    }
}

/// Moves the command to the front, where clap expects it: options may come before it, as in `netsplit --json list`.
/// `--help` and `--version` count anywhere, and override all other arguments.
fn command_first(mut words: Vec<String>, definition: &clap::Command) -> Vec<String> {
    let (mut command_at, mut wants_help, mut at) = (None, false, 0);
    while let Some(word) = words.get(at) {
        match word.split('=').next().unwrap_or_default() {
            "--" => {
                command_at = command_at.or((at + 1 < words.len()).then_some(at + 1));
                break;
            }
            "-h" | "--help" => wants_help = true,
            "-V" | "--version" if !wants_help => return vec!["--version".to_owned()],
            _ if takes_value(word, definition) => at += 1,
            _ if word.starts_with('-') => {}
            _ => command_at = command_at.or(Some(at)),
        }
        at += 1;
    }
    let command = command_at.map(|at| words.remove(at));
    if wants_help {
        let known = command.filter(|name| definition.find_subcommand(name).is_some());
        return known.into_iter().chain(["--help".to_owned()]).collect();
    }
    if command.as_deref() == Some("help") {
        let topic = command_first(words, definition).into_iter().next();
        return command.into_iter().chain(topic.filter(|word| !word.starts_with('-'))).collect();
    }
    command.into_iter().chain(words).collect()
}

/// Whether the word is an option, of any command, whose value is the next word.
fn takes_value(word: &str, definition: &clap::Command) -> bool {
    let is_named = |arg: &Arg| {
        arg.get_long().is_some_and(|long| word.strip_prefix("--") == Some(long))
            || arg.get_short().is_some_and(|short| word == format!("-{short}"))
    };
    let mut arguments = definition.get_subcommands().flat_map(clap::Command::get_arguments);
    arguments.any(|arg| arg.get_action().takes_values() && is_named(arg))
}

/// The first of these options, named by their ids, that is on the command line; as `--long-name`.
pub fn first_given(matches: &ArgMatches, ids: &[&str]) -> Option<String> {
    let given = ids.iter().find(|id| matches.value_source(id) == Some(ValueSource::CommandLine))?;
    Some(format!("--{}", given.replace('_', "-")))
}

/// Refuses options that make no sense in one mode of a command, such as `explore --guided`.
pub fn refuse(matches: &ArgMatches, mode: &str, ids: &[&str]) -> Result<(), Failure> {
    let Some(option) = first_given(matches, ids) else { return Ok(()) };
    let command = mode.split(' ').next().unwrap_or(mode);
    Err(Failure::input(format!("{mode} does not take {option}; try netsplit help {command}")))
}
