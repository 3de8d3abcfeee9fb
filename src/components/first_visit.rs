//! A first visit shows the stage and one sentence. Time comes when somebody needs it, lenses when there is something to explain,
//! and one click brings everything. Nothing moves for that: the style sheet (`style/first-visit.css`) has it fade in where it
//! will always be. A page that scripts drive has all of it from the start.

use leptos::prelude::*;

use crate::app::Router;
use crate::app::tour::Tours;
use crate::platform::{dom, location, storage};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo, RwSignal};

/// This browser keeps under this name that somebody has seen the stage's signs explained, and then all of the page.
const KEPT: &str = "netsplit-visited";
/// What it keeps while that is not all of the page yet.
const SIGNS: &str = "signs";

/// This browser keeps under this name which labs somebody has opened, with a space between them.
const OPENED: &str = "netsplit-opened";

/// Whether somebody has opened a lab in this browser.
pub fn was_opened(lab: &str) -> bool {
    storage::get(OPENED).is_some_and(|opened| opened.split(' ').any(|opened| opened == lab))
}

/// Remembers that somebody has opened a lab.
pub fn remember(lab: &str) {
    if !was_opened(lab) {
        let before = storage::get(OPENED).map_or_else(String::new, |opened| opened + " ");
        storage::set(OPENED, &(before + lab));
    }
}

/// How much of the page is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shown {
    Stage,
    Time,
    All,
}

/// How much of the page is shown; copies share it.
#[derive(Clone, Copy)]
pub struct FirstVisit {
    shown: RwSignal<Shown>,
    /// Whether nobody has explained the stage's signs yet.
    pub explains: bool,
    /// Whether what stands around the stage is there, seen or not: on a first visit its code comes once the lab plays.
    pub surrounded: Memo<bool>,
}

impl FirstVisit {
    /// Whoever asks for more than a lab knows the page. `idle` says that the page has nothing better to do than to fetch more.
    pub fn new(router: Router, idle: Memo<bool>) -> Self {
        let plain = location::fragment().is_empty()
            && location::query().iter().all(|(key, _)| matches!(&**key, "lab" | "theme"));
        let kept = storage::get(KEPT);
        let first = plain && !router.embedded && kept.as_deref().is_none_or(|kept| kept == SIGNS);
        let shown = RwSignal::new(if first { Shown::Stage } else { Shown::All });
        let surrounded = Memo::new(move |before| before == Some(&true) || idle.get() || shown.get() != Shown::Stage);
        let this = Self { shown, explains: first && kept.is_none(), surrounded };
        Effect::new(move |_| {
            let shown = this.shown.get();
            if shown == Shown::All {
                storage::set(KEPT, "1");
            }
            dom::set_root_attribute(
                "data-first-visit",
                match shown {
                    Shown::Stage => Some("stage"),
                    Shown::Time => Some("time"),
                    Shown::All => None,
                },
            );
        });
        on_cleanup(|| dom::set_root_attribute("data-first-visit", None));
        this
    }

    /// The stage's signs are explained once.
    pub fn explained(self) {
        if self.shown.get_untracked() < Shown::All {
            storage::set(KEPT, SIGNS);
        }
    }

    /// Shows more, if that is not there yet.
    pub fn need(self, wanted: Shown) {
        if self.shown.get_untracked() < wanted {
            self.shown.set(wanted);
        }
    }
}

/// The click that brings everything; and what brings it without one.
#[component]
pub fn ShowAll(visit: FirstVisit) -> impl IntoView {
    let playground = use_playground();
    let tours = expect_context::<Tours>();
    let done = Memo::new(move |_| {
        playground.revision.track();
        playground.read(session::Session::can_undo)
    });
    let violated = Memo::new(move |_| {
        playground.verdicts.with(|verdicts| verdicts.iter().any(|verdict| verdict.status == "violated"))
    });
    Effect::new(move |before: Option<bool>| {
        let playing = playground.playing.get();
        // Whoever stops it wants to look closely; so does whoever has broken something, or is led through it.
        if before == Some(true) && !playing || violated.get() || tours.is_running() {
            visit.need(Shown::All);
        } else if done.get() {
            visit.need(Shown::Time);
        }
        playing
    });
    let all = Memo::new(move |_| visit.shown.get() == Shown::All);
    move || {
        (!all.get()).then(|| {
            view! { <button class="show-all" on:click=move |_| visit.need(Shown::All)>"Show everything"</button> }
        })
    }
}
