//! Small services of the JavaScript runtime: randomness and memory use.

use js_sys::Reflect;

/// A random seed. This is the only randomness that does not come from a seed.
pub fn fresh_seed() -> Option<u64> {
    getrandom::u64().ok().map(|bits| 1 + bits % 999_999)
}

/// The size of the wasm memory.
pub fn memory_bytes() -> f64 {
    let buffer = Reflect::get(&wasm_bindgen::memory(), &"buffer".into()).unwrap_or_default();
    Reflect::get(&buffer, &"byteLength".into()).ok().and_then(|length| length.as_f64()).unwrap_or(0.0)
}
