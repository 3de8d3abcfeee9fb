//! Every record names the step that caused it.

use std::collections::BTreeMap;

use proptest::prelude::*;
use sim::{Command, Event, MessageId, Outcome, Record};

use crate::plans::{SPAN_US, plan, proptest_cases};
use crate::toy::{N1, N2, Op, Toy, busy, quiet, request};

/// Checks that a record's cause is the earlier step that sent its message, set its timer or issued its write.
///
/// `sent_in` maps each message to the step in which it left its sender.
fn check_cause(
    record: &Record<Toy>,
    log: &[Record<Toy>],
    sent_in: &BTreeMap<MessageId, u64>,
) -> Result<(), TestCaseError> {
    if matches!(record.event, Event::Boot(_) | Event::Command(_)) {
        prop_assert_eq!(record.cause, None);
        return Ok(());
    }

    let step = record.step;
    let Some(cause) = record.cause else {
        return Err(TestCaseError::fail(format!("step {step} has no cause: {:?}", record.event)));
    };
    prop_assert!(cause < step, "step {} is caused by step {}", step, cause);

    let origin = &log[cause as usize - 1];
    prop_assert_eq!(origin.step, cause);

    match &record.event {
        Event::Deliver { id, .. } | Event::Vanish { id, .. } => {
            // A durable message, or a duplicate made by a command, leaves in a later step than its cause.
            let sent_step = sent_in[id];
            let waited = origin.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Waiting));
            let duplicated = matches!(&log[sent_step as usize - 1].event, Event::Command(Command::Message { .. }));
            prop_assert!(sent_step == cause || ((waited || duplicated) && cause < sent_step && sent_step < step));
            prop_assert_eq!(origin.event.node(), Some(id.from));
        }
        Event::Timer { node, timer } => {
            let sets_timer =
                |outcome: &Outcome<_>| matches!(outcome, Outcome::TimerSet { timer: set, .. } if set == timer);
            prop_assert_eq!(origin.event.node(), Some(*node));
            prop_assert!(origin.outcomes.iter().any(sets_timer));
        }
        Event::Synced(node) => {
            let wrote = origin.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Wrote { .. }));
            prop_assert_eq!(origin.event.node(), Some(*node));
            prop_assert!(wrote);
        }
        Event::Boot(_) | Event::Command(_) => unreachable!("handled above"),
    }
    Ok(())
}

proptest! {
    #![proptest_config(proptest_cases(60))]

    #[test]
    fn every_event_is_caused_by_the_earlier_step_that_scheduled_it(seed: u64, plan in plan()) {
        let run = busy(seed).run(&plan, 2 * SPAN_US);

        let mut sent_in = BTreeMap::new();
        for record in &run.log {
            check_cause(record, &run.log, &sent_in)?;
            for outcome in &record.outcomes {
                if let Outcome::Sent { id, .. } = outcome {
                    prop_assert!(sent_in.insert(*id, record.step).is_none(), "{:?} is sent twice", id);
                }
            }
        }
    }
}

#[test]
fn a_delivery_is_caused_by_the_step_that_sent_it() {
    let run = quiet().run(&[request(5, N1, Op::Send { to: N2, n: 1 })], 10_000);
    let step = |find: fn(&Event<_>) -> bool| run.log.iter().find(|record| find(&record.event)).unwrap();
    let command = step(|event| matches!(event, Event::Command(_)));
    let ping = step(|event| matches!(event, Event::Deliver { id, .. } if id.from == N1));
    let pong = step(|event| matches!(event, Event::Deliver { id, .. } if id.from == N2));
    assert_eq!((ping.cause, pong.cause), (Some(command.step), Some(ping.step)));
}

#[test]
fn durable_messages_syncs_and_timers_are_caused_by_the_step_that_emitted_them() {
    let plan = [
        request(5, N1, Op::Save(1)),
        request(6, N1, Op::SendDurable { to: N2, n: 1 }),
        request(7, N1, Op::Alarm { name: 1, after_us: 500 }),
    ];

    let run = quiet().run(&plan, 10_000);
    let step_at = |time_us: u64| run.log.iter().find(|record| record.time_us == time_us).unwrap().step;
    let ping = run.log.iter().find(|record| matches!(record.event, Event::Deliver { .. })).unwrap();
    assert_eq!((ping.time_us, ping.cause), (1_105, Some(step_at(6))), "the cause is the request, not the sync");

    let synced = run.log.iter().find(|record| matches!(record.event, Event::Synced(_))).unwrap();
    assert_eq!((synced.time_us, synced.cause), (105, Some(step_at(5))));

    let alarm = run.log.iter().find(|record| matches!(record.event, Event::Timer { .. })).unwrap();
    assert_eq!((alarm.time_us, alarm.cause), (507, Some(step_at(7))));
}
