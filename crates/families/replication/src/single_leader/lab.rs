//! Single-leader replication, as a lab.

#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::client_model::FeedClients;
use super::oracle::{ReplicationMetrics, ReplicationOracle};
use super::purposes::PURPOSES;
use super::scene::{MajorityScene, ReplicationScene};
use super::server::Role;
use super::{Bugs, CLIENTS, Config, Feed, Mode, Msg, Node, Note, Reads, Session, panes, words};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<ReplicationLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

/// The settings of `primary-log-replication`, which does not offer them as parameters.
const NOT_OFFERED: [ParamInfo; 3] = [
    param(Config::MODE).by_default(Mode::Majority as u64),
    param(Config::READS).by_default(Reads::Primary as u64),
    param(Config::COPY_EVERY_MS).by_default(100),
];

/// A mistake that only matters where a majority counts.
pub(crate) const COMMITS_ON_APPEND: VariantInfo = bug(Bugs::COMMITS_ON_APPEND);

/// Who leads, as the timeline says it.
pub(crate) const ROLES: Roles = Roles {
    holder: "primary",
    holds: "",
    seeker: "next primary",
    seeks: "next primary",
    number: "epoch",
    turning: "Failover",
};

pub(crate) const POST: OpInfo = op("post", "Post", "A client posts something.").for_any_node();
pub(crate) const READ: OpInfo = op("read", "Read", "A client reads the feed.").for_any_node();

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "single-leader",
    revision: 3,
    title: "Single-leader replication",
    listing: ListingInfo {
        family: "Replication",
        summary: "One server takes all writes, and replicas follow. When it crashes, acknowledged writes can be lost.",
        topics: &[
            "asynchronous replication",
            "semi-synchronous replication",
            "synchronous replication",
            "replication lag",
            "failover",
            "data loss",
            "split brain",
            "fencing",
            "read replica",
            "read your writes",
            "monotonic reads",
            "session guarantees",
            "stale read",
            "lost write",
            "PostgreSQL",
            "MySQL",
            "MongoDB",
            "Redis",
            "RPO",
        ],
        aliases: &["primary-replica", "leader-follower", "master-slave"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct(
            "An old primary is fenced off by its epoch. Unless replication is asynchronous, a replica has each post before it is acknowledged.",
        ),
        VariantInfo {
            id: "async-failover",
            title: "asynchronous",
            summary: "The primary acknowledges a post before any replica has it. When it crashes, the latest posts are lost.",
            kind: VariantKind::Cost,
            overrides: &[("mode", Setting::number(Mode::Async as u64))],
            flaw: &["mode"],
            ignored: &[],
        },
        bug(Bugs::TWO_PRIMARIES),
    ],
    params: &[
        param(Config::REPLICAS),
        param(Config::MODE),
        param(Config::READS),
        param(Config::SESSION),
        param(Config::COPY_EVERY_MS),
        param(Config::COPY_DELAY_MS),
        param(Config::FAILOVER_AFTER_MS),
        param(Config::POST_EVERY_MS),
        LATENCY,
        DISK_SYNC,
        DISTANCE,
        param(Config::CONTACT),
    ],
    ops: &[POST, READ],
    metrics: ReplicationMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "One leader, the primary, takes all posts.",
            "Replicas copy its log. If it crashes, is every saved post safe?",
        ),
        actions: &[action("Crash the primary", || vec![cmd::crash(cmd::LEADER)])
            .then_watch("The monitor will promote a replica. Watch the red posts, which no replica has copied.")],
        hints: &[
            hint(
                Predicate::Note("takes-over"),
                "{new} took over, without the posts it had not copied.",
                "Asynchronous replication says “saved” before it copies. What if it copied first?",
            )
            .with_actions(&[action("Restart, and copy first", || {
                vec![cmd::restart("n1"), cmd::set(Config::MODE, Mode::SemiSync)]
            })
            .then_watch("The old primary returns as a replica. New posts now wait for a copy.")])
            .expecting_violation(),
            hint(
                Predicate::Note("posted"),
                "Now “saved” means that a replica has the post too.",
                "Each post waits for that copy, so none is saved on one server only. Crash it again.",
            )
            .once(Predicate::figure_at_most(0, 0))
            .with_actions(&[action("Crash the primary", || vec![cmd::crash(cmd::LEADER)])
                .then_watch("The monitor will promote a replica again. Does it have every saved post?")])
            .expecting_violation(),
            hint(
                Predicate::Note("takes-over"),
                "{new} took over, and this time lost no saved post.",
                "Waiting for one replica’s copy is called semi-synchronous replication.",
            )
            .expecting_violation()
            .leads_to("your-post-is-gone"),
        ],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[
            ("mode", "async"),
            ("reads", "primary"),
            ("copy-every-ms", "400"),
            ("copy-delay-ms", "500"),
            ("failover-after-ms", "300"),
            ("post-every-ms", "200"),
            ("latency-ms", "42..48"),
        ],
        speed: 0.07,
        lenses: &[LensKind::Pane(&panes::LOG), LensKind::Pane(&panes::LAG), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::LOG), LensKind::Pane(&panes::LAG), LensKind::Pane(&HISTORY)],
        roles: Some(&ROLES),
        ..Capabilities::DEFAULT
    },
};

/// Where it opens, in µs: by then there are a few posts.
const OPENING_US: u64 = 1_000_000;

/// How long sweeps make faults, in µs, and how long they wait after that.
const CHAOS_US: u64 = 6_000_000;
const CALM_US: u64 = 6_000_000;

pub(crate) struct ReplicationLab;

/// Servers on the right, the first above; clients on the left; and the monitor between them, with a free way to each server.
fn places(servers: u32) -> Vec<layout::Position> {
    let half = servers as i32 - 1;
    let server = |place: i32| {
        let off = 2 * place - half;
        (560 - 200 * off * off / (half * half), 290 + 200 * off / half)
    };
    let others = [(185, 150), (185, 430), (310, 290)];
    (0..=half).map(server).chain(others).map(|(x, y)| layout::Position { x, y }).collect()
}

impl Lab for ReplicationLab {
    type Protocol = Node;
    type Oracle = ReplicationOracle;
    type Clients = FeedClients;

    lab::derived!(metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config_with(&NOT_OFFERED) };
        let servers = config.replicas + 1;
        let names = check::Names::servers_and_clients(servers, CLIENTS).and("m1");
        let oracle = ReplicationOracle::new(names.clone());
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, CALM_US),
            ..Setup::new(names, config, oracle, places(servers))
        }
    }

    /// Asynchronous replication gives up Durability. Without waiting, replicas and replaced primaries give up the session
    /// guarantees.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config_with(&NOT_OFFERED);
        config.mode != Mode::Async && config.session == Session::Wait
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        let config: Config = run.config_with(&NOT_OFFERED);
        if config.mode == Mode::Majority {
            return Box::new(MajorityScene::new(config));
        }
        Box::new(ReplicationScene::new(config))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Post(_) | Msg::Read { .. } => (MessageShape::Triangle, None),
            Msg::Posted(posts) => (MessageShape::Diamond, hue(posts.at.epoch)),
            Msg::Feed { .. } => (MessageShape::Diamond, None),
            Msg::NotPrimary(_) | Msg::Lacks { .. } => (MessageShape::Square, None),
            Msg::Fenced(epoch) => (MessageShape::Square, hue(*epoch)),
            Msg::Append { epoch, .. } | Msg::Copy { epoch, .. } | Msg::Lead(epoch) => {
                (MessageShape::Circle, hue(*epoch))
            }
            Msg::Has { epoch, .. } | Msg::Sealed { epoch, .. } | Msg::Leads(epoch) => (MessageShape::Ring, hue(*epoch)),
            Msg::Seal(epoch) => (MessageShape::Triangle, hue(*epoch)),
        }
    }

    /// Of a server its `epoch`, how many `posts` it shows, the index at which its log `ends`, and how many reads are
    /// `waiting`; of a client how many `posts` it has seen, and how many of its own are `missing`; of m1 the `epoch` and its
    /// `primary`.
    fn detail(node: &Node, names: &Names) -> Value {
        let posts = |feed: &Feed| feed.values().map(|posts| posts.count).sum::<u64>();
        match node {
            Node::Server(server) => json!({
                "epoch": server.epoch,
                "follows": if let Role::Follows(Some(primary)) = server.role { Some(names.of(primary)) } else { None },
                "posts": posts(server.log.feed()),
                "ends": server.log.end().index,
                "waiting": server.waiting.len(),
            }),
            Node::Client(client) => json!({"posts": posts(&client.feed), "missing": client.missing}),
            Node::Monitor(monitor) => {
                json!({"epoch": monitor.epoch, "primary": monitor.primary.map(|primary| names.of(primary))})
            }
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        words::narrate(record, names).counted(MESSAGES)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        request.unless_dropped(matches!(request.state(), Some(Node::Client(_))))
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match note {
            Note::Leads { epoch } => Some(RoleChange::Holds(*epoch)),
            Note::Sealed { .. } => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn damage(context: LabContext<'_, Self>) -> Option<String> {
        let number = context.oracle.metrics().stale_reads;
        (number > 0).then(|| count(number as usize, "stale read"))
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        OPENING_US + world.config().delay_us
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == HISTORY.id {
            history_pane::pane(&panes::transcript(look), look.world.time_us(), look.names)
        } else if id == panes::LAG.id {
            panes::lag(look)
        } else {
            panes::log(look)
        }
    }

    fn transcript(look: LabContext<'_, Self>) -> Option<Transcript> {
        Some(panes::transcript(look))
    }
}
