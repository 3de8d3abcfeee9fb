//! Loads the chunks of parts on a published page. A chunk that fails gets a notice with a retry button, and the rest of the page
//! keeps working.
//!
//! A split point's name lists the chunks that it builds on: `lenses_on_controls` loads after `controls`, which holds the code that
//! both need (`tools/split/splitter.patch`). `engine`, `kit`, `widgets` and `shared` hold only such shared code.

use std::pin::Pin;

use lab::Map;
use leptos::prelude::*;
use leptos::task::spawn_local;
use session::LoadError;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

use super::Render;
use crate::app::{AppState, use_app};
use crate::components::parts::{Part, PartRenderer};
use crate::loader::chunk_error;
use crate::reactive::{Memo, RwSignal};

type Loaded = Result<Render, SplitLoaderError>;
/// Fetches a chunk.
type Load = fn() -> Pin<Box<dyn Future<Output = Loaded>>>;

/// The chunks that read a lab's panes or node state, or let scripts do so.
const NEED_PANES: [&str; 5] = ["panes", "actions", "lenses", "code", "explain"];

#[wasm_split(home, fallible)]
fn load_home() -> Loaded {
    Ok(super::home)
}

#[wasm_split(space_time_on_widgets_on_kit_on_engine, fallible)]
fn load_space_time() -> Loaded {
    Ok(super::space_time)
}

#[wasm_split(logs_on_space_time_on_widgets_on_kit_on_engine, fallible)]
fn load_logs() -> Loaded {
    Ok(super::logs)
}

#[wasm_split(explain_on_space_time_on_widgets_on_kit_on_engine, fallible)]
fn load_explain() -> Loaded {
    Ok(super::explain)
}

#[wasm_split(board_on_kit_on_engine, fallible)]
fn load_board_controls() -> Loaded {
    Ok(super::board)
}

#[wasm_split(ring_on_partitioning_on_kit_on_engine, fallible)]
fn load_ring() -> Loaded {
    Ok(super::ring)
}

#[wasm_split(lenses_on_controls_on_widgets_on_kit_on_engine, fallible)]
fn load_lenses() -> Loaded {
    Ok(super::lenses)
}

#[wasm_split(code_on_lenses_on_controls_on_widgets_on_kit_on_engine, fallible)]
fn load_code() -> Loaded {
    Ok(super::code)
}

#[wasm_split(panes_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
fn load_panes() -> Loaded {
    Ok(super::panes)
}

#[wasm_split(actions_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
fn load_actions() -> Loaded {
    Ok(super::actions)
}

#[wasm_split(controls_on_widgets_on_kit_on_engine, fallible)]
fn load_controls() -> Loaded {
    Ok(super::controls)
}

#[wasm_split(asides_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
fn load_asides() -> Loaded {
    Ok(super::asides)
}

/// Makes [`Part::show`] work below the current component. Returns the notices about chunks that failed to load.
pub fn provide_parts() -> AnyView {
    let chunks = Chunks { states: RwSignal::new(Map::new()), app: use_app() };
    provide_context(chunks);
    provide_context(PartRenderer(show));
    (move || chunks.failures()).into_any()
}

fn show(part: Part) -> AnyView {
    use Part::*;
    let (chunk, load): (_, Load) = match &part {
        Introduction | HeroBar | Catalog(_) => ("home", || Box::pin(load_home())),
        Timeline | MoreItems(_) | Panel | SecondStage | ComparisonBar | Side | Debug | Ghosts | Sent => {
            ("controls", || Box::pin(load_controls()))
        }
        Checks | Metrics | CommandList | Causes | CauseMarks(_) | Inspector => ("lenses", || Box::pin(load_lenses())),
        Code | Script | System => ("code", || Box::pin(load_code())),
        Pane(_) => ("panes", || Box::pin(load_panes())),
        Diagram(_) | SpaceTimeBar | SpaceTimeLens | ComparisonLens => ("space_time", || Box::pin(load_space_time())),
        LogForm | LogLoader => ("logs", || Box::pin(load_logs())),
        Explanation | StoryMarks | Differences | DivergenceMark(_) => ("explain", || Box::pin(load_explain())),
        BoardControls => ("board", || Box::pin(load_board_controls())),
        RingLayer | RingBar | RingControls | VnodeSlider | RingFields(_) => ("ring", || Box::pin(load_ring())),
        Actions(_) | AskForm(_) | SettingsForm | SplitForm | CompareForm | Links | WayOut | Interface => {
            ("actions", || Box::pin(load_actions()))
        }
        TourCard | ChallengeCard | LabChallenges | Discovery | Help(_) | Tones => {
            ("asides", || Box::pin(load_asides()))
        }
    };
    expect_context::<Chunks>().show(part, chunk, load)
}

/// The state of a chunk that has been requested.
#[derive(Clone)]
enum ChunkState {
    Loading,
    Ready(Render),
    Failed { load: Load, problem: String },
}

/// A handle to the requested chunks, by name.
#[derive(Clone, Copy)]
struct Chunks {
    states: RwSignal<Map<&'static str, ChunkState>>,
    app: AppState,
}

impl Chunks {
    /// Renders a part when its chunk is ready. If it already is, this is synchronous, so the layout and the focus do not move.
    fn show(self, part: Part, chunk: &'static str, load: Load) -> AnyView {
        match self.states.with_untracked(|states| states.get(chunk).cloned()) {
            Some(ChunkState::Ready(render)) => return render(part).into_any(),
            Some(ChunkState::Loading | ChunkState::Failed { .. }) => {}
            None => self.fetch(chunk, load),
        }
        let ready = Memo::new(move |_| {
            self.states.with(|states| match states.get(chunk) {
                Some(ChunkState::Ready(render)) => Some(*render),
                _ => None,
            })
        });
        (move || ready.get().map(|render| render(part.clone()))).into_any()
    }

    fn fetch(self, chunk: &'static str, load: Load) {
        self.set_state(chunk, ChunkState::Loading);
        spawn_local(async move {
            let mut result = load().await.map_err(|error| chunk_error(chunk, error.to_string()));
            if result.is_ok() && NEED_PANES.contains(&chunk) {
                result = self.app.loader.enable_panes().await.and(result);
            }
            let state = match result {
                Ok(render) => ChunkState::Ready(render),
                Err(LoadError(problem)) => ChunkState::Failed { load, problem },
            };
            self.set_state(chunk, state);
        });
    }

    fn set_state(self, chunk: &'static str, state: ChunkState) {
        self.states.update(|states| drop(states.insert(chunk, state)));
    }

    /// A notice for each chunk that failed to load. Tracked.
    fn failures(self) -> Vec<AnyView> {
        let notice = move |chunk: &'static str, load: Load, problem: &str| {
            view! {
                <div class="problem" role="alert">
                    <span>{format!("A part of the page could not be loaded: {problem}.")}</span>
                    <span class="space"></span>
                    <button class="quiet" on:click=move |_| self.fetch(chunk, load)>"Try again"</button>
                    <button class="quiet" on:click=move |_| self.app.reload()>"Reload"</button>
                </div>
            }
            .into_any()
        };
        self.states.with(|states| {
            let notices = states.iter().filter_map(|(&chunk, state)| match state {
                ChunkState::Failed { load, problem } => Some(notice(chunk, *load, problem)),
                ChunkState::Loading | ChunkState::Ready(_) => None,
            });
            notices.collect()
        })
    }
}
