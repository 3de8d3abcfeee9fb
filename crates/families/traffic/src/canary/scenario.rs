//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("percent", "5"), ("latency-ms", "110..130")],
    speed: 0.2,
    infrastructure: &["n1"],
    phrases: &[Phrase::new("deploy|roll out", "release"), Phrase::new("send|call", "call").with(&["1"])],
    lines: &[("roll back", "set percent = 0")],
    advice: "`set percent = 100` gives everyone the new version, and `set percent = 0` rolls it back",
    ..ScenarioInfo::DEFAULT
};
