//! Ways to a lab on the home page, besides the families' questions: paths through several labs, products that one knows, and
//! mistakes that one click shows.

use catalog::Headline;
use leptos::prelude::*;
use session::LabListing;

use crate::app::{use_app, use_router};
use crate::platform::events;

use super::icons::{Glyph, Icon};

/// The name of a lab, which leads to it.
#[component]
fn LabLink(lab: &'static LabListing) -> impl IntoView {
    let (router, id) = (use_router(), lab.card.id);
    let go = move |event| {
        if events::is_plain_click(&event) {
            event.prevent_default();
            router.navigate(Some(id));
        }
    };
    view! { <a href=router.href(Some(id)) on:click=go>{lab.card.title}</a> }.into_any()
}

/// Labs one after the other, for somebody who has something in mind.
#[component]
pub fn Paths() -> impl IntoView {
    let labs = |path: &catalog::Path| {
        let known = path.labs.iter().filter_map(|lab| catalog::catalog().find(lab).ok());
        known.map(|lab| view! { <li><LabLink lab=lab /></li> }).collect_view()
    };
    let path = |path: &catalog::Path| view! { <div><h3>{path.title}</h3><ol>{labs(path)}</ol></div> }.into_any();
    view! { <section class="ways paths" aria-label="Paths">{catalog::PATHS.iter().map(path).collect_view()}</section> }
        .into_any()
}

/// What somebody knows already, and what is inside it.
#[component]
pub fn Products() -> impl IntoView {
    let product = |(name, labs): (&'static str, Vec<&'static LabListing>)| {
        let links = labs.into_iter().map(|lab| view! { <li><LabLink lab=lab /></li> }).collect_view();
        view! { <div><h3>{name}</h3><ul>{links}</ul></div> }.into_any()
    };
    view! {
        <section class="shelf" aria-label="What is inside what you know">
            <div>
                <h3>"You know …"</h3>
                <p>"What is inside it"</p>
            </div>
            <div class="ways">{catalog::products().map(product).collect_view()}</div>
        </section>
    }
    .into_any()
}

/// Mistakes that stay in mind, each with its recorded run.
#[component]
pub fn Headlines() -> impl IntoView {
    view! {
        <section class="shelf" aria-label="Memorable mistakes">
            <div>
                <h3>"How did that happen?"</h3>
                <p>"Mistakes, replayed"</p>
            </div>
            <ul class="headlines">{catalog::HEADLINES.iter().map(|headline| view! { <Shown headline=headline /> }).collect_view()}</ul>
        </section>
    }
    .into_any()
}

/// One of them: a click plays it.
#[component]
fn Shown(headline: &'static Headline) -> impl IntoView {
    let (app, router) = (use_app(), use_router());
    let Headline { text, lab, variant } = *headline;
    let title = catalog::catalog().find(lab).map_or("", |lab| lab.card.title);
    let show = move |event| {
        if events::is_plain_click(&event) {
            event.prevent_default();
            app.show_bug(lab, variant, move || router.enter_lab(lab));
        }
    };
    view! {
        <li>
            <a href=format!("?lab={lab}&variant={variant}") on:click=show>
                <Glyph icon=Icon::Play />
                <b>{text}</b>
                <span>{title}</span>
            </a>
        </li>
    }
    .into_any()
}
