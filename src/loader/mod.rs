//! Fetches what a run or a tour needs before it can open: a lab's code and a tour's text.
//!
//! One load is pending at a time, and a newer request supersedes it. The open run keeps playing meanwhile. A load that fails
//! stays pending, so that the user can retry it.

mod split;

use lab::InputError;
use leptos::task::spawn_local;
use render::LinkedCode;
use render::diagrams::ring::RingCode;
use session::{Catalog, LabListing, LoadError, SequenceCode, SpaceTimeCode, TourEntry};
use tours::challenge::{Challenge, ChallengeEntry};
use tours::{Tour, TourError};
use view::Picture;

use crate::platform::{api, chunks, hooks, sandbox, timers};
use crate::reactive::{RwSignal, StoredValue};

pub use split::chunk_error;
pub(crate) use split::split_point;

/// How long a load may take before the page shows that it is loading.
const SLOW_MS: f64 = 250.0;
/// The family of the labs that draw rings.
const RING_FAMILY: &str = "partitioning";

type TourReader = fn(&Catalog, &str) -> Result<Tour, TourError>;
type ChallengeReader = fn(&'static ChallengeEntry, &Catalog) -> Result<&'static Challenge, TourError>;

split_point!(scenarios: fn scenario_reader() -> TourReader = scenario::read_tour);
split_point!(kit: fn toml_reader() -> TourReader = scenario::read_toml);
split_point!(kit: fn challenge_reader() -> ChallengeReader = ChallengeEntry::load);
split_point!(diagram: fn space_time_code() -> SpaceTimeCode = SpaceTimeCode::ALL);
split_point!(sequence: fn sequence_code() -> SequenceCode = SequenceCode::ALL);
split_point!(partitioning: fn ring_code() -> RingCode = RingCode::ALL);
split_point!(still: fn picture_reader() -> fn(&str) -> Result<String, InputError> = figures::animation::source_of);

/// The source that an animated SVG carries, once [`Resource::PictureReader`] is loaded.
pub fn read_picture(svg: &str) -> Result<String, InputError> {
    let read = picture_reader().get().expect("the caller has loaded the reader");
    read(svg)
}

/// Reads a tour or a scenario, once its [resource](Resource::of_tour) is loaded.
pub fn read_tour(text: &str) -> Result<Tour, TourError> {
    let read = scenario_reader().get().or(toml_reader().get()).expect("the caller has loaded a reader");
    read(catalog::catalog(), text)
}

/// Reads a challenge, once [`Resource::Challenge`] is loaded.
pub fn read_challenge(entry: &'static ChallengeEntry) -> Result<&'static Challenge, TourError> {
    let read = challenge_reader().get().expect("the caller has loaded the reader");
    read(entry, catalog::catalog())
}

/// Loads the code with which [`read_tour`] reads a tour in TOML.
pub async fn load_toml_reader() -> Result<(), LoadError> {
    toml_reader().load().await.map(drop)
}

/// Loads the scenario compiler, so that [`read_tour`] can read a scenario. A direct call would link it into the caller's chunk.
pub async fn load_compiler() -> Result<(), LoadError> {
    scenario_reader().load().await.map(drop)
}

/// Loads the code with which `session::picture` draws a picture, if that is a diagram.
pub async fn load_diagram(picture: Picture) -> Result<(), LoadError> {
    match picture {
        Picture::SpaceTime => space_time_code().load().await.map(SpaceTimeCode::link),
        Picture::Sequence => sequence_code().load().await.map(SequenceCode::link),
        Picture::Network | Picture::Ring => Ok(()),
    }
}

/// Loads the code of both kinds of diagram.
pub async fn load_diagrams() -> Result<(), LoadError> {
    load_diagram(Picture::SpaceTime).await?;
    load_diagram(Picture::Sequence).await
}

/// Something to load.
#[derive(Clone, Copy)]
pub enum Resource {
    /// A lab's code.
    Lab(&'static LabListing),
    /// The code of a challenge's lab, and the chunk with its reader and its card, which takes the focus as the challenge opens.
    Challenge(&'static LabListing),
    /// A built-in tour's text, and its lab's code.
    Tour { tour: &'static TourEntry, lab: &'static LabListing },
    /// The reader of tours in TOML, and the code of the tour's lab if it names one.
    OwnTour { lab: Option<&'static LabListing> },
    /// The scenario compiler, the code of the scenario's lab if it names one, and that of a sequence diagram if it shows one.
    Scenario { lab: Option<&'static LabListing>, shows_sequence: bool },
    /// The code that finds the source in an animated SVG.
    PictureReader,
}

impl Resource {
    /// The code that the text of a tour or a scenario needs.
    pub fn of_tour(text: &str) -> Self {
        let lab = scenario::lab_of(catalog::catalog(), text);
        if scenario::is_scenario(text) {
            Self::Scenario { lab, shows_sequence: scenario::shows_sequence(text) }
        } else {
            Self::OwnTour { lab }
        }
    }

    const fn title(self) -> &'static str {
        match self {
            Self::Lab(lab) | Self::Challenge(lab) | Self::OwnTour { lab: Some(lab) } => lab.card.title,
            Self::OwnTour { lab: None } => "Tours",
            Self::Tour { tour, .. } => tour.title,
            Self::Scenario { .. } | Self::PictureReader => "Scenarios",
        }
    }
}

/// Why a request was not completed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LoadFailure {
    /// A newer request replaced it.
    Superseded,
    /// The download failed, for this reason.
    Failed(String),
}

/// A load that is slow or has failed, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadStatus {
    /// The name of the resource.
    pub title: &'static str,
    /// The reason, if the load failed.
    pub problem: Option<String>,
}

/// A request that has not succeeded yet.
struct PendingLoad {
    /// The number of its current attempt. Results of other attempts are ignored.
    attempt: u32,
    resource: Resource,
    on_loaded: Box<dyn FnOnce()>,
    /// Called at most once. A retry may still succeed afterwards.
    on_failure: Option<Box<dyn FnOnce(LoadFailure)>>,
}

/// A handle to the page's loader.
#[derive(Clone, Copy)]
pub struct Loader {
    /// Set while the pending load is slow or has failed.
    pub status: RwSignal<Option<LoadStatus>>,
    pending: StoredValue<Option<PendingLoad>>,
    attempts: StoredValue<u32>,
    /// Whether tests may intercept loads; see [`hooks::before_load`].
    debug: bool,
}

impl Loader {
    /// An idle loader.
    pub fn new(debug: bool) -> Self {
        Self { status: RwSignal::new(None), pending: StoredValue::new(None), attempts: StoredValue::new(0), debug }
    }

    /// Loads a resource and then calls `on_loaded`. This supersedes the pending load.
    pub fn request(
        self,
        resource: Resource,
        on_loaded: impl FnOnce() + 'static,
        on_failure: impl FnOnce(LoadFailure) + 'static,
    ) {
        self.replace_pending(PendingLoad {
            attempt: 0,
            resource,
            on_loaded: Box::new(on_loaded),
            on_failure: Some(Box::new(on_failure)),
        });
    }

    /// Starts a new attempt at the pending load.
    pub fn retry(self) {
        let attempt = self.attempts.get_value() + 1;
        self.attempts.set_value(attempt);
        let resource = self.pending.try_update_value(|pending| {
            let pending = pending.as_mut()?;
            pending.attempt = attempt;
            Some(pending.resource)
        });
        let Some(resource) = resource.flatten() else { return };
        self.set_status(None);
        spawn_local(async move {
            let result = self.load(resource).await;
            if self.is_current(attempt) {
                match result {
                    Ok(()) => self.succeed(),
                    Err(LoadError(problem)) => self.fail(problem),
                }
            }
        });
        timers::after_ms(SLOW_MS, move || {
            if self.is_current(attempt) && self.status.with_untracked(Option::is_none) {
                self.set_status(Some(LoadStatus { title: resource.title(), problem: None }));
            }
        });
    }

    /// Whether a load is under way, or has failed and may be tried again.
    pub fn is_pending(self) -> bool {
        self.pending.with_value(Option::is_some)
    }

    /// Drops the pending load.
    pub fn cancel(self) {
        self.pending.set_value(None);
        self.status.set(None);
    }

    /// Loads a lab's code without affecting the pending load.
    pub async fn load_lab(self, lab: &'static LabListing) -> Result<(), LoadError> {
        if self.debug {
            hooks::before_load(lab.card.id).await.map_err(LoadError)?;
        }
        load_code(lab).await
    }

    fn replace_pending(self, load: PendingLoad) {
        let previous = self.pending.try_update_value(|pending| pending.replace(load)).flatten();
        if let Some(on_failure) = previous.and_then(|previous| previous.on_failure) {
            on_failure(LoadFailure::Superseded);
        }
        self.retry();
    }

    async fn load(self, resource: Resource) -> Result<(), LoadError> {
        match resource {
            Resource::Lab(lab) => self.load_lab(lab).await,
            Resource::Challenge(lab) => {
                self.load_lab(lab).await?;
                challenge_reader().load().await.map(drop)
            }
            Resource::OwnTour { lab } => {
                if let Some(lab) = lab {
                    self.load_lab(lab).await?;
                }
                load_toml_reader().await
            }
            Resource::Scenario { lab, shows_sequence } => {
                if shows_sequence {
                    load_diagram(Picture::Sequence).await?;
                }
                if let Some(lab) = lab {
                    self.load_lab(lab).await?;
                }
                load_compiler().await
            }
            Resource::PictureReader => picture_reader().load().await.map(drop),
            Resource::Tour { tour, lab } => {
                chunks::fetch_tour(tour).await.map_err(LoadError)?;
                self.load_lab(lab).await?;
                load_toml_reader().await
            }
        }
    }

    fn is_current(self, attempt: u32) -> bool {
        self.pending.with_value(|pending| pending.as_ref().is_some_and(|pending| pending.attempt == attempt))
    }

    fn set_status(self, status: Option<LoadStatus>) {
        if self.status.with_untracked(|current| *current != status) {
            self.status.set(status);
        }
    }

    fn succeed(self) {
        self.set_status(None);
        if let Some(pending) = self.pending.try_update_value(Option::take).flatten() {
            (pending.on_loaded)();
        }
        // The callback may have made another request, such as for the tour that the address names.
        if self.pending.with_value(Option::is_none) {
            api::set_ready();
        }
    }

    fn fail(self, problem: String) {
        let failed = self.pending.try_update_value(|pending| {
            let pending = pending.as_mut()?;
            Some((pending.resource.title(), pending.on_failure.take()))
        });
        let Some((title, on_failure)) = failed.flatten() else { return };
        self.set_status(Some(LoadStatus { title, problem: Some(problem.clone()) }));
        if let Some(on_failure) = on_failure {
            on_failure(LoadFailure::Failed(problem));
        }
    }
}

/// Loads what a lab needs to simulate a run: its code, and the sandbox if it runs scripts.
pub async fn load_code(lab: &'static LabListing) -> Result<(), LoadError> {
    lab.load().await.map_err(|LoadError(problem)| chunk_error(&lab.card.id.replace('-', "_"), problem))?;
    if lab.family.id == RING_FAMILY {
        ring_code().load().await?.link();
    }
    if catalog::runs_scripts(lab) {
        sandbox::load().await.map_err(LoadError)?;
    }
    Ok(())
}
