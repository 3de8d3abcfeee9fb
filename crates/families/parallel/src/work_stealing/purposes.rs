//! The purposes of the lab's process and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::setting;
use lab::prelude::*;

use super::{Config, Op, Policy};
use crate::purposes::process;

pub(super) const WORKLOAD: Action = action("Run the job again", || vec![cmd::request("n1", Op::Run)]);

pub(super) const PURPOSES: &[Purpose] = &[
    process("All workers are threads of one process, so they all stop together."),
    setting(
        Config::POLICY.key,
        "A static split can leave workers idle. A shared queue or stealing keeps them busy.",
        "The policy matters when some workers run out of tasks early.",
    )
    .by_value(&[
        (Is(Policy::Stealing as u64), "An idle worker takes tasks from a busy one, so only a steal needs a lock."),
        (
            Is(Policy::Static as u64),
            "Each worker keeps its own share, so the job waits for the one with the most work.",
        ),
        (
            Is(Policy::SharedQueue as u64),
            "A free worker takes the next task, so the load evens out, but every take needs the lock.",
        ),
    ]),
    setting(
        Config::TAKE_MS.key,
        "Taking a task from the shared queue, or stealing one, holds a lock for this long.",
        "The lock costs time only when tasks are shared or stolen.",
    )
    .by_value(&[
        (Is(0), "Taking a task is now free, so sharing and stealing cost nothing."),
        (Lower, "Takes are cheaper, which helps a shared queue most: it locks for every task."),
        (Higher, "A shared queue pays this for every task, stealing per steal, and a static split never."),
    ]),
];
