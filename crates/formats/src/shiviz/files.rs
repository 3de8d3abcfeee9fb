//! Splits the files of a ShiViz log into executions and chooses the regex for each.

use std::borrow::Cow;

use regex_lite::Regex;

use super::formats::{DEFAULT_REGEX, DELIMITER, Detected, FORMATS, delimiter_of, detect};
use super::import::{Execution, Imported, Malformed, Reader};
use super::pattern::{Header, build, compile};
use lab::InputError;
use lab::input::text::{line_breaks, normalize};

/// The maximum number of warnings per log.
const WARNINGS_MAX: usize = 10;

/// One file of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogFile {
    /// The file name, for messages. May be empty.
    pub name: String,
    /// The file's contents.
    pub text: String,
}

/// A parsed log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    /// The executions in the log.
    pub executions: Vec<Execution>,
    /// Assumptions made while parsing.
    pub warnings: Vec<String>,
}

/// Parses a log with one execution.
///
/// `regex` uses JavaScript syntax and has groups named `event`, `host` and `clock`. Without it, a
/// regex on the log's first line is used, as ShiViz does for files. Otherwise the regex comes from
/// [`format_of`](super::format_of), falling back to [`DEFAULT_REGEX`].
///
/// # Errors
///
/// Fails if no event can be read, or if the log declares several executions. Problems with
/// individual lines are reported in [`Imported::malformed`].
pub fn import(text: &str, regex: Option<&str>) -> Result<Imported, InputError> {
    let source = Source::new("", text);
    if regex.is_none() && Header::of(&source.text).delimiter.is_some() {
        let problem = "defines a delimiter between executions, but only one execution can be read; split the log";
        return Err(InputError::new("line 2", problem));
    }
    Ok(read_sources(&[source], regex, None)?.executions.swap_remove(0).log)
}

/// Like [`import`], for a log with several executions.
///
/// `delimiter` is a regex that matches the separators; its optional `trace` group names the
/// execution. Without it, the second line of the log's header may supply one, and any log may use
/// [`DELIMITER`]. Line numbers count from the start of the whole log.
///
/// # Errors
///
/// Fails like [`import`] if no execution has an event.
pub fn import_all(text: &str, regex: Option<&str>, delimiter: Option<&str>) -> Result<Vec<Execution>, InputError> {
    read_with_any_delimiter(&[Source::new("", text)], regex, delimiter).map(|log| log.executions)
}

/// Parses a log that is split across files, such as GoVector's one file per process. Each file is
/// parsed as by [`import_all`], and their executions are joined in order.
///
/// # Errors
///
/// Fails like [`import_all`], or if the files have different numbers of executions.
pub fn import_files(files: &[LogFile], regex: Option<&str>, delimiter: Option<&str>) -> Result<Log, InputError> {
    let sources: Vec<Source<'_>> = files.iter().map(|file| Source::new(&file.name, &file.text)).collect();
    read_with_any_delimiter(&sources, regex, delimiter)
}

/// Parses with or without [`DELIMITER`], whichever gives fewer problems: a line that looks like a
/// delimiter may be an event's text.
fn read_with_any_delimiter(
    sources: &[Source<'_>],
    regex: Option<&str>,
    delimiter: Option<&str>,
) -> Result<Log, InputError> {
    let problems = |read: &Result<Log, InputError>| {
        read.as_ref().map_or(usize::MAX, |log| log.executions.iter().map(|part| part.log.malformed.len()).sum())
    };
    let whole = read_sources(sources, regex, delimiter);
    if delimiter.is_some() || problems(&whole) == 0 || sources.iter().all(|source| delimiter_of(&source.text).is_none())
    {
        return whole;
    }
    if regex.is_none() && sources.iter().any(|source| Header::of(&source.text).delimiter.is_some()) {
        return whole;
    }
    let separated = read_sources(sources, regex, Some(DELIMITER));
    if problems(&separated) < problems(&whole) { separated } else { whole }
}

/// A file with its line endings normalized.
struct Source<'a> {
    name: &'a str,
    text: Cow<'a, str>,
}

/// The part of one file that belongs to one execution.
struct Part<'a> {
    label: &'a str,
    text: &'a str,
    first_line: u32,
}

impl<'a> Source<'a> {
    fn new(name: &'a str, text: &'a str) -> Self {
        Self { name, text: normalize(text) }
    }

    /// Adds the file name to an error.
    fn in_file(&self, error: InputError) -> InputError {
        if self.name.is_empty() { error } else { InputError::new(self.name, error.to_string()) }
    }

    /// Splits the text after the header at each delimiter.
    fn parts(&self, header: &Header<'_>, delimiter: Option<&str>) -> Result<Vec<Part<'_>>, InputError> {
        let body = &self.text[header.length..];
        let mut part = Part { label: "", text: body, first_line: 1 + line_breaks(&self.text[..header.length]) as u32 };
        let Some(pattern) = delimiter.or(header.delimiter) else { return Ok(vec![part]) };
        let place = if delimiter.is_some() { "the delimiter" } else { "line 2" };
        let (mut parts, mut start) = (Vec::new(), 0);
        for found in build(pattern).map_err(|error| self.in_file(error.within(place)))?.captures_iter(body) {
            let Some(whole) = found.get(0).filter(|whole| !whole.is_empty()) else { continue };
            let first_line = part.first_line + line_breaks(&body[start..whole.end()]) as u32;
            parts.push(Part { text: &body[start..whole.start()], ..part });
            start = whole.end();
            part = Part {
                label: found.name("trace").map_or("", |label| label.as_str()),
                text: &body[start..],
                first_line,
            };
        }
        parts.push(part);
        Ok(parts)
    }

    fn warning(&self, warning: &str) -> String {
        self.in_file(InputError::new("", warning)).to_string()
    }
}

fn read_sources(sources: &[Source<'_>], regex: Option<&str>, delimiter: Option<&str>) -> Result<Log, InputError> {
    let given =
        regex.map(|regex| compile(regex).map_err(|error| error.within("the regular expression"))).transpose()?;
    let (mut readers, mut warnings, mut used_pattern) = (Vec::<(&str, Reader)>::new(), Vec::new(), DEFAULT_REGEX);
    let mut known: [Option<Regex>; FORMATS.len()] = Default::default();
    for (file, source) in (0..).zip(sources).filter(|(_, source)| !source.text.trim().is_empty()) {
        let header = if regex.is_some() { Header::default() } else { Header::of(&source.text) };
        let own = header.regex().transpose().map_err(|error| source.in_file(error))?;
        let parts = source.parts(&header, delimiter)?;
        if parts.len() == 1 && delimiter.is_none() && header.delimiter.is_some() {
            warnings.push(source.warning("line 2: is taken as the delimiter of executions, and matches nothing"));
        }
        if !readers.is_empty() && readers.len() != parts.len() {
            let (here, before) = (parts.len() - 1, readers.len() - 1);
            let problem = format!("has {here} delimiters of executions, but the files before it have {before}");
            return Err(source.in_file(InputError::new("", problem)));
        }
        readers.resize_with(parts.len(), Default::default);
        for (part, (label, reader)) in parts.iter().zip(&mut readers).filter(|(part, _)| !part.text.trim().is_empty()) {
            let by = if let Some((text, regex)) = regex.or(header.events).zip(given.as_ref().or(own.as_ref())) {
                used_pattern = text;
                regex
            } else {
                let detected = detect(part.text);
                if let Some(Detected { format, is_guess: true }) = detected {
                    warnings.push(source.warning(&format!(
                        "the two lines of an event fit in either order, and are read as “{}”; if the texts are shifted, \
                         remove the stray line at the other end",
                        format.name
                    )));
                }
                used_pattern = detected.map_or(DEFAULT_REGEX, |detected| detected.format.regex);
                match &mut known[FORMATS.iter().position(|format| format.regex == used_pattern).unwrap_or(0)] {
                    Some(regex) => &*regex,
                    empty => &*empty.insert(compile(used_pattern)?),
                }
            };
            if label.is_empty() {
                *label = part.label;
            }
            let continued = reader.read(file, part.text, part.first_line, by).map_err(|error| source.in_file(error))?;
            if let Some(line) = continued {
                warnings.push(source.warning(&format!(
                    "line {line}: indented lines and stack traces are read as part of an event's text"
                )));
            }
        }
    }
    let names: Vec<&str> = sources.iter().map(|source| source.name).collect();
    let readers = readers.into_iter().filter(|(_, reader)| !reader.events.is_empty() || !reader.malformed.is_empty());
    let executions: Vec<Execution> =
        readers.map(|(label, reader)| Execution { label: label.to_owned(), log: reader.finish(&names) }).collect();
    if executions.iter().all(|execution| execution.log.events.is_empty()) {
        let first = executions.first().and_then(|execution| execution.log.malformed.first());
        let source = sources.get(first.map_or(0, |bad| bad.file as usize));
        let error = no_events_error(first, used_pattern);
        return Err(if let Some(source) = source { source.in_file(error) } else { error });
    }
    warnings.truncate(WARNINGS_MAX);
    Ok(Log { executions, warnings })
}

/// Builds the error for a log without any event.
fn no_events_error(first: Option<&Malformed>, pattern: &str) -> InputError {
    let why = first.map_or_else(String::new, |bad| format!("; line {}: {}", bad.line, bad.problem));
    let read = FORMATS
        .iter()
        .find(|format| format.regex == pattern)
        .map_or_else(|| format!("by {pattern}"), |format| format!("as “{}”", format.name));
    InputError::new("", format!("there is no event in the log, read {read}{why}"))
}
