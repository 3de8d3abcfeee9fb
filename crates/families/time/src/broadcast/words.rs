//! The narration, and the marks in the diagram.

use lab::prelude::*;
use view::lens::annotation::{Annotation, Dot, Wait};

use super::{Member, Note, Post};
use crate::reliable::lab::{narrate_parts, narrate_plumbing};

pub(super) fn narrate(record: &Record<Member>, names: &Names) -> Narration {
    let has = |note: Note| record.notes().any(|other| *other == note);
    let quoted = |post: &Post| format!("{}’s “{}”", names.of(post.id.author), post.text);
    let part = |note: &Note| {
        Some(match note {
            Note::Posted(post) => event(format!("broadcasts “{}”", post.text)).drawn(label(post), Dot::Bubble),
            Note::Held(post) => {
                let wait = Wait { id: post.id.key(), label: "held", sender: Some(post.id.author.0) };
                milestone(format!("holds back {}", quoted(post)))
                    .because("an earlier post is missing")
                    .drawn("", Annotation { starts: Some(wait), ..Annotation::default() })
            }
            Note::Delivered(post) if !has(Note::Posted(post.clone())) => {
                let action = format!("delivers {}", quoted(post));
                let (narration, dot) = if has(Note::AnswerFirst(post.id)) {
                    (milestone(format!("{action} before its question")), Dot::Wrong)
                } else {
                    (event(action).plural(format!("deliver {}", quoted(post))), Dot::From(post.id.author.0))
                };
                narration.drawn(label(post), Annotation { ends: Some(post.id.key()), ..dot.into() })
            }
            Note::Congested => {
                event("cannot post").because("too many messages are unacknowledged").drawn("not sent", Dot::Wrong)
            }
            Note::Delivered(_) | Note::AnswerFirst(_) | Note::Released | Note::Rescued => return None,
        })
    };
    let narration = narrate_parts(record.notes().filter_map(part).collect());
    narration.map_or_else(|| narrate_plumbing(record, names), with_all_parts)
}

/// Tells the events of a step in order. Leaving out a delivery would make causal order look violated.
fn with_all_parts(mut narration: Narration) -> Narration {
    const LISTED_MAX: usize = 8;
    let count = narration.parts.len();
    if count == 0 {
        return narration;
    }

    let mut actions: Vec<_> =
        narration.parts.iter().take(LISTED_MAX).map(|part| part.statement.action.clone()).collect();
    if count > LISTED_MAX {
        actions.push(format!("handles {} more", count - LISTED_MAX));
    }
    narration.statement.action = actions.join(", then ");
    narration.statement.plural = None;
    narration
}

/// Isolates keep custom node names out of the author's text.
fn label(post: &Post) -> String {
    format!("\u{2068}{}\u{2069}", post.text)
}
