//! The lines about sites, and the scenarios that answer common questions.

use crate::search_addon::search;
use catalog::Destination;
use catalog::questions::QUESTIONS;
use serde_json::json;

use super::{commands, compile, errors, warnings};

const TWO_SITES: &str = "raft\nsite Frankfurt: A, B\nsite Dublin: C\n";

#[test]
fn a_sites_name_stands_for_its_servers_and_its_client() {
    let crashed: Vec<_> =
        commands(&format!("{TWO_SITES}crash Frankfurt")).iter().map(|it| it["node"].clone()).collect();
    assert_eq!(crashed, ["n1", "n2", "c1"]);
    assert_eq!(commands(&format!("{TWO_SITES}cut Frankfurt - Dublin")).len(), 3 * 2);
    assert_eq!(commands(&format!("{TWO_SITES}Dublin writes x=1"))[0]["node"], "c2");
}

#[test]
fn set_up_lines_become_the_runs_sites() {
    let text =
        "raft\nlatency Oslo - New York 40ms\nzone Oslo: L, A\nrack New York: 2\nlearner L\nprefer New York\nsay: Hi";
    let run = compile(text).run().to_json();
    assert_eq!(run["names"], json!({"n1": "A", "n2": "B", "n3": "C", "n4": "L"}));
    assert_eq!((&run["set"]["learners"], &run["set"]["pre-vote"]), (&json!(1), &json!("on")));
    let new_york =
        json!({"name": "New York", "servers": ["n2", "n3"], "latency_us": {"Oslo": 40_000}, "preferred": true});
    assert_eq!(run["sites"], json!([{"name": "Oslo", "servers": ["n1", "n4"]}, new_york]));
}

#[test]
fn a_node_may_still_be_called_like_a_site() {
    assert!(compile("raft: Site A, Site B, Site C\nSite A crashes: It is gone, for now.").run().sites().is_empty());
}

#[test]
fn mistakes_in_sites_are_named_at_their_lines() {
    let error = |lines: &str| errors(&format!("{TWO_SITES}{lines}\nsay: Hi")).remove(0);
    assert_eq!(error("site Oslo: A"), "line 4: A is already in Frankfurt; a server is in one site");
    assert!(
        error("latency Dublin - Frankfrt 5ms")
            .starts_with("line 4: there is no site \"Frankfrt\"; did you mean Frankfurt?")
    );
    assert!(error("crash Dubln").starts_with("line 4: there is no site or node \"Dubln\"; did you mean Dublin?"));
    assert_eq!(
        error("site S3: D\nsite S4: E\nsite S5: F\nsite S6: G"),
        "line 7: a cluster has at most 5 sites, so there is no room for S6"
    );
    assert_eq!(error("site Oslo: 7"), "line 4: a cluster with sites has 1 to 9 servers, not 10");
    assert_eq!(errors("raft: A, B\nsite Oslo: A\nsay: Hi"), ["line 2: B is in no site; list it in one"]);
    assert!(errors("paxos\nsite Oslo: A, B\nsay: Hi")[0].starts_with("line 2: paxos takes no sites"));
}

#[test]
fn a_setting_that_the_sites_override_gets_a_warning() {
    let with = |setting: &str| warnings(&format!("raft\nsite East: A, B\nsite West: C\nset {setting}\nwait 1s"));
    let overridden = with("nodes = 9");
    assert!(matches!(&overridden[..], [only] if only.contains("the sites set nodes to 3")), "{overridden:?}");
    assert!(with("nodes = 3").is_empty());
}

#[test]
fn each_question_has_a_true_run_and_is_found_by_its_words() {
    for question in QUESTIONS {
        match question.shown_by {
            Destination::Tour(id) => assert!(catalog::catalog().find_tour(id).is_ok(), "{id}"),
            Destination::Scenario(text) => {
                compile(text);
                assert!(text.contains("\nexpect "), "{text}");
                assert_eq!(warnings(text), [""; 0], "{text}");
            }
            other => panic!("{other:?}"),
        }
        assert_eq!(search(question.question, true).hits[0].document.title, question.question);
    }
}

/// The ring has no claim about a read's value.
#[test]
fn a_client_that_has_not_ejected_a_server_reads_its_stale_value() {
    let text = include_str!("../../../questions/clients-disagree.netsplit");
    let damage = |text: &str| super::last_picture(text).facts().harm.damage;
    assert_eq!(damage(text).as_deref(), Some("1 stale result"));
    assert_eq!(damage(&text.replace("cut Ann - owner of cart", "say")), None);
}

#[test]
fn a_forced_recovery_loses_a_write_and_splits_the_cluster_if_the_old_majority_returns() {
    let text = include_str!("../../../questions/majority-is-gone.netsplit");
    compile(&format!("{text}expect client-lost-writes = 1\nrestart Frankfurt, then wait 2s\nexpect two leaders"));
}

#[test]
fn the_editor_starts_with_the_pages_sites_and_writes_their_faults() {
    for lab in ["raft-election", "raft-log", "quorum", "hash-ring"] {
        let run = session::Run::of_lab(catalog::catalog(), lab).unwrap().with_opening_sites().unwrap();
        let text = scenario::editor::starter(catalog::catalog(), &run, catalog::starter_story(lab));
        let tour = compile(&text);
        assert_eq!((tour.run().sites(), warnings(&text)), (run.sites(), Vec::new()), "{text}");

        let mut session = super::step_ends(&tour).pop().unwrap();
        session.apply_site_faults(&[lab::input::sites::SiteFault::Cut(1, 2)]).unwrap();
        let added = scenario::editor::with_moves(catalog::catalog(), &text, tour.steps.len() - 1, &session.run());
        assert_eq!(added.unwrap().unwrap().text, format!("{text}cut Dublin - Virginia\n"));
    }
}
