//! The stage: its layout, its callouts, and picking a chunk.

use lab::cmd;
use lab::prelude::{CellState, Content, Scene, Tile};
use testkit::Scenario;
use testkit::scene::{problems, save, scene, title};

use super::{ENTRY, FilesLab, crash, quiet};
use crate::distributed_files::{Config, Op};

fn opening() -> Scenario<FilesLab> {
    Scenario::opening(&ENTRY)
}

/// Checks the layout up to a time, saves a picture, and returns the scene.
fn look(scenario: &Scenario<FilesLab>, at_ms: u64, name: &str) -> Scene {
    let session = scenario.session_at_ms(at_ms);
    save(&session, name);
    assert_eq!(problems(&mut scenario.session_at_ms(0), at_ms * 1_000, 4), [""; 0], "{name}");
    scene(&session)
}

fn tiles(scene: &Scene) -> impl Iterator<Item = &Tile> {
    scene.board.iter().flat_map(|part| if let Content::Graph(graph) = &part.content { &graph.tiles[..] } else { &[] })
}

fn count(scene: &Scene, state: CellState) -> usize {
    tiles(scene).filter(|tile| tile.state == state).count()
}

#[test]
fn a_crash_leaves_hollow_chunks_that_the_survivors_replace() {
    let scenario = crash(opening(), 2_000, &["d2"]);
    assert_eq!(count(&look(&scenario, 700, "opening"), CellState::Plain), 48);
    assert_eq!(title(&look(&scenario, 2_500, "unnoticed")), "d2 is down, but nobody knows yet.");
    let key = look(&scenario, 3_590_000 / 1_000, "key");
    let hollow = count(&key, CellState::Hollow);
    assert!(key.key_moment && hollow > 0);
    assert_eq!(count(&key, CellState::Waiting), 2 * hollow);
    assert_eq!(key.callout.as_ref().unwrap().key.id, "repairing");
    let repaired = look(&scenario, 5_500, "repaired");
    assert_eq!(count(&repaired, CellState::Done), hollow);
    assert_eq!(repaired.callout.as_ref().unwrap().key.id, "repaired");
    assert!(repaired.callout.unwrap().text.contains("data nodes shared the green copies"));
    testkit::scene::check(&mut scenario.session_at_ms(0), 7_500_000);
    let takeover = scenario.at_ms(7_000, cmd::crash("n1"));
    assert_eq!(look(&takeover, 9_900, "takeover").callout.unwrap().key.id, "standby-active");
}

#[test]
fn a_data_node_that_is_cut_off_from_the_name_node_is_taken_for_dead_until_the_link_heals() {
    let scenario = opening().at_ms(2_000, cmd::cut("n1", "d1")).at_ms(6_000, cmd::heal_all());
    let title_at = |time_ms| title(&scene(&scenario.session_at_ms(time_ms))).to_owned();
    assert_ne!(title_at(2_100), "d1 is taken for dead.");
    assert_eq!(title_at(5_000), "d1 is taken for dead.");
    assert_ne!(title_at(7_000), "d1 is taken for dead.");
}

#[test]
fn pressing_a_chunk_highlights_its_replicas() {
    let mut session = opening().session_at_ms(1_500);
    let id = tiles(&scene(&session)).find(|tile| tile.title == "7").unwrap().press.as_ref().unwrap().id;
    for (chunk, highlighted) in [(7, 3), (0, 0)] {
        let effect = format!("{:?}", session.board_effect(id, 0).unwrap());
        assert!(effect.contains("highlight") && effect.contains('7') == (chunk == 7), "{effect}");
        session.apply(&serde_json::json!({"do": "set", "key": "highlight", "value": chunk})).unwrap();
        assert_eq!(count(&scene(&session), CellState::Active), highlighted);
    }
    let scenario = opening().at_ms(1_500, cmd::set(Config::HIGHLIGHT, 7_u64));
    assert_eq!(title(&look(&scenario, 1_600, "highlight")), "Chunk 7 is highlighted.");
}

#[test]
fn each_bug_is_explained() {
    assert_eq!(look(&opening().variant("same-rack"), 1_000, "same-rack").callout.unwrap().key.id, "one-rack");
    let lost = look(&crash(opening().variant("same-rack"), 1_000, &["d1", "d2", "d3"]), 1_500, "rack-lost");
    assert!(count(&lost, CellState::Lost) > 0 && lost.callout.unwrap().key.id == "chunks-lost");
    assert_eq!(look(&opening().variant("short-read"), 1_500, "short-read").callout.unwrap().key.id, "misread");
    let write = opening().set("disk-sync-ms=50..50").variant("acks-after-one");
    let write = write.at_ms(2_000, cmd::request("c1", Op::Write(100)));
    let mut run = write.start();
    run.run_until(4_000, |run| run.metric("chunks") == 17);
    let (at_ms, holder) = (run.time_us() / 1_000 + 1, run.oracle().census.stored(17).first().unwrap());
    let scene = look(&write.at_ms(at_ms, cmd::crash(holder)), at_ms + 1, "acks-after-one");
    assert_eq!(title(&scene), "Chunk 17 has no live replica.");
}

#[test]
fn a_refused_file_is_explained() {
    assert_eq!(look(&opening().set("chunk-bytes=1"), 1_000, "refused").callout.unwrap().key.id, "file-refused");
}

#[test]
fn the_smallest_and_largest_clusters_fit() {
    assert_eq!(look(&quiet("data-nodes=1 file-bytes=0"), 1_000, "smallest").board.len(), 1);
    assert_eq!(tiles(&look(&quiet("file-bytes=2048000"), 1_000, "large-file")).count(), 90);
    assert_eq!(look(&crash(quiet("data-nodes=18 replicas=9"), 1_000, &["d1"]), 2_000, "largest").cards.len(), 21);
}

#[test]
fn the_guide_promises_no_repair_without_a_surviving_replica() {
    let promises_repair = |settings| {
        let mut session = crash(opening().set(settings), 2_000, &["d2"]).session_at_ms(2_000);
        testkit::scene::step_until(&mut session, 6_000_000, |session| session.goal().title == "The heartbeats stopped.")
    };
    assert!(promises_repair("replicas=3") && !promises_repair("replicas=1"));
}
