//! The stage: the regions' clocks, the cost of commit wait, and the verdict on T1 and T2.

use algorithms::bounded::LastN;
use lab::prelude::*;

use super::lab::TrueTimeLab;
use super::oracle::{Finished, ms};
use super::{Msg, Op, Purpose, Region};
use crate::common::People;
use crate::reliable::Packet;
use crate::reliable::lab::without_plumbing;

const REGIONS: [&str; 3] = ["Oslo", "Tokyo", "Lima"];

#[derive(Clone)]
pub(super) struct TrueTimeScene {
    people: People,
    /// The commit waits of the latest writes, in µs.
    waits_us: LastN<u64, 16>,
    /// The latest write, until the next command.
    latest: Option<Finished>,
}

impl TrueTimeScene {
    pub fn new(people: People) -> Self {
        Self { people, waits_us: LastN::new(), latest: None }
    }
}

fn card(id: NodeId, region: Option<&Region>) -> Card {
    let value = region.map(|region| region.shard.value().to_string());
    Card {
        rows: vec![Row::new("Value", value.unwrap_or_default())],
        hue: Some(id.0 % shapes::HUES),
        ..Card::new(id.index(), 0).role("region")
    }
}

impl SceneModel<TrueTimeLab> for TrueTimeScene {
    fn observe(&mut self, record: &Record<Region>, context: LabContext<'_, TrueTimeLab>) {
        if matches!(record.event, Event::Command(_)) {
            self.latest = None;
        }
        for finished in context.oracle.finished.iter().filter(|it| it.transaction.purpose != Purpose::Read) {
            self.waits_us.push(finished.wait_us);
            self.latest = Some(*finished);
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        Identity::new(REGIONS.get(node.index()).copied().unwrap_or_default(), NodeKind::Database)
    }

    fn scene(&self, LabContext { world, .. }: LabContext<'_, TrueTimeLab>) -> Scene {
        let conversation = Conversation {
            pause_us: 8_000,
            skew_max_ms: 20,
            faint_kinds: &["replicate", "replicated", "read", "value"],
            ..without_plumbing(self.people.conversation(world, &[], |_| 0))
        };
        let wait = Headline::formatted("Latest commit wait", self.waits_us.iter().copied().collect(), |us| {
            format!("{} ms", us / 1_000)
        });
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|id| card(id, world.node(id))).collect(),
            conversation: Some(conversation),
            headlines: vec![if self.waits_us.is_empty() { wait.showing("–") } else { wait }],
            controls: vec![Control::slider("uncertainty-ms", "Clock uncertainty ±", (0, 15), 1)],
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, .. }: LabContext<'_, TrueTimeLab>) -> Option<Finding> {
        let Finished { node, transaction, .. } = self.latest?;
        let Purpose::Second(first) = transaction.purpose else { return None };
        if !transaction.is_reversed() {
            return None;
        }
        let error_us = |id| world.clock(id).signed_wall_us(world.time_us()).abs_diff(world.time_us() as i64);
        let text = if world.node_ids().any(|id| error_us(id) > world.config().uncertainty_us_of(id)) {
            "A clock is off by more than its uncertainty, so the guarantee is gone."
        } else {
            "A snapshot between the two would show T2 without T1."
        };
        let title = format!("T1 got timestamp {}, and then T2 got {}.", ms(first), ms(transaction.timestamp));
        Some(Finding::at(node, "reversed", title, text))
    }

    fn label(&self, packet: &Packet<Msg>, _: &Names) -> Option<MessageLabel> {
        let Packet::Data { payload, .. } = packet else { return None };
        Some(MessageLabel::new(match payload {
            Msg::Replicate(version) => format!("write {}", version.value),
            Msg::Read { .. } => "read".to_owned(),
            Msg::Value { value, .. } => format!("value {}", (*value)?),
            Msg::Call(_) => "T1 is done".to_owned(),
            Msg::Replicated(_) => return None,
        }))
    }

    fn act(&self, sender: u32, receiver: u64, _: LabContext<'_, TrueTimeLab>) -> Reaction {
        Reaction::Commands(vec![cmd::request(NodeId(sender), Op::WriteAndCall(NodeId(receiver as u32)))])
    }
}
