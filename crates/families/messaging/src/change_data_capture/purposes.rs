//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, Op};

pub(super) const WORKLOAD: Action = action("Update a row", || vec![cmd::request("n1", Op::Update)]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "Database",
        "Every write goes to the database. While it is down, no row changes for the copy to miss.",
        "Writes stop, and the connector has to wait.",
    ),
    role(
        "Connector",
        "The connector reads changes from the database, and applies them to the copy.",
        "No change reaches the copy now.",
    ),
    role(
        "Copy",
        "The database does not wait for the copy, so changes pile up while the copy is away.",
        "The copy gets no changes until it is back.",
    ),
    link(
        ["Connector", "Database"],
        "Without this link, the copy goes stale. The connector later resumes where it stopped.",
        "The connector sees no new changes now.",
    ),
    link(
        ["Connector", "Copy"],
        "The connector repeats each batch of changes until the copy confirms it.",
        "No change reaches the copy now.",
    ),
    link(
        [ANY, ANY],
        "The database never talks to the copy: every change goes through the connector.",
        "No change needs that link.",
    ),
    setting(
        Config::CAPTURE.key,
        "The log and triggers record every change. A poll sees only the rows as they are now.",
        "The methods differ on deletes and late commits.",
    )
    .by_value(&[
        (Is(0), "The connector now reads the log, which has every change in commit order."),
        (Is(1), "A trigger now records every change in a table, at the cost of an extra write."),
        (Is(2), "A poll sees only the present rows, so it misses deletes and versions in between."),
    ])
    .shown_by(action("Delete a row", || vec![cmd::request("n1", Op::Delete)])),
    setting(
        Config::POLL_MS.key,
        "A connector that polls asks this often for rows with a newer timestamp.",
        "Polling trades queries against lag and skipped versions.",
    )
    .by_value(&[
        (Lower, "Polls come more often, so the copy lags less, but the database gets more queries."),
        (Higher, "Polls come less often, so the copy lags more, and skips more versions of a row."),
    ]),
    setting(
        Config::WRITE_EVERY_MS.key,
        "The database updates one random row per interval by itself.",
        "The copy lags only while a change is on its way.",
    )
    .by_value(&[
        (Is(0), "The database now updates no row by itself, so no further changes pile up for the copy."),
        (Lower, "One row changes per interval. The shorter it is, the more often the copy is behind."),
        (Higher, "One row changes per interval. The longer it is, the less often the copy is behind."),
    ]),
];
