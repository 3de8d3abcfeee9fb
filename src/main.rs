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

#[cfg(target_family = "wasm")]
mod app;
#[cfg(target_family = "wasm")]
mod components;
#[cfg(target_family = "wasm")]
mod jobs;
#[cfg(target_family = "wasm")]
mod loader;
#[cfg(target_family = "wasm")]
mod notices;
#[cfg(target_family = "wasm")]
mod platform;
#[cfg(target_family = "wasm")]
mod playground;
#[cfg(target_family = "wasm")]
mod reactive;

#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

#[cfg(target_family = "wasm")]
fn main() {
    platform::crash::install();
    lab::input::unicode::install_normalizer(platform::unicode::nfc);
    platform::worker::set_handler(|request| Box::pin(jobs::run(request)));
    if !platform::worker::is_worker() {
        leptos::mount::mount_to_body(components::app::App);
    }
}

#[cfg(not(target_family = "wasm"))]
fn main() -> std::process::ExitCode {
    eprintln!("This is the page, which runs in a browser. Start it with `cargo xtask run`.");
    std::process::ExitCode::FAILURE
}
