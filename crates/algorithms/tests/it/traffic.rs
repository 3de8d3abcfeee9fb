//! Tests of the `traffic` module's invariants on random calls.

use algorithms::traffic::breaker::{Rules, State};
use algorithms::traffic::{Backoff, Balancer, Breaker, Budget, Call, Discipline, Histogram, Outcome, Policy, Pool};
use sim::random::{Domain, Stream};

fn stream(seed: u64) -> Stream {
    Stream::new(seed, Domain::Workload, 2)
}

/// Removes and returns a random element of a non-empty list.
fn remove_random<T>(list: &mut Vec<T>, stream: &mut Stream) -> T {
    list.swap_remove(stream.range(0, list.len() as u64 - 1) as usize)
}

#[test]
fn an_open_breaker_admits_no_calls_and_a_half_open_one_only_its_probes() {
    let mut transitions = 0;
    for seed in 0..200 {
        let mut stream = stream(seed);
        let rules = Rules { failures: 3, open_us: 1_000, probes: stream.range(1, 4) as u32 };
        let mut breaker = Breaker::new(rules);
        let mut now_us = 0;
        let mut open_until_us = 0;
        let mut probes = 0;
        let mut in_flight = Vec::new();

        for _ in 0..500 {
            now_us += stream.range(0, 200);
            if in_flight.is_empty() || stream.happens(600_000) {
                let permit = breaker.admit(now_us);
                assert!(permit.is_none() || now_us >= open_until_us, "seed {seed}: an open breaker admitted a call");
                if matches!(breaker.state(), State::HalfOpen { .. }) {
                    probes += u32::from(permit.is_some());
                    assert!(probes <= rules.probes, "seed {seed}: too many probes");
                }
                in_flight.extend(permit.map(|permit| (breaker.transitions(), permit)));
                continue;
            }

            let (generation, permit) = remove_random(&mut in_flight, &mut stream);
            let outcomes = [Outcome::Succeeded, Outcome::Failed, Outcome::TimedOut, Outcome::Cancelled];
            let outcome = outcomes[stream.range(0, 3) as usize];
            let before = breaker.clone();
            breaker.record(permit, outcome, now_us);

            if generation < before.transitions() {
                assert_eq!(breaker, before, "seed {seed}: a late result changed the breaker");
            } else if outcome == Outcome::Cancelled {
                probes = probes.saturating_sub(1);
            }
            if breaker != before && matches!(breaker.state(), State::Open { .. }) {
                open_until_us = now_us + rules.open_us;
                probes = 0;
            }
        }
        transitions += breaker.transitions();
    }
    assert!(transitions > 5_000, "too few transitions: {transitions}");
}

#[test]
fn a_pool_keeps_its_bounds_and_loses_no_call() {
    let disciplines = [Discipline::Fifo, Discipline::Lifo, Discipline::Priority, Discipline::Deadline];
    for seed in 0..200 {
        let mut stream = stream(seed);
        let workers = stream.range(0, 4) as usize;
        let queue_limit = stream.range(0, 6) as usize;
        let mut pool = Pool::new(workers, disciplines[seed as usize % 4], queue_limit);
        let mut accepted = Vec::new();

        for now_us in 0..500 {
            if stream.happens(600_000) {
                let call =
                    Call { id: now_us, priority: stream.range(0, 3) as u32, deadline_us: now_us + stream.range(1, 40) };
                let is_full = pool.len() == workers + queue_limit;
                assert_eq!(pool.submit(call), !is_full, "seed {seed}");
                if !is_full {
                    accepted.push(now_us);
                }
            } else if !accepted.is_empty() {
                let id = remove_random(&mut accepted, &mut stream);
                assert!(pool.end(&id).is_some() && pool.end(&id).is_none(), "seed {seed}");
            }

            for call in pool.expire(now_us) {
                assert!(call.deadline_us <= now_us, "seed {seed}");
                accepted.retain(|&id| id != call.id);
            }
            while let Some(call) = pool.start() {
                assert!(call.deadline_us > now_us, "seed {seed}: a worker started an expired call");
            }

            assert!(pool.running().len() <= workers && pool.queue().len() <= queue_limit, "seed {seed}");
            assert!(
                pool.running().len() == workers || pool.queue().is_empty(),
                "seed {seed}: a worker is idle while calls wait"
            );
            assert_eq!(pool.len(), accepted.len(), "seed {seed}");
        }
    }
}

#[test]
fn retries_stay_within_their_budget() {
    for seed in 0..200 {
        let mut stream = stream(seed);
        let percent = stream.range(0, 150) as u32;
        let reserve = stream.range(0, 20) as u32;
        let mut budget = Budget::new(percent, reserve);

        // The retries minus the deposits, in hundredths of a retry.
        let mut net_spent = 0i64;
        let mut net_spent_min = 0;
        for _ in 0..1_000 {
            if stream.happens(500_000) {
                budget.deposit();
                net_spent -= i64::from(percent);
            } else if budget.withdraw() {
                net_spent += 100;
            }
            net_spent_min = net_spent.min(net_spent_min);
            assert!(net_spent - net_spent_min <= i64::from((reserve * 100).max(percent + 99)), "seed {seed}");
        }
    }
}

/// Calls the top layer once, and returns the number of calls that reach the backend. Every call fails, so each layer
/// retries as far as its budget and the default backoff allow.
fn backend_calls(layers: &mut [Budget]) -> u64 {
    let Some((budget, below)) = layers.split_first_mut() else { return 1 };
    budget.deposit();

    let mut calls = backend_calls(below);
    let may_retry = |tries: &u32| Backoff::default().wait_us(*tries, 0, 0).is_some() && budget.withdraw();
    for _ in (1..).take_while(may_retry) {
        calls += backend_calls(below);
    }
    calls
}

#[test]
fn three_layers_of_retries_amplify_a_call_27_times_unless_they_have_budgets() {
    assert_eq!(backend_calls(&mut [const { Budget::new(0, 1_000) }; 3]), 27);

    let mut layers = [const { Budget::new(20, 10) }; 3];
    let calls: u64 = (0..10_000).map(|_| backend_calls(&mut layers)).sum();
    assert!((17_200..17_400).contains(&calls), "expected 1.2³ = 1.728 per call plus the reserves, found {calls}");
}

#[test]
fn histograms_merge_exactly_and_quantiles_are_within_one_part_in_64() {
    for seed in 0..100 {
        let mut stream = stream(seed);
        let mut values: Vec<u64> = (0..stream.range(1, 400)).map(|_| stream.bits() >> stream.range(0, 63)).collect();
        let mut parts = [const { Histogram::new() }; 3];
        let mut all = Histogram::new();
        for &value in &values {
            all.record(value);
            parts[stream.range(0, 2) as usize].record(value);
        }

        let mut merged = Histogram::new();
        for part in &parts {
            merged.merge(part);
        }
        assert_eq!(merged, all, "seed {seed}");

        for (from, until, count) in all.buckets() {
            assert_eq!(
                values.iter().filter(|value| (from..until).contains(value)).count() as u64,
                count,
                "seed {seed}"
            );
        }
        assert_eq!(all.buckets().map(|(.., count)| count).sum::<u64>(), all.count());

        values.sort_unstable();
        for ppm in [0, 1, 250_000, 500_000, 990_000, 999_999, 1_000_000] {
            let rank = (values.len() * ppm).div_ceil(1_000_000).max(1);
            let expected = values[rank - 1];
            let found = all.quantile(ppm as u32).unwrap();
            assert!(found.abs_diff(expected) <= expected / 64, "seed {seed}: expected {expected}, found {found}");
        }
    }

    assert_eq!(Histogram::new().quantile(500_000), None);
}

const POLICIES: [Policy; 7] = [
    Policy::Random,
    Policy::RoundRobin,
    Policy::SmoothRoundRobin,
    Policy::LeastConnections,
    Policy::TwoChoices,
    Policy::Consistent,
    Policy::LatencyAware,
];

#[test]
fn calls_are_shared_by_weight_among_servers_that_are_up() {
    for policy in POLICIES {
        let mut stream = stream(1);
        let mut balancer = Balancer::new(policy, &[1, 3, 5, 2]);
        balancer.set_up(2, false);

        let mut counts = [0u32; 4];
        for number in 0..12_000u32 {
            let server = balancer.pick(&number.to_le_bytes(), stream.bits() as u32).unwrap();
            counts[server] += 1;
        }
        for (count, expected) in counts.into_iter().zip([2_000u32, 6_000, 0, 4_000]) {
            assert!(count.abs_diff(expected) <= expected / 20, "{policy:?}: {counts:?}");
        }

        for server in 0..4 {
            balancer.set_up(server, false);
        }
        assert_eq!(balancer.pick(b"", 0), None);
    }
}

#[test]
fn a_key_moves_only_while_its_server_is_down() {
    let mut balancer = Balancer::new(Policy::Consistent, &[1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 5, 1]);
    let owners = |balancer: &mut Balancer| -> Vec<usize> {
        (0..1_000u32).map(|key| balancer.pick(&key.to_le_bytes(), 0).unwrap()).collect()
    };
    let before = owners(&mut balancer);
    assert!(before.iter().filter(|&&owner| owner == 10).count().abs_diff(5 * 1_000 / 16) < 50, "{before:?}");

    balancer.set_up(10, false);
    let without = owners(&mut balancer);
    assert!(before.iter().zip(&without).all(|(&before, &now)| if before == 10 { now != 10 } else { now == before }));

    balancer.set_up(10, true);
    assert_eq!(owners(&mut balancer), before);
}

#[test]
fn a_slow_server_gets_a_call_only_when_it_is_sampled_twice() {
    let mut stream = stream(1);
    let mut balancer = Balancer::new(Policy::LatencyAware, &[1; 3]);

    let mut slow_server_calls = 0;
    for _ in 0..9_000 {
        let server = balancer.pick(b"", stream.bits() as u32).unwrap();
        balancer.end(server, [10_000, 100_000, 10_000][server]);
        slow_server_calls += u32::from(server == 1);
    }

    assert!(slow_server_calls.abs_diff(1_000) < 100, "{slow_server_calls} of 9,000");
}

#[test]
fn two_choices_keep_the_most_loaded_bin_low() {
    // Azar, Broder, Karlin, Upfal, "Balanced Allocations", 1999: the maximum load is about ln n / ln ln n with one
    // choice, and ln ln n / ln 2 plus a constant with two.
    let bins = 1_000;
    let max_load = |policy, seed| {
        let mut stream = stream(seed);
        let mut balancer = Balancer::new(policy, &vec![1; bins]);
        for _ in 0..bins {
            balancer.pick(b"", stream.bits() as u32);
        }
        f64::from(balancer.servers().iter().map(|server| server.under_way).max().unwrap())
    };

    let ln_n = (bins as f64).ln();
    for seed in 0..20 {
        assert!(max_load(Policy::Random, seed) > ln_n / ln_n.ln());
        assert!(max_load(Policy::TwoChoices, seed) < ln_n.ln() / 2f64.ln() + 1.5);
    }
}
