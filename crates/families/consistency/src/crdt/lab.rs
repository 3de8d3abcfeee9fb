//! The CRDT lab: its catalog entry, guide, settings and operations.

use lab::prelude::*;

use super::client_model::Editors;
use super::oracle::{CrdtMetrics, CrdtOracle};
use super::purposes::{PURPOSES, WORKLOAD};
use super::scene::CrdtScene;
use super::text::LETTERS_MAX;
use super::workload::WORDS;
use super::{Bugs, Config, Msg, Op, Replica, Ret, Timer, Type, panes, words};

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<CrdtLab>(&INFO);

/// The times for which the scene shows an event.
pub(super) const PACE: Pace = Pace::of(&INFO);

const REPLICAS: PaneInfo = PaneInfo { id: "replicas", title: "Replicas", heading: "Replica values and metadata" };

const POSITION: ArgInfo = ops::number("Position", 0, (0, LETTERS_MAX as i64));
const ITEM: ArgInfo = text("Item", "milk", 20);

const ALL_EDITS_ARE_EVERYWHERE: Predicate = Predicate::figure_at_most(0, 0);

/// The stage draws each value once, below its replica, with an ID on each word.
pub(super) const LARGE_VALUES: ParamInfo = display_option("large-values", "Draw values large", false);

static INFO: LabInfo = LabInfo {
    id: "crdt",
    revision: 2,
    title: "CRDTs",
    listing: ListingInfo {
        family: "Consistency",
        summary: "Conflict-free replicated data types: every replica accepts writes, even offline, and they all converge.",
        topics: &[
            "CRDT",
            "replicated data types",
            "convergence",
            "causal delivery",
            "tombstones",
            "strong eventual consistency",
            "collaborative editing",
            "offline first",
            "local first",
            "merge conflicts",
            "last write wins",
            "lost update",
            "RGA",
            "OR-set",
            "PN-counter",
            "G-counter",
            "LWW-register",
            "Yjs",
            "Automerge",
            "Riak",
            "Redis Enterprise",
        ],
        aliases: &["crdts", "conflict-free-replicated-data-types"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        correct("States merge in any order, and text edits wait for the edits they depend on."),
        bug(Bugs::COUNTER_BY_LAST_WRITE).with(&[("type", Setting::number(Type::Counter as u64))]),
        bug(Bugs::SET_WITHOUT_TAGS).with(&[("type", Setting::number(Type::Set as u64))]),
        bug(Bugs::RGA_WITHOUT_CAUSALITY),
    ],
    params: &[
        param(Config::TYPE),
        param(Config::NODES),
        param(Config::UPDATE_EVERY_MS),
        param(Config::GOSSIP_EVERY_MS),
        LATENCY.by_default_range(20, 60),
        DISK_SYNC,
        DISTANCE,
        param(Config::OWN_WORDS),
        LARGE_VALUES,
    ],
    ops: &[
        op("insert", "Type", "Inserts text into the replica’s text.")
            .says("type “{1}” at position {0}")
            .with(&[POSITION, ops::typed("Text", "milk ", 200)]),
        op("delete", "Delete", "Deletes letters from the replica’s text.")
            .says("delete {1 letter} at position {0}")
            .with(&[POSITION, ops::number("Letters", 1, (1, LETTERS_MAX as i64))]),
        op("add", "Add to counter", "Adds to the counter; a negative number is subtracted.")
            .says("add {0} to the counter")
            .with(&[ops::number("Amount", 5, (-1_000, 1_000))]),
        op("add-item", "Add to set", "Adds an item to the set.").says("add “{0}” to the set").with(&[ITEM]),
        op("remove-item", "Remove from set", "Removes an item from the set.")
            .says("remove “{0}” from the set")
            .with(&[ITEM]),
        op("write", "Write register", "Replaces the value of the register.")
            .says("write “{0}” to the register")
            .with(&[text("Value", "red", 20)]),
    ],
    metrics: CrdtMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "CRDTs merge edits without a server.",
            "Three people each keep a copy of one shopping list. What if two edit?",
        ),
        actions: &[action("Alice and Bob type", || {
            vec![
                cmd::set(Config::TYPE, Type::Text),
                cmd::set(Config::UPDATE_EVERY_MS, 0),
                cmd::request("n1", Op::Insert(0, "milk ".into())),
                cmd::request("n2", Op::Insert(0, "eggs ".into())),
            ]
        })
        .then_watch("At the same moment, Alice adds milk and Bob adds eggs. Each sends the edit around.")],
        hints: &[
            hint(
                Predicate::Note("merged"),
                "Every copy has both edits, in the same order.",
                "Each edit has a unique ID, and every copy puts the higher ID first. And offline?",
            )
            .once(ALL_EDITS_ARE_EVERYWHERE)
            .with_actions(&[action("Cut Alice off and type", || {
                vec![
                    cmd::request("n1", Op::Insert(0, "tea ".into())),
                    cmd::request("n2", Op::Insert(0, "jam ".into())),
                    // Comes last, so that the next hint waits for the user. The edits are still being written to disk.
                    cmd::partition(&[&["n1"], &["n2", "n3"]]),
                ]
            })]),
            hint(
                Predicate::Given("partition"),
                "Alice is offline, and the copies differ.",
                "She added tea while Bob added jam. Nobody had to wait. Whose edit will survive?",
            )
            .with_actions(&[action("Reconnect Alice", || vec![cmd::heal_all()])
                .then_watch("The copies exchange their edits. Watch the three lists.")]),
            hint(
                Predicate::Note("merged"),
                "The copies are equal again, and no edit is lost.",
                "Copies of a conflict-free replicated data type (CRDT) always converge. And one value?",
            )
            .once(ALL_EDITS_ARE_EVERYWHERE)
            .with_actions(&[action("Pick a shopping day", || {
                vec![
                    cmd::set(Config::TYPE, Type::Register),
                    cmd::request("n1", Op::Write("Mon".into())),
                    cmd::request("n2", Op::Write("Fri".into())),
                ]
            })
            .then_watch("Alice picks Monday while Bob picks Friday. Which day will the copies keep?")]),
            hint(
                Predicate::Note("replaced"),
                "The copies agree, but one value can keep only one edit.",
                "This CRDT’s rule is last write wins. If two are equally new, the author’s ID decides.",
            )
            .once(ALL_EDITS_ARE_EVERYWHERE)
            .leads_to("equal-without-asking"),
        ],
        purposes: PURPOSES,
        workload: Some(WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        // A word that two replicas generate would look like a faulty merge.
        settings: &[("latency-ms", "130..150"), ("update-every-ms", "0"), ("own-words", "on"), ("large-values", "on")],
        speed: 0.2,
        lenses: &[LensKind::Pane(&REPLICAS), LensKind::Checks],
        ..OpeningInfo::DEFAULT
    },
    scenario: super::scenario::SCENARIO,
    capabilities: Capabilities { lenses: lab::lenses![LensKind::Pane(&REPLICAS)], ..Capabilities::DEFAULT },
};

/// The time for which a sweep injects faults.
const CHAOS_US: u64 = 4_000_000;

/// A sweep's updates, which cover all four types.
const UPDATES: PlannedOps<Op> = PlannedOps {
    interval_us: 80_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream: &mut Stream, nodes| {
        let node = NodeId(stream.range(0, u64::from(nodes.max(1)) - 1) as u32);
        let (at, word) = (stream.range(0, 20), WORDS[stream.range(0, 2) as usize].to_owned());
        let op = match stream.range(0, 8) {
            0..=2 => Op::Insert(at, word),
            3 => Op::Delete(at, 3),
            4 => Op::Add(at as i64 - 5),
            5 | 6 => Op::AddItem(word),
            7 => Op::RemoveItem(word),
            _ => Op::Write(word),
        };
        Some(Command::Request { node, op })
    },
};

pub(super) struct CrdtLab;

impl Lab for CrdtLab {
    type Protocol = Replica;
    type Oracle = CrdtOracle;
    type Clients = Editors;

    lab::derived!(narrate, metrics);

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let nodes = config.nodes;
        let names = check::Names::servers(nodes);
        // Long enough for everybody to send their state to everybody three times.
        let calm_us = 3 * u64::from(nodes) * config.gossip_us + 3_000_000;
        let oracle = CrdtOracle::new(names.clone());
        Setup {
            fault_model: FaultModel::of(&FaultKind::ALL, CHAOS_US, calm_us),
            planned_ops: vec![UPDATES],
            ..Setup::new(names, config, oracle, layout::circle(nodes as usize))
        }
    }

    fn scene_model(_: RunConfig<'_>) -> Box<dyn SceneModel<Self>> {
        Box::new(CrdtScene::new())
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::State { .. } => (MessageShape::Circle, None),
            Msg::Edits(_) | Msg::Text(_) => (MessageShape::Diamond, None),
        }
    }

    /// The four values, the number of `waiting` edits, and two version vectors: `edits` for the text and `received` for the rest.
    fn detail(node: &Replica, names: &Names) -> Value {
        let vector = |of: Type| -> Value {
            let entries = node.received(of).entries();
            Value::Object(entries.map(|(node, count)| (names.of(node).to_owned(), count.into())).collect())
        };
        json!({
            "text": node.value(Type::Text),
            "counter": node.state.count(),
            "set": node.state.items().collect::<Vec<_>>(),
            "register": node.value(Type::Register),
            "waiting": node.text.as_ref().map_or(0, |text| text.waiting()),
            "received": vector(Type::Counter),
            "edits": vector(Type::Text),
        })
    }

    fn opening_us(LabContext { world, .. }: LabContext<'_, Self>) -> u64 {
        // The page opens with the first update on its way.
        let first_us = before_first(world, 0, |_, timer| timer == Timer::Update);
        if world.config().update_us == 0 { first_us } else { first_us + 50_000 }
    }

    fn outcome(request: &RequestStep<'_, Replica>) -> RequestOutcome {
        match (request.reply, request.op) {
            (Some(Ret::Refused), Op::Insert(..)) => RequestOutcome::Refused("it has no text yet, or no room for more"),
            (Some(Ret::Refused), Op::Delete(..)) => RequestOutcome::Refused("there is nothing to delete there"),
            (Some(Ret::Refused), _) => RequestOutcome::Refused("the set is full"),
            _ => request.accepted(),
        }
    }

    fn pane(_: &str, look: LabContext<'_, Self>, _: &PaneQuery) -> Pane {
        panes::replicas(look)
    }
}

#[cfg(test)]
mod tests;
