//! Lines that could be read as something else: each does what it says, or gets a message.

use serde_json::{Value, json};

use super::{commands, compile, errors, fixed, step_ends, warnings};

fn verbs(text: &str) -> Vec<Value> {
    commands(text).into_iter().map(|mut command| command["do"].take()).collect()
}

#[test]
fn leftover_words_get_a_warning() {
    for (text, part) in [
        ("raft: A, B, C\ncrash A\nheal A", "only repairs links"),
        ("raft: A, B, C\nisolate A\nisolate B\nheal A", "also reconnects A to B"),
        ("raft: A, B, C\nrecover A", "has no fault"),
        ("raft: A, B, C\ncrash A\ndrop next message from A to B", "none is lost"),
        ("capacity\nhighlight n1: Calm.\nset arrivals-per-s = 90\nwait 1s", "holds from the start"),
        ("raft: A, B, C\ncrash A\ntraffic", "runs from the start"),
        ("raft: A, B, C\nisolate A for 9s\nheal", "ends a fault that has"),
        ("mvcc: Ann, Ben\nAnn counts nurses", "has no effect"),
        ("2pc: TM, A, B\nbegin\nwait 500ms\nB votes no", "is about the request of line 2"),
        ("saga: A, B, C\nstart\nfail C", "takes effect at line 2"),
    ] {
        let found = warnings(text);
        assert!(found.len() == 1 && found[0].contains(part), "{text}: {found:?}");
    }
}

#[test]
fn every_word_is_used() {
    assert_eq!(verbs("multi-leader: A, B\ncut A - B\nA writes x=1, then heal"), ["cut", "request", "heal-all"]);
    assert_eq!(compile("raft: 5 servers with pre-vote\nwait 1ms").run().to_json()["set"]["pre-vote"], "on");
    assert_eq!(verbs("raft: A, B, C\nadd two servers"), ["add-node", "request", "add-node", "request"]);
}

#[test]
fn a_name_that_contradicts_its_role_gets_a_warning_and_roles_can_be_listed() {
    let leader = "raft: Leader, Follower 1, Follower 2\ncrash Leader\nwait for new leader";
    assert_eq!(warnings(leader), ["line 2: Follower 2 leads here, not Leader"]);
    assert_eq!(fixed(leader), leader.replace("crash", "elect Leader\ncrash"));
    assert!(warnings(&fixed(leader)).is_empty());

    for (text, names) in [
        ("circuit-breaker: Shop, Payments API\ncaller: Shop", json!({"n1": "Shop", "n2": "Payments API"})),
        ("pub-sub: Reader\nbrokers A, B", json!({"n1": "A", "n2": "B", "c1": "Reader"})),
        ("service-discovery: a, b\nregistry: Eureka", json!({"n1": "Eureka", "n2": "a", "n3": "b"})),
        ("paxos\nproposers Ann, Ben", json!({"p1": "Ann", "p2": "Ben"})),
    ] {
        let text = format!("{text}\nwait 1ms");
        assert_eq!(compile(&text).run().to_json()["names"], names, "{text}");
        assert!(warnings(&text).is_empty(), "{text}");
    }
}

#[test]
fn a_fault_comes_before_the_claim_that_it_names() {
    compile("two-phase-commit: TM, A, B\nbegin transaction\ncrash A before votes\nwait for abort\nexpect no commit");
    compile("raft: A, B, C\nelect A\nwrite x=1 to A\ncrash A before write succeeds\nexpect write has no answer");
    assert!(errors("raft: A, B, C\nelect A\ncrash B before leader")[0].contains("comes too late"));
}

#[test]
fn a_fault_has_the_direction_that_its_line_gives() {
    for line in ["drop 100% of messages from A to B", "cut the link from A to B", "slow from A to B 1s"] {
        let command = commands(&format!("raft: A, B, C\n{line}")).remove(0);
        assert_eq!(
            (&command["from"], &command["to"], &command["both"]),
            (&json!("n1"), &json!("n2"), &json!(false)),
            "{line}"
        );
    }
    let transfer = commands("two-phase-commit: TM, A, B\ntransfer 30 to A from B").remove(0);
    assert_eq!(transfer["op"], json!({"transfer": ["n3", ["n2"], 30]}));
}

#[test]
fn a_later_line_does_not_change_a_requests_arguments() {
    let text = "two-phase-commit: TM, A, B\ntransfer 30 from A to B\nB votes no";
    let tour = scenario::read_tour(catalog::catalog(), text).unwrap();
    assert_eq!(
        tour.steps[0].commands[0].command,
        compile(&text.replace("\nB votes no", "")).steps[0].commands[0].command
    );
    assert!(errors(text)[0].starts_with("line 3: "));
}

#[test]
fn recover_undoes_the_fault_that_a_node_has() {
    for (fault, expected) in [
        ("crash A", &["crash", "restart"][..]),
        ("pause A", &["pause", "resume"]),
        ("isolate A", &["partition", "heal", "heal"]),
        ("slow A", &["link", "link", "link", "link"]),
    ] {
        assert_eq!(verbs(&format!("raft: A, B, C\n{fault}\nrecover A")), expected, "{fault}");
    }
    assert_eq!(verbs("raft: A, B, C\ncrash A\nA rejoins"), ["crash", "restart"]);
}

#[test]
fn the_end_of_a_fault_leaves_the_others() {
    let cut_links = |lines: &str| {
        let state = step_ends(&compile(&format!("raft: A, B, C\n{lines}\nwait 3s"))).pop().unwrap().state();
        state.links.iter().filter(|link| !link.up).map(|link| format!("{}>{}", link.from, link.to)).collect::<Vec<_>>()
    };
    let around_b = ["n1>n2", "n2>n1", "n2>n3", "n3>n2"];
    assert_eq!(cut_links("isolate A for 1s\nisolate B"), around_b);
    assert_eq!(cut_links("isolate B\nisolate A for 1s"), around_b);
    assert_eq!(cut_links("split A | B, C for 1s\ncut A -> B"), ["n1>n2"]);
    assert!(cut_links("isolate A for 1s\nisolate B for 2s").is_empty());
    assert_eq!(verbs("raft: A, B, C\nslow A - B 9ms\ncut A - B for 1s\nwait 2s"), ["link", "cut", "heal"]);
}

#[test]
fn one_message_is_dropped_and_a_clock_drifts() {
    let given = commands("raft: A, B, C\nelect A\ndrop next message from A to B\nwait 1s\nclock B +5ms\ndrift B 0.5%");
    assert!(given[1]["act"] == "drop" && given[1]["id"].as_str().unwrap().starts_with("n1>n2"), "{given:?}");
    assert_eq!(given[3], json!({"do": "clock", "node": "n2", "offset_us": 5_000, "drift_ppm": 5_000}));
    assert_eq!(given.len(), 4);
}

#[test]
fn any_node_can_be_elected_with_pre_vote() {
    for seed in 1..=4 {
        for node in ["A", "B", "C"] {
            compile(&format!("raft: A, B, C\nseed {seed}\nenable pre-vote\nelect {node}\nexpect {node} is leader"));
        }
    }
}

#[test]
fn a_read_that_misses_a_deletion_is_stale() {
    let story = "quorum: A, B, C\nset W=1, R=1\nwrite user=ann\nwait for converged\nisolate C\nDELETE\nread user from C\nexpect ";
    compile(&format!("{}stale read", story.replace("DELETE", "delete user")));

    // By its number, the deletion is not tied to the author's key.
    for (deletion, claim) in
        [("delete user", "no stale read"), ("delete 1", "no stale read"), ("delete 1", "stale read")]
    {
        assert!(errors(&format!("{}{claim}", story.replace("DELETE", deletion)))[0].starts_with("line 8: expected"));
    }
}

#[test]
fn a_broker_that_is_down_drops_out_of_sync() {
    compile("pub-sub\nbrokers A, B, C\npublish 1\nexpect B is in sync\ncrash B\npublish 1\nwait for B is out of sync");
}

#[test]
fn mermaid_names_stay_as_they_were_written() {
    let long = "a_service_with_a_very_long_name_";
    let text = format!(
        "sequenceDiagram\nacctitle: Print\nparticipant A as Draft → Final, v2\nparticipant B@{{\n\"alias\": \"Editor\"\n}}\nB->>{long}1: print\nB->>{long}2: print"
    );
    let names = compile(&text).run().to_json()["names"].clone();
    assert_eq!((&names["n1"], &names["n2"]), (&json!("Draft → Final, v2"), &json!("Editor")));
    assert_ne!(names["n3"], names["n4"]);
    assert_eq!(errors("sequenceDiagram\nA->>A: alone"), ["line 1: a diagram here has 2 to 8 participants, not 1"]);
}

#[test]
fn a_server_has_the_requests_that_it_fails_too() {
    let story =
        "load-balancing shallow-check: A, B, C\nset policy = least-connections, arrivals-per-s = 60\nfail B\nwait 3s";
    compile(&format!("{story}\nexpect B has the most requests"));
    assert!(errors(&format!("{story}\nexpect B has the fewest requests"))[0].contains("times at B"));
}

#[test]
fn a_wait_sees_what_passes_during_a_repair() {
    let story = "raft: A, B, C\ncrash all nodes\nrestart A, B, C";
    compile(&format!("{story}\nwait for any A, B, C is candidate"));
    assert!(errors(&format!("{story}\nwait for A is down"))[0].contains("does not come true"));
}

#[test]
fn adding_servers_does_not_add_to_a_key() {
    let commands = super::commands("raft: A, B, C\nelect A\nadd 2 servers");
    assert_eq!(commands.iter().filter(|it| it["op"].get("add-server").is_some()).count(), 2, "{commands:?}");
    assert!(commands.iter().all(|it| it["op"].get("add").is_none()), "{commands:?}");
}

#[test]
fn an_article_before_an_event_names_no_node() {
    super::compile("cache: App, Cache, DB\nApp reads x\nexpect a cache miss\nApp reads x\nexpect a cache hit");
}

#[test]
fn a_sentence_about_a_setting_sets_it() {
    let digest = |line: &str| super::digest(&format!("single-leader: A, B\nwrite x=1\n{line}\nwrite x=2"));
    assert_eq!(digest("replication is synchronous"), digest("set replication = sync"));
    assert_ne!(digest("replication is synchronous"), digest("set replication = async"));
}

#[test]
fn a_vote_above_its_transaction_decides_it() {
    let warnings = |lines: &str| super::warnings(&format!("two-phase-commit: Coordinator, A, B\n{lines}"));
    let text = "two-phase-commit: Coordinator, A, B\nA votes no\nbegin transaction\nexpect B is aborted";
    assert_eq!(verbs(text), ["request"]);
    assert_eq!(super::warnings(text), [""; 0]);
    assert!(warnings("A votes no\ntransfer 30 from A to B")[0].contains("leave out its arguments"));
    assert_eq!(warnings("begin transaction\nA votes no"), [""; 0]);
    assert_eq!(warnings("A votes no\nexpect abort\nbegin transaction"), [""; 0]);
}

#[test]
fn a_setting_after_say_leaves_that_step_alone() {
    let text = "hash-ring\nsay: One position each.\nset vnodes = 100\nsay: Now even.";
    let steps = super::step_ends(&super::compile(text));
    let vnodes = |step: &session::Session| step.ask(&view::lens::ring::Query::default()).unwrap().now.membership.vnodes;
    assert_eq!(steps.iter().map(vnodes).collect::<Vec<_>>(), [1, 100, 100]);

    let commands = super::commands("capacity\nsay: Calm.\nset arrivals-per-s = 90\nwait 1s");
    assert_eq!(commands[0]["key"], "arrivals-per-s");

    let found = super::errors("hash-ring\nsay: One copy.\nset replicas = 3");
    assert!(found[0].contains("replicas cannot change during a run"), "{found:?}");
}

#[test]
fn a_fault_before_replication_is_an_error_that_offers_both_meanings() {
    let text = "raft: A, B, C\nelect A\nwrite x=1 to A\ncrash A before replication";
    let found = super::errors(text);
    assert!(found[0].contains("put a `cut` or a `hold` above that write"), "{found:?}");
    assert!(super::fixed(text).ends_with("crash A before converged"));
    super::compile("raft: A, B, C\nelect A\nwrite x=1 to A\nwait for replication");
}
