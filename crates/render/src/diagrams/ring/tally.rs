//! Assigns each key to its owner. The dots, bars, arrows and description all come from this one list, so they agree.

use view::Renames;
use view::lens::ring::{Circle, Key, Membership, Ring, Scheme, count, grouped};

/// The servers of one key, as indices into [`Ring::servers`].
#[derive(Clone, Copy)]
pub struct Ownership {
    /// The owner before the latest change, or without the preview.
    pub before: Option<usize>,
    /// The owner at this moment. During a handoff it changes when the key arrives.
    pub now: Option<usize>,
    /// The owner once the change is complete.
    pub after: Option<usize>,
}

impl Ownership {
    pub fn moves(&self) -> bool {
        self.before != self.after
    }

    pub fn has_moved(&self) -> bool {
        self.before != self.now
    }
}

/// The load of one server.
pub struct Load {
    pub server: usize,
    pub keys: usize,
    pub keys_before: usize,
    /// Its fair number of keys, by weight.
    pub fair: f64,
}

pub struct Tally {
    /// The owners, in the order of [`Ring::keys`].
    pub keys: Vec<Ownership>,
    /// Whether they are those of a ring that is not in effect yet.
    pub is_preview: bool,
    /// Whether `hash mod N` would have moved each key, if a server joined or left.
    pub by_modulo: Option<Vec<bool>>,
    /// The number of keys that could have moved.
    total: usize,
}

impl Tally {
    /// Counts the keys on `circle`, which is the newest ring or a preview.
    pub fn new(ring: &Ring, circle: &Circle) -> Self {
        // The arcs of an unsorted ring do not predict its owners.
        if ring.scheme == Scheme::Clockwise && circle.tokens != ring.newest().tokens {
            let servers = ring.servers_of(circle);
            let preview = |key: &Key| {
                let owner = circle.owner(key.position).and_then(|member| servers[member]);
                Ownership { before: key.newest().first().copied(), now: owner, after: owner }
            };
            let keys = ring.keys.iter().map(preview).collect();
            return Self { keys, is_preview: true, by_modulo: None, total: ring.keys.len() };
        }

        let actual =
            |key: &Key| Ownership { before: key.previous, now: ring.owner(key), after: key.newest().first().copied() };
        let resize =
            ring.change.as_ref().filter(|change| change.before.membership.servers.len() != change.after.servers.len());
        let by_modulo = resize.map(|change| {
            let moves =
                |key| modulo_owner(ring, &change.before.membership, key) != modulo_owner(ring, &change.after, key);
            ring.keys.iter().map(|key| !key.is_new && moves(key)).collect()
        });
        let total = ring.keys.iter().filter(|key| !key.is_new).count();
        Self { keys: ring.keys.iter().map(actual).collect(), is_preview: false, by_modulo, total }
    }

    /// Treats every key as if it had always had its present owner.
    pub fn forget_moves(&mut self) {
        for key in &mut self.keys {
            (key.before, key.after) = (key.now, key.now);
        }
    }

    /// The loads of the members, and of a server that has just left.
    pub fn loads(&self, ring: &Ring, circle: &Circle) -> Vec<Load> {
        let mut loads: Vec<Load> =
            (0..ring.servers.len()).map(|server| Load { server, keys: 0, keys_before: 0, fair: 0.0 }).collect();
        for key in &self.keys {
            if let Some(server) = key.now {
                loads[server].keys += 1;
            }
            if let Some(server) = key.before {
                loads[server].keys_before += 1;
            }
        }

        for (server, ppm) in ring.servers_of(circle).into_iter().zip(circle.fair_ppm()) {
            if let Some(server) = server {
                loads[server].fair = self.keys.len() as f64 * f64::from(ppm) / 1e6;
            }
        }
        loads.retain(|load| load.fair > 0.0 || load.keys + load.keys_before > 0);
        loads
    }

    /// Whether it counts keys that move, which it does once the ring has changed.
    pub const fn has_moves(&self, ring: &Ring) -> bool {
        self.is_preview || ring.change.is_some()
    }

    /// Whether keys were added after the latest change, so that its total is no longer that of the ring.
    pub const fn is_outdated(&self) -> bool {
        self.total < self.keys.len()
    }

    /// The heading of the keys that move, unless the ring has never changed.
    pub fn heading(&self, ring: &Ring, renames: &Renames) -> Option<String> {
        if self.is_preview {
            return Some("Keys that would move".to_owned());
        }
        let change = ring.change.as_ref()?;
        let joined = only_in(&change.after, &change.before.membership, renames);
        let left = only_in(&change.before.membership, &change.after, renames);
        let (servers, verb, past) = match (joined.is_empty(), left.is_empty()) {
            (false, true) => (joined, "join", "joined"),
            (true, false) => (left, "leave", "left"),
            _ if ring.next.is_some() => return Some("Keys that move now".to_owned()),
            _ => return Some("Keys that the last change moved".to_owned()),
        };

        let (subject, ending) = match servers[..] {
            [only] => (only.to_owned(), "s"),
            _ => (count(servers.len(), "server"), ""),
        };
        Some(if ring.next.is_some() {
            format!("Keys that move as {subject} {verb}{ending}")
        } else {
            format!("Keys that moved when {subject} {past}")
        })
    }

    /// Formats a number of keys: `5 of 24`.
    pub fn fraction(&self, keys: usize) -> String {
        format!("{} of {}", grouped(keys), grouped(self.total))
    }

    /// Describes the ring and its counts.
    pub fn describe(&self, ring: &Ring, circle: &Circle, renames: &Renames) -> String {
        let load = |load: &Load| format!("{} {}", renames.name(&ring.servers[load.server].name), grouped(load.keys));
        let mut text = format!(
            "A hash ring with {}, {} and {}. Keys per server: {}.",
            count(circle.membership.servers.len(), "server"),
            count(circle.tokens.len(), "virtual node"),
            count(self.keys.len(), "key"),
            self.loads(ring, circle).iter().map(load).collect::<Vec<_>>().join(", "),
        );
        if let Some(heading) = self.heading(ring, renames) {
            text += &format!(" {heading}: {}.", self.fraction(self.keys.iter().filter(|key| key.moves()).count()));
        }
        if let Some(moves) = &self.by_modulo {
            text += &format!(" With hash mod N: {}.", self.fraction(moves.iter().filter(|moves| **moves).count()));
        }
        text
    }
}

/// The names of the servers that one membership has and another lacks.
fn only_in<'a>(members: &'a Membership, other: &Membership, renames: &'a Renames) -> Vec<&'a str> {
    let ids = members.servers.iter().map(|(id, _)| id);
    ids.filter(|id| other.servers.iter().all(|(known, _)| known != *id)).map(|id| renames.name(id)).collect()
}

/// On a placed ring, a key's position stands for its hash.
fn modulo_owner<'a>(ring: &Ring, members: &'a Membership, key: &Key) -> Option<&'a str> {
    let hash = ring.scale.map_or(key.position, |scale| scale.position(key.position));
    let index = (hash as usize).checked_rem(members.servers.len())?;
    Some(&members.servers[index].0)
}
