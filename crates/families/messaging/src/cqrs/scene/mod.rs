//! The stage: the clients stand between the event store, which takes their commands, and the read models, which take their queries.

mod callout;
mod stream;

use lab::prelude::*;

use super::lab::{CqrsLab, PACE};
use super::oracle::Answer;
use super::{BALANCE, Msg, Node, Note, Op, READ_MODELS, SERVERS, STATEMENT, words};
use crate::events::account::Refusal;
use crate::events::{Reply, STORE, StoreMsg, StoreNote};

const WRITE_TIER: usize = 0;
const CLIENT_TIER: usize = 1;
const READ_TIER: usize = 2;

const COMMAND_HUE: Option<u32> = Some(0);
const QUERY_HUE: Option<u32> = Some(2);

/// The time after which an unfinished write is shown as blocked.
const BLOCKED_US: u64 = 1_500_000;

#[derive(Clone)]
pub(super) struct CqrsScene {
    /// Each client's latest answer.
    answers: sim::Map<NodeId, Answer>,
    /// The latest answer that was stale or torn.
    wrong: Option<Answer>,
    /// The client whose operation was last refused, the reason and the time.
    refused: Option<(NodeId, Refusal, u64)>,
    /// Whether queries wait for the version that they name.
    queries_wait: bool,
    key_until_us: u64,
    stale_reads: Level,
    wait_us: Level,
    waiting_commands: Level,
}

impl SceneModel<CqrsLab> for CqrsScene {
    fn observe(&mut self, record: &Record<Node>, LabContext { world, oracle, .. }: LabContext<'_, CqrsLab>) {
        let now_us = record.time_us;
        self.queries_wait = world.config().wait_for_version;
        self.waiting_commands.set(now_us, oracle.commands.waiting());
        if let Some(answer) = oracle.last_answer
            && answer.at.step == record.step
        {
            self.answers.insert(answer.client, answer);
            self.stale_reads.set(now_us, self.stale_reads.get() + u64::from(answer.is_stale()));
            self.wait_us.set(now_us, answer.wait_us);
            if answer.is_stale() || answer.expected.is_some() {
                self.wrong = Some(answer);
                if world.config().write_every_us == 0 {
                    self.key_until_us = now_us + PACE.key_moment_us;
                }
            }
        }
        // Under background load this happens all the time, and slowing down would never end. A query that waits is slow enough.
        if let Event::Deliver { id, msg: Msg::Query { needs, .. } } = record.event
            && super::oracle::version_of(id.to, world) < needs
            && !self.queries_wait
            && world.config().write_every_us == 0
        {
            self.key_until_us = now_us + PACE.key_moment_us;
        }
        for (node, note) in record.noted() {
            if let Note::Store(StoreNote::Finished { job, reply }) = *note
                && job.request.is_some()
            {
                self.refused = if let Reply::Refused(why) = reply { Some((node, why, now_us)) } else { None };
            }
        }
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        match node {
            STORE => Identity::new("Event store", NodeKind::Database),
            BALANCE | STATEMENT => Identity::new(format!("{} view", words::model_name(node, names)), NodeKind::Service),
            _ => Identity::new(format!("Client {}", node.0 - SERVERS + 1), NodeKind::Client),
        }
    }

    fn access(&self, record: &Record<Node>, _: LabContext<'_, CqrsLab>) -> Option<Access> {
        let super::Ret::Answer(view) = record.reply()? else { return None };
        Some(Access::Read(register(Some(view.value))))
    }

    fn scene(&self, context: LabContext<'_, CqrsLab>) -> Scene {
        let world = context.world;
        let mut scene = Scene {
            cards: vec![Card::new(STORE.index(), WRITE_TIER).role("store")],
            board: vec![stream::part(context)],
            lesson: Some(Lesson::Part(0)),
            groups: vec![Group {
                label: "Read side: queries".into(),
                tier: READ_TIER,
                members: READ_MODELS.map(NodeId::index).into(),
                hue: QUERY_HUE,
            }],
            headlines: self.headlines(context),
            controls: vec![
                Control::slider("project-after-ms", "View delay", (0, 1_500), 100),
                Control::switch("wait-for-version", "Wait for the version"),
            ],
            key_moment: world.time_us() < self.key_until_us,
            ..Scene::default()
        };
        for model in READ_MODELS {
            scene.cards.push(model_card(model, context));
            scene.wires.push(Wire::new(STORE.index(), model.index()));
        }
        for client in world.node_ids().filter(|node| node.0 >= SERVERS) {
            scene.cards.push(self.client_card(client, context));
            for (server, hue) in [(STORE, COMMAND_HUE), (BALANCE, QUERY_HUE)] {
                scene.wires.push(Wire { hue, ..Wire::new(client.index(), server.index()) });
            }
        }
        scene
    }

    fn callout(&self, context: LabContext<'_, CqrsLab>) -> Option<Finding> {
        callout::explain(self, context)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        Some(match msg {
            Msg::Store(StoreMsg::Load { .. }) => MessageLabel::new("load"),
            Msg::Store(StoreMsg::Loaded { replay, .. }) => {
                MessageLabel::new(format!("up to {}", words::version(replay.version)))
            }
            Msg::Store(StoreMsg::Append(append)) => MessageLabel {
                lands: append.expected.map(|version| Slot::Board(stream::event(version + 1))),
                ..MessageLabel::new(words::change(append.change))
            },
            Msg::Store(StoreMsg::Appended { version, .. }) => {
                MessageLabel::new(format!("saved as {}", words::version(*version)))
            }
            Msg::Store(StoreMsg::Conflict(_)) => MessageLabel::new("conflict"),
            Msg::Store(_) => return None,
            Msg::Events { batch, .. } => MessageLabel::new(match batch.records.as_slice() {
                [record] => words::change(record.event.change),
                records => format!("{} events", records.len()),
            }),
            Msg::Query { .. } if !self.queries_wait => MessageLabel::new("query"),
            Msg::Query { needs, .. } => MessageLabel::new(format!("query: needs {}", words::version(*needs))),
            Msg::Answer { view, .. } => {
                MessageLabel::new(format!("{} at {}", words::value(BALANCE, view.value), words::version(view.version)))
            }
        })
    }

    fn act(&self, id: u32, _: u64, _: LabContext<'_, CqrsLab>) -> Reaction {
        Reaction::Commands(match id {
            stream::OPEN => vec![cmd::request(NodeId(SERVERS), Op::Open)],
            stream::DEPOSIT => vec![cmd::request(NodeId(SERVERS), Op::Deposit(100))],
            stream::REBUILD => vec![cmd::request(BALANCE, Op::Rebuild)],
            _ => Vec::new(),
        })
    }
}

impl CqrsScene {
    pub fn new() -> Self {
        Self {
            answers: sim::Map::new(),
            wrong: None,
            refused: None,
            queries_wait: false,
            key_until_us: 0,
            stale_reads: Level::new(PACE.window_us),
            wait_us: Level::new(PACE.window_us),
            waiting_commands: Level::new(PACE.window_us),
        }
    }

    /// The number of stale answers, and the wait of the last answer or of a query that has waited longer.
    /// A blocked write leads to no query, so the waiting writes then replace that wait.
    fn headlines(&self, context: LabContext<'_, CqrsLab>) -> Vec<Headline> {
        let LabContext { world, oracle, .. } = context;
        let now_us = world.time_us();
        let open = &oracle.queries.open;
        let mut waits_us = self.wait_us.history(now_us);
        waits_us.pop();
        waits_us.push(open.values().map(|it| it.wait_us(now_us)).fold(self.wait_us.get(), u64::max));
        let waiting = if world.node_ids().any(|node| is_write_blocked(node, context)) {
            self.waiting_commands.headline("Writes waiting", now_us).warn_if(true)
        } else {
            let wait = Headline::duration("Last query’s wait", waits_us);
            if oracle.last_answer.is_none() && open.is_empty() { wait.showing("–") } else { wait }
        };
        let is_stale = self.answers.values().any(Answer::is_stale);
        vec![self.stale_reads.headline("Stale reads so far", now_us).warn_if(is_stale), waiting]
    }

    fn client_card(&self, client: NodeId, context: LabContext<'_, CqrsLab>) -> Card {
        let LabContext { world, oracle, .. } = context;
        let state = world.node(client).and_then(Node::client);
        let wrote = state.and_then(|it| {
            let (change, version) = (words::change(oracle.entry(it.written)?.change), words::version(it.written));
            Some(if it.written < 100 { format!("{change} as {version}") } else { version })
        });
        let is_waiting = state.is_some_and(|it| !it.unanswered.is_empty());
        // Beside a newer write, the answer to an older query would look stale.
        let is_current = |answer: &&Answer| {
            state.is_some_and(|it| it.last_answer.is_some() && it.written <= answer.needs.max(answer.view.version))
        };
        let answer = self.answers.get(&client).filter(is_current);
        let read = answer.map(|Answer { model, view, .. }| {
            let value = words::value(*model, view.value);
            if view.version < 100 { format!("{value} at {}", words::version(view.version)) } else { value }
        });
        let trouble = match answer {
            Some(it) if it.expected.is_some() => Some("Torn read"),
            Some(it) if it.is_stale() => Some("Stale read"),
            _ => None,
        };
        let status = match trouble {
            _ if is_write_blocked(client, context) => Some(Status::new(StatusKind::Blocked, "Write waiting")),
            _ if is_waiting && !self.queries_wait => Some(Status::new(StatusKind::Blocked, "Asking")),
            _ if is_waiting => Some(Status::new(StatusKind::Blocked, "Waiting")),
            trouble => trouble.map(|text| Status::new(StatusKind::Trouble, text)),
        };
        Card {
            rows: vec![
                Row::new("Command", wrote.unwrap_or_default()).hue(client_hue(client)),
                Row::new("Query", read.unwrap_or_default()).hue(QUERY_HUE).mark_if(trouble.is_some(), Mark::Wrong),
            ],
            status,
            chars: 19,
            ..Card::new(client.index(), CLIENT_TIER).role("client").small()
        }
    }
}

fn model_card(id: NodeId, LabContext { world, oracle, .. }: LabContext<'_, CqrsLab>) -> Card {
    let model = world.node(id).and_then(Node::model);
    let lag = model.map(|it| oracle.head.saturating_sub(it.view.version));
    let value = model.map(|it| words::value(id, it.view.value)).unwrap_or_default();
    let status = model.and_then(|it| match it.parked.iter().next() {
        Some(&(needs, _)) => Some(format!("Waiting for {}", words::version(needs))),
        None => (it.view.version < it.rebuild_until).then(|| "Rebuilding".into()),
    });
    Card {
        rows: vec![
            Row::new(if id == BALANCE { "Total" } else { "Last entry" }, value)
                .hue(QUERY_HUE)
                .mark_if(lag > Some(0), Mark::Stale),
            Row::new("Lag", lag.map(|events| format!("{} behind", words::short(events, 3))).unwrap_or_default()),
        ],
        status: status.map(|text| Status::new(StatusKind::Blocked, text)),
        ..Card::new(id.index(), READ_TIER).role("read model")
    }
}

fn is_write_blocked(client: NodeId, LabContext { world, oracle, .. }: LabContext<'_, CqrsLab>) -> bool {
    oracle.commands.wait_us(client, world.time_us()) > BLOCKED_US
}

fn client_hue(client: NodeId) -> Option<u32> {
    hue(u64::from(client.0.saturating_sub(SERVERS)) + 1)
}
