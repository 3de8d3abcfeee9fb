//! The ending of the Raft labs' guide: the minority's write stays lost until the reader retries it.

use serde_json::json;
use session::{Run, Session};

fn play(session: &mut Session) {
    session.advance(session.time_us() + 2_000_000, u32::MAX);
}

fn press(session: &mut Session, label: &str) {
    let (_, commands) = session.goal().actions.into_iter().find(|(it, _)| *it == label).expect(label);
    session.execute_all(&commands).unwrap();
    play(session);
}

fn opened(lab: &str, seed: u64) -> Session {
    let entry = catalog::catalog().find(lab).unwrap().entry().unwrap();
    let mut session = Run { seed, ..Run::of_opening(entry).unwrap() }.open().unwrap();
    play(&mut session);
    session
}

fn values_of_x(session: &Session) -> Vec<i64> {
    session.state().nodes.iter().filter_map(|node| node.detail["map"]["x"].as_i64()).collect()
}

fn client_statuses(session: &Session) -> Vec<String> {
    let clients = testkit::scene::scene(session).cards.into_iter().filter(|card| card.title.is_none());
    let mut statuses: Vec<_> = clients.filter_map(|card| Some(card.status?.text)).collect();
    statuses.sort();
    statuses
}

#[test]
fn the_lost_write_commits_only_after_the_retry_button() {
    for lab in ["raft-election", "raft-log"] {
        for seed in 1..=8 {
            let mut session = opened(lab, seed);
            while session.goal().actions[0].0 != "Write to both" {
                let label = session.goal().actions[0].0;
                press(&mut session, label);
            }

            press(&mut session, "Write to both");
            press(&mut session, "Heal");

            session.advance(session.time_us() + 30_000_000, u32::MAX);
            assert_eq!(values_of_x(&session), [9; 5], "{lab}, seed {seed}");
            assert_eq!(client_statuses(&session), ["Committed", "Lost"], "{lab}, seed {seed}");

            press(&mut session, "Write x=7 now");
            assert_eq!(values_of_x(&session), [7; 5], "{lab}, seed {seed}");
            assert_eq!(client_statuses(&session), ["Committed"; 2], "{lab}, seed {seed}");

            assert!(session.violation().is_none() && !session.is_free_play(), "{lab}, seed {seed}");
        }
    }
}

#[test]
fn the_retry_also_works_if_the_old_leader_had_no_client() {
    let mut session = opened("raft-election", 1);
    session.apply(&json!({"do": "partition", "groups": [["n3"], ["n1", "n2", "n4", "n5", "c1", "c2"]]})).unwrap();
    play(&mut session);

    press(&mut session, "Write to both");
    press(&mut session, "Heal");
    assert_eq!(values_of_x(&session), [9; 5]);

    press(&mut session, "Write x=7 now");
    assert_eq!(values_of_x(&session), [7; 5]);
}
