//! What one replica does, event by event, and what the papers say of several.

use std::rc::Rc;

use serde_json::{Value, json};
use session::{Run, Session};
use sim::testing::{Bench, Unsynced};
use sim::{ClusterConfig, LinkProfile, NodeId, World};

use super::super::{Bugs, Config, ENTRY, Msg, Note, Op, Replica, Ret, Timer, Type};
use super::CrdtLab;

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);

fn config() -> Config {
    Config { nodes: 3, gossip_us: 100_000, ..Config::default() }
}

fn bench(me: NodeId) -> Bench<Replica> {
    Bench::boot(me, 3, config()).0
}

fn types(bench: &mut Bench<Replica>, at: u64, text: &str) -> Msg {
    let (_, effects) = bench.request(Op::Insert(at, text.into()));
    effects.sent()[0].msg.clone()
}

fn shows(bench: &Bench<Replica>) -> String {
    bench.node().value(Type::Text)
}

#[test]
fn an_edit_waits_for_what_it_depends_on() {
    let (mut n1, mut n2, mut n3) = (bench(N1), bench(N2), bench(N3));
    let question = types(&mut n1, 0, "tea?");
    n2.message(N1, question.clone());
    let answer = types(&mut n2, 99, " yes");
    assert_eq!(n3.message(N2, answer.clone()).notes(), [&Note::Waits]);
    assert_eq!(shows(&n3), "");
    assert_eq!(n3.message(N1, question).notes(), [&Note::Heard { concurrent: false }]);
    assert!(n3.message(N2, answer).notes().is_empty(), "a copy changes nothing");
    assert_eq!((shows(&n3), shows(&n2)), ("tea? yes".into(), "tea? yes".into()));
}

#[test]
fn positions_are_kept_within_the_text() {
    let mut n1 = bench(N1);
    types(&mut n1, u64::MAX, "tee");
    let (id, effects) = n1.request(Op::Delete(2, u64::MAX));
    assert_eq!((effects.replies(), effects.notes()), (vec![(id, &Ret::Done)], vec![&Note::Did(Op::Delete(2, 1))]));
    types(&mut n1, 2, "a ");
    assert_eq!(shows(&n1), "tea ");
    // There is nothing behind the end, and room for a thousand letters, those included that are deleted.
    assert_eq!(n1.request(Op::Delete(4, 1)).1.notes(), [&Note::Refused]);
    types(&mut n1, 0, &"x".repeat(5_000));
    assert_eq!(shows(&n1).len(), 999);
    let (id, effects) = n1.request(Op::Insert(0, "y".into()));
    assert_eq!(effects.replies(), [(id, &Ret::Refused)]);
}

#[test]
fn an_update_leaves_once_it_is_on_disk() {
    let mut n1 = bench(N1);
    let (_, effects) = n1.request(Op::Insert(0, "tea".into()));
    assert!(effects.sent().iter().all(|sent| sent.durable) && effects.to() == [N2, N3]);
    n1.sync();
    n1.request(Op::Add(5));
    assert!(n1.fire(Timer::Gossip).sent()[0].durable);
    n1.reboot(Unsynced::Lost);
    assert_eq!((shows(&n1), n1.node().state.count()), ("tea".into(), 0));
}

#[test]
fn who_lacks_edits_gets_them_and_nothing_is_kept_longer_than_that() {
    let (mut n1, mut n2) = (bench(N1), bench(N2));
    types(&mut n1, 0, "tea");
    n1.request(Op::Delete(0, 1));
    let says = |bench: &mut Bench<Replica>| bench.fire(Timer::Gossip).sent()[0].msg.clone();
    let answer = n1.message(N2, says(&mut n2)).sent().remove(0);
    n2.message(N1, answer.msg);
    assert_eq!((shows(&n2), answer.to), ("ea".into(), N2));
    let letters = |bench: &Bench<Replica>| bench.node().text.as_ref().unwrap().letters.letters().len();
    let applied = says(&mut n2);
    n1.message(N2, applied.clone());
    assert_eq!(letters(&n1), 3, "n3 may still type behind the one that is deleted");
    n1.message(N3, applied);
    assert_eq!(letters(&n1), 2);
}

#[test]
fn who_comes_later_begins_with_the_text_of_another_one() {
    let (mut n1, mut n4) = (bench(N1), Bench::<Replica>::boot(NodeId(3), 4, config()).0);
    types(&mut n1, 0, "tea");
    assert_eq!(n4.request(Op::Insert(0, "x".into())).1.notes(), [&Note::Refused]);
    let asks = Msg::State { state: Rc::default(), applied: None };
    let answer = n1.message(NodeId(3), asks).sent().remove(0).msg;
    n4.message(N1, answer);
    types(&mut n4, 3, "s");
    assert_eq!(shows(&n4), "teas");
}

#[test]
fn memory_stays_flat() {
    let link = LinkProfile { latency_us: (20_000, 60_000), ..LinkProfile::default() };
    for shown in Type::ALL {
        let config = Config { shown, update_us: 1_000_000, ..config() };
        let mut world = World::<Replica>::new(1, config, ClusterConfig { link, ..ClusterConfig::of(3) }, &mut ());
        while world.time_us() < 600_000_000 {
            world.step(&mut ());
        }
        let text = world.node(N1).unwrap().text.clone().unwrap();
        assert!(text.letters.letters().len() < 200 && text.missing(&Default::default()).len() < 60);
    }
}

/// A run in which replicas do nothing by themselves.
fn play(variant: &str, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    run.settings.set(ENTRY.info.params, "update-every-ms", "0").unwrap();
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn field(session: &Session, node: &str, field: &str) -> Value {
    let nodes = session.state().nodes;
    nodes.into_iter().find(|it| it.id == node).unwrap().detail[field].clone()
}

fn asks(at_ms: u64, node: &str, op: Value) -> Value {
    json!({"at_us": at_ms * 1_000, "do": "request", "node": node, "op": op})
}

#[test]
fn both_sides_of_a_cut_have_everything_afterwards() {
    let session = play(
        "correct",
        &json!([
            {"at_us": 0, "do": "partition", "groups": [["n1"], ["n2", "n3"]]},
            asks(100, "n1", json!({"insert": [0, "tea "]})),
            asks(100, "n1", json!({"insert": [3, " "]})),
            asks(100, "n2", json!({"insert": [0, "rice "]})),
            {"at_us": 500_000, "do": "heal-all"},
        ]),
        3_000_000,
    );
    for node in ["n1", "n2", "n3"] {
        assert_eq!(field(&session, node, "text"), "rice tea  ", "spaces count as they are typed");
    }
}

#[test]
fn one_each_makes_three_and_one_where_the_last_write_wins() {
    let add = json!(["n1", "n2", "n3"].map(|node| asks(100, node, json!({"add": 1}))));
    for (variant, count, lost) in [("correct", 3, 0), ("counter-by-last-write", 1, 2)] {
        let session = play(variant, &add, 3_000_000);
        assert!(["n1", "n2", "n3"].iter().all(|node| field(&session, node, "counter") == count), "{variant}");
        assert_eq!(session.metrics()["lost-updates"], lost);
    }
}

#[test]
fn a_register_agrees_by_losing() {
    let write = json!([asks(100, "n1", json!({"write": "red"})), asks(101, "n2", json!({"write": "blue"}))]);
    let session = play("correct", &write, 3_000_000);
    assert!(["n1", "n2", "n3"].iter().all(|node| field(&session, node, "register") == "blue"));
    assert_eq!((&session.metrics()["lost-updates"], &session.metrics()["conflicts"]), (&json!(1), &json!(1)));
}

#[test]
fn without_tags_others_keep_what_one_removes() {
    let commands = json!([asks(0, "n1", json!({"add-item": "tea"})), asks(1_000, "n1", json!({"remove-item": "tea"}))]);
    for (variant, left) in [("correct", json!([])), ("set-without-tags", json!(["tea"]))] {
        let session = play(variant, &commands, 3_000_000);
        assert_eq!(field(&session, "n1", "set"), json!([]), "{variant}");
        assert!(["n2", "n3"].iter().all(|node| field(&session, node, "set") == left), "{variant}");
    }
}

#[test]
fn without_causal_delivery_an_answer_may_come_before_its_question() {
    let config = Config { bugs: Bugs { rga_without_causality: true, ..Bugs::default() }, ..config() };
    let (mut n1, mut n2, mut n3) = (bench(N1), bench(N2), Bench::<Replica>::boot(N3, 3, config).0);
    let question = types(&mut n1, 0, "a");
    n2.message(N1, question.clone());
    let answer = types(&mut n2, 1, "b");
    n3.message(N2, answer);
    n3.message(N1, question);
    assert_eq!((shows(&n2), shows(&n3)), ("ab".into(), "ba".into()));
    assert_eq!(n2.node().received(Type::Text), n3.node().received(Type::Text));
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<CrdtLab>::new(&ENTRY), "src/crdt/scripts");
}
