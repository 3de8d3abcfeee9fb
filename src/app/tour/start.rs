//! The ways to start a tour: from an address, a link, a file or a menu. Each first loads the code that the tour needs.

use lab::InputError;
use player::tour::Autoplay;
use session::TourEntry;
use tours::{Player, TourError, link};

use super::address::{self, Origin};
use super::{TourEvent, Tours, ids};
use crate::loader::{LoadFailure, Resource, read_picture, read_tour};
use crate::platform::{files, focus, hooks, location, net};

/// The largest file that the page opens. An animated SVG is far larger than a run or a scenario.
pub const FILE_BYTES_MAX: f64 = 4.0 * 1024.0 * 1024.0;

fn is_picture(name: &str, text: &str) -> bool {
    name.ends_with(".svg") || figures::animation::is_svg(text)
}

impl Tours {
    /// Starts the tour that the page's address names, if it names one.
    pub(in crate::app) fn open_address(self, name: Option<&str>, fragment: &str) {
        if link::looks_like_tour(fragment) {
            return self.start_from_link(fragment);
        }
        let Some(name) = name else { return };
        if ![".toml", ".netsplit", ".svg"].iter().any(|ending| name.ends_with(ending)) {
            return self.start_built_in(name, |_| Origin::Address);
        }

        let path = name.to_owned();
        net::fetch_text(name, move |text| match text {
            Ok(text) if is_picture(&path, &text) => self.open_picture(path, text, Origin::Address),
            Ok(text) => self.load_and_start(&path, text, Origin::Address),
            Err(problem) => self.app.notices.report(format!("tour: {path} {problem}")),
        });
    }

    /// Starts the tour in a fragment. Returns false if the fragment is not a tour.
    pub fn open_fragment(self, fragment: &str) -> bool {
        if !link::looks_like_tour(fragment) {
            return false;
        }
        self.app.notices.clear();
        self.start_from_link(fragment);
        true
    }

    /// From now on, opens a file that is dropped on the page.
    pub(in crate::app) fn open_dropped_files(self) {
        files::on_drop(FILE_BYTES_MAX, move |file| match file {
            Ok((name, text)) => self.open_file(name, text),
            Err(problem) => self.app.notices.report(problem),
        });
    }

    /// Opens a file with a scenario, an animated SVG or a run. `name` is for error messages.
    pub fn open_file(self, name: String, text: String) {
        if is_picture(&name, &text) {
            self.app.notices.clear();
            return self.open_picture(name, text, Origin::Text);
        }

        // A file with a link to a run is plain text too.
        let names_lab = scenario::is_scenario(&text) && scenario::lab_of(catalog::catalog(), &text).is_some();
        if names_lab || name.ends_with(".netsplit") {
            self.app.notices.clear();
            self.load_and_start(&name, text, Origin::Text);
        } else {
            self.app.open_file(name, text);
        }
    }

    /// Starts a built-in tour that the user has chosen on the page.
    pub fn choose(self, id: &str) {
        self.app.notices.clear();
        self.start_built_in(id, Origin::Chosen);
    }

    /// Enters a step of the tour with this text, whose lab is loaded. If that tour is not running, it starts.
    pub(in crate::app) fn enter_step_of(self, text: &str, index: usize) -> Result<(), InputError> {
        if self.step.with_untracked(Option::is_some) && self.text.with_value(|running| running == text) {
            self.send(TourEvent::Enter(index));
        } else {
            let reader = self.read(text).map_err(|error| error.as_input())?;
            self.open(reader, text, Origin::Text, index, Autoplay::Off);
        }
        Ok(())
    }

    /// Opens the source of an animated SVG. Only JavaScript can read a TOML fence, so an add-on opens that.
    fn open_picture(self, name: String, svg: String, origin: Origin) {
        let open = move || match read_picture(&svg) {
            Ok(source) if scenario::is_scenario(&source) => self.load_and_start(&name, source, origin),
            Ok(source) => hooks::start_addon_with("open-fence", &source),
            Err(error) => self.app.notices.report(format!("{name}: {error}")),
        };
        self.app.loader.request(Resource::PictureReader, open, drop);
    }

    fn start_from_link(self, fragment: &str) {
        match link::decode(fragment) {
            Ok(text) => self.load_and_start("tour", text, Origin::Address),
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    fn start_built_in(self, id: &str, origin: fn(&'static str) -> Origin) {
        match catalog::catalog().find_tour(id) {
            Ok(tour) => {
                let start = move || self.start(tour.id, tour.text().unwrap_or_default(), origin(tour.id));
                self.with_built_in(tour, start, drop);
            }
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    /// Loads the text of a built-in tour and its lab, then calls `act`.
    pub(in crate::app) fn with_built_in(
        self,
        tour: &'static TourEntry,
        act: impl FnOnce() + 'static,
        on_failure: impl FnOnce(LoadFailure) + 'static,
    ) {
        match catalog::catalog().find(tour.lab) {
            Ok(lab) => self.app.loader.request(Resource::Tour { tour, lab }, act, on_failure),
            Err(error) => self.app.notices.report(error.to_string()),
        }
    }

    /// Loads the lab of a tour's text, then starts the tour. `name` is for error messages.
    fn load_and_start(self, name: &str, text: String, origin: Origin) {
        let name = name.to_owned();
        self.app.loader.request(Resource::of_tour(&text), move || self.start(&name, &text, origin), drop);
    }

    /// Starts a tour whose lab is loaded. A chosen tour plays and takes the focus, and one that the reader returns to plays.
    fn start(self, name: &str, text: &str, origin: Origin) {
        let options = catalog::address::read(&location::query(), "");
        let reader = match self.read(text) {
            Ok(reader) => reader,
            Err(error) => {
                self.app.notices.report(error.report(name));
                // The editor shows the whole text, with a fix at each error.
                let is_story = scenario::is_scenario(text) && scenario::lab_of(catalog::catalog(), text).is_some();
                if is_story && !options.embedded {
                    hooks::start_addon_with("make", text);
                }
                return;
            }
        };

        let step = if origin == Origin::Address { self.address.step(reader.tour()) } else { None };
        let is_chosen = matches!(origin, Origin::Chosen(_));
        let autoplay = if is_chosen || step.is_some() && address::is_resumed() {
            Autoplay::Step
        } else if options.paused || options.embedded {
            // In an embed, the figure add-on starts a scenario once it is in view.
            Autoplay::Off
        } else {
            Autoplay::Scenario
        };

        self.open(reader, text, origin, step.unwrap_or(0), autoplay);
        if is_chosen {
            focus::when_rendered(ids::NEXT);
        }
    }

    /// Parses and plans a tour, with the names in the address.
    pub(super) fn read(self, text: &str) -> Result<Player, TourError> {
        let mut tour = read_tour(text)?;
        if address::has_names_for(&tour) {
            for (id, name) in catalog::address::with_prefix(&location::query(), "name.") {
                if let Err(error) = tour.set_name(&id, &name) {
                    self.app.notices.report(error.to_string());
                }
            }
        }
        Player::new(tour)
    }

    /// Hands a tour to the control.
    pub(super) fn open(self, reader: Player, text: &str, origin: Origin, step: usize, autoplay: Autoplay) {
        // The control needs a player, and the page has none if its first lab failed to load.
        if self.app.current_run().is_none() {
            self.app.show(reader.tour().run(), None);
        }

        self.address.claim(reader.tour(), origin, step);
        self.text.set_value(text.to_owned());
        self.send(TourEvent::Start { reader: Box::new(reader), step, autoplay });
    }
}
