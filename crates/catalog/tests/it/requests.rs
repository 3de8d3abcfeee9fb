//! Requests for the wrong node, or for something that the settings do not have, are refused and leave the run unchanged.

use serde_json::{Value, json};
use session::Run;

use crate::systems::entries;

/// Returns the error for a request, which must be the same in a running lab and in a file.
fn refusal(lab: &str, set: &Value, node: &str, op: &Value) -> String {
    let mut run = json!({"format": session::FORMAT_VERSION, "lab": lab, "set": set});
    let mut session = Run::from_json(catalog::catalog(), &run).unwrap().open().unwrap();
    let before = (session.state_hash(), session.run().to_json());
    let mut command = json!({"do": "request", "node": node, "op": op});
    let error = session.apply(&command).expect_err("a refusal").to_string();
    assert_eq!((session.state_hash(), session.run().to_json()), before);

    command["at"] = json!("1s");
    run["commands"] = json!([command]);
    let in_file = Run::from_json(catalog::catalog(), &run).map(drop).expect_err("a refusal");
    assert_eq!(in_file.to_string(), format!("commands[0].{error}"));
    error
}

#[test]
fn a_request_for_the_wrong_node_names_the_right_one() {
    for (node, op, message) in [
        ("n1", json!({"publish": 3}), r#"node: n1 does not accept "publish"; send it to p1"#),
        ("c1", json!("poison"), r#"node: c1 does not accept "poison"; send it to p1"#),
        ("p1", json!({"slow": 2}), r#"node: p1 does not accept "slow"; send it to one of c1, c2, …"#),
    ] {
        assert_eq!(refusal("work-queue", &json!({}), node, &op), message);
    }
}

#[test]
fn a_number_past_its_setting_names_the_setting() {
    let error = refusal("race", &json!({"threads": 3}), "n1", &json!({"step": [4, 1]}));
    assert_eq!(error, "op.step: there is no thread 4: the run has threads=3");
    let error = refusal("cancellation", &json!({}), "n1", &json!({"fail": 11}));
    assert_eq!(error, "op.fail: there is no task 11: the run has items=10");
}

#[test]
fn every_operation_has_a_node_and_its_limits_are_fixed_settings() {
    for entry in entries() {
        let (lab, names) = (entry.info, Run::of_entry(entry).open().unwrap().processes());
        for op in lab.ops {
            assert!(names.iter().any(|name| op.can_be_sent_to(name)), "{}: {}", lab.id, op.id);
            for key in op.args.iter().filter_map(|arg| arg.at_most) {
                assert!(lab.params.iter().any(|param| param.key == key && !param.live), "{}: {key}", lab.id);
            }
        }
    }
}

#[test]
fn the_requests_of_a_sweep_can_be_read_back() {
    for entry in entries() {
        let run = Run::of_entry(entry);
        for seed in 0..20 {
            let (.., commands) = (entry.workload)(run.config(), seed);
            let mut planned = Run { commands, ..run.clone() };
            planned.commands.sort_by_key(|stamped| stamped.at_us);
            if let Err(error) = Run::from_json(catalog::catalog(), &planned.to_json()) {
                panic!("{}, seed {seed}: {error}", entry.info.id);
            }
        }
    }
}
