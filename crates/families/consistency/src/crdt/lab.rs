//! Replicated data types as a lab.

use lab::prelude::*;

use super::oracle::{CrdtMetrics, CrdtOracle};
use super::text::LETTERS_MAX;
use super::workload::WORDS;
use super::{Bugs, Config, Msg, Note, Op, Replica, Timer, Type, panes};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<CrdtLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<CrdtLab>(&INFO);

const REPLICAS: PaneInfo = PaneInfo { id: "replicas", title: "Replicas", heading: "What each replica has" };

const POSITION: ArgInfo = ops::number("Position", 0, (0, LETTERS_MAX as i64));
const ITEM: ArgInfo = text("Item", "milk", 20);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "crdt",
    title: "Replicated data types",
    aliases: &["crdts", "conflict-free-replicated-data-types"],
    family: "Consistency",
    summary: "Every replica accepts writes without coordination, even during a partition, and they all converge.",
    topics: &[
        "CRDT",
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
    prompt: ("Type across a partition.", "Cut n1 off from the others. Everyone keeps writing, and nobody waits."),
    actions: &[action("Cut, and type", || {
        vec![
            cmd::partition(&[&["n1"], &["n2", "n3"]]),
            cmd::request("n1", Op::Insert(0, "milk ".into())),
            cmd::request("n2", Op::Insert(0, "eggs ".into())),
        ]
    })],
    hints: &[
        hint(Trigger::Given("partition"), "Two texts.", "Each side sees only its own edits. Now heal the partition.")
            .with_actions(&[action("Heal", || vec![cmd::heal_all()])]),
        hint(
            Trigger::Given("heal-all"),
            "The texts merge.",
            "No vote, no leader: each letter points to the one it follows. Now try a register.",
        )
        .with_actions(&[action("Write a register twice", || {
            vec![
                cmd::set(Config::TYPE, Type::Register),
                cmd::request("n1", Op::Write("red".into())),
                cmd::request("n2", Op::Write("blue".into())),
            ]
        })]),
        hint(
            Trigger::Given("write"),
            "One of two is lost.",
            "Replicas converge on the later write and silently drop the other.",
        )
        .leads_to("equal-without-asking"),
    ],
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
    ],
    ops: &[
        op("insert", "Type", "Types something into the replica’s text.")
            .with(&[POSITION, ops::typed("Text", "milk ", 200)]),
        op("delete", "Delete", "Deletes letters from the replica’s text.")
            .with(&[POSITION, ops::number("Letters", 1, (1, LETTERS_MAX as i64))]),
        op("add", "Add to counter", "Adds to the counter; a negative number is subtracted.").with(&[ops::number(
            "Amount",
            5,
            (-1_000, 1_000),
        )]),
        op("add-item", "Add to set", "Adds an item to the set.").with(&[ITEM]),
        op("remove-item", "Remove from set", "Removes an item from the set.").with(&[ITEM]),
        op("write", "Write register", "Replaces the value of the register.").with(&[text("Value", "red", 20)]),
    ],
    metrics: CrdtMetrics::IDS,
    speed: 0.1,
    showcase: Showcase {
        commands: || {
            vec![
                cmd::set(Config::UPDATE_EVERY_MS, 0).at_ms(0),
                cmd::request("n1", Op::Insert(0, "tea ".into())).at_ms(100),
                cmd::partition(&[&["n1"], &["n2", "n3"]]).at_ms(400),
                cmd::request("n1", Op::Insert(0, "milk ".into())).at_ms(500),
                cmd::request("n2", Op::Insert(4, "eggs ".into())).at_ms(600),
                cmd::heal_all().at_ms(1_000),
            ]
        },
        from_us: 400_000,
        until_us: 1_800_000,
        still_us: 800_000,
        speed: 0.2,
    },
    lenses: lab::lenses![LensKind::Pane(&REPLICAS)],
    opening_lenses: &[LensKind::Pane(&REPLICAS), LensKind::Checks],
    ..LabInfo::BASE
};

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 4_000_000;

/// People use all types at once.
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

    fn decorate_stage(world: &World<Replica>, _: &Names, stage: &mut Stage) {
        let shown = world.config().shown;
        let values: Vec<_> = world.node_ids().map(|id| world.node(id).map(|replica| replica.value(shown))).collect();
        for ((id, node), (value, hue)) in world.node_ids().zip(&mut stage.nodes).zip(values.iter().zip(hues(&values))) {
            let (Some(replica), Some(value)) = (world.node(id), value) else { continue };
            node.role = "replica".into();
            node.remark = Some(shortened(value));
            node.hue = hue;
            let waiting = replica.text.as_ref().map_or(0, |text| text.waiting());
            if waiting > 0 && shown == Type::Text {
                node.label = format!("{waiting} held");
            }
        }
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::State { .. } => (MessageShape::Circle, None),
            Msg::Edits(_) | Msg::Text(_) => (MessageShape::Diamond, None),
        }
    }

    fn carries(msg: &Msg) -> Option<u32> {
        match msg {
            Msg::Edits(edits) if edits.len() > 1 => Some(edits.len() as u32),
            _ => None,
        }
    }

    /// What it shows: `text`, `counter`, `set` and `register`; how many edits of the text are `waiting`; how many updates of
    /// each replica it has `received`, those of the text not counted, and how many `edits` of the text.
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

    fn narrate(record: &Record<Replica>, names: &Names) -> Narration {
        let from = match &record.event {
            Event::Deliver { id, .. } => names.of(id.from),
            _ => "",
        };
        from_notes(record, |note| narrate_note(note, from))
            .unwrap_or_else(|| narrate_event(record, from))
            .counted(("gossip message", "gossip messages"))
    }

    fn metrics(oracle: &CrdtOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(world: &World<Replica>) -> u64 {
        before_first(world, 20_000, |_, timer| timer == Timer::Update)
    }

    fn pane(_: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        panes::replicas(look)
    }
}

fn narrate_event(record: &Record<Replica>, from: &str) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { .. } => routine(format!("hears nothing new from {from}")),
        Event::Timer { timer: Timer::Gossip, .. } => routine("sends its state to another replica"),
        _ => routine("changes nothing"),
    }
}

fn narrate_note(note: &Note, from: &str) -> Narration {
    match note {
        Note::Did(op) => narrate_update(op),
        Note::Refused => {
            event("changes nothing").plural("change nothing").because("there is nothing to delete, or no room")
        }
        Note::Heard { concurrent: true } => event(format!("merges concurrent updates from {from}"))
            .plural(format!("merge concurrent updates from {from}")),
        Note::Heard { .. } => routine(format!("receives updates from {from}")),
        Note::Waits => {
            event("holds an edit back").plural("hold an edit back").because("it depends on one that has not arrived")
        }
        Note::Replaced { .. } => event(format!("replaces its value with a later one from {from}"))
            .plural(format!("replace their values with a later one from {from}")),
    }
}

fn narrate_update(op: &Op) -> Narration {
    event(match op {
        Op::Insert(_, text) => format!("types “{}”", text.trim()),
        Op::Delete(at, 1) => format!("deletes the letter at position {at}"),
        Op::Delete(at, count) => format!("deletes {count} letters at position {at}"),
        Op::Add(amount) => format!("adds {amount} to the counter"),
        Op::AddItem(item) => format!("adds “{item}” to the set"),
        Op::RemoveItem(item) => format!("removes “{item}” from the set"),
        Op::Write(value) => format!("writes “{value}” to the register"),
    })
}

#[cfg(test)]
mod tests;
