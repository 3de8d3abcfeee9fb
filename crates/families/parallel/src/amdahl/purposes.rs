//! The purposes of the lab's process and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::setting;
use lab::prelude::*;

use super::{Config, Op};
use crate::purposes::process;

pub(super) const WORKLOAD: Action = action("Run the job again", || vec![cmd::request("n1", Op::Run)]);

pub(super) const PURPOSES: &[Purpose] = &[
    process("All workers are threads of one process, so they all stop together."),
    setting(
        Config::WORKERS.key,
        "The workers split the parallel part. The serial part always runs on one thread.",
        "Workers cannot shorten the serial part.",
    )
    .by_value(&[
        (Is(1), "One worker does both parts in turn, so there is no speedup."),
        (Lower, "Fewer workers share the parallel part, and fewer sit idle during the serial part."),
        (Higher, "More workers share the parallel part, but all except one sit out the serial part."),
    ]),
    setting(
        Config::PARALLEL_PERCENT.key,
        "The workers split this share of the job. The rest is serial, and limits the speedup.",
        "The serial share limits the speedup.",
    )
    .by_value(&[
        (Is(100), "No serial part is left, so only overhead or uneven shares can limit the speedup."),
        (Lower, "More of the job runs on one thread while the others idle, which caps the speedup."),
        (Higher, "Less of the job runs on one thread, so each added worker is worth more."),
    ]),
    setting(
        Config::EXCHANGE_PPM.key,
        "A worker spends this many millionths of the job on each other worker.",
        "The cost of exchanges grows with the number of workers.",
    )
    .by_value(&[
        (Lower, "Exchanges cost less, so more workers can be added before they slow the job down."),
        (Higher, "Exchanges cost more, so beyond some point each added worker slows the job down."),
    ]),
];
