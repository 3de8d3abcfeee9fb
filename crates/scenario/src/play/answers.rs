//! Checks that the server that a line names is among those that answer its request.
//!
//! A client of a quorum takes the first answers that it gets, and a replica redirects a write to its primary.

use super::Player;
use super::history::Attempt;
use super::playhead::Playhead;
use super::remark::Remark;
use super::trace::Delivery;
use crate::story::cast::MemberId;
use crate::story::datum::Kind;

/// A request for a named server, whose end has not been seen yet.
pub struct OpenRequest {
    line: u32,
    /// Its index in the history.
    attempt: usize,
    /// The last simulation step before its line.
    base_step: u64,
}

impl Player<'_> {
    /// Follows the requests from `first_attempt` on, and warns about each that other servers have served by now.
    /// It returns a sentence for each such request of this line.
    pub(super) fn check_answers(&mut self, line: u32, first_attempt: usize, base_step: u64) -> Vec<String> {
        let playhead = &self.performer.playhead;
        let attempts = &playhead.history.attempts;
        // In the other labs, a server answers in place of the named one by design, as a chain's tail does for its head.
        if playhead.info().scenario.store.as_ref().is_some_and(|store| !store.contact.is_empty()) {
            self.open_requests.extend((first_attempt..attempts.len()).map(|attempt| OpenRequest {
                line,
                attempt,
                base_step,
            }));
        }

        let mut sentences = Vec::new();
        for request in self.open_requests.extract_if(.., |it| attempts[it.attempt].end.is_some()) {
            let attempt = &attempts[request.attempt];
            let Some(named) = attempt.server else { continue };
            // After a later fault or repair, such as the end of a partition, any server may answer.
            let has_later_fault = playhead.fault_us > attempt.at_us && request.line != line;
            if has_later_fault || !attempt.is_served() {
                continue;
            }
            let servers = answering_servers(playhead, attempt, request.base_step);
            if servers.is_empty() || servers.contains(&named) {
                continue;
            }

            let verb = if attempt.kind == Kind::Read { "answered" } else { "acknowledged" };
            let fact = format!("{verb} by {}, not by {}", playhead.cast.names(&servers), playhead.cast[named].name);
            let text = format!("this is {fact}; naming a server does not make the client wait for it");
            let text = if keeps_siblings(playhead) {
                format!("{text}. In `version-vectors`, that server handles it")
            } else {
                text
            };
            self.remarks.push((request.line, Remark::Warning(text, None)));
            if request.line == line {
                sentences.push(format!("It is {fact}."));
            }
        }
        sentences.dedup();
        sentences
    }
}

fn keeps_siblings(playhead: &Playhead) -> bool {
    let run = playhead.session.run_as_opened();
    let mode = playhead.info().params.iter().find(|param| param.key == "dynamo");
    mode.is_some_and(|param| run.settings.get(run.variant.overrides, param).low > 0)
}

/// The servers from which a client got the kind of message that ended its request.
fn answering_servers(playhead: &Playhead, attempt: &Attempt, base_step: u64) -> Vec<MemberId> {
    let Some(end) = attempt.end else { return Vec::new() };
    let mut answers = Vec::new();
    for step in base_step + 1..=playhead.session.step_count() {
        let Some(record) = playhead.session.look(step) else { continue };
        if record.time_us > end.time_us {
            break;
        }
        let delivery = Delivery::of(&record);
        answers.extend(delivery.filter(|it| it.time_us >= attempt.at_us && it.to == attempt.node));
    }

    let Some(last) = answers.last() else { return Vec::new() };
    let mut servers: Vec<_> = answers.iter().filter(|it| it.kind == last.kind).map(|it| it.from).collect();
    servers.sort_unstable();
    servers.dedup();
    servers
}
