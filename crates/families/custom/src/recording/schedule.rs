//! Sorts a recording into the actions of each node.

use std::collections::BTreeMap;

use sim::{Command, NodeId};

use super::{Action, Phase, Recording, Scheduled};

/// A cut applies 1 µs after its recorded time, so that it spares the messages that arrived at that instant.
pub(super) const CUT_DELAY_US: u64 = 1;

/// The latest message on a directed link.
#[derive(Default)]
struct Link {
    left_us: u64,
    arrived_us: u64,
}

pub(super) fn schedules(recording: &Recording) -> Vec<Vec<Scheduled>> {
    let mut schedules = vec![Vec::new(); recording.names.len()];
    // The latest message that reached a node at an instant.
    let mut arrivals: BTreeMap<(NodeId, u64), usize> = BTreeMap::new();
    let mut links: BTreeMap<(NodeId, NodeId), Link> = BTreeMap::new();
    let mut sends = Vec::new();
    let heals = recording.commands.iter().filter(|stamped| stamped.command == Command::HealAll);
    let heals_us: Vec<u64> = heals.map(|stamped| stamped.at_us).collect();
    for (index, message) in recording.messages.iter().enumerate() {
        let link = links.entry((message.from, message.to)).or_default();
        // A heal applies before all else at its instant, which is too early for a message that was still lost.
        let is_before_heal = message.is_lost && heals_us.binary_search(&message.sent_us).is_ok();
        let time_us = message.sent_us.saturating_sub(is_before_heal.into()).max(link.left_us);
        // A lost message has to be on its way when the cut applies.
        let due_us = if message.is_lost { message.ended_us + CUT_DELAY_US + 1 } else { message.ended_us };
        let action = Action::Send { message: index, transfer_us: due_us.saturating_sub(time_us.max(link.arrived_us)) };
        let after = arrivals.get(&(message.from, time_us)).copied();
        sends.push((message.from, Scheduled { time_us, after, action }));
        link.left_us = time_us;
        if !message.is_lost {
            link.arrived_us = due_us;
            arrivals.insert((message.to, due_us), index);
        }
    }
    let mut add = |node: NodeId, scheduled| schedules[node.index()].push(scheduled);
    for (index, line) in recording.stderr.iter().enumerate() {
        add(line.node, Scheduled { time_us: line.time_us, after: None, action: Action::Log(index) });
    }
    // The time and the reply of each client's latest completion.
    let mut completions = BTreeMap::new();
    for (index, call) in recording.calls.iter().enumerate() {
        let key = (call.client, call.time_us);
        if call.phase != Phase::Invoked {
            completions.insert(call.client, (call.time_us, arrivals.get(&key).copied()));
        }
        let after =
            completions.get(&call.client).and_then(|&(us, reply)| if us == call.time_us { reply } else { None });
        add(call.client, Scheduled { time_us: call.time_us, after, action: Action::Call(index) });
    }
    for (index, anomaly) in recording.anomalies.iter().enumerate() {
        let after = arrivals.get(&(anomaly.node, anomaly.time_us)).copied();
        add(anomaly.node, Scheduled { time_us: anomaly.time_us, after, action: Action::Report(index) });
    }
    for (node, scheduled) in sends {
        add(node, scheduled);
    }
    for schedule in &mut schedules {
        // The sort is stable, so at one instant a client's call comes before its message.
        schedule.sort_by_key(|scheduled: &Scheduled| (scheduled.time_us, scheduled.after));
    }
    schedules
}
