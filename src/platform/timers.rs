//! The clock, timeouts and tasks.

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use super::window;

/// Milliseconds since the page was opened.
pub fn now_ms() -> f64 {
    window().performance().map_or(0.0, |performance| performance.now())
}

/// Calls `then` once, after a delay.
pub fn after_ms(wait_ms: f64, then: impl FnOnce() + 'static) {
    let closure = Closure::once_into_js(then);
    let wait_ms = wait_ms.ceil() as i32;
    let _ = window().set_timeout_with_callback_and_timeout_and_arguments_0(closure.unchecked_ref(), wait_ms);
}

/// Runs `act` in a new task. It uses a message, because background tabs throttle timers.
pub fn in_next_task(act: impl FnOnce() + 'static) {
    let Ok(channel) = web_sys::MessageChannel::new() else { return act() };
    let port = channel.port1();
    let heard = Closure::once_into_js(move || {
        port.close();
        act();
    });
    channel.port1().set_onmessage(Some(heard.unchecked_ref()));
    let _ = channel.port2().post_message(&wasm_bindgen::JsValue::NULL);
}
