//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, Op, Strategy};

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "store",
        "The database keeps new writes in a memtable and a log, and older ones in sorted files.",
        "Requests stop, and only what is on disk survives a crash.",
    ),
    link([ANY, ANY], "An LSM tree lives on one machine, and sends no messages.", "No message takes that link."),
    setting(
        Config::COMPACTION.key,
        "Leveled compaction keeps one run per level. Tiered lets several runs collect first.",
        "Leveled favors reads, and tiered favors writes.",
    )
    .by_value(&[
        (
            Is(Strategy::Leveled as u64),
            "Compactions now leave one run per level, so reads check fewer files, for more rewrites.",
        ),
        (
            Is(Strategy::Tiered as u64),
            "Runs collect before a merge, so data is rewritten less, but reads check more files.",
        ),
    ])
    .shown_by(action("Put 20 keys", || vec![cmd::request("n1", Op::Fill(20))])),
    setting(
        Config::BLOOM_BITS.key,
        "A Bloom filter lets a read skip a file that does not have the key.",
        "More bits cost memory, and save needless disk reads.",
    )
    .by_value(&[
        (Is(0), "Without filters, a lookup reads every file that could hold the key, until it finds it."),
        (Lower, "Smaller filters save memory, but more false positives send lookups to the wrong files."),
        (Higher, "Larger filters give fewer false positives, so lookups read fewer files, but cost memory."),
    ]),
    setting(
        Config::WRITE_EVERY_MS.key,
        "The workload writes a key at this interval.",
        "Only writes cause flushes and compactions.",
    )
    .by_value(&[
        (Is(0), "The workload has stopped, so the memtable fills only with your own writes."),
        (Lower, "The memtable fills sooner, so flushes and compactions come more often."),
        (Higher, "One key is written per interval. The longer it is, the rarer flushes and merges are."),
    ]),
];
