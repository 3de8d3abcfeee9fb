//! Finds the fault or load that explains why a client is not served.

use std::rc::Rc;

use check::works::Backlogs;
use sim::{DiskMode, Net, NodeId};

use crate::clients::{Cause, ClientFlow, Health, ServiceLimits, across_sites};
use crate::commands::distance::Distances;
use crate::runtime::typed::LabChecks;

/// The state from which causes are found, besides the lab's own.
#[derive(Clone, Default)]
pub(super) struct CauseFinder {
    pub backlogs: Backlogs,
    /// The time of the latest command that may have delayed a message, in µs.
    pub delayed_until_us: Option<u64>,
    /// Sweeps drag no node, and leave it empty.
    pub distances: Rc<Distances>,
}

/// The part of a flow's work for which a cause is wanted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    Failures,
    Outage,
}

impl CauseFinder {
    /// The cause that would explain some failures of a flow, or with [`Extent::Outage`] the failure of all its work.
    pub fn find(&self, flow: ClientFlow, extent: Extent, lab: &dyn LabChecks) -> Option<Cause> {
        let net = lab.net();
        let disk = |node| self.check_disk(node, net);
        self.find_by(Health::new(net, &disk).allowing(&self.distances), flow, extent, lab)
    }

    /// Distance as the cause, if a flow depends on a long link. Call it only if there is no other cause.
    pub fn find_far_node(&self, flow: ClientFlow, extent: Extent, lab: &dyn LabChecks) -> Option<Cause> {
        let net = lab.net();
        let node = self.distances.farthest(net)?;
        let disk = |node| self.check_disk(node, net);
        self.find_by(Health::new(net, &disk), flow, extent, lab).map(|_| Cause::Far(node))
    }

    fn find_by(&self, health: Health<'_>, flow: ClientFlow, extent: Extent, lab: &dyn LabChecks) -> Option<Cause> {
        match health.node(flow.client).and_then(|()| lab.can_serve(flow, health)) {
            Err(cause) if extent == Extent::Failures || !lab.serves_part(flow, health) => Some(cause),
            _ => self.delayed_message(lab.net()),
        }
    }

    /// Returns a function that finds the cause of a flow's outage.
    pub fn of_outage(&self, lab: &dyn LabChecks) -> impl Fn(ClientFlow) -> Option<Cause> {
        move |flow| self.find(flow, Extent::Outage, lab).or_else(|| self.find_far_node(flow, Extent::Outage, lab))
    }

    /// The limits of the service. Clients of a far node wait longer, and that is as usual.
    pub fn limits(&self, lab: &dyn LabChecks) -> ServiceLimits {
        let net = lab.net();
        if self.distances.farthest(net).is_none() {
            return lab.limits(&across_sites(net.cluster(), net.topology()));
        }
        lab.limits(&self.distances.widen(net.cluster()))
    }

    pub fn check_disk(&self, node: NodeId, net: &Net) -> Result<(), Cause> {
        let (mode, sync_us) = net.disk_mode(node);
        let is_slow = mode == DiskMode::Slow || sync_us.is_some_and(|(_, high)| high > net.cluster().disk_sync_us.1);
        if mode == DiskMode::Full {
            if net.unsynced_writes(node) > 0 { Err(Cause::DiskFull(node)) } else { Ok(()) }
        } else if is_slow || self.backlogs.contains(node) {
            Err(Cause::DiskSlow(node))
        } else {
            Ok(())
        }
    }

    /// Looks for a message that was held by hand, or is still on its way from before a link was repaired.
    fn delayed_message(&self, net: &Net) -> Option<Cause> {
        let until_us = self.delayed_until_us?;
        net.flight_slots().iter().filter(|(_, flight)| flight.sent_us <= until_us).find_map(|(_, flight)| {
            let (from, to) = (flight.id.from, flight.id.to);
            if flight.held() {
                (!net.link_held(from, to) && !net.is_paused(to)).then_some(Cause::Other("a message is held"))
            } else {
                let is_late = flight.due_us > net.time_us().saturating_add(net.longest_way_us(from, to));
                is_late.then_some(Cause::Other("delayed messages are still on their way"))
            }
        })
    }
}
