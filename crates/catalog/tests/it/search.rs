//! Guided search finds every bug and shrinks it, and raises no false alarms.

use lab::VariantKind;
use search::{Hit, SMALL_HIT_COMMANDS, Search};
use session::{Run, link};

use crate::sweeps::{base, each_lab, status};
use crate::systems::scaled;

/// Every bug is found and shrunk within so many steps.
const BUDGET_STEPS: u64 = 10_000_000;

fn search(base: &Run, seed: u64, steps: u64) -> Search {
    let mut search = Search::new(base, seed);
    search.run(steps).unwrap();
    search
}

#[test]
fn every_bug_is_found_and_shrunk_to_a_link_that_replays() {
    each_lab(|lab, _| {
        let correct = base(lab, "correct");
        for variant in correct.entry.info.variants.iter().filter(|variant| variant.kind == VariantKind::Bug) {
            let what = format!("{lab} {}", variant.id);
            let search = search(&base(lab, variant.id), 0, BUDGET_STEPS);
            let hit = &search.best().unwrap_or_else(|| panic!("{what}: not found")).hit;
            assert!(hit.run.commands.len() <= SMALL_HIT_COMMANDS, "{what}: {} commands", hit.run.commands.len());
            let run = link::decode(catalog::catalog(), &link::encode(&hit.run).unwrap()).unwrap();
            let mut session = run.open().unwrap();
            session.check_end().unwrap_or_else(|divergence| panic!("{what}: {divergence:?}"));
            assert_eq!(status(&run, session.time_us(), hit.verdict.property), "violated", "{what}");
            let mut control = Run { variant: correct.variant, ..run }.open().unwrap();
            control.seek(session.time_us());
            assert!(control.verdicts().iter().all(|verdict| verdict.status != "violated"), "{what}: correct fails too");
        }
    });
}

#[test]
fn every_correct_variant_survives() {
    each_lab(|lab, _| {
        if let Some(found) = search(&base(lab, "correct"), 0, scaled(lab, 400_000)).best() {
            panic!("{lab}: {:?}\nnetsplit replay '{}'", found.hit.verdict, link::encode(&found.hit.run).unwrap());
        }
    });
}

#[test]
fn a_search_depends_on_its_seed_and_not_on_where_it_pauses() {
    let base = base("raft-log", "correct");
    let mut paused = search(&base, 0, 10_000);
    paused.run(40_000).unwrap();
    assert_eq!(paused.totals(), search(&base, 0, 40_000).totals());
    assert_ne!(paused.totals(), search(&base, 1, 40_000).totals());
}

#[test]
fn shrinking_removes_nodes_settings_and_waiting_but_keeps_what_the_user_set() {
    let free = base("two-phase-commit", "unlocks-early");
    let set = |base: &Run, key, value| {
        let mut run = base.clone();
        run.settings.set(run.entry.info.params, key, value).unwrap();
        run
    };
    let first_hit = |base: &Run| (0..200).find_map(|seed| search::try_seed(base, seed).unwrap().hit).unwrap();
    let fixed = set(&free, "timeout-ms", "151");
    assert_eq!(first_hit(&fixed).shrunk(&free).run.settings, free.settings);
    assert_eq!(first_hit(&fixed).shrunk(&fixed).run.settings, fixed.settings);

    let free = base("raft-election", "fixed-timeout");
    let fixed = set(&free, "nodes", "5");
    assert_eq!(first_hit(&fixed).shrunk(&free).run.to_json()["set"]["nodes"], 3);
    assert_eq!(first_hit(&fixed).shrunk(&fixed).run.settings, fixed.settings);

    let free = base("raft-election", "majority-of-reachable");
    let moves_earlier = |hit: Hit| {
        let shrunk = hit.clone().shrunk(&free);
        let is_new = |at_us| hit.run.commands.iter().all(|stamped| stamped.at_us != at_us);
        shrunk.verdict.time_us < hit.verdict.time_us && shrunk.run.commands.iter().any(|stamped| is_new(stamped.at_us))
    };
    assert!((0..50).filter_map(|seed| search::try_seed(&free, seed).unwrap().hit).any(moves_earlier));
}
