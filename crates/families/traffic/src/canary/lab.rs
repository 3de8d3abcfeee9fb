//! Canary, blue-green and rolling releases, as a lab.

#[cfg(test)]
mod tests;

use algorithms::traffic::Outcome;
use lab::prelude::*;
use sim::ParamSpec;
use view::pane::{Block, Cell, Column, Grid, Item, Line, Pattern, Row, Table};
use view::stage::{Pool, Running};

use super::oracle::{CanaryMetrics, CanaryOracle};
use super::{Bugs, Config, Msg, Node, Note, Op, ROUTER, SERVERS, Timer, USERS, failed_percent};
use crate::serving::{CLIENTS, lab as serving};

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<CanaryLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<CanaryLab>(&INFO);

const PLACES: PaneInfo = PaneInfo { id: "users", title: "Users", heading: "Who has the new version" };
const VERSIONS: PaneInfo = PaneInfo { id: "versions", title: "Versions", heading: "Versions and releases" };

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "canary",
    title: "Canary release",
    aliases: &["canary-release", "blue-green", "rolling-update"],
    family: "Traffic",
    summary: "A few users get the new version first. If it fails, everybody else has been spared.",
    topics: &[
        "deployment",
        "feature flag",
        "gradual rollout",
        "percentage rollout",
        "roll-back",
        "A/B test",
        "Argo Rollouts",
        "Flagger",
        "LaunchDarkly",
    ],
    prompt: (
        "Roll out the new version.",
        "n1 gives it to more users step by step, unless its error rate is over 5 points above the old one’s.",
    ),
    actions: &[
        action("Roll out", || vec![cmd::set(Config::ROLLOUT, true)]),
        action("Half of the users", || vec![cmd::set(Config::PERCENT, 50)]),
    ],
    hints: &[
        hint(Trigger::Note("grows"), "More users have it.", "Whoever had it before keeps it. But what if it fails?")
            .with_actions(&[action("Make it fail", || vec![cmd::set(Config::NEW_FAILS_PERCENT, 100)])]),
        hint(
            Trigger::Note("rolled-back"),
            "Rolled back.",
            "{who} has seen the errors. Everybody has the old version again.",
        )
        .leads_to("same-unlucky-people"),
    ],
    variants: &[
        correct(
            "A hash of release and user says who is next, so that a larger share takes the new version from nobody.",
        ),
        bug(Bugs::RANDOM_PER_REQUEST).with(&[("percent", Setting::number(50))]),
        cost(Bugs::UNSALTED_HASH),
    ],
    params: &[
        param(Config::PERCENT),
        param(Config::STRATEGY),
        param(Config::ROLLOUT),
        param(Config::STEP_MS),
        param(Config::NEW_FAILS_PERCENT),
        param(Config::ARRIVALS_PER_S),
        LATENCY.by_default_range(20, 40),
        DISTANCE,
    ],
    opens_with: &[("percent", "5")],
    ops: &[
        op("call", "Request", "A client sends a request of a user.")
            .with(&[ops::number("User", 1, (1, USERS as i64))])
            .for_any_node(),
        op("release", "Next release", "n1 begins with the next version. The one that was new is the old one."),
    ],
    metrics: CanaryMetrics::IDS,
    speed: 0.2,
    showcase: Showcase {
        commands: || vec![cmd::set(Config::PERCENT, 5).at_ms(0), cmd::set(Config::PERCENT, 50).at_ms(10_300)],
        from_us: 10_000_000,
        until_us: 12_000_000,
        still_us: 11_000_000,
        speed: 0.2,
    },
    lenses: lab::lenses![LensKind::Pane(&PLACES), LensKind::Pane(&VERSIONS)],
    opening_lenses: &[LensKind::Pane(&PLACES), LensKind::Pane(&VERSIONS), LensKind::Checks],
    ..LabInfo::BASE
};

/// Where it opens, in µs: by then every user has sent a request.
const OPENING_US: u64 = 10_500_000;

/// How long sweeps make faults, in µs.
const CHAOS_US: u64 = 12_000_000;

/// Somebody sets the share, lets n1 go on by itself, and breaks or mends the new version.
const CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 1_000_000,
    until_us: CHAOS_US,
    swarm: false,
    next: |stream, _| {
        let set = |param: ParamSpec, value: u64| Command::Set { key: param.into(), value: (value, value) };
        Some(match stream.range(0, 5) {
            0 => set(Config::NEW_FAILS_PERCENT, 0),
            1 => set(Config::NEW_FAILS_PERCENT, stream.range(0, 100)),
            2 => set(Config::ROLLOUT, stream.range(0, 1)),
            3 => Command::Request { node: ROUTER, op: Op::Release },
            _ => set(Config::PERCENT, stream.range(0, 100)),
        })
    },
};

pub(super) struct CanaryLab;

/// The hues of the old and of the new version.
fn version_hue(new: bool) -> Option<u32> {
    hue(if new { 3 } else { 1 })
}

const fn version(new: bool) -> &'static str {
    if new { "new" } else { "old" }
}

impl Lab for CanaryLab {
    type Protocol = Node;
    type Oracle = CanaryOracle;

    fn setup(run: RunConfig<'_>) -> Setup<Self> {
        let config = Config { bugs: run.bugs(), ..run.config() };
        let names = check::Names::servers_and_clients(SERVERS as u32 + 1, CLIENTS);
        // Clients on the left, servers on the right, and n1 between them.
        let layout = [(290, 360), (530, 195), (530, 305), (530, 415), (530, 525), (95, 240), (95, 360), (95, 480)];
        let layout = layout.map(|(x, y)| layout::Point { x, y }).into();
        Setup {
            fault_model: FaultModel::of(&FaultKind::NO_DISKS, CHAOS_US, 4_000_000),
            planned_ops: vec![CHANGES],
            ..Setup::new(names.clone(), config, CanaryOracle::new(names), layout)
        }
    }

    fn decorate_stage(world: &World<Node>, _: &Names, stage: &mut Stage) {
        let router = world.node(ROUTER).and_then(Node::router);
        for (id, node) in world.node_ids().zip(&mut stage.nodes) {
            node.small = Config::number_of(id).is_none() && id != ROUTER;
            match world.node(id) {
                Some(Node::Router(router)) => {
                    (node.role, node.badge) = ("router".into(), Some(format!("{} % new", router.plan.share)));
                }
                Some(Node::Server(server)) => {
                    let new = router.zip(Config::number_of(id)).map(|(router, number)| router.plan.new[number]);
                    node.role = "server".into();
                    (node.label, node.hue) = (new.map_or("", version).into(), new.and_then(version_hue));
                    node.remark = server.installs.then(|| "installs".into());
                    let serving = world.timers(id).filter(|running| matches!(running.timer, Timer::Serve { .. }));
                    let running =
                        serving.map(|timer| Running { hue: node.hue, since_us: timer.set_us, due_us: timer.due_us });
                    node.work.pools = vec![Pool { running: running.collect(), ..Pool::default() }];
                }
                Some(Node::Client(_)) => node.role = "client".into(),
                None => {}
            }
        }
        // Everybody talks to n1 only.
        stage.links.retain(|link| link.a == ROUTER.index());
    }

    fn message_look(msg: &Msg) -> (MessageShape, Option<u32>) {
        match msg {
            Msg::Request(_) => (MessageShape::Triangle, None),
            Msg::Call { new, .. } => (MessageShape::Triangle, version_hue(*new)),
            Msg::Result { ok: true, .. } | Msg::Response { outcome: Outcome::Succeeded } => {
                (MessageShape::Diamond, None)
            }
            Msg::Result { .. } | Msg::Response { .. } => (MessageShape::Square, None),
            Msg::Install | Msg::Installed => (MessageShape::Circle, None),
        }
    }

    /// Of n1 the `release`, the `share` of users of 100 that have it, and whether it was `rolled_back`; of a server whether it
    /// `installs` another version; of a client how many requests it has `sent`, and how many were `answered`.
    fn detail(node: &Node, _: &Names) -> Value {
        match node {
            Node::Router(router) => {
                json!({"release": router.plan.release, "share": router.plan.share, "rolled_back": router.plan.stopped})
            }
            Node::Server(server) => json!({"installs": server.installs}),
            Node::Client(client) => json!({"sent": client.sent, "answered": client.answered}),
        }
    }

    fn narrate(record: &Record<Node>, names: &Names) -> Narration {
        from_notes(record, |note| narrate_note(note, names))
            .unwrap_or_else(|| narrate_event(record, names))
            .counted(("message", "messages"))
    }

    fn metrics(oracle: &CanaryOracle) -> Vec<u64> {
        oracle.metrics().values()
    }

    fn opening_us(_: &World<Node>) -> u64 {
        OPENING_US
    }

    fn pane(id: &str, look: LabContext<'_, Self>, _: &PaneAsk) -> Pane {
        if id == PLACES.id {
            Pane::of([Block::Grid(places(look))])
        } else {
            Pane::of([Block::Table(versions(look)), Block::Table(firsts(look))])
        }
    }
}

/// Narrates a step that has no note.
fn narrate_event(record: &Record<Node>, names: &Names) -> Narration {
    match &record.event {
        Event::Boot(_) => routine("starts"),
        Event::Deliver { id, msg } => serving::narrate_delivery(names.of(id.from), msg),
        Event::Timer { timer: Timer::Request, .. } => routine("sends a request"),
        Event::Timer { timer: Timer::Look, .. } => routine("looks how far the release is"),
        Event::Timer { .. } => routine("answers a call"),
        _ => routine("cannot do that"),
    }
}

fn narrate_note(note: &Note, names: &Names) -> Narration {
    match *note {
        Note::Gets { user, new } => routine(format!("gives user-{user} the {} version", version(new))),
        Note::Ended { user, outcome: Outcome::Succeeded, .. } => routine(format!("answers user-{user}")),
        Note::Ended { user, new, outcome } => {
            event(format!("A request of user-{user} to the {} version {}", version(new), outcome.name())).no_subject()
        }
        Note::Set(share) => milestone(format!("{share} % of the users have the new version from now on")).no_subject(),
        Note::Grows(share) => milestone("goes on").because(format!("{share} % of the users have the new version")),
        Note::RolledBack => {
            milestone("rolls back").because("the new version fails too often, and nobody has it any more")
        }
        Note::Installed { server, new } => event(format!("has installed the {} version", version(new)))
            .plural(format!("have installed the {} version", version(new)))
            .by(names.of(server)),
        Note::Released(release) => milestone(format!("begins with version {release}")),
    }
}

/// The hundred places, each with its users, and which version those got.
fn places(look: LabContext<'_, CanaryLab>) -> Grid {
    let (config, release) = match look.world.node(ROUTER).and_then(Node::router) {
        Some(router) => (look.world.config(), router.plan.release),
        None => return Grid { caption: "n1 is down".into(), corner: "Bucket".into(), ..Grid::default() },
    };
    // Of each place: all users, and those who got the new or the old version last.
    let mut counts = [[0; 3]; 100];
    for (number, user) in (1..=USERS).zip(&look.oracle.users) {
        let place = &mut counts[config.place(release, number) as usize];
        place[0] += 1;
        if let Some(new) = user.new {
            place[if new { 1 } else { 2 }] += 1;
        }
    }
    let cell = |place: usize| {
        let [all, new, old] = counts[place];
        let item = Item::new(all.to_string());
        let item = match (new, old) {
            (0, 0) => item.pattern(Pattern::Faint),
            (_, 0) => item.hue(version_hue(true)).pattern(Pattern::Strong),
            (0, _) => item.hue(version_hue(false)),
            _ => item.pattern(Pattern::Tentative),
        };
        let full = format!("Place {place}: {all} users, {new} with the new version, {old} with the old one");
        Cell { item: item.full(full), span: 1, signs: Vec::new() }
    };
    let row = |tens: usize| Line {
        head: Item::new((tens * 10).to_string()),
        cells: (0..10).map(|ones| cell(tens * 10 + ones)).collect(),
    };
    let sign = |text: &str, item: Item| Cell { item: Item { text: text.into(), ..item }, span: 1, signs: Vec::new() };
    Grid {
        caption: "Users by their place: a hash mod 100".into(),
        corner: "Place".into(),
        columns: (0..10).map(|ones| format!("+{ones}")).collect(),
        rows: (0..10).map(row).collect(),
        legend: vec![
            sign("new version", Item::default().hue(version_hue(true)).pattern(Pattern::Strong)),
            sign("old version", Item::default().hue(version_hue(false))),
            sign("both", Item::default().pattern(Pattern::Tentative)),
        ],
    }
}

/// What each version does since the last step.
fn versions(look: LabContext<'_, CanaryLab>) -> Table {
    let row = |new: bool| {
        let results = look.oracle.results[usize::from(new)];
        let users = look.oracle.users.iter().filter(|user| user.new == Some(new)).count();
        let failed = failed_percent(results);
        let pattern = if failed > 0 { Pattern::Fault } else { Pattern::Plain };
        let cells = [Item::new(users.to_string()), Item::new(results.0.to_string())];
        let failed = Item::new(format!("{failed} %")).pattern(pattern);
        Row::new(
            Item::new(version(new)).hue(version_hue(new)),
            cells.into_iter().chain([failed]).map(|item| vec![item]).collect(),
        )
    };
    Table {
        caption: "Since the share was changed".into(),
        corner: "Version".into(),
        columns: ["Users", "Requests", "Failed"].map(Column::of_numbers).into(),
        rows: [false, true].map(row).into(),
    }
}

/// Who got which release first.
fn firsts(look: LabContext<'_, CanaryLab>) -> Table {
    let row = |(release, users): &(u32, Vec<u64>)| {
        let names: Vec<String> = users.iter().map(u64::to_string).collect();
        Row::new(Item::new(format!("v{release}")), vec![vec![Item::new(names.join(", "))]])
    };
    Table {
        caption: "The first users of each release, up to 5 %".into(),
        corner: "Release".into(),
        columns: vec![Column::of_words("Users")],
        rows: look.oracle.firsts.iter().rev().map(row).collect(),
    }
}
