//! Detects the format of a history and splits it into entries.
//!
//! In a log, the checker's report is skipped. It is everything after the last line with a logger or a log level.

use serde_json::{Value, json};

use super::edn::Reader;
use super::{Format, at_line, numbers};
use lab::InputError;
use lab::input::json;

/// The names of the loggers that Jepsen uses to print operations as they happen.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];
const LEVELS: [&str; 5] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR"];

/// The lines of a log that are not entries.
#[derive(Default)]
pub(super) struct Skipped {
    pub(super) lines: usize,
    /// The first line at which the checker's report repeats an operation.
    pub(super) first_repeat: Option<usize>,
}

/// A callback that receives each entry with its line number.
type Sink<'a> = &'a mut dyn FnMut(usize, Value) -> Result<(), InputError>;

/// Normalizes a field name, type or function: lowercase, without a keyword's colon.
pub(super) fn normalize_name(name: &str) -> String {
    name.trim().trim_start_matches(':').to_ascii_lowercase()
}

/// Applies [`normalize_name`] to a string value. Any other value gives an empty string.
pub(super) fn word(value: &Value) -> String {
    normalize_name(value.as_str().unwrap_or_default())
}

pub(super) fn detect(text: &str) -> Format {
    let text = text.trim_start_matches('\u{feff}').trim_start();
    let first_entry = text.strip_prefix(['[', '(']).unwrap_or(text).trim_start();
    if first_entry.strip_prefix('{').is_some_and(|fields| fields.trim_start().starts_with('"')) {
        return Format::Jsonl;
    }
    let is_tagged = first_entry.strip_prefix('#').is_some_and(|tag| tag.starts_with(char::is_alphabetic));
    let is_edn = is_tagged || first_entry.starts_with(['{', ';']);
    if !is_edn && text.lines().any(|line| log_entry(line).is_some()) {
        Format::JepsenLog
    } else if !is_edn && !text.contains(":process") {
        if text.contains(":invoke") { Format::JepsenLog } else { Format::Jsonl }
    } else if text.lines().next().is_some_and(|first| first.contains(":key ")) {
        Format::PorcupineKv
    } else {
        Format::JepsenEdn
    }
}

/// Calls `sink` with each entry.
pub(super) fn read(text: &str, format: Format, sink: Sink<'_>) -> Result<Skipped, InputError> {
    match format {
        Format::Jsonl => json::each(&numbers::exact(text), sink).map(|()| Skipped::default()),
        Format::JepsenEdn | Format::PorcupineKv => read_edn(text, sink).map(|()| Skipped::default()),
        Format::JepsenLog => read_log(text, sink),
    }
}

fn read_edn(text: &str, sink: Sink<'_>) -> Result<(), InputError> {
    let mut reader = Reader::new(text, 1);
    let close = [("[", "]"), ("(", ")")].into_iter().find(|(open, _)| reader.eat(open));
    while match close {
        Some((_, close)) => !reader.eat(close),
        None => reader.peek().is_some(),
    } {
        sink(reader.line, reader.value(0)?)?;
    }
    match reader.peek() {
        Some(_) => Err(at_line(reader.line, "there is text after the end of the history")),
        None => Ok(()),
    }
}

fn read_log(text: &str, sink: Sink<'_>) -> Result<Skipped, InputError> {
    let lines = || (1..).zip(text.lines()).filter(|(_, text)| !text.trim().is_empty());
    // After the last logged operation, the checker's report repeats operations without a logger
    // name.
    let last_line = lines().filter(|&(_, text)| is_logged(text)).last().map_or(usize::MAX, |(line, _)| line);
    let (mut skipped, mut found) = (Skipped::default(), false);
    for (line, text) in lines() {
        match log_entry(text) {
            Some((process, rest)) if line <= last_line => {
                found = true;
                sink(line, parse_log_entry(line, process, rest)?)?;
            }
            Some(_) => {
                skipped.lines += 1;
                skipped.first_repeat.get_or_insert(line);
            }
            None => skipped.lines += 1,
        }
    }
    if !found && skipped.lines > 0 {
        return Err(at_line(1, "neither this nor any other line looks like \"jepsen.util - 3 :invoke :write 5\""));
    }
    Ok(skipped)
}

/// Returns whether a line has an entry after a log level or the name of any logger, such as `shop.client`.
fn is_logged(line: &str) -> bool {
    let Some((_, rest)) = log_entry(line) else { return false };
    let is_logger = |word: &str| {
        let word = word.trim_matches(['[', ']', ':']);
        LEVELS.contains(&word) || (word.starts_with(char::is_alphabetic) && word.contains('.'))
    };
    // The last word before the entry's type is its process.
    after_logger(line).is_some() || line[..line.len() - rest.len()].split_whitespace().rev().skip(1).any(is_logger)
}

fn after_logger(line: &str) -> Option<&str> {
    LOGGERS.into_iter().find_map(|logger| line.split_once(logger)).map(|(_, message)| message)
}

fn first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}

/// Splits a log line into its entry's process and the text after it. Anything may precede the
/// process, such as a timestamp.
fn log_entry(line: &str) -> Option<(&str, &str)> {
    let message = after_logger(line).unwrap_or(line).trim_start_matches([' ', '\t', '-', ':']);
    let (mut process, mut rest) = first_word(message);
    // Accept a damaged entry here, so that it is reported as an error rather than skipped.
    if process.parse::<u64>().is_ok() && rest.starts_with(':') {
        return Some((process, rest));
    }
    while !rest.is_empty() {
        let (kind, after) = first_word(rest);
        let is_type = [":invoke", ":ok", ":fail", ":info"].iter().any(|known| kind.eq_ignore_ascii_case(known));
        if is_type && after.starts_with(':') {
            // `:type :ok :f :read` is part of a printed map.
            return (!process.ends_with(":type")).then_some((process, rest));
        }
        (process, rest) = (kind, after);
    }
    None
}

fn parse_log_entry(line: usize, process: &str, rest: &str) -> Result<Value, InputError> {
    let process = process.parse::<u64>().map_or_else(|_| process.trim_start_matches(':').into(), Value::from);
    let mut reader = Reader::new(rest, line);
    let mut entry = json!({"process": process, "type": reader.value(0)?, "f": reader.value(0)?});
    // A fault injector may print anything as its value.
    let is_fault = process.is_string() && word(&entry["type"]) == "info";
    if !is_fault && process != "nemesis" {
        entry["value"] = reader.value(0)?;
    }
    Ok(entry)
}
