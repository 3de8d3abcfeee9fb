//! A number that a tour step or a caption quotes equals the one on the stage, wherever both name the same figure.
//!
//! A sentence names a figure if it has the key words of its label and a quantity in its unit. A plain count must stand beside one of those words.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use lab::info::pace::Pace;
use regex_lite::Regex;
use session::{Run, Session};
use tours::words;

use crate::systems::entries;
use crate::tours::{follow, player, shelf, show};

/// Words of labels that say nothing about the figure.
const FILLERS: &[&str] = &["last", "latest", "mean", "with", "that", "from", "this", "time", "share"];

/// Parts of sentences that resemble a headline, but quote something else.
const OTHER_FIGURES: &[&str] = &[
    // Settings and objectives.
    "more than 20 ms off",
    "slow for 1 % of its replies",
    "gets 600 ms in all",
    "v2 fails 1 % of its requests",
    "v2 fails 80 % of its requests",
    "failed at 5 % and was rolled back",
    "50 ms later it asks",
    "800 ms after its append",
    "each step takes 1 ms",
    "after every 100 ms of work",
    "Its objectives",
    // Other figures, and other periods.
    "is 25 ms ahead",
    "24 ÷ 5",
    "eight threads lasted",
    "space amplification",
    "One request became",
    "customer requests to DynamoDB",
];

/// A number that names a thing.
static ORDINAL: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(event|version) \d+").unwrap());

static QUANTITY: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(about |nearly |almost |over |under )?(?:^|[ (])?\b(\d[\d,]*(?:\.\d+)?)(?: of \d+)? ?(%|ms\b|s\b|seconds|/s|(?:\w+ )?(?:a|per) second|×|times)?").unwrap()
});

#[derive(Clone, Copy, Debug, PartialEq)]
enum Unit {
    Count,
    Percent,
    Milliseconds,
    Rate,
    Factor,
}

struct Quantity {
    value: f64,
    unit: Unit,
    tolerance: f64,
    /// The two words after it.
    nouns: String,
}

fn quantities(text: &str) -> Vec<Quantity> {
    let text = text.to_lowercase().replace(['\u{a0}', '\u{202f}'], " ");
    let text = ORDINAL.replace_all(&text, "$1");
    let read = |found: regex_lite::Captures<'_>| {
        let (unit, scale) = match found.get(3).map(|unit| unit.as_str()) {
            None => (Unit::Count, 1.0),
            Some("%") => (Unit::Percent, 1.0),
            Some("ms") => (Unit::Milliseconds, 1.0),
            Some("s" | "seconds") => (Unit::Milliseconds, 1_000.0),
            Some("×" | "times") => (Unit::Factor, 1.0),
            Some(_) => (Unit::Rate, 1.0),
        };
        let value = found[2].replace(',', "").parse::<f64>().unwrap() * scale;
        let decimals = found[2].split_once('.').map_or(0, |(_, fraction)| fraction.len() as i32);
        let tolerance = if found.get(1).is_some() { value * 0.15 } else { scale * 0.5 * 0.1_f64.powi(decimals) };
        let nouns = text[found.get(0).unwrap().end()..].split_whitespace().take(2).collect::<Vec<_>>().join(" ");
        Quantity { value, unit, tolerance, nouns }
    };
    QUANTITY.captures_iter(&text).map(read).collect()
}

/// The stems of a label's key words.
fn key_words(label: &str) -> Vec<String> {
    let label = label.to_lowercase();
    let words = label.split(|it: char| !it.is_alphanumeric());
    words
        .filter(|word| (word.len() > 3 || word.starts_with("p9")) && !FILLERS.contains(word))
        .map(|word| word.trim_end_matches('s').chars().take(4).collect())
        .collect()
}

/// Whether a sentence agrees with one of a figure's values, or `None` if it does not quote that figure.
fn agrees(sentence: &str, label: &str, values: &[&str]) -> Option<bool> {
    let (keys, lowercase) = (key_words(label), sentence.to_lowercase());
    let shown: Vec<_> = values.iter().flat_map(|value| quantities(value)).collect();
    let unit = shown.first()?.unit;
    let named = keys.iter().filter(|key| lowercase.contains(*key)).count();
    let needed = if unit == Unit::Count { keys.len() } else { keys.len().div_ceil(2) };
    let mut quoted = quantities(sentence);
    quoted.retain(|it| it.unit == unit && (unit != Unit::Count || keys.iter().any(|key| it.nouns.contains(key))));
    let is_shown = |it: &Quantity| shown.iter().any(|shown| (shown.value - it.value).abs() <= it.tolerance);
    (named >= needed.max(1) && !quoted.is_empty()).then(|| quoted.iter().any(is_shown))
}

/// The labels and values of the headlines.
fn figures(session: &Session) -> Vec<(String, String)> {
    let scene = session.stage().scene;
    scene.iter().flat_map(|scene| &scene.headlines).map(|it| (it.label.to_string(), it.value.clone())).collect()
}

#[derive(Default)]
struct Audit {
    compared: usize,
    /// The places and labels that are in `problems`.
    reported: BTreeSet<(String, String)>,
    problems: Vec<String>,
}

impl Audit {
    fn check(&mut self, place: &str, text: &str, figures: &[(String, String)]) {
        for sentence in text.split(". ").flat_map(str::lines) {
            if OTHER_FIGURES.iter().any(|part| sentence.contains(part)) {
                continue;
            }
            let values =
                |label: &str| figures.iter().filter(|it| it.0 == label).map(|it| it.1.as_str()).collect::<Vec<_>>();
            let named: Vec<_> = figures
                .iter()
                .filter_map(|(label, _)| Some((label, agrees(sentence, label, &values(label))?)))
                .collect();
            let Some(&(label, _)) = named.first() else { continue };
            self.compared += 1;
            if named.iter().all(|(_, agrees)| !agrees) && self.reported.insert((place.to_owned(), label.clone())) {
                self.problems
                    .push(format!("{place}: “{sentence}”, but “{label}” shows {}", values(label).join(", then ")));
            }
        }
    }

    fn finish(self) {
        println!("{} sentences quote a figure", self.compared);
        assert!(self.problems.is_empty(), "\n{}\n", self.problems.join("\n"));
        assert!(self.compared > 0 || entries().len() < catalog::catalog().iter().len());
    }
}

#[test]
fn the_audit_tells_agreement_from_disagreement_and_from_other_numbers() {
    let judge = |sentence| agrees(sentence, "Busiest server's share", &["21 %"]);
    assert_eq!(judge("The busiest server has 40 % of the keys"), Some(false));
    assert_eq!(judge("The busiest has about 20 %"), Some(true));
    assert_eq!(judge("The busiest server has 40 keys"), None);
    assert_eq!(agrees("The wait is 1.2 s", "Wait", &["1210 ms"]), Some(true));
    assert_eq!(agrees("n3 saw 2 stale reads", "Stale reads", &["0"]), Some(false));
}

/// A step's words are on screen from its start to its end, and its answer at the end.
#[test]
fn tour_steps_quote_the_stage() {
    let mut audit = Audit::default();
    for tour in shelf() {
        let mut player = player(tour.id);
        for index in 0..player.tour().steps.len() {
            let (start, end) = (figures(&show(player.enter(index))), figures(&follow(&mut player, index)));
            let (step, place) = (&player.tour().steps[index], format!("{}, step {}", tour.id, index + 1));
            if step.reveal.shows(render::layout::reveal::Part::Figures) {
                audit.check(&place, step.prediction.as_ref().map_or("", |asked| &asked.reveal), &end);
                audit.check(&place, &words::plain(&step.words), &[start, end].concat());
            }
        }
    }
    audit.finish();
}

#[test]
fn captions_quote_the_stage_all_through_the_guide() {
    let mut audit = Audit::default();
    for entry in entries() {
        let mut session = Run::of_opening(entry).unwrap().open().unwrap();
        session.go_to_opening();
        for second in 0..60 {
            let goal = session.goal();
            if let Some((_, commands)) =
                goal.actions.first().filter(|(label, _)| second % 10 == 2 && *label != goal.pressed)
            {
                session.execute_all(commands).unwrap();
            }
            session.seek(session.time_us() + Pace::of(entry.info).window_us / 4);
            let (goal, figures) = (session.goal(), figures(&session));
            let callout = session.stage().scene.and_then(|scene| scene.callout.clone());
            for text in callout.into_iter().flat_map(|it| [it.title, it.text]).chain([goal.title, goal.text]) {
                audit.check(entry.info.id, &text, &figures);
            }
        }
    }
    audit.finish();
}
