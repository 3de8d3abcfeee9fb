//! The known log formats, and format detection.

use super::pattern::build;

/// ShiViz's default regex.
pub const DEFAULT_REGEX: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";

/// Host and clock before the event, as in GoVector and many of ShiViz's examples.
pub const HOST_FIRST_REGEX: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

/// One line per event, with any prefix before the host.
const ONE_LINE_REGEX: &str = r"(?<host>[\w.:@\x{a1}-\x{10ffff}-]+)\]? (?<clock>{[^{}]*}) (?<event>.+)";

/// Traces from TLC, the TLA+ model checker, with `Host` and `Clock` among the variables.
const TLC_REGEX: &str =
    r#"^State \d+: <(?<event>\w+).*>\n/\\ Host = (?<host>.*)\n/\\ Clock = "(?<clock>.*)"(?:\n/\\ .*)*"#;

/// The separator between executions in ShiViz's examples.
pub const DELIMITER: &str = r"^=== (?<trace>.*) ===$";

/// The number of bytes tried against each format if no line has a host and its clock.
const SAMPLE_BYTES: usize = 64 * 1024;

/// The maximum number of opening braces on a line to try as the start of its clock.
const CLOCK_STARTS_MAX: usize = 4;

/// The text of the first event that GoVector logs.
const GOVECTOR_START: &str = "Initialization Complete";

/// A log format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Format {
    /// The display name.
    pub name: &'static str,
    /// The regex that matches its events.
    pub regex: &'static str,
}

/// The known formats. Any other needs a custom regex.
pub const FORMATS: [Format; 4] = [
    Format { name: "Event, then host and clock", regex: DEFAULT_REGEX },
    Format { name: "Host and clock, then event", regex: HOST_FIRST_REGEX },
    Format { name: "One line per event", regex: ONE_LINE_REGEX },
    Format { name: "TLA+ trace", regex: TLC_REGEX },
];

/// Detects the format of a log. Returns `None` if no known format finds an event.
#[must_use]
pub fn format_of(log: &str) -> Option<&'static Format> {
    detect(log).map(|detected| detected.format)
}

/// The result of format detection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Detected {
    pub(super) format: &'static Format,
    /// Whether the opposite order of the two lines fits equally well, with a different line left
    /// over.
    pub(super) is_guess: bool,
}

pub(super) fn detect(log: &str) -> Option<Detected> {
    let certain = |format| Detected { format, is_guess: false };
    let lines: Vec<&str> = log.lines().map(str::trim_end).collect();
    let kinds = classify(&lines);
    let is_text = |at: usize| kinds.get(at) == Some(&LineKind::Text);
    let clocks = || (0..kinds.len()).filter(|&at| matches!(kinds[at], LineKind::Clock | LineKind::ClockAndText));
    let (Some(first), Some(last)) = (clocks().next(), clocks().next_back()) else {
        let sample = &log[..log.floor_char_boundary(SAMPLE_BYTES)];
        return FORMATS
            .iter()
            .find(|format| build(format.regex).is_ok_and(|regex| regex.is_match(sample)))
            .map(certain);
    };
    let count = clocks().count();
    let after_text = clocks().filter(|&at| at > 0 && is_text(at - 1)).count();
    let before_text = clocks().filter(|&at| is_text(at + 1)).count();
    if 2 * clocks().filter(|&at| kinds[at] == LineKind::ClockAndText).count() > count {
        // ShiViz's default ignores what follows the clock.
        let is_default = count > 1 && after_text == count && clocks().all(|at| starts_with_host(lines[at]));
        return Some(certain(&FORMATS[if is_default { 0 } else { 2 }]));
    }
    if after_text != before_text || first == 0 || !is_text(first - 1) {
        return Some(certain(&FORMATS[usize::from(after_text <= before_text)]));
    }
    if !is_text(last + 1) {
        return Some(certain(&FORMATS[0]));
    }
    // There is text both before the first clock and after the last. The stray line is the one that
    // is less like the others.
    let between: Vec<&str> = (first..last).filter(|&at| is_text(at)).map(|at| lines[at]).collect();
    let is_banner = dissimilarity(lines[first - 1], &between) > dissimilarity(lines[last + 1], &between);
    let host_first = is_banner || lines[first + 1].ends_with(GOVECTOR_START);
    Some(Detected { format: &FORMATS[usize::from(host_first)], is_guess: true })
}

/// The role of a line in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LineKind {
    Blank,
    Text,
    /// The line ends with a host and its clock.
    Clock,
    /// Text follows the host and its clock.
    ClockAndText,
}

fn classify(lines: &[&str]) -> Vec<LineKind> {
    let kind = |line: &&str| match after_clock(line) {
        Some("") => LineKind::Clock,
        Some(_) => LineKind::ClockAndText,
        None if line.is_empty() => LineKind::Blank,
        None => LineKind::Text,
    };
    let mut kinds: Vec<LineKind> = lines.iter().map(kind).collect();
    // A clock that lacks its own host looks like a message containing JSON. Treat it as a clock
    // only if no adjacent line is one.
    for (at, line) in lines.iter().enumerate() {
        let is_alone = kinds[at.saturating_sub(1)..kinds.len().min(at + 2)].iter().all(|&kind| kind != LineKind::Clock);
        if kinds[at] == LineKind::Text && is_alone && starts_with_host(line) && line.ends_with('}') {
            kinds[at] = LineKind::Clock;
        }
    }
    kinds
}

fn starts_with_host(line: &str) -> bool {
    line.split_once(' ').is_some_and(|(_, clock)| clock.starts_with('{'))
}

/// If a line has a host followed by a clock that includes that host, returns the rest of the line.
pub(super) fn after_clock(line: &str) -> Option<&str> {
    line.match_indices(" {").take(CLOCK_STARTS_MAX).find_map(|(at, _)| {
        let (before, (clock, rest)) = (&line[..at], line[at..].split_once('}')?);
        let mut names = clock.split('"').skip(1).step_by(2).map(|name| name.trim_end_matches('\\'));
        let is_host = |name: &str| {
            let prefix = before.strip_suffix(name).or_else(|| before.strip_suffix(']')?.strip_suffix(name));
            !name.is_empty() && prefix.is_some_and(|prefix| !prefix.ends_with(char::is_alphanumeric))
        };
        names.any(is_host).then_some(rest)
    })
}

/// Measures how much a line differs from the most similar of `messages`: by first word, then by
/// length.
fn dissimilarity(line: &str, messages: &[&str]) -> Option<(bool, usize)> {
    let first_word = line.split_whitespace().next();
    messages.iter().map(|other| (other.split_whitespace().next() != first_word, other.len().abs_diff(line.len()))).min()
}

/// Returns [`DELIMITER`] if the log separates executions the way ShiViz's examples do.
#[must_use]
pub fn delimiter_of(log: &str) -> Option<&'static str> {
    let separates = |line: &str| line.trim_end().strip_prefix("=== ").is_some_and(|rest| rest.ends_with(" ==="));
    log.lines().any(separates).then_some(DELIMITER)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shiviz::{import, import_all};

    /// The same two events in each format.
    const SAMPLES: [&str; 4] = [
        "a sends\na {\"a\":1}\nb hears\nb {\"a\":1, \"b\":1}\n",
        "a {\"a\":1}\na sends\nb {\"a\":1, \"b\":1}\nb hears\n",
        "[INFO] [14:37:20.543] [akka://Broadcast/user/a] {\"a\" : 1} a sends\n2014 b {\"a\":1, \"b\":1} b hears\n",
        "State 2: <Sends line 1, col 3 of module M>\n/\\ Host = a\n/\\ Clock = \"{\\\"a\\\":1}\"\n/\\ inbox = <<{1}>>\n\n\
         State 3: <Hears line 2, col 3 of module M>\n/\\ Host = b\n/\\ Clock = \"{\\\"a\\\":1,\\\"b\\\":1}\"\n/\\ inbox = <<>>\n",
    ];

    #[test]
    fn detects_each_format() {
        for (format, log) in FORMATS.iter().zip(SAMPLES) {
            assert_eq!(format_of(log), Some(format), "{log}");
            let read = import(log, None).expect("a log");
            assert_eq!((read.hosts.join(" "), read.events.len()), ("a b".into(), 2), "{log}");
            assert_eq!(read.malformed, [], "{log}");
            assert_eq!(read.messages(), [(0, 1)]);
        }
        assert_eq!(format_of("nothing of the kind\n{}\n"), None);
    }

    fn texts(log: &str) -> Vec<String> {
        import(log, None).expect("a log").events.into_iter().map(|event| event.text).collect()
    }

    #[test]
    fn each_event_keeps_its_own_text() {
        let (a, b) = ("a {\"a\":1}", "b {\"b\":1}");
        for (log, wanted) in [
            (format!("{a} sends\n{b} hears\n"), ["sends", "hears"]),
            (format!("a banner\n{a} sends\n{b} got {{\"x\":1}}\n"), ["sends", "got {\"x\":1}"]),
            (format!("the second try of the day\n{a}\nsends\n{b}\nhears\n"), ["sends", "hears"]),
            (format!("sends\n{a}\nhears\n{b}\nthe program has ended\n"), ["sends", "hears"]),
            (format!("banner\n\n{a}\nsends\n\n{b}\nhears\n"), ["sends", "hears"]),
            (format!("put {{\"x\":1}}\n{a}\ngot {{\"x\":1}}\n{b}\n"), ["put {\"x\":1}", "got {\"x\":1}"]),
            (format!("{a}\nfails:\n  at x\n{b}\nlists:\n\ty"), ["fails:\n  at x", "lists:\n\ty"]),
            (format!("fails:\n  at x\n  at y\n{a}\nhears\n{b}\n"), ["fails:\n  at x\n  at y", "hears"]),
            (format!("{a} fails:\n  at x\n{b} hears\n"), ["fails:\n  at x", "hears"]),
            (format!("{DEFAULT_REGEX}\nsends\n{a}\nhears\n{b}\n"), ["sends", "hears"]),
            ("zürich {\"zürich\":1} sends\n東京 {\"東京\":1} hears\n".to_owned(), ["sends", "hears"]),
        ] {
            assert_eq!(texts(&log), wanted, "{log}");
        }
    }

    #[test]
    fn a_stack_trace_belongs_to_its_event() {
        let (a, b) = ("a {\"a\":1}", "b {\"b\":1}");
        for text in [
            "fails\ngoroutine 1 [running]:",
            "panic: boom\n\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:7 +0x1d\nexit status 2",
            "fails\nTraceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'x'",
            "fails\njava.io.IOException: closed\n\tat A.run(A.java:3)\nCaused by: timeout\n\t... 2 more",
        ] {
            for log in [
                format!("{a}\nboots\n{b}\n{text}\n"),
                format!("boots\n{a}\n{text}\n{b}\n"),
                format!("{a} boots\n{b} {text}\n"),
            ] {
                assert_eq!(texts(&log), ["boots", text], "{log}");
                assert_eq!(import(&log, None).expect("a log").malformed, [], "{log}");
            }
        }
        let damaged = import(&format!("{a}\npanic: boom\nc {{\"c\":\nlost\n{b}\nhears\n"), None).expect("a log");
        assert_eq!((damaged.events[0].text.as_str(), damaged.malformed[0].line), ("panic: boom", 3));
    }

    #[test]
    fn line_ends_and_trailing_blanks_change_nothing() {
        for log in SAMPLES.map(str::to_owned).into_iter().chain([format!("{HOST_FIRST_REGEX}\n\n{}", SAMPLES[1])]) {
            for line_end in ["\r\n", "\r", " \t\n"] {
                assert_eq!(
                    import(&format!("\u{feff}{}", log.replace('\n', line_end)), None),
                    import(&log, None),
                    "{log}"
                );
            }
        }
    }

    #[test]
    fn an_event_without_a_text_does_not_swallow_the_next() {
        let log = import("a {\"a\":1}\nsends\nb {\"b\":1}\nc {\"c\":1}\n", None).expect("a log");
        assert_eq!((log.events.len(), log.malformed[0].line), (1, 3));
    }

    #[test]
    fn event_text_may_look_like_a_delimiter() {
        let executions = import_all("a {\"a\":1}\n=== start ===\na {\"a\":2}\nends\n", None, None).expect("a log");
        assert_eq!((executions.len(), executions[0].log.events[0].text.as_str()), (1, "=== start ==="));
    }

    #[test]
    fn splits_executions_at_delimiters() {
        let log = format!("=== first ===\n{}=== second ===\n{0}", SAMPLES[0]);
        let delimiter = delimiter_of(&log);
        assert_eq!(delimiter, Some(DELIMITER));
        let executions = import_all(&log, None, delimiter).expect("executions");
        assert_eq!(executions.iter().map(|part| part.label.as_str()).collect::<Vec<_>>(), ["first", "second"]);
        assert_eq!(delimiter_of(SAMPLES[0]), None);
        assert_eq!(delimiter_of("a === b ===\n"), None);
    }
}
