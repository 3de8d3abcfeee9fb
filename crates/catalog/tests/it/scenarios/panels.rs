//! `still here`, and stills with several panels.

use figures::animation::{self, Options, StillSheet, Storyboard};
use figures::still::Still;
use roxmltree::{Document, Node};
use serde_json::Value;
use tours::Plan;
use view::Theme;

use super::{compile, digest, errors};

const STEPS: [&str; 4] = ["elect A: One.", "isolate A: Two.", "wait for new leader: Three.", "heal: Four."];

/// A story in which the steps with these indices are marked.
fn story(marked: &[usize]) -> String {
    let mut text = "raft: A, B, C\n".to_owned();
    for (index, step) in STEPS.iter().enumerate() {
        text.push_str(step);
        text.push_str(if marked.contains(&index) { "\nexpect safe so far\nstill here\n" } else { "\n" });
    }
    text
}

fn stills(text: &str, step: Option<u64>) -> Vec<Still> {
    let tour = compile(text);
    Still::of_story(&tour, &Plan::of(&tour).unwrap(), step).unwrap()
}

fn animate(text: &str) -> animation::Animation {
    let tour = compile(text);
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    animation::draw(&storyboard, text, Options::default()).unwrap()
}

fn texts<'a>(parent: Node<'a, '_>) -> Vec<&'a str> {
    parent.descendants().filter(|node| node.has_tag_name("text")).filter_map(|node| node.text()).collect()
}

#[test]
fn marks_choose_the_stills_steps_unless_a_step_is_given() {
    let captions = |marked, step| stills(&story(marked), step).into_iter().map(|it| it.caption).collect::<Vec<_>>();
    assert_eq!(captions(&[], None), ["Four."]);
    assert_eq!(captions(&[1], None), ["Two."]);
    assert_eq!(captions(&[0, 2], None), ["One.", "Three."]);
    assert_eq!(captions(&[0, 2], Some(2)), ["Two."]);
    assert_eq!(digest(&story(&[0, 1, 2, 3])), digest(&story(&[])));
}

#[test]
fn panels_stand_side_by_side_or_stacked_according_to_the_width() {
    for (marked, width, rows) in
        [(&[0, 2][..], 390, 2), (&[0, 2], 680, 1), (&[0, 1, 2], 1_000, 1), (&[0, 1, 2, 3], 1_000, 2)]
    {
        let sheet = StillSheet::new(&stills(&story(marked), None), None, Some(width)).unwrap();
        assert_eq!(sheet.warning(), None);

        let svg = sheet.svg(Theme::Light, "");
        let document = Document::parse(&svg).unwrap();
        let mut tops = Vec::new();
        for (number, &step) in (1..).zip(marked) {
            let caption = format!("{number}. {}", STEPS[step].split_once(": ").unwrap().1);
            let text = document.descendants().find(|node| node.has_tag_name("text") && node.text() == Some(&caption));
            tops.push(text.unwrap().parent().unwrap().attribute("transform").unwrap().split(' ').nth(1).unwrap());
        }
        tops.dedup();
        assert_eq!(tops.len(), rows, "{marked:?} at {width}");
    }
}

#[test]
fn an_animation_has_the_panels_as_its_unanimated_state() {
    let drawn = animate(&story(&[0, 1]));
    assert_eq!(drawn.warnings, [""; 0]);
    let document = Document::parse(&drawn.svg).unwrap();
    let group = |class| document.descendants().find(|node| node.attribute("class") == Some(class)).unwrap();
    assert!(texts(group("still-1")).contains(&"1. One.") && texts(group("still-2")).contains(&"2. Two."));

    let metadata = document.descendants().find(|node| node.has_tag_name("netsplit")).unwrap();
    let metadata: Value = serde_json::from_str(metadata.text().unwrap()).unwrap();
    assert_eq!(metadata["panels"]["count"], 2);
    assert_eq!(metadata["still_ms"], metadata["steps"][1]["end_ms"]);
}

#[test]
fn a_mark_without_a_step_of_its_own_and_a_fifth_are_errors() {
    for (text, expected) in [
        (
            "raft: A, B, C\nstill here\nelect A".to_owned(),
            "line 2: `still here` marks the step above it, but there is none",
        ),
        (story(&[3]) + "still here", "line 8: the step of line 5 is already marked"),
        (story(&[0, 1, 2, 3]) + "still here: Five.", "line 14: a still has at most 4 panels"),
    ] {
        assert_eq!(errors(&text), [expected]);
    }
}

#[test]
fn a_diagrams_still_shows_the_story_or_warns() {
    let starter = animate(catalog::starter_story("vector-clocks").unwrap());
    assert_eq!(starter.warnings, [""; 0]);
    let document = Document::parse(&starter.svg).unwrap();
    let still = texts(document.descendants().find(|node| node.attribute("class") == Some("still")).unwrap()).join(" ");
    assert!(still.contains("120") && still.contains("80"), "{still}");

    let long = format!("vector-clocks: Alice, Bob\n{}", "Alice write account 120\n".repeat(30));
    assert!(
        StillSheet::new(&stills(&long, None), None, Some(420)).unwrap().warning().unwrap().contains("earlier events")
    );
}
