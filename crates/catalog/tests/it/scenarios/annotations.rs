//! Highlights, notes, causal cones and the size of the majority.

use figures::animation::{self, Options, Storyboard};
use figures::still::Still;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use render::diagrams::ring::{Input, RingArranger};
use render::layout::annotations::{Overflow, Overlay};
use render::{Arranger, Color, Figure, Rect, Viewport, draw};
use session::{Session, diagram_sheet};
use tours::{Plan, Tour};
use view::geometry::{Point, encloses};
use view::{Picture, Theme};

use super::stories::stories;
use super::{compile, digest, errors, last_picture, properties, warnings};

const CAUSE_AND_EFFECT: &str = "clocks: A, B, C
C -> B: m1
B -> A: m2
B sends m3 to C
A sends m4 to B
C receives m3
B receives m4 as e
C sends m5 to A
B sends m6 to C
A receives m5
C receives m6
C -> A: m7
expect e is [2 4 1]
expect A is [4 5 5]
highlight past of e, future of e: Three events are concurrent with e.";

const QUORUM_SIZES: &str = "raft: A, B, C
enable check-quorum
show majority
hide logs, messages, timers
elect B: Three members can lose one.
isolate B: B loses both of its peers.
wait for B is follower: B steps down while it is still cut off.
heal
elect B
add D: Four members need three.
split A, B | C, D
wait for no leader: Split evenly, four have no leader.
expect no leader";

const THREE_DATA_CENTERS: &str = "raft
site DC1: etcd 1
site DC2: etcd 2
site DC3: etcd 3
show majority
elect etcd 2: DC2 leads.
crash DC1
write x=1: Without DC1, writes go on.
expect write succeeds
restart DC1
crash DC3
write x=2: So they do without DC3.
expect write succeeds
restart DC3
crash DC2
wait for new leader
write x=3: Without DC2, the other two elect a leader.
expect write succeeds
highlight DC1, DC3";

/// Notes with markup, accents, Chinese and right-to-left text, and one of the greatest length.
const HARD_TEXTS: [&str; 5] = [
    "<b>lost</b> & *gone*",
    "sera perdu à l’élection",
    "这次写入在分区恢复之后将会丢失，因为没有多数派",
    "הכתיבה הזאת תאבד",
    "It acknowledged the write, but no other server ever got that",
];

fn descriptions(text: &str) -> Vec<String> {
    compile(text).steps.into_iter().map(|step| step.reveal.annotations.description).collect()
}

fn still(tour: &Tour) -> String {
    let still = Still::of_step(tour, &Plan::of(tour).unwrap(), None).unwrap();
    still.draw(&still.play().unwrap(), None, Theme::Light, None).unwrap()
}

/// A network or a ring at a figure's size: its figures, the boxes of its nodes, and its annotations.
pub fn draw_stage(session: &Session, width: f64) -> (Vec<Figure>, Vec<Rect>, Overlay) {
    draw_stage_at(session, (width, 380.0))
}

pub fn draw_stage_at(session: &Session, (width, height): (f64, f64)) -> (Vec<Figure>, Vec<Rect>, Overlay) {
    let mut stage = session.revealed_stage();
    let viewport = Viewport::figure(width, height).for_reveal(session.reveal());
    let layout = match session.ask(&view::lens::ring::Query::default()) {
        Some(ring) if session.run_as_opened().entry.info.opening.picture == Picture::Ring => {
            RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), viewport)
        }
        _ => Arranger::default().arrange(&mut stage, viewport).unwrap(),
    };
    stage.messages.clear();
    stage.losses.clear();
    let nodes = stage.shown_nodes().map(|node| layout.slot(node)).collect();
    let overlay = session.reveal().annotations.on_stage(&stage, &layout, Overflow::Below);
    (draw::all(&stage, &layout, session.time_us() as f64), nodes, overlay)
}

fn texts(figures: &[Figure]) -> Vec<&str> {
    figures
        .iter()
        .filter_map(|it| if let Figure::Text { text, .. } = it { Some(text.as_str()) } else { None })
        .collect()
}

/// The points of a path that has only straight lines.
fn corners(d: &str) -> Vec<Point> {
    let pairs = d.split(['M', 'L', 'z']).filter_map(|pair| pair.split_once(' '));
    pairs.map(|(x, y)| Point::new(x.parse().unwrap(), y.parse().unwrap())).collect()
}

#[test]
fn a_highlight_lasts_for_one_step_and_a_note_until_it_is_cleared() {
    let story = "raft: A, B, C\nnote on C \"slow\"\nelect A\nhighlight leader\nisolate A\nnote on A \"stale\"\n\
                 highlight B - C: They move on.\nheal\nclear";
    assert_eq!(
        descriptions(story),
        [
            "Highlighted: A. Note on C: “slow”.",
            "Note on C: “slow”. Note on A: “stale”.",
            "Highlighted: the link B – C. Note on C: “slow”. Note on A: “stale”.",
            "",
        ]
    );
    assert!(warnings(story).is_empty());
}

#[test]
fn a_note_shows_in_its_own_step_even_if_it_is_cleared_at_once() {
    let story =
        "raft: A, B, C\nelect A\nnote on A \"one\"\nclear\ncrash B\nnote on A \"two\"\ncrash C\nnote on A \"3\"";
    assert_eq!(descriptions(story), ["Note on A: “one”.", "Note on A: “two”.", "Note on A: “3”."]);
}

#[test]
fn a_marked_step_keeps_its_notes() {
    let story = "raft: A, B, C\nelect A\nnote on A \"one\"\ncrash B\nstill here\nclear\nrestart B";
    assert_eq!(descriptions(story), ["Note on A: “one”.", "Note on A: “one”.", ""]);
}

#[test]
fn an_arrow_goes_around_the_events_of_a_line_that_it_crosses() {
    let story =
        "clocks: A, B, C\nA sends q to B, C\nC sends h to A, B\nB receives q\nB receives h\nA receives h\nC receives q";
    let session = last_picture(story);
    for width in [390.0, 800.0] {
        let sheet = diagram_sheet::on_stage(&session, (width, 400.0), None);
        for figure in sheet.figures() {
            let Figure::Path { d, fill: Color::Frame, .. } = figure else { continue };
            for stretch in d.split('M').skip(1) {
                for point in view::geometry::evenly_spaced(&corners(stretch), 100) {
                    assert!(sheet.texts().all(|(_, rect)| !rect.contains(point)), "at {width} px: {d}");
                }
            }
        }
    }
}

#[test]
fn a_highlight_dims_everything_but_its_subjects() {
    let (_, _, overlay) = draw_stage(&last_picture("raft: Oslo, Paris, Tokyo\nelect Oslo\nhighlight Paris"), 680.0);
    assert!(matches!(overlay.spotlight[0], Figure::Path { fill: Color::Veil, .. }));
    let lit = texts(&overlay.spotlight);
    assert!(lit.contains(&"Paris") && !lit.contains(&"Oslo") && !lit.contains(&"Tokyo"), "{lit:?}");
}

#[test]
fn a_key_stands_for_its_holders() {
    let ring = "hash-ring: cache-a, cache-b, cache-c, cache-d\nkeys user:1, cart:9\nhighlight cart:9: One server.\n\
                expect cache-c owns cart:9";
    assert_eq!(descriptions(ring), ["Highlighted: the key cart:9 (on cache-c)."]);
    let log = "raft: A, B, C\nelect A\nisolate C\nwrite x=1 to A\nhighlight x";
    assert_eq!(descriptions(log).pop().unwrap(), "Highlighted: the key x (on A and B).");
}

#[test]
fn a_site_stands_for_its_nodes() {
    let (_, _, overlay) = draw_stage(&last_picture(THREE_DATA_CENTERS), 680.0);
    let lit = texts(&overlay.spotlight);
    assert!(lit.contains(&"etcd 1") && lit.contains(&"etcd 3") && !lit.contains(&"etcd 2"), "{lit:?}");
    assert!(lit.contains(&"DC1"), "{lit:?}");

    let (_, _, overlay) = draw_stage(&last_picture(&format!("{THREE_DATA_CENTERS}\nnote on DC2 \"lost\"")), 680.0);
    assert_eq!(texts(&overlay.notes), ["lost"]);
}

#[test]
fn notes_stay_text_and_cover_nothing() {
    let stories = [
        ("raft: A, B, C, D, E\nelect A\nwrite x=1\nsplit A, B | C, D, E\nwait for new leader", ["A", "D"]),
        ("single-leader: M1, R2, R3\nwrite x=1\nisolate M1", ["M1", "R3"]),
        ("hash-ring: s0, s1, s2, s3\nkeys k0, k1, k2\ncrash s1", ["s2", "k0"]),
        ("raft\nsite East: A, B\nsite West: C\nelect A", ["A", "C"]),
        ("circuit-breaker: Checkout, Payments\nsend 5 requests", ["Checkout", "Payments"]),
    ];
    for (story, [first, second]) in stories {
        for pair in HARD_TEXTS.windows(2) {
            let text = format!("{story}\nnote on {first} \"{}\"\nnote on {second} \"{}\"", pair[0], pair[1]);
            let session = last_picture(&text);
            for width in [390.0, 680.0] {
                let (picture, mut taken, overlay) = draw_stage(&session, width);
                let unspaced = |text: String| text.replace(' ', "");
                assert_eq!(unspaced(texts(&overlay.notes).concat()), unspaced(pair.concat()), "{text}");

                taken.extend(picture.iter().filter_map(Figure::text_box));
                for rect in overlay.notes.iter().filter_map(Figure::text_box) {
                    assert!(taken.iter().all(|other| !other.intersects(&rect)), "at {width} px: {text}");
                    taken.push(rect);
                }
            }
        }
    }

    let svg = still(&compile(&format!("raft: A, B, C\nelect A\nnote on A \"{}\"", HARD_TEXTS[0])));
    assert!(svg.contains("&lt;b&gt;lost&lt;/b&gt;") && !svg.contains("<b>"));
}

#[test]
fn notes_in_a_diagram_cover_nothing() {
    for note in HARD_TEXTS {
        let session = last_picture(&format!("{CAUSE_AND_EFFECT}\nnote on e \"{note}\"\nnote on C \"last\""));
        for width in [390.0, 680.0] {
            let sheet = diagram_sheet::on_stage(&session, (width, 340.0), None);
            assert_eq!(sheet.problems(), [""; 0], "at {width} px: {note}");
            assert!(sheet.description().contains(note) && sheet.texts().any(|(text, _)| text == "last"));
        }
    }
}

#[test]
fn the_starter_story_of_every_lab_takes_a_note_and_a_highlight() {
    for entry in crate::selection::entries() {
        let run = catalog::opening_run(entry).unwrap().into_plain().unwrap();
        let story = scenario::editor::starter(catalog::catalog(), &run, catalog::starter_story(entry.info.id));
        let story = super::drawn::plain_stage(&story);
        let stage = last_picture(&story).revealed_stage();
        let id = &stage.nodes[stage.shown_nodes().last().unwrap()].id;

        let svg = still(&compile(&format!("{story}\nnote on {id} \"here\"\nhighlight {id}")));
        assert!(svg.contains(">here</text>") && svg.contains("Highlighted: "), "{}", entry.info.id);
    }
}

#[test]
fn a_cone_holds_exactly_the_events_of_the_past_or_the_future() {
    let session = last_picture(CAUSE_AND_EFFECT);
    for width in [390.0, 960.0] {
        let sheet = diagram_sheet::on_stage(&session, (width, 400.0), None);
        let shaded = |cone: &Figure| {
            let Figure::Path { d, fill: Color::Wash(_), .. } = cone else { panic!("{cone:?}") };
            let polygon = corners(d);
            let is_event = |text: &str| text.starts_with("send") || text.starts_with("recv");
            let inside = sheet.texts().filter(|&(text, rect)| is_event(text) && encloses(&polygon, rect.center()));
            let mut names: Vec<&str> = inside.map(|(text, _)| text).collect();
            names.sort_unstable();
            names.join(", ")
        };
        assert_eq!(shaded(&sheet.figures()[0]), "recv m1, recv m2, send m1, send m2, send m3, send m4");
        assert_eq!(shaded(&sheet.figures()[1]), "recv m6, recv m7, send m6, send m7");
    }
    assert_eq!(
        descriptions(CAUSE_AND_EFFECT).pop().unwrap(),
        "Shaded: the past of e, with 2 events of A, 3 of B and 1 of C. \
         Shaded: the future of e, with 1 event of A, 1 of B and 2 of C."
    );
}

#[test]
fn the_majority_follows_the_members() {
    let tour = compile(QUORUM_SIZES);
    let sizes = super::step_ends(&tour).into_iter().zip(&tour.steps).map(|(mut session, step)| {
        session.set_reveal(step.reveal.clone());
        session.revealed_stage().scene.unwrap().headlines[0].value.clone()
    });
    let mut sizes: Vec<String> = sizes.collect();
    sizes.dedup();
    assert_eq!(sizes, ["2 of 3", "3 of 4"]);
}

#[test]
fn an_animation_has_the_notes_of_earlier_steps() {
    let tour = compile("raft: A, B, C\nelect A\nnote on A \"early\"\nhighlight A\ncrash B\nclear");
    let storyboard = Storyboard::of_steps(&tour, &Plan::of(&tour).unwrap(), None).unwrap();
    let svg = animation::draw(&storyboard, "", Options::default()).unwrap().svg;
    assert_eq!(svg.matches(">early<").count(), 1);
    assert!(svg.contains("Note on A: “early”.") && svg.contains("class=\"fill-veil"));
}

#[test]
fn a_line_that_would_draw_nothing_is_an_error() {
    let raft = "raft: Oslo, Paris, Tokyo\nelect Oslo";
    let long = format!("note on Oslo \"{}\"", "x".repeat(61));
    for (story, lines, message) in [
        (raft, "highlight Tokio", "there is no node \"Tokio\"; did you mean Tokyo?"),
        (raft, "note on Tokio \"x\"", "there is no node \"Tokio\"; did you mean Tokyo?"),
        (raft, "highlight", "such a line looks like `highlight A, B`"),
        (raft, "note on \"x\"", "such a line looks like `note on A"),
        (raft, "note on Oslo \"x\" now", "there is no use for \"now\""),
        (raft, "note on Oslo \" \"", "the note is empty"),
        (raft, &long, "a note has at most 60 characters, and this one has 61"),
        (raft, "note on Oslo - Paris \"x\"", "a note stands beside a node, a key or an event"),
        (raft, "note on Oslo \"x\"\nnote on Oslo \"y\"", "Oslo already has a note in this step, from line 3"),
        (raft, "highlight Oslo\nhighlight leader", "this step already highlights Oslo"),
        (raft, "hide Paris\nhighlight Paris", "Paris is hidden in this step"),
        (raft, "highlight past of Oslo", "only an event of a clock exercise has a past"),
        (raft, "write x=1\nnote on x \"y\"", "only a ring draws keys"),
        (raft, "clear", "there is no note to clear"),
        (raft, "hide majority", "the majority is not shown"),
        ("gossip", "show majority", "nothing is decided by a majority in this picture"),
        ("hash-ring: A, B\nkeys user:1", "highlight user:2", "there is no key or server \"user:2\""),
        ("clocks: A, B\nA does a", "highlight future of z", "there is no event \"z\""),
    ] {
        let text = format!("{story}\n{lines}");
        let found = errors(&text);
        let place = format!("line {}: ", text.lines().count());
        assert!(found.len() == 1 && found[0].starts_with(&place) && found[0].contains(message), "{text}\n{found:?}");
    }
}

#[test]
fn a_note_without_a_subject_and_quotes_is_an_error() {
    assert!(errors("raft\nnote on the other hand it works")[0].contains("a note looks like"));
}

#[test]
fn a_line_that_only_draws_changes_no_digest_and_prints_as_it_reads() {
    let lines = [
        "highlight FIRST",
        "highlight FIRST - LAST",
        "note on FIRST, LAST \"a, then: b # c\"",
        "note on LAST \"é\"\nclear",
    ];
    let texts: Vec<&str> = stories().collect();
    let compared = std::cell::Cell::new(0);
    properties::run(60, &(select(texts), select(lines.to_vec()), any::<Index>()), |(story, line, place)| {
        let tour = compile(story);
        let stage = last_picture(story).revealed_stage();
        let shown: Vec<&str> = stage.shown_nodes().map(|node| stage.nodes[node].id.as_str()).collect();
        let line = line.replace("FIRST", shown[0]).replace("LAST", shown[shown.len() - 1]);

        let mut text: Vec<&str> = story.lines().collect();
        text.insert(*place.get(&tour.scenario.as_ref().unwrap().lines()) as usize, &line);
        let text = text.join("\n");
        // The node may have yet to join.
        if scenario::check(catalog::catalog(), &text).into_tour().is_err() {
            return Ok(());
        }
        prop_assert_eq!(digest(&text), digest(story), "{}", text);

        let mut printed: Vec<String> = text.lines().map(str::to_owned).collect();
        for (number, line) in scenario::canonical_lines(catalog::catalog(), &text).unwrap() {
            if ["highlight ", "note on ", "clear"].iter().any(|start| line.starts_with(start)) {
                printed[number as usize - 1] = line;
            }
        }
        prop_assert_eq!(descriptions(&printed.join("\n")), descriptions(&text), "{}", text);
        compared.set(compared.get() + 1);
        Ok(())
    });
    assert!(compared.get() >= 40, "only {} stories took the line", compared.get());
}
