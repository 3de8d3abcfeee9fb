//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::Site;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("seating", "reserved"), ("stock", "500"), ("customer-every-ms", "900"), ("latency-ms", "48..50")],
    speed: 0.08,
    traffic: &["customer-every-ms"],
    setting_words: &[("mode|consistency", "store")],
    nouns: "seat|ticket",
    phrases: &[Phrase::new("book|sell|reserve|write", "buy")],
    events: &[("apology|apologies|apologizes|apologises", "apologises")],
    lines: &[
        ("choose availability|prefer availability", "set store = ap"),
        ("choose consistency|prefer consistency", "set store = cp"),
    ],
    advice: "A story either sells seats (`A buys a seat`) or stores values (`write x=1 to A`)",
    claims: &[("oversold|double booking|double bookings", "oversold at least 1")],
    ..ScenarioInfo::DEFAULT
};

/// Returns the number of seats that a site knows to be sold.
pub(super) fn stored(node: &Site, world: &World<Site>) -> Values {
    register(Some(node.books.taken(world.config())))
}

/// The result of a read: the number of seats sold.
pub(super) fn access(record: &Record<Site>) -> Option<Access> {
    let super::Ret::Count(sold) = record.reply()? else { return None };
    Some(Access::Read(register(Some(sold))))
}
