//! The figures of the papers, in synchronous rounds of 200 nodes that all talk to each other. Demers et al. have 1,000; what they
//! measure hardly depends on that, but for the blind coin with k = 1.

use sim::random::{Domain, Stream};
use testkit::Scenario;

use super::lab::GossipLab;
use super::oracle::GossipMetrics;
use super::{ENTRY, Mode, Rumour};

const NODES: u32 = 200;
const ROUND_US: u64 = 1_000_000;

fn gossip(mode: Mode, rumour: Rumour, k: u32, feedback: bool) -> Scenario<GossipLab> {
    let settings = format!("nodes={NODES} synchronous=on gossip-every-ms={} latency-ms=5..15", ROUND_US / 1_000);
    Scenario::<GossipLab>::new(&ENTRY).set(&settings).adjust(move |setup| {
        let config = &mut setup.config;
        (config.mode, config.rumour, config.k, config.feedback) = (mode, rumour, k, feedback);
    })
}

/// The metrics of so many seeds, each played until all nodes have the value or none spreads it any more.
fn outcomes(scenario: &Scenario<GossipLab>, seeds: u64) -> Vec<GossipMetrics> {
    let mut outcomes = Vec::new();
    for seed in 1..=seeds {
        let mut run = scenario.clone().seed(seed).start();
        for round in 1.. {
            run.run_until_us((round + 1) * ROUND_US - 1);
            let (world, oracle) = (run.world(), run.oracle());
            let over = !world.node_ids().filter_map(|id| world.node(id)).any(|node| node.hot);
            if oracle.informed == oracle.up && world.config().rumour == Rumour::Off || over {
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
fn within(measured: u64, (low, high): (u64, u64)) {
    assert!((low..=high).contains(&measured), "{measured} is not between {low} and {high}");
}

/// An independent model of anti-entropy: the rounds until every node has the value, when each calls one random other per round.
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
fn all_know_after_as_many_rounds_as_in_an_independent_model() {
    // The tolerance is about three standard errors of the lab's mean over 100 seeds. All figures are in thousandths of a round.
    for (mode, tolerance) in [(Mode::Push, 400), (Mode::Pull, 400), (Mode::PushPull, 250)] {
        let model: u64 = (0..1_000).map(|seed| model_rounds(mode, seed)).sum();
        let outcomes = outcomes(&gossip(mode, Rumour::Off, 1, false), 100);
        within(mean(&outcomes, |run| run.rounds_to_all * 1_000), (model - tolerance, model + tolerance));
    }
}

/// The mean residue in ppm, and how many messages with the value there were for each node, in thousandths.
fn residue(mode: Mode, rumour: Rumour, k: u32, feedback: bool) -> (u64, u64) {
    let outcomes = outcomes(&gossip(mode, rumour, k, feedback), 100);
    (mean(&outcomes, |run| run.residue_ppm), mean(&outcomes, |run| run.updates * 1_000) / u64::from(NODES))
}

#[test]
fn feedback_and_a_counter_leave_what_table_1_says() {
    // k, residue, traffic: 1, 0.18, 1.7; 2, 0.037, 3.3; 3, 0.011, 4.5.
    for (k, left, traffic) in [
        (1, (165_000, 185_000), (1_700, 1_800)),
        (2, (31_000, 42_000), (3_200, 3_400)),
        (3, (7_500, 13_500), (4_300, 4_650)),
    ] {
        let (residue, updates) = residue(Mode::Push, Rumour::Counter, k, true);
        within(residue, left);
        within(updates, traffic);
    }
}

#[test]
fn a_blind_coin_leaves_what_table_2_says() {
    // 2, 0.20; 3, 0.060. With k = 1 the value goes from one node to one other, until somebody has it already: that takes about
    // the square root of πN/2, so 40 of 1,000 nodes (0.96), and 18 of 200.
    for (k, left) in [(1, (890_000, 920_000)), (2, (180_000, 260_000)), (3, (48_000, 75_000))] {
        within(residue(Mode::Push, Rumour::Coin, k, false).0, left);
    }
}

#[test]
fn pull_leaves_far_fewer_as_table_3_says() {
    // 1, 0.031; 2, 0.00058.
    within(residue(Mode::Pull, Rumour::Counter, 1, true).0, (26_000, 36_000));
    within(residue(Mode::Pull, Rumour::Counter, 2, true).0, (0, 1_500));
}

#[test]
fn a_coin_with_feedback_misses_a_fifth_and_then_six_percent() {
    // s = e^(−(k + 1)(1 − s)) gives 0.20 and 0.06. It is for continuous time; for k = 1 rounds give table 1's 0.18.
    for (k, left) in [(1, (160_000, 220_000)), (2, (40_000, 70_000))] {
        within(mean(&outcomes(&gossip(Mode::Push, Rumour::Coin, k, true), 30), |run| run.residue_ppm), left);
    }
}
