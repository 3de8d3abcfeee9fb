//! The workloads and their names.

/// The requests that clients send, and the check of their history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Workload {
    /// Nodes return the payload that they get.
    Echo,
    /// Nodes generate globally unique ids.
    UniqueIds,
    /// Every message reaches every node.
    Broadcast,
    /// An eventually consistent grow-only set.
    GSet,
    /// An eventually consistent counter with increments.
    GCounter,
    /// An eventually consistent counter with increments and decrements.
    PnCounter,
    /// A linearizable key-value store with compare-and-set.
    #[default]
    LinKv,
    /// Append-only logs with committed offsets.
    Kafka,
    /// Transactions over registers.
    TxnRwRegister,
    /// Transactions over lists.
    TxnListAppend,
}

impl Workload {
    /// Every workload, with Maelstrom's name for it.
    pub const ALL: [(&str, Self); 10] = [
        ("echo", Self::Echo),
        ("unique-ids", Self::UniqueIds),
        ("broadcast", Self::Broadcast),
        ("g-set", Self::GSet),
        ("g-counter", Self::GCounter),
        ("pn-counter", Self::PnCounter),
        ("lin-kv", Self::LinKv),
        ("kafka", Self::Kafka),
        ("txn-rw-register", Self::TxnRwRegister),
        ("txn-list-append", Self::TxnListAppend),
    ];

    /// Returns the name in [`ALL`](Self::ALL).
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|&(_, workload)| workload == self).map_or("", |(name, _)| name)
    }

    /// Returns whether the test ends with a recovery period and a final read by each client.
    #[must_use]
    pub const fn has_final_reads(self) -> bool {
        matches!(self, Self::Broadcast | Self::GSet | Self::GCounter | Self::PnCounter | Self::Kafka)
    }
}
