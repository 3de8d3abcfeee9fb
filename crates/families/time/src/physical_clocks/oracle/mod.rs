//! Checks the clocks against true time, which no node can see.
//!
//! `accuracy` checks each measurement and each stated error bound, and `convergence` checks that the clocks come to
//! agree. `premises` decides when those checks apply. `history` records the errors for the chart.

mod accuracy;
mod convergence;
mod history;
mod premises;
#[cfg(test)]
mod tests;

use algorithms::physical_clocks::Slewed;
use check::{At, Board, Names, Oracle, Property, Reason, span};
use sim::clock::Clock;
use sim::clock::WALL_AT_START_US;
use sim::{Command, Event, Metrics, NodeId, Observer, Record, World};

use super::clock::difference_us;
use super::{Config, HardwareClock, Msg, Node, Note, SERVER};
use accuracy::{Measurement, SentSync};
use convergence::Divergence;
use history::{CHARTED_MAX, History, Point, Snapshot, SnapshotKind};
use premises::Assumptions;

#[cfg(test)]
pub use convergence::error_limit_us;

/// A node never sets its own software clock back.
pub const NEVER_BACK: Property = Property::always("never-back", "Monotonic Clock", "No node sets its clock back");

/// |measured offset − true offset| ≤ delay / 2, plus the drift during the exchange (RFC 5905 §8). Cristian's bound is
/// smaller by the minimum one-way latency (Cristian 1989).
pub const WITHIN_HALF: Property =
    Property::always("within-half-the-delay", "Error Bound", "A measured offset is accurate to half the round trip");

/// |true error − estimated error| ≤ the bound that the node states.
pub const TRUTH_IN_BAND: Property =
    Property::always("truth-in-band", "Stated Uncertainty", "A clock’s error is within the uncertainty that it states");

/// While latency is symmetric and nothing fails, software clocks come close to the server's.
pub const CONVERGES: Property =
    Property::eventually("converges", "Synchronization", "With symmetric latency, clocks converge to the server’s");

/// A node measures almost no offset, although its true error is large.
pub const CONFIDENTLY_WRONG: Property = Property::sometimes(
    "confidently-wrong",
    "Undetected Error",
    "A node measures no offset, but is off by 10 ms or more",
);

/// A clock that is far behind is stepped forward.
pub const STEPS_FORWARD: Property =
    Property::sometimes("steps-forward", "Step Forward", "A clock far behind steps forward");

/// The properties, in display order.
const PROPERTIES: [Property; 6] = [NEVER_BACK, WITHIN_HALF, TRUTH_IN_BAND, CONVERGES, CONFIDENTLY_WRONG, STEPS_FORWARD];

/// The oracle remembers at least this many PTP syncs, and at most twice as many. A measurement whose sync has been
/// forgotten is not checked.
const SYNCS_KEPT: usize = 64;

/// A margin for rounding, and for slewing while a correction is in flight, in µs.
const MARGIN_US: u64 = 300;

/// A reading of a node's software clock.
#[derive(Clone, Copy, Debug)]
struct Reading {
    incarnation: u32,
    time_us: u64,
}

/// The oracle's record of one node.
#[derive(Clone, Debug, Default)]
struct NodeRecord {
    /// The software clock after the previous step. `None` if the node is down, or its clock was set or reads zero.
    last_reading: Option<Reading>,
    /// The time at which a command last set the clock, in µs.
    set_us: Option<u64>,
    /// The step in which a command last set the clock.
    set_step: Option<u64>,
    /// Whether the clock has been set, and the node has not noticed yet.
    is_set_unnoticed: bool,
    /// The step that sent the latest request between this client and the server.
    request_step: Option<u64>,
    /// The step in which the node last corrected its clock.
    correction_step: Option<u64>,
    is_running: bool,
    /// Whether the clock is within the error limit of the server's.
    is_synchronized: bool,
    /// The current period in which the clock should converge but has not, if any.
    divergence: Option<Divergence>,
    /// The reason why the clock need not converge, if any.
    obstacle: Option<&'static str>,
}

/// The metrics of clock synchronization.
#[derive(Clone, Copy, Debug, Default, Metrics)]
pub struct PhysicalMetrics {
    /// Measured offsets.
    pub measurements: u64,
    /// Requests that timed out.
    pub unanswered: u64,
    /// Corrections, slewed or stepped.
    pub corrections: u64,
    /// Corrections that were applied at once.
    pub steps: u64,
    /// The largest error of a running client now, in µs.
    pub error_us: u64,
    /// The largest error of a client so far, in µs.
    pub largest_error_us: u64,
}

/// The oracle of the clock synchronization lab.
#[derive(Clone, Debug)]
pub struct PhysicalOracle {
    board: Board,
    nodes: Vec<NodeRecord>,
    assumptions: Assumptions,
    counts: PhysicalMetrics,
    history: History,
    /// PTP: the recent syncs, oldest first.
    syncs: Vec<SentSync>,
    /// Whether a link has been faster than the minimum latency that Cristian's clients assume.
    has_fast_link: bool,
    /// The settings after the latest step.
    config: Option<Config>,
    /// Each running client's machine clock and correction after the latest step.
    client_clocks: Vec<(NodeId, Clock, Slewed)>,
}

/// Returns the reading of a perfect clock at a simulated time, in µs.
pub const fn reference_us(time_us: u64) -> u64 {
    WALL_AT_START_US.saturating_add(time_us)
}

/// Reads a node's hardware clock.
pub fn hardware_clock(world: &World<Node>, node: NodeId) -> HardwareClock {
    world.config().hardware_clock_at(node, world.clock(node), world.time_us())
}

/// Reads a node's software clock, unless the node is down.
fn software_time_us(world: &World<Node>, id: NodeId) -> Option<u64> {
    world.node(id).map(|node| node.software_time_us(hardware_clock(world, id)))
}

/// Formats an offset as `5 ms ahead` or `5 ms behind`.
fn offset_text(us: i64) -> String {
    format!("{} {}", span(us.unsigned_abs()), if us < 0 { "behind" } else { "ahead" })
}

/// Returns the client among the two ends of an exchange.
fn client_of(one: NodeId, other: NodeId) -> NodeId {
    if one == SERVER { other } else { one }
}

impl PhysicalOracle {
    /// Creates the oracle. The text of a violation refers to nodes by these names.
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            nodes: Vec::new(),
            assumptions: Assumptions::default(),
            counts: PhysicalMetrics::default(),
            history: History::default(),
            syncs: Vec::new(),
            has_fast_link: false,
            config: None,
            client_clocks: Vec::new(),
        }
    }

    /// Returns the metrics at a time after the latest step. Clocks drift and slew between steps.
    pub fn metrics_at(&self, now_us: u64) -> PhysicalMetrics {
        let Some(config) = &self.config else { return self.counts };
        let errors_us = self.client_clocks.iter().map(|(node, clock, correction)| {
            config.hardware_clock_at(*node, clock, now_us).corrected_us(correction).abs_diff(reference_us(now_us))
        });
        let error_us = errors_us.max().unwrap_or(0);
        PhysicalMetrics { error_us, largest_error_us: self.counts.largest_error_us.max(error_us), ..self.counts }
    }

    /// Returns the recorded clock errors, oldest first.
    pub fn history(&self) -> impl Iterator<Item = &Snapshot> + Clone {
        self.history.iter()
    }

    /// Returns a node's record, and creates it if necessary.
    fn record_of(&mut self, node: NodeId) -> &mut NodeRecord {
        if self.nodes.len() <= node.index() {
            self.nodes.resize(node.index() + 1, NodeRecord::default());
        }
        &mut self.nodes[node.index()]
    }

    /// Tracks the boots and commands that change clocks, settings or links.
    fn on_event(&mut self, at: At, event: &Event<Node>, world: &World<Node>) {
        match event {
            Event::Command(Command::Clock { node, .. }) => self.on_clock_set(at, *node),
            Event::Boot(node) => {
                self.record_of(*node).is_set_unnoticed = false;
                self.has_fast_link |= premises::is_fast(&world.cluster().link, world.config());
            }
            Event::Command(Command::Set { .. } | Command::Manual(_)) => {
                self.restart_deadlines();
                self.has_fast_link |= premises::is_fast(&world.cluster().link, world.config());
            }
            Event::Command(Command::Link { from, to, .. }) => {
                let fastest_us =
                    world.link_profile(*from, *to).latency_us.0.min(world.link_profile(*to, *from).latency_us.0);
                self.has_fast_link |= fastest_us < world.config().latency_min_us;
            }
            _ => {}
        }
    }

    /// Records that a command has set a node's clock.
    fn on_clock_set(&mut self, at: At, node: NodeId) {
        let record = self.record_of(node);
        record.set_us = Some(at.time_us);
        record.set_step = Some(at.step);
        record.is_set_unnoticed = true;
        record.last_reading = None;
        self.restart_deadlines();
    }

    /// Remembers the syncs and requests that a step sends.
    fn track_sends(&mut self, at: At, record: &Record<Node>, world: &World<Node>) {
        for (id, msg) in record.sent(world) {
            match msg {
                Msg::Sync { nonce } => self.syncs.push(SentSync { client: id.to, nonce: *nonce, sent_us: at.time_us }),
                Msg::TimeRequest { .. } | Msg::DelayRequest { .. } => {
                    self.record_of(client_of(id.from, id.to)).request_step = Some(at.step);
                }
                _ => {}
            }
        }

        if self.syncs.len() > 2 * SYNCS_KEPT {
            self.syncs.drain(..SYNCS_KEPT);
        }
    }

    fn on_note(&mut self, at: At, node: NodeId, note: &Note, world: &World<Node>) {
        match *note {
            Note::Measured { peer, measured, elapsed_us, sync_nonce, behind_us, is_selected: _ } => {
                self.counts.measurements += 1;
                self.on_measurement(at, Measurement { node, peer, measured, elapsed_us }, sync_nonce, world);
                self.detect_hidden_error(at, node, peer, behind_us, world);
            }
            Note::Slewing(_) => self.count_correction(at, node),
            Note::Stepped(us) => {
                self.count_correction(at, node);
                self.counts.steps += 1;
                if us > 0 {
                    self.board.see(&STEPS_FORWARD, at, |names| {
                        format!("{} steps its clock forward by {}", names.of(node), span(us.unsigned_abs()))
                    });
                }
            }
            Note::Unanswered(_) => self.counts.unanswered += 1,
            Note::ClockSet(_) => self.record_of(node).is_set_unnoticed = false,
        }
    }

    fn count_correction(&mut self, at: At, node: NodeId) {
        self.counts.corrections += 1;
        self.record_of(node).correction_step = Some(at.step);
    }

    /// Checks all clocks after a step, and updates the error metrics and the history.
    fn check_clocks(&mut self, at: At, kind: SnapshotKind, world: &World<Node>) {
        let config = world.config();
        self.config = Some(config.clone());
        self.client_clocks.clear();
        self.counts.error_us = 0;

        let server_us = software_time_us(world, SERVER);
        let mut points = [None; CHARTED_MAX];
        for id in world.node_ids() {
            let Some(node) = world.node(id) else {
                let record = self.record_of(id);
                record.last_reading = None;
                record.divergence = None;
                record.is_running = false;
                continue;
            };

            let hardware = hardware_clock(world, id);
            let time_us = node.software_time_us(hardware);
            self.check_monotonic(at, id, Reading { incarnation: world.incarnation(id), time_us });

            let error_us = difference_us(time_us, reference_us(at.time_us));
            let mut estimate = None;
            if id != SERVER {
                self.client_clocks.push((id, world.clock(id).clone(), node.clock));
                self.counts.error_us = self.counts.error_us.max(error_us.unsigned_abs());

                estimate = node.error_estimate(hardware, config.phi_ppm());
                let lead_us = server_us.map(|server_us| difference_us(time_us, server_us));
                if let (Some(lead_us), Some(estimate), Some(selected)) = (lead_us, estimate, node.selected)
                    && self.knows_its_clock(id)
                {
                    self.check_estimate(at, id, lead_us, estimate, self.assumptions.broken_for(id, selected));
                }
                self.observe_convergence(at, id, lead_us.unwrap_or(i64::MAX), world);
            }

            if let Some(point) = points.get_mut(id.index()) {
                *point = Some(Point::new(error_us, estimate));
            }
        }

        self.counts.largest_error_us = self.counts.largest_error_us.max(self.counts.error_us);
        if self.history.is_due(at.time_us, kind) {
            self.history.push(Snapshot { at_us: at.time_us, points }, kind);
        }
    }

    /// Checks that a software clock has not gone back since the previous step.
    fn check_monotonic(&mut self, at: At, node: NodeId, reading: Reading) {
        let Some(previous) = self.record_of(node).last_reading.replace(reading) else { return };

        if previous.incarnation != reading.incarnation {
            // A restarted node has a new software clock, which needs time to converge.
            self.restart_deadlines();
        } else if reading.time_us < previous.time_us {
            self.board.violate_with(&NEVER_BACK, at, |names| {
                let record = &self.nodes[node.index()];
                Reason::new(format!(
                    "{} sets its clock back by {}",
                    names.of(node),
                    span(previous.time_us - reading.time_us)
                ))
                .blames([node])
                .cites(record.set_step)
                .cites(record.request_step)
            });
        }
    }
}

impl Observer<Node> for PhysicalOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.assumptions.observe(record, world);
        self.on_event(at, &record.event, world);

        if let Some(node) = record.event.node() {
            self.track_sends(at, record, world);
            for note in record.notes() {
                self.on_note(at, node, note, world);
            }
        }

        let has_jumped = matches!(record.event, Event::Command(Command::Clock { .. }))
            || record.notes().any(|note| matches!(note, Note::Stepped(_)));
        self.check_clocks(at, if has_jumped { SnapshotKind::ClockJump } else { SnapshotKind::Routine }, world);
        self.report_convergence();
    }
}

impl Oracle<Node> for PhysicalOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let clients = self.running_clients().count();
        let synchronized = self.running_clients().filter(|client| client.is_synchronized).count();

        match *property {
            NEVER_BACK => format!("{} corrections checked", self.counts.corrections),
            WITHIN_HALF | TRUTH_IN_BAND => format!("{} measurements checked", self.counts.measurements),
            CONVERGES if synchronized == clients => format!("{synchronized} clocks agree"),
            CONVERGES => format!("{synchronized} of {clients} clocks agree"),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
