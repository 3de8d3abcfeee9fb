//! The header's lab picker: a native select with a group for each family.

use leptos::html::Select;
use leptos::prelude::*;
use session::LabListing;

use crate::app::use_router;
use crate::playground::use_playground;
use crate::reactive::Effect;

/// Shows the open lab's title, and opens another lab.
#[component]
pub fn LabPicker() -> impl IntoView {
    let (playground, router) = (use_playground(), use_router());
    let select = NodeRef::<Select>::new();
    // The select keeps showing the open lab while another one is loading, or has failed to load.
    let show_open_lab = move || {
        if let Some(select) = select.get_untracked() {
            select.set_value(playground.lab.get_untracked().id);
        }
    };
    Effect::new(move |_| {
        select.track();
        playground.lab.track();
        show_open_lab();
    });
    let choose = move |event| {
        router.navigate(Some(&event_target_value(&event)));
        show_open_lab();
    };
    let open_id = playground.lab.get_untracked().id;
    let option = move |lab: &LabListing| {
        let (id, title) = (lab.card.id, lab.card.title);
        view! { <option value=id selected=id == open_id>{title}</option> }
    };
    let group = move |labs: &'static [LabListing]| {
        view! { <optgroup label=labs[0].card.family>{labs.iter().map(option).collect_view()}</optgroup> }
    };
    let unlisted = move || {
        let lab = playground.lab.get();
        playground.is_recording().then(|| view! { <option value=lab.id selected>{lab.title}</option> })
    };
    view! {
        // The style sheet sizes the picker to `data-title`; a select alone is as wide as its longest option.
        <div class="choice lab" data-title=move || playground.lab.get().title>
            <select node_ref=select aria-label="Lab" on:change=choose>
                {unlisted}
                {catalog::families().map(group).collect_view()}
            </select>
        </div>
    }
    .into_any()
}
