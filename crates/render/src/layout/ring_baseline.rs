//! Presents all changes of a ring since an earlier moment as one change.

use std::sync::Arc;

use view::lens::ring::{Change, Key, Ring};

/// The ring before a line of a story. Servers join and leave one at a time, but a reader sees the line as one change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RingBaseline {
    pub before: Arc<Ring>,
    /// The line's last epoch. A later change is a reader's, and stands alone.
    pub last_epoch: u64,
}

impl RingBaseline {
    /// The ring with the baseline in place of the state before its latest change.
    #[must_use]
    pub fn apply(&self, ring: &Ring) -> Ring {
        // A lab leaves out a change whose keys did not move, such as one that has lost them.
        let (Some(latest), true) = (&ring.change, (self.before.epoch..=self.last_epoch).contains(&ring.epoch)) else {
            return ring.clone();
        };

        let has_changed = self.before.now.membership != latest.after;
        let change = has_changed.then(|| Change { before: Arc::clone(&self.before.now), ..latest.clone() });
        let index_now: Vec<Option<usize>> = (self.before.servers.iter())
            .map(|earlier| ring.servers.iter().position(|server| server.name == earlier.name))
            .collect();

        let compare = |key: &Key| match self.before.key(key.position, &key.name) {
            Some(earlier) => {
                let previous = earlier.replicas.first().and_then(|&owner| index_now[owner]);
                Key { previous, is_new: false, ..key.clone() }
            }
            None => Key { previous: key.replicas.first().copied(), is_new: has_changed, ..key.clone() },
        };
        Ring { change, keys: Arc::new(ring.keys.iter().map(compare).collect()), ..ring.clone() }
    }
}
