//! Overload, failing open and sticky sessions: their figures, checks and scenes.

use check::Status;
use sim::Event;
use testkit::scene::{callout_id, callout_title, card, check, headline_values, save, values};

use super::*;
use crate::load_balancing::oracle::{AFFINITY, QUEUES};

const LATE_CHECKS: &str = "latency-ms=510..520 arrivals-per-s=20";

fn with_sessions(settings: &str) -> Scenario<BalanceLab> {
    scenario().set("latency-ms=10..15 policy=p2c arrivals-per-s=72").set(settings)
}

#[test]
fn overload_suspends_the_queue_check_until_the_load_drops() {
    let mut run = scenario().set("policy=p2c").run_until_ms(2_000);
    assert_eq!(run.status(&QUEUES), Status::Met);
    run.apply(cmd::set(Config::ARRIVALS_PER_S, 240)).run_until_ms(8_000);
    assert_eq!(run.suspension(&QUEUES), Some("requests arrive faster than the servers can handle them"));
    run.apply(cmd::set(Config::ARRIVALS_PER_S, 12)).run_until_ms(9_000);
    assert_eq!((run.status(&QUEUES), run.suspension(&QUEUES)), (Status::Pending, None));
    assert_eq!(run.run_until_ms(20_000).status(&QUEUES), Status::Met);
}

#[test]
fn one_overloaded_server_suspends_the_queue_check() {
    let suspended = |policy: &str| {
        let slow = cmd::request("n3", Op::SetHealth(Health::Slow(10)));
        scenario().set(policy).set("arrivals-per-s=60").at_ms(0, slow).run_until_ms(3_000).suspended()
    };
    assert_eq!(suspended("policy=round-robin"), ["queues-drain"]);
    assert!(suspended("policy=least-connections").is_empty());
}

#[test]
fn violates_queues_drain_when_users_stay_pinned_after_an_outage() {
    let _proof = testkit::must_violate("queues-drain");
    let outage =
        scenario().set("servers=2 arrivals-per-s=30").at_ms(0, cmd::crash("n2")).at_ms(100_000, cmd::restart("n2"));
    assert_eq!(outage.run_until_ms(400_000).status(&QUEUES), Status::Met);
    assert_eq!(outage.set("sessions=sticky").run_until_ms(200_000).violated(), [QUEUES.id]);
}

#[test]
fn violates_queues_drain_by_never_answering() {
    let _proof = testkit::must_violate("queues-drain");
    let run = scenario().mutant_until_ms(1_000, |record, world| {
        replace_sent(record, world, |msg| matches!(msg, Msg::Result { .. }).then_some(Msg::Check(0)));
    });
    assert_eq!(run.violated(), ["queues-drain"]);
}

#[test]
fn failing_open_serves_the_requests_that_late_checks_would_reject() {
    let closed = scenario().set(LATE_CHECKS).run_until_ms(30_000);
    let open = scenario().set(LATE_CHECKS).set("fail-open=on").run_until_ms(30_000);
    // About 600 requests in 30 seconds, of which the last two seconds' are still on their way.
    assert!(closed.metric("rejected") > 500 && closed.metric("served") < 40);
    assert_eq!(open.metrics(["rejected", "failed"]), [0, 0]);
    assert!(open.metric("served") > 520 && open.suspended().is_empty());
    open.assert_no_violation();
}

#[test]
fn failing_open_does_not_help_broken_servers_and_ends_when_one_passes() {
    let set = |node, health| cmd::request(node, Op::SetHealth(health));
    let broken = scenario().set("servers=2 arrivals-per-s=10 fail-open=on");
    let mut run = broken.at_ms(0, set("n2", Health::Fails)).at_ms(0, set("n3", Health::Fails)).run_until_ms(5_000);
    assert_eq!((run.metrics(["served", "rejected"]), run.suspended()), ([0, 0], vec!["health-checks"]));
    let failed = run.apply(set("n2", Health::Works)).run_until_ms(6_100).metric("failed");
    assert_eq!(run.run_until_ms(10_000).assert_no_violation().metric("failed"), failed);
    assert!(failed > 30 && run.metric("served") > 20);
}

#[test]
fn violates_availability_by_not_failing_open() {
    let _proof = testkit::must_violate("availability");
    let mut run = scenario().set(LATE_CHECKS).set("fail-open=on").run_until_ms(3_000);
    run.tamper(|record, world| {
        let rejection = Msg::Response { outcome: Outcome::Rejected };
        replace_sent(record, world, |msg| matches!(msg, Msg::Call(_)).then(|| rejection.clone()));
    });
    assert_eq!(run.run_until_ms(4_000).violated(), ["availability"]);
}

#[test]
fn without_stickiness_five_of_six_returning_users_lose_their_session() {
    let run = with_sessions("sessions=unpinned policy=random").run_until_ms(30_000);
    let returning = run.oracle().servers.iter().map(|server| server.calls - server.sessions).sum::<u64>();
    close(run.metric("sessions-lost"), returning * 5 / 6);
    assert_eq!(run.suspension(&AFFINITY), Some("sessions are not sticky"));
}

#[test]
fn a_crash_loses_a_sixth_of_the_sessions_and_only_hashing_loses_more_at_the_restart() {
    let lost = |settings| {
        let mut run = with_sessions(settings).run_until_ms(30_000);
        assert_eq!((run.metric("sessions-lost"), run.suspension(&AFFINITY)), (0, None));
        let all: u64 = run.oracle().servers.iter().map(|server| server.sessions).sum();
        let at_crash = run.apply(cmd::crash("n3")).run_until_ms(45_000).metric("sessions-lost");
        assert!((all / 7..all / 5).contains(&at_crash), "{at_crash} of {all}");
        run.apply(cmd::restart("n3")).run_until_ms(60_000).assert_no_violation().metric("sessions-lost") - at_crash
    };
    // In 15 seconds two thirds of the users send a request, so 167 × 2/3 move away and 2/3 of those move back.
    let (sticky, hashed) = (lost("sessions=sticky"), lost("sessions=unpinned policy=hash"));
    assert!(sticky == 0 && (50..95).contains(&hashed), "{sticky} and {hashed}");
}

#[test]
fn a_restart_of_the_balancer_loses_the_stick_table() {
    let restarted = with_sessions("sessions=sticky").at_ms(5_000, cmd::crash("n1")).at_ms(5_100, cmd::restart("n1"));
    let run = restarted.run_until_ms(8_000);
    assert_eq!(run.suspension(&AFFINITY), Some("the balancer has lost track of the user's server"));
    run.assert_no_violation();
}

#[test]
fn violates_session_affinity_by_mixing_up_users() {
    let _proof = testkit::must_violate("session-affinity");
    let run = with_sessions("sessions=sticky").mutant_until_ms(1_000, |record, _| {
        if let Event::Deliver { msg: Msg::Request(user), .. } = &mut record.event {
            *user = 1;
        }
    });
    assert_eq!(run.violated(), ["session-affinity"]);
}

#[test]
fn the_stage_shows_failing_open() {
    let outage = scenario().set(LATE_CHECKS).at_ms(5_000, cmd::set(Config::FAIL_OPEN, true));
    let mut session = outage.session_at_ms(4_900);
    assert_eq!(callout_id(&session), "no-healthy-server");
    assert_eq!(headline_values(&session)[1], "100 %");
    check(&mut session, 9_000_000);
    let session = outage.session_at_ms(9_000);
    save(&session, "fail-open");
    assert_eq!(callout_id(&session), "failing-open");
    assert_eq!(card(&session, "n1").status.unwrap().text, "Failing\u{a0}open");
    assert_eq!(headline_values(&session)[1], "0 %");
}

#[test]
fn waiting_requests_do_not_lower_the_response_time() {
    // Every request takes four hops of over half a second.
    let session = scenario().set("latency-ms=510..520 fail-open=on arrivals-per-s=20").session_at_ms(6_000);
    let shown = &headline_values(&session)[0];
    assert!(shown.starts_with("2."), "{shown}");
}

#[test]
fn the_stage_shows_lost_sessions() {
    let crash = with_sessions("sessions=sticky").at_ms(10_000, cmd::crash("n3"));
    let mut session = crash.session_at_ms(9_999);
    let held = values(&card(&session, "n3"))[0].to_owned();
    assert_eq!(headline_values(&session)[0], "0");
    session.seek(10_500_000);
    save(&session, "sessions-lost");
    assert_eq!(callout_title(&session), "Server B lost its sessions in a crash.");
    assert_eq!((&headline_values(&session)[0], values(&card(&session, "n3"))[0]), (&held, "0"));
    check(&mut crash.session_at_ms(9_000), 13_000_000);
    for servers in [1, 6, 100] {
        let mut session =
            with_sessions(&format!("sessions=unpinned unequal=on servers={servers}")).session_at_ms(3_000);
        assert_eq!(callout_id(&session) == "sessions-moved", servers == 6);
        save(&session, &format!("unpinned-{servers}"));
        check(&mut session, 3_500_000);
    }
}
