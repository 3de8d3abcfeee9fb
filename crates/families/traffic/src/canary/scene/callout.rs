//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{CanaryScene, is_recent};
use crate::canary::oracle::CanaryOracle;
use crate::canary::{Config, Node, Plan, ROUTER, SERVERS, Strategy, USERS};

/// The grid's top left cell, where every canary begins.
const FIRST_BUCKET: Target = Target::Board(Place::new(0, 0, 0));

pub(super) fn explain(scene: &CanaryScene, world: &World<Node>, oracle: &CanaryOracle) -> Option<Callout> {
    let config = world.config();
    if oracle.plan.is_some() && !world.is_up(ROUTER) {
        let text = "No request reaches either version. The rollout’s progress is on its disk.";
        return Some(Callout::new(Target::Node(ROUTER.index()), "The router is down.", text));
    }
    if scene.plan.stopped {
        return Some(explain_rollback(scene, config));
    }
    explain_flip(scene, world, oracle)
        .or_else(|| explain_errors(scene, world))
        .or_else(|| explain_share(scene, config, oracle))
}

fn explain_rollback(scene: &CanaryScene, config: &Config) -> Callout {
    let (Plan { release, new, .. }, peak) = (scene.plan, scene.peak_share);
    let (title, mut text): (String, String) = if config.strategy == Strategy::Rolling && new.contains(&true) {
        (format!("Rolling back v{release} takes time."), "Servers go back one at a time.".into())
    } else if peak < 100 && scene.follows_buckets {
        (
            format!("v{release} failed at {} % and was rolled back.", scene.failed_share),
            format!("{} % of users never saw it.", 100 - peak),
        )
    } else {
        (format!("v{release} failed and was rolled back."), "Its blast radius was 100 % of users.".into())
    };
    // The slider keeps its value after a rollback.
    if config.percent > 0 {
        text.push_str(" The share stays at 0 % until you move the slider.");
    }
    Callout::new(FIRST_BUCKET, title, text)
}

fn explain_flip(scene: &CanaryScene, world: &World<Node>, oracle: &CanaryOracle) -> Option<Callout> {
    let text = if world.config().strategy == Strategy::Rolling {
        "A rolling update sends each request to any server, old or new. ± marks a mix."
    } else {
        "The router picks a version per request instead of per user. ± marks a mix."
    };
    is_recent(oracle.last_flip_us, world)
        .then(|| Callout::new(FIRST_BUCKET, format!("A user just flipped back to v{}.", scene.old_release), text))
}

fn explain_errors(scene: &CanaryScene, world: &World<Node>) -> Option<Callout> {
    let Plan { release, share, .. } = scene.plan;
    if share == 0 || !(0..SERVERS).any(|server| scene.is_failing(server, world)) {
        return None;
    }
    let text = match share {
        100 => "The blast radius is 100 %: any user can be next.".into(),
        _ if scene.follows_buckets => format!("Only the {share} % of users on it are exposed."),
        _ => "Users are not pinned to a version, so any of them can be next.".into(),
    };
    Some(Callout::new(FIRST_BUCKET, format!("v{release} is returning errors."), text))
}

fn explain_share(scene: &CanaryScene, config: &Config, oracle: &CanaryOracle) -> Option<Callout> {
    let Plan { release, share, .. } = scene.plan;
    if share == 0 || !scene.follows_buckets {
        return None;
    }
    let keeps_cell = |user| config.bucket(release, user) == config.bucket(release - 1, user);
    let (title, text) = if share == 100 {
        (format!("Everyone is on v{release}."), "The old version stays on standby for a fast rollback.".into())
    } else if oracle.firsts.len() > 1 && (1..=USERS).all(keeps_cell) {
        (
            "The same users are the canary again.".into(),
            "The hash leaves out the release, so every user stays in the same cell.".into(),
        )
    } else {
        (
            format!("{share} % of users are on the canary, v{release}."),
            format!("A hash pins each user to one cell. Everyone else stays on v{}.", scene.old_release),
        )
    };
    Some(Callout::new(FIRST_BUCKET, title, text))
}
