//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::lab::brief_outage;
use super::{Config, Op, SERVICE};
use crate::services::Service;

const SEND_REQUEST: Action = action("Send a request", || vec![cmd::request("c1", Op::Call)]);
const BRIEF_OUTAGE: Action = action("Fail for 1 second", brief_outage);
const SLOW_DATABASE: Action =
    action("Slow down the database", || vec![cmd::request(SERVICE, Op::SetMode(Service::Slow(500)))]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "service",
        "Every request ends at the database, so the retries of all layers land on it.",
        "Every call times out, and no retry can succeed.",
    )
    .shown_by(SEND_REQUEST),
    role(
        "row",
        "The database holds one row, and refuses a write that is based on an old version.",
        "No client can read or update the row now.",
    ),
    role(
        "caller",
        "Each layer passes a call on toward the database, and may retry it when it fails.",
        "No call can get past that layer to the database.",
    )
    .shown_by(SEND_REQUEST),
    role(
        "client",
        "A client keeps its open requests in memory, so a crash ends them without a retry.",
        "The database loses that client’s share of the load.",
    ),
    link(
        ["client", "row"],
        "A client reads the row’s version and then writes. There is no timeout on this link.",
        "One lost message stops that client for good.",
    ),
    link(
        ["client", ANY],
        "A client sends each attempt over this link, and times out if no answer comes.",
        "That client’s attempts time out, however often it retries.",
    )
    .shown_by(SEND_REQUEST),
    link(
        ["caller", ANY],
        "Every call to the database crosses this link. A lost one ends in a timeout.",
        "No call reaches the database, however often it is retried.",
    )
    .shown_by(SEND_REQUEST),
    setting(
        Config::TRIES.key,
        "A caller gives up after this many attempts. Across layers, the attempts multiply.",
        "The attempt limit matters only when calls fail.",
    )
    .by_value(&[
        (Is(1), "Callers now give up after one attempt, so even a brief fault fails a request."),
        (Lower, "Callers give up sooner, which spares the database, but saves fewer requests."),
        (Higher, "Callers can outlast a longer fault, but add more load while it lasts."),
    ])
    .shown_by(BRIEF_OUTAGE),
    setting(
        Config::BASE_MS.key,
        "A longer first wait spares a failing database, but delays the retry that succeeds.",
        "The backoff matters only after a failed attempt.",
    )
    .by_value(&[(Is(0), "The backoff starts at the workload’s default wait, and doubles with each failure.")])
    .shown_by(BRIEF_OUTAGE),
    setting(
        Config::JITTER.key,
        "Jitter randomizes each wait, so callers that failed together do not retry together.",
        "Jitter matters only when several calls fail together.",
    )
    .by_value(&[
        (Is(0), "Callers that failed together now wait equally long, and retry together."),
        (Is(1), "Each wait is random between zero and the backoff, which spreads retries widely."),
        (Is(2), "Each wait is half the backoff plus a random part, so no retry comes at once."),
        (Is(3), "Each wait is drawn from a range based on the last wait, so callers drift apart."),
    ])
    .shown_by(BRIEF_OUTAGE),
    setting(
        Config::BUDGET.key,
        "A retry budget limits each caller’s retries to a share of its calls.",
        "A retry budget matters only when many calls fail.",
    )
    .by_value(&[(Is(0), "Without a budget, retries can multiply the load just when the database is weakest.")])
    .shown_by(BRIEF_OUTAGE),
    setting(
        Config::INNER_RETRIES.key,
        "With this on, the gateway and the backend retry too, so attempts multiply.",
        "Inner retries matter only when calls fail.",
    )
    .by_value(&[(Is(0), "Only the client retries now, so attempts no longer multiply across layers.")])
    .shown_by(BRIEF_OUTAGE),
    setting(
        Config::SHEDDING.key,
        "With load shedding, the database rejects the calls that it could not answer in time.",
        "Load shedding matters only when calls queue up.",
    )
    .by_value(&[(Is(0), "The database now queues calls that it will answer too late, which wastes its capacity.")])
    .shown_by(SLOW_DATABASE),
    setting(
        Config::CAPACITY.key,
        "The database serves this many calls a second, and queues the rest.",
        "The capacity matters once calls and retries approach it.",
    )
    .by_value(&[(Is(0), "The database now has unlimited capacity, so retries cannot overload it.")]),
    setting(
        Config::CALL_EVERY_MS.key,
        "Clients start a request at this interval. Their retries add to that load.",
        "The higher the load, the less room is left for retries.",
    )
    .by_value(&[(Is(0), "Clients now start a request only when you ask. Open ones are still retried.")]),
    setting(
        super::lab::SHOW_TIMELINE.key,
        "The timeline shows each attempt of the latest requests, and the waits between them.",
        "The timeline changes only the picture.",
    )
    .shown_by(BRIEF_OUTAGE),
];
