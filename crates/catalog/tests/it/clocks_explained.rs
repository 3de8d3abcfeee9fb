//! The pictures of the clocks explainer agree with its captions, and show only what a step has revealed.

use render::diagrams::space_time::Sheet;
use render::layout::reveal::Part;
use serde_json::json;
use session::{Session, diagram_sheet};
use tours::words::Span;

use crate::tours::{follow, player};

const TOUR: &str = "clocks-explained";
const PHONE: (f64, f64) = (390.0, 452.0);
const LAPTOP: (f64, f64) = (1_100.0, 454.0);

/// Returns the session at the end of a tour step, counted from 1.
fn after_step(number: usize) -> Session {
    follow(&mut player(TOUR), number - 1)
}

fn sheet(session: &Session) -> Sheet {
    diagram_sheet::on_stage(session, PHONE, None)
}

fn texts(sheet: &Sheet) -> Vec<&str> {
    sheet.texts().map(|(text, _)| text).collect()
}

#[test]
fn every_quoted_timestamp_is_in_the_picture() {
    let mut player = player(TOUR);
    let mut count = 0;
    for index in 0..player.tour().steps.len() {
        let sheet = sheet(&follow(&mut player, index));
        let drawn = format!(" {} ", texts(&sheet).join(" "));
        let spoken = sheet.description().replace(" ms)", ")");
        for span in player.step().words.iter().flatten() {
            if let Span::Code(stamp) = span {
                assert!(
                    drawn.contains(&format!(" {} ", stamp.replace(',', " "))),
                    "step {}: no {stamp} in{drawn}",
                    index + 1
                );
                assert!(spoken.contains(&format!("({stamp})")), "step {}: no {stamp} in {spoken}", index + 1);
                count += 1;
            }
        }
    }
    assert!(count >= 15, "only {count} timestamps are quoted");
}

#[test]
fn orders_and_comparisons_agree_with_the_captions() {
    for (number, claim) in [
        (5, "Sorted: wrong order. “Yes, at noon” (245 ms), “Lunch?” (300 ms)."),
        (6, "Timelines of Alice (on time), Bob (100 ms slow)."),
        (12, "Sorted. “Lunch?” (1), “Yes, at noon” (3)."),
        (14, "Sorted. “Lunch?” (1), “I’m hungry” (1), “Yes, at noon” (3)."),
        (19, "“Lunch?” (1,0,0) happened before “Yes, at noon” (1,2,0)."),
        (22, "“Yes, at noon” (1,2,0) is concurrent with “I’m hungry” (0,0,1)."),
        (24, "“I’m hungry” (0,0,1) happened before “Join us!” (1,4,1)."),
    ] {
        let sheet = sheet(&after_step(number));
        assert!(sheet.description().contains(claim), "step {number}: {}", sheet.description());
    }
}

#[test]
fn the_finale_compares_the_readers_messages_and_skips_automatic_replies() {
    for (second_sender, receiver, claim) in [
        ("n3", "n2", "“Lunch?” (1,0,0) is concurrent with “Coffee?” (0,0,1)."),
        ("n2", "n3", "“Lunch?” (1,0,0) happened before “Coffee?” (1,3,0)."),
    ] {
        let mut session = after_step(25);
        let mut ask = |from: &str, to: &str, text: &str| {
            session.apply(&json!({"do": "request", "node": from, "op": {"say": [to, text]}})).unwrap();
            session.seek(session.time_us() + 100_000);
            sheet(&session).description().to_owned()
        };

        let one_question = ask("n1", "n2", "Lunch?");
        assert!(one_question.contains("Yes, at noon") && !one_question.contains("happened before"), "{one_question}");
        let two_questions = ask(second_sender, receiver, "Coffee?");
        assert!(two_questions.contains("Yes, please") && two_questions.ends_with(claim), "{two_questions}");
    }
}

#[test]
fn names_and_bubbles_stay_in_place_across_steps() {
    let mut player = player(TOUR);
    let sessions: Vec<Session> = (0..player.tour().steps.len()).map(|index| follow(&mut player, index)).collect();
    for size in [PHONE, LAPTOP] {
        let sheets: Vec<Sheet> = sessions.iter().map(|session| diagram_sheet::on_stage(session, size, None)).collect();
        for text in ["Alice", "Bob", "Carol", "Lunch?", "Yes, at noon", "I’m hungry"] {
            let mut places: Vec<_> = sheets.iter().filter_map(|sheet| sheet.texts().find(|it| it.0 == text)).collect();
            places.dedup();
            assert_eq!(places.len(), 1, "{places:?}");
        }
    }
}

#[test]
fn hidden_nodes_and_parts_are_neither_drawn_nor_spoken() {
    assert_eq!(texts(&sheet(&after_step(3))), ["Alice", "Bob", "Yes, at noon", "Lunch?", "time →"]);

    let mut session = after_step(22);
    let mut reveal = session.reveal().clone();
    reveal.set_node("n3", false);
    session.set_reveal(reveal);
    let svg = sheet(&session).svg(view::Theme::Light, "");
    assert!(!svg.contains("Carol") && !svg.contains("hungry"), "{svg}");
    assert!(svg.contains("“Lunch?” (1,0) happened before “Yes, at noon” (1,2)."), "{svg}");
}

#[test]
fn revealing_hybrid_clocks_replaces_the_wall_clock_timestamps() {
    let mut session = after_step(5);
    let mut reveal = session.reveal().clone();
    reveal.set_part(Part::HybridClocks, true);
    session.set_reveal(reveal);
    assert!(sheet(&session).description().ends_with("Sorted. “Lunch?” (300+0), “Yes, at noon” (300+2)."));
}

#[test]
fn the_audit_reports_a_timestamp_that_does_not_fit() {
    let problems = diagram_sheet::audit(&after_step(22), (390.0, 150.0));
    assert!(problems.iter().any(|it| it.starts_with("the timestamp of")), "{problems:?}");
}
