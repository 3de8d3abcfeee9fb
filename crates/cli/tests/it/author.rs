//! `check` and `list`, as the Rust program runs them and as the npm package asks for them.

use serde_json::{Value, json};

use crate::calls::{call, data, write};

const GOOD: &str = "raft: Oslo, Paris, Tokyo\nelect Oslo\ncrash Oslo\nwait for new leader: Another takes over.\n";
const FALSE_CLAIM: &str = "raft: Oslo, Paris, Tokyo\nelect Tokyo\nexpect Oslo is leader\n";
const WARNING: &str = "raft: Oslo, Paris, Tokyo\nheal\n";
const ERROR: &str = "raft: Oslo, Paris, Tokyo\ncrash Tokio\n";

/// Exit code, stdout and stderr for a request of the npm package.
fn forward(request: &Value) -> (i32, String, String) {
    let answer: Value =
        serde_json::from_str(&figures::author::request::answer(catalog::catalog(), catalog::LAB_TEXTS, request))
            .unwrap();
    let text_on = |stream: &str| {
        let texts = answer["texts"].as_array().unwrap().iter().filter(|it| it["stream"] == stream);
        texts.map(|it| it["text"].as_str().unwrap()).collect()
    };
    (i32::try_from(answer["code"].as_i64().unwrap()).unwrap(), text_on("stdout"), text_on("stderr"))
}

#[test]
fn check_has_the_same_output_and_exit_code_in_both_programs() {
    for (text, code, strict_code) in [(GOOD, 0, 0), (WARNING, 0, 2), (FALSE_CLAIM, 1, 2), (ERROR, 1, 1)] {
        write("both.netsplit", text);
        let files = json!([{"name": "both.netsplit", "figures": [{"scenario": text, "line": 0, "isFence": false}]}]);
        for (flag, expected) in [("", code), ("--json", code), ("--strict", strict_code)] {
            let result = call(&format!("check both.netsplit {flag}"));
            assert_eq!(result.0, expected, "{text}{flag}");

            let request =
                json!({"command": "check", "files": files, "json": flag == "--json", "strict": flag == "--strict"});
            assert_eq!(forward(&request), result);
        }
    }
}

#[test]
fn list_has_the_same_output_and_exit_code_in_both_programs() {
    for (lab, code) in [(None, 0), (Some("raft"), 0), (Some("two-phase-comit"), 2)] {
        let result = call(&format!("list {}", lab.unwrap_or_default()));
        assert_eq!(result.0, code);
        assert_eq!(forward(&json!({"command": "list", "lab": lab})), result);
    }
}

#[test]
fn check_prints_steps_outcomes_and_fixes() {
    write("good.netsplit", GOOD);
    write("typo.netsplit", ERROR);
    let (code, out, err) = call("check good.netsplit missing.netsplit typo.netsplit good.netsplit");

    assert_eq!(code, 1);
    assert!(out.contains("   2     3  crash Oslo") && out.contains("Oslo crashes"), "{out}");
    assert!(out.ends_with("3 files: 1 valid figure, 2 errors\n"), "{out}");
    assert!(err.starts_with("missing.netsplit:1: there is no such file\ntypo.netsplit:2: there is no node"), "{err}");
    assert!(err.ends_with("\n  fix: crash Tokyo\n"), "{err}");
}

#[test]
fn the_json_of_check_has_the_digest_of_the_run() {
    write("digest.netsplit", GOOD);
    let record = data("check digest.netsplit", 0);
    assert_eq!(record["digest"], data("run digest.netsplit", 0)["digest"]);
    assert_eq!(record["caption"], "Another takes over.");
    assert_eq!(record["outcomes"][3]["verdict"], true);
}

#[test]
fn the_lines_of_a_fence_count_from_the_top_of_its_file() {
    let skipped = json!({"line": 20, "errors": [], "skipped": "its tour is a file on your site"});
    let figures = json!([{"scenario": FALSE_CLAIM, "line": 10, "isFence": true}, skipped]);
    let (code, out, err) = forward(&json!({"command": "check", "files": [{"name": "a.md", "figures": figures}]}));

    assert_eq!((code, out.as_str()), (1, "1 file: 0 valid figures, 1 error, 1 skipped\n"));
    assert!(err.starts_with("a.md:13: expected") && err.contains("\na.md:20: skipped: "), "{err}");
}

#[test]
fn check_fails_on_a_file_that_only_another_command_reads() {
    let fence = format!("```netsplit\n{GOOD}```\n");
    for (name, text, advice) in [
        ("post.md", "# No figure\n", "npx netsplit check"),
        ("post.txt", &fence, "npx netsplit check"),
        ("fence.toml", "lab = \"paxos\"\n", "netsplit tour --check"),
        ("blank.netsplit", "\n", "is empty"),
    ] {
        write(name, text);
        let (code, _, err) = call(&format!("check {name}"));
        assert!(code == 1 && err.contains(advice), "{name}: {err}");
    }
}

#[test]
fn list_gives_a_labs_own_parts_and_kinds_of_message() {
    let section = |lab: &str, heading: &str| -> Vec<String> {
        let (_, out, _) = call(&format!("list {lab}"));
        let lines = out.lines().skip_while(|line| !line.starts_with(heading)).skip(1);
        lines.take_while(|line| !line.is_empty()).map(|line| line.trim().to_owned()).collect()
    };
    let has = |lab, heading, word: &str| section(lab, heading).iter().any(|line| line == word);

    assert!(has("raft-log", "Parts", "logs") && !has("raft-log", "Parts", "ring"));
    assert!(has("hash-ring", "Parts", "ring") && has("clocks", "Parts", "vector-clocks"));
    assert!(!has("broadcast", "Parts", "vector-clocks") && has("broadcast", "Kinds of message", "post"));
    assert!(has("raft-log", "Kinds of message", "request-vote") && !has("paxos", "Kinds of message", "request-vote"));
}
