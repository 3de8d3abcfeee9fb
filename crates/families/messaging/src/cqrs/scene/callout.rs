//! The callout: a wrong answer first, then a blocked write, a rebuild, a waiting query, a refusal or the latest answer.

use lab::prelude::*;

use super::{CqrsScene, is_write_blocked};
use crate::cqrs::lab::CqrsLab;
use crate::cqrs::lab::PACE;
use crate::cqrs::oracle::Answer;
use crate::cqrs::{Node, READ_MODELS, words};
use crate::events::STORE;

pub(super) fn explain(scene: &CqrsScene, context: LabContext<'_, CqrsLab>) -> Option<Finding> {
    let LabContext { world, oracle, .. } = context;
    let is_recent = |at_us: u64| world.time_us() < at_us + PACE.callout_us;
    if let Some(answer) = scene.wrong
        && is_recent(answer.at.time_us)
    {
        return Some(wrong_answer(answer));
    }
    if let Some(client) = world.node_ids().find(|&node| is_write_blocked(node, context)) {
        let text = if world.is_up(STORE) {
            "The client has no confirmation from the event store yet."
        } else {
            "The event store is down, and read models cannot take writes."
        };
        return Some(Finding::at(client, "write-waiting", "A write is waiting.", text));
    }
    let models = || READ_MODELS.into_iter().filter_map(|id| Some((id, world.node(id).and_then(Node::model)?)));
    if let Some((target, _)) = models().find(|(_, it)| it.view.version < it.rebuild_until) {
        let text = "It was emptied, and replays the stream. The events themselves are safe.";
        return Some(Finding::at(target, "rebuilding", "The read model is being rebuilt.", text));
    }
    // Under background load, queries come and go too fast for a callout each.
    let is_quiet = world.config().write_every_us == 0;
    for (target, model) in models() {
        if let Some(&(needs, id)) = model.parked.iter().next()
            && (is_quiet
                || oracle.queries.open.get(&id).is_some_and(|it| it.wait_us(world.time_us()) > PACE.callout_us))
        {
            let (needs, has) = (words::version(needs), words::version(model.view.version));
            let text = format!("The query needs {needs} and this read model is at {has}, so the query waits.");
            return Some(Finding::at(target, "query-waiting", "The write is saved, but not readable yet.", text));
        }
    }
    if let Some((client, why, at_us)) = scene.refused
        && is_recent(at_us)
    {
        let title = format!("Refused: {}.", why.reason());
        return Some(
            Finding::at(client, "refused", title, "Nothing was written, so no query follows.").keyed(why as u64),
        );
    }
    let answer = oracle.last_answer?;
    let is_latest = world.node(answer.client).and_then(Node::client).is_some_and(|it| it.written == answer.needs);
    if is_quiet && is_latest && answer.is_stale() {
        return Some(wrong_answer(answer));
    }
    if !is_quiet || !is_latest || answer.needs == 0 || !is_recent(answer.at.time_us) {
        return None;
    }
    let text = match answer.wait_us {
        0 => "The read model already had it, so the query did not wait.".into(),
        wait_us => format!("The price was latency: the query waited {}.", duration(wait_us)),
    };
    Some(Finding::at(answer.client, "fresh-read", "The answer includes the write.", text))
}

fn wrong_answer(answer: Answer) -> Finding {
    let version = words::version(answer.view.version);
    if let Some(expected) = answer.expected {
        let [read, expected] = [answer.view.value, expected].map(|value| words::value(answer.model, value));
        let text = format!("It got the new version, {version}, with the old value: {read} instead of {expected}.");
        Finding::at(answer.client, "torn-read", "The query saw half of an update.", text)
    } else {
        let text =
            format!("The client wrote {}, but the read model answered from {version}.", words::version(answer.needs));
        Finding::at(answer.client, "stale-read", "The write succeeded. The read missed it.", text)
    }
}
