//! Every bug's recorded run carries structured evidence.

use crate::goals::broken;

#[test]
fn every_bug_cites_a_node_and_only_steps_that_led_up_to_it() {
    let mut problems = Vec::new();
    for (name, session) in broken() {
        let violation = session.violation().unwrap_or_else(|| panic!("{name}: nothing is violated"));
        let (name, citations) = (format!("{name} ({})", violation.property.id), &violation.citations);
        if citations.nodes().next().is_none() {
            problems.push(format!("{name}: cites no node"));
        }
        for node in citations.nodes().filter(|node| node.index() >= session.processes().len()) {
            problems.push(format!("{name}: {node:?} is not in the run"));
        }
        for &step in &citations.steps {
            if step > violation.step {
                problems.push(format!("{name}: cites step {step}, after the violation at step {}", violation.step));
            } else if session.sentence(step).is_none() {
                problems.push(format!("{name}: cites step {step}, which does not exist"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
