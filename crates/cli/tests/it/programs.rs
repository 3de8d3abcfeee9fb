//! `netsplit test` with real processes. The workloads and their checks are tested in the crate `maelstrom`.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use serde_json::Value;

use crate::calls::{command, empty_folder, finish, refused};

/// A shell function that answers the request in `$line` by swapping its addresses and renaming two fields.
const REPLY: &str = r#"reply() { printf '%s\n' "$line" |
  sed -E 's/"src":("[^"]*"),"dest":("[^"]*")/"src":\2,"dest":\1/; s/"type":"([a-z]*)"/"type":"\1_ok"/; s/"msg_id"/"in_reply_to"/'; }"#;

pub const ECHO: &str = "while read -r line; do reply; done";

/// Writes the executable `node`. A child process does it, so that no test's fork can inherit the file while it is open.
pub fn write_node(folder: &Path, script: &str) {
    let text = format!("#!/bin/sh\n{REPLY}\n{script}\n");
    let write = ["-c", "printf %s \"$0\" > node && chmod +x node", &text];
    assert!(Command::new("sh").args(write).current_dir(folder).status().unwrap().success());
}

/// A folder with a node that leaves a child running, and notes both process ids.
fn folder_with(name: &str, script: &str) -> PathBuf {
    let folder = empty_folder(name);
    write_node(&folder, &format!("sleep 600 >/dev/null 2>&1 &\necho $$ $! >> pids\n{script}"));
    folder
}

fn test_in(folder: &Path, flags: &str) -> Command {
    let mut command = command(&format!("test -w echo --bin node --node-count 2 --rate 20 {flags}"));
    command.current_dir(folder);
    command
}

/// Asserts that every noted process has ended. An orphan may stay a zombie until it is reaped.
fn assert_none_left(folder: &Path) {
    let pids = fs::read_to_string(folder.join("pids")).unwrap();
    let is_running =
        |pid: &str| fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| !stat.contains(") Z "));
    for _ in 0..1_000 {
        if !pids.split_whitespace().any(is_running) {
            return;
        }
        sleep(Duration::from_millis(20));
    }
    panic!("some of {pids} are still running");
}

#[test]
fn a_correct_node_passes_and_leaves_its_files() {
    let folder = folder_with("correct-node", &format!("echo started >&2\n{ECHO}"));
    let (code, out, err) = finish(&mut test_in(&folder, "--time-limit 1 --test-count 2 --log-stderr --json"));
    assert_eq!((code, err.matches("n1: started").count()), (0, 2), "{out}{err}");
    let results: Vec<Value> = out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!([&results[0]["seed"], &results[1]["seed"]], [1, 2]);
    let store = folder.join(results[1]["store"].as_str().unwrap());
    let read = |name: &str| fs::read_to_string(store.join(name)).unwrap();
    assert_eq!(results[1]["functions"]["echo"]["ok"], read("history.jsonl").matches(r#""type":"ok""#).count());
    assert_eq!(serde_json::from_str::<Value>(&read("result.json")).unwrap(), results[1]);
    assert!(read("n0.log").ends_with(" started\n") && read("messages.jsonl").contains("init_ok"));
    assert_none_left(&folder);
}

#[test]
fn a_failing_node_is_named_with_the_reason_and_stopped() {
    for (name, script, words) in [
        ("wrong", "while read -r line; do reply | sed s/Please/Do/; done", "wrong-echo"),
        (
            "crash",
            "read -r line; reply; echo 'panic: oops' >&2; exit 3",
            "exited during the test (exit status: 3)\n    stderr: panic: oops",
        ),
        (
            "chatty",
            "printf '\\033[31mready\\n'; cat >/dev/null",
            r#"printed "\u001b[31mready", which is not a message"#,
        ),
        ("hung", "read -r line; reply; sleep 600", "printed nothing in the last"),
        ("endless", "cat /dev/zero", "printed 16 MiB without ending the line"),
    ] {
        let folder = folder_with(&format!("{name}-node"), script);
        let (code, out, _) = finish(&mut test_in(&folder, "--time-limit 1"));
        assert!(code == 1 && out.starts_with("invalid") && out.contains(words), "{name}: {out}");
        assert_none_left(&folder);
    }
}

#[test]
fn a_signal_stops_the_nodes_and_keeps_the_history() {
    for signal in ["INT", "TERM"] {
        let folder = folder_with(&format!("node-{signal}"), "while read -r line; do echo >> requests; reply; done");
        let child = test_in(&folder, "--time-limit 600").stdout(Stdio::piped()).spawn().unwrap();
        while fs::read(folder.join("requests")).unwrap_or_default().len() < 6 {
            sleep(Duration::from_millis(10));
        }
        assert!(Command::new("sh").args(["-c", &format!("kill -{signal} {}", child.id())]).status().unwrap().success());
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(130));
        assert!(output.stdout.starts_with(b"unknown: the test was interrupted"));
        assert!(fs::read_to_string(folder.join("store/echo-1/history.jsonl")).unwrap().contains(r#""type":"ok""#));
        assert_none_left(&folder);
    }
}

#[test]
fn bad_flags_and_programs_are_refused() {
    let folder = folder_with("unusable-node", ECHO);
    fs::set_permissions(folder.join("node"), fs::Permissions::from_mode(0o644)).unwrap();
    for (flags, words) in [
        ("--bin unusable-node/node", "chmod +x"),
        ("--bin unusable-node/missing", "--bin: cannot start unusable-node/missing"),
        ("--bin x -w gossip", "expected one of echo, "),
        ("--bin x --concurrency 100n", "clients, found 500"),
        ("--bin x --nodes a,../b", "\"../b\" is not made of"),
        ("--bin x --nodes a,c1", "\"c1\" is the name of a client"),
        ("--bin x --time-limit NaN", "takes a number of seconds"),
    ] {
        refused(&format!("test --store unusable-node/store {flags}"), words);
    }
    assert_eq!(fs::read_dir(folder.join("store")).unwrap().count(), 0);
}

#[test]
fn a_launcher_needs_no_interpreter_line() {
    let folder = folder_with("plain-launcher", ECHO);
    let strip = ["-c", "tail -n +2 node > plain && chmod +x plain && mv plain node"];
    assert!(Command::new("sh").args(strip).current_dir(&folder).status().unwrap().success());
    let (code, out, err) = finish(&mut test_in(&folder, "--time-limit 0.5"));
    assert_eq!(code, 0, "{out}{err}");
    assert_none_left(&folder);
}

#[test]
fn a_crash_report_has_the_error_above_a_long_stack_trace() {
    let script = "{ echo started; echo 'TypeError: oops'; seq 30 | sed 's/^/  at frame /'; } >&2; exit 1";
    let (_, out, _) = finish(&mut test_in(&folder_with("long-trace", script), "--time-limit 1"));
    assert!(out.contains(")\n    stderr: TypeError: oops\n    stderr:   at frame 1\n"), "{out}");
    assert!(out.contains("at frame 30\n    full log: store/echo-1/n") && !out.contains("frame 15"), "{out}");
}

#[test]
fn a_typographic_dash_gets_a_warning() {
    let (code, _, err) = finish(&mut test_in(&folder_with("en-dash", ECHO), "--time-limit 0.5 –-nemesis partition"));
    assert!(code == 0 && err.contains("did you mean --nemesis?"), "{err}");
}

#[test]
fn messages_are_printed_on_request() {
    for verb in ["send", "recv"] {
        let folder = folder_with(&format!("log-{verb}"), ECHO);
        let (_, _, err) = finish(&mut test_in(&folder, &format!("--time-limit 0.2 --log-net-{verb}")));
        assert!(err.starts_with(verb) && err.matches("init_ok").count() == 2, "{err}");
    }
}

/// Returns the commands that a report suggests.
fn suggestions(report: &str) -> Vec<&str> {
    report.split("<pre>").skip(1).map(|rest| rest.split_once("</pre>").unwrap().0).collect()
}

#[test]
fn the_report_has_the_witness_and_plots_and_its_next_steps_work() {
    let folder = folder_with("reported-node", "while read -r line; do reply | sed 's/Please/<b>/'; done");
    let mut test = test_in(&folder, "--time-limit 1 --nemesis partition --seed=7 --test-count 3 --store");
    let (code, out, _) = finish(test.arg("my store").env("NETSPLIT_PAGE", "missing"));
    assert!(code == 1 && out.ends_with("report      my store/echo-1/report.html\n"), "{out}");
    let report = fs::read_to_string(folder.join("my store/echo-1/report.html")).unwrap();
    assert!(report.contains("<strong>invalid</strong>") && report.contains("but got back \"&lt;b&gt; echo"));
    assert!(!report.contains("<b>") && !report.contains("<script") && !report.contains("://"));
    for mark in [r#"<svg class="plot""#, r#"<rect class="partition" x="#, "first anomaly"] {
        assert_eq!(report.matches(mark).count(), 2, "{mark}");
    }
    let commands = suggestions(&report);
    assert!(commands.len() == 2 && commands[0].contains("--seed 7 -w") && !commands[0].contains("--test-count"));
    for line in commands {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("\"$0\"{}", &line["netsplit".len()..]), env!("CARGO_BIN_EXE_netsplit")]);
        let (code, out, err) = finish(shell.current_dir(&folder));
        assert!(code == 1 && out.starts_with("invalid: wrong-echo"), "{line}: {out}{err}");
    }
}

#[test]
fn the_page_is_suggested_only_if_there_is_one() {
    let folder = folder_with("node-with-page", "exit 1");
    let (_, out, _) = finish(test_in(&folder, "--time-limit 1").env("NETSPLIT_PAGE", "https://example.org/"));
    assert!(out.ends_with(" netsplit open store/echo-1\n"), "{out}");
    let report = fs::read_to_string(folder.join("store/echo-1/report.html")).unwrap();
    assert_eq!(suggestions(&report)[1..], ["netsplit open store/echo-1"]);
    assert!(report.contains("node-exited") && report.contains("nothing to plot"));
}
