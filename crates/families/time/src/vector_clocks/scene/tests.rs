//! Tests of the scene at the key moments, in every bug, and at the extremes of the settings.

use lab::cmd;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, save, scene, values,
};

use crate::vector_clocks::lab::VectorClocksLab;
use crate::vector_clocks::{ENTRY, Op};

fn quiet() -> Scenario<VectorClocksLab> {
    Scenario::new(&ENTRY).set("act-every-ms=0 ask-every-ms=0 latency-ms=50")
}

fn write(node: &'static str, value: u64) -> cmd::LabCommand {
    cmd::request(node, Op::Write("balance".into(), value))
}

fn conflict() -> Scenario<VectorClocksLab> {
    quiet().at_ms(10, write("n1", 120)).at_ms(20, write("n2", 70))
}

#[test]
fn the_key_moment_holds_a_reply_back_until_its_photo_arrives() {
    let mut session = key_moment(&ENTRY);
    assert_eq!(callout_title(&session), "Carol holds “nice” back.");
    assert_eq!(headline_values(&session), ["1", "0"]);
    save(&session, "key");

    check(&mut session, 500_000);
    assert_eq!(callout_title(&session), "Carol showed “nice” in causal order.");
    assert_eq!(headline_values(&session), ["0", "0"]);
}

#[test]
fn without_causal_delivery_the_reply_is_shown_too_early() {
    let session = quiet()
        .set("causal-delivery=0")
        .at_ms(0, cmd::delay("n1", "n3", 300))
        .at_ms(10, cmd::request("n1", Op::Post("photo".into())))
        .at_ms(100, cmd::request("n2", Op::Reply("nice".into())))
        .session_at_ms(200);

    assert_eq!(callout_title(&session), "Carol showed “nice” too early.");
    assert_eq!(headline_values(&session), ["1", "0"]);
}

#[test]
fn the_no_causal_delivery_variant_hides_the_causal_delivery_switch() {
    assert_eq!(scene(&quiet().session_at_ms(0)).controls.len(), 2);
    assert_eq!(scene(&quiet().variant("no-causal-delivery").session_at_ms(0)).controls.len(), 1);
}

#[test]
fn siblings_stay_until_a_write_replaces_them() {
    let scenario = conflict().at_ms(200, write("n1", 90));

    let session = scenario.session_at_ms(100);
    assert!(callout_title(&session).ends_with("kept both 120 and 70."));
    assert_eq!(values(&card(&session, "n3")), ["", "120 and 70"]);
    assert_eq!(headline_values(&session), ["0", "1"]);

    let session = scenario.session_at_ms(300);
    assert!(callout_title(&session).ends_with("replaced the siblings with 90."));
    assert_eq!(headline_values(&session), ["0", "0"]);
}

#[test]
fn a_lost_write_counts_once_for_all_replicas() {
    let session = conflict().variant("last-writer-wins").session_at_ms(100);
    assert!(callout_title(&session).ends_with("lost the write of 70."));
    assert_eq!(headline_values(&session), ["0", "1"]);
}

#[test]
fn each_bug_ends_with_its_callout() {
    for (variant, expected) in [
        ("no-causal-delivery", "shown-early"),
        ("last-writer-wins", "lost-to-timestamp"),
        ("version-vectors-without-dots", "write-lost"),
        ("ignores-contexts", "false-sibling"),
        ("prunes-silent", "misleading-vector"),
        ("counter-called-vector-clock", "misleading-vector"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        session.seek(end_us);
        assert_eq!(callout_id(&session), expected, "{variant}");
    }
}

#[test]
fn the_scene_fits_with_any_number_of_processes_and_after_a_restart() {
    for nodes in ["nodes=2", "nodes=3", "nodes=8"] {
        let scenario =
            Scenario::<VectorClocksLab>::opening(&ENTRY).set("act-every-ms=400 ask-every-ms=1000").set(nodes);
        let scenario = scenario.at_ms(400, cmd::crash("n2")).at_ms(700, cmd::restart("n2"));
        check(&mut scenario.session_at_ms(0), 1_200_000);
    }
}

#[test]
fn the_guide_reaches_its_end_at_a_readers_pace() {
    for seed in 1..=6 {
        let mut session = Scenario::<VectorClocksLab>::opening(&ENTRY).seed(seed).session_at_ms(700 * seed);
        for expected in
            ["kept both 120 and 70.", "", "Carol holds “nice” back.", "Carol showed “nice” in causal order."]
        {
            let goal = session.goal();
            for command in &goal.actions[0].1 {
                session.execute(command).unwrap();
            }
            session.advance(session.time_us() + 2_000_000, u32::MAX);

            assert_eq!(session.goal().done.len(), goal.done.len() + 1, "seed {seed}: {}", goal.title);
            assert!(callout_title(&session).ends_with(expected), "seed {seed}: {}", callout_title(&session));
        }
    }
}
