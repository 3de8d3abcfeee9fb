//! Parts of the page whose code is a file of its own on a published page, fetched when they are first shown.
//! `docs/BUILD.md` draws the tree of these chunks.
//!
//! The name of a split point says what it builds on: `lenses_on_controls` comes after `controls`, and what both need is in that
//! one (`tools/split/splitter.patch`). `engine`, `kit`, `widgets` and `shared` have no parts of their own, only what later ones share.
//!
//! Only the functions of chunks here may mention these components, or their code becomes a part of the main file again. What does
//! not come is said among the page's notices, and can be tried again; the rest of the page goes on.

use leptos::prelude::*;
use view::PaneInfo;

use super::debug::Debug;
use super::first_signs::FirstSigns;
use super::help::Help;
use super::home::{Catalog, HeroBar, Introduction};
use super::lenses::checks::Checks;
use super::lenses::code::CodeLens;
use super::lenses::commands::CommandList;
use super::lenses::differences::Differences;
use super::lenses::explanation::ExplanationLens;
use super::lenses::inspector::InspectorLens;
use super::lenses::metrics::Metrics;
use super::pane::PaneLens;
use super::panel::Panel;
use super::ring::bar::{RingBar, TokenSlider};
use super::ring::fields::RingFields;
use super::ring::layer::RingLayer;
use super::second_stage::SecondStage;
use super::sent::Sent;
use super::share::Links;
use super::sound::Tones;
use super::space_time::SpaceTimeLens;
use super::space_time::bar::SpaceTimeBar;
use super::space_time::comparison::ComparisonLens;
use super::space_time::diagram::Diagram;
use super::space_time::diagram::story::StoryMarks;
use super::space_time::log::LogForm;
use super::stage::causes::Causes;
use super::stage::ghost::Ghosts;
use super::stage::side::Side;
use super::stage::tools::Actions;
use super::stage::tools::ask::AskForm;
use super::stage::tools::compare::CompareForm;
use super::stage::tools::settings::SettingsForm;
use super::stage::tools::split::SplitForm;
use super::stage::way_out::WayOut;
use super::timeline::causes::CauseMarks;
use super::timeline::divergence::DivergenceMark;
use super::timeline::speed::Speed;
use super::timeline::{Axis, Timeline};
#[cfg(not(split))]
use super::tour::guide::Guide;
use super::tour::guide::TourCard;
use crate::desk::use_desk;
#[cfg(not(split))]
use crate::export::{self, DrawPane, DrawStage, Trace};
use crate::platform::api;
use crate::playground::{Explain, Playground, Selection};
use crate::reactive::RwSignal;

/// A part of the page.
#[derive(Clone)]
pub enum Part {
    /// What netsplit is.
    Introduction,
    /// Below the live lab of the home page.
    HeroBar,
    /// All labs, as cards.
    Catalog,
    /// Time axis, branches and the newest sentence.
    Timeline,
    /// How fast it plays.
    Speed,
    /// The lenses beside the stage.
    Panel,
    /// How another branch stands.
    Ghosts,
    /// What the stage's signs mean, on a first visit.
    FirstSigns,
    /// What a shared link begins with.
    Sent,
    /// The stage of a second run beside the first.
    SecondStage,
    /// The heading of one of two runs.
    Side,
    /// Figures about the engine, for `debug=1`.
    Debug,
    /// The space-time diagram on the stage; upright on a narrow page.
    Diagram(RwSignal<bool>),
    SpaceTimeBar,
    SpaceTimeLens,
    ComparisonLens,
    /// A log to show in place of the run.
    LogForm,
    RingLayer,
    RingBar,
    TokenSlider,
    /// What is asked of the ring, above or below its pane.
    RingFields(bool),
    Checks,
    Metrics,
    /// What was done, as a list that can be changed.
    CommandList,
    /// How a broken promise came about, and the same run done right.
    Causes,
    /// The same on the time axis.
    CauseMarks(Axis),
    /// The story of a violation.
    Explanation,
    /// The same on the space-time diagram.
    StoryMarks,
    /// How two runs side by side differ.
    Differences,
    /// Where they first diverge, on the time axis.
    DivergenceMark(Axis),
    Inspector,
    Code,
    Pane(&'static PaneInfo),
    /// What can be done to what is picked.
    Actions(Selection),
    /// An operation to ask of one node, or of whoever can be asked.
    AskForm(Option<String>),
    SettingsForm,
    SplitForm,
    /// What a second run beside the first is.
    CompareForm,
    /// The link to the run.
    Links,
    /// The link from an embed to the whole page.
    WayOut,
    /// What scripts of other pages speak to: it installs itself, and shows nothing.
    Interface,
    TourCard,
    /// The help sheet, and whether it is open.
    Help(RwSignal<bool>),
    /// What can be heard of a run.
    Tones,
}

/// What a chunk has: it makes those of the parts that are its own.
type Make = fn(Part) -> Option<AnyView>;

fn home(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Introduction => view! { <Introduction /> }.into_any(),
        Part::HeroBar => view! { <HeroBar /> }.into_any(),
        Part::Catalog => view! { <Catalog /> }.into_any(),
        _ => return None,
    })
}

fn space_time(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Diagram(upright) => view! { <Diagram upright=move || upright.get() /> }.into_any(),
        Part::SpaceTimeBar => view! { <SpaceTimeBar /> }.into_any(),
        Part::SpaceTimeLens => view! { <SpaceTimeLens /> }.into_any(),
        Part::ComparisonLens => view! { <ComparisonLens /> }.into_any(),
        _ => return None,
    })
}

fn logs(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::LogForm => view! { <LogForm /> }.into_any(),
        _ => return None,
    })
}

fn explain(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Explanation => view! { <ExplanationLens /> }.into_any(),
        Part::StoryMarks => view! { <StoryMarks /> }.into_any(),
        Part::Differences => view! { <Differences /> }.into_any(),
        Part::DivergenceMark(axis) => view! { <DivergenceMark axis /> }.into_any(),
        _ => return None,
    })
}

fn ring(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::RingLayer => view! { <RingLayer /> }.into_any(),
        Part::RingBar => view! { <RingBar /> }.into_any(),
        Part::TokenSlider => view! { <TokenSlider /> }.into_any(),
        Part::RingFields(above) => view! { <RingFields above=above /> }.into_any(),
        _ => return None,
    })
}

fn lenses(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Checks => view! { <Checks /> }.into_any(),
        Part::Metrics => view! { <Metrics /> }.into_any(),
        Part::CommandList => view! { <CommandList /> }.into_any(),
        Part::Causes => view! { <Causes /> }.into_any(),
        Part::CauseMarks(axis) => view! { <CauseMarks axis /> }.into_any(),
        Part::Inspector => view! { <InspectorLens /> }.into_any(),
        _ => return None,
    })
}

fn code(part: Part) -> Option<AnyView> {
    matches!(part, Part::Code).then(|| view! { <CodeLens /> }.into_any())
}

fn panes(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Pane(info) => view! { <PaneLens info=info /> }.into_any(),
        _ => return None,
    })
}

fn actions(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Actions(of) => view! { <Actions of=of /> }.into_any(),
        Part::AskForm(of) => view! { <AskForm of=of /> }.into_any(),
        Part::SettingsForm => view! { <SettingsForm /> }.into_any(),
        Part::SplitForm => view! { <SplitForm /> }.into_any(),
        Part::CompareForm => view! { <CompareForm /> }.into_any(),
        Part::Links => view! { <Links /> }.into_any(),
        Part::WayOut => view! { <WayOut /> }.into_any(),
        Part::Interface => {
            let desk = use_desk();
            #[cfg(split)]
            crate::codec::arrived(crate::codec::Codec::HERE);
            desk.open_run().into_iter().for_each(Playground::remember);
            let tours = expect_context::<super::tour::Tours>();
            tours.tell_scripts();
            api::install(desk, tours);
            ().into_any()
        }
        _ => return None,
    })
}

fn controls(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Ghosts => view! { <Ghosts /> }.into_any(),
        Part::FirstSigns => view! { <FirstSigns /> }.into_any(),
        Part::SecondStage => view! { <SecondStage /> }.into_any(),
        Part::Side => view! { <Side /> }.into_any(),
        Part::Debug => view! { <Debug /> }.into_any(),
        Part::Sent => view! { <Sent /> }.into_any(),
        Part::Timeline => view! { <Timeline /> }.into_any(),
        Part::Speed => view! { <Speed /> }.into_any(),
        Part::Panel => view! { <Panel /> }.into_any(),
        _ => return None,
    })
}

fn asides(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::TourCard => view! { <TourCard /> }.into_any(),
        Part::Help(open) => view! { <Help open=open /> }.into_any(),
        Part::Tones => view! { <Tones /> }.into_any(),
        _ => return None,
    })
}

impl Part {
    /// Shows the part.
    #[cfg(not(split))]
    pub fn show(self) -> AnyView {
        let chunks: [Make; 11] =
            [home, space_time, logs, explain, ring, lenses, code, panes, actions, controls, asides];
        chunks.into_iter().find_map(|make| make(self.clone())).into_any()
    }

    /// Shows the part, at once if its chunk is there, so that nothing moves and the focus stays; otherwise when it comes.
    #[cfg(split)]
    pub fn show(self) -> AnyView {
        use Part::*;
        let (chunk, load): (_, arriving::Load) = match &self {
            Introduction | HeroBar | Catalog => ("home", || Box::pin(arriving::load_home())),
            Timeline | Speed | Panel | SecondStage | Side | Debug | Ghosts | FirstSigns | Sent => {
                ("controls", || Box::pin(arriving::load_controls()))
            }
            Checks | Metrics | CommandList | Causes | CauseMarks(_) | Inspector => {
                ("lenses", || Box::pin(arriving::load_lenses()))
            }
            Code => ("code", || Box::pin(arriving::load_code())),
            Pane(_) => ("panes", || Box::pin(arriving::load_panes())),
            Diagram(_) | SpaceTimeBar | SpaceTimeLens | ComparisonLens => {
                ("space_time", || Box::pin(arriving::load_space_time()))
            }
            LogForm => ("logs", || Box::pin(arriving::load_logs())),
            Explanation | StoryMarks | Differences | DivergenceMark(_) => {
                ("explain", || Box::pin(arriving::load_explain()))
            }
            RingLayer | RingBar | TokenSlider | RingFields(_) => ("ring", || Box::pin(arriving::load_ring())),
            Actions(_) | AskForm(_) | SettingsForm | SplitForm | CompareForm | Links | WayOut | Interface => {
                ("actions", || Box::pin(arriving::load_actions()))
            }
            TourCard | Help(_) | Tones => ("asides", || Box::pin(arriving::load_asides())),
        };
        expect_context::<Chunks>().show(self, chunk, load)
    }
}

/// What leads through tours.
#[cfg(not(split))]
pub async fn guide() -> Result<Guide, session::LoadError> {
    Ok(Guide::HERE)
}

/// Sees to it that there is what reads and writes runs.
#[cfg(not(split))]
pub async fn load_codec() -> Result<(), session::LoadError> {
    Ok(())
}

/// What explains a violation.
pub async fn explainer() -> Result<Explain, lab::InputError> {
    #[cfg(not(split))]
    let loaded: Result<Explain, session::LoadError> = Ok(Playground::explain);
    #[cfg(split)]
    let loaded = arriving::explainer().await;
    loaded.map_err(|error| lab::InputError::new("", format!("The explanation could not be loaded: {}", error.0)))
}

/// What exports panes.
#[cfg(not(split))]
pub async fn pane_export() -> Result<DrawPane, session::LoadError> {
    Ok(export::draw_pane)
}

/// What exports diagrams and traces.
#[cfg(not(split))]
pub async fn diagram_exports() -> Result<(DrawStage, Trace), session::LoadError> {
    Ok((session::picture::diagram, export::trace))
}

/// A job for add-ons, by the name of its chunk.
#[cfg(not(split))]
pub async fn job(name: &str) -> Result<crate::platform::worker::Job, session::LoadError> {
    match name {
        "seeds" => Ok(crate::search::answer),
        "statistics" => Ok(crate::statistics::answer),
        "histories" => Ok(formats::jepsen::page::answer),
        _ => Err(session::LoadError(format!("there is no job {name}"))),
    }
}

/// What says which chunks are missing, for the page's notices.
#[cfg(split)]
pub use arriving::{Chunks, diagram_exports, guide, job, load_codec, missing, pane_export};

#[cfg(split)]
mod arriving {
    use std::pin::Pin;

    use lab::Map;
    use leptos::prelude::*;
    use leptos::task::spawn_local;
    use session::LoadError;
    use wasm_split_helpers::{SplitLoaderError, wasm_split};

    use super::{Make, Part};
    use crate::codec::{self, Codec};
    use crate::components::tour::guide::Guide;
    use crate::desk::{Desk, use_desk};
    use crate::export::{self, DrawPane, DrawStage, Trace};
    use crate::platform::chunks;
    use crate::platform::worker::Job;
    use crate::playground::{Explain, Playground};
    use crate::reactive::{Memo, RwSignal};

    type Loaded = Result<Make, SplitLoaderError>;
    /// Fetches a chunk.
    pub type Load = fn() -> Pin<Box<dyn Future<Output = Loaded>>>;

    #[wasm_split(home, fallible)]
    pub fn load_home() -> Loaded {
        Ok(super::home)
    }

    #[wasm_split(space_time_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_space_time() -> Loaded {
        Ok(super::space_time)
    }

    #[wasm_split(logs_on_space_time_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_logs() -> Loaded {
        Ok(super::logs)
    }

    #[wasm_split(explain_on_space_time_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_explain() -> Loaded {
        Ok(super::explain)
    }

    #[wasm_split(explain_on_space_time_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_explainer() -> Result<Explain, SplitLoaderError> {
        Ok(Playground::explain)
    }

    /// What explains a violation.
    pub async fn explainer() -> Result<Explain, LoadError> {
        load_explainer().await.map_err(|error| why("explain", &error))
    }

    #[wasm_split(ring_on_kit_on_engine, fallible)]
    pub fn load_ring() -> Loaded {
        Ok(super::ring)
    }

    #[wasm_split(lenses_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_lenses() -> Loaded {
        Ok(super::lenses)
    }

    #[wasm_split(code_on_lenses_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_code() -> Loaded {
        Ok(super::code)
    }

    #[wasm_split(panes_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_panes() -> Loaded {
        Ok(super::panes)
    }

    #[wasm_split(actions_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_actions() -> Loaded {
        Ok(super::actions)
    }

    #[wasm_split(controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_controls() -> Loaded {
        Ok(super::controls)
    }

    #[wasm_split(asides_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_asides() -> Loaded {
        Ok(super::asides)
    }

    #[wasm_split(asides_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_guide() -> Result<Guide, SplitLoaderError> {
        Ok(Guide::HERE)
    }

    #[wasm_split(shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn bring_codec() -> Result<Codec, SplitLoaderError> {
        Ok(Codec::HERE)
    }

    /// Sees to it that there is what reads and writes runs.
    pub async fn load_codec() -> Result<(), LoadError> {
        if codec::codec().is_none() {
            codec::arrived(bring_codec().await.map_err(|error| why("shared", &error))?);
        }
        Ok(())
    }

    /// What leads through tours.
    pub async fn guide() -> Result<Guide, LoadError> {
        load_guide().await.map_err(|error| why("asides", &error))
    }

    #[wasm_split(statistics_on_panes_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_statistics() -> Result<Job, SplitLoaderError> {
        Ok(crate::statistics::answer)
    }

    #[wasm_split(histories_on_stills_on_panes_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_histories() -> Result<Job, SplitLoaderError> {
        Ok(formats::jepsen::page::answer)
    }

    #[wasm_split(stills_on_panes_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_stills() -> Result<DrawPane, SplitLoaderError> {
        Ok(export::draw_pane)
    }

    #[wasm_split(traces_on_space_time_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_traces() -> Result<(DrawStage, Trace), SplitLoaderError> {
        Ok((session::picture::diagram, export::trace))
    }

    /// What exports panes.
    pub async fn pane_export() -> Result<DrawPane, LoadError> {
        load_stills().await.map_err(|error| why("stills", &error))
    }

    /// What exports diagrams and traces.
    pub async fn diagram_exports() -> Result<(DrawStage, Trace), LoadError> {
        load_traces().await.map_err(|error| why("traces", &error))
    }

    #[wasm_split(seeds_on_shared_on_controls_on_widgets_on_kit_on_engine, fallible)]
    pub fn load_seeds() -> Result<Job, SplitLoaderError> {
        Ok(crate::search::answer)
    }

    /// A job for add-ons, by the name of its chunk.
    pub async fn job(name: &str) -> Result<Job, LoadError> {
        let loaded = match name {
            "seeds" => load_seeds().await,
            "statistics" => load_statistics().await,
            "histories" => load_histories().await,
            _ => return Err(LoadError(format!("there is no job {name}"))),
        };
        loaded.map_err(|error| why(name, &error))
    }

    /// Why a chunk has not come, in the words of who fetched it.
    fn why(chunk: &str, error: &SplitLoaderError) -> LoadError {
        LoadError(chunks::load_problem(chunk).unwrap_or(error.to_string()))
    }

    /// How a chunk stands that was asked for.
    #[derive(Clone)]
    enum Standing {
        Coming,
        There(Make),
        Missing { load: Load, problem: String },
    }

    /// Chunks whose parts look into a run, at its panes or its nodes' state, or let scripts do so.
    const OF_PANES: [&str; 5] = ["panes", "actions", "lenses", "code", "explain"];

    /// The page's chunks, by name; copies share them.
    #[derive(Clone, Copy)]
    pub struct Chunks(RwSignal<Map<&'static str, Standing>>, Desk);

    impl Chunks {
        /// None was asked for.
        pub fn new(desk: Desk) -> Self {
            Self(desk.signals.signal(Map::new()), desk)
        }

        /// Shows a part of a chunk.
        pub fn show(self, part: Part, chunk: &'static str, load: Load) -> AnyView {
            match self.0.with_untracked(|chunks| chunks.get(chunk).cloned()) {
                Some(Standing::There(make)) => return make(part).into_any(),
                Some(Standing::Coming | Standing::Missing { .. }) => {}
                None => self.fetch(chunk, load),
            }
            let there = Memo::new(move |_| {
                self.0.with(|chunks| match chunks.get(chunk) {
                    Some(Standing::There(make)) => Some(*make),
                    _ => None,
                })
            });
            (move || there.get().map(|make| make(part.clone()))).into_any()
        }

        /// Fetches a chunk, for all parts that wait for it.
        fn fetch(self, chunk: &'static str, load: Load) {
            self.0.update(|chunks| drop(chunks.insert(chunk, Standing::Coming)));
            spawn_local(async move {
                let because = |error: SplitLoaderError| chunks::load_problem(chunk).unwrap_or(error.to_string());
                let mut came = load().await.map_err(because);
                if came.is_ok() && OF_PANES.contains(&chunk) {
                    came = self.1.show_panes().await.map_err(|LoadError(problem)| problem).and(came);
                }
                let standing = match came {
                    Ok(make) => Standing::There(make),
                    Err(problem) => Standing::Missing { load, problem },
                };
                self.0.update(|chunks| drop(chunks.insert(chunk, standing)));
            });
        }
    }

    /// What to do about parts that have not come.
    pub fn missing(chunks: Chunks) -> impl IntoView {
        let desk = use_desk();
        let one = move |chunk: &'static str, load: Load, problem: &str| {
            view! {
                <div class="problem" role="alert">
                    <span>{format!("A part of the page could not be loaded: {problem}.")}</span>
                    <span class="space"></span>
                    <button class="quiet" on:click=move |_| chunks.fetch(chunk, load)>"Try again"</button>
                    <button class="quiet" on:click=move |_| desk.reload()>"Reload"</button>
                </div>
            }
        };
        move || {
            chunks.0.with(|chunks| {
                let missing = chunks.iter().filter_map(|(&chunk, standing)| match standing {
                    Standing::Missing { load, problem } => Some(one(chunk, *load, problem)),
                    Standing::Coming | Standing::There(_) => None,
                });
                missing.collect_view()
            })
        }
    }
}
