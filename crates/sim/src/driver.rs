//! Runs a world against a schedule of commands.

use crate::command::Stamped;
use crate::protocol::Protocol;
use crate::recorder::Recorder;
use crate::simulation::{Seekable, Simulation};
use crate::world::record::{Observed, Observer};
use crate::world::{ClusterConfig, Net, World};

/// Runs a [`World`], interleaving its events with a list of scheduled commands.
///
/// A command applies before the other events of its instant, unless it says how many of them come first.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # mod example {
/// #     use netsplit_sim as sim;
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use sim::{ClusterConfig, Command, Driver, NodeId, Stamped};
///
/// let node = NodeId(0);
/// let commands = [
///     Stamped::at(1_000, Command::Request { node, op: Value(7) }),
///     Stamped::at(2_000, Command::Crash(node)),
///     Stamped::at(3_000, Command::Restart(node)),
/// ];
/// let mut driver = Driver::<Replica, _>::new(1, (), ClusterConfig::of(3), ());
/// driver.run_until(&commands, 2_500);
/// assert!(!driver.world.is_up(node));
/// driver.run_until(&commands, 3_000);
/// assert_eq!(driver.world.node(node).unwrap().value, 7);
/// ```
#[derive(Clone, Debug)]
pub struct Driver<P: Protocol, O> {
    /// The cluster.
    pub world: World<P>,
    /// The observer that is called after each step.
    pub observer: O,
    applied: usize,
}

impl<P: Protocol, O: Observer<P>> Driver<P, O> {
    /// Creates a driver with a freshly booted cluster at time 0.
    pub fn new(seed: u64, config: P::Config, cluster: ClusterConfig, mut observer: O) -> Self {
        let world = World::new(seed, config, cluster, &mut observer);
        Self { world, observer, applied: 0 }
    }

    /// Creates a driver that continues a run after `applied` commands, with a new observer.
    pub(crate) const fn resume(world: World<P>, observer: O, applied: usize) -> Self {
        Self { world, observer, applied }
    }

    /// Returns the number of commands applied so far.
    #[must_use]
    pub const fn applied(&self) -> usize {
        self.applied
    }

    /// Returns whether the next step is a command that is due at or before `horizon_us`.
    pub fn command_is_next(&mut self, commands: &[Stamped<P::Op>], horizon_us: u64) -> bool {
        Simulation::command_is_next(self, commands, horizon_us)
    }

    /// Executes the next command or event due at or before `horizon_us`, or returns `false` if there is none.
    ///
    /// `commands` must be sorted by time. Only commands that have not been applied may change between calls.
    #[inline]
    pub fn step(&mut self, commands: &[Stamped<P::Op>], horizon_us: u64) -> bool {
        let sink = &mut Observed(&mut self.observer);
        self.world.step_with((commands, &mut self.applied), horizon_us, Clone::clone, sink)
    }

    /// Executes everything due at or before `time_us`, then advances the clock to that time.
    pub fn run_until(&mut self, commands: &[Stamped<P::Op>], time_us: u64) {
        Simulation::run_until(self, commands, time_us);
    }
}

impl<P: Protocol, O: Observer<P>> Simulation for Driver<P, O> {
    type Op = P::Op;

    fn net(&self) -> &Net {
        self.world.net()
    }

    fn applied(&self) -> usize {
        self.applied
    }

    fn next_event_us(&mut self) -> Option<u64> {
        self.world.next_event_us()
    }

    #[inline]
    fn step(&mut self, commands: &[Stamped<P::Op>], horizon_us: u64) -> bool {
        Self::step(self, commands, horizon_us)
    }

    fn idle_until(&mut self, time_us: u64) {
        self.world.idle_until(time_us);
    }
}

impl<P: Protocol, O: Observer<P>> Seekable for Driver<P, O> {
    type Replay = Recorder<P>;

    fn replay(&self) -> Recorder<P> {
        Recorder::resume(self.world.clone(), self.applied)
    }

    fn extra_work(&self) -> u64 {
        self.observer.extra_work()
    }

    fn keyframe_bytes(&self) -> usize {
        self.world.keyframe_bytes()
    }

    fn bytes_estimate(&self) -> usize {
        self.world.bytes_estimate() + size_of::<Self>() - size_of::<World<P>>()
    }
}
