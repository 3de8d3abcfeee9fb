//! `netsplit check-history`: what it prints, and its exit codes.

use serde_json::json;

use crate::calls::{call, data, refused, write};

#[test]
fn a_history_is_linearizable_or_not_or_too_hard() {
    let events = [("invoke", None), ("ok", Some(5))];
    let lines =
        events.map(|(kind, value)| json!({"process": 1, "type": kind, "f": "read", "value": value}).to_string());
    write("history.jsonl", &lines.join("\n"));
    let check = "check-history history.jsonl --model register";
    for (more, code, verdict, line) in
        [("--init 5", 0, Some(true), None), ("--format jsonl", 1, Some(false), Some(2)), ("--states 1", 0, None, None)]
    {
        let report = data(&format!("{check} {more}"), code);
        let states = report["states"].as_u64().unwrap();
        assert_eq!(
            report,
            json!({"linearizable": verdict, "operations": 1, "states": states, "first_unexplained": line})
        );
    }
    assert!(call(check).1.contains(&lines[1]));
    refused("check-history", "needs a file");
    refused("check-history history.jsonl", "--model: is missing; there are register, ");
    refused("check-history history.jsonl --model mutex", "history.jsonl: line 1: f: ");
    refused("check-history history.jsonl --model set --init 1", "--init: must be a list");
    refused(&format!("{check} --format csv"), "there is no format \"csv\"");
}
