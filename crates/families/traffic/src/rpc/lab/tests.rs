//! What is promised of calls that are tried again, of a shutdown, and of streams.

use sim::testing::{Bench, Sent, Unsynced};

use super::super::Mode;
use super::*;

/// The metrics of a run in which this is done, at times in ms, played for so many seconds.
fn play(variant: &str, settings: &str, commands: &[(u64, Command<Op>)], until_s: u64) -> [u64; METRICS.len()] {
    let mut run = session::Run { variant: INFO.variant(variant).unwrap(), ..session::Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let Setup { config, cluster, mut oracle, .. } = Setup::<RpcLab>::of(run.config());
    let mut world = World::new(run.seed, config, cluster, &mut oracle);
    let end = (until_s * 1_000, Command::HealAll);
    for (at_ms, command) in commands.iter().chain([&end]) {
        while world.next_event_us().is_some_and(|at_us| at_us <= at_ms * 1_000) {
            world.step(&mut oracle);
        }
        world.command(command, &mut oracle);
    }
    oracle.metrics().try_into().unwrap()
}

const C1: NodeId = NodeId(1);

fn bench(variant: Bugs) -> Bench<Node> {
    Bench::boot(SERVER, 4, Config { mode: Mode::AtMostOnce, bugs: variant, ..Config::default() }).0
}

/// c1 has 2 + 3 added.
fn call(bench: &mut Bench<Node>) -> Vec<Sent<Msg>> {
    let mut sent = bench.message(C1, Msg::Call { id: (0, 1), numbers: (2, 3) }).sent();
    if sent.is_empty() {
        sent = bench.fire(Timer::Execute(bench.node().server().unwrap().came)).sent();
    }
    sent
}

fn executed(bench: &Bench<Node>) -> u64 {
    bench.node().server().unwrap().ledger.executed
}

#[test]
fn a_repeated_call_gets_its_old_answer_even_after_a_restart() {
    let answer = [Sent::durable(C1, Msg::Result { id: (0, 1), sum: 5 })];
    let mut bench = bench(Bugs::default());
    assert_eq!((call(&mut bench), call(&mut bench), executed(&bench)), (answer.to_vec(), answer.to_vec(), 1));
    bench.reboot(Unsynced::Kept);
    assert_eq!((call(&mut bench), executed(&bench)), (answer.to_vec(), 1));
}

#[test]
fn what_a_crash_undoes_was_answered_to_nobody_and_is_done_again() {
    let mut bench = bench(Bugs::default());
    assert!(call(&mut bench)[0].durable);
    bench.reboot(Unsynced::Lost);
    assert_eq!(executed(&bench), 0);
    assert_eq!((call(&mut bench).len(), executed(&bench)), (1, 1));
}

#[test]
fn without_a_cache_on_disk_a_restart_makes_two_of_one() {
    let mut bench = bench(Bugs { cache_lost_on_restart: true, ..Bugs::default() });
    assert_eq!((call(&mut bench).len(), call(&mut bench).len(), executed(&bench)), (1, 1, 1));
    bench.reboot(Unsynced::Kept);
    assert_eq!((call(&mut bench).len(), executed(&bench)), (1, 2));
}

#[test]
fn at_least_once_executes_some_calls_twice_and_at_most_once_none() {
    let counts = |settings: &str| {
        let [answered, timed_out, _, _, twice, unanswered, cached, ..] = play("correct", settings, &[], 60);
        (answered, timed_out, twice, unanswered, cached)
    };
    let (answered, timed_out, twice, ..) = counts("mode=at-least-once loss-ppm=200000");
    assert!(answered > 300 && timed_out > 0 && twice > 50, "{answered}, {timed_out} and {twice}");
    let (answered, timed_out, twice, unanswered, cached) = counts("mode=at-most-once loss-ppm=200000");
    assert!(answered > 300 && timed_out > 0 && cached > 50, "{answered}, {timed_out} and {cached}");
    // Some clients got an error for what was done.
    assert!(twice == 0 && (1..=timed_out).contains(&unanswered), "{twice} and {unanswered}");
    assert_eq!(counts("loss-ppm=0").1, 0);
}

#[test]
fn a_call_that_failed_is_no_zero() {
    let [answered, timed_out, ..] = play("error-swallowed", "loss-ppm=1000000", &[], 10);
    assert!(answered > 5 && timed_out == 0, "each of them 0");
    let [answered, timed_out, ..] = play("correct", "loss-ppm=1000000", &[], 10);
    assert!(answered == 0 && timed_out > 5, "{timed_out}");
}

#[test]
fn a_shutdown_loses_no_call_that_was_begun_and_a_crash_does() {
    let end = |command| play("correct", "loss-ppm=0 timeout-ms=1000 call-every-ms=10", &[(1_000, command)], 2);
    let shut_down = Command::Request { node: SERVER, op: Op::ShutDown };
    let [answered, timed_out, refused, executed, ..] = end(shut_down);
    assert_eq!((answered, timed_out), (executed, 0));
    assert!(refused > 0);
    let [answered, _, refused, executed, ..] = end(Command::Crash(SERVER));
    assert!(refused == 0 && answered <= executed);
}

#[test]
fn a_stream_brings_no_more_than_there_is_room_for() {
    let stream = [(100, Command::Request { node: C1, op: Op::Stream(200) })];
    let most = |settings: &str| play("correct", &format!("call-every-ms=0 {settings}"), &stream, 60)[7];
    assert_eq!((most("window=8"), most("window=1"), most("window=8 loss-ppm=300000")), (8, 1, 8));
    // Without back-pressure they pile up: n1 sends faster than c1 works.
    assert!(most("window=100 loss-ppm=0") > 90);
}
