//! The views of an open run: the lab page's body and the home page's hero.
//!
//! Nothing needs them before a lab is loaded, so a published page keeps them and the renderer out of the main file, in the chunk
//! that every lab builds on.

use std::cell::Cell;

use catalog::address::Chrome;
use leptos::prelude::*;
use render::BoardRenderer;
use session::{LabListing, Loading};

use crate::app::{progress, use_app, use_router};
use crate::loader::split_point;
use crate::platform::renderer::{self, Renderer};
use crate::platform::{dom, focus};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo};

use super::first_visit::FirstVisit;
use super::icons::{Glyph, Icon};
use super::parts::Part;
use super::play::PlayButtons;
use super::ring::RingState;
use super::space_time;
use super::stage::StageView;

/// Pointers to the views.
#[derive(Clone, Copy)]
pub struct RunViews {
    /// The stage, playback row and panel. Its argument says when it is time to fetch what a first visitor needs later.
    pub lab: fn(Memo<bool>) -> AnyView,
    /// The stage with a small bar below it.
    pub hero: fn() -> AnyView,
}

thread_local! {
    static VIEWS: Cell<Option<RunViews>> = const { Cell::new(None) };
}

split_point! {
    fn load_chunk() -> (RunViews, &'static Renderer) = (RunViews { lab, hero }, Renderer::LINKED);
    chunk "engine" at engine
}

split_point! {
    fn load_board() -> &'static BoardRenderer = BoardRenderer::LINKED;
    chunk "board" at board_on_kit_on_engine
}

/// Loads the views and the renderers that a lab needs. The loader calls this with every lab.
pub fn load(lab: &'static LabListing) -> Loading<()> {
    Box::pin(async move {
        if catalog::has_board(lab) {
            load_board().await?.install();
        }
        let (views, scene_renderer) = load_chunk().await?;
        VIEWS.set(Some(views));
        renderer::install(scene_renderer);
        Ok(())
    })
}

/// The views. Call this only while a run is open.
pub fn run_views() -> RunViews {
    VIEWS.get().expect("the views are loaded with every lab")
}

fn lab(idle: Memo<bool>) -> AnyView {
    let router = use_router();
    let playground = use_playground();
    provide_context(RingState::new(playground));
    let space_time = space_time::Place::new(playground);
    provide_context(space_time);
    let visit = FirstVisit::new(router, idle);
    visit.end_when_used();
    Effect::new(move |_| progress::add(progress::LABS, playground.lab.get().id));
    let around = move |part: Part| move || visit.surrounded.get().then(|| part.clone().show());
    let paired = Memo::new(move |_| playground.contrast.with(Option::is_some));
    // Style sheets could find this out with `:has` on the body, but every redraw would then restyle the whole page.
    let (app, tours) = (use_app(), router.tours());
    let step_shows_pane = move || tours.step.with(|step| step.as_ref().map(|step| step.shows_pane));
    // A challenge has the layout of a tour.
    let mode = Memo::new(move |_| match step_shows_pane().or(app.in_challenge().then_some(false)) {
        _ if paired.get() || space_time.is_logged() => None,
        None => Some("lab"),
        Some(false) if playground.explanation.with(Option::is_none) => Some("tour"),
        Some(_) => Some("tour pane"),
    });
    // An embed, a talk, a tour and a challenge each have their own text beside two runs.
    let has_comparison_bar = Memo::new(move |_| {
        paired.get()
            && router.chrome == Chrome::Full
            && !(router.present.get() || tours.has_card() || app.in_challenge())
    });
    Effect::new(move |_| dom::set_root_attribute("data-mode", mode.get()));
    on_cleanup(|| dom::set_root_attribute("data-mode", None));
    view! {
        <main class:paired=move || paired.get()>
            <StageView />
            {around(Part::SecondStage)}
            {move || has_comparison_bar.get().then(|| Part::ComparisonBar.show())}
        </main>
        // Before the panel, so that the keyboard comes to time right after the stage.
        {(router.chrome != Chrome::None).then(|| {
            view! {
                <footer
                    class="playback"
                    class:away=move || space_time.is_logged()
                    on:pointerenter=move |_| visit.end()
                    on:focusin=move |_| visit.end()
                >
                    <div class="transport">
                        <PlayButtons compact=true />
                    </div>
                    {around(Part::Timeline)}
                    <button class="square to-panel" aria-label="Go to the story and the checks" on:click=|_| focus::by_id("tab-checks")>
                        <Glyph icon=Icon::Down />
                    </button>
                </footer>
            }
        })}
        <aside class="panel" aria-label="What is going on" on:focusin=move |_| visit.end()>
            {around(Part::Panel)}
        </aside>
    }
    .into_any()
}

fn hero() -> AnyView {
    let playground = use_playground();
    provide_context(RingState::new(playground));
    provide_context(space_time::Place::new(playground));
    view! {
        <main>
            <StageView />
        </main>
        {Part::HeroBar.show()}
    }
    .into_any()
}
