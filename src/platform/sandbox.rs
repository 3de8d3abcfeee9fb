//! Runs the script sandbox's wasm module on the browser's own engine, in a page or in a worker.

use std::cell::RefCell;

use js_sys::{Function, Object, Promise, Reflect, Uint8Array, WebAssembly};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// The build gives the file a name with its hash.
const FILE: &str = match option_env!("NETSPLIT_SANDBOX_FILE") {
    Some(name) => name,
    None => sandbox::FILE_NAME,
};

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_name = fetch)]
    fn global_fetch(path: &str) -> Promise;

    type Entry;
    #[wasm_bindgen(method, catch)]
    fn call(entry: &Entry, this: u32, operation: u32, length: u32, fuel: u32, now_us: f64) -> Result<u32, JsValue>;
}

thread_local! {
    static MODULE: RefCell<Option<WebAssembly::Module>> = const { RefCell::new(None) };
}

/// Fetches and compiles the module, unless that is done.
pub async fn load() -> Result<(), String> {
    if MODULE.with_borrow(Option::is_some) {
        return Ok(());
    }
    let unreachable = |_| "the server cannot be reached".to_owned();
    let response: web_sys::Response = JsFuture::from(global_fetch(FILE)).await.map_err(unreachable)?.unchecked_into();
    if !response.ok() {
        return Err(format!("the server answers {}; this page may be out of date", response.status()));
    }
    let bytes = JsFuture::from(response.array_buffer().map_err(unreachable)?).await.map_err(unreachable)?;
    let module = JsFuture::from(WebAssembly::compile(&bytes)).await;
    MODULE.set(Some(module.map_err(|_| "the JavaScript interpreter is damaged".to_owned())?.unchecked_into()));
    sandbox::install(|| Box::new(Instance::new()));
    Ok(())
}

struct Instance {
    entry: Entry,
    memory: WebAssembly::Memory,
    /// A view of the memory. It becomes empty when that grows.
    bytes: RefCell<Uint8Array>,
}

impl Instance {
    fn new() -> Self {
        let instance = MODULE.with_borrow(|module| WebAssembly::Instance::new(module.as_ref()?, &Object::new()).ok());
        let exports = instance.expect("the browser has memory for another script").exports();
        let export = |name: &str| Reflect::get(&exports, &name.into()).unwrap_or_default();
        let memory: WebAssembly::Memory = export("memory").unchecked_into();
        let entry = export(sandbox::ENTRY).unchecked_into::<Function>().unchecked_into();
        Self { entry, bytes: RefCell::new(Uint8Array::new(&memory.buffer())), memory }
    }

    fn range(&self, address: u32, length: usize) -> Option<Uint8Array> {
        let end = address.checked_add(length as u32)?;
        let mut bytes = self.bytes.borrow_mut();
        if bytes.length() < end {
            *bytes = Uint8Array::new(&self.memory.buffer());
            (bytes.length() >= end).then_some(())?;
        }
        Some(bytes.subarray(address, end))
    }
}

impl sandbox::Instance for Instance {
    fn call(&mut self, operation: u32, length: u32, fuel: u32, now_us: f64) -> Option<u32> {
        self.entry.call(0, operation, length, fuel, now_us).ok()
    }

    fn read(&self, address: u32, into: &mut [u8]) -> bool {
        self.range(address, into.len()).map(|range| range.copy_to(into)).is_some()
    }

    fn write(&mut self, address: u32, bytes: &[u8]) -> bool {
        self.range(address, bytes.len()).map(|range| range.copy_from(bytes)).is_some()
    }
}
