//! Calls to functions that the page's scripts put on `window`.

use js_sys::Reflect;
use view::geometry::Size;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::theme::is_dark;
use super::window;

/// Has `assets/boot.js` fetch and start an add-on, and report it if that fails.
pub fn start_addon(name: &str) {
    call_addon(name, &JsValue::UNDEFINED);
}

/// Like [`start_addon`], for an add-on that takes a text.
pub fn start_addon_with(name: &str, text: &str) {
    call_addon(name, &text.into());
}

fn call_addon(name: &str, options: &JsValue) {
    if let Ok(start) = Reflect::get(&window(), &"netsplitAddon".into()) {
        let _ = start.unchecked_into::<js_sys::Function>().call2(&JsValue::NULL, &name.into(), options);
    }
}

/// The URL of a lab's card picture in the current theme, if the build has pictures.
pub fn card_picture(lab: &str) -> Option<String> {
    let file = Reflect::get(&window(), &"netsplitCard".into()).ok()?.dyn_into::<js_sys::Function>().ok()?;
    file.call2(&JsValue::NULL, &lab.into(), &is_dark().into()).ok()?.as_string()
}

/// Whether this copy of the page has the articles and the manual. `assets/first.js` knows.
pub fn has_articles() -> bool {
    Reflect::get(&window(), &"netsplitArticles".into()).is_ok_and(|it| it.is_truthy())
}

/// Stops the animation that `assets/first.js` plays on the home page. Returns its simulated time in µs and the size of its layout,
/// once.
pub fn take_opening_animation() -> Option<(u64, Size)> {
    let take = Reflect::get(&window(), &"netsplitTakeOpening".into()).ok()?.dyn_into::<js_sys::Function>().ok()?;
    let opening = take.call0(&JsValue::NULL).ok()?;
    let number = |name: &str| Reflect::get(&opening, &name.into()).ok()?.as_f64();
    Some((number("time_us")? as u64, Size::new(number("width")?, number("height")?)))
}

/// The repository's address, if the build was given one.
pub fn repository_url() -> Option<String> {
    window().document()?.query_selector("meta[name=netsplit-repository]").ok()??.get_attribute("content")
}

/// Awaits `window.netsplitBeforeLoad(lab)` if it is defined. With `debug=1`, tests use it to delay or fail a lab's load.
pub async fn before_load(lab: &str) -> Result<(), String> {
    let hook = Reflect::get(&window(), &"netsplitBeforeLoad".into()).unwrap_or_default();
    let Ok(hook) = hook.dyn_into::<js_sys::Function>() else { return Ok(()) };
    let said = |error: JsValue| match error.dyn_into::<js_sys::Error>() {
        Ok(error) => String::from(error.message()),
        Err(_) => "it failed".to_owned(),
    };
    let promise = hook.call1(&JsValue::NULL, &lab.into()).map_err(said)?;
    JsFuture::from(js_sys::Promise::resolve(&promise)).await.map_err(said)?;
    Ok(())
}
