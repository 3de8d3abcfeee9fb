//! Narrates the steps of the rate limiting lab.

use lab::prelude::*;

use super::{Algorithm, Msg, Node, Note, Op, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note)).unwrap_or_else(|| match &record.event {
        Event::Deliver { msg: Msg::Request(_) | Msg::Acquire(_), .. } if record.outcomes.is_empty() => {
            routine("ignores a duplicate request")
        }
        Event::Deliver { id, msg } => routine(narrate_message(*msg, names.of(id.from))),
        Event::Timer { timer: Timer::Timeout, .. } => routine("checks for overdue requests"),
        Event::Timer { .. } if record.outcomes.is_empty() => routine("stops sending"),
        Event::Timer { .. } => routine("sends a request"),
        Event::Command(Command::Request { op: Op::Straddle, .. }) => event("waits for the end of the window"),
        _ => routine("starts").plural("start"),
    })
}

/// Returns "1 request" or "5 requests".
fn requests(count: u64) -> String {
    quantity(count, "request")
}

/// Returns "2 s" or "250 ms".
pub(super) fn duration(us: u64) -> String {
    match us.div_ceil(1_000) {
        ms if ms.is_multiple_of(1_000) => format!("{} s", ms / 1_000),
        ms => format!("{ms} ms"),
    }
}

pub(super) const fn algorithm_name(algorithm: Algorithm) -> &'static str {
    match algorithm {
        Algorithm::TokenBucket => "Token bucket",
        Algorithm::FixedWindow => "Fixed window",
        Algorithm::SlidingLog => "Sliding log",
        Algorithm::SlidingCounter => "Sliding counter",
    }
}

fn narrate_note(note: Note) -> Narration {
    match note {
        Note::Burst(count) => event(format!("sends {} at once", requests(count))),
        Note::Answered { admitted: true } => routine("gets 200 OK"),
        Note::Answered { admitted: false } => routine("gets 429 Too Many Requests"),
        Note::TimedOut(count) => event(format!("gives up on {}", requests(count))).because("no answer came in time"),
        Note::Dropped(count) => event(format!("drops {}", requests(count))).because("too many are unanswered"),
        Note::Straddled { rule, admitted } => {
            let (limit, window) = (rule.limit, duration(rule.window_us));
            milestone(format!("gets {admitted} of its {} burst requests through", 2 * rule.straddle_burst()))
                .because(format!("they share a limit of {limit} per {window} with its other requests"))
        }
        Note::Exhausted => event("allows the last request that fits the limit"),
        Note::CountsLost => milestone("assumes that the quota is spent").because("it lost its counts in the crash"),
    }
}

fn narrate_message(msg: Msg, sender: &str) -> String {
    match msg {
        Msg::Request(_) => "handles a request".into(),
        Msg::Response { .. } => "ignores a late response".into(),
        Msg::Acquire(_) => format!("checks the limit for {sender}"),
        Msg::Decision { admitted: true, .. } => "learns that a request is allowed".into(),
        Msg::Decision { admitted: false, .. } => "learns that a request is denied".into(),
        Msg::Check(_) => format!("reads the quota for {sender}, and counts nothing"),
        Msg::Quota { remaining: 0, .. } => "reads that no quota is left".into(),
        Msg::Quota { remaining, .. } => format!("reads a quota of {remaining}, and admits a request"),
        Msg::Count => format!("counts a request that {sender} has already admitted"),
    }
}
