//! How much events matter in a story, and what is told in one line.

use serde_json::json;
use session::{Run, Session};
use view::narration::{Detail, Line, Sentence, SentenceKind, Weight, lines};

/// The leader is cut off at 0.3 s.
fn two_leaders() -> Session {
    let mut session = Run::of_lab(catalog::catalog(), "raft-election").unwrap().open().unwrap();
    session.seek(300_000);
    session.apply(&json!({"do": "partition", "groups": [["n3"], ["n1", "n2", "n4", "n5"]]})).unwrap();
    session.seek(900_000);
    session
}

fn told(session: &Session, detail: Detail) -> Vec<Line> {
    let all = (1..=session.step_count()).filter_map(|step| session.sentence(step));
    let story: Vec<Sentence> = all.filter(|sentence| sentence.weight > Weight::Routine).collect();
    lines(&story, &session.processes(), detail)
}

#[test]
fn in_raft_a_new_leader_is_a_turning_point_a_commit_a_step_and_a_heartbeat_routine() {
    let session = two_leaders();
    let weight = |part: &str| {
        let mut all = (1..=session.step_count()).filter_map(|step| session.sentence(step));
        all.find(|sentence| sentence.text.contains(part)).unwrap().weight
    };
    assert_eq!(weight("leads term 2"), Weight::Milestone);
    assert_eq!(weight("applies entry 2"), Weight::Event);
    assert_eq!(weight("heartbeat of term 1 reaches"), Weight::Routine);
}

#[test]
fn an_election_is_a_handful_of_lines() {
    let session = two_leaders();
    let texts: Vec<String> = told(&session, Detail::TurningPoints).into_iter().map(|line| line.sentence.text).collect();
    let turning = [
        "n3 starts an election for term 1",
        "n1, n2, n4 and n5 vote for n3 in term 1",
        "n3 leads term 1",
        "All five apply entry 1",
        "The network splits",
        "n3 appends entry 3 to its log and replicates it, and 2 more steps",
        "n2 starts an election for term 2",
        "n1, n4 and n5 vote for n2 in term 2",
        "n2 leads term 2",
        "n1, n2, n4 and n5 apply entry 3, y=5, and 11 more steps",
    ];
    assert_eq!(texts.len(), turning.len(), "{texts:#?}");
    for (text, wanted) in texts.iter().zip(turning) {
        assert!(text.starts_with(wanted), "{texts:#?}");
    }
}

/// Nothing is lost by folding: whatever was told is in some line, once, and what breaks a promise stands alone.
#[test]
fn folding_hides_nothing() {
    for (lab, variant) in [("raft-election", "forgets-vote"), ("two-phase-commit", "correct"), ("hash-ring", "correct")]
    {
        let listed = catalog::catalog().find(lab).unwrap();
        let mut run = Run::of_entry(listed.entry().unwrap());
        run.variant = run.entry.info.variant(variant).unwrap();
        let mut session = run.open().unwrap();
        session.seek(3_000_000);
        for detail in [Detail::TurningPoints, Detail::Steps, Detail::All] {
            let mut steps = Vec::new();
            fn collect(line: &Line, steps: &mut Vec<u64>) {
                if line.parts.is_empty() {
                    steps.push(line.sentence.step);
                }
                line.parts.iter().for_each(|part| collect(part, steps));
            }
            told(&session, detail).iter().for_each(|line| collect(line, &mut steps));
            steps.sort_unstable();
            let all = (1..=session.step_count()).filter_map(|step| session.sentence(step));
            let wanted: Vec<u64> =
                all.filter(|sentence| sentence.weight > Weight::Routine).map(|sentence| sentence.step).collect();
            assert_eq!(steps, wanted, "{lab}, {detail:?}");
        }
    }
}

#[test]
fn a_broken_promise_is_a_sentence_of_its_own() {
    let run = include_str!("../../../families/consensus/src/raft_election/bugs/forgets-vote.json");
    let run = Run::from_text(catalog::catalog(), run).unwrap();
    let mut session = run.open().unwrap();
    assert!(session.violations().is_empty());
    session.check_end().unwrap();
    let broken = session.violations();
    assert!(broken[0].text.starts_with("One Vote per Term violated: n1 votes"), "{broken:?}");
    assert_eq!(broken[0].weight, Weight::Milestone);
    assert!(broken[0].kind == SentenceKind::Violation && broken[0].step <= session.step_count(), "{broken:?}");
}

#[test]
fn the_story_after_the_first_press_has_no_internal_words() {
    let internal = regex_lite::Regex::new(r"set to 0 ms|\bt\d+p\d+\b|\d{5,} ms|straddle sent|Process crashes").unwrap();
    for lab in ["multi-leader", "pub-sub", "circuit-breaker", "rate-limiting", "cancellation"] {
        let mut session =
            session::Run::of_opening(crate::systems::entry(lab)).unwrap().open().unwrap().with_display_names();
        session.go_to_opening();
        let first_step = session.step_count() + 1;
        session.execute_all(&session.goal().actions[0].1).unwrap();
        session.seek(session.time_us() + 2_000_000);
        let story: Vec<_> = (first_step..=session.step_count()).filter_map(|step| session.sentence(step)).collect();
        assert!(!story.is_empty(), "{lab}");
        assert_eq!(story.iter().map(|it| &it.text).find(|text| internal.is_match(text)), None, "{lab}");
    }
}
