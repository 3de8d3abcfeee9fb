//! A Raft lab's cluster, and the faults and operations that sweeps inject into it.

use lab::prelude::*;
use sim::Stamped;

use super::{CORRECT, RaftLab};
use crate::raft::{Bugs, Config, KvOp, Op, RaftOracle};

/// Builds the cluster of a Raft lab.
pub(super) fn setup(run: RunConfig<'_>) -> Setup<RaftLab> {
    let is_log_lab = super::is_log_lab(run);
    let settings: Config = run.config();
    let config = Config {
        // The paper's basic algorithm has no vote guard, but removing servers needs one.
        vote_guard: is_log_lab && !run.bugs::<GuardBugs>().no_vote_guard && !settings.skip_vote_guard,
        guards_against_non_members: !is_log_lab || settings.skip_vote_guard,
        starting: super::given::starting_states(run),
        topology: run.sites().topology(),
        preferred_site: run.sites().preferred,
        bugs: run.bugs(),
        ..settings
    };

    let Config { servers, clients, .. } = config;
    let names = check::Names::servers_and_clients(servers, clients);
    let oracle = RaftOracle::new(&config, names.clone());
    let layout = layout::circle(servers as usize).into_iter().chain(layout::corners(clients as usize)).collect();

    // Sweeps find a bug sooner without the operations that it does not need. Only the correct variant gets them all.
    let mut planned_ops =
        if is_log_lab { vec![MEMBERSHIP_CHANGES, TRANSFERS, DIRECT_REQUESTS] } else { vec![TRANSFERS] };
    if is_log_lab && [CORRECT.id, Bugs::SKIPS_JOINT.name].contains(&run.variant.id) {
        planned_ops.push(JOINT_CHANGES);
    }
    let is_correct = run.variant.id == CORRECT.id;
    if is_correct || config.learners > 0 {
        planned_ops.push(LEARNER_CHANGES);
    }
    if is_correct && !is_log_lab {
        planned_ops.push(MEMBERSHIP_CHANGES);
    }

    let fault_model = fault_model(run, &config);
    let closing_ops = if is_correct { closing_ops(&config, &fault_model) } else { Vec::new() };
    Setup { planned_ops, closing_ops, fault_model, ..Setup::new(names, config, oracle, layout) }
}

/// Returns the faults that Raft tolerates: all but extreme clock drift and the loss of synced writes. Safety does not
/// depend on clocks, except that leases need the drift to stay within their margin.
fn fault_model(run: RunConfig<'_>, config: &Config) -> FaultModel {
    // A drift of 4 % per clock is within the lease's margin. This variant shows what happens far beyond it.
    let exceeds_lease_margin = run.variant.id == "lease-reads-with-drift";
    let election_us = config.election_timeout_us.1.max(run.range_us(&DISK_SYNC).1);
    FaultModel {
        servers: config.servers,
        interval_us: 60_000,
        drift_ppm_max: if exceeds_lease_margin { 400_000 } else { 40_000 },
        ..FaultModel::of(&FaultKind::ALL, OPS_UNTIL_US, CALM_ELECTIONS * election_us)
    }
}

/// The length of the calm phase, in elections. It is longer than the liveness deadline.
const CALM_ELECTIONS: u64 = 25;

/// Offers a write and then a read to every node, soon after the faults have ended. The checks then have something to
/// wait for, even without background traffic.
fn closing_ops(config: &Config, fault_model: &FaultModel) -> Vec<Stamped<Op>> {
    let election_us = (fault_model.horizon_us - fault_model.chaos_us) / CALM_ELECTIONS;
    let write_us = fault_model.chaos_us + 3 * election_us;

    let mut ops = Vec::new();
    for node in (0..config.servers + config.clients).map(NodeId) {
        let write = KvOp::Put { key: "x".into(), value: 3_000_000 + i64::from(node.0) };
        let read = KvOp::Get { key: "x".into() };
        ops.push(Stamped::at(write_us, Command::Request { node, op: Op::Kv(write) }));
        ops.push(Stamped::at(write_us + election_us, Command::Request { node, op: Op::Kv(read) }));
    }
    ops
}

/// The time at which sweeps stop sending operations, in µs. It is also the end of the chaos phase.
const OPS_UNTIL_US: u64 = 4_000_000;

/// Asks a random server to add or remove a random server. Only a leader accepts, so most requests are refused.
const MEMBERSHIP_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 60_000,
    until_us: OPS_UNTIL_US,
    swarm: true,
    next: |stream, nodes| {
        let server = draw_node(stream, nodes);
        let op = if stream.happens(500_000) { Op::AddServer(server) } else { Op::RemoveServer(server) };
        Some(Command::Request { node: draw_node(stream, nodes), op })
    },
};

/// Asks a random server to promote a random server, or to add it as a learner.
const LEARNER_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 60_000,
    until_us: OPS_UNTIL_US,
    swarm: true,
    next: |stream, nodes| {
        let server = draw_node(stream, nodes);
        let op = if stream.happens(500_000) { Op::Promote(server) } else { Op::AddLearner(server) };
        Some(Command::Request { node: draw_node(stream, nodes), op })
    },
};

/// Asks a random server to make up to four of the first five nodes the members.
const JOINT_CHANGES: PlannedOps<Op> = PlannedOps {
    interval_us: 60_000,
    until_us: OPS_UNTIL_US,
    swarm: true,
    next: |stream, nodes| {
        let mut members: Vec<_> = (0..stream.range(2, 4)).map(|_| draw_node(stream, nodes.min(5))).collect();
        // Loading a saved run fails if a list names the same node twice in a row.
        members.dedup();
        Some(Command::Request { node: draw_node(stream, nodes), op: Op::ChangeMembers(members) })
    },
};

/// Asks a random server to transfer leadership to a random server.
const TRANSFERS: PlannedOps<Op> = PlannedOps {
    interval_us: 200_000,
    until_us: OPS_UNTIL_US,
    swarm: true,
    next: |stream, nodes| {
        let to = draw_node(stream, nodes);
        Some(Command::Request { node: draw_node(stream, nodes), op: Op::Transfer(to) })
    },
};

/// Submits a read or write to a random node. A server handles it directly, without a session or retries.
const DIRECT_REQUESTS: PlannedOps<Op> = PlannedOps {
    interval_us: 100_000,
    until_us: OPS_UNTIL_US,
    swarm: true,
    next: |stream, nodes| {
        let key = String::from(if stream.happens(500_000) { "x" } else { "y" });
        // Values that no client writes, so that a read's result identifies the write that it saw.
        let value = stream.range(1_000_000, 2_000_000) as i64;
        let op = if stream.happens(500_000) { KvOp::Put { key, value } } else { KvOp::Get { key } };
        Some(Command::Request { node: draw_node(stream, nodes), op: Op::Kv(op) })
    },
};

fn draw_node(stream: &mut Stream, nodes: u32) -> NodeId {
    NodeId(stream.range(0, u64::from(nodes) - 1) as u32)
}

/// A bug that needs no code of its own, because it turns off a part of the configuration.
#[derive(Default, PartialEq, sim::Flags)]
pub(crate) struct GuardBugs {
    /// A removed server, which no longer hears from a leader, deposes one leader after another.
    #[title("no guard against removed servers")]
    pub no_vote_guard: bool,
}
