//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, Type};

pub(super) const WORKLOAD: Action = action("Let everybody edit", || vec![cmd::set(Config::UPDATE_EVERY_MS, 800)]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "replica",
        "Each replica accepts edits on its own, and merges the others’ whenever they arrive.",
        "No replica waits for it, and it catches up later.",
    ),
    link(
        ["replica", "replica"],
        "Replicas gossip about all the edits that they have, so any path between two is enough.",
        "Both can keep editing, and merge over any path that is left.",
    ),
    setting(
        Config::TYPE.key,
        "Each data type has its own rule for merging concurrent edits.",
        "Every type converges, but a register keeps only one write.",
    )
    .by_value(&[
        (Is(Type::Text as u64), "Each character has a unique ID, so concurrent insertions are all kept, in one order."),
        (Is(Type::Counter as u64), "A counter CRDT keeps one count per replica, so concurrent increments all add up."),
        (Is(Type::Set as u64), "An OR-set removes only the adds that it has seen, so a concurrent add wins."),
        (
            Is(Type::Register as u64),
            "Of two concurrent writes, the later timestamp wins, and the other is silently lost.",
        ),
    ]),
    setting(
        Config::UPDATE_EVERY_MS.key,
        "Each replica makes an edit about this often, without asking the others.",
        "The copies differ only until the edits have reached them.",
    )
    .by_value(&[
        (Is(0), "Automatic edits stop, so replicas that can reach each other soon have the same edits."),
        (Lower, "Edits come faster, so more of them are concurrent, and the copies differ more often."),
        (Higher, "Each replica edits this often without asking, so copies differ until gossip catches up."),
    ]),
];
