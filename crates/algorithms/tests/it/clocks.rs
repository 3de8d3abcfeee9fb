//! Tests of logical clocks against the event graphs of random executions, and against textbook examples.

use algorithms::clocks::{
    Broadcast, CausalBuffer, Dot, Dotted, Execution, Full, Hybrid, HybridClock, LamportClock, MatrixClock, Order,
    VectorClock, sync, update,
};
use sim::NodeId;
use sim::random::{Domain, Stream};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);

fn stream(seed: u64) -> Stream {
    Stream::new(seed, Domain::Faults, 7)
}

fn clock(entries: &[(NodeId, u64)]) -> VectorClock {
    VectorClock::of(entries.iter().copied())
}

/// One event's timestamp under every kind of clock.
#[derive(Clone, Debug)]
struct Timestamps {
    process: NodeId,
    wall_us: u64,
    lamport: LamportClock,
    vector: VectorClock,
    hybrid: Hybrid,
    matrix: MatrixClock,
}

/// Returns the graph of a random execution and its events' timestamps. Wall clocks are off by up to `offset_us_max`.
fn random_execution(seed: u64, processes: u32, events: u32, offset_us_max: u64) -> (Execution, Vec<Timestamps>) {
    let mut stream = stream(seed);
    let offsets: Vec<u64> = (0..processes).map(|_| stream.range(0, offset_us_max)).collect();
    let mut graph = Execution::default();
    let mut stamps: Vec<Timestamps> = Vec::new();
    let mut in_flight: Vec<(u32, NodeId)> = Vec::new();

    let mut lamport = vec![LamportClock::default(); processes as usize];
    let mut vector = vec![VectorClock::default(); processes as usize];
    let mut hybrid = vec![HybridClock::default(); processes as usize];
    let mut matrix = vec![MatrixClock::default(); processes as usize];

    let mut true_us = 1_000;
    for _ in 0..events {
        // Several events may happen at the same time.
        true_us += stream.range(0, 3);
        let receives = !in_flight.is_empty() && stream.happens(500_000);
        let (process, received) = if receives {
            let (sent, to) = in_flight.swap_remove(stream.range(0, in_flight.len() as u64 - 1) as usize);
            (to, Some(sent))
        } else {
            (NodeId(stream.range(0, u64::from(processes) - 1) as u32), None)
        };

        let me = process.index();
        let wall_us = true_us + offsets[me];
        let number = graph.add(process.0, received);
        match received {
            None => {
                lamport[me].tick();
                vector[me].tick(process);
                hybrid[me].tick(wall_us);
                matrix[me].tick(process);
            }
            Some(sent) => {
                let sent = &stamps[sent as usize];
                lamport[me].receive(sent.lamport);
                vector[me].receive(process, &sent.vector);
                hybrid[me].receive(sent.hybrid, wall_us);
                matrix[me].receive(process, sent.process, &sent.matrix);
            }
        }
        stamps.push(Timestamps {
            process,
            wall_us,
            lamport: lamport[me],
            vector: vector[me].clone(),
            hybrid: hybrid[me].newest(),
            matrix: matrix[me].clone(),
        });

        if received.is_none() && stream.happens(600_000) {
            let to = NodeId(stream.range(0, u64::from(processes) - 1) as u32);
            if to != process {
                in_flight.push((number, to));
            }
        }
    }
    (graph, stamps)
}

/// Calls `check` with every pair of events of several random executions, and the pair's true causal order.
fn for_all_pairs(offset_us_max: u64, mut check: impl FnMut(&Timestamps, &Timestamps, Order)) {
    for seed in 0..12 {
        let (graph, stamps) = random_execution(seed, 2 + seed as u32 % 5, 70, offset_us_max);
        for (first, a) in stamps.iter().enumerate() {
            for (second, b) in stamps.iter().enumerate() {
                check(a, b, graph.order(first as u32, second as u32));
            }
        }
    }
}

#[test]
fn vector_clocks_characterize_causality() {
    let mut before = 0;
    let mut concurrent = 0;
    for_all_pairs(0, |a, b, order| {
        assert_eq!(a.vector.compare(&b.vector), order);
        before += u32::from(order == Order::Before);
        concurrent += u32::from(order == Order::Concurrent);
    });
    assert!(before > 1_000 && concurrent > 1_000, "too few cases: {before} ordered, {concurrent} concurrent");
}

#[test]
fn scalar_clocks_respect_causality_but_never_report_concurrency() {
    let mut ordered_concurrent_pairs = 0;
    for_all_pairs(5_000, |a, b, order| {
        for reported in [a.lamport.compare(&b.lamport), a.hybrid.compare(&b.hybrid)] {
            assert_ne!(reported, Order::Concurrent);
            match order {
                Order::Before | Order::After | Order::Equal => assert_eq!(reported, order),
                // Concurrent events may be reported in either order.
                Order::Concurrent => ordered_concurrent_pairs += u32::from(reported != Order::Equal),
            }
        }
    });
    assert!(ordered_concurrent_pairs > 1_000, "expected scalar clocks to order many concurrent pairs");
}

#[test]
fn skewed_wall_clocks_violate_causality_and_synchronized_ones_do_not() {
    let count_violations = |offset_us_max| {
        let mut violations = 0;
        for_all_pairs(offset_us_max, |a, b, order| {
            violations += u32::from(order == Order::Before && a.wall_us > b.wall_us);
        });
        violations
    };

    assert_eq!(count_violations(0), 0);
    assert!(count_violations(5_000) > 100);
}

#[test]
fn a_hybrid_clock_stays_close_to_the_wall_clock() {
    // The paper proves that l is the largest wall clock reading in the event's causal past.
    for offset_us_max in [0, 3, 5_000] {
        for seed in 0..12 {
            let (graph, stamps) = random_execution(seed, 2 + seed as u32 % 5, 70, offset_us_max);
            for (number, stamp) in stamps.iter().enumerate() {
                let in_causal_past = |(other, _): &(usize, &Timestamps)| {
                    matches!(graph.order(*other as u32, number as u32), Order::Before | Order::Equal)
                };
                let largest =
                    stamps.iter().enumerate().filter(in_causal_past).map(|(_, earlier)| earlier.wall_us).max();
                assert_eq!(Some(stamp.hybrid.wall_us), largest);
                assert!(stamp.wall_us <= stamp.hybrid.wall_us);
                assert!(stamp.hybrid.wall_us <= stamp.wall_us + offset_us_max);

                // c is at most the number of events in the causal past that have the same l.
                let with_same_l = stamps
                    .iter()
                    .enumerate()
                    .filter(|(other, earlier)| {
                        earlier.hybrid.wall_us == stamp.hybrid.wall_us
                            && graph.happened_before(*other as u32, number as u32)
                    })
                    .count();
                assert!(stamp.hybrid.count <= with_same_l as u64);
            }
        }
    }
}

#[test]
fn vector_clocks_are_partially_ordered_and_merging_is_a_join() {
    let mut stream = stream(3);
    let mut random_clock = || {
        let entries = stream.range(0, 4);
        clock(&(0..entries).map(|_| (NodeId(stream.range(0, 3) as u32), stream.range(0, 2))).collect::<Vec<_>>())
    };

    let mut order_counts = [0u32; 4];
    for _ in 0..4_000 {
        let a = random_clock();
        let b = random_clock();
        let c = random_clock();

        assert_eq!(a.compare(&a), Order::Equal);
        assert_eq!(a.compare(&b), b.compare(&a).reversed());
        assert_eq!(a.compare(&b) == Order::Equal, a == b);
        order_counts[a.compare(&b) as usize] += 1;
        if a.at_most(&b) && b.at_most(&c) {
            assert!(a.at_most(&c));
        }

        let join = |a: &VectorClock, b: &VectorClock| {
            let mut join = a.clone();
            join.merge(b);
            join
        };
        let ab = join(&a, &b);
        assert_eq!((ab.clone(), join(&a, &a)), (join(&b, &a), a.clone()));
        assert_eq!(join(&ab, &c), join(&a, &join(&b, &c)));
        assert!(a.at_most(&ab) && b.at_most(&ab));
        assert_eq!(ab.at_most(&c), a.at_most(&c) && b.at_most(&c), "the join is the least upper bound");
    }
    assert!(order_counts.iter().all(|&count| count > 100), "{order_counts:?}");
}

#[test]
fn a_send_ticks_then_attaches_and_a_receive_merges_then_ticks() {
    let mut sender = VectorClock::default();
    sender.tick(A);
    assert_eq!(sender, clock(&[(A, 1)]), "a local event ticks");

    sender.tick(A);
    let attached = sender.clone();
    assert_eq!(attached, clock(&[(A, 2)]), "a send ticks and attaches the new value");

    let mut receiver = clock(&[(A, 1), (B, 5), (C, 2)]);
    receiver.receive(B, &attached);
    assert_eq!(receiver, clock(&[(A, 2), (B, 6), (C, 2)]), "a receipt merges and ticks its own entry only");

    let mut lamport = LamportClock(3);
    assert_eq!(lamport.tick(), LamportClock(4));
    assert_eq!(lamport.receive(LamportClock(9)), LamportClock(10));
    assert_eq!(lamport.receive(LamportClock(2)), LamportClock(11));
}

#[test]
fn rule_ir2_alone_differs_from_receive_only_if_the_receiver_is_ahead() {
    for (own, attached) in (0..8).flat_map(|own| (0..8).map(move |attached| (own, attached))) {
        let mut standard = LamportClock(own);
        standard.receive(LamportClock(attached));

        let mut ir2_only = LamportClock(own);
        ir2_only.receive_without_tick(LamportClock(attached));

        // IR1 between successive events, and then IR2(b).
        let mut ir1_and_ir2 = LamportClock(own);
        ir1_and_ir2.tick();
        ir1_and_ir2.receive_without_tick(LamportClock(attached));

        assert_eq!(standard, ir1_and_ir2, "IR1 and IR2 together equal the standard rule");
        assert_eq!(standard != ir2_only, own > attached, "own {own}, attached {attached}");
        assert_eq!(ir2_only == LamportClock(own), own > attached, "IR2 alone does not move a clock that is ahead");
    }
}

#[test]
fn a_five_event_textbook_example_has_the_expected_clocks_and_order() {
    let mut a = VectorClock::default();
    let mut b = VectorClock::default();
    let mut c = VectorClock::default();

    a.tick(A);
    let a1 = a.clone();
    b.receive(B, &a1);
    let b2 = b.clone();
    a.tick(A);
    let a3 = a.clone();
    c.tick(C);
    let c4 = c.clone();
    c.receive(C, &b2);
    let c5 = c.clone();

    assert_eq!(a1, clock(&[(A, 1)]));
    assert_eq!(b2, clock(&[(A, 1), (B, 1)]));
    assert_eq!(a3, clock(&[(A, 2)]));
    assert_eq!(c4, clock(&[(C, 1)]));
    assert_eq!(c5, clock(&[(A, 1), (B, 1), (C, 2)]));

    assert_eq!((a1.compare(&b2), b2.compare(&c5), a1.compare(&c5)), (Order::Before, Order::Before, Order::Before));
    assert_eq!((c5.compare(&a1), c4.compare(&c5)), (Order::After, Order::Before));
    assert_eq!(
        (a3.compare(&c4), a3.compare(&b2), a3.compare(&c5)),
        (Order::Concurrent, Order::Concurrent, Order::Concurrent)
    );
    assert_eq!(c5.compare(&c5.clone()), Order::Equal);

    // The graph agrees.
    let mut graph = Execution::default();
    let g1 = graph.add(0, None);
    let g2 = graph.add(1, Some(0));
    let g3 = graph.add(0, None);
    let g4 = graph.add(2, None);
    let g5 = graph.add(2, Some(g2));
    assert_eq!(
        (graph.order(g1, g5), graph.order(g3, g4), graph.order(g5, g4)),
        (Order::Before, Order::Concurrent, Order::After)
    );
}

#[test]
fn pruning_a_silent_process_turns_before_into_concurrent() {
    let early = clock(&[(A, 1), (C, 1)]);
    let mut late = clock(&[(A, 1), (B, 1), (C, 1)]);
    assert_eq!(early.compare(&late), Order::Before);

    late.prune(C);
    assert_eq!(early.compare(&late), Order::Concurrent);
}

#[test]
fn a_matrix_clock_never_overestimates_the_knowledge_of_other_processes() {
    for seed in 0..12 {
        let processes = 2 + seed as u32 % 4;
        let (_, stamps) = random_execution(seed, processes, 120, 0);
        let all = || (0..processes).map(NodeId);
        let mut newest = vec![VectorClock::default(); processes as usize];
        let mut known_to_all_total = 0;

        for stamp in &stamps {
            newest[stamp.process.index()] = stamp.vector.clone();
            assert_eq!(stamp.matrix.row(stamp.process), stamp.vector, "a process's own row is its vector clock");
            for other in all() {
                assert!(
                    stamp.matrix.row(other).at_most(&newest[other.index()]),
                    "the row of {other:?} is ahead of its clock"
                );
                let known = stamp.matrix.known_to_all(other, all());
                assert!(newest.iter().all(|vector| vector.get(other) >= known));
                known_to_all_total += known;
            }
        }
        assert!(known_to_all_total > 0, "expected some event to be known to all processes");
    }
}

#[test]
fn concurrent_writes_through_one_server_become_siblings() {
    // Two clients read the same context, and both write through the server A.
    let context = VectorClock::default();
    let first = update(&context, &[], A);
    let second = update(&context, std::slice::from_ref(&first), A);
    assert_eq!((first.dot, second.dot), (Dot { node: A, number: 1 }, Dot { node: A, number: 2 }));
    assert_eq!(first.compare(&second), Order::Concurrent, "the dots keep the writes concurrent");
    // Plain version vectors would order the writes: {A:1} precedes {A:2}.
    assert_eq!(first.ceiling().compare(&second.ceiling()), Order::Before);

    let both = sync(std::slice::from_ref(&first), std::slice::from_ref(&second));
    assert_eq!(both.len(), 2);

    // A client that has read both siblings replaces both, even through another server.
    let mut seen = first.ceiling();
    seen.merge(&second.ceiling());
    let third = update(&seen, &both, B);
    assert_eq!(
        (third.dot, first.compare(&third), third.compare(&second)),
        (Dot { node: B, number: 1 }, Order::Before, Order::After)
    );
    assert_eq!(sync(&both, std::slice::from_ref(&third)), [third]);
}

#[test]
fn dotted_version_vectors_agree_with_explicit_causal_histories() {
    // Clients read from one random replica and write through another, and replicas sync at random. As the reference,
    // `histories` lists the writes that each version's writer had seen.
    for seed in 0..40 {
        let mut stream = stream(seed);
        let mut replicas: Vec<Vec<Dotted>> = vec![Vec::new(); 3];
        let mut histories: Vec<(Dot, Vec<Dot>)> = Vec::new();

        for _ in 0..60 {
            let from = stream.range(0, 2) as usize;
            let to = stream.range(0, 2) as usize;
            if stream.happens(400_000) {
                replicas[to] = sync(&replicas[to], &replicas[from]);
                continue;
            }

            let read = replicas[from].clone();
            let mut context = VectorClock::default();
            for version in &read {
                context.merge(&version.ceiling());
            }
            let written = update(&context, &replicas[to], NodeId(to as u32));

            let mut past: Vec<Dot> = Vec::new();
            for version in &read {
                past.push(version.dot);
                past.extend(histories.iter().find(|(dot, _)| *dot == version.dot).unwrap().1.iter().copied());
            }
            assert!(histories.iter().all(|(dot, _)| *dot != written.dot), "dots are unique");
            histories.push((written.dot, past));
            replicas[to] = sync(&replicas[to], &[written]);
        }

        let all: Vec<Dotted> = replicas.concat();
        for a in &all {
            for b in &all {
                let precedes =
                    |a: &Dotted, b: &Dotted| histories.iter().any(|(dot, past)| *dot == b.dot && past.contains(&a.dot));
                let order = if a.dot == b.dot { Order::Equal } else { Order::of(precedes(a, b), precedes(b, a)) };
                assert_eq!(a.compare(b), order);
            }
        }

        for replica in &replicas {
            assert_eq!(sync(replica, replica), *replica, "sync is idempotent");
        }
    }
}

#[test]
fn a_broadcast_is_delivered_once_and_after_its_causal_predecessors() {
    let mut waited = 0;
    for seed in 0..40 {
        let mut stream = stream(seed);
        let mut buffers: Vec<CausalBuffer<usize>> = vec![CausalBuffer::new(1_000); 3];
        // The broadcasts that each process has delivered, including its own.
        let mut delivered: Vec<Vec<usize>> = vec![Vec::new(); 3];
        // For each broadcast, the broadcasts that its sender had delivered.
        let mut predecessors: Vec<Vec<usize>> = Vec::new();
        let mut in_flight: Vec<(usize, Broadcast<usize>)> = Vec::new();

        for round in 0..160 {
            if round < 100 && (in_flight.is_empty() || stream.happens(400_000)) {
                let me = stream.range(0, 2) as usize;
                let sent = buffers[me].broadcast(NodeId(me as u32), predecessors.len());
                predecessors.push(delivered[me].clone());
                delivered[me].push(sent.body);
                for to in (0..3).filter(|&to| to != me) {
                    in_flight.push((to, sent.clone()));
                    if stream.happens(200_000) {
                        in_flight.push((to, sent.clone()));
                    }
                }
            }

            let arrivals = if round == 159 { in_flight.len() } else { usize::from(!in_flight.is_empty()) };
            for _ in 0..arrivals {
                let (to, arrived) = in_flight.swap_remove(stream.range(0, in_flight.len() as u64 - 1) as usize);
                for next in buffers[to].receive(arrived).unwrap() {
                    assert!(!delivered[to].contains(&next.body), "delivered twice");
                    assert!(
                        predecessors[next.body].iter().all(|predecessor| delivered[to].contains(predecessor)),
                        "delivered too early"
                    );
                    delivered[to].push(next.body);
                }
                waited += u32::from(buffers[to].waiting() > 0);
            }
        }

        assert!(buffers.iter().all(|buffer| buffer.waiting() == 0), "a broadcast is still waiting");
        assert!(delivered.iter().all(|all| all.len() == predecessors.len()), "a process missed a broadcast");
    }
    assert!(waited > 100, "too few broadcasts had to wait");
}

#[test]
fn a_full_causal_buffer_returns_an_error_and_stays_unchanged() {
    let mut sender = CausalBuffer::new(10);
    let sent: Vec<_> = (0..4).map(|body| sender.broadcast(A, body)).collect();
    let mut buffer = CausalBuffer::new(2);

    assert_eq!(buffer.receive(sent[3].clone()), Ok(Vec::new()));
    assert_eq!(buffer.receive(sent[2].clone()), Ok(Vec::new()));
    assert_eq!(buffer.receive(sent[1].clone()), Err(Full));

    let order: Vec<i32> = buffer.receive(sent[0].clone()).unwrap().into_iter().map(|next| next.body).collect();
    assert_eq!((order, buffer.waiting()), (vec![0], 2));

    let order: Vec<i32> = buffer.receive(sent[1].clone()).unwrap().into_iter().map(|next| next.body).collect();
    assert_eq!((order, buffer.waiting()), (vec![1, 2, 3], 0));
}
