//! `check` and `list` for the npm package. No page loads this chunk.

use figures::author::request;
use serde_json::Value;
use session::LoadError;

use crate::loader::{load_code, load_diagrams, split_point};

split_point!(author: fn author_runner() -> fn(&Value) -> String = answer);

fn answer(fields: &Value) -> String {
    request::answer(catalog::catalog(), catalog::LAB_TEXTS, fields)
}

/// Loads the labs that a command needs, and then runs it.
pub async fn run(input: &str) -> Result<String, String> {
    let not_loaded = |LoadError(problem)| problem;
    let fields = lab::input::json::parse(input.as_bytes(), "not JSON").map_err(|error| error.to_string())?;
    for lab in request::labs(catalog::catalog(), &fields) {
        load_code(lab).await.map_err(not_loaded)?;
    }
    load_diagrams().await.map_err(not_loaded)?;

    Ok(author_runner().load().await.map_err(not_loaded)?(&fields))
}
