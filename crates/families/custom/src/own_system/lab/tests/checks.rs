//! The objectives and the accounting fail when they should.

use lab::cmd;
use sim::{Event, Outcome};

use super::*;
use crate::own_system::oracle::{ENDS_ONCE, WITHIN_LIMITS};
use crate::own_system::{Msg, Note};

const JUDGED: &str =
    "[client.C]; rate = 100; calls = ['S']; objective = { success = '99%', p99 = '100ms' }; [service.S]";

#[test]
fn errors_break_the_success_objective_alone() {
    let _proof = testkit::must_violate("c1-success");
    assert_eq!(system(&format!("{JUDGED}; errors = '5%'")).run_until_ms(10_000).violated(), ["c1-success"]);
    system(&format!("{JUDGED}; errors = '0.1%'")).run_until_ms(10_000).assert_no_violation();
}

#[test]
fn slow_answers_break_the_latency_objective_alone() {
    let _proof = testkit::must_violate("c1-p99");
    assert_eq!(system(&format!("{JUDGED}; takes = '~50ms'")).run_until_ms(10_000).violated(), ["c1-p99"]);
    system(&format!("{JUDGED}; takes = '~10ms'")).run_until_ms(10_000).assert_no_violation();
}

#[test]
fn requests_that_hang_count_once_and_a_fault_suspends_nothing() {
    let mut run = system(JUDGED).at_ms(1_000, cmd::crash("n1")).at_ms(2_000, cmd::restart("n1")).run_until_ms(7_000);
    assert_eq!(run.violated(), ["c1-success", "c1-p99"]);
    assert_eq!(run.run_until_ms(13_000).metric("objectives-missed"), 0);
}

#[test]
fn a_hang_breaks_the_success_objective_at_the_deadline_however_long_the_window() {
    let violated = |deadline: &str| {
        let text = format!(
            "[client.C]; rate = 50; calls = ['S']; objective = {{ success = '99%', window = '60s'{deadline} }}; [service.S]"
        );
        system(&text).at_ms(1_000, cmd::crash("n1")).run_until_ms(10_000).violated().len()
    };
    assert_eq!([violated(""), violated(", deadline = '20s'")], [1, 0]);
}

#[test]
fn a_request_that_ends_twice_or_never_is_caught() {
    let _proof = testkit::must_violate("ends-once");
    for copies in [0, 2] {
        let mut run = system("[client.C]; rate = 100").start();
        run.tamper(move |record, _| {
            if let Some(index) =
                record.outcomes.iter().position(|outcome| matches!(outcome, Outcome::Noted(Note::Ended(..))))
            {
                let ended = record.outcomes.remove(index);
                record.outcomes.extend(vec![ended; copies]);
            }
        });
        assert_eq!(run.run_until_ms(1_000).violated(), [ENDS_ONCE.id]);
    }
}

#[test]
fn a_server_that_takes_more_than_it_may_is_caught() {
    let _proof = testkit::must_violate("within-limits");
    let mut run =
        system("[client.C]; rate = 100; calls = ['S']; [service.S]; workers = 1; queue = 1; takes = '1s'").start();
    run.tamper(|record, _| {
        if matches!(record.event, Event::Deliver { msg: Msg::Request { .. }, .. }) {
            record.outcomes.clear();
        }
    });
    assert!(run.run_until_ms(200).violated().contains(&WITHIN_LIMITS.id));
}
