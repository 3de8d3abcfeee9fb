//! Failover between regions, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::prelude::*;
use view::pane::{Block, Column, Item, Mark, Pattern, Row, Table, time};

use super::oracle::{FailoverOracle, METRICS, Move};
use super::{Bugs, CLIENTS, Config, Head, Msg, Node, Note, Op, REGIONS, ROUTER, SERVERS, Store, Timer};
use crate::common::{self, CALLS, FAILS, SLOW, WORKS};
use crate::services::Service;

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<FailoverLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<FailoverLab>(&INFO);

const STORES: PaneInfo = PaneInfo { id: "regions", title: "Regions", heading: "What each region has" };

/// Where regions are.
const PLACES: [&str; REGIONS.len()] = ["Frankfurt", "Virginia", "Singapore"];

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "failover",
    revision: 2,
    title: "Failover",
    aliases: &["region-failover", "fail-over"],
    family: "Resilience",
    summary: "When the first region is down another one takes over, and writes that were not copied yet are lost.",
    topics: &[
        "multi-region",
        "disaster recovery",
        "asynchronous replication",
        "RPO",
        "RTO",
        "health check",
        "grey failure",
        "flapping",
        "hysteresis",
        "Route 53",
    ],
    prompt: (
        "Crash n2.",
        "It takes all writes, and copies them to n3 and n4 twice a second. See what becomes of the last ones.",
    ),
    actions: &[
        action("Crash n2", || vec![cmd::crash("n2")]),
        action("Make n2 fail", || vec![cmd::request("n2", Op::Be(Service::Fails))]),
    ],
    hints: &[
        hint(
            Trigger::Note("failed-over"),
            "{new} has taken over.",
            "It lacks the last writes of n2. Reads went on all the time.",
        )
        .with_actions(&[action("Bring n2 back", || {
            vec![cmd::restart("n2"), cmd::request("n2", Op::Be(Service::Works))]
        })]),
        hint(Trigger::Note("hands-over"), "n2 is healthy again.", "n1 rejects writes until n2 has all of them."),
        hint(Trigger::Note("failed-back"), "n2 is the primary again.", "This time no write was lost.")
            .leads_to("data-or-time"),
    ],
    variants: &[
        correct("Each region has a share of the deadline, and only several checks in a row change the primary."),
        bug(Bugs::PRIMARY_EATS_DEADLINE),
        bug(Bugs::FLAPPING),
    ],
    params: &[
        live(params::number("call-every-ms", "Interval of requests", 50, (10, 60_000), "ms")),
        params::number("deadline-ms", "Deadline of a request", 900, (30, 60_000), "ms"),
        live(params::number("check-every-ms", "Interval of health checks", 500, (50, 60_000), "ms")),
        live(switch("deep-checks", "Checks do what calls do", true)),
        live(params::number("failures", "Failed checks to fail over", 3, (1, 1_000), "")),
        live(params::number("successes", "Passed checks to go back", 6, (1, 1_000), "")),
        live(params::number("copy-every-ms", "Interval of copies", 500, (10, 60_000), "ms")),
        LATENCY,
        DISTANCE.by_default(200),
    ],
    ops: &[
        op("write", "Write", "A client writes something.").of_anybody(),
        op("read", "Read", "A client reads something.").of_anybody(),
        FAILS,
        SLOW,
        WORKS,
    ],
    metrics: &METRICS,
    speed: 0.3,
    roles: Some(&Roles {
        holder: "primary",
        holds: "",
        seeker: "next primary",
        seeks: "next primary",
        number: "epoch",
        turning: "Failover",
    }),
    showcase: Showcase {
        commands: || vec![cmd::crash("n2").at_ms(1_900)],
        from_us: 1_600_000,
        until_us: 4_400_000,
        still_us: 3_900_000,
        speed: 0.4,
    },
    lenses: lab::lenses![LensKind::Pane(&STORES), LensKind::Pane(&CALLS)],
    opening_lenses: &[LensKind::Pane(&STORES), LensKind::Pane(&CALLS), LensKind::Checks],
    ..LabInfo::BASE
};

/// Where it opens, in µs: by then something has been written and copied.
const OPENING_US: u64 = 1_300_000;

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 14_000_000;

/// Regions fail, slow down, and recover.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 2_000_000,
    until_us: CHAOS_US,
    swarm: true,
    next: |stream, _| {
        let node = REGIONS[stream.range(0, 2) as usize];
        Some(Command::Request { node, op: Op::Be(Service::any(stream)) })
    },
};

pub(super) struct FailoverLab;

impl Lab for FailoverLab {
    type Protocol = Node;
    type Oracle = FailoverOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let names = check::Names::servers_and_clients(SERVERS, CLIENTS);
        let config = Config { bugs: run.bugs(), ..run.config() };
        // A map: clients and n1 are in Europe, and latency grows with distance.
        let layout = [(330, 250), (415, 345), (95, 390), (545, 500), (215, 170), (330, 130), (445, 170)];
        let layout = layout.map(|(x, y)| layout::Point { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 8_000_000),
            planned_ops: vec![CHANGES],
            ..Setup::new(names.clone(), config, FailoverOracle::new(names), layout)
        }
    }

    /// Shallow checks cannot see a gray failure, so writes need not recover.
    fn is_sound(run: RunConfig<'_>) -> bool {
        run.config::<Config>().deep_checks
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let router = world.node(ROUTER).and_then(Node::router);
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = id.0 >= SERVERS;
            match world.node(id) {
                Some(Node::Router(router)) => {
                    node.role = "router".into();
                    node.label = router.hand_over.map_or("", |_| "no writes").into();
                }
                Some(Node::Region(region)) => {
                    let place = id.index() - REGIONS[0].index();
                    node.role = if region.leads { "primary" } else { "fallback" }.into();
                    node.hue = hue(region.store.epoch);
                    node.in_charge = region.leads;
                    let next = |head: Head| head.is_moving().then_some(head.next);
                    node.contends = !region.leads
                        && router.is_some_and(|router| {
                            router.hand_over.map(|hand_over| hand_over.to).or(next(router.head)) == Some(place)
                        });
                    let so = match region.so {
                        Service::Works => "",
                        Service::Fails => ", fails",
                        Service::Slow(_) => ", slow",
                    };
                    node.remark = Some(format!("{} · {} writes{so}", PLACES[place], region.store.writes));
                }
                Some(Node::Client(client)) => {
                    (node.role, node.label) = ("client".into(), client.0.map_or("", |last| last.name()).into());
                }
                None => {}
            }
        }
        // Clients talk to n1 only.
        stage.links.retain(|link| link.a == ROUTER.index() || link.b < SERVERS as usize);
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request { .. } | Msg::Call { .. } => (MessageShape::Triangle, None),
            Msg::Response { outcome: Outcome::Succeeded } | Msg::Result { ok: true, .. } => {
                (MessageShape::Diamond, None)
            }
            Msg::Response { .. } | Msg::Result { .. } | Msg::Health { ok: false, .. } => (MessageShape::Square, None),
            Msg::Check(_) | Msg::CopyNow => (MessageShape::Circle, None),
            Msg::Health { .. } => (MessageShape::Ring, None),
            Msg::TakeOver(epoch) => (MessageShape::Triangle, hue(*epoch)),
            Msg::TakesOver(store) => (MessageShape::Diamond, hue(store.epoch)),
            Msg::Copy(store) => (MessageShape::Circle, hue(store.epoch)),
        }
    }

    /// Of n1 which region is the `primary`; of a region how it `is`, whether it `leads`, in which `epoch`, and how many
    /// `writes` it has; of a client its `last` outcome.
    fn detail(node: &Node, names: &Names) -> Value {
        match node {
            Node::Router(router) => json!({"primary": names.of(REGIONS[router.head.primary])}),
            Node::Region(region) => {
                let Store { epoch, writes } = region.store;
                json!({"is": region.so.name(), "leads": region.leads, "epoch": epoch, "writes": writes})
            }
            Node::Client(client) => json!({"last": client.0.map(|last| last.name())}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        let otherwise = |me: &str| match &record.event {
            Event::Boot(_) => format!("{me} starts"),
            Event::Deliver { id, msg } => format!("{me} hears from {}: {}", names.of(id.from), msg.name()),
            Event::Timer { timer: Timer::Request, .. } => format!("{me} sends a request"),
            Event::Timer { timer: Timer::Check, .. } => format!("{me} checks all regions"),
            Event::Timer { timer: Timer::TimeOut(_), .. } => format!("{me} asks another region"),
            Event::Timer { timer: Timer::Copy, .. } => format!("{me} copies its writes to the other regions"),
            Event::Timer { .. } => format!("{me} answers a call"),
            _ => format!("{me} cannot do that"),
        };
        let text = told(record, names, |note, me| tell_note(note, me, names), |me| (otherwise(me), Weight::Routine));
        Narration::new(text).counted(("message", "messages"))
    }

    fn role_change(note: &Note) -> Option<RoleChange> {
        match note {
            Note::Leads(epoch) => Some(RoleChange::Holds(*epoch)),
            Note::Follows => Some(RoleChange::Ends),
            _ => None,
        }
    }

    fn metrics(oracle: &FailoverOracle) -> Vec<u64> {
        oracle.metrics()
    }

    fn opening_us(_: &World<Node>) -> u64 {
        OPENING_US
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id != CALLS.id {
            return Pane::of([Block::Table(stores(look)), Block::Table(moves(look))]);
        }
        let ended = look.oracle.ended.iter().rev();
        common::calls(
            ended.map(|&(id, call, outcome, waited_us)| (id.1, call.client, REGIONS[call.last], outcome, waited_us)),
            look.names,
        )
    }
}

fn tell_note(note: &Note, me: &str, names: &Names) -> Option<(String, Weight)> {
    Some(match note {
        Note::Ended { id, call, outcome, .. } => {
            let what = if call.write { "write" } else { "read" };
            let text = format!("{me} answers {}: {what} #{} {}", names.of(call.client), id.1, outcome.name());
            (text, if *outcome == Outcome::Succeeded { Weight::Routine } else { Weight::Event })
        }
        Note::GivesUp(region) => {
            (format!("{me} gives up {}, which has failed too many checks", names.of(*region)), Weight::Milestone)
        }
        Note::HandsOver(region) => {
            (format!("{me} rejects writes until {} has all of them", names.of(*region)), Weight::Event)
        }
        Note::Moved { to, .. } => (format!("{me} sends writes to {} from now on", names.of(*to)), Weight::Milestone),
        Note::Leads(epoch) => (format!("{me} is the primary of epoch {epoch}"), Weight::Milestone),
        Note::Follows => {
            (format!("{me} steps down, and discards any writes that the new primary does not have"), Weight::Event)
        }
        Note::Is(service) => common::tell_service(*service, me),
    })
}

/// What each region has, and how its checks went.
fn stores(look: LabContext<'_, FailoverLab>) -> Table {
    let LabContext { world, names, .. } = look;
    let router = world.node(ROUTER).and_then(Node::router);
    let region = |region: NodeId| world.node(region).and_then(Node::region);
    let newest = REGIONS.into_iter().filter_map(region).map(|region| region.store).max().unwrap_or(Store::EMPTY);
    let row = |(place, id): (usize, NodeId)| {
        let head = Item::node(names.of(id)).full(format!("{}, {}", names.of(id), PLACES[place]));
        let mut cells = [(); 3].map(|()| vec![Item::new("–")]);
        if let Some(region) = region(id) {
            cells[0] = vec![Item::new(region.store.writes.to_string()).hue(hue(region.store.epoch))];
            cells[1] = vec![match region.store {
                Store { epoch, .. } if epoch < newest.epoch => Item::new("old epoch").pattern(Pattern::Tentative),
                store => Item::new((newest.writes - store.writes).to_string()),
            }];
        }
        if let Some(seen) = router.map(|router| router.seen[place]) {
            let (mark, count) = if seen.bad > 0 { (Mark::No, seen.bad) } else { (Mark::Yes, seen.good) };
            cells[2] = vec![Item::new(count.to_string()).mark(Some(mark))];
        }
        let leads = region(id).is_some_and(|region| region.leads);
        Row::new(head.mark(leads.then_some(Mark::Leads)), cells.into())
    };
    Table {
        caption: "Copies, and the latest checks in a row".into(),
        corner: "Region".into(),
        columns: ["Writes", "Behind", "Checks"].map(Column::of_numbers).into(),
        rows: REGIONS.into_iter().enumerate().map(row).collect(),
    }
}

/// Each time another region took over: data lost against time down.
fn moves(look: LabContext<'_, FailoverLab>) -> Table {
    let row = |moved: &Move| {
        let lost =
            Item::new(moved.lost.to_string()).pattern(if moved.lost > 0 { Pattern::Strong } else { Pattern::Plain });
        let down = moved.down_us.map_or_else(|| Item::new("–"), |down_us| Item::new(time(down_us / 1_000 * 1_000)));
        let cells = [Item::node(look.names.of(moved.to)), lost, down];
        Row::new(Item::new(time(moved.at_us / 1_000 * 1_000)), cells.map(|item| vec![item]).into())
    };
    Table {
        caption: "Changes of the primary, the newest first".into(),
        corner: "At".into(),
        columns: [Column::of_words("To")]
            .into_iter()
            .chain(["Writes lost", "No writes for"].map(Column::of_numbers))
            .collect(),
        rows: look.oracle.moves.iter().rev().take(8).map(row).collect(),
    }
}
