//! Distributed locks, as a lab.

use lab::prelude::*;

use super::client::{Read, START_US};
use super::client_model::Workers;
use super::manager::Manager;
use super::oracle::{LockMetrics, LockOracle, bound_us};
use super::purposes::{PAUSE_HOLDER, PURPOSES};
use super::scene::LockScene;
use super::{Bugs, Config, Msg, Node, Note, Op, PRIMARY, REPLICA, Topology, panes, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    #[cfg(not(target_family = "wasm"))]
    scopes: Some(lab::runtime::erased::scopes::Scopes::of::<LockLab>()),
    ..Entry::of::<LockLab>(&INFO)
};

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

static INFO: LabInfo = LabInfo {
    id: "distributed-lock",
    revision: 3,
    title: "Distributed locks",
    listing: ListingInfo {
        family: "Transactions and coordination",
        summary: "A pause outlasts a lease, and two workers both think they hold the lock. Only a fencing token keeps the data safe.",
        topics: &[
            "lease",
            "TTL",
            "fencing token",
            "mutual exclusion",
            "GC pause",
            "stale write",
            "Redis",
            "SETNX",
            "Chubby",
            "Kleppmann",
            "clock jump",
        ],
        aliases: &["fencing-tokens", "redlock"],
        alias_settings: &[
            ("fencing-tokens", &[("fencing", "on")]),
            ("redlock", &[("store", "majority"), ("wall-clock", "on"), ("fencing", "off")]),
        ],
    },
    variants: &[
        correct("Leases expire, every grant has a larger token, and the database rejects old tokens."),
        bug(Bugs::NO_FENCING).ignoring(&["fencing"]),
        bug(Bugs::DELETE_WITHOUT_OWNER_CHECK),
        bug(Bugs::NO_TTL).ignoring(&["wall-clock"]),
        bug(Bugs::STALE_NOW),
        bug(Bugs::SILENT_RENEWAL_LOSS),
        bug(Bugs::CLOCK_BASED_VERSION),
        bug(Bugs::ASYNC_FAILOVER).with(&[("store", Setting::number(Topology::Replicated as u64))]),
        bug(Bugs::WALL_CLOCK_EXPIRY)
            .ignoring(&["wall-clock"])
            .with(&[("store", Setting::number(Topology::Majority as u64))]),
    ],
    params: &[
        param(Config::FENCING),
        param(Config::STORE),
        param(Config::TTL_MS),
        param(Config::SKEW_MS),
        param(Config::RETRY_MS),
        param(Config::DEADLINE_MS),
        param(Config::HOLD_MS),
        param(Config::WALL_CLOCK),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
        param(Config::AUTOMATIC),
        param(Config::FIRST_TOKEN),
    ],
    ops: &[
        op("release", "Release the lock", "The holder gives the lock back, and asks again after a short rest."),
        op("acquire", "Ask for the lock", "A client tries to get the lock right now."),
        op("extend", "Extend the lease", "The holder renews its lease right now."),
        op("peek", "Ask who holds the lock", "A client reads one store’s copy of the lock, which may be stale."),
    ],
    metrics: LockMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Only the lock’s holder may write data.",
            "The lock is a lease: it expires unless renewed. Freeze its holder.",
        ),
        actions: &[PAUSE_HOLDER],
        hints: &[
            hint(
                Predicate::Given("pause"),
                "{who} is paused.",
                "It cannot renew, so its lease runs out and frees the lock. Watch the countdown.",
            ),
            hint(
                Predicate::InCharge(2),
                "Two workers think they hold the lock.",
                "Each new holder gets a higher token: {new} has {new#}, and {old} still has {old#}.",
            ),
            hint(
                Predicate::Note("applied"),
                "{new} writes, so the database has seen token {new#}.",
                "{old} still thinks it holds the lock, and was about to write. What if it wakes up?",
            )
            .with_actions(&[action("Wake the old holder", || vec![cmd::resume(cmd::OLD_LEADER)])
                .then_watch("It wakes up unaware that it lost the lock, and first writes with its old token.")]),
            hint(
                Predicate::Note("fenced"),
                "The database rejected the old holder’s write.",
                "It had already seen a higher token. This check, called fencing, makes the lock safe.",
            )
            .leads_to("distributed-lock-explained"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Messages are slow enough to read, and the lease is short enough to wait for.
        settings: &[("ttl-ms", "2000"), ("latency-ms", "180..190")],
        speed: 0.42,
        lenses: &[LensKind::Pane(&panes::LEASES), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::LEASES), LensKind::Pane(&panes::DISKS)],
        roles: Some(&Roles {
            holder: "holder",
            holds: "",
            seeker: "waiter",
            seeks: "waits",
            number: "token",
            turning: "Grant",
        }),
        background_work: Some((super::oracle::HOLDER, "Nobody can take the lock")),
        ..Capabilities::DEFAULT
    },
};

pub(super) struct LockLab;

/// Usual faults are too short to outlast a lease, so sweeps also pause and resume clients at random, and pass the lock on.
fn disturb(stream: &mut Stream) -> Command<Op> {
    let node = NodeId(stream.range(0, 1) as u32);
    match stream.range(0, 3) {
        0 => Command::Pause(node),
        1 => Command::Resume(node),
        _ => Command::Request { node, op: Op::Release },
    }
}

impl Lab for LockLab {
    type Protocol = Node;
    type Oracle = LockOracle;
    type Clients = Workers;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let stores: &[(i32, i32)] = match config.store {
            Topology::Single => &[(320, 160)],
            Topology::Replicated => &[(220, 180), (420, 180)],
            Topology::Majority => &[(150, 195), (320, 130), (490, 195)],
            Topology::Elected => &[(150, 195), (320, 230), (490, 195), (320, 100)],
        };
        let places = [(150, 350), (490, 350), (320, 470)].iter().chain(stores);
        let layout: Vec<_> = places.map(|&(x, y)| layout::Position { x, y }).collect();
        let names = check::Names::new(
            ["c1", "c2", "db", "n1", "n2", "n3", "reg"].into_iter().take(layout.len()).map(String::from),
        );
        let (ttl_us, oracle) = (config.ttl_us, LockOracle::new(names.clone(), config.store));
        let chaos_us = 3 * ttl_us + 3_000_000;
        Setup {
            fault_model: FaultModel {
                interval_us: ttl_us / 5,
                drift_ppm_max: config.covered_drift_ppm(),
                offset_us_max: 2 * ttl_us,
                ..FaultModel::of(&FaultKind::ALL, chaos_us, bound_us(&config) + ttl_us / 2)
            },
            planned_ops: vec![PlannedOps {
                interval_us: ttl_us / 10,
                until_us: chaos_us,
                swarm: false,
                next: |stream, _| Some(disturb(stream)),
            }],
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        config.fencing && !config.wall_clock
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(LockScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match *msg {
            Msg::Acquire { .. } | Msg::Release(_) => (MessageShape::Triangle, None),
            Msg::Extend { token, .. } => (MessageShape::Triangle, words::token_hue(token)),
            Msg::Answer(answer) => (MessageShape::Ring, answer.token.and_then(words::token_hue)),
            Msg::Write(token) => (MessageShape::Circle, words::token_hue(token)),
            Msg::Read => (MessageShape::Triangle, None),
            Msg::Holder(_) => (MessageShape::Ring, None),
            Msg::Replicate(..) | Msg::Copy(..) | Msg::Copied(_) | Msg::KeepAlive { .. } | Msg::View(_) => {
                (MessageShape::Diamond, None)
            }
            Msg::StepDown | Msg::Rejected(_) => (MessageShape::Square, None),
        }
    }

    /// Of a client whether it `holds` the lock, and its `token`; of a store the `owner` and the latest `token`; of the database
    /// the `token` of its data, and the `highest` that it has seen; of the registry the `leader` and the `members`. A client that
    /// has read the lock also has the holder that it `read`.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Client(client) => {
                let mut detail =
                    json!({"holds": client.lease.is_some(), "token": client.lease.map(|it| it.token.number())});
                if let Read::Answered(holder) = client.read {
                    detail["read"] = holder.map_or("nobody", |holder| names.of(holder)).into();
                }
                detail
            }
            Node::Registry(registry) => {
                let view = &registry.roster.view;
                let members: Vec<&str> = view.members.iter().map(|&member| names.of(member)).collect();
                json!({"leader": names.of(view.leader), "members": members})
            }
            Node::Database(data) => json!({"token": data.written.number(), "highest": data.highest.number()}),
            Node::Store(store) | Node::Manager(Manager { store, .. }) => {
                json!({"owner": store.lock.owner.map(|it| names.of(it.client)), "token": store.lock.token.number()})
            }
        }
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match *note {
            Note::Acquired(_, token) => {
                let holds = if token.number() < 0 { RoleChange::HoldsNegative } else { RoleChange::Holds };
                Some(holds(token.number().unsigned_abs()))
            }
            Note::Released | Note::Lost => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics.stale_writes_applied;
        (number > 0).then(|| count(number as usize, "stale write") + " applied")
    }

    /// Opens once there is a holder to pause. A majority of stores needs two round trips to grant the lock.
    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        let config = world.config();
        let grant_us = 2 * config.quorum() as u64 * world.longest_way_us(NodeId(0), PRIMARY);
        let copy_us = match config.store {
            Topology::Single | Topology::Majority => 0,
            Topology::Replicated => world.longest_way_us(PRIMARY, REPLICA),
            Topology::Elected => 2 * world.longest_way_us(PRIMARY, REPLICA),
        };
        (START_US + grant_us + copy_us + 20_000).min(config.ttl_us).max(300_000)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        if request.reply == Some(&false) {
            return RequestOutcome::Refused(match request.op {
                Op::Acquire => "only a worker without the lock can ask for it",
                Op::Extend | Op::Release => "it does not hold the lock",
                Op::Peek => "only a worker can ask who holds the lock",
            });
        }

        // A worker replies before it has heard from the stores.
        for note in request.record.notes() {
            match (request.op, note) {
                (Op::Acquire, Note::Acquired(..))
                | (Op::Extend, Note::Renewed)
                | (Op::Release, Note::Released)
                | (Op::Peek, Note::HolderRead { .. }) => return RequestOutcome::Accepted,
                (Op::Acquire, Note::TimedOut) => return RequestOutcome::Refused("it did not get the lock in time"),
                (Op::Extend, Note::Lost | Note::Released) => return RequestOutcome::Refused("the lease ended first"),
                _ => {}
            }
        }
        RequestOutcome::Waiting
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::DISKS.id { panes::disks(look) } else { panes::leases(look) }
    }
}

#[cfg(test)]
mod tests;
