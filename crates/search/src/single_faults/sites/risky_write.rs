//! The worst case for a write: none of its copies reaches a surviving server before the others are destroyed.
//!
//! The survivors are cut off, because on a short link a copy could outrun the acknowledgment and hide the risk.

use lab::InputError;
use lab::input::sites::{SiteProbe, Sites};
use serde_json::Value;
use sim::{Command, NodeId};

use super::Fault;

/// The time that a copy which has already arrived gets to reach a disk, in µs.
const LANDING_US: u64 = 20_000;

/// The most rounds of one write that are tried. It is reached only by a client that keeps retrying.
const ROUNDS_MAX: usize = 8;

/// A client that writes to servers which are about to be lost.
pub(super) struct RiskyWrite {
    /// The run without any fault. Each fault is tried on a copy.
    pub probe: Box<dyn SiteProbe>,
    client: NodeId,
    lost: Vec<NodeId>,
    survivors: Vec<NodeId>,
    /// The time after which the write counts as stuck, in µs.
    patience_us: u64,
}

impl RiskyWrite {
    pub fn new(probe: Box<dyn SiteProbe>, sites: &Sites, fault: Fault, client: NodeId, patience_us: u64) -> Self {
        let lost = fault.lost_servers(sites);
        let survivors = (0..sites.server_count() as u32).map(NodeId).filter(|server| !lost.contains(server)).collect();
        Self { probe, client, lost, survivors, patience_us }
    }

    /// Makes a write, and returns whether it can be acknowledged while only the lost servers have it.
    pub fn can_be_lost(&mut self, op: Value) -> Result<bool, InputError> {
        let asked_us = self.probe.time_us();
        self.probe.execute(Command::Request { node: self.client, op })?;

        // Nothing has arrived anywhere yet, so an acknowledgment can only come from the lost servers.
        let mut alone = self.probe.copy();
        alone.skip_oracle();
        self.finish_without_survivors(&mut *alone)?;
        if alone.progress(self.client).served_us > asked_us {
            return Ok(true);
        }

        // A write may have to read from the survivors first, so cut them off at each later round too. By then they may have a
        // copy, which only their disks can tell.
        for _ in 1..ROUNDS_MAX {
            if !self.probe.run_until_send(self.client, asked_us + self.patience_us) {
                break;
            }
            let mut alone = self.probe.copy();
            self.finish_without_survivors(&mut *alone)?;
            if self.destruction_loses_write(&mut *alone)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Cuts off the survivors in a copy of the run, and plays it until the client has its answer or is stuck.
    fn finish_without_survivors(&self, probe: &mut dyn SiteProbe) -> Result<(), InputError> {
        let writing_side = [&self.lost[..], &[self.client]].concat();
        probe.execute(Command::Partition(vec![self.survivors.clone(), writing_side]))?;
        probe.serve(&[self.client], probe.time_us() + self.patience_us);
        Ok(())
    }

    fn destruction_loses_write(&self, probe: &mut dyn SiteProbe) -> Result<bool, InputError> {
        let lost_before = probe.lost_writes();
        for &server in &self.lost {
            probe.execute(Command::RemoveNode(server))?;
        }
        probe.run_until(probe.time_us() + LANDING_US);
        Ok(probe.lost_writes() > lost_before)
    }
}
