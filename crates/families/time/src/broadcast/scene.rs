//! The stage: the switches for order and reliability, and callouts for posts that are early, held or stranded.

use std::rc::Rc;

use algorithms::bounded::LastN;
use lab::prelude::*;
use sim::Map;
use view::lens::sequence::vector_text;

use super::lab::{BroadcastLab, INFO};
use super::oracle::lacking;
use super::{Header, Member, Msg, Note, Op, PostId};
use crate::common::People;
use crate::reliable::Packet;
use crate::reliable::lab::without_plumbing;

/// The most deliveries per member that a scenario can ask about.
const DELIVERED_MAX: usize = 256;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Incident {
    Held(PostId),
    AnswerFirst,
    Rescued,
}

#[derive(Clone)]
pub(super) struct BroadcastScene {
    people: People,
    incident: Option<(NodeId, Incident)>,
    found: LastSeen,
    /// The texts that each member has delivered, in order. The member itself keeps only those on its screen.
    delivered: Map<NodeId, LastN<Rc<str>, DELIVERED_MAX>>,
}

impl BroadcastScene {
    pub fn new(people: People) -> Self {
        Self { people, incident: None, found: LastSeen::default(), delivered: Map::new() }
    }
}

/// A member that lacks a post which others have, and that nobody is sending.
fn stranded(LabContext { world, oracle, .. }: LabContext<'_, BroadcastLab>) -> Option<NodeId> {
    let open = oracle.open.values().find(|open| {
        !open.is_reliable && !world.is_up(open.sender()) && open.delivered.keys().any(|&member| world.is_up(member))
    })?;
    let flights = world.flights();
    let has_received = |member| world.node(member).is_some_and(|it| it.has_received(open.post.id));
    lacking(open, world).find(|&member| {
        !has_received(member) && flights.iter().all(|it| (it.id.from, it.id.to) != (open.sender(), member))
    })
}

fn card(id: NodeId, member: Option<&Member>) -> Card {
    let latest = member.and_then(|member| member.chat.screen.back()).cloned();
    Card {
        rows: vec![Row::new("Read", latest.unwrap_or_default())],
        hue: Some(id.0 % shapes::HUES),
        ..Card::new(id.index(), 0).role("member")
    }
}

impl SceneModel<BroadcastLab> for BroadcastScene {
    fn observe(&mut self, record: &Record<Member>, _: LabContext<'_, BroadcastLab>) {
        for (member, note) in record.noted() {
            if let Note::Delivered(post) = note {
                self.delivered.entry(member).or_default().push(Rc::clone(&post.text));
            }
            self.incident = match note {
                Note::Held(post) => Some((member, Incident::Held(post.id))),
                Note::AnswerFirst(_) => Some((member, Incident::AnswerFirst)),
                Note::Rescued => Some((member, Incident::Rescued)),
                Note::Delivered(post) if self.incident == Some((member, Incident::Held(post.id))) => None,
                _ => continue,
            };
            self.found.mark(record.time_us);
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        self.people.identity(node)
    }

    fn scene(&self, context: LabContext<'_, BroadcastLab>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let conversation = without_plumbing(self.people.conversation(world, &[], |_| 0));
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|id| card(id, world.node(id))).collect(),
            conversation: Some(Conversation { skews_ms: Vec::new(), faint_kinds: &["relay"], ..conversation }),
            headlines: vec![Headline::count("Messages so far", vec![oracle.metrics.messages])],
            controls: vec![Control::switch("order", "Order"), Control::switch("reliable", "Reliable")],
            key_moment: self.found.is_within(Pace::of(&INFO).key_moment_us, world.time_us()),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, BroadcastLab>) -> Option<Finding> {
        let is_recent = self.found.is_within(Pace::of(&INFO).callout_us, context.world.time_us());
        let (member, id, predicate, text) = match (stranded(context), self.incident) {
            (Some(member), _) => {
                (member, "post-missing", "is missing a post", "Its sender crashed halfway, and nobody relayed it.")
            }
            (_, Some((member, Incident::Held(_)))) => (
                member,
                "held-back",
                "holds a post back",
                "It has arrived, but an earlier post must be delivered first.",
            ),
            (_, Some((member, Incident::AnswerFirst))) if is_recent => {
                (member, "answer-first", "read the answer first", "It overtook its question, and nothing held it back.")
            }
            (_, Some((member, Incident::Rescued))) if is_recent => (
                member,
                "relayed",
                "got a post from a relay",
                "In reliable broadcast, each member passes a new post on.",
            ),
            _ => return None,
        };
        let title = format!("{} {predicate}.", self.people.names(context.names).of(member));
        Some(Finding::at(member, id, title, text).about(member))
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, BroadcastLab>) -> Option<Values> {
        let texts = self.delivered.get(&node).into_iter().flat_map(|texts| texts.iter());
        context.world.is_up(node).then(|| texts.map(|text| (String::new(), text.to_string())).collect())
    }

    fn label(&self, packet: &Packet<Msg>, names: &Names) -> Option<MessageLabel> {
        let Packet::Data { payload: payload @ (Msg::Post(_, post) | Msg::Submit(_, post)), .. } = packet else {
            return None;
        };
        let in_diagram = match payload {
            Msg::Post(Header::Causal(vector), _) => {
                let counts = (0..names.len() as u32).map(|member| vector.get(NodeId(member)));
                Some(format!("{} {}", post.text, vector_text(counts)))
            }
            _ => None,
        };
        Some(MessageLabel { in_diagram, ..MessageLabel::new(&*post.text) })
    }

    fn act(&self, sender: u32, _: u64, context: LabContext<'_, BroadcastLab>) -> Reaction {
        let question = context.world.node(NodeId(sender)).map_or("Hello", |member| member.chat.question());
        Reaction::Commands(vec![cmd::request(NodeId(sender), Op::Broadcast(question.to_owned()))])
    }
}
