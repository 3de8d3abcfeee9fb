//! The wasm half of *Find a bug* for a user's system: one fault for each request.

use lab::{InputError, json};
use search::single_faults::{Finding, SingleFaults};
use serde_json::json;
use session::Run;

/// Answers `{run, index}` with `{count, has_objectives, judged_us, fault, broken, recovers, run}`.
pub fn answer(request: &str) -> Result<String, InputError> {
    let request = json::parse(request.as_bytes(), "not JSON")?;
    let faults = SingleFaults::new(&Run::from_json(catalog::catalog(), &request["run"])?)?;
    let index = request["index"].as_u64().and_then(|index| usize::try_from(index).ok());
    let Finding { fault, broken, recovers, run } = faults.try_fault(index.unwrap_or(usize::MAX))?;
    let answer = json!({
        "count": faults.count(), "has_objectives": faults.has_objectives(), "judged_us": faults.judged_us(),
        "fault": fault, "broken": broken, "recovers": recovers, "run": run.to_json(),
    });
    Ok(answer.to_string())
}
