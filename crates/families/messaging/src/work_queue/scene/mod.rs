//! The lab's scene: the producer, the broker with its jobs, and the consumers.

mod board;
mod callout;
mod cards;
mod rows;

use lab::prelude::*;

use super::lab::{PACE, QueueLab};
use super::oracle::waiting;
use super::{BROKER, FIRST_CONSUMER, Msg, Node, Note, Op, PRODUCER, Source};
use callout::News;

const CONTROLS: [Control; 2] =
    [Control::slider("consumers", "Consumers", (1, 6), 1), Control::switch("when-full", "When full")];
const TABLE_CONTROLS: [Control; 2] = [CONTROLS[0], Control::slider("poll-every-ms", "Poll interval", (50, 2_000), 50)];

/// The history that the scene shows. Everything else is read from the world.
#[derive(Clone)]
pub(super) struct QueueScene {
    source: Source,
    news: News,
    /// The jobs that wait at the producer or at the broker.
    waiting: Level,
    done: Level,
    empty_scans: Samples,
}

impl QueueScene {
    pub fn new(source: Source) -> Self {
        Self {
            source,
            news: News::default(),
            waiting: Level::new(PACE.window_us),
            done: Level::new(PACE.window_us),
            empty_scans: Samples::default(),
        }
    }

    fn headlines(&self, LabContext { world, ledger, .. }: LabContext<'_, QueueLab>) -> Vec<Headline> {
        let now_us = world.time_us();
        let window = ledger.window(now_us);
        let cost = match self.source {
            Source::Broker => {
                self.waiting.headline("Jobs waiting", now_us).warn_above(u64::from(world.config().buffer) + 1)
            }
            Source::Table => self.empty_scans.rate_headline("Empty scans", window),
        };
        let done = if world.config().publish_interval_us == 0 {
            self.done.headline("Jobs done so far", now_us)
        } else {
            ledger.recent().latencies_us.rate_headline("Jobs done", window)
        };
        vec![done, cost]
    }
}

impl SceneModel<QueueLab> for QueueScene {
    fn observe(&mut self, record: &Record<Node>, context: LabContext<'_, QueueLab>) {
        self.news.observe(record, context);
        let metrics = context.oracle.metrics;
        let at_producer = metrics.published.saturating_sub(metrics.accepted + metrics.rejected);
        let stored = || context.world.disk(BROKER).files().len();
        let at_broker = waiting(context.world).unwrap_or_else(stored);
        self.waiting.set(record.time_us, at_producer + at_broker as u64);
        self.done.set(record.time_us, context.oracle.done_by.values().sum());
        if record.notes().any(|note| *note == Note::EmptyScan) {
            self.empty_scans.add(context.ledger.window(record.time_us), 1);
        }
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        match node {
            BROKER if self.source == Source::Table => Identity::new("Database", NodeKind::Database),
            BROKER => Identity::new("Broker", NodeKind::Queue),
            PRODUCER => Identity::new("Producer", NodeKind::Client),
            _ => Identity::new(consumer_name(node, names), NodeKind::Worker),
        }
    }

    fn scene(&self, context: LabContext<'_, QueueLab>) -> Scene {
        let world = context.world;
        let (jobs, controls) = match self.source {
            Source::Broker => (board::jobs(world), CONTROLS),
            Source::Table => (rows::jobs(world, context.names), TABLE_CONTROLS),
        };
        let mut scene = Scene {
            cards: vec![cards::broker(world), cards::producer(context, self.news.is_backpressure(world))],
            wires: vec![Wire::new(PRODUCER.index(), BROKER.index())],
            board: vec![jobs],
            lesson: Some(Lesson::Part(0)),
            moves: self.news.last_move(world).into_iter().collect(),
            headlines: self.headlines(context),
            controls: controls.into(),
            key_moment: self.news.is_key_moment(world),
            ..Scene::default()
        };
        for consumer in world.node_ids().filter(|&node| node >= FIRST_CONSUMER) {
            scene.cards.push(cards::consumer(consumer, context));
            scene.wires.push(Wire::new(BROKER.index(), consumer.index()));
        }
        scene
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, QueueLab>) -> Option<Finding> {
        match self.source {
            Source::Broker => self.news.explain(world, names),
            Source::Table => self.news.explain_table(world, names),
        }
    }

    fn states(&self, node: NodeId, context: LabContext<'_, QueueLab>) -> States {
        let Some(consumer) = context.world.node(node).and_then(Node::consumer) else { return States::new() };
        vec![if consumer.inbox.is_empty() { "idle" } else { "busy" }]
    }

    fn events(&self, record: &Record<Node>, context: LabContext<'_, QueueLab>) -> Vec<&'static str> {
        super::scenario::events(record, context.ledger)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(MessageLabel::new(match *msg {
            Msg::Publish(batch) if batch.count > 1 => format!("{} jobs", batch.count),
            Msg::Publish(batch) if batch.poison_mask != 0 => format!("poison {}", batch.first),
            Msg::Publish(batch) => format!("job {}", batch.first),
            Msg::Confirm { admission, .. } if admission.rejected > 0 => "rejected".into(),
            Msg::Confirm { credit: 0, .. } => "full".into(),
            Msg::Deliver(delivery) | Msg::Claimed { delivery: Some(delivery), .. } if delivery.receipt.attempt > 1 => {
                let text = format!("{} again", delivery.receipt.id);
                return Some(MessageLabel::new(&text).in_diagram(format!("job {text}")));
            }
            Msg::Deliver(delivery) | Msg::Claimed { delivery: Some(delivery), .. } => {
                format!("job {}", delivery.receipt.id)
            }
            Msg::Claim(_) => "claim".into(),
            Msg::Select(_) => "SELECT".into(),
            Msg::Selected { id: Some(id), .. } => format!("{id} is free"),
            Msg::Update { id, .. } => format!("UPDATE {id}"),
            Msg::Claimed { .. } | Msg::Selected { .. } => "no rows".into(),
            Msg::Ack(id) if self.source == Source::Table => format!("finished {id}"),
            Msg::Nack(receipt) if self.source == Source::Table => format!("release {}", receipt.id),
            Msg::Ack(id) => format!("ack {id}"),
            Msg::Nack(receipt) => format!("nack {}", receipt.id),
            Msg::Confirm { .. } | Msg::Ping | Msg::Subscribe { .. } => return None,
        }))
    }

    fn act(&self, id: u32, _: u64, _: LabContext<'_, QueueLab>) -> Reaction {
        Reaction::Commands(match id {
            board::BURST => vec![cmd::request(PRODUCER, Op::Publish(board::BURST_JOBS))],
            board::POISON => vec![cmd::request(PRODUCER, Op::Poison)],
            _ => Vec::new(),
        })
    }
}

fn consumer_name(node: NodeId, names: &Names) -> String {
    let own = format!("Consumer {}", node.0 - FIRST_CONSUMER.0 + 1);
    names.custom_or(node, own)
}
