//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{CanaryScene, is_recent};
use crate::canary::oracle::CanaryOracle;
use crate::canary::{Config, Node, Plan, ROUTER, SERVERS, Strategy, USERS};

/// The grid's top left cell, where every canary begins.
pub(super) const FIRST_BUCKET: Target = Target::Board(Place::new(0, 0, 0));

pub(super) fn explain(scene: &CanaryScene, world: &World<Node>, oracle: &CanaryOracle) -> Option<Finding> {
    let config = world.config();
    if oracle.plan.is_some() && !world.is_up(ROUTER) {
        let text = "No request reaches either version. The rollout’s progress is on its disk.";
        return Some(Finding::at(ROUTER, "router-down", "The router is down.", text));
    }
    if scene.plan.stopped {
        return Some(explain_rollback(scene, config));
    }
    explain_flip(scene, world, oracle)
        .or_else(|| explain_errors(scene, world))
        .or_else(|| explain_share(scene, config, oracle))
}

pub(super) fn explain_rollback(scene: &CanaryScene, config: &Config) -> Finding {
    let (Plan { release, new, .. }, peak) = (scene.plan, scene.peak_share);
    let (id, title, mut text): (_, _, String) = if config.strategy == Strategy::Rolling && new.contains(&true) {
        ("rolling-back", format!("Rolling back v{release} takes time."), "Servers go back one at a time.".into())
    } else if peak < 100 && scene.follows_buckets {
        let text = format!("{} % of users never saw it.", 100 - peak);
        ("canary-rolled-back", format!("v{release} failed at {} % and was rolled back.", scene.failed_share), text)
    } else {
        let text = "The blast radius was 100 % of users.".into();
        ("rolled-back", format!("v{release} failed and was rolled back."), text)
    };
    // The slider keeps its value after a rollback.
    if config.percent > 0 {
        text.push_str(" The share stays at 0 % until you move the slider.");
    }
    Finding::at(FIRST_BUCKET, id, title, text)
}

fn explain_flip(scene: &CanaryScene, world: &World<Node>, oracle: &CanaryOracle) -> Option<Finding> {
    let text = if world.config().strategy == Strategy::Rolling {
        "A rolling update sends each request to any server, old or new. ± marks a mix."
    } else {
        "The router picks a version per request instead of per user. ± marks a mix."
    };
    is_recent(oracle.last_flip_us, world).then(|| {
        Finding::at(FIRST_BUCKET, "user-flipped", format!("A user just flipped back to v{}.", scene.old_release), text)
    })
}

fn explain_errors(scene: &CanaryScene, world: &World<Node>) -> Option<Finding> {
    let Plan { release, share, .. } = scene.plan;
    if share == 0 || !(0..SERVERS).any(|server| scene.is_failing(server, world)) {
        return None;
    }
    let text = match share {
        100 => "The blast radius is 100 %: any user can be next.".into(),
        _ if scene.follows_buckets => format!("Only the {share} % of users on it are exposed."),
        _ => "Users are not pinned to a version, so any of them can be next.".into(),
    };
    Some(Finding::at(FIRST_BUCKET, "release-failing", format!("v{release} is returning errors."), text))
}

fn explain_share(scene: &CanaryScene, config: &Config, oracle: &CanaryOracle) -> Option<Finding> {
    let Plan { release, share, .. } = scene.plan;
    if share == 0 || !scene.follows_buckets {
        return None;
    }
    let keeps_cell = |user| config.bucket(release, user) == config.bucket(release - 1, user);
    let (id, title, text) = if share == 100 {
        let text = "The blast radius is now 100 %. The old version stays on standby for a fast rollback.".into();
        ("rolled-out", format!("Everyone is on v{release}."), text)
    } else if oracle.firsts.len() > 1 && (1..=USERS).all(keeps_cell) {
        let text = "The hash leaves out the release, so every user stays in the same cell.".into();
        ("same-canary-users", "The same users are the canary again.".into(), text)
    } else if config.rollout {
        let text = "Automatic rollout is on, so the router widens this share while errors stay low.".into();
        ("canary-share", format!("{share} % of users are on the canary, v{release}."), text)
    } else {
        let text = format!("A hash pins each user to one cell. Everyone else stays on v{}.", scene.old_release);
        ("canary-share", format!("{share} % of users are on the canary, v{release}."), text)
    };
    Some(Finding::at(FIRST_BUCKET, id, title, text))
}
