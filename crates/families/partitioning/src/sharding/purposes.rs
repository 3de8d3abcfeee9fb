//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, KeyPattern, Op, Strategy};

pub(super) const RESHARD: Action = action("Use 4 shards", || vec![cmd::request("r1", Op::Reshard(4))]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "router",
        "Every request goes through the one router, so no shard can be reached without it.",
        "No request can reach a shard now.",
    ),
    role(
        "server",
        "Each shard lives on one server, with no replica. A move waits for every server.",
        "Only the shards that it hosts, if any, are unavailable.",
    )
    .shown_by(RESHARD),
    link(
        ["router", "server"],
        "The router sends each request to the one server that hosts the key’s shard.",
        "Only that server’s shards, if any, are out of reach.",
    )
    .shown_by(RESHARD),
    link(
        ["server", "server"],
        "Servers talk to each other only to copy keys to a new shard.",
        "No keys can move between those two now.",
    )
    .shown_by(RESHARD),
    setting(
        Config::STRATEGY.key,
        "Key ranges keep neighboring keys together. A hash scatters them to spread the load.",
        "The strategy decides which shard gets each key.",
    )
    .by_value(&[
        (
            Is(Strategy::HashRange as u64),
            "A hash spreads neighboring keys over the shards, so a range scan must ask them all.",
        ),
        (
            Is(Strategy::Modulo as u64),
            "Hash modulo spreads the keys, but a change in the number of shards moves most of them.",
        ),
        (
            Is(Strategy::KeyRange as u64),
            "Neighboring keys stay together, so scans ask few shards, but timestamps all hit the last.",
        ),
        (
            Is(Strategy::Directory as u64),
            "A table assigns hash slots to shards, so a move affects only the reassigned slots.",
        ),
        (Is(Strategy::Compound as u64), "Only a key’s first part is hashed, so keys that share it stay on one shard."),
        (
            Is(Strategy::Tokens as u64),
            "A key belongs to the next token on a ring, so a new shard takes only a part of the keys.",
        ),
    ])
    .shown_by(RESHARD),
    setting(
        Config::KEY_PATTERN.key,
        "Random keys land all over the key space. A timestamp key always sorts last.",
        "The pattern matters only if shards are split by key range.",
    )
    .by_value(&[
        (Is(KeyPattern::Uniform as u64), "Writes now land all over the key space, so even key ranges share the load."),
        (
            Is(KeyPattern::Timestamp as u64),
            "Each new key now sorts last, so with key ranges the last shard takes every write.",
        ),
    ])
    .shown_by(RESHARD),
    setting(
        Config::WRITE_EVERY_MS.key,
        "The router writes one key at this interval.",
        "The rate does not change which shard gets a write.",
    )
    .by_value(&[
        (Is(0), "The router stops writing, so a move has no new writes to catch up on."),
        (Lower, "Writes come faster, so a move has more to catch up on before its handover."),
    ]),
    setting(
        Config::READ_EVERY_MS.key,
        "The router reads a random key at this interval.",
        "Each read asks just one shard, whatever the rate.",
    )
    .by_value(&[(Is(0), "The router stops its random reads, so a missing or stale key can go unnoticed.")]),
    setting(
        Config::SCAN_EVERY_MS.key,
        "The router scans all shards at this interval: scatter-gather.",
        "Each scan waits for its slowest shard, whatever the rate.",
    )
    .by_value(&[(Is(0), "The router stops its regular scans, which had to wait for every shard.")]),
    setting(
        Config::SLOW_PERCENT.key,
        "This share of the shards’ replies to a scan is slow.",
        "Slow replies matter most when a scan asks many shards.",
    )
    .by_value(&[
        (Is(0), "No reply is slowed down, so a scan of many shards takes about as long as one of few."),
        (Lower, "Fewer replies are slow, so fewer scans have a straggler to wait for."),
        (Higher, "More replies are slow, and a single one holds up its whole scan."),
    ]),
];
