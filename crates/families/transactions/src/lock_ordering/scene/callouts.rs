//! Callouts, in order of priority: a crashed database, a deadlock, a recent abort, and an ordinary wait.

use lab::prelude::*;

use super::client_name;
use crate::lock_ordering::database::{IDLE_US, Locks};
use crate::lock_ordering::lab::PACE;
use crate::lock_ordering::{DATABASE, Node, Strategy, name};

/// A transaction that the database aborted.
#[derive(Clone, Copy)]
pub(super) struct Abort {
    pub client: NodeId,
    /// The strategy that chose it as a victim, or `None` if its client went silent.
    pub strategy: Option<Strategy>,
    pub at_us: u64,
}

pub(super) fn current(locks: &Locks, last_abort: Option<Abort>, world: &World<Node>) -> Option<Callout> {
    if !world.is_up(DATABASE) {
        let text = "Its locks were in memory, so every open transaction has to start over.";
        return Some(about_database("The database is down.", text));
    }
    if let Some(cycle) = locks.cycle() {
        return deadlock(&cycle, locks);
    }
    match last_abort {
        Some(abort) if world.time_us() < abort.at_us + PACE.callout_us => Some(aborted(abort)),
        _ => waiting(locks, world),
    }
}

fn about_database(title: impl Into<String>, text: impl Into<String>) -> Callout {
    Callout::new(Target::Node(DATABASE.index()), title, text)
}

fn deadlock(cycle: &[NodeId], locks: &Locks) -> Option<Callout> {
    let first = *cycle.iter().min()?;
    let (wanted, second) = locks.blocker(first)?;
    let (wanted, held) = (name(wanted), name(locks.blocker(second)?.0));
    let first_card = Target::Node(first.index());
    let (first, second) = (client_name(first), client_name(second));
    Some(match cycle.len() {
        1 => about_database(
            format!("Deadlock: one transfer locks {wanted} twice."),
            format!("{first} waits for a lock that only {first} can release."),
        ),
        2 => Callout::new(
            first_card,
            "Deadlock: each waits for the other.",
            format!("{first} holds {held} and needs {wanted}. {second} holds {wanted} and needs {held}."),
        ),
        count => about_database(
            format!("Deadlock: {count} transfers wait in a cycle."),
            "Each needs a lock that the next one holds, so none of them can finish.",
        ),
    })
}

fn aborted(Abort { client, strategy, .. }: Abort) -> Callout {
    let text = match strategy {
        Some(Strategy::Detect) => "It was the youngest in the cycle. Releasing its locks broke the deadlock.".into(),
        Some(Strategy::Timeout) => "Its lock wait timed out. A timeout fires whether or not there is a cycle.".into(),
        Some(_) => "It began before lock ordering was turned on, and locked out of order.".into(),
        None => format!("The client was silent for {} s, so the database released its locks.", IDLE_US / 1_000_000),
    };
    about_database(format!("{}’s transaction was aborted.", client_name(client)), text)
}

fn waiting(locks: &Locks, world: &World<Node>) -> Option<Callout> {
    let is_stopped = |client: NodeId| world.node(client).is_none() || world.is_paused(client);
    if let Some((&account, &holder)) = locks.holders.iter().find(|(_, holder)| is_stopped(**holder)) {
        return Some(about_database(
            format!("{} has stopped but still holds {}.", client_name(holder), name(account)),
            format!("There is no cycle. The database aborts a client after {} s of silence.", IDLE_US / 1_000_000),
        ));
    }
    let wait = locks.waits.iter().find(|wait| locks.held(wait.client).next().is_none())?;
    // The page keeps a callout up for seconds, so this one has to stay true after a short wait has ended.
    Some(about_database(
        format!("{} found {} locked and had to wait.", client_name(wait.client), name(wait.account)),
        "A transfer that holds nothing while it waits cannot be part of a cycle.",
    ))
}
