//! A name, a key or a value is the same whether its accents are composed or combining.

use serde_json::{Value, json};
use session::Run;
use tours::figure::{FigurePlan, FigureSpec, FigureSubject};

use crate::scenarios::compile;

const COMPOSED: &str = "Z\u{fc}rich";
const DECOMPOSED: &str = "Zu\u{308}rich";
const MIXED: [(&str, &str); 2] = [(COMPOSED, DECOMPOSED), (DECOMPOSED, COMPOSED)];

/// Replaces `$DECLARED` and `$USED` in a text.
fn fill(template: &str, declared: &str, used: &str) -> String {
    template.replace("$DECLARED", declared).replace("$USED", used)
}

fn read(run: &Value) -> Run {
    Run::from_json(catalog::catalog(), run).unwrap()
}

fn digest(run: &Run) -> String {
    let mut session = run.open().unwrap();
    session.seek(2_000_000);
    session.digest()
}

#[test]
fn a_scenario_plays_the_same_with_mixed_forms() {
    for template in [
        "raft: $DECLARED, B, C\ncrash $USED\nexpect \"$USED\" is down",
        "raft\nsite $DECLARED: A, B\nsite Bern: C\ncrash site $USED",
        "quorum: A, B, C\nwrite $DECLARED=1\nread $USED\nexpect read returns 1",
        "quorum: A, B, C\nwrite x=$DECLARED\nread x\nexpect read returns $USED",
        "hash-ring: A, B, C\nkeys $DECLARED, Bern\nlookup $USED",
        "sequenceDiagram\nparticipant $DECLARED\nB->>$USED: hello",
    ] {
        let play = |declared, used| {
            let report = scenario::check(catalog::catalog(), &fill(template, declared, used));
            let problems: Vec<_> = report.diagnostics.iter().map(|it| it.message.clone()).collect();
            assert_eq!(problems, [""; 0], "{template}");
            digest(&report.tour.unwrap().steps.last().unwrap().base)
        };
        for (declared, used) in MIXED {
            assert_eq!(play(declared, used), play(COMPOSED, COMPOSED), "{template}");
        }
    }
}

#[test]
fn a_caption_stays_as_it_was_typed() {
    let tour = compile(&format!("raft: {COMPOSED}, B, C\ncrash {DECOMPOSED}: {DECOMPOSED} fails."));
    assert_eq!(tours::words::plain(&tour.steps.last().unwrap().words), format!("{DECOMPOSED} fails."));
}

#[test]
fn a_system_finds_its_components_and_routes_and_keeps_its_text() {
    let template = "[client.C]\nrate = 20\ncalls = ['$USED', '$USED.$USED']\n\
                    [service.'$DECLARED']\ncalls = ['D']\nroute.'$DECLARED' = ['D']\n[database.D]\n\
                    [[event]]\nat = '1s'\non = '$USED'\ndown = true\n";
    let run = |declared, used| read(&json!({"lab": "own-system", "system": fill(template, declared, used)}));
    for (declared, used) in MIXED {
        assert_eq!(digest(&run(declared, used)), digest(&run(declared, declared)));
        assert_eq!(run(declared, used).to_json()["system"], fill(template, declared, used));
    }
}

#[test]
fn a_run_finds_its_sites() {
    for (declared, used) in MIXED {
        let sites = json!([
            {"name": declared, "servers": ["n1", "n2"]},
            {"name": "Bern", "servers": ["n3"], "latency_us": {used: 7_000}},
        ]);
        let run = read(&json!({"format": 9, "lab": "raft-log", "sites": sites}));
        assert_eq!(run.to_json()["sites"][1]["latency_us"], json!({declared: 7_000}));
    }
}

#[test]
fn a_stored_run_with_both_forms_as_different_sites_opens() {
    let sites = json!([
        {"name": COMPOSED, "servers": ["n1"]},
        {"name": DECOMPOSED, "servers": ["n2"]},
        {"name": "Bern", "servers": ["n3"], "latency_us": {COMPOSED: 7_000, DECOMPOSED: 9_000}},
    ]);
    let run = read(&json!({"format": 9, "lab": "raft-log", "sites": sites}));
    assert_eq!(run.to_json()["sites"][2]["latency_us"], sites[2]["latency_us"]);
}

#[test]
fn a_figure_finds_its_nodes_and_actions() {
    for (declared, used) in MIXED {
        let base = read(&json!({"lab": "raft-election", "names": {"n2": declared}}));
        let spec = FigureSpec::from_json(&json!({
            "commands": [{"at_us": 1_000, "do": "crash", "node": used}],
            "actions": [{"name": declared, "commands": [{"do": "restart", "node": used}]}],
        }));
        let plan = FigurePlan::compile(&spec, FigureSubject::Lab, base).unwrap();
        assert_eq!(plan.opening.run.to_json()["commands"][0]["node"], "n2");
        assert!(plan.action(used).is_ok());
    }
}
