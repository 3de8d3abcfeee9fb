//! PBFT, as a lab.

use lab::prelude::*;

use super::client::FIRST_PAYMENT_US;
use super::client_model::{Payments, recovery_us};
use super::oracle::{PbftMetrics, PbftOracle};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::{self, PbftScene};
use super::{Bugs, Config, Msg, Node, Note, Op, Payee, panes, words};

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry::of::<PbftLab>(&INFO);

pub(super) const PACE: Pace = Pace::of(&INFO);

/// A traitor in a scenario needs payments to lie about.
const PAYMENTS: &[(&str, &str)] = &[("pay-every-ms", "300")];

const TO_AND_NUMBER: &[ArgInfo] = &[node("To", "n4"), ops::number("Sequence number", 1, (1, NUMBER_MAX))];

static INFO: LabInfo = LabInfo {
    id: "pbft",
    title: "Byzantine faults: PBFT",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "You are the traitor: tell your peers different things. Three honest replicas still agree, and replace you.",
        topics: &[
            "Byzantine fault tolerance",
            "Byzantine generals",
            "consensus",
            "traitor",
            "equivocation",
            "view change",
            "3f+1",
            "Castro and Liskov",
        ],
        aliases: &["byzantine", "bft"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Any two quorums share an honest replica, as long as fewer than a third are traitors."),
        // Of four replicas, a majority is a proper quorum.
        bug(Bugs::MAJORITY_QUORUM).with(&[("nodes", Setting::number(5))]),
        bug(Bugs::NO_COMMIT_PHASE),
        bug(Bugs::TRUSTS_ONE_REPLY),
    ],
    params: &[
        param(Config::NODES),
        param(Config::CLIENTS),
        param(Config::PAY_EVERY_MS),
        param(Config::TIMEOUT_MS),
        LATENCY.by_default_range(25, 30),
        DISK_SYNC,
        params::IN_ORDER.by_default(1),
    ],
    ops: &[
        op("pay", "Pay Bob", "The client asks the replicas to pay Bob $10.").for_any_node().sent_to(&["c"]),
        op("lie-to-peers", "Lie to peers", "The replica tells some of its peers to pay Eve instead.").fault(),
        op("lie-to-clients", "Lie to clients", "The replica tells clients that Bob has nothing.").fault(),
        op("stay-silent", "Stay silent", "The replica sends nothing.").fault(),
        op("be-honest", "Be honest", "The replica follows the protocol again. It still counts as one of the traitors.")
            .says("turn honest"),
        op(
            "forge",
            "Forge a request",
            "The replica proposes to pay Eve in a client’s name, without that client’s signature.",
        )
        .fault(),
        op("fake-pre-prepare", "Fake a pre-prepare", "The replica proposes to one peer to pay Eve.")
            .says("send {0} a fake pre-prepare with sequence number {1}")
            .with(TO_AND_NUMBER)
            .fault(),
        op("fake-prepare", "Fake a prepare", "The replica sends one peer a prepare for paying Eve.")
            .says("send {0} a fake prepare with sequence number {1}")
            .with(TO_AND_NUMBER)
            .fault(),
        op("fake-commit", "Fake a commit", "The replica sends one peer a commit for paying Eve.")
            .says("send {0} a fake commit with sequence number {1}")
            .with(TO_AND_NUMBER)
            .fault(),
        op("fake-reply", "Fake a reply", "The replica tells one client that Bob has nothing.")
            .says("send a fake reply to client {0}")
            .with(&[ops::number("Client", 1, (1, 2)).at_most("clients")])
            .fault(),
    ],
    metrics: PbftMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "You are the primary. Can you make the others disagree?",
            "Lie to them, or long-press a message to change it.",
        ),
        actions: &[action("Tell them different things", || vec![cmd::request(cmd::LEADER, Op::LieToPeers)])
            .then_watch("Watch what you tell each of them about the next payment.")],
        hints: &[
            hint(
                Predicate::Note("equivocated"),
                "As the traitor, you told them different things.",
                "They compare notes. Only one version can get a quorum.",
            ),
            hint(
                Predicate::Note("exposed"),
                "{who} has caught you.",
                "You signed two requests with one number, and it shows both to the others.",
            ),
            hint(
                Predicate::Note("became-primary"),
                "{who} replaces you as the primary.",
                "That is a view change. Can you at least fool the client?",
            )
            .with_actions(&[action("Lie to the client", || vec![cmd::request("n1", Op::LieToClients)])]),
            hint(
                Predicate::Note("replies-differ"),
                "Your reply is outvoted.",
                "The client waits for more matching replies than there can be traitors.",
            )
            .within_ms(1_500)
            .leads_to("byzantine-explained"),
        ],
        prompt_allows: &["pay"],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: &[("clients", "1"), ("pay-every-ms", "300")],
        names: CITIES,
        speed: 0.06,
        lenses: &[LensKind::Pane(&panes::LOGS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: ScenarioInfo {
        settings: &[("clients", "1"), ("pay-every-ms", "300")],
        speed: 0.06,
        traffic: &["pay-every-ms"],
        needs_load: true,
        nouns: "payment|request",
        phrases: &[
            Phrase::new("lie to clients|lie to client", "lie-to-clients").sets(PAYMENTS),
            Phrase::new("lie to peers|lie|equivocate|betray", "lie-to-peers").sets(PAYMENTS),
            Phrase::new("stay silent|go silent", "stay-silent").sets(PAYMENTS),
        ],
        lines: &[("fake a reply", "c1 pay, then n1 fake-reply 1")],
        events: &[("caught|exposed", "exposed"), ("new view|enters a new view", "entered-view")],
        states: &[("traitor|a traitor|byzantine", "traitor"), ("honest", "honest"), ("changing view", "changing-view")],
        ..ScenarioInfo::DEFAULT
    },
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::LOGS)],
        roles: Some(&Roles {
            holder: "primary",
            holds: "",
            seeker: "backup",
            seeks: "changes view",
            number: "view",
            turning: "View change",
        }),
        ..Capabilities::DEFAULT
    },
    ..LabInfo::BASE
};

/// Draws a traitor's next move in a sweep.
fn betray(node: NodeId, stream: &mut Stream, nodes: u32) -> Command<Op> {
    let (to, seq) = (NodeId(stream.range(0, u64::from(nodes) - 1) as u32), stream.range(1, 12));
    let op = match stream.range(0, 11) {
        0 => Op::StaySilent,
        1 => Op::BeHonest,
        2 => Op::FakePrePrepare(to, seq),
        3 => Op::FakePrepare(to, seq),
        4 => Op::FakeCommit(to, seq),
        5 | 6 => Op::LieToClients,
        7 => Op::Forge,
        8 => Op::FakeReply(1),
        _ => Op::LieToPeers,
    };
    Command::Request { node, op }
}

/// Plans extra payments, and f traitors. They are the first primaries, and backups after that.
fn planned_ops(config: &Config, until_us: u64) -> Vec<PlannedOps<Op>> {
    let plan = |next| PlannedOps { interval_us: config.timeout_us / 3, until_us, swarm: false, next };
    let mut plans = vec![
        plan(|_, nodes| Some(Command::Request { node: NodeId(nodes - 1), op: Op::Pay })),
        plan(|stream, nodes| Some(betray(NodeId(0), stream, nodes))),
        plan(|stream, nodes| Some(betray(NodeId(1), stream, nodes))),
        plan(|stream, nodes| Some(betray(NodeId(2), stream, nodes))),
    ];
    plans.truncate(1 + config.f());
    plans
}

pub(super) struct PbftLab;

impl Lab for PbftLab {
    type Protocol = Node;
    type Oracle = PbftOracle;
    type Clients = Payments;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(config.nodes, config.clients);
        let mut layout = layout::circle(config.nodes as usize);
        layout.extend(layout::corners(config.clients as usize));
        let (chaos_us, oracle) = (10 * config.timeout_us, PbftOracle::new(names.clone(), config.nodes));
        Setup {
            fault_model: FaultModel {
                servers: config.nodes,
                interval_us: config.timeout_us,
                ..FaultModel::of(&FaultKind::ALL, chaos_us, recovery_us(&config) * 5 / 4)
            },
            planned_ops: planned_ops(&config, chaos_us),
            ..Setup::new(names, config, oracle, layout)
        }
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(PbftScene::new(&run.config()))
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        scene::message_look(msg)
    }

    /// For a replica: its `view` and `behavior`, the last `executed` and `stable` numbers, and the balances of `bob` and `eve`. For
    /// a client: its `unfinished` payments, and the balance of `bob` that it believes.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Replica(replica) => json!({
                "view": replica.promises.view,
                "behavior": replica.behavior.name(),
                "executed": replica.bank.seq,
                "stable": replica.promises.stable.seq,
                "bob": replica.bank.balances.get(&Payee::Bob).unwrap_or(&0),
                "eve": replica.bank.balances.get(&Payee::Eve).unwrap_or(&0),
            }),
            Node::Client(client) => {
                json!({"unfinished": client.unfinished, "bob": client.accepted.map(|it| it.balance)})
            }
        }
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match *note {
            Note::BecamePrimary(view) => Some(RoleChange::Holds(view)),
            Note::ViewChange(view) => Some(RoleChange::Seeks(view)),
            Note::EnteredView(_) => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn damage(LabContext { oracle, .. }: LabContext<'_, Self>) -> Option<String> {
        match (oracle.diverged.len(), oracle.metrics.wrong_results as usize) {
            (0, 0) => None,
            (0, results) => Some(count(results, "false result") + " believed"),
            (replicas, _) => Some(count(replicas, "honest replica") + " diverged"),
        }
    }

    fn opening_us(_: LabContext<'_, Self>) -> u64 {
        2 * FIRST_PAYMENT_US
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        let is_client = request.state().and_then(Node::client).is_some();
        match request.op {
            Op::Pay => request.accepted(),
            _ if is_client => RequestOutcome::Refused("only a replica can be a traitor"),
            Op::FakeReply(_) => request.unless_ignored("it has executed no request of that client"),
            Op::FakePrePrepare(..) | Op::FakePrepare(..) | Op::FakeCommit(..) => {
                request.unless_ignored("a replica cannot lie to itself")
            }
            Op::Forge => request.accepted(),
            Op::BeHonest => request.unless_ignored("it is honest already"),
            Op::LieToPeers | Op::LieToClients | Op::StaySilent => request.unless_ignored("it does that already"),
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::logs(context)
    }
}

#[cfg(test)]
mod tests;
