//! The replicas that a client may ask, for the wires and the captions.

use sim::NodeId;

use super::super::{Config, PRIMARY, Store, server};

impl Config {
    /// Whether a client may read from a replica other than the primary.
    pub fn has_local_reads(&self) -> bool {
        self.store != Store::Strong || self.bugs.one_by_one_is_strong
    }

    /// Whether each read goes to a random replica.
    pub fn has_random_reads(&self) -> bool {
        !self.sticky && self.has_local_reads() && matches!(self.store, Store::Strong | Store::Eventual)
    }

    /// Whether a client sends any of its requests to a replica.
    pub fn is_served_by(&self, client: NodeId, replica: NodeId) -> bool {
        self.has_random_reads()
            || self.store.has_order() && replica == PRIMARY
            || self.has_local_reads() && replica == server::near(client)
    }
}
