//! Tests of what the stage shows at the key moments, and of its layout.

use session::{BoardEffect, Session};
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, check, headline_values, key_moment, message_labels, problems, save, scene,
};

use super::*;
use crate::map_reduce::{ENTRY, Op};

fn watched(settings: &str) -> Scenario<MapReduceLab> {
    Scenario::of_story(&ENTRY).set(settings)
}

#[test]
fn a_hot_key_idles_every_reducer_but_one() {
    let session = watched("hot-words=500").session_at_ms(5_000);
    save(&session, "hot-key");
    assert!(callout_title(&session).starts_with("Every “the” goes to reducer"), "{}", callout_title(&session));
    assert_eq!(headline_values(&session)[0], "1 of 4");
    save(&watched("").session_at_ms(1_350), "opening");
    let shuffle = watched("hot-words=500").session_at_ms(2_580);
    save(&shuffle, "shuffle");
    save(&watched("hot-words=500").session_at_ms(2_490), "fetch");
    assert!(message_labels(&shuffle).contains(&"the ×1,120".to_owned()), "{:?}", message_labels(&shuffle));
}

#[test]
fn each_fix_and_fault_is_explained() {
    let combined = watched("hot-words=500").at_ms(7_000, cmd::set_text("combiner", "on"));
    for (name, scenario, time_ms, title) in [
        ("combiner", combined, 11_000, "The combiner cut 6,088 pairs to 480."),
        ("straggler", watched("straggler=10"), 5_000, "One straggler holds up the whole job."),
        ("late", watched("straggler=10 combiner=on"), 8_400, "The straggler finished last."),
        ("backup", watched("straggler=10 backups=on combiner=on"), 5_000, "A backup task beat the straggler."),
        ("crash", watched("").at_ms(1_600, cmd::crash("n1")), 4_000, "Worker 1 was declared dead."),
    ] {
        let session = scenario.session_at_ms(time_ms);
        save(&session, name);
        assert_eq!(callout_title(&session), title);
    }
}

#[test]
fn a_finished_job_shows_named_lanes_and_no_pairs_in_flight() {
    let scene = scene(&watched("combiner=on").session_at_ms(2_910));
    let Content::Lanes(chart) = &scene.board[board::TIMELINE].content else { panic!("no chart") };
    let labels: Vec<_> = chart.lanes.iter().map(|lane| &lane.label).collect();
    assert_eq!(labels, ["Worker 1", "Worker 2", "Worker 3", "Worker 4"]);
    assert_eq!(scene.moves, []);
}

#[test]
fn the_buttons_start_a_job_with_their_setting() {
    for (id, metric, value) in [
        (RERUN, "words-counted", 2_088),
        (TOGGLE_HOT_KEY, "words-counted", 6_088),
        (TOGGLE_STRAGGLER, "maps-done-ms", 8_301),
    ] {
        let mut session = watched("").session_at_ms(4_000);
        let BoardEffect::Commands(commands) = session.board_effect(id, 0).unwrap() else { panic!("a restart") };
        commands.iter().for_each(|command| session.execute(command).unwrap());
        assert_eq!(session.metrics()["words-counted"], 0);
        session.seek(14_000_000);
        assert_eq!(session.metrics()[metric], value);
    }
}

#[test]
fn the_layout_has_no_faults() {
    check(&mut watched("hot-words=500").session_at_ms(0), 7_000_000);
    for (name, settings) in [
        ("smallest", "workers=1 splits=1 reducers=1"),
        ("largest", "workers=8 splits=32 reducers=8 hot-words=5000"),
        ("graph", "job=entity-graph hot-words=500 straggler=10 backups=on"),
    ] {
        let mut session = watched(settings).session_at_ms(0);
        assert_eq!(problems(&mut session, 6_000_000, 10), [""; 0], "{name}");
        save(&session, name);
    }
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [("double-counts-retries", "output-doubled"), ("keeps-lost-map-output", "output-missing")] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        assert_eq!(problems(&mut session, end_us, 10), [""; 0], "{variant}");
        save(&session, variant);
        assert_eq!(callout_id(&session), id, "{variant}");
    }
}

/// The titles of the tiles in each column of a job over a text, with its heading last.
fn columns(session: &Session) -> Vec<String> {
    let Content::Graph(graph) = scene(session).board.remove(0).content else { panic!("no graph") };
    let column = |column| {
        let titles: Vec<_> = graph.tiles.iter().filter(|tile| tile.at.0 == column).map(|tile| &*tile.title).collect();
        titles.join(" | ")
    };
    (0..5).map(column).collect()
}

fn counting(text: &str) -> Scenario<MapReduceLab> {
    watched("input=text").at_ms(0, cmd::request("m1", Op::Count(text.into())))
}

#[test]
fn a_text_is_drawn_as_far_as_its_job_has_come() {
    let splits = "to be or | not to be | 1. Map";
    let pairs = "to, 1 | be, 1 | or, 1 | not, 1 | to, 1 | be, 1";
    let at_ms = |time_ms| watched("input=text").session_at_ms(time_ms);
    assert_eq!(columns(&at_ms(500)), [splits, "", "", "2. Shuffle", "3. Reduce"]);
    assert_eq!(columns(&at_ms(1_150)), [splits, pairs, "", "2. Shuffle", "3. Reduce"]);
    assert_eq!(columns(&at_ms(1_400)), [splits, pairs, "", "be | not | to | or | 2. Shuffle", "3. Reduce"]);
    assert_eq!(scene(&at_ms(1_400)).moves.len(), 6);

    let finished = key_moment(&ENTRY);
    save(&finished, "key");
    assert_eq!(
        columns(&finished),
        [splits, pairs, "", "be | not | to | or | 2. Shuffle", "be: 2 | not: 1 | to: 2 | or: 1 | 3. Reduce"]
    );
    let Content::Graph(graph) = scene(&finished).board.remove(0).content else { panic!("no graph") };
    let workers = |column| -> Vec<&str> {
        let tiles = graph.tiles.iter().filter(|tile| tile.at.0 == column && tile.at.1 > 0);
        tiles.map(|tile| &*tile.text).collect()
    };
    assert_eq!(workers(0), ["Worker 1", "Worker 2"]);
    assert_eq!(workers(4), ["Worker 1", "Worker 1", "Worker 2", "Worker 2"]);
    assert_eq!(headline_values(&finished)[0], "2");
    assert_eq!(callout_title(&finished), "Every “be” went to Worker 1.");
    check(&mut at_ms(0), 2_500_000);
}

#[test]
fn a_combiner_leaves_one_pair_per_word_and_split() {
    let session = counting("no no no no no no").set("combiner=on").session_at_ms(3_000);
    assert_eq!(columns(&session)[1..], ["no, 3 | no, 3", "", "no | 2. Shuffle", "no: 6 | 3. Reduce"]);
    assert_eq!(callout_title(&session), "The combiner cut 6 pairs to 2.");
    let without_repeats = watched("input=text combiner=on").session_at_ms(3_000);
    assert_eq!(callout_id(&without_repeats), "nothing-combined");
}

#[test]
fn a_long_text_shows_its_most_common_words_and_a_table_of_all() {
    let session = counting("a b c d z e f g h z").session_at_ms(3_000);
    assert_eq!(columns(&session)[1], "a, 1 | b, 1 | z, 1 | e, 1 | f, 1 | z, 1");
    let Content::Strips(table) = scene(&session).board.remove(1).content else { panic!("no table") };
    let counts: Vec<_> = table.rows.iter().flat_map(|row| &row.cells).map(|cell| &cell.text).collect();
    assert_eq!((counts.len(), counts[0].as_str()), (9, "z: 2"));
}

#[test]
fn any_text_fits_the_stage() {
    let distinct: Vec<String> = ('a'..='z').chain('α'..='ω').map(String::from).collect();
    for settings in ["", "workers=1 splits=1 reducers=1"] {
        for text in ["?!", "one", &"long".repeat(50), &"a ".repeat(100), &distinct.join(" ")] {
            let mut session =
                watched("").set(settings).at_ms(0, cmd::request("m1", Op::Count(text.into()))).session_at_ms(0);
            let mut faults = problems(&mut session, 3_000_000, 3);
            // A tile abridges a long word or split on purpose.
            faults.retain(|fault| !fault.contains("is shortened"));
            assert_eq!(faults, [""; 0], "{text}");
        }
    }
    assert_eq!(callout_id(&counting("?!").session_at_ms(3_000)), "no-words");
}

#[test]
fn markup_stays_text() {
    let session = counting("<b>hi</b> & <script>").session_at_ms(3_000);
    assert_eq!(scene(&session).board[0].title, "“<b>hi</b> & <script>”");
    let svg = session::picture::of(view::Picture::Network, &session, 3e6, view::Theme::Light, None);
    assert!(svg.contains("&lt;script") && !svg.contains("<script") && !svg.contains("<b>"), "{svg}");
}

#[test]
fn the_clock_of_a_running_job_is_not_a_figure() {
    let time = |at_ms| scene(&watched("").session_at_ms(at_ms)).headlines.remove(1);
    assert_eq!((&*time(550).label, time(550).figure()), ("Job time so far", None));
    assert!(time(20_000).label == "Job time" && time(20_000).figure() > Some(550_000));
}

#[test]
fn the_input_setting_is_for_the_next_job_while_a_typed_text_is_counted() {
    let count = cmd::request("m1", Op::Count("it is".into()));
    let session = watched("input=corpus").at_ms(500, count).session_at_ms(1_000);
    assert_eq!(scene(&session).controls.last(), Some(&Control::switch("input", "Next job")));
}

#[test]
fn a_button_is_named_by_its_main_change() {
    let named = |settings: &[(&str, &str)]| {
        let commands = run_with(settings).into_iter().map(|command| command.at_ms(500));
        let session = watched("input=text combiner=on").commands(commands).session_at_ms(600);
        session.name_move(&session.latest_move().unwrap())
    };
    assert_eq!(named(&[("straggler", SLOWDOWN)]), "You slowed down Worker 4, and ran the job.");
    assert_eq!(named(&[("input", "corpus"), ("combiner", "off")]), "You switched to a big text, and ran the job.");
}

#[test]
fn a_wrong_count_names_its_word_as_the_stage_does() {
    let (mut session, end_us) = bug_run(&ENTRY, "keeps-lost-map-output");
    session.seek(end_us);
    let reason = session.violation().unwrap().reason;
    assert!(reason.starts_with("the result counts “the” "), "{reason}");
}
