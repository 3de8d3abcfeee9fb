//! Bindings to `assets/chunks.js`, which fetches the chunks and tour texts of a published page. Other builds have everything
//! compiled in.

use session::TourEntry;
#[cfg(split)]
use wasm_bindgen::{JsCast, JsValue};

// The build replaces this name with the file's hashed one.
#[cfg(split)]
#[wasm_bindgen::prelude::wasm_bindgen(raw_module = "./chunks.js")]
extern "C" {
    #[wasm_bindgen(js_name = problem)]
    fn chunk_problem(name: &str) -> String;
    #[wasm_bindgen(js_name = tour, catch)]
    async fn tour_text(id: &str) -> Result<JsValue, JsValue>;
}

/// Why a chunk failed to load, if the script knows.
#[cfg(split)]
pub fn load_problem(chunk: &str) -> Option<String> {
    Some(chunk_problem(chunk)).filter(|problem| !problem.is_empty())
}

/// A page in one file has no chunks that could fail.
#[cfg(not(split))]
pub fn load_problem(_chunk: &str) -> Option<String> {
    None
}

/// Fetches the text of a built-in tour, unless it is already loaded.
#[cfg(split)]
pub async fn fetch_tour(tour: &TourEntry) -> Result<(), String> {
    if tour.text().is_some() {
        return Ok(());
    }
    match tour_text(tour.id).await {
        Ok(text) => text.as_string().map(|text| tour.keep(text)).ok_or_else(|| "it is not a string".to_owned()),
        Err(error) => {
            Err(error.dyn_into::<js_sys::Error>().map_or("it failed".to_owned(), |error| error.message().into()))
        }
    }
}

/// A page in one file has every tour's text.
#[cfg(not(split))]
pub async fn fetch_tour(_tour: &TourEntry) -> Result<(), String> {
    Ok(())
}
