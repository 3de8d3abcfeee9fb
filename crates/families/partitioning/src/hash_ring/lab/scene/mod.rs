//! The headlines, callouts and controls around the ring, and the cards of the network view.

mod answers;
mod callouts;
mod faults;
mod reasons;
#[cfg(test)]
mod tests;

use lab::prelude::*;
use sim::RequestId;

use super::{HashRingLab, PACE, ring, words};
use crate::hash_ring::{
    Change, Config, HashRing, HashRingOracle, Members, Msg, Note, Op, RefusalReason, Ret, Rings, Scheme, View,
};

type Context<'a> = LabContext<'a, HashRingLab>;

/// The longest label of a message, in characters.
const LABEL_MAX: usize = 18;

/// The member with the largest share of the keys, relative to its weight.
#[derive(Clone, Copy)]
struct Busiest {
    node: NodeId,
    percent: u64,
    fair_percent: u64,
    /// The largest share of any member, whatever its weight.
    largest_percent: u64,
}

impl Busiest {
    fn of(config: &Config, members: &Members) -> Option<Self> {
        let total_weight = u64::from(members.weights.values().sum::<u32>());
        let circle = ring::circle(config, members);
        let shares = members.sorted_by_name(config).into_iter().zip(&circle.share_ppm);
        let shares = shares.map(|(node, &ppm)| (node, u64::from(ppm), u64::from(members.weights[&node])));
        let (node, ppm, weight) = shares.max_by_key(|&(_, ppm, weight)| ppm / weight)?;
        let largest_percent = percent(u64::from(*circle.share_ppm.iter().max()?), 1_000_000);

        Some(Self {
            node,
            percent: percent(ppm, 1_000_000),
            fair_percent: percent(weight, total_weight),
            largest_percent,
        })
    }

    /// Whether the server owns over 1.5 times its fair share, plus one percentage point to allow for rounding.
    const fn is_overloaded(self) -> bool {
        2 * self.percent > 3 * self.fair_percent + 2
    }
}

/// The effect of a membership change on the keys in use.
#[derive(Clone)]
struct Rebalance {
    change: Change,
    /// The number of keys on the ring.
    keys: u32,
    /// The number of keys that get a new owner.
    moved: u32,
    /// The number of keys that move although neither their old nor their new owner is joining or leaving.
    needless: u32,
    /// The servers that give up keys.
    donors: Vec<NodeId>,
    /// The servers that gain keys.
    receivers: Vec<NodeId>,
}

impl Rebalance {
    fn of(world: &World<HashRing>, oracle: &HashRingOracle, before: &Members, after: &Members, change: Change) -> Self {
        let config = world.config();
        let others = ring::other_keys(world, oracle);
        let keys = config.keys + others.len() as u32;
        let rings = Rings::new(config, &View { epoch: 1, current: before.clone(), next: Some(after.clone()) });

        let mut moved = 0;
        let mut needless = 0;
        let mut donors = Vec::new();
        let mut receivers = Vec::new();
        for key in config.key_names().chain(others.into_iter().map(str::to_owned)) {
            let replicas = rings.replicas(&key);
            let (old, new) = (replicas.current.first().copied(), replicas.next.first().copied());
            if old == new {
                continue;
            }

            moved += 1;
            if let Change::Add(server) | Change::AddAt(server, _) | Change::Remove(server) = change {
                needless += u32::from(old != Some(server) && new != Some(server));
            }
            for (servers, owner) in [(&mut donors, old), (&mut receivers, new)] {
                if let Some(owner) = owner
                    && !servers.contains(&owner)
                {
                    servers.push(owner);
                }
            }
        }

        Self { change, keys, moved, needless, donors, receivers }
    }
}

/// A request command, and what became of it.
#[derive(Clone)]
struct Request {
    id: RequestId,
    op: Op,
    /// The fault that kept the node from taking it.
    fault: Option<Cause>,
    result: Option<Ret>,
}

/// A rounded percentage.
const fn percent(part: u64, whole: u64) -> u64 {
    (100 * part + whole / 2) / whole
}

/// The scene of the hash ring.
#[derive(Clone)]
pub(super) struct RingScene {
    config: Config,
    /// The administrator's latest epoch.
    epoch: u64,
    /// The time at which `epoch` began, in µs.
    epoch_us: u64,
    /// The members of the ring that is in effect in `epoch`.
    members: Vec<NodeId>,
    busiest: Option<Busiest>,
    /// The effect of the latest change.
    rebalance: Option<Rebalance>,
    /// The epoch of the latest change's handoff.
    change_epoch: u64,
    /// Whether any change has ended. Keys count as moved only then.
    has_moved_keys: bool,
    /// The reason why a change was refused since the latest command, and the time of that in µs.
    refusal: Option<(RefusalReason, u64)>,
    /// The latest command, if it is a request.
    request: Option<Request>,
    busiest_percent: Level,
    moved_percent: Level,
}

impl RingScene {
    pub(super) fn new(config: &Config) -> Self {
        let mut scene = Self {
            config: config.clone(),
            epoch: 0,
            epoch_us: 0,
            members: Vec::new(),
            busiest: None,
            rebalance: None,
            change_epoch: 0,
            has_moved_keys: false,
            refusal: None,
            request: None,
            busiest_percent: Level::new(PACE.window_us),
            moved_percent: Level::new(PACE.window_us),
        };
        scene.enter_epoch(config, &View::initial(config), 0);
        scene
    }

    fn enter_epoch(&mut self, config: &Config, view: &View, time_us: u64) {
        self.epoch = view.epoch;
        self.epoch_us = time_us;
        self.members = view.current.weights.keys().copied().collect();
        self.busiest = Busiest::of(config, &view.current);
        self.busiest_percent.set(time_us, self.busiest.map_or(0, |busiest| busiest.largest_percent));
    }

    /// Whether a handoff is in progress, as it is in every odd epoch.
    const fn is_moving(&self) -> bool {
        self.epoch % 2 == 1
    }

    /// Whether the latest change is in effect. A crash can undo a change whose start was not yet on disk.
    const fn has_change_ended(&self) -> bool {
        self.epoch > self.change_epoch
    }

    /// Whether keys are placed by the arcs of a sorted ring.
    fn has_arcs(&self) -> bool {
        self.config.scheme == Scheme::Ring && !self.config.bugs.modulo && !self.config.bugs.unsorted_ring
    }

    /// The number of keys that the change which led to the present ring has cost.
    fn lost_count(&self, oracle: &HashRingOracle) -> u64 {
        oracle.lost_keys().filter(|&(_, epoch)| epoch == self.epoch).count() as u64
    }

    fn follow_request(&mut self, record: &Record<HashRing>, world: &World<HashRing>) {
        if let Event::Command(command) = &record.event {
            self.refusal = None;
            self.request = match command {
                Command::Request { node, op } => world.last_request(*node).map(|id| Request {
                    id,
                    op: op.clone(),
                    fault: stopped(world.net(), *node),
                    result: None,
                }),
                _ => None,
            };
        }

        let Some(request) = &mut self.request else { return };
        for outcome in &record.outcomes {
            if let Outcome::Replied { id, ret } = outcome
                && *id == request.id
            {
                request.result = Some(*ret);
            }
        }
    }

    fn headlines(&self, Context { world, oracle, .. }: Context<'_>) -> Vec<Headline> {
        let now_us = world.time_us();
        let share =
            |label, level: &Level| Headline::formatted(label, level.history(now_us), |percent| format!("{percent}%"));
        let busiest = share("Busiest owns", &self.busiest_percent);
        let moved = share("Keys last moved", &self.moved_percent);
        let mut headlines = vec![busiest.warn_if(self.busiest.is_some_and(Busiest::is_overloaded))];
        headlines.extend(match (self.lost_count(oracle), &self.rebalance) {
            (lost @ 1.., _) => Some(Headline::count("Keys lost", vec![lost]).warn_if(true)),
            // A story's picture has its own count, which covers all changes of a line.
            _ if self.config.follow_requests => None,
            (0, Some(rebalance)) if self.has_moved_keys => Some(moved.warn_if(rebalance.needless > 0)),
            (0, _) => Some(moved.showing("–")),
        });
        headlines
    }
}

fn card(world: &World<HashRing>, id: NodeId) -> Card {
    let config = world.config();
    let mut card = Card::new(id.index(), 0);
    card.small = !config.is_server(id);
    if config.is_server(id) {
        card.rows = vec![Row::new("Stores", "")];
        card.hue = Some(ring::hue(config, id));
        card.crowd = layout::crowd_radius(world.node_ids().filter(|&id| config.is_server(id)).count());
    }

    match world.node(id) {
        None => card,
        Some(HashRing::Server(server)) => {
            let keys = server.state.keys.len() as u32;
            let hints = server.state.hints.len() as u32;
            card.rows[0].value = quantity(keys, "key");

            if !server.view.all_members().contains(&id) {
                card.status = Some(Status::new(StatusKind::Idle, "Off the ring"));
                card.remark = Some("not on the ring".into());
            } else if hints > 0 {
                card.remark = Some(quantity(hints, "hint"));
            }
            Card { role: "server", label: format!("{keys} stored"), ..card }
        }
        Some(HashRing::Client(client)) => {
            card.role("client").label(client.requests.current.as_ref().map(|job| words::key_op(&job.op)))
        }
        Some(HashRing::Admin(admin)) => {
            card.role("administrator").label(admin.view.next.is_some().then_some("keys move"))
        }
    }
}

impl SceneModel<HashRingLab> for RingScene {
    fn observe(&mut self, record: &Record<HashRing>, LabContext { world, oracle, .. }: LabContext<'_, HashRingLab>) {
        let config = world.config();
        let time_us = record.time_us;
        self.follow_request(record, world);
        for note in record.notes() {
            match note {
                Note::ChangeRefused { reason } => self.refusal = Some((*reason, time_us)),
                Note::ChangeEnded { epoch } => {
                    let Some(rebalance) = &self.rebalance else { continue };
                    let lost = oracle.lost_keys().filter(|(_, lost_in)| lost_in == epoch).count() as u64;
                    let moved = u64::from(rebalance.moved).saturating_sub(lost);
                    self.moved_percent.set(time_us, percent(moved, rebalance.keys.max(1).into()));
                    // Renaming the servers sets a ring up, so its moves are not counted.
                    self.has_moved_keys = !matches!(rebalance.change, Change::HashNames(_));
                }
                Note::ChangeStarted { epoch, .. } => {
                    self.change_epoch = *epoch;
                    let Some((before, after, change)) = oracle.last_change() else { continue };
                    self.rebalance = Some(Rebalance::of(world, oracle, before, after, change.clone()));
                    self.refusal = None;
                }
                _ => {}
            }
        }

        if let Some(admin) = world.node(config.admin()).and_then(HashRing::admin)
            && admin.view.epoch != self.epoch
        {
            self.enter_epoch(config, &admin.view, time_us);
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        if self.config.is_server(node) {
            Identity::new("Server", NodeKind::Service)
        } else if self.config.is_client(node) {
            Identity::new("Client", NodeKind::Client)
        } else {
            Identity::new("Admin", NodeKind::Coordinator)
        }
    }

    fn scene(&self, context: LabContext<'_, HashRingLab>) -> Scene {
        let world = context.world;
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(|id| card(world, id)).collect(),
            headlines: self.headlines(context),
            controls: vec![Control::slider("replicas", "Replicas", (1, 5), 1)],
            key_moment: self.is_moving() && faults::stall(world, &ring::newest_view(world)).is_none(),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, HashRingLab>) -> Option<Finding> {
        self.choose_callout(context)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let text = match msg {
            Msg::Read { key, .. } => format!("read {key:.12}"),
            Msg::Write { key, .. } => format!("write {key:.12}"),
            Msg::Hint { key, .. } => format!("hint {key:.12}"),
            Msg::Batch { keys, .. } => {
                let names = keys.iter().map(|(key, _)| &**key).collect::<Vec<_>>().join(" ");
                if names.len() <= LABEL_MAX { names } else { quantity(keys.len(), "key") }
            }
            Msg::ReadReply { stored, .. } | Msg::Fetched { stored, .. } => {
                return Some(MessageLabel::routine(
                    stored.as_ref().map_or_else(|| "not found".to_owned(), |it| it.value.to_string()),
                ));
            }
            Msg::Store { key, stored, .. } => return Some(MessageLabel::routine(format!("{key}={}", stored.value))),
            Msg::WriteReply { .. } => return Some(MessageLabel::routine("ok")),
            _ => return None,
        };
        // Keys on the move have the hue of their new server.
        Some(MessageLabel { has_receiver_hue: matches!(msg, Msg::Batch { .. }), ..MessageLabel::new(text) })
    }

    fn stored(&self, node: NodeId, context: Context<'_>) -> Option<Values> {
        let keys = &context.world.node(node)?.server()?.state.keys;
        Some(keys.iter().map(|(key, stored)| (key.clone(), stored.value.to_string())).collect())
    }

    fn access(&self, record: &Record<HashRing>, _: Context<'_>) -> Option<Access> {
        let Ret::Value(value) = record.reply()? else { return None };
        Some(Access::Read(lab::info::scenario::register(*value)))
    }

    fn answers(&self) -> Option<&dyn Answers<HashRingLab>> {
        Some(self)
    }
}

impl Answers<HashRingLab> for RingScene {
    fn findings(&self, context: Context<'_>) -> Vec<Finding> {
        self.all_findings(context)
    }

    fn name_move(&self, made: UserMove<'_, Op>, context: Context<'_>) -> Option<String> {
        made.request().map(|(_, op)| reasons::name_request(op, context.names))
    }

    fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect, context: Context<'_>) -> Option<Explanation> {
        self.reason_for(made, effect, context)
    }

    fn explain_node(&self, node: NodeId, context: Context<'_>) -> Option<Explanation> {
        self.describe_node(node, context)
    }
}
