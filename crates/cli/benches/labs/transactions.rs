//! The time and peak memory of `check-history` on 100,000 list-append transactions.
//!
//! `NETSPLIT_BASELINE` names another build of the command line, which then takes turns with this one. Linux only.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, fs, thread};

use serde_json::{Value, json};
use sim::hash::mix;

use crate::measure::row;
use crate::peak_resident_mb;

const TRANSACTIONS: usize = 100_000;
const CLIENTS: u64 = 10;
/// The keys in use at a time, and the appends after which one is retired.
const KEYS: usize = 10;
const APPENDS_PER_KEY: u64 = 32;
const ROUNDS: usize = 3;

/// Writes the history to `path`, and measures each build on it.
pub fn bench(path: &str) {
    if peak_resident_mb("self").is_none() {
        return println!("note\tTransactions are left out: they are only measured on Linux.");
    }
    let text = history();
    let case = format!("{TRANSACTIONS} transactions, {} MB", text.len() / 1_000_000);
    fs::write(path, text).expect("the history can be saved");
    let mut builds = vec![("netsplit", env!("CARGO_BIN_EXE_netsplit").to_owned())];
    builds.extend(env::var("NETSPLIT_BASELINE").map(|program| ("baseline", program)));
    let mut best = vec![(f64::INFINITY, 0.0); builds.len()];
    for _ in 0..ROUNDS {
        for ((_, program), (best_ms, best_mb)) in builds.iter().zip(&mut best) {
            let (ms, mb) = check(program, path);
            (*best_ms, *best_mb) = (ms.min(*best_ms), mb.max(*best_mb));
        }
    }
    let baseline = if builds.len() > 1 { "baseline" } else { "" };
    for ((name, _), (ms, mb)) in builds.iter().zip(best) {
        row(&format!("{case}: time"), name, ms, "ms", baseline);
        row(&format!("{case}: memory"), name, mb, "MB", baseline);
    }
}

/// Returns the CPU time of one check in ms, and its peak memory in MB.
fn check(program: &str, path: &str) -> (f64, f64) {
    let (before_ms, mut peak_mb) = (children_cpu_ms(), 0.0);
    let mut child =
        Command::new(program).args(["check-history", path]).stdout(Stdio::piped()).spawn().expect("a program");
    // The kernel keeps the peak, so it is enough to read it shortly before the exit.
    while child.try_wait().expect("a child").is_none() {
        peak_mb = peak_resident_mb(&child.id().to_string()).unwrap_or(peak_mb);
        thread::sleep(Duration::from_millis(2));
    }
    assert!(child.wait_with_output().expect("its output").stdout.starts_with(b"valid"));
    (children_cpu_ms() - before_ms, peak_mb)
}

/// Reads `cutime` and `cstime`, which count ticks of 10 ms.
fn children_cpu_ms() -> f64 {
    let stat = fs::read_to_string("/proc/self/stat").expect("Linux");
    let fields = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
    fields.skip(13).take(2).map(|ticks| 10.0 * ticks.parse::<f64>().expect("a number")).sum()
}

/// Clients run transactions of one to four steps, half of them reads. Each takes effect at its completion.
fn history() -> String {
    let mut draws = 0;
    let mut draw = |below: u64| {
        draws += 1;
        mix(draws) % below
    };
    // The keys in use, each with its number of appends.
    let mut keys: Vec<(u64, u64)> = (0..KEYS as u64).map(|key| (key, 0)).collect();
    let (mut lists, mut open) = (BTreeMap::<u64, Vec<Value>>::new(), BTreeMap::<u64, Vec<Value>>::new());
    let (mut text, mut invoked) = (String::new(), 0);
    while invoked < TRANSACTIONS || !open.is_empty() {
        let process = draw(CLIENTS);
        let mut log = |kind: &str, steps: &[Value]| {
            text += &format!("{}\n", json!({"process": process, "type": kind, "f": "txn", "value": steps}));
        };
        if let Some(mut steps) = open.remove(&process) {
            for step in &mut steps {
                let list = lists.entry(step[1].as_u64().expect("a key")).or_default();
                if step[0] == "r" { step[2] = list.clone().into() } else { list.push(step[2].clone()) }
            }
            log("ok", &steps);
        } else if invoked < TRANSACTIONS {
            let mut steps = Vec::new();
            for _ in 0..=draw(4) {
                let (key, appends) = &mut keys[draw(KEYS as u64) as usize];
                if *appends == APPENDS_PER_KEY {
                    (*key, *appends) = (*key + KEYS as u64, 0);
                }
                let is_read = draw(2) == 0;
                *appends += u64::from(!is_read);
                steps.push(if is_read { json!(["r", key, null]) } else { json!(["append", key, appends]) });
            }
            log("invoke", &steps);
            open.insert(process, steps);
            invoked += 1;
        }
    }
    text
}
