//! An error names its likely cause, and offers a line that means what was written.

use scenario::Severity;

use super::{commands, compile, errors, fixed, warnings};

const RAFT: &str = "raft: A, B, C\nelect A";

#[test]
fn an_error_names_its_cause_and_its_fix_plays() {
    for (above, line, cause, meant) in [
        (RAFT, "note on A the leader", "in quotes", "note on A \"the leader\""),
        (RAFT, "note A: the leader", "in quotes", "note on A \"the leader\""),
        (RAFT, "say it’s over", "follows a colon", "say: it’s over"),
        (RAFT, "crash B It goes down.", "follows a colon", "crash B: It goes down."),
        (RAFT, "crash B - it goes down", "follows a colon", "crash B: it goes down"),
        (RAFT, "crash B:it goes down", "follows a colon", "crash B: it goes down"),
        (RAFT, "crash B #for now", "`#` and a space", "crash B # for now"),
        (RAFT, "crash B and pause C", "`, then`", "crash B, then pause C"),
        (RAFT, "B is down", "this is a claim", "crash B"),
        (RAFT, "B is the leader: It takes over.", "this is a claim", "elect B: It takes over."),
        (RAFT, "B is follower", "this is a claim", "wait for B is follower"),
        (RAFT, "add New York", "takes quotes", "add \"New York\""),
        (RAFT, "add 200ms latency", "`add` adds servers", "set latency-ms = 200ms"),
        (RAFT, "write x=two words to A", "takes quotes", "write x=\"two words\" to A"),
        (RAFT, "write x='two words'", "double quotes", "write x=\"two words\""),
        ("quorum\ncrash all nodes\nwrite x=1", "write fails", "this is a claim", "expect write fails"),
        ("raft: us-east, us-west", "cut us-east-us-west", "space on both sides", "cut us-east - us-west"),
        ("raft: Oslo, Paris, Tokyo", "Tokio goes offline", "did you mean Tokyo?", "Tokyo goes offline"),
        ("raft: Oslo, Paris, Tokyo", "crash Tokio, Pariss", "did you mean Tokyo?", "crash Tokyo, Paris"),
        ("work-queue", "enqueue send-email", "no names", "enqueue 1 job"),
    ] {
        let text = format!("{above}\n{line}");
        assert!(errors(&text)[0].contains(cause), "{line}: {:?}", errors(&text));
        assert_eq!(fixed(&text), format!("{above}\n{meant}"));
        compile(&fixed(&text));
    }
}

#[test]
fn a_line_that_would_do_something_else_is_an_error() {
    for text in [
        "raft: A, B, C\nadd latency",
        "raft: A, B, C\nadd delay",
        "raft: A, B, C\nadd a partition",
        "hash-ring: A, B\nadd latency",
        "raft: 5\ncrash node #4",
        "circuit-breaker: Shop, Pay\nslow Pay by 50%",
        "circuit-breaker: Shop, Pay\nslow Pay by 2x",
        "raft: A, B, C\ncut A, B, C",
        "raft: A, B, C\nwrite 5 to x",
        "raft: A, B, C\nwrite x=1\nwrite y=2\nexpect A has x=1 or y=2",
        "raft: 5 servers with sprinkles\nwait 1ms",
        "raft: 5 big servers\nwait 1ms",
    ] {
        let report = scenario::check(catalog::catalog(), text);
        let error = report.diagnostics.iter().find(|it| it.severity == Severity::Error);
        assert!(error.is_some_and(|it| it.fix.is_none()), "{text}: {:?}", report.diagnostics);
    }
    assert!(errors("raft: A, B, C\nstep down")[0].contains("this is a claim"));
    assert!(errors("raft: A, B, C\nadd latency")[0].contains("`add` adds servers"));
    compile("raft: A, B, C\nadd \"latency\"");
}

#[test]
fn a_node_without_a_fault_is_not_rebooted_to_recover() {
    let text = format!("{RAFT}\nrecover A");
    assert_eq!(commands(&text), commands(RAFT));
    assert!(warnings(&text)[0].contains("does nothing"));
    assert!(fixed(&text).ends_with("restart A"));
}

#[test]
fn the_error_about_virtual_nodes_is_at_the_line_that_sets_them() {
    let found = errors("hash-ring: A, B\nset vnodes = 4\nkeys k\nplace k at 10\nlook up k");
    assert!(found[0].starts_with("line 2: on a ring with positions"), "{found:?}");
}

#[test]
fn a_link_to_a_text_with_an_error_has_all_of_it_and_its_lab() {
    let text = "raft: A, B, C\nelect A: A leads.\nsay hello\ncrash B #2 comes back later";
    let linked = tours::link::decode(&tours::link::encode_verbatim(text).unwrap()).unwrap();

    assert_eq!(linked, text);
    assert_eq!(scenario::lab_of(catalog::catalog(), &linked).unwrap().card.id, "raft-election");
    assert_eq!(errors(&linked).len(), 2);
    compile(&fixed(&fixed(&linked)));
}
