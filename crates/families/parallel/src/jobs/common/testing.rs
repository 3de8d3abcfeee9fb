//! Checks that the tests of several job labs share.

use lab::prelude::*;
use testkit::Scenario;

/// Checks that a crash fails the job, and that a restart serves the next.
pub fn check_crash_and_restart<L: Lab>(entry: &'static Entry) {
    let run =
        Scenario::<L>::new(entry).at_ms(100, cmd::crash("n1")).at_ms(200, cmd::restart("n1")).run_until_ms(10_000);
    let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
    assert_eq!((figures, run.service_text().as_str()), ([1, 1, 0], "Serving again: 1 of 2 jobs have succeeded so far"));
}

/// Checks that a paused job is reported.
pub fn check_pause<L: Lab>(entry: &'static Entry) {
    let run = Scenario::<L>::new(entry).at_ms(100, cmd::pause("n1")).run_until_ms(10_000);
    let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
    assert_eq!((figures, run.service_text().as_str()), ([0, 0, 1], "No job has succeeded for 10 s: n1 is paused"));
}

/// Checks that each of the guide's two buttons works early, late, twice, and with its setting already chosen.
pub fn check_buttons<L: Lab>(entry: &'static Entry) {
    for (settings, pressed_ms) in [("workers=4", 1), ("workers=4", 9_000), ("workers=16", 9_000)] {
        let mut session = Scenario::<L>::new(entry).set(settings).session_at_ms(pressed_ms);
        for done in 1..=2 {
            let commands = session.goal().actions[0].1.clone();
            for _ in 0..2 {
                assert!(commands.iter().any(|command| session.has_effect(command)), "{settings}");
                for command in &commands {
                    session.execute(command).unwrap();
                }
                session.seek(session.time_us() + 100_000);
            }
            assert_eq!(session.goal().done.len(), done - 1, "{settings}");
            session.seek(session.time_us() + 1_000_000);
            assert_eq!(session.goal().done.len(), done, "{settings}");
        }
    }
}
