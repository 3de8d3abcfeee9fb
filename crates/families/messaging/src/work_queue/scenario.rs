//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::{Msg, Node};

/// The event of a job that has been processed, and that the broker has let go. The metric of the same name counts these jobs.
const DONE: &str = "client-served";
/// The event of an ack that reaches the broker.
const ACKED: &str = "acked";

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("buffer", "20"),
        ("work-ms", "700"),
        ("ack-timeout-ms", "1400"),
        ("max-deliveries", "3"),
        ("publish-every-ms", "500"),
        ("latency-ms", "120..120"),
    ],
    speed: 0.3,
    size: "consumers",
    named: "c",
    aliases: &[("n1", "queue|broker|rabbitmq|sqs"), ("p1", "producer|client|api|app")],
    traffic: &["publish-every-ms"],
    needs_load: true,
    setting_words: &[("max-attempts|attempts", "max-deliveries"), ("visibility-timeout", "ack-timeout-ms")],
    nouns: "job|task",
    mistakes: &[
        Mistake::new("enqueue|submit [job] NAME", "enqueue 1 job", "jobs have numbers, and no names"),
        Mistake::new("expect NAME is VALUE once", "expect VALUE once", "jobs have numbers, and no names"),
    ],
    phrases: &[
        Phrase::new("enqueue poison|send poison|publish poison", "poison"),
        Phrase::new("publish|enqueue|submit|send|add|push|queue|produce", "publish")
            .with(&["#"])
            .midpoint("any consumers are busy"),
        Phrase::new("slow down|slow", "slow").with(&["10"]),
        Phrase::new("recover|fix", "slow").with(&["1"]),
    ],
    events: &[
        ("done|completed", DONE),
        ("processed|finished", "processed"),
        ("ack|acks", ACKED),
        ("redelivery|redeliveries|redelivered|requeued|retry|retries", "requeued"),
        (
            "dead letter|dead letters|dead-lettered|dead letter queue|\
             in dead letter queue|in the dead letter queue|in dlq",
            "dead-lettered",
        ),
        ("lease expires|lease expired|lease expiry|visibility timeout|timeout|timeouts", "lease-expired"),
    ],
    sent_at: &[(DONE, "processed"), (ACKED, "processed")],
    states: &[("busy|working|has a job", "busy"), ("idle", "idle")],
    claims: &[
        ("queue drains|queue to drain|queue is drained|queue is empty|drain", "client-waiting = 0"),
        (
            "all jobs are done|all jobs done|all tasks are done|all done|\
             all jobs are processed|all processed|all jobs are completed|all completed",
            "client-waiting = 0 and client-failed = 0 and lost = 0 and dead-letters = 0 and rejected = 0",
        ),
    ],
    advice: "Jobs have numbers, and workers take them by themselves: `enqueue 3 jobs`",
    ..ScenarioInfo::DEFAULT
};

pub(super) fn events(record: &Record<Node>, ledger: &ClientLedger) -> Vec<&'static str> {
    let is_ack = matches!(record.event, Event::Deliver { msg: Msg::Ack(_), .. });
    let is_done = ledger.completions().iter().any(|job| job.service == Service::Served);
    state_tags(&[(ACKED, is_ack), (DONE, is_done)])
}
