//! Conventions that hold for all commands: the order of arguments, suggestions, `-`, colors and completions.

use std::fs::File;
use std::path::Path;

use crate::calls::{call, command, finish, refused, write};

#[test]
fn other_spellings_of_a_call_mean_the_same() {
    for (plain, others) in [
        ("list --json", &["--json list", "list --json --json", "--json -- list"][..]),
        (
            "run paxos --seed 3 --for 1s",
            &["--seed 3 run --for 1s paxos", "--for=1s --seed=+3 run -- paxos", "run paxos --for 1s --seed 3 --"],
        ),
        (
            "render paxos --at 0s",
            &["render paxos --at 0s -o -", "-o - --at 0s render paxos", "render paxos --at 0s -o-"],
        ),
        ("explore paxos --guided --steps 1", &["explore paxos --guided --steps 1 --shrink --jobs 2"]),
        ("run --help", &["help run", "run -h", "--help run", "run paxos --seed x --help"]),
        ("--help", &["help", "help --json", "lits --help"]),
        ("--version", &["-V", "run paxos --version"]),
    ] {
        let expected = call(plain);
        assert!(expected.0 == 0 && !expected.1.is_empty(), "{plain}");
        for other in others {
            assert_eq!(call(other), expected, "{other}");
        }
    }
}

#[test]
fn a_value_may_start_with_a_hyphen() {
    let (code, out, _) = call("ring --node -a --key --help --key -- --key -1");
    assert!(code == 0 && out.starts_with("--help  -a\n--  -a\n-1  -a\n"), "{out}");
}

#[test]
fn a_typo_gets_a_suggestion() {
    write("arguments-lab.json", r#"{"lab": "canery"}"#);
    for (line, wanted) in [
        ("explor paxos", "did you mean explore?"),
        ("help rendr", "did you mean render?"),
        ("paxos", "did you mean netsplit run paxos?"),
        ("run paxos --varient correct", "did you mean --variant?"),
        ("trace paxos --format mermade", "did you mean mermaid?"),
        ("run canery", "did you mean canary?"),
        ("list two-phase-comit", "did you mean two-phase-commit?"),
        // These two lists are too long to print in full.
        ("run arguments-lab.json", "expected one of canary, raft-election"),
        ("tour same-unlucky-peple", "the tours are same-unlucky-people, cut-the-leader-off"),
        ("tour zzz", " more\n"),
        ("copy site", "npx netsplit copy DIR"),
        ("--port 8000", "npx netsplit"),
    ] {
        refused(line, wanted);
    }
}

#[test]
fn a_hyphen_reads_stdin() {
    let piped = |line: &str| {
        let file = File::open(Path::new(env!("CARGO_TARGET_TMPDIR")).join("arguments-input")).unwrap();
        finish(command(line).stdin(file))
    };
    for (line, input) in [
        ("run FILE --for 1s", call("run paxos --for 1s --json").1),
        ("replay FILE", call("run paxos --for 1s --json").1),
        ("run paxos --for 1s --commands FILE", r#"[{"at": "1ms", "do": "heal-all"}]"#.to_owned()),
        ("tour FILE", call("tour cut-the-leader-off --text").1),
        ("import FILE", call("trace paxos --for 50ms --format shiviz").1),
        ("check-history FILE", "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 1".to_owned()),
        ("sweep --merge FILE", call("sweep paxos --metric ballots --seeds 0..3 --for 1s --json").1),
    ] {
        write("arguments-input", &input);
        let from_file = call(&line.replace("FILE", "arguments-input"));
        assert_eq!(from_file.0, 0, "{line}: {}", from_file.2);
        assert_eq!(piped(&line.replace("FILE", "-")), from_file, "{line}");
    }
    assert!(piped("sweep --merge - -").2.contains("stdin: can be read only once"));
    refused("run -", "stdin: ");
    refused("render paxos --frames 0s..1s@1 -o -", "needs a folder");
}

#[test]
fn colors_add_only_escape_codes_and_leave_json_alone() {
    let forced = |line: &str| finish(command(line).env_remove("NO_COLOR").env("CLICOLOR_FORCE", "1")).1;
    for line in ["help run", "list", "list paxos", "run paxos --for 50ms --explain", "explore paxos --seeds 0..2"] {
        let (plain, colored) = (call(line).1, forced(line));
        assert!(!plain.contains('\u{1b}') && colored.contains('\u{1b}'), "{line}");
        assert_eq!(console::strip_ansi_codes(&colored), plain, "{line}");
    }
    assert_eq!(forced("run paxos --for 50ms --json"), call("run paxos --for 50ms --json").1);
}

#[test]
fn completions_offer_commands_options_and_labs() {
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let (code, script, _) = call(&format!("completions {shell}"));
        assert!(code == 0 && script.contains("check-history") && script.contains("keep-going"), "{shell}");
    }
    for shell in ["bash", "zsh"] {
        assert!(call(&format!("completions {shell}")).1.contains("raft-election"), "{shell}");
    }
    refused("completions csh", "unknown shell \"csh\"");
}
