//! The callout: the slot that holds the others back, or the outcome of the job.

use lab::prelude::*;

use super::board::{OUTPUT, first_missing, slot_place};
use crate::fan_out_fan_in::PROCESS;
use crate::fan_out_fan_in::lab::FanLab;

pub fn callout(LabContext { world, oracle, .. }: LabContext<'_, FanLab>) -> Option<Finding> {
    let (job, metrics) = (&world.node(PROCESS)?.job, oracle.facts.metrics);
    let slot = |item| Target::Board(slot_place(job, item));
    let output = Target::Board(Place::new(OUTPUT, 0, u64::from(job.delivered().saturating_sub(1))));
    if job.is_finished() {
        let expected = oracle.facts.expected_sum?;
        return Some(if let Some(item) = job.error {
            let text = "Its error canceled all other work at once.";
            Finding::at(slot(item), "item-failed", format!("Item {item} failed."), text)
        } else if job.delivered() < job.config.items {
            let text = format!("The squares add up to {}, not {expected}. Go would panic on the next send.", job.sum);
            Finding::at(slot(first_missing(job)), "closed-early", "The result channel closed too early.", text)
        } else if job.sum != expected {
            let text = format!("The squares add up to {}, not {expected}.", job.sum);
            Finding::at(output, "sums-overwritten", "Workers overwrote each other's sums.", text)
        } else if job.output.is_empty() {
            Finding::at(output, "no-items", "There are no items.", "The job ended at once.")
        } else {
            let text =
                format!("Results took {} ms on average. The squares add up to {expected}.", metrics.mean_result_ms);
            Finding::at(output, "job-done", format!("The job took {} ms.", metrics.done_at_ms), text)
        });
    }
    let oldest = first_missing(job);
    let held = job.reorder_buffer.len();
    if held > 0 {
        let title = format!("Empty slot {oldest} holds back {held} result{}.", if held == 1 { "" } else { "s" });
        let text = if job.is_throttled() {
            "The window is full, so free workers wait too."
        } else {
            "Results must leave in order: head-of-line blocking."
        };
        return Some(Finding::at(slot(oldest), "results-held", title, text));
    }
    let is_overtaken = oldest == 1 && !job.output.is_empty();
    is_overtaken.then(|| {
        let text = "An unordered merge delivers each one at once.";
        Finding::at(slot(1), "results-overtake", "Results pass empty slot 1.", text)
    })
}
