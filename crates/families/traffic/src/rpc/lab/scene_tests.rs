//! The scene at the key moments of each variant.

use lab::cmd;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, step_to_callout, values,
};

use super::{ENTRY, Op, RpcLab};

fn quiet() -> Scenario<RpcLab> {
    Scenario::opening(&ENTRY).set("call-every-ms=0")
}

/// Bob's first reply is lost, and his retry gets through.
fn one_lost_reply() -> Scenario<RpcLab> {
    quiet().commands([
        cmd::cut("n1", "c2").one_way().at_ms(0),
        cmd::request("c2", Op::Add(2, 3)).at_ms(100),
        cmd::heal_all().at_ms(290),
    ])
}

#[test]
fn a_lost_request_and_a_lost_reply_differ_only_at_the_server() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    let (alice, bob) = (card(&session, "c1"), card(&session, "c2"));
    assert_eq!(values(&alice), ["2+3", "waiting"]);
    assert_eq!((values(&alice), &alice.status), (values(&bob), &bob.status));
    assert_eq!(values(&card(&session, "n1"))[..2], ["2+3 not run", "2+3 ran once"]);
    assert_eq!(headline_values(&session), ["2", "1"]);
    assert_eq!(callout_id(&session), "losses-look-alike");
}

#[test]
fn the_first_button_shows_both_losses_whenever_it_is_pressed() {
    for at_ms in (100..700).step_by(70) {
        let presses = (ENTRY.info.guide.actions[0].commands)().into_iter().map(|command| command.at_ms(at_ms));
        let mut session = Scenario::<RpcLab>::opening(&ENTRY).commands(presses).session_at_ms(at_ms);
        step_to_callout(&mut session, "losses-look-alike", (at_ms + 600) * 1_000);
    }
}

#[test]
fn a_retry_runs_again_unless_the_server_deduplicates() {
    let session = one_lost_reply().session_at_ms(520);
    assert_eq!(callout_title(&session), "Bob's 2+3 ran only once.");
    assert_eq!(scene(&session).shelves[0].cells.len(), 1);
    let session = one_lost_reply().set("mode=at-least-once").session_at_ms(520);
    save(&session, "twice");
    assert_eq!(callout_title(&session), "Bob's 2+3 ran twice.");
    assert_eq!(scene(&session).shelves[0].cells.len(), 2);
}

#[test]
fn a_crash_undoes_an_execution_that_is_not_on_disk() {
    let run = quiet().set("disk-sync-ms=500").commands([
        cmd::disk("n1", sim::DiskMode::LoseUnsynced).at_ms(0),
        cmd::request("c1", Op::Add(2, 3)).at_ms(100),
        cmd::crash("n1").at_ms(250),
    ]);
    assert_eq!(values(&card(&run.session_at_ms(240), "n1"))[0], "2+3 ran once");
    let session = run.session_at_ms(260);
    assert_eq!(values(&card(&session, "n1"))[0], "2+3 not run");
    assert!(scene(&session).shelves[0].cells.is_empty());
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("no-timeout", "request-lost"),
        ("retry-without-dedup", "ran-twice"),
        ("error-swallowed", "error-swallowed"),
        ("cache-lost-on-restart", "ran-twice"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        assert_eq!(callout_id(&session), id, "{variant}");
    }
}

#[test]
fn the_scene_fits_under_any_settings() {
    let opening = Scenario::<RpcLab>::opening(&ENTRY);
    save(&opening.session_at_ms(1_560), "busy");
    check(&mut opening.session_at_ms(0), 2_000_000);
    let extreme = opening.set("mode=at-least-once timeout-ms=1 loss-ppm=300000 window=100").commands([
        cmd::request("c1", Op::Add(1_000_000, 1_000_000)).at_ms(10),
        cmd::request("c2", Op::Stream(1_000)).at_ms(10),
        cmd::request("n1", Op::ShutDown).at_ms(600),
        cmd::crash("c3").at_ms(700),
    ]);
    check(&mut extreme.session_at_ms(0), 1_000_000);
}
