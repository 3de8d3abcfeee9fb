//! Reproduces the published figures, in synchronous rounds on a full mesh of 200 nodes. Demers et al. use 1,000 nodes,
//! but their results hardly depend on that number, except for the blind coin with k = 1.

use sim::random::{Domain, Stream};
use testkit::Scenario;

use super::lab::GossipLab;
use super::oracle::GossipMetrics;
use super::{ENTRY, Mode, StopRule};

const NODES: u32 = 200;
const ROUND_US: u64 = 1_000_000;

/// The paper's two ways to count redundant contacts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Counting {
    /// A contact counts only if the peer already had the value.
    Feedback,
    /// Every contact counts.
    Blind,
}

fn gossip(mode: Mode, stop_rule: StopRule, k: u32, counting: Counting) -> Scenario<GossipLab> {
    let settings = format!("nodes={NODES} synchronous=on gossip-every-ms={} latency-ms=5..15", ROUND_US / 1_000);
    Scenario::<GossipLab>::new(&ENTRY).set(&settings).adjust(move |setup| {
        setup.config.mode = mode;
        setup.config.stop_rule = stop_rule;
        setup.config.k = k;
        setup.config.feedback = counting == Counting::Feedback;
    })
}

/// Returns the metrics of one run per seed. A run lasts until all nodes have the value, or no node spreads it anymore.
fn outcomes(scenario: &Scenario<GossipLab>, seeds: u64) -> Vec<GossipMetrics> {
    let mut outcomes = Vec::new();
    for seed in 1..=seeds {
        let mut run = scenario.clone().seed(seed).start();
        for round in 1.. {
            run.run_until_us((round + 1) * ROUND_US - 1);
            let world = run.world();
            let oracle = run.oracle();
            let has_died_out = !world.node_ids().filter_map(|id| world.node(id)).any(|node| node.hot);
            if oracle.informed == oracle.up && world.config().stop_rule == StopRule::Off || has_died_out {
                break;
            }
        }
        outcomes.push(run.oracle().metrics());
    }
    outcomes
}

fn mean(outcomes: &[GossipMetrics], metric: fn(&GossipMetrics) -> u64) -> u64 {
    outcomes.iter().map(metric).sum::<u64>() / outcomes.len() as u64
}

#[track_caller]
fn assert_within(measured: u64, (low, high): (u64, u64)) {
    assert!((low..=high).contains(&measured), "{measured} is not between {low} and {high}");
}

/// An independent model of anti-entropy. Returns the rounds until every node has the value, if each calls one random
/// peer per round.
fn model_rounds(mode: Mode, seed: u64) -> u64 {
    let mut random = Stream::new(seed, Domain::Workload, 0);
    let nodes = NODES as usize;
    let mut informed: Vec<bool> = (0..nodes).map(|node| node == 0).collect();

    let mut rounds = 0;
    while informed.contains(&false) {
        let before = informed.clone();
        for caller in 0..nodes {
            let partner = (caller + random.range(1, u64::from(NODES) - 1) as usize) % nodes;
            informed[partner] |= mode != Mode::Pull && before[caller];
            informed[caller] |= mode != Mode::Push && before[partner];
        }
        rounds += 1;
    }
    rounds
}

#[test]
fn rounds_to_reach_all_nodes_match_an_independent_model() {
    // The tolerance is about three standard errors of the lab's mean over 100 seeds. All figures are in thousandths of
    // a round.
    for (mode, tolerance) in [(Mode::Push, 400), (Mode::Pull, 400), (Mode::PushPull, 250)] {
        let model: u64 = (0..1_000).map(|seed| model_rounds(mode, seed)).sum();
        let outcomes = outcomes(&gossip(mode, StopRule::Off, 1, Counting::Blind), 100);
        assert_within(mean(&outcomes, |run| run.rounds_to_all * 1_000), (model - tolerance, model + tolerance));
    }
}

/// Returns the mean residue in ppm, and the traffic: the number of value-carrying messages per node, in thousandths.
fn residue(mode: Mode, stop_rule: StopRule, k: u32, counting: Counting) -> (u64, u64) {
    let outcomes = outcomes(&gossip(mode, stop_rule, k, counting), 100);
    (mean(&outcomes, |run| run.residue_ppm), mean(&outcomes, |run| run.updates * 1_000) / u64::from(NODES))
}

#[test]
fn push_with_feedback_and_a_counter_matches_table_1() {
    // Table 1 gives residues of 0.18, 0.037 and 0.011 for k = 1, 2 and 3, with traffic of 1.7, 3.3 and 4.5.
    for (k, residue_range, traffic_range) in [
        (1, (165_000, 185_000), (1_700, 1_800)),
        (2, (31_000, 42_000), (3_200, 3_400)),
        (3, (7_500, 13_500), (4_300, 4_650)),
    ] {
        let (residue, updates) = residue(Mode::Push, StopRule::Counter, k, Counting::Feedback);
        assert_within(residue, residue_range);
        assert_within(updates, traffic_range);
    }
}

#[test]
fn push_with_a_blind_coin_matches_table_2() {
    // Table 2 gives residues of 0.20 and 0.060 for k = 2 and 3. With k = 1 the value passes along a single chain until
    // it meets a node that has it. That takes about √(πN/2) hops: 40 of 1,000 nodes (a residue of 0.96), and 18 of 200.
    for (k, residue_range) in [(1, (890_000, 920_000)), (2, (180_000, 260_000)), (3, (48_000, 75_000))] {
        assert_within(residue(Mode::Push, StopRule::Coin, k, Counting::Blind).0, residue_range);
    }
}

#[test]
fn pull_with_feedback_and_a_counter_matches_table_3() {
    // Table 3 gives residues of 0.031 and 0.00058 for k = 1 and 2.
    assert_within(residue(Mode::Pull, StopRule::Counter, 1, Counting::Feedback).0, (26_000, 36_000));
    assert_within(residue(Mode::Pull, StopRule::Counter, 2, Counting::Feedback).0, (0, 1_500));
}

#[test]
fn push_with_feedback_and_a_coin_matches_the_residue_equation() {
    // The residue s = e^(−(k + 1)(1 − s)) is 0.20 for k = 1 and 0.06 for k = 2. That equation assumes continuous time;
    // in rounds, k = 1 gives table 1's 0.18.
    for (k, residue_range) in [(1, (160_000, 220_000)), (2, (40_000, 70_000))] {
        assert_within(
            mean(&outcomes(&gossip(Mode::Push, StopRule::Coin, k, Counting::Feedback), 30), |run| run.residue_ppm),
            residue_range,
        );
    }
}
