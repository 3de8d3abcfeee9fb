//! Property tests of shard maps.

use crate::hashing::{HashKind, Node, Placement, Ring};
use proptest::prelude::{ProptestConfig, prop_assert, prop_assert_eq, proptest};
use proptest::sample::select;

use super::Strategy::{Compound, Directory, HashRange, KeyRange, Modulo, Tokens};
use super::{SLOTS, ShardKey, ShardMap, Strategy, TOKENS_PER_SHARD, fnv1};

const STRATEGIES: &[Strategy] = &[HashRange, Modulo, KeyRange, Directory, Compound, Tokens];
const KEYS: u32 = 300;

struct Key(u32);

impl ShardKey for Key {
    fn name(&self) -> String {
        format!("key-{}", self.0)
    }

    fn first_part(&self) -> String {
        (self.0 / 10).to_string()
    }

    fn rank(&self) -> u32 {
        self.0
    }
}

fn keys() -> impl Iterator<Item = Key> {
    (0..KEYS).map(Key)
}

#[test]
fn fnv1_matches_its_published_vectors() {
    assert_eq!(["", "a", "foobar"].map(|text| fnv1(text.as_bytes())), [0x811c_9dc5, 0x050c_5d7e, 0x31f0_b262]);
}

#[test]
fn impossible_changes_return_none() {
    let modulo = ShardMap::new(Modulo, 4, KEYS);
    let ranges = ShardMap::new(KeyRange, 3, KEYS);

    assert_eq!([modulo.split(0, KEYS), modulo.merge(0), modulo.with_boundary(1, 1)], [None, None, None]);
    assert_eq!([ranges.split(3, KEYS), ranges.merge(3), ShardMap::new(Tokens, 1, 0).merge(0)], [None, None, None]);
    for (index, point) in [(0, 50), (3, 250), (1, 0), (1, 200)] {
        assert_eq!(ranges.with_boundary(index, point), None, "{index} to {point}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn each_strategy_follows_its_formula(shards in 1..=100u32) {
        let [hash, modulo, compound, tokens] =
            [HashRange, Modulo, Compound, Tokens].map(|strategy| ShardMap::new(strategy, shards, KEYS));
        let nodes = (0..shards).map(|shard| Node::new(format!("shard-{shard:03}"), 1)).collect();
        let ring = Ring::new(nodes, HashKind::Murmur3, TOKENS_PER_SHARD);
        let scaled = |text: String| {
            let hash = u64::from(HashKind::Murmur3.of(text.as_bytes()));
            ((hash * u64::from(shards)) >> 32) as u32
        };

        for key in keys() {
            prop_assert_eq!(hash.shard_of(&key), scaled(key.name()));
            prop_assert_eq!(compound.shard_of(&key), scaled(key.first_part()));
            prop_assert_eq!(modulo.shard_of(&key), fnv1(key.name().as_bytes()) % shards);
            prop_assert_eq!(vec![tokens.shard_of(&key)], ring.owners(key.name().as_bytes(), 1));
        }
    }

    #[test]
    fn a_key_range_scan_queries_exactly_the_owners(
        shards in 1..=100u32,
        count in 0..KEYS,
        first in 0..KEYS,
        more in 0..50u32,
    ) {
        let map = ShardMap::new(KeyRange, shards, count);
        let owners = (first..=first + more).map(|rank| map.shard_of(&Key(rank))).collect();
        prop_assert_eq!(map.shards_between(first, first + more), owners);
        prop_assert_eq!(map.shard_of(&Key(count)), shards - 1);
    }

    #[test]
    fn a_directory_stays_balanced_and_moves_the_fewest_slots(sizes in proptest::array::uniform3(1..=100u32)) {
        let old = ShardMap::new(Directory, sizes[0], 0).resharded(sizes[1], 0);
        let new = old.resharded(sizes[2], 0);
        let slots = || 0..u64::from(SLOTS);
        let slot_count = |map: &ShardMap, shard| slots().filter(|&slot| map.shard_at(slot) == shard).count() as u32;

        let share = SLOTS / sizes[2];
        prop_assert!((0..sizes[2]).all(|shard| (share..=share + 1).contains(&slot_count(&new, shard))));

        let with_surplus = (0..sizes[2]).filter(|&shard| slot_count(&old, shard) > share).count() as u32;
        let kept_within_share: u32 = (0..sizes[2]).map(|shard| slot_count(&old, shard).min(share)).sum();
        let kept_max = kept_within_share + with_surplus.min(SLOTS % sizes[2]);
        prop_assert_eq!(slots().filter(|&slot| old.shard_at(slot) == new.shard_at(slot)).count() as u32, kept_max);
    }

    #[test]
    fn a_split_or_merge_moves_only_that_shards_keys(
        strategy in select(&STRATEGIES[2..]),
        shards in 2..30u32,
        pick in 0..30u32,
    ) {
        let map = ShardMap::new(strategy, shards, KEYS);
        let shard = pick % shards;
        let split = map.split(shard, KEYS).unwrap();
        let merged = map.merge(shard).unwrap();

        prop_assert_eq!([split.shards().len(), merged.shards().len()], [shards as usize + 1, shards as usize - 1]);
        for key in keys().filter(|key| map.shard_of(key) != shard) {
            prop_assert_eq!([split.shard_of(&key), merged.shard_of(&key)], [map.shard_of(&key); 2]);
        }
        prop_assert_eq!(split.merge(shards), Some(map));
    }

    #[test]
    fn an_overlay_names_both_owners_of_every_key(strategy in select(STRATEGIES), from in 1..20u32, to in 1..20u32) {
        let old = ShardMap::new(strategy, from, KEYS);
        let new = old.resharded(to, KEYS);
        let pieces = old.overlay(&new);

        prop_assert_eq!(pieces.is_none(), strategy == Modulo && from != to);
        for (range, next) in pieces.unwrap_or_default() {
            for key in keys().step_by(7).filter(|key| (range.start..range.end).contains(&old.point(key))) {
                prop_assert_eq!((range.shard, next), (old.shard_of(&key), new.shard_of(&key)));
            }
        }
    }
}
