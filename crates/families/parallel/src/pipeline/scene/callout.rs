//! The callout: how far backpressure has spread, a pile-up, or the end of the job.

use algorithms::traffic::Service;
use lab::prelude::*;

use super::PipelineScene;
use super::board::{channel_place, stage_place, worker_place};
use crate::pipeline::lab::PipelineLab;
use crate::pipeline::process::Process;
use crate::pipeline::{Config, MEAN_EVERY, PROCESS, STAGES};

/// Returns an unbounded channel that holds more than a bounded one would.
fn pile_up(process: &Process, config: &Config) -> Option<usize> {
    let queued = process.queued();
    (0..queued.len()).find(|&channel| process.is_unbounded(channel) && queued[channel] > config.buffer as usize + 1)
}

impl PipelineScene {
    pub(super) fn explain(&self, LabContext { world, oracle, .. }: LabContext<'_, PipelineLab>) -> Option<Finding> {
        let (process, config) = (world.node(PROCESS)?, world.config());
        let stage = |stage| Target::Board(worker_place(stage, 0));
        if process.runtime.is_deadlocked() {
            let text = "Stage 2 ended without closing its channel, so stage 3 expects more items.";
            return Some(Finding::at(stage(2), "deadlock", "Stage 3 waits forever.", text));
        }
        if process.means.len() as u32 > process.results.div_ceil(MEAN_EVERY) {
            let text = "It emitted it after the last group of ten, and again when its input closed.";
            return Some(Finding::at(stage(2), "mean-repeated", "Stage 3 emitted the last mean twice.", text));
        }
        if process.has_ended(STAGES - 1) {
            let title = format!("The job took {} ms.", oracle.job.metrics.done_at_ms);
            let most_queued = oracle.job.metrics.most_queued;
            let text = if process.is_unbounded(0) && most_queued > 1 {
                format!("Up to {most_queued} items piled up in one channel.")
            } else {
                "Change the workers or the buffer, and run it again to compare.".to_owned()
            };
            return Some(Finding::at(Target::Board(stage_place(2)), "job-done", title, text));
        }
        if let Some(channel) = pile_up(process, config) {
            let title = format!("Items pile up before stage {}.", channel + 2);
            let text = "No send ever blocks, so the backlog costs memory.";
            return Some(Finding::at(Target::Board(channel_place(channel)), "pile-up", title, text));
        }
        // A stage alternates between working and blocking, so its callout outlasts the gaps.
        let hold_us = 2 * config.times_us().into_iter().max().unwrap_or(0);
        let blocks = |stage: usize| {
            let was_blocked = self.last_blocked_us[stage].is_some_and(|at_us| world.time_us() < at_us + hold_us);
            self.is_blocked[stage] || (was_blocked && !process.has_ended(stage))
        };
        let (blocked, id, title, text) = match (blocks(0), blocks(1)) {
            (false, false) => return None,
            (first, _) if config.service != Service::Constant => (
                usize::from(!first),
                "times-vary",
                "Service times vary.",
                "Stages block behind slow items, unless the buffers absorb them.",
            ),
            (true, true) => (
                0,
                "backpressure",
                "Backpressure has reached stage 1.",
                "Stage 3 holds up stage 2, and stage 2 holds up stage 1.",
            ),
            (false, true) => (
                1,
                "stage-blocked",
                "Stage 2 has to wait for stage 3.",
                "It holds its result, and takes no new item meanwhile.",
            ),
            (true, false) if config.buffer == 0 => (
                0,
                "stage-blocked",
                "Stage 1 has to wait for stage 2.",
                "Without a buffer, a send blocks until the receiver takes the item.",
            ),
            (true, false) => (
                0,
                "stage-blocked",
                "Stage 1 has to wait for stage 2.",
                "While the channel is full, it blocks and reads no input.",
            ),
        };
        Some(Finding::at(stage(blocked), id, title, text))
    }
}
