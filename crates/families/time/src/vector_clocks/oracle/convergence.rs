//! What any running process has, all have before long.

use check::works::Bounds;
use check::{Board, Property, Reason};
use sim::{Command, Event, Map, NodeId, Record, Set, World};

use super::delivery::Delivery;
use super::registers::Registers;
use super::{At, host, who};
use crate::clocks::EventId;
use crate::vector_clocks::{Note, PostId, Process};

/// What any running process has, all have before long.
pub const CONVERGENCE: Property = Property::eventually(
    "convergence",
    "Eventual Consistency",
    "Running processes show the same posts, and their registers the same values",
);

/// Reasons for suspending the check.
const NOBODY_ASKS: &str = "anti-entropy is off";
const UNORDERED: &str = "a post was shown early, so what it depends on may be lost";

/// A clock that is off by more than this is outside every promise, in parts per million.
const DRIFT_PPM_MAX: u32 = 100_000;

/// What all running processes are to have before long.
#[derive(Clone, Debug)]
struct Round {
    begin_step: u64,
    begin_us: u64,
    end_us: u64,
    posts: Set<PostId>,
    /// The writes whose values somebody had, by register.
    writes: Map<String, Set<EventId>>,
    /// Registers that have changed somewhere since.
    changed: Set<String>,
}

/// Rounds, one after the other, in each of which everybody can hear of everything.
#[derive(Clone, Debug, Default)]
pub(super) struct Convergence {
    /// Why the running processes may not hear of everything.
    obstacle: Option<&'static str>,
    round: Option<Round>,
    machine_max: u32,
    /// Since the last disturbance, a round in which there was something to hear of has ended well.
    converged: bool,
}

impl Convergence {
    /// Nothing has begun.
    pub(super) fn new(board: &mut Board) -> Self {
        board.lack(&CONVERGENCE);
        Self::default()
    }

    /// How long it takes at most until all have what one has, where nothing disturbs them, in µs: everybody asks
    /// everybody in turn, with some room for clocks that are slow.
    fn bound_us(&self, world: &World<Process>) -> u64 {
        let latency_us = latency_us(world);
        let turns = u64::from(self.machine_max.max(1));
        turns * 2 * world.config().ask_us + 8 * latency_us + 500_000
    }

    /// Starts and checks rounds, as long as nothing disturbs the processes.
    pub(super) fn observe(
        &mut self,
        board: &mut Board,
        at: At,
        record: &Record<Process>,
        world: &World<Process>,
        registers: &Registers,
        delivery: &Delivery,
    ) {
        match &record.event {
            Event::Boot(node) => {
                self.machine_max = self.machine_max.max(node.0);
                self.obstacle = obstacle(world);
            }
            Event::Command(command) => {
                if let Command::AddNode(node) = command {
                    self.machine_max = self.machine_max.max(node.0);
                }
                if !matches!(command, Command::Request { .. }) {
                    (self.obstacle, self.round, self.converged) = (obstacle(world), None, false);
                }
            }
            _ => {}
        }
        if self.obstacle == Some(NOBODY_ASKS) && world.config().chat {
            return self.judge_chat(board, at, world, registers, delivery);
        }
        // What was shown early may depend on what is lost, and nobody who keeps to the rule would ever show it.
        if let Some(why) = self.obstacle.or((delivery.unordered && world.config().causal_delivery).then_some(UNORDERED))
        {
            return board.excuse(&CONVERGENCE, why);
        }
        if board.evidence(&CONVERGENCE).is_some() {
            return;
        }
        if let Some(round) = &mut self.round {
            // Before the round is judged: what changes at its very end has not had any time.
            round.changed.extend(record.notes().filter_map(|note| match note {
                Note::Took { key, .. } => Some(key.clone()),
                _ => None,
            }));
        }
        match &self.round {
            None => self.begin(board, self.next_round(at, world)),
            Some(round) if at.time_us >= round.end_us => {
                let processes: Vec<&Process> = running(world).filter_map(|id| world.node(id)).collect();
                match apart(round, &processes, registers, delivery) {
                    Some(reason) => board.miss_with(&CONVERGENCE, at, |_| reason),
                    None => self.converged |= !round.posts.is_empty() || !round.writes.is_empty(),
                }
                self.begin(board, self.next_round(at, world));
            }
            Some(_) => {}
        }
    }

    /// A chat has no anti-entropy, and needs none until a message goes missing.
    fn judge_chat(
        &self,
        board: &mut Board,
        at: At,
        world: &World<Process>,
        registers: &Registers,
        delivery: &Delivery,
    ) {
        let processes: Vec<&Process> = running(world).filter_map(|id| world.node(id)).collect();
        if apart(&self.next_round(at, world), &processes, registers, delivery).is_none() {
            board.meet(&CONVERGENCE);
        } else if world.flights().is_empty() {
            board.excuse(&CONVERGENCE, NOBODY_ASKS);
        } else {
            board.lack(&CONVERGENCE);
        }
    }

    fn next_round(&self, at: At, world: &World<Process>) -> Round {
        let (mut posts, mut writes) = (Set::new(), Map::<String, Set<EventId>>::new());
        for process in running(world).filter_map(|id| world.node(id)) {
            posts.extend(process.feed.posts().iter().map(|post| post.id));
            for key in process.registers.keys() {
                writes.entry(key.clone()).or_default().extend(held(process, key));
            }
        }
        let end_us = at.time_us + self.bound_us(world);
        Round { begin_step: at.step, begin_us: at.time_us, end_us, posts, writes, changed: Set::new() }
    }

    fn begin(&mut self, board: &mut Board, round: Round) {
        if self.converged {
            board.meet(&CONVERGENCE);
        } else {
            board.lack(&CONVERGENCE);
        }
        self.round = Some(round);
    }

    /// How long the round has lasted, while none has ended well.
    pub(super) fn basis(&self, now_us: u64) -> String {
        self.round.as_ref().filter(|_| !self.converged).map_or_else(String::new, |round| {
            let since_ms = now_us.saturating_sub(round.begin_us) / 1_000;
            format!("waiting for {since_ms} ms of {}", (round.end_us - round.begin_us) / 1_000)
        })
    }

    /// The writes that the end of the round asks after.
    pub(super) fn needed(&self) -> impl Iterator<Item = EventId> + '_ {
        self.round.iter().flat_map(|round| round.writes.values().flatten().copied())
    }
}

/// The writes whose values a process has.
fn held<'a>(process: &'a Process, key: &str) -> impl Iterator<Item = EventId> + 'a {
    let siblings = process.registers.get(key).map_or(&[][..], |register| register.siblings());
    siblings.iter().map(|version| version.write)
}

fn latency_us(world: &World<Process>) -> u64 {
    let nodes: Vec<NodeId> = world.node_ids().collect();
    let pairs = nodes.iter().flat_map(|&from| nodes.iter().map(move |&to| (from, to)));
    pairs.filter(|(from, to)| from != to).map(|(from, to)| latency_max_us(world, from, to)).max().unwrap_or(0)
}

fn latency_max_us(world: &World<Process>, from: NodeId, to: NodeId) -> u64 {
    let profile = world.link_profile(from, to);
    let ((x, y), (other_x, other_y)) = (world.place(from), world.place(to));
    let distance = u64::from(x.abs_diff(other_x)) + u64::from(y.abs_diff(other_y));
    2 * profile.latency_us.1 + u64::from(profile.distance_us) * distance
}

fn running(world: &World<Process>) -> impl Iterator<Item = NodeId> {
    world.node_ids().filter(|&node| world.is_up(node) && !world.is_paused(node))
}

/// Why the running processes may not hear of everything. The bound grows with latency, and nothing is on disk.
fn obstacle(world: &World<Process>) -> Option<&'static str> {
    if world.config().ask_us == 0 {
        return Some(NOBODY_ASKS);
    }
    if running(world).any(|node| world.clock(node).drift_ppm().unsigned_abs() > DRIFT_PPM_MAX) {
        return Some("a clock that it depends on drifts too much");
    }
    let bounds = Bounds { way_us: u64::MAX, ..Bounds::GENEROUS };
    let outgoing = |from| running(world).filter(|&to| to != from).find_map(|to| bounds.link_fault(world, from, to));
    running(world).find_map(outgoing)
}

/// What somebody has not got, or has otherwise than another one, if anything.
fn apart(round: &Round, processes: &[&Process], registers: &Registers, delivery: &Delivery) -> Option<Reason> {
    let waited_ms = (round.end_us - round.begin_us) / 1_000;
    let reason =
        |text: String, parties: [NodeId; 2]| Reason::new(text).involves(parties.map(host)).cites([round.begin_step]);
    for process in processes {
        if let Some(post) = round.posts.iter().find(|&&post| !process.feed.has_shown(post)) {
            let (here, author, number) = (who(process.me), who(post.author), post.number);
            let text = format!(
                "{here} does not show post {number} of {author}, which another process had shown {waited_ms} ms ago"
            );
            return Some(reason(text, [process.me, post.author]).cites(delivery.step_of(*post)));
        }
    }
    for (key, writes) in &round.writes {
        // What nobody has any more nobody can hand on.
        let still = |write: &&EventId| processes.iter().any(|process| held(process, key).any(|held| held == **write));
        for &write in writes.iter().filter(still) {
            if let Some(process) = processes.iter().find(|process| !registers.covers(process.me, key, write)) {
                let here = who(process.me);
                let text =
                    format!("{here} has not applied a write of {key} that another process had {waited_ms} ms ago");
                return Some(reason(text, [process.me, write.process]).cites(registers.step_of(write)));
            }
        }
        if round.changed.contains(key) {
            continue;
        }
        let all = |process: &Process| held(process, key).collect::<Set<EventId>>();
        if let Some(pair) = processes.windows(2).find(|pair| all(pair[0]) != all(pair[1])) {
            let said = |process: &Process| {
                let values = process.registers.get(key).map(|register| register.values()).unwrap_or_default();
                format!("{values:?} at {}", who(process.me))
            };
            let (one, other) = (said(pair[0]), said(pair[1]));
            let text = format!("{key} is {one} and {other}, and has not changed for {waited_ms} ms");
            let (first, second) = (all(pair[0]), all(pair[1]));
            let disputed =
                first.iter().chain(second.iter()).find(|write| first.contains(write) != second.contains(write));
            return Some(
                reason(text, [pair[0].me, pair[1].me]).cites(disputed.and_then(|&write| registers.step_of(write))),
            );
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::super::tests::{A, B, C, at, event, holding, some_board, version};
    use super::*;
    use crate::vector_clocks::Version;

    fn round() -> Round {
        Round {
            begin_step: 1,
            begin_us: 0,
            end_us: 900_000,
            posts: Set::new(),
            writes: Map::new(),
            changed: Set::new(),
        }
    }

    #[test]
    fn feeds_that_stay_apart_are_rejected() {
        let round = Round { posts: Set::from([PostId { author: A, number: 2 }]), ..round() };
        let reason = apart(&round, &[&holding(A, &[])], &Registers::default(), &Delivery::default()).unwrap();
        assert_eq!(reason.text(), "n1 does not show post 2 of n1, which another process had shown 900 ms ago");
    }

    /// A writes 100; B, which has heard of it, writes 120; both have heard of both.
    fn heard() -> Registers {
        let (mut registers, mut board) = (Registers::default(), some_board());
        registers.wrote(&mut board, at(1), 1, ("x", 100), event(A, 1), None);
        registers.arrived(&mut board, at(2), B, "x", event(A, 1));
        registers.wrote(&mut board, at(3), 2, ("x", 120), event(B, 1), None);
        registers.arrived(&mut board, at(4), A, "x", event(B, 1));
        registers
    }

    /// What is wrong at the end of a round, if anything, where processes have these values.
    fn judged(registers: &Registers, changed: bool, values: &[(NodeId, &[Version])]) -> Option<String> {
        let processes: Vec<Process> = values.iter().map(|(me, versions)| holding(*me, versions)).collect();
        let round = Round {
            writes: Map::from([("x".to_owned(), Set::from([event(A, 1), event(B, 1)]))]),
            changed: changed.then(|| "x".to_owned()).into_iter().collect(),
            ..round()
        };
        apart(&round, &processes.iter().collect::<Vec<_>>(), registers, &Delivery::default())
            .map(|reason| reason.text().to_owned())
    }

    #[test]
    fn registers_with_other_values_are_rejected() {
        let (old, new) = (version(A, 1, 100), version(B, 1, 120));
        let registers = heard();
        let (both, one) = ([old, new.clone()], [new]);
        assert_eq!(judged(&registers, false, &[(A, &one), (B, &one)]), None);
        assert_eq!(
            judged(&registers, false, &[(A, &both), (B, &one)]).unwrap(),
            "x is [100, 120] at n1 and [120] at n2, and has not changed for 900 ms"
        );
        // Where somebody has just written they may differ for a while.
        assert_eq!(judged(&registers, true, &[(A, &both), (B, &one)]), None);
    }

    #[test]
    fn a_register_that_stays_behind_is_rejected() {
        let new = [version(B, 1, 120)];
        let mut registers = heard();
        let behind = judged(&registers, true, &[(A, &new), (B, &new), (C, &[])]);
        assert_eq!(behind.unwrap(), "n3 has not applied a write of x that another process had 900 ms ago");
        // What somebody has replaced since is gone, and need not arrive.
        registers.arrived(&mut some_board(), at(5), C, "x", event(B, 1));
        assert_eq!(judged(&registers, true, &[(A, &new), (B, &new), (C, &new)]), None);
    }
}
