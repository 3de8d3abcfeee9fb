//! The labs' released words whose meaning is unclear or only a guess. Each keeps the meaning that it had.

use lab::info::scenario::Pairs;

/// Tables like those of [`lab::info::scenario::ScenarioInfo`]. They are matched by stems, together with the lab's own.
pub(super) struct LabWords {
    pub events: Pairs,
    pub states: Pairs,
    pub claims: Pairs,
    pub lines: Pairs,
}

const NONE: LabWords = LabWords { events: &[], states: &[], claims: &[], lines: &[] };

pub(super) fn of(lab_id: &str) -> LabWords {
    match lab_id {
        "cache" => LabWords {
            claims: &[("ttl", "n1 is expired")],
            lines: &[("expire|expire key|expire cache", "wait for expiry")],
            ..NONE
        },
        "cap" => LabWords { events: &[("conflict|double booking", "apologises")], ..NONE },
        "chain" => LabWords { events: &[("repair|failover", "new-chain")], ..NONE },
        "chord" => LabWords { events: &[("owner", "found")], ..NONE },
        "circuit-breaker" => LabWords { claims: &[("cooldown", "breaker is half-open")], ..NONE },
        "distributed-lock" => LabWords {
            events: &[("timeout", "expired"), ("stale write", "overwritten")],
            states: &[("holds|has|owns", "holder"), ("blocked", "waiting"), ("loses|lost", "overslept")],
            ..NONE
        },
        "gossip" => {
            LabWords { states: &[("knows|has", "informed")], claims: &[("spread|gossip", "converged")], ..NONE }
        }
        "idempotency" => LabWords {
            events: &[("duplicate", "replayed")],
            claims: &[("timeout", "any clients are retrying")],
            ..NONE
        },
        "lease-election" => LabWords { events: &[("timeout", "expired")], states: &[("holds|has", "holder")], ..NONE },
        "load-balancing" => LabWords {
            events: &[("health check", "down|up"), ("gets|receives", "served")],
            states: &[("unhealthy", "ejected|crashed")],
            ..NONE
        },
        "paxos" => LabWords { events: &[("prepare", "promised")], ..NONE },
        "pbft" => LabWords { states: &[("faulty", "traitor")], ..NONE },
        "quorum" => LabWords { claims: &[("repair", "converged")], ..NONE },
        "raft-election" | "raft-log" => LabWords { claims: &[("commit", "write succeeds")], ..NONE },
        "rate-limiting" => LabWords {
            events: &[("dropped", "rejected")],
            lines: &[("wait for refill|wait for tokens|wait for bucket to refill|wait for next window", "wait 1s")],
            ..NONE
        },
        "saga" => LabWords { events: &[("compensation|rollback|rolled back", "aborted")], ..NONE },
        "two-phase-commit" | "three-phase-commit" => LabWords {
            events: &[("timeout", "in-doubt|asked|aborted|elected")],
            states: &[("waiting", "overdue")],
            claims: &[("prepare", "participants are prepared")],
            ..NONE
        },
        "work-queue" => LabWords {
            states: &[("takes|has|picks up", "busy")],
            claims: &[("queue empty", "client-waiting = 0")],
            ..NONE
        },
        _ => NONE,
    }
}
