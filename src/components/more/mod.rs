//! The More menu: everything that the page does not show at first.

mod items;

use leptos::html;
use leptos::prelude::*;

use super::dialogs::{Dialog, prefetch_workbench};
use crate::platform::focus;
use crate::reactive::{Effect, RwSignal};

use super::icons::Icon;
use super::popover::Popover;

/// The More button and its menu. It is in the header, or at the foot of the stage when the page has no header.
#[component]
pub fn More(in_header: bool) -> impl IntoView {
    let form = RwSignal::new(None::<Dialog>);
    let title = Signal::derive(move || form.get().map_or("More", Dialog::title).to_owned());
    view! {
        <Popover name="More" title=title icon=Icon::Dots class="more menu-button" below=in_header>
            <Content form />
        </Popover>
    }
    .into_any()
}

/// The items, or the form that one of them has opened.
#[component]
fn Content(form: RwSignal<Option<Dialog>>) -> impl IntoView {
    prefetch_workbench();
    on_cleanup(move || form.set(None));
    let holder = NodeRef::<html::Div>::new();
    Effect::new(move |_| {
        if let Some(holder) = holder.get() {
            focus::first_control(&holder);
        }
    });
    move || match form.get() {
        None => view! { <items::MoreItems form /> }.into_any(),
        Some(open) => {
            view! { <div class="menu-form" node_ref=holder><h2>{open.title()}</h2>{open.show()}</div> }.into_any()
        }
    }
}
