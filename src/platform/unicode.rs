//! The browser's Unicode normalization.

/// Converts a text to Normalization Form C.
pub fn nfc(text: &str) -> String {
    js_sys::JsString::from(text).normalize("NFC").into()
}
