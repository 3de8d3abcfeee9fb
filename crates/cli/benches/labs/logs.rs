//! The time to read a ShiViz log, which should grow in proportion to its length.

use std::hint::black_box;

use formats::shiviz::{Export, import};
use session::Run;

use crate::measure::{best_of, cpu_ms, row};

const ROUNDS: usize = 5;

pub fn bench() {
    let case = "reading a ShiViz log of Raft";
    row(case, "30 s", read_ms(30), "ms", "");
    row(case, "four times as long", read_ms(120), "ms", "30 s");
}

fn read_ms(seconds: u64) -> f64 {
    let mut session = crate::open(&Run::of_lab(catalog::catalog(), "raft-log").expect("a listed lab"));
    session.seek(seconds * crate::SECOND_US);

    let mut export = Export::new(session.processes());
    let mut text = String::new();
    for step in 1..=session.step_count() {
        text.extend(export.lines(&session.moment(step).expect("a past step")).expect("a step that can be exported"));
    }

    let read = || {
        let log = import(&text, None).expect("our own export");
        black_box((log.messages().len(), log.concurrent_pairs()));
    };
    best_of(ROUNDS, || cpu_ms(read))
}
