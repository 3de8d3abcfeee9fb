//! The laws of replicated data types, held against random executions.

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

fn one_of<'a, T>(all: &'a [T], stream: &mut Stream) -> &'a T {
    &all[stream.range(0, all.len() as u64 - 1) as usize]
}

fn join<T: Join + Clone>(a: &T, b: &T) -> T {
    let mut both = a.clone();
    both.merge(b);
    both
}

/// Replicas that are updated and merged at random: merging is a join on all states that come up, and whoever has all is equal.
fn check_laws<T: Join + Clone + Default + PartialEq + Debug>(update: impl Fn(&mut T, NodeId, &mut Stream)) {
    let mut different = 0;
    for seed in 0..60 {
        let mut stream = stream(seed);
        let mut replicas = vec![T::default(); 3];
        let mut states = replicas.clone();
        for _ in 0..40 {
            let me = stream.range(0, 2) as usize;
            if stream.happens(600_000) {
                update(&mut replicas[me], NodeId(me as u32), &mut stream);
            } else {
                let other = one_of(&replicas, &mut stream).clone();
                replicas[me].merge(&other);
            }
            states.push(replicas[me].clone());
        }
        for _ in 0..100 {
            let [a, b, c] = [(); 3].map(|()| one_of(&states, &mut stream));
            let ab = join(a, b);
            assert_eq!(ab, join(b, a), "commutative");
            assert_eq!(join(&ab, c), join(a, &join(b, c)), "associative");
            assert_eq!((join(a, a), join(&ab, b)), (a.clone(), ab.clone()), "idempotent");
            different += u32::from(ab != *a && ab != *b);
        }
    }
    assert!(different > 200, "only {different} merges had something of both");
}

#[test]
fn merging_is_a_join() {
    check_laws::<GCounter>(|counter, me, stream| counter.add(me, stream.range(0, 5)));
    check_laws::<PnCounter>(|counter, me, stream| counter.add(me, stream.range(0, 10) as i64 - 5));
    check_laws::<Pair>(|pair, me, stream| {
        // Clocks that are wrong are no harm.
        let register = if stream.happens(500_000) { &mut pair.0 } else { &mut pair.1 };
        register.write(me, stream.range(0, 50), stream.bits());
    });
    check_laws::<OrSet<u64>>(|set, me, stream| {
        let item = stream.range(0, 4);
        if set.contains(&item) { set.remove(&item) } else { set.add(me, item) }
    });
}

/// Two registers, so that a merge can have something of both.
#[derive(Clone, Debug, Default, PartialEq)]
struct Pair(LwwRegister<u64>, LwwRegister<u64>);

impl Join for Pair {
    fn merge(&mut self, other: &Self) {
        self.0.merge(&other.0);
        self.1.merge(&other.1);
    }
}

#[test]
fn a_counter_is_the_sum_of_what_was_added_anywhere() {
    let (mut a, mut b) = (PnCounter::default(), PnCounter::default());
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
    assert_eq!(a.value(), i64::MIN, "it has an end, and does not wrap");
}

#[test]
fn the_last_write_wins_and_the_other_one_is_lost() {
    let (mut a, mut b) = (LwwRegister::default(), LwwRegister::default());
    a.write(A, 200, "red");
    b.write(B, 100, "blue");
    assert_eq!((join(&a, &b).value, join(&b, &a).value), ("red", "red"));
    // Who has read a value writes a later one, though its clock is behind.
    b.merge(&a);
    b.write(B, 101, "green");
    assert_eq!(join(&a, &b).value, "green");
}

#[test]
fn a_set_does_what_one_with_tombstones_does() {
    // The set of the report: additions with their tags, and the tags that were removed; both only grow.
    type Plain = (Set<(u64, u64)>, Set<u64>);
    let items = |(added, removed): &Plain| -> Set<u64> {
        added.iter().filter(|(_, tag)| !removed.contains(tag)).map(|(item, _)| *item).collect()
    };
    for seed in 0..100 {
        let mut stream = stream(seed);
        let mut replicas: Vec<(OrSet<u64>, Plain)> = vec![Default::default(); 3];
        for tag in 0..60 {
            let (me, item) = (stream.range(0, 2) as usize, stream.range(0, 3));
            let other = one_of(&replicas, &mut stream).clone();
            let (set, plain) = &mut replicas[me];
            match stream.range(0, 3) {
                0 => {
                    set.add(NodeId(me as u32), item);
                    plain.0.insert((item, tag));
                }
                1 => {
                    set.remove(&item);
                    plain.1.extend(plain.0.iter().filter(|(tagged, _)| *tagged == item).map(|(_, tag)| tag));
                }
                _ => {
                    set.merge(&other.0);
                    plain.0.extend(&other.1.0);
                    plain.1.extend(&other.1.1);
                }
            }
            assert_eq!(set.items().copied().collect::<Set<u64>>(), items(plain), "seed {seed}");
            assert!(set.tags().count() <= 4 * 3, "what was removed leaves nothing behind");
        }
    }
}

#[test]
fn who_adds_wins_over_who_removes_without_knowing() {
    let mut a = OrSet::default();
    a.add(A, "tea");
    let mut b = a.clone();
    a.remove(&"tea");
    b.add(B, "tea");
    assert!(join(&a, &b).contains(&"tea") && join(&b, &a).contains(&"tea"));
    // Who knows of it removes it, and it does not come back from those who still have it.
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

/// Types or deletes something at random, or nothing.
fn edit(writer: &mut Writer, me: NodeId, stream: &mut Stream) -> Broadcast<Edit> {
    let at = stream.range(0, 12) as usize;
    let edit = if stream.happens(600_000) {
        writer.text.insert(me, at, one_of::<&str>(&["a", "bc", "def"], stream))
    } else {
        writer.text.delete(at, stream.range(0, 4) as usize)
    };
    writer.buffer.broadcast(me, edit)
}

#[test]
fn any_causal_order_gives_the_same_text() {
    let (mut equal, mut forgotten) = (0, 0);
    for seed in 0..200 {
        let mut stream = stream(seed);
        let mut writers = vec![Writer { text: Rga::default(), buffer: CausalBuffer::new(1_000) }; 3];
        let mut wire: Vec<(usize, Broadcast<Edit>)> = Vec::new();
        for round in 0..150 {
            // Now and then everything arrives before somebody goes on.
            if round % 50 < 40 && stream.happens(400_000) {
                let me = stream.range(0, 2) as usize;
                let sent = edit(&mut writers[me], NodeId(me as u32), &mut stream);
                wire.extend((0..3).filter(|&to| to != me).map(|to| (to, sent.clone())));
            }
            let take = if round % 50 == 49 { wire.len() } else { usize::from(!wire.is_empty()) };
            for _ in 0..take {
                let (to, arrived) = wire.swap_remove(stream.range(0, wire.len() as u64 - 1) as usize);
                for next in writers[to].buffer.receive(arrived).unwrap() {
                    assert!(writers[to].text.apply(&next.body), "seed {seed}: a letter is missing");
                }
                // Whoever has applied the same has the same text, at every moment.
                for other in (0..3).filter(|&other| other != to) {
                    if writers[other].buffer.delivered() == writers[to].buffer.delivered() {
                        assert_eq!(writers[other].text.text(), writers[to].text.text(), "seed {seed}");
                        equal += 1;
                    }
                }
            }
            if round % 50 == 49 {
                // Some forget what is deleted at once, and others later.
                for writer in writers.iter_mut().filter(|_| stream.happens(500_000)) {
                    forgotten += writer.text.letters().iter().filter(|letter| letter.deleted).count();
                    writer.text.forget_deleted();
                }
            }
        }
    }
    assert!(equal > 5_000 && forgotten > 2_000, "{equal} and {forgotten}: the executions show little");
}

#[test]
fn words_typed_at_the_same_place_stay_whole() {
    let mut a = Rga::default();
    let start = a.insert(A, 0, "()");
    let mut b = Rga::default();
    assert!(b.apply(&start));
    let (one, other) = (a.insert(A, 1, "tea"), b.insert(B, 1, "rice"));
    assert!(a.apply(&other) && b.apply(&one));
    assert_eq!((a.text().as_str(), b.text().as_str()), ("(ricetea)", "(ricetea)"));
    // Positions beyond the end mean the end, and what is deleted twice is gone once.
    let (one, other) = (a.delete(5, 100), b.delete(0, 6));
    assert!(a.apply(&other) && b.apply(&one));
    assert_eq!((a.text(), b.text()), (String::new(), String::new()));
    b.insert(B, 7, "!");
    assert_eq!((b.text().as_str(), b.letters().len()), ("!", 10));
}

#[test]
fn without_its_predecessor_nothing_can_be_placed() {
    let mut a = Rga::default();
    let first = a.insert(A, 0, "a");
    let second = a.insert(A, 1, "b");
    let mut b = Rga::default();
    assert!(!b.apply(&second) && b.letters().is_empty());
    assert!(!b.apply(&a.delete(0, 1)), "nor can it be deleted");
    assert!(b.apply(&first) && b.apply(&second));
    assert_eq!(b.text(), "ab");
}
