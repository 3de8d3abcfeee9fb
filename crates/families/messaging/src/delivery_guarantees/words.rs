//! Narrates the steps of the delivery guarantees lab.

use lab::prelude::*;

use super::{CrashPoint, Job, Node, Note, SENDER, Status, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, narrate_note).unwrap_or_else(|| match &record.event {
        Event::Deliver { id, msg } => routine(format!("gets “{}” from {}", msg.name(), names.of(id.from))),
        Event::Timer { timer, .. } => routine(timer_action(*timer)),
        Event::Command(Command::Request { node: SENDER, .. }) => event("looks up a result"),
        Event::Command(Command::Request { .. }) => {
            event("ignores the request").because("only the sender takes requests")
        }
        _ => routine("starts"),
    })
}

fn narrate_note(note: &Note) -> Narration {
    match *note {
        Note::Sent { first, last } if first == last => event(format!("posts event {first}")),
        Note::Sent { first, last } => event(format!("posts events {first} to {last}")),
        Note::Throttled => event("skips new events").because("too many are unacknowledged"),
        Note::Enqueued(id) => routine(format!("enqueues event {id}")),
        Note::Leased(Job { event: webhook, attempt: 1 }) => event(format!("delivers event {}", webhook.id)),
        Note::Leased(job) => {
            milestone(format!("redelivers event {}", job.event.id)).because(format!("attempt {}", job.attempt))
        }
        Note::Expired(id) => event(format!("takes event {id} back")).because("its lease has expired"),
        Note::Dequeued(id) => event(format!("deletes event {id}")).because("the worker has acknowledged it"),
        Note::Crashed { id, point, dropped } => milestone(format!("crashes {} of event {id}", gap(point)))
            .because(if dropped { "the event is lost" } else { "it forgets the job" }),
        Note::Applied(id) => event(format!("charges the card for event {id}")),
        Note::Repeated(id) => milestone(format!("charges the card for event {id} again")),
        Note::Deduplicated(id) => {
            milestone(format!("skips the charge for event {id}")).because("it knows the request id")
        }
        Note::Rejected(id) => event(format!("rejects the charge for event {id}")),
        Note::Canceled(id) => event(format!("cancels the charge for event {id}")).because("the worker has given up"),
        Note::Stored(id, Status::Succeeded) => routine(format!("stores the result of event {id}")),
        Note::Stored(id, Status::Failed) => milestone(format!("stores a permanent failure for event {id}")),
        Note::LookedUp(id, Some(status)) => milestone(format!("learns that event {id} {}", status.name())),
        Note::LookedUp(id, None) => milestone(format!("finds no result for event {id}")),
    }
}

/// Names the place of a crash.
pub(super) const fn gap(point: CrashPoint) -> &'static str {
    match point {
        CrashPoint::None | CrashPoint::BeforeEffect => "before the effect",
        CrashPoint::AfterEffect => "after the effect",
        CrashPoint::AfterStore => "after the store",
    }
}

const fn timer_action(timer: Timer) -> &'static str {
    match timer {
        Timer::Send => "stops sending events",
        Timer::Resend => "posts its unacknowledged events again",
        Timer::Flush => "flushes its buffer",
        Timer::Lease(_) => "checks its leases",
        Timer::Work(_) => "calls the target",
        Timer::Timeout(_) => "gets no answer in time, and moves on or asks again",
        Timer::Restart(_) => "resumes work",
        Timer::Drained => "finds that its disk has caught up",
    }
}
