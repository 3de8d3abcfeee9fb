//! The whole page.

use catalog::Page;
use catalog::address::{self, Chrome};
use leptos::prelude::*;

use crate::app::tour::TourEvent;
use crate::app::{AppState, Router, use_app};
use crate::platform::{api, dom, keyboard, location, theme};
use crate::playground::{Event, Playground};
use crate::reactive::{Effect, Memo, RwSignal};

use super::debug::Debug;
use super::dialogs::{Dialog, HelpOpen, prefetch_workbench};
use super::header::Header;
use super::home::{self, Catalog, IndexState, Introduction};
use super::lazy::{LazyLoadNotice, LazyLoads};
use super::run_views::{Hero, LabPage};
use super::sent::Sent;
use super::sound::{Sound, Tones};

/// Reads the address, opens its run, and shows it.
#[component]
pub fn App() -> impl IntoView {
    let (query, fragment) = (location::query(), location::fragment());
    let mut opening = address::read(&query, &fragment);
    opening.problems.extend(catalog::ignored_params::find(&query, &fragment, &opening));
    theme::set(opening.theme);
    let app = AppState::new(opening.debug);
    provide_context(app);
    provide_context(LazyLoads::new());
    provide_context(IndexState::new());
    let router = Router::new(app, &opening);
    provide_context(router);
    let tours = router.tours();
    provide_context(tours);
    tours.emit_events();
    api::install(app, tours);
    let figure = crate::app::Figure::new(app, tours);
    provide_context(figure);
    api::install_figure(figure);
    theme::on_system_change(move || app.theme_changed());
    router.start(opening);
    // A talk's panes must not depend on the network, even where the page cannot be saved for offline use.
    Effect::new(move |_| {
        if router.present.get() {
            prefetch_workbench();
        }
    });
    let help = RwSignal::new(false);
    provide_context(HelpOpen(help));
    let sound = Sound::kept();
    provide_context(sound);
    let help_wanted = Memo::new(move |before| before.is_some_and(|before: &bool| *before) || help.get());
    let black = RwSignal::new(false);
    keyboard::on_shortcut(move |pressed| key(router, app, help, black, pressed)).keep();
    // What needs a run is there once there is one.
    let open = Memo::new(move |_| app.playground.with(Option::is_some));
    let page = Memo::new(move |_| router.page());
    let has_header = Memo::new(move |_| router.chrome == Chrome::Full && (open.get() || router.home.get()));
    let body = move || {
        router.home.track();
        match page.get() {
            None => view! { <Lab open /> }.into_any(),
            Some(Page::Home) => view! { <Home open /> }.into_any(),
            Some(Page::Labs) => home::labs_page(),
            Some(Page::Challenges) => home::challenges_page(),
            Some(Page::Paths) => home::paths_page(),
        }
    };
    let announcement = move || app.notices.announcement.get();
    view! {
        {move || has_header.get().then(|| view! { <Header open /> })}
        <div class="notices">
            <Problem />
            <Loading />
            <LazyLoadNotice />
            {move || (open.get() && app.from_link.get()).then(|| view! { <Sent /> })}
        </div>
        // Whatever belongs to one place is made anew in another, and what it held on to is let go.
        {body}
        {move || (open.get() && router.debug).then(|| view! { <Debug /> })}
        <p class="unseen" role="status" aria-live="polite">{announcement}</p>
        {move || help_wanted.get().then(|| Dialog::Help.show())}
        {move || (open.get() && sound.on.get()).then(|| view! { <Tones /> })}
        {move || black.get().then(|| view! { <div class="black" aria-label="Black screen" role="img"></div> })}
    }
}

/// Keys that no control takes.
fn key(router: Router, app: AppState, help: RwSignal<bool>, black: RwSignal<bool>, key: &str) -> bool {
    if black.get_untracked() {
        black.set(false);
        return true;
    }
    let presenting = router.present.get_untracked();
    match key {
        "?" => help.update(|open| *open = !*open),
        "f" | "F" => dom::toggle_full_screen(),
        "b" | "B" | "." if presenting => black.set(true),
        key if presenting && router.tours().try_send(TourEvent::SlideKey(key.to_owned())) => {}
        // An embed has no Present button to undo this with.
        "Escape" if presenting && !router.embedded => router.present.set(false),
        // On the home page these keys scroll.
        _ if router.home.get_untracked() => return false,
        _ => return app.current_run().is_some_and(|playground| key_of_run(playground, key)),
    }
    true
}

/// Keys for the run that is open.
fn key_of_run(playground: Playground, key: &str) -> bool {
    match key {
        " " => playground.send(Event::TogglePlay),
        "ArrowRight" => playground.send(Event::Step(1)),
        "ArrowLeft" => playground.send(Event::StepBack),
        "u" | "U" => playground.send(Event::Undo),
        _ => return false,
    }
    true
}

/// A lab's page, once its run is open. The closure makes Leptos create new elements, where it would otherwise reuse the last lab's.
#[component]
fn Lab(open: Memo<bool>) -> impl IntoView {
    move || open.get().then(|| view! { <LabPage /> })
}

/// The home page: a live lab, and all the others below.
#[component]
fn Home(open: Memo<bool>) -> impl IntoView {
    view! {
        <Introduction />
        {move || open.get().then(|| view! { <Hero /> })}
        <Catalog />
    }
    .into_any()
}

/// What was wrong with somebody's input.
#[component]
fn Problem() -> impl IntoView {
    let notices = use_app().notices;
    move || {
        notices.problem.get().map(|problem| {
            view! {
                <div class="problem" role="alert">
                    <span>{problem}</span>
                    <button class="quiet" on:click=move |_| notices.clear()>"Dismiss"</button>
                </div>
            }
        })
    }
}

/// A lab whose code is long in coming, or has not come.
#[component]
fn Loading() -> impl IntoView {
    let app = use_app();
    let failed = move |title: &str, problem: String| {
        // Without a run there is nothing to go back to.
        let dismiss = app.current_run().map(|_| {
            view! { <button class="quiet" on:click=move |_| app.loader.cancel()>"Dismiss"</button> }
        });
        view! {
            <div class="problem download" role="alert">
                <span>{format!("{title} could not be loaded: {problem}.")}</span>
                <span class="space"></span>
                <button class="quiet" on:click=move |_| app.loader.retry()>"Try again"</button>
                <button class="quiet" on:click=move |_| app.reload()>"Reload"</button>
                {dismiss}
            </div>
        }
        .into_any()
    };
    move || {
        app.loader.status.get().map(|status| match status.problem {
            Some(problem) => failed(status.title, problem),
            None => view! { <p class="loading" role="status">{format!("Loading {}…", status.title)}</p> }.into_any(),
        })
    }
}
