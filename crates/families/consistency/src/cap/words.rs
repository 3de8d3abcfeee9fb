//! Narration: one sentence per step.

use lab::prelude::*;

use super::{Msg, Note, Ret, Site, Timer};

pub(super) fn narrate(record: &Record<Site>, names: &Names) -> Narration {
    from_notes(record, narrate_note).unwrap_or_else(|| narrate_event(record, names)).counted(MESSAGES)
}

fn narrate_event(record: &Record<Site>, names: &Names) -> Narration {
    let me = actor(record, names);
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_message(msg, me, names.of(id.from)),
        Event::Timer { timer: Timer::Books, .. } => routine("sends its sales records to the others"),
        Event::Timer { timer: Timer::Again, .. } => routine("retries its proposal"),
        Event::Timer { timer: Timer::Idle, .. } => routine("has no new customers"),
        _ => routine(format!("A customer arrives at {me}")).no_subject(),
    }
}

fn narrate_message(msg: &Msg, me: &str, from: &str) -> Narration {
    match msg {
        Msg::Ask { ticket, .. } => routine(format!("asks {me} whether seat {ticket} is free")).by(from),
        Msg::Promise { ticket, .. } => {
            routine(format!("promises {me} to reject older proposals for seat {ticket}")).by(from)
        }
        Msg::Accept { ticket, .. } => routine(format!("proposes a seller for seat {ticket} to {me}")).by(from),
        Msg::Accepted { ticket, .. } => routine(format!("accepts the proposal for seat {ticket}")).by(from),
        Msg::Outbid { ticket, .. } => routine(format!("learns from {from} of a newer proposal for seat {ticket}")),
        Msg::Query(_) => routine(format!("asks {me} how many seats are claimed")).by(from),
        Msg::LastAccepted { seat, .. } => routine(format!("tells {me} the number of claimed seats: {seat}")).by(from),
        Msg::Books(_) => routine(format!("merges the sales records from {from}")),
    }
}

fn narrate_note(note: &Note) -> Narration {
    match note {
        Note::Answered { ret: Ret::Sold, .. } => event("sells a ticket").plural("each sell a ticket"),
        Note::Answered { ret: Ret::Refused, .. } => {
            milestone("turns a customer away").because("too few sites agreed in time")
        }
        Note::Answered { ret: Ret::SoldOut, .. } => routine("is sold out"),
        Note::Answered { ret: Ret::Booked(seat), .. } => event(format!("sells seat {seat}")),
        Note::Answered { ret: Ret::Count(sold), .. } => event(format!("answers a read: {sold} sold")),
        Note::Apologizes(1) => milestone("apologizes to a customer whose seat was sold twice"),
        Note::Apologizes(count) => milestone(format!("apologizes to {count} customers whose seats were sold twice")),
    }
}
