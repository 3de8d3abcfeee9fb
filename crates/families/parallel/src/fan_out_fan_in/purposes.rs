//! The purposes of the lab's process and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::setting;
use lab::prelude::*;

use super::{Config, Merge, Op};
use crate::purposes::process;

pub(super) const WORKLOAD: Action = action("Run the job again", || vec![cmd::request("n1", Op::Run)]);

pub(super) const PURPOSES: &[Purpose] = &[
    process("The workers and the merge run in one process, so they all stop together."),
    setting(
        Config::MERGE.key,
        "An ordered merge holds each result until all earlier ones are out. Unordered does not.",
        "The merge matters when results finish out of order.",
    )
    .by_value(&[
        (
            Is(Merge::Unordered as u64),
            "Each result now leaves as soon as it is ready, so a slow item holds up no other.",
        ),
        (Is(Merge::Ordered as u64), "Each result now waits for all earlier ones, so they pile up behind a slow item."),
    ]),
    setting(
        Config::WINDOW.key,
        "No item starts while this many are undelivered. Below that, results can still pile up.",
        "Only a full window makes workers wait.",
    )
    .by_value(&[
        (Is(0), "Without a window, workers run ahead, and an ordered merge may hold almost every result."),
        (Is(1), "Items now start one at a time, so no new result is held back, but the other workers idle."),
    ]),
    setting(
        Config::ITEM_MS.key,
        "A worker takes this long for each item after the first.",
        "The job ends when its last item does.",
    )
    .by_value(&[
        (Lower, "The other items finish sooner, so in an ordered merge more of them wait for the first."),
        (Higher, "The other items take longer, so the job does too, unless the first is slower still."),
    ]),
    setting(
        Config::FIRST_ITEM_MS.key,
        "The first item takes this long, which can make it a straggler.",
        "In an ordered merge, every result waits for the first.",
    )
    .by_value(&[
        (Lower, "The first item finishes sooner, so an ordered merge holds fewer results back."),
        (Higher, "The first item finishes later, so an ordered merge holds the others back for longer."),
    ]),
    setting(
        Config::SERVICE.key,
        "Items take a fixed time, or a random time with the same mean.",
        "Varying times make results finish out of order.",
    ),
    setting(
        Config::FAIL_ITEM.key,
        "The item with this number fails, and its error cancels all other work.",
        "This matters only if the job reaches that item.",
    )
    .by_value(&[(Is(0), "No item fails, so nothing cancels the others.")]),
];
