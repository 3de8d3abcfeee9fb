//! What happens, in sentences.

use lab::prelude::*;

use super::{Msg, Note};

/// What a node hears, where it has nothing to say of itself.
pub(super) fn heard(msg: &Msg, me: &str, from: &str, names: &Names) -> String {
    match msg {
        Msg::Post(_) => format!("{me} gets a post from {from}"),
        Msg::Posted(_) | Msg::Feed { .. } => format!("{me} ignores a duplicate response from {from}"),
        Msg::Read { .. } => format!("{me} gets a read request from {from}"),
        Msg::NotPrimary(Some(primary)) => format!("{me} hears from {from} that {} is the primary", names.of(*primary)),
        Msg::NotPrimary(None) => format!("{me} hears from {from} that no primary is known"),
        Msg::Append { entries, .. } if entries.is_empty() => format!("{me} gets a heartbeat from {from}"),
        Msg::Append { entries, .. } => format!("{me} gets entries up to {} from {from}", last(entries)),
        Msg::Copy { log, .. } => format!("{me} gets a snapshot from {from}, up to entry {}", log.end().index),
        Msg::Has { end, .. } => format!("{me} hears that {from} has everything up to {}", end.index),
        Msg::Lacks { committed, .. } => format!("{me} hears that {from} needs the entries after {}", committed.index),
        Msg::Fenced(epoch) => format!("{me} is fenced off by {from}, which is in epoch {epoch}"),
        Msg::Seal(epoch) => format!("{me} is told about epoch {epoch}"),
        Msg::Sealed { end, .. } => format!("{me} hears that the log of {from} ends at {}", end.index),
        Msg::Lead(_) => format!("{me} gets a health check from {from}"),
        Msg::Leads(_) => format!("{me} hears that {from} leads"),
    }
}

fn last(entries: &[super::Entry]) -> u64 {
    entries.last().map_or(0, |entry| entry.at.index)
}

/// What a node says of itself.
pub(super) fn note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    match note {
        Note::GivesUp(primary) => {
            (format!("{me} starts a failover: {} has been silent for too long", names.of(*primary)), Weight::Milestone)
        }
        Note::Promotes { node, epoch } => {
            let node = names.of(*node);
            (format!("{me} makes {node} the primary of epoch {epoch}: its log is the most up to date"), Weight::Event)
        }
        Note::Leads { epoch } => (format!("{me} is the primary of epoch {epoch}"), Weight::Milestone),
        Note::Sealed { epoch } => (format!("{me} enters epoch {epoch} and now rejects older primaries"), Weight::Event),
        Note::Follows { primary, .. } => (format!("{me} follows {}", names.of(*primary)), Weight::Event),
        Note::Drops(1) => (format!("{me} drops a post that the primary does not have"), Weight::Milestone),
        Note::Drops(posts) => (format!("{me} drops {posts} posts that the primary does not have"), Weight::Milestone),
        Note::Posted { count, .. } => (format!("{me}’s post {count} is acknowledged"), Weight::Event),
        Note::Saw { missing: 0 } => (format!("{me} sees the feed"), Weight::Routine),
        Note::Saw { missing: 1 } => (format!("{me} does not see its own latest post"), Weight::Event),
        Note::Saw { missing } => (format!("{me} does not see its own latest {missing} posts"), Weight::Event),
    }
}
