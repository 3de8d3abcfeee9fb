//! Sweeps reach the whole range of every setting, and use every operation. The exceptions are listed here.

use std::collections::BTreeSet;

use lab::input::params::{ParamInfo, Setting, Shape};
use session::Run;
use sim::Command;

use crate::systems::entries;

/// Settings or operations of a lab that sweeps leave out, wholly or in some combinations.
struct Exclusion {
    lab: &'static str,
    /// Setting keys or operation ids, separated by spaces.
    names: &'static str,
    reason: &'static str,
}

const fn exclude(lab: &'static str, names: &'static str, reason: &'static str) -> Exclusion {
    Exclusion { lab, names, reason }
}

/// The settings on which a lab's `is_sound` depends.
const SETTINGS: &[Exclusion] = &[
    exclude("raft-election", "follower-reads", "Stale reads give up linearizability."),
    exclude("raft-log", "follower-reads", "Stale reads give up linearizability."),
    exclude("lease-election", "fencing", "Without fencing, a paused leader overwrites its successor."),
    exclude("state-machine", "local-clock", "Replicas that read their own clocks diverge."),
    exclude("classic-election", "latency-ms timeout-ms", "The algorithms assume that a reply beats its timeout."),
    exclude("vector-clocks", "prune-after", "A pruned vector no longer decides causality."),
    exclude(
        "global-transaction-clock",
        "replicas transaction-every-ms retry-ms",
        "A replica that cannot buffer two heartbeats' worth of transactions may never close its gap.",
    ),
    exclude("chord", "latency-ms timeout-ms", "Chord assumes that a silent node is dead."),
    exclude(
        "single-leader",
        "mode session",
        "Asynchronous replication gives up durability, and reads that do not wait give up the session guarantees.",
    ),
    exclude("multi-leader", "conflicts", "Last write wins loses one of two concurrent writes."),
    exclude(
        "quorum",
        "n r w sloppy spread write-back local-quorum dynamo",
        "Outside Dynamo mode, linearizability needs strict, overlapping quorums and the write-back.",
    ),
    exclude("quorum", "anti-entropy tombstone-ttl-ms", "Convergence needs anti-entropy, and tombstones that last."),
    exclude("cap", "store", "The AP store oversells."),
    exclude("idempotency", "key key-ttl-ms", "A retry is charged twice unless its key is still stored."),
    exclude(
        "distributed-lock",
        "fencing wall-clock",
        "Without fencing, or with a wall clock, a former holder can write.",
    ),
    exclude(
        "lock-ordering",
        "strategy clients work-ms timeout-ms",
        "Without a strategy transfers deadlock, and with a short timeout they can livelock.",
    ),
    exclude(
        "retry-backoff",
        "budget capacity shedding",
        "A retry storm need not end without a budget and load shedding.",
    ),
    exclude(
        "timeouts-and-fallbacks",
        "threads service-ms timeout-ms deadline retries budget breaker",
        "A retry storm need not end unless something limits the retries.",
    ),
    exclude("failover", "deep-checks", "A shallow check cannot see a gray failure."),
    exclude("pub-sub", "acks replicas", "Weaker acknowledgments give up durability."),
    exclude("cqrs", "wait-for-version", "A client that does not wait may miss its own write."),
    exclude("change-data-capture", "capture", "Polling misses changes."),
    exclude("race", "guard", "Unguarded threads lose updates."),
    exclude(
        "dining-philosophers",
        "strategy scheduler",
        "Without a strategy they deadlock, and in lockstep they livelock.",
    ),
    exclude("assembly", "min-overlap", "A short overlap joins the wrong fragments."),
    exclude(
        "map-reduce",
        "dead-after-ms latency-ms",
        "A timeout close to the latency kills live workers, so the job may never finish.",
    ),
    exclude("backup-restore", "restore-from", "A replica has copied the damage."),
    exclude(
        "own-node",
        "nodes faults latency-ms disk-sync-ms recovery-ms request-every-ms",
        "The starter scripts have fixed timeouts and limited fuel, and do not handle duplicates.",
    ),
    exclude(
        "own-system",
        "objectives traffic call-timeout-ms call-limit service-limit",
        "The shop meets its objectives only up to a load, and with its calls left to finish.",
    ),
];

/// The operations that no fault plan requests.
const OPERATIONS: &[Exclusion] = &[
    exclude("raft-election", "force-new-cluster", "It gives up Raft's guarantees."),
    exclude("raft-log", "force-new-cluster wipe-disk", "Both give up Raft's guarantees."),
];

/// The number of random settings that are looked at in each lab.
const DRAWS: u64 = 1_500;

/// The number of fault plans that are looked at in each lab.
const PLANS: u64 = 40;

fn listed(exclusions: &[Exclusion], lab: &str) -> BTreeSet<&'static str> {
    let of_lab = exclusions.iter().filter(|exclusion| exclusion.lab == lab);
    of_lab.flat_map(|exclusion| exclusion.names.split(' ')).collect()
}

/// Compares what sweeps leave out with the list, in both directions.
fn differences(lab: &str, left_out: &BTreeSet<&str>, exclusions: &[Exclusion]) -> Vec<String> {
    let listed = listed(exclusions, lab);
    let unlisted = left_out.difference(&listed).map(|name| format!("{lab}: sweeps leave out {name}, without a reason"));
    let stale = listed.difference(left_out).map(|name| format!("{lab}: {name} is listed, but sweeps cover it"));
    unlisted.chain(stale).collect()
}

fn is_sound(run: &Run) -> bool {
    (run.entry.is_sound)(run.config())
}

fn value_of(run: &Run, param: &ParamInfo) -> Setting {
    let (low, high) = run.config().range(param);
    Setting { low, high }
}

/// The settings that can make the difference between a run that is swept and one that is not.
fn restricted_settings(base: &Run) -> BTreeSet<&'static str> {
    let draws: Vec<Run> = search::random_settings(base, 0).take(DRAWS as usize).collect();
    let mut restricted = BTreeSet::new();
    if draws.iter().all(is_sound) {
        return restricted;
    }

    for pair in draws.windows(2) {
        let was_sound = is_sound(&pair[0]);
        for param in base.entry.info.params {
            let mut changed = pair[0].clone();
            changed.settings.put(param, value_of(&pair[1], param));
            if is_sound(&changed) != was_sound {
                restricted.insert(param.key);
            }
        }
    }
    restricted
}

/// The settings with an end of their range, or a choice, that no seed takes.
fn unreached_settings(base: &Run) -> BTreeSet<&'static str> {
    let runs: Vec<Run> = (0..DRAWS).map(|seed| search::with_random_settings(base, seed)).collect();
    let mut unreached = BTreeSet::new();

    for param in base.entry.info.params.iter().filter(|param| !param.is_display_option) {
        let wanted = match param.shape {
            Shape::Choice(_) => (param.min..=param.max).collect(),
            _ => vec![param.min, param.max],
        };
        let is_taken = |value| runs.iter().any(|run| value_of(run, param) == Setting::number(value));
        if !wanted.into_iter().all(is_taken) {
            unreached.insert(param.key);
        }
    }
    unreached
}

fn unplanned_operations(base: &Run) -> BTreeSet<&'static str> {
    let mut unplanned: BTreeSet<&str> = base.entry.info.ops.iter().map(|op| op.id).collect();
    for seed in 0..PLANS {
        for stamped in search::planned(&search::with_random_settings(base, seed), seed).commands {
            if let Command::Request { op, .. } = stamped.command {
                unplanned.retain(|&id| op != id && op.get(id).is_none());
            }
        }
        if unplanned.is_empty() {
            break;
        }
    }
    unplanned
}

#[test]
fn every_setting_is_swept_over_its_whole_range_or_has_a_reason() {
    let mut problems = Vec::new();
    for entry in entries() {
        let base = Run::of_entry(entry);
        let left_out = &restricted_settings(&base) | &unreached_settings(&base);
        problems.extend(differences(entry.info.id, &left_out, SETTINGS));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn every_operation_is_planned_or_has_a_reason() {
    let mut problems = Vec::new();
    for entry in entries() {
        problems.extend(differences(entry.info.id, &unplanned_operations(&Run::of_entry(entry)), OPERATIONS));
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn each_exclusion_names_a_lab_and_gives_a_reason() {
    for Exclusion { lab, names, reason } in SETTINGS.iter().chain(OPERATIONS) {
        assert!(catalog::catalog().find(lab).is_ok(), "{lab}");
        assert!(reason.ends_with('.'), "{lab}: {names}");
    }
}

#[test]
fn an_unlisted_or_stale_exclusion_is_reported() {
    let base = Run::of_lab(catalog::catalog(), "raft-log").unwrap();
    let wrong_list = [exclude("raft-log", "pre-vote", "It is swept.")];

    assert_eq!(
        differences("raft-log", &restricted_settings(&base), &wrong_list),
        [
            "raft-log: sweeps leave out follower-reads, without a reason",
            "raft-log: pre-vote is listed, but sweeps cover it"
        ]
    );
}

#[test]
fn labs_with_sites_are_swept_with_them() {
    for entry in entries() {
        let Some(info) = entry.info.capabilities.sites else { continue };
        let runs: Vec<Run> = (0..200).map(|seed| search::with_random_settings(&Run::of_entry(entry), seed)).collect();

        assert!(runs.iter().any(|run| !run.sites().is_empty()), "{}", entry.info.id);
        assert_eq!(runs.iter().any(|run| run.sites().preferred.is_some()), info.has_leader, "{}", entry.info.id);
    }
}
