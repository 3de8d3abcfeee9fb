//! Defines the multi-leader lab: its catalog entry, its setup and its hints.

use lab::prelude::*;

use super::client_model::Editors;
use super::oracle::{LeadersMetrics, LeadersOracle};
use super::purposes::PURPOSES;
use super::scene::LeadersScene;
use super::{
    Bugs, Config, Conflicts, Leader, MergeFunction, Msg, Op, Policy, Timer, Topology, neighbors, panes, words,
};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<LeadersLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

pub(super) fn write(node: &str, title: &str) -> cmd::LabCommand {
    cmd::request(node, Op::Write(title.into()))
}

static INFO: LabInfo = LabInfo {
    id: "multi-leader",
    revision: 3,
    title: "Multi-leader replication",
    listing: ListingInfo {
        family: "Replication",
        summary: "Every server accepts writes, so writes can conflict. Keep siblings, merge the edits, or let the last write win.",
        topics: &[
            "conflict resolution",
            "last write wins",
            "siblings",
            "write conflict",
            "merge",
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
        aliases: &["multi-master", "active-active", "master-master"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("Writes carry version vectors, so servers can detect concurrent ones."),
        bug(Bugs::LWW_WITH_SKEW)
            .ignoring(&["conflicts"])
            .with(&[("conflicts", Setting::number(Conflicts::LastWriteWins as u64))]),
        bug(Bugs::COUNTER_CALLED_VECTOR_CLOCK).ignoring(&["conflicts", "merge"]),
        bug(Bugs::MERGES_BY_UNION).with(&[
            ("conflicts", Setting::number(Conflicts::Merge as u64)),
            ("merge", Setting::number(MergeFunction::Words as u64)),
        ]),
    ],
    params: &[
        param(Config::NODES),
        param(Config::TOPOLOGY),
        param(Config::CONFLICTS),
        param(Config::MERGE),
        param(Config::COPY_AFTER_MS),
        param(Config::WRITE_EVERY_MS),
        LATENCY.by_default_range(20, 60),
        DISK_SYNC,
        DISTANCE,
    ],
    ops: &[op("write", "Edit title", "Writes a new title at this server.")
        .says("change the title to “{0}”")
        .with(&[text("Title", "Welcome", 20)])],
    metrics: LeadersMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "What if two cities edit at once?",
            "Every server is a leader: it accepts a write at once and replicates it later.",
        ),
        actions: &[action("Edit in two cities", || {
            vec![write("n1", "Hat Sale"), write("n2", "Bag Sale"), cmd::set(Config::WRITE_EVERY_MS, 0)]
        })],
        hints: &[
            hint(
                Predicate::Note("conflict"),
                "A write conflict.",
                "Neither author saw the other’s edit. The titles stay as siblings until someone decides.",
            )
            .with_actions(&[action("Decide in New York", || vec![write("n3", "Toy Sale")])]),
            hint(
                Predicate::Given("write"),
                "A new write replaces the titles it has seen.",
                "Could the servers resolve the next conflict by themselves?",
            )
            .once(Predicate::figure_at_most(0, 0))
            .with_actions(&[action("Merge two edits", || {
                vec![
                    cmd::set(Config::CONFLICTS, Conflicts::Merge),
                    cmd::set(Config::MERGE, MergeFunction::Words),
                    write("n1", "Big Toy Sale"),
                    write("n2", "Book Sale"),
                ]
            })]),
            hint(
                Predicate::Note("merged"),
                "The edits were merged.",
                "That takes code that understands the data. Many databases just pick a winner.",
            )
            .once(Predicate::figure_at_most(0, 0))
            .with_actions(&[action("Let the last write win", || {
                vec![
                    cmd::set(Config::CONFLICTS, Conflicts::LastWriteWins),
                    write("n1", "Hat Sale"),
                    write("n2", "Bag Sale"),
                ]
            })]),
            hint(
                Predicate::Note("dropped"),
                "A lost update.",
                "Last write wins discards a saved write, and its author gets no error.",
            )
            .expecting_violation()
            .leads_to("the-later-write-loses"),
        ],
        purposes: PURPOSES,
        workload: Some(action("Edit the title", || vec![write("n2", "Toy Sale")])),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // Generated writes are so far apart that the first conflict is the reader's.
        settings: &[("latency-ms", "130..150"), ("merge", "words"), ("write-every-ms", "12000")],
        speed: 0.2,
        lenses: &[LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&panes::WRITES), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: lab::lenses![LensKind::Pane(&panes::REPLICAS), LensKind::Pane(&panes::WRITES)],
        ..Capabilities::DEFAULT
    },
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 5_000_000;

pub(super) struct LeadersLab;

impl Lab for LeadersLab {
    type Protocol = Leader;
    type Oracle = LeadersOracle;
    type Clients = Editors;

    lab::derived!(narrate, metrics);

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
        run.config::<Config>().policy() != Policy::LastWriteWins
    }

    fn uses_link(world: &World<Leader>, link: LinkContext<'_>) -> bool {
        // Links outside the topology are hidden unless they are cut.
        let (topology, count) = (world.config().topology, world.node_ids().count() as u32);
        let sends =
            |from: usize, to: usize| neighbors(topology, NodeId(from as u32), count).any(|other| other.index() == to);
        topology == Topology::All || link.is_cut || sends(link.a, link.b) || sends(link.b, link.a)
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(LeadersScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Copy { state, .. } => match &state.versions[..] {
                [version] => (MessageShape::Circle, words::author_hue(version.clock.dot.node)),
                _ => (MessageShape::Circle, None),
            },
            Msg::Has(_) => (MessageShape::Ring, None),
        }
    }

    /// The `title` with all siblings, the title as `merged` word by word, the `versions` one by one, and the number of writes
    /// from each server that it has `heard` of.
    fn detail(node: &Leader, names: &Names) -> Value {
        let heard = node.state.heard.entries().map(|(node, count)| (names.of(node).to_owned(), count.into()));
        json!({
            "title": node.state.title(Policy::Keep),
            "merged": node.state.title(Policy::MergeWords),
            "versions": node.state.versions.iter().map(|version| &version.text).collect::<Vec<_>>(),
            "heard": Value::Object(heard.collect()),
        })
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        // The first title is on its way to the other servers.
        match before_first(world, 0, |_, timer| timer == Timer::Write) {
            0 => 0,
            write_us => write_us + world.config().copy_us + 30_000,
        }
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        if id == panes::WRITES.id { panes::writes(look) } else { panes::replicas(look) }
    }
}

#[cfg(test)]
mod tests;
