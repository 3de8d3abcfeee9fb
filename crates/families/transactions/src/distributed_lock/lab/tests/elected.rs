//! Three lock managers with an elected leader. With the default TTL of 5 s, a session times out after 1,250 ms.

use lab::cmd;
use testkit::scene::{callout_title, check, save, step_to_callout};
use testkit::{Scenario, Trial};

use super::{ENTRY, LockLab, lock};
use crate::distributed_lock::Op;
use crate::distributed_lock::oracle::{EXCLUSION, HOLDER, ON_EVERY_MEMBER};

fn elected() -> Scenario<LockLab> {
    lock().set("store=elected latency-ms=10..10")
}

fn on_request() -> Scenario<LockLab> {
    elected().set("automatic=off")
}

fn leader(run: &Trial<LockLab>) -> String {
    run.detail("reg")["leader"].as_str().unwrap().to_owned()
}

#[test]
fn a_grant_is_on_every_member_before_the_client_has_it() {
    let mut run = on_request().at_ms(100, cmd::request("c1", Op::Acquire)).start();
    run.run_until_ms(135);
    assert_eq!(["n1", "n2", "n3"].map(|node| run.detail(node)["owner"] == "c1"), [true; 3]);
    assert_eq!(run.metric("acquired"), 0);
    assert_eq!(run.run_until_ms(150).assert_no_violation().metric("acquired"), 1);
}

#[test]
fn a_dead_follower_blocks_a_grant_until_it_is_evicted() {
    let mut run = on_request().at_ms(100, cmd::crash("n3")).at_ms(200, cmd::request("c1", Op::Acquire)).start();
    assert_eq!(run.run_until_ms(1_250).metric("acquired"), 0);
    assert_eq!(run.run_until_ms(1_350).assert_no_violation().metric("acquired"), 1);
    assert_eq!(run.detail("reg")["members"], serde_json::json!(["n1", "n2"]));
}

#[test]
fn the_holder_keeps_its_lock_when_the_leader_dies() {
    for crash_ms in (300..4_500).step_by(150) {
        let run = elected().at_ms(crash_ms, cmd::crash("n1")).run_until_ms(15_000);
        assert_eq!((leader(&run), run.assert_no_violation().metric("acquired")), ("n2".into(), 1), "{crash_ms} ms");
        assert_eq!(run.detail("c1")["holds"], true, "{crash_ms} ms");
    }
}

#[test]
fn a_leader_that_is_cut_off_from_its_group_grants_nothing() {
    let cut_off =
        ["n2", "n3", "reg", "c2"].into_iter().fold(on_request(), |run, peer| run.at_ms(100, cmd::cut("n1", peer)));
    let scenario = ["n2", "n3"].into_iter().fold(cut_off, |run, peer| run.at_ms(100, cmd::cut("c1", peer)));
    let scenario = scenario.at_ms(2_000, cmd::request("c1", Op::Acquire)).at_ms(2_000, cmd::request("c2", Op::Acquire));
    let run = scenario.run_until_ms(4_000);
    assert_eq!(["c1", "c2"].map(|client| run.assert_no_violation().detail(client)["holds"] == true), [false, true]);
    assert!(scenario.variant("async-failover").run_until_ms(4_000).violated().contains(&EXCLUSION.id));
}

#[test]
fn a_manager_that_has_missed_a_grant_is_not_elected() {
    let scenario = on_request().at_ms(100, cmd::crash("n2")).at_ms(100, cmd::crash("n3"));
    let scenario = scenario.at_ms(2_000, cmd::request("c1", Op::Acquire)).at_ms(2_500, cmd::crash("n1"));
    let scenario = scenario.at_ms(2_600, cmd::restart("n2")).at_ms(2_700, cmd::request("c2", Op::Acquire));
    let mut run = scenario.at_ms(20_000, cmd::restart("n1")).run_until_ms(19_000);
    assert_eq!((leader(&run), run.metric("acquired"), run.suspended()), ("n1".into(), 1, vec![HOLDER.id]));
    assert_eq!(run.run_until_ms(30_000).assert_no_violation().detail("c2")["token"], 2);
}

#[test]
fn a_manager_that_has_caught_up_can_be_elected() {
    let scenario = elected().at_ms(50, cmd::crash("n2")).at_ms(3_000, cmd::restart("n2"));
    let run = scenario.at_ms(5_000, cmd::crash("n1")).run_until_ms(15_000);
    assert_eq!((leader(&run), run.assert_no_violation().metric("acquired")), ("n2".into(), 1));
}

#[test]
fn followers_serve_reads_while_the_leader_is_down() {
    let scenario = elected().at_ms(500, cmd::crash("n1")).at_ms(600, cmd::request("c2", Op::Peek));
    let run = scenario.run_until_ms(650);
    assert_eq!((leader(&run), &run.detail("c2")["read"]), ("n1".into(), &"c1".into()));
}

#[test]
fn every_kind_of_store_answers_a_read() {
    for store in ["single", "replicated", "majority", "elected"] {
        let scenario = lock().set(&format!("store={store}")).at_ms(0, cmd::request("c2", Op::Peek));
        let mut run = scenario.at_ms(400, cmd::request("c2", Op::Peek)).start();
        assert_eq!([90, 500].map(|ms| run.run_until_ms(ms).detail("c2")["read"].clone()), ["nobody", "c1"], "{store}");
    }
}

#[test]
fn violates_grant_on_every_member_when_the_leader_answers_first() {
    let _proof = testkit::must_violate("grant-on-every-member");
    let scenario = elected().variant("async-failover").at_ms(50, cmd::crash("n3"));
    assert_eq!(scenario.run_until_ms(500).violated(), [ON_EVERY_MEMBER.id]);
}

#[test]
fn deadlock_freedom_is_still_required_after_an_eviction() {
    let _proof = testkit::must_violate("eventually-a-holder");
    let scenario = elected().at_ms(500, cmd::crash("c1")).at_ms(500, cmd::crash("n1"));
    assert_eq!(scenario.run_until_ms(20_000).assert_no_violation().metric("acquired"), 2);
    assert_eq!(scenario.variant("no-ttl").run_until_ms(20_000).violated(), [HOLDER.id]);
}

#[test]
fn the_opening_has_a_holder_that_keeps_its_lease() {
    let run = Scenario::<LockLab>::of_story(&ENTRY).set("store=elected").run_until_ms(20_000);
    assert_eq!((run.assert_no_violation().metric("acquired"), &run.detail("c1")["holds"]), (1, &true.into()));
}

#[test]
fn on_the_openings_slow_network_a_long_lease_outlasts_a_failover() {
    for crash_ms in (1_200..9_000).step_by(300) {
        let scenario = Scenario::<LockLab>::of_story(&ENTRY).set("store=elected ttl-ms=10000");
        let run = scenario.at_ms(crash_ms, cmd::crash("n1")).run_until_ms(30_000);
        assert_eq!(run.assert_no_violation().metric("acquired"), 1, "{crash_ms} ms");
    }
}

#[test]
fn the_scene_follows_an_eviction_and_an_election() {
    let scenario = Scenario::<LockLab>::of_story(&ENTRY).set("store=elected");
    let scenario =
        scenario.at_ms(1_300, cmd::crash("n3")).at_ms(6_000, cmd::restart("n3")).at_ms(9_000, cmd::crash("n1"));
    let mut session = scenario.session_at_ms(0);
    for (id, manager) in [
        ("member-blocks", "Manager 3"),
        ("member-evicted", "Manager 3"),
        ("member-rejoined", "Manager 3"),
        ("leader-stopped", "Manager 1"),
        ("leader-elected", "Manager 2"),
    ] {
        step_to_callout(&mut session, id, 12_000_000);
        assert!(callout_title(&session).contains(manager), "{id}");
        session.seek(session.time_us() + 400_000);
        save(&session, &format!("group-{id}"));
    }
    check(&mut scenario.session_at_ms(0), 12_000_000);
}
