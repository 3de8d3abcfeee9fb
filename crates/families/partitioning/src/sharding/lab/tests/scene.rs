//! The scene at its key moments, and the gestures on the key space.

use lab::cmd;
use lab::prelude::{Bar, CellState, Content, Ranges};
use session::Session;
use testkit::Scenario;
use testkit::scene::{act_on_board, callout_id, callout_title, key_moment, play_ms, problems, save, scene};

use super::{ENTRY, ShardingLab, ask, sharding};
use crate::sharding::scene::{FEWER, MORE, SCAN};
use crate::sharding::{Config, KeyPattern, Op};

fn watched() -> Scenario<ShardingLab> {
    Scenario::of_story(&ENTRY)
}

fn ranges(session: &Session) -> Ranges {
    let Content::Ranges(ranges) = scene(session).board.remove(0).content else { panic!("no key space") };
    ranges
}

fn bars(session: &Session) -> Vec<Bar> {
    ranges(session).rows.remove(0).bars
}

/// Saves the picture, and checks the scene from there on.
#[track_caller]
fn check(session: &mut Session, name: &str, time_ms: u64) {
    save(session, name);
    assert_eq!(problems(session, session.time_us() + time_ms * 1_000, 6), [""; 0], "{name}");
}

#[test]
fn timestamp_keys_heat_the_last_shard() {
    let scenario = watched().at_ms(2_000, cmd::set(Config::KEY_PATTERN, KeyPattern::Timestamp));
    let mut session = scenario.session_at_ms(1_900);
    assert!(callout_title(&session).is_empty() && ranges(&session).heat.iter().all(|&heat| heat < 700));
    check(&mut session, "opening", 1_600);
    assert_eq!(
        (callout_title(&session).as_str(), scene(&session).headlines[0].value.as_str()),
        ("S4 takes every write.", "100 %")
    );
    assert!(scene(&session).key_moment && ranges(&session).heat.last() == Some(&1_000));
    check(&mut session, "key", 1_000);

    let mut session = key_moment(&ENTRY);
    for time_us in [4_590_000, 4_800_000] {
        session.seek(time_us);
        assert_eq!(callout_title(&session), "S4 takes every write.");
    }
}

#[test]
fn a_new_strategy_moves_no_keys_of_a_single_shard() {
    let scenario = watched().set("shards=1").at_ms(2_000, cmd::set_text("strategy", "hash-range"));
    let callout = scene(&scenario.session_at_ms(3_200)).callout.unwrap();
    assert_eq!(callout.text, "A single shard owns every key, whatever the strategy.");
}

#[test]
fn dragging_a_boundary_moves_keys_while_writes_continue() {
    let mut session = watched().session_at_ms(2_000);
    let drag = bars(&session).remove(0).drag.unwrap();
    assert_eq!((drag.min, drag.max), (10, 490));
    act_on_board(&mut session, drag.id, 450);
    play_ms(&mut session, 340);
    let moving = bars(&session).remove(1);
    assert_eq!(
        (moving.text.as_str(), moving.state, moving.drag.map(|it| it.id)),
        ("S2 to S1", CellState::Pending, Some(drag.id))
    );
    check(&mut session, "copy", 360);
    assert_eq!(callout_id(&session), "handing-over");
    check(&mut session, "handover", 600);
    assert_eq!(
        (callout_title(&session).as_str(), bars(&session)[0].high.1),
        ("Switched: 20 % of the keys moved.", 450)
    );
    save(&session, "switched");
}

#[test]
fn the_buttons_scan_and_change_the_number_of_shards() {
    let mut session = watched().set("strategy=hash-range").session_at_ms(2_000);
    for (id, shards) in [(MORE, 5), (FEWER, 4)] {
        act_on_board(&mut session, id, 0);
        play_ms(&mut session, 1_600);
        assert_eq!(bars(&session).len(), shards);
    }
    act_on_board(&mut session, SCAN, 0);
    play_ms(&mut session, 40);
    assert_eq!(callout_title(&session), "The scan asked 4 of 4 shards.");
    assert!(bars(&session).iter().all(|bar| bar.state == CellState::Active));
    check(&mut session, "scan", 300);
}

#[test]
fn a_stale_read_is_explained() {
    let scenario = watched().variant("reads-during-move").at_ms(2_000, ask(Op::MoveBoundary(1, 450)));
    let mut session = scenario.at_ms(2_010, ask(Op::Get(300))).session_at_ms(2_250);
    assert_eq!(callout_id(&session), "key-missing");
    check(&mut session, "bug", 1_000);
}

#[test]
fn the_scene_fits_the_smallest_and_largest_settings() {
    check(&mut sharding("shards=1 servers=1 keys=0").session_at_ms(100), "smallest", 500);
    let mut wide = watched().set("shards=100 strategy=hash-range scan-every-ms=100").session_at_ms(3_050);
    assert_eq!((bars(&wide).len(), callout_id(&wide)), (100, "slow-scans"));
    check(&mut wide, "hundred", 500);
    let largest = sharding("shards=100 servers=8 strategy=tokens").at_ms(400, ask(Op::Reshard(3)));
    check(&mut largest.at_ms(450, cmd::crash("n2")).session_at_ms(500), "largest", 500);
}

#[test]
fn the_guide_splits_one_server_into_four_shards_then_heats_and_cools_one() {
    let mut session = session::Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.go_to_opening();
    assert_eq!((bars(&session).len(), scene(&session).wires.len()), (1, 1));

    for (step, busiest) in [25..=55, 100..=100, 25..=55].into_iter().enumerate() {
        session.execute_all(&session.goal().actions[0].1).unwrap();
        play_ms(&mut session, 2_000);
        assert_eq!(session.goal().done.len(), step + 1);
        assert!(busiest.contains(&scene(&session).headlines[0].figure().unwrap()), "step {step}");
    }
}

#[test]
fn a_write_has_the_color_of_its_shard_and_its_wire() {
    let session = watched().session_at_ms(2_000);
    let wires = scene(&session).wires;
    let shard_hues: Vec<_> = bars(&session).iter().map(|bar| bar.hue).collect();
    assert_eq!(wires.iter().map(|wire| wire.hue).collect::<Vec<_>>(), shard_hues);

    let requests: Vec<_> = session.stage().messages.into_iter().filter(|message| message.from == 0).collect();
    assert!(!requests.is_empty());
    for request in requests {
        assert_eq!(request.hue, shard_hues[request.to - 1]);
    }
}
