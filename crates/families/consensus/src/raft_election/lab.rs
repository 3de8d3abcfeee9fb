//! Raft: leader election, as a lab.

use crate::raft::common::panes::{HISTORY, LOG, STATES};
use crate::raft::common::{self as raft, CORRECT, RaftLab, guide};
use crate::raft::{Bugs, Config, RaftMetrics};
use lab::prelude::*;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RaftLab>(&INFO);

/// The lab's texts, variants and settings.
static INFO: LabInfo = LabInfo {
    id: "raft-election",
    revision: 4,
    title: "Raft: leader election",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "Five servers elect a leader; cut it off, and the majority elects another.",
        topics: &["split brain", "quorum", "consensus", "etcd", "network partition", "pre-vote"],
        aliases: &["leader-election"],
        ..ListingInfo::DEFAULT
    },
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
    guide: GuideInfo {
        prompt: (
            "These servers elect one leader. Can you get two?",
            "Once one has won the vote, draw a line to cut it off.",
        ),
        actions: &[guide::PARTITION],
        hints: &[guide::CUT_OFF, guide::TWO_LEADERS, guide::ONE_LEADER.leads_to("cut-the-leader-off")],
        prompt_allows: &["cut", "partition", "heal", "put"],
        purposes: raft::ELECTION_PURPOSES,
        workload: Some(raft::WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: guide::OPENS_WITH,
        names: CITIES,
        speed: raft::SPEED,
        lenses: &[LensKind::Checks, LensKind::Story],
        ..OpeningInfo::DEFAULT
    },
    scenario: crate::raft::scenario::SCENARIO,
    capabilities: Capabilities {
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
        roles: Some(&raft::ROLES),
        given: Some(&raft::GIVEN),
        sites: Some(&raft::SITES),
        ..Capabilities::DEFAULT
    },
};
