//! The home page's introduction. `assets/first.js` shows the same text before the page's code has loaded.

use catalog::StartingPoint;
use leptos::prelude::*;

use crate::app::use_router;
use crate::platform::{dom, focus, hooks};

use super::{DISCOVERY_ID, in_page};

/// The links to the articles, if this copy of the page has them.
pub fn article_links() -> Option<AnyView> {
    hooks::article_links().map(|links| view! { <p class="articles" inner_html=links></p> }.into_any())
}

/// The product's claim, and topics to start with.
#[component]
pub fn Introduction() -> impl IntoView {
    let router = use_router();
    let link = move |&StartingPoint { topic, detail, tour }: &StartingPoint| {
        view! {
            <a href=format!("?tour={tour}") on:click=in_page(move || router.tours().choose(tour))>
                <b>{topic}</b>
                <span>{detail}</span>
            </a>
        }
    };
    let show_challenges = |_| {
        focus::by_id(DISCOVERY_ID);
        dom::scroll_to(DISCOVERY_ID);
    };
    view! {
        <section class="introduction" aria-label="Introduction">
            <p class="claim">
                <span>"Break a distributed system."</span>
                " "
                <span>"See why it broke."</span>
            </p>
            <p>
                "Real algorithms run here against a simulated cluster. Drag nodes, draw across links to cut them, drop a \
                 message, rewind, try again, and share what you found as a link."
            </p>
            <nav class="start-here" aria-label="Tours to start with">
                <h2>"Start here"<span>" with a three-minute tour"</span></h2>
                <div>{catalog::STARTING_POINTS.iter().map(link).collect_view()}</div>
            </nav>
            {article_links()}
            <p class="to-challenges">
                <button class="quiet" on:click=show_challenges>"Challenges and your progress ↓"</button>
            </p>
        </section>
    }
    .into_any()
}
