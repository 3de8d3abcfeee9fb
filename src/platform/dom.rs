//! Changes to the document outside of components: its title, attributes for style sheets, scrolling and full screen.

use wasm_bindgen::JsCast;

use super::window;

/// The number of frames for which [`scroll_to_child`] follows its element.
const SCROLL_FRAMES_MAX: u32 = 180;

/// Sets the document title.
pub fn set_title(title: &str) {
    if let Some(document) = window().document() {
        document.set_title(title);
    }
}

/// Sets an attribute of the root element, for style sheets to match. `None` removes it.
pub fn set_root_attribute(name: &str, value: Option<&str>) {
    if let Some(root) = window().document().and_then(|document| document.document_element()) {
        let _ = match value {
            Some(value) => root.set_attribute(name, value),
            None => root.remove_attribute(name),
        };
    }
}

/// Tells add-ons whether the open run's settings come from a recording or a tour, and not from the user.
pub fn mark_preset_settings(preset: bool) {
    set_root_attribute("data-preset-settings", preset.then_some(""));
}

/// Sets `data-lit` on the body to the space-separated names of the highlighted controls.
pub fn set_highlighted(names: &str) {
    set_body_attribute("data-lit", names);
}

fn set_body_attribute(name: &str, value: &str) {
    if let Some(body) = window().document().and_then(|document| document.body()) {
        let _ = match value {
            "" => body.remove_attribute(name),
            value => body.set_attribute(name, value),
        };
    }
}

/// Scrolls the page to the top.
pub fn scroll_to_top() {
    window().scroll_to_with_x_and_y(0.0, 0.0);
}

/// Scrolls an element to its end or its start, after the next layout.
pub fn scroll_within(id: &'static str, to_end: bool) {
    leptos::prelude::request_animation_frame(move || {
        if let Some(element) = window().document().and_then(|document| document.get_element_by_id(id)) {
            element.set_scroll_top(if to_end { element.scroll_height() } else { 0 });
        }
    });
}

/// Scrolls the element that matches a selector to the top of its offset parent. It may still be loading, and may grow afterward.
pub fn scroll_to_child(selector: String) {
    fn attempt(selector: String, frames_left: u32, mut scrolled_to: Option<i32>) {
        let found = window().document().and_then(|document| document.query_selector(&selector).ok().flatten());
        let child = found.and_then(|found| found.dyn_into::<web_sys::HtmlElement>().ok());
        if let Some(child) = child
            && let Some(parent) = child.offset_parent()
        {
            // The reader's own scrolling takes precedence.
            if scrolled_to.is_some_and(|top| top != parent.scroll_top()) {
                return;
            }
            parent.set_scroll_top(child.offset_top());
            scrolled_to = Some(parent.scroll_top());
        } else if scrolled_to.is_some() {
            return;
        }

        if frames_left > 0 {
            leptos::prelude::request_animation_frame(move || attempt(selector, frames_left - 1, scrolled_to));
        }
    }
    leptos::prelude::request_animation_frame(move || attempt(selector, SCROLL_FRAMES_MAX, None));
}

/// Enters or leaves full screen.
pub fn toggle_full_screen() {
    let Some(document) = window().document() else { return };
    if document.fullscreen_element().is_some() {
        document.exit_fullscreen();
    } else if let Some(root) = document.document_element() {
        // A browser may refuse; then nothing changes.
        let _ = root.request_fullscreen();
    }
}

/// Replaces a range of an element's children with markup.
pub fn replace_children(group: &web_sys::Element, old: std::ops::Range<usize>, markup: &str) {
    if old.len() == group.child_element_count() as usize {
        return group.set_inner_html(markup);
    }
    let mut next = group.children().item(old.start as u32);
    for _ in old {
        let Some(element) = next else { break };
        next = element.next_element_sibling();
        element.remove();
    }
    let _ = match next {
        Some(next) => next.insert_adjacent_html("beforebegin", markup),
        None => group.insert_adjacent_html("beforeend", markup),
    };
}
