//! What the page has once, however many runs are open on it: which run that is, the way to another one, what went wrong,
//! the theme.
//!
//! A run is opened in two steps, because a lab's code may have to come first: the code is fetched, and then the run
//! takes the place of the one before. Until then that one stays as it is, and goes on. Of several that somebody asks
//! for the newest counts. When the code does not come, the page says so and offers to try again. A run cannot even be
//! read without its lab's code, so whoever has the text of one asks which lab it is about, fetches, and reads then.

use catalog::address::{Chrome, Opening};
use lab::InputError;
use leptos::prelude::*;
use leptos::task::spawn_local;
use serde_json::Value;
use session::{LabListing, LoadError, Run, TourEntry};
use view::lens::LensKind;
use view::pane::RunAt;

use crate::codec::{Codec, codec, missing};
use crate::components::parts;
use crate::components::tour::guide::Guide;
use crate::notices::Notices;
use crate::platform::{api, chunks, dom, hooks, location, media, net, timers};
use crate::playground::{Playground, read_contrast};
use crate::reactive::{RwSignal, StoredValue};
use crate::signals::Signals;

/// How long the code of a lab may take before the page says that it is loading, in ms.
const SLOW_MS: f64 = 250.0;
/// A tab keeps no larger run than this.
const KEPT_BYTES_MAX: usize = 1 << 20;
/// How long a demonstration plays before it gets to the point, in real seconds.
const DEMONSTRATION_S: f64 = 4.0;

/// Why a run that somebody asked for does not open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// Something else was asked for since.
    Superseded,
    /// The code of its lab is not there.
    Failed(String),
}

/// What is shown while the code of a lab, or the text of a tour, is on its way, or does not come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// The lab, or the tour.
    pub title: &'static str,
    /// What went wrong, if it did.
    pub problem: Option<String>,
}

/// What somebody has asked for, until it is there.
struct Errand {
    /// Which attempt it is, among all.
    attempt: u32,
    wanted: Wanted,
    /// Opens it; a tour is given what leads through it.
    open: Box<dyn FnOnce(Option<Guide>)>,
    /// Hears once why nothing comes of it, or not yet.
    refused: Option<Box<dyn FnOnce(Refusal)>>,
}

/// What has to be fetched.
#[derive(Clone, Copy)]
enum Wanted {
    /// The code of a lab.
    Lab(&'static LabListing),
    /// The text of a tour on the shelf, what leads through it, and the code of its lab.
    Tour(&'static TourEntry, &'static LabListing),
    /// What leads through a tour whose text is there.
    Guide,
    /// What reads runs.
    Codec,
}

impl Wanted {
    /// What people call it.
    const fn title(self) -> &'static str {
        match self {
            Self::Lab(lab) => lab.card.title,
            Self::Tour(tour, _) => tour.title,
            Self::Guide => "The tour",
            Self::Codec => "The run",
        }
    }
}

/// The page's one desk; copies share it.
#[derive(Clone, Copy)]
pub struct Desk {
    /// Makes the signals that live as long as the page.
    pub signals: Signals,
    /// What went wrong with somebody's input.
    pub notices: Notices,
    /// The run that is open; none before the first one is there.
    pub playground: RwSignal<Option<Playground>>,
    /// Whether the run came in a link, and nobody has let it play yet.
    pub sent: RwSignal<bool>,
    /// Grows with each change of the theme.
    pub theme: RwSignal<u32>,
    /// What the page waits for.
    pub waiting: RwSignal<Option<Waiting>>,
    errand: StoredValue<Option<Errand>>,
    attempts: StoredValue<u32>,
    /// What the tab has kept of a run, until that is open again.
    returning: StoredValue<Option<String>>,
    /// What the run belongs to.
    owner: StoredValue<Option<Owner>>,
    /// Whether somebody looks at panes, so that what stands there comes with each lab.
    panes: StoredValue<bool>,
    /// The labs that were opened before that; one can go back to their runs.
    without_panes: StoredValue<Vec<&'static LabListing>>,
    /// Whether somebody works on netsplit itself.
    debug: bool,
}

impl Desk {
    /// An empty desk. Runs that are opened on it belong to what is around the call.
    pub fn new(debug: bool) -> Self {
        let signals = Signals::new();
        Self {
            signals,
            notices: Notices::new(signals),
            playground: signals.signal(None),
            sent: signals.signal(false),
            theme: signals.signal(0),
            waiting: signals.signal(None),
            errand: StoredValue::new(None),
            attempts: StoredValue::new(0),
            returning: StoredValue::new(None),
            owner: StoredValue::new(Owner::current()),
            panes: StoredValue::new(false),
            without_panes: StoredValue::new(Vec::new()),
            debug,
        }
    }

    /// The run that is open.
    pub fn open_run(self) -> Option<Playground> {
        self.playground.get_untracked()
    }

    /// Fetches the code of a lab, for whatever is to be opened with it. `refused` hears when nothing comes of it.
    pub fn fetch(
        self,
        lab: &'static LabListing,
        open: impl FnOnce() + 'static,
        refused: impl FnOnce(Refusal) + 'static,
    ) {
        self.send(Wanted::Lab(lab), move |_| open(), Some(Box::new(refused)));
    }

    /// Fetches the text of a tour on the shelf, what leads through it, and the code of its lab.
    pub fn fetch_tour(
        self,
        tour: &'static TourEntry,
        open: impl FnOnce(Guide) + 'static,
        refused: impl FnOnce(Refusal) + 'static,
    ) {
        match catalog::catalog().find(tour.lab) {
            Ok(lab) => self.send(Wanted::Tour(tour, lab), move |guide| guide.map_or((), open), Some(Box::new(refused))),
            Err(error) => self.notices.report(error.to_string()),
        }
    }

    /// Does something with what reads and writes runs, at once where that is there.
    pub fn with_codec(self, act: impl FnOnce(Codec) + 'static, refused: impl FnOnce(Refusal) + 'static) {
        match codec() {
            Some(codec) => act(codec),
            None => self.send(Wanted::Codec, move |_| codec().map_or((), act), Some(Box::new(refused))),
        }
    }

    /// Fetches what leads through tours.
    pub fn fetch_guide(self, open: impl FnOnce(Guide) + 'static, refused: impl FnOnce(Refusal) + 'static) {
        self.send(Wanted::Guide, move |guide| guide.map_or((), open), Some(Box::new(refused)));
    }

    fn send(
        self,
        wanted: Wanted,
        open: impl FnOnce(Option<Guide>) + 'static,
        refused: Option<Box<dyn FnOnce(Refusal)>>,
    ) {
        let errand = Errand { attempt: 0, wanted, open: Box::new(open), refused };
        let before = self.errand.try_update_value(|now| now.replace(errand)).flatten();
        if let Some(refused) = before.and_then(|before| before.refused) {
            refused(Refusal::Superseded);
        }
        self.attempt();
    }

    /// Tries anew what has failed.
    pub fn try_again(self) {
        self.attempt();
    }

    /// Leaves it at the run that is open.
    pub fn give_up(self) {
        self.errand.set_value(None);
        self.waiting.set(None);
    }

    fn attempt(self) {
        let attempt = self.attempts.get_value() + 1;
        self.attempts.set_value(attempt);
        let wanted = self.errand.try_update_value(|errand| {
            let errand = errand.as_mut()?;
            errand.attempt = attempt;
            Some(errand.wanted)
        });
        let Some(wanted) = wanted.flatten() else { return };
        self.wait(None);
        spawn_local(async move {
            let found = self.find(wanted).await;
            self.arrived(attempt, found);
        });
        timers::after_ms(SLOW_MS, move || {
            if self.is_on(attempt) && self.waiting.with_untracked(Option::is_none) {
                self.wait(Some(Waiting { title: wanted.title(), problem: None }));
            }
        });
    }

    async fn find(self, wanted: Wanted) -> Result<Option<Guide>, LoadError> {
        if let Wanted::Tour(tour, _) = wanted {
            chunks::fetch_tour(tour).await.map_err(LoadError)?;
        }
        let guide = match wanted {
            Wanted::Lab(_) => None,
            Wanted::Codec => {
                parts::load_codec().await?;
                None
            }
            Wanted::Tour(..) | Wanted::Guide => {
                let guide = parts::guide().await?;
                // A tour's conditions read the state of nodes.
                self.show_panes().await?;
                Some(guide)
            }
        };
        if let Wanted::Lab(lab) | Wanted::Tour(_, lab) = wanted {
            self.load(lab).await?;
            if self.panes.get_value() {
                Self::load_panes(lab).await?;
            } else {
                self.without_panes.update_value(|labs| labs.push(lab));
            }
        }
        Ok(guide)
    }

    /// Fetches the panes of the labs that were opened so far, and from now on with each lab.
    pub async fn show_panes(self) -> Result<(), LoadError> {
        self.panes.set_value(true);
        for lab in self.without_panes.get_value() {
            Self::load_panes(lab).await?;
        }
        Ok(())
    }

    async fn load_panes(lab: &'static LabListing) -> Result<(), LoadError> {
        lab.load_panes().await.map_err(|error| Self::why(lab, "_panes", error))
    }

    /// The code of a lab, as far as the page is concerned: all that opens runs comes through here.
    pub async fn load(self, lab: &'static LabListing) -> Result<(), LoadError> {
        if self.debug {
            hooks::before_load(lab.card.id).await.map_err(LoadError)?;
        }
        lab.load().await.map_err(|error| Self::why(lab, "", error))
    }

    /// Why a chunk of a lab has not come, in the words of who fetched it.
    fn why(lab: &LabListing, part: &str, error: LoadError) -> LoadError {
        chunks::load_problem(&(lab.card.id.replace('-', "_") + part)).map_or(error, LoadError)
    }

    fn is_on(self, attempt: u32) -> bool {
        self.errand.with_value(|errand| errand.as_ref().is_some_and(|errand| errand.attempt == attempt))
    }

    fn wait(self, waiting: Option<Waiting>) {
        if self.waiting.with_untracked(|now| *now != waiting) {
            self.waiting.set(waiting);
        }
    }

    fn arrived(self, attempt: u32, found: Result<Option<Guide>, LoadError>) {
        if !self.is_on(attempt) {
            return;
        }
        match found {
            Ok(guide) => {
                self.wait(None);
                if let Some(errand) = self.errand.try_update_value(Option::take).flatten() {
                    (errand.open)(guide);
                }
                // It may have asked for something else, such as the tour that the address names.
                if self.errand.with_value(Option::is_none) {
                    api::say_ready();
                }
            }
            Err(LoadError(problem)) => {
                let refused = self.errand.try_update_value(|errand| {
                    let errand = errand.as_mut()?;
                    Some((errand.wanted.title(), errand.refused.take()))
                });
                let Some((title, refused)) = refused.flatten() else { return };
                self.wait(Some(Waiting { title, problem: Some(problem.clone()) }));
                if let Some(refused) = refused {
                    refused(Refusal::Failed(problem));
                }
            }
        }
    }

    /// Shows a run whose code is there, at a time or where it is best seen first.
    pub fn show(self, run: &Run, time_us: Option<u64>) -> Playground {
        dom::mark_preset_settings(false);
        if let Some(playground) = self.open_run() {
            playground.contrast.set(None);
            playground.replace(run, time_us);
            return playground;
        }
        let owner = self.owner.get_value().unwrap_or_default();
        let playground = owner.with(|| {
            let playground = Playground::open(run, self.notices);
            provide_context(playground);
            playground
        });
        playground.go_to_start(time_us);
        self.playground.set(Some(playground));
        playground
    }

    /// Goes where an address leads; `then` happens when its run is there.
    pub fn visit(self, opening: Opening, then: impl FnOnce(&Opening) + 'static) {
        if opening.linked || opening.compare.is_some() {
            self.with_codec(move |codec| self.visit_lab(opening.with_link_read(codec.lab_of, codec.read), then), drop);
        } else {
            self.visit_lab(opening, then);
        }
    }

    /// Goes where an address leads whose lab is known.
    fn visit_lab(self, mut opening: Opening, then: impl FnOnce(&Opening) + 'static) {
        let lab = opening.lab;
        let say = move |opening: &Opening| {
            self.notices.problem.set((!opening.problems.is_empty()).then(|| opening.problems.join(" · ")));
        };
        say(&opening);
        let arrive = move || {
            let known = opening.problems.len();
            let run = match opening.read_run(|run| (codec().ok_or_else(missing)?.read)(run)) {
                Ok(run) => run,
                Err(error) => return self.notices.report(error.to_string()),
            };
            if opening.problems.len() != known {
                say(&opening);
            }
            self.signals.drop_stale_subscribers();
            let playground = self.show(&run, opening.time_us);
            playground.speed.set(opening.speed.unwrap_or(run.entry.info.speed));
            playground.picture.set(opening.picture.unwrap_or(run.entry.info.picture));
            if let Some(lenses) = &opening.lenses {
                playground.open_lenses(lenses);
            }
            if let Some(compare) = opening.compare.as_ref().filter(|_| !opening.home) {
                match read_contrast(compare, &run) {
                    Ok(contrast) => playground.contrast.set(Some(contrast)),
                    Err(error) => self.notices.report(error.to_string()),
                }
            }
            self.sent.set(opening.linked && opening.chrome == Chrome::Full);
            // Nothing moves by itself where somebody would rather not see that.
            let calm = media::prefers_reduced_motion();
            if !(opening.paused || opening.linked || opening.time_us.is_some() || calm) {
                playground.play();
            }
            then(&opening);
        };
        self.fetch(lab, arrive, drop);
    }

    /// Opens a fresh run of a lab with the lab's own speed; it plays on if the one before did.
    pub fn start(self, lab: &str) {
        let listed = match catalog::catalog().find(lab) {
            Ok(listed) => listed,
            Err(error) => return self.notices.report(error.to_string()),
        };
        let open = move || match listed.entry().and_then(Run::of_opening) {
            Ok(run) => {
                let played = self.open_run().is_some_and(|playground| playground.playing.get_untracked());
                let playground = self.bring(&run, None);
                playground.speed.set(run.entry.info.speed);
                if played {
                    playground.play();
                }
            }
            Err(error) => self.notices.report(error.to_string()),
        };
        self.fetch(listed, open, drop);
    }

    /// Opens the run of a link; `then` happens when it is there.
    pub fn open_link(self, fragment: &str, then: impl FnOnce() + 'static) {
        let open = move |run: &Run| {
            self.bring(run, None);
            self.sent.set(true);
            then();
        };
        self.read(fragment.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Opens a run that a pane names, with the operations of its clients where its lab shows them.
    pub fn open_at(self, moment: RunAt) {
        let open = move |run: &Run| {
            let (playground, history) = (self.bring(run, Some(moment.at_us)), LensKind::Pane(&lab::history::HISTORY));
            playground.speed.set(run.entry.info.speed);
            if run.entry.info.lenses.contains(&history) {
                playground.lenses.set(vec![history, LensKind::Checks]);
            }
        };
        self.read(moment.run.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Plays a run that a pane needs, while the one that is open stays; `then` happens when that is done.
    pub fn play_for(self, need: RunAt, then: impl FnOnce() + 'static) {
        let play = move |run: Result<Run, InputError>| match run.and_then(|run| run.play_for(need)) {
            Ok(()) => then(),
            Err(error) => self.notices.report(error.to_string()),
        };
        self.read(need.run.into(), play, drop);
    }

    /// Opens the run of a file, which is called this.
    pub fn open_file(self, name: String, text: String) {
        let open = move |run: Result<Run, InputError>| match run {
            Ok(run) => drop(self.bring(&run, None)),
            Err(error) => self.notices.report(format!("{name}: {error}")),
        };
        self.read(text.into(), open, drop);
    }

    /// The run that is open, with its branches and those before it, as a text: an empty one where it is too large to keep,
    /// none while that cannot be told.
    pub fn work(self) -> Option<String> {
        // Who loads the page twice in a row has not lost anything.
        if let Some(kept) = self.returning.get_value() {
            return Some(kept);
        }
        let kept = self.open_run()?.work(codec()?).to_string();
        Some(if kept.len() <= KEPT_BYTES_MAX { kept } else { String::new() })
    }

    /// Opens what [`Desk::work`] has made of a run. What is damaged is left, with a word.
    pub fn bring_back(self, kept: String) {
        let done = move |opened: Result<(), InputError>| {
            self.returning.set_value(None);
            if let Err(error) = opened {
                self.notices.report(format!("What this tab had open before could not be brought back: {error}"));
            }
        };
        let refused = move |refusal| {
            if refusal == Refusal::Superseded {
                self.returning.set_value(None);
            }
        };
        self.returning.set_value(Some(kept.clone()));
        let read = move |codec: Codec| {
            let work = match (codec.parse)(&kept) {
                Ok(work) => work,
                Err(error) => return done(Err(error)),
            };
            let lab = (codec.lab_of)(&work["open"]["run"]);
            let open = move || {
                self.sent.set(false);
                done(self.open_run().map_or(Ok(()), |playground| playground.open_work(&work, codec)));
            };
            match lab {
                Some(lab) => self.fetch(lab, open, refused),
                None => open(),
            }
        };
        self.with_codec(read, refused);
    }

    /// Fetches the recorded run in which a mistake shows, and plays it; `shown` hears when it is open.
    pub fn show_mistake(self, lab: &str, variant: &str, shown: impl FnOnce() + 'static) {
        let path = format!("bugs/{lab}/{variant}.json");
        let named = path.clone();
        net::fetch_text(&path, move |text| match text {
            Ok(text) => self.demonstrate(&text, shown),
            Err(problem) => self.notices.report(InputError::new(named, problem).to_string()),
        });
    }

    /// Opens a recorded run shortly before its end, and plays up to it.
    fn demonstrate(self, text: &str, shown: impl FnOnce() + 'static) {
        let open = move |run: &Run| {
            let end_us = run.end.as_ref().map_or(0, |end| end.time_us);
            let speed = run.entry.info.speed;
            let lead_us = (DEMONSTRATION_S * speed * 1e6) as u64;
            let playground = self.bring(run, Some(end_us.saturating_sub(lead_us)));
            dom::mark_preset_settings(true);
            playground.speed.set(speed);
            playground.stop_at(Some(end_us));
            playground.play();
            shown();
        };
        self.read(text.into(), move |run| self.open_or_report(run, open), drop);
    }

    /// Opens a run that a script asks for; `opened` hears what came of it.
    pub fn load_run(self, run: Value, opened: impl Fn(Result<(), InputError>) + Clone + 'static) {
        let done = opened.clone();
        let open = move |run: Result<Run, InputError>| {
            done(run.map(|run| self.bring(&run, None).loads.update(|loads| *loads += 1)));
        };
        let lab = codec().and_then(|codec| (codec.lab_of)(&run)).map_or("", |lab| lab.card.id);
        let refused = move |refusal| {
            let problem = match refusal {
                Refusal::Superseded => "is superseded by a newer one".to_owned(),
                Refusal::Failed(problem) => format!("the code of {lab} could not be loaded: {problem}"),
            };
            opened(Err(InputError::new("run", problem)));
        };
        self.read(run, open, refused);
    }

    /// Reads a run, given as data or as a text, and hands it over once the code of its lab is there. What is wrong with
    /// it is no request for another run: as far as that can be told at once, it is, and nothing is fetched.
    fn read(
        self,
        run: Value,
        then: impl FnOnce(Result<Run, InputError>) + 'static,
        refused: impl FnOnce(Refusal) + Clone + 'static,
    ) {
        let not_there = refused.clone();
        let go_on = move |codec: Codec| {
            let lab = (codec.lab_of)(&run);
            let read = move || (codec.read)(&run);
            match (lab, read()) {
                (Some(lab), Ok(run)) => self.fetch(lab, move || then(Ok(run)), refused),
                (Some(lab), Err(_)) if lab.entry().is_err() => self.fetch(lab, move || then(read()), refused),
                (_, wrong) => then(wrong),
            }
        };
        self.with_codec(go_on, not_there);
    }

    fn open_or_report(self, run: Result<Run, InputError>, open: impl FnOnce(&Run)) {
        match run {
            Ok(run) => open(&run),
            Err(error) => self.notices.report(error.to_string()),
        }
    }

    /// Shows a run that somebody asks for; what was wrong before is over.
    fn bring(self, run: &Run, time_us: Option<u64>) -> Playground {
        self.notices.clear();
        if let Some(playground) = self.open_run() {
            playground.keep_work();
        }
        self.sent.set(false);
        self.show(run, time_us)
    }

    /// Loads the page anew, with the run that is open.
    pub fn reload(self) {
        spawn_local(async move {
            // Where the link cannot be written, the address is what there is.
            let _ = parts::load_codec().await;
            let run = self.open_run().and_then(Playground::long_url);
            location::reload(run.as_deref());
        });
    }

    /// Draws with the theme as it is now.
    pub fn read_theme(self) {
        self.theme.update(|theme| *theme += 1);
        if let Some(playground) = self.open_run() {
            playground.read_theme();
        }
    }
}

/// The page's desk, for components.
pub fn use_desk() -> Desk {
    expect_context::<Desk>()
}
