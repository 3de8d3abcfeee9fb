//! The scene at its key moments, and its layout at the smallest and largest settings.

use lab::cmd;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, problems, save, scene, values,
};

use super::super::lab::GossipLab;
use super::super::{Config, ENTRY, Op};

const DIED_OUT: &str = "The rumor died out.";
const REACHED_ALL: &str = "The rumor reached every node.";

fn watched() -> Scenario<GossipLab> {
    Scenario::of_story(&ENTRY).set("nodes=100 quiet-start=off rumour=coin")
}

fn small(settings: &str) -> Scenario<GossipLab> {
    Scenario::new(&ENTRY).set("synchronous=on gossip-every-ms=1000 latency-ms=400").set(settings)
}

#[test]
fn the_opening_rumor_dies_out_and_the_stage_marks_the_missed_nodes() {
    let mut session = watched().session_at_ms(2_550);
    save(&session, "opening");
    assert_eq!((callout_title(&session), &*headline_values(&session)[1]), (String::new(), "4"));

    session.seek(10_000_000);
    save(&session, "key");
    assert_eq!(callout_title(&session), DIED_OUT);
    let colored = session.stage().nodes.iter().filter(|node| node.hue.is_some()).count();
    assert!((70..95).contains(&colored), "{colored}");
    let headlines = headline_values(&session);
    assert_eq!(headlines[0], format!("{colored}/100"));
    assert!(scene(&session).headlines[0].warning);
    assert_eq!(scene(&session).cards.iter().filter(|card| card.status.is_some()).count(), 100 - colored);

    assert_eq!(problems(&mut session, 12_000_000, 1), [""; 0]);
    assert_eq!(headline_values(&session), headlines, "the count of rounds has stopped");
    assert_eq!(callout_title(&key_moment(&ENTRY)), DIED_OUT);
}

#[test]
fn a_new_rumor_starts_from_one_node_and_anti_entropy_completes_it() {
    let scenario = watched().at_ms(10_000, cmd::request("n4", Op::Write));
    let mut session = scenario.at_ms(20_000, cmd::set(Config::ANTI_ENTROPY_EVERY_MS, 2_000)).session_at_ms(10_001);
    assert_eq!(headline_values(&session), ["1/100", "0"]);
    assert_eq!(session.stage().nodes.iter().filter(|node| node.hue.is_some()).count(), 1);

    session.seek(14_550_000);
    save(&session, "spreading");
    session.seek(26_000_000);
    assert_eq!(callout_title(&session), REACHED_ALL);
    save(&session, "complete");
}

#[test]
fn each_node_shows_the_round_in_which_it_got_the_rumor() {
    let scenario = small("nodes=2").at_ms(2_500, cmd::request("n2", Op::Write));
    let mut session = scenario.session_at_ms(2_600);
    assert_eq!(values(&card(&session, "n1")), ["old v1"]);

    session.seek(3_500_000);
    assert_eq!(values(&card(&session, "n1")), ["v2 in round 1"]);
    assert_eq!(headline_values(&session), ["2/2", "1"]);
    check(&mut session, 5_000_000);
}

#[test]
fn a_write_that_loses_and_a_rumor_on_a_crashed_node_are_explained() {
    let first = || small("nodes=3").at_ms(100, cmd::request("n1", Op::Write));
    let outranked = first().at_ms(200, cmd::request("n2", Op::Write)).session_at_ms(300);
    assert_eq!(callout_id(&outranked), "outranked");

    let crashed = first().at_ms(500, cmd::crash("n1")).session_at_ms(600);
    assert_eq!(callout_title(&crashed), "No running node has the rumor.");
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, id) in
        [("blind-overwrite", "overwritten"), ("holds-lock-while-calling", "deadlock"), ("no-suspicion", "false-death")]
    {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        assert_eq!(problems(&mut session, end_us, 4), [""; 0], "{variant}");
        assert_eq!(callout_id(&session), id);
        save(&session, variant);
    }
}

#[test]
fn an_added_node_is_counted_and_hears_the_rumor() {
    let mut session = small("nodes=4").at_ms(500, cmd::add_node("n5")).session_at_ms(15_000);
    assert_eq!((callout_title(&session), &*headline_values(&session)[0]), (REACHED_ALL.to_owned(), "5/5"));
    assert_eq!(problems(&mut session, 16_000_000, 1), [""; 0]);
}

#[test]
fn clusters_of_9_to_200_nodes_fit_the_stage() {
    for settings in ["nodes=9 topology=square", "nodes=12 mode=pull swim=on", "nodes=13", "nodes=32", "nodes=200"] {
        let mut session = small(settings).at_ms(1_500, cmd::crash("n2")).session_at_ms(0);
        assert_eq!(problems(&mut session, 2_200_000, 1), [""; 0], "{settings}");
    }
}
