//! All calls to the browser, with a module for each job. No other module of the page names `web_sys`, `js_sys` or
//! `wasm_bindgen`, and this one imports no other module of the page.

pub mod api;
pub mod canvas;
pub mod chunks;
pub mod clipboard;
pub mod crash;
pub mod dom;
pub mod events;
pub mod fade;
mod figures;
pub mod files;
pub mod focus;
pub mod frame;
pub mod hooks;
pub mod keyboard;
pub mod location;
pub mod measure;
pub mod media;
pub mod net;
pub mod runtime;
pub mod sandbox;
pub mod sound;
pub mod storage;
pub mod theme;
pub mod timers;
pub mod unicode;
pub mod worker;

fn window() -> web_sys::Window {
    web_sys::window().expect("the app runs in a page")
}
