//! Small services of the JavaScript runtime: randomness, memory use, and functions that would be large in wasm.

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

/// `base` to the power of `exponent`. Rust's `powf` would add 2.4 KB of wasm.
pub fn power(base: f64, exponent: f64) -> f64 {
    js_sys::Math::pow(base, exponent)
}
