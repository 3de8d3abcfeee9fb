//! Tests of the papers' claims about clock synchronization.

use std::cell::RefCell;

use check::Status;
use lab::cmd::TimedCommand;
use sim::LinkChange;
use testkit::Scenario;

use super::super::Note;
use super::super::oracle::{CONFIDENTLY_WRONG, CONVERGES, NEVER_BACK, WITHIN_HALF, error_limit_us};
use super::*;

const A: NodeId = NodeId(1);
const CLIENTS: [NodeId; 3] = [A, NodeId(2), NodeId(3)];
const MS: u64 = 1_000;

/// A server and three clients with perfect clocks, and a latency of 10 ms. The clients assume no minimum latency.
fn cluster(scheme: Scheme) -> Scenario<PhysicalClocksLab> {
    Scenario::<PhysicalClocksLab>::new(&ENTRY).set("skew-ms=0 drift-ppm=0 wait-us=0 serve-us=0 latency-ms=10").adjust(
        move |setup| {
            setup.config.scheme = scheme;
            setup.config.latency_min_us = 0;
        },
    )
}

/// Calls `each` with the world after every step until `until_ms`.
fn watch(scenario: &Scenario<PhysicalClocksLab>, until_ms: u64, each: impl FnMut(&World<Node>)) {
    let each = RefCell::new(each);
    scenario.start().run_until(2 * until_ms, |run| {
        let done = run.time_us() > until_ms * MS;
        if !done {
            each.borrow_mut()(run.world());
        }
        done
    });
}

/// Returns the commands that offset the clients' clocks by these amounts, right after boot.
fn offsets(offsets_us: &[i64]) -> impl Iterator<Item = TimedCommand> {
    CLIENTS.into_iter().zip(offsets_us).map(|(node, &offset_us)| cmd::clock(node, offset_us, 0).at_us(1))
}

/// Returns the lead of a node's software clock over true time, in µs.
fn true_error_us(world: &World<Node>, node: NodeId) -> i64 {
    world.node(node).unwrap().software_time_us(hardware_clock(world, node)) as i64
        - reference_us(world.time_us()) as i64
}

/// Returns the lead of a client's software clock over the server's, and the client's own estimate of that lead.
fn lead_and_estimate(world: &World<Node>, node: NodeId) -> (i64, Option<ErrorEstimate>) {
    let time_us = |node: NodeId| world.node(node).unwrap().software_time_us(hardware_clock(world, node)) as i64;
    let estimate = world.node(node).unwrap().error_estimate(hardware_clock(world, node), world.config().phi_ppm());
    (time_us(node) - time_us(SERVER), estimate)
}

#[test]
fn asymmetric_latency_biases_the_offset_by_half_the_difference_undetected() {
    // With 60 ms to the server and 10 ms back, the error is 25 ms.
    for scheme in [Scheme::Cristian, Scheme::Ntp, Scheme::Ptp] {
        let run = cluster(scheme).set("towards-ms=50").run_until_ms(10_000);
        for client in CLIENTS {
            let (error_us, estimate) = lead_and_estimate(run.world(), client);
            let ErrorEstimate { error_us: estimated_us, bound_us } = estimate.expect("the client has a measurement");
            assert_eq!((error_us, estimated_us), (25_000, 0), "{scheme:?}");
            // The stated bound still covers the true error.
            assert!((35_000..35_200).contains(&bound_us), "{bound_us}");
        }

        assert_eq!(run.status(&CONFIDENTLY_WRONG), Status::Met);
        assert_eq!(run.status(&CONVERGES), Status::Pending);
        run.assert_no_violation();
    }

    // The opposite asymmetry gives the opposite error.
    let change = LinkChange { latency_us: Some((60 * MS, 60 * MS)), ..LinkChange::default() };
    let slowed = CLIENTS.map(|client| cmd::link(SERVER, client, change).one_way().at_ms(0));
    let run = cluster(Scheme::Ntp).commands(slowed).run_until_ms(10_000);
    assert_eq!(lead_and_estimate(run.world(), A).0, -25_000);
    run.assert_no_violation();
}

#[test]
fn symmetric_latency_keeps_the_error_within_the_limit() {
    for scheme in Scheme::ALL {
        for seed in 0..20 {
            let run = cluster(scheme)
                .seed(seed)
                .set("latency-ms=8..16 skew-ms=60 drift-ppm=100 wait-us=2000")
                .run_until_ms(12_000);

            let limit_us = error_limit_us(run.world().config(), &run.world().cluster().link, 100);
            assert!(limit_us < 9 * MS, "{limit_us}");
            for client in CLIENTS {
                let (error_us, estimate) = lead_and_estimate(run.world(), client);
                assert!(error_us.unsigned_abs() <= limit_us, "{scheme:?}, seed {seed}: {error_us}");
                let estimate = estimate.expect("the client has a measurement");
                assert!(
                    error_us.abs_diff(estimate.error_us) <= estimate.bound_us + 1,
                    "{scheme:?}: {error_us}, {estimate:?}"
                );
            }
            assert_eq!(run.status(&CONVERGES), Status::Met, "{scheme:?}, seed {seed}");
            run.assert_no_violation();
        }
    }
}

#[test]
fn the_stated_bound_covers_the_true_error_at_every_step_despite_asymmetry() {
    for scheme in [Scheme::Cristian, Scheme::Ntp, Scheme::Ptp] {
        let scenario = cluster(scheme)
            .seed(3)
            .set("latency-ms=0..90 towards-ms=30 skew-ms=300 drift-ppm=200 wait-us=5000 serve-us=20000");

        let mut estimates = 0;
        watch(&scenario, 20_000, |world| {
            for client in CLIENTS {
                let (error_us, estimate) = lead_and_estimate(world, client);
                if let Some(ErrorEstimate { error_us: estimated_us, bound_us }) = estimate {
                    assert!(error_us.abs_diff(estimated_us) <= bound_us + 3, "{scheme:?} at {}", world.time_us());
                    estimates += 1;
                }
            }
        });

        assert!(estimates > 300, "{scheme:?}: {estimates}");
    }
}

#[test]
fn hardware_timestamps_remove_jitter_but_not_bias() {
    // Messages wait up to 20 ms in the sender's operating system. This returns the range and the mean of the errors.
    let range_and_mean = |scheme: Scheme| {
        let mut errors: Vec<i64> = Vec::new();
        for seed in 0..10 {
            watch(&cluster(scheme).seed(seed).set("towards-ms=50 wait-us=20000"), 15_000, |world| {
                if world.time_us() > 5_000 * MS {
                    errors.push(lead_and_estimate(world, A).0);
                }
            });
        }
        (errors.iter().max().unwrap() - errors.iter().min().unwrap(), errors.iter().sum::<i64>() / errors.len() as i64)
    };

    let (range_us, mean_us) = range_and_mean(Scheme::Cristian);
    assert!(range_us > 10_000, "{range_us}");
    assert!((20_000..30_000).contains(&mean_us), "{mean_us}");
    assert_eq!(range_and_mean(Scheme::Ptp), (0, 25_000), "expected no jitter, and the full bias");
}

#[test]
fn ntps_filter_is_more_accurate_than_the_newest_sample() {
    let mean_us = |scheme: Scheme| {
        let mut sum_us = 0;
        let mut count = 0;
        for seed in 0..20 {
            watch(&cluster(scheme).seed(seed).set("latency-ms=5..60"), 20_000, |world| {
                if world.time_us() > 6_000 * MS {
                    sum_us += lead_and_estimate(world, A).0.unsigned_abs();
                    count += 1;
                }
            });
        }
        sum_us / count
    };

    let newest_us = mean_us(Scheme::Cristian);
    let filtered_us = mean_us(Scheme::Ntp);
    assert!(filtered_us * 3 < newest_us * 2, "{filtered_us} µs, unfiltered {newest_us} µs");
}

#[test]
fn berkeley_moves_all_clocks_to_their_average() {
    // The textbook example, with milliseconds for minutes: clocks at 3:00, 3:25 and 2:50 all move to 3:05.
    let run = cluster(Scheme::Berkeley).set("nodes=3").commands(offsets(&[25_000, -10_000])).run_until_ms(10_000);
    for node in [SERVER, A, NodeId(2)] {
        assert_eq!(true_error_us(run.world(), node), 5_000, "{node:?}");
    }
    run.assert_no_violation();
}

#[test]
fn a_clock_that_is_still_slewing_does_not_count_as_an_undetected_error() {
    let skewed = || cluster(Scheme::Berkeley).commands(offsets(&[60_000, -60_000, 30_000]));
    assert_eq!(skewed().run_until_ms(10_000).status(&CONFIDENTLY_WRONG), Status::Unseen);
    assert_eq!(skewed().set("towards-ms=50").run_until_ms(10_000).status(&CONFIDENTLY_WRONG), Status::Met);
}

#[test]
fn berkeley_follows_the_largest_set_that_agrees() {
    // Each case has the clients' offsets, γ, and the offset at which all clocks end up.
    for (offsets_us, gamma_us, expected_us) in [
        // An outlier is left out of the average.
        ([10_000, -10_000, 900_000], 40_000, 0),
        // If the coordinator's own clock is the outlier, it joins the others.
        ([500_000, 510_000, 490_000], 40_000, 500_000),
        // 0, 30, 60 and 90 ms: only two of them agree within 40 ms, or all four within 90.
        ([30_000, 60_000, 90_000], 40_000, 15_000),
        ([30_000, 60_000, 90_000], 90_000, 45_000),
    ] {
        let scenario = cluster(Scheme::Berkeley).set(&format!("gamma-ms={}", gamma_us / MS));
        let run = scenario.commands(offsets(&offsets_us)).run_until_ms(30_000);

        for node in run.world().node_ids() {
            let error_us = true_error_us(run.world(), node);
            assert_eq!(error_us, expected_us, "{node:?} of {offsets_us:?} within {gamma_us}");
        }
        run.assert_no_violation();
    }
}

#[test]
fn processing_time_biases_only_cristian_and_by_half_its_length() {
    for (scheme, expected_us) in [(Scheme::Cristian, 3_000), (Scheme::Ntp, 0), (Scheme::Berkeley, 0), (Scheme::Ptp, 0)]
    {
        let run = cluster(scheme)
            .set("serve-us=6000")
            .adjust(|setup| setup.config.latency_min_us = 10 * MS)
            .run_until_ms(10_000);
        let (error_us, estimate) = lead_and_estimate(run.world(), A);
        let ErrorEstimate { error_us: estimated_us, bound_us } = estimate.expect("the client has a measurement");
        assert_eq!((error_us, estimated_us), (expected_us, 0), "{scheme:?}");

        // Cristian's clients know that a message takes at least 10 ms, so their bound is 26 / 2 − 10 = 3 ms.
        let expected_bound_us = if scheme == Scheme::Cristian { 3_000 } else { 10_000 };
        assert!((expected_bound_us..expected_bound_us + 100).contains(&bound_us), "{scheme:?}: {bound_us}");
        run.assert_no_violation();
    }
}

#[test]
fn a_clock_far_behind_is_stepped_forward_and_one_far_ahead_is_slewed() {
    // Returns the client's error at the end of a run, and the number of times that a clock was stepped.
    let after = |offset_us: i64, slew_ppm: u64, until_ms: u64| {
        let scenario = cluster(Scheme::Ntp).set(&format!("slew-ppm={slew_ppm}"));
        let run = scenario.at_ms(1, cmd::clock(A, offset_us, 0)).run_until_ms(until_ms);
        run.assert_no_violation();
        (lead_and_estimate(run.world(), A).0, run.metric("steps"))
    };

    assert_eq!(after(-900_000, 50_000, 3_000), (0, 1));

    // Slewing 200 ms at 5 % takes four seconds.
    let (error_us, stepped) = after(200_000, 50_000, 3_000);
    assert!((50_000..=180_000).contains(&error_us), "{error_us}");
    assert_eq!((stepped, after(200_000, 50_000, 6_000)), (0, (0, 0)));

    // At a kernel's rate of 500 ppm, slewing 30 ms takes a minute.
    let (error_us, _) = after(30_000, 500, 31_000);
    assert!((14_500..15_500).contains(&error_us), "{error_us}");
    assert_eq!(after(30_000, 500, 63_000), (0, 0));
}

#[test]
fn late_lost_and_duplicated_replies_cause_no_violation() {
    for scheme in Scheme::ALL {
        let scenario = cluster(scheme).set("latency-ms=0..900 skew-ms=100 wait-us=3000").adjust(|setup| {
            setup.cluster.link.loss_ppm = 200_000;
            setup.cluster.link.duplicate_ppm = 300_000;
        });

        for seed in 0..10 {
            let run = scenario.clone().seed(seed).run_until_ms(30_000);
            assert!(run.violated().is_empty(), "{scheme:?}, seed {seed}");
            assert!(run.metric("measurements") > 5, "{scheme:?}, seed {seed}");
            assert!(scheme == Scheme::Ptp || run.metric("unanswered") > 0, "{scheme:?}: expected a timeout");
        }
    }
}

#[test]
fn each_bug_violates_its_property_in_every_scheme() {
    for scheme in Scheme::ALL {
        let run = cluster(scheme).variant("ignores-delay").set("latency-ms=8..16").run_until_ms(10_000);
        assert_eq!(run.status(&WITHIN_HALF), Status::Violated, "{scheme:?}");

        let run = cluster(scheme).variant("steps-backwards").set("latency-ms=8..16 skew-ms=60").run_until_ms(10_000);
        assert_eq!(run.status(&NEVER_BACK), Status::Violated, "{scheme:?}");
        assert_eq!(run.status(&WITHIN_HALF), Status::Holds, "{scheme:?}");
    }
}

#[test]
fn clocks_converge_when_the_scheme_changes_during_a_run() {
    let switches = (1..)
        .zip([2, 3, 0, 1, 3, 1, 2])
        .map(|(turn, index)| cmd::set(Config::SCHEME, Scheme::ALL[index]).at_ms(turn * 7_100));
    let run =
        cluster(Scheme::Berkeley).seed(4).set("skew-ms=80 latency-ms=8..12").commands(switches).run_until_ms(60_000);
    run.assert_no_violation();
    assert_eq!((run.world().config().scheme, run.status(&CONVERGES)), (Scheme::Ntp, Status::Met));
    assert!(lead_and_estimate(run.world(), A).0.abs() < 3_000);
}

/// Returns the violations when the oracle does not see the clients' measurements.
fn violations_without_measurements(scenario: &Scenario<PhysicalClocksLab>, variant: &str) -> Vec<&'static str> {
    let mut run = scenario.clone().variant(variant).start();
    run.tamper(|record, _| record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(Note::Measured { .. }))));
    run.run_until_ms(9_000).violated()
}

#[test]
fn violates_truth_in_band_even_if_another_client_drifts_or_the_server_was_set() {
    let _proof = testkit::must_violate("truth-in-band");
    let queued = || cluster(Scheme::Ntp).set("nodes=3 wait-us=4000");
    for scenario in
        [queued(), queued().at_ms(0, cmd::clock("n3", 0, 5_000)), queued().at_ms(1, cmd::clock(SERVER, 7_000, 0))]
    {
        assert_eq!(violations_without_measurements(&scenario, "correct"), [""; 0]);
        assert_eq!(violations_without_measurements(&scenario, "ignores-delay"), ["truth-in-band"]);
    }

    let drifting = queued().at_ms(0, cmd::clock(SERVER, 0, 5_000));
    assert_eq!(violations_without_measurements(&drifting, "ignores-delay"), [""; 0], "the server drifts");
}

#[test]
fn a_clock_that_is_set_back_past_zero_keeps_running() {
    let scenario = cluster(Scheme::Ntp).at_ms(1_000, cmd::clock(A, -5_000_000, 0));
    let session =
        Scenario::<PhysicalClocksLab>::new(&ENTRY).at_ms(1_000, cmd::clock(A, -5_000_000, 0)).session_at_ms(8_000);
    let story = (1..=session.step_count()).filter_map(|step| session.sentence(step));
    assert_eq!(story.filter(|sentence| sentence.text.contains("notices that its clock was set")).count(), 1);

    let run = scenario.run_until_ms(2_000);
    assert_eq!(hardware_clock(run.world(), A).time_us() + 5_000_000, reference_us(run.world().time_us()));
}

#[test]
fn berkeley_averages_offsets_of_many_seconds() {
    let scenario = cluster(Scheme::Berkeley).set("gamma-ms=60000 poll-ms=60000").commands(offsets(&[
        -25_000_000,
        -14_000_000,
        11_000_000,
    ]));

    let run = scenario.at_ms(10, cmd::request(SERVER, Op::Poll)).run_until_ms(1_500);
    assert_eq!(
        ["n1", "n2", "n3", "n4"].map(|node| run.detail(node)["added_us"].as_i64().unwrap()),
        [-7_000_000, 18_000_000, 7_000_000, -18_000_000]
    );
}

#[test]
fn the_error_metric_follows_a_slew_between_steps() {
    let scenario = cluster(Scheme::Ntp).set("nodes=2 poll-ms=60000 towards-ms=40").at_ms(17, cmd::request(A, Op::Poll));
    assert_eq!(scenario.run_until_ms(2_000).metrics(["error-us", "largest-error-us"]), [20_000; 2]);
}
