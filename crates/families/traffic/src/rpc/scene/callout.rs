//! The callout: the truth about a call, which its client may not know.

use lab::prelude::*;

use super::calls::{Call, Calls, End};
use super::{client_name, short};
use crate::rpc::lab::PACE;
use crate::rpc::{Mode, Node, Phase, SERVER};

const AT_SERVER: Target = Target::Node(SERVER.index());

/// Finds a call that is waiting or has just ended, and passes `test`.
fn recent<'a>(calls: &'a Calls, world: &World<Node>, test: fn(&Call) -> bool) -> Option<(NodeId, &'a Call)> {
    // The calls on the cards come first.
    let shown = world.node_ids().filter_map(|client| Some((client, calls.latest(client)?)));
    shown
        .chain(calls.all())
        .find(|(_, call)| (call.end.is_none() || world.time_us() - call.ended_us < PACE.callout_us) && test(call))
}

fn lost_its_request(call: &Call) -> bool {
    call.request_lost && !call.has_run() && matches!(call.end, None | Some(End::TimedOut))
}

fn lost_its_reply(call: &Call) -> bool {
    call.reply_lost_us.is_some() && call.has_run() && matches!(call.end, None | Some(End::TimedOut))
}

fn ran_again(call: &Call) -> bool {
    call.executions.len() > 1
}

/// Returns whether a call has just run again, or a reply was just lost beside a lost request.
pub(super) fn is_key_moment(calls: &Calls, world: &World<Node>) -> bool {
    let is_fresh = |at_us: u64| world.time_us() - at_us < PACE.key_moment_us;
    let reply_lost_us = recent(calls, world, lost_its_reply).and_then(|(_, call)| call.reply_lost_us);
    recent(calls, world, ran_again).is_some_and(|(_, call)| is_fresh(call.executed_us))
        || (reply_lost_us.is_some_and(is_fresh) && recent(calls, world, lost_its_request).is_some())
}

pub(super) fn explain(calls: &Calls, world: &World<Node>) -> Option<Callout> {
    wrong_outcome(calls, world).or_else(|| unavailable(world)).or_else(|| lost_message(calls, world))
}

/// Names a call: "Bob's 2+3".
fn subject((client, call): (NodeId, &Call)) -> String {
    format!("{}'s {}", client_name(client), short(call.numbers))
}

fn wrong_outcome(calls: &Calls, world: &World<Node>) -> Option<Callout> {
    if let Some(found) = recent(calls, world, ran_again) {
        let config = world.config();
        let text = if config.bugs.cache_lost_on_restart && config.mode == Mode::AtMostOnce {
            "The server lost its saved replies in a restart, so the duplicate looked like a new call."
        } else {
            "The server does not check for duplicates. If this were a payment, it would charge again."
        };
        let times = if found.1.executions.len() == 2 { "twice" } else { "yet again" };
        return Some(Callout::new(AT_SERVER, format!("{} ran {times}.", subject(found)), text));
    }
    let found = recent(calls, world, |call| matches!(call.end, Some(End::Swallowed(_))))?;
    Some(Callout::new(
        Target::Node(found.0.index()),
        format!("{} returned 0.", subject(found)),
        "The call failed, but the client hid the error. Its caller takes 0 for the sum.",
    ))
}

fn unavailable(world: &World<Node>) -> Option<Callout> {
    let (title, text) = match world.node(SERVER).and_then(Node::server).map(|server| server.phase) {
        None => ("The server is down.", "To a caller, a crash looks just like a lost message."),
        Some(_) if world.is_paused(SERVER) => {
            ("The server is paused.", "Callers hear nothing, but their requests can still run when it resumes.")
        }
        Some(Phase::Drains) => {
            ("The server is draining.", "It refuses new calls and finishes the ones it has started.")
        }
        Some(Phase::Stopped) => {
            ("The server shut down gracefully.", "New calls are refused. Unlike silence, a refusal is an answer.")
        }
        Some(Phase::Runs) => return None,
    };
    Some(Callout::new(AT_SERVER, title, text))
}

fn lost_message(calls: &Calls, world: &World<Node>) -> Option<Callout> {
    let link = |client: NodeId| Target::Link(client.index(), SERVER.index());
    let (request, reply) = (recent(calls, world, lost_its_request), recent(calls, world, lost_its_reply));
    if let (Some(request), Some(reply)) = (request, reply) {
        let text = format!(
            "{}'s request was lost: {} did not run. {}'s reply was lost: {} ran.",
            client_name(request.0),
            short(request.1.numbers),
            client_name(reply.0),
            short(reply.1.numbers)
        );
        return Some(Callout::new(AT_SERVER, "A lost request and a lost reply look alike.", text));
    }
    if let Some(found) = reply.or(request) {
        let (lost, truth) = if reply.is_some() { ("The reply to", "ran") } else { ("The request for", "did not run") };
        let next = match found.1.end {
            Some(_) => "The caller timed out, and could not know that.",
            None if world.config().bugs.no_timeout => "With no timeout, the caller never retries.",
            None => "The caller cannot know that: it sees only silence.",
        };
        let title = format!("{lost} {} was lost.", subject(found));
        return Some(Callout::new(link(found.0), title, format!("The call {truth}. {next}")));
    }
    let found = recent(calls, world, |call| call.deduplicated && call.is_answered())?;
    Some(Callout::new(
        AT_SERVER,
        format!("{} ran only once.", subject(found)),
        "The server recognized the duplicate by its call ID and resent the saved reply.",
    ))
}
