//! No control contradicts the chosen variant.

use lab::info::VariantInfo;
use lab::input::params::{ParamInfo, Setting, Shape};
use lab::{Entry, VariantKind};
use netsplit_player::{Event, Side};
use serde_json::json;
use session::Run;

use super::{entries, entry};
use crate::page::{Page, run};

/// The time for which a run plays beyond its last command, and the most steps that it takes.
const PLAY_US: u64 = 12_000_000;
const STEPS_MAX: u32 = 3_000;

/// Settings that a variant does obey, but only in situations that its trials never reach. Each line has the lab, the variant and the key.
const UNREACHED: &str = "
raft-election fixed-timeout manual-retry
true-time no-commit-wait uncertainty-ms
quorum counts-equal-values write-back
quorum wall-clock-versions hinted-handoff
quorum wall-clock-versions sloppy
quorum failed-write-reappears sloppy
quorum waits-for-all sloppy
quorum waits-for-all contact
distributed-lock no-ttl fencing
distributed-lock stale-now deadline-ms
distributed-lock async-failover skew-ms
circuit-breaker limits-by-successes probes
circuit-breaker lock-held-during-call probes
timeouts-and-fallbacks no-timeout budget
timeouts-and-fallbacks no-timeout breaker
timeouts-and-fallbacks no-timeout fallback
rpc no-timeout mode
work-queue auto-ack max-deliveries
pub-sub one-channel-for-two durable
delivery-guarantees ack-before-enqueue max-attempts
delivery-guarantees lost-processing-lease max-attempts
dining-philosophers all-left-first meals
dining-philosophers polite-retry meals
worker-pool blocks-on-frontier pages
amdahl all-to-all exchange-ppm
";

/// The recordings of a lab's bugs.
fn recordings(entry: &Entry) -> Vec<Run> {
    let files = |path: std::path::PathBuf| std::fs::read_dir(path).into_iter().flatten().flatten();
    let folder = format!("src/{}/bugs", entry.info.id.replace('-', "_"));
    let paths = files("../families".into()).flat_map(|family| files(family.path().join(&folder)));
    paths.map(|file| run(&serde_json::from_slice(&std::fs::read(file.path()).unwrap()).unwrap())).collect()
}

/// Runs that exercise a variant: the lab's default and its opening, and the recordings of all its bugs. Their settings include the
/// variant's, so that the correct code can play them too.
fn trials(entry: &'static Entry, variant: &'static VariantInfo) -> Vec<Run> {
    let mut runs = recordings(entry);
    runs.sort_by_key(|run| run.variant.id != variant.id);
    runs.extend([Run::of_entry(entry), Run::of_opening(entry).unwrap()]);
    for run in &mut runs {
        for param in entry.info.params {
            let overriding =
                [variant, run.variant].into_iter().find(|it| it.overrides.iter().any(|it| it.0 == param.key));
            if let Some(overriding) = overriding {
                run.settings.put(param, run.settings.get(overriding.overrides, param));
            }
        }
    }
    runs
}

fn other_values(param: &ParamInfo, present: Setting) -> Vec<Setting> {
    let scaled = |scale: fn(u64) -> u64| {
        let [low, high] = [present.low, present.high].map(|value| scale(value).clamp(param.min, param.max));
        Setting { low, high }
    };
    let mut values = match param.shape {
        Shape::Switch | Shape::Choice(_) => (param.min..=param.max).map(Setting::number).collect(),
        Shape::Number | Shape::Range => vec![scaled(|value| value * 2 + 1), scaled(|value| value / 4), scaled(|_| 50)],
    };
    values.retain(|value| *value != present);
    values
}

/// A run's digest and metrics, or `None` if its commands do not fit its settings.
fn outcome(run: &Run) -> Option<(String, Vec<u64>)> {
    let mut session = Run::from_json(catalog::catalog(), &run.to_json()).and_then(|run| run.open()).ok()?;
    session.advance(run.commands.last().map_or(0, |last| last.at_us) + PLAY_US, STEPS_MAX);
    Some((session.digest(), session.figures().iter().map(|figure| figure.value).collect()))
}

/// Whether another value of a setting changes one of the trials under a variant. `outcomes` caches those of the unchanged trials.
fn has_effect(
    param: &ParamInfo,
    variant: &'static VariantInfo,
    trials: &[Run],
    outcomes: &mut Vec<Option<(String, Vec<u64>)>>,
) -> bool {
    trials.iter().enumerate().any(|(index, trial)| {
        let mut run = Run { variant, ..trial.clone() };
        if index == outcomes.len() {
            outcomes.push(outcome(&run));
        }
        let Some(usual) = &outcomes[index] else { return false };
        other_values(param, run.settings.get(variant.overrides, param)).into_iter().any(|value| {
            run.settings.put(param, value);
            outcome(&run).is_some_and(|other| other != *usual)
        })
    })
}

#[test]
fn exactly_the_settings_that_a_variant_disables_lose_their_controls() {
    let mut wrong = Vec::new();
    for entry in entries().into_iter().filter(|entry| !entry.info.takes_script()) {
        let info = entry.info;
        for variant in info.variants.iter().filter(|it| matches!(it.kind, VariantKind::Bug | VariantKind::Cost)) {
            let page = Page::open(&json!({"format": session::FORMAT_VERSION, "lab": info.id, "variant": variant.id}));
            let controls = page.stage().scene.as_ref().map(|scene| scene.controls.clone()).unwrap_or_default();
            assert!(
                variant.ignored.iter().all(|key| info.params.iter().any(|param| param.key == *key)),
                "{}",
                variant.id
            );
            let trials = trials(entry, variant);
            let (mut flawed, mut correct) = (Vec::new(), Vec::new());
            for param in info.params.iter().filter(|param| !param.is_display_option) {
                let place = format!("{} {} {}", info.id, variant.id, param.key);
                let is_offered = page.player.offers_setting(param.key);
                assert!(is_offered || controls.iter().all(|control| control.key != param.key), "{place}");

                let works =
                    UNREACHED.lines().any(|line| line == place) || has_effect(param, variant, &trials, &mut flawed);
                if works && !is_offered {
                    wrong.push(format!("{place}: has an effect, but no control"));
                } else if !works && is_offered && has_effect(param, &info.variants[0], &trials, &mut correct) {
                    wrong.push(format!("{place}: has a control, but no effect; name it with `ignoring`"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_chosen_variant_has_its_flaw_whatever_was_set_before() {
    let mut checked = 0;
    for entry in entries() {
        for variant in entry.info.variants {
            for (key, flawed) in variant.overrides.iter().filter(|(key, _)| variant.flaw.contains(key)) {
                let param = entry.info.params.iter().find(|param| param.key == *key).unwrap();
                let mut first = Run::of_entry(entry);
                first.settings.put(param, first.settings.get(&[], param));
                let mut page = Page::open(&first.to_json());

                page.send(Event::CompareWith(variant.id.into()));
                assert_eq!(page.player.run(Side::Second).session().setting(param), *flawed, "{} {key}", variant.id);
                assert!(!page.player.offers_setting(key), "one control would stand for both runs");
                page.send(Event::Compare(None)).send(Event::ChooseVariant(variant.id.into()));
                assert_eq!(page.session().setting(param), *flawed, "{} {key}", variant.id);
                checked += 1;
            }
        }
    }
    assert!(checked > 0 || std::env::var_os("NETSPLIT_LAB").is_some());
}

#[test]
fn the_recording_of_a_bug_keeps_its_flaw() {
    for recording in entries().into_iter().filter(|entry| !entry.info.takes_script()).flat_map(recordings) {
        let session = recording.open().unwrap();
        assert!(!session.is_flaw_changed(), "{} {}", recording.entry.info.id, recording.variant.id);
    }
}

#[test]
fn a_variant_whose_flaw_is_switched_off_says_so() {
    let param = entry("cache").info.params.iter().find(|param| param.key == "single-flight").unwrap();
    let mut page = Page::open(&json!({"lab": "cache", "variant": "no-single-flight"}));
    assert!(!page.session().is_flaw_changed());

    page.send(Event::ChangeSetting { param, setting: Setting::number(1) }).send(Event::CompareWith("correct".into()));
    assert!(page.session().is_flaw_changed());
    let title = page.player.side_title(Side::First).unwrap();
    assert!(title.ends_with(&format!(", {}: on", param.title)), "{title}");
}

#[test]
fn no_fencing_switch_stands_beside_the_bug_that_ignores_tokens() {
    let mut page = Page::open(&json!({"lab": "distributed-lock"}));
    assert!(page.player.offers_setting("fencing"));
    assert!(!page.send(Event::CompareWith("no-fencing".into())).player.offers_setting("fencing"));

    let error =
        page.send(Event::ChooseVariant("no-fencing".into())).error_of(Event::CompareWith("set.fencing:off".into()));
    assert_eq!(error, "compare.set.fencing: has no effect in the variant no-fencing");
}
