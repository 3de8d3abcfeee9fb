//! The texts that *Make your own* writes.

use catalog::catalog;
use lab::commands::ops::{ArgKind, OpInfo, OpTarget};
use scenario::editor::{EXAMPLES, complete, fields, starter, with_field, with_moves};
use serde_json::{Value, json};
use session::Run;

use super::{OUTAGE, commands, compile, digest, step_ends};

fn openings() -> impl Iterator<Item = Run> {
    catalog().iter().map(|lab| catalog::opening_run(lab.entry().unwrap()).unwrap().into_plain().unwrap())
}

/// The text after a command at the end of a step.
fn after_move(text: &str, step: usize, command: &Value) -> Result<String, String> {
    let mut session = step_ends(&compile(text)).remove(step);
    session.apply(command).unwrap();
    with_moves(catalog(), text, step, &session.run())
        .map(|added| added.unwrap().text)
        .map_err(|error| error.to_string())
}

/// An operation's example, from a client if one takes it. It is `None` if it names a node that the run lacks.
fn example_request(op: &OpInfo, ids: &[String], infrastructure: &[&str]) -> Option<Value> {
    let exists = |id: &&str| ids.iter().any(|known| known == id);
    let is_possible = op.args.iter().all(|arg| match arg.kind {
        ArgKind::Node(id) => exists(&id),
        ArgKind::Nodes(nodes, _) => nodes.iter().all(exists),
        _ => true,
    });
    // These impair or repair a service, not its caller.
    let is_for_service = ["fails", "slow", "stall", "works"].contains(&op.id);
    let node = ids
        .iter()
        .filter(|id| op.can_be_sent_to(id) && !(is_for_service && infrastructure.contains(&id.as_str())))
        .min_by_key(|id| op.of == OpTarget::Anybody && !id.starts_with('c'))?;
    is_possible.then(|| json!({"do": "request", "node": node, "op": op.example()}))
}

#[test]
fn an_added_server_is_named_like_the_others() {
    let add = json!({"do": "request", "node": "n1", "op": {"add-server": "n4"}});
    let text = after_move("hash-ring: db-a, db-b, db-c\nsay: Three.", 0, &add).unwrap();
    assert!(text.ends_with("\nadd db-d\n"), "{text}");
    assert!(commands(&text).iter().any(|command| command["op"] == add["op"]));
}

#[test]
fn examples_compile() {
    for example in EXAMPLES {
        assert!(compile(example.text).steps.len() > 1, "{}", example.title);
    }
}

#[test]
fn every_lab_has_a_starter_whose_form_takes_its_own_values() {
    for run in openings() {
        let story = catalog::starter_story(run.entry.info.id);
        // `own-node` opens with a bug to find, but its written story is about the correct script.
        let correct = Run::of_opening(run.entry).unwrap();
        assert_eq!(story, Some(starter(catalog(), &correct, story).as_str()));
        let text = starter(catalog(), &run, story);
        assert!(run.variant.id != correct.variant.id || story == Some(text.as_str()), "{text}");
        let tour = compile(&text);
        assert_eq!(tour.scenario.as_ref().unwrap().warnings, [], "{text}");
        assert_eq!((tour.run().entry.info.id, tour.run().variant.id), (run.entry.info.id, run.variant.id));
        assert!(tour.steps.iter().any(|step| !step.commands.is_empty()), "{text}");
        for field in fields(catalog(), &text) {
            with_field(catalog(), &text, field.key, &field.value)
                .unwrap_or_else(|error| panic!("{text}{field:?}: {error}"));
        }
    }
}

#[test]
fn a_starter_story_is_short_and_makes_a_claim() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/starters");
    for file in std::fs::read_dir(folder).unwrap() {
        let path = file.unwrap().path();
        let lab = path.file_stem().unwrap().to_str().unwrap();
        assert!(catalog().iter().any(|listing| listing.card.id == lab), "{} names no lab", path.display());

        let story = catalog::starter_story(lab).unwrap();
        assert!((5..=12).contains(&story.lines().count()), "{story}");
        assert!(story.lines().any(|line| line.starts_with("expect ")), "{story}");
    }
}

#[test]
fn a_starter_keeps_the_readers_settings() {
    let run = json!({"lab": "raft-election", "seed": 4, "set": {"nodes": 7, "latency-ms": "21..21"}});
    let text = starter(catalog(), &Run::from_json(catalog(), &run).unwrap(), catalog::starter_story("raft-election"));
    let made = compile(&text).run().to_json();
    for path in ["/seed", "/set/nodes", "/set/latency-ms"] {
        assert_eq!(made.pointer(path), run.pointer(path));
    }
}

#[test]
fn in_every_lab_a_move_compiles_back_to_its_command() {
    let mut wrong = Vec::new();
    for run in openings() {
        // The last line of a story plays until the run is calm, unless it is a wait.
        let text = format!("{}\nsay: Before.\nwait 1ms\n", run.entry.info.id);
        let tour = compile(&text);
        let ids: Vec<_> = step_ends(&tour)[0].stage().nodes.into_iter().map(|node| node.id).collect();
        // In `clocks`, these two become an exercise's events.
        let ops =
            run.entry.info.ops.iter().filter(|op| run.entry.info.id != "clocks" || !["local", "send"].contains(&op.id));
        // A drag on a ring becomes `place` or `move`, which `ring_positions` tests.
        let ops = ops.filter(|op| op.id != "token");
        let requests = ops.filter_map(|op| example_request(op, &ids, run.entry.info.scenario.infrastructure));
        let faults = [json!({"do": "crash", "node": ids[0]}), json!({"do": "cut", "from": ids[0], "to": ids.last()})];
        for command in requests.chain(faults) {
            let mut session = step_ends(&tour).remove(0);
            // One machine has no links.
            if session.apply(&command).is_err() {
                continue;
            }
            let moved = session.run();
            let written = with_moves(catalog(), &text, 0, &moved).unwrap().unwrap().text;
            match scenario::read_tour(catalog(), &written) {
                Ok(tour)
                    if tour.steps[1].commands.iter().any(|it| it.command == moved.commands.last().unwrap().command)
                        && tour.scenario.as_ref().unwrap().warnings.is_empty() => {}
                other => wrong.push(format!("{command} in {written:?}: {:?}", other.err().map(|error| error.problem))),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_move_goes_after_its_step_and_that_steps_claims() {
    let (before, after) = ("raft: A, B, New York\nelect A\nexpect A is leader\n", "wait 1ms\n");
    let text = format!("{before}{after}");
    for (command, line) in [
        (json!({"do": "pause", "node": "n3"}), "pause New York"),
        (json!({"do": "cut", "from": "n1", "to": "n2", "both": false}), "cut A -> B"),
        (json!({"do": "link", "from": "n1", "to": "n2", "latency_us": 1500}), "slow A - B 1.5ms"),
        (json!({"do": "clock", "node": "n2", "offset_us": -90_000}), "clock B -90ms"),
        (json!({"do": "partition", "groups": [["n1", "n3"], ["n2"]]}), "isolate B"),
        (json!({"do": "set", "key": "latency-ms", "value": 40}), "set latency-ms = 40"),
    ] {
        let written = after_move(&text, 0, &command).unwrap();
        assert_eq!(written, format!("{before}{line}\n{after}"));
        assert_eq!(commands(&written).last().unwrap()["do"], command["do"]);
    }
    let lossy = json!({"do": "link", "from": "n1", "to": "n2", "latency_us": 1500, "loss_ppm": 9});
    assert!(after_move(&text, 0, &lossy).unwrap_err().contains("no line"));
}

#[test]
fn a_message_in_an_exercise_is_an_arrow() {
    let send = json!({"do": "request", "node": "n1", "op": {"send": "n2"}});
    assert_eq!(after_move("clocks: A, B\nA does a", 0, &send).unwrap(), "clocks: A, B\nA does a\nA -> B\n");
    assert!(after_move("sequenceDiagram\nA->>B: hi", 0, &send).unwrap_err().contains("Mermaid"));
}

#[test]
fn the_form_rewrites_only_its_lines() {
    let set = |text: &str, key, value| with_field(catalog(), text, key, value);
    let renamed = set(OUTAGE, "server-names", "Oslo, Paris, São Paulo").unwrap();
    assert_eq!(renamed, OUTAGE.replace("Tokyo", "São Paulo"));
    assert_eq!(digest(&renamed), digest(OUTAGE));
    for (names, next) in [("Oslo, Lima, Rome", "Paris"), ("P1, P2, P3", "P4"), ("db-a, db-b, db-c", "db-d")] {
        assert_eq!(
            set(&format!("# Mine\nraft: {names}"), "server-count", "4").unwrap(),
            format!("# Mine\nraft: {names}, {next}\n")
        );
    }
    assert_eq!(set("raft\nheal", "pre-vote", "on").unwrap(), "raft\nset pre-vote = on\nheal\n");
    assert_eq!(set("raft\nset pre vote to yes", "pre-vote", "off").unwrap(), "raft\nset pre-vote = off\n");
    for (key, value) in
        [("server-count", "999"), ("server-count", "-1"), ("server-names", "A, A, B"), ("pre-vote", "maybe")]
    {
        assert!(set(OUTAGE, key, value).is_err(), "{value}");
    }
}

#[test]
fn completes_labs_statements_and_names() {
    let lines = |text: &str| complete(catalog(), text).into_iter().map(|it| it.line).collect::<Vec<_>>();
    let after_header = |typed: &str| lines(&format!("raft: Oslo, Paris, Tokyo\nnonsense\n{typed}"));
    assert_eq!(lines("# Mine\nhash"), ["hash-ring"]);
    assert_eq!(after_header("  Isolate t"), ["isolate Tokyo"]);
    assert_eq!(after_header("write x=7 to pa"), ["write x=7 to Paris"]);
    for complete in ["wait", "crash Oslo", "heal: O"] {
        assert!(after_header(complete).is_empty(), "{complete}");
    }
}
