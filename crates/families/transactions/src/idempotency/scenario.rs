//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("loss-ppm", "0"), ("timeout-ms", "200"), ("pay-every-ms", "200")],
    speed: 0.05,
    traffic: &["pay-every-ms"],
    nouns: "payment|card|customer",
    setting_words: &[("idempotency|idempotency-key|keys", "key")],
    phrases: &[Phrase::new("pay|charge|send|request|submit", "pay").with(&["50"]).midpoint("charged")],
    events: &[("charge|charges|charged", "charged"), ("replay|replays|replayed|deduplicated", "replayed")],
    claims: &[
        ("retry", "any clients are past the first try"),
        (
            "duplicate payment|duplicate payments|duplicate charge|duplicate charges|double charge",
            "double-charges at least 1",
        ),
    ],
    states: &[("retrying|retries", "retrying"), ("past the first try", "retried")],
    lines: &[
        (
            "drop response|drop the response|drop reply|drop the reply|drop ack|lose response|lose reply|\
             response lost|response is lost|reply lost|reply is lost",
            "cut n1 -> c1 for 100ms",
        ),
        (
            "retry with same key|retry with the same key|\
             client retries with same key|client retries with the same key|resend",
            "wait for retry",
        ),
    ],
    advice: "A client chooses its key, and retries by itself: `pay 50`, `drop response`, `wait for retry`",
    ..ScenarioInfo::DEFAULT
};
