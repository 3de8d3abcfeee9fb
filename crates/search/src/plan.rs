//! Fault plans that react to the run: "when a leader is elected, cut it off and send it a request". Unlike a list of timed
//! commands, such a plan still means the same after an earlier move, the seed or a setting has changed.

use check::FaultKind;
use check::sweep_plan::CompoundFault;
use sim::random::Stream;

use crate::coverage::Event;
use crate::space::{Space, choose};

/// Most moves of a plan. Short plans make short runs and small hits.
const MOVES_MAX: usize = 8;

#[derive(Clone)]
pub(crate) struct Plan {
    /// The index of its settings among the search's spaces.
    pub space: usize,
    pub seed: u64,
    pub moves: Vec<Move>,
    /// Whether it runs up to the lab's horizon, as liveness checks need, or ends soon after the last move.
    pub full_length: bool,
}

/// After the move before it, waits for an event and then for a delay, and acts on one node.
#[derive(Clone, Copy)]
pub(crate) struct Move {
    pub trigger: Option<Event>,
    pub delay_us: u64,
    pub target: Target,
    /// Whether all earlier faults are repaired first.
    pub repairs: bool,
    pub fault: Option<Fault>,
    /// Whether the target's clock drifts as far as the model allows, and the other servers' clocks the other way.
    pub drifts: bool,
    /// How long the fault and the drift last.
    pub length_us: u64,
    /// Which of the lab's operations it sends, and how many times.
    pub requests: (usize, u64),
    /// Whether it goes on to send a series of client requests to all leaders.
    pub probes: bool,
    /// Seeds the details: the other nodes, the intensity, the arguments.
    pub details: u64,
}

#[derive(Clone, Copy)]
pub(crate) enum Target {
    /// The node of the latest trigger.
    Triggering,
    /// The node that took charge last, or any if none is in charge.
    Leader,
    Random,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fault {
    /// Partitions the target and so many other servers from the rest.
    Isolate(u32),
    /// Cuts the target off from most nodes.
    CutLinks,
    Crash,
    /// The target crashes and restarts at once.
    Reboot,
    /// All servers crash, and all but the target restart at once.
    PowerCut,
    Pause,
    /// Messages from the other servers to the target are held.
    HoldInbound,
    /// The target crashes and restarts while only some of its messages get out.
    PartialSend,
    /// A fault as blind sweeps draw it.
    Blind(FaultKind),
    /// A compound fault of blind sweeps, around the target.
    Compound(CompoundFault),
}

impl Fault {
    /// Whether its effect comes when it ends. Such a fault outlasts the cluster's timeouts, and the next move waits for it.
    pub const fn acts_late(self) -> bool {
        matches!(self, Self::Compound(CompoundFault::DelayMessage | CompoundFault::Stall))
    }

    /// A random fault within the model.
    fn draw(kinds: &[FaultKind], random: &mut Stream) -> Option<Self> {
        let (fault, needs): (_, &[_]) = match random.range(0, 13) {
            0 => (Self::Isolate(random.range(0, 1) as u32), &[FaultKind::Partition]),
            1..=2 => (Self::CutLinks, &[FaultKind::Cut]),
            3..=4 => (Self::PartialSend, &[FaultKind::Cut, FaultKind::Crash]),
            5 => (Self::Crash, &[FaultKind::Crash]),
            6..=7 => (Self::Reboot, &[FaultKind::Crash]),
            8 => (Self::PowerCut, &[FaultKind::Crash]),
            9 => (Self::Pause, &[FaultKind::Pause]),
            10..=11 => (Self::HoldInbound, &[FaultKind::Hold]),
            _ => (Self::Blind(*choose(kinds, random)?), &[]),
        };
        if needs.iter().all(|kind| kinds.contains(kind)) {
            Some(fault)
        } else {
            choose(kinds, random).copied().map(Self::Blind)
        }
    }
}

impl Move {
    /// A random move that waits for one of `events`, or for none.
    fn draw(space: &Space, events: &[Event], random: &mut Stream) -> Self {
        let chaos_us = space.model.chaos_us;
        // All orders of magnitude: short times race with messages, long ones with timeouts.
        let time_us = |random: &mut Stream| random.range(0, chaos_us / 6) >> random.range(0, 10).saturating_sub(3);
        let trigger = choose(events, random).copied().filter(|_| random.happens(800_000));
        let operation = random.range(0, space.requests.len().saturating_sub(1) as u64) as usize;
        Self {
            trigger,
            delay_us: if trigger.is_none() || random.happens(200_000) { time_us(random) } else { 0 },
            target: match random.range(0, 9) {
                0..=7 => Target::Triggering,
                8 => Target::Leader,
                _ => Target::Random,
            },
            repairs: random.happens(300_000),
            fault: Fault::draw(&space.model.kinds, random),
            drifts: random.happens(200_000),
            length_us: if random.happens(400_000) { chaos_us } else { time_us(random) },
            requests: (operation, random.range(0, 3)),
            probes: false,
            details: random.bits(),
        }
    }

    /// Like this move, but it heals the network and partitions the newest leader off: as soon as it is elected, at one of its
    /// notes, or after a while. Now and then it probes the leaders instead.
    fn chase(self, space: &Space, events: &[Event], random: &mut Stream) -> Self {
        let chaos_us = space.model.chaos_us;
        let notes: Vec<Event> = events.iter().copied().filter(|event| event.is_at_leader()).collect();
        let (trigger, delay_us) = match random.range(0, 9) {
            0..=4 => (Some(Event::ELECTED), 0),
            5..=6 => (choose(&notes, random).copied(), 0),
            _ => (Some(Event::ELECTED), random.range(0, chaos_us / 8)),
        };
        let probes = random.happens(if self.drifts { 400_000 } else { 50_000 }) && !self.probes;
        let fault = Some(Fault::Isolate(random.range(0, u64::from(space.model.servers / 2).max(1) - 1) as u32))
            .filter(|_| !probes);
        let (target, repairs, length_us, details) = (Target::Leader, !probes, chaos_us, random.bits());
        Self { trigger, delay_us, target, repairs, fault, length_us, probes, details, ..self }
    }
}

impl Plan {
    /// Appends so many moves; the first one waits for `next`, if given. Many bugs need the same thing to go wrong more than once, so
    /// the moves mostly chase the leader or repeat the move before.
    pub fn extend(
        &mut self,
        count: u64,
        mut next: Option<Event>,
        space: &Space,
        events: &[Event],
        random: &mut Stream,
    ) {
        let can_chase = events.contains(&Event::ELECTED) && space.model.kinds.contains(&FaultKind::Partition);
        let (chases, repeats) = (can_chase && random.happens(750_000), random.happens(500_000));
        for _ in 0..count {
            let mut new = Move::draw(space, events, random);
            let last = self.moves.last().copied().unwrap_or(new);
            if chases {
                new = last.chase(space, events, random);
            } else if repeats {
                new = Move { details: new.details, ..last };
            }
            if let Some(next) = next.take() {
                (new.trigger, new.delay_us) = (Some(next), 0);
            }
            self.moves.push(new);
        }
        while self.moves.len() > MOVES_MAX {
            self.moves.remove(random.range(0, MOVES_MAX as u64) as usize);
        }
    }

    /// Appends a move with a compound fault, if the model allows the one that is drawn, and otherwise an ordinary move.
    pub fn push_compound(&mut self, space: &Space, events: &[Event], random: &mut Stream) {
        let mut new = Move::draw(space, events, random);
        if let Some(&fault) = choose(CompoundFault::ALL, random).filter(|fault| fault.is_within(&space.model)) {
            let fault = Fault::Compound(fault);
            new.fault = Some(fault);
            if fault.acts_late() {
                new.length_us = random.range(space.model.chaos_us / 8, space.model.chaos_us / 2);
            }
        }
        self.moves.push(new);
    }

    /// Changes one thing.
    pub fn mutate(&mut self, space: &Space, events: &[Event], random: &mut Stream) {
        let new = Move::draw(space, events, random);
        let index = random.range(0, self.moves.len().saturating_sub(1) as u64) as usize;
        let Some(old) = self.moves.get_mut(index) else { return };
        match random.range(0, 6) {
            0 => (old.trigger, old.delay_us) = (new.trigger, new.delay_us),
            1 => (old.fault, old.target) = (new.fault, new.target),
            2 => (old.repairs, old.length_us) = (new.repairs, new.length_us),
            3 => old.requests = new.requests,
            4 => old.details = new.details,
            5 => self.moves.insert(index, new),
            _ => _ = self.moves.remove(index),
        }
    }
}
