//! The panel's sections that load with the workbench: all but the story and the list of messages, which screen readers always need.

use leptos::prelude::*;
use view::lens::LensKind;

use crate::components::lazy::lazy;
use crate::components::lenses::checks::Checks;
use crate::components::lenses::code::CodeLens;
use crate::components::lenses::differences::Differences;
use crate::components::lenses::explanation::ExplanationLens;
use crate::components::lenses::inspector::InspectorLens;
use crate::components::lenses::metrics::Metrics;
use crate::components::lenses::script::ScriptLens;
use crate::components::lenses::system::SystemLens;
use crate::components::pane::PaneLens;
use crate::components::space_time::SpaceTimeLens;
use crate::components::space_time::comparison::ComparisonLens;
use crate::loader::split_point;

split_point!(workbench: fn sections() -> fn(Section) -> AnyView = Section::content);

#[derive(Clone, Copy)]
pub(super) enum Section {
    Explanation,
    Differences,
    Lens(LensKind),
}

impl Section {
    pub(super) fn show(self) -> AnyView {
        lazy(sections(), self)
    }

    fn content(self) -> AnyView {
        match self {
            Self::Explanation => view! { <ExplanationLens /> }.into_any(),
            Self::Differences => view! { <Differences /> }.into_any(),
            Self::Lens(kind) => lens_view(kind),
        }
    }
}

fn lens_view(kind: LensKind) -> AnyView {
    match kind {
        LensKind::Checks => view! { <Checks /> }.into_any(),
        LensKind::Metrics => view! { <Metrics /> }.into_any(),
        LensKind::Inspector => view! { <InspectorLens /> }.into_any(),
        LensKind::Code => view! { <CodeLens /> }.into_any(),
        LensKind::Script => view! { <ScriptLens /> }.into_any(),
        LensKind::System => view! { <SystemLens /> }.into_any(),
        LensKind::SpaceTime => view! { <SpaceTimeLens /> }.into_any(),
        LensKind::Comparison => view! { <ComparisonLens /> }.into_any(),
        LensKind::Pane(info) => view! { <PaneLens info /> }.into_any(),
        LensKind::Wire | LensKind::Story => ().into_any(),
    }
}
