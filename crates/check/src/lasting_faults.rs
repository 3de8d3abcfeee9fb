//! Sweep plans with a fault that is never repaired.
//!
//! An ordinary [sweep plan](crate::sweep_plan) heals everything before liveness is checked, so it cannot tell whether a
//! system works around a fault or only waits for the repair.

use sim::random::{Domain, Stream};
use sim::{Command, DiskMode, NodeId, Stamped};

use crate::fault_plan::{FaultKind, FaultModel};
use crate::sweep_plan::{Cluster, LONG_RUN_US, SweepPlan};

/// The RNG stream id, below those of the sweep plan.
const STREAM: u64 = 98;

/// The share of seeds with a lasting fault, in parts per million.
const LASTING_PPM: u32 = 125_000;

/// The share of the other seeds that run long enough to detect a failure to recover, in parts per million.
const EXTENDED_PPM: u32 = 60_000;

/// The kinds of fault that can be left in place. A partition has the most shapes, so it is drawn most often.
const KINDS: [FaultKind; 8] = {
    use FaultKind::{Crash, Cut, FullDisk, Partition, Pause};
    [Crash, Pause, Cut, FullDisk, Partition, Partition, Partition, Partition]
};

impl FaultModel {
    /// Like [`FaultModel::sweep_plan`], except that one seed in eight has a single permanent fault: a crashed or paused
    /// server, a full disk, a cut link, or a minority of servers that is cut off from the other servers or from all
    /// nodes.
    ///
    /// Those runs continue for `detection_us` after the fault, up to [`LONG_RUN_US`]. A few other runs continue for the
    /// same time after the last repair.
    #[must_use]
    pub fn sweep_plan_with_lasting_faults<Op>(
        &self,
        seed: u64,
        cluster: &Cluster,
        requests: Vec<Stamped<Op>>,
        detection_us: u64,
    ) -> SweepPlan<Op> {
        let mut stream = Stream::new(seed, Domain::Faults, STREAM);
        let detection_us = detection_us.min(LONG_RUN_US);
        let kinds = || KINDS.into_iter().filter(|kind| self.kinds.contains(kind));

        if stream.happens(LASTING_PPM)
            && let Some(kind) = kinds().nth(stream.range(0, kinds().count().saturating_sub(1) as u64) as usize)
        {
            let at_us = stream.range(0, self.chaos_us / 2);
            let mut commands = requests;
            for command in self.lasting_fault(kind, cluster, &mut stream) {
                commands.push(Stamped::at(at_us, command));
            }
            commands.sort_by_key(|stamped| stamped.at_us);
            return SweepPlan { commands, horizon_us: self.horizon_us.max(at_us + detection_us) };
        }

        let mut plan = self.sweep_plan(seed, cluster, requests);
        if stream.happens(EXTENDED_PPM) {
            plan.horizon_us = plan.horizon_us.max(self.chaos_us + detection_us);
        }
        plan
    }

    /// Returns the commands that start a fault of this kind on a random server.
    fn lasting_fault<Op>(&self, kind: FaultKind, cluster: &Cluster, stream: &mut Stream) -> Vec<Command<Op>> {
        let nodes = || (0..cluster.nodes).map(NodeId);
        let mut servers: Vec<_> = nodes().filter(|&node| node.0 < self.servers && !cluster.is_client(node)).collect();
        let minority_max = (servers.len().saturating_sub(1) / 2).max(1);
        let Some(node) = remove_random(&mut servers, stream) else { return Vec::new() };

        let cut = |from, to| Command::Cut { from, to, both: true };
        match kind {
            FaultKind::Crash => vec![Command::Crash(node)],
            FaultKind::Pause => vec![Command::Pause(node)],
            FaultKind::FullDisk => vec![Command::Disk { node, mode: DiskMode::Full, sync_us: None }],
            FaultKind::Cut => {
                let mut others = nodes().filter(|&other| other != node).collect();
                match remove_random(&mut others, stream) {
                    Some(other) => vec![cut(node, other)],
                    None => Vec::new(),
                }
            }
            _ => {
                // A partition. Half of the time, the minority is as large as possible.
                let extra_max = minority_max as u64 - 1;
                let extra = if stream.happens(500_000) { extra_max } else { stream.range(0, extra_max) };
                let minority: Vec<_> =
                    (0..extra).filter_map(|_| remove_random(&mut servers, stream)).chain([node]).collect();

                let others = if stream.happens(500_000) {
                    servers
                } else {
                    nodes().filter(|other| !minority.contains(other)).collect()
                };
                minority.iter().flat_map(|&from| others.iter().map(move |&to| cut(from, to))).collect()
            }
        }
    }
}

/// Removes and returns a random node, or returns `None` if there are none.
fn remove_random(nodes: &mut Vec<NodeId>, stream: &mut Stream) -> Option<NodeId> {
    let last = nodes.len().checked_sub(1)?;
    Some(nodes.remove(stream.range(0, last as u64) as usize))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Names;

    /// Returns the plans with a lasting fault among 800 seeds.
    fn lasting_plans(kinds: &[FaultKind]) -> Vec<SweepPlan<()>> {
        let model = FaultModel::of(kinds, 1_000_000, 0);
        let cluster = Cluster::of(&Names::servers_and_clients(5, 2));
        let plans = (0..800).map(|seed| model.sweep_plan_with_lasting_faults(seed, &cluster, Vec::new(), 9_000_000));
        plans.filter(|plan| plan.commands.iter().all(|stamped| stamped.command != Command::HealAll)).collect()
    }

    #[test]
    fn one_seed_in_eight_leaves_a_server_down_for_the_detection_time() {
        let plans = lasting_plans(&[FaultKind::Crash, FaultKind::Loss]);
        assert!((70..130).contains(&plans.len()), "{}", plans.len());
        for plan in plans {
            let [Stamped { at_us, command: Command::Crash(NodeId(0..5)), .. }] = plan.commands[..] else {
                panic!("{plan:?}")
            };
            assert_eq!(plan.horizon_us, at_us + 9_000_000);
        }

        assert!(lasting_plans(&[FaultKind::Loss]).is_empty());
    }

    #[test]
    fn a_minority_is_cut_off_from_the_other_servers_or_from_all_nodes() {
        let cuts: sim::Set<usize> =
            lasting_plans(&[FaultKind::Partition]).iter().map(|plan| plan.commands.len()).collect();
        // One server is cut off from four or six nodes, or two servers are each cut off from three or five.
        assert_eq!(cuts.into_iter().collect::<Vec<_>>(), [4, 6, 10]);
    }
}
