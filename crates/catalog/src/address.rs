//! Parses the page's URL: which run to open and how to display it.
//!
//! Unknown parameters are ignored. An invalid value is reported on the page and falls back to its
//! default.
//!
//! Parsing has two stages: [`read`] parses the parameters and finds the lab, and [`StartupOptions::read_run`] builds the
//! run once that lab's code has loaded.

use lab::InputError;
use lab::commands::{TIME_US_MAX, parse_duration};
use lab::input::error::Quoted;
use lab::input::json;
use session::run::check_seed;
use session::{LabListing, Run, link};
use view::Picture;

use crate::catalog;
use crate::destination::{Destination, Page};

/// The minimum and maximum speed, in simulated seconds per real second.
pub const SPEED_RANGE: (f64, f64) = (0.001, 1_000.0);

/// The lab that opens when the URL names none.
const DEFAULT_LAB: &str = "raft-election";

const DEFAULT_SEED: u64 = 1;

/// The amount of UI shown around the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chrome {
    /// The whole UI.
    Full,
    /// The stage and the time controls.
    Minimal,
    /// Only the stage.
    None,
}

/// The startup options parsed from the URL.
pub struct StartupOptions {
    /// The lab to open.
    pub lab: &'static LabListing,
    /// The id or alias by which the address names it.
    lab_name: String,
    /// The requested run, which cannot be validated until the lab's code has loaded.
    request: RunRequest,
    /// Whether to show the home page: the URL names no lab, run, tour or challenge, and asks for neither an
    /// embed nor a presentation.
    pub home: bool,
    /// The list to show in place of the home page, if any.
    pub page: Page,
    /// Whether the lab gets the names of its opening, and drags change latency.
    is_plain: bool,
    /// Whether a new run gets sites.
    has_sites: bool,
    /// The custom names for the run. A tour takes them from the address itself.
    names: Vec<(String, String)>,
    /// The ids of the lenses to open.
    pub lenses: Option<Vec<String>>,
    /// The stage view to show.
    pub picture: Option<Picture>,
    /// The unparsed `compare` parameter: how a second, side-by-side run differs from this one.
    pub compare: Option<String>,
    /// The tour to start.
    pub tour: Option<String>,
    /// The challenge to start, as `LAB/ID`.
    pub challenge: Option<String>,
    /// The path of a ShiViz log to show, relative to the page.
    pub log: Option<String>,
    /// The path of a test's recording to show, relative to the page.
    pub recording: Option<String>,
    /// Whether the page is embedded in another page.
    pub embedded: bool,
    /// The amount of UI around the stage.
    pub chrome: Chrome,
    /// Whether to start in presentation mode.
    pub present: bool,
    /// Whether to show engine diagnostics.
    pub debug: bool,
    /// Whether the run came from a link. A linked run never autoplays.
    pub linked: bool,
    /// The initial time, in µs.
    pub time_us: Option<u64>,
    /// Whether to start paused.
    pub paused: bool,
    /// Simulated seconds per real second.
    pub speed: Option<f64>,
    /// `light` or `dark`. `None` follows the system theme.
    pub theme: Option<&'static str>,
    /// Error messages for the invalid parts of the URL.
    pub problems: Vec<String>,
}

/// The run that a URL requests.
enum RunRequest {
    /// A run link.
    Linked { text: String },
    /// A new run. The variant and settings are validated once the lab's code has loaded.
    Fresh { variant: Option<String>, seed: u64, settings: Vec<(String, String)> },
}

impl StartupOptions {
    /// Builds the run. An invalid link, variant or setting is added
    /// to the problems and falls back to the lab's defaults.
    ///
    /// # Errors
    ///
    /// Fails if the lab's code has not loaded.
    pub fn read_run(&mut self) -> Result<Run, InputError> {
        let mut run = self.read_unnamed_run()?;
        if self.is_plain {
            // A plain opening follows its guide, which is not about the algorithm that an alias may select.
            let plain = crate::opening_run(run.entry)?.into_plain()?;
            if plain.alias_changes(&self.lab_name).is_empty() {
                run = plain;
            }
        }
        if self.picture == Some(Picture::Ring) && run.entry.info.opening.picture != Picture::Ring {
            self.problems.push(format!("stage: {} has no ring", run.entry.info.id));
            self.picture = None;
        }
        for (id, name) in &self.names {
            if let Err(error) = run.set_name(id, name) {
                self.problems.push(error.to_string());
            }
        }
        Ok(run)
    }

    fn read_unnamed_run(&mut self) -> Result<Run, InputError> {
        let entry = self.lab.entry()?;
        let mut fresh = Run::of_entry(entry);
        let mut report = |error: InputError| self.problems.push(error.to_string());
        match &self.request {
            RunRequest::Fresh { variant, seed, settings } => {
                fresh.seed = *seed;
                match variant.as_deref().map(|id| entry.info.variant(id)) {
                    Some(Ok(known)) => fresh.variant = known,
                    Some(Err(error)) => report(error),
                    // An address that describes a run keeps the default variant.
                    None if settings.is_empty() && *seed == DEFAULT_SEED && self.compare.is_none() => {
                        fresh = crate::opening_run(entry)?;
                    }
                    None => fresh.settings = Run::of_opening(entry)?.settings,
                }

                if self.has_sites {
                    fresh.with_opening_sites().map_or_else(&mut report, |with_sites| fresh = with_sites);
                }
                fresh.select_alias(&self.lab_name);
                for (key, value) in settings {
                    if let Err(error) = fresh.set(key, value) {
                        report(error);
                    } else if let Some(problem) = fresh.overridden_by_sites(key) {
                        report(InputError::new(format!("set.{key}"), problem));
                    } else if fresh.ignores_setting(key) && entry.info.opening.settings.iter().all(|it| it.0 != key) {
                        // An address that was written from a run may repeat the opening's settings.
                        report(fresh.ignored_setting_error(key));
                    }
                }
                if let Err(error) = fresh.fit_identifiers() {
                    report(error);
                    fresh.settings.identifiers.clear();
                }
                Ok(fresh)
            }
            RunRequest::Linked { text } => Ok(Run::from_text(catalog(), text).unwrap_or_else(|error| {
                report(error);
                fresh
            })),
        }
    }
}

/// Parses a URL's query parameters and fragment.
///
/// # Panics
///
/// Panics if the default lab is not in the catalog.
#[must_use]
pub fn read(query: &[(String, String)], fragment: &str) -> StartupOptions {
    let mut problems = Vec::new();
    let value = |key: &str| query.iter().rev().find(|(known, _)| known == key).map(|(_, value)| value.as_str());
    let mut report = |error: InputError| problems.push(error.to_string());

    let is_linked = link::looks_like_link(fragment);
    let (lab, request) = if is_linked {
        let Some(lab) = Run::lab_of(catalog(), &fragment.into()) else {
            // The link names no known lab, so the query alone decides what opens.
            let mut plain = read(query, "");
            plain.problems.splice(..0, Run::from_text(catalog(), fragment).err().map(|error| error.to_string()));
            return plain;
        };
        (Ok(lab), RunRequest::Linked { text: fragment.to_owned() })
    } else {
        // A challenge, a built-in tour or a linked scenario determines which lab to load.
        let challenge_lab = value("challenge").and_then(|id| Some(catalog().find(id.split_once('/')?.0).ok()?.card.id));
        let tour_lab = value("tour").and_then(|id| catalog().find_tour(id).ok()).map(|tour| tour.lab);
        let named =
            challenge_lab.or(value("lab")).or(tour_lab).or_else(|| scenario_lab(fragment)).unwrap_or(DEFAULT_LAB);
        let lab = catalog().find(named).or_else(|error| {
            report(error);
            catalog().find(DEFAULT_LAB)
        });
        let mut seed = DEFAULT_SEED;
        if let Some(text) = value("seed") {
            let number = text.parse();
            let number = number.map_err(|_| InputError::expected("seed", "a whole number", Quoted(text)));
            match number.and_then(check_seed) {
                Ok(number) => seed = number,
                Err(error) => report(error),
            }
        }
        let (variant, settings) = (value("variant").map(str::to_owned), with_prefix(query, "set."));
        (lab, RunRequest::Fresh { variant, seed, settings })
    };
    let lab = lab.expect("the default lab is in the catalogue");

    let time_us = value("t").and_then(|text| {
        let time_us = parse_duration(text).filter(|&us| us <= TIME_US_MAX);
        if time_us.is_none() {
            report(InputError::expected("t", "a time like 250ms or 3.2s", Quoted(text)));
        }
        time_us
    });
    let speed = value("speed").and_then(|text| match json::number(text).filter(|&speed| check_speed(speed).is_ok()) {
        Some(speed) => Some(speed),
        None => {
            let (slowest, fastest) = SPEED_RANGE;
            report(InputError::expected("speed", format!("a number from {slowest} to {fastest}"), Quoted(text)));
            None
        }
    });
    let theme = match value("theme") {
        None | Some("auto") => None,
        Some("light") => Some("light"),
        Some("dark") => Some("dark"),
        Some(other) => {
            report(InputError::expected("theme", "light, dark or auto", Quoted(other)));
            None
        }
    };
    let picture = value("stage").and_then(|name| {
        let picture = Picture::parse(name);
        if picture.is_none() {
            let known: Vec<_> = Picture::ALL.into_iter().map(Picture::id).collect();
            report(InputError::expected("stage", format!("one of {}", known.join(", ")), Quoted(name)));
        }
        picture
    });
    let mut flag = |key: &str| match value(key) {
        None | Some("0") => false,
        Some("1") => true,
        Some(other) => {
            report(InputError::expected(key, "0 or 1", Quoted(other)));
            false
        }
    };
    let [paused, embedded, present, debug, has_sites] = ["paused", "embed", "present", "debug", "sites"].map(&mut flag);
    let chrome = match value("chrome") {
        None if embedded => Chrome::Minimal,
        None | Some("full") => Chrome::Full,
        Some("minimal") => Chrome::Minimal,
        Some("none") => Chrome::None,
        Some(other) => {
            report(InputError::expected("chrome", "full, minimal or none", Quoted(other)));
            if embedded { Chrome::Minimal } else { Chrome::Full }
        }
    };
    let list = |text: &str| text.split(',').map(str::trim).filter(|part| !part.is_empty()).map(String::from).collect();
    let named = |key: &str| value(key).filter(|text| !text.is_empty()).map(String::from);
    let (tour, challenge, compare) = (named("tour"), named("challenge"), named("compare"));
    let compare = link::earlier_system(fragment).or(compare);
    let recording = named("recording");
    let is_tour = tour.is_some() || tours::link::looks_like_tour(fragment);
    let home = !is_linked
        && !is_tour
        && challenge.is_none()
        && recording.is_none()
        && value("lab").is_none()
        && !has_sites
        && !embedded
        && !present;
    StartupOptions {
        lab,
        lab_name: value("lab").filter(|_| !is_linked && challenge.is_none()).unwrap_or_default().to_owned(),
        request,
        home,
        page: read_page(value("page")),
        is_plain: !is_linked && !is_tour && !is_authored(query),
        has_sites,
        names: if is_tour { Vec::new() } else { with_prefix(query, "name.") },
        lenses: value("lens").map(list),
        picture,
        compare,
        tour,
        challenge,
        log: named("log"),
        recording,
        embedded,
        chrome,
        present,
        debug,
        linked: is_linked,
        time_us,
        paused,
        speed,
        theme,
        problems,
    }
}

fn scenario_lab(fragment: &str) -> Option<&'static str> {
    let text = tours::link::decode(fragment).ok().filter(|text| scenario::is_scenario(text))?;
    Some(scenario::lab_of(catalog(), &text)?.card.id)
}

/// An unknown id is no error, because other software adds a `page` to addresses too.
fn read_page(id: Option<&str>) -> Page {
    Page::LISTS.into_iter().find(|page| page.id() == id).unwrap_or(Page::Home)
}

/// The parameters that set up a run, a moment or a lesson, which an author's prose or script may rely on. An address with one of
/// them is no plain opening. Only the part of a key before its dot counts.
pub const AUTHORED_PARAMS: [&str; 18] = [
    "variant",
    "sites",
    "seed",
    "set",
    "name",
    "t",
    "paused",
    "compare",
    "challenge",
    "recording",
    "experiment",
    "edit",
    "at",
    "until",
    "loop",
    "do",
    "try",
    "caption",
];

fn is_authored(query: &[(String, String)]) -> bool {
    query.iter().filter_map(|(key, _)| key.split('.').next()).any(|key| AUTHORED_PARAMS.contains(&key))
}

/// The parameters whose keys start with a prefix, without that prefix.
#[must_use]
pub fn with_prefix(query: &[(String, String)], prefix: &str) -> Vec<(String, String)> {
    query.iter().filter_map(|(key, value)| Some((key.strip_prefix(prefix)?.into(), value.clone()))).collect()
}

/// Display parameters, which are preserved when navigating to another lab.
const DISPLAY_PARAMS: [&str; 6] = ["theme", "paused", "embed", "chrome", "present", "debug"];

/// The parameters that are neither authored nor for display.
const OTHER_PARAMS: [&str; 15] = [
    "lab", "page", "q", "picture", "speed", "lens", "stage", "tour", "step", "guide", "make", "host", "talk",
    "history", "log",
];

/// Whether the page reads a parameter. Other sites add their own to a link, such as `utm_source`.
#[must_use]
pub fn is_param(key: &str) -> bool {
    let name = key.split('.').next().unwrap_or_default();
    AUTHORED_PARAMS.contains(&name) || DISPLAY_PARAMS.contains(&name) || OTHER_PARAMS.contains(&name)
}

/// Builds the query string for a lab, or for the home page, preserving the display parameters of
/// `query`.
#[must_use]
pub fn query_for_lab(lab: Option<&str>, query: &[(String, String)]) -> String {
    with_display_params(lab.map(|lab| format!("lab={lab}")), query)
}

/// Builds the query string for a challenge, preserving the display parameters of `query`.
#[must_use]
pub fn query_for_challenge(id: &str, query: &[(String, String)]) -> String {
    with_display_params(Some(format!("challenge={id}")), query)
}

/// Builds the relative address of a destination, preserving the display parameters of `query`. It may be empty for the home page.
#[must_use]
pub fn of(destination: Destination, query: &[(String, String)]) -> String {
    match destination {
        Destination::Page(page) => with_display_params(page.id().map(|id| format!("page={id}")), query),
        Destination::Lab(id) => query_for_lab(Some(id), query),
        Destination::Tour(id) => with_display_params(Some(format!("tour={id}")), query),
        Destination::Challenge(id) => query_for_challenge(id, query),
        Destination::Course(id, None) => format!("courses/{id}/"),
        Destination::Course(id, Some(section)) => format!("courses/{id}/#{section}"),
        Destination::Article(id) => format!("articles/{id}/"),
        Destination::ScenarioEditor => with_display_params(Some(format!("lab={DEFAULT_LAB}&make=last")), query),
        Destination::Sites => with_display_params(Some(format!("lab={DEFAULT_LAB}&sites=1")), query),
        Destination::Scenario(text) => {
            let fragment = tours::link::encode_verbatim(text).unwrap_or_default();
            format!("./{}{fragment}", with_display_params(None, query))
        }
    }
}

fn with_display_params(first: Option<String>, query: &[(String, String)]) -> String {
    let kept = query.iter().filter(|(key, _)| DISPLAY_PARAMS.contains(&key.as_str()));
    let mut parts: Vec<String> = first.into_iter().collect();
    // The values come from a URL and are not escaped here. Every valid one is alphanumeric.
    let plain = |value: &str| value.chars().all(|character| character.is_ascii_alphanumeric());
    parts.extend(kept.filter(|(_, value)| plain(value)).map(|(key, value)| format!("{key}={value}")));
    if parts.is_empty() { String::new() } else { format!("?{}", parts.join("&")) }
}

/// Validates a playback speed.
///
/// # Errors
///
/// Fails if the speed is not a number within [`SPEED_RANGE`].
pub fn check_speed(speed: f64) -> Result<f64, InputError> {
    let (slowest, fastest) = SPEED_RANGE;
    if speed.is_finite() && (slowest..=fastest).contains(&speed) {
        return Ok(speed);
    }
    Err(InputError::expected("speed", format!("a number from {slowest} to {fastest}"), speed))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open(query: &[(&str, &str)], fragment: &str) -> StartupOptions {
        let query: Vec<_> = query.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        read(&query, fragment)
    }

    #[test]
    fn bare_url_opens_the_default_lab() {
        let mut opening = open(&[], "");
        assert_eq!(opening.lab.card.id, DEFAULT_LAB);
        assert_eq!((opening.read_run().unwrap().seed, opening.paused, opening.linked), (1, false, false));
        assert!(opening.problems.is_empty());
    }

    #[test]
    fn documented_parameters_are_known_and_tracking_parameters_are_not() {
        let (_, section) = include_str!("../../../docs/PAGE-API.md").split_once("## The address").unwrap();
        let rows = section.lines().take_while(|line| !line.starts_with("## ")).filter(|line| line.starts_with("| `"));
        let keys: Vec<_> = rows.flat_map(|row| row.split('|').nth(1).unwrap().split('`').skip(1).step_by(2)).collect();
        assert!(keys.contains(&"set.KEY"), "{keys:?}");
        for key in keys {
            assert!(is_param(key), "{key}");
        }
        assert!(!is_param("utm_source") && !is_param("ref"));
    }

    #[test]
    fn parses_home_page_and_display_options() {
        assert!(open(&[("theme", "dark"), ("paused", "1")], "").home);
        for query in [("lab", "raft-log"), ("embed", "1"), ("present", "1"), ("tour", "x")] {
            assert!(!open(&[query], "").home, "{query:?}");
        }
        assert_eq!(open(&[("embed", "1")], "").chrome, Chrome::Minimal);
        assert_eq!(open(&[("embed", "1"), ("chrome", "full")], "").chrome, Chrome::Full);
        assert_eq!(open(&[("stage", "space-time")], "").picture, Some(Picture::SpaceTime));
        let unknown = open(&[("stage", "map")], "");
        assert_eq!((unknown.picture, unknown.problems.len()), (None, 1));
        assert!(unknown.problems[0].contains("ring, space-time, network"), "{:?}", unknown.problems);
        assert_eq!(open(&[("lens", "log, checks,")], "").lenses, Some(vec!["log".to_owned(), "checks".to_owned()]));
    }

    #[test]
    fn a_list_has_an_address_and_gives_way_to_a_lab() {
        for page in Page::LISTS {
            let address = of(Destination::Page(page), &[]);
            let opening = open(&[address[1..].split_once('=').unwrap()], "");
            assert_eq!((opening.home, opening.page), (true, page));
        }
        assert!(!open(&[("page", "paths"), ("lab", "cap")], "").home);
        let unknown = open(&[("page", "2")], "");
        assert_eq!((unknown.page, unknown.problems.len()), (Page::Home, 0));
    }

    #[test]
    fn a_setting_that_the_sites_override_is_reported() {
        let problems = |key, value| {
            let mut opening = open(&[("lab", "raft-log"), ("sites", "1"), (key, value)], "");
            opening.read_run().unwrap();
            opening.problems
        };
        assert_eq!(problems("set.nodes", "9"), ["set.nodes: the sites set nodes to 5, so the value 9 has no effect"]);
        assert_eq!(problems("set.clients", "1").len(), 1);
        assert!(problems("set.nodes", "5").is_empty());
        assert!(problems("set.latency-ms", "9").is_empty());
    }

    #[test]
    fn built_in_tour_and_alias_resolve_to_their_lab() {
        assert_eq!(open(&[("tour", "one-server-leaves")], "").lab.card.id, "hash-ring");
        assert_eq!(open(&[("tour", "lessons/mine.toml")], "").lab.card.id, DEFAULT_LAB);
        assert_eq!(open(&[("tour", "one-server-leaves"), ("lab", "raft-log")], "").lab.card.id, "raft-log");
        let opening = open(&[("lab", "2pc")], "");
        assert_eq!((opening.lab.card.id, opening.problems.len()), ("two-phase-commit", 0));
    }

    #[test]
    fn only_the_plain_address_of_own_node_opens_the_bug_hunt() {
        let run = |extra| open(&[("lab", "own-node"), extra], "").read_run().unwrap();
        for extra in [("theme", "dark"), ("embed", "1")] {
            assert_eq!(run(extra).variant.id, "broadcast-template");
        }
        for extra in [("seed", "7"), ("set.nodes", "5")] {
            assert_eq!(run(extra).variant.id, "correct", "{extra:?}");
        }
        assert_eq!(run(("seed", "7")).seed, 7);
    }

    #[test]
    fn a_challenge_resolves_to_its_lab() {
        for query in [&[("challenge", "race/end-at-two")][..], &[("challenge", "race/end-at-two"), ("lab", "paxos")]] {
            let opening = open(query, "");
            assert_eq!((opening.lab.card.id, opening.home), ("race", false));
            assert_eq!(opening.challenge.as_deref(), Some("race/end-at-two"));
        }
        assert_eq!(query_for_challenge("race/end-at-two", &[]), "?challenge=race/end-at-two");
    }

    #[test]
    fn navigation_preserves_display_params() {
        let query = [("lab", "raft-log"), ("seed", "7"), ("theme", "dark"), ("embed", "<x>")];
        let query = query.map(|(key, value)| (key.to_owned(), value.to_owned()));
        assert_eq!(query_for_lab(Some("raft-election"), &query), "?lab=raft-election&theme=dark");
        assert_eq!(query_for_lab(None, &query[..2]), "");
    }

    #[test]
    fn link_overrides_run_params_but_not_display_params() {
        let mut run = Run::of_lab(catalog(), DEFAULT_LAB).unwrap();
        run.set_seed(9).unwrap();
        let mut opening = open(&[("seed", "4"), ("theme", "dark"), ("t", "1.5s")], &link::encode(&run).unwrap());
        assert_eq!(opening.read_run().unwrap().seed, 9);
        assert_eq!((opening.linked, opening.theme, opening.time_us), (true, Some("dark"), Some(1_500_000)));
    }

    #[test]
    fn each_bad_value_is_reported_and_falls_back() {
        let query = [
            ("lab", "raft"),
            ("variant", "x"),
            ("seed", "-1"),
            ("set.nodes", "99"),
            ("t", "soon"),
            ("speed", "0"),
            ("theme", "blue"),
            ("paused", "yes"),
            ("embed", "true"),
            ("chrome", "some"),
            ("utm_source", "ignored"),
        ];
        let mut opening = open(&query, "#v1.broken");
        assert_eq!(opening.problems.len(), 9, "before the lab's code is there nobody knows its variants");
        let run = opening.read_run().unwrap();
        let places: Vec<_> = opening.problems.iter().map(|problem| problem.split(':').next().unwrap()).collect();
        assert_eq!(
            places,
            ["link", "lab", "seed", "t", "speed", "theme", "paused", "embed", "chrome", "variant", "set.nodes"]
        );
        assert_eq!(run.to_json(), Run::of_lab(catalog(), DEFAULT_LAB).unwrap().to_json());
    }
}
