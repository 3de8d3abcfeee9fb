//! A world and the record of its latest step, with their types erased.

use std::any::Any;
use std::rc::Rc;

use sim::simulation::{Replay, Simulation};
use sim::world::record::FlightSlot;
use sim::{LinkProfile, Named, Net, NodeId, Operation, ParamKey, Protocol, Recorder, Stamped};

use super::{AnyMessage, AnyOp, AnyRecord, ParseOp, restore};

/// The durable contents of a disk, for the inspector.
pub struct DiskSummary {
    /// The number of log entries.
    pub records: usize,
    /// The names of its cells.
    pub cells: Vec<&'static str>,
    pub torn: bool,
}

/// A [`Recorder`] of any protocol. See that type and [`sim::World`] for the methods of the same names.
pub trait AnyCluster: Any {
    fn boxed_clone(&self) -> Box<dyn AnyCluster>;
    fn network(&self) -> &Net;
    fn applied_count(&self) -> usize;
    fn next_us(&mut self) -> Option<u64>;
    fn step_any(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool;
    fn idle(&mut self, time_us: u64);

    /// The record of the latest step. Its step is 0 in a clone that has not executed one yet.
    fn record(&self) -> &dyn AnyRecord;
    fn digest(&self) -> u64;
    fn state_hash(&self) -> u64;
    fn fingerprint(&self) -> u64;
    fn bytes_estimate(&self) -> usize;
    fn keyframe_bytes(&self) -> usize;

    fn copy_config_from(&mut self, other: &dyn AnyCluster);
    fn configure(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile);
    fn would_set(&self, key: ParamKey, value: (u64, u64)) -> bool;

    /// The payload of a message in flight.
    fn message(&self, slot: FlightSlot) -> Option<&dyn AnyMessage>;
    /// The name of a node's timer at a [position](Net::timer_at).
    fn timer_name(&self, node: NodeId, position: usize) -> &'static str;
    /// The kind of a node; empty while it is down.
    fn actor(&self, node: NodeId) -> &'static str;
    fn disk_summary(&self, node: NodeId) -> DiskSummary;

    fn op_parser(&self) -> ParseOp;
    fn note_names(&self) -> Vec<&'static str>;
    fn message_names(&self) -> Vec<&'static str>;
}

impl<P: Protocol<Op: Operation>> AnyCluster for Recorder<P> {
    fn boxed_clone(&self) -> Box<dyn AnyCluster> {
        Box::new(self.clone())
    }

    fn network(&self) -> &Net {
        self.world.net()
    }

    fn applied_count(&self) -> usize {
        self.applied()
    }

    fn next_us(&mut self) -> Option<u64> {
        self.world.next_event_us()
    }

    #[inline(never)]
    fn step_any(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool {
        self.step_with(commands, horizon_us, AnyOp::to_typed)
    }

    fn idle(&mut self, time_us: u64) {
        self.world.idle_until(time_us);
    }

    fn record(&self) -> &dyn AnyRecord {
        &self.record
    }

    fn digest(&self) -> u64 {
        self.world.digest()
    }

    fn state_hash(&self) -> u64 {
        self.world.state_hash()
    }

    fn fingerprint(&self) -> u64 {
        self.step_fingerprint()
    }

    fn bytes_estimate(&self) -> usize {
        self.world.bytes_estimate()
    }

    fn keyframe_bytes(&self) -> usize {
        self.world.keyframe_bytes()
    }

    fn copy_config_from(&mut self, other: &dyn AnyCluster) {
        self.take_config(restore(other));
    }

    fn configure(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile) {
        self.set_config(key, value, link);
    }

    fn would_set(&self, key: ParamKey, value: (u64, u64)) -> bool {
        self.world.would_set(key, value)
    }

    fn message(&self, slot: FlightSlot) -> Option<&dyn AnyMessage> {
        Some(self.world.flight_in(slot)?.msg)
    }

    fn timer_name(&self, node: NodeId, position: usize) -> &'static str {
        self.world.timer_id(node, position).name()
    }

    fn actor(&self, node: NodeId) -> &'static str {
        self.world.node(node).map_or("", Protocol::actor)
    }

    fn disk_summary(&self, node: NodeId) -> DiskSummary {
        let disk = self.world.disk(node);
        let mut cells = Vec::new();
        for cell in disk.cells() {
            cells.push(cell.name());
        }
        DiskSummary { records: disk.entries().len(), cells, torn: disk.torn_tail() }
    }

    fn op_parser(&self) -> ParseOp {
        AnyOp::parse::<P::Op>
    }

    fn note_names(&self) -> Vec<&'static str> {
        P::Note::names()
    }

    fn message_names(&self) -> Vec<&'static str> {
        P::Msg::names()
    }
}

impl Clone for Box<dyn AnyCluster> {
    fn clone(&self) -> Self {
        self.boxed_clone()
    }
}

impl Simulation for Box<dyn AnyCluster> {
    type Op = AnyOp;

    fn net(&self) -> &Net {
        self.network()
    }

    fn applied(&self) -> usize {
        self.applied_count()
    }

    fn next_event_us(&mut self) -> Option<u64> {
        self.next_us()
    }

    fn step(&mut self, commands: &[Stamped<AnyOp>], horizon_us: u64) -> bool {
        self.step_any(commands, horizon_us)
    }

    fn idle_until(&mut self, time_us: u64) {
        self.idle(time_us);
    }
}

impl Replay for Box<dyn AnyCluster> {
    type Record = Rc<dyn AnyRecord>;

    fn latest_record(&self) -> Rc<dyn AnyRecord> {
        AnyRecord::share(self.record())
    }

    fn step_fingerprint(&self) -> u64 {
        self.fingerprint()
    }

    fn take_config(&mut self, other: &Self) {
        self.copy_config_from(&**other);
    }

    fn set_config(&mut self, key: ParamKey, value: (u64, u64), link: &mut LinkProfile) {
        self.configure(key, value, link);
    }
}
