//! Raft: the replicated log, as a lab.

use crate::raft::common::panes::{HISTORY, LOG, PROGRESS, STATES};
use crate::raft::common::{self as raft, CORRECT, RaftLab, guide, put};
use crate::raft::{Bugs, Config, RaftMetrics};
use lab::prelude::*;

/// The lab's catalog entry.
pub static ENTRY: Entry = Entry::of::<RaftLab>(&INFO);

/// The lab's texts, variants and settings.
static INFO: LabInfo = LabInfo {
    id: "raft-log",
    revision: 4,
    title: "Raft: the replicated log",
    aliases: &["replicated-log", "log-replication"],
    family: "Consensus and leadership",
    summary: "A leader replicates each write to its followers' logs, and commits it once a majority has it on disk.",
    topics: &["quorum", "consensus", "state machine replication", "linearizability", "etcd", "commit index"],
    prompt: (
        "Watch a write commit.",
        "The leader copies it to every log, and replies once a majority has it on disk.",
    ),
    actions: &[raft::WORKLOAD],
    prompt_allows: &["put"],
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
    purposes: raft::LOG_PURPOSES,
    workload: Some(raft::WORKLOAD),
    variants: &[
        CORRECT,
        bug(Bugs::COMMITS_OLD_TERMS),
        bug(Bugs::NO_CONSISTENCY_CHECK),
        bug(Bugs::ACKS_BEFORE_FSYNC).with(&[("disk-sync-ms", Setting { low: 5, high: 40 })]),
        bug(Bugs::COMMITS_BEYOND_VERIFIED),
        bug(Bugs::TRUNCATES_ALWAYS),
        bug(Bugs::STALE_LEADER_READS),
        bug(Flag {
            name: "lease-reads-with-drift",
            title: "leases and bad clocks",
            summary: "Reads rely on a lease, which allows each clock to drift by about 5 %. Make clocks drift far more, and cut the leader off.",
        })
        .with(&[("lease-reads", Setting::number(1)), ("check-quorum", Setting::number(1))]).with_flaw(&["lease-reads"]),
        bug(Bugs::OVERLAPPING_CHANGES),
        bug(Bugs::CHANGE_BEFORE_OWN_TERM),
        bug(Bugs::SKIPS_JOINT),
        bug(Flag {
            name: "no-vote-guard",
            title: "no guard against removed servers",
            summary: "A removed server, which no longer hears from a leader, deposes one leader after another.",
        }),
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
    given: Some(&raft::GIVEN),
    sites: Some(&raft::SITES),
    plain_names: CITIES,
    scenario: crate::raft::scenario::SCENARIO,
    opens_with: guide::OPENS_WITH,
    ops: &[raft::PUT, raft::GET, raft::ADD, raft::TRANSFER, raft::ADD_SERVER, raft::REMOVE_SERVER, raft::CHANGE_MEMBERS, raft::TIME_OUT, raft::WIPE_DISK, raft::ADD_LEARNER, raft::PROMOTE, raft::FORCE_NEW_CLUSTER],
    metrics: RaftMetrics::IDS,
    speed: raft::SPEED,
    roles: Some(&raft::ROLES),
    showcase: Showcase {
        commands: || {
            vec![
                cmd::partition(&[&["n3"], &["n1", "n2", "n4", "n5"]]).at_ms(600),
                put("n3", 1).at_ms(640),
                put("n3", 2).at_ms(720),
                cmd::heal_all().at_ms(1_400),
            ]
        },
        from_us: 400_000,
        until_us: 1_700_000,
        still_us: 903_000,
        speed: 0.15,
    },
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
    opening_lenses: &[LensKind::Pane(&LOG), LensKind::Checks, LensKind::Story],
    ..LabInfo::BASE
};
