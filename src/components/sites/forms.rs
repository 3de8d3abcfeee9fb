//! The forms that edit a site, a link between sites, and a server.

use lab::InputError;
use lab::input::sites::LATENCY_US_MAX;
use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use session::sites::SiteEdit;

use super::controls::name_of;
use crate::components::stage::tools::fields::{Choice, Number, Text, field, scaled_to};
use crate::components::stage::tools::selection::node_name;
use crate::platform::events;
use crate::playground::{Event, use_playground};
use crate::reactive::RwSignal;

/// A form that makes some edits. If one is refused, it stays open and says why.
fn form(
    fields: AnyView,
    extra: Option<AnyView>,
    edits: impl Fn() -> Result<Vec<SiteEdit>, InputError> + 'static,
) -> AnyView {
    let playground = use_playground();
    let error = RwSignal::new(None::<String>);
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        let apply =
            |edits: Vec<SiteEdit>| edits.into_iter().try_for_each(|it| playground.try_send(Event::EditSites(it)));
        match untrack(&edits).and_then(apply) {
            Ok(()) => playground.send(Event::Select(None)),
            Err(refusal) => error.set(Some(refusal.problem)),
        }
    };
    // The first field gets the focus before it has its text.
    let select_text = |event| request_animation_frame(move || events::select_input_text(&event));
    view! {
        <form on:submit=submit on:input=move |_| error.set(None)>
            <div class="fields" on:focusin=select_text>{fields}</div>
            {move || error.get().map(|error| view! { <p class="field-error" role="alert">{error}</p> })}
            <div class="row"><button class="primary" type="submit">"Set"</button>{extra}</div>
        </form>
    }
    .into_any()
}

#[component]
pub fn RenameForm(site: usize) -> impl IntoView {
    let playground = use_playground();
    let name = field(untrack(|| name_of(playground, site, site)));
    form(view! { <Text name="Name" value=name /> }.into_any(), None, move || {
        Ok(vec![SiteEdit::RenameSite(site, name.get())])
    })
}

#[component]
pub fn LatencyForm(a: usize, b: usize) -> impl IntoView {
    let latency_us = use_playground().read(move |session| session.sites().latency_us(a, b));
    let latency_ms = field((latency_us as f64 / 1e3).to_string());
    let most_ms = LATENCY_US_MAX as f64 / 1e3;
    let fields =
        view! { <Number name="One-way latency (half a ping), ms" value=latency_ms min=0.0 max=most_ms step=0.1 /> };
    form(fields.into_any(), None, move || {
        let latency_us = scaled_to(&latency_ms.get(), 1e3).ok().flatten();
        let latency_us = latency_us.ok_or_else(|| InputError::new("", "Enter a number of milliseconds."))?;
        Ok(vec![SiteEdit::SetLatency { a, b, latency_us }])
    })
}

#[component]
pub fn ServerForm(id: String) -> impl IntoView {
    let playground = use_playground();
    let (sites, own_site) = playground.read(|session| {
        let own_site = session.placed_server(&id).map_or(0, |server| session.sites().site_of(server));
        (session.sites().list().to_vec(), own_site)
    });
    let own_name = node_name(playground, &id);
    let (name, site) = (field(&own_name), field(own_site.to_string()));
    let options: Vec<_> = sites.into_iter().enumerate().map(|(index, site)| (index.to_string(), site.name)).collect();

    let fields =
        view! { <Text name="Name" value=name /><Choice name="Site" value=site options=Signal::stored(options) /> };
    let removal = SiteEdit::RemoveServer(id.clone());
    let remove = view! {
        <button type="button" on:click=move |_| playground.send(Event::EditSites(removal.clone()))>"Remove server"</button>
    };
    form(fields.into_any(), Some(remove.into_any()), move || {
        let rename = (name.get().trim() != own_name).then(|| SiteEdit::RenameServer(id.clone(), name.get()));
        let new_site = site.get().parse().ok().filter(|&site| site != own_site);
        Ok(rename.into_iter().chain(new_site.map(|site| SiteEdit::MoveServer(id.clone(), site))).collect())
    })
}
