//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::{Higher, Is, Lower};
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::Config;
use super::config::Scheme;
use super::lab::TOWARDS;

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "Time server",
        "Clients correct their clocks only by exchanging timestamps with the time server.",
        "No client can sync, so the clocks drift apart.",
    ),
    role(
        "client",
        "Each client syncs its own clock with the time server, and no other client depends on it.",
        "The other clients do not need that one to sync.",
    ),
    link(
        ["client", "Time server"],
        "A client can measure its offset only by a round trip to the time server.",
        "That client cannot sync, so its clock drifts freely.",
    ),
    link(
        ["client", "client"],
        "Clients exchange timestamps only with the time server.",
        "No clock depends on a link between two clients.",
    ),
    setting(
        TOWARDS.key,
        "A delay in one direction only shifts each measured offset by half of that delay.",
        "No protocol can tell which direction is the slow one.",
    )
    .by_value(&[(Is(0), "No delay is added to one direction now, so it no longer skews the measured offsets.")]),
    setting(
        LATENCY.key,
        "A measured offset is accurate to half of its round trip.",
        "Latency sets the error bound; asymmetry causes the error.",
    )
    .by_value(&[
        (Lower, "Round trips are shorter, which tightens the bound on each measured offset."),
        (Higher, "Round trips are longer, which widens the error bound even if the clocks stay right."),
    ]),
    setting(
        Config::SCHEME.key,
        "Cristian uses each sample, NTP the fastest, PTP hardware stamps, and Berkeley an average.",
        "Every protocol assumes equal delays in both directions.",
    )
    .by_value(&[
        (
            Is(Scheme::Cristian as u64),
            "Cristian trusts every sample. It knows the minimum delay, which tightens its bound.",
        ),
        (Is(Scheme::Berkeley as u64), "Berkeley steers the clocks to their average. Each bound is half a round trip."),
        (
            Is(Scheme::Ntp as u64),
            "NTP uses the fastest of its last eight samples. Its bound is half of that round trip.",
        ),
        (Is(Scheme::Ptp as u64), "PTP stamps messages in the network card. Its bound is still half a round trip."),
    ]),
    setting(
        Config::POLL_MS.key,
        "Clocks are compared this often, and drift freely in between.",
        "The interval trades messages against drift between polls.",
    )
    .by_value(&[
        (Lower, "Clocks have less time to drift between polls, at the cost of more messages."),
        (Higher, "Fewer messages are sent, but clocks drift further before each correction."),
    ]),
    setting(
        Config::WAIT_US.key,
        "A message waits up to this long in its sender’s operating system.",
        "Only PTP’s hardware timestamps leave that wait out.",
    )
    .by_value(&[
        (Lower, "Messages wait less after they are stamped, so software timestamps get more accurate."),
        (Higher, "Messages wait longer and less evenly, which adds error to software timestamps."),
    ]),
    setting(
        Config::SLEW_PPM.key,
        "A clock is corrected by running faster or slower, by at most this rate.",
        "The rate decides how long a correction takes.",
    )
    .by_value(&[
        (Lower, "A slewed clock runs closer to its normal speed, but takes longer to lose an offset."),
        (Higher, "A slewed clock loses an offset sooner, but measures durations worse meanwhile."),
    ]),
];
