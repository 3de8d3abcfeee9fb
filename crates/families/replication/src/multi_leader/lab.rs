//! Multi-leader replication, as a lab.

use lab::prelude::*;

use super::oracle::{LeadersMetrics, LeadersOracle};
use super::{Bugs, Config, Conflicts, Leader, Msg, Note, Op, Timer, Topology, neighbours, panes};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<LeadersLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<LeadersLab>(&INFO);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "multi-leader",
    title: "Multi-leader replication",
    aliases: &["multi-master", "active-active", "master-master"],
    family: "Replication",
    summary: "Every server accepts writes and replicates them later. Two writes can conflict, and the later one can lose.",
    topics: &[
        "conflict resolution",
        "last write wins",
        "siblings",
        "version vector",
        "clock skew",
        "lost update",
        "circular replication",
        "ring topology",
        "star topology",
        "multi-region",
        "offline clients",
        "CouchDB",
        "Cassandra",
        "MySQL",
        "PostgreSQL BDR",
        "DynamoDB global tables",
    ],
    prompt: ("Change the title at two servers.", "Each server accepts writes immediately and replicates them later."),
    actions: &[action("Change it at n1 and n2", || {
        vec![
            cmd::request("n1", Op::Write("Home".into())),
            cmd::request("n2", Op::Write("Start".into())),
            cmd::set(Config::WRITE_EVERY_MS, 0),
        ]
    })],
    hints: &[
        hint(
            Trigger::Note("conflict"),
            "A conflict.",
            "The writes were concurrent, so both titles stay until someone decides.",
        )
        .with_actions(&[action("Decide at n3", || vec![cmd::request("n3", Op::Write("Welcome".into()))])]),
        hint(
            Trigger::Given("write"),
            "{who} decides.",
            "Its write replaces the titles it has seen. Many databases pick a winner instead.",
        )
        .with_actions(&[action("Let the last write win", || {
            vec![
                cmd::set(Config::CONFLICTS, Conflicts::LastWriteWins),
                cmd::request("n1", Op::Write("Home".into())),
                cmd::request("n2", Op::Write("Start".into())),
            ]
        })]),
        hint(
            Trigger::Note("dropped"),
            "One of them is gone.",
            "Its author was told it was saved, and nobody is told it was lost.",
        )
        .leads_to("the-later-write-loses"),
    ],
    variants: &[
        correct("Writes carry version vectors, so servers can detect concurrent ones."),
        bug(Bugs::LWW_WITH_SKEW).with(&[("conflicts", Setting::number(Conflicts::LastWriteWins as u64))]),
        bug(Bugs::COUNTER_CALLED_VECTOR_CLOCK),
    ],
    params: &[
        param(Config::NODES),
        param(Config::TOPOLOGY),
        param(Config::CONFLICTS),
        param(Config::COPY_AFTER_MS),
        param(Config::WRITE_EVERY_MS),
        LATENCY.by_default_range(20, 60),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[op("write", "Change title", "Changes the title at this server.").with(&[text("Title", "Welcome", 20)])],
    metrics: LeadersMetrics::IDS,
    speed: 0.1,
    showcase: Showcase {
        commands: || {
            vec![
                cmd::set(Config::WRITE_EVERY_MS, 0).at_ms(0),
                cmd::request("n1", Op::Write("Home".into())).at_ms(100),
                cmd::request("n2", Op::Write("Start".into())).at_ms(500),
                cmd::request("n3", Op::Write("Shop".into())).at_ms(510),
            ]
        },
        from_us: 450_000,
        until_us: 1_400_000,
        still_us: 640_000,
        speed: 0.1,
    },
    lenses: lab::lenses![LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&panes::WRITES)],
    opening_lenses: &[LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&panes::WRITES), LensKind::Checks],
    ..LabInfo::BASE
};

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 5_000_000;

pub(super) struct LeadersLab;

impl Lab for LeadersLab {
    type Protocol = Leader;
    type Oracle = LeadersOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let nodes = config.nodes;
        let names = check::Names::servers(nodes);
        let calm_us = 2_000_000 + u64::from(nodes) * (2 * config.copy_us + 200_000);
        let oracle = LeadersOracle::new(names.clone());
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us),
            ..Setup::new(names, config, oracle, layout::circle(nodes as usize))
        }
    }

    /// Last write wins loses one of two concurrent writes by design.
    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().conflicts != Conflicts::LastWriteWins
    }

    fn decorate_stage(world: &World<Leader>, _: &Names, stage: &mut Stage) {
        let config = world.config();
        let titles: Vec<_> =
            world.node_ids().map(|id| world.node(id).map(|leader| leader.title(config.conflicts))).collect();
        for ((id, node), (title, hue)) in world.node_ids().zip(&mut stage.nodes).zip(titles.iter().zip(hues(&titles))) {
            let (Some(leader), Some(title)) = (world.node(id), title) else { continue };
            node.role = "leader".into();
            (node.remark, node.hue) = (Some(shortened(title)), hue);
            let conflict = leader.state.versions.len() > 1 && config.conflicts == Conflicts::Keep;
            node.label = if conflict { "conflict" } else { "" }.into();
        }
        // Who sends nothing to whom is in the way, unless somebody has cut the link.
        let count = stage.nodes.len() as u32;
        let sends = |from: usize, to: usize| {
            neighbours(config.topology, NodeId(from as u32), count).any(|other| other.index() == to)
        };
        if config.topology != Topology::All {
            stage.links.retain(|link| !link.up() || sends(link.a, link.b) || sends(link.b, link.a));
        }
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Copy { .. } => (MessageShape::Circle, None),
            Msg::Has(_) => (MessageShape::Ring, None),
        }
    }

    /// The `title`, as readers see it; its `versions`, of which there are several in a conflict; how many changes of each server
    /// it has `heard` of.
    fn detail(node: &Leader, names: &Names) -> Value {
        let heard = node.state.heard.entries().map(|(node, count)| (names.of(node).to_owned(), count.into()));
        json!({
            "title": node.title(Conflicts::Keep),
            "versions": node.state.versions.iter().map(|version| &version.text).collect::<Vec<_>>(),
            "heard": Value::Object(heard.collect()),
        })
    }

    fn narrate(record: &Record<Leader>, names: &Names) -> Narration {
        let from = match &record.event {
            Event::Deliver { id, .. } => names.of(id.from),
            _ => "",
        };
        let narration =
            from_notes(record, |note| narrate_note(note, from, names)).unwrap_or_else(|| match &record.event {
                Event::Boot(_) => routine("starts"),
                Event::Deliver { msg: Msg::Has(_), .. } => routine(format!("gets an acknowledgement from {from}")),
                Event::Deliver { .. } => routine(format!("hears nothing new from {from}")),
                Event::Timer { timer: Timer::Copy, .. } => routine("replicates to any neighbour that is behind"),
                Event::Timer { timer: Timer::Check, .. } => routine("checks whether a neighbour is behind"),
                _ => routine("changes nothing"),
            });
        narration.counted(("message", "messages"))
    }

    fn metrics(oracle: &LeadersOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(world: &World<Leader>) -> u64 {
        before_first(world, 20_000, |_, timer| timer == Timer::Write)
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == panes::WRITES.id { panes::writes(look) } else { panes::replicas(look) }
    }
}

fn narrate_note(note: &Note, from: &str, names: &Names) -> Narration {
    match note {
        Note::Wrote(version) => event(format!("accepts the title “{}”", version.text))
            .plural(format!("accept the title “{}”", version.text)),
        Note::CaughtUp => routine(format!("receives writes from {from}")),
        Note::Conflict(first, second) => {
            milestone("finds a conflict").because(format!("“{}” and “{}”", first.text, second.text))
        }
        Note::Dropped { lost, kept } => {
            let (author, text) = (names.of(lost.clock.dot.node), &lost.text);
            milestone(format!("drops “{text}” from {author}, and keeps “{}”", kept.text))
        }
    }
}

#[cfg(test)]
mod tests;
