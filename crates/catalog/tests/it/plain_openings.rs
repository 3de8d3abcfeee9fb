//! A plain opening has real names, few words, and asks its question before the answer.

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
fn only_a_plain_address_gets_the_names_and_settings() {
    for query in ["", "lab=raft-log&theme=dark", "lab=quorum&utm_source=x", "lab=hash-ring&lens=checks"] {
        assert_eq!(run_at(query).to_json()["names"]["n1"], "Paris", "{query}");
    }
    for query in ["embed=1", "seed=1", "t=1s", "paused=1", "set.nodes=3", "name.n2=A", "chrome=none", "tour=x", "do=[]"]
    {
        assert!(run_at(query).to_json()["names"]["n1"].is_null(), "{query}");
        assert!(run_at(&format!("lab=gossip&{query}")).to_json()["set"]["quiet-start"].is_null(), "{query}");
    }
}

#[test]
fn another_variant_keeps_the_names_and_does_not_wait_for_the_guide() {
    let changed = |query| {
        let run = run_at(query);
        let variant = &run.entry.info.variants[1];
        run.with_variant(variant).to_json()
    };
    assert_eq!(changed("")["names"]["n1"], "Paris");
    assert_eq!(changed("lab=gossip")["set"]["quiet-start"], "off");
    assert_eq!(changed("lab=cap&set.customer-every-ms=77")["set"]["customer-every-ms"], 77);
}

#[test]
fn the_first_picture_has_the_names_and_an_embeds_poster_has_none() {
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
