//! A line has an effect, or else it gets a warning.

use super::{captions, fixed, last_picture, warnings};

/// A story of three Raft servers, whose lines from the third on are given.
fn raft(lines: &str) -> String {
    format!("raft: A, B, C\nelect A\n{lines}")
}

fn drawn_nodes(text: &str) -> Vec<String> {
    let stage = last_picture(text).revealed_stage();
    stage.shown_nodes().map(|node| stage.name(node).to_owned()).collect()
}

#[test]
fn a_fault_or_a_repair_that_changes_nothing_gets_a_warning() {
    for (lines, reason) in [
        ("crash B\ncrash B", "B is already down"),
        ("crash B\npause B", "B is already down"),
        ("crash B\npause B for 1s", "B is already down"),
        ("pause B\npause B", "B is already paused"),
        ("crash B for 2s\ncrash B for 5s", "B is already down"),
        ("isolate B\nisolate B", "these links are already cut"),
        ("isolate B\ncut A - B", "these links are already cut"),
        ("split A | B, C\nsplit B, C | A", "the network is already split in this way"),
        ("slow A - B 20ms\nslow A - B 20ms", "these links already have this latency"),
        ("wait 1s\ndrop 0% of messages", "these links already have this loss rate"),
        ("wait 1s\nheal", "no link is cut, slow or lossy"),
        ("cut A - B\nheal A - C", "none of these links is cut, slow or lossy"),
        ("clock A +5ms\nclock A +5ms", "the clock already has this offset"),
        ("wait 1s\ndrift A +0%", "the clock already has this drift"),
        ("wait 1s\nset heartbeat-ms = 50", "the run already has this setting"),
    ] {
        assert_eq!(warnings(&raft(lines)), [format!("line 4: this has no effect: {reason}")], "{lines}");
        assert_eq!(captions(&raft(lines))[2], format!("Nothing changes: {reason}."), "{lines}");
    }
}

#[test]
fn a_fault_that_changes_anything_gets_no_warning() {
    for lines in [
        "pause B\ncrash B",
        "crash B\ncrash B, C",
        "crash B\ncrash B for 1s",
        "cut A -> B\ncut A - B",
        "cut A - B for 5s\ncut A - B",
        "isolate A\ncut B -> C\nsplit A | B, C",
        "slow A - B 20ms\nheal",
        "set heartbeat-ms = 40",
    ] {
        assert_eq!(warnings(&raft(lines)), [""; 0], "{lines}");
    }
    assert_eq!(warnings("raft: A, B, C\nenable pre-vote: With pre-vote.\ncrash A"), [""; 0]);
}

#[test]
fn a_heal_after_a_crash_suggests_a_restart() {
    assert_eq!(fixed(&raft("crash B\nheal")), raft("crash B\nrestart B"));
}

#[test]
fn a_set_up_line_that_a_later_one_replaces_gets_a_warning() {
    for (lines, key) in [
        ("seed 3\nseed 4", "seed"),
        ("title One\ntitle Two", "title"),
        ("variant correct\nvariant correct", "variant"),
        ("enable pre-vote\ndisable pre-vote", "pre-vote"),
    ] {
        assert_eq!(
            warnings(&format!("raft: A, B, C\n{lines}\ncrash A")),
            [format!("line 3: this sets {key} again, so the value in line 2 has no effect")]
        );
    }
}

#[test]
fn a_second_latency_or_number_of_keys_gets_a_warning() {
    assert_eq!(
        warnings("raft\nsite X: A, B\nsite Y: C\nlatency X - Y: 5ms\nlatency Y - X 9ms\ncrash A"),
        ["line 5: this sets the latency again, so the value in line 4 has no effect"]
    );
    assert_eq!(
        warnings("hash-ring: a, b\nkeys 3\nkeys 4\nadd c"),
        ["line 3: this sets keys again, so the value in line 2 has no effect"]
    );
}

#[test]
fn the_caption_of_a_set_up_line_can_be_moved_to_a_step() {
    for (header, line) in [
        ("raft: A, B, C", "seed 4"),
        ("raft: A, B, C", "clients Ann"),
        ("pub-sub", "brokers A, B"),
        ("raft\nsite X: A, B\nsite Y: C", "prefer X"),
        ("raft: A, B, C", "learner D"),
    ] {
        let text = format!("{header}\n{line}: Hello.\ncrash A");
        assert!(warnings(&text)[0].ends_with("its caption is never shown"), "{text}");
        assert_eq!(captions(&fixed(&text))[0], "Hello.", "{text}");
        assert_eq!(warnings(&fixed(&text)), [""; 0], "{text}");
    }
}

#[test]
fn a_show_or_a_hide_that_changes_no_picture_gets_a_warning() {
    for (lines, warning) in [
        ("show ring", "line 3: `show ring` has no effect: this picture has no such part"),
        ("hide timers, keys", "line 3: `hide keys` has no effect: this picture has no such part"),
        ("show vector clocks", "line 3: `show vector-clocks` has no effect: this picture has no such part"),
        ("show survival table", "line 3: `show survival-table` has no effect: only a cluster with sites has one"),
        ("show timers", "line 3: `show timers` has no effect: it is already shown"),
        ("hide B\nhide B", "line 4: `hide B` has no effect: it is already hidden"),
    ] {
        assert_eq!(warnings(&raft(lines)), [warning]);
    }

    for text in [
        "raft-log: A, B, C\nhide logs, timers\nelect A\nshow logs",
        "hash-ring: a, b, c\nhide bars\nshow hash\nadd d",
        "raft\nsite X: A, B\nsite Y: C\nshow survival table\ncrash Y",
    ] {
        assert_eq!(warnings(text), [""; 0], "{text}");
    }
}

#[test]
fn a_request_that_another_server_serves_says_so() {
    let story = |line: &str| format!("quorum: Sx, Sy, Sz\nenable dynamo\nset w = 1\n{line}");

    let elsewhere = story("write x=D1 to Sx");
    assert_eq!(
        warnings(&elsewhere),
        ["line 4: this is acknowledged by Sy, not by Sx; naming a server does not make the client wait for it. \
          In `version-vectors`, that server handles it"]
    );
    assert_eq!(captions(&elsewhere), ["Client A writes x=D1 to Sx. It is acknowledged by Sy, not by Sx."]);

    for line in ["write x=D1 to Sy", "write x=D1", "isolate Sx\nwrite x=D1 to Sx"] {
        assert_eq!(warnings(&story(line)), [""; 0], "{line}");
    }
    assert_eq!(warnings("quorum: A, B, C\nisolate A\nwrite x=1 to A\nheal"), [""; 0]);
}

#[test]
fn only_the_listed_clients_are_drawn() {
    let story = |set_up: &str| format!("single-leader: M1, R2\n{set_up}\nwrite x=1");

    assert_eq!(drawn_nodes(&story("clients C1")), ["M1", "R2", "C1", "Monitor"]);
    assert_eq!(drawn_nodes(&story("clients C1, C2")), ["M1", "R2", "C1", "C2", "Monitor"]);
    assert_eq!(drawn_nodes(&story("clients C1\nshow Bob")), ["M1", "R2", "C1", "Bob", "Monitor"]);
    assert_eq!(warnings(&story("clients C1")), [""; 0]);
}

#[test]
fn an_unlisted_client_with_traffic_gets_a_warning() {
    let story = "single-leader: M1, R2\nclients C1\ntraffic\nwait 1s";
    let found = warnings(story);

    assert!(matches!(&found[..], [only] if only.starts_with("line 2:") && only.contains("from Bob")), "{found:?}");
    assert_eq!(warnings(&format!("{story}\nhide Bob")), [""; 0]);
}
