//! The stage: clients, the event store with the account's stream, the projection and the broker.

mod callout;
mod stream;

use lab::prelude::*;

use super::lab::{BankLab, PACE};
use super::{BROKER, Msg, Node, Note, Op, PROJECTION, SERVERS, words};
use crate::events::account::{self, Account};
use crate::events::{ACCOUNT, Append, Job, Reply, STORE, StoreMsg, StoreNote};
use algorithms::streams::Snapshot;

/// The length of a bounce.
const BOUNCE_US: u64 = 50_000;

/// A client's latest load of the account.
#[derive(Clone, Copy)]
struct Load {
    job: Job,
    seen: Snapshot<Account>,
    events: u64,
}

#[derive(Clone)]
pub(super) struct BankScene {
    loads: sim::Map<NodeId, Load>,
    /// The latest append that was rejected, and the time.
    bounced: Option<(Append, u64)>,
    /// The version that the cursor was dragged to, and the time.
    cursor: Option<(u64, u64)>,
    /// The latest note that deserves a callout, its node and the time.
    story: Option<(StoreNote, NodeId, u64)>,
    balance: Level,
    conflicts: Level,
}

impl SceneModel<BankLab> for BankScene {
    fn observe(&mut self, record: &Record<Node>, LabContext { oracle, .. }: LabContext<'_, BankLab>) {
        let now_us = record.time_us;
        self.balance.set(now_us, oracle.ledgers[ACCOUNT as usize].balance.max(0).unsigned_abs());
        if let Event::Command(Command::Request { op, .. }) = record.event {
            self.cursor = if let Op::ReadAt(version) = op { Some((version, now_us)) } else { None };
            self.story = None;
        }
        for (node, note) in record.noted() {
            let Note::Store(note) = *note else { continue };
            match note {
                StoreNote::Replayed { job, seen, events } if job.account == ACCOUNT => {
                    self.loads.insert(node, Load { job, seen, events });
                }
                StoreNote::Appended(it) if it.stream == ACCOUNT => {
                    self.cursor.take_if(|(_, at_us)| now_us > *at_us + PACE.callout_us);
                }
                StoreNote::Conflict { append, .. } => {
                    self.conflicts.set(now_us, self.conflicts.get() + 1);
                    if append.account == ACCOUNT {
                        (self.bounced, self.story) = (Some((append, now_us)), Some((note, node, now_us)));
                    }
                }
                StoreNote::Finished { job, reply: Reply::Refused(_) | Reply::Read(_) } if job.request.is_some() => {
                    self.story = Some((note, node, now_us));
                }
                _ => {}
            }
        }
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        match node {
            STORE => Identity::new("Event store", NodeKind::Database),
            PROJECTION => Identity::new("Projection", NodeKind::Service),
            BROKER => Identity::new("Broker", NodeKind::Queue),
            _ => Identity::new(client_name(node, names), NodeKind::Client),
        }
    }

    fn access(&self, record: &Record<Node>, _: LabContext<'_, BankLab>) -> Option<Access> {
        let Reply::Read(seen) = record.reply()? else { return None };
        Some(Access::Read(register(Some(seen.state.balance))))
    }

    fn scene(&self, context: LabContext<'_, BankLab>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let (now_us, balance) = (world.time_us(), oracle.ledgers[ACCOUNT as usize].balance);
        let projection = world.node(PROJECTION).and_then(Node::projection);
        let projected = projection.map(|it| words::money(it.table.stream(ACCOUNT).state.balance));
        let projected = Row::new("Balance", projected.unwrap_or_default())
            .mark_if(projection.is_some_and(|it| it.table.position < oracle.head), Mark::Stale)
            .mark_if(callout::has_drifted(context), Mark::Wrong);
        let received = match oracle.unpublished.len() {
            0 => "up to date".to_owned(),
            count => format!("{count} behind"),
        };
        let received = Row::new("Events", received).mark_if(callout::is_publication_lost(context), Mark::Wrong);
        let mut scene = Scene {
            cards: vec![
                Card::new(STORE.index(), 1).role("store"),
                Card { rows: vec![projected], chars: 11, ..Card::new(PROJECTION.index(), 2).role("projection") },
                Card { rows: vec![received], chars: 16, ..Card::new(BROKER.index(), 2).role("broker") },
            ],
            wires: [PROJECTION, BROKER].map(|to| Wire::new(STORE.index(), to.index())).into(),
            headlines: vec![
                self.balance.headline("Balance now", now_us).showing(words::money(balance)).warn_if(balance < 0),
                self.conflicts.headline("Conflicts so far", now_us),
            ],
            controls: vec![
                Control::slider("snapshot-every", "Snapshot every", (0, 10), 1),
                Control::slider("write-every-ms", "Write every", (0, 2_000), 250),
            ],
            key_moment: self.bounced.is_some_and(|(_, at_us)| now_us < at_us + 2 * BOUNCE_US),
            ..Scene::default()
        };
        for client in world.node_ids().filter(|node| node.0 >= SERVERS) {
            scene.cards.push(self.client_card(client, world));
            scene.wires.push(Wire { hue: client_hue(client), ..Wire::new(client.index(), STORE.index()) });
        }
        stream::add(self, context, &mut scene);
        scene
    }

    fn callout(&self, context: LabContext<'_, BankLab>) -> Option<Finding> {
        callout::explain(self, context)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let slot = |append: &Append| append.expected.map(|version| Slot::Board(stream::event_after(version)));
        Some(match msg {
            Msg::Store(StoreMsg::Load { account: ACCOUNT, .. }) => MessageLabel::new("get events"),
            Msg::Store(StoreMsg::Loaded { account: ACCOUNT, replay, .. }) => {
                MessageLabel::new(format!("events to v{}", replay.version))
            }
            Msg::Store(StoreMsg::Append(append)) if append.account == ACCOUNT => {
                let aim = append.expected.map(|version| format!(" as v{}", version + 1)).unwrap_or_default();
                MessageLabel { lands: slot(append), ..MessageLabel::new(words::change(append.change) + &aim) }
            }
            Msg::Store(StoreMsg::Appended { account: ACCOUNT, .. }) => MessageLabel::new("saved"),
            Msg::Store(StoreMsg::Conflict(append)) if append.account == ACCOUNT => {
                MessageLabel { leaves: slot(append), ..MessageLabel::new("conflict") }
            }
            Msg::Publish(_) => MessageLabel::new("publish"),
            _ => return None,
        })
    }

    fn act(&self, id: u32, value: u64, _: LabContext<'_, BankLab>) -> Reaction {
        let op = match id {
            stream::CURSOR => Op::ReadAt(value),
            stream::OPEN => Op::Open,
            stream::DEPOSIT => Op::Deposit(100),
            stream::WITHDRAW => Op::Withdraw(100),
            _ => return Reaction::Commands(Vec::new()),
        };
        Reaction::Commands(vec![cmd::request(NodeId(SERVERS), op)])
    }
}

impl BankScene {
    pub fn new() -> Self {
        let (balance, conflicts) = (Level::new(PACE.window_us), Level::new(PACE.window_us));
        Self { loads: sim::Map::new(), bounced: None, cursor: None, story: None, balance, conflicts }
    }

    fn client_card(&self, client: NodeId, world: &World<Node>) -> Card {
        let state = world.node(client).and_then(Node::client);
        let load = self.loads.get(&client).filter(|_| state.is_some());
        let current = state.and_then(|it| it.handler.jobs.front()).filter(|job| job.account == ACCOUNT);
        let wants = current.or(load.map(|it| &it.job)).map(|job| match job.command {
            Some(account::Command::Open) => "open".into(),
            Some(account::Command::Deposit(value)) => words::change(account::Change::Deposited(value)),
            Some(account::Command::Withdraw(value)) => words::change(account::Change::Withdrawn(value)),
            None => "read".into(),
        });
        let saw =
            load.map(|it| format!("{} at v{}", words::money(it.seen.state.balance), words::amount(it.seen.version)));
        let is_stale = load.is_some_and(|load| {
            let is_bounced = |it: Append| it.id.client == client && it.expected == Some(load.seen.version);
            current.is_some() && self.bounced.is_some_and(|(append, _)| is_bounced(append))
        });
        let is_refused =
            state.is_some_and(|it| it.handler.jobs.is_empty() && matches!(it.last_reply, Some(Reply::Refused(_))));
        Card {
            rows: vec![
                Row::new("Command", wants.unwrap_or_default()).hue(client_hue(client)),
                Row::new("Saw", saw.unwrap_or_default()).mark_if(is_stale, Mark::Stale),
                Row::new("Replayed", load.map(|it| it.events.to_string()).unwrap_or_default()),
            ],
            status: (is_refused && self.story.is_some_and(|(_, node, _)| node == client))
                .then(|| Status::new(StatusKind::Blocked, "Refused")),
            chars: 11,
            ..Card::new(client.index(), 0).role("client").small()
        }
    }
}

fn client_name(client: NodeId, names: &Names) -> String {
    let own = format!("Client {}", client.0.saturating_sub(SERVERS) + 1);
    names.custom_or(client, own)
}

fn client_hue(client: NodeId) -> Option<u32> {
    hue(u64::from(client.0.saturating_sub(SERVERS)) + 1)
}
