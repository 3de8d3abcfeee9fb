//! The stage of a recording: each node's latest messages and stderr, and each client's latest requests.

use std::rc::Rc;

use algorithms::bounded::LastN;
use lab::prelude::*;
use view::layout::Position;

use super::lab::RecordingLab;
use super::{Call, Msg, Node, Note, Phase, Recording, Role};
use crate::common::{brief, clip, message_label, message_summary, short_name};

/// A link stands out for this long after a message without latency, which is never seen in flight.
const BUSY_US: u64 = 60_000;
/// With more nodes or clients than this, all are drawn round.
const SERVER_CARDS_MAX: usize = 5;
const CLIENT_CARDS_MAX: usize = 10;
/// The width of a card's row, and that of a node's card in a small cluster.
const ROW_CHARS: usize = 16;
const WIDE_ROW_CHARS: usize = 22;

fn count(recording: &Recording, role: Role) -> usize {
    recording.roles.iter().filter(|&&it| it == role).count()
}

/// Returns the default positions: nodes on a circle, clients around them, and services in the middle.
pub(super) fn layout(recording: &Recording) -> Vec<Position> {
    let (x, y) = (layout::WIDTH / 2, layout::HEIGHT / 2);
    let circle = |role, percent: i32| {
        let scale = move |point: Position| Position {
            x: x + (point.x - x) * percent / 100,
            y: y + (point.y - y) * percent / 100,
        };
        layout::circle(count(recording, role)).into_iter().map(scale)
    };
    let (mut servers, mut clients, mut services) =
        (circle(Role::Server, 85), circle(Role::Client, 130), circle(Role::Service, 20));
    let place = |role: &Role| match role {
        Role::Server => servers.next(),
        Role::Client => clients.next(),
        Role::Service => services.next(),
        Role::Setup => layout::corners(1).pop(),
    };
    recording.roles.iter().filter_map(place).collect()
}

#[derive(Clone, Default)]
struct Calls {
    outcomes: LastN<CallOutcome, 7>,
    /// The index of the latest call.
    latest: Option<usize>,
    invoked_us: u64,
}

#[derive(Clone)]
pub(super) struct RecordingScene {
    recording: Rc<Recording>,
    /// By node.
    calls: Vec<Calls>,
    /// 100 for each request that succeeded, and 0 for the others.
    successes: Samples,
    latencies: Samples,
    /// The pairs of nodes that have exchanged a message, the lower one first, and the time until which their link stands out.
    links: sim::Map<(NodeId, NodeId), u64>,
}

impl RecordingScene {
    pub fn new(recording: Rc<Recording>) -> Self {
        let calls = vec![Calls::default(); recording.names.len()];
        let (successes, latencies) = (Samples::EMPTY, Samples::EMPTY);
        Self { recording, calls, successes, latencies, links: sim::Map::new() }
    }

    fn has_cards(&self) -> bool {
        count(&self.recording, Role::Server) <= SERVER_CARDS_MAX
            && count(&self.recording, Role::Client) <= CLIENT_CARDS_MAX
    }

    fn on_call(&mut self, index: usize, window: Window) {
        let Call { time_us, client, phase, .. } = self.recording.calls[index];
        let calls = &mut self.calls[client.index()];
        calls.latest = Some(index);
        let outcome = match phase {
            Phase::Invoked => {
                calls.invoked_us = time_us;
                calls.outcomes.push(CallOutcome::Waiting);
                return;
            }
            Phase::Ok => CallOutcome::Ok,
            Phase::Failed => CallOutcome::Failed,
            Phase::Unknown => CallOutcome::TimedOut,
        };
        if let Some(last) = calls.outcomes.back_mut() {
            *last = outcome;
        }
        self.successes.add(window, if phase == Phase::Ok { 100 } else { 0 });
        if phase == Phase::Ok {
            self.latencies.add(window, time_us.saturating_sub(calls.invoked_us));
        }
    }

    fn client_card(&self, id: NodeId) -> Card {
        let calls = &self.calls[id.index()];
        let row = calls.latest.map_or(Row::new("", ""), |index| {
            let Call { phase, f, text, .. } = &self.recording.calls[index];
            let (label, room) = (short_name(f), ROW_CHARS.saturating_sub(short_name(f).len() + 1).max(1));
            let value = match phase {
                Phase::Invoked => "waiting".into(),
                Phase::Ok if text.is_empty() => "ok".into(),
                Phase::Ok => serde_json::from_str(text).map_or_else(|_| clip(text, room), |value| brief(&value, room)),
                Phase::Failed => "failed".into(),
                Phase::Unknown => "unknown".into(),
            };
            Row::new(label, value)
        });
        Card {
            rows: vec![row],
            outcomes: Some(calls.outcomes.iter().copied().collect()),
            ..Card::new(id.index(), 0).role("client").small()
        }
    }

    fn server_card(&self, id: NodeId, node: &Node) -> Card {
        let chars = if count(&self.recording, Role::Server) <= 3 { WIDE_ROW_CHARS } else { ROW_CHARS };
        let room = chars - "out ".len();
        let summary = |index: u32| {
            let message = &self.recording.messages[index as usize];
            let summary = message_summary(message.kind, &message.body, room);
            if summary.ends_with('…') { clip(message.kind, room) } else { summary }
        };
        let logged = node.logged.map(|index| clip(&self.recording.stderr[index as usize].text, room));
        let mut rows = vec![
            Row::new("in", node.received.map(summary).unwrap_or_default()),
            Row::new("out", node.sent.map(summary).unwrap_or_default()),
        ];
        if !self.recording.stderr.is_empty() {
            rows.push(Row::new("log", logged.unwrap_or_default()));
        }
        Card { rows, chars, ..Card::new(id.index(), 1).role("server") }
    }

    fn wires(&self, now_us: u64) -> Vec<Wire> {
        let (roles, has_cards) = (&self.recording.roles, self.has_cards());
        let wire = |(&(low, high), &busy_until_us): (&(NodeId, NodeId), &u64)| {
            let busy = now_us < busy_until_us;
            let ends = [roles[low.index()], roles[high.index()]];
            let is_lasting = !ends.contains(&Role::Setup) && (has_cards || ends.contains(&Role::Client));
            (busy || is_lasting).then(|| Wire { busy, ..Wire::new(high.index(), low.index()) })
        };
        self.links.iter().filter_map(wire).collect()
    }
}

impl SceneModel<RecordingLab> for RecordingScene {
    fn observe(&mut self, record: &Record<Node>, context: LabContext<'_, RecordingLab>) {
        for note in record.notes() {
            match note {
                Note::Called(item) => self.on_call(item.index, context.window()),
                Note::Sent(item) if item.message().from != item.message().to => {
                    let (from, to) = (item.message().from, item.message().to);
                    let busy_until_us = self.links.entry((from.min(to), from.max(to))).or_default();
                    if item.message().ended_us == item.message().sent_us {
                        *busy_until_us = record.time_us + BUSY_US;
                    }
                }
                _ => {}
            }
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        match self.recording.roles.get(node.index()) {
            Some(Role::Client) => Identity::new("", NodeKind::Client),
            Some(Role::Service) => Identity::new("", NodeKind::Database),
            Some(Role::Setup) => Identity::new("Setup", NodeKind::Client),
            Some(Role::Server) | None => Identity::new("", NodeKind::Service),
        }
    }

    fn scene(&self, context @ LabContext { world, .. }: LabContext<'_, RecordingLab>) -> Scene {
        let now_us = world.time_us();
        let card = |id: NodeId| match (self.recording.roles[id.index()], world.node(id)) {
            (Role::Client, _) => self.client_card(id),
            (Role::Server, Some(node)) => self.server_card(id, node),
            (Role::Server, None) => Card::new(id.index(), 2),
            (Role::Service, _) => Card::new(id.index(), 2).role("service").small(),
            (Role::Setup, _) => Card::new(id.index(), 2).role("client").small(),
        };
        Scene {
            flow: if self.has_cards() { Flow::Down } else { Flow::Mesh },
            cards: world.node_ids().map(card).collect(),
            wires: self.wires(now_us),
            headlines: vec![
                self.successes.mean_headline(Headline::percent, "Requests that succeed", context.window()),
                self.latencies.mean_headline(Headline::duration, "Mean latency", context.window()),
            ],
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, .. }: LabContext<'_, RecordingLab>) -> Option<Finding> {
        let now_us = world.time_us();
        let Recording { messages_end_us, end_us, .. } = *self.recording;
        if now_us > end_us {
            let text = "Drag the timeline to go back.";
            return Some(Finding::at(Target::Node(0), "test-over", "The test is over.", text));
        }
        let text = "The test was too long to keep them all. Requests and partitions go on.";
        messages_end_us
            .is_some_and(|us| now_us > us)
            .then(|| Finding::at(Target::Node(0), "messages-end", "The messages end here.", text))
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(message_label(msg.name(), &msg.item.message().body))
    }
}
