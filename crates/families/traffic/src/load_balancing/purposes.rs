//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::Config;

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "balancer",
        "The balancer picks a server for every request, and ejects the unhealthy ones.",
        "No request can reach a server now.",
    ),
    role(
        "server",
        "Each server works on one request at a time, and queues the rest.",
        "Once health checks eject it, the others carry its load.",
    ),
    role(
        "client",
        "A client sends its share of the load. If it stops, its open requests fail.",
        "The servers lose that client’s share of the load.",
    ),
    link(
        ["balancer", "server"],
        "The balancer sends a server its requests and health checks over this link.",
        "That server misses its health checks, as if it were down.",
    ),
    link(
        ["client", "balancer"],
        "A client reaches the servers only through the balancer.",
        "That client’s requests go unanswered.",
    ),
    setting(
        Config::POLICY.key,
        "The policy picks each request’s server. Those that compare load avoid long queues.",
        "The policy matters most when the servers are nearly full.",
    )
    .by_value(&[
        (Is(0), "Random picks ignore the queues, so one server can pile up work while another idles."),
        (Is(1), "Servers get equally many requests, even one that is stuck on a long request."),
        (Is(2), "Servers get requests in proportion to their weights, whatever their queues."),
        (Is(3), "Weighted turns are interleaved, so no server gets its whole share in one burst."),
        (Is(4), "Each request goes to the server with the fewest open ones, which avoids long queues."),
        (Is(5), "The less busy of two random servers gets the request, which avoids most long queues."),
        (Is(6), "A hash picks the server, whatever its queue, so the load can be uneven."),
    ]),
    setting(
        Config::ARRIVALS_PER_S.key,
        "Clients send this many requests a second, however long the queues are.",
        "Queues grow steeply as the load nears 100 %.",
    )
    .by_value(&[
        (Lower, "With less load, a request waits behind fewer others."),
        (Higher, "With more load, a request waits behind more others."),
    ]),
    setting(
        Config::SERVICE_MS.key,
        "A server needs this long for an average request, which sets its capacity.",
        "Queues grow steeply as the load nears 100 %.",
    ),
    setting(
        Config::FAIL_OPEN.key,
        "A balancer that fails open uses all servers while none passes its health check.",
        "It matters only when every server fails its health check.",
    )
    .by_value(&[(Is(0), "If every server fails its health check, the balancer now rejects all requests.")]),
    setting(
        Config::SESSIONS.key,
        "A session lives in one server’s memory. Sticky sessions pin its user to that server.",
        "A user who moves to another server must log in again.",
    )
    .by_value(&[
        (Is(0), "Requests now carry no session, so any server can answer any user."),
        (Is(1), "A session lives on one server, but its user’s next request can go to another."),
        (Is(2), "Users stay with the server that has their session, and lose it if that server fails."),
    ]),
    setting(
        super::lab::QUEUE_CHART.key,
        "This setting hides the figures on the cards, so that the queues stand out.",
        "The setting changes only the picture.",
    ),
];
