//! Narrates the steps of the distributed file system.

use lab::prelude::*;

use super::{Msg, Node, Note, Timer};

pub(super) fn narrate(record: &Record<Node>, names: &Names) -> Narration {
    if let Some(note) = record.notes().next() {
        return narrate_note(*note, names);
    }
    match &record.event {
        Event::Deliver { id, msg } => narrate_message(msg, names.of(id.from)),
        Event::Timer { timer: Timer::Heartbeat, .. } => routine("sends a heartbeat").counted(HEARTBEATS),
        Event::Timer { timer, .. } => routine(match timer {
            Timer::Synced => "has its writes on disk",
            Timer::SeedSaved => "splits the stored file, and places its chunks",
            Timer::Sent => "finishes sending a copy",
            Timer::Received => "writes a copy to disk",
            Timer::Timeout => "stops waiting for an answer",
            Timer::Readmit(_) => "lets a data node take new chunks again",
            Timer::SafeMode => "leaves safe mode",
            Timer::Load => "checks for a file to write",
            Timer::Import => "checks that the stored file is loaded",
            _ => "checks for missing replicas",
        }),
        Event::Command(Command::Request { op, .. }) => event(format!("starts to {}", op.name())),
        _ => routine("starts"),
    }
}

const HEARTBEATS: Topic = ("heartbeat", "heartbeats");

fn narrate_note(note: Note, names: &Names) -> Narration {
    match note {
        Note::DeclaredDead(node) => {
            milestone(format!("declares {} dead", names.of(node))).because("its heartbeats have stopped")
        }
        Note::Rejoined(node) => event(format!("hears from {} again", names.of(node))),
        Note::TookOver => milestone("takes over").because("the name node’s heartbeats have stopped"),
        Note::SteppedDown => milestone("returns to standby").because("the name node is back"),
        Note::Ordered(copy) => {
            event(format!("tells {} to copy chunk {} to {}", names.of(copy.source), copy.chunk, names.of(copy.target)))
        }
        Note::Copied(copy) => event(format!("stores a copy of chunk {} from {}", copy.chunk, names.of(copy.source))),
        Note::Repaired => milestone("finishes the repair").because("every chunk has all its replicas again"),
        Note::Balanced => milestone("finishes balancing"),
        Note::Deleted(chunk) => event(format!("deletes its surplus replica of chunk {chunk}")),
        Note::Written(bytes) => event(format!("has written a file of {bytes} bytes")),
        Note::Read { offset, found } if found == Some(offset) => event(format!("reads byte {offset}")),
        Note::Read { offset, .. } => milestone(format!("does not get byte {offset}")).because("a chunk was cut short"),
        Note::Failed(chunk) => milestone(format!("gives up on chunk {chunk}")).because("every attempt timed out"),
        Note::Refused(reason) => event("refuses a request").because(names.in_prose(reason)),
    }
}

fn narrate_message(msg: &Msg, sender: &str) -> Narration {
    let (subject, chunk) = match msg {
        Msg::Heartbeat(_) | Msg::Alive => {
            return routine(format!("gets a heartbeat from {sender}")).counted(HEARTBEATS);
        }
        Msg::Import(..) => return routine("loads its share of the stored file"),
        Msg::Imported(_) => return routine(format!("learns that {sender} has its share of the stored file")),
        Msg::Write(chunk, _) => return event(format!("gets chunk {} from {sender}", chunk.id)),
        Msg::Ack(chunk) => return event(format!("gets the acknowledgment for chunk {chunk} from {sender}")),
        Msg::Allocate(chunk) | Msg::Reallocate(chunk, _) => ("a request to place", *chunk),
        Msg::Pipeline(chunk, _) => ("the pipeline for", *chunk),
        Msg::Locate(chunk) | Msg::Relocate(chunk, _) => ("a request to locate", *chunk),
        Msg::Location(chunk, _) => ("the location of", *chunk),
        Msg::Read(chunk) => ("a request to read", *chunk),
        Msg::Data(chunk) | Msg::Replica(_, chunk) => ("a copy of", chunk.id),
        Msg::Copy(copy) => ("an order to copy", copy.chunk),
        Msg::Delete(chunk, _) => ("an order to delete", *chunk),
        Msg::Verify(deletion, _) => ("a replica check for", deletion.chunk),
    };
    routine(format!("gets {subject} chunk {chunk} from {sender}"))
}
