//! What the page is at the moment: home or a lab, alone or inside another page, for reading or for talks.

use catalog::address::{self, Chrome, Opening};
use leptos::prelude::*;

use crate::components::tour::Tours;
use crate::desk::Desk;
use crate::platform::{dom, location, storage};
use crate::reactive::{Effect, RwSignal};

/// How the page is shown; copies share it.
#[derive(Clone, Copy)]
pub struct Mode {
    desk: Desk,
    tours: Tours,
    /// The home page: a lab, and the catalogue below.
    pub home: RwSignal<bool>,
    /// For talks: large type, stage only.
    pub present: RwSignal<bool>,
    /// How much is around the stage.
    pub chrome: Chrome,
    /// Whether the page stands inside another one.
    pub embedded: bool,
    /// Whether to show what the engine does.
    pub debug: bool,
}

impl Mode {
    /// As the address asks.
    pub fn new(desk: Desk, opening: &Opening) -> Self {
        let (home, present) = (desk.signals.signal(opening.home), desk.signals.signal(opening.present));
        let this = Self {
            desk,
            tours: Tours::new(desk, home, present),
            home,
            present,
            chrome: opening.chrome,
            embedded: opening.embedded,
            debug: opening.debug,
        };
        location::on_history_change(move || {
            if location::fragment().is_empty() {
                this.arrive();
            }
        });
        dom::set_root_attribute(
            "data-chrome",
            match this.chrome {
                Chrome::Full => None,
                Chrome::Minimal => Some("minimal"),
                Chrome::None => Some("none"),
            },
        );
        // A run that somebody opens wants the whole page.
        Effect::new(move |before: Option<u32>| {
            let loads = desk.playground.get().map_or(0, |playground| playground.loads.get());
            if before.is_some_and(|before| before != loads) && this.home.get_untracked() {
                this.home.set(false);
            }
            loads
        });
        // Marks of the document, for styles to follow.
        Effect::new(move |_| dom::set_root_attribute("data-home", this.home.get().then_some("")));
        Effect::new(move |_| dom::set_root_attribute("data-present", this.present.get().then_some("")));
        Effect::new(move |_| {
            let lab = desk.playground.get().filter(|_| !this.home.get()).map(|playground| playground.lab.get().title);
            dom::set_title(&lab.map_or_else(|| "netsplit".to_owned(), |lab| format!("{lab} · netsplit")));
        });
        this
    }

    /// The address of a lab, or of the home page.
    pub fn address_of(self, lab: Option<&str>) -> String {
        let query = address::leading_to(lab, &location::query());
        if query.is_empty() { location::base_url() } else { query }
    }

    /// Goes to a lab, or home.
    pub fn go(self, lab: Option<&str>) {
        let query = address::leading_to(lab, &location::query());
        if !self.embedded {
            location::push_query(&query);
            self.arrive();
        } else if let Some(lab) = lab {
            // The address of a page inside another one is its host's business.
            self.desk.start(lab);
        }
    }

    /// Goes from the home page to the lab that is open there, and keeps the run as it is.
    pub fn enter_lab(self, lab: &str) {
        location::push_query(&address::leading_to(Some(lab), &location::query()));
        self.home.set(false);
        dom::scroll_to_top();
    }

    /// The tour that is on.
    pub fn tours(self) -> Tours {
        self.tours
    }

    /// Shows what the address names when the page is opened.
    pub fn begin(self, opening: Opening) {
        // Where the page stands inside another one, that one says what is open.
        let kept =
            if self.embedded || opening.home || opening.tour.is_some() { None } else { storage::saved_before_reload() };
        self.desk.visit(opening, move |opening| {
            // A link that cannot be read may leave an address that leads home.
            if self.home.get_untracked() != opening.home {
                self.home.set(opening.home);
            }
            self.start_tour(opening);
            if let Some(kept) = kept.filter(|_| !self.tours.is_on()) {
                self.desk.bring_back(kept);
            }
        });
        if !self.embedded {
            storage::save_on_unload(move || (!self.home.get_untracked()).then(|| self.desk.work()).flatten());
        }
    }

    /// Shows what the address names now.
    fn arrive(self) {
        let opening = address::read(&location::query(), &location::fragment());
        self.desk.visit(opening, move |opening| {
            self.home.set(opening.home);
            self.tours.end();
            self.start_tour(opening);
            dom::scroll_to_top();
        });
    }

    /// Starts the tour that the address names, if it names one.
    fn start_tour(self, opening: &Opening) {
        self.tours.open_address(opening.tour.as_deref(), &location::fragment());
    }
}

/// The page's mode, for components below the app.
pub fn use_mode() -> Mode {
    expect_context::<Mode>()
}
