//! The timeline of one protocol with one observer.

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::TimelineOf;
use crate::command::Stamped;
use crate::driver::Driver;
use crate::protocol::Protocol;
use crate::recorder::Recorder;
use crate::world::record::{Observer, Record};
use crate::world::{ClusterConfig, World};

/// A run that can seek to any moment and branch from it.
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
/// use sim::{ClusterConfig, Command, NodeId, Stamped, Timeline};
///
/// let node = NodeId(0);
/// let commands = vec![Stamped::at(1_000, Command::Request { node, op: Value(7) })];
/// let mut timeline = Timeline::<Replica, _>::new(1, (), ClusterConfig::of(3), (), commands);
/// timeline.run_until(2_000);
/// let original = timeline.branch();
///
/// // Go back and write another value instead.
/// timeline.seek(500);
/// timeline.apply(Command::Request { node, op: Value(8) });
/// timeline.run_until(2_000);
/// assert_eq!(timeline.world().node(node).unwrap().value, 8);
///
/// timeline.switch(original);
/// assert_eq!(timeline.world().node(node).unwrap().value, 7);
/// ```
pub type Timeline<P, O> = TimelineOf<Driver<P, O>>;

/// Keeps the records of the initial boots.
#[derive(Clone)]
struct Boots<P: Protocol>(Vec<Rc<Record<P>>>);

impl<P: Protocol> Observer<P> for Boots<P> {
    fn observe(&mut self, record: &Record<P>, _world: &World<P>) {
        self.0.push(Rc::new(record.clone()));
    }
}

impl<P: Protocol, O: Observer<P>> Timeline<P, O> {
    /// Creates a run at time 0. `commands` must be sorted by time.
    pub fn new(
        seed: u64,
        config: P::Config,
        cluster: ClusterConfig,
        observer: O,
        commands: Vec<Stamped<P::Op>>,
    ) -> Self {
        let mut observers = (observer, Boots(Vec::new()));
        let world = World::new(seed, config, cluster, &mut observers);
        let (observer, Boots(boots)) = observers;
        Self::after_boot(Driver::resume(world, observer, 0), boots, commands)
    }

    /// Returns the world at the current position.
    #[must_use]
    pub const fn world(&self) -> &World<P> {
        &self.run().world
    }

    /// Returns the observer at the current position.
    #[must_use]
    pub const fn observer(&self) -> &O {
        &self.run().observer
    }

    /// Returns the world just after a step on the current branch, by replaying from the previous keyframe.
    ///
    /// Returns `None` if the step has not been simulated or precedes the last initial boot.
    #[must_use]
    pub fn world_after(&self, step: u64) -> Option<World<P>> {
        Some(self.replay_after(step)?.world)
    }

    /// Calls [`TimelineOf::differing_steps`] with the same run under `config`.
    #[must_use]
    pub fn counterfactuals(&self, config: P::Config, steps: RangeInclusive<u64>) -> Vec<Rc<Record<P>>> {
        let start = self.initial_net();
        self.differing_steps(Recorder::new(start.seed(), config, start.cluster().clone()), steps)
    }
}
