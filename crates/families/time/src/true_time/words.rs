//! The narration, and the marks in the diagram.

use lab::prelude::*;
use view::lens::annotation::{Annotation, Dot, Interval, Wait};

use super::oracle::ms;
use super::{Note, Purpose, Region, Response, Transaction, TtInterval};
use crate::reliable::lab::{narrate_parts, narrate_plumbing};

pub(super) fn narrate(record: &Record<Region>, names: &Names) -> Narration {
    let has = |note: Note| record.notes().any(|other| *other == note);
    let ending = |it: &Transaction, dot: Dot| Annotation { ends: Some(it.number), ..dot.into() };
    let is_new = |it: &Transaction| record.notes().any(|note| matches!(note, Note::Started(new, _) if new == it));
    let part = |note: &Note| {
        Some(match note {
            Note::Started(it, now) => started(*it, *now, record.time_us, !has(Note::WaitOver(*it))),
            Note::WaitOver(it) if !has(Note::Committed(*it)) && !is_new(it) => {
                routine(format!("knows that {} has passed, and waits for replication", ms(it.timestamp)))
                    .drawn("", ending(it, Dot::Minor))
            }
            Note::Committed(it) => {
                let action = format!("commits {} at timestamp {}", name(it.purpose), ms(it.timestamp));
                match it.purpose {
                    _ if it.is_reversed() => {
                        milestone(action).because("that is not after T1").drawn("T2 before T1", ending(it, Dot::Wrong))
                    }
                    Purpose::Write => event(action).drawn("visible", ending(it, Dot::Done)),
                    _ => milestone(action).drawn(format!("{} is visible", name(it.purpose)), ending(it, Dot::Done)),
                }
            }
            Note::ReadDone(response) => read_done(response),
            Note::Refused(purpose) => event(format!("refuses {}", name(*purpose)))
                .because("too many are unfinished")
                .drawn("refused", Dot::Wrong),
            Note::WaitOver(_) | Note::Compared { .. } => return None,
        })
    };
    narrate_parts(record.notes().filter_map(part).collect()).unwrap_or_else(|| narrate_plumbing(record, names))
}

const fn name(purpose: Purpose) -> &'static str {
    match purpose {
        Purpose::Write => "a write",
        Purpose::First(_) => "T1",
        Purpose::Second(_) => "T2",
        Purpose::Read => "a read",
    }
}

fn started(
    Transaction { number, timestamp, purpose }: Transaction,
    now: TtInterval,
    time_us: u64,
    waits: bool,
) -> Narration {
    let [from_us, until_us] = [now.earliest, now.latest].map(|bound| bound.max(0).unsigned_abs());
    let label = if (from_us..=until_us).contains(&time_us) { "now is in here" } else { "wrong clock" };
    let starts = (waits && purpose != Purpose::Read).then_some(Wait { id: number, label: "commit wait", sender: None });
    let (name, timestamp) = (name(purpose), ms(timestamp));
    event(format!("gives {name} the timestamp {timestamp}"))
        .because(format!("its clock says {} to {}", ms(now.earliest), ms(now.latest)))
        .drawn(
            format!("{} gets {timestamp}", name.trim_start_matches("a ")),
            Annotation { interval: Some(Interval { from_us, until_us, label }), starts, ..Dot::Bubble.into() },
        )
}

fn read_done(response: &Response) -> Narration {
    let values: Option<Vec<String>> = response.values.values().map(|value| value.map(|it| it.to_string())).collect();
    let Some(values) = values else {
        return event("cannot read").because("that version is no longer kept").drawn("too old", Dot::Wrong);
    };
    let action = format!("reads {}", values.join(", "));
    event(format!("{action} at timestamp {}", ms(response.transaction.timestamp))).drawn(action, Dot::Done)
}
