//! Placeholders for the labs that the starter page leaves out, so that their cards, tours and links say why they do not open.

use lab::Card;
use session::{Code, Family, LabListing, Lazy, LoadError, Loading};

static NOT_BUILT: Code = Code::Apart(Lazy::new(still_building));

fn still_building<T>() -> Loading<T> {
    Box::pin(async { Err(LoadError("it is still building, and will open when it is ready".to_owned())) })
}

pub const fn listing(
    id: &'static str,
    title: &'static str,
    family: &'static Family,
    family_title: &'static str,
) -> LabListing {
    let summary = "Still building…";
    let card = Card { id, title, aliases: &[], family: family_title, summary, topics: &[], mistakes: &[], bugs: 0 };
    LabListing { card, family, code: &NOT_BUILT }
}
