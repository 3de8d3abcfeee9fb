//! What happens in atomic commitment, in words.

use super::{COORDINATOR, Commitment, Msg, Note, Parts, Reason, Ret};
use lab::prelude::*;

/// What a transaction does: "n2 −10, n3 +10".
pub fn changes(parts: &Parts, names: &Names) -> String {
    let each = |(&node, &by): (&NodeId, &i64)| {
        format!("{} {}{}", names.of(node), if by < 0 { "−" } else { "+" }, by.unsigned_abs())
    };
    parts.iter().map(each).collect::<Vec<_>>().join(", ")
}

/// A step in which a node acts.
pub fn tell<P: Commitment>(record: &Record<P>, names: &Names) -> Narration {
    let text = told(
        record,
        names,
        |note, me| Some(tell_note(note, me, names)),
        |me| match &record.event {
            Event::Boot(_) => (format!("{me} starts"), Weight::Routine),
            Event::Deliver { id, msg } => (tell_delivery(names.of(id.from), me, msg), Weight::Routine),
            Event::Command(Command::Request { .. }) => {
                (format!("{me} {}", tell_refusal(record.reply())), Weight::Event)
            }
            Event::Command(_) => (format!("{me} restarts with nothing in doubt"), Weight::Event),
            _ => (format!("{me} resends what has not been acknowledged"), Weight::Routine),
        },
    );
    let label = record.notes().last().map(|note| note.name().to_owned());
    Narration::new(text).labelled(label).counted(topic(record))
}

fn topic<P: Commitment>(record: &Record<P>) -> Topic {
    match record.event {
        Event::Deliver { msg: Msg::Ack { .. }, .. } => ("acknowledgement", "acknowledgements"),
        Event::Deliver {
            msg: Msg::DecisionRequest { .. } | Msg::InDoubtToo { .. } | Msg::StateRequest { .. } | Msg::Recovered { .. },
            ..
        } => ("question", "questions"),
        _ => OTHER,
    }
}

fn tell_note(note: &Note, me: &str, names: &Names) -> (String, Weight) {
    match note {
        Note::Began { tx, parts } => {
            let (all, changes) = (names.list(parts.keys()), changes(parts, names));
            (format!("{me} begins T{tx} ({changes}) and asks {all} for their votes"), Weight::Event)
        }
        Note::Counted { tx, missing } if missing.is_empty() => (format!("{me} has every vote on T{tx}"), Weight::Event),
        Note::Counted { tx, missing } => {
            let waits = if missing.len() == 1 { "has" } else { "have" };
            (format!("{me} counts a yes to T{tx}; {} {waits} yet to vote", names.list(missing)), Weight::Event)
        }
        Note::Decided { tx, commit, why } => {
            let what = if *commit { "commits" } else { "aborts" };
            let weight = if me == names.of(COORDINATOR) { Weight::Milestone } else { Weight::Event };
            (format!("{me} {what} T{tx}: {}", tell_why(why, names)), weight)
        }
        Note::Ended { tx } => (format!("{me} forgets T{tx}: every participant has acknowledged it"), Weight::Event),
        Note::Prepared { tx } => (format!("{me} votes yes to T{tx} and locks its account"), Weight::Event),
        Note::InDoubt { tx } => {
            let text =
                format!("{me} boots in doubt: its disk says that it has voted yes to T{tx}; it asks for the outcome");
            (text, Weight::Milestone)
        }
        Note::Asked { tx } if me == names.of(COORDINATOR) => {
            (format!("{me} has no outcome for T{tx} on its disk, and asks the others"), Weight::Event)
        }
        Note::Asked { tx } => (format!("{me} has waited for the outcome of T{tx}, and asks the others"), Weight::Event),
        Note::Blocked { tx } => {
            let silent = names.of(COORDINATOR);
            let text = format!("{me} is blocked: all others have voted yes to T{tx} too, and {silent} is silent");
            (text, Weight::Milestone)
        }
        Note::PreCommits { tx } => {
            (format!("{me} tells the others that everybody has voted yes to T{tx}"), Weight::Event)
        }
        Note::PreCommitted { tx } => {
            (format!("{me} is pre-committed: it knows that everybody has voted yes to T{tx}"), Weight::Event)
        }
        Note::Elected { tx, leader } => {
            (format!("{me} has lost its coordinator for T{tx}, and elects {}", names.of(*leader)), Weight::Event)
        }
        Note::TookOver { tx } => {
            (format!("{me} takes the coordinator’s place for T{tx}, and asks how the others stand"), Weight::Milestone)
        }
    }
}

fn tell_why(why: &Reason, names: &Names) -> String {
    match why {
        Reason::AllYes => "every participant has voted yes".into(),
        Reason::No(node) => format!("{} has voted no", names.of(*node)),
        Reason::Silent(nodes) => format!("no vote has come from {}", names.list(nodes)),
        Reason::Restarted => "it was down, and has no outcome on its disk".into(),
        Reason::Told(node) => format!("{} says so", names.of(*node)),
        Reason::Locked(tx) => format!("its account is locked by T{tx}, so it votes no"),
        Reason::Short(balance) => format!("there is only {balance} in its account, so it votes no"),
        Reason::NotVoted(node) => format!("{} asks, and it has not voted yet", names.of(*node)),
        Reason::Impatience => "it has timed out".into(),
        Reason::PreCommitted(silent) if silent.is_empty() => "everybody is pre-committed".into(),
        Reason::PreCommitted(silent) => {
            format!("it takes {} for dead, and everybody else is pre-committed", names.list(silent))
        }
        Reason::Uncertain(silent) if silent.is_empty() => "nobody is pre-committed, so nobody has committed".into(),
        Reason::Uncertain(silent) => {
            format!("it takes {} for dead, and nobody else is pre-committed", names.list(silent))
        }
        Reason::TotalFailure => "everybody has crashed and is back, and nobody knows an outcome".into(),
    }
}

fn tell_delivery(from: &str, me: &str, msg: &Msg) -> String {
    match msg {
        Msg::Prepare { tx, .. } => format!("{from} asks {me} once more for its vote on T{tx}"),
        Msg::Vote { tx, yes } => {
            format!("{me} hears {from}’s {} to T{tx}, too late to matter", if *yes { "yes" } else { "no" })
        }
        Msg::Decision { tx, commit } => {
            format!("{from} tells {me} to {} T{tx}, which it knows", if *commit { "commit" } else { "abort" })
        }
        Msg::Ack { tx, .. } => format!("{me} hears that {from} has the outcome of T{tx} on disk"),
        Msg::DecisionRequest { tx } => format!("{from} asks {me} for the outcome of T{tx}"),
        Msg::InDoubtToo { tx } => format!("{from} tells {me} that it is in doubt about T{tx} too"),
        Msg::PreCommit { tx } => format!("{from} tells {me} once more that everybody has voted yes to T{tx}"),
        Msg::PreCommitted { tx } => format!("{from} tells {me} that it is pre-committed for T{tx}"),
        Msg::Elect { tx } => format!("{from} wants {me} in the coordinator’s place for T{tx}"),
        Msg::Recovered { tx, .. } => format!("{from} tells {me} that it has crashed too, and is in doubt about T{tx}"),
        Msg::StateRequest { tx } => format!("{from} asks {me} how it stands with T{tx}"),
    }
}

const fn tell_refusal(answer: Option<&Ret>) -> &'static str {
    match answer {
        Some(Ret::NotTheCoordinator) => "begins no transactions; only the coordinator does",
        Some(Ret::NoSuchAccounts) => "refuses a transfer: it names an account twice, or one that is not there",
        Some(Ret::Busy) => "refuses a transfer: too many transactions are open",
        Some(Ret::Decided { .. }) | None => "is down and does not answer",
    }
}
