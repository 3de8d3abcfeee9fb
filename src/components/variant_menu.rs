//! The header's menu of variants: the correct algorithm, its bugs, and its trade-offs.

use lab::VariantKind;
use lab::definition::RunConfig;
use lab::info::VariantInfo;
use leptos::prelude::*;
use session::Session;
use tours::StepStatus;

use crate::app::tour::Tours;
use crate::platform::hooks;
use crate::playground::{Event, use_playground};
use crate::reactive::Memo;

use super::icons::{Glyph, Icon};

/// The label of the correct variant while its settings give up a guarantee.
const WEAKENED: &str = "Weakened by settings";

/// The label of a variant whose flaw is a setting, while that has another value.
const CHANGED: &str = "Changed by settings";

/// The label of a bug while a tour asks a question, which the bug's title would often answer.
const HIDDEN_BUG: &str = "Bug: shown after you answer";

/// A variant's name in menus, with its kind first.
pub fn variant_label(variant: &VariantInfo) -> String {
    match variant.kind {
        VariantKind::Correct => variant.title.to_owned(),
        VariantKind::Bug => format!("Bug: {}", variant.title),
        VariantKind::Cost => format!("Trade-off: {}", variant.title),
        VariantKind::Example => format!("Example: {}", variant.title),
    }
}

/// Whether the settings at the current moment keep all of the lab's guarantees.
fn is_sound(session: &Session) -> bool {
    let run = session.run_as_opened();
    let mut settings = run.settings.clone();
    for (param, setting) in session.live_settings() {
        settings.put(param, setting);
    }
    (run.entry.is_sound)(RunConfig::new(run.entry.info, run.variant, &settings))
}

/// Chooses the variant. Its last entry opens *Find a bug*.
#[component]
pub fn VariantMenu() -> impl IntoView {
    let playground = use_playground();
    let weakened = Memo::new(move |_| {
        playground.revision.track();
        // A system has no guarantee to give up. Its objectives say how it does.
        let has_guarantees =
            playground.variant.get().kind == VariantKind::Correct && !playground.lab.get().takes_system();
        has_guarantees && !playground.read(is_sound)
    });
    let is_flaw_changed = Memo::new(move |_| {
        playground.revision.track();
        playground.read(Session::is_flaw_changed)
    });
    let is_edited = Memo::new(move |_| {
        playground.revision.track();
        playground.read(|session| session.run_as_opened().settings.source.is_some())
    });
    let tours = expect_context::<Tours>();
    let is_asking = Memo::new(move |_| tours.is_running() && tours.standing.get() == StepStatus::Asking);
    let options = move || {
        let chosen = playground.variant.get().id;
        let option = move |variant: &'static VariantInfo| {
            let is_chosen = variant.id == chosen;
            let label = move || match is_chosen {
                true if is_edited.get() && playground.lab.get().takes_system() => "Your system".to_owned(),
                true if is_edited.get() => "Edited script".to_owned(),
                true if weakened.get() => WEAKENED.to_owned(),
                true if variant.kind == VariantKind::Bug && is_asking.get() => HIDDEN_BUG.to_owned(),
                true if is_flaw_changed.get() => CHANGED.to_owned(),
                _ => variant_label(variant),
            };
            view! { <option value=variant.id selected=is_chosen>{label}</option> }
        };
        playground.lab.get().variants.iter().map(option).collect_view()
    };
    let select = NodeRef::<leptos::html::Select>::new();
    let choose = move |_| {
        let Some(select) = select.get_untracked() else { return };
        if select.value().is_empty() {
            select.set_value(playground.variant.get_untracked().id);
            hooks::start_addon("search");
        } else {
            playground.send(Event::ChooseVariant(select.value()));
        }
    };
    let look = move || match playground.variant.get().kind {
        _ if is_edited.get() => ("cost", Icon::Code),
        VariantKind::Correct if weakened.get() => ("weakened", Icon::Warning),
        VariantKind::Correct => ("correct", Icon::Check),
        VariantKind::Bug => ("bug", Icon::Bug),
        VariantKind::Cost => ("cost", Icon::Clock),
        VariantKind::Example => ("cost", Icon::Code),
    };
    view! {
        <label class="choice variant" data-kind=move || look().0>
            <span>"Variant"</span>
            {move || view! { <Glyph icon=look().1 /> }}
            <select node_ref=select on:change=choose>
                {options}
                <option class="find-a-bug" value="">"Find a bug…"</option>
            </select>
        </label>
    }
    .into_any()
}
