//! The sections below the families: challenges, learning paths, well-known failures and replays of memorable bugs. They load
//! when the page is idle or the reader gets there.

use catalog::{Headline, Path, challenges};
use leptos::prelude::*;
use session::TourEntry;
use tours::completion::Completion;

use crate::app::{Router, progress, use_app, use_router};
use crate::components::icons::{Glyph, Icon};
use crate::reactive::RwSignal;

use super::challenges::challenge_shelf;
use super::{in_page, shelf};

/// All of these sections.
#[component]
pub fn Discovery() -> impl IntoView {
    let (router, completion) = (use_router(), RwSignal::new(progress::load()));
    let paths = move || {
        let completion = completion.get();
        catalog::PATHS.iter().map(|path| learning_path(path, &completion, router)).collect_view()
    };
    view! {
        {challenge_shelf(completion)}
        {shelf("Learning paths", "Labs that build on each other", view! { <div class="paths">{paths}</div> }.into_any())}
        <Incidents />
        <BugReplays />
    }
    .into_any()
}

/// The number of tours and challenges that are done, of a total.
#[derive(Clone, Copy, Default)]
struct Tally {
    done: usize,
    total: usize,
}

impl Tally {
    fn of_lab(lab: &str, completion: &Completion, skipped_tour: Option<&str>) -> Self {
        let tours = catalog::catalog().tours_of(lab).filter(|tour| Some(tour.id) != skipped_tour);
        let tours = tours.map(|tour| completion.tours.contains(tour.id));
        let challenges = challenges::all().filter(|entry| entry.lab == lab);
        let items: Vec<bool> = tours.chain(challenges.map(|entry| completion.challenges.contains(&entry.id))).collect();
        Self { done: items.iter().filter(|&&is_done| is_done).count(), total: items.len() }
    }

    /// The count as text, once something is done.
    fn label(self) -> Option<AnyView> {
        let text = format!("{} of {}", self.done, self.total);
        (self.done > 0).then(|| {
            view! { <span class="count" title="Tours and challenges done">{text}<span class="unseen">" tours and challenges done"</span></span> }
                .into_any()
        })
    }
}

/// A sequence of labs that build on each other, with the reader's progress in each.
fn learning_path(path: &'static Path, completion: &Completion, router: Router) -> AnyView {
    let (mut stops, mut sum) = (Vec::new(), Tally::default());
    let mut add_stop = |tally: Tally, title: &'static str, href: String, follow: Box<dyn Fn()>| {
        sum = Tally { done: sum.done + tally.done, total: sum.total + tally.total };
        let is_done = tally.done > 0 && tally.done == tally.total;
        stops.push(
            view! { <li class:done=is_done><a href=href on:click=in_page(follow)>{title}</a>{tally.label()}</li> },
        );
    };
    if let Some(&TourEntry { id, title, .. }) = path.opening_tour() {
        let tally = Tally { done: completion.tours.contains(id).into(), total: 1 };
        add_stop(tally, title, format!("?tour={id}"), Box::new(move || router.tours().choose(id)));
    }
    for lab in path.labs.iter().filter_map(|id| catalog::catalog().find(id).ok()) {
        let id = lab.card.id;
        let tally = Tally::of_lab(id, completion, path.first_tour);
        add_stop(tally, lab.card.title, router.href(Some(id)), Box::new(move || router.navigate(Some(id))));
    }
    view! { <div><h4>{path.title}{sum.label()}</h4><ol>{stops}</ol></div> }.into_any()
}

/// Links to the tours that reproduce public incidents.
#[component]
fn Incidents() -> impl IntoView {
    let router = use_router();
    let link = move |&TourEntry { id, lab, title, .. }: &TourEntry| {
        replay_link(format!("?tour={id}"), title, lab, Box::new(move || router.tours().choose(id)))
    };
    let links = view! { <ul class="replays incidents">{catalog::incidents().map(link).collect_view()}</ul> };
    shelf("Well-known failures", "Public incidents and Jepsen findings, replayed", links.into_any())
}

/// A list item that plays something in a lab.
fn replay_link(href: String, text: &'static str, lab: &str, play: Box<dyn Fn()>) -> AnyView {
    let lab_title = catalog::catalog().find(lab).map_or("", |lab| lab.card.title);
    view! {
        <li>
            <a href=href on:click=in_page(play)>
                <Glyph icon=Icon::Play />
                <b>{text}</b>
                <span>{lab_title}</span>
            </a>
        </li>
    }
    .into_any()
}

/// Links that each play the recorded run of a bug.
#[component]
fn BugReplays() -> impl IntoView {
    let (app, router) = (use_app(), use_router());
    let replay = move |&Headline { text, lab, variant }: &Headline| {
        let play = move || app.show_bug(lab, variant, move || router.enter_lab(lab));
        replay_link(format!("?lab={lab}&variant={variant}"), text, lab, Box::new(play))
    };
    let replays = view! { <ul class="replays">{catalog::HEADLINES.iter().map(replay).collect_view()}</ul> };
    shelf("Watch it break", "Recorded runs of classic bugs", replays.into_any())
}
