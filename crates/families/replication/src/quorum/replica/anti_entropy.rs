//! Anti-entropy: two replicas walk down their Merkle trees, one level per message, and exchange the buckets that
//! differ.

use sim::{Fx, NodeId};

use super::Replica;
use crate::quorum::{Msg, Node, StoreReason, Versioned, merkle};

impl Replica {
    /// Sends the root hash to the next peer.
    pub(super) fn start_anti_entropy(&mut self, fx: &mut Fx<'_, Node>) {
        if let Some(peer) = self.next_peer(fx) {
            self.send_hashes(peer, [merkle::ROOT], fx);
        }
    }

    /// Picks the other replicas in turn. Returns `None` if anti-entropy is off, or if this server is a spare or the
    /// only replica.
    pub(super) fn next_peer(&mut self, fx: &Fx<'_, Node>) -> Option<NodeId> {
        let config = fx.config();
        let me = fx.me().0;
        if !config.is_enabled(config.anti_entropy) || me >= config.n || config.n < 2 {
            return None;
        }

        self.peer_cursor = (self.peer_cursor + 1) % (config.n - 1);
        Some(NodeId((me + 1 + self.peer_cursor) % config.n))
    }

    /// Answers a peer's hashes with the children of the nodes that differ, or with their entries if they are leaves.
    pub(super) fn on_compare(&self, from: NodeId, hashes: &[(u32, u64)], fx: &mut Fx<'_, Node>) {
        let differing = merkle::differing(&self.table, hashes);
        let Some(&first) = differing.first() else { return };

        if merkle::is_leaf(first) {
            let keys = merkle::entries(&self.table, &differing);
            fx.send(from, Msg::Keys { buckets: differing, keys });
        } else {
            self.send_hashes(from, differing.into_iter().flat_map(merkle::children), fx);
        }
    }

    /// Merges a peer's entries, and sends back the entries of these buckets that the peer lacks.
    pub(super) fn on_keys(&mut self, from: NodeId, buckets: &[u32], keys: &[(u64, Versioned)], fx: &mut Fx<'_, Node>) {
        self.store_newer(keys, StoreReason::AntiEntropy, from, fx);

        let mut missing = merkle::entries(&self.table, buckets);
        missing.retain(|entry| !keys.contains(entry));
        if !missing.is_empty() {
            fx.send(from, Msg::Keys { buckets: Vec::new(), keys: missing });
        }
    }

    /// Sends the hashes of these nodes of the Merkle tree.
    fn send_hashes(&self, to: NodeId, nodes: impl IntoIterator<Item = u32>, fx: &mut Fx<'_, Node>) {
        let hashes = nodes.into_iter().map(|node| (node, merkle::hash(&self.table, node))).collect();
        fx.send(to, Msg::Compare(hashes));
    }
}
