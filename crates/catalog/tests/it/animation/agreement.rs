//! An animation shows the shapes that the renderer draws for the same moments.

use figures::animation::{REFRESH_FRAMES, Storyboard};
use render::diagrams::ring::{Input, RingArranger};
use render::output::animation::{FRAME_MS, headline_row};
use render::output::svg::{Canvas, Caption, portable_markup};
use render::{Arranger, Viewport, draw};
use roxmltree::Document;
use scenario::editor::starter;
use session::{Session, diagram_sheet, picture};
use view::lens::ring;
use view::{Picture, Stage, Theme};

use super::smil::{Shape, shapes};
use super::{OUTAGE, metadata, stage_group, storyboard, svg_of};

/// The largest error in a coordinate, in pixels.
const TOLERANCE: f64 = 1.0;
/// Nodes may be gliding for this many frames after a partition has changed.
const GLIDE_FRAMES: usize = 12;

/// The renderer's picture of a stage, laid out afresh.
fn expected(session: &Session, mut stage: Stage, (width, height): (f64, f64)) -> Vec<Shape> {
    let time_us = session.time_us() as f64;
    let viewport = Viewport::figure(width, height).for_reveal(session.reveal());
    picture::remove_controls(&mut stage);

    let mut headlines = Vec::new();
    let layout = match (session.run_as_opened().entry.info.opening.picture, session.ask(&ring::Query::default())) {
        (Picture::SpaceTime, _) => {
            let svg = diagram_sheet::whole_run(session, time_us, Some((width, height))).svg(Theme::Light, "");
            return shapes_of(&svg[svg.find("<g ").unwrap()..svg.find("</svg>").unwrap()]);
        }
        (Picture::Ring, Some(ring)) => {
            RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), viewport)
        }
        _ => {
            headlines.clone_from(&stage.scene.as_ref().unwrap().headlines);
            let mut arranger = Arranger::default();
            arranger.still.clone_from(&session.reveal().annotations.still);
            arranger.arrange(&mut stage, viewport).unwrap()
        }
    };

    let annotations = &session.reveal().annotations;
    let svg = Canvas::laid_out(&stage, &layout, annotations, Caption::Hidden, time_us).svg(Theme::Light, "");
    let group = &svg[svg.find("<g ").unwrap()..svg.find("</g>").unwrap()];
    let figures = group.split_once('>').unwrap().1;
    let mut markup = format!("<g transform='translate(0 0) scale({:.3})'>{figures}</g>", layout.scale);
    for (headline, place) in headlines.iter().zip(headline_row(&headlines, width)) {
        let figures = portable_markup(&draw::headline(headline, place.width));
        markup += &format!("<g transform='translate({} {}) scale(1)'>{figures}</g>", place.x, place.y);
    }
    shapes_of(&markup)
}

fn shapes_of(markup: &str) -> Vec<Shape> {
    shapes(Document::parse(&format!("<g>{markup}</g>")).unwrap().root_element(), 0.0)
}

/// The first shape of `part` that `whole` lacks, or paints in another order where that matters.
fn first_missing<'a>(part: &'a [Shape], whole: &[Shape]) -> Option<&'a Shape> {
    let mut positions: Vec<usize> = Vec::new();
    for (index, shape) in part.iter().enumerate() {
        let covered = (0..index).filter(|&below| part[below].overlaps(shape)).map(|below| positions[below] + 1);
        let is_match = |position: &usize| !positions.contains(position) && whole[*position].matches(shape, TOLERANCE);
        match (covered.max().unwrap_or(0)..whole.len()).find(is_match) {
            Some(position) => positions.push(position),
            None => return Some(shape),
        }
    }
    None
}

/// Compares the still, the end of each step, and moments within it. Only there may routine messages be missing.
fn disagreement(storyboard: &Storyboard, svg: &str) -> Option<String> {
    let document = Document::parse(svg).unwrap();
    let metadata = metadata(svg);
    let size = (metadata["stage"]["width"].as_f64().unwrap(), metadata["stage"]["height"].as_f64().unwrap());
    let compare = |place: String, shown: &[Shape], least: &[Shape], most: &[Shape]| {
        let missing = first_missing(least, shown).map(|shape| format!("{place}: lacks {shape:?}"));
        missing.or_else(|| first_missing(shown, most).map(|shape| format!("{place}: adds {shape:?}")))
    };

    let mut session = storyboard.still.play().unwrap();
    storyboard.still.freeze(&mut session, None);
    let whole = expected(&session, session.revealed_stage(), size);
    let mut problem = compare("the still".to_owned(), &shapes(stage_group(&document, "still"), 0.0), &whole, &whole);

    let mut sides = Vec::new();
    for (shot, step) in storyboard.shots.iter().zip(metadata["steps"].as_array().unwrap()) {
        let mut session = shot.end.play().unwrap();
        assert_eq!(step["digest"], session.digest());

        for (index, &time_us) in shot.times_us.iter().enumerate() {
            session.seek(time_us);
            let mut stage = session.revealed_stage();
            sides.push(stage.sides.clone());
            let is_end = index + 1 == shot.times_us.len();
            let is_gliding = sides.iter().rev().take(GLIDE_FRAMES + 1).any(|earlier| *earlier != stage.sides);
            // A note keeps its place until the picture rests.
            let has_notes = !shot.end.reveal.annotations.notes.is_empty();
            if !is_end && (is_gliding || has_notes || !index.is_multiple_of(2 * REFRESH_FRAMES)) {
                continue;
            }

            let time_ms = step["start_ms"].as_u64().unwrap() + index as u64 * u64::from(FRAME_MS);
            assert!(!is_end || step["end_ms"] == time_ms);
            let shown = shapes(stage_group(&document, "motion"), time_ms as f64 / 1_000.0 + 1e-6);
            let most = expected(&session, stage.clone(), size);
            stage.messages.retain(|message| is_end || message.label.is_some());
            problem =
                problem.or_else(|| compare(format!("{time_ms} ms"), &shown, &expected(&session, stage, size), &most));
        }
    }
    problem
}

#[test]
fn an_election_a_ring_and_clocks_agree_with_the_renderer() {
    let ring = "hash-ring: a, b, c\nkeys k1, k2, k3\nadd d\ncrash a\n";
    let clocks = "clocks: P1, P2\nP1 sends m to P2\nP2 sends n to P1\n";
    for text in [OUTAGE, ring, clocks] {
        let storyboard = storyboard(text);
        assert_eq!(disagreement(&storyboard, &svg_of(&storyboard, text)), None, "{text}");
    }
}

#[test]
fn a_late_a_displaced_and_a_recolored_shape_are_noticed() {
    let storyboard = storyboard(OUTAGE);
    let svg = svg_of(&storyboard, OUTAGE);
    for (old, new) in
        [("t.begin+0s", "t.begin+0.5s"), ("values=\"0 0;", "values=\"9 0;"), ("stroke-fault", "stroke-ok")]
    {
        assert!(disagreement(&storyboard, &svg.replace(old, new)).is_some(), "{new}");
    }
}

#[test]
fn every_starter_story_agrees_with_the_renderer() {
    let mut problems = Vec::new();
    for entry in crate::selection::entries() {
        let run = catalog::opening_run(entry).unwrap().into_plain().unwrap();
        let text = starter(catalog::catalog(), &run, catalog::starter_story(entry.info.id));
        let text = text.replace("show sequence\n", "");
        let storyboard = storyboard(&text);
        let problem = disagreement(&storyboard, &svg_of(&storyboard, &text));
        problems.extend(problem.map(|problem| format!("{}: {problem}", entry.info.id)));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
