//! What the page's code does in a worker, where there is no document: it tries seeds. `assets/addons/search.js` asks it to.

use js_sys::{Error, Promise};
use labs::{InputError, LoadError, Run};
use serde_json::json;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen_futures::future_to_promise;

use crate::components::parts;

/// Tries a seed of a run, given as JSON, and shrinks a hit if it is asked to; answers in JSON.
pub type TrySeed = fn(&str, u32, bool) -> Result<String, InputError>;

/// Whether this is a worker.
pub fn is_one() -> bool {
    web_sys::window().is_none()
}

/// The [`TrySeed`] that there is: `{steps, commands, hit: {name, reason, run} | null}`.
pub fn try_seed(run: &str, seed: u32, shrink: bool) -> Result<String, InputError> {
    let tried = Run::from_text(labs::catalogue(), run)?.try_seed(seed.into())?;
    let hit = tried.hit.map(|hit| if shrink { hit.shrunk() } else { hit });
    let hit = hit.map(|hit| json!({"name": hit.verdict.name, "reason": hit.verdict.reason, "run": hit.run.to_json()}));
    Ok(json!({"steps": tried.steps, "commands": tried.commands, "hit": hit}).to_string())
}

/// Promises what [`try_seed`] answers, once its code and that of the lab are there.
#[wasm_bindgen]
pub fn search(lab: String, run: String, seed: u32, shrink: bool) -> Promise {
    future_to_promise(async move {
        let missing = |LoadError(problem)| Error::new(&problem);
        let wrong = |error: InputError| Error::new(&error.to_string());
        labs::catalogue().find(&lab).map_err(wrong)?.load().await.map_err(missing)?;
        Ok(parts::searcher().await.map_err(missing)?(&run, seed, shrink).map_err(wrong)?.into())
    })
}
