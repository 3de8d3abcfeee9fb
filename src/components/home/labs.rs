//! The catalog: all labs by family, or the ranked results of a search.

use leptos::html::Span;
use leptos::prelude::*;
use session::LabListing;

use super::discovery::Discovery;
use crate::components::icons::{Glyph, Icon};
use crate::components::list::For;
use crate::reactive::{Memo, RwSignal};

use super::card::Card;
use super::introduction::article_links;
use super::{DISCOVERY_ID, shelf};

/// The search box, and the labs below it.
#[component]
pub fn Catalog() -> impl IntoView {
    let query = RwSignal::new(String::new());
    let is_searching = Memo::new(move |_| query.with(|query| !query.trim().is_empty()));
    let hits = Memo::new(move |_| {
        query.with(|query| catalog::matching_labs(query)).iter().map(|lab| lab.card.id).collect::<Vec<_>>()
    });
    let count = move || match hits.with(Vec::len) {
        0 => "No matching labs.".to_owned(),
        1 => "1 lab".to_owned(),
        count => format!("{count} labs"),
    };
    let status = NodeRef::<Span>::new();
    let search_buttons = move |label: &'static str, queries: &'static [&'static str]| {
        let button = move |&text: &&'static str| {
            let search = move |_| {
                // The button may be far below the results, and may go away. Focusing the input would open a phone's keyboard.
                if let Some(status) = status.get_untracked() {
                    let _ = status.focus();
                }
                query.set(text.to_owned());
            };
            view! { <button on:click=search>{text}</button> }
        };
        view! { <div class="suggestions" role="group" aria-label=label>{queries.iter().map(button).collect_view()}</div> }
            .into_any()
    };
    let body = move || {
        if is_searching.get() {
            return view! {
                <ul class="cards results">
                    <For each=move || hits.get() key=|id| *id let:id>
                        {catalog::catalog().find(id).ok().map(|lab| view! { <Card lab=lab /> })}
                    </For>
                </ul>
            }
            .into_any();
        }
        let products = search_buttons("Products", &catalog::PRODUCTS);
        view! {
            {catalog::families().map(family).collect_view()}
            {article_links().map(|links| shelf("Articles", "Explanations with live figures", links))}
            <div id=DISCOVERY_ID tabindex="-1"><Discovery /></div>
            {shelf("Search by product", "The ideas behind the tools you use", products)}
        }
        .into_any()
    };
    view! {
        <section class="catalogue" aria-label="Labs">
            <div class="catalogue-head">
                <h2>"Labs"</h2>
                <label class="search">
                    <Glyph icon=Icon::Search />
                    <input
                        type="search"
                        aria-label="Search labs"
                        placeholder="Search by topic, symptom or product"
                        prop:value=move || query.get()
                        on:input=move |event| query.set(event_target_value(&event))
                    />
                </label>
                {search_buttons("Suggestions", &catalog::SUGGESTED_SEARCHES)}
                <span class="found" role="status" tabindex="-1" node_ref=status>{count}</span>
            </div>
            {body}
        </section>
    }
    .into_any()
}

/// The cards of one family's labs.
fn family(labs: &'static [LabListing]) -> AnyView {
    let cards = labs.iter().map(|lab| view! { <Card lab=lab /> }).collect_view();
    shelf(labs[0].card.family, labs[0].family.question, view! { <ul class="cards">{cards}</ul> }.into_any())
}
