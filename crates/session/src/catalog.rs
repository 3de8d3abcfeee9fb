//! The types of the catalog of labs and tours. The `catalog` crate generates the list itself, and
//! passes it to the code that parses runs and tours.
//!
//! An [`Entry`] holds a lab's code, and every run has an entry, so a run can always be opened. The
//! catalog holds [`LabListing`]s instead, whose code the page loads on demand.
//!
//! So the page first asks which lab a text is about (`Run::lab_of`, `scenario::lab_of`), and parses it once that code
//! has arrived.

use std::pin::Pin;
use std::sync::OnceLock;

use serde_json::{Value, json};

use lab::Entry;
use lab::InputError;
use lab::commands::ops::OpInfo;
use lab::info::{Card, VariantInfo};
use lab::input::params::ParamInfo;

/// A pending load of a code chunk.
pub type Loading<T> = Pin<Box<dyn Future<Output = Result<T, LoadError>>>>;

/// The reason that a lab's code failed to load.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadError(pub String);

/// A group of labs that answer the same question.
#[derive(Debug)]
pub struct Family {
    /// The family's id.
    pub id: &'static str,
    /// The question that the family's labs answer.
    pub question: &'static str,
}

/// The location of a lab's code. A published page fetches it when the lab opens. Every other build links the code in.
#[derive(Debug)]
pub enum Code {
    /// Linked into the program.
    Here(&'static Entry),
    /// Fetched on demand.
    Apart(Lazy<&'static Entry>),
}

/// A value that is fetched on demand and then cached. A failed fetch can be retried.
#[derive(Debug)]
pub struct Lazy<T: 'static> {
    load: fn() -> Loading<T>,
    loaded: OnceLock<T>,
}

impl<T: Copy> Lazy<T> {
    /// Creates a value that `load` will fetch.
    #[must_use]
    pub const fn new(load: fn() -> Loading<T>) -> Self {
        Self { load, loaded: OnceLock::new() }
    }

    /// Returns the value, if it has been fetched.
    pub fn get(&self) -> Option<T> {
        self.loaded.get().copied()
    }

    /// Returns the value, and fetches it first if necessary.
    pub async fn load(&self) -> Result<T, LoadError> {
        if let Some(value) = self.get() {
            return Ok(value);
        }
        let value = (self.load)().await?;
        Ok(*self.loaded.get_or_init(|| value))
    }
}

/// A lab's listing in the catalog: its card and the location of its code.
///
/// A listing must not refer to the lab's types, or the lab's code would be linked into everything
/// that uses the catalog.
#[derive(Clone, Copy, Debug)]
pub struct LabListing {
    /// The metadata that is available without the lab's code.
    pub card: Card,
    /// The lab's family.
    pub family: &'static Family,
    /// The location of the lab's code.
    pub code: &'static Code,
}

impl LabListing {
    /// Returns the lab's entry. Fails if the page has not loaded the lab's code yet.
    pub fn entry(&self) -> Result<&'static Entry, InputError> {
        let found = match self.code {
            Code::Here(entry) => Some(*entry),
            Code::Apart(lazy) => lazy.get(),
        };
        found.ok_or_else(|| InputError::new("lab", format!("the code of {} is not loaded", self.card.id)))
    }

    /// Loads the lab's code if necessary.
    pub async fn load(&self) -> Result<(), LoadError> {
        if let Code::Apart(lazy) = self.code {
            lazy.load().await?;
        }
        Ok(())
    }
}

/// A built-in tour.
#[derive(Debug)]
pub struct TourEntry {
    /// The tour's id.
    pub id: &'static str,
    /// The id of the tour's lab.
    pub lab: &'static str,
    /// The display title.
    pub title: &'static str,
    /// The tour's source text.
    pub text: TourText,
}

/// The source text of a built-in tour. A published page fetches it when the tour starts; every
/// other build embeds it.
#[derive(Debug)]
pub enum TourText {
    /// Embedded in the program.
    Here(&'static str),
    /// Fetched on demand.
    Apart(OnceLock<String>),
}

impl TourEntry {
    /// Returns the text, or `None` if it has not been fetched yet.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        match &self.text {
            TourText::Here(text) => Some(text),
            TourText::Apart(text) => text.get().map(String::as_str),
        }
    }

    /// Stores the fetched text, unless the text is already available.
    pub fn keep(&self, fetched: String) {
        if let TourText::Apart(text) = &self.text {
            text.get_or_init(|| fetched);
        }
    }
}

/// All labs and tours, in display order.
#[derive(Debug)]
pub struct Catalog {
    /// The labs.
    pub labs: &'static [LabListing],
    /// The tours, grouped by lab.
    pub tours: &'static [TourEntry],
}

impl Catalog {
    /// Iterates over the labs.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &'static LabListing> + ExactSizeIterator + use<> {
        self.labs.iter()
    }

    /// Finds a lab by id or alias.
    pub fn find(&self, id: &str) -> Result<&'static LabListing, InputError> {
        self.iter().find(|lab| lab.card.is_called(id)).ok_or_else(|| {
            let known: Vec<_> = self.iter().map(|lab| lab.card.id).collect();
            InputError::unknown("lab", "lab", id, &known)
        })
    }

    /// Iterates over the tours of a lab.
    pub fn tours_of(&self, lab: &str) -> impl Iterator<Item = &'static TourEntry> {
        self.tours.iter().filter(move |tour| tour.lab == lab)
    }

    /// Finds a tour by id.
    pub fn find_tour(&self, id: &str) -> Result<&'static TourEntry, InputError> {
        self.tours.iter().find(|tour| tour.id == id).ok_or_else(|| {
            let known: Vec<_> = self.tours.iter().map(|tour| tour.id).collect();
            InputError::unknown("tour", "tour", id, &known)
        })
    }

    /// Suggests a tour to take after tour `id`: the next in the catalog, which groups tours by
    /// family. After a tour that is not built in, suggests the first tour of `lab`.
    #[must_use]
    pub fn tour_after(&self, id: &str, lab: &str) -> Option<&'static TourEntry> {
        match self.tours.iter().position(|tour| tour.id == id) {
            Some(index) => self.tours.get(index + 1),
            None => self.tours_of(lab).next(),
        }
    }

    /// Returns the catalog as JSON, for `list --json` and the page's `labs()`. A lab whose code has
    /// not loaded has only the fields of its card.
    #[must_use]
    pub fn describe(&self) -> Value {
        let described = |lab: &LabListing| match lab.entry() {
            Ok(entry) => self.describe_lab(entry),
            Err(_) => self.describe_card(&lab.card),
        };
        self.iter().map(described).collect()
    }

    fn describe_card(&self, Card { id, title, aliases, family, summary, .. }: &Card) -> Value {
        json!({
            "id": id, "title": title, "aliases": aliases, "family": family, "summary": summary,
            "tours": self.describe_tours(id),
        })
    }

    fn describe_tours(&self, lab: &str) -> Vec<Value> {
        self.tours_of(lab).map(|tour| json!({"id": tour.id, "title": tour.title})).collect()
    }

    fn describe_lab(&self, entry: &Entry) -> Value {
        let lab = entry.info;
        let variant = |variant: &VariantInfo| json!({"id": variant.id, "title": variant.title, "kind": variant.kind.name(), "summary": variant.summary});
        let param = |param: &ParamInfo| {
            json!({
                "key": param.key, "title": param.title, "kind": param.kind(), "default": param.to_json(param.default),
                "min": param.min, "max": param.max, "unit": param.unit, "live": param.live,
                "choices": param.choices().iter().map(|(word, _)| *word).collect::<Vec<_>>(),
            })
        };
        let mut opening = lab::input::params::Settings::default();
        for (key, value) in lab.opening.settings {
            opening.set(lab.params, key, value).expect("a lab opens with valid settings");
        }
        let op = |op: &OpInfo| json!({"id": op.id, "title": op.title, "summary": op.summary, "form": op.form()});
        json!({
            "id": lab.id,
            "revision": lab.revision,
            "title": lab.title,
            "aliases": lab.listing.aliases,
            "family": lab.listing.family,
            "summary": lab.listing.summary,
            "opens_with": opening.to_json(lab.params),
            "variants": lab.variants.iter().map(variant).collect::<Vec<_>>(),
            "params": lab.params.iter().map(param).collect::<Vec<_>>(),
            "ops": lab.ops.iter().map(op).collect::<Vec<_>>(),
            "metrics": entry.metrics(),
            "speed": lab.opening.speed,
            "lenses": lab.capabilities.lenses.iter().map(|lens| lens.id()).collect::<Vec<_>>(),
            "tours": self.describe_tours(lab.id),
            "export": lab.capabilities.export.map(|it| json!({"format": it.format, "title": it.title, "file_name": it.file_name})),
        })
    }
}

/// The limits of a lab's model, for readers. Each text continues a heading and starts in lower case.
#[derive(Clone, Copy, Debug)]
pub struct ModelLimits {
    /// The faults that the algorithm tolerates.
    pub tolerates: &'static str,
    /// The features of real systems that the model does not have.
    pub left_out: &'static str,
}

/// Finds texts about a lab by its id. They are not part of the [`Catalog`], because the page's first screen needs none of them.
#[derive(Clone, Copy)]
pub struct LabTexts {
    pub model_limits: fn(&str) -> Option<ModelLimits>,
    /// The scenario that shows the lab's idea.
    pub starter_story: fn(&str) -> Option<&'static str>,
}
