//! Finds the keys that a forced removal has cost.

use std::collections::BTreeMap;

use sim::{Event, NodeId, Presence, Record, Set, World};

use super::{HashRing, Members, Note, Rings, Version, View};
use crate::hash_ring::{DurableState, Epoch, Msg};

#[derive(Clone, Debug, Default)]
pub(super) struct Losses {
    /// The servers that the change in progress does not wait for.
    pub written_off: Set<NodeId>,
    /// The version that each key has lost, and the first epoch without it.
    pub keys: BTreeMap<String, (Version, Epoch)>,
}

impl Losses {
    /// Records the keys whose newest acknowledged value is on none of their replicas in a new ring. Sample data counts as
    /// acknowledged. Returns those keys.
    pub(super) fn on_ring_changed<'a>(
        &mut self,
        epoch: Epoch,
        members: &Members,
        acknowledged: impl Iterator<Item = (&'a String, Version)>,
        world: &World<HashRing>,
    ) -> Vec<String> {
        let config = world.config();
        let samples = config.initial_servers().flat_map(|node| DurableState::initial(config, node).keys);
        let mut missing: BTreeMap<String, Version> = samples
            .filter(|(key, _)| !self.keys.contains_key(key))
            .map(|(key, stored)| (key, stored.version))
            .collect();
        missing.extend(acknowledged.map(|(key, version)| (key.clone(), version)));

        let rings = Rings::new(config, &View { epoch, current: members.clone(), next: None });
        for &node in members.weights.keys().filter(|&&node| world.presence(node) == Presence::Present) {
            let state = DurableState::of(node, world);
            missing.retain(|key, version| {
                !rings.replicas(key).contains(node) || state.keys.get(key).is_none_or(|it| it.version < *version)
            });
        }

        self.keys.extend(missing.iter().map(|(key, &version)| (key.clone(), (version, epoch))));
        missing.into_keys().collect()
    }

    /// A server that was forced out while it was running may have a last batch on its way.
    pub(super) fn observe(&mut self, record: &Record<HashRing>) {
        if let Event::Deliver { msg: Msg::Batch { keys, .. }, .. } = &record.event
            && record.notes().any(|note| matches!(note, Note::BatchStored { .. }))
        {
            self.keys.retain(|lost, (version, _)| !keys.iter().any(|(key, it)| key == lost && it.version == *version));
        }
    }
}
