//! The still of a generated story agrees with its caption, and cuts nothing off. `PROPTEST_CASES` asks for more stories.

use std::cell::{Cell, RefCell};

use figures::animation::{self, Options, StillSheet, Storyboard};
use figures::still::Still;
use proptest::prelude::*;
use proptest::sample::Index;
use roxmltree::Document;
use scenario::Severity;
use session::{Run, Session};
use tours::{Plan, Tour};
use view::{Condition, Theme};

use super::properties::run;
use super::{compile, generated};
use crate::selection::entries;

fn frozen(tour: &Tour, step: usize) -> (Still, Session) {
    let still = Still::of_step(tour, &Plan::of(tour).unwrap(), Some(step as u64 + 1)).unwrap();
    let mut session = still.play().unwrap();
    still.freeze(&mut session, None);
    (still, session)
}

/// The warnings and errors of a story's still at two widths, and without one.
fn audit(tour: &Tour) -> Vec<String> {
    let (still, session) = frozen(tour, tour.steps.len() - 1);
    let mut problems: Vec<String> = still.warning(&session, None, None).into_iter().collect();
    problems.extend(still.draw(&session, None, Theme::Light, None).err().map(|error| error.to_string()));
    for width in [420, 680] {
        let sheet = StillSheet::new(std::slice::from_ref(&still), None, Some(width));
        problems.extend(sheet.err().map(|error| format!("at {width} px: {error}")));
    }
    problems
}

/// Whether a step's line is true of the moment that its still shows, if the line makes a claim.
fn is_true_in_still(text: &str, tour: &Tour, step: usize) -> Option<bool> {
    let scenario = tour.scenario.as_ref()?;
    let lines: Vec<&str> = text.lines().take(scenario.steps[step].line as usize).collect();
    let (line, earlier) = lines.split_last()?;
    let statement = line.split(": ").next()?;
    let (_, session) = frozen(tour, step);

    if let [verb @ ("crash " | "pause "), id, _] = statement.split('"').collect::<Vec<_>>()[..] {
        let condition = session.stage().nodes.into_iter().find(|node| node.id == id)?.condition;
        return Some(condition == if verb == "crash " { Condition::Crashed } else { Condition::Paused });
    }

    // A second story waits for the same time, and then expects the claim.
    let claim = statement.strip_prefix("wait for ")?;
    let waited_us = session.time_us() - scenario.plan.stops[step].start_us;
    let twin = format!("{}\nwait {waited_us}us\nexpect {claim} so far", earlier.join("\n"));
    let report = scenario::check(catalog::catalog(), &twin);
    let twin_tour = report.tour.filter(|_| report.diagnostics.iter().all(|it| it.severity != Severity::Error))?;
    let end = super::step_ends(&twin_tour).pop()?;
    (end.digest() == session.digest()).then(|| twin_tour.scenario.is_some_and(|it| it.failures.is_empty()))
}

#[test]
fn the_stills_of_generated_stories_are_true_and_whole() {
    let failures = RefCell::new(Vec::new());
    let claims = Cell::new(0);
    for entry in entries() {
        let opening = Run::of_opening(entry).unwrap();
        let starter = scenario::editor::starter(catalog::catalog(), &opening, catalog::starter_story(entry.info.id));
        run(1, &prop::collection::vec(any::<[Index; 4]>(), 0..3), |choices| {
            let lines = generated::lines(&starter, &["expect", "still", "show sequence", "#"], &choices);
            let Some((text, tour)) = generated::playable(lines) else { return Ok(()) };
            let mut problems = audit(&tour);
            for step in 0..tour.steps.len() {
                let Some(is_true) = is_true_in_still(&text, &tour, step) else { continue };
                claims.set(claims.get() + 1);
                problems.extend((!is_true).then(|| format!("the still of step {} contradicts its line", step + 1)));
            }
            failures.borrow_mut().extend((!problems.is_empty()).then(|| format!("{text}\n{problems:#?}")));
            Ok(())
        });
    }
    assert!(failures.borrow().is_empty(), "{}", failures.borrow().join("\n\n"));
    assert!(claims.get() > entries().len() / 4, "{}", claims.get());
}

/// The texts in the still of a story's animated file that lie inside the picture.
fn visible_texts(text: &str) -> String {
    let tour = compile(text);
    assert_eq!(audit(&tour), [""; 0], "{text}");
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    let svg = animation::draw(&storyboard, text, Options::default()).unwrap().svg;

    let document = Document::parse(&svg).unwrap();
    let width: f64 = document.root_element().attribute("viewBox").unwrap().split(' ').nth(2).unwrap().parse().unwrap();
    let still = document.descendants().find(|node| node.attribute("class") == Some("still")).unwrap();
    let stage = still.descendants().find(|node| node.attribute("class") == Some("stage")).unwrap();
    let is_inside = |node: &roxmltree::Node<'_, '_>| {
        node.has_tag_name("text") && (0.0..width).contains(&node.attribute("x").unwrap().parse().unwrap())
    };
    stage.descendants().filter(is_inside).filter_map(|node| node.text()).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_clock_exercise_keeps_each_of_its_processes() {
    for count in 2..=8 {
        let names: Vec<String> = (1..=count).map(|number| format!("InventoryService{number}")).collect();
        let messages: String = names.windows(2).map(|pair| format!("{} -> {}: m\n", pair[0], pair[1])).collect();
        let last = &names[count - 1];
        let shown =
            visible_texts(&format!("clocks: {}\n{messages}{last} does z\nnote on z \"last\"", names.join(", ")));
        assert!(names.iter().all(|name| shown.contains(name)) && shown.contains("last"), "{shown}");
    }
}

#[test]
fn a_ring_names_each_server_and_its_key_with_up_to_32_positions() {
    for each in [1, 2, 4, 5, 8] {
        let positions = |server: usize| (0..each).map(move |index| ((4 * index + server) * 90 / each).to_string());
        let place = |server| format!("place node{server} at {}\n", positions(server).collect::<Vec<_>>().join(" and "));
        let places: String = (0..4).map(place).collect();
        let shown = visible_texts(&format!(
            "hash-ring: node0, node1, node2, node3\nset replicas = 3\n{places}keys artist\nplace artist at 129\nlook up artist"
        ));
        assert!(["node0", "node1", "node2", "node3", "artist"].iter().all(|name| shown.contains(name)), "{shown}");
    }
}

#[test]
fn a_broadcast_grows_to_keep_its_first_post() {
    let shown = visible_texts("broadcast: A, B, C\nA broadcast m1\nB broadcast m2\nC broadcast m3\nA broadcast m4");
    assert!(["m1", "m2", "m3", "m4"].iter().all(|post| shown.contains(post)), "{shown}");
}

#[test]
fn the_audit_finds_a_diagram_that_is_wider_than_its_picture() {
    let tour = compile("clocks: P1, P2, P3, P4, P5, P6\nP1 -> P6: m1\nP6 -> P1: m2\nP1 -> P2: m3\nP2 -> P3: m4");
    let (_, session) = frozen(&tour, 0);
    let sheet = session::diagram_sheet::whole_run(&session, session.time_us() as f64, Some((280.0, 200.0)));
    let width = sheet.size().width;
    let frame = render::output::animation::Frame::from(sheet);
    assert!(frame.clipped_text(280.0).is_some());
    assert_eq!(frame.clipped_text(width), None);
}

/// Each arrow of a story's last step, as "n1>n2 LABELS".
fn arrows(text: &str) -> Vec<String> {
    let tour = compile(text);
    let (_, session) = frozen(&tour, tour.steps.len() - 1);
    let stage = session.revealed_stage();
    assert!(stage.losses.is_empty() && stage.nodes.iter().all(|node| node.timer_us.is_none()));
    let describe = |arrow: &render::layout::annotations::StepArrow| {
        let labels: Vec<&str> = arrow.labels.iter().map(|(text, _)| text.as_str()).collect();
        format!("{}>{} {} {:?}", arrow.from, arrow.to, labels.join("/"), arrow.fate)
    };
    session.reveal().annotations.still.iter().flat_map(|still| &still.arrows).map(describe).collect()
}

#[test]
fn a_still_has_the_arrows_of_its_own_step() {
    let story = "quorum: A, B, C\nwrite x=7\nread x";
    let expected =
        ["n1>c1 x=7 #1 Delivered", "n2>c1 x=7 #1 Delivered", "c1>n1 read x Delivered", "c1>n2 read x Delivered"];
    assert_eq!(arrows(story), expected);
    assert_eq!(arrows(&format!("{story}\nhide x=7")), expected[2..]);
    assert_eq!(arrows(&format!("{story}\nhide read")), [""; 0]);
    assert_eq!(arrows("raft: A, B, C\nelect A\ncrash B, C\nwrite x=7 to A"), ["n1>n2 x=7 Lost", "n1>n3 x=7 Lost"]);
    assert_eq!(arrows(&format!("{story}\nhide messages")), [""; 0]);
}

#[test]
fn a_step_with_only_heartbeats_or_with_too_many_messages_has_no_arrows() {
    assert_eq!(arrows("raft: A, B, C\nelect A\nwait 500ms\nwait 500ms"), [""; 0]);
    assert_eq!(arrows("raft: A, B, C, D, E, F, G, H, I\nelect A"), [""; 0]);
    assert_eq!(arrows("raft: A, B, C\nelect A").len(), 4);
}

#[test]
fn an_alert_is_one_line_that_an_author_can_hide() {
    let story = "cap: A, B, C\nset stock = 1, store = ap\nisolate A\nA buy\nB buy";
    let alert = |text: &str| {
        let tour = compile(text);
        frozen(&tour, tour.steps.len() - 1).1.alert()
    };
    assert_eq!(alert(story), "Linearizability is violated");
    assert_eq!(alert(&format!("{story}\nhide alerts")), "");
}

#[test]
fn a_file_has_its_light_colors_as_attributes_without_eight_digits() {
    let text = "raft: A, B, C\nelect A\nisolate A: שלום\u{b}A\u{2066}.";
    let tour = compile(text);
    let (still, session) = frozen(&tour, 1);
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    let animated = animation::draw(&storyboard, text, Options::default()).unwrap().svg;
    for svg in [still.draw(&session, None, Theme::Light, None).unwrap(), animated] {
        let document = Document::parse(&svg).unwrap();
        let shapes = document.descendants().filter(|it| ["path", "text", "rect"].contains(&it.tag_name().name()));
        for fill in shapes.map(|shape| shape.attribute("fill")) {
            assert!(fill.is_none_or(|fill| fill.len() == "#rrggbb".len()), "{fill:?}");
        }
        assert_eq!(document.root_element().attribute("fill"), Some("none"));
        assert!(svg.contains("fill-opacity=\"0.38\""));
        assert!(svg.contains(">\u{2067}שלום A.\u{2069}</text>"));
    }
}
