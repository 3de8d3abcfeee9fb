//! The callout, headlines and controls around the space-time diagram, and the cards of the network view.

mod callout;
#[cfg(test)]
mod tests;
mod versions;

use std::collections::VecDeque;

use lab::prelude::*;
use sim::Set;
use view::lens::comparison::Clock;
use view::lens::versions::VersionsOf;

use self::callout::Notices;
use self::versions::VersionHistory;
use super::causal_delivery::delivery_order;
use super::feed::{DeliveryOrder, Post};
use super::lab::{PACE, VectorClocksLab};
use super::register::is_superseded;
use super::words::{compact_vector, value_list, version_list};
use super::{Msg, Note, Op, Process, RegisterUpdate, Version};
use crate::common::People;
use crate::stamp::EventId;
use algorithms::clocks::VectorClock;
use view::lens::sequence::vector_text;

/// Playback slows down this long before a reply arrives ahead of its parent, in µs.
const APPROACH_US: u64 = 20_000;
/// The number of lost writes to remember, so that a write is counted once and not once per replica.
const LOST_KEPT: usize = 64;
/// The width of a card's row, in characters.
const ROW_CHARS: usize = 20;
/// The width of a message's label, in characters.
const LABEL_CHARS: usize = 18;
/// The most posts and values in the label of a sequence diagram.
const VECTORS_MAX: usize = 3;

/// The scene model of the vector clocks lab.
#[derive(Clone, Debug)]
pub(super) struct FeedScene {
    people: People,
    notices: Notices,
    /// The key of the latest write. The cards show its values.
    latest_key: String,
    held_back: Level,
    shown_early: Level,
    keys_with_siblings: Level,
    lost: Level,
    recently_lost: VecDeque<EventId>,
    versions: VersionHistory,
}

fn processes(world: &World<Process>) -> impl Iterator<Item = &Process> {
    world.node_ids().filter_map(|node| world.node(node))
}

/// Returns the versions that a replica discarded although no surviving write had seen them.
fn lost_versions(update: &RegisterUpdate) -> impl Iterator<Item = &Version> {
    let kept = &update.siblings;
    let is_lost =
        |version: &&Version| kept.iter().all(|other| other.write != version.write) && !is_superseded(version, kept);
    update.incoming.iter().chain(&update.replaced).filter(is_lost)
}

/// Whether a reply is about to reach a process that has not shown the reply's parent.
fn is_reply_overtaking(world: &World<Process>) -> bool {
    world.flights().iter().any(|flight| {
        let Msg::Post { post, .. } = flight.msg else { return false };
        let Some(receiver) = world.node(flight.id.to) else { return false };
        let is_near = (world.time_us()..world.time_us() + APPROACH_US).contains(&flight.due_us);
        is_near && !flight.held() && post.parent.as_ref().is_some_and(|parent| !receiver.feed.has_delivered(parent.id))
    })
}

fn controls() -> Vec<Control> {
    let rate = Control::slider("act-every-ms", "Chatter every", (0, 1_000), 100);
    vec![Control::switch("causal-delivery", "Causal delivery"), rate]
}

impl FeedScene {
    pub fn new(people: People) -> Self {
        Self {
            people,
            notices: Notices::default(),
            latest_key: String::new(),
            held_back: Level::new(PACE.window_us),
            shown_early: Level::new(PACE.window_us),
            keys_with_siblings: Level::new(PACE.window_us),
            lost: Level::new(PACE.window_us),
            recently_lost: VecDeque::new(),
            versions: VersionHistory::default(),
        }
    }

    fn count_lost(&mut self, update: &RegisterUpdate, time_us: u64) {
        for version in lost_versions(update) {
            if !self.recently_lost.contains(&version.write) {
                if self.recently_lost.len() == LOST_KEPT {
                    self.recently_lost.pop_front();
                }
                self.recently_lost.push_back(version.write);
                self.lost.set(time_us, self.lost.get() + 1);
            }
        }
    }

    fn card(&self, world: &World<Process>, node: NodeId, names: &Names) -> Card {
        let process = world.node(node);
        let post = process.and_then(|process| process.feed.posts().last()).map(|post| post.text.clone());
        let register = process.and_then(|process| process.registers.get(&self.latest_key));
        let row = |label: &'static str, value: Option<String>| {
            Row::new(label, clipped(&value.unwrap_or_default(), ROW_CHARS - label.len()))
        };

        let waiting = process.map_or(0, |process| process.feed.held_back().len());
        let siblings = register.map_or(0, |register| register.siblings().len());
        let status = if world.is_paused(node) {
            None
        } else if waiting > 0 {
            Some(Status::new(StatusKind::Blocked, format!("Holding {waiting} back")))
        } else {
            (siblings > 1).then(|| Status::new(StatusKind::Blocked, format!("Conflict: {siblings} values")))
        };

        Card {
            chars: ROW_CHARS,
            rows: vec![row("Feed", post), row("Value", register.map(|register| value_list(&register.values(), names)))],
            status,
            hue: Some(node.0 % shapes::HUES),
            remark: (waiting > 0).then(|| format!("{waiting} waiting")),
            ..Card::new(node.index(), 0)
                .role("process")
                .label(process.map(|process| compact_vector(&process.vector, names)))
        }
    }

    fn headlines(&self, world: &World<Process>) -> Vec<Headline> {
        let now_us = world.time_us();
        let posts = if delivery_order(world.config()) == DeliveryOrder::Causal {
            self.held_back.headline("Posts held back", now_us)
        } else {
            self.shown_early.headline("Shown too early so far", now_us).warn_above(0)
        };
        let writes = if !self.recently_lost.is_empty() {
            self.lost.headline("Writes lost so far", now_us).warn_above(0)
        } else {
            self.keys_with_siblings.headline("Keys with siblings", now_us)
        };
        vec![posts, writes]
    }
}

impl Answers<VectorClocksLab> for FeedScene {
    fn name_move(&self, made: UserMove<'_, super::Op>, context: LabContext<'_, VectorClocksLab>) -> Option<String> {
        let Command::Request { node, op: super::Op::Tell(path) } = made.only()? else { return None };
        let receivers: Vec<&str> = path.iter().map(|&peer| context.names.of(peer)).collect();
        Some(format!("You sent a message from {} to {}.", context.names.of(*node), receivers.join(", then to ")))
    }
}

impl SceneModel<VectorClocksLab> for FeedScene {
    fn answers(&self) -> Option<&dyn Answers<VectorClocksLab>> {
        Some(self)
    }

    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, VectorClocksLab>) {
        for (node, note) in record.noted() {
            match note {
                Note::Delivered { missing: Some(_), .. } => {
                    self.shown_early.set(record.time_us, self.shown_early.get() + 1)
                }
                Note::Updated { key, update } => {
                    self.latest_key.clone_from(key);
                    self.count_lost(update, record.time_us);
                    self.versions.observe(node, key, update);
                }
                _ => {}
            }
        }

        let waiting: usize = processes(world).map(|process| process.feed.held_back().len()).sum();
        self.held_back.set(record.time_us, waiting as u64);

        let mut keys = Set::new();
        for (key, register) in processes(world).flat_map(|process| &process.registers) {
            if register.siblings().len() > 1 {
                keys.insert(key);
            }
        }
        self.keys_with_siblings.set(record.time_us, keys.len() as u64);

        self.notices.observe(record, oracle);
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        self.people.identity(node)
    }

    fn act(&self, sender: u32, receiver: u64, _: LabContext<'_, VectorClocksLab>) -> Reaction {
        Reaction::Commands(vec![cmd::request(NodeId(sender), Op::Tell(vec![NodeId(receiver as u32)]))])
    }

    fn scene(&self, LabContext { world, names, .. }: LabContext<'_, VectorClocksLab>) -> Scene {
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|node| self.card(world, node, names)).collect(),
            conversation: Some(
                self.people.conversation(world, &[Clock::Vector], |node| world.config().offset_us(node)),
            ),
            headlines: self.headlines(world),
            controls: controls(),
            key_moment: is_reply_overtaking(world),
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, VectorClocksLab>) -> Option<Finding> {
        self.notices.callout(world, &self.people.names(names))
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, VectorClocksLab>) -> Option<Values> {
        let mut values = Values::new();
        for (key, register) in &context.world.node(node)?.registers {
            values.extend(register.values().iter().map(|value| (key.clone(), value.to_string())));
        }
        Some(values)
    }

    fn access(&self, record: &Record<Process>, _: LabContext<'_, VectorClocksLab>) -> Option<Access> {
        let Event::Deliver { msg: Msg::GetReply { key, values, .. }, .. } = &record.event else { return None };
        Some(Access::Read(values.iter().map(|value| (key.clone(), value.to_string())).collect()))
    }

    fn versions(&self, query: &VersionsOf, context: LabContext<'_, VectorClocksLab>) -> Option<Scene> {
        Some(self.versions.scene(query, context.world, &self.people.names(context.names)))
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        let (text, row) = match msg {
            Msg::Post { post, .. } => (post.text.clone(), Some(0)),
            Msg::Relay { stamp, .. } => (compact_vector(&stamp.vector, names), None),
            Msg::Write { key, versions, .. } => (format!("{key} = {}", version_list(versions, names)), Some(1)),
            Msg::Get { key, .. } => (format!("read {key}"), None),
            Msg::GetReply { values, .. } => (value_list(values, names), None),
            Msg::Put { value, .. } => (format!("write {}", names.datum(value)), None),
            Msg::CatchUp { .. } => ("missed updates".to_owned(), None),
            Msg::SyncRequest { .. } => return Some(MessageLabel::routine("sync")),
        };

        let slot = row.map(Slot::Row);
        let label =
            MessageLabel { text: clipped(&text, LABEL_CHARS), leaves: slot, lands: slot, ..MessageLabel::default() };
        Some(MessageLabel { in_diagram: text_with_vectors(msg, names), ..label })
    }
}

/// The posts and the values that a message carries, each with its vector.
fn text_with_vectors(msg: &Msg, names: &Names) -> Option<String> {
    let vector = |clock: &VectorClock| vector_text((0..names.len() as u32).map(|node| clock.get(NodeId(node))));
    let post_text = |post: &Post| format!("{} {}", post.text, vector(&post.vector));
    let register_text = |key: &str, versions: &[Version]| {
        let texts =
            versions.iter().map(|it| format!("{key}={} {}", names.datum(it.value), vector(&it.clock.ceiling())));
        texts.collect::<Vec<_>>()
    };
    let texts = match msg {
        Msg::Post { post, .. } => vec![post_text(post)],
        Msg::Write { key, versions, .. } => register_text(key, versions),
        Msg::CatchUp { missed, .. } => {
            let values = missed.registers.iter().flat_map(|(key, versions)| register_text(key, versions));
            missed.posts.iter().map(|post| post_text(post)).chain(values).collect()
        }
        _ => Vec::new(),
    };
    (1..=VECTORS_MAX).contains(&texts.len()).then(|| texts.join(", "))
}
