//! Moves leave nothing behind but their commands. This test has its own binary, because it measures the whole heap.

use std::sync::Mutex;

use netsplit_player::{Event, Host, Player, Side};
use peak_alloc::PeakAlloc;
use serde_json::json;
use session::Run;

#[global_allocator]
static HEAP: PeakAlloc = PeakAlloc;

/// Keeps the tests from measuring each other.
static HEAP_LOCK: Mutex<()> = Mutex::new(());

const MOVES: usize = 512;

fn send(player: &mut Player, event: Event) {
    player.handle(Side::First, event, Host::default()).result.unwrap();
}

fn open_raft() -> Player {
    let run = Run::of_opening(catalog::catalog().find("raft-election").unwrap().entry().unwrap()).unwrap();
    let mut player = Player::new(catalog::catalog(), &run).unwrap();
    send(&mut player, Event::GoToStart(Some(1_000_000)));
    player
}

fn cut_or_heal(player: &mut Player, index: usize) {
    let word = if index.is_multiple_of(2) { "cut" } else { "heal" };
    send(player, Event::ExecuteJson(json!({"do": word, "from": "n1", "to": "n2"})));
}

/// Makes moves until the caches are full, and returns the bytes that each further one leaves on the heap.
fn bytes_per_move(make_move: impl Fn(&mut Player, usize)) -> usize {
    let mut player = open_raft();
    let [warm, end] = [0, 1].map(|_| {
        for index in 0..MOVES {
            make_move(&mut player, index);
            // The twin starts, and the timeline is drawn.
            send(&mut player, Event::Frame);
            drop(player.run(Side::First).session().strip());
        }
        HEAP.current_usage()
    });
    end.saturating_sub(warm) / MOVES
}

fn advance(player: &mut Player, by_us: u64) {
    let time_us = player.run(Side::First).session().time_us();
    send(player, Event::Seek(time_us + by_us));
}

#[test]
fn a_move_keeps_only_its_command_and_an_undone_one_nothing() {
    let _lock = HEAP_LOCK.lock();
    let kept = bytes_per_move(|player, index| {
        cut_or_heal(player, index);
        advance(player, 100);
    });
    let undone = bytes_per_move(|player, _| {
        send(player, Event::PauseNode { node: "n1".to_owned(), length_us: 1_000 });
        send(player, Event::Undo);
    });

    println!("{kept} bytes per move, and {undone} per undone one");
    assert!(kept < 1_024, "{kept} bytes");
    assert_eq!(undone, 0);
}

#[test]
fn memory_is_flat_after_500_moves() {
    let _lock = HEAP_LOCK.lock();
    HEAP.reset_peak_usage();
    let baseline = HEAP.current_usage();
    let mut player = open_raft();

    let [early, late] = [0..500, 500..2_000].map(|moves| {
        for index in moves {
            cut_or_heal(&mut player, index);
            advance(&mut player, 100_000);
        }
        HEAP.peak_usage() - baseline
    });

    assert!(late < early + early / 4, "{early} bytes after 500 moves, and {late} after 2,000");
}
