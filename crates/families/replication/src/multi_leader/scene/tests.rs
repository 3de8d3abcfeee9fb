//! The multi-leader scene at its key moments.

use lab::cmd::{self, LabCommand};
use lab::prelude::Mark;
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, card, check, headline_values, key_moment, message_labels, save, scene, step_until,
};

use crate::multi_leader::lab::LeadersLab;
use crate::multi_leader::words::author_hue;
use crate::multi_leader::{ENTRY, Op};

fn opening() -> Scenario<LeadersLab> {
    Scenario::opening(&ENTRY)
}

fn write(node: &str, title: &str) -> LabCommand {
    cmd::request(node, Op::Write(title.into()))
}

/// Two concurrent edits of “Toy Sale” after one second.
fn two_edits(settings: &str) -> Scenario<LeadersLab> {
    let base = opening().set("write-every-ms=0").set(settings).at_ms(100, write("n3", "Toy Sale"));
    base.at_ms(1_000, write("n1", "Big Toy Sale")).at_ms(1_000, write("n2", "Book Sale"))
}

fn values(session: &Session, node: &str) -> Vec<String> {
    card(session, node).rows.into_iter().map(|row| row.value).collect()
}

#[test]
fn the_lab_opens_with_a_title_on_its_way() {
    let mut session = opening().session_at_opening();
    save(&session, "opening");
    assert_eq!(message_labels(&session).len(), 2);
    assert_eq!(headline_values(&session), ["1", "0"]);
    let half_a_minute_us = (30_000_000.0 * ENTRY.info.opening.speed) as u64;
    let until_us = session.time_us() + half_a_minute_us;
    check(&mut session, until_us);
    assert!(session.metrics()["writes"] != 1);
    assert_eq!(session.metrics()["conflicts"], 0);
}

#[test]
fn every_card_shows_the_siblings_in_their_authors_colors() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "siblings-kept");
    for node in ["n1", "n2", "n3"] {
        assert_eq!(values(&session, node), ["Hat Sale", "Bag Sale", "London, Tokyo"]);
        let rows = card(&session, node).rows;
        assert_eq!([rows[0].hue, rows[1].hue], [0, 1].map(|author| author_hue(sim::NodeId(author))));
    }
}

#[test]
fn playback_slows_before_a_conflict_and_a_write_resolves_it() {
    let mut session = two_edits("").at_ms(2_000, write("n3", "Sale")).session_at_ms(1_170);
    save(&session, "concurrent");
    assert_eq!(callout_id(&session), "concurrent");
    assert!(step_until(&mut session, 1_300_000, |it| scene(it).key_moment));
    session.seek(1_900_000);
    assert!(!scene(&session).key_moment);
    session.seek(2_600_000);
    assert_eq!(callout_id(&session), "resolved");
    assert_eq!(values(&session, "n1"), ["Sale", "", "New York"]);
}

#[test]
fn a_merge_shows_its_result_above_the_edits() {
    let session = two_edits("conflicts=merge merge=words").session_at_ms(1_300);
    save(&session, "merged");
    assert_eq!(values(&session, "n3"), ["Big Book Sale", "Big Toy Sale", "Book Sale"]);
    assert_eq!(callout_id(&session), "merged");
    assert!(message_labels(&session).is_empty(), "the copies under way bring nothing new");
}

#[test]
fn last_write_wins_shows_the_lost_title() {
    let session = two_edits("conflicts=last-write-wins").session_at_ms(1_800);
    save(&session, "lost");
    assert_eq!(values(&session, "n1"), ["Book Sale", "Big Toy Sale", "1.000 s"]);
    assert_eq!(callout_id(&session), "lost-update");
    assert_eq!(headline_values(&session), ["0", "1"]);
}

#[test]
fn equal_timestamps_are_explained_as_a_tie() {
    for (tokyo_ms, how) in [(1_000, "won a tie by server id."), (1_010, "won on timestamp.")] {
        let base = opening().set("write-every-ms=0 conflicts=last-write-wins");
        let edits = base.at_ms(1_000, write("n1", "Hat Sale")).at_ms(tokyo_ms, write("n2", "Bag Sale"));
        let text = scene(&edits.session_at_ms(1_800)).callout.unwrap().text;
        assert_eq!(text, format!("“Bag Sale” {how} The author of “Hat Sale” gets no error."));
    }
}

#[test]
fn a_crashed_server_counts_as_behind_and_fails_writes() {
    let session = two_edits("").at_ms(900, cmd::crash("n2")).session_at_ms(2_000);
    assert_eq!(headline_values(&session), ["1", "1"]);
    assert_eq!(values(&session, "n2")[0], "Toy Sale");
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("lww-with-skew", "lost-to-skew"),
        ("counter-called-vector-clock", "conflict-hidden"),
        ("merges-by-union", "word-came-back"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        session.seek(end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
        assert!(scene(&session).cards.iter().flat_map(|card| &card.rows).any(|row| row.mark == Mark::Wrong));
        check(&mut session, 2_000_000);
    }
}

#[test]
fn the_smallest_and_largest_clusters_fit() {
    for (name, settings) in
        [("two", "nodes=2 conflicts=merge merge=concatenate"), ("five", "nodes=5 topology=ring"), ("seven", "nodes=7")]
    {
        let mut session = opening().set(settings).set("write-every-ms=700").session_at_ms(500);
        check(&mut session, 1_400_000);
        save(&session, name);
    }
}

#[test]
fn a_long_title_is_clipped_to_its_row() {
    let session = opening().at_ms(100, write("n1", "Überraschungsangebot")).session_at_ms(200);
    assert_eq!(values(&session, "n1")[0], "Überraschungsang…");
}

#[test]
fn a_lost_write_stays_marked_when_the_policy_changes() {
    let edits = two_edits("conflicts=last-write-wins").at_ms(2_000, cmd::set_text("conflicts", "keep"));
    let lost = card(&edits.session_at_ms(2_100), "n1").rows.remove(1);
    assert_eq!((lost.label, lost.mark), ("Lost".into(), Mark::Wrong));
}
