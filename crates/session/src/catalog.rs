//! What there is to open: labs and the tours about them. The list itself is made from the families' folders, in the
//! crate `labs`; whoever reads a run or a tour is handed it.
//!
//! An [`Entry`] has a lab's code, and a run has an entry: whoever holds a run can open it. The catalogue lists labs
//! without their code ([`LabListing`]), which on a page comes when it is asked for.

use std::pin::Pin;
use std::sync::OnceLock;

use serde_json::{Value, json};

use lab::entry::Entry;
use lab::error::{InputError, alternatives};
use lab::info::{Card, LabInfo, VariantInfo};
use lab::ops::OpInfo;
use lab::panes::{self, Panes};
use lab::params::ParamInfo;

/// Code on its way.
pub type Loading<T> = Pin<Box<dyn Future<Output = Result<T, LoadError>>>>;

/// Why the code of a lab is not there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoadError(pub String);

/// Labs that answer the same question.
#[derive(Debug)]
pub struct Family {
    /// Its name.
    pub id: &'static str,
    /// What somebody asks who needs one of its systems.
    pub question: &'static str,
}

/// Where a lab's code is. On a published page that is a file of its own, fetched when the lab is opened, and another one for
/// its panes; everywhere else it is a part of the program.
#[derive(Debug)]
pub enum Code {
    /// It is there.
    Here(&'static Entry),
    /// It is there once it has been fetched.
    Apart(Lazy<&'static Entry>, Lazy<&'static Panes>),
}

/// What has to be fetched. That may fail and be tried again; once is enough.
#[derive(Debug)]
pub struct Lazy<T: 'static> {
    load: fn() -> Loading<T>,
    loaded: OnceLock<T>,
}

impl<T: Copy> Lazy<T> {
    /// What this fetches.
    #[must_use]
    pub const fn new(load: fn() -> Loading<T>) -> Self {
        Self { load, loaded: OnceLock::new() }
    }

    /// Sees to it that it is there; whether it has come just now.
    async fn load(&self) -> Result<Option<T>, LoadError> {
        if self.loaded.get().is_some() {
            return Ok(None);
        }
        let came = (self.load)().await?;
        Ok(self.loaded.set(came).is_ok().then_some(came))
    }
}

/// A lab as the catalogue lists it: what it is, and where its code comes from. Nothing here may name the lab's types, or
/// its code becomes a part of everything that knows the catalogue.
#[derive(Clone, Copy, Debug)]
pub struct LabListing {
    /// What is said of the lab at once.
    pub card: Card,
    /// Beside which others it stands.
    pub family: &'static Family,
    /// Where the rest of it is.
    pub code: &'static Code,
}

impl LabListing {
    /// The entry of the lab; an error on a page whose code for it has not been loaded.
    pub fn entry(&self) -> Result<&'static Entry, InputError> {
        let found = match self.code {
            Code::Here(entry) => Some(*entry),
            Code::Apart(late, _) => late.loaded.get().copied(),
        };
        found.ok_or_else(|| InputError::new("lab", format!("the code of {} is not loaded", self.card.id)))
    }

    /// Sees to it that the lab's code is there.
    pub async fn load(&self) -> Result<(), LoadError> {
        if let Code::Apart(late, _) = self.code {
            late.load().await?;
        }
        Ok(())
    }

    /// Sees to it that what stands in the lab's panes is there.
    pub async fn load_panes(&self) -> Result<(), LoadError> {
        if let Code::Apart(_, late) = self.code
            && let Some(panes) = late.load().await?
        {
            panes::keep(panes);
        }
        Ok(())
    }
}

/// A tour on the shelf.
#[derive(Debug)]
pub struct TourEntry {
    /// Its identifier.
    pub id: &'static str,
    /// The lab it is about.
    pub lab: &'static str,
    /// What people call it.
    pub title: &'static str,
    /// Where its text is.
    pub text: TourText,
}

/// The text of a tour on the shelf: a part of the program, or, on a published page, a file that is fetched when somebody takes
/// the tour.
#[derive(Debug)]
pub enum TourText {
    /// It is there.
    Here(&'static str),
    /// It is there once it has been fetched.
    Apart(OnceLock<String>),
}

impl TourEntry {
    /// The text, if it is there.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        match &self.text {
            TourText::Here(text) => Some(text),
            TourText::Apart(text) => text.get().map(String::as_str),
        }
    }

    /// Keeps the text that has been fetched; one that is there stays.
    pub fn keep(&self, fetched: String) {
        if let TourText::Apart(text) = &self.text {
            text.get_or_init(|| fetched);
        }
    }
}

/// All labs and all tours, in the order in which they are shown.
#[derive(Debug)]
pub struct Catalog {
    /// The labs.
    pub labs: &'static [LabListing],
    /// The tours, those about one lab beside each other.
    pub tours: &'static [TourEntry],
}

impl Catalog {
    /// All labs.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &'static LabListing> + ExactSizeIterator + use<> {
        self.labs.iter()
    }

    /// The lab with this identifier, or that is also called so.
    pub fn find(&self, id: &str) -> Result<&'static LabListing, InputError> {
        self.iter().find(|lab| lab.card.is_called(id)).ok_or_else(|| {
            let known: Vec<_> = self.iter().map(|lab| lab.card.id).collect();
            InputError::new("lab", format!("there is no lab \"{id}\"; there are {}", alternatives(id, &known)))
        })
    }

    /// The tours about a lab.
    pub fn tours_of(&self, lab: &str) -> impl Iterator<Item = &'static TourEntry> {
        self.tours.iter().filter(move |shelved| shelved.lab == lab)
    }

    /// The tour with this identifier.
    pub fn find_tour(&self, id: &str) -> Result<&'static TourEntry, InputError> {
        self.tours.iter().find(|shelved| shelved.id == id).ok_or_else(|| {
            let known: Vec<_> = self.tours.iter().map(|shelved| shelved.id).collect();
            InputError::new("tour", format!("there is no tour \"{id}\"; there are {}", alternatives(id, &known)))
        })
    }

    /// What to take after a tour: the next one on the shelf, where tours of one family stand together; after one that is
    /// not on the shelf, the first about its lab.
    #[must_use]
    pub fn tour_after(&self, id: &str, lab: &str) -> Option<&'static TourEntry> {
        match self.tours.iter().position(|shelved| shelved.id == id) {
            Some(place) => self.tours.get(place + 1),
            None => self.tours_of(lab).next(),
        }
    }

    /// The catalogue as data: what `list --json` prints and the page's `labs()` returns. Of a lab whose code is not there
    /// it has only what is on its card.
    #[must_use]
    pub fn describe(&self) -> Value {
        let described = |lab: &LabListing| match lab.entry() {
            Ok(entry) => self.describe_lab(entry.info),
            Err(_) => self.describe_card(&lab.card),
        };
        self.iter().map(described).collect()
    }

    /// The catalogue as data, with only what is on the labs' cards.
    #[must_use]
    pub fn describe_cards(&self) -> Value {
        self.iter().map(|lab| self.describe_card(&lab.card)).collect()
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

    fn describe_lab(&self, lab: &LabInfo) -> Value {
        let variant = |variant: &VariantInfo| json!({"id": variant.id, "title": variant.title, "kind": variant.kind.name(), "summary": variant.summary});
        let param = |param: &ParamInfo| {
            json!({
                "key": param.key, "title": param.title, "kind": param.kind(), "default": param.to_json(param.default),
                "min": param.min, "max": param.max, "unit": param.unit, "live": param.live,
                "choices": param.choices().iter().map(|(word, _)| *word).collect::<Vec<_>>(),
            })
        };
        let op = |op: &OpInfo| json!({"id": op.id, "title": op.title, "summary": op.summary, "form": op.form()});
        json!({
            "id": lab.id,
            "revision": lab.revision,
            "title": lab.title,
            "aliases": lab.aliases,
            "family": lab.family,
            "summary": lab.summary,
            "variants": lab.variants.iter().map(variant).collect::<Vec<_>>(),
            "params": lab.params.iter().map(param).collect::<Vec<_>>(),
            "ops": lab.ops.iter().map(op).collect::<Vec<_>>(),
            "metrics": lab.metrics,
            "speed": lab.speed,
            "lenses": lab.lenses.iter().map(|lens| lens.id()).collect::<Vec<_>>(),
            "tours": self.describe_tours(lab.id),
        })
    }
}
