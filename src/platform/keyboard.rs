//! Page-wide keyboard shortcuts.

use wasm_bindgen::JsCast;

use super::events::{Guard, listen};
use super::window;

/// Elements that handle every key themselves: fields, scrolling lists and popups.
const FIELDS: &str = "input, select, textarea, [role=dialog], [role=menu], [role=log], [contenteditable], ul[tabindex]";

/// Elements that handle Space, Enter and the arrow keys, but no letters.
const BUTTONS: &str = "button, a, summary, [role=button], [role=switch]";

/// An explainer keeps the focus on its buttons, so those leave the arrow keys to its steps.
const SLIDES: &str = ".explainer";

/// Elements that have an undo of their own, or that hide the run.
const EDITORS: &str =
    "input:not([type=range], [type=checkbox], [type=radio]), textarea, [contenteditable], dialog, [aria-modal]";

/// Calls `then` on Ctrl+Z and Cmd+Z, except in text fields and editors.
pub fn on_undo(then: impl Fn() + 'static) -> Guard {
    listen(&window(), "keydown", move |event| {
        let Some(event) = event.dyn_ref::<web_sys::KeyboardEvent>() else { return };
        let has_modifier = (event.ctrl_key() || event.meta_key()) && !event.shift_key() && !event.alt_key();
        if !has_modifier || !event.key().eq_ignore_ascii_case("z") || event.default_prevented() {
            return;
        }
        // The event's target would be the host of an editor's shadow root.
        let origin = event.composed_path().get(0).dyn_into::<web_sys::Element>().ok();
        if origin.and_then(|origin| origin.closest(EDITORS).ok().flatten()).is_none() {
            event.prevent_default();
            then();
        }
    })
}

/// Calls `then` with the `KeyboardEvent.key` of each key press that no control handles. `then` returns whether it used the key.
pub fn on_shortcut(then: impl Fn(&str) -> bool + 'static) -> Guard {
    listen(&window(), "keydown", move |event| {
        let Some(event) = event.dyn_ref::<web_sys::KeyboardEvent>() else { return };
        if event.default_prevented() || event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        let key = event.key();
        let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
        let within =
            |selector| target.as_ref().is_some_and(|element| element.closest(selector).ok().flatten().is_some());
        let presses = matches!(key.as_str(), " " | "Enter") || key.starts_with("Arrow") && !within(SLIDES);
        let taken = within(FIELDS) || presses && within(BUTTONS);
        if !taken && then(&key) {
            event.prevent_default();
        }
    })
}
