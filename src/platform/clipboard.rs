//! Copies text to the clipboard.

use js_sys::Reflect;
use wasm_bindgen_futures::JsFuture;

use super::window;

/// Copies a text and tells `then` whether that worked.
pub fn copy(text: &str, then: impl FnOnce(bool) + 'static) {
    let clipboard = Reflect::get(&window().navigator(), &"clipboard".into());
    if clipboard.is_ok_and(|clipboard| clipboard.is_undefined()) {
        // Without a secure context there is no clipboard; the text stays there to be copied by hand.
        then(false);
        return;
    }
    let promise = window().navigator().clipboard().write_text(text);
    wasm_bindgen_futures::spawn_local(async move { then(JsFuture::from(promise).await.is_ok()) });
}
