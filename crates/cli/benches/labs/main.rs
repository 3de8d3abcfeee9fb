//! The native benchmarks that need the labs. `cargo xtask bench` runs each part in a process of its own, and passes
//! the inputs that it saves to the page or to porcupine, so that both sides do the same work.

mod checker;
mod drawing;
mod ledger;
mod logs;
#[path = "../../../sim/benches/common/measure.rs"]
mod measure;
mod system;
mod transactions;

use std::hint::black_box;

use measure::{best_of, cpu_ms, row};
use serde_json::{Value, json};
use session::Session;
use session::run::Run;
use view::narration::Weight;

const SECOND_US: u64 = 1_000_000;
const FEW_EVENTS: u64 = 2_000;

fn main() {
    let args: Vec<String> = std::env::args().skip(1).filter(|arg| arg != "--bench").collect();
    let [part, path] = &args[..] else { return eprintln!("run this with `cargo xtask bench`") };
    let inputs: Value = match part.as_str() {
        "wasm" => catalog::catalog().iter().flat_map(|lab| seeks(lab.card.id)).collect(),
        "scrub" => [10_000, 100_000, 1_000_000].into_iter().map(scrub).collect(),
        "checker" => checker::bench(),
        "figures" => return drawing::bench(),
        "ledger" => return ledger::bench(),
        "logs" => return logs::bench(),
        "system" => return system::bench(),
        "transactions" => return transactions::bench(path),
        "memory" => json!([memory()]),
        other => return eprintln!("there is no part `{other}`"),
    };
    std::fs::write(path, inputs.to_string()).expect("the inputs can be saved");
}

fn open(run: &Run) -> Session {
    run.open().expect("a valid run")
}

/// Seeks, and reads what the page reads after a jump (`src/playground/publish.rs`).
fn seek_and_read(session: &mut Session, time_us: u64) {
    session.seek(time_us);
    let ago = |steps| session.step_count().saturating_sub(steps) + 1;
    let tell = |from, to| {
        let sentences = (ago(from)..ago(to)).filter_map(|step| session.sentence(step));
        sentences.filter(|sentence| sentence.weight > Weight::Routine).count()
    };
    if tell(750, 0) < 40 {
        black_box(tell(3_000, 750));
    }
    black_box((session.stage(), session.verdicts()));
}

/// The first 300 s of a lab, and its first hour too if so little happens that the page's fixed costs decide the ratio.
fn seeks(lab: &str) -> Vec<Value> {
    let short = seek(lab, 300);
    let long = (short["events"].as_u64() < Some(FEW_EVENTS)).then(|| seek(lab, 3_600));
    [short].into_iter().chain(long).collect()
}

fn seek(lab: &str, seconds: u64) -> Value {
    let run = Run::of_lab(catalog::catalog(), lab).expect("a listed lab");
    let end_us = seconds * SECOND_US;
    let time = |session: &mut Session| cpu_ms(|| seek_and_read(session, end_us));
    let mut session = open(&run);
    let first_ms = time(&mut session);
    // Short seeks need more rounds, above all for the browser to optimize the code.
    let rounds = ((60.0 / first_ms) as usize).clamp(4, 60);
    let events = session.step_count();
    let case = format!("{seconds} s of {lab}, {events} events");
    row(&case, "native", first_ms.min(best_of(rounds - 1, || time(&mut open(&run)))), "ms", "");
    json!({"name": case, "run": run.to_json(), "end_us": end_us, "events": events, "rounds": rounds, "digest": session.digest()})
}

/// An hour of `raft-log` in which the servers take turns to crash, one every two minutes.
fn long_run() -> Run {
    let outage = |n: u64| {
        let (node, at_us) = (format!("n{}", n % 5 + 1), (10 + 120 * n) * SECOND_US);
        [("crash", at_us), ("restart", at_us + 5 * SECOND_US)]
            .map(|(command, at_us)| json!({"at_us": at_us, "do": command, "node": node}))
    };
    let mut run = Run::of_lab(catalog::catalog(), "raft-log").expect("a listed lab");
    run.set_commands(&(0..30).flat_map(outage).collect()).expect("valid commands");
    run
}

fn scrub(events: u64) -> Value {
    let (run, case) = (long_run(), format!("raft-log, {events} events"));
    let mut session = open(&run);
    // The longest replay ends just before a keyframe, and the shortest on one.
    let (mut before_keyframe_us, mut keyframe) = (0, 0);
    session.seek_step(events - events / 32);
    while session.step_count() < events {
        let (time_us, keyframes) = (session.time_us(), session.engine_stats().keyframes);
        assert!(session.step(), "Raft never stops");
        if session.engine_stats().keyframes != keyframes {
            (before_keyframe_us, keyframe) = (time_us - 1, session.step_count());
        }
    }
    assert!(keyframe > 0, "no keyframe near the end");
    let end_us = session.time_us();
    // Evenly spread, and each far from the one before.
    let targets_us: Vec<u64> = (1..41).map(|n| end_us * (n * 25 % 41) / 41).chain([before_keyframe_us]).collect();

    let mut worst = |work: &dyn Fn(&mut Session, u64) -> f64| {
        targets_us.iter().map(|&time_us| best_of(3, || work(&mut session, time_us))).fold(0.0, f64::max)
    };
    let scrub_ms = worst(&|session, time_us| {
        // Drops the cached records.
        seek_and_read(session, (time_us + end_us / 2) % end_us);
        cpu_ms(|| seek_and_read(session, time_us))
    });
    let fork_ms = worst(&|session, time_us| {
        session.seek(time_us);
        let ms = cpu_ms(|| session.fork());
        session.set_branch("a").expect("the first branch");
        ms
    });
    let snapshot_ms = best_of(20, || {
        session.seek_step(keyframe + 1);
        cpu_ms(|| session.seek_step(keyframe))
    });
    row(&case, "snapshot", snapshot_ms, "ms", "");
    row(&case, "fork", fork_ms, "ms", "");
    row(&case, "native scrub", scrub_ms, "ms", "");
    json!({"name": case, "run": run.to_json(), "end_us": end_us, "targets_us": targets_us})
}

fn memory() -> Value {
    let (run, case, minutes) = (long_run(), "memory of raft-log", [1, 10, 60, 180]);
    let mut session = open(&run);
    for minute in minutes {
        seek_and_read(&mut session, minute * 60 * SECOND_US);
        let Some(mb) = peak_resident_mb("self") else {
            println!("note\tNative memory is left out: it is only measured on Linux.");
            break;
        };
        row(case, &format!("native, {minute} min"), mb, "MB", "native, 60 min");
    }
    json!({"name": case, "run": run.to_json(), "minutes": minutes})
}

/// Returns the peak memory of a process, given as its id or as `self`.
fn peak_resident_mb(process: &str) -> Option<f64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let kib: f64 = status.split_once("VmHWM:")?.1.split_whitespace().next()?.parse().ok()?;
    Some(kib * 1_024.0 / 1e6)
}
