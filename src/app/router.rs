//! Routing: keeps the address and the page in step, and holds the display options that the address sets.

use catalog::address::{self, Chrome, StartupOptions};
use catalog::{Destination, Page};
use leptos::prelude::*;
use view::geometry::Size;

use super::state::AppState;
use super::tour::{TourEvent, Tours};
use crate::platform::{dom, location};
use crate::reactive::{Effect, RwSignal, StoredValue};

/// A handle to the page's route and display options.
#[derive(Clone, Copy)]
pub struct Router {
    pub(super) app: AppState,
    tours: Tours,
    /// The id of the history entry that the open run belongs to. An embed has none.
    pub(super) entry: StoredValue<Option<String>>,
    /// Whether the home page or one of its lists is shown, and not a lab's page.
    pub home: RwSignal<bool>,
    /// The page that the address names. It applies while `home` is set.
    page: RwSignal<Page>,
    /// Presentation mode: large type, stage only.
    pub present: RwSignal<bool>,
    /// Which controls surround the stage.
    pub chrome: Chrome,
    /// Whether the page is embedded in another one.
    pub embedded: bool,
    /// False for a figure that hides the guide and a tour's words.
    pub has_guide: bool,
    /// Set if the page takes the place of a figure's picture: the viewport of that picture's layout, in pixels.
    pub picture: Option<Size>,
    /// Whether to show engine statistics.
    pub debug: bool,
}

impl Router {
    /// Takes the options from the address, and starts following the browser history.
    pub fn new(app: AppState, opening: &StartupOptions) -> Self {
        let (home, present) = (RwSignal::new(opening.home), RwSignal::new(opening.present));
        let this = Self {
            app,
            tours: Tours::new(app, home, present, opening.embedded),
            entry: StoredValue::new(None),
            home,
            page: RwSignal::new(opening.page),
            present,
            chrome: opening.chrome,
            embedded: opening.embedded,
            // The figure add-on validates the value.
            has_guide: !location::query()
                .iter()
                .rfind(|(key, _)| key == "guide")
                .is_some_and(|(_, value)| value == "0" || value == "false"),
            picture: picture_size(),
            debug: opening.debug,
        };
        location::on_history_change(move || this.follow_history());
        location::on_push_by_addon(move || this.change_entry());
        location::on_unload(move || this.save_entry());
        // In an embed, the host decides what is open.
        if !this.embedded {
            this.tours.open_dropped_files();
        }
        dom::set_root_attribute(
            "data-chrome",
            match this.chrome {
                Chrome::Full => None,
                Chrome::Minimal => Some("minimal"),
                Chrome::None => Some("none"),
            },
        );
        // A run that a script loads leaves the home page.
        Effect::new(move |before: Option<u32>| {
            let loads = app.script_loads.get();
            if before.is_some_and(|before| before != loads) && this.home.get_untracked() {
                this.home.set(false);
            }
            loads
        });
        // The notice of a failed load is at the top of the home page, and the lab's card may be far below.
        Effect::new(move |_| {
            let failed = app.loader.status.get().is_some_and(|status| status.problem.is_some());
            if failed && this.home.get_untracked() {
                dom::scroll_to_top();
            }
        });
        // Style sheets match these attributes.
        Effect::new(move |_| {
            dom::set_root_attribute("data-home", this.page().map(|page| page.id().unwrap_or_default()))
        });
        // A picture looks the same on a slide.
        Effect::new(move |_| {
            dom::set_root_attribute("data-present", (this.present.get() && this.picture.is_none()).then_some(""))
        });
        Effect::new(move |_| {
            let is_recording = app.playground.get().is_some_and(|playground| playground.is_recording());
            dom::set_root_attribute("data-recording", is_recording.then_some(""));
            let title = match this.page() {
                None => app.playground.get().map(|playground| playground.lab.get().title),
                Some(Page::Home) => None,
                Some(list) => Some(list.title()),
            };
            dom::set_title(&title.map_or_else(|| "netsplit".to_owned(), |title| format!("{title} · netsplit")));
        });
        this
    }

    /// The home page or list that is shown, or `None` in a lab. Tracked.
    pub fn page(self) -> Option<Page> {
        // A list has no stage to present.
        self.home.get().then(|| if self.present.get() { Page::Home } else { self.page.get() })
    }

    /// Navigates from the home page or a list. Returns false if the destination needs a page load.
    pub fn go_to(self, destination: Destination) -> bool {
        let push_address = || self.push(&address::of(destination, &location::query()));
        match destination {
            Destination::Page(Page::Home) => self.navigate(None),
            Destination::Page(page) => {
                if page != self.page.get_untracked() {
                    push_address();
                }
                self.follow_address(dom::scroll_to_top);
            }
            Destination::Lab(id) => self.navigate(Some(id)),
            Destination::Challenge(id) => self.navigate_to_challenge(id),
            Destination::Tour(id) => {
                push_address();
                self.tours.choose(id);
                dom::scroll_to_top();
            }
            Destination::Sites => {
                push_address();
                self.follow_address(dom::scroll_to_top);
            }
            Destination::Article(_)
            | Destination::Course(..)
            | Destination::ScenarioEditor
            | Destination::Scenario(_) => {
                return false;
            }
        }
        true
    }

    /// The link to a lab, or to the home page for `None`.
    pub fn href(self, lab: Option<&str>) -> String {
        let query = address::query_for_lab(lab, &location::query());
        if query.is_empty() { location::base_url() } else { query }
    }

    /// Navigates to a lab, or to the home page for `None`.
    pub fn navigate(self, lab: Option<&str>) {
        let query = address::query_for_lab(lab, &location::query());
        if !self.embedded {
            self.push(&query);
            self.follow_address(dom::scroll_to_top);
        } else if let Some(lab) = lab {
            // An embed leaves the browser history to its host.
            self.app.open_lab(lab);
        }
    }

    /// Navigates from the home page or a challenge to the lab of the open run, keeping the run.
    pub fn enter_lab(self, lab: &str) {
        location::push_query(&address::query_for_lab(Some(lab), &location::query()));
        self.change_entry();
        self.home.set(false);
        dom::scroll_to_top();
    }

    /// Whether a tour or a challenge supplies the page's words. Tracked.
    pub fn in_lesson(self) -> bool {
        self.has_guide && (self.tours.has_card() || self.app.in_challenge())
    }

    /// Whether the page has only an explainer's picture, caption and buttons. Tracked.
    pub fn in_explainer(self) -> bool {
        self.has_guide && self.tours.is_explainer()
    }

    /// Whether the reader can open the panel, which embeds and talks lack. Tracked.
    pub fn has_panel(self) -> bool {
        self.chrome == Chrome::Full && !self.present.get()
    }

    /// The page's tour state.
    pub fn tours(self) -> Tours {
        self.tours
    }

    /// Opens the initial address, and restores the tab's run after a reload.
    pub fn start(self, opening: StartupOptions) {
        let subject = catalog::SUBJECTS.iter().find(|subject| opening.tour.as_deref() == Some(subject.tour));
        match subject.and_then(|subject| catalog::catalog().find_tour(subject.tour).ok()) {
            // The whole lab must not show while an explainer's text is on its way.
            Some(tour) => self.tours.with_built_in(tour, move || self.open_first_address(opening), drop),
            None => self.open_first_address(opening),
        }
    }

    fn open_first_address(self, opening: StartupOptions) {
        let saved = if location::is_return() { self.saved_run(&opening) } else { None };
        self.change_entry();
        self.app.is_navigating.set_value(true);
        self.app.open_address(opening, move |opening| {
            // An unreadable link may fall back to the home page.
            if self.home.get_untracked() != opening.home {
                self.home.set(opening.home);
            }
            self.resume(opening, saved);
        });
    }

    /// Follows Back, Forward or a new fragment.
    fn follow_history(self) {
        let fragment = location::fragment();
        let opening = address::read(&location::query(), &fragment);
        // A link to the current address keeps the entry. The run is read first, because saving the last one may evict it.
        let is_same_entry = location::entry_id() == self.entry.get_value();
        let saved = if is_same_entry { None } else { self.saved_run(&opening) };

        self.tours.address.forget();
        self.change_entry();
        self.app.is_navigating.set_value(true);
        if saved.is_some() || fragment.is_empty() {
            // The browser restores the scroll position.
            self.open_entry(opening, saved, || {});
        } else if !self.tours.open_fragment(&fragment) {
            self.app.open_link(&fragment, move || self.home.set(false));
        }
    }

    /// Opens what the current address names, then calls `shown`.
    fn follow_address(self, shown: fn()) {
        self.open_entry(address::read(&location::query(), &location::fragment()), None, shown);
    }

    fn open_entry(self, opening: StartupOptions, saved: Option<String>, shown: fn()) {
        self.app.open_address(opening, move |opening| {
            self.page.set(opening.page);
            self.home.set(opening.home);
            self.tours.send(TourEvent::End);
            self.resume(opening, saved);
            shown();
        });
    }

    /// Returns to the entry's saved run, or else starts the lesson of its address.
    fn resume(self, opening: &StartupOptions, saved: Option<String>) {
        match saved {
            Some(saved) => self.restore(saved, opening),
            None => self.start_lesson(opening),
        }
    }

    /// Starts the challenge or the tour that the address names, if it names one.
    fn start_lesson(self, opening: &StartupOptions) {
        match &opening.challenge {
            Some(id) => self.open_challenge(id, opening.linked),
            None => self.tours.open_address(opening.tour.as_deref(), &location::fragment()),
        }
    }
}

/// The first two numbers of the parameter `picture`. The figure add-on validates it.
fn picture_size() -> Option<Size> {
    let (_, text) = location::query().into_iter().rfind(|(key, _)| key == "picture")?;
    let mut numbers = text.split(',').map(|number| number.parse::<u16>().ok().filter(|&px| px > 0).map(f64::from));
    Some(Size::new(numbers.next()??, numbers.next()??))
}

/// The page's router, from the context.
pub fn use_router() -> Router {
    expect_context::<Router>()
}
