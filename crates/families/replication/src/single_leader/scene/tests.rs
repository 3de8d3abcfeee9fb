//! The single-leader scene at its key moments.

use lab::cmd;
use lab::prelude::CellState;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, card, check, headline_values, key_moment, message_labels, save, scene, step_to_callout,
    step_until,
};

use crate::single_leader::lab::ReplicationLab;
use crate::single_leader::{Config, ENTRY, Mode};

fn opening() -> Scenario<ReplicationLab> {
    Scenario::opening(&ENTRY)
}

/// The names of a server's posts that are in this state.
fn cells(session: &Session, server: usize, state: CellState) -> Vec<String> {
    let cells = scene(session).shelves.remove(server).cells;
    cells.into_iter().filter(|cell| cell.state == state).map(|cell| cell.text).collect()
}

#[test]
fn the_lab_opens_with_posts_at_risk() {
    let session = opening().session_at_opening();
    save(&session, "single-leader-opening");
    let at_risk = cells(&session, 0, CellState::AtRisk);
    assert!(at_risk.len() >= 2, "{at_risk:?}");
    assert_eq!(headline_values(&session)[0], at_risk.len().to_string());
    assert!(scene(&session).shelves[1..].iter().all(|shelf| shelf.gap.is_some()));
}

#[test]
fn the_posts_at_risk_in_a_crash_are_the_ones_that_the_failover_loses() {
    let mut session = key_moment(&ENTRY);
    save(&session, "single-leader-key");
    let at_risk = cells(&session, 0, CellState::AtRisk);
    assert_eq!(callout_id(&session), "posts-at-risk");
    assert!(card(&session, "m1").status.unwrap().text.starts_with("Failover in"));

    assert!(step_until(&mut session, 3_000_000, |it| scene(it).key_moment));
    assert!(message_labels(&session).contains(&"take over".to_owned()));
    session.seek(session.time_us() + 100_000);
    save(&session, "single-leader-lost");
    assert!(!scene(&session).key_moment);
    assert_eq!(callout_id(&session), "posts-lost");
    assert_eq!(cells(&session, 0, CellState::Lost), at_risk);
    assert_eq!(session.metrics()["lost-after-failover"], at_risk.len());
    assert_eq!(headline_values(&session)[0], at_risk.len().to_string());
    assert!(!card(&session, "n1").token.unwrap().valid);
}

#[test]
fn the_first_button_loses_a_post_within_ten_seconds() {
    let limit_ms = (10_000.0 * ENTRY.info.opening.speed) as u64;
    let loses_nothing = |&time_ms: &u64| {
        opening().at_ms(time_ms, cmd::crash("n1")).run_until_ms(time_ms + limit_ms).metric("lost-after-failover") == 0
    };
    let missed: Vec<u64> = (1_500..10_000).step_by(83).filter(loses_nothing).collect();
    assert!(missed.is_empty(), "pressed at {missed:?} ms");
}

#[test]
fn a_semi_synchronous_primary_has_nothing_at_risk() {
    let mut session = opening().set("mode=semi-sync").at_ms(2_000, cmd::crash("n1")).session_at_ms(1_500);
    save(&session, "single-leader-semi-sync");
    assert_eq!(callout_id(&session), "semi-sync");
    assert!(!step_until(&mut session, 2_900_000, |it| headline_values(it)[0] != "0" || scene(it).key_moment));
    session.seek(2_000_000);
    step_to_callout(&mut session, "nothing-lost", 2_900_000);
}

#[test]
fn only_a_failover_without_losses_is_shown_as_a_success() {
    let statuses = |mode: &str| -> Vec<String> {
        let session = opening().set(mode).at_ms(2_000, cmd::crash("n1")).session_at_ms(5_000);
        ["n2", "n3"].into_iter().filter_map(|server| Some(card(&session, server).status?.text)).collect()
    };
    assert_eq!(statuses("mode=semi-sync"), ["Promoted, none lost"]);
    assert_eq!(statuses("mode=async"), [""; 0]);
}

#[test]
fn a_restarted_primary_comes_back_as_a_replica() {
    let session = opening().at_ms(1_700, cmd::crash("n1")).at_ms(2_800, cmd::restart("n1")).session_at_ms(2_801);
    let card = card(&session, "n1");
    assert_eq!((card.rows[0].value.as_str(), card.token), ("replica", None));
}

#[test]
fn a_blocked_post_counts_in_the_headline() {
    let session = opening().set("mode=sync").at_ms(1_000, cmd::crash("n3")).session_at_ms(4_000);
    assert_eq!(callout_id(&session), "posts-blocked");
    assert!(scene(&session).headlines[1].warning && headline_values(&session)[1].ends_with(" s"));
    assert_eq!(cells(&session, 0, CellState::Pending).len(), 2);
}

#[test]
fn a_lagging_replica_hides_a_post_from_its_author() {
    let mut session = opening().set("reads=replica session=off").session_at_ms(0);
    assert!(step_until(&mut session, 1_000_000, |it| scene(it).key_moment));
    assert!(message_labels(&session).iter().any(|label| label.starts_with("feed without")));
    session.seek(session.time_us() + 50_000);
    assert_eq!(callout_id(&session), "stale-read");
}

#[test]
fn only_the_bug_has_a_split_brain() {
    let (mut session, end_us) = bug_run(&ENTRY, "two-primaries");
    check(&mut session, end_us);
    save(&session, "single-leader-two-primaries");
    assert_eq!(callout_id(&session), "split-brain");
    assert_eq!(scene(&session).cards.iter().filter(|card| card.token.is_some()).count(), 2);
    let mut fenced = Scenario::<ReplicationLab>::new(&ENTRY).at_ms(1_000, cmd::cut("n1", "m1")).session_at_ms(1_000);
    step_to_callout(&mut fenced, "fenced", 2_000_000);
}

#[test]
fn a_crashed_server_keeps_its_post_names_however_long_the_run() {
    let scenario = Scenario::<ReplicationLab>::new(&ENTRY).set("reads=primary post-every-ms=50");
    let mut session = scenario.at_ms(2_000, cmd::crash("n3")).session_at_ms(2_000);
    let before = cells(&session, 2, CellState::Plain);
    session.seek(20_000_000);
    assert!(before.len() >= 10 && cells(&session, 2, CellState::Plain).starts_with(&before), "{before:?}");
}

#[test]
fn the_other_lab_of_this_protocol_alone_shows_a_quorum() {
    let other = Scenario::<ReplicationLab>::new(&crate::primary_log_replication::ENTRY);
    assert!(scene(&other.session_at_ms(0)).quorum.is_some());
    assert!(scene(&opening().session_at_ms(0)).quorum.is_none());
}

#[test]
fn the_layout_holds_for_every_cluster() {
    let hints = [
        cmd::crash("n1").at_ms(1_700),
        cmd::restart("n1").at_ms(2_800),
        cmd::set(Config::MODE, Mode::SemiSync).at_ms(2_800),
    ];
    for (name, scenario) in [
        ("rejoined", opening().commands(hints)),
        ("smallest", opening().set("replicas=1").at_ms(2_500, cmd::crash("n1"))),
        ("largest", opening().set("replicas=6").at_ms(2_500, cmd::crash("n1"))),
    ] {
        let mut session = scenario.session_at_ms(0);
        check(&mut session, 3_500_000);
        save(&session, &format!("single-leader-{name}"));
    }
}
