//! Treats everything that a line does to a ring as one change.

use std::collections::BTreeSet;
use std::sync::Arc;

use render::layout::ring_baseline::RingBaseline;
use view::lens::ring::{Query, Ring, count};

use super::playhead::Playhead;
use crate::story::Dialect;
use crate::story::action::{Action, RingAction};

/// The earlier states with which a ring is compared.
#[derive(Clone, Debug, Default)]
pub struct EarlierRings {
    before_line: Option<Arc<Ring>>,
    /// The ring before the latest line that has acted on servers, or during which the ring has changed.
    before_change: Option<Arc<Ring>>,
}

impl EarlierRings {
    /// The baseline for a ring in this epoch.
    pub fn baseline(&self, epoch: u64) -> Option<RingBaseline> {
        let before = self.before_line.as_ref().filter(|ring| ring.epoch != epoch).or(self.before_change.as_ref())?;
        // A handoff begins in an odd epoch, and ends with the next.
        Some(RingBaseline { before: Arc::clone(before), last_epoch: epoch.next_multiple_of(2) })
    }
}

impl Playhead {
    /// The lab's own ring, which knows only the last server's part of a line's change.
    fn plain_ring(&self) -> Option<Ring> {
        if Dialect::of(self.info()) == Dialect::Ring { self.session.ask(&Query::default()) } else { None }
    }

    /// Remembers the ring before a line, if the lab has one.
    pub fn remember_ring(&mut self, action: &Action) {
        let Some(ring) = self.plain_ring().map(Arc::new) else { return };
        let earlier = &mut self.history.earlier_rings;
        earlier.before_change = if acts_on_servers(action) {
            Some(Arc::clone(&ring))
        } else {
            earlier.baseline(ring.epoch).map(|baseline| baseline.before)
        };
        earlier.before_line = Some(ring);
    }

    pub fn ring_baseline(&self) -> Option<RingBaseline> {
        self.history.earlier_rings.baseline(self.plain_ring()?.epoch)
    }

    /// Says which keys the present line has moved, if the ring has changed during it.
    pub fn describe_moves(&self) -> Option<String> {
        let epoch_before = self.history.earlier_rings.before_line.as_ref()?.epoch;
        self.plain_ring().filter(|ring| ring.epoch != epoch_before && ring.change.is_some())?;
        let ring = self.ring(None).ok()?;

        let keys = ring.keys.iter().filter(|key| !key.is_new);
        let owners = keys.clone().map(|key| (key.previous, key.newest().first().copied()));
        let (donors, receivers): (Vec<_>, Vec<_>) = owners.filter(|(before, after)| before != after).unzip();
        let only_name = |servers: &[Option<usize>]| {
            let distinct = BTreeSet::from_iter(servers);
            let server = (**distinct.first().filter(|_| distinct.len() == 1)?)?;
            Some(&self.cast[self.cast.with_id(&ring.servers[server].name)?].name)
        };

        let verb = match (donors.len(), &ring.next) {
            (0, None) => return Some("No key changed owner.".to_owned()),
            (0, Some(_)) => return None,
            (_, None) => "moved",
            (1, Some(_)) => "is moving",
            (_, Some(_)) => "are moving",
        };
        let route = match (only_name(&donors), only_name(&receivers)) {
            (Some(from), Some(to)) => format!(" from {from} to {to}"),
            (None, Some(to)) => format!(" to {to}"),
            (_, None) => String::new(),
        };
        Some(format!("{} of {} {verb}{route}.", donors.len(), count(keys.count(), "key")))
    }
}

/// Whether an action may move keys. If it moves none, that is its result.
fn acts_on_servers(action: &Action) -> bool {
    action.parts().iter().any(|part| match part {
        Action::Before(action, _) => acts_on_servers(action),
        Action::Ring(RingAction::AddKeys(_)) | Action::Set(_) => false,
        _ => part.is_fault(),
    })
}
