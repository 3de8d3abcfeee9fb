//! The failover oracle. It follows health checks and calls on the wire, and finds lost writes on the disks. The router's notes
//! only say which call an answer belongs to.

mod downtime;
mod losses;
mod recovery;

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, Named, NodeId, Observer, Record, World};

use self::downtime::Downtime;
pub(super) use self::downtime::Promotion;
use self::losses::{Loss, Losses};
use self::recovery::Recovery;
pub(super) use self::recovery::bound_us as recovery_bound_us;
use super::{Call, CallId, Config, Head, Msg, Node, Note, REGIONS, ROUTER, SERVERS, Store, Timer};
use crate::wire::{self, Unanswered};

pub(super) const FALLBACK: Property = Property::always(
    "fallback",
    "Read fallback",
    "A read fails only after every region has had its share of the deadline",
);
pub(super) const HYSTERESIS: Property = Property::always(
    "hysteresis",
    "No flapping",
    "The primary changes only after the set number of health checks in a row",
);
pub(super) const LOSSLESS: Property =
    Property::always("planned-fail-back", "Lossless failback", "A planned failback loses no acknowledged write");
pub(super) const BOUNDED_LOSS: Property = Property::always(
    "bounded-loss",
    "Recovery point (RPO)",
    "A failover loses no write older than the replication interval plus the lag",
);
pub(super) const RECOVERY: Property = Property::eventually(
    "write-recovery",
    "Recovery time (RTO)",
    "If a region is healthy, writes resume within the time that a failover needs",
);
pub(super) const FAILOVER: Property = Property::sometimes("failover", "Failover", "A standby takes over");

/// The properties, in display order.
const PROPERTIES: [Property; 6] = [FALLBACK, HYSTERESIS, LOSSLESS, BOUNDED_LOSS, RECOVERY, FAILOVER];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct FailoverMetrics {
    pub succeeded: u64,
    pub failed: u64,
    pub failovers: u64,
    pub fail_backs: u64,
    /// Acknowledged writes that a new primary lacked.
    pub lost_writes: u64,
    /// The total time during which writes failed.
    pub down_ms: u64,
    pub unanswered: u64,
}

/// The number of writes, completed calls and promotions that are remembered.
const KEPT: usize = 256;

#[derive(Clone, Copy, Debug)]
pub(super) struct CompletedCall {
    pub id: CallId,
    pub call: Call,
    pub outcome: Outcome,
    pub waited_us: u64,
}

/// A read in progress.
#[derive(Clone, Copy, Debug, Default)]
struct OpenRead {
    /// When each region was asked, on the router's clock; 0 if it has answered with an error.
    asked_us: [Option<u64>; REGIONS.len()],
    /// The step that sent it to the first region.
    first_step: Option<u64>,
}

/// One health check of each region.
#[derive(Clone, Copy, Debug)]
struct Round {
    /// On the router's clock.
    sent_us: u64,
    step: u64,
    passed: [bool; REGIONS.len()],
}

/// The number of health checks in a row that a region has passed, or failed.
#[derive(Clone, Copy, Debug, Default)]
struct Streak {
    good: u32,
    bad: u32,
    /// The step that sent the first of these checks.
    first_step: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct FailoverOracle {
    board: Board,
    /// The health checks that have been sent and not judged.
    rounds: VecDeque<Round>,
    streaks: [Streak; REGIONS.len()],
    /// The router's state after its last step: where writes go, and whether it is failing back.
    pub head: Head,
    hands_over: bool,
    reads: Map<CallId, OpenRead>,
    /// The open writes, each with the epoch in which a region applied it, or 0 until then.
    writes: Map<CallId, u64>,
    pub losses: Losses,
    pub recovery: Recovery,
    unanswered: Unanswered,
    pub downtime: Downtime,
    /// The step in which each region last crashed, restarted, paused or changed its failure mode.
    fault_steps: [Option<u64>; REGIONS.len()],
    /// The step in which the router last started a failover or a failback.
    decision_step: Option<u64>,
    now_us: u64,
    pub completed: LastN<CompletedCall, KEPT>,
    counts: FailoverMetrics,
}

pub(super) fn region_index(node: NodeId) -> Option<usize> {
    REGIONS.iter().position(|&region| region == node)
}

impl FailoverOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            rounds: VecDeque::new(),
            streaks: Default::default(),
            head: Head::FIRST,
            hands_over: false,
            reads: Map::new(),
            writes: Map::new(),
            losses: Losses::new(),
            recovery: Recovery::new(),
            unanswered: Unanswered::default(),
            now_us: 0,
            downtime: Downtime::default(),
            fault_steps: Default::default(),
            decision_step: None,
            completed: LastN::new(),
            counts: FailoverMetrics::default(),
        }
    }

    fn observe_router(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        let clock_us = world.clock(ROUTER).monotonic_us(at.time_us);
        let mut answers = wire::sent_by(ROUTER, record, world)
            .filter_map(|(_, msg)| if let Msg::Response { outcome } = msg { Some(*outcome) } else { None })
            .peekable();
        match &record.event {
            Event::Command(Command::Crash(_)) => {
                (self.rounds, self.streaks, self.reads, self.writes) = Default::default();
            }
            Event::Timer { timer: Timer::Check, .. } => self.judge_checks(clock_us, config),
            Event::Deliver { id, msg } => match (msg, region_index(id.from)) {
                (Msg::Request { write: true }, _) => {
                    self.recovery.write_arrives(at, answers.peek() == Some(&Outcome::Rejected), config);
                }
                (Msg::Health { check, ok: true, .. }, Some(region)) => {
                    if let Some(round) = self.rounds.iter_mut().find(|round| round.sent_us == *check) {
                        round.passed[region] |= clock_us - check <= config.share_us();
                    }
                }
                (Msg::Result { id: call, writes, .. }, _) if answers.peek() == Some(&Outcome::Succeeded) => {
                    if let Some(&epoch) = self.writes.get(call) {
                        self.losses.acknowledge(id.from, Store { epoch, writes: *writes }, at, world);
                        self.downtime.write_succeeds(at.time_us);
                        self.recovery.write_succeeds();
                    }
                }
                (Msg::Result { id, ok: false, .. }, Some(region)) => {
                    if let Some(read) = self.reads.get_mut(id) {
                        read.asked_us[region] = Some(0);
                    }
                }
                _ => {}
            },
            _ => {}
        }
        for (to, msg) in wire::sent_by(ROUTER, record, world) {
            match (msg, region_index(to)) {
                (Msg::Check(sent_us), Some(0)) => {
                    self.rounds.push_back(Round { sent_us: *sent_us, step: at.step, passed: [false; REGIONS.len()] });
                }
                (Msg::Call { id, write: true }, _) => _ = self.writes.insert(*id, 0),
                (Msg::Call { id, write: false }, Some(region)) => {
                    let read = self.reads.entry(*id).or_default();
                    read.asked_us[region].get_or_insert(clock_us);
                    read.first_step.get_or_insert(at.step);
                }
                _ => {}
            }
        }
        for note in record.notes() {
            if let Note::Ended { id, call, .. } = *note
                && let Some(outcome) = answers.next()
            {
                self.on_call_ended(at, clock_us, (id, call, outcome), config);
            }
        }
        self.follow_head(record, world);
    }

    /// Counts the checks whose timeout has passed.
    fn judge_checks(&mut self, clock_us: u64, config: &Config) {
        while let Some(round) = self.rounds.pop_front_if(|round| round.sent_us + config.share_us() <= clock_us) {
            for (streak, passed) in self.streaks.iter_mut().zip(round.passed) {
                (streak.good, streak.bad) = if passed { (streak.good + 1, 0) } else { (0, streak.bad + 1) };
                if streak.good + streak.bad == 1 {
                    streak.first_step = Some(round.step);
                }
            }
        }
    }

    /// Counts a call, and checks that a failed read gave every region its share. `clock_us` is the router's clock.
    fn on_call_ended(&mut self, at: At, clock_us: u64, (id, call, outcome): (CallId, Call, Outcome), config: &Config) {
        let (succeeded, waited_us) = (outcome == Outcome::Succeeded, clock_us.saturating_sub(id.arrived_us));
        *(if succeeded { &mut self.counts.succeeded } else { &mut self.counts.failed }) += 1;
        self.completed.push(CompletedCall { id, call, outcome, waited_us });
        if call.write {
            self.writes.remove(&id);
            if !succeeded {
                self.downtime.write_fails(at.time_us.saturating_sub(waited_us));
            }
            return;
        }
        let OpenRead { asked_us: asked, first_step } = self.reads.remove(&id).unwrap_or_default();
        let short = |since_us: &Option<u64>| match *since_us {
            Some(0) => false,
            since_us => since_us.is_none_or(|since_us| clock_us < since_us + config.share_us()),
        };
        if let (false, Some(region)) = (succeeded, asked.iter().position(short)) {
            self.board.violate_with(&FALLBACK, at, |names| {
                let had_ms = |region: usize| asked[region].map_or(0, |since_us| clock_us - since_us) / 1_000;
                let most = (0..REGIONS.len()).max_by_key(|&region| had_ms(region)).unwrap_or_default();
                let [client, longest, short] = [call.client, REGIONS[most], REGIONS[region]].map(|node| names.of(node));
                let (how, had, left) = (outcome.name().replace('-', " "), had_ms(most), had_ms(region));
                Reason::new(format!(
                    "read #{} from {client} {how}: {longest} got {had} ms to answer, and {short} got {left} ms",
                    id.number
                ))
                .blames([ROUTER])
                .involves([call.client, REGIONS[most], REGIONS[region]])
                .cites(first_step)
                .cites(self.fault_steps[most])
            });
        }
    }

    /// Judges each change of where the router sends writes.
    fn follow_head(&mut self, record: &Record<Node>, world: &World<Node>) {
        let Some(router) = world.node(ROUTER).and_then(Node::router) else { return };
        let (at, config) = (At::of(record), world.config());
        let before = std::mem::replace(&mut self.head, router.head);
        let was_handing_over = std::mem::replace(&mut self.hands_over, router.hand_over.is_some());
        if let (false, Some(hand_over)) = (was_handing_over, router.hand_over) {
            self.check_hysteresis(at, hand_over.to, false, config);
        }
        if self.head.epoch > before.epoch && !before.is_moving() && !self.hands_over {
            self.check_hysteresis(at, before.primary, true, config);
        }
        if self.head.since > before.since {
            self.on_promotion(at, REGIONS[before.primary], REGIONS[self.head.primary], was_handing_over, world);
        }
    }

    /// Checks that enough health checks in a row justify leaving a region, or going back to it.
    fn check_hysteresis(&mut self, at: At, region: usize, leaves: bool, config: &Config) {
        self.decision_step = Some(at.step);
        let Streak { good, bad, first_step } = self.streaks[region];
        let (seen, needed) = if leaves { (bad, config.failures) } else { (good, config.successes) };
        if seen < needed {
            self.board.violate_with(&HYSTERESIS, at, |names| {
                let what = if leaves { "fails over from" } else { "fails back to" };
                let how = if leaves { "failed" } else { "passed" };
                let [who, whom] = [ROUTER, REGIONS[region]].map(|node| names.of(node));
                Reason::new(format!("{who} {what} {whom}, which has {how} {seen} of {needed} checks in a row"))
                    .blames([ROUTER])
                    .involves([REGIONS[region]])
                    .cites(first_step)
                    .cites(self.fault_steps[region])
            });
        }
    }

    /// Checks which acknowledged writes a new primary lacks.
    fn on_promotion(&mut self, at: At, from: NodeId, to: NodeId, planned: bool, world: &World<Node>) {
        let context = [region_index(from).and_then(|index| self.fault_steps[index]), self.decision_step];
        let Loss { writes: lost, oldest_ack_step } = self.losses.promote(&mut self.board, at, to, context, world);
        let describe = |names: &Names| match lost {
            0 => format!("{} takes over with every acknowledged write", names.of(to)),
            _ => format!("{} takes over without {lost} acknowledged writes", names.of(to)),
        };
        if !planned {
            self.board.see(&FAILOVER, at, describe);
        } else if lost > 0 {
            self.board.violate_with(&LOSSLESS, at, |names| {
                Reason::new(describe(names))
                    .blames([ROUTER])
                    .involves([from, to])
                    .cites(oldest_ack_step)
                    .cites(self.decision_step)
            });
        }
        *(if planned { &mut self.counts.fail_backs } else { &mut self.counts.failovers }) += 1;
        self.counts.lost_writes += lost;
        self.downtime.promotions.push(Promotion { at_us: at.time_us, to, lost, down_us: None });
    }

    /// Remembers the latest fault of each region, for evidence.
    fn track_faults(&mut self, record: &Record<Node>) {
        let Some(index) = record.event.node().and_then(region_index) else { return };
        if matches!(record.event, Event::Command(Command::Crash(_) | Command::Restart(_) | Command::Pause(_)))
            || record.notes().any(|note| matches!(note, Note::ModeSet(_)))
        {
            self.fault_steps[index] = Some(record.step);
        }
    }

    pub fn metrics(&self) -> FailoverMetrics {
        FailoverMetrics {
            down_ms: self.downtime.total_ms(self.now_us),
            unanswered: self.unanswered.count(),
            ..self.counts
        }
    }
}

impl Observer<Node> for FailoverOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        self.board.observe(At::of(record));
        self.now_us = record.time_us;
        self.unanswered.observe(record, world, SERVERS, |_| 1);
        self.track_faults(record);
        self.losses.observe(record, world);
        match (record.event.node(), &record.event) {
            (Some(ROUTER), _) => self.observe_router(record, world),
            (Some(node), Event::Timer { timer: Timer::Serve { id, write: true, .. }, .. }) => {
                let region = world.node(node).and_then(Node::region).filter(|region| region.is_primary);
                if let (Some(epoch @ 0), Some(region)) = (self.writes.get_mut(id), region) {
                    *epoch = region.store.epoch;
                }
            }
            (Some(client), _)
                if client.0 >= SERVERS
                    && !wire::can_reach(world, client, ROUTER)
                    && wire::sent_by(client, record, world).any(|(_, msg)| *msg == Msg::Request { write: true }) =>
            {
                self.downtime.write_fails(record.time_us);
            }
            _ => {}
        }
        self.recovery.observe(&mut self.board, record, world, self.downtime.since_us.is_some());
    }
}

impl Oracle<Node> for FailoverOracle {
    fn basis(&self, property: &Property, now_us: u64) -> String {
        match *property {
            FALLBACK => {
                format!("{} of {} requests failed", self.counts.failed, self.counts.succeeded + self.counts.failed)
            }
            HYSTERESIS => format!("{} promotions checked", self.counts.failovers + self.counts.fail_backs),
            BOUNDED_LOSS => format!("{} acknowledged writes lost", self.counts.lost_writes),
            RECOVERY => self.downtime.since_us.map_or_else(String::new, |since_us| {
                format!("no write has succeeded for {} ms", now_us.saturating_sub(since_us) / 1_000)
            }),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
