//! Narration, and the words for a worker's state.

use lab::prelude::*;

use super::Note;
use super::pool::Pool;
use super::worker::Worker;

pub(super) fn activity(worker: Worker) -> String {
    match worker {
        Worker::Idle => "waits for a job".to_owned(),
        Worker::Fetching(job) => format!("fetches job {job}"),
        Worker::Waiting(job, _) => format!("waits for the store with job {job}"),
        Worker::Storing(job) => format!("stores job {job}"),
        Worker::Reporting(page) => format!("waits to report page {page}"),
    }
}

pub(super) fn narrate(record: &Record<Pool>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| {
        let narration = match *note {
            Note::Started => event("The pool starts"),
            Note::Resized(size) => milestone(format!("The pool size is now {size}")),
            Note::Took(..) => return None,
            Note::Fetched(worker, page) => event(format!("Worker {} has fetched page {page}", worker + 1)),
            Note::Storing(worker, job) => routine(format!("Worker {} gets the store for job {job}", worker + 1)),
            Note::Stored(worker, job) => event(format!("Worker {} finishes job {job}", worker + 1)),
            Note::Congested => {
                milestone("Jobs now wait longer than they fetch").because("the store serves one worker at a time")
            }
            Note::Dropped(page) => milestone(format!("Page {page} is dropped")).because("the frontier is full"),
            Note::Stopping => milestone("The queue closes, and the workers drain it"),
            Note::Deadlocked => {
                milestone("The crawl deadlocks").because("the coordinator and the workers wait for each other")
            }
            Note::Finished => milestone("All workers have exited"),
        };
        Some(narration.no_subject())
    };
    from_notes(record, narrate_note).unwrap_or_else(|| routine("runs its workers"))
}
