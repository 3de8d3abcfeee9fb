//! Tests of the Raft labs' scenes.

use lab::prelude::*;
use session::Session;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, key_moment, scene};

use super::super::{RaftLab, put};
use crate::raft::{self, Op};
use crate::{raft_election, raft_log};

fn election_lab() -> Scenario<RaftLab> {
    Scenario::new(&raft_election::ENTRY)
}

fn log_lab() -> Scenario<RaftLab> {
    Scenario::new(&raft_log::ENTRY)
}

/// Returns the text of a card's tally, or else of its first row.
fn card_text(session: &Session, node: usize) -> String {
    let card = scene(session).cards.swap_remove(node);
    card.tally.map_or_else(|| card.rows[0].value.clone(), |tally| tally.text)
}

fn labels(session: &Session) -> Vec<String> {
    session.stage().messages.into_iter().filter_map(|message| Some(message.label?.text)).collect()
}

/// Returns each crown's node, label and validity.
fn crowns(session: &Session) -> Vec<(usize, String, bool)> {
    let crown = |card: Card| card.token.map(|token| (card.node, token.label, token.valid));
    scene(session).cards.into_iter().filter_map(crown).collect()
}

/// Returns the text of a server's log cells that are in this state.
fn cells(session: &Session, node: usize, state: CellState) -> Vec<String> {
    let cells = scene(session).shelves.swap_remove(node).cells;
    cells.into_iter().filter(|cell| cell.state == state).map(|cell| cell.text).collect()
}

#[test]
fn an_election_shows_its_votes_in_slow_motion() {
    let mut session = election_lab().set("clients=0").session_at_ms(165);
    testkit::scene::save(&session, "election-votes");
    assert_eq!(
        (callout_title(&session), card_text(&session, 2)),
        ("n3 asks for votes in term 1.".into(), "Has 1 vote, needs 3".into())
    );
    assert_eq!(labels(&session), ["vote?"; 4]);
    assert!(scene(&session).key_moment);

    session.seek(245_000);
    assert_eq!(
        (callout_title(&session), card_text(&session, 0)),
        ("n3 won the election for term 1.".into(), String::new())
    );
    assert_eq!(crowns(&session), [(2, "term 1".into(), true)]);
    assert!(!scene(&session).key_moment);
    assert_eq!(card_text(&session, 2), "", "the tally ends with the election");
    for time_us in (245_000..400_000).step_by(5_000) {
        session.seek(time_us);
        assert_eq!(labels(&session), [""; 0], "heartbeats are dots");
    }
}

#[test]
fn a_deposed_leader_wears_an_invalid_crown_until_it_steps_down() {
    let mut session = key_moment(&raft_election::ENTRY);
    testkit::scene::save(&session, "election-key");
    assert_eq!(callout_title(&session), "n3 still takes writes, but cannot commit them.");
    let (valid, invalid): (Vec<_>, Vec<_>) = crowns(&session).into_iter().partition(|crown| crown.2);
    assert_eq!((valid.len(), invalid), (1, vec![(2, "term 1".into(), false)]));
    let leaders = scene(&session).headlines.swap_remove(0);
    assert_eq!((leaders.value.as_str(), leaders.warning), ("2", true));

    session.seek(350_000);
    assert_eq!(callout_title(&session), "n3 cannot reach a majority.");
    session.seek(1_200_000);
    assert!(callout_title(&session).ends_with("x=7 was overwritten.") && crowns(&session).iter().all(|crown| crown.2));
}

#[test]
fn the_partition_has_a_committed_write_on_one_side_and_a_stuck_one_on_the_other() {
    let session = key_moment(&raft_election::ENTRY);
    let cards = scene(&session).cards;

    let client = |node: usize| (&*cards[node].rows[0].value, &*cards[node].status.as_ref().unwrap().text);
    assert_eq!([client(5), client(6)], [("x=9", "Committed"), ("x=7", "Waiting")]);
    assert_eq!((cards[2].title, &*card_text(&session, 2)), (Some("Old leader"), "x=7 has 2 acks, needs 3"));
    assert_eq!(card_text(&session, 1), "x=7 pending");
}

#[test]
fn a_write_to_each_leader_commits_only_in_the_majority() {
    let mut session = election_lab()
        .set("clients=0")
        .at_ms(284, cmd::partition(&[&["n3"], &["n1", "n2", "n4", "n5"]]))
        .at_ms(475, put("n3", 1))
        .at_ms(475, put("n4", 2))
        .session_at_ms(482);
    testkit::scene::save(&session, "election-both");
    assert_eq!(card_text(&session, 3), "x=2 has 1 ack, needs 3");

    session.seek(520_000);
    assert_eq!(card_text(&session, 3), "x=2 committed, 4 acks");
    let scene = scene(&session);
    assert_eq!(scene.cards[2].status, Some(Status::new(StatusKind::Trouble, "Isolated: 1 of 5")));
    assert_eq!(scene.callout.unwrap().text, "What happens to x=1 when the network heals?");
}

#[test]
fn a_sole_voters_write_is_pending_until_its_disk_has_synced() {
    let cluster = log_lab().set("clients=0").set("nodes=1").set("disk-sync-ms=200");
    let mut session = cluster.at_ms(2_000, put("n1", 1)).session_at_ms(2_100);
    assert_eq!(card_text(&session, 0), "x=1 waits for the disk");

    session.seek(2_500_000);
    assert_eq!(card_text(&session, 0), "x=1 committed, 1 ack");
}

#[test]
fn a_write_is_pending_until_a_majority_acknowledges_it() {
    let mut session = log_lab().set("clients=0").at_ms(300, put("n3", 1)).session_at_ms(305);
    testkit::scene::save(&session, "log-write");
    assert_eq!(
        (card_text(&session, 2), cells(&session, 2, CellState::Pending)),
        ("x=1 has 1 ack, needs 3".into(), vec!["x=1".into()])
    );
    assert_eq!(labels(&session), ["x=1"; 4]);
    assert!(scene(&session).key_moment);

    session.seek(318_000);
    assert!(labels(&session).contains(&"ack".into()));
    session.seek(333_000);
    assert_eq!(callout_title(&session), "n3 committed the write at index 2.");
    assert_eq!(cells(&session, 2, CellState::Plain), ["T1", "x=1"]);
    assert_eq!(scene(&session).shelves[2].cursors[0].before, 3);
    assert!(!scene(&session).key_moment);
}

#[test]
fn entries_on_a_minority_are_at_risk_and_then_dropped() {
    let mut session = key_moment(&raft_log::ENTRY);
    testkit::scene::save(&session, "log-key");
    assert_eq!(callout_title(&session), "n3 still takes writes, but cannot commit them.");
    let at_risk = cells(&session, 2, CellState::AtRisk);
    assert!(at_risk.contains(&"x=1".into()) && at_risk.contains(&"x=2".into()), "{at_risk:?}");
    assert_eq!(cells(&session, 1, CellState::Pending), ["z=36"]);
    assert_eq!(scene(&session).headlines[1].value, "263 ms", "x=1 is still waiting");
    assert!(scene(&session).shelves.iter().all(|shelf| shelf.gap.is_none()), "no server lags behind a deposed leader");

    session.seek(1_470_000);
    testkit::scene::save(&session, "log-healed");
    assert_eq!(callout_title(&session), "n3's x=2 was overwritten.");
    assert!((0..5).all(|node| cells(&session, node, CellState::AtRisk).is_empty()));
}

#[test]
fn a_crashed_leader_keeps_its_log_and_falls_behind() {
    let mut session = log_lab().at_ms(700, cmd::crash("n3")).session_at_ms(699);
    let committed = cells(&session, 2, CellState::Plain);

    session.seek(710_000);
    assert_eq!(callout_id(&session), "leader-crashed");
    assert_eq!(cells(&session, 2, CellState::Plain), committed);

    session.seek(2_000_000);
    testkit::scene::save(&session, "log-crashed");
    assert!(scene(&session).shelves[2].gap.as_ref().is_some_and(|gap| gap.ends_with("behind")));
}

#[test]
fn compacted_entries_keep_their_cells() {
    let mut session = log_lab().session_at_ms(0);
    while !["snapshot-taken", "snapshot-installed"].contains(&callout_id(&session)) {
        assert!(session.step() && session.time_us() < 10_000_000);
    }
    session.seek(session.time_us() + 250_000);
    testkit::scene::save(&session, "log-snapshot");

    let shelf = scene(&session).shelves.swap_remove(2);
    assert_eq!(shelf.cells.len(), Shelf::CELLS_MAX);
    assert_eq!(shelf.cells[(20 - shelf.first) as usize].text, "snap");
}

#[test]
fn the_heartbeat_slider_can_depose_a_healthy_leader() {
    let mut session = election_lab().at_ms(300, cmd::set_text("heartbeat-ms", "400")).session_at_ms(310);
    assert_eq!(callout_id(&session), "slow-heartbeats");

    session.seek(3_000_000);
    assert!(scene(&session).headlines[1].value.parse::<u64>().unwrap() > 5);
}

#[test]
fn each_bug_gets_a_callout_and_fits_the_stage() {
    let expected = |variant| match variant {
        "forgets-vote" => raft::ONE_VOTE_PER_TERM.id,
        "wins-by-waiting" | "counts-late-votes" => raft::ELECTION_SAFETY.id,
        "fixed-timeout" => "split-vote",
        "votes-once-ever" => "candidate",
        "no-vote-guard" => "elected",
        "no-consistency-check" | "commits-beyond-verified" => raft::STATE_MACHINE_SAFETY.id,
        "stale-leader-reads" | "lease-reads-with-drift" => raft::LINEARIZABILITY.id,
        _ => raft::LEADER_COMPLETENESS.id,
    };

    let mut problems = Vec::new();
    for entry in [&raft_election::ENTRY, &raft_log::ENTRY] {
        for variant in entry.info.variants.iter().filter(|variant| variant.kind == lab::VariantKind::Bug) {
            let (mut session, _) = bug_run(entry, variant.id);
            session.check_end().unwrap();
            testkit::scene::save(&session, &format!("bug-{}", variant.id));

            if callout_id(&session) != expected(variant.id) {
                problems.push((variant.id, callout_title(&session)));
            }
            if variant.id == "forgets-vote" {
                assert_eq!(callout_title(&session), "n1 voted twice in one term.");
            }
            let end_us = session.time_us();
            session.seek(end_us.saturating_sub(400_000));
            testkit::scene::check(&mut session, end_us + 100_000);
        }
    }

    assert_eq!(problems, []);
}

#[test]
fn key_moments_and_extreme_clusters_fit_the_stage() {
    for (entry, until_us) in [(&raft_election::ENTRY, 1_400_000), (&raft_log::ENTRY, 1_700_000)] {
        let mut session = key_moment(entry);
        session.seek(0);
        testkit::scene::check(&mut session, until_us);
    }

    let grown = log_lab().at_ms(300, cmd::add_node("n6")).at_ms(310, cmd::request("n3", Op::AddServer(NodeId(7))));
    for (name, scenario) in [
        ("election-3", election_lab().set("nodes=3 clients=0")),
        ("election-9", election_lab().set("nodes=9")),
        ("log-3", log_lab().set("nodes=3 clients=0")),
        ("log-9", log_lab().set("nodes=9 clients=4")),
        ("log-grown", grown),
    ] {
        testkit::scene::save(&scenario.session_at_ms(1_000), name);
        testkit::scene::check(&mut scenario.session_at_ms(305), 1_000_000);
    }
}

#[test]
fn no_side_is_called_the_majority_while_the_members_disagree_about_the_configuration() {
    let mut session = log_lab()
        .at_ms(100, cmd::request("n1", Op::TimeOut))
        .at_ms(200, cmd::partition(&[&["n1", "n2"], &["n3", "n4", "n5"]]))
        .at_ms(210, cmd::request("n1", Op::RemoveServer(NodeId(4))))
        .session_at_ms(205);
    assert_eq!(scene(&session).quorum.map(|quorum| quorum.needed), Some(3));

    session.seek(240_000);
    assert_eq!(scene(&session).quorum, None);
}

#[test]
fn a_vote_is_shown_only_while_its_candidate_campaigns() {
    let mut session = election_lab().set("clients=0").session_at_ms(165);
    let votes = |session: &Session| (0..5).filter(|&node| card_text(session, node) == "voted for n3").count();
    assert!(testkit::scene::step_until(&mut session, 245_000, |session| votes(session) > 0));

    session.apply(&json!({"do": "crash", "node": "n3"})).unwrap();
    assert_eq!(votes(&session), 0);
}

#[test]
fn the_logs_show_the_conflict_that_a_new_leader_will_overwrite() {
    let session = testkit::Scenario::<RaftLab>::new(&crate::raft_log::ENTRY)
        .set("write-every-ms=0")
        .at_ms(1_000, cmd::partition(&[&["n3"], &["n1", "n2", "n4", "n5"]]))
        .commands((1..=16).map(|value| crate::raft::common::put("n3", value).at_ms(1_010)))
        .session_at_ms(2_000);

    let shelves = testkit::scene::scene(&session).shelves;
    assert!(shelves.iter().all(|shelf| shelf.first == 1));
    let texts: Vec<_> = shelves[2].cells.iter().map(|cell| cell.text.as_str()).collect();
    assert_eq!(texts, ["T1", "x=1", "x=2", "x=3", "x=4", "+12"]);

    let pane = session.pane("log", &view::pane::PaneQuery::default()).unwrap();
    assert!(pane.blocks.iter().any(|block| matches!(block, view::pane::Block::Grid(grid) if grid.columns[0] == "1")));
}
