//! Raft: the replicated log, as a lab.

use crate::raft::common::panes::{HISTORY, LOG, PROGRESS, STATES};
use crate::raft::common::{self as raft, CORRECT, RaftLab, guide};
use crate::raft::{Bugs, Config, RaftMetrics};
use lab::prelude::*;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RaftLab>(&INFO);

/// The lab's texts, variants and settings.
const LEASE_READS_WITH_DRIFT: Flag = Flag {
    name: "lease-reads-with-drift",
    title: "leases and bad clocks",
    summary: "Reads rely on a lease, which allows each clock to drift by about 5 %. Make clocks drift far more, and cut the leader off.",
};

static INFO: LabInfo = LabInfo {
    id: "raft-log",
    revision: 4,
    title: "Raft: the replicated log",
    listing: ListingInfo {
        family: "Consensus and leadership",
        summary: "A leader replicates each write to its followers' logs, and commits it once a majority has it on disk.",
        topics: &["quorum", "consensus", "state machine replication", "linearizability", "etcd", "commit index"],
        aliases: &["replicated-log", "log-replication"],
        ..ListingInfo::DEFAULT
    },
    variants: &[
        CORRECT,
        bug(Bugs::COMMITS_OLD_TERMS),
        bug(Bugs::NO_CONSISTENCY_CHECK),
        bug(Bugs::ACKS_BEFORE_FSYNC).with(&[("disk-sync-ms", Setting { low: 5, high: 40 })]),
        bug(Bugs::COMMITS_BEYOND_VERIFIED),
        bug(Bugs::TRUNCATES_ALWAYS),
        bug(Bugs::STALE_LEADER_READS),
        bug(LEASE_READS_WITH_DRIFT)
            .with(&[("lease-reads", Setting::number(1)), ("check-quorum", Setting::number(1))])
            .with_flaw(&["lease-reads"]),
        bug(Bugs::OVERLAPPING_CHANGES),
        bug(Bugs::CHANGE_BEFORE_OWN_TERM),
        bug(Bugs::SKIPS_JOINT),
        bug(raft::GuardBugs::NO_VOTE_GUARD),
    ],
    params: &[
        param(Config::NODES),
        param(Config::ELECTION_TIMEOUT_MS),
        param(Config::HEARTBEAT_MS),
        LATENCY,
        DISK_SYNC,
        param(Config::PRE_VOTE),
        param(Config::CHECK_QUORUM),
        param(Config::LEASE_READS),
        param(Config::CLIENTS),
        param(Config::WRITE_EVERY_MS).by_default(150),
        param(Config::SNAPSHOT_EVERY).by_default(20),
        DISTANCE,
        params::IN_ORDER,
        param(Config::ASK_NEAREST),
        param(Config::MANUAL_RETRY),
        param(Config::SKIP_NO_OP),
        param(Config::ONE_ENTRY_PER_MESSAGE),
        param(Config::SKIP_VOTE_GUARD),
        param(Config::LEARNERS),
        param(Config::FOLLOWER_READS),
    ],
    ops: &[
        raft::PUT,
        raft::GET,
        raft::ADD,
        raft::TRANSFER,
        raft::ADD_SERVER,
        raft::REMOVE_SERVER,
        raft::CHANGE_MEMBERS,
        raft::TIME_OUT,
        raft::WIPE_DISK,
        raft::ADD_LEARNER,
        raft::PROMOTE,
        raft::FORCE_NEW_CLUSTER,
    ],
    metrics: RaftMetrics::IDS,
    guide: GuideInfo {
        prompt: (
            "Watch a write commit.",
            "The leader copies it to every log, and replies once a majority has it on disk.",
        ),
        actions: &[raft::WORKLOAD],
        hints: &[
            hint(
                Predicate::Given("put"),
                "Your write is committed.",
                "The leader replied once a majority had it on disk. What if it cannot reach a majority?",
            )
            .once(Predicate::finding(guide::WRITE_COMMITTED))
            .allowing(&["cut", "partition", "put"])
            .with_actions(&[guide::PARTITION]),
            guide::CUT_OFF,
            guide::TWO_LEADERS,
            guide::ONE_LEADER.leads_to("committed-and-gone"),
        ],
        prompt_allows: &["put"],
        purposes: raft::LOG_PURPOSES,
        workload: Some(raft::WORKLOAD),
        ..GuideInfo::DEFAULT
    },
    opening: OpeningInfo {
        settings: guide::OPENS_WITH,
        names: CITIES,
        speed: raft::SPEED,
        lenses: &[LensKind::Pane(&LOG), LensKind::Checks, LensKind::Story],
        ..OpeningInfo::DEFAULT
    },
    scenario: crate::raft::scenario::SCENARIO,
    capabilities: Capabilities {
        lenses: &[
            LensKind::Pane(&LOG),
            LensKind::Pane(&PROGRESS),
            LensKind::Checks,
            LensKind::Metrics,
            LensKind::Pane(&STATES),
            LensKind::Inspector,
            LensKind::Pane(&HISTORY),
            LensKind::SpaceTime,
            LensKind::Comparison,
            LensKind::Wire,
            LensKind::Code,
            LensKind::Story,
        ],
        roles: Some(&raft::ROLES),
        given: Some(&raft::GIVEN),
        sites: Some(&raft::SITES),
        ..Capabilities::DEFAULT
    },
};
