//! Local and session storage. Where the browser denies access, reads find nothing and writes are ignored.

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};

use super::events::listen;
use super::location::href;
use super::window;

/// The key of the saved run in session storage.
const SESSION_KEY: &str = "netsplit";

/// Reads a value from local storage.
pub fn get(name: &str) -> Option<String> {
    Reflect::get(&local_storage()?, &name.into()).ok()?.as_string()
}

/// Writes a value to local storage.
pub fn set(name: &str, text: &str) {
    if let Some(storage) = local_storage() {
        let _ = Reflect::set(&storage, &name.into(), &text.into());
    }
}

/// Saves `text()` in session storage, with the URL, whenever the page is unloaded. An empty text clears the saved one, and
/// `None` leaves it alone.
pub fn save_on_unload(text: impl Fn() -> Option<String> + 'static) {
    let keep = move |_| match text() {
        Some(text) if text.is_empty() => call_session_storage("removeItem", &[SESSION_KEY]),
        Some(text) => call_session_storage("setItem", &[SESSION_KEY, &format!("{}\n{text}", href())]),
        None => None,
    };
    listen(&window(), "pagehide", move |event| drop(keep(event))).forever();
}

/// The text that [`save_on_unload`] saved for this URL, after a reload or a history traversal. A fresh navigation gets none.
pub fn saved_before_reload() -> Option<String> {
    let loads = window().performance()?.get_entries_by_type("navigation");
    let how = Reflect::get(&loads.get(0), &"type".into()).ok()?.as_string()?;
    let kept = call_session_storage("getItem", &[SESSION_KEY]).filter(|_| how != "navigate")?.as_string()?;
    let (at, text) = kept.split_once('\n')?;
    (at == href()).then(|| text.to_owned())
}

fn local_storage() -> Option<JsValue> {
    Reflect::get(&window(), &"localStorage".into()).ok().filter(JsValue::is_object)
}

/// Calls a method of `sessionStorage`.
fn call_session_storage(method: &str, arguments: &[&str]) -> Option<JsValue> {
    let storage = Reflect::get(&window(), &"sessionStorage".into()).ok()?;
    let method: js_sys::Function = Reflect::get(&storage, &method.into()).ok()?.dyn_into().ok()?;
    let arguments: js_sys::Array = arguments.iter().map(|argument| JsValue::from_str(argument)).collect();
    Reflect::apply(&method, &storage, &arguments).ok()
}
