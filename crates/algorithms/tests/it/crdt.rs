//! Tests of the CRDT laws on random executions, and of concrete conflicts.

use std::fmt::Debug;

use algorithms::clocks::{Broadcast, CausalBuffer};
use algorithms::crdt::{Edit, GCounter, Join, LwwRegister, OrSet, PnCounter, Rga};
use sim::random::{Domain, Stream};
use sim::{NodeId, Set};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn stream(seed: u64) -> Stream {
    Stream::new(seed, Domain::Workload, 3)
}

fn choose<'a, T>(all: &'a [T], stream: &mut Stream) -> &'a T {
    &all[stream.range(0, all.len() as u64 - 1) as usize]
}

fn join<T: Join + Clone>(a: &T, b: &T) -> T {
    let mut both = a.clone();
    both.merge(b);
    both
}

/// Updates and merges replicas at random, and checks that merging is a join on the states that occur.
fn check_laws<T: Join + Clone + Default + PartialEq + Debug>(update: impl Fn(&mut T, NodeId, &mut Stream)) {
    let mut concurrent_merges = 0;
    for seed in 0..60 {
        let mut stream = stream(seed);
        let mut replicas = vec![T::default(); 3];
        let mut states = replicas.clone();

        for _ in 0..40 {
            let me = stream.range(0, 2) as usize;
            if stream.happens(600_000) {
                update(&mut replicas[me], NodeId(me as u32), &mut stream);
            } else {
                let other = choose(&replicas, &mut stream).clone();
                replicas[me].merge(&other);
            }
            states.push(replicas[me].clone());
        }

        for _ in 0..100 {
            let [a, b, c] = [(); 3].map(|()| choose(&states, &mut stream));
            let ab = join(a, b);
            assert_eq!(ab, join(b, a), "commutative");
            assert_eq!(join(&ab, c), join(a, &join(b, c)), "associative");
            assert_eq!((join(a, a), join(&ab, b)), (a.clone(), ab.clone()), "idempotent");
            concurrent_merges += u32::from(ab != *a && ab != *b);
        }
    }
    assert!(concurrent_merges > 200, "only {concurrent_merges} merges combined concurrent states");
}

#[test]
fn merging_is_a_join() {
    check_laws::<GCounter>(|counter, me, stream| counter.add(me, stream.range(0, 5)));
    check_laws::<PnCounter>(|counter, me, stream| counter.add(me, stream.range(0, 10) as i64 - 5));
    check_laws::<Pair>(|pair, me, stream| {
        // The laws hold even with arbitrary wall clock readings.
        let register = if stream.happens(500_000) { &mut pair.0 } else { &mut pair.1 };
        register.write(me, stream.range(0, 50), stream.bits());
    });
    check_laws::<OrSet<u64>>(|set, me, stream| {
        let item = stream.range(0, 4);
        if set.contains(&item) { set.remove(&item) } else { set.add(me, item) }
    });
}

/// Two registers, so that a merge can take one value from each side.
#[derive(Clone, Debug, Default, PartialEq)]
struct Pair(LwwRegister<u64>, LwwRegister<u64>);

impl Join for Pair {
    fn merge(&mut self, other: &Self) {
        self.0.merge(&other.0);
        self.1.merge(&other.1);
    }
}

#[test]
fn a_counter_sums_the_updates_of_all_replicas_and_saturates() {
    let mut a = PnCounter::default();
    let mut b = PnCounter::default();
    a.add(A, 5);
    b.add(B, 3);
    b.add(B, -4);

    for _ in 0..2 {
        a.merge(&b);
        b.merge(&a);
        assert_eq!((a.value(), b.value(), a.added.of(B), a.subtracted.of(B)), (4, 4, 3, 4));
    }

    a.add(A, i64::MIN);
    a.add(A, i64::MIN);
    a.add(A, i64::MIN);
    assert_eq!(a.value(), i64::MIN, "the value saturates instead of wrapping");
}

#[test]
fn the_last_write_wins_and_the_other_one_is_lost() {
    let mut a = LwwRegister::default();
    let mut b = LwwRegister::default();
    a.write(A, 200, "red");
    b.write(B, 100, "blue");
    assert_eq!((join(&a, &b).value, join(&b, &a).value), ("red", "red"));

    // A replica that has seen a value can overwrite it, even if its clock is behind.
    b.merge(&a);
    b.write(B, 101, "green");
    assert_eq!(join(&a, &b).value, "green");
}

/// The original OR-Set of RR-7506: tagged adds and tombstones, both of which only grow.
#[derive(Clone, Default)]
struct TombstoneSet {
    /// Pairs of item and tag.
    added: Set<(u64, u64)>,
    removed_tags: Set<u64>,
}

impl TombstoneSet {
    fn items(&self) -> Set<u64> {
        self.added.iter().filter(|(_, tag)| !self.removed_tags.contains(tag)).map(|(item, _)| *item).collect()
    }
}

#[test]
fn the_optimized_or_set_agrees_with_one_that_keeps_tombstones() {
    for seed in 0..100 {
        let mut stream = stream(seed);
        let mut replicas: Vec<(OrSet<u64>, TombstoneSet)> = vec![Default::default(); 3];
        for tag in 0..60 {
            let me = stream.range(0, 2) as usize;
            let item = stream.range(0, 3);
            let (other_set, other_model) = choose(&replicas, &mut stream).clone();
            let (set, model) = &mut replicas[me];

            match stream.range(0, 3) {
                0 => {
                    set.add(NodeId(me as u32), item);
                    model.added.insert((item, tag));
                }
                1 => {
                    set.remove(&item);
                    let observed = model.added.iter().filter(|(tagged, _)| *tagged == item);
                    model.removed_tags.extend(observed.map(|(_, tag)| tag));
                }
                _ => {
                    set.merge(&other_set);
                    model.added.extend(&other_model.added);
                    model.removed_tags.extend(&other_model.removed_tags);
                }
            }

            assert_eq!(set.items().copied().collect::<Set<u64>>(), model.items(), "seed {seed}");
            assert!(set.tags().count() <= 4 * 3, "removed items leave no tags behind");
        }
    }
}

#[test]
fn an_add_wins_over_a_concurrent_remove() {
    let mut a = OrSet::default();
    a.add(A, "tea");
    let mut b = a.clone();

    a.remove(&"tea");
    b.add(B, "tea");
    assert!(join(&a, &b).contains(&"tea") && join(&b, &a).contains(&"tea"));

    // A remove that has observed the add wins, and a stale replica does not bring the item back.
    a.merge(&b);
    a.remove(&"tea");
    assert_eq!(join(&a, &b).items().count(), 0);
}

/// A replica of a text, with causal delivery.
#[derive(Clone)]
struct Writer {
    text: Rga,
    buffer: CausalBuffer<Edit>,
}

/// Makes a random insert or delete, which may be empty, and returns its broadcast.
fn random_edit(writer: &mut Writer, me: NodeId, stream: &mut Stream) -> Broadcast<Edit> {
    let at = stream.range(0, 12) as usize;
    let edit = if stream.happens(600_000) {
        writer.text.insert(me, at, choose::<&str>(&["a", "bc", "def"], stream))
    } else {
        writer.text.delete(at, stream.range(0, 4) as usize)
    };
    writer.buffer.broadcast(me, edit)
}

#[test]
fn any_causal_order_gives_the_same_text() {
    let mut comparisons = 0;
    let mut discarded_tombstones = 0;
    for seed in 0..200 {
        let mut stream = stream(seed);
        let mut writers = vec![Writer { text: Rga::default(), buffer: CausalBuffer::new(1_000) }; 3];
        let mut in_flight: Vec<(usize, Broadcast<Edit>)> = Vec::new();

        for round in 0..150 {
            // Editing pauses at the end of every 50 rounds, and then all messages are delivered.
            if round % 50 < 40 && stream.happens(400_000) {
                let me = stream.range(0, 2) as usize;
                let sent = random_edit(&mut writers[me], NodeId(me as u32), &mut stream);
                in_flight.extend((0..3).filter(|&to| to != me).map(|to| (to, sent.clone())));
            }

            let arrivals = if round % 50 == 49 { in_flight.len() } else { usize::from(!in_flight.is_empty()) };
            for _ in 0..arrivals {
                let (to, arrived) = in_flight.swap_remove(stream.range(0, in_flight.len() as u64 - 1) as usize);
                for next in writers[to].buffer.receive(arrived).unwrap() {
                    assert!(writers[to].text.apply(&next.body), "seed {seed}: an edit refers to an unknown character");
                }

                // At any moment, replicas that have applied the same edits have the same text.
                for other in (0..3).filter(|&other| other != to) {
                    if writers[other].buffer.delivered() == writers[to].buffer.delivered() {
                        assert_eq!(writers[other].text.text(), writers[to].text.text(), "seed {seed}");
                        comparisons += 1;
                    }
                }
            }

            if round % 50 == 49 {
                // Some replicas discard their tombstones now, and the others later.
                for writer in &mut writers {
                    if stream.happens(500_000) {
                        discarded_tombstones += writer.text.letters().iter().filter(|letter| letter.deleted).count();
                        writer.text.forget_deleted();
                    }
                }
            }
        }
    }

    assert!(comparisons > 5_000, "too few comparisons: {comparisons}");
    assert!(discarded_tombstones > 2_000, "too few tombstones were discarded: {discarded_tombstones}");
}

#[test]
fn concurrent_inserts_at_the_same_position_do_not_interleave() {
    let mut a = Rga::default();
    let start = a.insert(A, 0, "()");
    let mut b = Rga::default();
    assert!(b.apply(&start));

    let from_a = a.insert(A, 1, "tea");
    let from_b = b.insert(B, 1, "rice");
    assert!(a.apply(&from_b) && b.apply(&from_a));
    assert_eq!((a.text().as_str(), b.text().as_str()), ("(ricetea)", "(ricetea)"));

    // A range past the end is clamped, and overlapping deletes are harmless.
    let from_a = a.delete(5, 100);
    let from_b = b.delete(0, 6);
    assert!(a.apply(&from_b) && b.apply(&from_a));
    assert_eq!((a.text(), b.text()), (String::new(), String::new()));

    b.insert(B, 7, "!");
    assert_eq!((b.text().as_str(), b.letters().len()), ("!", 10));
}

#[test]
fn an_edit_that_refers_to_an_unknown_character_is_rejected() {
    let mut a = Rga::default();
    let first = a.insert(A, 0, "a");
    let second = a.insert(A, 1, "b");
    let mut b = Rga::default();

    assert!(!b.apply(&second) && b.letters().is_empty());
    assert!(!b.apply(&a.delete(0, 1)), "an unknown character cannot be deleted");

    assert!(b.apply(&first) && b.apply(&second));
    assert_eq!(b.text(), "ab");
}
