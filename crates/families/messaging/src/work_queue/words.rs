//! Narrates the steps of the work queue lab.

use lab::prelude::*;

use super::{Msg, Node, Note, Op, Timer};
use algorithms::queue::Fate;

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note, names)).unwrap_or_else(|| match &record.event {
        // Only an ack can leave a consumer that receives a job.
        Event::Deliver { msg: Msg::Deliver(delivery) | Msg::Claimed { delivery: Some(delivery), .. }, .. }
            if record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Sent { .. } | Outcome::Lost { .. })) =>
        {
            routine(format!("receives job {} and acks it before the work", delivery.receipt.id))
        }
        Event::Deliver { id, msg } => narrate_message(msg, names.of(id.from)),
        Event::Timer { timer: Timer::Retry, .. } => event("publishes again").because("it has no news from the queue"),
        Event::Timer { timer: Timer::Publish, .. } => routine("stops publishing"),
        Event::Timer { timer: Timer::Synced, .. } => routine("finds that its deliveries have left"),
        Event::Timer { timer: Timer::Poll, .. } => routine("polls the table").plural("poll the table"),
        Event::Timer { .. } => routine("checks on its consumers"),
        _ => routine("starts").plural("start"),
    })
}

/// Returns "1 job" or "5 jobs".
pub(super) fn jobs(count: u64) -> String {
    quantity(count, "job")
}

fn narrate_note(note: Note, names: &Names) -> Narration {
    match note {
        Note::Published(1) => routine("publishes a job"),
        Note::Published(count) => event(format!("publishes {count} jobs")),
        Note::Blocked(count) => event(format!("holds {} back", jobs(count))).because("the buffer is full"),
        Note::Admitted { admission } if admission.rejected > 0 => {
            event(format!("rejects {}", jobs(admission.rejected))).because("the buffer is full")
        }
        Note::Admitted { admission } => routine(format!("accepts {}", jobs(admission.accepted))),
        Note::LeaseExpired(receipt, consumer) => milestone(format!("takes job {} back", receipt.id))
            .because(format!("{} did not acknowledge it in time", names.of(consumer))),
        Note::Reclaimed(receipt, consumer) => {
            milestone(format!("takes job {} back", receipt.id)).because(format!("{} has restarted", names.of(consumer)))
        }
        Note::Returned { receipt, fate: Fate::Requeued } => event(format!("requeues job {}", receipt.id)),
        Note::Returned { receipt, fate: Fate::DeadLettered } => {
            milestone(format!("dead-letters job {}", receipt.id)).because("it has reached the delivery limit")
        }
        Note::Claimed(receipt, consumer) => {
            routine(format!("marks job {} as processing by {}", receipt.id, names.of(consumer)))
        }
        Note::EmptyScan => routine("scans the table and finds no job"),
        Note::Processed(id) => routine(format!("finishes job {id}")),
        Note::Failed(receipt) => event(format!("fails attempt {} at job {}", receipt.attempt, receipt.id)),
        Note::Slowed(1) => event("works at its normal pace"),
        Note::Slowed(times) => event(format!("now takes {times} times as long")),
        Note::Ignored(Op::Slow(_)) => event("ignores the request").because("only a consumer can be slowed down"),
        Note::Ignored(_) => event("ignores the request").because("only the producer publishes"),
    }
}

fn narrate_message(msg: &Msg, sender: &str) -> Narration {
    routine(match msg {
        Msg::Publish(_) => "takes no new job".into(),
        Msg::Confirm { credit, .. } => format!("gets credit for {}", jobs(*credit)),
        Msg::Ping => "subscribes again".into(),
        Msg::Subscribe { .. } => format!("adds {sender} to its consumers"),
        Msg::Deliver(delivery) => format!("receives job {}", delivery.receipt.id),
        Msg::Ack(id) => format!("gets the ack for job {id}"),
        Msg::Nack(receipt) => format!("ignores a late nack for job {}", receipt.id),
        Msg::Claim(_) => format!("answers a repeated poll from {sender}"),
        Msg::Claimed { delivery: Some(delivery), .. } => format!("receives job {}", delivery.receipt.id),
        Msg::Claimed { delivery: None, .. } | Msg::Selected { id: None, .. } => "gets no job".into(),
        Msg::Select(_) => format!("finds a created row for {sender}"),
        Msg::Selected { id: Some(id), .. } => format!("reads that job {id} is free"),
        Msg::Update { id, .. } => format!("leaves job {id} as it is"),
    })
}
