//! A plain opening has real names, few words, and asks its question before the answer.

use lab::input::params::Setting;
use lab::runtime::summary::Severity;
use render::{Arranger, Viewport};
use serde_json::json;
use session::{Run, Session, picture};
use testkit::scene::{headline_values, problems, scene};
use view::Theme;

const LAPTOP: (f64, f64) = (1_334.0, 410.0);

fn run_at(query: &str) -> Run {
    let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let query: Vec<_> = pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).collect();
    catalog::address::read(&query, "").read_run().unwrap()
}

fn opened(lab: &str) -> Session {
    let mut session = run_at(&format!("lab={lab}")).open().unwrap().with_display_names();
    session.go_to_opening();
    session
}

#[test]
fn only_an_address_that_describes_no_run_gets_the_names() {
    for query in ["", "lab=raft-log&theme=dark", "lab=quorum&utm_source=x", "lab=hash-ring&lens=checks", "embed=1"] {
        assert_eq!(run_at(query).to_json()["names"]["n1"], "Paris", "{query}");
    }
    for query in ["seed=1", "t=1s", "paused=1", "set.nodes=3", "name.n2=A", "tour=x", "do=[]"] {
        assert!(run_at(query).to_json()["names"]["n1"].is_null(), "{query}");
    }
}

#[test]
fn the_page_embeds_and_talks_open_a_lab_with_the_same_settings() {
    for entry in crate::systems::entries() {
        let opening = Run::of_opening(entry).unwrap().settings;
        for query in ["", "embed=1", "present=1", "chrome=none", "seed=7", "paused=1", "embed=1&t=1s"] {
            assert_eq!(run_at(&format!("lab={}&{query}", entry.info.id)).settings, opening, "{query}");
        }
    }
}

#[test]
fn a_variant_brings_its_own_settings_and_keeps_those_of_the_user() {
    let mut replaced = 0;
    for entry in crate::systems::entries() {
        let opening = Run::of_opening(entry).unwrap();
        for variant in entry.info.variants {
            for &(key, own) in variant.overrides {
                let param = entry.info.params.iter().find(|param| param.key == key).unwrap();
                let value = |run: Run| run.with_variant(variant).settings.get(variant.overrides, param);
                assert_eq!(value(opening.clone()), own, "{} {}: {key}", entry.info.id, variant.id);
                replaced += usize::from(opening.settings.has(param));

                let is_at_max = opening.settings.get(&[], param).low == param.max;
                let chosen = Setting::number(if is_at_max { param.min } else { param.max });
                let mut changed = opening.clone();
                changed.settings.put(param, chosen);
                assert_eq!(value(changed), chosen, "{} {}: {key}", entry.info.id, variant.id);
            }
        }
    }
    assert!(replaced > 0);
}

#[test]
fn a_bug_gets_the_settings_that_the_guide_holds_back() {
    for entry in crate::systems::entries() {
        let opening = Run::of_opening(entry).unwrap();
        for &(key, value) in entry.info.guide.holds_back {
            let param = entry.info.params.iter().find(|param| param.key == key).unwrap();
            let wanted = param.parse(value).unwrap();
            assert_ne!(opening.settings.get(&[], param), wanted, "{}: {key}", entry.info.id);

            for bug in entry.info.variants[1..].iter().filter(|it| it.overrides.iter().all(|(own, _)| *own != key)) {
                assert_eq!(opening.clone().with_variant(bug).settings.get(&[], param), wanted, "{}: {key}", bug.id);
            }
        }
    }
    let gossip = run_at("lab=gossip");
    let bug = &gossip.entry.info.variants[1];
    assert_eq!(gossip.with_variant(bug).to_json()["set"]["quiet-start"], "off");
}

#[test]
fn the_first_picture_has_the_names_and_that_of_an_authored_run_has_none() {
    let entry = run_at("").entry;
    assert!(picture::plain_opening(entry, Theme::Light).unwrap().contains("Paris"));
    assert!(!picture::opening(entry, Theme::Light).unwrap().contains("Paris"));
}

#[test]
fn the_names_fit_the_stage() {
    for lab in ["raft-election", "raft-log", "quorum"] {
        assert_eq!(problems(&mut opened(lab), 400_000, 2), [""; 0], "{lab}");
    }
}

#[test]
fn a_server_that_joins_the_ring_gets_a_name() {
    let mut session = opened("hash-ring");
    session.execute_all(&session.goal().actions[0].1).unwrap();
    assert_eq!(session.stage().nodes.last().unwrap().short_name(), "Rome");
}

#[test]
fn gossip_waits_for_a_rumor_at_the_selected_node_even_after_a_partition() {
    let mut session = opened("gossip");
    session.seek(5_000_000);
    assert_eq!(headline_values(&session), ["0/100", "0"]);
    assert!(!scene(&session).headlines[0].warning);
    assert!(session.checks_summary().lines().all(|line| line.severity == Severity::Ok));
    let ids: Vec<_> = session.stage().nodes.into_iter().map(|node| node.id).collect();
    session.apply(&json!({"do": "partition", "groups": [ids[..50], ids[50..]]})).unwrap();
    session.execute_all(&session.goal_with_selection(Some("n77")).actions[0].1).unwrap();
    assert!(!session.is_free_play());
    assert_eq!(session.stage().nodes[76].label, "v1 by n77");
}

#[test]
fn the_clock_labs_open_with_at_most_85_words() {
    for lab in ["clocks", "vector-clocks", "physical-clocks"] {
        let mut session = opened(lab);
        for time_us in [session.time_us(), 3_000_000] {
            session.seek(time_us);
            let svg = if scene(&session).conversation.is_some() {
                picture::diagram(&session, time_us as f64, Theme::Light, Some(LAPTOP))
            } else {
                // On the page, the callout and the headlines stand above the picture.
                let mut stage = session.stage();
                let scene = stage.scene.as_mut().unwrap();
                (scene.callout, scene.headlines) = (None, Vec::new());
                render::output::svg::picture(
                    stage,
                    Viewport::new(LAPTOP.0, LAPTOP.1),
                    render::output::svg::Caption::Hidden,
                    time_us as f64,
                    Theme::Light,
                    "",
                )
            };
            let texts = svg.split("</text>").filter_map(|part| part.rsplit('>').next());
            let words: Vec<_> = texts.flat_map(str::split_whitespace).collect();
            assert!((20..=85).contains(&words.len()), "{lab} has {}: {words:?}", words.len());
        }
    }
}

#[test]
fn the_chain_reads_left_to_right_on_a_laptop() {
    for width in [LAPTOP.0, 1_030.0] {
        let layout =
            Arranger::default().arrange(&mut opened("chain").stage(), Viewport::page(width, LAPTOP.1)).unwrap();
        assert!((0..3).all(|node| layout.slot(node).right() < layout.slot(node + 1).x), "{width}");
    }
}
