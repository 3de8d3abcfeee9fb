//! Compares placement schemes on the same keys: how evenly each spreads them, and how many a
//! membership change moves.
//!
//! The work is incremental, so that the page can spread it over frames.

use std::cell::RefCell;
use std::sync::Arc;

use hashing::{Bounded, HashKind, Ketama, Maglev, Modulo, Node, Placement, Rendezvous, Ring, Spot, jump};
use sim::hash::mix;
use view::lens::ring::{Circle, Membership, Token};

use crate::definition::memo::Memo;
use crate::hashing;

/// The number of keys placed.
pub const KEYS: usize = 10_000;
/// The maximum number of keys placed and of scores computed per batch, so that a batch takes about
/// as long with a few servers as with a hundred.
const BATCH_KEYS_MAX: usize = 500;
const BATCH_SCORES_MAX: usize = 2_000;
const BATCH_KEYS_MIN: usize = 20;

/// The indices of the two sides of a membership change.
const BEFORE: usize = 0;
const AFTER: usize = 1;
/// The owner of a key that no server takes.
const NO_OWNER: u32 = u32::MAX;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlacementScheme {
    /// Consistent hashing on a ring, including any virtual nodes that the user has moved.
    Ring,
    /// Rendezvous hashing, also known as highest random weight.
    Rendezvous,
    /// Jump consistent hash: numbered buckets.
    Jump,
    /// Consistent hashing with bounded loads: no server takes more than 1.25 times the mean.
    Bounded,
    /// Maglev's lookup table.
    Maglev,
    /// memcached's ring.
    Ketama,
    /// The hash modulo the number of servers.
    Modulo,
}

impl PlacementScheme {
    /// All schemes, in display order.
    pub const ALL: [Self; 7] =
        [Self::Ring, Self::Rendezvous, Self::Jump, Self::Bounded, Self::Maglev, Self::Ketama, Self::Modulo];

    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::Ring => "Ring",
            Self::Rendezvous => "Rendezvous",
            Self::Jump => "Jump",
            Self::Bounded => "Bounded loads",
            Self::Maglev => "Maglev",
            Self::Ketama => "Ketama",
            Self::Modulo => "Modulo",
        }
    }
}

/// The result for one scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    pub scheme: PlacementScheme,
    /// The highest ratio of a server's load to its weighted fair share after the change, in parts
    /// per million.
    pub max_ppm: u32,
    /// The number of keys that changed owner.
    pub moved: u32,
}

/// Returns how many of the [`KEYS`] keys a perfectly balanced placement moves: the total gain of
/// the servers whose share grows. An unbalanced placement may move fewer.
#[must_use]
pub fn ideal(before: &Membership, after: &Membership) -> u32 {
    let total_before = total_weight(before).max(1);
    let total_after = total_weight(after).max(1);

    // Compare shares over a common denominator to avoid rounding errors.
    let mut gained = 0;
    for (name, weight) in &after.servers {
        let old_weight = before.servers.iter().find(|(known, _)| known == name).map_or(0, |(_, weight)| *weight);
        gained += (u64::from(*weight) * total_before).saturating_sub(u64::from(old_weight) * total_after);
    }

    let numerator = gained as u128 * KEYS as u128;
    let denominator = u128::from(total_before) * u128::from(total_after);
    ((numerator + denominator / 2) / denominator) as u32
}

fn total_weight(membership: &Membership) -> u64 {
    membership.servers.iter().map(|(_, weight)| u64::from(*weight)).sum()
}

/// A comparison in progress.
pub struct Placements {
    keys: Vec<String>,
    sides: [Membership; 2],
    rows: Vec<Row>,
    /// Each key's owner under the current scheme, before and after the change.
    owners: [Vec<u32>; 2],
    table: Option<Table>,
}

enum Table {
    Keyed(Box<dyn Placement>),
    /// Places all keys at once, because each key's owner depends on the keys before it.
    Bounded(Bounded),
    /// The number of buckets.
    Jump(u32),
}

impl Placements {
    /// Starts a comparison for a membership change.
    #[must_use]
    pub fn new(before: Membership, after: Membership) -> Self {
        let keys = (0..KEYS).map(|number| format!("key-{number}")).collect();
        let owners = [Vec::new(), Vec::new()];
        Self { keys, sides: [before, after], rows: Vec::new(), owners, table: None }
    }

    /// Returns the results so far, in the order of [`PlacementScheme::ALL`].
    #[must_use]
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// Does one batch of work. Returns `false` once there is none left.
    pub fn work(&mut self) -> bool {
        let Some(&scheme) = PlacementScheme::ALL.get(self.rows.len()) else {
            self.keys = Vec::new();
            return false;
        };
        let side = if self.owners[BEFORE].len() < KEYS { BEFORE } else { AFTER };
        let Some(table) = self.table.take() else {
            self.table = Some(table(scheme, &self.sides[side]));
            return true;
        };

        self.place_batch(scheme, &table, side);
        if self.owners[side].len() < KEYS {
            self.table = Some(table);
        } else if side == AFTER {
            self.rows.push(self.row(scheme));
            self.owners = [Vec::new(), Vec::new()];
        }
        true
    }

    fn place_batch(&mut self, scheme: PlacementScheme, table: &Table, side: usize) {
        let membership = &self.sides[side];
        let owners = &mut self.owners[side];
        // Only rendezvous hashing scores every server for every key.
        let batch_size = match scheme {
            PlacementScheme::Rendezvous => {
                (BATCH_SCORES_MAX / membership.servers.len().max(1)).clamp(BATCH_KEYS_MIN, BATCH_KEYS_MAX)
            }
            _ => BATCH_KEYS_MAX,
        };
        let batch = self.keys[owners.len()..].iter().take(batch_size).map(String::as_bytes);

        match table {
            Table::Bounded(bounded) => {
                let keys: Vec<&[u8]> = self.keys.iter().map(String::as_bytes).collect();
                *owners =
                    bounded.place(&keys, 1).iter().map(|placed| placed.first().copied().unwrap_or(NO_OWNER)).collect();
            }
            Table::Keyed(table) => {
                owners.extend(batch.map(|key| table.owners(key, 1).first().copied().unwrap_or(NO_OWNER)))
            }
            Table::Jump(buckets) => {
                let hash = hash_of(membership);
                owners.extend(batch.map(|key| jump::bucket(mix(u64::from(hash.of(key))), *buckets)));
            }
        }
    }

    fn row(&self, scheme: PlacementScheme) -> Row {
        let [before, after] = &self.owners;
        let name = |side: usize, owner: u32| self.sides[side].servers.get(owner as usize).map(|(name, _)| name);
        let same = |(&was, &is): (&u32, &u32)| match scheme {
            // Jump hash identifies buckets by number, not by name.
            PlacementScheme::Jump => was == is,
            _ => name(BEFORE, was) == name(AFTER, is),
        };
        let moved = before.iter().zip(after).filter(|pair| !same(*pair)).count() as u32;

        let servers = &self.sides[AFTER].servers;
        let mut counts = vec![0u64; servers.len()];
        for &owner in after {
            if let Some(count) = counts.get_mut(owner as usize) {
                *count += 1;
            }
        }

        // Modulo and jump hash ignore weights, but every scheme is measured against the same weighted share.
        let total = total_weight(&self.sides[AFTER]);
        let mut max_ppm = 0;
        for (count, &(_, weight)) in counts.iter().zip(servers) {
            max_ppm = max_ppm.max(count * 1_000_000 * total / (KEYS as u64 * u64::from(weight.max(1))));
        }
        Row { scheme, max_ppm: max_ppm.min(u64::from(u32::MAX)) as u32, moved }
    }
}

/// A cache key: a membership, the [`Token::member`] and [`Token::index`] of a virtual node, and its
/// new position.
type MovedToken = (Membership, usize, u32, u32);

thread_local! {
    static CIRCLES: RefCell<Memo<Membership, Arc<Circle>>> = const { RefCell::new(Memo::new()) };
    static MOVED: RefCell<Memo<MovedToken, Option<Arc<Circle>>>> = const { RefCell::new(Memo::new()) };
}

/// Returns the consistent hashing ring of a membership.
#[must_use]
pub fn circle(membership: Membership) -> Arc<Circle> {
    CIRCLES.with_borrow_mut(|circles| {
        circles.of(membership, |membership| Arc::new(make_circle(membership.clone()))).clone()
    })
}

/// Returns the ring with one virtual node moved, or `None` if there is no such node. The result is
/// cached, because both the stage and the pane ask for it during a drag.
#[must_use]
pub fn moved(circle: &Circle, member: usize, index: u32, position: u32) -> Option<Arc<Circle>> {
    let key = (circle.membership.clone(), member, index, position);
    let make = |_: &MovedToken| circle.with_token(member, index, position).map(Arc::new);
    MOVED.with_borrow_mut(|moved| moved.of(key, make).clone())
}

fn make_circle(membership: Membership) -> Circle {
    let hash = hash_of(&membership);
    let mut tokens = Vec::new();
    for (member, (id, weight)) in membership.servers.iter().enumerate() {
        let name = membership.hashed_name(id);
        for index in 0..weight.saturating_mul(membership.vnodes) {
            let moved = membership.moved.iter().find(|(place, number, _)| (*place, *number) == (member, index));
            let position = moved.map_or_else(|| hash.of(format!("{name}#{index}").as_bytes()), |(.., token)| *token);
            tokens.push(Token { position, member, index });
        }
    }
    Circle::new(membership, tokens)
}

fn hash_of(membership: &Membership) -> HashKind {
    HashKind::ALL.into_iter().find(|kind| kind.name() == membership.hash).unwrap_or(HashKind::Sha1)
}

fn table(scheme: PlacementScheme, membership: &Membership) -> Table {
    let hash = hash_of(membership);
    let nodes =
        || membership.servers.iter().map(|(id, weight)| Node::new(membership.hashed_name(id), *weight)).collect();
    let weighted = membership.servers.iter().any(|(_, weight)| *weight != 1);
    let spot = |&(place, index, token): &(usize, u32, u32)| {
        membership.servers.get(place).map(|(id, _)| Spot { name: membership.hashed_name(id).to_owned(), index, token })
    };

    match scheme {
        PlacementScheme::Ring => {
            let spots: Vec<Spot> = membership.moved.iter().filter_map(spot).collect();
            Table::Keyed(Box::new(Ring::with_spots(nodes(), hash, membership.vnodes, &spots)))
        }
        // With equal weights both forms agree, and the unweighted one needs no logarithms.
        PlacementScheme::Rendezvous if !weighted => Table::Keyed(Box::new(Rendezvous::new(nodes(), hash))),
        PlacementScheme::Rendezvous => Table::Keyed(Box::new(Rendezvous::weighted(nodes(), hash))),
        PlacementScheme::Jump => Table::Jump(membership.servers.len() as u32),
        PlacementScheme::Bounded => Table::Bounded(Bounded::new(nodes(), hash, membership.vnodes, Bounded::PERCENT)),
        PlacementScheme::Maglev => Table::Keyed(Box::new(Maglev::new(nodes(), hash))),
        PlacementScheme::Ketama => Table::Keyed(Box::new(Ketama::new(nodes()))),
        PlacementScheme::Modulo => Table::Keyed(Box::new(Modulo::new(nodes(), hash))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn membership(servers: u32, vnodes: u32) -> Membership {
        let servers =
            crate::hashing::in_order((1..=servers).map(|number| Node::new(format!("n{number}"), 1)).collect());
        let servers = servers.into_iter().map(|node| (node.name, node.weight)).collect();
        Membership { hash: "sha1", vnodes, servers, moved: Vec::new(), hashed_names: Vec::new() }
    }

    fn compare(before: &Membership, after: &Membership) -> Vec<Row> {
        let mut placements = Placements::new(before.clone(), after.clone());
        assert!((0..100_000).any(|_| !placements.work()), "the work has an end");
        placements.rows().to_vec()
    }

    #[test]
    fn adding_a_server_moves_few_keys_except_under_modulo() {
        let (before, after) = (membership(10, 100), membership(11, 100));
        let ideal_moved = ideal(&before, &after);
        assert_eq!(ideal_moved, 909);
        for row in compare(&before, &after) {
            match row.scheme {
                PlacementScheme::Modulo => assert!((8_800..=9_300).contains(&row.moved), "{row:?}"),
                PlacementScheme::Bounded | PlacementScheme::Maglev => {
                    assert!(row.moved >= ideal_moved / 2 && row.moved <= 4 * ideal_moved, "{row:?}")
                }
                _ => assert!(row.moved.abs_diff(ideal_moved) * 10 <= ideal_moved * 3, "{row:?}, due {ideal_moved}"),
            }
            let most = if row.scheme == PlacementScheme::Bounded { 1_251_000 } else { 1_450_000 };
            assert!((1_000_000..=most).contains(&row.max_ppm), "{row:?}");
        }
    }

    #[test]
    fn unchanged_membership_moves_no_keys() {
        let same = membership(5, 8);
        assert_eq!(ideal(&same, &same), 0);
        assert!(compare(&same, &same).iter().all(|row| row.moved == 0));
    }

    #[test]
    fn ideal_movement_follows_the_change_in_shares() {
        let (before, after) = (membership(5, 8), membership(4, 8));
        assert_eq!(ideal(&before, &after), 2_000);
        let mut heavy = before.clone();
        heavy.servers[0].1 = 2;
        // The server's share grows from a fifth to a third.
        assert_eq!(ideal(&before, &heavy), 1_333);
    }
}
