//! Raft: the replicated log, as a lab.

use crate::raft::common::panes::{HISTORY, LOG, PROGRESS, STATES};
use crate::raft::common::{self as raft, CORRECT, RaftLab};
use crate::raft::{Bugs, Config, KvOp, Op, RaftMetrics};
use lab::prelude::*;

/// The lab's line in the catalogue.
pub static ENTRY: Entry = Entry::of::<RaftLab>(&INFO);

/// What stands in its panes.
pub static PANES: Panes = Panes::of::<RaftLab>(&INFO);

/// The lab.
static INFO: LabInfo = LabInfo {
    id: "raft-log",
    title: "Raft: the replicated log",
    aliases: &["replicated-log", "log-replication"],
    family: "Consensus and leadership",
    summary: "Clients write through a leader. An entry of its own term commits once a majority has it on disk, and all \
              before it with it.",
    topics: &["quorum", "consensus", "state machine replication", "linearizability", "etcd"],
    prompt: (
        "Watch a write commit.",
        "The leader answers once a majority has it on disk. Crash the leader before that, and see whether the write survives.",
    ),
    actions: &[action("Write x = 1", || vec![cmd::request(cmd::LEADER, Op::Kv(KvOp::Put { key: "x".into(), value: 1 }))])],
    hints: &[
        hint(
            Trigger::Given("put"),
            "A write is on its way.",
            "It commits once a majority has it on disk. Crash the leader: does the write survive?",
        )
        .with_actions(&[action("Crash the leader", || vec![cmd::crash(cmd::LEADER)])]),
        hint(
            Trigger::InCharge(0),
            "Nobody leads.",
            "The others wait for a heartbeat. Whoever's timer runs out first asks for votes.",
        ),
        hint(
            Trigger::InCharge(1),
            "{who} leads.",
            "It has every committed write: without them, no majority votes for it.",
        )
        .leads_to("committed-and-gone"),
    ],
    challenges: &[
        challenge("lose-a-write", "Lose a committed write with two faults.", ("leader-completeness", "violated"), 2)
            .within("truncates-always"),
        challenge(
            "break-the-correct-one",
            "Break the correct one: read a stale value. Lease reads rely on clocks.",
            ("linearizability", "violated"),
            5,
        ),
    ],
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
        .with(&[("lease-reads", Setting::number(1)), ("check-quorum", Setting::number(1))]),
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
    ],
    ops: &[raft::PUT, raft::GET, raft::ADD, raft::TRANSFER, raft::ADD_SERVER, raft::REMOVE_SERVER, raft::CHANGE_MEMBERS, raft::TIME_OUT],
    metrics: RaftMetrics::IDS,
    speed: 0.05,
    roles: Some(&raft::ROLES),
    picture: Picture::Network,
    showcase: Showcase {
        commands: || vec![cmd::crash("n3").at_ms(700), cmd::restart("n3").at_ms(1_400)],
        from_us: 400_000,
        until_us: 1_800_000,
        still_us: 460_000,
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
