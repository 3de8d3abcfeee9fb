//! Consumers that poll too slowly.

use super::*;

const FIGURES: [&str; 4] = ["evictions", "expired-sessions", "delivered", "redelivered"];

#[test]
fn a_slow_consumer_is_evicted_while_its_heartbeats_are_on_time() {
    assert_eq!(slow_batch("").run_until_ms(3_499).metrics(FIGURES), [0, 0, 2, 0]);
    let run = slow_batch("").run_until_ms(4_600);
    assert_eq!((run.metrics(FIGURES), run.metric("rebalances")), ([1, 0, 3, 1], 1));
    run.assert_no_violation();
}

#[test]
fn a_lone_slow_consumer_repeats_its_batch_forever() {
    let run = slow_batch("consumers=1").at_ms(1_500, publish("finn", 4)).run_until_ms(41_500);
    assert_eq!((run.metrics(FIGURES), run.metric("lag")), ([10, 0, 4, 36], 4));
    run.assert_no_violation();
}

#[test]
fn smaller_batches_or_a_longer_interval_prevent_the_eviction() {
    for settings in ["max-poll-records=2", "max-poll-interval-ms=4500", "max-poll-interval-ms=0"] {
        assert_eq!(slow_batch(settings).run_until_ms(20_000).metrics(FIGURES), [0, 0, 4, 0], "{settings}");
    }
}

#[test]
fn a_group_still_has_to_get_every_message_after_an_eviction() {
    let evicted = slow_batch("").variant("commits-before-work").at_ms(3_600, cmd::crash("c1"));
    assert_eq!(evicted.run_until_ms(60_000).violated(), ["every-group-gets-all"]);
}
