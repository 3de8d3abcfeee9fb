//! The stage and its layers: links, nodes, a canvas for everything that moves, and annotations. One set of gesture handlers
//! serves them all.
//!
//! The stage is a column: a head with the caption and the headlines, the picture, and a foot with controls. The head
//! and foot keep their heights, so the picture stays in place. Text that does not fit at 12 px is dropped.
//! `style/compact.css`, `low.css` and `slide.css` adapt it to phones, low windows and talks.
//!
//! Only the canvas is drawn every frame, and `drawing.rs` replaces only the SVG elements that differ. A chart that
//! hangs from a dragged node is translated as one group, and messages are SVG meanwhile. From 2.5 times a lab's speed
//! on, all SVG waits for the labels. Frames stop while the stage is off screen.
//!
//! A lab opens with at most 16 controls (19 with an editor), and every other one is within two clicks
//! (`e2e/shell.spec.mjs`). Every gesture also has a button or form in `stage/tools/`. A closed panel keeps the nearest
//! lines of the story and the messages for screen readers. Rows of panes and controls on the board update in place, so
//! they keep the focus.

pub mod annotations;
mod board;
mod feedback;
pub mod framing;
pub mod gesture;
pub mod ghost;
mod headlines;
mod host_picture;
mod links;
mod live_controls;
mod nodes;
pub mod picture;
mod scene;
mod sequence;
pub mod side;
pub mod tools;
mod waiting;
pub mod zoom;

use leptos::html::{Canvas, Div, Section};
use leptos::prelude::*;
use render::layout::reveal::Part;
use view::geometry::Size;
use view::placement::Placement;
use view::{Picture, Stage};

use crate::app::use_router;
use crate::loader::split_point;
use crate::platform::canvas::Painter;
use crate::platform::{events, measure, media};
use crate::playground::{Event, Playground, use_playground};
use crate::reactive::{Effect, Memo, RwSignal};

use super::guide::Guide;
use super::lazy::lazy;
use super::ring::{RingView, use_ring};
use super::sites;
use super::space_time::{self, diagram::Diagram};

// The labs that have a board have loaded the kit already, and the home page does without it.
split_point!(kit: fn board_controls() -> fn(()) -> AnyView = |()| view! { <board::BoardControls /> }.into_any());
split_point!(diagram: fn diagram() -> fn(RwSignal<bool>) -> AnyView = |narrow| {
    let is_picture = use_router().picture.is_some();
    view! { <Diagram upright=move || narrow.get() && !is_picture /> }.into_any()
});

split_point!(sequence: fn sequence_diagram() -> fn(()) -> AnyView = |()| view! { <sequence::SequenceDiagram /> }.into_any());

/// The narrowest stage that has room for a sequence diagram, in pixels.
const SEQUENCE_WIDTH_MIN: i32 = 1_080;
/// The same beside logs or a board.
const WIDE_SEQUENCE_WIDTH_MIN: i32 = 1_700;

/// The id of the first button in the selection's menu.
pub const PICKED_ID: &str = "picked";

/// The stage's scale, in pixels per unit.
#[derive(Clone, Copy)]
pub struct Fit(RwSignal<f64>);

impl Fit {
    /// The factor that keeps text readable on a stage that is scaled down. `style/stage.css` uses the same.
    pub fn text_scale(self) -> f64 {
        (1.0 / self.0.get()).max(1.0)
    }
}

/// The cluster.
#[component]
pub fn StageView() -> impl IntoView {
    let playground = use_playground();
    let router = use_router();
    let canvas = NodeRef::<Canvas>::new();
    let motion = NodeRef::<leptos::svg::G>::new();
    let layers = NodeRef::<Div>::new();
    let section = NodeRef::<Section>::new();
    let ring = use_ring();
    let space_time = space_time::Place::of_lab();
    // Of two stages, the first has the controls that they share.
    let is_second = playground.is_second();
    let narrow = RwSignal::new(media::is_narrow());
    if let Some(guard) = media::on_narrow_change(move |now| narrow.set(now)) {
        guard.keep();
    }

    let gestures = gesture::Gestures::new(playground, ring, layers);
    provide_context(gestures);
    provide_context(waiting::GivenFormOpen(RwSignal::new(false)));
    Effect::new(move |_| playground.is_dragging.set(gestures.dragging.get()));

    let has_preview = Memo::new(move |_| !is_second && playground.branch_preview.with(Option::is_some));
    let is_by_hand = Memo::new(move |_| !is_second && playground.is_by_hand());
    let width = RwSignal::new(0);
    let has_sequence = Memo::new(move |_| {
        let is_wide = || playground.with_scene(|it| !it.shelves.is_empty() || !it.board.is_empty()) == Some(true);
        let is_story_diagram = playground.reveal.with(|reveal| reveal.sequence.is_some());
        (is_story_diagram || is_by_hand.get() && !router.in_explainer())
            && router.picture.is_none()
            && playground.picture.get() == Picture::Network
            && width.get() >= if is_wide() { WIDE_SEQUENCE_WIDTH_MIN } else { SEQUENCE_WIDTH_MIN }
    });
    let is_sequence = Memo::new(move |_| playground.picture.get() == Picture::Sequence);
    let shows_sequence = Memo::new(move |_| is_sequence.get() || has_sequence.get());
    let has_sites = Memo::new(move |_| playground.stage.with(|stage| !stage.sites.is_empty()));
    let has_table = Memo::new(move |_| {
        has_sites.get()
            && router.picture.is_none()
            && playground.reveal.with(|reveal| reveal.shows(Part::SurvivalTable))
            && playground.contrast.with(Option::is_none)
            && !shows_sequence.get()
    });

    let is_message_hovered = Memo::new(move |_| playground.hovered.with(Option::is_some));
    let fit = RwSignal::new(1.0);
    provide_context(Fit(fit));
    let size = Memo::new(move |_| playground.stage.with(Stage::size));
    // The mapping from run positions to stage points, for scripts that point at the stage.
    let placement = Memo::new(move |_| {
        let write =
            |it: &Placement| format!("{} {} {} {}", it.origin.x, it.origin.y, it.stretch.width, it.stretch.height);
        playground.stage.with(|stage| stage.placement.as_deref().map(write))
    });
    // Each lab gets new controls, so that they are in its reading order.
    let board_lab = Memo::new(move |_| playground.has_board().then(|| playground.lab.get().id));
    let one_machine = Memo::new(move |_| playground.is_one_machine());
    Effect::new(move |_| {
        if let Some(layers) = layers.get() {
            let measured = layers.clone();
            let measure =
                move || fit.set(measure::fit_stage(&measured, size.get_untracked(), playground.zoom.get_untracked()));
            events::on_resize(&layers, measure).keep();
        }
    });

    let framing = framing::Framing::new(playground);
    provide_context(framing);
    if !is_second && router.picture.is_none() {
        framing.follow_tour(playground);
    }
    let is_comparing = Memo::new(move |_| playground.contrast.with(Option::is_some));
    let caption =
        move || if is_comparing.get() { view! { <side::Side /> }.into_any() } else { view! { <Guide /> }.into_any() };
    // A lesson's caption takes the whole head.
    let in_lesson = Memo::new(move |_| router.in_lesson() && !is_comparing.get());
    let head = match router.picture {
        Some(size) => view! { <host_picture::HostPicture size /> }.into_any(),
        None => view! {
            <div class="stage-head">
                {caption}
                {move || (!in_lesson.get()).then(headlines::Headlines)}
            </div>
        }
        .into_any(),
    };
    // In place of a picture, the style sheet sizes the layers by this.
    let layout_height = Memo::new(move |_| {
        router.picture?;
        playground.with_layout(|_, layout| format!("{:.2}", layout.height_px()))
    });

    let zooming = zoom::Zooming::new(playground, layers);
    let zoomed = Memo::new(move |_| playground.zoom.get().scale > 1.0);
    Effect::new(move |_| {
        let zoom = playground.zoom.get();
        if let Some(layers) = layers.get() {
            fit.set(measure::fit_stage(&layers, size.get(), zoom));
            playground.repaint(|_| {});
        }
    });
    attach_painter(playground, canvas, motion);
    observe_section(playground, section, width);

    let author = annotations::AuthorAnnotations::new(playground);
    let view_box = move || size.with(|Size { width, height }| format!("0 0 {width} {height}"));
    view! {
        <section
            class="stage"
            class:with-sequence=move || has_sequence.get()
            class:only-sequence=move || is_sequence.get()
            class:with-table=move || has_table.get()
            class:touring=move || in_lesson.get() && !router.in_explainer()
            class:free-play=move || router.tours().is_free_play()
            class:scenario=move || router.in_explainer() && router.tours().is_scenario()
            class:ring=move || ring.shown.get()
            class:space-time=move || space_time.shown.get()
            class:logged=move || space_time.is_logged()
            aria-label=if is_second { "Second stage" } else { "Stage" }
            node_ref=section
        >
            {head}
            {(!is_second).then(|| view! { <picture::PictureBar /> })}
            {move || space_time.shown.get().then(|| lazy(diagram(), narrow))}
            <div class="viewport" class:scrolls=move || framing.scroll_height.get().is_some() node_ref=framing.element on:scroll=move |_| framing.scrolled()>
                <div
                    class="layers"
                    class:one-machine=move || one_machine.get()
                    class:on-wire=move || gestures.wire.get().is_some()
                    class:dragging=move || gestures.dragging.get()
                    class:ringed=move || ring.shown.get()
                    class:reaching=move || is_message_hovered.get()
                    class:zoomed=move || zoomed.get()
                    class:pans=move || zooming.pans.get()
                    style:min-height=move || framing.scroll_height.get().map(|px| format!("{px}px"))
                    style=("--layout-height", move || layout_height.get())
                    data-placement=move || placement.get()
                    node_ref=layers
                    on:wheel=move |event| zooming.wheel(&event)
                    on:focusin=move |event| zooming.follow(&event)
                    on:pointerdown=move |event| if zooming.down(&event) { gestures.cancel() } else { gestures.down(&event) }
                    on:pointermove=move |event| {
                        if zooming.pan(&event) {
                            gestures.cancel();
                        } else if !zooming.pinch(&event) {
                            gestures.moved(&event);
                        }
                    }
                    on:pointerup=move |event| {
                        zooming.up(&event);
                        gestures.up(&event);
                    }
                    on:pointercancel=move |event| {
                        zooming.up(&event);
                        gestures.cancel();
                    }
                    on:pointerleave=move |_| playground.send(Event::Hover(None))
                >
                    {move || ring.shown.get().then(|| RingView::Layer.show())}
                    <links::SkipLinks />
                    <svg class="layer" viewBox=view_box role="group" aria-label="Links">
                        <scene::Backdrop />
                        {move || has_sites.get().then(sites::controls)}
                        <links::Links />
                    </svg>
                    <canvas class="layer" node_ref=canvas aria-hidden="true"></canvas>
                    <svg class="layer above" viewBox=view_box role="group" aria-label="Nodes">
                        <defs>
                            <pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
                                <rect class="fill-ground" width="6" height="6"></rect>
                                <rect class="fill-mute faint" width="2" height="6"></rect>
                            </pattern>
                        </defs>
                        <nodes::Nodes />
                        <scene::Cards />
                        {move || is_by_hand.get().then(|| view! { <waiting::WaitingButtons /> })}
                    </svg>
                    {move || ring.shown.get().then(|| RingView::Controls.show())}
                    {move || board_lab.get().map(|_| lazy(board_controls(), ()))}
                    <svg class="layer top" viewBox=view_box aria-hidden="true">
                        {author.spotlight()}
                        <g class="motion" node_ref=motion></g>
                        {author.notes()}
                        <scene::Annotations />
                        {move || has_preview.get().then(|| view! { <ghost::Ghosts /> })}
                        <feedback::Caught />
                        <feedback::Hover />
                        <feedback::Stroke />
                    </svg>
                </div>
                {framing.more_button()}
            </div>
            {move || shows_sequence.get().then(|| lazy(sequence_diagram(), ()))}
            {move || has_table.get().then(sites::table)}
            <scene::Description />
            {author.description()}
            <div class="stage-foot">
                {move || (in_lesson.get() && router.picture.is_none()).then(headlines::Headlines)}
                {(!is_second).then(|| view! { <live_controls::LiveControls /><tools::Tools /> })}
            </div>
        </section>
    }
    .into_any()
}

/// Lets the playground paint what moves, for as long as the stage exists.
fn attach_painter(playground: Playground, canvas: NodeRef<Canvas>, motion: NodeRef<leptos::svg::G>) {
    Effect::new(move |_| {
        if let Some((canvas, motion)) = canvas.get().zip(motion.get()) {
            events::on_resize(&canvas, move || playground.repaint(Painter::resize)).keep();
            playground.set_painter(Painter::new(canvas).map(|painter| painter.with_group(motion.into())));
        }
    });
    on_cleanup(move || playground.set_painter(None));
}

/// Tracks the stage's width, and tells the playground whether the stage is in view.
fn observe_section(playground: Playground, section: NodeRef<Section>, width: RwSignal<i32>) {
    Effect::new(move |_| {
        if let Some(section) = section.get() {
            let measured = section.clone();
            events::on_resize(&section, move || width.set(measured.client_width())).keep();
            events::on_visibility_change(&section, move |seen| playground.send(Event::SetVisible(seen))).keep();
        }
    });
    // The next view reports its own visibility.
    on_cleanup(move || playground.send(Event::SetVisible(true)));
}
