//! The sizes of animated figures: an election among five servers, and each lab's starter story.

use figures::animation::{self, Options, Storyboard};
use scenario::editor::starter;
use tours::Plan;

use crate::measure::{cpu_ms, row};

const OUTAGE: &str = include_str!("../../../../docs/examples/outage.netsplit");
/// The level that gzip uses by default.
const COMPRESSION_LEVEL: u8 = 6;

pub fn bench() {
    measure("the outage of five Raft servers", OUTAGE);
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().expect("a native lab is loaded");
        let run = catalog::opening_run(entry).and_then(session::Run::into_plain).expect("a valid opening");
        let text = starter(catalog::catalog(), &run, catalog::starter_story(entry.info.id));
        measure(&format!("the starter story of {}", entry.info.id), &text);
    }
}

fn measure(case: &str, text: &str) {
    let tour = scenario::read_tour(catalog::catalog(), text).expect("a valid story");
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).expect("a plan"), None).expect("a short story");
    let mut svg = String::new();
    let drawing_ms = cpu_ms(|| svg = animation::draw(&storyboard, text, Options::default()).expect("a small file").svg);

    let compressed = miniz_oxide::deflate::compress_to_vec(svg.as_bytes(), COMPRESSION_LEVEL);
    row(case, "file", svg.len() as f64 / 1e3, "KB", "");
    row(case, "compressed", compressed.len() as f64 / 1e3, "KB", "");
    row(case, "drawing", drawing_ms, "ms", "");
}
