//! The search space of a lab: its fault model, the requests that its sweeps send, and a few
//! settings.

use check::FaultModel;
use check::sweep_plan::Cluster;
use serde_json::Value;
use sim::random::Stream;
use sim::{Command, NodeId};

use lab::commands::ops::OpTarget;
use lab::input::params::{ParamInfo, Setting};
use session::run::Run;

/// Parameters that count nodes, each with the minimum to try.
pub(crate) const SIZE_PARAMS: [(&str, u64); 2] = [("nodes", 3), ("clients", 1)];

/// Parameters that about half of the plans scale, each with its percentage. Scaling makes more
/// happen during a fault and makes logs longer.
///
/// Quorums, timeouts and most switches are never varied, because a correct algorithm may depend on them.
const SCALED_PARAMS: [(&str, u64); 4] =
    [("write-every-ms", 20), ("request-every-ms", 25), ("latency-ms", 25), ("snapshot-every", 1_000)];

/// A switch that busy plans turn on. Without batches, a fault can come between any two entries.
const UNBATCHED_SWITCH: &str = "one-entry-per-message";

/// The number of seeds whose requests are sampled.
const SAMPLED_SEEDS: u64 = 12;

/// The maximum number of samples per operation.
const SAMPLES_MAX: usize = 64;

/// Samples of one operation, and the nodes that sweeps send it to.
pub(crate) struct RequestSamples {
    name: String,
    /// Whether this is a client operation, such as a read, rather than an operator action.
    pub is_client_op: bool,
    pub ops: Vec<Value>,
    pub nodes: Vec<NodeId>,
}

/// The search space under one choice of settings.
pub(crate) struct Space {
    pub run: Run,
    pub model: FaultModel,
    pub nodes: u32,
    pub cluster: Cluster,
    pub requests: Vec<RequestSamples>,
}

impl Space {
    pub fn of(run: Run) -> Self {
        let workload = |seed| (run.entry.workload)(run.config(), seed);
        let (mut model, nodes, _) = workload(0);
        model.servers = model.servers.min(nodes).max(1);
        let mut requests: Vec<RequestSamples> = Vec::new();
        for stamped in (0..SAMPLED_SEEDS).flat_map(|seed| workload(seed).2) {
            let Command::Request { node, op } = stamped.command else { continue };
            let name = op.as_str().or_else(|| Some(op.as_object()?.keys().next()?.as_str())).unwrap_or_default();
            let index = requests.iter().position(|known| known.name == name).unwrap_or(requests.len());
            if index == requests.len() {
                let is_client_op = run.entry.info.ops.iter().any(|op| op.id == name && op.of == OpTarget::Anybody);
                requests.push(RequestSamples { name: name.into(), is_client_op, ops: Vec::new(), nodes: Vec::new() });
            }
            let RequestSamples { ops, nodes, .. } = &mut requests[index];
            if ops.len() < SAMPLES_MAX {
                ops.push(op);
            }
            if !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        let cluster = Cluster::of(&(run.entry.names)(run.config()));
        Self { run, model, nodes, cluster, requests }
    }
}

/// Returns the parameters of the simulation that neither the user nor the variant has set.
pub(crate) fn free_params(base: &Run) -> impl Iterator<Item = &'static ParamInfo> {
    let overridden = |param: &ParamInfo| base.variant.overrides.iter().any(|(key, _)| *key == param.key);
    let fixed = base
        .entry
        .info
        .capabilities
        .positions
        .filter(|_| base.settings.positions.is_some())
        .map_or(&[][..], |it| it.settings);
    let is_free =
        move |param: &&ParamInfo| !base.settings.has(param) && !overridden(param) && !fixed.contains(&param.key);
    base.entry.info.params.iter().filter(|param| !param.is_display_option).filter(is_free)
}

/// Returns `base` with the settings that its lab [wants in a search](lab::Entry::off_in_searches).
#[must_use]
pub fn for_search(base: &Run) -> Run {
    let (mut run, key) = (base.clone(), (base.entry.off_in_searches)(base.config()));
    if let Some(param) = free_params(base).find(|param| Some(param.key) == key) {
        run.settings.put(param, Setting::number(0));
    }
    run
}

/// Returns `base` with randomized sizes and intervals.
pub(crate) fn vary(base: &Run, random: &mut Stream) -> Run {
    let (mut run, busy) = (base.clone(), random.happens(500_000));
    for param in free_params(base) {
        let Setting { low, high } = param.default;
        if let Some(&(_, fewest)) = SIZE_PARAMS.iter().find(|(key, _)| *key == param.key) {
            // A busy cluster tends to have more clients and fewer servers.
            let [one, other] = [(); 2].map(|()| random.range(fewest, low.max(4)));
            let count = match param.key {
                _ if !busy => one,
                "clients" => one.max(other),
                _ => one.min(other),
            };
            run.settings.put(param, Setting::number(count));
        } else if param.key == UNBATCHED_SWITCH && busy {
            run.settings.put(param, Setting::number(1));
        } else if let Some((_, percent)) = SCALED_PARAMS.iter().find(|(key, _)| *key == param.key)
            && random.happens(if busy { 900_000 } else { 100_000 })
        {
            run.settings
                .put(param, Setting { low: (low * percent).div_ceil(100), high: (high * percent).div_ceil(100) });
        }
    }
    run
}

/// Picks a random item, or `None` if the slice is empty.
pub(crate) fn choose<'a, T>(items: &'a [T], random: &mut Stream) -> Option<&'a T> {
    items.get(random.range(0, items.len().saturating_sub(1) as u64) as usize)
}
