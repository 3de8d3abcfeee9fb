//! The vector clocks lab from a user's point of view: the textbook example, causal delivery off and on, concurrent
//! writes, and pruned vectors.

use serde_json::{Value, json};
use session::{Run, Session};
use testkit::scene::{detail, status};
use view::lens::space_time::{Relation, SpaceTime, Window};

/// Opens a run in which nodes act only on request, and each message takes 10 ms.
fn quiet(variant: &str, set: &[(&str, &str)], commands: &Value) -> Session {
    let mut run = Run::of_lab(catalog::catalog(), "vector-clocks").unwrap();
    run.variant = run.entry.info.variant(variant).unwrap();
    for (key, value) in [("act-every-ms", "0"), ("ask-every-ms", "0"), ("latency-ms", "10")].iter().chain(set) {
        run.settings.set(run.entry.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    run.open().unwrap()
}

fn request(at_ms: u64, node: &str, op: Value) -> Value {
    json!({"at_us": at_ms * 1_000, "do": "request", "node": node, "op": op})
}

/// Returns a command that sets the latency of one direction of a link.
fn slow(at_ms: u64, from: &str, to: &str, latency_ms: u64) -> Value {
    json!({"at_us": at_ms * 1_000, "do": "link", "from": from, "to": to, "both": false, "latency_us": latency_ms * 1_000})
}

fn sentences(session: &Session) -> Vec<String> {
    (1..=session.step_count()).filter_map(|step| session.sentence(step)).map(|sentence| sentence.text).collect()
}

const ALL: Window = Window { from_us: 0, until_us: u64::MAX };

/// Returns each event that has a vector timestamp, in run order: its label, and its entries for n1, n2 and n3.
fn stamps(diagram: &SpaceTime) -> Vec<(String, [u64; 3])> {
    let stamped = diagram.events.iter().filter(|event| !event.stamp.vector.is_empty());
    let of =
        |vector: &[(String, u64)], name: &str| vector.iter().find(|(known, _)| known == name).map_or(0, |(_, n)| *n);
    stamped.map(|event| (event.label.clone(), ["n1", "n2", "n3"].map(|name| of(&event.stamp.vector, name)))).collect()
}

#[test]
fn three_processes_get_the_textbook_vector_timestamps() {
    let mut session = quiet(
        "correct",
        &[],
        &json!([
            slow(0, "n2", "n3", 30),
            request(100, "n1", json!({"tell": ["n2", "n3"]})),
            request(120, "n1", json!("local")),
            request(125, "n3", json!("local")),
        ]),
    );
    session.seek(500_000);

    let diagram = session.space_time(ALL);
    let stamp = |label: &str, counts: [u64; 3]| (label.to_owned(), counts);
    assert_eq!(
        stamps(&diagram),
        [
            stamp("send to n2", [1, 0, 0]),
            stamp("forward to n3", [1, 1, 0]),
            stamp("local", [2, 0, 0]),
            stamp("local", [0, 0, 1]),
            stamp("receive", [1, 1, 2]),
        ]
    );

    let number = |place: usize| {
        (0u32..).zip(&diagram.events).filter(|(_, event)| !event.stamp.vector.is_empty()).nth(place).unwrap().0
    };
    let [a1, b2, a3, c4, c5] = [0, 1, 2, 3, 4].map(number);
    for (first, second, relation) in [
        (a1, b2, Relation::Before),
        (b2, c5, Relation::Before),
        (a1, c5, Relation::Before),
        (a3, c4, Relation::Concurrent),
        (a3, b2, Relation::Concurrent),
        (c4, b2, Relation::Concurrent),
    ] {
        assert_eq!(diagram.relation(first, second), relation);
    }

    assert_eq!(
        sentences(&session).iter().filter(|text| text.contains('{')).cloned().collect::<Vec<_>>(),
        [
            "n1 sends a message to n2: {n1:1}",
            "n2 receives n1’s message and forwards it to n3: {n1:1, n2:1}",
            "n1 has a local event: {n1:2}",
            "n3 has a local event: {n3:1}",
            "n3 receives n2’s message: {n1:1, n2:1, n3:2}",
        ]
    );
}

/// A step is at most one clock event, so the diagram and the vectors give the same relation for any two events.
#[test]
fn the_diagram_and_the_vectors_agree_on_every_pair() {
    let mut pairs = 0;
    for seed in 1..=6 {
        let mut run = Run::of_lab(catalog::catalog(), "vector-clocks").unwrap();
        run.seed = seed;
        run.set_commands(&json!([
            {"at_us": 700_000, "do": "crash", "node": "n1"},
            {"at_us": 1_100_000, "do": "restart", "node": "n1"},
            {"at_us": 1_300_000, "do": "hold", "from": "n2", "to": "n3"},
            {"at_us": 1_900_000, "do": "release", "from": "n2", "to": "n3"},
        ]))
        .unwrap();
        let mut session = run.open().unwrap();
        session.seek(3_000_000);

        let diagram = session.space_time(ALL);
        let stamped: Vec<u32> =
            (0u32..).zip(&diagram.events).filter(|(_, event)| !event.stamp.vector.is_empty()).map(|(n, _)| n).collect();

        for &first in &stamped {
            for &second in &stamped {
                let comparison = vector_relation(&diagram, first, second);
                assert_eq!(comparison, diagram.relation(first, second), "seed {seed}: {first} and {second}");
                pairs += 1;
            }
        }
    }
    assert!(pairs > 10_000, "only {pairs} pairs");
}

/// Returns the relation of two events according to their vector timestamps alone.
fn vector_relation(diagram: &SpaceTime, first: u32, second: u32) -> Relation {
    let of = |event: u32| &diagram.events[event as usize].stamp.vector;
    let at_most = |a: &[(String, u64)], b: &[(String, u64)]| {
        a.iter().all(|(name, count)| b.iter().any(|(other, known)| other == name && known >= count))
    };
    match (at_most(of(first), of(second)), at_most(of(second), of(first))) {
        (true, true) => Relation::Equal,
        (true, false) => Relation::Before,
        (false, true) => Relation::After,
        (false, false) => Relation::Concurrent,
    }
}

/// n1 posts a photo and n2 comments on it. A slow link makes the comment reach n3 before the photo.
fn photo_and_comment() -> Value {
    json!([
        slow(0, "n1", "n3", 100),
        request(100, "n1", json!({"post": "photo"})),
        request(150, "n2", json!({"reply": "nice"})),
    ])
}

#[test]
fn a_comment_that_arrives_early_is_held_back_until_its_photo_arrives() {
    let mut session = quiet("correct", &[], &photo_and_comment());
    session.seek(165_000);
    let n3 = detail(&session, "n3");
    assert_eq!((&n3["feed"], &n3["waiting"]), (&json!([]), &json!(["n2: “nice” on “photo”"])));
    // n3 has received the comment, so the comment counts in n3's event vector, but not in its vector of shown posts.
    assert_eq!((&n3["vector"], &n3["shown"]), (&json!({"n1": 1, "n2": 2, "n3": 1}), &json!({})));

    session.seek(500_000);
    assert_eq!(detail(&session, "n3")["feed"], json!(["n1: “photo”", "n2: “nice” on “photo”"]));
    assert_eq!((status(&session, "post-waited"), status(&session, "causal-delivery")), ("met", "holds"));

    let told = sentences(&session);
    assert!(
        told.iter()
            .any(|text| text == "n3 receives “nice”; it waits for “photo”, which it answers (it depends on the posts {n1:1, n2:1}; shown here: {}): \
                    {n1:1, n2:2, n3:1}")
    );
    assert!(told.iter().any(
        |text| text == "n3 receives “photo” and shows it; it shows “nice”, which was held back: {n1:1, n2:2, n3:2}"
    ));
}

#[test]
fn without_causal_delivery_the_comment_comes_first() {
    // With the setting off, the check is suspended. The buggy variant claims causal delivery, and violates it.
    for (variant, set, expected) in [
        ("correct", &[("causal-delivery", "0")][..], "pending"),
        ("no-causal-delivery", &[], "violated"),
        ("correct", &[], "holds"),
    ] {
        let mut session = quiet(variant, set, &photo_and_comment());
        session.seek(500_000);
        assert_eq!(status(&session, "causal-delivery"), expected, "{variant} {set:?}");
        let early = sentences(&session).iter().any(|text| text.contains("shows it before “photo”, which it answers"));
        assert_eq!(early, variant != "correct" || !set.is_empty());
    }
}

#[test]
fn switching_causal_delivery_off_releases_held_back_posts() {
    let mut commands = photo_and_comment();
    commands.as_array_mut().unwrap().extend([
        json!({"at_us": 170_000, "do": "set", "key": "causal-delivery", "value": 0}),
        request(180, "n3", json!("local")),
    ]);

    let mut session = quiet("correct", &[], &commands);
    session.seek(185_000);
    assert_eq!(detail(&session, "n3")["feed"], json!(["n2: “nice” on “photo”"]));

    session.seek(500_000);
    assert_eq!(detail(&session, "n3")["feed"], json!(["n2: “nice” on “photo”", "n1: “photo”"]));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn concurrent_writes_are_both_kept_unless_the_last_writer_wins() {
    // n1's clock is 60 ms ahead, and n2's is 60 ms behind. n2 writes 50 ms after n1.
    let commands = json!([
        request(100, "n1", json!({"write": ["account", 120]})),
        {"at_us": 100_000, "do": "hold", "from": "n1", "to": "n2"},
        request(150, "n2", json!({"write": ["account", 80]})),
        {"at_us": 200_000, "do": "release", "from": "n1", "to": "n2"},
    ]);

    let mut session = quiet("correct", &[], &commands);
    session.seek(400_000);
    for node in ["n1", "n2", "n3"] {
        assert_eq!(detail(&session, node)["registers"], json!({"account": [120, 80]}), "{node}");
    }
    assert_eq!((status(&session, "no-lost-write"), status(&session, "concurrent-writes")), ("holds", "met"));

    let mut session = quiet("last-writer-wins", &[], &commands);
    session.seek(400_000);
    for node in ["n1", "n2", "n3"] {
        assert_eq!(detail(&session, node)["registers"], json!({"account": [120]}), "{node}");
    }
    assert_eq!(status(&session, "no-lost-write"), "violated");

    // A write by a node that has seen both siblings replaces both.
    let mut session = quiet(
        "correct",
        &[],
        &json!([
            commands[0],
            commands[1],
            commands[2],
            commands[3],
            request(300, "n3", json!({"write": ["account", 200]}))
        ]),
    );
    session.seek(400_000);
    assert_eq!(detail(&session, "n2")["registers"], json!({"account": [200]}));
    assert_eq!(status(&session, "no-lost-write"), "holds");
}

#[test]
fn last_writer_wins_loses_a_causally_later_write_from_a_slow_clock() {
    let commands = json!([
        request(100, "n1", json!({"write": ["account", 120]})),
        request(150, "n2", json!({"write": ["account", 80]})),
    ]);
    let mut session = quiet("last-writer-wins", &[], &commands);
    session.seek(150_000);
    assert_eq!(detail(&session, "n2")["registers"], json!({"account": [120]}), "its own write is gone at once");
    let verdict = session.verdicts().into_iter().find(|verdict| verdict.property == "no-lost-write").unwrap();
    assert_eq!(
        verdict.reason.as_deref(),
        Some("at n2, n2’s account = 80 is overwritten by n1’s 120, which had not seen it")
    );

    let mut session = quiet("correct", &[], &commands);
    session.seek(400_000);
    assert_eq!(detail(&session, "n1")["registers"], json!({"account": [80]}));
}

#[test]
fn concurrent_clients_of_one_server_lose_a_write_only_without_dots() {
    // n2 and n3 both read 100 at n1, and so get the same context. Then n2 writes 90, and n3 writes 80.
    let commands = json!([
        request(100, "n1", json!({"write": ["account", 100]})),
        request(200, "n2", json!({"get": ["n1", "account"]})),
        request(200, "n3", json!({"get": ["n1", "account"]})),
        request(300, "n2", json!({"put": ["n1", "account", 90]})),
        request(350, "n3", json!({"put": ["n1", "account", 80]})),
    ]);

    for (variant, values, lost) in
        [("correct", json!([90, 80]), "holds"), ("version-vectors-without-dots", json!([80]), "violated")]
    {
        let mut session = quiet(variant, &[], &commands);
        session.seek(320_000);
        assert_eq!(detail(&session, "n3")["contexts"], json!({"account": {"n1": 1}}), "it has not read again");
        for node in ["n1", "n2", "n3"] {
            session.seek(400_000);
            assert_eq!(detail(&session, node)["registers"], json!({"account": values}), "{variant}, {node}");
        }
        assert_eq!(status(&session, "no-lost-write"), lost, "{variant}");
    }

    let mut session = quiet("version-vectors-without-dots", &[], &commands);
    session.seek(400_000);
    let verdict = session.verdicts().into_iter().find(|verdict| verdict.property == "no-lost-write").unwrap();
    let reason = "at n1, n1’s account = 90 is overwritten by n1’s 80, which had not seen it";
    assert_eq!((verdict.reason.as_deref(), verdict.time_us), (Some(reason), Some(360_000)));

    let told = sentences(&session);
    for sentence in [
        "n2 reads account at n1, as its client: {n1:1, n2:2}",
        "n1 answers n2’s read of account: 100, with the context {n1:1}: {n1:2, n2:2}",
        "n2 reads at n1: account = 100, and keeps the context {n1:1}: {n1:2, n2:3}",
        "n3 writes account = 80 at n1, having seen the writes {n1:1}: {n1:4, n2:4, n3:5}",
    ] {
        assert!(told.iter().any(|text| text == sentence), "{sentence}: {told:#?}");
    }
}

#[test]
fn a_put_replaces_exactly_the_siblings_that_its_client_has_read() {
    let mut commands = vec![
        request(100, "n1", json!({"write": ["account", 100]})),
        // A client that has read nothing replaces nothing.
        request(200, "n2", json!({"put": ["n1", "account", 90]})),
        request(300, "n2", json!({"get": ["n1", "account"]})),
        request(400, "n2", json!({"put": ["n1", "account", 80]})),
    ];

    let mut session = quiet("correct", &[], &Value::from(commands.clone()));
    session.seek(250_000);
    assert_eq!(detail(&session, "n3")["registers"], json!({"account": [100, 90]}));
    session.seek(450_000);
    assert_eq!(detail(&session, "n3")["registers"], json!({"account": [80]}));

    // A server that ignores contexts keeps every value, and refuses writes once a register has eight siblings.
    commands.extend((0..9).map(|turn| request(500 + turn * 50, "n2", json!({"put": ["n1", "account", turn]}))));
    let mut session = quiet("ignores-contexts", &[], &Value::from(commands.clone()));
    session.seek(450_000);
    let verdict = session.verdicts().into_iter().find(|verdict| verdict.property == "no-false-sibling").unwrap();
    let reason = "at n1, n1’s account = 100 stays beside n1’s 80, which had seen it";
    assert_eq!(verdict.reason.as_deref(), Some(reason));
    session.seek(1_200_000);
    assert_eq!(detail(&session, "n3")["registers"]["account"].as_array().unwrap().len(), 8);
    assert!(sentences(&session).iter().any(|text| text.contains("it refuses")));

    // The correct variant also reaches the limit: the client never reads again, so its later writes are all siblings.
    let mut session = quiet("correct", &[], &Value::from(commands));
    session.seek(1_200_000);
    assert_eq!(detail(&session, "n3")["registers"]["account"].as_array().unwrap().len(), 8);
}

/// The tour's question: the clerk at n1 has seen 120 and 70 and writes 90, while n2 writes 80.
#[test]
fn a_write_concurrent_with_the_clerks_merge_survives_as_a_sibling() {
    let branches = [
        request(100, "n1", json!({"write": ["account", 100]})),
        request(200, "n1", json!({"write": ["account", 120]})),
        request(205, "n2", json!({"write": ["account", 70]})),
    ];
    let after = |more: &[Value]| Value::from([&branches[..], more].concat());

    // n2 has also seen 120 and 70, so both writes replace those values. Neither write has seen the other.
    let clerk = request(300, "n1", json!({"write": ["account", 90]}));
    for at_ms in [300, 306] {
        let commands = after(&[clerk.clone(), request(at_ms, "n2", json!({"write": ["account", 80]}))]);
        let mut session = quiet("correct", &[], &commands);
        session.seek(400_000);
        for node in ["n1", "n2", "n3"] {
            assert_eq!(detail(&session, node)["registers"], json!({"account": [90, 80]}), "{node}");
        }
    }

    // The clerk's 90 takes 10 ms to reach n2. After that, n2's 80 replaces it.
    let mut session = quiet("correct", &[], &after(&[clerk, request(311, "n2", json!({"write": ["account", 80]}))]));
    session.seek(400_000);
    assert_eq!(detail(&session, "n1")["registers"], json!({"account": [80]}));

    // The same race at one server: the clerk is a client of n2, and n2 writes before the clerk's 90 arrives.
    let at_one_server = after(&[
        request(300, "n1", json!({"get": ["n2", "account"]})),
        request(325, "n2", json!({"write": ["account", 80]})),
        request(330, "n1", json!({"put": ["n2", "account", 90]})),
    ]);
    for (variant, values) in [("correct", json!([80, 90])), ("version-vectors-without-dots", json!([90]))] {
        let mut session = quiet(variant, &[], &at_one_server);
        session.seek(400_000);
        for node in ["n1", "n2", "n3"] {
            assert_eq!(detail(&session, node)["registers"], json!({"account": values}), "{variant}, {node}");
        }
    }
}

#[test]
fn pruning_a_vector_makes_ordered_events_look_concurrent() {
    let mut commands = vec![request(100, "n1", json!({"tell": ["n2"]}))];
    commands.extend((0..5).map(|n| request(200 + n * 10, "n2", json!("local"))));
    let commands = Value::from(commands);

    let mut session = quiet("prunes-silent", &[], &commands);
    session.seek(500_000);
    assert_eq!(detail(&session, "n2")["vector"], json!({"n2": 6}));
    let verdict = session.verdicts().into_iter().find(|verdict| verdict.property == "vector-characterizes").unwrap();
    assert_eq!(
        verdict.reason.as_deref(),
        Some("event 1 of n1 is before event 5 of n2, and the vector clocks say concurrent")
    );

    // Setting `prune-after` in the correct variant has the same effect.
    let mut session = quiet("correct", &[("prune-after", "4")], &commands);
    session.seek(500_000);
    assert_eq!(
        (status(&session, "vector-characterizes"), detail(&session, "n2")["vector"].clone()),
        ("violated", json!({"n2": 6}))
    );
}

#[test]
fn missed_updates_are_fetched_by_anti_entropy_or_after_a_restart() {
    let commands = json!([
        {"at_us": 50_000, "do": "cut", "from": "n1", "to": "n3"},
        request(100, "n1", json!({"post": "photo"})),
        request(120, "n1", json!({"write": ["account", 1]})),
        {"at_us": 200_000, "do": "heal-all"},
    ]);

    for (set, expected, feed) in
        [(&[("ask-every-ms", "100")][..], "met", json!(["n1: “photo”"])), (&[], "pending", json!([]))]
    {
        let mut session = quiet("correct", set, &commands);
        session.seek(6_000_000);
        assert_eq!(status(&session, "convergence"), expected);
        assert_eq!(detail(&session, "n3")["feed"], feed);
    }

    // A restarted process has a new name, and fetches everything immediately.
    let mut session = quiet(
        "correct",
        &[],
        &json!([
            request(100, "n1", json!({"post": "photo"})),
            request(100, "n1", json!({"write": ["account", 1]})),
            {"at_us": 200_000, "do": "crash", "node": "n2"},
            {"at_us": 300_000, "do": "restart", "node": "n2"},
        ]),
    );

    session.seek(400_000);
    let n2 = detail(&session, "n2");
    assert_eq!(
        (&n2["process"], &n2["feed"], &n2["registers"]),
        (&json!("n2′"), &json!(["n1: “photo”"]), &json!({"account": [1]}))
    );
    assert_eq!(status(&session, "caught-up"), "met");
}

#[test]
fn writes_stay_concurrent_if_only_the_event_vector_knows_of_the_first() {
    // n3 learns of n1's write event through n2, but has not received the value when it writes its own. So a register
    // needs a version vector that is separate from the event vector.
    let mut session = quiet(
        "correct",
        &[],
        &json!([
            {"at_us": 50_000, "do": "hold", "from": "n1", "to": "n3", "both": false},
            request(100, "n1", json!({"write": ["account", 1]})),
            request(150, "n2", json!({"tell": ["n3"]})),
            request(200, "n3", json!({"write": ["account", 2]})),
            {"at_us": 300_000, "do": "release", "from": "n1", "to": "n3", "both": false},
        ]),
    );

    session.seek(250_000);
    assert_eq!(
        detail(&session, "n3")["vector"],
        json!({"n1": 1, "n2": 2, "n3": 2}),
        "the event vector knows of the write"
    );

    session.seek(500_000);
    for node in ["n1", "n2", "n3"] {
        assert_eq!(detail(&session, node)["registers"], json!({"account": [1, 2]}), "{node}: and both stay");
    }
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn checks_still_reach_a_verdict_when_messages_are_held_for_most_of_a_long_run() {
    let mut run = Run::of_lab(catalog::catalog(), "vector-clocks").unwrap();
    run.set_commands(&json!([
        {"at_us": 100_000, "do": "hold", "from": "n1", "to": "n2"},
        {"at_us": 55_000_000, "do": "release", "from": "n1", "to": "n2"},
    ]))
    .unwrap();
    let mut session = run.open().unwrap();
    session.seek(70_000_000);

    for verdict in session.verdicts() {
        assert_ne!(verdict.status, "violated", "{verdict:?}");
        assert!(!verdict.basis.contains("not known"), "{}", verdict.basis);
    }

    assert!(session.metrics()["posts-shown"].as_u64().unwrap() > 500);
    assert_eq!(status(&session, "convergence"), "met");
    let feed = detail(&session, "n1")["feed"].as_array().unwrap().len();
    assert!(feed <= 48, "{feed}: old posts scroll away");
}

#[test]
fn malformed_operations_are_rejected_and_valid_ones_round_trip() {
    for (op, expected) in [
        (json!("post"), "post: takes a string of 1 to 24 characters, as in {\"post\": \"photo\"}, not null"),
        (json!("jump"), "unknown operation \"jump\"; expected one of {\"post\": \"photo\"}, "),
        (json!({"jump": 1}), "unknown operation \"jump\""),
        (json!({"post": 2}), "post: takes a string of 1 to 24 characters"),
        (json!({"post": "  "}), "post: takes a string of 1 to 24 characters"),
        (json!({"reply": "x".repeat(25)}), "reply: takes a string of 1 to 24 characters"),
        (json!({"post": "a\u{7}"}), "post: takes a string of 1 to 24 characters"),
        (json!({"tell": []}), "tell: takes a list of 1 to 8 nodes"),
        (json!({"tell": "n2"}), "tell: takes a list of 1 to 8 nodes"),
        (json!({"tell": ["n2", "x1"]}), "tell: unknown node \"x1\""),
        (json!({"tell": ["n2", 3]}), "tell: takes a list of 1 to 8 nodes"),
        (json!({"tell": ["n2", "n2"]}), "none twice in a row"),
        (
            json!({"write": ["account"]}),
            "write: takes a string of 1 to 24 characters and a whole number from 0 to 999999999",
        ),
        (json!({"write": ["account", -1]}), "and a whole number from 0 to 999999999"),
        (json!({"write": ["", 1]}), "write: takes a string of 1 to 24 characters"),
        (json!({"get": ["n1"]}), "get: takes the name of a node and a string"),
        (json!({"get": ["x1", "account"]}), "get: unknown node \"x1\""),
        (json!({"put": ["n1", "account"]}), "put: takes the name of a node and a string"),
        (json!({"put": ["n1", "account", -1]}), "and a whole number from 0 to 999999999"),
        (json!({"put": ["n1", "", 1]}), "put: takes the name of a node and a string of 1 to 24 characters"),
        (json!({"local": 1}), "local: takes no arguments; write it as a string"),
        (json!({"post": "a", "local": 1}), "found 2 fields"),
        (json!({}), "found 0 fields"),
        (json!(7), "expected a string or an object, found a number"),
    ] {
        let mut run = Run::of_lab(catalog::catalog(), "vector-clocks").unwrap();
        let error = run.set_commands(&json!([request(1, "n1", op.clone())])).expect_err("it is wrong").to_string();
        assert!(error.contains(expected), "{op}: {error}");
    }

    let commands = json!([
        request(1, "n1", json!("local")),
        request(2, "n1", json!({"post": "photo"})),
        request(3, "n1", json!({"reply": "nice"})),
        request(4, "n1", json!({"tell": ["n1"]})),
        request(5, "n1", json!({"tell": ["n2", "n1", "n3"]})),
        request(6, "n1", json!({"write": ["account", 5]})),
        request(6, "n2", json!({"get": ["n1", "account"]})),
        request(6, "n2", json!({"put": ["n1", "account", 6]})),
        request(6, "n1", json!({"get": ["n1", "account"]})),
    ]);

    let mut session = quiet("correct", &[], &commands);
    session.seek(6_000);
    assert_eq!(session.run().to_json()["commands"], commands);
    assert_eq!(detail(&session, "n1")["events"], 4, "nobody answers himself, or tells himself");
    assert!(sentences(&session).iter().any(|text| text == "n1 has nothing to reply to"));
    assert!(sentences(&session).iter().any(|text| text == "n1 does not send to itself"));
}

#[test]
fn a_write_is_narrated_with_its_version_vector_and_its_event_clock() {
    let write = |at_ms, node, value| request(at_ms, node, json!({"write": ["x", value]}));
    let mut session = quiet("correct", &[], &json!([write(100, "n1", 1), write(200, "n2", 2)]));
    session.seek(400_000);

    let told = sentences(&session);
    for sentence in [
        "n2 receives n1’s x = 1: event clock {n1:1, n2:1}",
        "n2 writes x = 2 in place of 1: version vector {n1:1, n2:1}, event clock {n1:1, n2:2}",
    ] {
        assert!(told.iter().any(|text| text == sentence), "{sentence}: {told:#?}");
    }
}
