//! In every lab, the caption names each move, and shows no sentence whose predicate is false.
//!
//! The transcript tests apply the same checks to more moves in fewer labs, and print them for review. See `docs/WRITING-A-LAB.md`.

use lab::Entry;
use netsplit_player::{CaptionSource, Event, Selection};
use serde_json::Value;
use view::geometry::Point;

use super::moves::{Moves, repair};
use super::{entries, entry};
use crate::page::Page;

/// A reader who makes moves and watches the caption.
struct Reader {
    page: Page,
    /// The viewing time of the latest move.
    moved_ms: f64,
    /// The caption and the status that were printed last, without their digits.
    printed: String,
}

impl Reader {
    /// Opens a lab, and watches it for a while. Labels refresh in every frame, so each check sees the caption of its moment.
    fn open(entry: &'static Entry, wait_ms: u32) -> Self {
        let mut page = Page::of_lab(entry);
        page.frame_ms = 100.0;
        page.wait(wait_ms);
        Self { page, moved_ms: 0.0, printed: String::new() }
    }

    fn place(&self) -> String {
        let run = self.page.session().run();
        format!("{} after {}: {:?}", run.entry.info.id, run.to_json()["commands"], self.page.caption())
    }

    /// Checks the caption right after a move, and then watches.
    fn follow(&mut self, made: &str, watch_ms: f64) {
        println!("> {made}");
        self.moved_ms = self.page.host.now_ms;
        self.printed.clear();

        let session = self.page.session();
        let caption = self.page.caption();
        let latest = session.latest_move().unwrap();
        let is_concluded = caption.source == CaptionSource::Guide && session.progress().shown_step >= latest.step;
        let is_named = caption.title == session.name_move(&latest) && caption.source == CaptionSource::Answer;
        assert!(is_named || is_concluded || caption.source == CaptionSource::Violation, "{}", self.place());
        self.watch(watch_ms);
    }

    fn watch(&mut self, watch_ms: f64) {
        let until_ms = self.page.host.now_ms + watch_ms;
        while self.page.host.now_ms < until_ms {
            self.check_truth();
            self.print_changes();
            self.page.frame();
        }
    }

    fn check_truth(&self) {
        let caption = self.page.caption();
        assert!(!caption.title.is_empty(), "{}", self.place());
        if let Some(basis) = caption.basis {
            assert!(basis.holds(&self.page.session().facts()), "{}", self.place());
        }
    }

    fn print_changes(&mut self) {
        let caption = self.page.caption();
        let button = caption.next_step.as_ref().map(|step| format!(" [{}]", step.label)).unwrap_or_default();
        let words = format!("{:?}: {} / {}{button}", caption.source, caption.title, caption.text);
        let status = self.page.run().status().map(|line| line.brief).unwrap_or_default();
        let gist: String = format!("{words}{status}").chars().filter(|it| !it.is_ascii_digit() && *it != '.').collect();
        if gist == self.printed {
            return;
        }

        let headlines = self.page.stage().scene.iter().flat_map(|scene| &scene.headlines);
        let figures = headlines.map(|it| match &it.before {
            Some(before) => format!("{}: {before} → {}; ", it.label, it.value),
            None => format!("{}: {}; ", it.label, it.value),
        });
        let seconds = (self.page.host.now_ms - self.moved_ms) / 1e3;
        println!("  {seconds:4.1} s {words}  | {}{status}", figures.collect::<String>());
        self.printed = gist;
    }

    /// Selects each node in turn. Each must say something about itself.
    fn ask_nodes(&mut self) {
        let ids: Vec<String> = self.page.stage().nodes.iter().map(|node| node.id.clone()).take(9).collect();
        for id in ids {
            self.page.send(Event::Select(Some(Selection::Node(id.clone()))));
            let caption = self.page.caption();
            if self.page.run().violation().is_none() {
                assert_eq!(caption.source, CaptionSource::Selection, "{id} in {}", self.place());
                println!("    ? {id}: {} / {}", caption.title, caption.text);
            }
        }
        self.page.send(Event::Select(None));
    }
}

/// The labs in `NETSPLIT_LAB`, or else the home page's.
fn reviewed_entries() -> Vec<&'static Entry> {
    if std::env::var_os("NETSPLIT_LAB").is_some() { entries() } else { vec![entry("raft-election")] }
}

fn number_in(variable: &str, default: u8) -> u8 {
    std::env::var(variable).map_or(default, |text| text.parse().unwrap())
}

#[test]
fn every_random_move_is_named_and_no_sentence_outlasts_its_predicate() {
    for entry in entries() {
        let mut reader = Reader::open(entry, 2_000);
        let mut moves = Moves::new(number_in("NETSPLIT_SEED", 1));
        println!("== {}", entry.info.id);
        for _ in 0..3 {
            let made = moves.make_any(&mut reader.page).unwrap_or_else(|| panic!("no move: {}", reader.place()));
            reader.follow(&made, 4_000.0);
        }
        reader.ask_nodes();
    }
}

#[test]
fn transcript_of_single_moves() {
    for entry in reviewed_entries() {
        let mut moves = Moves::new(number_in("NETSPLIT_SEED", 1));
        for kind in Moves::kinds(&Reader::open(entry, 0).page) {
            let mut reader = Reader::open(entry, 5_000 + 100 * moves.below(30) as u32);
            let Some(made) = moves.make(&mut reader.page, kind) else { continue };
            println!("== {} {kind}", entry.info.id);
            reader.follow(&made, 20_000.0);
            if moves.below(4) == 0 {
                reader.ask_nodes();
            }
            if let Some(command) = repair(&reader.page) {
                reader.page.send(Event::ExecuteJson(command.clone()));
                reader.follow(&command.to_string(), 12_000.0);
            }
        }
    }
}

#[test]
fn transcript_of_random_pairs() {
    for entry in reviewed_entries() {
        let mut moves = Moves::new(number_in("NETSPLIT_SEED", 1));
        for pair in 1..=number_in("NETSPLIT_PAIRS", 20) {
            let mut reader = Reader::open(entry, 5_000 + 100 * moves.below(30) as u32);
            println!("== {} pair {pair}", entry.info.id);
            for watch_ms in [8_000.0, 15_000.0] {
                let made = moves.make_any(&mut reader.page).unwrap();
                reader.follow(&made, watch_ms);
            }
            if pair % 4 == 0 {
                reader.ask_nodes();
            }
        }
    }
}

/// `NETSPLIT_MOVES` is a JSON list. A number is a viewing time in ms, `"press"` presses the guide's button, `"next"` the
/// answer's, and `"ask"` selects each node. An object is a command, or a drag as the other transcripts print it.
#[test]
fn transcript_of_given_moves() {
    let script = std::env::var("NETSPLIT_MOVES").unwrap_or_else(|_| r#"[5000, "press", 15000]"#.to_owned());
    let script: Vec<Value> = serde_json::from_str(&script).unwrap();
    for entry in reviewed_entries() {
        let mut reader = Reader::open(entry, 0);
        println!("== {}", entry.info.id);
        for item in &script {
            if let Some(watch_ms) = item.as_f64() {
                reader.watch(watch_ms);
                continue;
            }

            let applied = reader.page.session().applied();
            match (item.as_str(), item["drag"].as_str()) {
                (Some("press"), _) => _ = reader.page.press(),
                (Some("next"), _) => _ = reader.page.send(Event::TakeNextStep),
                (Some("ask"), _) => reader.ask_nodes(),
                (_, Some(node)) => {
                    let spot = Point::new(item["to"][0].as_f64().unwrap(), item["to"][1].as_f64().unwrap());
                    reader.page.drag(node, spot);
                }
                _ => _ = reader.page.send(Event::ExecuteJson(item.clone())),
            }
            if reader.page.session().applied() > applied {
                reader.follow(&item.to_string(), 0.0);
            }
        }
    }
}
