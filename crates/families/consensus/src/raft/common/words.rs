//! What happens in Raft, in words.

use crate::raft::{AppendOutcome, LogEnd, Members, Msg, Note, Op, Payload, Raft, Refusal, Ret, StepDown, Timer, Why};
use lab::prelude::*;
use sim::{Aside, Set};

/// A step that boots a node, delivers a message, runs a timer or handles a request.
pub fn tell(record: &Record<Raft>, names: &Names) -> (String, Weight) {
    let note = |note: &Note, me: &str| tell_note(record, note, me, names);
    told(record, names, note, |me| match &record.event {
        Event::Boot(_) => (format!("{me} boots"), Weight::Routine),
        Event::Timer { timer, .. } => (tell_timer(me, *timer), Weight::Routine),
        Event::Deliver { id, msg } => {
            let waits = |outcome: &_| matches!(outcome, Outcome::TimerSet { timer: Timer::Election, .. });
            tell_delivery(names.of(id.from), me, msg, record.outcomes.iter().any(waits))
        }
        Event::Command(Command::Request { op, .. }) => {
            let answer = record.outcomes.iter().find_map(|outcome| match outcome {
                Outcome::Replied { ret: Ret::Refused(why), .. } => Some(format!("is refused: {}", refusal(*why))),
                Outcome::Refused(_) => Some("gets no answer: the node is down".to_owned()),
                _ => None,
            });
            let asked = sim::Named::name(op);
            (format!("Request {asked} to {me} {}", answer.unwrap_or_else(|| "starts".into())), Weight::Event)
        }
        _ => (String::new(), Weight::Routine),
    })
}

fn tell_timer(me: &str, timer: Timer) -> String {
    match timer {
        Timer::Election => format!("{me}'s election timer runs out"),
        Timer::Heartbeat => format!("{me} sends heartbeats"),
        Timer::Patience => format!("{me} has waited long enough"),
        Timer::Retry => format!("{me}'s request times out"),
        Timer::Workload => format!("{me} has no new request"),
    }
}

fn tell_note(record: &Record<Raft>, note: &Note, me: &str, names: &Names) -> Option<(String, Weight)> {
    Some(match note {
        Note::BecamePreCandidate { next_term } => (
            format!(
                "{me} starts a pre-vote for term {next_term}: its election timer ran out without word from a leader"
            ),
            Weight::Event,
        ),
        Note::BecameCandidate { term } => {
            let why = match &record.event {
                Event::Command(_) => "it was told to time out",
                Event::Deliver { msg: Msg::TimeoutNow { .. }, .. } => "its leader transfers leadership to it",
                Event::Deliver { .. } => "a majority would vote for it",
                _ => "its election timer ran out without word from a leader",
            };
            (format!("{me} starts an election for term {term} and votes for itself: {why}"), Weight::Milestone)
        }
        Note::BecameLeader { term, votes } => {
            let why = match record.event {
                Event::Timer { timer: Timer::Patience, .. } => {
                    format!("no one objected for a while; it has {votes} votes")
                }
                _ => format!("with {votes} votes it has a majority"),
            };
            (format!("{me} leads term {term}: {why}"), Weight::Milestone)
        }
        Note::SteppedDown { term, led, why } => {
            let was = if *led { "steps down" } else { "abandons its candidacy" };
            let why = match why {
                StepDown::NewerTerm => format!("it has seen the newer term {term}"),
                StepDown::LeaderOfTerm => format!("term {term} has a leader"),
                StepDown::QuorumLost => "it no longer hears from a majority".to_owned(),
                StepDown::Removed => "it is no longer a member".to_owned(),
            };
            (format!("{me} {was}: {why}"), Weight::Milestone)
        }
        Note::GrantedVote { term, candidate, pre, ends: Aside([own, theirs]) } => {
            let candidate = names.of(*candidate);
            // In a variant logs are not compared.
            let older = (theirs.term, theirs.index) < (own.term, own.index);
            let compared = if older { ", but that is not compared" } else { ", which is no newer" };
            let ends = format!("{candidate}'s log ends at {}, its own at {}{compared}", end(theirs), end(own));
            if *pre {
                (
                    format!("{me} would vote for {candidate} in term {term}: it hears no leader, and {ends}"),
                    Weight::Event,
                )
            } else {
                let why = format!("it knows of no other vote of its own in that term, and {ends}");
                (format!("{me} votes for {candidate} in term {term}: {why}"), Weight::Event)
            }
        }
        Note::RefusedVote { term, candidate, why, .. } => {
            let candidate = names.of(*candidate);
            let why = match why {
                Refusal::OldTerm => format!("it is already in term {term}"),
                Refusal::VotedFor(other) => format!("its vote in term {term} went to {}", names.of(*other)),
                Refusal::LogBehind { own, candidate: theirs } => {
                    let newer = if own.term > theirs.term { "has the newer last term" } else { "is longer" };
                    format!("{candidate}'s log ends at {}; its own ends at {} and {newer}", end(theirs), end(own))
                }
                Refusal::HearsLeader => "it hears a leader".to_owned(),
            };
            (format!("{me} refuses to vote for {candidate}: {why}"), Weight::Event)
        }
        Note::FollowsLeader { term, leader } => {
            (format!("{me} follows {}, which leads term {term}", names.of(*leader)), Weight::Event)
        }
        Note::Proposed { index } => {
            let why = match &record.event {
                Event::Deliver { id, msg: Msg::ClientRequest { op, .. } } => {
                    format!("{} asked for {op}", names.of(id.from))
                }
                Event::Command(Command::Request { op: Op::Kv(op), .. }) => format!("it was asked for {op}"),
                Event::Command(Command::Request { op: Op::AddServer(node), .. }) => {
                    format!("{} is joining the cluster", names.of(*node))
                }
                Event::Command(Command::Request { op: Op::RemoveServer(node), .. }) => {
                    format!("{} is leaving the cluster", names.of(*node))
                }
                Event::Command(Command::Request { op: Op::ChangeMembers(_), .. }) => {
                    "it was asked for other members".to_owned()
                }
                _ if record.notes().any(|note| matches!(note, Note::MembersChanged { .. })) => {
                    "old and new members have agreed to the change, so it can end".to_owned()
                }
                _ => "entries of older terms commit only with one of its own term".to_owned(),
            };
            (format!("{me} appends entry {index} to its log and replicates it: {why}"), Weight::Event)
        }
        Note::Appended { from, to } => {
            let why = if *from == 1 {
                "there is no earlier entry to compare".to_owned()
            } else {
                format!("its entry {} matches its leader's", from - 1)
            };
            (format!("{me} appends {}: {why}", entries(*from, *to)), Weight::Event)
        }
        Note::Truncated { from, to } => {
            (format!("{me} drops {}: they conflict with its leader's log", entries(*from, *to)), Weight::Milestone)
        }
        Note::RejectedEntries { conflict } => {
            let follow = match &record.event {
                Event::Deliver { msg: Msg::AppendEntries { prev_index: index, prev_term: term, .. }, .. } => {
                    format!(" that follow {}", end(&LogEnd { term: *term, index: *index }))
                }
                _ => String::new(),
            };
            let why = match conflict.term {
                None => format!("its log ends at index {}", conflict.index - 1),
                Some(term) => format!("its own entry there is of term {term}"),
            };
            (format!("{me} rejects entries{follow}: {why}"), Weight::Event)
        }
        Note::Applied { entry } => {
            let first = record.notes().find_map(|note| match note {
                Note::Applied { entry } => Some(entry.index),
                _ => None,
            });
            if let Some(first) = first.filter(|first| *first < entry.index) {
                let what = entries(first, entry.index);
                return Some((format!("{me} applies {what}: they are committed"), Weight::Event));
            }
            let what = match &entry.payload {
                Payload::Noop => "a no-op".to_owned(),
                Payload::Command { op, .. } => op.to_string(),
                Payload::Members(_) => "a membership change".to_owned(),
            };
            (format!("{me} applies entry {}, {what}: it is committed", entry.index), Weight::Event)
        }
        Note::TookSnapshot { index } => {
            (format!("{me} takes a snapshot up to entry {index}: its log has grown long enough"), Weight::Event)
        }
        Note::InstalledSnapshot { index } => {
            let why = "its leader no longer has the entries that it is missing";
            (format!("{me} installs its leader's snapshot up to entry {index}: {why}"), Weight::Milestone)
        }
        Note::MembersChanged { members } => {
            let what = match members.next() {
                None => format!("now uses the membership {}", sides(members, names, ", ", "")),
                Some(_) => {
                    format!("now needs a majority of {}", sides(members, names, ", ", ", and one of "))
                }
            };
            (format!("{me} {what}"), Weight::Milestone)
        }
        Note::Transferring { to } => (format!("{me} transfers leadership to {}", names.of(*to)), Weight::Milestone),
        Note::Invoked { op, .. } => (format!("{me} requests {op}"), Weight::Event),
        Note::Answered { ret, .. } => (format!("{me} gets its answer: {ret}"), Weight::Event),
        Note::Retried { server, .. } => {
            let why = match &record.event {
                Event::Deliver { id, .. } => format!("{} is not the leader", names.of(id.from)),
                _ => "its request timed out".to_owned(),
            };
            (format!("{me} retries at {}: {why}", names.of(*server)), Weight::Event)
        }
    })
}

/// The members of a configuration; of a joint one the old ones, and then the new ones.
pub fn sides(members: &Members, names: &check::Names, between: &str, and: &str) -> String {
    let side = |side: &Set<NodeId>| side.iter().map(|&node| names.of(node)).collect::<Vec<_>>().join(between);
    members.sides().map(side).collect::<Vec<_>>().join(and)
}

/// The end of a log, as voters compare it.
fn end(end: &LogEnd) -> String {
    format!("(term {}, index {})", end.term, end.index)
}

fn entries(from: u64, to: u64) -> String {
    if from == to { format!("entry {from}") } else { format!("entries {from} to {to}") }
}

/// `waits`: whether the receiver has set its election timer.
fn tell_delivery(from: &str, me: &str, msg: &Msg, waits: bool) -> (String, Weight) {
    match msg {
        Msg::PreVote { next_term, .. } => {
            (format!("{from}'s pre-vote request for term {next_term} reaches {me}"), Weight::Routine)
        }
        Msg::PreVoteReply { next_term, granted, .. } => {
            let answer = if *granted { "yes" } else { "no" };
            (format!("{from}'s {answer} to the pre-vote for term {next_term} reaches {me}"), Weight::Routine)
        }
        Msg::RequestVote { term, .. } => (format!("{from}'s vote request for term {term} reaches {me}"), Weight::Event),
        Msg::RequestVoteReply { term, granted: true } => {
            (format!("{from}'s vote for term {term} reaches {me}"), Weight::Event)
        }
        Msg::RequestVoteReply { term, granted: false } => {
            (format!("{from}'s refusal to vote in term {term} reaches {me}"), Weight::Event)
        }
        Msg::AppendEntries { term, .. } => {
            let resets = if waits { ", which resets its election timer" } else { "" };
            (format!("{from}'s heartbeat of term {term} reaches {me}{resets}"), Weight::Routine)
        }
        Msg::InstallSnapshot { .. } => {
            (format!("{from}'s snapshot reaches {me}, which already has all of it"), Weight::Routine)
        }
        Msg::AppendEntriesReply { outcome, .. } => {
            let what = match outcome {
                AppendOutcome::Matched(index) => format!("{from}'s log matches up to entry {index}"),
                AppendOutcome::Rejected { .. } => format!("{from}'s log does not match there yet"),
                AppendOutcome::OldTerm => format!("{from} is in a newer term"),
            };
            (format!("{me} learns that {what}"), Weight::Routine)
        }
        Msg::TimeoutNow { .. } => (format!("{from} tells {me} to start an election"), Weight::Event),
        Msg::ClientRequest { op, .. } => (format!("{from}'s {op} reaches {me}"), Weight::Routine),
        Msg::ClientReply { ret, .. } => {
            (format!("{from}'s answer {ret} reaches {me}, which already has it"), Weight::Routine)
        }
        Msg::NotLeader { .. } => (format!("{from} tells {me} that it is not the leader"), Weight::Routine),
    }
}

const fn refusal(why: Why) -> &'static str {
    match why {
        Why::AlreadyLeader => "it is the leader, and leaders do not time out",
        Why::NotLeader => "it is not the leader",
        Why::HearsLeader => "it hears a leader, which relies on its lease",
        Why::NotAMember => "it is not a member",
        Why::Transferring => "it is transferring leadership",
        Why::ChangeUnderWay => "another membership change has not committed yet",
        Why::NothingCommittedYet => "it has not yet committed an entry of its own term",
        Why::NoChange => "nothing would change",
        Why::TooFew => "the cluster would be too small",
        Why::NotAServer => "clients cannot do that",
        Why::Busy => "too many requests are in progress",
    }
}

/// What a routine event is counted as.
pub fn topic(record: &Record<Raft>) -> Topic {
    match &record.event {
        Event::Timer { timer: Timer::Heartbeat, .. } => ("round of heartbeats", "rounds of heartbeats"),
        Event::Timer { timer: Timer::Workload, .. } => ("idle client", "idle clients"),
        Event::Deliver { msg, .. } => match msg {
            Msg::AppendEntries { .. } | Msg::InstallSnapshot { .. } => ("heartbeat", "heartbeats"),
            Msg::AppendEntriesReply { .. } => ("acknowledgement", "acknowledgements"),
            Msg::ClientRequest { .. } => ("request", "requests"),
            Msg::ClientReply { .. } | Msg::NotLeader { .. } => ("late answer", "late answers"),
            Msg::PreVote { .. } | Msg::RequestVote { .. } | Msg::TimeoutNow { .. } => ("question", "questions"),
            Msg::PreVoteReply { .. } | Msg::RequestVoteReply { .. } => ("vote", "votes"),
        },
        Event::Boot(_) => ("boot", "boots"),
        Event::Timer { .. } | Event::Vanish { .. } | Event::Synced(_) | Event::Command(_) => OTHER,
    }
}
