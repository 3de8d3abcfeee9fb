//! Settings without effect, and what a run's verdicts do not cover.

use view::lens::system::{Query, System};

use super::*;

fn report(scenario: &Scenario<SystemLab>, time_ms: u64) -> System {
    scenario.session_at_ms(time_ms).ask(&Query).unwrap()
}

#[test]
fn each_setting_without_effect_gets_a_warning_with_its_line() {
    for (text, expected) in [
        ("", "line 2: client.C: has no `calls`"),
        ("calls = ['A']; objective = { deadline = '1s' }; [service.A]", "line 5: client.C.objective: checks nothing"),
        (
            "calls = ['A']; objective = { p99 = '1s', deadline = '1s' }; [service.A]",
            "deadline: has no effect without `success`",
        ),
        ("calls = ['A']; [service.A]; [service.B]", "line 6: service.B: no request reaches it"),
        ("calls = ['A.x']; [service.A]; route.x = []; route.y = []", "line 7: service.A.route.y: has no effect"),
        ("calls = ['A']; [service.A]; queue = 5", "queue: has no effect without `workers`"),
        ("calls = ['A']; [service.A]; errors = 1.0", "1.0 means that every request fails"),
        (
            "calls = ['A']; [service.A]; [[event]]; at = '1s'; on = 'A'; down = false; takes = '1s'",
            "line 9: event.down: has no effect",
        ),
        ("calls = ['A']; [queue.A]", "discards its messages"),
        ("calls = [{ to = 'A', backoff = '1s' }]; [service.A]", "backoff: has no effect without `retries`"),
        ("calls = [{ to = 'A', retries = 1, jitter = true }]; [service.A]", "jitter: has no effect without `backoff`"),
        ("calls = [{ to = 'A', timeout = '1s', hedge = '2s' }]; [service.A]", "hedge: has no effect"),
        ("calls = [{ to = 'A', balance = 'random' }]; [service.A]", "balance: has no effect"),
        (
            "calls = ['A']; [service.A]; calls = ['B']; [service.B]; [[event]]; at = '0s'; on = 'C'; cut = 'B'",
            "line 11: event.cut: has no effect",
        ),
        (
            "calls = ['A']; [cache.A]; [[event]]; at = '0s'; until = '1s'; on = 'A'; flush = true",
            "until: has no effect",
        ),
        (
            "calls = ['A']; objective = { success = '99.9%' }; [service.A]",
            "(about 250), so one bad request misses it; use a `window` well over 20 s",
        ),
        ("calls = ['A']; objective = { p99 = '1s', window = '1s' }; [service.A]", "too few requests (about 50)"),
    ] {
        let warnings = report(&system(&format!("[client.C]; rate = 50; {text}")), 0).warnings;
        assert!(matches!(&warnings[..], [warning] if warning.contains(expected)), "{text}: {warnings:?}");
    }
}

#[test]
fn the_examples_have_no_warning() {
    for variant in ENTRY.info.variants {
        assert_eq!(report(&example(variant.id), 0).warnings, [""; 0], "{}", variant.id);
    }
}

#[test]
fn a_run_names_the_events_and_requests_that_it_has_not_judged() {
    let scenario = system(
        "[client.C]; rate = 100; calls = ['A']; objective = { success = '99%' }; [service.A]; takes = '200ms'
        [[event]]; at = '5s'; on = 'A'; down = true",
    );
    assert_eq!(report(&scenario, 4_000).unjudged, ["the run has not reached these events: A at 5 s"]);
    let hanging = report(&scenario, 9_000);
    let open = hanging.components[0].figures.waiting;
    assert!(matches!(&hanging.unjudged[..], [text] if text.contains(&format!("has not judged {open} open requests"))));
    assert_eq!(report(&scenario, 12_000).unjudged, [""; 0]);
    assert_eq!(report(&scenario.set("events=off"), 4_000).unjudged, [""; 0]);
}

#[test]
fn a_violation_names_the_limit_of_the_simulator() {
    let text = "[client.C]; rate = 1500; calls = ['A']; objective = { success = '99%' }; [service.A]; replicas = 50; takes = '1s'";
    let session = system(text).session_at_ms(2_000);
    let limit = "C reached the simulator’s limit of 1176 requests in flight";
    assert!(session.verdicts()[0].reason.as_ref().unwrap().ends_with(limit));
    assert!(session.checks_summary().service.unwrap().text.ends_with(limit));
}
