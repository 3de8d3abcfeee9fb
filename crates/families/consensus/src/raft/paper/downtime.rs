//! Figure 16: the downtime after a leader's crash, as a function of the randomness in election timeouts.
//!
//! The paper's setup (§9.3) has five servers and a broadcast time of roughly 15 ms. The leader crashes at a random
//! point of its heartbeat interval, which is half of the minimum election timeout. The logs differ in length, so some
//! servers cannot win. There are 1000 trials, or 100 for 150–150 ms. The paper's findings: without randomness "leader
//! election consistently took longer than 10 seconds in our tests due to many split votes"; "adding just 5ms of
//! randomness helps significantly, resulting in a median downtime of 287ms"; "with 50ms of randomness the worst-case
//! completion time (over 1000 trials) was 513ms".
//!
//! The setup here has five servers, a one-way latency of 1–6 ms, drawn per message, and 1 ms per write. That gives a
//! broadcast time of 10 ms on average and 15 ms at worst. Heartbeats and crashes are as in the paper. To make the logs
//! differ, a client sends a request every 40 ms on average, and one server is 15–30 ms away from the leader. Downtime
//! runs from the crash until a new leader has its majority.
//!
//! The paper does not say how its broadcast time divides into network and disk. With little randomness the result
//! depends on this division, because two servers split the vote unless the first one's request arrives before the
//! second times out. The median for 150–155 ms is 1.8 s with a latency of 6–9 ms, 1.2 s with 4–10 ms, and 0.45 s with
//! 1–3 ms and 2 ms per write. The other curves hardly change.
//!
//! `raft_election/experiments/figure-16.json` has all curves of both plots, on the same network.

use sim::{Command, LinkChange};

use super::*;

/// Returns the sorted downtimes of a number of trials, in ms, capped at `GIVE_UP_MS`.
fn downtimes(timeout_ms: (u64, u64), trials: u64) -> Vec<u64> {
    let mut sorted_ms: Vec<u64> = (0..trials).map(|seed| downtime(timeout_ms, seed)).collect();
    sorted_ms.sort_unstable();
    sorted_ms
}

/// The downtime after which a trial is stopped.
const GIVE_UP_MS: u64 = 10_000;

/// Runs one trial, and returns its downtime in ms.
fn downtime((low_ms, high_ms): (u64, u64), seed: u64) -> u64 {
    let mut cluster = manual_cluster(5).with(|config| {
        config.election_timeout_us = (low_ms * MS, high_ms * MS);
        config.heartbeat_us = low_ms * MS / 2;
        config.clients = 1;
        config.workload_us = 40 * MS;
    });
    cluster.seed = seed;
    cluster.latency_us = (MS, 6 * MS);
    let link = LinkProfile { latency_us: cluster.latency_us, ..LinkProfile::default() };
    let machines = ClusterConfig { link, disk_sync_us: cluster.disk_sync_us, ..ClusterConfig::of(6) };
    let mut driver = Driver::new(seed, cluster.config.clone(), machines, LatestElection::default());

    // n5 is far from n1, so its log lags.
    let far = Command::Link {
        from: N1,
        to: N5,
        both: true,
        change: LinkChange { latency_us: Some((15 * MS, 30 * MS)), ..LinkChange::default() },
    };

    // Crash at an arbitrary point of a heartbeat interval, once the cluster has settled.
    let crash_us = 1_000 * MS + seed * 7_919 * 13 % cluster.config.heartbeat_us;

    // Without randomness no server would ever win, so n1 is forced to campaign before the first timeout.
    let commands = [at(0, far), time_out(0, N1), Stamped::at(crash_us, Command::Crash(N1))];
    driver.run_until(&commands, crash_us);
    assert_eq!(driver.observer.elected.map(|(node, _)| node), Some(N1), "seed {seed}");

    while driver.observer.elected.is_some_and(|(node, _)| node == N1)
        && driver.step(&commands, crash_us + GIVE_UP_MS * MS)
    {}
    match driver.observer.elected {
        Some((node, time_us)) if node != N1 => (time_us - crash_us) / MS,
        _ => GIVE_UP_MS,
    }
}

/// Records the latest leader and the time of its election.
#[derive(Clone, Default)]
struct LatestElection {
    elected: Option<(NodeId, u64)>,
}

impl Observer<Raft> for LatestElection {
    fn observe(&mut self, record: &Record<Raft>, _world: &World<Raft>) {
        if let Some(node) = record.event.node()
            && record.notes().any(|note| matches!(note, Note::BecameLeader { .. }))
        {
            self.elected = Some((node, record.time_us));
        }
    }
}

fn median(sorted: &[u64]) -> u64 {
    sorted[sorted.len() / 2]
}

/// Figure 16, top. The module's documentation quotes the paper's findings.
#[test]
fn downtime_falls_with_randomness_until_the_timeout_itself_dominates() {
    let spread_0 = downtimes((150, 150), 60);
    let spread_5 = downtimes((150, 155), 400);
    let spread_50 = downtimes((150, 200), 1_000);
    let spread_150 = downtimes((150, 300), 400);

    // Without randomness, votes split endlessly: "consistently … longer than 10 seconds". Random latencies add a little
    // randomness of their own, so here that holds for most trials rather than all.
    assert_eq!(median(&spread_0), GIVE_UP_MS, "most trials have no leader for 10 s");

    // With 5 ms, the median is within a factor of two of the paper's 287 ms, and the tail is long. The median lies
    // between one election round and two, so it depends on details that the paper does not give (see above).
    assert!((287 / 2..=287 * 2).contains(&median(&spread_5)), "the median is {} ms", median(&spread_5));
    assert!(spread_5[spread_5.len() * 99 / 100] > 1_000, "a long tail");

    // With 50 ms, the worst case in 1000 trials is within 25 % of the paper's 513 ms.
    let worst = spread_50[spread_50.len() - 1];
    assert!(worst.abs_diff(513) <= 513 / 4, "the worst case is {worst} ms");

    // With more randomness, one round is typical and there is no long tail, but the timeouts themselves are longer.
    assert!(median(&spread_150) > median(&spread_50) && spread_150[spread_150.len() - 1] < 700);

    for sorted_ms in [&spread_50, &spread_150] {
        assert!((100..=250).contains(&median(sorted_ms)), "the median is {} ms", median(sorted_ms));

        // The lower bound is the minimum timeout less one heartbeat interval.
        assert!(sorted_ms[0] >= 75);
    }
}
