//! The entry point through which add-ons run long jobs, in a worker (`assets/addons/kit/worker.js`) or on the page.

use std::cell::Cell;
use std::pin::Pin;

use js_sys::{Error, Promise};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen_futures::future_to_promise;

/// A request from an add-on.
pub struct JobRequest {
    /// The name of the job.
    pub job: String,
    /// The job's input, as JSON.
    pub input: String,
    /// The lab whose code the job needs.
    pub lab: Option<String>,
}

/// Runs a job. It yields JSON or an error message.
pub type Handler = fn(JobRequest) -> Pin<Box<dyn Future<Output = Result<String, String>>>>;

thread_local! {
    static HANDLER: Cell<Option<Handler>> = const { Cell::new(None) };
}

/// Sets the function that answers [`ask`].
pub fn set_handler(handler: Handler) {
    HANDLER.set(Some(handler));
}

/// Whether the wasm runs in a worker and not in a page.
pub fn is_worker() -> bool {
    web_sys::window().is_none()
}

/// Runs a job and promises its answer.
#[wasm_bindgen]
pub fn ask(job: String, request: String, lab: Option<String>) -> Promise {
    let handler = HANDLER.get().expect("main sets the handler");
    let answer = handler(JobRequest { job, input: request, lab });
    future_to_promise(async move { Ok(answer.await.map_err(|problem| Error::new(&problem))?.into()) })
}
