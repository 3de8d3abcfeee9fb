//! A lab's [`Setup`], with its types erased.

use check::FaultModel;
use check::fault_plan::PlannedOps;
use sim::random::Stream;
use sim::{Command, Protocol, Stamped};
use view::layout::Position;

use super::{AnyLab, AnyOp, ParseOp, TypedLab};
use crate::clients::ServiceLimits;
use crate::definition::{Lab, RunConfig, Setup};

/// [`make_setup`] for one lab.
pub type MakeSetup = fn(RunConfig<'_>) -> Box<dyn AnySetup>;

/// Calls [`Setup::of`].
#[must_use]
#[inline(never)]
pub fn make_setup<L: Lab>(run: RunConfig<'_>) -> Box<dyn AnySetup> {
    Box::new(Setup::<L>::of(run))
}

/// A [`Setup`] of any lab. See that type for the methods of the same names.
pub trait AnySetup {
    fn names(&self) -> &check::Names;
    fn layout(&self) -> &[Position];
    fn fault_model(&self) -> &FaultModel;
    fn node_count(&self) -> u32;
    fn limits(&self) -> ServiceLimits;
    fn op_parser(&self) -> ParseOp;

    /// Draws the planned commands for a seed, and adds the closing ones.
    fn draw_plan(&self, seed: u64) -> Vec<Stamped<AnyOp>>;
    fn generator_count(&self) -> usize;
    /// Draws one command from one of the generators of planned operations.
    fn generate(&self, generator: usize, random: &mut Stream) -> Option<Command<AnyOp>>;

    /// Creates a run whose first steps boot its nodes.
    fn start(self: Box<Self>, seed: u64) -> Box<dyn AnyLab>;
}

impl<L: Lab> AnySetup for Setup<L> {
    fn names(&self) -> &check::Names {
        &self.names
    }

    fn layout(&self) -> &[Position] {
        &self.layout
    }

    fn fault_model(&self) -> &FaultModel {
        &self.fault_model
    }

    fn node_count(&self) -> u32 {
        self.cluster.nodes
    }

    fn limits(&self) -> ServiceLimits {
        self.service_limits()
    }

    fn op_parser(&self) -> ParseOp {
        AnyOp::parse::<<L::Protocol as Protocol>::Op>
    }

    fn draw_plan(&self, seed: u64) -> Vec<Stamped<AnyOp>> {
        let drawn = PlannedOps::draw(&self.planned_ops, seed, self.cluster.nodes);
        let mut plan = Vec::with_capacity(drawn.len() + self.closing_ops.len());
        for stamped in drawn.iter().chain(&self.closing_ops) {
            plan.push(stamped.map_op(&AnyOp::of));
        }
        plan
    }

    fn generator_count(&self) -> usize {
        self.planned_ops.len()
    }

    fn generate(&self, generator: usize, random: &mut Stream) -> Option<Command<AnyOp>> {
        Some((self.planned_ops[generator].next)(random, self.cluster.nodes)?.map_op(&AnyOp::of))
    }

    fn start(self: Box<Self>, seed: u64) -> Box<dyn AnyLab> {
        Box::new(TypedLab::new(*self, seed))
    }
}
