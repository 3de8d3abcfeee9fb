//! The tables of synonyms, and the phrases that the manual of any release has shown.

use super::{captions, commands, compile, digest, warnings};

/// The canonical text of a story's last line, if it can be read.
fn canonical(text: &str) -> Option<String> {
    let (number, line) = scenario::canonical_lines(catalog::catalog(), text).unwrap().pop()?;
    (number as usize == text.lines().count()).then_some(line)
}

/// Every wording of a pattern, with its slots left in.
fn wordings(pattern: &str) -> Vec<String> {
    let mut all = vec![String::new()];
    for element in pattern.split(' ') {
        let choices = element.trim_matches(['[', ']']).split('|').chain(element.starts_with('[').then_some(""));
        all = choices.flat_map(|choice| all.iter().map(move |start| format!("{start} {choice}"))).collect();
    }
    all
}

/// A phrase with sample words in its slots. `text` is for the slots that take anything.
fn filled(phrase: &str, text: &str) -> String {
    let samples = [
        ("NODES", "n1"),
        ("OTHERS", "n2, n3"),
        ("LINKS", "n1 - n2"),
        ("SETTING", "pre-vote"),
        ("PERCENT", "10%"),
        ("NUMBER", "4"),
        ("TIME", "2s"),
        ("REQUEST", "write"),
        ("KEY", "x"),
        ("VALUE", "1"),
        ("MORE", "x=1"),
        ("B", "n2"),
        ("A", "n1"),
    ];
    let (name, text) = text.split_once('/').unwrap_or((text, text));
    let mut phrase = phrase.replace("NAME", name).replace("TEXT", text).replace("CLAIM", text);
    for (slot, sample) in samples {
        phrase = phrase.replace(slot, sample);
    }
    phrase
}

#[test]
fn every_wording_of_a_synonym_reads_as_its_meaning() {
    const TEXTS: [&str; 10] =
        ["x=1", "x", "n2", "down", "steps down", "n2/agree", "receives", "5 requests", "[1 0 0]", "the lease"];
    let mut wrong = Vec::new();
    for (heading, table) in scenario::SYNONYMS {
        let labs: &[&str] = match heading {
            _ if heading.contains("clock") => &["clocks: 3\nn2 sends to n1"],
            _ if heading.contains("ring") => &["hash-ring: 3\nkeys x\nwait 1ms"],
            _ => &[
                "raft-log: 3\nwrite x=1",
                "load-balancing: 3\nwait 1ms",
                "snapshot: 3\nwait 1ms",
                "retry-backoff\nwait 1ms",
                "lease-election\nwait 1ms",
            ],
        };
        let keyword = if heading.starts_with("Claims") { "expect" } else { "" };
        let read =
            |lab: &str, phrase: &str, text: &str| canonical(&format!("{lab}\n{keyword} {}", filled(phrase, text)));

        for (meaning, patterns) in table {
            let mut unread: Vec<String> = patterns.iter().flat_map(|pattern| wordings(pattern)).collect();
            // A lab's own meaning comes first, as that of `promote` in Raft, so one lab is enough.
            for (lab, text) in labs.iter().flat_map(|lab| TEXTS.map(|text| (lab, text))) {
                if !unread.is_empty()
                    && let Some(expected) = read(lab, meaning, text)
                {
                    unread.retain(|wording| read(lab, wording, text).as_ref() != Some(&expected));
                }
            }
            wrong.extend(unread);
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_phrase_from_a_released_manual_plays_like_its_canonical_line() {
    for (above, phrase, line) in [
        ("crdt: Phone, Laptop", "Phone goes offline", "isolate Phone"),
        ("raft: A, B, C", "cut A, B", "cut A - B"),
        ("circuit-breaker", "threshold 3\nwait 1s", "set failures = 3\nwait 1s"),
        ("load-balancing", "switch to least-connections\nwait 1s", "set policy = least-connections\nwait 1s"),
        ("quorum: A, B, C", "write x=1 with W=1", "set w = 1, then write x=1"),
        ("cap: A, B, C\nwrite x=1", "choose availability", "set r = 1, w = 1"),
        ("cap: 5\nwrite x=1\nset r = 1, w = 1", "choose consistency", "set r = 3, w = 3"),
        ("distributed-lock: A, B\nA acquires lock\npause A", "the lease expires", "wait for lease expires"),
        ("clocks: Alice, Bob", "Alice local", "Alice ticks"),
        ("clocks: Alice, Bob", "Alice send Bob", "Alice sends to Bob"),
        ("clocks: Alice, Bob", "Alice event a", "Alice does a"),
        ("hash-ring", "n1 hash-names cache-a, cache-b", "n1 hash-names \"cache-a, cache-b\""),
    ] {
        let text = format!("{above}\n{phrase}");
        assert_eq!(digest(&text), digest(&format!("{above}\n{line}")), "{text}");
        assert_eq!(warnings(&text), [""; 0], "{text}");
    }
}

#[test]
fn the_first_line_may_end_with_settings() {
    let settings = |text: &str| compile(&format!("{text}\nwait 1ms")).run().to_json()["set"].clone();
    for (header, lines) in [
        ("quorum: A, B, C (W=1, R=1)", "quorum: A, B, C\nset w = 1, r = 1"),
        ("quorum: A, B, C (W=1 R=3)", "quorum: A, B, C\nset w = 1, r = 3"),
        ("quorum: A, B, C (W=1 and R=3, latency to 40ms)", "quorum: A, B, C\nset w = 1, r = 3, latency-ms = 40"),
        ("raft: 5 servers with pre-vote", "raft: 5\nenable pre-vote"),
        ("raft: 5 with latency 40 ms", "raft: 5\nset latency-ms = 40"),
        ("single-leader: 3 servers with sync replication", "single-leader: 3\nset mode = sync"),
        ("load-balancing: 3 with least connections", "load-balancing: 3\nset policy = least-connections"),
    ] {
        assert_eq!(settings(header), settings(lines), "{header}");
    }
}

#[test]
fn the_caption_of_a_common_line_is_a_line_with_the_same_meaning() {
    let above = "raft-log: A, B, C\nelect A\ncrash C\ncut A - C";
    for line in [
        "crash A, B",
        "restart C",
        "pause B for 2s",
        "isolate B",
        "cut A - B",
        "heal",
        "wait 2s",
        "wait",
        "elect B",
        "add D",
    ] {
        let text = format!("{above}\n{line}");
        let caption = captions(&text).pop().unwrap();
        assert_eq!(canonical(&format!("{above}\n{caption}")), canonical(&text), "{caption}");
    }
}

#[test]
fn a_verb_of_several_words_may_have_an_article() {
    let story = |line: &str| commands(&format!("bully: P1, P2, P3\n{line}"));
    assert_eq!(story("P3 starts an election"), story("P3 start election"));
}
