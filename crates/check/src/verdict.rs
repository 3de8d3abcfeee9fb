//! The [`Oracle`] trait, and the properties and verdicts that it reports.

use sim::{Observer, Protocol, World};

use crate::board::Board;
pub use crate::property::{At, Evidence, Kind, Property, Status, Verdict, span};
use crate::reason::Citations;

/// An observer that checks a protocol's properties and can report verdicts at any point in a run.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_check as check;
/// # mod example {
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/../sim/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use check::{At, Board, FaultKind, FaultModel, Names, Oracle, Property, Verdict, run_seed, shrink};
/// use sim::{ClusterConfig, Command, NodeId, Observer, Record, Stamped, World};
///
/// const MONOTONIC: Property = Property::always("monotonic", "Monotonic", "n2 never goes back");
///
/// #[derive(Clone)]
/// struct Monotonic {
///     board: Board,
///     previous: u64,
/// }
///
/// impl Observer<Replica> for Monotonic {
///     fn observe(&mut self, record: &Record<Replica>, world: &World<Replica>) {
///         self.board.observe(At::of(record));
///         let Some(&Replica { value }) = world.node(NodeId(1)) else { return };
///         if value < self.previous {
///             self.board.violate(&MONOTONIC, At::of(record), |_| format!("n2 went back to {value}"));
///         }
///         self.previous = value;
///     }
/// }
///
/// impl Oracle<Replica> for Monotonic {
///     fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
///         self.board.verdicts(now_us, |_| String::new())
///     }
///
///     fn board(&self) -> Option<&Board> {
///         Some(&self.board)
///     }
/// }
///
/// let model = FaultModel::of(&[FaultKind::LatencySpike], 1_000_000, 1_000_000);
/// let fails = |seed, plan: &[Stamped<Value>]| {
///     let oracle = Monotonic { board: Board::new(&[MONOTONIC], Names::servers(2)), previous: 0 };
///     let cluster = ClusterConfig::of(2);
///     run_seed(seed, (), cluster, oracle, &mut plan.to_vec(), model.horizon_us).finding.is_some()
/// };
///
/// // Without faults, ascending writes arrive in order.
/// let write = |n| Stamped::at(n * 10_000, Command::Request { node: NodeId(0), op: Value(n) });
/// let writes: Vec<_> = (1..100).map(write).collect();
/// assert!(!fails(0, &writes));
///
/// // A sweep finds a latency spike that reorders them. Shrinking leaves a few commands.
/// let plan = |seed| model.plan_around(seed, 2, writes.clone());
/// let seed = (0..100).find(|&seed| fails(seed, &plan(seed))).unwrap();
/// let minimal = shrink(&plan(seed), |commands| fails(seed, commands));
/// assert!(fails(seed, &minimal) && minimal.len() < 10);
/// ```
pub trait Oracle<P: Protocol>: Observer<P> {
    /// Returns the verdicts at `now_us`, which must not precede the last observed step.
    ///
    /// # Panics
    ///
    /// If the oracle implements neither this method nor [`Oracle::board`].
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        let board = self.board().expect("an oracle implements `board` or `verdicts`");
        board.verdicts(now_us, |property| self.basis(property, now_us))
    }

    /// Returns the [`Verdict::basis`] that the default [`Oracle::verdicts`] gives a property, such as "12 writes
    /// checked". It is empty by default.
    fn basis(&self, _property: &Property, _now_us: u64) -> String {
        String::new()
    }

    /// Returns the board that the other methods use by default. An oracle with several boards overrides those methods
    /// instead.
    fn board(&self) -> Option<&Board> {
        None
    }

    /// Returns whether any property is violated. It must be cheap enough to call after every step.
    ///
    /// # Panics
    ///
    /// If the oracle implements neither this method nor [`Oracle::board`].
    fn violated(&self) -> bool {
        self.board().expect("an oracle implements `board` or `violated`").violated()
    }

    /// Observes the end of a sweep's run, which may be later than its last step. Override it for a deadline that
    /// depends on the state of the world.
    fn finish(&mut self, _world: &World<P>) {}

    /// Returns the reason that a property's check is suspended, if its premise does not hold.
    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board()?.suspension(property)
    }

    /// Returns the nodes and steps behind the evidence that [`Oracle::verdicts`] gives for a property at `now_us`.
    fn citations(&self, property: &Property, now_us: u64) -> Option<Citations> {
        self.board()?.citations(property, now_us)
    }
}
