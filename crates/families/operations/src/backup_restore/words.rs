//! Narrates the steps of the backup and restore lab.

use lab::prelude::*;

use super::{Msg, Node, Note, Op, Source, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    from_notes(record, |note| narrate_note(*note)).unwrap_or_else(|| match &record.event {
        Event::Deliver { id, msg } => narrate_message(msg, names.of(id.from)),
        Event::Timer { timer, .. } => routine(match timer {
            Timer::Write => "stops writing",
            Timer::Backup => "checks the backup schedule",
            Timer::Upload => "uploads the backup",
            Timer::Ship => "checks for unacknowledged log records",
            Timer::Fetch => "asks for the table again",
            Timer::Synced => "has its disk up to date",
        }),
        _ => routine("starts").plural("start"),
    })
}

fn narrate_note(note: Note) -> Narration {
    match note {
        Note::Wrote(order) => routine(format!("commits order {order} and its payment")),
        Note::Dropped => milestone("drops the table"),
        Note::ReplicaDropped => milestone("drops the table too").because("it applies every log record"),
        Note::BackupStarted(number) => event(format!("starts backup {number}")),
        Note::BackupStored(number) => event(format!("stores backup {number}")),
        Note::TestFailed(number) => milestone(format!("rejects backup {number}")).because("its test restore failed"),
        Note::Unreadable(number) => milestone(format!("cannot read backup {number}")).because("it is corrupt"),
        Note::Rewound(0) => event("sets the restore point to just before the drop"),
        Note::Rewound(writes) => event(format!("sets the restore point {} before the drop", quantity(writes, "write"))),
        Note::RewindRefused(writes) => milestone(format!("refuses to go back {}", quantity(writes, "write")))
            .because("the table has had fewer since it was created or restored"),
        Note::Restoring(Source::Log) => event("starts a point-in-time recovery"),
        Note::Restoring(Source::Backup) => event("starts a restore from the last backup"),
        Note::Restoring(Source::Replica) => event("starts a restore from the replica"),
        Note::Restored { recovered, .. } => match recovered.table {
            Some(table) => milestone(format!("restores the table with {}", quantity(table.orders, "order"))),
            None => milestone("cannot restore the table").because("the source has no usable copy"),
        },
        Note::Ignored(Op::DropTable) => event("ignores the request").because("the table is already dropped"),
        Note::Ignored(_) => event("ignores the request").because("the table has not been dropped"),
    }
}

fn narrate_message(msg: &Msg, sender: &str) -> Narration {
    routine(match msg {
        Msg::Ship(tail) => format!("receives the log up to record {}", tail.end()),
        Msg::Resync(_) => "receives a full copy of the database".into(),
        Msg::Ack(lsn) => format!("learns that {sender} has the log up to record {lsn}"),
        Msg::Upload(backup) => format!("receives backup {} again", backup.number),
        Msg::Receipt { number, is_kept: true } => format!("learns that backup {number} is stored"),
        Msg::Receipt { number, .. } => format!("learns that backup {number} failed its test"),
        Msg::Fetch(_) => "answers the restore request".into(),
        Msg::Recovered(..) => "ignores a late answer to a restore request".into(),
    })
}
