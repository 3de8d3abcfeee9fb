//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::Is;
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{CLIENT, Config, Op};

const TWO_BURSTS: Action = action("Send two bursts", || vec![cmd::request(CLIENT, Op::Straddle)]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "store",
        "The store keeps the count that all gateways share, and checks it in one atomic step.",
        "Gateways that share its count can admit nothing now.",
    ),
    role(
        "gateway",
        "The client sends to each gateway in turn, and a gateway admits a request or answers 429.",
        "That gateway’s share of the requests times out.",
    ),
    role(
        "client",
        "The client sends the requests that the limit applies to.",
        "Without requests, the limiter has nothing to decide.",
    ),
    link(
        ["client", "gateway"],
        "The client sends to each gateway in turn, even to one that does not answer.",
        "That gateway’s share of the requests times out.",
    ),
    link(
        ["gateway", "store"],
        "A gateway asks the store about each request, and fails closed without an answer.",
        "That gateway cannot check the shared count.",
    ),
    setting(
        Config::ALGORITHM.key,
        "The algorithm decides when spent quota comes back: steadily, or a window at a time.",
        "The algorithms differ only when traffic hits the limit.",
    )
    .by_value(&[
        (Is(0), "Tokens refill steadily, so a full bucket allows one burst, and then only the refill rate."),
        (Is(1), "The count resets with each window, so twice the limit can pass around a boundary."),
        (Is(2), "Each admitted request counts for one whole window, which is exact but costs memory."),
        (Is(3), "The last window’s count fades out gradually, which approximates a log with two counters."),
    ])
    .shown_by(TWO_BURSTS),
    setting(
        Config::GATEWAYS.key,
        "Gateways that share the store’s count keep one limit. Separate counts would multiply it.",
        "With a shared count, the limit is the same for any number.",
    )
    .shown_by(TWO_BURSTS),
    setting(
        Config::REQUEST_EVERY_MS.key,
        "The client sends a background request at this interval, and each uses up quota.",
        "Only requests above the limit are rejected.",
    ),
];
