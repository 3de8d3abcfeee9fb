//! Assigns each [`Part`] to a chunk. `docs/BUILD.md` draws the tree of chunks.
//!
//! Only the chunk functions here may name these components. Any other mention moves their code into the main file.

#[cfg(split)]
mod split;

use leptos::prelude::*;

use super::challenge_list::LabChallenges;
use super::comparison_bar::ComparisonBar;
use super::debug::Debug;
use super::guide::causes::Causes;
use super::guide::challenge::ChallengeCard;
use super::guide::tour::TourCard;
use super::help::Help;
use super::home::{Catalog, Discovery, HeroBar, Introduction};
use super::lenses::checks::Checks;
use super::lenses::code::CodeLens;
use super::lenses::commands::CommandList;
use super::lenses::differences::Differences;
use super::lenses::explanation::ExplanationLens;
use super::lenses::inspector::InspectorLens;
use super::lenses::metrics::Metrics;
use super::lenses::script::ScriptLens;
use super::lenses::system::SystemLens;
use super::more::items::MoreItems;
use super::pane::PaneLens;
use super::panel::Panel;
use super::parts::Part;
use super::ring::bar::RingBar;
use super::ring::controls::RingControls;
use super::ring::fields::{RingFields, VnodeSlider};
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
use super::space_time::log::{LogForm, LogLoader};
use super::stage::board::BoardControls;
use super::stage::ghost::Ghosts;
use super::stage::side::Side;
use super::stage::tools::Actions;
use super::stage::tools::ask::AskForm;
use super::stage::tools::compare::CompareForm;
use super::stage::tools::settings::SettingsForm;
use super::stage::tools::split::SplitForm;
use super::stage::way_out::WayOut;
use super::timeline::Timeline;
use super::timeline::causes::CauseMarks;
use super::timeline::divergence::DivergenceMark;
use crate::app::tour::Tours;
use crate::app::use_app;
use crate::loader::codec;
use crate::platform::api;

#[cfg(split)]
pub use split::provide_parts;

/// Makes [`Part::show`] work below the current component. A page in one file has no failed chunks to show.
#[cfg(not(split))]
pub fn provide_parts() -> AnyView {
    provide_context(super::parts::PartRenderer(show));
    ().into_any()
}

#[cfg(not(split))]
fn show(part: Part) -> AnyView {
    let chunks: [Render; 12] =
        [home, space_time, logs, explain, board, ring, lenses, code, panes, actions, controls, asides];
    chunks.into_iter().find_map(|render| render(part.clone())).into_any()
}

/// A chunk's entry point. It renders the parts that belong to the chunk, and returns `None` for others.
type Render = fn(Part) -> Option<AnyView>;

fn home(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Introduction => view! { <Introduction /> }.into_any(),
        Part::HeroBar => view! { <HeroBar /> }.into_any(),
        Part::Catalog(idle) => view! { <Catalog idle /> }.into_any(),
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
        Part::LogLoader => view! { <LogLoader /> }.into_any(),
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

fn board(part: Part) -> Option<AnyView> {
    matches!(part, Part::BoardControls).then(|| view! { <BoardControls /> }.into_any())
}

fn ring(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::RingLayer => view! { <RingLayer /> }.into_any(),
        Part::RingBar => view! { <RingBar /> }.into_any(),
        Part::RingControls => view! { <RingControls /> }.into_any(),
        Part::VnodeSlider => view! { <VnodeSlider /> }.into_any(),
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
    match part {
        Part::Code => Some(view! { <CodeLens /> }.into_any()),
        Part::Script => Some(view! { <ScriptLens /> }.into_any()),
        Part::System => Some(view! { <SystemLens /> }.into_any()),
        _ => None,
    }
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
            install_api();
            ().into_any()
        }
        _ => return None,
    })
}

fn controls(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::Ghosts => view! { <Ghosts /> }.into_any(),
        Part::SecondStage => view! { <SecondStage /> }.into_any(),
        Part::ComparisonBar => view! { <ComparisonBar /> }.into_any(),
        Part::Side => view! { <Side /> }.into_any(),
        Part::Debug => view! { <Debug /> }.into_any(),
        Part::Sent => view! { <Sent /> }.into_any(),
        Part::Timeline => view! { <Timeline /> }.into_any(),
        Part::MoreItems(form) => view! { <MoreItems form /> }.into_any(),
        Part::Panel => view! { <Panel /> }.into_any(),
        _ => return None,
    })
}

fn asides(part: Part) -> Option<AnyView> {
    Some(match part {
        Part::TourCard => view! { <TourCard /> }.into_any(),
        Part::ChallengeCard => view! { <ChallengeCard /> }.into_any(),
        Part::LabChallenges => view! { <LabChallenges /> }.into_any(),
        Part::Discovery => view! { <Discovery /> }.into_any(),
        Part::Help(open) => view! { <Help open=open /> }.into_any(),
        Part::Tones => view! { <Tones /> }.into_any(),
        _ => return None,
    })
}

/// Installs the methods of `window.netsplit`.
fn install_api() {
    let (app, tours) = (use_app(), expect_context::<Tours>());
    codec::install();
    if let Some(playground) = app.current_run() {
        playground.update_crash_link();
    }
    tours.emit_events();
    api::install(app, tours);
}
