//! Isolation levels, and the cycles that each forbids.

/// A class of dependency cycles. Each includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Cycles {
    /// Only write-write dependencies: G0.
    Writes,
    /// Also write-read dependencies: G1c.
    InformationFlow,
    /// Also read-write dependencies, but never two in a row: G-single and G-nonadjacent. These are the cycles that snapshot
    /// isolation forbids (Cerone and Gotsman, "Analysing snapshot isolation", 2016).
    Nonadjacent,
    /// Any cycle: G2-item.
    All,
}

/// The orderings that a serial order has to respect. Each includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Order {
    /// Only the dependencies.
    Data,
    /// Also the order of each client's transactions.
    Process,
    /// Also the order of all transactions that do not overlap.
    Realtime,
}

/// An isolation level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Isolation {
    pub(super) cycles: Cycles,
    pub(super) order: Order,
}

impl Isolation {
    /// The strongest level, and the default.
    pub const STRICT_SERIALIZABLE: Self = Self::new(Cycles::All, Order::Realtime);

    /// Every level, under Elle's name. Without predicate reads, repeatable read is the same as serializable.
    pub const ALL: [(&str, Self); 10] = [
        ("read-uncommitted", Self::new(Cycles::Writes, Order::Data)),
        ("read-committed", Self::new(Cycles::InformationFlow, Order::Data)),
        ("snapshot-isolation", Self::new(Cycles::Nonadjacent, Order::Data)),
        ("strong-session-snapshot-isolation", Self::new(Cycles::Nonadjacent, Order::Process)),
        ("strong-snapshot-isolation", Self::new(Cycles::Nonadjacent, Order::Realtime)),
        ("serializable", Self::new(Cycles::All, Order::Data)),
        ("repeatable-read", Self::new(Cycles::All, Order::Data)),
        ("strong-session-serializable", Self::new(Cycles::All, Order::Process)),
        ("strict-serializable", Self::STRICT_SERIALIZABLE),
        ("strong-serializable", Self::STRICT_SERIALIZABLE),
    ];

    const fn new(cycles: Cycles, order: Order) -> Self {
        Self { cycles, order }
    }

    /// Returns the level's first name in [`ALL`](Self::ALL).
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|&(_, level)| level == self).map_or("", |(name, _)| name)
    }
}

/// Returns whether any of the levels forbids these cycles under this order.
pub(super) fn forbids(levels: &[Isolation], cycles: Cycles, order: Order) -> bool {
    levels.iter().any(|level| level.cycles >= cycles && level.order >= order)
}
