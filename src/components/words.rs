//! Times in words, the same everywhere on the page.

use leptos::prelude::*;

use catalog::address::SPEED_RANGE;

/// What the arc around a node is.
pub const TIMER: &str = "time left on its timer";

/// The text before the first sentence of the story.
pub const NOTHING_YET: &str = "Nothing unusual has happened yet.";

/// A sentence with its headline in bold and its reason in plain text.
pub fn told(statement: &view::narration::Statement) -> AnyView {
    view! { <strong>{statement.headline()}</strong>{statement.tail()} }.into_any()
}

/// A speed on labels: `0.5×`, `1/20×`; the fastest is as fast as it goes.
pub fn speed(speed: f64) -> String {
    if speed >= SPEED_RANGE.1 {
        "max".to_owned()
    } else if speed < 0.1 {
        format!("1/{}×", (1.0 / speed).round())
    } else {
        format!("{speed}×")
    }
}
