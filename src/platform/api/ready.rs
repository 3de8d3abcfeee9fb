//! The start-up handshake with `assets/boot.js`: a promise for the first run.

use std::cell::Cell;

use js_sys::{Function, Promise};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::platform::timers;

thread_local! {
    static OPENED: OneShot = OneShot::new();
    static IS_READY: Cell<bool> = const { Cell::new(false) };
    static IS_DELAYED: Cell<bool> = const { Cell::new(false) };
}

/// A promise and the function that resolves it.
struct OneShot {
    promise: Promise,
    resolve: Function,
}

impl OneShot {
    fn new() -> Self {
        let mut resolve = None;
        let promise = Promise::new(&mut |done, _| resolve = Some(done));
        Self { promise, resolve: resolve.expect("a promise calls its executor at once") }
    }

    fn resolve(&self) {
        let _ = self.resolve.call0(&JsValue::NULL);
    }
}

/// Resolves once a run is open, however many attempts that takes.
#[wasm_bindgen]
pub fn opened() -> Promise {
    OPENED.with(|opened| opened.promise.clone())
}

/// Resolves [`opened`] in a later task, when the run has been rendered.
pub fn set_ready() {
    IS_READY.set(true);
    timers::after_ms(0.0, || if IS_DELAYED.get() { set_ready() } else { OPENED.with(OneShot::resolve) });
}

/// Whether the run or tour of the page's address is still being opened.
pub fn is_starting() -> bool {
    !IS_READY.get()
}

/// Keeps [`opened`] from resolving, or lets it again.
pub fn delay_ready(is_delayed: bool) {
    IS_DELAYED.set(is_delayed);
}
