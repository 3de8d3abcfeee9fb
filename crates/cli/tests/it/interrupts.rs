//! Ctrl-C: a long command prints what it has done, and the command that does the rest.

use std::process::{Command, Stdio};
use std::time::Duration;
use std::{fs, thread};

use serde_json::Value;

use crate::calls::{call, command, data, write};

const END: &str = "9007199254740992";

/// Whether a process handles SIGINT, and has used `ticks` of CPU time.
fn is_working(pid: u32, ticks: u64) -> bool {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap();
    // The fields from the third on; see proc_pid_stat(5).
    let fields: Vec<&str> = stat.rsplit_once(") ").unwrap().1.split(' ').collect();
    assert_ne!(fields[0], "Z", "the process has ended");
    let [user_time, caught_signals] = [fields[11], fields[31]].map(|field| field.parse::<u64>().unwrap());
    caught_signals & 0b10 != 0 && user_time >= ticks
}

/// Stdout and stderr of a call that gets SIGINT while it works.
fn interrupt(line: &str) -> (String, String) {
    let child = command(line).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    while !is_working(child.id(), 5) {
        thread::sleep(Duration::from_millis(5));
    }
    assert!(Command::new("sh").args(["-c", &format!("kill -INT {}", child.id())]).status().unwrap().success());
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(130), "{line}");
    (String::from_utf8(output.stdout).unwrap(), String::from_utf8(output.stderr).unwrap())
}

/// Interrupts shard 2/3 of an endless range from seed 7. Returns its JSON, that of the printed command for ten more seeds,
/// and that of one uninterrupted call.
fn interrupt_and_resume(line: &str) -> [Value; 3] {
    let (out, err) = interrupt(&format!("{line} --seeds 7..{END} --shard 2/3 --json"));
    let first: Value = serde_json::from_str(&out).unwrap();
    let reached: u64 = first["seeds"].as_str().unwrap().strip_prefix("7..").unwrap().parse().unwrap();
    let resume = err.split_once(env!("CARGO_BIN_EXE_netsplit")).unwrap().1;
    assert!(resume.contains(&format!("--seeds {reached}..{END}")), "{err}");
    let end = (reached + 30).to_string();
    let second = serde_json::from_str(&call(&resume.replace(END, &end)).1).unwrap();
    [first, second, data(&format!("{line} --seeds 7..{end} --shard 2/3"), 0)]
}

#[test]
fn an_interrupted_exploration_and_its_resumption_add_up() {
    let parts = interrupt_and_resume("explore paxos --set nodes=4 --keep-going --random-settings");
    for field in ["tried", "steps"] {
        let [first, second, whole] = parts.each_ref().map(|part| part[field].as_u64().unwrap());
        assert_eq!(first + second, whole, "{field}");
    }
}

#[test]
fn an_interrupted_sweep_and_its_resumption_merge() {
    let line = "sweep raft-election --metric first-leader-ms --set nodes=3 --for 400ms";
    let [first, second, whole] = interrupt_and_resume(line);
    let seeds = whole["seeds"].as_str().unwrap();
    let [one, three] = [1, 3].map(|shard| data(&format!("{line} --seeds {seeds} --shard {shard}/3"), 0));
    write("interrupted.json", &format!("{one}\n{second}\n{three}\n{first}"));
    assert_eq!(data("sweep --merge interrupted.json", 0), data(&format!("{line} --seeds {seeds}"), 0));
}

#[test]
fn an_interrupted_guided_search_reports_what_a_shorter_one_would() {
    let (out, err) = interrupt("explore paxos --guided --steps 9007199254740991 --json");
    let summary: Value = serde_json::from_str(&out).unwrap();
    assert!(err.contains("cannot resume"), "{err}");
    assert_eq!(data(&format!("explore paxos --guided --steps {}", summary["steps"]), 0), summary);
}

#[test]
fn an_interrupted_exhaustive_search_claims_nothing() {
    let (out, err) = interrupt("explore paxos --exhaustive");
    assert!(out.is_empty() && err.contains("no partial result"), "{out}{err}");
}
