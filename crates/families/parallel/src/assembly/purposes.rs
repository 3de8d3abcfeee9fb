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
        "The workers split the fragments, and then merge their results in pairs.",
        "Workers speed up the fragments, but add merges.",
    )
    .by_value(&[
        (Is(1), "One worker does all the fragments in turn, and has nothing to merge."),
        (Lower, "Each worker has more fragments to do, but there are fewer results to merge."),
        (Higher, "Shares shrink, but each doubling adds a round of merges, which eats into the gain."),
    ]),
    setting(
        Config::MIN_OVERLAP.key,
        "Two pieces are joined if their ends share at least this many letters.",
        "Too short joins by chance, and too long leaves gaps.",
    )
    .by_value(&[
        (Lower, "Shorter overlaps match by chance more often, which joins pieces that do not belong."),
        (Higher, "Chance matches get rarer, but true neighbors with a short overlap stay apart."),
    ]),
];
