//! Checks the Raft labs' claims about their own behavior against real runs.

use serde_json::{Value, json};
use session::Session;

use crate::systems::open;

/// A removed server keeps starting elections. The vote guard stops it from deposing the leader, and the
/// `no-vote-guard` variant shows what happens without the guard.
#[test]
fn a_removed_server_deposes_nobody_unless_the_guard_is_missing() {
    let leaders = |variant: &str| {
        let mut session = open(json!({
            "lab": "raft-log",
            "variant": variant,
            "commands": [{"at_us": 1_000_000, "do": "request", "node": "n3", "op": {"remove-server": "n2"}}],
        }));
        session.seek(20_000_000);
        let terms: Vec<u64> = session.state().nodes.iter().filter_map(|node| node.detail["term"].as_u64()).collect();
        (session.metrics()["leaders"].as_u64().unwrap(), terms[0], terms[1])
    };

    let (count, term, n2) = leaders("correct");
    assert_eq!((count, term), (1, 1));
    assert!(n2 > 50, "it goes on standing for election: {n2} terms");

    let (count, term, _) = leaders("no-vote-guard");
    assert!(count > 30 && term > 60, "{count} leaders in {term} terms");
}

/// Logs are compacted even in the labs that are not about snapshots and have no settings for them.
#[test]
fn logs_stay_short_in_a_long_run() {
    for lab in ["raft-election", "raft-log"] {
        let mut session = open(json!({"lab": lab, "seed": 3, "set": {"write-every-ms": 30}}));
        session.seek(120_000_000);

        let state = session.state();
        let servers: Vec<_> = state.nodes.iter().filter(|node| node.detail["commit"].is_u64()).collect();
        assert_eq!(servers.len(), 5);
        for server in servers {
            let commit = server.detail["commit"].as_u64().unwrap();
            let kept = server.detail["log"].as_array().unwrap().len();
            assert!(commit > 1_000 && kept < 300, "{lab}, {}: {kept} of {commit}", server.id);
        }
        assert!(session.verdicts().iter().all(|verdict| verdict.status != "violated"));
    }
}

/// A leader stays in office as long as its heartbeats reach the followers in time.
#[test]
fn a_leader_with_a_slow_disk_or_a_drifting_clock_stays_leader() {
    for command in [
        json!({"at_us": 1_000_000, "do": "disk", "node": "n3", "mode": "slow"}),
        json!({"at_us": 1_000_000, "do": "disk", "node": "n3", "mode": "normal", "sync_us": 40_000}),
        json!({"at_us": 1_000_000, "do": "clock", "node": "n3", "drift_ppm": 200_000}),
        json!({"at_us": 1_000_000, "do": "clock", "node": "n3", "drift_ppm": -150_000}),
    ] {
        let mut session = open(json!({"lab": "raft-election", "commands": [command]}));
        session.seek(20_000_000);

        assert_eq!(session.metrics()["leaders"], 1, "{command}: n3 leads all the time");
        let verdicts = session.verdicts();
        let leader = verdicts.iter().find(|verdict| verdict.property == "eventually-a-leader").unwrap();
        assert_eq!(leader.status, "met", "{command}");
    }
}

/// Writes that were issued to a slow disk stay slow after the disk recovers. No leader can be elected until they are
/// durable, so the liveness check stays pending.
#[test]
fn the_leader_check_stays_pending_until_slow_writes_are_durable() {
    let disks = |at_us: u64, mode: &str| -> Vec<Value> {
        (1..=5)
            .map(|number| json!({"at_us": at_us, "do": "disk", "node": format!("n{number}"), "mode": mode}))
            .collect()
    };
    let commands: Vec<Value> = [disks(1_000_000, "slow"), disks(4_000_000, "normal")].concat();
    let mut session = open(json!({
        "lab": "raft-log",
        "set": {
            "election-timeout-ms": "20..40",
            "heartbeat-ms": 4,
            "latency-ms": "0..0",
            "disk-sync-ms": "0..5",
            "clients": 4,
        },
        "commands": commands,
    }));

    let status = |session: &Session| {
        session.verdicts().iter().find(|verdict| verdict.property == "eventually-a-leader").unwrap().status
    };

    session.seek(4_700_000);
    assert_eq!((leader_count(&session), status(&session)), (0, "pending"));
    session.seek(8_000_000);
    assert_eq!((leader_count(&session), status(&session)), (1, "met"));
}

fn leader_count(session: &Session) -> usize {
    session.state().nodes.iter().filter(|node| node.role == "leader").count()
}
