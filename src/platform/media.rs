//! Media queries: reduced motion and the narrow layout.

use super::events::{Guard, listen};
use super::window;

/// The query for the phone layout. It must match `style/narrow.css`.
const NARROW: &str = "screen and (width < 560px), screen and (width < 760px) and (height >= 520px)";

pub(super) fn matches(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|list| list.matches())
}

/// Whether the user prefers reduced motion.
pub fn prefers_reduced_motion() -> bool {
    thread_local! {
        // Every frame asks, so the query is parsed once.
        static QUERY: Option<web_sys::MediaQueryList> = window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    }
    QUERY.with(|query| query.as_ref().is_some_and(web_sys::MediaQueryList::matches))
}

/// Whether the window has the phone layout.
pub fn is_narrow() -> bool {
    matches(NARROW)
}

/// Calls `then` when the window enters or leaves the phone layout.
pub fn on_narrow_change(then: impl Fn(bool) + 'static) -> Option<Guard> {
    let list = window().match_media(NARROW).ok()??;
    Some(listen(&list, "change", move |_| then(is_narrow())))
}
