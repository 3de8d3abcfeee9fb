//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::Config;

/// Matches any server by its name, also one that is down and so has no role.
const SERVER: &str = "Server";

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "head",
        "The head orders all writes, and passes them down the chain.",
        "The next server becomes the head once the lease expires.",
    ),
    role(
        "middle",
        "A middle server saves each write, and forwards it toward the tail.",
        "The chain closes the gap once that server’s lease expires.",
    ),
    role(
        "tail",
        "The tail commits each write, and answers reads with the committed version.",
        "Its predecessor becomes the tail once the lease expires.",
    ),
    role(
        "head and tail",
        "The last server of a chain orders, commits and serves everything by itself.",
        "No server is left to take over.",
    ),
    role(
        "outside",
        "A server outside the chain copies the tail, and then joins after it.",
        "The chain goes on without it.",
    ),
    role(
        "client",
        "A client sends writes to the head, and waits for the tail’s answer.",
        "The chain does not depend on any client.",
    ),
    role(
        "configuration service",
        "The config service renews the leases that servers need, and repairs the chain.",
        "All requests stop once the leases have expired.",
    ),
    link(
        ["configuration service", "client"],
        "A client asks the config service for the chain when a request goes unanswered.",
        "That client cannot look up a new head or tail.",
    ),
    link(
        ["configuration service", SERVER],
        "A server renews its lease with heartbeats to the config service.",
        "Without a lease, that server drops out of the chain.",
    ),
    link(
        ["client", "head"],
        "Every write enters the chain at the head.",
        "That client cannot write while this server is the head.",
    ),
    link(
        ["client", "tail"],
        "Without this link, the tail’s answers are lost.",
        "The tail’s answers cannot reach that client.",
    ),
    link(
        ["client", SERVER],
        "Clients use the ends of the chain. With CRAQ, they also read from the other servers.",
        "That client cannot read from that server.",
    ),
    link(
        [SERVER, SERVER],
        "Writes travel down the chain from neighbor to neighbor, and acks travel back.",
        "If they are neighbors, writes stall until one is removed.",
    ),
    setting(
        Config::CRAQ.key,
        "With CRAQ, every server answers reads. One with a dirty version first asks the tail.",
        "CRAQ changes who answers a read, not what it returns.",
    )
    .by_value(&[
        (Is(0), "Only the tail may answer reads now, so the whole read load goes to it."),
        (Is(1), "Every server answers reads now. One with a dirty version first asks the tail."),
    ]),
    setting(
        Config::REQUEST_EVERY_MS.key,
        "Each client sends a request at about this interval.",
        "The more writes are under way, the more versions are dirty.",
    )
    .by_value(&[(Is(0), "Clients now send only the requests that you ask for.")]),
    setting(
        Config::WRITE_PERCENT.key,
        "The more writes there are, the longer servers hold dirty versions.",
        "A write visits every server, and a clean read only one.",
    )
    .by_value(&[
        (Is(0), "Only reads are left, and they skip the trip down the chain."),
        (Lower, "Fewer requests have to travel down the whole chain."),
        (Higher, "More requests have to travel down the whole chain."),
    ]),
];
