//! Answers that say who controls the share, and why a release is or is not rolled back.

use lab::prelude::*;

use super::CanaryScene;
use super::callout::{FIRST_BUCKET, explain_rollback};
use crate::canary::lab::CanaryLab;
use crate::canary::router::TOLERANCE_POINTS;
use crate::canary::{Config, Plan, ROUTER};

impl Answers<CanaryLab> for CanaryScene {
    /// The router's response to errors ranks with the harm that they do, so that a count of hurt users does not hide it.
    fn findings(&self, LabContext { world, oracle, .. }: LabContext<'_, CanaryLab>) -> Vec<Finding> {
        let config = world.config();
        if !world.is_up(ROUTER) {
            return Vec::new();
        }
        if self.plan.stopped {
            return vec![Finding { rank: Rank::Safety, ..explain_rollback(self, config) }.keyed(self.steps)];
        }

        let mut findings = Vec::new();
        if self.plan.share > 0 && config.new_fails_percent > 0 && oracle.users_hurt > 0 {
            findings.extend(self.no_rollback(config));
        }
        if self.is_widened && config.rollout {
            findings.push(self.widened());
        }
        findings
    }
}

impl CanaryScene {
    /// Explains why a version with errors keeps its users, unless a rollback is to be expected.
    fn no_rollback(&self, config: &Config) -> Option<Finding> {
        let release = self.plan.release;
        let percent = config.new_fails_percent;
        let (id, explanation) = if !config.rollout {
            let title = format!("v{release} returns errors, and nothing rolls it back.");
            let explanation = Explanation::new(title, "Automatic rollback is off, so you control the share.");
            ("rollback-off", explanation.offer("Switch it on", vec![cmd::set(Config::ROLLOUT, true)]))
        } else if percent <= TOLERANCE_POINTS {
            let title = format!("v{release} fails only {percent} % of its requests.");
            let text =
                format!("The router tolerates up to {TOLERANCE_POINTS} points more errors than the old version has.");
            ("errors-tolerated", Explanation::new(title, text))
        } else {
            return None;
        };

        let finding = Finding::new(id, Rank::Safety, explanation.at(FIRST_BUCKET));
        Some(finding.keyed(release.into()).keyed(percent.into()).keyed(self.plan.given.into()))
    }

    fn widened(&self) -> Finding {
        let Plan { release, share, .. } = self.plan;
        let title = format!("The router widened v{release} to {share} % of users.");
        let explanation = Explanation::new(title, "Automatic rollout is on, so the router controls the share.")
            .at(ROUTER)
            .offer("Switch it off", vec![cmd::set(Config::ROLLOUT, false)]);
        Finding::new("rollout-widened", Rank::Role, explanation).keyed(self.steps)
    }
}
