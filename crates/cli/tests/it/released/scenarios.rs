//! The runs that releases made of scenarios still open and replay. `outcomes` checks what their texts play today.
//!
//! Each line of `scenarios.jsonl` has a scenario's `source`, its `text`, and the `run` that the release made of it. Recording
//! adds the run to each line that has none.

use std::sync::Once;

use rayon::prelude::*;
use serde_json::Value;
use session::Run;

use super::{call, folder, id, is_recording};

const FILE: &str = "scenarios.jsonl";

pub fn read() -> Vec<Value> {
    static RECORD: Once = Once::new();
    if is_recording() {
        RECORD.call_once(record_missing_runs);
    }
    read_pins()
}

fn read_pins() -> Vec<Value> {
    let text = std::fs::read_to_string(folder().join(FILE)).unwrap();
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn record_missing_runs() {
    let scenario_file = format!("{}/released.netsplit", env!("CARGO_TARGET_TMPDIR"));
    let mut pins = read_pins();
    for pin in pins.iter_mut().filter(|pin| pin.get("run").is_none()) {
        std::fs::write(&scenario_file, pin["text"].as_str().unwrap()).unwrap();
        let (_, results) = call("run {tmp}/released.netsplit --json");
        let result = results.first().unwrap_or_else(|| panic!("the release refuses {pin}"));
        pin["run"] = session::link::decode(catalog::catalog(), id(&result["run"])).unwrap().to_json();
    }

    let text: String = pins.iter().map(|pin| format!("{pin}\n")).collect();
    std::fs::write(folder().join(FILE), text).unwrap();
}

#[test]
fn the_run_of_every_released_scenario_opens_and_replays() {
    let pins = read();
    assert!(pins.len() >= 990);

    pins.par_iter().for_each(|pin| {
        let run = Run::from_json(catalog::catalog(), &pin["run"]).unwrap_or_else(|error| panic!("{pin}: {error}"));
        let mut session = run.open().unwrap();
        if run.revision == run.entry.info.revision {
            assert_eq!(session.check_end(), Ok(()), "{pin}");
        }
    });
}
