//! Turns clap's usage errors into one line, which is the form of all errors of this program.

use std::error::Error as _;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, Error};
use lab::input::error::closest;

/// The npm package has a program of the same name.
const NPM_HINT: &str = "with the npm package of docs/INSTALL.md, `npx netsplit` serves the page, and `npx netsplit copy DIR` copies it into a site";

/// Describes an error in the arguments of `command`, or in the choice of a command if there is none.
pub fn describe(error: &Error, root: &Command, command: Option<&Command>) -> String {
    // Of several missing arguments, the positional ones come last, and are the first to fix.
    let argument = context(error, ContextKind::InvalidArg).pop().unwrap_or_default();
    // clap names an option together with its placeholder: `--seed <N>`.
    let option = argument.split(' ').next().unwrap_or_default();
    match (error.kind(), command) {
        (ErrorKind::InvalidSubcommand, _) => unknown_command(error, root),
        (_, None) if option.starts_with("--port") => format!("--port is an option of `netsplit open`; {NPM_HINT}"),
        (_, None) => format!("a command is missing: {}; try netsplit --help", command_names(root).join(", ")),
        (ErrorKind::UnknownArgument | ErrorKind::TooManyValues, Some(command)) => {
            unexpected_argument(error, command.get_name(), &argument)
        }
        (ErrorKind::MissingRequiredArgument, Some(command)) => missing_argument(command, option),
        (ErrorKind::ArgumentConflict, _) if context(error, ContextKind::PriorArg) == [argument.clone()] => {
            format!("{option} is given twice")
        }
        (ErrorKind::InvalidValue, _) => invalid_value(error, option),
        (ErrorKind::ValueValidation, _) if let Some(cause) = error.source() => format!("{option}: {cause}"),
        (_, Some(command)) => {
            let text = error.render().to_string();
            let message = text.trim_start_matches("error: ").split("\n\n").next().unwrap_or_default();
            let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
            format!("{message}; try netsplit help {}", command.get_name())
        }
    }
}

fn context(error: &Error, kind: ContextKind) -> Vec<String> {
    match error.get(kind) {
        Some(ContextValue::String(text)) => vec![text.clone()],
        Some(ContextValue::Strings(texts)) => texts.clone(),
        _ => Vec::new(),
    }
}

fn command_names(root: &Command) -> Vec<&str> {
    root.get_subcommands().map(Command::get_name).collect()
}

fn unknown_command(error: &Error, root: &Command) -> String {
    let name = context(error, ContextKind::InvalidSubcommand).concat();
    let hint = if name == "serve" {
        format!("to see a test, open store/FOLDER/report.html in a browser; {NPM_HINT}")
    } else if name == "copy" {
        NPM_HINT.to_owned()
    } else if catalog::catalog().find(&name).is_ok() {
        format!("did you mean netsplit run {name}?")
    } else if let Some(similar) = closest(&name, &command_names(root)) {
        format!("did you mean {similar}?")
    } else {
        format!("expected one of {}; try netsplit --help", command_names(root).join(", "))
    };
    format!("unknown command \"{name}\"; {hint}")
}

fn unexpected_argument(error: &Error, command: &str, argument: &str) -> String {
    let hint = match context(error, ContextKind::SuggestedArg).last() {
        Some(similar) => format!("did you mean {similar}?"),
        None => format!("try netsplit help {command}"),
    };
    if error.kind() == ErrorKind::TooManyValues {
        format!("{argument} takes no value; {hint}")
    } else if argument.starts_with('-') && argument != "-" {
        format!("{command} does not take {argument}; {hint}")
    } else {
        format!("{command} does not know what to do with \"{argument}\"; {hint}")
    }
}

fn missing_argument(command: &Command, option: &str) -> String {
    let name = command.get_name();
    let long = option.strip_prefix("--");
    if let Some(arg) = command.get_arguments().find(|arg| long.is_some() && arg.get_long() == long)
        && !arg.get_possible_values().is_empty()
    {
        let values: Vec<String> = arg.get_possible_values().iter().map(|value| value.get_name().to_owned()).collect();
        return format!("{option}: is missing; expected one of {}", values.join(", "));
    }
    match command.get_positionals().next().and_then(|arg| arg.get_help()) {
        Some(help) if long.is_none() => {
            let mut help = help.to_string();
            help[..1].make_ascii_lowercase();
            format!("{name} needs {}; try netsplit help {name}", help.split(';').next().unwrap_or_default())
        }
        _ => format!("{option}: is missing; try netsplit help {name}"),
    }
}

fn invalid_value(error: &Error, option: &str) -> String {
    let (value, valid) = (context(error, ContextKind::InvalidValue).concat(), context(error, ContextKind::ValidValue));
    let valid: Vec<&str> = valid.iter().map(String::as_str).collect();
    let choices = if valid.is_empty() { String::new() } else { format!("; expected one of {}", valid.join(", ")) };
    if value.is_empty() {
        return format!("{option}: its value is missing{choices}");
    }
    let noun = option.trim_matches(['-', '<', '>']).to_lowercase();
    let hint = closest(&value, &valid).map_or(choices, |similar| format!("; did you mean {similar}?"));
    format!("{option}: unknown {noun} \"{value}\"{hint}")
}
