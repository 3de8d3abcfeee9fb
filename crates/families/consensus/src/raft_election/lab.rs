//! Raft: leader election, as a lab.

use crate::raft::common::panes::{HISTORY, LOG, STATES};
use crate::raft::common::{self as raft, CORRECT, RaftLab, guide, put};
use crate::raft::{Bugs, Config, RaftMetrics};
use lab::prelude::*;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RaftLab>(&INFO);

/// The lab's texts, variants and settings.
static INFO: LabInfo = LabInfo {
    id: "raft-election",
    revision: 4,
    title: "Raft: leader election",
    aliases: &["leader-election"],
    family: "Consensus and leadership",
    summary: "Five servers elect a leader; cut it off, and the majority elects another.",
    topics: &["split brain", "quorum", "consensus", "etcd", "network partition", "pre-vote"],
    prompt: (
        "These servers elect one leader. Can you get two?",
        "Once one has won the vote, draw a line to cut it off.",
    ),
    actions: &[guide::PARTITION],
    prompt_allows: &["cut", "partition", "heal", "put"],
    hints: &[guide::CUT_OFF, guide::TWO_LEADERS, guide::ONE_LEADER.leads_to("cut-the-leader-off")],
    purposes: raft::ELECTION_PURPOSES,
    workload: Some(raft::WORKLOAD),
    variants: &[
        CORRECT,
        bug(Bugs::FORGETS_VOTE),
        bug(Bugs::NO_LOG_CHECK),
        bug(Bugs::FIXED_TIMEOUT),
        bug(Bugs::MAJORITY_OF_REACHABLE),
        bug(Bugs::WINS_BY_WAITING),
        bug(Bugs::VOTES_ONCE_EVER),
        bug(Bugs::COUNTS_LATE_VOTES),
        cost(Bugs::TIMEOUT_DRAWN_ONCE),
        cost(Flag {
            name: "even-cluster",
            title: "an even number of servers",
            summary: "Four servers survive no more failures than three, and split votes more often.",
        })
        .with(&[("nodes", Setting::number(4))])
        .with_flaw(&["nodes"]),
    ],
    params: &[
        param(Config::NODES),
        param(Config::ELECTION_TIMEOUT_MS),
        param(Config::HEARTBEAT_MS),
        LATENCY,
        DISK_SYNC,
        param(Config::PRE_VOTE),
        param(Config::CHECK_QUORUM),
        // One client that writes now and then, so that logs differ.
        param(Config::CLIENTS).by_default(1).within(0, 2),
        param(Config::WRITE_EVERY_MS),
        DISTANCE,
        params::IN_ORDER,
        param(Config::ASK_NEAREST),
        param(Config::MANUAL_RETRY),
        param(Config::LEARNERS),
        param(Config::FOLLOWER_READS),
    ],
    given: Some(&raft::GIVEN),
    sites: Some(&raft::SITES),
    plain_names: CITIES,
    opens_with: guide::OPENS_WITH,
    scenario: crate::raft::scenario::SCENARIO,
    ops: &[
        raft::TIME_OUT,
        raft::TRANSFER,
        raft::PUT,
        raft::GET,
        raft::ADD,
        raft::ADD_SERVER,
        raft::REMOVE_SERVER,
        raft::ADD_LEARNER,
        raft::PROMOTE,
        raft::FORCE_NEW_CLUSTER,
    ],
    metrics: RaftMetrics::IDS,
    speed: raft::SPEED,
    roles: Some(&raft::ROLES),
    showcase: Showcase {
        commands: || {
            vec![
                cmd::set(Config::CLIENTS, 2).at_ms(0),
                cmd::set(Config::WRITE_EVERY_MS, 0).at_ms(0),
                cmd::set(Config::ASK_NEAREST, true).at_ms(0),
                cmd::partition(&[&["n2", "n3", "c2"], &["n1", "n4", "n5", "c1"]]).at_ms(300),
                put("c2", 7).at_ms(550),
                put("c1", 9).at_ms(550),
                cmd::heal_all().at_ms(1_100),
            ]
        },
        from_us: 130_000,
        until_us: 1_400_000,
        still_us: 690_000,
        speed: 0.15,
    },
    lenses: &[
        LensKind::Checks,
        LensKind::Metrics,
        LensKind::Pane(&STATES),
        LensKind::SpaceTime,
        LensKind::Comparison,
        LensKind::Wire,
        LensKind::Code,
        LensKind::Inspector,
        LensKind::Pane(&LOG),
        LensKind::Pane(&HISTORY),
        LensKind::Story,
    ],
    opening_lenses: &[LensKind::Checks, LensKind::Story],
    ..LabInfo::BASE
};
