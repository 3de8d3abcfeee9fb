//! The lab search of the home page.

use session::LabListing;

use crate::catalog;

/// The labs that match every word of a query, in catalog order. Matching ignores ASCII case and finds parts of text.
#[must_use]
pub fn matching_labs(query: &str) -> Vec<&'static LabListing> {
    let query = query.to_ascii_lowercase();
    let matches = |lab: &&'static LabListing| {
        let text = searchable_text(lab);
        query.split_whitespace().all(|word| text.contains(word))
    };
    catalog().iter().filter(matches).collect()
}

/// Everything that a lab can be found by, in lowercase. Variant summaries count once the lab's code is loaded.
fn searchable_text(lab: &LabListing) -> String {
    let card = &lab.card;
    let mut text = format!("{} {} {} {} {}", card.id, card.title, card.family, lab.family.question, card.summary);
    for alias in card.aliases {
        // With and without hyphens.
        text.push_str(&format!(" {alias} {}", alias.replace('-', " ")));
    }
    let summaries = lab.entry().ok().into_iter().flat_map(|entry| entry.info.variants).map(|variant| variant.summary);
    let tours = catalog().tours_of(card.id).map(|tour| tour.title);
    for phrase in card.mistakes.iter().chain(card.topics).copied().chain(summaries).chain(tours) {
        text.push(' ');
        text.push_str(phrase);
    }
    text.to_ascii_lowercase()
}
