//! The settings that a story's lines need.

use lab::commands::ops::OpFault;
use lab::input::params::Setting;

use super::set_up::SetupBuilder;
use crate::problem::Problem;
use crate::story::StoryLine;
use crate::story::action::{Action, RingAction};
use crate::story::cast::Cast;
use crate::story::hand::Hand;
use crate::story::request::{Kind, Request};

/// Adds the implied settings to the set-up. The author's own settings win.
pub fn apply(builder: &mut SetupBuilder, lines: &[StoryLine]) -> Result<(), Problem> {
    let actions: Vec<&Action> = lines.iter().filter_map(StoryLine::action).collect();
    let requests: Vec<&Request> = actions.iter().flat_map(|it| it.parts()).filter_map(request_in).collect();

    // If the network heals, but not before the first read, no phrase may turn anti-entropy off: the partition keeps any
    // such read stale anyway, and the copies must converge afterward.
    let first_read = actions.iter().position(|it| it.request().is_some_and(|it| it.kind() == Kind::Read));
    let first_heal = actions.iter().position(|it| matches!(it.representative(), Action::Heal(_)));
    if first_heal.is_some_and(|heal| first_read.is_none_or(|read| heal > read)) {
        // The phrases leave a setting alone if it counts as the author's choice.
        builder.chosen.push("anti-entropy");
    }

    apply_phrases(builder, &requests)?;
    apply_majorities(builder)?;
    let is_by_hand = actions.iter().any(|it| matches!(it, Action::Hand(Hand::Start)));
    if is_by_hand || !builder.setup.run.settings.state.is_empty() {
        apply_exercise(builder)?;
    }

    let (run, info) = (&mut builder.setup.run, builder.info);
    let has_own_keys = |it: &&Action| matches!(it, Action::Ring(RingAction::AddKeys(_) | RingAction::Write(..)));
    if builder.key_count.is_none() && actions.iter().any(has_own_keys) {
        run.settings.set(info.params, "keys", "0")?;
    }
    // A ring with positions remembers those of a server that leaves. A scheme without a ring gets its error at the line.
    let places = |it: &Action| matches!(it, Action::Ring(RingAction::AddAt { .. } | RingAction::Move(_)));
    if run.settings.positions.is_none() && actions.iter().flat_map(|it| it.parts()).any(places) {
        run.settings.positions = Some(std::sync::Arc::default());
        if run.check_positions(&run.names()).is_err() {
            run.settings.positions = None;
        }
    }
    if info.scenario.needs_load && !builder.setup.has_traffic && requests.iter().all(|it| it.is_fault()) {
        builder.start_traffic("")?;
    }
    Ok(())
}

/// An exercise follows the textbook's rules.
fn apply_exercise(builder: &mut SetupBuilder) -> Result<(), Problem> {
    let info = builder.info;
    for &(key, value) in info.capabilities.given.into_iter().flat_map(|given| given.settings) {
        if !builder.chosen.contains(&key) && info.params.iter().any(|param| param.key == key) {
            builder.setup.run.settings.set(info.params, key, value)?;
        }
    }
    Ok(())
}

fn request_in(action: &Action) -> Option<&Request> {
    if let Action::Before(action, _) = action { action.request() } else { action.request() }
}

fn apply_phrases(builder: &mut SetupBuilder, requests: &[&Request]) -> Result<(), Problem> {
    let mut implied: Vec<(&str, &str)> = Vec::new();
    for &(key, value) in requests.iter().flat_map(|it| it.phrase.settings) {
        // A story that makes its own requests needs no others.
        let has_own_requests = requests.iter().any(|it| it.op.fault == OpFault::Never);
        let is_needless_traffic = has_own_requests && builder.info.scenario.traffic.contains(&key);
        if builder.chosen.contains(&key) || is_needless_traffic {
            continue;
        }
        if let Some((_, other)) = implied.iter().find(|&&(known, other)| known == key && other != value) {
            return Err(Problem::new(format!(
                "one line needs {key} = {other}, and another {key} = {value}; keep to one"
            )));
        }
        implied.push((key, value));
        builder.setup.run.settings.set(builder.info.params, key, value)?;
    }
    Ok(())
}

/// Sets each quorum size to a majority, unless the author or the variant has chosen it.
fn apply_majorities(builder: &mut SetupBuilder) -> Result<(), Problem> {
    let (run, info) = (&mut builder.setup.run, builder.info);
    if info.scenario.majorities.is_empty() {
        return Ok(());
    }
    let Some(size) = info.params.iter().find(|param| param.key == info.scenario.size) else { return Ok(()) };
    let size = u64::from(run.config().count(size));

    let advice = match Cast::of(run)?.servers().count() as u64 {
        all if all > size => format!("Of the {all} servers, {} do not count; list more", all - size),
        _ => String::new(),
    };

    for param in info.params.iter().filter(|param| info.scenario.majorities.contains(&param.key)) {
        let is_chosen =
            builder.chosen.contains(&param.key) || run.variant.overrides.iter().any(|(key, _)| *key == param.key);
        if !is_chosen {
            run.settings.put(param, Setting::number(size / 2 + 1));
        } else if run.settings.get(run.variant.overrides, param).low > size {
            return Err(Problem::new(format!("{} cannot exceed the {size} servers", param.key)).advising(&advice));
        }
    }
    Ok(())
}
