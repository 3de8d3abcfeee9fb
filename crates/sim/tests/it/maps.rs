//! Model-based tests: [`Map`] and [`Set`] must behave exactly like the standard B-trees.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::hash::{Hash, Hasher};

use proptest::prelude::*;
use sim::{Map, Set};

/// A hasher that records every call, with its type and bytes.
#[derive(Default, PartialEq, Debug)]
struct RecordingHasher(Vec<(&'static str, Vec<u8>)>);

macro_rules! impl_hasher {
    ($($method:ident: $number:ty),*) => {
        impl Hasher for RecordingHasher {
            fn finish(&self) -> u64 {
                0
            }
            fn write(&mut self, bytes: &[u8]) {
                self.0.push(("bytes", bytes.to_vec()));
            }
            $(fn $method(&mut self, number: $number) {
                self.0.push((stringify!($number), number.to_le_bytes().to_vec()));
            })*
        }
    };
}
impl_hasher!(write_u8: u8, write_u16: u16, write_u32: u32, write_u64: u64, write_usize: usize, write_isize: isize);

fn hash_calls(value: &impl Hash) -> RecordingHasher {
    let mut hasher = RecordingHasher::default();
    value.hash(&mut hasher);
    hasher
}

/// Checks that two collections hash and print identically.
fn check_same(left: &(impl Hash + Debug), right: &(impl Hash + Debug)) -> Result<(), TestCaseError> {
    prop_assert_eq!(hash_calls(left), hash_calls(right));
    prop_assert_eq!(format!("{left:?}"), format!("{right:?}"));
    prop_assert_eq!(format!("{left:#?}"), format!("{right:#?}"));
    Ok(())
}

/// Generates keys from a small set, so that they collide. They are strings, to exercise lookups by `&str`.
fn key() -> impl Strategy<Value = String> {
    (0..24u32).prop_map(|number| format!("k{number}"))
}

#[derive(Clone, Debug)]
enum MapOp {
    Insert(String, u16),
    Remove(String),
    GetMut(String, u16),
    Entry(String, u16),
    Default(String),
    XorValues(u16),
    PopFirst,
    Retain(u16),
    Extract(String, u16),
    Extend(Vec<(String, u16)>),
    Clear,
}

fn op() -> impl Strategy<Value = MapOp> {
    prop_oneof![
        6 => (key(), any::<u16>()).prop_map(|(key, value)| MapOp::Insert(key, value)),
        2 => key().prop_map(MapOp::Remove),
        1 => (key(), any::<u16>()).prop_map(|(key, value)| MapOp::GetMut(key, value)),
        2 => (key(), any::<u16>()).prop_map(|(key, value)| MapOp::Entry(key, value)),
        1 => key().prop_map(MapOp::Default),
        1 => any::<u16>().prop_map(MapOp::XorValues),
        1 => Just(MapOp::PopFirst),
        1 => (1..5u16).prop_map(MapOp::Retain),
        1 => (key(), 1..5u16).prop_map(|(from, divisor)| MapOp::Extract(from, divisor)),
        1 => prop::collection::vec((key(), any::<u16>()), 0..12).prop_map(MapOp::Extend),
        1 => Just(MapOp::Clear),
    ]
}

proptest! {
    #[test]
    fn a_map_behaves_like_a_btree_map(ops in prop::collection::vec(op(), 0..60), probe in key(), other in key()) {
        let mut map = Map::<String, u16>::new();
        let mut model = BTreeMap::<String, u16>::new();

        for op in ops {
            match op {
                MapOp::Insert(key, value) => prop_assert_eq!(map.insert(key.clone(), value), model.insert(key, value)),
                MapOp::Remove(key) => prop_assert_eq!(map.remove(&key), model.remove(&key)),
                MapOp::GetMut(key, value) => {
                    let left = map.get_mut(key.as_str());
                    let right = model.get_mut(key.as_str());
                    prop_assert_eq!(&left, &right);
                    for stored in left.into_iter().chain(right) {
                        *stored = value;
                    }
                }
                MapOp::Entry(key, value) => {
                    let left = map.entry(key.clone()).or_insert(value);
                    let right = model.entry(key).or_insert(value);
                    prop_assert_eq!(&left, &right);
                    *left = left.wrapping_add(1);
                    *right = right.wrapping_add(1);
                }
                MapOp::Default(key) => prop_assert_eq!(map.entry(key.clone()).or_default(), model.entry(key).or_default()),
                MapOp::XorValues(value) => {
                    for stored in map.values_mut().chain(model.values_mut()) {
                        *stored ^= value;
                    }
                }
                MapOp::PopFirst => prop_assert_eq!(map.pop_first(), model.pop_first()),
                MapOp::Retain(divisor) => {
                    map.retain(|_, value| value.is_multiple_of(divisor));
                    model.retain(|_, value| value.is_multiple_of(divisor));
                }
                MapOp::Extract(from, divisor) => {
                    let predicate = |_: &String, value: &mut u16| value.is_multiple_of(divisor);
                    let left: Vec<_> = map.extract_if(from.clone().., predicate).collect();
                    prop_assert_eq!(left, model.extract_if(from.., predicate).collect::<Vec<_>>());
                }
                MapOp::Extend(entries) => {
                    map.extend(entries.clone());
                    model.extend(entries);
                }
                MapOp::Clear => {
                    map.clear();
                    model.clear();
                }
            }

            check_same(&map, &model)?;
            prop_assert!(map.iter().eq(&model) && (&map).into_iter().rev().eq(model.iter().rev()));
            prop_assert!(map.keys().eq(model.keys()) && map.values().rev().eq(model.values().rev()));
            prop_assert_eq!((map.len(), map.is_empty(), map.iter().len()), (model.len(), model.is_empty(), model.len()));
            prop_assert_eq!(map.first_key_value(), model.first_key_value());
            prop_assert_eq!(map.last_key_value(), model.last_key_value());
            prop_assert_eq!((map.get(&probe), map.contains_key(&probe)), (model.get(&probe), model.contains_key(&probe)));
        }

        let (low, high) = if probe <= other { (&probe, &other) } else { (&other, &probe) };
        prop_assert!(map.range(low..=high).eq(model.range(low.clone()..=high.clone())));
        prop_assert!(map.range(low..).eq(model.range(low.clone()..)));
        prop_assert!(map.range(..high).rev().eq(model.range(..high.clone()).rev()));
        prop_assert_eq!(map.range(high..low).count(), 0, "an inverted range is empty, whereas a B-tree panics");
        prop_assert_eq!(model.get(&probe).map(|_| map[probe.as_str()]), model.get(&probe).copied());
        prop_assert!(map.clone().into_keys().eq(model.keys().cloned()) && map.clone().into_values().eq(model.into_values()));
    }

    #[test]
    fn collecting_unsorted_entries_matches_a_btree(entries in prop::collection::vec((key(), any::<u16>()), 0..40)) {
        let map: Map<String, u16> = entries.iter().cloned().collect();
        let model: BTreeMap<String, u16> = entries.iter().cloned().collect();
        check_same(&map, &model)?;
        prop_assert!(map.into_iter().eq(model));

        let keys = || entries.iter().map(|(key, _)| key.clone());
        check_same(&keys().collect::<Set<_>>(), &keys().collect::<BTreeSet<_>>())?;
    }

    #[test]
    fn comparisons_and_set_operations_match_btrees(
        left in prop::collection::vec((0..4u8, 0..3u8), 0..4),
        right in prop::collection::vec((0..4u8, 0..3u8), 0..4),
    ) {
        let [map_a, map_b] = [&left, &right].map(|entries| Map::from_iter(entries.iter().copied()));
        let [model_a, model_b] = [&left, &right].map(|entries| BTreeMap::from_iter(entries.iter().copied()));
        prop_assert_eq!((map_a.cmp(&map_b), map_a == map_b), (model_a.cmp(&model_b), model_a == model_b));

        let [set_a, set_b] = [&left, &right].map(|entries| Set::from_iter(entries.iter().copied()));
        let [model_a, model_b] = [&left, &right].map(|entries| BTreeSet::from_iter(entries.iter().copied()));
        prop_assert_eq!((set_a.cmp(&set_b), set_a == set_b), (model_a.cmp(&model_b), model_a == model_b));
        prop_assert!(set_a.intersection(&set_b).eq(model_a.intersection(&model_b)));
        prop_assert!(set_a.difference(&set_b).eq(model_a.difference(&model_b)));
    }

    #[test]
    fn a_set_behaves_like_a_btree_set(ops in prop::collection::vec((any::<bool>(), 0..24u32), 0..60), divisor in 2..5u32) {
        let mut set = Set::new();
        let mut model = BTreeSet::new();

        for (is_insert, item) in ops {
            if is_insert {
                prop_assert_eq!(set.insert(item), model.insert(item));
            } else {
                prop_assert_eq!(set.remove(&item), model.remove(&item));
            }
            check_same(&set, &model)?;
            prop_assert!(set.iter().eq(&model) && (0..24).all(|item| set.contains(&item) == model.contains(&item)));
            prop_assert_eq!((set.len(), set.is_empty()), (model.len(), model.is_empty()));
        }

        set.extend(&[7, 3, 3]);
        model.extend(&[7, 3, 3]);
        set.retain(|item| item.is_multiple_of(divisor));
        model.retain(|item| item.is_multiple_of(divisor));
        check_same(&set, &model)?;

        set.clear();
        prop_assert_eq!(set, Set::default());
    }
}
