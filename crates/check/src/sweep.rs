//! Runs one seed of a sweep until the first violation or the time horizon.

use sim::random::{self, Domain};
use sim::simulation::Simulation;
use sim::{ClusterConfig, Command, Driver, MessageId, Protocol, Stamped, World};

use crate::verdict::{Oracle, Status, Verdict};

/// The result of [`run_seed`].
#[derive(Clone, Debug)]
pub struct SeedResult {
    /// The number of steps executed.
    pub steps: u64,
    /// The first violation, if there was one.
    pub finding: Option<Finding>,
    /// The ids of the coverage properties that were seen.
    pub seen: Vec<&'static str>,
}

/// A violation found by a sweep.
#[derive(Clone, Debug)]
pub struct Finding {
    /// The verdict of the property that was violated first.
    pub verdict: Verdict,
    /// The time at which the run stopped, in µs.
    pub time_us: u64,
    /// The last step before that time.
    pub step: u64,
    /// The state's digest right after that step.
    pub digest: u64,
}

/// Chooses the index that the placeholder `any` refers to among `flights` messages, or returns `None` if there are
/// none.
#[must_use]
pub fn pick(seed: u64, any: MessageId, flights: usize) -> Option<usize> {
    let bits = random::keyed(seed, Domain::Pick, &[u64::from(any.copy)]);
    flights.checked_sub(1).map(|last| random::in_range(bits, 0, last as u64) as usize)
}

/// The messages that a run's [`MessageId::any`] placeholders resolved to.
///
/// Equal placeholders resolve to the same message, so a plan can hold a message and release it later.
#[derive(Clone, Debug, Default)]
pub struct Picks(Vec<(MessageId, MessageId)>);

impl Picks {
    /// Resolves `any` to one of the messages from `in_flight`, or to [`MessageId::NONE`] if there are none.
    pub fn resolve(&mut self, seed: u64, any: MessageId, in_flight: impl FnOnce() -> Vec<MessageId>) -> MessageId {
        if let Some(&(_, picked)) = self.0.iter().find(|(known, _)| *known == any) {
            return picked;
        }

        let candidates = in_flight();
        let picked = pick(seed, any, candidates.len()).map_or(MessageId::NONE, |index| candidates[index]);
        self.0.push((any, picked));
        picked
    }
}

/// Runs one seed with `commands` until `horizon_us` or the first violation.
///
/// Replaces each [`MessageId::any`] in `commands` with the message it acted on, or with [`MessageId::NONE`]. See
/// [`Oracle`] for an example.
pub fn run_seed<P: Protocol, O: Oracle<P>>(
    seed: u64,
    config: P::Config,
    cluster: ClusterConfig,
    oracle: O,
    commands: &mut [Stamped<P::Op>],
    horizon_us: u64,
) -> SeedResult {
    run_seed_while(seed, config, cluster, oracle, commands, horizon_us, |_| true)
}

/// Like [`run_seed`], but also stops once `goes_on` returns false. It is called before each step. Deadlines that have not
/// passed by then are not judged.
pub fn run_seed_while<P: Protocol, O: Oracle<P>>(
    seed: u64,
    config: P::Config,
    cluster: ClusterConfig,
    oracle: O,
    commands: &mut [Stamped<P::Op>],
    horizon_us: u64,
    mut goes_on: impl FnMut(&World<P>) -> bool,
) -> SeedResult {
    run_plan(Driver::new(seed, config, cluster, oracle), commands, horizon_us, |driver| goes_on(&driver.world))
}

/// A run with an [`Oracle`], of any protocol.
pub trait Checked: Simulation {
    /// See [`Oracle::violated`].
    fn violated(&self) -> bool;

    /// See [`Oracle::finish`].
    fn finish(&mut self);

    /// Returns the verdicts at the run's time.
    fn verdicts(&self) -> Vec<Verdict>;

    /// See [`World::digest`].
    fn digest(&self) -> u64;
}

impl<P: Protocol, O: Oracle<P>> Checked for Driver<P, O> {
    fn violated(&self) -> bool {
        self.observer.violated()
    }

    fn finish(&mut self) {
        self.observer.finish(&self.world);
    }

    fn verdicts(&self) -> Vec<Verdict> {
        self.observer.verdicts(self.world.time_us())
    }

    fn digest(&self) -> u64 {
        self.world.digest()
    }
}

/// Like [`run_seed_while`], for any kind of run that has just booted.
pub fn run_plan<R: Checked>(
    mut run: R,
    commands: &mut [Stamped<R::Op>],
    horizon_us: u64,
    mut goes_on: impl FnMut(&R) -> bool,
) -> SeedResult {
    let seed = run.net().seed();
    let mut picks = Picks::default();

    let is_cut_short = loop {
        if !goes_on(&run) {
            break true;
        }

        // Resolve a placeholder just before its command applies, when the messages in flight are known.
        let next = run.applied();
        if let Some(Stamped { command: Command::Message { id, .. }, .. }) = commands.get(next)
            && id.is_any()
            && run.command_is_next(commands, horizon_us)
            && let Command::Message { id, .. } = &mut commands[next].command
        {
            *id = picks.resolve(seed, *id, || run.net().flight_slots().iter().map(|(_, flight)| flight.id).collect());
        }
        if run.violated() || !run.step(commands, horizon_us) {
            break false;
        }
    };

    if !run.violated() && !is_cut_short {
        run.run_until(commands, horizon_us);
        run.finish();
    }

    // The remaining commands never applied, so their placeholders refer to no message.
    for stamped in &mut commands[run.applied()..] {
        if let Command::Message { id, .. } = &mut stamped.command
            && id.is_any()
        {
            *id = MessageId::NONE;
        }
    }

    let verdicts = run.verdicts();
    let seen = verdicts
        .iter()
        .filter(|verdict| verdict.property.kind == crate::Kind::Sometimes && verdict.status == Status::Met)
        .map(|verdict| verdict.property.id)
        .collect();
    let finding = verdicts.into_iter().find(|verdict| verdict.status == Status::Violated).map(|verdict| Finding {
        time_us: run.net().time_us(),
        step: run.net().step_count(),
        digest: run.digest(),
        verdict,
    });
    SeedResult { steps: run.net().step_count(), finding, seen }
}

#[cfg(test)]
pub(crate) mod tests {
    use sim::{
        Disk, Fx, LinkProfile, LossReason, MessageAct, Named, NodeId, Observer, Outcome, Record, RequestId, World,
    };

    use super::*;
    use crate::verdict::{At, Property};
    use crate::{Board, Names};

    /// A protocol in which two nodes bounce six messages back and forth.
    #[derive(Clone, Debug, Hash)]
    pub(crate) struct PingPong;

    /// A placeholder for the protocol's messages, timers, operations, disk cells and notes.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
    pub(crate) struct Unit;

    impl Protocol for PingPong {
        type Config = ();
        type Msg = Unit;
        type Timer = Unit;
        type Op = Unit;
        type Ret = ();
        type Cell = Unit;
        type Entry = ();
        type Note = Unit;

        fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
            for _ in 0..3 {
                fx.send(NodeId(fx.me().0 ^ 1), Unit);
            }
            Self
        }

        fn on_message(&mut self, from: NodeId, _: Unit, fx: &mut Fx<'_, Self>) {
            fx.send(from, Unit);
        }

        fn on_timer(&mut self, _: Unit, _: &mut Fx<'_, Self>) {}

        fn on_request(&mut self, _: RequestId, _: Unit, _: &mut Fx<'_, Self>) {}
    }

    const NOTHING_DROPPED: Property = Property::always("nothing-dropped", "Nothing dropped", "No message is dropped");

    /// An oracle that reports a violation when too many messages are dropped.
    #[derive(Clone)]
    struct DropOracle {
        /// The number of further drops that are tolerated.
        drops_allowed: u32,
        board: Board,
    }

    impl DropOracle {
        fn new(drops_allowed: u32) -> Self {
            Self { drops_allowed, board: Board::new(&[NOTHING_DROPPED], Names::servers(2)) }
        }
    }

    impl Observer<PingPong> for DropOracle {
        fn observe(&mut self, record: &Record<PingPong>, _: &World<PingPong>) {
            let dropped =
                |outcome: &Outcome<PingPong>| matches!(outcome, Outcome::Lost { why: LossReason::Dropped, .. });
            if record.outcomes.iter().any(dropped) {
                match self.drops_allowed.checked_sub(1) {
                    Some(remaining) => self.drops_allowed = remaining,
                    None => self.board.violate(&NOTHING_DROPPED, At::of(record), |_| "dropped".into()),
                }
            }
        }
    }

    impl Oracle<PingPong> for DropOracle {
        fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
            self.board.verdicts(now_us, |_| String::new())
        }

        fn board(&self) -> Option<&Board> {
            Some(&self.board)
        }
    }

    /// Returns a command that acts on a randomly chosen message in flight.
    fn on_any_message(at_us: u64, draw: u32, act: MessageAct) -> Stamped<Unit> {
        Stamped::at(at_us, Command::Message { id: MessageId::any(draw), act })
    }

    #[test]
    fn placeholders_are_resolved_so_that_the_plan_replays() {
        let link = LinkProfile { latency_us: (500, 5_000), ..LinkProfile::default() };
        let cluster = ClusterConfig { link, ..ClusterConfig::of(2) };

        for seed in 0..40 {
            // Dropping the sixth of the six messages is a violation, so the later commands never apply.
            let mut plan: Vec<_> =
                (0..10).map(|n| on_any_message(7_000 + n * 3_000, n as u32 * 77, MessageAct::Drop)).collect();
            plan.insert(3, on_any_message(14_000, 5, MessageAct::Hold));
            let oracle = DropOracle::new(5);
            let finding = run_seed(seed, (), cluster.clone(), oracle.clone(), &mut plan, 100_000).finding.unwrap();

            let is_resolved = |stamped: &Stamped<Unit>| match &stamped.command {
                Command::Message { id, .. } => !id.is_any(),
                _ => true,
            };
            assert!(plan.iter().all(is_resolved), "{plan:?}");
            let is_none =
                |stamped: &&Stamped<Unit>| matches!(&stamped.command, Command::Message { id: MessageId::NONE, .. });
            assert_eq!(plan.iter().filter(is_none).count(), 4, "commands after the violation refer to no message");

            // Replaying the resolved plan as an ordinary run gives the same result.
            let mut driver = Driver::new(seed, (), cluster.clone(), oracle);
            while driver.world.step_count() < finding.step {
                assert!(driver.step(&plan, 100_000));
            }
            assert_eq!((driver.world.digest(), driver.observer.violated()), (finding.digest, true), "seed {seed}");
        }
    }

    #[test]
    fn a_run_stops_when_its_caller_says_so() {
        let link = LinkProfile { latency_us: (500, 5_000), ..LinkProfile::default() };
        let cluster = ClusterConfig { link, ..ClusterConfig::of(2) };
        let steps_with = |steps_max| {
            let goes_on = |world: &World<PingPong>| world.step_count() < steps_max;
            run_seed_while(1, (), cluster.clone(), DropOracle::new(0), &mut [], 100_000, goes_on).steps
        };

        assert!(steps_with(u64::MAX) > 50);
        assert_eq!(steps_with(50), 50);
    }

    #[test]
    fn equal_placeholders_resolve_to_the_same_message() {
        for seed in 0..20 {
            let mut plan = [on_any_message(7_000, 5, MessageAct::Hold), on_any_message(50_000, 5, MessageAct::Release)];
            let link = LinkProfile { latency_us: (500, 5_000), ..LinkProfile::default() };
            run_seed(seed, (), ClusterConfig { link, ..ClusterConfig::of(2) }, DropOracle::new(0), &mut plan, 100_000);

            let [Command::Message { id: held, .. }, Command::Message { id: released, .. }] =
                plan.map(|stamped| stamped.command)
            else {
                panic!("expected two message commands");
            };
            assert!(held == released && held != MessageId::NONE && !held.is_any(), "seed {seed}");
        }
    }

    #[test]
    fn a_placeholder_resolves_to_none_when_nothing_is_in_flight() {
        let cluster = ClusterConfig::of(1);
        // The only node sends to a node that does not exist.
        let mut plan = [on_any_message(5, 9, MessageAct::Drop)];
        let result = run_seed(1, (), cluster, DropOracle::new(0), &mut plan, 1_000);

        assert!(result.finding.is_none() && result.steps == 2);
        assert!(matches!(plan[0].command, Command::Message { id: MessageId::NONE, .. }));
    }
}
