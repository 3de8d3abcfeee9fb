//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::Config;

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "server",
        "A node runs your script. Its clients do not fail over, and time out while it is down.",
        "Whether the others go on without it is up to the script.",
    ),
    role(
        "client",
        "A client only sends requests. The checks judge its replies, even after it has stopped.",
        "The nodes carry on without that client.",
    ),
    role(
        "service",
        "A built-in service keeps shared state for the scripts that call it.",
        "A script’s requests to that service get no reply.",
    ),
    link(
        ["client", ANY],
        "A client asks one node at a time, and does not retry at another when it gets no reply.",
        "Requests time out whenever that client uses that node.",
    ),
    link(
        ["service", ANY],
        "A script reaches a built-in service by messages, which can be lost like any other.",
        "That node’s requests to the service get no reply.",
    ),
    link(
        [ANY, ANY],
        "The scripts exchange their messages over this link. Nothing resends a lost one for them.",
        "The script must resend what is lost, or route around it.",
    ),
    setting(
        Config::REQUEST_EVERY_MS.key,
        "Each client waits about this long between its requests.",
        "A race shows only when requests overlap.",
    )
    .by_value(&[
        (Lower, "Requests come faster and overlap more, so a race in the script is more likely to show."),
        (Higher, "Requests overlap less, so the checks can pass even if the script has a race."),
    ]),
];
