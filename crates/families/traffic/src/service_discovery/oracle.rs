//! The registry checks. They use the crashed instances, the messages that the registry handles, and the lists that it gives
//! out. Its notes of additions and removals only feed the metrics and the lanes.

use std::collections::VecDeque;

use algorithms::traffic::Outcome;
use check::{At, Board, Names, Oracle, Property, Verdict};
use sim::{Event, Named, NodeId, Observer, Record, Set, World};

use super::{Config, Msg, Node, Note, REGISTRY, Timer};
use crate::serving::{Visit, sent};

const COMPLETENESS: Property = Property::always(
    "completeness",
    "Completeness",
    "No list names an instance that has been dead and silent for one and a half expiries",
);
const UNIQUE: Property =
    Property::always("unique-registration", "Unique Registration", "No list names an instance twice");
const LEASE: Property = Property::always(
    "lease",
    "Lease",
    "A registered instance is on every list until it deregisters or is silent for the expiry",
);
const LAST_LIST: Property = Property::always(
    "last-known-list",
    "Last Known List",
    "A client that has called an instance before always has one to call",
);
const STALE: Property = Property::sometimes("stale-entry", "Stale Entry", "A list names a dead instance");
const INACCURACY: Property =
    Property::sometimes("false-suspicion", "False Suspicion", "A live instance is removed, for want of heartbeats");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 6] = [COMPLETENESS, UNIQUE, LEASE, LAST_LIST, STALE, INACCURACY];

/// What is counted, as its metrics are called.
pub(super) const METRICS: [&str; 6] =
    ["detection-ms-max", "answered", "timed-out", "nobody-listed", "removed-alive", "longest-queue"];

/// So many changes are kept to be looked at.
const KEPT: usize = 200;

/// How an instance stands, as far as anybody outside could know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Named)]
pub(super) enum Standing {
    Listed,
    #[named("dead, listed")]
    Stale,
    #[named("not listed")]
    Missing,
    Dead,
}

/// What is known of an instance.
#[derive(Clone, Copy, Debug, Default)]
struct Seen {
    /// Since when it is dead, in µs, and by the registry's clock.
    dead_since_us: Option<(u64, u64)>,
    /// When the registry heard it last, by its clock, in µs.
    heard_us: u64,
    /// Until when the registry owes it a place on the list, by the same clock.
    lease_us: u64,
    listed: bool,
}

#[derive(Clone, Debug)]
pub(super) struct DiscoveryOracle {
    board: Board,
    seen: Vec<Seen>,
    /// The messages that have reached the registry since it started and that it has not handled, by their numbers there.
    inbox: VecDeque<(u64, Msg)>,
    delivered: u64,
    /// The clients that have called an instance since they started.
    callers: Set<NodeId>,
    /// When instances came to stand otherwise, in µs, and how.
    pub turns: VecDeque<(u64, usize, Standing)>,
    /// The longest time from a crash until the registry had removed the instance, in µs.
    detection_us: u64,
    now_us: u64,
    lists: u64,
    /// Calls, by the metrics `answered`, `timed-out` and `nobody-listed`.
    calls: [u64; 3],
    removed_alive: u64,
    longest_queue: u64,
}

impl DiscoveryOracle {
    pub fn new(names: Names, instances: u32) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            // Until the first event of each.
            seen: vec![Seen { dead_since_us: Some((0, 0)), ..Seen::default() }; instances as usize],
            inbox: VecDeque::new(),
            delivered: 0,
            callers: Set::new(),
            turns: VecDeque::new(),
            detection_us: 0,
            now_us: 0,
            lists: 0,
            calls: [0; 3],
            removed_alive: 0,
            longest_queue: 0,
        }
    }

    /// How an instance stands.
    pub fn standing(&self, number: usize) -> Standing {
        match self.seen[number] {
            Seen { listed: true, dead_since_us: None, .. } => Standing::Listed,
            Seen { listed: true, .. } => Standing::Stale,
            Seen { dead_since_us: None, .. } => Standing::Missing,
            _ => Standing::Dead,
        }
    }

    pub fn metrics(&self) -> Vec<u64> {
        // A dead instance that is still listed has not been detected for so long already.
        let listed = self.seen.iter().filter(|seen| seen.listed);
        let waiting = listed.filter_map(|seen| Some(self.now_us - seen.dead_since_us?.0));
        let detection_us = waiting.fold(self.detection_us, u64::max);
        let [answered, timed_out, nobody] = self.calls;
        vec![detection_us / 1_000, answered, timed_out, nobody, self.removed_alive, self.longest_queue]
    }

    /// Changes what is known of an instance, and notes how it stands since.
    fn change(&mut self, at: At, number: usize, change: impl FnOnce(&mut Seen)) {
        let before = self.standing(number);
        change(&mut self.seen[number]);
        if self.standing(number) != before {
            self.turns.push_back((at.time_us, number, self.standing(number)));
            self.turns.drain(..self.turns.len().saturating_sub(KEPT));
        }
    }

    /// An instance is dead, or it is not.
    fn lives(&mut self, at: At, clock_us: u64, number: usize, lives: bool) {
        self.change(at, number, |seen| {
            seen.dead_since_us = if lives { None } else { seen.dead_since_us.or(Some((at.time_us, clock_us))) };
        });
    }

    /// The registry lists an instance, or removes it.
    fn lists(&mut self, at: At, number: usize, listed: bool) {
        self.change(at, number, |seen| seen.listed = listed);
    }

    /// The registry has removed an instance for want of heartbeats.
    fn expires(&mut self, at: At, number: usize) {
        match self.seen[number].dead_since_us {
            Some((since_us, _)) => self.detection_us = self.detection_us.max(at.time_us - since_us),
            None => {
                self.removed_alive += 1;
                let node = Config::instance(number);
                self.board.see(&INACCURACY, at, |names| {
                    format!("{} removes {}, which is alive", names.of(REGISTRY), names.of(node))
                });
            }
        }
        self.lists(at, number, false);
    }

    /// The registry gives out a list.
    fn gives(&mut self, at: At, clock_us: u64, list: &[NodeId], config: &Config) {
        self.lists += 1;
        let mut named = vec![false; self.seen.len()];
        for &node in list {
            let Some(number) = config.number_of(node) else { continue };
            if std::mem::replace(&mut named[number], true) {
                self.board
                    .violate(&UNIQUE, at, |names| format!("{} lists {} twice", names.of(REGISTRY), names.of(node)));
            }
            let seen = self.seen[number];
            let Some((since_us, since_clock_us)) = seen.dead_since_us else { continue };
            let said = |names: &Names| {
                let dead_ms = (at.time_us - since_us) / 1_000;
                format!("{} lists {}, which has been dead for {dead_ms} ms", names.of(REGISTRY), names.of(node))
            };
            // What it said before its end may have come later.
            if clock_us >= since_clock_us.max(seen.heard_us) + config.expiry_us * 3 / 2 {
                self.board.violate(&COMPLETENESS, at, said);
            } else {
                self.board.see(&STALE, at, said);
            }
        }
        if let Some(number) = self.seen.iter().zip(named).position(|(seen, named)| !named && seen.lease_us > clock_us) {
            let node = Config::instance(number);
            self.board.violate(&LEASE, at, |names| {
                format!("{} leaves out {}, which is registered", names.of(REGISTRY), names.of(node))
            });
        }
    }

    /// The registry has handled the message with this number. Those before it found its queue full.
    fn handles(&mut self, visit: Visit, record: &Record<Node>, world: &World<Node>, clock_us: u64) {
        while self.inbox.pop_front_if(|(number, _)| *number < visit.number).is_some() {}
        let (config, handled) = (world.config(), self.inbox.pop_front());
        let Some(number) = config.number_of(visit.from) else { return };
        let seen = &mut self.seen[number];
        seen.heard_us = clock_us;
        let unknown = sent(record, world).any(|(_, msg)| *msg == Msg::Unknown);
        match handled {
            Some((_, Msg::Register | Msg::Heartbeat)) if !unknown => seen.lease_us = clock_us + config.expiry_us,
            Some((_, Msg::Deregister)) => seen.lease_us = 0,
            _ => {}
        }
    }

    /// Follows a step of a client.
    fn observe_client(&mut self, client: NodeId, record: &Record<Node>, world: &World<Node>) {
        if !world.is_up(client) {
            self.callers.remove(&client);
        } else if sent(record, world).any(|(_, msg)| matches!(msg, Msg::Call(_))) {
            self.callers.insert(client);
        } else if self.callers.contains(&client)
            && record.notes().any(|note| matches!(note, Note::Ended { instance: None, .. }))
        {
            self.board.violate(&LAST_LIST, At::of(record), |names| {
                format!("{} has dropped its list, and has nobody to call", names.of(client))
            });
        }
    }
}

impl Observer<Node> for DiscoveryOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        self.now_us = at.time_us;
        let clock_us = world.clock(REGISTRY).monotonic_us(at.time_us);
        let node = record.event.node();
        if let Some(number) = node.and_then(|node| config.number_of(node)) {
            let instance = world.node(Config::instance(number)).and_then(Node::instance);
            self.lives(at, clock_us, number, instance.is_some_and(|instance| instance.phase.is_up()));
        } else if let Some(client) = node.filter(|&node| node != REGISTRY) {
            self.observe_client(client, record, world);
        }
        if node == Some(REGISTRY) {
            match &record.event {
                // A crash takes the list with it.
                Event::Command(_) if world.node(REGISTRY).is_none() => {
                    (0..self.seen.len()).for_each(|number| self.lists(at, number, false));
                    self.seen.iter_mut().for_each(|seen| seen.lease_us = 0);
                    (self.inbox, self.delivered) = (VecDeque::new(), 0);
                }
                Event::Timer { timer: Timer::Handle(visit), .. } => self.handles(*visit, record, world, clock_us),
                Event::Deliver { msg, .. } => {
                    self.delivered += 1;
                    self.inbox.push_back((self.delivered, msg.clone()));
                    let registry = world.node(REGISTRY).and_then(Node::registry);
                    let waiting = registry.map_or(0, |registry| registry.station.pool.queue().len());
                    self.longest_queue = self.longest_queue.max(waiting as u64);
                }
                _ => {}
            }
        }
        for note in record.notes() {
            let number = |node: NodeId| config.number_of(node);
            match *note {
                Note::Registered(node) => number(node).into_iter().for_each(|number| self.lists(at, number, true)),
                Note::Deregistered(node) => number(node).into_iter().for_each(|number| self.lists(at, number, false)),
                Note::Expired(node) => number(node).into_iter().for_each(|number| self.expires(at, number)),
                Note::Ended { outcome, .. } => match outcome {
                    Outcome::Succeeded => self.calls[0] += 1,
                    Outcome::TimedOut => self.calls[1] += 1,
                    _ => self.calls[2] += 1,
                },
                Note::Is { .. } => {}
            }
        }
        for (id, msg) in sent(record, world) {
            if let (REGISTRY, Msg::Listed { instances, .. }) = (id.from, msg) {
                self.gives(at, clock_us, instances, config);
            }
        }
    }
}

impl Oracle<Node> for DiscoveryOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            COMPLETENESS | UNIQUE | LEASE => format!("{} lists checked", self.lists),
            _ => String::new(),
        })
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board.suspension(property)
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;
    use sim::Command;

    use super::super::{ENTRY, lab::DiscoveryLab};
    use super::*;
    use crate::serving::testing::{replace_sent, violated_by};

    const N2: NodeId = Config::instance(0);
    const N3: NodeId = Config::instance(1);

    /// Two instances that live and are listed; the first dies at 1 s, and was heard last at 900 ms.
    fn trace() -> (DiscoveryOracle, Config) {
        let config = Config { instances: 2, expiry_us: 5_000_000, ..Config::default() };
        let mut oracle = DiscoveryOracle::new(Names::servers(3), 2);
        for number in 0..2 {
            oracle.lives(at(0), 0, number, true);
            oracle.lists(at(0), number, true);
        }
        oracle.seen[0].heard_us = 900_000;
        oracle.lives(at(1_000_000), 1_000_000, 0, false);
        (oracle, config)
    }

    fn reason<'a>(oracle: &'a DiscoveryOracle, property: &Property) -> &'a str {
        &oracle.board.evidence(property).expect("there is evidence").reason
    }

    #[test]
    fn a_list_that_names_the_dead_too_long_is_rejected() {
        let (mut oracle, config) = trace();
        oracle.gives(at(8_499_999), 8_499_999, &[N2, N3], &config);
        assert!(!oracle.violated());
        assert_eq!(reason(&oracle, &STALE), "n1 lists n2, which has been dead for 7499 ms");
        oracle.gives(at(8_500_000), 8_500_000, &[N3], &config);
        assert!(!oracle.violated());
        oracle.gives(at(8_500_000), 8_500_000, &[N3, N2], &config);
        assert_eq!(reason(&oracle, &COMPLETENESS), "n1 lists n2, which has been dead for 7500 ms");
    }

    #[test]
    fn what_a_dead_instance_said_may_come_late() {
        let (mut oracle, config) = trace();
        oracle.seen[0].heard_us = 1_200_000;
        oracle.gives(at(8_699_999), 8_699_999, &[N2], &config);
        assert!(!oracle.violated());
        oracle.gives(at(8_700_000), 8_700_000, &[N2], &config);
        assert!(oracle.violated());
    }

    #[test]
    fn a_list_that_names_somebody_twice_is_rejected() {
        let (mut oracle, config) = trace();
        oracle.gives(at(2_000_000), 2_000_000, &[N3, N2], &config);
        assert!(!oracle.violated());
        oracle.gives(at(2_000_000), 2_000_000, &[N3, N2, N3], &config);
        assert_eq!(reason(&oracle, &UNIQUE), "n1 lists n3 twice");
    }

    #[test]
    fn detection_takes_from_the_crash_to_the_removal() {
        let (mut oracle, _) = trace();
        oracle.now_us = 3_000_000;
        assert_eq!(oracle.metrics()[0], 2_000, "and is not over");
        oracle.expires(at(7_000_000), 0);
        oracle.now_us = 9_000_000;
        assert_eq!((oracle.metrics()[0], oracle.removed_alive), (6_000, 0));
        oracle.expires(at(9_000_000), 1);
        assert_eq!((oracle.metrics()[0], oracle.removed_alive), (6_000, 1));
        assert_eq!(reason(&oracle, &INACCURACY), "n1 removes n3, which is alive");
        let turns: Vec<_> = oracle.turns.iter().skip(4).map(|turn| turn.2).collect();
        assert_eq!(turns, [Standing::Stale, Standing::Dead, Standing::Missing]);
    }

    #[test]
    fn violates_lease_by_leaving_a_registered_instance_off_the_list() {
        let violated = violated_by::<DiscoveryLab>(&ENTRY, "crash-every-ms=0", &[], 3_000, |record, world| {
            replace_sent(record, world, |msg| {
                let Msg::Listed { call, instances } = msg else { return None };
                Some(Msg::Listed {
                    call: *call,
                    instances: instances.iter().copied().filter(|&node| node != N3).collect(),
                })
            });
        });
        assert_eq!(violated, ["lease"]);
    }

    #[test]
    fn violates_last_known_list_by_adopting_the_empty_list_of_a_restarted_registry() {
        let restart = [(2_500, Command::Crash(REGISTRY)), (2_600, Command::Restart(REGISTRY))];
        let violated = violated_by::<DiscoveryLab>(
            &ENTRY,
            "crash-every-ms=0 jitter=off",
            &restart,
            5_000,
            |record, _| {
                if matches!(&record.event, Event::Deliver { msg: Msg::Listed { instances, .. }, .. } if instances.is_empty())
                {
                    record.outcomes =
                        vec![sim::Outcome::Noted(Note::Ended { instance: None, outcome: Outcome::Rejected })];
                }
            },
        );
        assert_eq!(violated, ["last-known-list"]);
    }
}
