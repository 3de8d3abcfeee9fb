//! Maelstrom's `kafka` workload: append-only logs with offsets, which may be sparse.
//!
//! | `f` | invocation | completion |
//! | --- | --- | --- |
//! | `send` | `[key, message]` | the offset |
//! | `poll` | `{key: first offset}` | `{key: [[offset, message], …]}` |
//! | `commit_offsets` | `{key: offset}` | |
//! | `list_committed_offsets` | `[key, …]` | `{key: offset}` |
//!
//! Messages are unique per key. A poll may lag behind the log, but has no gaps. By the end of the final polls, some client has
//! to have seen each acknowledged message.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::Schema;
use crate::op::{items, successful};
use crate::{Analysis, Draw, Event, Generator, Malformed, Mix, Op, Outcome, Request, Workload, quote};

impl Generator {
    pub(super) fn log_request(&mut self, mix: &Mix, draw: Draw<'_>) -> Request {
        let (first, last) = (self.first_key, self.first_key + mix.key_count - 1);
        match draw(0, 9) {
            0..=4 => {
                let (key, message) = (draw(first, last).to_string(), self.unique_value(mix));
                Request { f: "send", value: json!([key, message]), fields: json!({"key": key, "msg": message}) }
            }
            _ if !self.uncommitted.is_empty() => {
                Request::with("commit_offsets", "offsets", json!(std::mem::take(&mut self.uncommitted)))
            }
            5..=8 if !self.positions.is_empty() => self.poll(),
            // A consumer takes over the keys in use, and resumes from their committed offsets.
            _ => Request::with(
                "list_committed_offsets",
                "keys",
                (first..=last).map(|key| key.to_string()).collect::<Value>(),
            ),
        }
    }

    fn poll(&self) -> Request {
        Request::with("poll", "offsets", json!(self.positions))
    }

    /// Returns the first request of the final phase. In `kafka` it polls every key from `oldest_key` on, from its start.
    pub fn final_request(&mut self, mix: &Mix, oldest_key: u64) -> Request {
        if mix.workload != Workload::Kafka {
            return Request::bare("read");
        }
        let keys = oldest_key..self.first_key + mix.key_count;
        self.positions = keys.map(|key| (key.to_string(), 0)).collect();
        self.uncommitted.clear();
        self.poll()
    }

    /// Returns another final request if the last one was a poll that made progress. It asks for all keys again,
    /// because a node that limits its replies may have left some out.
    pub fn next_final_request(&mut self) -> Option<Request> {
        let reached = std::mem::take(&mut self.uncommitted);
        (!reached.is_empty()).then(|| self.poll())
    }

    /// Takes note of a successful request's value in the history.
    pub fn on_result(&mut self, request: &Request, result: &Value) {
        match request.f {
            "list_committed_offsets" => {
                let keys = request.value.as_array().into_iter().flatten().filter_map(Value::as_str);
                self.positions = keys.map(|key| (key.to_owned(), result[key].as_i64().unwrap_or(0).max(0))).collect();
            }
            "poll" => {
                self.uncommitted.clear();
                for (key, position) in &mut self.positions {
                    let last = result[key].as_array().and_then(|pairs| pairs.last()?[0].as_i64());
                    if let Some(last) = last.filter(|last| last >= position) {
                        *position = last.saturating_add(1);
                        self.uncommitted.insert(key.clone(), last);
                    }
                }
            }
            _ => {}
        }
    }
}

pub(super) fn schema(f: &str) -> Option<Schema> {
    Some(match f {
        "send" => Schema::integer("offset"),
        "poll" => Schema {
            field: "msgs",
            shape: "a map of lists of [offset, message]",
            fits: |logs, _| is_map_of(logs, is_log),
        },
        "list_committed_offsets" => Schema {
            field: "offsets",
            shape: "a map of integers",
            fits: |offsets, _| is_map_of(offsets, Value::is_i64),
        },
        _ => return None,
    })
}

fn is_map_of(value: &Value, fits: fn(&Value) -> bool) -> bool {
    value.as_object().is_some_and(|map| map.values().all(fits))
}

fn is_log(value: &Value) -> bool {
    items(value).is_some_and(|pairs| pairs.iter().all(|pair| offset_and_message(pair).is_some()))
}

/// A message whose offset is known.
struct Entry<'a> {
    message: &'a Value,
    /// The first operation that revealed it.
    source: &'a Op,
    is_polled: bool,
}

/// Everything that the history reveals about one key.
#[derive(Default)]
struct Log<'a> {
    /// The sends, by the JSON text of their message.
    sends: BTreeMap<String, &'a Op>,
    entries: BTreeMap<i64, Entry<'a>>,
    /// The offset of each message, by its JSON text.
    offsets: BTreeMap<String, i64>,
    /// The highest offset that any client tried to commit.
    committed: Option<i64>,
}

/// The messages that one poll returned for one key.
struct Batch<'a> {
    poll: &'a Op,
    key: &'a str,
    from: Option<i64>,
    messages: Vec<(i64, &'a Value)>,
}

fn by_key(event: &Event) -> Result<&Map<String, Value>, Malformed> {
    event.value.as_object().ok_or_else(|| event.malformed("a map from keys"))
}

fn batches(history: &[Op]) -> Result<Vec<Batch<'_>>, Malformed> {
    let mut batches = Vec::new();
    for (poll, result) in successful(history, "poll") {
        for (key, pairs) in by_key(result)? {
            let messages = items(pairs).and_then(|pairs| pairs.iter().map(offset_and_message).collect());
            let messages = messages.ok_or_else(|| result.malformed("lists of [offset, message] by key"))?;
            batches.push(Batch { poll, key, from: poll.call.value[key].as_i64(), messages });
        }
    }
    Ok(batches)
}

fn offset_and_message(pair: &Value) -> Option<(i64, &Value)> {
    match items(pair)? {
        [offset, message] => Some((offset.as_i64()?, message)),
        _ => None,
    }
}

impl<'a> Log<'a> {
    /// Records that `source` saw a message at an offset.
    fn place(&mut self, key: &str, (offset, message): (i64, &'a Value), source: &'a Op, analysis: &mut Analysis) {
        let entry = self.entries.entry(offset).or_insert(Entry { message, source, is_polled: false });
        let other = entry.source;
        if entry.message != message {
            analysis.report("inconsistent-offsets", source.line().max(other.line()), || {
                let (first, second) = (quote(entry.message), quote(message));
                format!(
                    "offset {offset} of key {key} has {first} in {}, but {second} in {}",
                    other.name(),
                    source.name()
                )
            });
            return;
        }
        entry.is_polled |= source.f == "poll";
        let first = *self.offsets.entry(message.to_string()).or_insert(offset);
        if first != offset {
            analysis.report("duplicate", source.line(), || {
                format!(
                    "{} has {} at offset {offset} of key {key}, but it is also at {first}",
                    source.name(),
                    quote(message)
                )
            });
        }
    }

    fn check_origin(&self, Batch { poll, key, .. }: &Batch<'_>, message: &Value, analysis: &mut Analysis) {
        let (kind, why) = match self.sends.get(&message.to_string()) {
            None => ("unexpected", "nobody sent it there".to_owned()),
            Some(send) if send.outcome == Outcome::Failed => ("aborted-read", format!("{} failed", send.name())),
            Some(_) => return,
        };
        let sentence = || format!("{} returned {} from key {key}, but {why}", poll.name(), quote(message));
        analysis.report(kind, poll.line(), sentence);
    }

    /// Checks that a batch ascends from the requested offset and leaves out no known entry.
    fn check_sequence(&self, Batch { poll, key, from, messages }: &Batch<'_>, analysis: &mut Analysis) {
        let mut expected = *from;
        for &(offset, _) in messages {
            let next = expected.unwrap_or(offset);
            if offset < next {
                return analysis.report("nonmonotonic-poll", poll.line(), || {
                    format!("{} returned offset {offset} of key {key} where {next} or higher was due", poll.name())
                });
            }
            if let Some((skipped, entry)) = self.entries.range(next..offset).next() {
                let (kind, rest) =
                    if entry.is_polled { ("poll-skip", "") } else { ("lost-write", "; no poll returned it") };
                analysis.report(kind, poll.line().max(entry.source.line()), || {
                    let (message, source) = (quote(entry.message), entry.source.name());
                    format!(
                        "{} skips offset {skipped} of key {key}, which has {message} according to {source}{rest}",
                        poll.name()
                    )
                });
            }
            expected = Some(offset.saturating_add(1));
        }
    }
}

/// Records the sends, and checks that each client's offsets ascend.
fn read_sends<'a>(history: &'a [Op], analysis: &mut Analysis) -> Result<BTreeMap<&'a str, Log<'a>>, Malformed> {
    let (mut logs, mut latest) = (BTreeMap::<&str, Log<'_>>::new(), BTreeMap::new());
    for send in history.iter().filter(|op| op.f == "send") {
        let Some([Value::String(key), message]) = items(&send.call.value) else {
            return Err(send.call.malformed("[key, message]"));
        };
        let log = logs.entry(key).or_default();
        log.sends.insert(message.to_string(), send);
        let Some(result) = send.result() else { continue };
        let offset = result.value.as_i64().ok_or_else(|| result.malformed("an offset"))?;
        log.place(key, (offset, message), send, analysis);
        if let Some((before, earlier)) = latest.insert((&send.process, key), (offset, send))
            && offset < before
        {
            analysis.report("nonmonotonic-send", result.line, || {
                format!("{} got offset {offset} of key {key}, after {} got {before}", send.name(), earlier.name())
            });
        }
    }
    Ok(logs)
}

/// Checks that a consumer that resumes at a listed offset skips no message that is still uncommitted.
fn check_commits(history: &[Op], logs: &mut BTreeMap<&str, Log<'_>>, analysis: &mut Analysis) -> Result<(), Malformed> {
    for commit in history.iter().filter(|op| op.f == "commit_offsets" && op.outcome != Outcome::Failed) {
        for (key, offset) in by_key(&commit.call)? {
            if let Some(log) = logs.get_mut(key.as_str()) {
                log.committed = log.committed.max(offset.as_i64());
            }
        }
    }
    for (list, result) in successful(history, "list_committed_offsets") {
        for (key, listed) in by_key(result)? {
            let listed = listed.as_i64().ok_or_else(|| result.malformed("offsets by key"))?;
            if let Some(log) = logs.get(key.as_str())
                && let Some((&skipped, _)) = log.entries.range(..listed).next_back()
                && Some(skipped) > log.committed
            {
                analysis.report("commit-skip", result.line, || {
                    format!(
                        "{} returned offset {listed} for key {key}, but nobody committed offset {skipped}",
                        list.name()
                    )
                });
            }
        }
    }
    Ok(())
}

/// Reports the messages that no poll returned, although a final poll that asked for them came back empty. A poll with messages
/// proves nothing about the rest, because a node may limit the size of its reply.
fn check_unseen(history: &[Op], logs: &BTreeMap<&str, Log<'_>>, analysis: &mut Analysis) -> Result<(), Malformed> {
    // For each key, every client's first empty poll since it last got messages.
    let mut exhausted = BTreeMap::<&str, Vec<(i64, &Op)>>::new();
    for (poll, result) in successful(history, "poll").filter(|(poll, _)| poll.is_final) {
        let has_messages = |pairs: &Value| pairs.get(0).is_some();
        let is_empty = !by_key(result)?.values().any(has_messages);
        for (key, from) in by_key(&poll.call)? {
            let empty_polls = exhausted.entry(key).or_default();
            if has_messages(&result.value[key]) {
                empty_polls.retain(|(_, earlier)| earlier.process != poll.process);
            } else if is_empty && empty_polls.iter().all(|(_, earlier)| earlier.process != poll.process) {
                empty_polls.extend(from.as_i64().map(|from| (from, poll)));
            }
        }
    }
    for (key, empty_polls) in exhausted {
        let Some(&(from, poll)) = empty_polls.first() else { continue };
        let Some(log) = logs.get(key) else { continue };
        for (offset, entry) in log.entries.range(from..).filter(|(_, entry)| !entry.is_polled) {
            analysis.report("unseen", poll.line(), || {
                let (send, message, poll) = (entry.source.name(), quote(entry.message), poll.name());
                format!(
                    "{send} put {message} at offset {offset} of key {key}, but no poll returned it, not even {poll}"
                )
            });
        }
    }
    Ok(())
}

/// Checks for lost, skipped, reordered and duplicate messages, and for offsets that hold two messages.
pub(super) fn check(history: &[Op], analysis: &mut Analysis) -> Result<(), Malformed> {
    let mut logs = read_sends(history, analysis)?;
    let batches = batches(history)?;
    for batch in &batches {
        let log = logs.entry(batch.key).or_default();
        for &(offset, message) in &batch.messages {
            log.check_origin(batch, message, analysis);
            log.place(batch.key, (offset, message), batch.poll, analysis);
        }
    }
    for batch in &batches {
        logs[batch.key].check_sequence(batch, analysis);
    }
    check_commits(history, &mut logs, analysis)?;
    check_unseen(history, &logs, analysis)?;
    let entries = || logs.values().flat_map(|log| log.entries.values());
    let polled = entries().filter(|entry| entry.is_polled).count();
    analysis.count("polled", polled);
    let never_polled = entries().count() - polled;
    analysis.count("never-polled", never_polled);
    if polled == 0 {
        analysis.inconclusive = Some("no poll returned a message".into());
    } else if never_polled > 0 && analysis.anomalies.is_empty() {
        analysis.inconclusive =
            Some(format!("the polls ended before they reached {never_polled} of the acknowledged messages"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    /// Checks a history that starts with the messages 10 and 20 at the offsets 1 and 3 of key k.
    fn kinds_after_two_sends(rest: &str) -> String {
        let sends = r#"0 invoke send ["k",10]; 0 ok send 1; 0 invoke send ["k",20]; 0 ok send 3"#;
        let mut analysis = Analysis::default();
        check(&history(format!("{sends}; {rest}").leak()), &mut analysis).unwrap();
        analysis.kinds().join(" ")
    }

    fn poll(from: i64, messages: &str) -> String {
        format!(r#"1 invoke poll {{"k":{from}}}; 1 ok poll {{"k":{messages}}}"#)
    }

    #[test]
    fn offsets_may_be_sparse_and_polls_may_lag() {
        for (from, messages) in [(0, "[[1,10],[3,20]]"), (0, "[[1,10]]"), (2, "[[3,20]]"), (0, "[]")] {
            assert_eq!(kinds_after_two_sends(&poll(from, messages)), "");
        }
    }

    #[test]
    fn names_each_fault_of_a_poll() {
        for (from, messages, expected) in [
            (0, "[[3,20]]", "lost-write"),
            (3, "[[1,10]]", "nonmonotonic-poll"),
            (1, "[[1,10],[1,10]]", "nonmonotonic-poll"),
            (1, "[[1,20]]", "inconsistent-offsets"),
            (3, "[[3,20],[4,20]]", "duplicate"),
            (4, "[[4,99]]", "unexpected"),
        ] {
            assert_eq!(kinds_after_two_sends(&poll(from, messages)), expected, "{messages}");
        }
        assert_eq!(kinds_after_two_sends(&format!("{}; {}", poll(0, "[[3,20]]"), poll(0, "[[1,10]]"))), "poll-skip");
    }

    #[test]
    fn a_message_is_unseen_once_a_final_poll_is_empty() {
        let final_poll = |from, messages| poll(from, messages).replace("invoke", "final");
        let (partial, empty) = (final_poll(0, "[[1,10]]"), final_poll(2, "[]"));
        assert_eq!(kinds_after_two_sends(&partial), "");
        assert_eq!(kinds_after_two_sends(&format!("{partial}; {empty}")), "unseen");
        assert_eq!(kinds_after_two_sends(&format!("{}; {partial}", final_poll(0, "[]"))), "");
        assert_eq!(kinds_after_two_sends(&format!("{}; {partial}; {empty}", poll(2, "[[3,20]]"))), "");
    }

    #[test]
    fn names_each_fault_of_a_send() {
        assert_eq!(kinds_after_two_sends(r#"0 invoke send ["k",30]; 0 ok send 2"#), "nonmonotonic-send");
        assert_eq!(kinds_after_two_sends(r#"1 invoke send ["k",30]; 1 ok send 3"#), "inconsistent-offsets");
        let failed = format!(r#"0 invoke send ["k",30]; 0 fail send; {}"#, poll(4, "[[4,30]]"));
        assert_eq!(kinds_after_two_sends(&failed), "aborted-read");
    }

    #[test]
    fn a_listed_offset_may_be_the_next_one_but_no_later() {
        let listed =
            |offset| format!(r#"1 done commit_offsets {{"k":1}}; 1 done list_committed_offsets {{"k":{offset}}}"#);
        assert_eq!(kinds_after_two_sends(&listed(3)), "");
        assert_eq!(kinds_after_two_sends(&listed(4)), "commit-skip");
    }
}
