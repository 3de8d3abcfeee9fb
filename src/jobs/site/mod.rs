//! Draws the pictures of the published site. The build runs these jobs in Node.js, so it need not compile the labs natively.

mod posters;
mod stills;

use serde_json::{Map, Value};
use session::LoadError;

use crate::loader::{load_code, load_compiler, load_diagrams, split_point};
use crate::platform::chunks;

/// The texts of files, by their paths.
type Files = Map<String, Value>;

split_point!(tools: fn site_runner() -> fn(&str) -> Result<String, String> = answer);

/// Loads every lab and tour, and then draws. The request is `"posters"` or a list of stills, and the answer is [`Files`].
pub async fn run(request: &str) -> Result<String, String> {
    let not_loaded = |LoadError(problem)| problem;
    for lab in catalog::catalog().iter() {
        load_code(lab).await.map_err(not_loaded)?;
    }
    for tour in catalog::catalog().tours {
        chunks::fetch_tour(tour).await?;
    }
    load_diagrams().await.map_err(not_loaded)?;
    load_compiler().await.map_err(not_loaded)?;
    super::editor_runner().load().await.map_err(not_loaded)?;

    site_runner().load().await.map_err(not_loaded)?(request)
}

fn answer(request: &str) -> Result<String, String> {
    let files = match lab::input::json::parse(request.as_bytes(), "not JSON").map_err(text)? {
        Value::Array(jobs) => stills::draw_all(&jobs)?,
        request if request == "posters" => posters::draw_all()?,
        request => return Err(format!("expected \"posters\" or a list of stills, found {request}")),
    };
    Ok(Value::Object(files).to_string())
}

fn text(error: impl ToString) -> String {
    error.to_string()
}
