//! Aliases and identifiers on the command line.

use serde_json::{Value, json};

use crate::calls::{call, refused, write};

/// The settings and the digest of a short run.
fn outcome(arguments: &str) -> (Value, Value) {
    let (code, out, err) = call(&format!("run {arguments} --for 1s --json"));
    assert_eq!(code, 0, "{arguments}: {err}");
    let result: Value = serde_json::from_str(&out).unwrap();
    let run = session::link::decode(catalog::catalog(), result["run"].as_str().unwrap()).unwrap().to_json();
    (run["set"].clone(), run["end"]["digest"].clone())
}

#[test]
fn an_alias_selects_its_algorithm_unless_a_setting_says_otherwise() {
    assert_eq!(outcome("chang-roberts"), outcome("classic-election --set algorithm=ring"));
    assert_eq!(outcome("chang-roberts --set algorithm=bully"), outcome("bully"));
    assert_eq!(outcome("bully").1, outcome("classic-election").1);
    assert_ne!(outcome("bully").1, outcome("chang-roberts").1);
}

#[test]
fn identifiers_set_the_number_of_nodes_and_must_fit() {
    assert_eq!(
        outcome("chord --set identifiers=1,4,99 --set bits=7").0,
        json!({"nodes": 3, "bits": 7, "identifiers": "1,4,99"})
    );
    refused("run chord --set identifiers=1,4,99", "set.identifiers: 99 is too large");
}

#[test]
fn the_warning_of_a_scenario_names_its_line_and_keeps_the_exit_code() {
    write("labels.netsplit", "bully: N3, Oslo, N5\nwait 1ms\n");
    for line in ["run labels.netsplit", "tour labels.netsplit --check", "render labels.netsplit"] {
        let (code, _, err) = call(line);
        let warning = "warning: labels.netsplit: line 1: the numbers in the names are only labels";
        assert_eq!((code, err.matches(warning).count()), (0, 1), "{line}: {err}");
    }
}
