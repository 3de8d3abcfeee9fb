//! Tours: each one that comes with netsplit is true on its seed, whichever way a reader takes; and
//! a text that will not work is refused with line, step and field.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use proptest::prelude::*;
use serde_json::json;
use session::comparison::compare;
use session::{Run, Session};
use testkit::scene::{detail, status};
use tours::{Player, Scene, StepStatus, Tour, link};
use view::lens::comparison::{Accuracy, Clock};
use view::lens::space_time::{Relation, SpaceTime, Window};

/// The whole run.
const ALL: Window = Window { from_us: 0, until_us: u64::MAX };

pub fn player(id: &str) -> Player {
    Player::new(read_tour(id)).unwrap_or_else(|error| panic!("{id}: {error}"))
}

/// Reads a tour without playing it.
fn read_tour(id: &str) -> Tour {
    let shelved = catalog::catalog().find_tour(id).expect("a tour on the shelf");
    Tour::read(catalog::catalog(), text(shelved)).unwrap_or_else(|error| panic!("{id}: {error}"))
}

/// What the page does with a scene.
pub fn show(scene: Scene<'_>) -> Session {
    let mut session = open(scene.run);
    session.set_reveal(scene.reveal.clone());
    session.seek(scene.time_us);
    session
}

fn open(run: &Run) -> Session {
    run.open().expect("the run of a tour opens")
}

/// Plays a step to its end, as a reader does who follows the tour. Answers with the run there.
pub fn follow(player: &mut Player, index: usize) -> Session {
    let session = show(player.enter(index));
    follow_from(player, index, session)
}

/// The same for a step that has been entered, and is shown in `session`.
fn follow_from(player: &mut Player, index: usize, mut session: Session) -> Session {
    let id = player.tour().id.clone();
    let mut standing = player.look(&session);
    if standing == StepStatus::Asking {
        player.answer(Some(0));
        standing = player.look(&session);
    }
    if standing == StepStatus::Inviting {
        if player.tour().is_explainer() && player.step().wait.is_none() {
            // The action leads straight to the next step.
            let (stop, reveal) = (&player.plan().stops[index], &player.step().reveal);
            return show(Scene {
                run: stop.full(),
                time_us: stop.end_us,
                plays: false,
                until_us: None,
                speed: None,
                reveal,
            });
        }
        session = show(player.attempt());
        standing = player.look(&session);
    }
    let end_us = player.plan().stops[index].end_us;
    let mut moves = 0;
    while standing == StepStatus::Waiting {
        let arrived = session.advance(end_us, 1);
        standing = player.look(&session);
        assert!(!arrived || standing == StepStatus::Reached, "{id}, step {}: {standing:?} at its end", index + 1);
        moves += 1;
        assert!(moves < 10_000, "{id}, step {}: no end", index + 1);
    }
    assert!(matches!(standing, StepStatus::Reading | StepStatus::Reached), "{id}, step {}: {standing:?}", index + 1);
    if let Some(prediction) = &player.step().prediction {
        let progress = player.progress();
        assert_eq!(
            (progress.said, progress.came_true),
            (Some(0), Some(Some(prediction.right))),
            "{id}, step {}",
            index + 1
        );
    }
    assert!(player.progress().met.iter().all(|met| *met), "{id}, step {}", index + 1);
    session.advance(end_us, u32::MAX);
    assert_eq!(session.time_us(), end_us, "{id}, step {}", index + 1);
    session
}

#[test]
fn the_lab_of_a_tour_is_known_before_it_is_read() {
    for shelved in catalog::catalog().tours {
        let lab = scenario::lab_of(catalog::catalog(), text(shelved)).map(|lab| lab.card.id);
        assert_eq!(lab, Some(shelved.lab), "{}", shelved.id);
    }
    // Where it names none, reading says what is wrong.
    for text in ["", "lab = 1", "lab = \"nowhere\"", "= ", "format = 1"] {
        assert!(scenario::lab_of(catalog::catalog(), text).is_none(), "{text}");
        assert!(scenario::read_tour(catalog::catalog(), text).is_err(), "{text}");
    }
}

/// The text of a tour, which is a part of this program.
fn text(shelved: &session::TourEntry) -> &str {
    shelved.text().expect("it is here")
}

/// The tours of the labs that are looked at.
pub fn shelf() -> impl Iterator<Item = &'static session::TourEntry> {
    let catalog = catalog::catalog();
    crate::systems::entries().into_iter().flat_map(move |entry| catalog.tours_of(entry.info.id))
}

#[test]
fn the_shelf_holds_what_the_files_say() {
    for shelved in shelf() {
        let tour =
            Tour::read(catalog::catalog(), text(shelved)).unwrap_or_else(|error| panic!("{}: {error}", shelved.id));
        assert_eq!((tour.id.as_str(), tour.title.as_str()), (shelved.id, shelved.title));
        assert_eq!(tour.run().entry.info.id, shelved.lab);
        let lengths = if tour.is_explainer() { 15..=25 } else { 4..=8 };
        assert!(lengths.contains(&tour.steps.len()), "{}: {} steps", tour.id, tour.steps.len());
        let asserting = tour.steps.iter().filter(|step| !step.expected.is_empty()).count();
        assert!(asserting >= 2, "{}: {asserting} steps assert their results with `expect`, and two must", tour.id);
        assert_eq!(link::decode(&link::encode_verbatim(text(shelved)).unwrap()).unwrap(), text(shelved));
    }
}

#[test]
fn each_tour_comes_true_and_any_way_through_it_shows_the_same() {
    // In one thread, this would keep running long after all other tests.
    const THREADS: usize = 4;
    std::thread::scope(|scope| {
        for first in 0..THREADS {
            scope.spawn(move || {
                for shelved in shelf().skip(first).step_by(THREADS) {
                    assert_any_order_of_steps_shows_the_same(shelved.id);
                }
            });
        }
    });
}

fn assert_any_order_of_steps_shows_the_same(id: &str) {
    let mut player = player(id);
    let count = player.tour().steps.len();
    let ends: Vec<String> = (0..count).map(|index| follow(&mut player, index).state_hash()).collect();
    let begins: Vec<String> = (0..count).map(|index| show(player.enter(index)).state_hash()).collect();
    // Back, and forth, and across; with and without playing in between.
    for index in (0..count).rev().chain([count - 1, 0, count / 2, 1, count - 2, 1]) {
        let session = show(player.enter(index));
        assert_eq!(session.state_hash(), begins[index], "{id}, step {}", index + 1);
        assert_eq!(follow_from(&mut player, index, session).state_hash(), ends[index], "{id}, step {}", index + 1);
    }
}

#[test]
fn a_step_goes_on_where_the_one_before_ended() {
    let mut seams = 0;
    for shelved in catalog::catalog().tours {
        let mut player = player(shelved.id);
        for index in 1..player.tour().steps.len() {
            let step = &player.tour().steps[index];
            if step.anew || !step.commands.is_empty() {
                continue;
            }
            let mut before = follow(&mut player, index - 1);
            let here = show(player.enter(index));
            before.advance(here.time_us(), u32::MAX);
            assert_eq!(before.state_hash(), here.state_hash(), "{}, step {}", shelved.id, index + 1);
            seams += 1;
        }
    }
    assert!(seams >= 8, "only {seams} seams were looked at");
}

fn leaders(session: &Session) -> Vec<(String, u64)> {
    let nodes = session.state().nodes.into_iter().filter(|node| node.role == "leader");
    nodes.map(|node| (node.id, node.detail["term"].as_u64().unwrap())).collect()
}

fn log(session: &Session, node: &str) -> Vec<(u64, String)> {
    let log = detail(session, node)["log"].as_array().unwrap().clone();
    log.iter().map(|entry| (entry["term"].as_u64().unwrap(), entry["what"].as_str().unwrap().to_owned())).collect()
}

/// The newest thing that was told of this node, and begins like this.
fn told(session: &Session, beginning: &str) -> String {
    let sentences = (1..=session.step_count()).rev().filter_map(|step| session.sentence(step));
    sentences.map(|sentence| sentence.text).find(|text| text.starts_with(beginning)).expect("it was told")
}

/// Whatever a tour says happens, in the words of its steps.
#[test]
fn cut_the_leader_off_says_what_is_so() {
    let mut player = player("cut-the-leader-off");
    let pair = |node: &str, term| (node.to_owned(), term);
    assert_eq!(leaders(&follow(&mut player, 1)), [pair("n3", 1)]);
    let two = [pair("n3", 1), pair("n4", 2)];
    for index in [3, 4] {
        let session = follow(&mut player, index);
        assert_eq!(leaders(&session), two);
        assert_eq!(status(&session, "election-safety"), "holds");
    }
    let session = follow(&mut player, 5);
    let (old, new) = (detail(&session, "n3"), detail(&session, "n4"));
    assert_eq!((&old["map"], &new["map"]), (&json!({}), &json!({"x": 2})));
    assert_eq!(log(&session, "n3").last().unwrap(), &(1, "x=1".to_owned()));
    let session = follow(&mut player, 6);
    assert_eq!(leaders(&session), [pair("n4", 2)]);
    assert!(!log(&session, "n3").contains(&(1, "x=1".to_owned())));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn two_leaders_one_term_says_what_is_so() {
    let mut player = player("two-leaders-one-term");
    let pair = |node: &str, term| (node.to_owned(), term);
    assert_eq!(leaders(&follow(&mut player, 1)), [pair("n1", 1)]);
    let session = follow(&mut player, 3);
    assert_eq!(leaders(&session), [pair("n1", 1), pair("n3", 1)]);
    assert_eq!(status(&session, "one-vote-per-term"), "violated");
    assert_eq!(status(&session, "election-safety"), "violated");
    let session = follow(&mut player, 4);
    assert_eq!(detail(&session, "n1")["map"], json!({"x": 1}));
    assert_eq!(detail(&session, "n3")["map"], json!({"x": 2}));
    let wrong = show(player.enter(3)).run();
    let right = show(player.enter(5)).run();
    assert_eq!(wrong.commands, right.commands, "it is said to be the same commands");
    let session = follow(&mut player, 6);
    assert_eq!(leaders(&session), [pair("n1", 1)]);
    assert_eq!(detail(&session, "n2")["voted_for"], "n1");
    let refusal = told(&session, "n2 refuses");
    assert_eq!(refusal, "n2 refuses to vote for n3: it has already voted for n1", "it has read its vote");
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn committed_and_gone_has_the_logs_of_figure_8() {
    let mut player = player("committed-and-gone");
    let terms = |session: &Session, node: &str| log(session, node).iter().map(|(term, _)| *term).collect::<Vec<_>>();
    // The step that shows each of (a) to (e), and the logs of S1 to S5. `None` is a server that is down.
    let panels: [(usize, [Option<&[u64]>; 5]); 5] = [
        (0, [Some(&[1, 2]), Some(&[1, 2]), Some(&[1]), Some(&[1]), Some(&[1])]),
        (1, [None, Some(&[1, 2]), Some(&[1]), Some(&[1]), Some(&[1, 3])]),
        (2, [Some(&[1, 2, 4]), Some(&[1, 2]), Some(&[1, 2]), Some(&[1]), None]),
        (4, [None, Some(&[1, 3]), Some(&[1, 3]), Some(&[1, 3]), Some(&[1, 3])]),
        (6, [Some(&[1, 2, 4]), Some(&[1, 2, 4]), Some(&[1, 2, 4]), Some(&[1]), None]),
    ];
    for (index, logs) in panels {
        let session = follow(&mut player, index);
        for (node, expected) in ["n1", "n2", "n3", "n4", "n5"].into_iter().zip(logs) {
            let found = (!detail(&session, node).is_null()).then(|| terms(&session, node));
            assert_eq!(found.as_deref(), expected, "step {}, {node}", index + 1);
        }
    }

    // With the bug, the entry of term 2 commits, and a leader that lacks it is elected.
    assert_eq!(detail(&follow(&mut player, 2), "n1")["commit"], 2);
    assert_eq!(
        told(&follow(&mut player, 3), "S3 votes"),
        "S3 votes for S5 in term 5: S5's log ends at (term 3, index 2), its own at (term 2, index 2), which is no newer"
    );
    let session = follow(&mut player, 4);
    assert_eq!(leaders(&session), [("n5".into(), 5)]);
    assert_eq!(status(&session, "leader-completeness"), "violated");

    // With the rule, it commits only with the entry of term 4, and then for good.
    let session = follow(&mut player, 5);
    assert_eq!(terms(&session, "n3"), [1, 2]);
    assert_eq!(detail(&session, "n1")["commit"], 0);
    assert_eq!(detail(&follow(&mut player, 6), "n1")["commit"], 3);
    let mut session = follow(&mut player, 7);
    assert_eq!(
        told(&session, "S3 refuses"),
        "S3 refuses to vote for S5: S5's log ends at (term 3, index 2); its own ends at (term 4, index 3) and has the newer \
         last term"
    );
    session.seek(2_000_000);
    assert!(leaders(&session).iter().all(|(node, _)| node != "n5"));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn the_server_that_came_back_says_what_is_so() {
    let mut player = player("the-server-that-came-back");
    let pair = |node: &str, term| (node.to_owned(), term);
    let term = |session: &Session, node: &str| detail(session, node)["term"].as_u64().unwrap();
    let session = show(player.enter(1));
    assert_eq!(leaders(&session), [pair("n3", 1)], "nothing is wrong with it");
    assert_eq!(["n1", "n2", "n4", "n5"].map(|node| term(&session, node)), [1, 1, 1, 5]);
    let session = follow(&mut player, 1);
    assert_eq!(leaders(&session), []);
    assert!(told(&session, "n3 steps down").ends_with("it has seen the newer term 5"));
    let session = follow(&mut player, 2);
    assert_eq!(leaders(&session).len(), 1);
    // With pre-vote n5 never leaves its term, and nobody has to be elected again.
    let session = follow(&mut player, 3);
    assert_eq!((leaders(&session), term(&session, "n5")), (vec![pair("n3", 1)], 1));
    let session = follow(&mut player, 4);
    let n2 = detail(&session, "n2");
    assert_eq!((&n2["term"], &n2["voted_for"], &n2["commit"]), (&json!(1), &json!("n3"), &json!(0)));
    let session = follow(&mut player, 5);
    assert_eq!(detail(&session, "n2")["commit"], 1);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
    let session = follow(&mut player, 6);
    assert_eq!((leaders(&session), status(&session, "split-vote")), (vec![], "met"));
    assert!(term(&session, "n1") >= 3, "again and again");
}

#[test]
fn ask_again_says_what_is_so() {
    let mut player = player("ask-again");
    let session = follow(&mut player, 1);
    assert!(log(&session, "n2").contains(&(1, "x=1".to_owned())), "it has the entry");
    assert_eq!(told(&session, "n2 gets its answer"), "n2 gets its answer: nothing");
    let mut session = follow(&mut player, 2);
    assert!(!(1..=session.step_count()).any(|step| answered(&session, step, "n2")), "it waits");
    session.seek(300_000);
    assert_eq!(told(&session, "n2 gets its answer"), "n2 gets its answer: 1");
    let session = follow(&mut player, 3);
    assert_eq!(told(&session, "c1 gets its answer"), "c1 gets its answer: 2");
    assert_eq!(log(&session, "n2").iter().filter(|(_, what)| what == "x+1").count(), 1, "it was asked for twice");
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
    let session = follow(&mut player, 4);
    assert_eq!(status(&session, "state-machine-safety"), "violated");
    let session = follow(&mut player, 5);
    assert_eq!(detail(&session, "n1")["commit"], 1, "the first change cannot commit either");
    assert!(told(&session, "Request remove-server to n1 is refused").contains("another membership change"));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn the_server_that_was_removed_says_what_is_so() {
    let mut player = player("the-server-that-was-removed");
    let session = follow(&mut player, 1);
    assert_eq!(
        told(&session, "n4 refuses"),
        "n4 refuses to vote for n2: n2's log ends at (term 1, index 1); its own ends at (term 1, index 2) and is longer"
    );
    assert!(told(&session, "n3 steps down").ends_with("it has seen the newer term 2"));
    let session = follow(&mut player, 3);
    assert_eq!(leaders(&session), [("n3".to_owned(), 1)]);
    assert!(told(&session, "n3 refuses").ends_with("it hears a leader"));
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

fn answered(session: &Session, step: u64, node: &str) -> bool {
    session.sentence(step).is_some_and(|told| told.text.starts_with(&format!("{node} gets its answer")))
}

/// How many keys a scheme moves, as the pane that compares them says.
fn moved(session: &Session, scheme: &str) -> u32 {
    let mut pane = session.pane("placements", &view::PaneQuery::default()).expect("the lab compares schemes");
    while pane.pending {
        pane = session.pane("placements", &view::PaneQuery::default()).expect("it still does");
    }
    let tables = pane.blocks.iter().filter_map(|block| match block {
        view::pane::Block::Table(table) => Some(table),
        _ => None,
    });
    let row = tables.flat_map(|table| &table.rows).find(|row| row.head.text == scheme).expect("the scheme has a row");
    row.cells[0][0].text.replace(',', "").parse().expect("a number")
}

#[test]
fn one_server_leaves_says_what_is_so() {
    let mut player = player("one-server-leaves");
    // Hundredths of the ring, rounded.
    let share =
        |session: &Session, node: &str| (detail(session, node)["ring"]["share_ppm"].as_u64().unwrap() + 5_000) / 10_000;
    let session = follow(&mut player, 2);
    let picture = session::picture::ring(&session, session.time_us() as f64, view::Theme::Light, None);
    assert!(picture.contains("Keys that moved when n1 left: 5 of 24. With hash mod N: 18 of 24."));
    // Of 10,000 keys, the ring moves n1's, and modulo four of five.
    let moved = |way: &str| moved(&session, way);
    assert!(moved("Ring").abs_diff(2_000) < 200, "{}", moved("Ring"));
    assert!(moved("Modulo").abs_diff(8_000) < 100, "{}", moved("Modulo"));
    let session = follow(&mut player, 3);
    assert_eq!(detail(&session, "a1")["members"]["n3"], 2);
    let session = follow(&mut player, 5);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
    // What a step says is so at its beginning; servers hear of a change a little later than the administrator.
    let mut session = show(player.enter(4));
    session.seek(session.time_us() + 40_000);
    assert_eq!(["n2", "n3"].map(|node| share(&session, node)), [27, 21]);
    let mut session = show(player.enter(5));
    session.seek(session.time_us() + 40_000);
    assert_eq!(["n2", "n3", "n4", "n5"].map(|node| share(&session, node)), [21, 40, 20, 18]);
    let mut session = show(player.enter(6));
    session.seek(session.time_us() + 40_000);
    assert_eq!(["n2", "n3", "n5"].map(|node| share(&session, node)), [28, 48, 24]);
    let ring = session.ask(&view::lens::ring::Query::default()).unwrap();
    assert_eq!(ring.newest().membership.servers.len(), 3);
}

#[test]
fn what_a_ring_cannot_do_says_what_is_so() {
    let mut player = player("what-a-ring-cannot-do");
    let share = |session: &Session, node: &str| detail(session, node)["ring"]["share_ppm"].as_u64().unwrap();
    let most =
        |session: &Session| ["n1", "n2", "n3", "n4", "n5"].map(|node| share(session, node)).into_iter().max().unwrap();
    let stored = |session: &Session| {
        let servers =
            ["n1", "n2", "n3", "n4", "n5"].map(|node| detail(session, node)["ring"]["keys"].as_u64().unwrap());
        servers.into_iter().sum::<u64>()
    };
    let session = show(player.enter(0));
    assert_eq!(stored(&session), 24);
    let moved = follow(&mut player, 0).metrics()["keys-moved"].as_u64().unwrap();
    assert!(moved.abs_diff(24 * 4 / 5) <= 2, "{moved}");
    let session = show(player.enter(1));
    assert_eq!(["n4", "n5"].map(|node| (share(&session, node) + 5_000) / 10_000), [56, 4]);
    let session = follow(&mut player, 1);
    assert!((235_000..245_000).contains(&most(&session)), "{}", most(&session));
    let session = follow(&mut player, 2);
    assert!((205_000..215_000).contains(&most(&session)), "{}", most(&session));
    let ring = session.ask(&view::lens::ring::Query::default()).unwrap();
    assert_eq!(ring.newest().tokens.len(), 1_000);
    let session = follow(&mut player, 3);
    assert!(detail(&session, "n6")["map"].get("kiwi").is_none(), "the hot key is where it was");
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

/// The events with a vector, each as its process, its number there, and where it stands in the diagram.
fn stamped(diagram: &SpaceTime) -> Vec<(String, u64, u32)> {
    let mut found = Vec::new();
    for (number, event) in (0u32..).zip(&diagram.events) {
        let name = &diagram.processes[event.process as usize];
        if let Some((_, count)) = event.stamp.vector.iter().find(|(process, _)| process == name) {
            found.push((name.clone(), *count, number));
        }
    }
    found
}

#[test]
fn the_answer_came_first_says_what_is_so() {
    let mut player = player("the-answer-came-first");
    let place = |diagram: &SpaceTime, process: &str, number: u64| {
        let events = stamped(diagram);
        events.iter().find(|(name, count, _)| name == process && *count == number).expect("there is such an event").2
    };
    let said = |diagram: &SpaceTime, pair: (u32, u32), clock: Clock| {
        let compared = compare(diagram, pair.0, pair.1).expect("both are there");
        let says = compared.clocks.iter().find(|says| says.clock == clock).expect("the clock is kept");
        (says.readings.clone(), says.verdict.clone(), says.accuracy)
    };
    let session = follow(&mut player, 0);
    let [n1, n2] = ["n1", "n2"].map(|node| detail(&session, node));
    assert_eq!((&n1["lamport"], &n2["lamport"]), (&json!(4), &json!(3)));
    assert_eq!((&n2["wall_us"], &n2["hybrid"]["wall_us"]), (&json!(60_000), &json!(160_000)));
    let diagram = session.space_time(ALL);
    let asked = (place(&diagram, "n1", 1), place(&diagram, "n2", 2));
    assert_eq!(said(&diagram, asked, Clock::Lamport).0, "1 < 3", "a step's stamp is its answer's");
    assert_eq!(diagram.relation(asked.0, asked.1), Relation::Before);
    let (readings, _, accuracy) = said(&diagram, asked, Clock::Wall);
    assert_eq!((readings.as_str(), accuracy), ("160.0 > 60.0", Accuracy::Wrong));
    let session = follow(&mut player, 2);
    assert_eq!(["n1", "n3"].map(|node| detail(&session, node)["lamport"].clone()), [json!(5), json!(1)]);
    let diagram = session.space_time(ALL);
    let pair = (place(&diagram, "n1", 3), place(&diagram, "n3", 1));
    let time_us = |number: u32| diagram.events[number as usize].time_us;
    assert_eq!(time_us(pair.1) - time_us(pair.0), 5_000);
    assert_eq!(diagram.relation(pair.0, pair.1), Relation::Concurrent);
    assert_eq!(said(&diagram, pair, Clock::Lamport), ("5 > 1".into(), "not before".into(), Accuracy::Inconclusive));
    let (readings, verdict, accuracy) = said(&diagram, pair, Clock::Vector);
    assert_eq!((verdict.as_str(), accuracy), ("concurrent", Accuracy::Exact), "{readings}");
    assert_eq!(said(&diagram, pair, Clock::Wall).0, "220.0 > 195.0");
    // It is said to be the same run, and what n1 says of it is the other way round.
    let asked = |run: Run| run.commands.into_iter().filter(|command| command.at_us <= 100_000).collect::<Vec<_>>();
    let (right, wrong) = (show(player.enter(0)).run(), show(player.enter(4)).run());
    assert_eq!(asked(right), asked(wrong));
    let session = follow(&mut player, 4);
    assert_eq!(status(&session, "no-reversal"), "violated");
    let n2 = detail(&session, "n2");
    assert_eq!((&n2["wall_us"], &n2["hybrid"]["wall_us"]), (&json!(60_000), &json!(160_000)), "step 6 says so");
}

#[test]
fn what_a_number_proves_says_what_is_so() {
    let mut player = player("what-a-number-proves");
    let session = follow(&mut player, 0);
    assert_eq!(["n1", "n2"].map(|node| detail(&session, node)["lamport"].clone()), [json!(1), json!(1)]);
    let session = follow(&mut player, 1);
    let n2 = detail(&session, "n2");
    assert_eq!((&n2["wall_us"], &n2["hybrid"]["wall_us"]), (&json!(110_000), &json!(190_000)));
    let session = follow(&mut player, 2);
    let n2 = detail(&session, "n2");
    assert_eq!((&n2["wall_us"], &n2["hybrid"]["wall_us"]), (&json!(240_000), &json!(240_000)), "it has caught up");
    let session = follow(&mut player, 3);
    assert_eq!(detail(&session, "n3")["wall_us"], 130_000, "its clock is right");
    let diagram = session.space_time(ALL);
    let [first, second] = [0, 1].map(|place| stamped(&diagram)[place].2);
    assert_eq!(diagram.relation(first, second), Relation::Concurrent);
    let session = follow(&mut player, 4);
    assert_eq!(status(&session, "clock-condition"), "violated");
    let session = follow(&mut player, 5);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn three_nodes_says_what_is_so() {
    let mut player = player("three-nodes");
    let session = follow(&mut player, 0);
    assert_eq!(detail(&session, "n1")["vector"], json!({"n1": 1}));
    let session = follow(&mut player, 1);
    assert_eq!(detail(&session, "n2")["vector"], json!({"n1": 1, "n2": 1}));
    let session = follow(&mut player, 2);
    assert_eq!(detail(&session, "n1")["vector"], json!({"n1": 2}));
    assert_eq!(detail(&session, "n3")["vector"], json!({"n1": 1, "n2": 1, "n3": 2}));
    let diagram = session.space_time(ALL);
    let events = stamped(&diagram);
    let place = |process: &str, number: u64| {
        events.iter().find(|(name, count, _)| name == process && *count == number).expect("there is such an event").2
    };
    let pair = |a, b| compare(&diagram, a, b).expect("both are there");
    let first = pair(place("n1", 1), place("n3", 2));
    assert_eq!(first.relation, Relation::Before);
    assert_eq!(first.sentence, "The second knows of the first, by way of n1 → n2 → n3.");
    let second = pair(place("n1", 2), place("n3", 1));
    assert_eq!(second.relation, Relation::Concurrent);
    let said = |clock: Clock| second.clocks.iter().find(|says| says.clock == clock).expect("the clock is kept");
    assert_eq!(said(Clock::Wall).readings, "180.0 > 155.0");
    assert_eq!(said(Clock::Lamport).readings, "2 > 1");
    assert_eq!(said(Clock::Vector).readings, "[2 0 0] ∥ [0 0 1]");
    assert_eq!(
        (said(Clock::Lamport).verdict.as_str(), said(Clock::Lamport).accuracy),
        ("not before", Accuracy::Inconclusive)
    );
    assert_eq!((said(Clock::Vector).verdict.as_str(), said(Clock::Vector).accuracy), ("concurrent", Accuracy::Exact));
    let time_us = |number: u32| diagram.events[number as usize].time_us;
    assert_eq!(time_us(place("n3", 1)) - time_us(place("n1", 2)), 5_000);
    let session = follow(&mut player, 5);
    assert_eq!(detail(&session, "n3")["vector"], json!({"n3": 6}));
    let diagram = session.space_time(ALL);
    let (of_n1, last) = (stamped(&diagram)[0].2, diagram.events.len() as u32 - 1);
    assert_eq!(diagram.relation(of_n1, last), Relation::Before);
    let says = compare(&diagram, of_n1, last).unwrap();
    let vector = says.clocks.iter().find(|says| says.clock == Clock::Vector).unwrap();
    assert_eq!((vector.verdict.as_str(), vector.accuracy), ("concurrent", Accuracy::Wrong));
}

#[test]
fn photo_and_comment_says_what_is_so() {
    let mut player = player("photo-and-comment");
    let session = follow(&mut player, 1);
    assert_eq!(detail(&session, "n2")["feed"], json!(["n1: “photo”"]));
    assert_eq!(detail(&session, "n3")["feed"], json!([]));
    assert!(session.state().in_flight.iter().any(|message| message.id == "n1>n3#1"), "the other arrow is long");
    let session = follow(&mut player, 2);
    assert_eq!(detail(&session, "n3")["feed"], json!(["n2: “nice” on “photo”"]));
    assert_eq!(status(&session, "causal-delivery"), "violated");
    // No clock was needed for that, and no message lost.
    let wrong = show(player.enter(3)).run();
    let right = show(player.enter(4)).run();
    assert_eq!(wrong.commands, right.commands, "it is said to be the same run");
    let session = follow(&mut player, 4);
    let n3 = detail(&session, "n3");
    assert_eq!((&n3["feed"], &n3["waiting"]), (&json!([]), &json!(["n2: “nice” on “photo”"])));
    assert_eq!((&n3["vector"]["n3"], &n3["shown"]), (&json!(1), &json!({})), "received, and not shown");
    let arrived_us = session.time_us();
    let session = follow(&mut player, 5);
    assert_eq!(session.time_us() - arrived_us, 90_000);
    assert_eq!(detail(&session, "n3")["feed"], json!(["n1: “photo”", "n2: “nice” on “photo”"]));
    let session = follow(&mut player, 6);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn two_branches_says_what_is_so() {
    let mut player = player("two-branches");
    let account = |session: &Session, node: &str| detail(session, node)["registers"]["account"].clone();
    let session = follow(&mut player, 0);
    assert_eq!(["n1", "n2"].map(|node| account(&session, node)), [json!([100]), json!([100])]);
    let session = follow(&mut player, 1);
    let n1 = detail(&session, "n1");
    assert_eq!((&n1["wall_us"], account(&session, "n1")), (&json!(460_000), json!([120])));
    // The write at n2 stands until the other one arrives, 10 ms later.
    player.enter(2);
    let mut session = show(player.attempt());
    session.seek(440_000);
    let n2 = detail(&session, "n2");
    assert_eq!((&n2["wall_us"], account(&session, "n2")), (&json!(380_000), json!([70])));
    let session = follow(&mut player, 2);
    assert_eq!(account(&session, "n2"), json!([120]));
    let mut session = follow(&mut player, 3);
    session.seek(1_000_000);
    assert_eq!(["n1", "n2"].map(|node| account(&session, node)), [json!([120]), json!([120])]);
    let wrong = show(player.enter(3)).run();
    let right = show(player.enter(4)).run();
    assert_eq!(wrong.commands, right.commands, "it is said to be the same run");
    let session = follow(&mut player, 4);
    assert_eq!(["n1", "n2"].map(|node| account(&session, node)), [json!([120, 70]), json!([120, 70])]);
    let session = follow(&mut player, 5);
    // The clerk's 90 replaces what the clerk had seen, and not the 80 that was written at the same time.
    assert_eq!(["n1", "n2"].map(|node| account(&session, node)), [json!([90, 80]), json!([90, 80])]);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
    // One replica and two who write there: n2 has read before the deposit at n1, and its write is n1's fifth.
    let mut plain = show(player.enter(6));
    assert_eq!(detail(&plain, "n2")["contexts"]["account"], json!({"n1": 3, "n2": 1}));
    assert_eq!(account(&plain, "n1"), json!([95]));
    plain.seek(950_000);
    assert_eq!(["n1", "n2"].map(|node| account(&plain, node)), [json!([80]), json!([80])]);
    let dotted = show(player.enter(7)).run();
    assert_eq!(plain.run().commands, dotted.commands, "it is said to be the same run");
    let mut session = follow(&mut player, 7);
    session.seek(950_000);
    assert_eq!(["n1", "n2"].map(|node| account(&session, node)), [json!([95, 80]), json!([95, 80])]);
    assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
}

#[test]
fn perfectly_in_sync_says_what_is_so() {
    let mut player = player("perfectly-in-sync");
    let clients = ["n2", "n3", "n4"];
    // What is true, what is believed, and the band, in whole ms.
    let stand = |session: &Session| {
        clients.map(|name| {
            let (error_us, claim_us) = crate::physical_clocks::reading(session, name).unwrap();
            let (believed_us, bound_us) = claim_us.unwrap_or((i64::MAX, 0));
            (error_us / 1_000, believed_us / 1_000, bound_us / 1_000)
        })
    };
    let told = |session: &Session| session.sentence(session.step_count()).unwrap().text;
    let session = follow(&mut player, 0);
    assert_eq!(stand(&session).map(|(error_ms, ..)| error_ms), [60, -60, 30]);
    let session = follow(&mut player, 1);
    assert!(told(&session).starts_with("n2 measures that it is 60.0 ms ahead, with a round trip of 20.0 ms"));
    for index in [2, 3] {
        assert_eq!(stand(&follow(&mut player, index)), [(0, 0, 10); 3]);
    }
    let session = follow(&mut player, 4);
    assert!(told(&session).contains("measures no offset, with a round trip of 70.0 ms"));
    for index in [5, 6] {
        let session = follow(&mut player, index);
        assert_eq!(stand(&session), [(25, 0, 35); 3]);
        for property in ["within-half-the-delay", "truth-in-band", "never-back"] {
            assert_eq!(status(&session, property), "holds");
        }
    }
}

#[test]
fn who_is_right_says_what_is_so() {
    let mut player = player("who-is-right");
    let errors = |session: &Session| {
        ["n1", "n2", "n3", "n4"].map(|name| crate::physical_clocks::reading(session, name).unwrap().0)
    };
    assert_eq!(errors(&follow(&mut player, 0)), [7_500; 4], "the average of 0, 60, −60 and 30 ms");
    for index in [1, 2] {
        assert!(errors(&follow(&mut player, index)).iter().all(|error_us| error_us.abs() < 100), "step {index}");
    }
    let errors = errors(&follow(&mut player, 3));
    assert!(errors[1..].iter().all(|error_us| error_us.abs() > 20_000), "{errors:?}");
}

/// What somebody who has been through a lab should be able to answer, each with the tour that asks it and the beginning of its
/// question. That the run decides it is checked when the tour is read: an answer that is not so is refused.
const LEARNED: &[(&str, &str, &str)] = &[
    ("an isolated follower comes back without pre-vote", "the-server-that-came-back", "What will n3 do?"),
    ("what has to be on disk", "the-server-that-came-back", "Which of these has n2 lost?"),
    ("whether equal timeouts are unsafe", "the-server-that-came-back", "What is the result?"),
    ("whether a log that lacks an entry can win a vote", "committed-and-gone", "Will S3 vote for S5?"),
    ("whether an entry on three of five can vanish", "committed-and-gone", "What happens to the committed entry"),
    ("whether a fresh leader may read at once", "ask-again", "What does it answer?"),
    ("whether a retry is safe", "ask-again", "x was 1. What is it in the end?"),
    ("why one membership change at a time", "ask-again", "Which side can commit?"),
    ("what a removed server does to a healthy leader", "the-server-that-was-removed", "What does n3 do?"),
    ("who receives data when a server leaves", "one-server-leaves", "Which server needs a copy of n1's keys?"),
    ("why not 10,000 virtual nodes", "what-a-ring-cannot-do", "What will the busiest server own?"),
    ("whether a ring cures a hot key", "what-a-ring-cannot-do", "Will the new server share the load"),
    ("what stays with modulo", "what-a-ring-cannot-do", "How many of these keys stay"),
    ("equal Lamport numbers", "what-a-number-proves", "What do equal numbers prove?"),
    ("why a hybrid clock is ahead", "what-a-number-proves", "Bob receives it at 110 ms."),
    ("whether earlier means cause", "what-a-number-proves", "Alice's event was earlier."),
    ("why receiving counts", "what-a-number-proves", "The send has timestamp 1."),
    ("whether a post waits for an unrelated one", "photo-and-comment", "“goal” arrives at Carol first."),
    ("which values stay", "two-branches", "Which values stay?"),
    ("when pruning is safe", "three-nodes", "Can Alice still tell"),
    ("60 ms there and 10 back", "perfectly-in-sync", "60 ms there, 10 ms back"),
    ("60 ms there and 60 back", "who-is-right", "How wrong do the clocks get?"),
    ("Berkeley when only n1 is right", "who-is-right", "What happens to the server's clock?"),
];

#[test]
fn what_is_to_be_learned_is_asked_on_the_stage() {
    for (learned, id, question) in LEARNED {
        let player = player(id);
        let asks = |step: &tours::Step| {
            step.prediction.as_ref().is_some_and(|prediction| prediction.question.starts_with(question))
        };
        assert_eq!(player.tour().steps.iter().filter(|step| asks(step)).count(), 1, "{learned}: {id} asks {question}");
    }
}

/// Each tour on the shelf asks before it tells.
#[test]
fn each_tour_asks_for_a_prediction() {
    for shelved in shelf() {
        let tour = read_tour(shelved.id);
        assert!(tour.steps.iter().any(|step| step.prediction.is_some()), "{}", shelved.id);
        assert!(!tour.saw.is_empty(), "{} does not say what there was to see", shelved.id);
    }
}

#[test]
fn predictions_use_no_markup_because_they_are_shown_as_plain_text() {
    for shelved in shelf() {
        for prediction in read_tour(shelved.id).steps.iter().filter_map(|step| step.prediction.as_ref()) {
            let texts = prediction.answers.iter().map(|answer| &answer.says);
            for text in texts.chain([&prediction.question, &prediction.reveal]) {
                assert!(!text.contains(['*', '`']), "{}: {text}", shelved.id);
            }
        }
    }
}

#[test]
fn what_is_asked_may_be_done_by_hand() {
    let mut player = player("cut-the-leader-off");
    let mut session = show(player.enter(3));
    assert_eq!(player.look(&session), StepStatus::Asking);
    player.answer(None);
    assert_eq!(player.look(&session), StepStatus::Inviting);
    for other in ["n1", "n2", "n4", "n5"] {
        session.apply(&json!({"do": "cut", "from": "n3", "to": other})).unwrap();
        assert_eq!(player.look(&session), StepStatus::Waiting);
    }
    session.seek(session.time_us() + 400_000);
    assert_eq!(player.look(&session), StepStatus::Reached);
    // A command counts as such.
    let mut player = self::player("two-leaders-one-term");
    let mut session = show(player.enter(2));
    // Whoever does it before answering has left the question open.
    assert_eq!(player.look(&session), StepStatus::Asking);
    session.apply(&json!({"do": "crash", "node": "n2"})).unwrap();
    assert_eq!(player.look(&session), StepStatus::Waiting);
    session.apply(&json!({"do": "restart", "node": "n2"})).unwrap();
    assert_eq!(player.look(&session), StepStatus::Reached);
    // Whatever was done by hand, the next step is what it always is.
    let by_hand = show(player.enter(3)).state_hash();
    assert_eq!(by_hand, show(self::player("two-leaders-one-term").enter(3)).state_hash());
}

#[test]
fn what_cannot_come_true_any_more_is_said() {
    let mut player = player("cut-the-leader-off");
    let mut session = show(player.enter(3));
    player.answer(None);
    assert_eq!(player.look(&session), StepStatus::Inviting);
    for node in ["n1", "n2", "n3"] {
        session.apply(&json!({"do": "crash", "node": node})).unwrap();
    }
    assert_eq!(player.look(&session), StepStatus::Waiting);
    session.seek(session.time_us() + 1_000_001);
    assert_eq!(player.look(&session), StepStatus::Missed);
    follow(&mut player, 3);
}

#[test]
fn a_reader_who_lets_go_is_noticed_and_may_return() {
    let mut player = player("cut-the-leader-off");
    let home = show(player.enter(2)).state_hash();
    let mut session = show(player.enter(2));
    assert_eq!(player.look(&session), StepStatus::Waiting);
    session.seek(session.time_us() + 20_000);
    assert_eq!(player.look(&session), StepStatus::Waiting, "to look ahead is not to let go");
    session.apply(&json!({"do": "crash", "node": "n1"})).unwrap();
    assert_eq!(player.look(&session), StepStatus::Away);
    session.seek(session.time_us() + 500_000);
    assert_eq!(player.look(&session), StepStatus::Away);
    assert!(session.undo());
    assert_eq!(player.look(&session), StepStatus::Reached, "what was taken back was never done");
    session.seek(10_000);
    assert_eq!(player.look(&session), StepStatus::Away);
    let mut other = Run::of_lab(catalog::catalog(), "raft-election").unwrap();
    other.set_seed(9).unwrap();
    let mut other = open(&other);
    other.seek(300_000);
    assert_eq!(player.look(&other), StepStatus::Away);
    let session = show(player.enter(2));
    assert_eq!((player.look(&session), session.state_hash()), (StepStatus::Waiting, home));
    // Of a tour's own command nothing may be taken back either.
    let mut session = show(player.enter(4));
    assert_eq!(player.look(&session), StepStatus::Waiting);
    assert!(session.undo());
    assert_eq!(player.look(&session), StepStatus::Away);
}

// ---------------------------------------------------------------------------------------------------------------------
// Texts that will not work
// ---------------------------------------------------------------------------------------------------------------------

const GOOD: &str = r#"format = 1
id = "mine"
title = "Mine"
summary = "A tour."
lab = "raft-election"
seed = 1

[[step]]
words = "One."
at = "200ms"

[[step]]
words = "Two."
do = [{ do = "crash", node = "n3" }]
highlight = ["n1", "n1-n2", "play", "checks"]
speed = 0.05
wait = { note = "became-leader", within = "2s" }
"#;

fn problem(text: &str) -> String {
    match scenario::read_tour(catalog::catalog(), text).and_then(Player::new) {
        Ok(_) => panic!("accepted:\n{text}"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn the_good_one_is_good() {
    let mut player = Player::new(Tour::read(catalog::catalog(), GOOD).unwrap()).unwrap();
    follow(&mut player, 1);
}

/// What the authors' guide shows is what happens.
#[test]
fn the_guides_example_comes_true() {
    let guide = fs::read_to_string(PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../docs/TOURS.md")).unwrap();
    let text = guide.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example");
    let mut player = Player::new(Tour::read(catalog::catalog(), text).unwrap()).unwrap();
    for index in 0..player.tour().steps.len() {
        follow(&mut player, index);
    }
    let (stop, shown) =
        (&player.plan().stops[1], "183.949 ms · asks: Crash n3 · a node notes became-leader after 164.814 ms");
    assert_eq!((stop.start_us, stop.end_us - stop.start_us), (183_949, 164_814));
    assert!(guide.contains(shown));
}

#[test]
fn what_is_wrong_is_named_by_line_step_and_field() {
    let deep = format!("x = {}1{}", "[".repeat(60), "]".repeat(60));
    let cases: &[(&str, &str, &str)] = &[
        ("format = 1", "format = 9", "line 1: format: unknown format 9; this netsplit reads"),
        ("format = 1\n", "", "line 1: format: is missing"),
        ("format = 1", "format = 1\nformat = 1", "line 2: is not TOML: the key format is given twice"),
        ("id = \"mine\"", "id = \"Mine!\"", "line 2: id: expected 1 to 64 lowercase letters"),
        ("title = \"Mine\"", "title = \"\"", "line 3: title: expected 1 to 80 characters, found 0"),
        ("title = \"Mine\"", "title = \"a\\nb\"", "line 3: title: expected a single line"),
        ("title = \"Mine\"", "title = 5", "line 3: title: expected a string, found a number"),
        ("title = \"Mine\"", "titel = \"Mine\"", "title: is missing"),
        ("seed = 1", "seed = 1\ncolour = \"red\"", "line 7: colour: unknown field"),
        ("seed = 1", &deep, "line 6: is nested more than 32 levels deep"),
        ("seed = 1", "seed = -1", "line 6: seed: expected a whole number"),
        ("seed = 1", "seed = 99999999999999999999", "line 6: seed: is too large"),
        ("seed = 1", "seed = 1979-05-27", "line 6: seed: is a date"),
        ("seed = 1", "seed = nan", "line 6: seed: is not a finite number"),
        ("seed = 1", "seed = [1", "is not TOML"),
        ("seed = 1", "[set]\nnodes = 99", "line 7: set.nodes: 99 is out of range"),
        ("seed = 1", "set = 3", "line 6: set: expected a table"),
        ("seed = 1", "[set]\nnoes = 3", "line 7: set.noes: unknown parameter"),
        ("seed = 1", "variant = \"x\"", "line 6: variant: unknown variant"),
        ("lab = \"raft-election\"", "lab = \"raft\"", "line 5: lab: unknown lab"),
        ("words = \"Two.\"", "", "line 12, step 2: words: is missing"),
        ("words = \"Two.\"", "words = \"\"\"\nTwo\n*open\"\"\"", "line 13, step 2: words: has an unmatched *"),
        ("words = \"Two.\"", "words = \"a\\u0007b\"", "line 13, step 2: words: has a control character"),
        ("words = \"Two.\"", "words = \"Two.\"\nwrods = \"\"", "line 14, step 2: wrods: unknown field"),
        (
            "words = \"Two.\"",
            "words = \"Two.\"\nat = \"100ms\"",
            "line 14, step 2: at: 100 ms is earlier than a previous step, which begins at 200 ms",
        ),
        ("words = \"Two.\"", "words = \"Two.\"\nat = \"soon\"", "line 14, step 2: at: expected a time like"),
        ("words = \"Two.\"", "words = \"Two.\"\nat = 3", "line 14, step 2: at: expected a string like"),
        ("words = \"Two.\"", "words = \"Two.\"\nat = \"10m\"", "line 14, step 2: at: 10m is too late"),
        (
            "words = \"One.\"",
            "words = \"One.\"\nvariant = \"correct\"",
            "line 10, step 1: variant: cannot be set in the first step",
        ),
        ("node = \"n3\"", "node = \"n9\"", "line 14, step 2: do[0].node: unknown node \"n9\""),
        ("node = \"n3\"", "node = \"n3\", at = \"1ms\"", "line 14, step 2: do[0].at: is before the step begins"),
        ("node = \"n3\"", "node = \"n3\", at_us = 1", "line 14, step 2: do[0].at_us: unknown field"),
        ("do = \"crash\"", "do = \"explode\"", "line 14, step 2: do[0].do: unknown command \"explode\""),
        ("{ do = \"crash\", node = \"n3\" }", "5", "line 14, step 2: do[0]: expected a table such as"),
        (
            "{ do = \"crash\", node = \"n3\" }",
            "{ do = \"request\", node = \"n1\", op = \"sing\" }",
            "do[0].op: unknown operation",
        ),
        (
            "highlight = [\"n1\", ",
            "highlight = [\"n7\", ",
            "line 15, step 2: highlight[0]: unknown name \"n7\"; expected a node",
        ),
        ("\"n1-n2\"", "\"n1-n8\"", "line 15, step 2: highlight[1]: unknown node \"n8\""),
        ("highlight = [", "lens = [\"x-ray\"]\nhighlight = [", "line 15, step 2: lens[0]: unknown lens \"x-ray\""),
        ("highlight = [\"n1\"", "highlight = [7", "line 15, step 2: highlight[0]: expected a name, found a number"),
        ("speed = 0.05", "speed = 0", "line 16, step 2: speed: expected a number from"),
        ("speed = 0.05", "speed = inf", "line 16, step 2: speed: is not a finite number"),
        ("speed = 0.05", "go_on = 1", "line 16, step 2: go_on: expected true or false"),
        ("note = \"became-leader\", within = \"2s\"", "", "line 17, step 2: wait: takes exactly one of"),
        ("note = \"became-leader\"", "note = \"x\", time = \"1s\"", "line 17, step 2: wait: takes exactly one of"),
        ("note = \"became-leader\"", "note = \"became-king\"", "line 17, step 2: wait: never comes true"),
        ("within = \"2s\"", "within = \"1ms\"", "line 17, step 2: wait: never comes true"),
        (", within = \"2s\"", "", "line 17, step 2: wait.within: is missing"),
        ("within = \"2s\"", "within = \"2s\", node = \"x\"", "line 17, step 2: wait.node: unknown node \"x\""),
        ("within = \"2s\"", "within = \"2s\", whithin = 2", "line 17, step 2: wait.whithin: unknown field"),
        (
            "note = \"became-leader\"",
            "property = \"safety\", status = \"holds\"",
            "wait.property: unknown property \"safety\"",
        ),
        (
            "note = \"became-leader\"",
            "property = \"election-safety\", status = \"bad\"",
            "wait.status: unknown status \"bad\"; expected one of",
        ),
        (
            "note = \"became-leader\", within = \"2s\"",
            "time = \"0s\"",
            "line 17, step 2: wait.time: expected a time above zero",
        ),
        (
            "note = \"became-leader\", within = \"2s\"",
            "command = \"cut\"",
            "wait.command: the reader is not asked to cut",
        ),
        ("speed = 0.05", "try = { label = \"Go\", do = [] }", "line 16, step 2: try.do: is empty"),
        ("speed = 0.05", "try = { do = [{ do = \"heal-all\" }] }", "line 16, step 2: try.label: is missing"),
        (
            "speed = 0.05",
            "try = { label = \"Go\", do = [{ do = \"cut\", from = \"n1\", to = \"n1\" }] }",
            "line 16, step 2: try.do[0].to: is the same",
        ),
    ];
    for (from, to, wanted) in cases {
        assert!(GOOD.contains(from), "{from}");
        let said = problem(&GOOD.replacen(from, to, 1));
        assert!(said.contains(wanted), "{to}\n  says {said}\n  not  {wanted}");
        assert!(said.starts_with("line ") && !said.contains('\n'), "{said}");
    }
    for (text, wanted) in [
        ("", "line 1: is empty"),
        ("step = []", "line 1: format: is missing"),
        ("\u{0}", "line 1: is not TOML"),
        ("]", "line 1: is not TOML"),
    ] {
        assert!(problem(text).contains(wanted), "{}", problem(text));
    }
}

const ASKS: &str = r#"format = 2
id = "asks"
title = "Asks"
summary = "A tour."
lab = "raft-election"

[[step]]
words = "One."
at = "110ms"
wait = { note = "became-leader", within = "1s" }

[step.predict]
question = "Who will lead?"
answers = [
  { says = "n1", when = { node = "n1", field = "role", is = "leader" } },
  { says = "n3", when = { node = "n3", field = "role", is = "leader" }, right = true },
]
reveal = "It was n3."

[[step]]
words = "Two."
[[step.goal]]
says = "Two leaders"
when = { metric = "leaders", at_least = 2 }
within = "1s"
[step.try]
label = "Show me"
do = [{ do = "crash", node = "n3" }]
"#;

/// The answer that is marked as right is held against the run, and not only written down.
#[test]
fn a_prediction_that_the_run_refutes_is_refused() {
    let wait = "wait = { note = \"became-leader\", within = \"1s\" }\n";
    for (from, to, wanted) in [
        (
            "\"n1\", field = \"role\", is = \"leader\" }",
            "\"n1\", field = \"role\", is = \"follower\" }",
            "line 14, step 1: predict.answers: only one answer may come true, but \"n1\" and \"n3\" do",
        ),
        ("\"n3\", field = \"role\"", "\"n4\", field = \"role\"", "no answer comes true; \"n3\" is marked as right"),
        (
            "is = \"leader\" } },\n  { says = \"n3\", when = { node = \"n3\", field = \"role\", is = \"leader\" }, right = true }",
            "is = \"follower\" } },\n  { says = \"n3\", when = { node = \"n3\", field = \"up\", is = false }, right = true }",
            "\"n3\" is marked as right, but \"n1\" comes true",
        ),
        (", right = true", "", "step 1: predict.answers: expected exactly one answer with `right = true`, found 0"),
        (wait, "", "step 1: predict: needs a `wait` as well"),
        ("reveal = \"It was n3.\"", "", "step 1: predict.reveal: is missing"),
        (
            "is = \"leader\" } },",
            "is = \"leader\", at_most = 3 } },",
            "predict.answers[0].when: needs either `is` or a range",
        ),
        ("field = \"role\"", "note = \"x\", field = \"role\"", "predict.answers[0].when: takes exactly one of note,"),
        ("node = \"n1\"", "node = \"n9\"", "predict.answers[0].when.node: unknown node \"n9\""),
        ("metric = \"leaders\"", "metric = \"kings\"", "step 2: goal[0].when.metric: unknown metric \"kings\""),
        (
            "at_least = 2",
            "at_least = 7",
            "step 2: goal[0]: never comes true: expected that leaders is at least 7 within 1000 ms",
        ),
        (
            "[step.try]\nlabel = \"Show me\"\ndo = [{ do = \"crash\", node = \"n3\" }]",
            "",
            "step 2: goal: needs a `try`",
        ),
        ("words = \"Two.\"", "words = \"Two.\"\nwait = { time = \"1s\" }", "step 2: wait: is not needed"),
    ] {
        assert!(ASKS.contains(from), "{from}");
        let said = problem(&ASKS.replacen(from, to, 1));
        assert!(said.contains(wanted), "{to}\n  says {said}\n  not  {wanted}");
    }
    let mut player = Player::new(Tour::read(catalog::catalog(), ASKS).unwrap()).unwrap();
    follow(&mut player, 0);
    follow(&mut player, 1);
}

/// Who answers nothing sees what happens; who does something else is told what came of that.
#[test]
fn a_question_may_stay_open_and_a_goal_may_be_reached_in_ones_own_way() {
    let mut player = Player::new(Tour::read(catalog::catalog(), ASKS).unwrap()).unwrap();
    let mut session = show(player.enter(0));
    assert_eq!(player.look(&session), StepStatus::Asking);
    player.answer(None);
    assert_eq!(player.look(&session), StepStatus::Waiting);
    session.seek(player.plan().stops[0].end_us);
    assert_eq!(player.look(&session), StepStatus::Reached);
    assert_eq!((player.progress().said, player.progress().came_true), (None, Some(Some(1))));
    let mut session = show(player.enter(1));
    assert_eq!(player.look(&session), StepStatus::Inviting);
    session.apply(&json!({"do": "request", "node": "n4", "op": "time-out"})).unwrap();
    assert_eq!(player.look(&session), StepStatus::Waiting);
    assert_eq!(player.progress().met, [false]);
    session.seek(session.time_us() + 200_000);
    assert_eq!(player.look(&session), StepStatus::Reached);
    assert_eq!(player.progress().met, [true]);
    let mut player = self::player("cut-the-leader-off");
    let mut session = show(player.enter(3));
    assert_eq!(player.look(&session), StepStatus::Asking);
    // Crashed and not cut off, n3 does none of what was asked about.
    player.answer(Some(0));
    session.apply(&json!({"do": "crash", "node": "n3"})).unwrap();
    session.seek(session.time_us() + 400_000);
    assert_eq!(player.look(&session), StepStatus::Reached);
    assert_eq!((player.progress().said, player.progress().came_true), (Some(0), Some(None)));
}

#[test]
fn everything_has_a_limit() {
    let step = "[[step]]\nwords = \"x\"\n";
    let head = &GOOD[..GOOD.find("[[step]]").unwrap()];
    let tour = |steps: &str| format!("{head}{steps}");
    assert!(Tour::read(catalog::catalog(), &tour(&step.repeat(40))).is_ok());
    assert!(problem(&tour(&step.repeat(41))).contains("step: expected 1 to 40 steps, found 41"));
    assert!(problem(&format!("{head}step = []")).contains("step: expected 1 to 40 steps, found 0"));
    let long = |count: usize| tour(&format!("[[step]]\nwords = \"{}\"\n", "x".repeat(count)));
    assert!(problem(&long(1_201)).contains("step 1: words: expected 1 to 1200 characters, found 1201"));
    assert!(problem(&format!("#{}", "x".repeat(256 * 1024))).contains("the limit is 256 KiB"));
    let commands = |count: usize| {
        let list = "{ do = \"heal-all\" },\n".repeat(count);
        tour(&format!("[[step]]\nwords = \"x\"\ndo = [\n{list}]\n"))
    };
    assert!(Tour::read(catalog::catalog(), &commands(400)).is_ok());
    assert!(problem(&commands(401)).contains("too many commands; the limit is 400"));
    let names = format!("[[step]]\nwords = \"x\"\nhighlight = [{}]\n", "\"n1\",".repeat(21));
    assert!(problem(&tour(&names)).contains("highlight: expected at most 20 names, found 21"));
    // A tour that would take too long to play is refused in bounded time.
    let busy = format!(
        "{}\n[set]\nnodes = 9\nheartbeat-ms = 1\nlatency-ms = \"0..1\"\n{}",
        head, "[[step]]\nwords = \"x\"\nat = \"100s\"\nwait = { note = \"never\", within = \"100s\" }\n"
    );
    assert!(problem(&busy).contains("too long"), "{}", problem(&busy));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    /// Whatever somebody does to a text: it is read, or refused in one line that names a line.
    #[test]
    fn a_damaged_text_never_panics(which in 0..3usize, at in 0..100_000usize, cut in 0..60usize, put in "[\\PC\n\"'=\\[\\]{}*`#.]{0,8}") {
        let mut text: Vec<char> = text(&catalog::catalog().tours[which]).chars().collect();
        let at = at % text.len();
        let end = (at + cut).min(text.len());
        text.splice(at..end, put.chars());
        let text: String = text.into_iter().collect();
        if let Err(error) = scenario::read_tour(catalog::catalog(), &text) {
            let lines = text.lines().count() as u32 + 1;
            prop_assert!((1..=lines).contains(&error.line), "{error}");
            prop_assert!(!error.to_string().contains('\n'));
        }
    }
}

#[test]
fn each_lab_lists_its_tours() {
    let labs = catalog::catalog().describe();
    let mut listed = BTreeMap::new();
    for lab in labs.as_array().unwrap() {
        for tour in lab["tours"].as_array().unwrap() {
            listed.insert(tour["id"].as_str().unwrap().to_owned(), lab["id"].as_str().unwrap().to_owned());
        }
    }
    assert_eq!(listed.len(), catalog::catalog().tours.len());
    assert_eq!(listed["committed-and-gone"], "raft-log");
}
