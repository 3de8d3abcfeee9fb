//! The narration of each step.

use crate::raft::{
    AppendEntries, AppendOutcome, KvOp, LogEnd, Members, Msg, Note, Op, Payload, Raft, RefusalReason, Ret, Role,
    StepDownReason, Timer, VoteRefusal, wipes_disk,
};
use lab::prelude::*;
use sim::Set;

/// Narrates a boot, a delivery, a timer or a request.
pub fn narrate(record: &Record<Raft>, names: &Names) -> Narration {
    if wipes_disk(record) {
        return milestone("restarts with an empty disk");
    }
    if record.notes().any(|note| *note == Note::ForcedNewCluster) {
        return narrate_note(record, &Note::ForcedNewCluster, names);
    }
    from_notes(record, |note| narrate_note(record, note, names)).unwrap_or_else(|| narrate_event(record, names))
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Raft>, names: &Names) -> Narration {
    let me = actor(record, names);
    match &record.event {
        Event::Boot(_) => routine("boots"),
        Event::Timer { timer, .. } => narrate_timer(*timer),
        Event::Deliver { id, msg } => {
            let resets_timer = |outcome: &_| matches!(outcome, Outcome::TimerSet { timer: Timer::Election, .. });
            narrate_delivery(names.of(id.from), me, msg, record.outcomes.iter().any(resets_timer), names)
        }
        Event::Command(Command::Request { op, .. }) => {
            let request = |result: &str| event(format!("Request {} to {me} {result}", op.name())).no_subject();
            let failure = record.outcomes.iter().find_map(|outcome| match outcome {
                Outcome::Replied { ret: Ret::Refused(reason), .. } => {
                    Some(request("is refused").because(request_refusal_text(*reason, op, me, names)))
                }
                Outcome::Refused(_) => Some(request("gets no answer").because("the node is down or paused")),
                _ => None,
            });
            failure.unwrap_or_else(|| request("starts"))
        }
        _ => routine("").no_subject(),
    }
}

fn narrate_timer(timer: Timer) -> Narration {
    match timer {
        Timer::Election => routine("election timer runs out").possessive(),
        Timer::Heartbeat => routine("sends heartbeats"),
        Timer::TransferTimeout => routine("has waited long enough"),
        Timer::Retry => routine("request times out").possessive(),
        Timer::Workload => routine("has no new request"),
        Timer::Handover => routine("looks for a successor in the preferred site"),
        Timer::Synced => routine("writes are on disk").possessive(),
    }
}

/// Narrates an event that often happens on several nodes at once. `singular` and `plural` are the forms of the verb.
fn shared_event(singular: &str, plural: &str, object: &str) -> Narration {
    event(format!("{singular} {object}")).plural(format!("{plural} {object}"))
}

fn narrate_note(record: &Record<Raft>, note: &Note, names: &Names) -> Narration {
    const TIMED_OUT: &str = "its election timer ran out without word from a leader";
    match note {
        Note::BecamePreCandidate { next_term } => {
            shared_event("starts", "start", &format!("a pre-vote for term {next_term}")).because(TIMED_OUT)
        }
        Note::BecameCandidate { term } => {
            let reason = match &record.event {
                Event::Command(_) => "it was told to time out",
                Event::Deliver { msg: Msg::TimeoutNow { .. }, .. } => "its leader transfers leadership to it",
                Event::Deliver { .. } => "a majority would vote for it",
                _ => TIMED_OUT,
            };
            milestone(format!("starts an election for term {term} and votes for itself")).because(reason)
        }
        Note::BecameLeader { term, votes } => {
            let reason = match record.event {
                Event::Timer { timer: Timer::TransferTimeout, .. } => {
                    format!("no one objected for a while; it has {votes} votes")
                }
                _ if *votes == 1 => "its own vote is a majority".to_owned(),
                _ => format!("with {votes} votes it has a majority"),
            };
            milestone(format!("leads term {term}")).because(reason)
        }
        Note::SteppedDown { term, was_leader, reason } => {
            let reason = match reason {
                StepDownReason::NewerTerm => format!("it has seen the newer term {term}"),
                StepDownReason::LeaderOfTerm => format!("term {term} has a leader"),
                StepDownReason::QuorumLost => "it no longer hears from a majority".to_owned(),
                StepDownReason::Removed => "it is no longer a member".to_owned(),
                StepDownReason::Wiped | StepDownReason::ForcedRecovery => String::new(),
            };
            let action = if *was_leader { "steps down" } else { "abandons its candidacy" };
            let vote = record.notes().find_map(|note| match note {
                Note::GrantedVote { candidate, pre_vote: false, .. } => Some(names.of(*candidate)),
                _ => None,
            });
            match vote {
                Some(candidate) => milestone(format!("{action} and votes for {candidate}")).because(reason),
                None => milestone(action).because(reason),
            }
        }
        Note::GrantedVote { term, candidate, pre_vote, log_ends: [own, theirs] } => {
            let candidate = names.of(*candidate);
            // Only `no-log-check` votes for an older log.
            let compared = if theirs < own { ", but that is not compared" } else { ", which is no newer" };
            let ends = format!(
                "{candidate}'s log ends at {}, its own at {}{compared}",
                log_end_text(theirs),
                log_end_text(own)
            );
            let vote = format!("for {candidate} in term {term}");
            if *pre_vote {
                shared_event("would vote", "would vote", &vote).because(format!("it hears no leader, and {ends}"))
            } else {
                shared_event("votes", "vote", &vote).because(ends)
            }
        }
        Note::RefusedVote { term, candidate, reason, .. } => {
            let candidate = names.of(*candidate);
            let reason = match reason {
                VoteRefusal::OldTerm => format!("it is already in term {term}"),
                VoteRefusal::VotedFor(other) => format!("it has already voted for {}", names.of(*other)),
                VoteRefusal::LogBehind { own, candidate: theirs } => {
                    let newer = if own.term > theirs.term { "has the newer last term" } else { "is longer" };
                    format!(
                        "{candidate}'s log ends at {}; its own ends at {} and {newer}",
                        log_end_text(theirs),
                        log_end_text(own)
                    )
                }
                VoteRefusal::HearsLeader => "it hears a leader".to_owned(),
            };
            shared_event("refuses", "refuse", &format!("to vote for {candidate}")).because(reason)
        }
        Note::FollowsLeader { term, leader } => {
            shared_event("follows", "follow", &format!("{}, which leads term {term}", names.of(*leader)))
        }
        Note::Proposed { index } => {
            event(format!("appends entry {index} to its log and replicates it")).because(proposal_reason(record, names))
        }
        Note::Appended { from, to } => {
            let reason = if *from == 1 {
                "there is no earlier entry to compare".to_owned()
            } else {
                format!("its entry {} matches its leader's", from - 1)
            };
            shared_event("appends", "append", &entries_text(*from, *to)).because(reason)
        }
        Note::Truncated { from, to, is_conflict } => {
            let reason =
                if *is_conflict { "its leader's log differs there" } else { "it does not look for a conflict" };
            milestone(format!("drops {}", entries_text(*from, *to))).because(reason)
        }
        Note::RejectedEntries { conflict } => {
            let rejected = match &record.event {
                Event::Deliver { msg: Msg::AppendEntries(request), .. } => {
                    format!(
                        "entries that follow {}",
                        log_end_text(&LogEnd { term: request.prev_log_term, index: request.prev_log_index })
                    )
                }
                _ => "entries".to_owned(),
            };
            let reason = match conflict.term {
                None => format!("its log ends at index {}", conflict.index - 1),
                Some(term) => format!("its own entry there is of term {term}"),
            };
            shared_event("rejects", "reject", &rejected).because(reason)
        }
        Note::Applied { entry } => {
            let first = record.notes().find_map(|note| match note {
                Note::Applied { entry } => Some(entry.index),
                _ => None,
            });
            if let Some(first) = first.filter(|first| *first < entry.index) {
                return shared_event("applies", "apply", &entries_text(first, entry.index))
                    .because("they are committed");
            }

            let payload = match &entry.payload {
                Payload::Noop => "a no-op".to_owned(),
                Payload::Command { op, .. } => short_op(op, names),
                Payload::Members(_) => "a membership change".to_owned(),
            };
            shared_event("applies", "apply", &format!("entry {}, {payload}", entry.index)).because("it is committed")
        }
        Note::TookSnapshot { index } => shared_event("takes", "take", &format!("a snapshot up to entry {index}"))
            .because("its log has grown long enough"),
        Note::InstalledSnapshot { index } => milestone(format!("installs its leader's snapshot up to entry {index}"))
            .because("its leader no longer has the entries that it is missing"),
        Note::MembersChanged { members } => milestone(match members.new_members() {
            None => format!("now uses the membership {}", members_text(members, names, ", ", "")),
            Some(_) => format!("now needs a majority of {}", members_text(members, names, ", ", ", and one of ")),
        }),
        Note::ForcedNewCluster => {
            milestone("starts a new cluster of which it is the only member").because("it was forced to")
        }
        Note::Transferring { to } => milestone(format!("transfers leadership to {}", names.of(*to))),
        Note::Invoked { op, .. } => shared_event("requests", "request", &short_op(op, names)),
        Note::Answered { ret, .. } => event("gets its answer").plural("get their answers").because(ret.to_string()),
        Note::Retried { server, .. } => {
            let reason = match &record.event {
                Event::Deliver { id, .. } => format!("{} is not the leader", names.of(id.from)),
                Event::Command(_) => "it was told to retry".to_owned(),
                _ => "its request timed out".to_owned(),
            };
            shared_event("retries", "retry", &format!("at {}", names.of(*server))).because(reason)
        }
    }
}

/// Explains why a leader appends an entry in this step.
fn proposal_reason(record: &Record<Raft>, names: &Names) -> String {
    match &record.event {
        Event::Deliver { id, msg: Msg::ClientRequest { op, .. } } => {
            format!("{} asked for {}", names.of(id.from), short_op(op, names))
        }
        Event::Command(Command::Request { op: Op::Kv(op), .. }) => format!("it was asked for {}", short_op(op, names)),
        Event::Command(Command::Request { op: Op::AddServer(node), .. }) => {
            format!("{} is joining the cluster", names.of(*node))
        }
        Event::Command(Command::Request { op: Op::RemoveServer(node), .. }) => {
            format!("{} is leaving the cluster", names.of(*node))
        }
        Event::Command(Command::Request { op: Op::AddLearner(node), .. }) => {
            format!("{} is joining as a learner", names.of(*node))
        }
        Event::Command(Command::Request { op: Op::Promote(node), .. }) => {
            format!("{} is being promoted", names.of(*node))
        }
        Event::Command(Command::Request { op: Op::ChangeMembers(_), .. }) => {
            "it was asked for other members".to_owned()
        }
        _ if record.notes().any(|note| matches!(note, Note::MembersChanged { .. })) => {
            "old and new members have agreed to the change, so it can end".to_owned()
        }
        _ => "entries of older terms commit only with one of its own term".to_owned(),
    }
}

/// Lists a configuration's members. A joint one has the old members, then `set_separator`, then the new ones.
pub fn members_text(members: &Members, names: &check::Names, separator: &str, set_separator: &str) -> String {
    let list = |voters: &Set<NodeId>| voters.iter().map(|&node| names.of(node)).collect::<Vec<_>>().join(separator);
    members.voter_sets().map(list).collect::<Vec<_>>().join(set_separator)
}

/// Formats the end of a log, as voters compare it.
fn log_end_text(end: &LogEnd) -> String {
    format!("(term {}, index {})", end.term, end.index)
}

fn entries_text(from: u64, to: u64) -> String {
    if from == to { format!("entry {from}") } else { format!("entries {from} to {to}") }
}

/// Narrates a delivery that has no note.
fn narrate_delivery(from: &str, receiver: &str, msg: &Msg, resets_timer: bool, names: &Names) -> Narration {
    let arrives = |weight, subject: String, remark: &str| {
        Narration::of(weight, format!("{subject} reaches {receiver}{remark}")).by(from).possessive()
    };

    match msg {
        Msg::PreVote { next_term, .. } => {
            arrives(Weight::Routine, format!("pre-vote request for term {next_term}"), "")
        }
        Msg::PreVoteReply { next_term, vote_granted, .. } => {
            let answer = if *vote_granted { "yes" } else { "no" };
            arrives(Weight::Routine, format!("{answer} to the pre-vote for term {next_term}"), "")
        }
        Msg::RequestVote { term, .. } => arrives(Weight::Event, format!("vote request for term {term}"), ""),
        Msg::RequestVoteReply { term, vote_granted: true } => {
            arrives(Weight::Event, format!("vote for term {term}"), "")
        }
        Msg::RequestVoteReply { term, vote_granted: false } => {
            arrives(Weight::Event, format!("refusal to vote in term {term}"), "")
        }
        Msg::AppendEntries(AppendEntries { term, .. }) => {
            let remark = if resets_timer { ", which resets its election timer" } else { "" };
            arrives(Weight::Routine, format!("heartbeat of term {term}"), remark)
        }
        Msg::InstallSnapshot { .. } => arrives(Weight::Routine, "snapshot".into(), ", which already has all of it"),
        Msg::AppendEntriesReply { outcome, .. } => routine(match outcome {
            AppendOutcome::Matched(index) => format!("learns that {from}'s log matches up to entry {index}"),
            AppendOutcome::Rejected { .. } => format!("learns that {from}'s log does not match there yet"),
            AppendOutcome::OldTerm => format!("learns that {from} is in a newer term"),
        }),
        Msg::TimeoutNow { .. } => event(format!("tells {receiver} to start an election")).by(from),
        Msg::ClientRequest { op, .. } => arrives(Weight::Routine, short_op(op, names), ""),
        Msg::ClientReply { ret, .. } => {
            arrives(Weight::Routine, format!("answer {}", names.datum(ret)), ", which already has it")
        }
        Msg::NotLeader { reason, .. } => routine(format!("tells {receiver} that {}", refusal_text(*reason))).by(from),
        Msg::ReadIndex { .. } => arrives(Weight::Routine, "request for a read index".into(), ""),
        Msg::ReadIndexReply { index, .. } => arrives(Weight::Routine, format!("read index {index}"), ""),
        Msg::Received { .. } => routine(format!("tells {receiver} that it has received the write")).by(from),
    }
}

pub(super) fn outcome(request: &RequestStep<'_, Raft>) -> RequestOutcome {
    let reason = match request.reply {
        Some(Ret::Refused(reason)) => *reason,
        Some(Ret::Unknown) => return RequestOutcome::Unknown("it stopped waiting for a majority"),
        _ if let Op::Transfer(target) = request.op => return transfer_outcome(request, *target),
        _ => return request.accepted(),
    };

    RequestOutcome::Refused(match (reason, request.op) {
        (RefusalReason::NoChange, Op::Transfer(target)) if *target == request.node => "it already leads",
        (RefusalReason::NoChange, Op::Transfer(_) | Op::RemoveServer(_)) => "that server is not a member",
        (RefusalReason::NoChange, Op::AddServer(_)) => "that server is already a member",
        (RefusalReason::NoChange, Op::AddLearner(_)) => "that server already gets the log",
        _ => refusal_text(reason),
    })
}

/// A leader replies when it starts a transfer, which may still fail.
fn transfer_outcome(request: &RequestStep<'_, Raft>, target: NodeId) -> RequestOutcome {
    if matches!(request.record.event, Event::Timer { timer: Timer::TransferTimeout, .. }) {
        return RequestOutcome::Unknown("the successor did not take over in time");
    }
    if request.state().is_some_and(Raft::is_leader) {
        return RequestOutcome::Waiting;
    }

    match request.world.node(target).and_then(Raft::server).map(|successor| &successor.role) {
        Some(Role::Candidate { .. } | Role::Leader(_)) => RequestOutcome::Accepted,
        _ => RequestOutcome::Unknown("it stepped down before the successor took over"),
    }
}

/// Gives the reason for which the node named `me` has refused an operation, as a clause.
pub(super) fn request_refusal_text(reason: RefusalReason, op: &Op, me: &str, names: &Names) -> String {
    match (reason, op) {
        (RefusalReason::NoChange, Op::Transfer(target)) if names.of(*target) == me => "it already leads".to_owned(),
        (RefusalReason::NoChange, Op::Transfer(node) | Op::RemoveServer(node)) => {
            format!("{} is not a member", names.of(*node))
        }
        (RefusalReason::NoChange, Op::AddServer(node)) => format!("{} is already a member", names.of(*node)),
        (RefusalReason::NoChange, Op::AddLearner(node)) => format!("{} already gets the log", names.of(*node)),
        _ => refusal_text(reason).to_owned(),
    }
}

const fn refusal_text(reason: RefusalReason) -> &'static str {
    match reason {
        RefusalReason::AlreadyLeader => "it is the leader, and leaders do not time out",
        RefusalReason::NotLeader => "it is not the leader",
        RefusalReason::HearsLeader => "it hears a leader, which relies on its lease",
        RefusalReason::NotAMember => "it is not a member",
        RefusalReason::Transferring => "it is transferring leadership",
        RefusalReason::ChangeUnderWay => "another membership change has not committed yet",
        RefusalReason::NothingCommittedYet => "it has not yet committed an entry of its own term",
        RefusalReason::NoChange => "nothing would change",
        RefusalReason::TooFew => "the cluster would have fewer than two members",
        RefusalReason::NotAServer => "clients cannot do that",
        RefusalReason::Busy => "too many requests are in progress",
        RefusalReason::NotALearner => "only a learner can be promoted",
        RefusalReason::NotCaughtUp => "the learner still lacks committed entries",
    }
}

/// Returns the noun under which a routine event is counted.
pub fn topic(record: &Record<Raft>) -> Topic {
    match &record.event {
        Event::Timer { timer: Timer::Heartbeat, .. } => ("round of heartbeats", "rounds of heartbeats"),
        Event::Timer { timer: Timer::Workload, .. } => ("idle client", "idle clients"),
        Event::Deliver { msg, .. } => match msg {
            Msg::AppendEntries(_) | Msg::InstallSnapshot { .. } => ("heartbeat", "heartbeats"),
            Msg::AppendEntriesReply { .. } => ("acknowledgement", "acknowledgements"),
            Msg::ClientRequest { .. } => ("request", "requests"),
            Msg::ClientReply { .. } | Msg::NotLeader { .. } => ("late answer", "late answers"),
            Msg::Received { .. } => ("receipt", "receipts"),
            Msg::ReadIndex { .. } | Msg::ReadIndexReply { .. } => ("read index message", "read index messages"),
            Msg::PreVote { .. } | Msg::RequestVote { .. } | Msg::TimeoutNow { .. } => ("question", "questions"),
            Msg::PreVoteReply { .. } | Msg::RequestVoteReply { .. } => ("vote", "votes"),
        },
        Event::Boot(_) => ("boot", "boots"),
        Event::Timer { .. } | Event::Vanish { .. } | Event::Synced(_) | Event::Command(_) => OTHER,
    }
}

/// An operation with the author's value: `x=7`.
pub(super) fn short_op(op: &KvOp, names: &Names) -> String {
    match op {
        KvOp::Put { key, value } => format!("{key}={}", names.datum(value)),
        _ => op.to_string(),
    }
}
