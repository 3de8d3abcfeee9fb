//! Property tests against `BTreeMap`.

use std::collections::BTreeMap;
use std::rc::Rc;

use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
use sim::hash::StableHasher;

use super::bloom::{BloomFilter, optimal_probes};
use super::*;

type Model = BTreeMap<u8, Option<u8>>;

fn model() -> impl Strategy<Value = Model> {
    btree_map(0..60_u8, any::<Option<u8>>(), 0..30)
}

fn entries(model: &Model) -> Vec<Entry<u8, u8>> {
    model.clone().into_iter().collect()
}

fn table(entries: &[Entry<u8, u8>], bloom_bits: u32) -> Rc<Table<u8, u8>> {
    Rc::new(Table::new(1, entries.to_vec(), sparse_index(entries), bloom_bits))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_filter_has_no_false_negatives(keys in vec(any::<u64>(), 0..50), bits in 0..33_u32) {
        let filter = BloomFilter::new(keys.iter(), bits);
        prop_assert!(keys.iter().all(|key| filter.may_contain(key)));
    }

    #[test]
    fn a_memtable_keeps_the_last_write_of_each_key(writes in vec((0..20_u8, any::<Option<u8>>()), 0..50)) {
        let mut memtable = Memtable::default();
        let mut model = Model::new();
        for (key, value) in writes {
            memtable.insert((key, value));
            model.insert(key, value);
            prop_assert_eq!(memtable.get(key), Some((key, value)));
        }
        prop_assert_eq!(memtable.entries().collect::<Vec<_>>(), entries(&model));
    }

    #[test]
    fn a_run_finds_exactly_its_keys(
        model in model(),
        size in 1..20_usize,
        bits in 0..12_u32,
        ends in (0..60_u8, 0..60_u8),
    ) {
        let run = Run { tables: entries(&model).chunks(size).map(|chunk| table(chunk, bits)).collect() };
        for key in 0..=60 {
            let found = if let Search::Found(value) = run.search(key) { Some(value) } else { None };
            prop_assert_eq!(found, model.get(&key).copied());
        }

        let mut expected = entries(&model);
        prop_assert_eq!(&run.entries(), &expected);

        expected.retain(|entry| (ends.0..=ends.1).contains(&entry.0));
        prop_assert_eq!(run.range(ends.0, ends.1), expected);
    }

    #[test]
    fn a_merge_keeps_the_newest_entry_of_each_key(newest_first in vec(model(), 0..5)) {
        let mut expected = Model::new();
        for input in newest_first.iter().rev() {
            expected.extend(input);
        }
        prop_assert_eq!(merge(newest_first.iter().map(entries)), entries(&expected));
    }
}

#[test]
fn probes_are_the_rounded_product_of_bits_and_ln_2() {
    assert_eq!([0, 1, 2, 3, 5, 10, 20].map(optimal_probes), [0, 1, 1, 2, 3, 7, 14]);
}

#[test]
fn a_tables_hash_depends_on_its_contents() {
    let hash = |value| StableHasher::of(&table(&[(1, value)], 10));
    assert_eq!(hash(Some(1)), hash(Some(1)));
    assert_ne!(hash(Some(1)), hash(None));
}
