//! Tests that a simulation built from the `traffic` module matches the results of queueing theory.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use algorithms::traffic::{Arrivals, Balancer, Call, Discipline, Histogram, Policy, Pool, Service};
use sim::random::{Domain, Stream};

/// The mean service time, in µs. Results are given as multiples of it.
const SERVICE_US: u64 = 1_000_000;

/// A queueing system: a load balancer in front of servers with several workers each.
struct Model {
    arrivals: Arrivals,
    service: Service,
    /// The utilization of the workers, in percent.
    load: u64,
    servers: usize,
    workers: usize,
    policy: Policy,
}

/// M/M/1.
const M_M_1: Model = Model {
    arrivals: Arrivals::Poisson,
    service: Service::Exponential,
    load: 80,
    servers: 1,
    workers: 1,
    policy: Policy::RoundRobin,
};

/// The measurements of one run.
#[derive(Default)]
struct Results {
    /// The time that each call waited for a worker, in µs.
    waits: Histogram,
    /// The total time that each call spent in the system, in µs.
    sojourns: Histogram,
    /// The number of calls in the system, integrated over time in µs.
    in_system_integral: u64,
}

fn mean(times: &Histogram) -> f64 {
    times.total() as f64 / times.count() as f64 / SERVICE_US as f64
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallId {
    arrived_us: u64,
    number: u64,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Arrival,
    /// A call ends at the server with this index.
    End(usize, CallId),
}

impl Model {
    /// Simulates `calls` arrivals, and runs until all calls have ended.
    fn run(&self, calls: u64) -> Results {
        let mut stream = Stream::new(1, Domain::Workload, 1);
        let mut random = || stream.bits() as u32;
        let interval_us = SERVICE_US * 100 / (self.load * (self.servers * self.workers) as u64);
        let mut balancer = Balancer::new(self.policy, &vec![1; self.servers]);
        let mut pools = vec![Pool::new(self.workers, Discipline::Fifo, usize::MAX); self.servers];

        let mut results = Results::default();
        let mut now_us = 0;
        let mut arrived = 0;
        let mut in_system = 0;
        let mut events = BinaryHeap::from([Reverse((self.arrivals.gap_us(interval_us, 0, random()), Event::Arrival))]);

        while let Some(Reverse((at_us, event))) = events.pop() {
            results.in_system_integral += in_system * (at_us - now_us);
            now_us = at_us;

            let server = match event {
                Event::Arrival => {
                    let server = balancer.pick(b"", random()).unwrap();
                    assert!(pools[server].submit(Call::new(CallId { arrived_us: now_us, number: arrived })));
                    arrived += 1;
                    in_system += 1;
                    if arrived < calls {
                        let gap_us = self.arrivals.gap_us(interval_us, arrived, random());
                        events.push(Reverse((now_us + gap_us, Event::Arrival)));
                    }
                    server
                }
                Event::End(server, call) => {
                    pools[server].end(&call).unwrap();
                    balancer.end(server, now_us - call.arrived_us);
                    results.sojourns.record(now_us - call.arrived_us);
                    in_system -= 1;
                    server
                }
            };

            while let Some(&Call { id: call, .. }) = pools[server].start() {
                results.waits.record(now_us - call.arrived_us);
                events.push(Reverse((now_us + self.service.time_us(SERVICE_US, random()), Event::End(server, call))));
            }
        }
        results
    }
}

#[track_caller]
fn assert_close(measured: f64, expected: f64) {
    assert!((measured / expected - 1.0).abs() < 0.05, "expected about {expected:.3}, measured {measured:.3}");
}

/// Returns the mean waiting time in M/M/c, by the Erlang C formula.
fn erlang_c(workers: usize, load: f64) -> f64 {
    let offered_load = workers as f64 * load;
    // Erlang B, computed by its recurrence: the probability that all workers are busy in a system without a queue.
    let erlang_b =
        (1..=workers).fold(1.0, |blocked, count| offered_load * blocked / (count as f64 + offered_load * blocked));
    let wait_probability = erlang_b / (1.0 - load * (1.0 - erlang_b));
    wait_probability / (workers as f64 * (1.0 - load))
}

#[test]
fn waiting_times_with_one_worker_match_m_m_1() {
    assert!((erlang_c(1, 0.8) - 0.8 / (1.0 - 0.8)).abs() < 1e-9);

    let results = M_M_1.run(1_000_000);
    assert_close(mean(&results.waits), erlang_c(1, 0.8));

    // Sojourn times are exponentially distributed, so every quantile is known.
    for ppm in [500_000, 900_000, 990_000] {
        let expected = -(1.0 - f64::from(ppm) / 1e6).ln() / (1.0 - 0.8);
        assert_close(results.sojourns.quantile(ppm).unwrap() as f64 / SERVICE_US as f64, expected);
    }
}

#[test]
fn waiting_times_with_three_workers_match_erlang_c() {
    assert_close(mean(&Model { workers: 3, ..M_M_1 }.run(1_000_000).waits), erlang_c(3, 0.8));
}

#[test]
fn constant_service_times_halve_the_mean_wait() {
    assert_close(mean(&Model { service: Service::Constant, ..M_M_1 }.run(1_000_000).waits), erlang_c(1, 0.8) / 2.0);
}

#[test]
fn constant_arrivals_wait_less_and_bursts_wait_longer() {
    let wait = |arrivals| mean(&Model { arrivals, ..M_M_1 }.run(500_000).waits);

    // D/M/1: the probability of waiting is the solution of s = exp((s − 1) / load).
    let wait_probability = (0..200).fold(0.5f64, |s, _| ((s - 1.0) / 0.8).exp());
    assert_close(wait(Arrivals::Constant), wait_probability / (1.0 - wait_probability));

    // In a burst of ten, a call has 4.5 calls ahead of it on average, plus any that are left from the previous burst.
    assert!(wait(Arrivals::Bursts) > erlang_c(1, 0.8).max(4.5));
}

#[test]
fn two_choices_match_the_supermarket_model() {
    let mean_sojourn = |policy| mean(&Model { servers: 100, policy, ..M_M_1 }.run(300_000).sojourns);
    // Mitzenmacher 2001: two choices give the sum of load^(2^i − 2) over i ≥ 1, and one choice gives 1 / (1 − load).
    assert_close(mean_sojourn(Policy::TwoChoices), (1..10).map(|i| 0.8f64.powi((1 << i) - 2)).sum());
    assert_close(mean_sojourn(Policy::Random), 1.0 / (1.0 - 0.8));
}

#[test]
fn littles_law_holds_exactly_for_any_arrivals_and_policy() {
    // Little's law is exact for any run that starts and ends with an empty system.
    for (arrivals, service) in [(Arrivals::Bursts, Service::HeavyTailed), (Arrivals::Poisson, Service::Exponential)] {
        for policy in [Policy::Random, Policy::LeastConnections, Policy::LatencyAware] {
            let results = Model { arrivals, service, servers: 4, workers: 2, load: 90, policy }.run(10_000);
            assert_eq!((results.sojourns.count(), results.in_system_integral), (10_000, results.sojourns.total()));
        }
    }
}
