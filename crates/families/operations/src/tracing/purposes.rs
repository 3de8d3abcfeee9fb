//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{CLIENT, Config, Op};

const FAIL_REQUESTS: Action = action("Fail 3 requests", || vec![cmd::request(CLIENT, Op::Fail(3))]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "collector",
        "The collector joins the services’ spans into traces. Requests never wait for it.",
        "No trace is collected, but requests do not depend on that.",
    ),
    role(
        "client",
        "The client starts every request that is traced. If it stops, its open requests fail.",
        "No request arrives, so there is nothing to trace.",
    ),
    role(
        "Spare",
        "A service that is added during a run is not part of the chain.",
        "No request passes through a spare service.",
    ),
    role(
        "service",
        "Every request needs every service. A failure gets a trace only if sampling keeps it.",
        "No request can get through the chain now.",
    ),
    link(
        ["collector", "service"],
        "A service sends its spans to the collector once, and never resends a lost one.",
        "That service’s spans are missing from new traces.",
    ),
    link(
        ["collector", "client"],
        "The client records no spans, so it sends nothing to the collector.",
        "No trace depends on that link.",
    ),
    link(
        ["client", "service"],
        "Every request enters the chain over this link, before its trace has begun.",
        "Requests are lost before any span can record them.",
    ),
    link(
        ["service", "service"],
        "Every request has to cross this link. A failure gets a trace only if sampling keeps it.",
        "Requests time out there, and their traces end there too.",
    ),
    setting(
        Config::SAMPLING.key,
        "Head sampling decides when a request starts. Tail sampling waits, and keeps the errors.",
        "The two differ most when a request fails.",
    )
    .by_value(&[
        (Is(0), "Only sampled requests export spans now, so an error is traced only if it was sampled."),
        (Is(1), "Every span now goes to the collector, which decides afterward and keeps the errors."),
    ])
    .shown_by(FAIL_REQUESTS),
    setting(
        Config::SAMPLE_PERCENT.key,
        "This share of requests is traced by chance. Tail sampling keeps the failed ones too.",
        "The sample rate applies to new requests.",
    )
    .by_value(&[
        (Is(0), "Nothing is traced by chance now. Only tail sampling still keeps the failed requests."),
        (Is(100), "Every request is sampled now, so no error is skipped, but every span is exported."),
        (Lower, "Fewer traces are kept, so head sampling misses more of the errors."),
        (Higher, "More traces are kept, so head sampling catches more errors, and exports more spans."),
    ])
    .shown_by(FAIL_REQUESTS),
    setting(
        Config::ERROR_PERCENT.key,
        "This share of requests fails in the last service of the chain.",
        "Head sampling catches an error only by chance.",
    ),
    setting(
        Config::INTERVAL_MS.key,
        "The client starts a request at this interval.",
        "The more requests, the more spans the collector handles.",
    ),
    setting(
        Config::WORK_MS.key,
        "Each service works about this long on a request, and the last one four times as long.",
        "The work sets the length of each span.",
    ),
];
