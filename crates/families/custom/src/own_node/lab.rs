//! The lab: its settings, its variants and the cluster.

#[cfg(test)]
mod tests;

use std::any::Any;

use histories::SERVICES;
use lab::InputError;
use lab::prelude::*;
use view::lens::script;

use super::client_model::ScriptClients;
use super::oracle::{ScriptMetrics, ScriptOracle};
use super::panes::{self, CONSOLE};
use super::purposes::PURPOSES;
use super::scene::ScriptScene;
use super::starters::{self, Template};
use super::{Config, Faults, LOAD_US, Msg, Node, Note, Role, Timer, choice_id, words};
use crate::common::message_shape;

const WITHOUT_CHECK: Entry = Entry::of::<ScriptLab>(&INFO);

/// The lab's entry in the catalog.
pub static ENTRY: Entry = Entry {
    open: |run, seed, commands| {
        sandbox::check_available().map_err(|problem| InputError::new("", problem))?;
        (WITHOUT_CHECK.open)(run, seed, commands)
    },
    ..WITHOUT_CHECK
};

/// Declares the variant of a template. Its texts must not give the bug away.
macro_rules! template {
    ($template:expr, $title:literal, $summary:literal) => {{
        const TEMPLATE: Template = $template;
        const OVERRIDES: &[(&str, Setting)] = &[("workload", Setting::number(TEMPLATE.workload as u64))];
        VariantInfo {
            id: TEMPLATE.id,
            title: $title,
            summary: $summary,
            kind: VariantKind::Bug,
            overrides: OVERRIDES,
            flaw: &[],
            ignored: &[],
        }
    }};
}

static INFO: LabInfo = LabInfo {
    id: "own-node",
    revision: 3,
    title: "Write your own node",
    listing: ListingInfo {
        family: "Your own",
        summary: "Write a node in JavaScript, let a search find its bug, step back through it, and share it as a link.",
        topics: &["javascript", "editor", "gossip glomers", "jepsen", "deterministic simulation testing", "abd"],
        aliases: &["script", "maelstrom"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("The nodes run your script, or else the workload's starter script."),
        template!(
            starters::BROADCAST,
            "broadcast template",
            "This gossip script works on a healthy cluster, but one fault can make it lose a value. Find the bug, then fix it in the editor."
        ),
        template!(
            starters::COUNTER,
            "counter template",
            "This counter is a CRDT with one bug. Find it, then fix it in the editor."
        ),
        template!(
            starters::REGISTER,
            "register template",
            "This register on majorities has one bug. Find it, then fix it in the editor."
        ),
        template!(
            starters::RAFT,
            "Raft template",
            "This key-value store on Raft has one bug. Find it, then fix it in the editor."
        ),
    ],
    params: &[
        param(Config::WORKLOAD),
        param(Config::NODES),
        param(Config::CLIENTS),
        param(Config::REQUEST_EVERY_MS),
        param(Config::RECOVERY_MS),
        param(Config::FAULTS),
        param(Config::CONSISTENCY),
        LATENCY,
        DISK_SYNC,
    ],
    ops: &[op("request", "Send a request", "The client sends the workload's next request now.")
        .for_any_node()
        .sent_to(&["c1", "c2", "c3", "c4"])],
    metrics: ScriptMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Every node runs the script in the editor.",
            "Cut one off and watch it catch up, or let Find a bug try thousands of faults.",
        ),
        actions: &[action("Cut off n1", || vec![cmd::cut("n1", "n2"), cmd::cut("n1", "n3")])],
        hints: &[
            hint(
                Predicate::Given("cut"),
                "Messages on a cut link are lost.",
                "The checks that need a healthy network are suspended until it heals.",
            )
            .with_actions(&[action("Heal the links", || vec![cmd::heal_all()])]),
            hint(
                Predicate::Given("heal-all"),
                "Now the script has to recover.",
                "Find a bug tries many more faults. Open… has four templates with a bug each.",
            )
            .leads_to("own-node"),
        ],
        prompt_allows: &["cut", "partition"],
        purposes: PURPOSES,
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo { speed: 0.1, lenses: &[LensKind::Script, LensKind::Checks], ..OpeningInfo::DEFAULT },
    scenario: ScenarioInfo { speed: 0.1, ..ScenarioInfo::DEFAULT },
    capabilities: Capabilities {
        lenses: &[
            LensKind::Script,
            LensKind::Pane(&CONSOLE),
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Inspector,
            LensKind::SpaceTime,
            LensKind::Wire,
            LensKind::Story,
        ],
        roles: Some(&Roles {
            holder: "leader",
            holds: "",
            seeker: "candidate",
            seeks: "candidate",
            number: "term",
            turning: "Election",
        }),
        ..Capabilities::DEFAULT
    },
};

/// Faults end this long before the load does, so that the cluster has its whole recovery time before the final reads.
const HEALED_EARLY_US: u64 = 200_000;

fn fault_model(config: &Config) -> FaultModel {
    use FaultKind::*;
    let mut kinds = vec![Cut, Partition, LatencySpike, Hold, DropMessage];
    if config.faults != Faults::Network {
        kinds.extend([Crash, Pause, ClockDrift, ClockOffset]);
    }
    if config.faults == Faults::Duplicates {
        kinds.extend([Loss, DuplicateMessage]);
    }
    // The calm is long enough for two requests in a row to time out after the recovery.
    let calm_us = HEALED_EARLY_US + config.recovery_us + config.final_us() + 3 * config.timeout_us() / 2;
    FaultModel { servers: config.servers, ..FaultModel::of(&kinds, LOAD_US - HEALED_EARLY_US, calm_us) }
}

pub(super) struct ScriptLab;

impl Lab for ScriptLab {
    type Protocol = Node;
    type Oracle = ScriptOracle;
    type Clients = ScriptClients;

    lab::derived!(narrate, metrics_field);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let mut config: Config = run.config();
        if let Some(template) = starters::template(run.variant.id).filter(|_| run.source().is_none()) {
            config.workload = template.workload;
        }
        config.source =
            run.source().map_or_else(|| starters::source(config.workload, run.variant.id).into(), Into::into);
        // A service is there if the script has its name as a string.
        let is_used =
            |name: &&str| ['"', '\'', '`'].iter().any(|quote| config.source.contains(&format!("{quote}{name}{quote}")));
        let services: Vec<&str> = SERVICES.into_iter().filter(is_used).collect();
        let names = check::Names::servers_and_clients(config.servers, config.clients);
        let names = services.iter().fold(names, |names, service| names.and(service));
        config.addresses = names.first().map(str::to_owned).collect();
        let (oracle, layout) = (ScriptOracle::new(names.clone(), &config), super::scene::layout(&config));
        Setup { fault_model: fault_model(&config), ..Setup::new(names, config, oracle, layout) }
    }

    /// The starter scripts have fixed timeouts and intervals, and a limited amount of fuel.
    fn is_sound(run: RunConfig<'_>) -> bool {
        let config: Config = run.config();
        let is_fast = run.range(&LATENCY).1 <= 30 && run.range(&DISK_SYNC).1 <= 5;
        is_fast
            && config.faults != Faults::Duplicates
            && config.servers <= 7
            && config.request_us >= 50_000
            && (1_500_000..=3_000_000).contains(&config.recovery_us)
    }

    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(ScriptScene::new(&run.config()))
    }

    fn uses_link(_: &World<Node>, link: LinkContext<'_>) -> bool {
        !link.joins_clients()
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        (message_shape(msg.kind), None)
    }

    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Server(server) => {
                json!({"shown": server.shown(), "error": server.error.as_ref().map(ToString::to_string)})
            }
            Node::Client(_) => json!({}),
            Node::Service(service) => json!({"requests": service.requests}),
        }
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match *note {
            Note::Became(Role::Leader(term)) => Some(RoleChange::Holds(term.into())),
            Note::Became(Role::Candidate(term)) => Some(RoleChange::Seeks(term.into())),
            Note::Became(Role::Follower) => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        before_first(world, 10_000, |_, timer| timer == Timer::NextRequest)
    }

    fn outcome(request: &RequestStep<'_, Node>) -> RequestOutcome {
        // The protocol sends no replies.
        if request.is_ignored() {
            RequestOutcome::Refused("it still waits for the answer to its previous request")
        } else {
            RequestOutcome::Accepted
        }
    }

    fn pane(_: &str, context: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::console(context)
    }

    fn query(
        question: &dyn Any,
        LabContext { world, oracle, names, .. }: LabContext<'_, Self>,
    ) -> Option<Box<dyn Any>> {
        question.downcast_ref::<script::Query>()?;
        let config = world.config();
        let error = oracle.first_error.as_ref().map(|(node, error)| script::Error {
            message: format!("{}: {}", names.of(*node), error.message),
            position: error.position,
        });
        let workload = choice_id(Config::WORKLOAD, config.workload as usize);
        Some(Box::new(script::Script { source: config.source.clone(), workload, error }))
    }
}
