//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("dedicated-clients", "on"), ("latency-ms", "95..105"), ("open-ms", "5000"), ("probes", "1")],
    speed: 0.15,
    infrastructure: &["n1"],
    named_first: "n1",
    aliases: &[("n1", "breaker|circuit|gateway|client|app|api|caller|frontend|web|checkout")],
    traffic: &["automatic"],
    needs_load: true,
    setting_words: &[("threshold|failure-threshold", "failures"), ("cooldown", "open-ms")],
    nouns: "probe",
    phrases: &[
        Phrase::new("call|send|request|make|probe", "call").with(&["n2"]),
        Phrase::new("slow down|slow|hang", "slow").with(&["2000ms"]),
    ],
    events: &[("rejected|fail fast|fails fast", "rejected"), ("timeout|timeouts", "timed-out")],
    states: &[("open|tripped|opens|trips", "open"), ("closed|closes", "closed"), ("half-open", "half-open")],
    claims: &[("half-open", "breaker is half-open"), ("breaker trips|trip", "breaker is open or open")],
    ..ScenarioInfo::DEFAULT
};
