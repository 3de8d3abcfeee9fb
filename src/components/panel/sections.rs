//! The panel's sections that load on demand: all but the story and the list of messages, which screen readers always need.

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
split_point!(diagram_lenses: fn diagram_sections() -> fn(Section) -> AnyView = Section::diagram_content);

/// Fetches the sections that use the space-time diagram. A failure is reported only when one is needed.
pub async fn prefetch_diagram_sections() {
    _ = diagram_sections().load().await;
}

#[derive(Clone, Copy)]
pub(super) enum Section {
    Explanation,
    Differences,
    Lens(LensKind),
}

impl Section {
    pub(super) fn show(self) -> AnyView {
        match self {
            Self::Explanation | Self::Lens(LensKind::SpaceTime | LensKind::Comparison) => {
                lazy(diagram_sections(), self)
            }
            Self::Differences | Self::Lens(_) => lazy(sections(), self),
        }
    }

    fn diagram_content(self) -> AnyView {
        match self {
            Self::Explanation => view! { <ExplanationLens /> }.into_any(),
            Self::Lens(LensKind::SpaceTime) => view! { <SpaceTimeLens /> }.into_any(),
            Self::Lens(LensKind::Comparison) => view! { <ComparisonLens /> }.into_any(),
            Self::Differences | Self::Lens(_) => ().into_any(),
        }
    }

    fn content(self) -> AnyView {
        match self {
            Self::Explanation => ().into_any(),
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
        LensKind::Pane(info) => view! { <PaneLens info /> }.into_any(),
        LensKind::Wire | LensKind::Story | LensKind::SpaceTime | LensKind::Comparison => ().into_any(),
    }
}
