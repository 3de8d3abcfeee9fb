//! How add-ons call the wasm for long jobs, from a worker (`assets/addons/kit/worker.js`) or from the page.

use js_sys::{Error, Promise};
use lab::InputError;
use session::LoadError;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen_futures::future_to_promise;

use crate::components::parts;

/// Answers a request in JSON. Each job is a chunk of its own.
pub type Job = fn(&str) -> Result<String, InputError>;

/// Whether this is a worker.
pub fn is_one() -> bool {
    web_sys::window().is_none()
}

/// Promises the answer of a job, once its code has loaded, and that of the lab which it needs.
#[wasm_bindgen]
pub fn ask(job: String, request: String, lab: Option<String>) -> Promise {
    future_to_promise(async move {
        let missing = |LoadError(problem)| Error::new(&problem);
        let wrong = |error: InputError| Error::new(&error.to_string());
        if let Some(lab) = lab {
            let lab = catalog::catalog().find(&lab).map_err(wrong)?;
            lab.load().await.map_err(missing)?;
            lab.load_panes().await.map_err(missing)?;
        }
        Ok(parts::job(&job).await.map_err(missing)?(&request).map_err(wrong)?.into())
    })
}
