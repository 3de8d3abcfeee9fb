//! The purposes of the lab's roles, links and settings.

use lab::info::purposes::NewValue::Is;
use lab::info::purposes::{link, role, setting};
use lab::prelude::*;

use super::{Config, CrashPoint, Op};

const CRASH_AFTER_CHARGE: Action = action("Crash after the charge", || {
    vec![
        cmd::set(Config::CRASH_AT, CrashPoint::AfterEffect),
        cmd::set(Config::CRASH_EVERY, 1),
        cmd::request("c1", Op::Send(1)),
    ]
});

pub(super) const WORKLOAD: Action = action("Send an event", || vec![cmd::request("c1", Op::Send(1))]);

pub(super) const PURPOSES: &[Purpose] = &[
    role(
        "Sender",
        "The sender repeats an event only until the receiver accepts it, and then lets go of it.",
        "No new event starts, but queued ones do not need the sender.",
    ),
    role(
        "Receiver",
        "Until the receiver accepts an event, it waits at the sender, which keeps retrying.",
        "No new event can be accepted now.",
    ),
    role(
        "Queue",
        "Queued events are safe on the queue’s disk, but the worker gets none while it is down.",
        "No event can be enqueued or delivered now.",
    ),
    role(
        "Worker",
        "Without the worker, events wait in the queue. One that it has acked does not come back.",
        "New events wait in the queue now.",
    ),
    role(
        "Payments",
        "Without an answer from Payments, the worker cannot tell whether the card was charged.",
        "No card can be charged now.",
    ),
    role(
        "Results",
        "Unless an event is transactional, the worker waits until Results has stored its outcome.",
        "Only transactional events can get a result now.",
    ),
    role("Spare", "A node that is added later has no place in the pipeline.", "No event depends on a spare node."),
    link(
        ["Sender", "Receiver"],
        "The sender repeats each event until the receiver accepts it.",
        "New events wait at the sender now.",
    ),
    link(
        ["Receiver", "Queue"],
        "Events that cannot reach the queue stay with the sender or the receiver, and are retried.",
        "No new event reaches the queue now.",
    ),
    link(
        ["Worker", "Queue"],
        "Without this link, events wait in the queue, and one whose ack is lost stays there too.",
        "The worker can neither fetch nor ack events now.",
    ),
    link(
        ["Worker", "Payments"],
        "The worker calls Payments. After a timeout, it cannot tell if the card was charged.",
        "No card can be charged now.",
    ),
    link(
        ["Worker", "Results"],
        "The worker retries storing a result until it succeeds, and takes no event meanwhile.",
        "Only transactional events can get a result now.",
    ),
    link(
        ["Sender", "Results"],
        "The sender looks up the result of an event by its request id.",
        "The sender cannot look up results there now.",
    ),
    link(
        [ANY, ANY],
        "An event goes from the sender through the receiver and the queue to the worker.",
        "No event takes that link.",
    ),
    setting(
        Config::GUARANTEE.key,
        "The guarantee decides when the worker acks, and whether Payments skips a repeat.",
        "The guarantees differ only when something fails.",
    )
    .by_value(&[
        (Is(0), "A crash can still repeat a call, but Payments can skip a request id that it has seen."),
        (Is(1), "The worker acks before it charges, so a crash can lose an event, but not repeat it."),
        (Is(2), "The worker is meant to ack last, so a crash can charge a card twice."),
        (Is(3), "The charge and its result are meant to commit as one, so a repeat changes nothing."),
    ])
    .shown_by(CRASH_AFTER_CHARGE),
    setting(
        Config::CRASH_AT.key,
        "The worker crashes at this step. An event that has no ack is then delivered again.",
        "The crash point applies when an event gets that far.",
    )
    .by_value(&[
        (Is(0), "The worker no longer crashes by itself, so only other faults can repeat or lose an event."),
        (Is(1), "The worker crashes before it charges. If it has already acked, the event is lost."),
        (Is(2), "The card is charged by then. Unless it was acked first, the event comes back."),
        (Is(3), "The work is done by then. Unless it was acked first, the event comes back."),
    ])
    .shown_by(WORKLOAD),
    setting(
        Config::CRASH_EVERY.key,
        "The worker crashes on its first attempt at one in this many events.",
        "This matters only while a crash point is chosen.",
    ),
    setting(
        Config::SEND_EVERY_MS.key,
        "The sender posts one event per interval by itself.",
        "The queue grows when events come faster than they get done.",
    )
    .by_value(&[(Is(0), "The sender now posts only when you ask, so the worker can catch up.")]),
    setting(
        Config::FAIL_PERCENT.key,
        "Payments rejects this share of the charges, and charges nothing for them.",
        "Each rejection costs a retry, or fails the event.",
    )
    .by_value(&[(Is(0), "Payments no longer rejects charges at random, so fewer events need a retry.")]),
];
