//! Explanations of every recorded bug, branches without one message, and the page's search for the first divergence.

use serde_json::{Value, json};
use session::compare::{Alignment, DivergenceSearch};
use session::diff::Diff;
use session::{Run, Session};
use view::lens::space_time::Window;

use crate::goals::broken;

fn align(runs: &[Run; 2], until_us: u64) -> Alignment {
    let mut search = DivergenceSearch::new(runs).unwrap();
    std::iter::repeat_with(|| search.advance(until_us)).flatten().next().unwrap()
}

fn divergence_us(runs: &[Run; 2], until_us: u64) -> Option<u64> {
    if let Alignment::Diverged(first) = align(runs, until_us) { Some(first.time_us) } else { None }
}

fn election(variant: &str, set: &Value) -> Run {
    Run::from_json(catalog::catalog(), &json!({"lab": "raft-election", "seed": 7, "variant": variant, "set": set}))
        .unwrap()
}

#[test]
fn every_bug_has_a_short_story_and_the_cone_that_the_diagram_has() {
    for (name, session) in broken() {
        let explanation = session.explain().unwrap();
        let (violation, story, cone) = (explanation.violation, explanation.story, explanation.cone);
        assert!((1..12).contains(&story.len()), "{name}");
        assert!(story.windows(2).all(|pair| pair[0].step < pair[1].step), "{name}");
        assert!(story.iter().all(|told| told.step <= violation.step && !told.text.is_empty()), "{name}");
        let diagram = session.space_time(Window { from_us: 0, until_us: u64::MAX });
        let Some(last) = diagram.events.iter().position(|event| Some(&event.step) == cone.last()) else {
            panic!("{name}: the cone is empty");
        };
        let past = diagram.events.iter().zip(diagram.past(last as u32)).filter(|(_, is_past)| *is_past);
        let past: Vec<u64> = past.map(|(event, _)| event.step).collect();
        assert!(past.iter().all(|step| cone.binary_search(step).is_ok()), "{name}");
        if name == "raft-election/forgets-vote" {
            assert_eq!(past.len() + 1, cone.len());
            assert!(cone.len() < diagram.events.len());
            for cause in session.causes(&violation) {
                assert!(story.contains(&cause), "{cause:?}");
            }
        }
    }
    assert_eq!(election("correct", &json!({})).open().unwrap().explain(), None);
}

#[test]
fn a_branch_without_a_message_diverges_exactly_there() {
    for (name, mut session) in broken() {
        let (original, explanation) = (session.run(), session.explain().unwrap());
        let received = |&step: &u64| Some((step, session.moment(step)?.received?.0.id, session.moment(step)?.time_us));
        let arrows: Vec<_> = explanation.cone.iter().filter_map(received).collect();
        for (step, id, time_us) in arrows.first().into_iter().chain(arrows.last()) {
            session.drop_received(*step).unwrap();
            let outcome = &session.event(*step).unwrap()["outcomes"][0];
            assert_eq!((&outcome["message"], &outcome["why"]), (&json!(id), &json!("dropped")), "{name}");
            assert_eq!(session.run().commands.len(), original.commands.len() + 1, "{name}");
            let runs = [session.run(), original.clone()];
            assert_eq!(divergence_us(&runs, session.time_us()), Some(*time_us), "{name}");
            assert!(session.undo());
            assert_eq!(session.violation().as_ref(), Some(&explanation.violation), "{name}");
        }
        assert_eq!(session.drop_received(1).unwrap_err().to_string(), "step: no message arrives at step 1");
    }
}

#[test]
fn the_search_finds_what_the_whole_diff_finds() {
    let (plain, slow) = (json!({}), json!({"latency-ms": "40..60"}));
    for (variant, set) in [
        ("correct", &plain),
        ("fixed-timeout", &plain),
        ("forgets-vote", &plain),
        ("no-log-check", &plain),
        ("correct", &slow),
    ] {
        let runs = [election("correct", &plain), election(variant, set)];
        let whole = Diff::of(&runs[0], &runs[1], 1_000_000).unwrap().first_divergence;
        assert_eq!(divergence_us(&runs, 1_000_000), whole.map(|first| first.time_us), "{variant} {set}");
    }
}

#[test]
fn only_the_node_that_crashed_differs_at_first() {
    let [a, mut b]: [Session; 2] = std::array::from_fn(|_| election("correct", &json!({})).open().unwrap());
    assert!(a.differing_nodes(&b).is_empty());
    b.apply(&json!({"do": "crash", "node": "n2"})).unwrap();
    let expected = json!([{"node": "n2", "fields": [{"field": "process", "a": "up", "b": "crashed"}]}]);
    assert_eq!(json!(a.differing_nodes(&b)), expected);
}
