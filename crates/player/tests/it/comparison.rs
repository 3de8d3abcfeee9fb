//! Two runs side by side, and the preview of a branch.

use netsplit_player::{Event, Output, Side};
use serde_json::json;
use session::Contrast;
use session::compare::{Alignment, DivergenceSearch};
use view::Picture;

use crate::page::{Page, buggy_run, crash, run};

const SLOW: &str = "set.latency-ms:40..60";

/// Checks the second run against the same commands played alone with slow links.
#[track_caller]
fn assert_second_follows(page: &Page) {
    let seed = page.session().run().seed;
    let json =
        json!({"lab": "raft-election", "seed": seed, "set": {"latency-ms": "40..60"}, "commands": page.commands()});
    let mut alone = run(&json).open().unwrap();
    alone.seek(page.time_us());
    let second = page.player.run(Side::Second).session();
    assert_eq!((second.time_us(), second.state_hash()), (page.time_us(), alone.state_hash()));
    assert_ne!(second.state_hash(), page.session().state_hash());
}

/// Branch b, in which the leader has crashed, at 1 s.
fn branched() -> Page {
    let mut page = Page::raft();
    page.send(Event::Seek(500_000)).send(crash("n3")).send(Event::Seek(1_000_000));
    page
}

#[test]
fn the_second_run_follows_the_clock_and_the_commands_of_either_side() {
    let mut page = Page::raft();
    assert_second_follows(page.send(Event::CompareWith(SLOW.into())));
    assert_second_follows(page.play().wait(300));
    page.handle(Side::Second, crash("n2")).result.unwrap();
    assert_eq!(page.commands().len(), 1);
    assert_second_follows(page.wait(300));
    assert_second_follows(page.send(Event::Undo));
    assert_second_follows(page.send(Event::Reseed(Some(9))).send(Event::Seek(700_000)));
    assert!(page.player.link().unwrap().starts_with(&format!("?compare={SLOW}#v1.")));
}

#[test]
fn a_step_of_the_second_run_moves_both_to_its_time() {
    let mut page = Page::raft();
    page.send(Event::CompareWith(SLOW.into()));
    let time_us = page.player.run(Side::Second).session().sentence(20).unwrap().time_us;
    page.handle(Side::Second, Event::SeekStep(20));
    assert_eq!(page.time_us(), time_us);
    assert_second_follows(&page);
}

#[test]
fn one_visible_stage_keeps_both_playing() {
    let mut page = Page::raft();
    assert!(page.send(Event::CompareWith(SLOW.into())).play().send(Event::SetVisible(false)).player.wants_frames());
    assert!(!page.send(Event::Compare(None)).player.wants_frames());
}

#[test]
fn a_bad_comparison_is_refused_with_its_place() {
    for (text, expected) in [
        ("nothing", "compare.variant: unknown variant \"nothing\""),
        ("set.nodes:99", "compare.set.nodes: 99 is out of range"),
        ("set.nodes", "compare: expected a variant or set.KEY:VALUE"),
    ] {
        let mut page = Page::raft();
        let error = page.error_of(Event::CompareWith(text.into()));
        assert!(error.starts_with(expected), "{error}");
        assert!(page.player.comparison().is_none());
    }
}

#[test]
fn a_command_that_the_second_run_cannot_take_ends_the_comparison() {
    let mut page = Page::raft();
    page.send(Event::CompareWith("set.nodes:3".into())).send(crash("n5"));
    assert!(page.player.comparison().is_none());
    assert!(page.outputs.iter().any(|output| matches!(output, Output::Error(text) if text.contains("n5"))));
}

#[test]
fn showing_the_compared_branch_swaps_the_sides() {
    let mut page = branched();
    assert_eq!(titles(page.send(Event::Compare(Some(Contrast::of_branch("a"))))), ["Branch b", "Branch a"]);
    let digest_of_b = page.session().state_hash();
    assert_eq!(titles(page.send(Event::ShowBranch("a".into()))), ["Branch a", "Branch b"]);
    assert_eq!(page.player.run(Side::Second).session().state_hash(), digest_of_b);
}

#[test]
fn a_comparison_and_an_explanation_replace_each_other() {
    let mut page = Page::open(&buggy_run());
    assert!(page.send(Event::CompareWith("correct".into())).send(Event::Explain).player.comparison().is_none());
    page.send(Event::CompareWith("correct".into()));
    assert_eq!((page.player.explanation(), page.player.display().picture), (None, Picture::Network));
}

#[test]
fn a_preview_follows_the_clock_and_leaves_the_run_alone() {
    let mut page = branched();
    let before = page.player.save();
    assert!(!page.send(Event::PreviewBranch(Some("a".into()))).player.preview_looks_alike());
    assert_eq!(page.player.save(), before);
    assert!(page.send(Event::Seek(400_000)).player.preview_looks_alike());
    assert!(page.send(Event::PreviewBranch(None)).player.preview().is_none());
}

fn correct_side(first: &session::Run) -> session::Run {
    let info = first.entry.info;
    Contrast::parse(info.variants[0].id, info).unwrap().derive(catalog::catalog(), first).unwrap()
}

#[test]
fn the_correct_side_gets_the_settings_of_the_variant_but_not_its_flaw() {
    let settings = |first| correct_side(&run(&first)).to_json()["set"].clone();
    let weights = settings(json!({"lab": "load-balancing", "variant": "ignores-weights"}));
    assert_eq!(weights["policy"], "weighted");
    assert!(!weights["unequal"].is_null());

    let chosen = settings(json!({"lab": "load-balancing", "variant": "ignores-weights", "set": {"policy": "random"}}));
    assert_eq!(chosen["policy"], "random");

    let modulo = settings(json!({"lab": "sharding", "variant": "modulo-resize"}));
    assert!(modulo["shards"] == 3 && modulo["strategy"].is_null(), "{modulo}");
}

#[test]
fn the_correct_side_withstands_the_run_of_each_bug_that_overrides_settings() {
    let directories = |path: std::path::PathBuf| std::fs::read_dir(path).into_iter().flatten().flatten();
    let labs = directories("../families".into()).flat_map(|family| directories(family.path().join("src")));
    let mut compared = 0;
    let mut broken = Vec::new();
    for file in labs.flat_map(|lab| directories(lab.path().join("bugs"))) {
        let json: serde_json::Value = serde_json::from_str(&std::fs::read_to_string(file.path()).unwrap()).unwrap();
        // A script needs the interpreter, which a plain `cargo test` lacks.
        if json["lab"] == "own-node" {
            continue;
        }
        let first = run(&json);
        if first.variant.overrides.is_empty() {
            continue;
        }

        let end_us = first.end.as_ref().unwrap().time_us;
        let mut second = correct_side(&session::Run { end: None, ..first }).open().unwrap();
        second.seek(end_us);
        compared += 1;
        broken.extend(second.violation().map(|found| format!("{}: {}", file.path().display(), found.title())));
    }
    assert!(compared > 30 && broken.is_empty(), "{compared} runs: {broken:#?}");
}

#[test]
fn a_flaw_consists_of_settings_that_its_variant_overrides() {
    for entry in crate::labs::entries() {
        for variant in entry.info.variants {
            let is_overridden = |key: &&str| variant.overrides.iter().any(|(known, _)| known == key);
            assert!(variant.flaw.iter().all(is_overridden), "{} {}", entry.info.id, variant.id);
        }
    }
}

fn titles(page: &Page) -> [String; 2] {
    [Side::First, Side::Second].map(|side| page.player.side_title(side).unwrap())
}

fn set_policy(policy: &str) -> Event {
    Event::ExecuteJson(json!({"do": "set", "key": "policy", "value": policy}))
}

/// 20 s of random picks and 10 s of least connections, beside round robin.
fn changed_policy() -> Page {
    let mut page = Page::open(&json!({"lab": "load-balancing"}));
    page.send(Event::Seek(20_000_000)).send(set_policy("least-connections")).send(Event::Seek(30_000_000));
    page.send(Event::CompareWith("set.policy:round-robin".into()));
    page
}

#[test]
fn the_second_run_shares_the_past_before_the_compared_setting_changed() {
    let mut page = changed_policy();
    assert_eq!(page.player.comparison().unwrap().start_us(), 20_000_000);
    assert_eq!(titles(&page), ["Policy: Least connections", "Policy: Round robin"]);

    let runs = [Side::First, Side::Second].map(|side| page.player.run(side).session().run());
    let mut search = DivergenceSearch::new(&runs).unwrap();
    let alignment = std::iter::repeat_with(|| search.advance(30_000_000)).flatten().next().unwrap();
    let Alignment::Diverged(first) = alignment else { panic!("{alignment:?}") };
    assert!((20_000_000..20_500_000).contains(&first.time_us) && first.text.starts_with("Balancer"), "{first:?}");

    page.send(Event::Seek(19_000_000));
    assert_eq!(page.session().state_hash(), page.player.run(Side::Second).session().state_hash());
    assert_eq!(titles(&page), ["Policy: Random"; 2]);
    assert_eq!(page.player.figures(Side::First), []);
}

#[test]
fn both_columns_of_metrics_cover_the_time_since_the_settings_differ() {
    let page = changed_policy();
    for (side, policy) in [(Side::First, "least-connections"), (Side::Second, "round-robin")] {
        let mut alone = Page::open(&json!({"lab": "load-balancing"}));
        let start = alone.send(Event::Seek(20_000_000)).session().facts().totals;
        let end = alone.send(set_policy(policy)).send(Event::Seek(30_000_000)).session().facts().totals;
        let served = end.served - start.served;
        let mean_ms = (end.latency_sum_us - start.latency_sum_us) / served / 1_000;

        let figures = page.player.figures(side);
        let text = |name: &str| figures.iter().find(|figure| figure.name == name).map(|figure| figure.text.clone());
        assert_eq!(text("Client served"), Some(format!("+{served}")));
        assert_eq!(text("Client mean latency"), Some(format!("{mean_ms} ms")));
        assert_eq!([text("p99"), text("Mean response")], [None, None], "they would include the time before");
    }
}

#[test]
fn each_change_of_the_compared_setting_moves_the_heading_and_the_start() {
    let mut page = changed_policy();
    page.send(set_policy("p2c")).send(Event::Seek(32_000_000)).send(set_policy("random"));
    assert_eq!(titles(&page), ["Policy: Random", "Policy: Round robin"]);
    assert_eq!(page.player.comparison().unwrap().start_us(), 32_000_000);
    assert_eq!(page.send(Event::Undo).player.comparison().unwrap().start_us(), 30_000_000);
}

#[test]
fn comparing_whole_runs_gives_each_its_setting_from_the_start() {
    let mut page = changed_policy();
    page.send(Event::CompareWholeRuns).wait(2_000);
    for (side, policy) in [(Side::First, "least-connections"), (Side::Second, "round-robin")] {
        let mut alone = run(&json!({"lab": "load-balancing", "set": {"policy": policy}})).open().unwrap();
        alone.seek(30_000_000);
        assert_eq!(page.player.figures(side), alone.figures());
    }
}

#[test]
fn a_request_for_other_virtual_nodes_changes_only_the_first_ring_and_its_heading() {
    let mut page = Page::open(&json!({"lab": "hash-ring"}));
    page.send(Event::CompareWith("set.vnodes:1".into())).send(Event::Seek(500_000));
    page.send(Event::ExecuteJson(json!({"do": "request", "node": "a1", "op": {"virtual-nodes": 32}})));
    assert_eq!(titles(&page), ["Virtual nodes per weight: 32", "Virtual nodes per weight: 1"]);
    assert_eq!(page.player.run(Side::Second).session().applied(), 0);
}

#[test]
fn every_kind_of_comparison_survives_a_reload() {
    let branch = Event::Compare(Some(Contrast::of_branch("a")));
    for event in [Event::CompareWith(SLOW.into()), Event::CompareWith("fixed-timeout".into()), branch] {
        let mut page = branched();
        let mut reloaded = Page::raft();
        reloaded.send(Event::Restore(page.send(event).player.save()));
        assert_eq!(titles(&reloaded), titles(&page));
        let [before, after] = [&page, &reloaded].map(|page| page.player.run(Side::Second).session().state_hash());
        assert_eq!(after, before);

        reloaded.send(Event::Restore(page.send(Event::Compare(None)).player.save()));
        assert!(reloaded.player.comparison().is_none());
    }
}
