//! The page: reads its address, opens a run, and mounts the app.

mod codec;
mod components;
mod desk;
mod export;
mod mode;
mod notices;
mod platform;
mod playground;
mod reactive;
mod scripting;
mod search;
mod signals;
mod statistics;

use leptos::prelude::*;

#[cfg(target_family = "wasm")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {
    platform::crash::install();
    if !platform::worker::is_one() {
        mount_to_body(components::app::App);
    }
}
