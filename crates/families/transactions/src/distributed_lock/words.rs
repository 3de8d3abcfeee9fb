//! Narration: one sentence for each step of the clients, the stores and the database.

use lab::prelude::*;
use view::lens::annotation::Dot;

use super::{Answer, Cell, FencingToken, Msg, Node, Note, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    foreign_release(record, names)
        .or_else(|| from_notes(record, |note| narrate_note(note, names)))
        .unwrap_or_else(|| narrate_event(record, names))
        .counted(MESSAGES)
}

/// Narrates a release that has ended the lease of another client.
fn foreign_release(record: &Record<Node>, names: &Names) -> Option<Narration> {
    let Event::Deliver { msg: Msg::Release(sender), .. } = record.event else { return None };
    let holder = record.outcomes.iter().rev().find_map(|outcome| match outcome {
        Outcome::Wrote { write: sim::Write::Save(Cell::Lock(lock)), .. } => Some(lock.released),
        _ => None,
    });
    let holder = holder.flatten().filter(|&holder| holder != sender.client)?;
    Some(routine(format!("release deletes {}'s lock", names.of(holder))).by(names.of(sender.client)).possessive())
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    let write = |client, token: FencingToken| format!("write from {} with token {token}", names.of(client));
    match *note {
        Note::Acquired(_, token) => milestone(format!("gets the lock with token {token}")),
        Note::Renewed => event("has renewed its lease"),
        Note::Released => event("releases the lock"),
        // It finds that only after a write that was ready has left, so a mark above that write would mislead.
        Note::Lost => milestone("finds that its lease is gone, and stops").drawn("", Dot::Minor),
        Note::TimedOut => {
            event("hits its deadline and stops waiting for now").plural("hit their deadlines and stop waiting for now")
        }
        Note::Expired(owner) => milestone(format!("drops {}'s expired lease", names.of(owner.client))),
        Note::Promoted => milestone("hears nothing from the primary and takes over"),
        Note::Evicted(manager) => {
            milestone(format!("evicts {}", names.of(manager))).because("its session has timed out")
        }
        Note::Rejoined(manager) => event(format!("takes {} back as a member", names.of(manager))),
        Note::Elected(manager) => milestone(format!("elects {} as the leader", names.of(manager))),
        Note::HolderRead { store, holder } => {
            let holder = holder.map_or("nobody", |holder| names.of(holder));
            event(format!("reads from {} that {holder} holds the lock", names.of(store)))
        }
        Note::Applied(client, token) => routine(format!("applies a {}", write(client, token))),
        Note::NewToken(token) => event(format!("applies the first write with token {token}")),
        Note::Overwritten(client, token) => milestone(format!("applies a stale {}", write(client, token))),
        Note::Fenced(client, token) => milestone(format!("rejects a stale {}", write(client, token))),
    }
}

fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => narrate_delivery(msg, names.of(id.from), names.of(id.to)),
        Event::Timer { timer: Timer::Retry, .. } => routine("tries to get the lock"),
        Event::Timer { timer: Timer::Renew, .. } => routine("asks to renew its lease"),
        Event::Timer { timer: Timer::Work, .. } => routine("sends a write and starts on the next one"),
        Event::Timer { timer: Timer::Heartbeat, .. } => routine("sends its state to the replica"),
        Event::Timer { timer: Timer::KeepAlive, .. } => routine("renews its session").plural("renew their sessions"),
        Event::Timer { timer: Timer::Session(manager), .. } => {
            routine(format!("hears nothing from {}", names.of(*manager)))
        }
        Event::Timer { .. } => routine("checks for an expired lease"),
        _ if record.reply() == Some(&true) => routine("contacts the lock store"),
        _ => routine("ignores the request")
            .because("only a holder can extend or release, and only another client can acquire"),
    }
}

fn narrate_delivery(msg: &Msg, from: &str, to: &str) -> Narration {
    match msg {
        Msg::Acquire { .. } => routine(format!("asks {to} for the lock")).by(from),
        Msg::Extend { .. } => routine(format!("asks {to} to extend its lease")).by(from),
        Msg::Release(_) => routine(format!("asks {to} to release the lock")).by(from),
        Msg::Answer(Answer { token: Some(_), .. }) => routine(format!("gets a yes from {from}")),
        Msg::Answer(Answer { round: 0, .. }) => routine(format!("tells {to} that the lock is taken")).by(from),
        Msg::Answer(_) => routine(format!("has no lease to extend for {to}")).by(from),
        Msg::KeepAlive { .. } => routine(format!("extends the session of {from}")),
        Msg::View(view) => routine(format!("learns the members of epoch {}", view.epoch)),
        Msg::Copied(_) => routine(format!("learns that {from} has the copy")),
        Msg::Read => routine(format!("asks {to} who holds the lock")).by(from),
        Msg::Holder(_) => routine(format!("ignores a further answer from {from}")),
        Msg::Replicate(..) | Msg::Copy(..) => routine(format!("gets a copy of the lock from {from}")),
        Msg::StepDown => routine("steps down").because(format!("{from} has taken over")),
        Msg::Write(_) => routine(format!("gets a write from {from}")),
        Msg::Rejected(token) => routine(format!("learns that token {token} is too old")),
    }
}

/// Consecutive tokens have different hues, and no token has none.
pub(super) fn token_hue(token: FencingToken) -> Option<u32> {
    (token != FencingToken::NONE).then(|| (token.0 - 1).rem_euclid(shapes::HUES.into()) as u32)
}
