//! The wasm half of the add-on `search`: a guided search, a slice at a time.

use std::cell::RefCell;

use lab::InputError;
use lab::input::json;
use search::{Search, ShrunkHit, Totals};
use serde_json::json;
use session::Run;

/// About how many steps a search executes before it answers.
const SLICE_STEPS: u64 = 2_000;

thread_local! {
    static SEARCH: RefCell<Option<Search>> = const { RefCell::new(None) };
}

/// Starts a search from `{run, seed}`, or continues it for `{}`.
/// Answers `{runs, steps, commands, hits, found: {name, reason, shrunk_from, run} | null, done}`.
pub fn answer(request: &str) -> Result<String, InputError> {
    let request = json::parse(request.as_bytes(), "not JSON")?;
    let mut search = match (SEARCH.take(), request["seed"].as_u64()) {
        (Some(search), None) => search,
        (_, seed) => Search::new(&Run::from_json(catalog::catalog(), &request["run"])?, seed.unwrap_or(0)),
    };
    let before = search.totals();
    while !search.is_done() && search.totals().hits == before.hits && search.totals().steps < before.steps + SLICE_STEPS
    {
        search.advance()?;
    }
    let (Totals { runs, steps, commands, hits }, done) = (search.totals(), search.is_done());
    let found = search.best().map(|ShrunkHit { hit, shrunk_from }| {
        json!({
            "name": hit.verdict.name, "reason": hit.verdict.reason,
            "shrunk_from": shrunk_from, "run": hit.run.to_json(),
        })
    });
    SEARCH.set(Some(search));
    Ok(json!({"runs": runs, "steps": steps, "commands": commands, "hits": hits, "found": found, "done": done})
        .to_string())
}
