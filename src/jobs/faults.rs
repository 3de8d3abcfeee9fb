//! The wasm half of *Find a bug* for a user's system: one fault for each request.

use std::cell::RefCell;

use lab::InputError;
use lab::input::json;
use search::single_faults::SingleFaults;
use serde_json::Value;
use session::Run;

thread_local! {
    /// The latest run and its faults, so that its steady state is measured once.
    static LATEST: RefCell<Option<(Value, SingleFaults)>> = const { RefCell::new(None) };
}

/// Answers `{run, index}` with the `FaultResult` of `assets/addons/search/faults.js`.
pub fn answer(request: &str) -> Result<String, InputError> {
    let request = json::parse(request.as_bytes(), "not JSON")?;
    let faults = match LATEST.take() {
        Some((run, faults)) if run == request["run"] => faults,
        _ => SingleFaults::new(&Run::from_json(catalog::catalog(), &request["run"])?)?,
    };
    let index = request["index"].as_u64().and_then(|index| usize::try_from(index).ok());
    let finding = faults.try_fault(index.unwrap_or(usize::MAX))?;
    let mut answer = finding.to_json();
    answer["count"] = faults.count().into();
    answer["has_objectives"] = faults.has_objectives().into();
    answer["method"] = faults.method().into();
    answer["words"] = finding.verdict().into();
    answer["timing"] = finding.timing().into();
    answer["run"] = finding.run.to_json();
    LATEST.set(Some((request["run"].clone(), faults)));
    Ok(answer.to_string())
}
