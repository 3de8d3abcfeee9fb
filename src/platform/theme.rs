//! The light or dark theme.

use super::dom::set_root_attribute;
use super::events::listen;
use super::media::matches;
use super::window;

/// Sets the theme by name. `None` follows the system.
pub fn set(theme: Option<&str>) {
    set_root_attribute("data-theme", theme);
}

/// Whether the page is dark, by the user's choice or the system's.
pub fn is_dark() -> bool {
    let root = window().document().and_then(|document| document.document_element());
    match root.and_then(|root| root.get_attribute("data-theme")).as_deref() {
        Some(theme) => theme == "dark",
        None => prefers_dark(),
    }
}

fn prefers_dark() -> bool {
    matches("(prefers-color-scheme: dark)")
}

/// Calls `then` when the system switches between light and dark.
pub fn on_system_change(then: impl Fn() + 'static) {
    if let Ok(Some(list)) = window().match_media("(prefers-color-scheme: dark)") {
        listen(&list, "change", move |_| then()).forever();
    }
}
