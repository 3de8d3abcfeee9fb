//! The netsplit page. Each module imports only from those below it in this list, and `xtask/tests/tidy/page.rs` enforces that:
//!
//! - [`components`]: the views.
//! - [`app`]: page-wide state, routing, tours and `window.netsplit`.
//! - [`jobs`]: long computations for add-ons.
//! - [`playground`]: one open run, and the signals published from it.
//! - [`loader`]: fetches code and tour texts on demand.
//! - [`notices`]: the error banner's state.
//! - [`reactive`]: signals, memos and effects that are compiled once.
//! - [`platform`]: all calls to the browser.

mod app;
mod components;
mod jobs;
mod loader;
mod notices;
mod platform;
mod playground;
mod reactive;

use leptos::prelude::*;

#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {
    platform::crash::install();
    platform::worker::set_handler(|request| Box::pin(jobs::run(request)));
    if !platform::worker::is_worker() {
        mount_to_body(components::app::App);
    }
}
