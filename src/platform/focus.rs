//! Keyboard focus.

use js_sys::Reflect;
use wasm_bindgen::JsCast;

use super::window;

/// The controls that Tab reaches.
const FOCUSABLE: &str = "button:not(:disabled), input:not(:disabled), select:not(:disabled), textarea, a[href]";

/// How many frames to wait for an element to appear. Its chunk may still be loading.
const FOCUS_FRAMES_MAX: u32 = 600;

/// Focuses the element with this id.
pub fn by_id(id: &str) {
    let found = window().document().and_then(|document| document.get_element_by_id(id));
    if let Some(element) = found.and_then(|found| found.dyn_into::<web_sys::HtmlElement>().ok()) {
        let _ = element.focus();
    }
}

/// Whether the browser marks the focus that an event has given. It does so for the keyboard, but not for a click or a tap.
pub fn is_visible(event: &web_sys::Event) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    target.is_some_and(|element| element.matches(":focus-visible").unwrap_or(true))
}

/// Focuses the element with this id once it is rendered, unless the user has moved the focus by then.
pub fn when_rendered(id: &str) {
    let id = id.to_owned();
    let from = active_element();
    leptos::prelude::request_animation_frame(move || {
        if has_stayed(from.as_ref()) {
            when_found(move || window().document()?.get_element_by_id(&id));
        }
    });
}

/// Focuses the first descendant that matches a selector.
pub fn within(element: &web_sys::Element, selector: &str) {
    let Ok(Some(found)) = element.query_selector(selector) else { return };
    // SVG and HTML elements both have `focus`, but share no web-sys type.
    if let Ok(focus) = Reflect::get(&found, &"focus".into())
        && let Some(focus) = focus.dyn_ref::<js_sys::Function>()
    {
        let _ = focus.call0(&found);
    }
}

/// Focuses the first element that matches a selector, within the parent of an event's target.
pub fn beside_target(event: &web_sys::Event, selector: &str) {
    if let Some(parent) = leptos::prelude::event_target::<web_sys::Element>(event).parent_element() {
        within(&parent, selector);
    }
}

/// Focuses the first control inside an element, once there is one.
pub fn first_control(element: &web_sys::Element) {
    let element = element.clone();
    when_found(move || element.query_selector(FOCUSABLE).ok().flatten());
}

/// Focuses the node or link on the stage whose accessible name starts with `start`.
pub fn by_label_prefix(start: &str) {
    let selector = format!("[aria-label^=\"{}\"]", start.replace(['"', '\\'], ""));
    if let Some(document) = window().document()
        && let Ok(Some(element)) = document.query_selector(&selector)
        && let Some(element) = element.dyn_ref::<web_sys::SvgElement>()
    {
        let _ = element.focus();
    }
}

/// Whether focus is moving from the listening element to an element outside it.
pub fn is_leaving(event: &web_sys::FocusEvent) -> bool {
    let here = event.current_target().and_then(|here| here.dyn_into::<web_sys::Node>().ok());
    let next = event.related_target().and_then(|next| next.dyn_into::<web_sys::Node>().ok());
    match (here, next) {
        (Some(here), Some(next)) => !here.contains(Some(&next)),
        // Focus goes to no element: a click on the background, or another window.
        _ => false,
    }
}

/// The `keydown` handler of a group with a roving tabindex. Arrow keys, Home and End move among its `data-rove` elements.
pub fn rove(event: &web_sys::KeyboardEvent) {
    let group = event.current_target().and_then(|group| group.dyn_into::<web_sys::Element>().ok());
    let (Some(group), Some(document)) = (group, window().document()) else { return };
    let Some(active) = document.active_element() else { return };
    let Ok(items) = group.query_selector_all("[data-rove]") else { return };
    let count = items.length();
    let Some(position) =
        (0..count).find(|&index| items.get(index).is_some_and(|item| item.is_same_node(Some(&active))))
    else {
        return;
    };
    let next = match event.key().as_str() {
        "ArrowDown" | "ArrowRight" => (position + 1).min(count - 1),
        "ArrowUp" | "ArrowLeft" => position.saturating_sub(1),
        "Home" => 0,
        "End" => count - 1,
        _ => return,
    };
    event.prevent_default();
    if let Some(item) = items.get(next) {
        match item.dyn_into::<web_sys::HtmlElement>() {
            Ok(element) => drop(element.focus()),
            Err(item) => drop(item.dyn_into::<web_sys::SvgElement>().map(|element| element.focus())),
        }
    }
}

fn active_element() -> Option<web_sys::Element> {
    window().document().and_then(|document| document.active_element())
}

/// Whether focus is still on `from`, or on no control at all.
fn has_stayed(from: Option<&web_sys::Element>) -> bool {
    active_element().is_none_or(|now| now.tag_name() == "BODY" || Some(&now) == from)
}

/// Focuses the result of `find`, retrying each frame until there is one or the user moves the focus.
fn when_found(find: impl Fn() -> Option<web_sys::Element> + 'static) {
    fn again(find: Box<dyn Fn() -> Option<web_sys::Element>>, from: Option<web_sys::Element>, left: u32) {
        if let Some(element) = find() {
            if let Some(element) = element.dyn_ref::<web_sys::HtmlElement>() {
                let _ = element.focus();
            }
            return;
        }
        leptos::prelude::request_animation_frame(move || {
            if left > 0 && has_stayed(from.as_ref()) {
                again(find, from, left - 1);
            }
        });
    }
    again(Box::new(find), active_element(), FOCUS_FRAMES_MAX);
}
