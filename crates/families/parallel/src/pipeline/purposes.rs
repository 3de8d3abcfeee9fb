//! The purposes of the lab's process and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::setting;
use lab::prelude::*;

use super::{Config, Op};
use crate::purposes::process;

pub(super) const PURPOSES: &[Purpose] = &[
    process("All stages and channels live in one process, so they all stop together."),
    setting(
        Config::BUFFER.key,
        "A channel holds this many items between two stages. When it is full, its sender blocks.",
        "A buffer absorbs bursts, but cannot speed up a slow stage.",
    )
    .by_value(&[
        (Is(0), "Without a buffer, each item is handed over directly, so a stall spreads back at once."),
        (Lower, "A smaller buffer fills sooner, so a stall blocks the earlier stages sooner."),
        (Higher, "A larger buffer rides out a longer stall, but stays empty while the next stage keeps up."),
    ])
    .shown_by(action("Stall stage 3", || vec![cmd::request("n1", Op::Stall(3, 200))])),
    setting(
        Config::STAGE_1_MS.key,
        "Stage 1 takes this long per item. A slow stage starves those after it.",
        "The slowest stage sets the pace.",
    )
    .by_value(&[
        (Lower, "A faster stage 1 adds throughput only if it was the slowest. Otherwise it just waits more."),
        (Higher, "Once stage 1 is the slowest, the stages after it starve."),
    ]),
    setting(
        Config::STAGE_2_MS.key,
        "Stage 2 takes this long per item. A slow stage holds up those before it.",
        "The slowest stage sets the pace.",
    )
    .by_value(&[
        (Lower, "A faster stage 2 adds throughput only if it was the slowest. Otherwise it just waits more."),
        (Higher, "Once stage 2 is the slowest, stage 1 blocks and stage 3 starves."),
    ]),
    setting(
        Config::STAGE_3_MS.key,
        "Stage 3 takes this long per item. A slow stage holds up those before it.",
        "The slowest stage sets the pace.",
    )
    .by_value(&[
        (Lower, "A faster stage 3 adds throughput only if it was the slowest. Otherwise it just waits more."),
        (Higher, "Once stage 3 is the slowest, the buffers fill and the stages before it block."),
    ]),
    setting(
        Config::WORKERS_1.key,
        "Stage 1 works on this many items at once.",
        "Workers add throughput only at the slowest stage.",
    )
    .by_value(&[
        (Lower, "Stage 1 handles fewer items at once, which costs throughput once it is the slowest."),
        (Higher, "Stage 1 handles more items at once, which helps until another stage is the slowest."),
    ]),
    setting(
        Config::WORKERS_2.key,
        "Stage 2 works on this many items at once.",
        "Workers add throughput only at the slowest stage.",
    )
    .by_value(&[
        (Lower, "Stage 2 handles fewer items at once, which costs throughput once it is the slowest."),
        (Higher, "Stage 2 handles more items at once, which helps until another stage is the slowest."),
    ]),
    setting(
        Config::WORKERS_3.key,
        "Stage 3 works on this many items at once.",
        "Workers add throughput only at the slowest stage.",
    )
    .by_value(&[
        (Lower, "Stage 3 handles fewer items at once, which costs throughput once it is the slowest."),
        (Higher, "Stage 3 handles more items at once, which helps until another stage is the slowest."),
    ]),
    setting(
        Config::SERVICE.key,
        "Each item takes the same time in a stage, or a random time with the same mean.",
        "Varying times make stages wait, unless buffers absorb them.",
    ),
    setting(
        super::lab::SHOW_TIMELINE.key,
        "The timeline shows when each worker works, is blocked or starves.",
        "Showing or hiding the timeline changes only the picture.",
    ),
];
