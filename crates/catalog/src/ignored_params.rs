//! Finds the parameters of an address that would have no effect, because another part of it decides the same thing.

use lab::InputError;
use session::link;

use crate::address::{Chrome, StartupOptions};

/// The parameters that set up a new run. Only the part of a key before its dot counts.
const SET_UP: [&str; 4] = ["variant", "seed", "set", "sites"];

/// The parameters that make the page a figure, as in `assets/boot.js`.
const FIGURE: [&str; 9] = ["step", "caption", "loop", "guide", "at", "until", "do", "try", "picture"];

/// An address, with what [`crate::address::read`] has made of it.
struct Address<'a> {
    query: &'a [(String, String)],
    options: &'a StartupOptions,
    has_tour_fragment: bool,
}

impl Address<'_> {
    fn value(&self, key: &str) -> Option<&str> {
        let (_, value) = self.query.iter().rfind(|(known, _)| known == key)?;
        Some(value.as_str()).filter(|value| !value.is_empty())
    }

    fn has_tour(&self) -> bool {
        self.has_tour_fragment || self.options.tour.is_some()
    }

    /// Whether a tour is opened as a figure, which takes a start time, a speed and lenses. An embedded scenario always is.
    fn may_be_figure(&self) -> bool {
        let may_be_scenario = self.has_tour_fragment || self.options.tour.as_ref().is_some_and(|it| it.contains('.'));
        FIGURE.iter().any(|key| self.value(key).is_some()) || self.options.embedded && may_be_scenario
    }

    fn can_show_lenses(&self) -> bool {
        let is_unguided = matches!(self.value("guide"), Some("0" | "false"));
        self.options.chrome == Chrome::Full || is_unguided && self.value("chrome").is_none()
    }

    /// Returns why a parameter has no effect, if it has none.
    fn objection(&self, name: &str) -> Option<&'static str> {
        let options = self.options;
        let is_set_up = SET_UP.contains(&name);
        let is_challenge = options.challenge.is_some();
        let opens_challenge = is_challenge && !options.linked;

        if options.recording.is_some() && (is_set_up || matches!(name, "name" | "compare" | "tour" | "challenge")) {
            Some("cannot be combined with a recording")
        } else if is_challenge && name == "tour"
            || opens_challenge && (is_set_up || matches!(name, "name" | "compare" | "t" | "speed" | "lens"))
        {
            Some("cannot be combined with a challenge")
        } else if self.has_tour_fragment && name == "tour" || self.has_tour() && (is_set_up || name == "compare") {
            Some("cannot be combined with a tour or a scenario")
        } else if self.has_tour() && !self.may_be_figure() && matches!(name, "t" | "speed" | "lens") {
            Some("applies to a tour only together with step")
        } else if options.linked && (is_set_up || name == "tour") {
            Some("cannot be combined with a link to a run")
        } else if name == "compare" && options.home {
            Some("needs a lab or a link to a run")
        } else if name == "compare" && options.compare.as_deref() != self.value("compare") {
            Some("cannot be combined with a link that compares two systems")
        } else if name == "at" && self.value("t").is_some() {
            Some("cannot be combined with t")
        } else if name == "lens" && !self.can_show_lenses() {
            Some("needs the full controls, or a figure without a guide and without controls")
        } else {
            None
        }
    }
}

/// Returns an error for each part of an address that would have no effect.
#[must_use]
pub fn find(query: &[(String, String)], fragment: &str, options: &StartupOptions) -> Vec<String> {
    let address = Address { query, options, has_tour_fragment: tours::link::looks_like_tour(fragment) };
    let mut errors = Vec::new();
    for (key, _) in query.iter().filter(|(_, value)| !value.is_empty()) {
        let name = key.split('.').next().unwrap_or_default();
        errors.extend(address.objection(name).map(|problem| InputError::new(key.as_str(), problem)));
    }

    if options.recording.is_some() && (address.has_tour_fragment || link::looks_like_link(fragment)) {
        errors.push(InputError::new("link", "cannot be combined with a recording"));
    } else if options.challenge.is_some() && address.has_tour_fragment {
        errors.push(InputError::new("challenge", "cannot be combined with a tour or a scenario"));
    }
    errors.iter().map(ToString::to_string).collect()
}
