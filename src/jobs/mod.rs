//! Long computations that add-ons request, usually in a worker. Each job is a chunk of its own.

mod faults;
mod seeds;
mod statistics;

use lab::InputError;
use session::LoadError;

use crate::loader::{load_code, split_point};
use crate::platform::worker::JobRequest;

/// Answers a request. Both are JSON.
type Job = fn(&str) -> Result<String, InputError>;

split_point! {
    fn load_faults() -> Job = faults::answer;
    chunk "faults" at faults_on_shared_on_controls_on_widgets_on_kit_on_engine
}

split_point! {
    fn load_seeds() -> Job = seeds::answer;
    chunk "seeds" at seeds_on_shared_on_controls_on_widgets_on_kit_on_engine
}

split_point! {
    fn load_statistics() -> Job = statistics::answer;
    chunk "statistics" at statistics_on_panes_on_shared_on_controls_on_widgets_on_kit_on_engine
}

split_point! {
    fn load_histories() -> Job = formats::jepsen::page::answer;
    chunk "histories" at histories_on_checkers_on_stills_on_panes_on_shared_on_controls_on_widgets_on_kit_on_engine
}

/// Loads the code of the lab and of the job, then runs the job.
pub async fn run(JobRequest { job, input, lab }: JobRequest) -> Result<String, String> {
    let not_loaded = |LoadError(problem)| problem;
    if let Some(lab) = lab {
        let lab = catalog::catalog().find(&lab).map_err(|error| error.to_string())?;
        load_code(lab).await.map_err(not_loaded)?;
        lab.load_panes().await.map_err(not_loaded)?;
    }
    let loaded = match job.as_str() {
        "faults" => load_faults().await,
        "seeds" => load_seeds().await,
        "statistics" => load_statistics().await,
        "histories" => load_histories().await,
        _ => return Err(format!("there is no job {job}")),
    };
    loaded.map_err(not_loaded)?(&input).map_err(|error| error.to_string())
}
