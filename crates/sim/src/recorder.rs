//! Runs a world, and keeps the record of its latest step.

use std::rc::Rc;

use crate::command::{Command, Stamped};
use crate::network::{LinkProfile, NodeId};
use crate::params::ParamKey;
use crate::protocol::Protocol;
use crate::simulation::{Replay, Simulation};
use crate::world::record::{Event, Record};
use crate::world::{ClusterConfig, Net, World};

/// Like a [`Driver`](crate::Driver), but the caller reads each record after the step, in place of an observer.
///
/// The simulator's code is then compiled once for a protocol, however many kinds of observer there are.
#[derive(Debug)]
pub struct Recorder<P: Protocol> {
    /// The cluster.
    pub world: World<P>,
    /// The record of the latest step. Its step is 0 until this recorder has executed one, also in a clone.
    pub record: Record<P>,
    applied: usize,
}

impl<P: Protocol> Clone for Recorder<P> {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self::resume(self.world.clone(), self.applied)
    }
}

impl<P: Protocol> Recorder<P> {
    /// Creates a cluster at time 0. Its first n steps boot its n nodes.
    ///
    /// # Panics
    ///
    /// Like [`World::new`].
    pub fn new(seed: u64, config: P::Config, cluster: ClusterConfig) -> Self {
        Self::resume(World::before_boot(seed, config, cluster), 0)
    }

    /// Continues a run after `applied` commands.
    pub(crate) const fn resume(world: World<P>, applied: usize) -> Self {
        let event = Event::Boot(NodeId(0));
        let record = Record { step: 0, time_us: 0, wall_us: None, cause: None, event, outcomes: Vec::new() };
        Self { world, record, applied }
    }

    /// Like [`Simulation::step`], for commands whose operations `to_op` converts to the protocol's.
    #[inline]
    pub fn step_with<Op>(&mut self, commands: &[Stamped<Op>], horizon_us: u64, to_op: fn(&Op) -> P::Op) -> bool {
        self.world.step_with((commands, &mut self.applied), horizon_us, to_op, &mut self.record)
    }

    /// Applies a command immediately. It does not count as [applied](Simulation::applied).
    pub fn command(&mut self, command: Command<P::Op>) {
        self.world.run_command(command, &mut self.record);
    }
}

impl<P: Protocol> Simulation for Recorder<P> {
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

    fn step(&mut self, commands: &[Stamped<P::Op>], horizon_us: u64) -> bool {
        self.step_with(commands, horizon_us, Clone::clone)
    }

    fn idle_until(&mut self, time_us: u64) {
        self.world.idle_until(time_us);
    }
}

impl<P: Protocol> Replay for Recorder<P> {
    type Record = Rc<Record<P>>;

    fn latest_record(&self) -> Rc<Record<P>> {
        Rc::new(self.record.clone())
    }

    fn step_fingerprint(&self) -> u64 {
        self.world.step_fingerprint(&self.record)
    }

    fn take_config(&mut self, other: &Self) {
        self.world.take_config(&other.world);
    }

    fn set_config(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile) {
        self.world.set_config(key, value, link);
    }
}
