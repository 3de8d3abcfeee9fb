//! Tours, ShiViz logs and Jepsen histories from outside: a result or a one-line error, never a panic.
//!
//! Each file of `fixtures/corpus` is read as it is (`ok-*` must be accepted, the others refused), and the good ones again with
//! random edits. `decoders.rs` does the same for links and commands.

use formats::jepsen::{self, Format};
use formats::shiviz;
use histories::Object;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde_json::Value;
use tours::{Player, link};

use crate::decoders::{corpus, effort, one_line};

/// Whether the tour is accepted. If so, each of its steps opens.
fn tour(text: &str) -> bool {
    if let Ok(packed) = link::encode_verbatim(text) {
        assert_eq!(link::decode(&packed).unwrap(), text);
    }
    let player = scenario::read_tour(catalog::catalog(), text).and_then(Player::new);
    let Ok(mut player) = player.inspect_err(|error| one_line(&error.as_input())) else { return false };
    for index in 0..player.plan().stops.len() {
        let scene = player.enter(index);
        let mut session = scene.run.open().unwrap();
        session.seek(scene.time_us);
        player.look(&session);
    }
    true
}

/// Whether the log is accepted without malformed lines. Whatever was read can be drawn.
fn import(text: &str) -> bool {
    let Ok(executions) = shiviz::import_all(text, None, None).inspect_err(one_line) else { return false };
    for shiviz::Execution { log, .. } in &executions {
        let events = log.events.len() as u64;
        assert!(log.concurrent_pairs() <= events * events.saturating_sub(1) / 2);
        assert!(log.messages().iter().all(|&(from, to)| from != to && u64::from(from.max(to)) < events));
        drop(log.space_time());
    }
    executions.iter().all(|execution| execution.log.malformed.is_empty())
}

/// Whether the history has operations in some format, for some model. A violation names one of its lines.
fn history(text: &str) -> bool {
    // A lone carriage return ends a line too.
    let lines = text.replace("\r\n", "\n").replace('\r', "\n").lines().count();
    let mut accepted = false;
    for (_, format) in Format::ALL {
        for (_, object) in Object::ALL {
            if let Ok(report) = jepsen::check(text, format, object, &Value::Null, 10_000).inspect_err(one_line) {
                assert_eq!(report.first_unexplained.is_some(), report.linearizable == Some(false));
                assert!(report.first_unexplained.is_none_or(|line| (1..=lines).contains(&line)));
                accepted |= report.operations > 0;
            }
        }
    }
    accepted
}

#[test]
fn every_file_of_the_corpus_is_refused_or_good() {
    let mut wrong = Vec::new();
    for (folder, accepts) in [("tours", tour as fn(&str) -> bool), ("imports", import), ("histories", history)] {
        for (name, bytes) in corpus(folder) {
            println!("{folder}/{name}");
            if accepts(&String::from_utf8_lossy(&bytes)) != name.starts_with("ok-") {
                wrong.push(format!("{folder}/{name}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[derive(Clone, Debug)]
enum Edit {
    /// Replaces so many characters.
    Splice(usize, String),
    /// Replaces a number, which mostly leaves the syntax intact.
    Number(&'static str),
    CopyLine(Index),
    SwapLine(Index),
    RemoveLine,
    Truncate,
}

impl Edit {
    fn apply(&self, text: &str, at: Index) -> String {
        let mut parts: Vec<&str> = match self {
            Self::Splice(..) | Self::Number(_) | Self::Truncate => text.split_inclusive(|_| true).collect(),
            _ => text.split_inclusive('\n').collect(),
        };
        parts.push("");
        let (count, at) = (parts.len(), at.index(parts.len()));
        match self {
            Self::Splice(length, with) => drop(parts.splice(at..count.min(at + length), [with.as_str()])),
            Self::Number(number) => {
                let is_digit = |part: &str| part.parse::<u8>().is_ok();
                let digits = parts[at..].iter_mut().skip_while(|part| !is_digit(part));
                for (place, digit) in digits.take_while(|part| is_digit(part)).enumerate() {
                    *digit = if place == 0 { number } else { "" };
                }
            }
            Self::CopyLine(from) => parts.insert(at, parts[from.index(count)]),
            Self::SwapLine(other) => parts.swap(at, other.index(count)),
            Self::RemoveLine => parts[at] = "",
            Self::Truncate => parts.truncate(at),
        }
        parts.concat()
    }
}

/// One of the texts, after up to three edits.
fn damaged(texts: Vec<String>) -> impl Strategy<Value = String> {
    let numbers = vec!["0", "1", "2", "3", "-1", "0.5", "1e999", "4294967296", "18446744073709551615", "[]", "null"];
    let edit = prop_oneof![
        4 => (0..4_usize, "[\\[\\]{}()\"'\\\\#:=,.*_u \n\r\0é🙂\u{2028}]{0,3}").prop_map(|(cut, put)| Edit::Splice(cut, put)),
        6 => select(numbers).prop_map(Edit::Number),
        1 => any::<Index>().prop_map(Edit::CopyLine),
        2 => any::<Index>().prop_map(Edit::SwapLine),
        2 => Just(Edit::RemoveLine),
        1 => Just(Edit::Truncate),
    ];
    (select(texts), prop::collection::vec((edit, any::<Index>()), 1..4))
        .prop_map(|(text, edits)| edits.iter().fold(text, |text, (edit, at)| edit.apply(&text, *at)))
}

fn good(folder: &str) -> Vec<String> {
    let files = corpus(folder).into_iter().filter(|(name, _)| name.starts_with("ok-"));
    files.map(|(_, bytes)| String::from_utf8(bytes).unwrap()).collect()
}

fn built_in_tours() -> Vec<String> {
    catalog::catalog().tours.iter().map(|tour| tour.text().unwrap().to_owned()).collect()
}

proptest! {
    #![proptest_config(effort(1_500))]

    #[test]
    fn a_damaged_tour_plays_or_is_refused(text in prop_oneof![29 => damaged(good("tours")), 1 => damaged(built_in_tours())]) {
        tour(&text);
    }

    #[test]
    fn a_damaged_tour_link_plays_or_is_refused(text in damaged(good("tours").iter().map(|text| link::encode_verbatim(text).unwrap()).collect())) {
        if let Ok(text) = link::decode(&text).inspect_err(one_line) {
            tour(&text);
        }
    }

    #[test]
    fn a_damaged_log_is_imported_or_refused(text in damaged(good("imports"))) {
        import(&text);
    }

    #[test]
    fn a_damaged_history_is_checked_or_refused(text in damaged(good("histories"))) {
        history(&text);
    }
}
