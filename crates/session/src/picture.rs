//! Renders a run's stage and panes as standalone SVG.

use render::diagrams::ring::{Input, RingArranger};
use render::output::svg::{self, Canvas, Caption};
use render::output::thumbnail;
use render::{Arranger, Viewport};
use view::lens::ring;
use view::pane::{Block, Id, Item};
use view::scene::{BoardPart, Content};
use view::{Pane, PaneInfo, Picture, Stage, Theme};

use crate::run::Run;
use crate::session::Session;
use lab::Entry;
use lab::InputError;
use lab::info::VariantKind;

/// The size of a picture of a scene, in pixels.
pub const SCENE_SIZE: (f64, f64) = (960.0, 600.0);

/// The size that a stage is laid out for, in pixels, or `None` for the default. A scene that needs more room gets taller.
pub type Size = Option<(f64, f64)>;

fn viewport(size: Size) -> Viewport {
    let (width, height) = size.unwrap_or(SCENE_SIZE);
    Viewport { scrolls: size.is_some(), ..Viewport::new(width, height) }
}

/// The width of a pane, in pixels. A wide table may exceed it.
const PANE_WIDTH: f64 = 480.0;

/// Renders the lab's default stage view, such as its ring or the network. `time_us` must lie
/// between the last step and the next.
#[must_use]
pub fn stage(session: &Session, time_us: f64, theme: Theme) -> String {
    of(session.reveal().picture(session.run_as_opened().entry.info.opening.picture), session, time_us, theme, None)
}

/// Like [`stage()`], but renders the given view.
#[must_use]
pub fn of(stage: Picture, session: &Session, time_us: f64, theme: Theme, size: Size) -> String {
    canvas(stage, session, time_us, size).svg(theme, &title(session, time_us))
}

/// Draws a view for a file, where there is nothing to press or drag.
#[must_use]
pub fn canvas(view: Picture, session: &Session, time_us: f64, size: Size) -> Canvas {
    let mut stage = session.revealed_stage();
    remove_controls(&mut stage);
    draw(view, session, stage, time_us, size, caption(session))
}

/// Removes the parts of a stage that exist only to be pressed.
pub fn remove_controls(stage: &mut Stage) {
    if let Some(scene) = &mut stage.scene {
        scene.board.iter_mut().for_each(BoardPart::remove_controls);
        // Parts refer to each other by index, so only the last can go.
        scene.board.pop_if(|part| matches!(&part.content, Content::Histogram(columns) if columns.is_empty()));
    }
    if let Some(by_hand) = &mut stage.by_hand {
        by_hand.timers.clear();
    }
}

/// An explainer has its own words, so its pictures go without the lab's callout.
#[must_use]
pub const fn caption(session: &Session) -> Caption {
    if session.reveal().is_partial() { Caption::Hidden } else { Caption::Shown }
}

fn draw(view: Picture, session: &Session, mut stage: Stage, time_us: f64, size: Size, caption: Caption) -> Canvas {
    let ring = match view {
        Picture::Network => None,
        Picture::Ring => session.ask(&ring::Query::default()),
        Picture::SpaceTime => return crate::diagram_sheet::whole_run(session, time_us, size).into(),
        Picture::Sequence => {
            return crate::diagram_sheet::sequence(session, size.map(|it| it.0), size.map(|it| it.1)).into();
        }
    };
    let mut viewport = viewport(size).for_reveal(session.reveal());
    let annotations = &session.reveal().annotations;
    let Some(ring) = ring else { return Canvas::of_stage(stage, viewport, annotations, caption, time_us) };

    viewport.height -= caption.height(viewport.width, 0);
    let layout = RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), viewport);
    Canvas::laid_out(&stage, &layout, annotations, caption, time_us)
}

/// Renders the network view: nodes, links and messages.
#[must_use]
pub fn network(session: &Session, time_us: f64, theme: Theme, size: Size) -> String {
    of(Picture::Network, session, time_us, theme, size)
}

/// Renders the ring view, or the network view if the lab has no ring.
#[must_use]
pub fn ring(session: &Session, time_us: f64, theme: Theme, size: Size) -> String {
    of(Picture::Ring, session, time_us, theme, size)
}

/// Renders the lab's plain opening, which the page shows until its code has loaded.
///
/// # Errors
///
/// Fails if the lab declares an invalid setting or name.
pub fn plain_opening(entry: &'static Entry, theme: Theme) -> Result<String, InputError> {
    at_opening_time(&Run::of_opening(entry)?.into_plain()?, theme)
}

/// Renders a new run of the lab at its opening time.
pub fn opening(entry: &'static Entry, theme: Theme) -> Result<String, InputError> {
    at_opening_time(&Run::of_opening(entry)?, theme)
}

fn at_opening_time(run: &Run, theme: Theme) -> Result<String, InputError> {
    let mut session = run.open()?;
    let opening_us = session.opening_us();
    session.seek(opening_us);

    let time_us = opening_us as f64;
    let canvas = draw(run.entry.info.opening.picture, &session, session.stage(), time_us, None, Caption::Hidden);
    Ok(canvas.svg(theme, &title(&session, time_us)))
}

/// Renders a session's present moment as a thumbnail: cropped, and without headlines or message labels.
///
/// # Panics
///
/// Panics if the lab has no scene, which a test rules out.
#[must_use]
pub fn thumbnail(session: &Session, view: Picture, theme: Theme) -> String {
    let time_us = session.time_us() as f64;
    let title = title(session, time_us);
    let viewport = thumbnail::viewport();
    let ring = match view {
        Picture::Network | Picture::Sequence => None,
        Picture::Ring => session.ask(&ring::Query::default()),
        Picture::SpaceTime => {
            return crate::diagram_sheet::on_stage(session, (viewport.width, viewport.height), None).svg(theme, &title);
        }
    };
    let mut stage = session.stage();
    thumbnail::remove_labels(&mut stage);
    let mut layout = match ring {
        Some(ring) => RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), viewport),
        None => Arranger::default().arrange(&mut stage, viewport).expect("every lab's stage has a scene"),
    };
    thumbnail::simplify_ring(std::rc::Rc::make_mut(&mut layout), session.reveal());
    let picture = svg::laid_out(&stage, &layout, Caption::Hidden, time_us, theme, &title);
    thumbnail::crop(&picture, thumbnail::focus(&stage, &layout, session.reveal()), layout.scale)
}

/// Renders the run so far as a space-time diagram. A long run shows only its latest steps.
#[must_use]
pub fn diagram(session: &Session, time_us: f64, theme: Theme, size: Size) -> String {
    of(Picture::SpaceTime, session, time_us, theme, size)
}

/// Renders one of the lab's panes at the current time.
#[must_use]
pub fn pane(session: &Session, info: &PaneInfo, pane: &Pane, theme: Theme, size: Size) -> String {
    let title = format!("{}: {}", info.heading, title(session, session.time_us() as f64));
    let mut pane = pane.clone();
    for block in &mut pane.blocks {
        // An editor keeps its node's id, for the edits. As text, it can have the node's name.
        if let Block::Editor(editor) = block {
            editor.node = session.with_names(&editor.node);
            *block = Block::Facts(editor.facts());
        }
        remove_hidden_nodes(block, session);
    }
    render::output::pane::picture(&pane, size.map_or(PANE_WIDTH, |(width, _)| width), theme, &title)
}

/// Removes the rows, the lanes and the entries of a graph's boxes that stand for a node which the author has hidden.
fn remove_hidden_nodes(block: &mut Block, session: &Session) {
    let is_shown =
        |item: &Item| !matches!(&item.id, Some(Id::Node(id)) if session.reveal().choice_for(id) == Some(false));
    match block {
        Block::Table(table) => table.rows.retain(|row| is_shown(&row.head)),
        Block::Lanes(lanes) => {
            let kept: Vec<usize> = (0..lanes.lanes.len()).filter(|&index| is_shown(&lanes.lanes[index].head)).collect();
            lanes.lanes.retain(|lane| is_shown(&lane.head));
            lanes.arrows.retain_mut(|arrow| {
                let (Ok(from), Ok(to)) = (kept.binary_search(&arrow.from.0), kept.binary_search(&arrow.to.0)) else {
                    return false;
                };
                (arrow.from.0, arrow.to.0) = (from, to);
                true
            });
        }
        Block::Graph(graph) => {
            for held in graph.nodes.iter_mut().filter_map(|node| node.holds.as_mut()) {
                held.retain(is_shown);
            }
        }
        _ => {}
    }
}

/// Returns the title of a picture of the run at `time_us`.
#[must_use]
pub fn title(session: &Session, time_us: f64) -> String {
    let run = session.run_as_opened();
    let variant = match run.variant.kind {
        VariantKind::Correct => String::new(),
        VariantKind::Bug | VariantKind::Cost | VariantKind::Example => format!(" ({})", run.variant.title),
    };
    format!("{}{variant}, seed {}, at {}", run.entry.info.title, run.seed, seconds(time_us as u64))
}

/// Formats a time in seconds, with microsecond precision and no trailing zeros.
fn seconds(time_us: u64) -> String {
    let text = format!("{}.{:06}", time_us / 1_000_000, time_us % 1_000_000);
    format!("{} s", text.trim_end_matches('0').trim_end_matches('.'))
}
