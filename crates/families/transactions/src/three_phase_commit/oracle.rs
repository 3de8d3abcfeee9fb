//! Checks that three-phase commit is non-blocking: a participant that never crashed waits for nobody. Atomic
//! commitment rests on the fault model, so this also tracks which transactions were hit by a fault outside it.

use std::ops::Deref;

use check::works::Bounds;
use check::{At, Names, Oracle, Property, Verdict};
use sim::{Command, Event, MessageAct, NodeId, Observer, Outcome, Record, World};

use super::{Config, Node, way_max_us};
use crate::commitment::{
    ATOMIC_COMMITMENT, COMMIT_NEEDS_ALL, COORDINATOR, EXACT_BALANCES, LEARNED_FROM_PEER, Lock, Note, Reason, Recovery,
    STRICTNESS, TERMINATION, Tx, Witness,
};
use crate::deadlines::{Allowance, Deadlines};

/// Whoever has not crashed decides in time, whoever else has (Skeen 1981).
const NON_BLOCKING: Property = Property::eventually(
    "non-blocking",
    "Non-blocking",
    "A participant that has not crashed decides, whoever else is down",
);

/// Participants end a transaction among themselves (BHG 7.5).
const TERMINATED: Property =
    Property::sometimes("terminated", "Termination Protocol", "Participants decide without their coordinator");

/// Everybody who took part has crashed, and with them all knowledge of how the others stood.
const TOTAL_FAILURE: Property =
    Property::sometimes("total-failure", "Total Failure", "All crashed, and all had to come back");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 9] = [
    ATOMIC_COMMITMENT,
    COMMIT_NEEDS_ALL,
    STRICTNESS,
    EXACT_BALANCES,
    NON_BLOCKING,
    TERMINATION,
    TERMINATED,
    LEARNED_FROM_PEER,
    TOTAL_FAILURE,
];

/// The longest drift of a clock that the timeouts allow for, in parts per million.
const DRIFT_MAX_PPM: u32 = 50_000;

/// The longest that anybody who runs is in doubt, in µs, when one coordinator after the other crashes at the worst moment: each
/// time it takes a timeout until that is noticed, and each of the successor's two requests restarts the timeout.
const fn bound_us(config: &Config) -> u64 {
    3 * config.timeout_us * (config.participants as u64 + 1)
}

/// All oracles of three-phase commit.
#[derive(Clone, Debug)]
pub(crate) struct ThreePhaseOracle {
    witness: Witness,
    /// Whether the fault model includes cut links, so that they excuse nothing.
    claims_cuts: bool,
    /// Whether a fault outside the model is in effect anywhere. Only boots and commands change that.
    outside_model: bool,
    deadlines: Deadlines<(Tx, NodeId)>,
}

impl ThreePhaseOracle {
    /// The oracles, before the first step.
    pub fn new(names: Names, claims_cuts: bool) -> Self {
        Self {
            witness: Witness::new(&PROPERTIES, names, Recovery::Everybody),
            claims_cuts,
            outside_model: false,
            deadlines: Deadlines::new(NON_BLOCKING, "a participant has been in doubt", "it has not decided"),
        }
    }

    /// Excuses the unsettled transactions whose own nodes or links suffer a fault outside the model.
    fn excuse_affected(&mut self, world: &World<Node>) {
        let unsettled = self.witness.said.iter().filter(|(_, said)| !said.is_settled());
        let affected = unsettled.filter_map(|(&tx, said)| Some((tx, self.beyond(world, &said.nodes())?)));
        for (tx, why) in affected.collect::<Vec<_>>() {
            self.witness.excuse(tx, why);
        }
    }

    /// Excuses the transaction of a single message that a command drops or holds.
    fn excuse_message(&mut self, record: &Record<Node>, world: &World<Node>) {
        match (&record.event, record.outcomes.first()) {
            (Event::Command(Command::Message { act: MessageAct::Drop, .. }), Some(Outcome::Lost { msg, .. })) => {
                self.witness.excuse(msg.tx(), "a message was lost");
            }
            (Event::Command(Command::Message { id, act: MessageAct::Hold }), _) => {
                if let Some(flight) = world.flights().iter().find(|flight| flight.id == *id) {
                    self.witness.excuse(flight.msg.tx(), "a message was held");
                }
            }
            _ => {}
        }
    }

    /// A fault among these nodes that the protocol does not claim to survive. A crash is none.
    fn beyond(&self, world: &World<Node>, nodes: &[NodeId]) -> Option<&'static str> {
        if nodes.iter().any(|&node| world.is_paused(node)) {
            return Some("somebody was paused");
        }
        if nodes.iter().any(|&node| drifts(world, node)) {
            return Some("a clock ran wild");
        }
        let way_us = way_max_us(world.config());
        let bounds = Bounds { way_us, ..Bounds::GENEROUS };
        let mut ways = nodes.iter().flat_map(|&from| nodes.iter().map(move |&to| (from, to)));
        ways.find_map(|(from, to)| match world.link_up(from, to) {
            _ if from == to => None,
            false => (!self.claims_cuts).then_some("links were cut"),
            true if world.longest_way_us(from, to) > way_us => Some("latency exceeded a fifth of the timeout"),
            true => (!bounds.passes(world, from, to)).then_some("messages were lost or late"),
        })
    }

    /// A node says something about itself.
    fn hear(&mut self, at: At, node: NodeId, note: &Note) {
        let (Note::Decided { tx, why, .. }, board) = (note, &mut self.witness.board) else { return };
        if node != COORDINATOR && matches!(why, Reason::PreCommitted(_) | Reason::Uncertain(_)) {
            board.see(&TERMINATED, at, |names| {
                format!("{} decides on T{tx} without {}", names.of(node), names.of(COORDINATOR))
            });
        }
        if *why == Reason::TotalFailure {
            board.see(&TOTAL_FAILURE, at, |names| format!("{} decides on T{tx} by their disks", names.of(node)));
        }
    }
}

fn drifts(world: &World<Node>, node: NodeId) -> bool {
    world.clock(node).drift_ppm().unsigned_abs() > DRIFT_MAX_PPM
}

/// The time that a participant in doubt has to decide. It goes by its own timers, so no other node, link or disk matters.
fn allowance(lock: Lock, world: &World<Node>) -> Allowance {
    if lock.recovered {
        Err("a participant has crashed since its vote, and may have to wait for nodes that are down")
    } else if world.is_paused(lock.node) {
        Err("a participant in doubt is paused")
    } else if drifts(world, lock.node) {
        Err("the clock of a participant in doubt drifts too much")
    } else {
        Ok(bound_us(world.config()))
    }
}

impl Deref for ThreePhaseOracle {
    type Target = Witness;

    fn deref(&self) -> &Witness {
        &self.witness
    }
}

impl Observer<Node> for ThreePhaseOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        if matches!(record.event, Event::Command(_) | Event::Boot(_)) {
            self.outside_model = self.beyond(world, &world.config().nodes()).is_some();
            self.excuse_message(record, world);
        }
        self.witness.observe(record, world);
        record.noted().for_each(|(node, note)| self.hear(at, node, note));
        if !self.witness.has_changed() {
            return;
        }
        if self.outside_model {
            self.excuse_affected(world);
        }
        let waiting: Vec<_> = self.witness.held().map(|lock| ((lock.tx, lock.node), allowance(lock, world))).collect();
        self.deadlines.update(&mut self.witness.board, at, waiting);
    }
}

impl Oracle<Node> for ThreePhaseOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.witness.verdicts(now_us)
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board.suspension(property)
    }
}

#[cfg(test)]
mod traces {
    use check::Status;
    use check::testing::at;

    use super::*;

    const N2: NodeId = NodeId(1);
    const N3: NodeId = NodeId(2);

    fn oracle() -> ThreePhaseOracle {
        ThreePhaseOracle::new(Names::servers(3), false)
    }

    fn decided(why: Reason) -> Note {
        Note::Decided { tx: 1, commit: false, why }
    }

    #[test]
    fn who_decides_without_whom_is_seen() {
        let uncertain = || decided(Reason::Uncertain(vec![N3]));
        for (node, note, seen) in [
            (N2, uncertain(), [Status::Met, Status::Unseen]),
            (N2, decided(Reason::Told(N3)), [Status::Unseen; 2]),
            (COORDINATOR, decided(Reason::PreCommitted(vec![])), [Status::Unseen; 2]),
            (COORDINATOR, decided(Reason::TotalFailure), [Status::Unseen, Status::Met]),
        ] {
            let mut oracle = oracle();
            oracle.hear(at(1_000), node, &note);
            assert_eq!([&TERMINATED, &TOTAL_FAILURE].map(|property| oracle.board.status(property, 2_000)), seen);
        }
    }
}
