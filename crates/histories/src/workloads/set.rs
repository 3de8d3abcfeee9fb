//! Eventually consistent grow-only sets: Jepsen's `set-full`, and Maelstrom's `g-set` and `broadcast`.
//!
//! An element is *known* once its add is acknowledged or a read returns it. It is *lost* if the last read that began after
//! that lacks it, and *stale* if only an earlier such read does. Every final read has to have every known element.

use std::collections::BTreeMap;

use serde_json::Value;

use super::Schema;
use crate::op::{items, successful};
use crate::{Analysis, Draw, Generator, Malformed, Mix, Op, Outcome, Request, Stable, Workload, quote};

pub(super) fn request(generator: &mut Generator, mix: &Mix, draw: Draw<'_>) -> Request {
    match (draw(0, 1), mix.workload) {
        (0, _) => Request::bare("read"),
        (_, Workload::Broadcast) => Request::with("broadcast", "message", generator.unique_value(mix)),
        _ => Request::with("add", "element", generator.unique_value(mix)),
    }
}

pub(super) fn schema(workload: Workload, f: &str) -> Option<Schema> {
    let field = if workload == Workload::Broadcast { "messages" } else { "value" };
    (f == "read").then_some(Schema { field, shape: "a list", fits: |members, _| items(members).is_some() })
}

struct Element<'a> {
    /// The earliest add that did not fail, or else a failed one.
    add: &'a Op,
    /// The earliest successful operation that added or returned it, and the order of its completion.
    known: Option<(u32, &'a Op)>,
    /// The read with the latest invocation that returned it.
    last_present: Option<&'a Op>,
    /// The read with the latest invocation that did not.
    last_absent: Option<&'a Op>,
    /// The invocation of the read that is being scanned, if it has the element.
    seen_by: Option<u32>,
}

impl<'a> Element<'a> {
    fn learn(&mut self, op: &'a Op) {
        if let Some(result) = op.result()
            && self.known.is_none_or(|(order, _)| result.order < order)
        {
            self.known = Some((result.order, op));
        }
    }
}

/// Returns the elements in the order of their adds, and their indices by JSON text.
fn elements(history: &[Op]) -> (Vec<Element<'_>>, BTreeMap<String, usize>) {
    let (mut elements, mut indices) = (Vec::<Element<'_>>::new(), BTreeMap::new());
    for add in history.iter().filter(|op| op.f != "read") {
        let index = *indices.entry(add.call.value.to_string()).or_insert(elements.len());
        if index == elements.len() {
            elements.push(Element { add, known: None, last_present: None, last_absent: None, seen_by: None });
        } else if elements[index].add.outcome == Outcome::Failed {
            elements[index].add = add;
        }
        elements[index].learn(add);
    }
    (elements, indices)
}

fn report_unexpected(read: &Op, member: &Value, add: Option<&Op>, analysis: &mut Analysis) {
    analysis.report("unexpected", read.line(), || {
        let why = match add {
            None => "nobody added".to_owned(),
            Some(add) if add.outcome == Outcome::Failed => format!("comes from {}, and that failed", add.name()),
            Some(add) => format!("was not added until {}", add.locator.at(add.call.line)),
        };
        format!("{} returned {}, which {why}", read.name(), quote(member))
    });
}

/// Checks a history of `read`s and of adds, which may have any other name. A read that lists an element twice is a violation
/// if `members_are_unique`, and otherwise gets a warning.
pub(super) fn check(history: &[Op], members_are_unique: bool, analysis: &mut Analysis) -> Result<(), Malformed> {
    let (mut elements, indices) = elements(history);
    let reads: Vec<_> = successful(history, "read").collect();
    let mut repeating_read = None;
    // Reads are scanned from the latest. This list only shrinks, so each read costs its own length plus the elements it drops.
    let mut never_absent: Vec<usize> = (0..elements.len()).collect();
    for &(read, result) in reads.iter().rev() {
        for member in items(&result.value).ok_or_else(|| result.malformed("a list of members"))? {
            let Some(element) = indices.get(&member.to_string()).map(|&index| &mut elements[index]) else {
                report_unexpected(read, member, None, analysis);
                continue;
            };
            if element.add.outcome == Outcome::Failed || element.add.call.order > result.order {
                report_unexpected(read, member, Some(element.add), analysis);
                continue;
            }
            if element.seen_by.replace(read.call.order) == Some(read.call.order) {
                let sentence = || format!("{} lists {} more than once", read.name(), quote(member));
                if members_are_unique {
                    analysis.report("duplicated", result.line, sentence);
                } else {
                    repeating_read = Some((read, member));
                }
            }
            element.last_present.get_or_insert(read);
            element.learn(read);
        }
        never_absent.retain(|&index| {
            let element = &mut elements[index];
            let is_present = element.seen_by == Some(read.call.order);
            if !is_present {
                element.last_absent = Some(read);
            }
            is_present
        });
    }
    if let Some((read, member)) = repeating_read {
        analysis.warnings.push(format!("{} lists {} more than once", read.name(), quote(member)));
    }
    classify(&elements, analysis);
    Ok(())
}

/// Reports the lost elements, counts the others, and records the stable ones.
fn classify(elements: &[Element<'_>], analysis: &mut Analysis) {
    let (mut stable, mut lost) = (Vec::new(), 0);
    for element in elements {
        let Some((known, source)) = element.known else { continue };
        let missed_by = element.last_absent.filter(|read| read.is_final || read.call.order > known);
        let is_seen_after = |read: &Op| element.last_present.is_some_and(|later| later.call.order > read.call.order);
        match missed_by {
            Some(read) if read.is_final || !is_seen_after(read) => {
                lost += 1;
                analysis.report("lost", read.line(), || {
                    let verb = if source.f == "read" { "returned" } else { "acknowledged" };
                    let value = quote(&element.add.call.value);
                    format!("{value} is missing from {}, although {} {verb} it", read.name(), source.name())
                });
            }
            _ if element.last_present.is_some() => {
                stable.push(Stable { known, last_missed: missed_by.map(|read| read.call.order) });
            }
            _ => {}
        }
    }
    analysis.count("attempted", elements.len());
    analysis.count("stable", stable.len());
    analysis.count("stale", stable.iter().filter(|element| element.last_missed.is_some()).count());
    analysis.count("lost", lost);
    analysis.count("never-read", elements.len() - stable.len() - lost);
    if stable.is_empty() {
        analysis.inconclusive = Some("no read returned an element".into());
    }
    analysis.stable = stable;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::analyze;

    fn judge(text: &'static str) -> Analysis {
        analyze(text, |history, analysis| check(history, true, analysis))
    }

    #[test]
    fn a_stale_read_is_counted_but_valid() {
        let analysis = judge("0 done add 1; 0 done add 2; 1 done read [2]; 1 done read [1,2]; 0 done add 3");
        assert_eq!(analysis.valid(), Some(true));
        assert_eq!(analysis.counts, [("attempted", 3), ("stable", 2), ("stale", 1), ("lost", 0), ("never-read", 1)]);
    }

    #[test]
    fn an_element_is_lost_if_the_last_read_lacks_it() {
        let analysis = judge("0 done add 1; 1 done read [1]; 1 done read []");
        let expected =
            "1 is missing from the read on line 3 (process 1), although the add on line 1 (process 0) acknowledged it";
        assert_eq!(analysis.anomalies[0].witness, [expected]);
        assert_eq!(judge("0 invoke add 1; 1 done read [1]; 1 done read []").kinds(), ["lost"]);
    }

    #[test]
    fn a_concurrent_or_unacknowledged_add_may_be_absent() {
        assert_eq!(judge("0 invoke add 1; 1 invoke read; 0 ok add 1; 1 ok read []").valid(), None);
        assert_eq!(judge("0 done add 1; 0 invoke add 2; 0 info add 2; 1 done read [1]").valid(), Some(true));
    }

    #[test]
    fn every_final_read_counts_and_not_only_the_last() {
        assert_eq!(judge("0 done add 1; 1 final read; 0 final read; 1 ok read []; 0 ok read [1]").kinds(), ["lost"]);
    }

    #[test]
    fn reads_invent_and_repeat_nothing() {
        assert_eq!(judge("1 done read [7]").kinds(), ["unexpected"]);
        assert_eq!(judge("1 done read [7]; 0 done add 7").kinds(), ["unexpected"]);
        assert_eq!(judge("0 invoke add 7; 0 fail add 7; 1 done read [7]").kinds(), ["unexpected"]);
        assert_eq!(judge("0 invoke add 7; 0 fail add 7; 0 done add 7; 1 done read [7,7]").kinds(), ["duplicated"]);
    }
}
