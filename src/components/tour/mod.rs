//! Tours on the page: where they start, and which one is on. What leads through them, and the card, is [`guide`]: on a
//! published page it comes with the first tour.

pub mod guide;
mod remote;

use leptos::prelude::*;
use tours::words::Paragraph;
use tours::{Player, Prediction, Progress, Standing, link};

use crate::desk::Desk;
use crate::platform::{dom, focus, keyboard, net};
use crate::playground::use_playground;
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

use super::popover::close_elsewhere;
use guide::Guide;

/// The id of the button that offers the tours.
const OFFER: &str = "tour-offer";

/// The tour that is on, if one is; copies share it.
#[derive(Clone, Copy)]
pub struct Tours {
    desk: Desk,
    home: RwSignal<bool>,
    /// Whether somebody shows the page to others.
    present: RwSignal<bool>,
    /// What leads through tours, once there was one.
    guide: StoredValue<Option<Guide>>,
    player: StoredValue<Option<Player>>,
    /// What the tour was read from.
    text: StoredValue<String>,
    /// What the card shows.
    shown: RwSignal<Option<Shown>>,
    /// How the step stands.
    standing: RwSignal<Standing>,
    /// What the reader predicted, what came true, and which goals are reached.
    progress: RwSignal<Progress>,
    /// What is said once a tour is over, until somebody does something else.
    ending: RwSignal<Option<Ending>>,
}

/// The end of a tour.
#[derive(Clone)]
struct Ending {
    /// What there was to see.
    saw: String,
    /// The tour to take next, if there is one.
    next: Option<&'static session::TourEntry>,
}

/// A step, as the card shows it.
#[derive(Clone)]
struct Shown {
    title: String,
    index: usize,
    count: usize,
    words: Vec<Paragraph>,
    prediction: Option<Prediction>,
    goals: Vec<String>,
    label: Option<String>,
}

impl Tours {
    /// No tour.
    pub fn new(desk: Desk, home: RwSignal<bool>, present: RwSignal<bool>) -> Self {
        let this = Self {
            desk,
            home,
            present,
            guide: StoredValue::new(None),
            player: StoredValue::new(None),
            text: StoredValue::new(String::new()),
            shown: desk.signals.signal(None),
            standing: desk.signals.signal(Standing::Reading),
            progress: desk.signals.signal(Progress::default()),
            ending: desk.signals.signal(None),
        };
        Effect::new(move |_| {
            if let Some(playground) = desk.playground.get() {
                playground.revision.track();
                if let Some(guide) = this.guide.get_value() {
                    (guide.look)(this);
                }
            }
        });
        Effect::new(move |_| {
            if let Some(playground) = desk.playground.get() {
                playground.highlight.with(|names| dom::set_highlighted(&names.join(" ")));
            }
        });
        keyboard::on_shortcut(move |key| this.key(key, false)).keep();
        this
    }

    /// Starts the tour that the page's address names, if it names one.
    pub fn open_address(self, name: Option<&str>, fragment: &str) {
        if link::looks_like_tour(fragment) {
            return self.begin_linked(fragment);
        }
        let Some(name) = name else { return };
        if !name.ends_with(".toml") {
            return self.start(name, false);
        }
        let path = name.to_owned();
        net::fetch_text(name, move |text| match text {
            Ok(text) => self.lead_through(path, text),
            Err(problem) => self.desk.notices.report(format!("tour: {path} {problem}")),
        });
    }

    /// Starts the tour in a fragment; false when the fragment is something else.
    pub fn open_fragment(self, fragment: &str) -> bool {
        if !link::looks_like_tour(fragment) {
            return false;
        }
        self.desk.notices.clear();
        self.begin_linked(fragment);
        true
    }

    fn begin_linked(self, fragment: &str) {
        let fragment = fragment.to_owned();
        self.desk.fetch_guide(
            move |guide| match (guide.decode)(&fragment) {
                Ok(text) => self.follow(guide, "tour", text),
                Err(error) => self.desk.notices.report(error.to_string()),
            },
            drop,
        );
    }

    /// Starts the tour of a text.
    fn lead_through(self, name: String, text: String) {
        self.desk.fetch_guide(move |guide| self.follow(guide, &name, text), drop);
    }

    fn follow(self, guide: Guide, name: &str, text: String) {
        self.guide.set_value(Some(guide));
        (guide.begin)(self, name, text);
    }

    /// Starts a tour that somebody has chosen on the page.
    pub fn choose(self, id: &str) {
        self.desk.notices.clear();
        self.start(id, true);
    }

    /// Starts one of netsplit's own tours.
    fn start(self, id: &str, plays: bool) {
        match catalog::catalog().find_tour(id) {
            Ok(shelved) => self.desk.fetch_tour(
                shelved,
                move |guide| {
                    self.guide.set_value(Some(guide));
                    (guide.take)(self, shelved.id, shelved.text().unwrap_or_default(), plays);
                },
                drop,
            ),
            Err(error) => self.desk.notices.report(error.to_string()),
        }
    }

    /// Whether a tour is on; follows it.
    pub fn is_on(self) -> bool {
        self.shown.with(Option::is_some)
    }

    /// Whether the card is there: with a step, or with what is said at the end; follows it.
    pub fn has_card(self) -> bool {
        self.is_on() || self.ending.with(Option::is_some)
    }

    /// Ends the tour, if one is on, because somebody goes elsewhere.
    pub fn end(self) {
        if self.ending.with_untracked(Option::is_some) {
            self.ending.set(None);
        }
        if self.shown.with_untracked(Option::is_none) {
            return;
        }
        self.player.set_value(None);
        self.shown.set(None);
        if let Some(playground) = self.desk.open_run() {
            playground.highlight.set(Vec::new());
        }
    }

    /// Takes a key when a tour is on: of slides, for somebody who presents, or of the card.
    pub fn key(self, key: &str, presenting: bool) -> bool {
        let on = self.shown.with_untracked(Option::is_some);
        self.guide.get_value().is_some_and(|guide| on && (guide.key)(self, key, presenting))
    }
}

/// A button for the lab's tours; a list when it has several.
#[component]
pub fn TourMenu() -> impl IntoView {
    let (playground, tours) = (use_playground(), expect_context::<Tours>());
    let open = RwSignal::new(false);
    let lab = Memo::new(move |_| playground.lab.get().id);
    let count = move || catalog::catalog().tours_of(lab.get()).count();
    let press = move |_| {
        let mut offered = catalog::catalog().tours_of(lab.get_untracked());
        match (offered.next(), offered.next()) {
            (Some(only), None) => tours.choose(only.id),
            _ => open.update(|open| *open = !*open),
        }
    };
    let choices = move || {
        let choice = |shelved: &'static session::TourEntry| {
            let start = move |_| {
                open.set(false);
                tours.choose(shelved.id);
            };
            view! { <li><button on:click=start>{shelved.title}</button></li> }
        };
        catalog::catalog().tours_of(lab.get()).map(choice).collect_view()
    };
    let anchor = NodeRef::<leptos::html::Div>::new();
    close_elsewhere(open, anchor);
    let close = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && open.get_untracked() {
            event.stop_propagation();
            open.set(false);
            focus::by_id(OFFER);
        }
    };
    view! {
        <div
            class="anchor"
            class:nothing=move || count() == 0
            node_ref=anchor
            on:keydown=close
            on:focusout=move |event| {
                if focus::is_leaving(&event) {
                    open.set(false);
                }
            }
        >
            <button id=OFFER aria-expanded=move || (count() > 1).then(|| open.get().to_string()) on:click=press>
                {move || if count() > 1 { "Tours" } else { "Tour" }}
            </button>
            {move || {
                open.get().then(|| {
                    view! {
                        <div class="popover tours" role="dialog" aria-label="Tours of this lab">
                            <ul>{choices}</ul>
                        </div>
                    }
                })
            }}
        </div>
    }
}
