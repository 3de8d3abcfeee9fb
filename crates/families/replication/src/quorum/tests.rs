//! Tests of a single replica or client, message by message.

use algorithms::client::Origin;
use sim::testing::{Bench, Effects, Sent, Unsynced};
use sim::{NodeId, RequestId};

use super::*;

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);
/// A spare server.
const N6: NodeId = NodeId(5);
const C1: NodeId = NodeId(6);
const C2: NodeId = NodeId(7);

/// Five replicas, one spare server, two clients.
fn config() -> Config {
    Config {
        n: 5,
        r: 3,
        w: 3,
        spares: 1,
        clients: 2,
        keys: 1,
        write_back: true,
        read_repair: true,
        hinted_handoff: true,
        anti_entropy: true,
        spread: true,
        timeout_us: 100_000,
        ..Config::default()
    }
}

fn bench(me: NodeId, config: Config) -> Bench<Node> {
    Bench::boot(me, 8, config).0
}

fn origin(number: u64) -> Origin {
    Origin { client: C2, session: 9, number }
}

/// A value written by c2. `None` makes a tombstone.
fn stored(counter: u64, value: Option<i64>) -> Versioned {
    Versioned { version: Version { counter, writer: origin(counter) }, value }
}

fn store(key: u64, stored: Versioned) -> Msg {
    Msg::Store { reason: StoreReason::Write, origin: stored.version.writer, key, stored }
}

fn table(node: &Bench<Node>) -> &Table {
    &node.node().replica().unwrap().table
}

#[test]
fn a_replica_keeps_the_higher_version_and_replies_once_it_is_on_disk() {
    let mut replica = bench(N1, config());
    let ack = |number| [Sent::durable(C2, Msg::Ack { origin: origin(number), key: 1 })];
    assert_eq!(replica.message(C2, store(1, stored(2, Some(7)))).sent(), ack(2));
    assert_eq!(replica.message(C2, store(1, stored(1, Some(5)))).sent(), ack(1));

    let read = replica.message(C1, Msg::Read { origin: origin(3), key: 1 });
    assert_eq!(read.sent(), [Sent::durable(C1, Msg::Answer { origin: origin(3), stored: Some(stored(2, Some(7))) })]);

    replica.reboot(Unsynced::Kept);
    assert_eq!(table(&replica).get(&1), Some(&stored(2, Some(7))));
}

/// Relays messages between two replicas until neither replies, and returns the number of messages. The exchange starts
/// with `first`, the effects of a step at `sender`.
fn exchange<'a>(
    mut sender: (NodeId, &'a mut Bench<Node>),
    mut receiver: (NodeId, &'a mut Bench<Node>),
    first: Effects<Node>,
) -> usize {
    let mut sent = first.sent();
    let mut count = 0;
    while let [Sent { msg, .. }] = &sent[..] {
        sent = receiver.1.message(sender.0, msg.clone()).sent();
        std::mem::swap(&mut sender, &mut receiver);
        count += 1;
    }

    assert!(sent.is_empty(), "{sent:?}");
    count
}

#[test]
fn anti_entropy_repairs_both_replicas_and_stops_at_equal_roots() {
    let config = Config { n: 2, keys: 16, ..config() };
    let mut one = bench(N1, config.clone());
    let mut other = bench(N2, config);
    for key in 1..=16 {
        one.message(C2, store(key, stored(1, Some(1))));
        other.message(C2, store(key, stored(1, Some(1))));
    }
    one.message(C2, store(3, stored(2, Some(30))));
    other.message(C2, store(3, stored(3, Some(31))));
    one.message(C2, store(6, stored(2, None)));

    let first = one.fire(Timer::Sync);
    // Six messages: four levels of hashes, the entries of the buckets that differ, and the missing entries in reply.
    assert_eq!(exchange((N1, &mut one), (N2, &mut other), first), 6);
    assert_eq!(table(&one), table(&other));
    assert_eq!((table(&one)[&3], table(&one)[&6]), (stored(3, Some(31)), stored(2, None)));

    let first = other.fire(Timer::Sync);
    assert_eq!(exchange((N2, &mut other), (N1, &mut one), first), 1, "the roots are equal");
}

#[test]
fn a_tombstone_keeps_an_old_value_from_coming_back() {
    let mut replica = bench(N1, config());
    replica.message(C2, store(1, stored(2, None)));
    replica.message(N2, Msg::Keys { buckets: Vec::new(), keys: vec![(1, stored(1, Some(5)))] });
    assert_eq!(table(&replica).get(&1), Some(&stored(2, None)));
}

#[test]
fn a_spare_server_keeps_a_hint_until_its_replica_has_it() {
    let mut spare = bench(N6, config());
    let hint = stored(4, Some(7));
    spare.message(C2, Msg::Hint { replica: N2, origin: origin(4), key: 1, stored: hint });

    let handoff = Sent::now(N2, Msg::Store { reason: StoreReason::Handoff, origin: origin(4), key: 1, stored: hint });
    let sent = spare.fire(Timer::Sync).sent();
    assert_eq!(sent, [handoff]);

    spare.reboot(Unsynced::Kept);
    assert_eq!(spare.fire(Timer::Sync).sent(), sent);

    spare.message(N2, Msg::Ack { origin: origin(4), key: 1 });
    assert!(spare.fire(Timer::Sync).sent().is_empty());
}

/// Boots a client and starts an operation. Returns the client, the operation's origin and the request's id.
fn client_running(config: Config, op: Op) -> (Bench<Node>, Origin, RequestId) {
    let mut client = bench(C1, config);
    let (id, effects) = client.request(op);
    assert_eq!(effects.to(), [0, 1, 2, 3, 4].map(NodeId), "the query goes to all five replicas");
    let Msg::Read { origin, .. } = effects.sent()[0].msg else { panic!("{effects:?}") };
    (client, origin, id)
}

fn answer(client: &mut Bench<Node>, origin: Origin, from: NodeId, stored: Option<Versioned>) -> Effects<Node> {
    client.message(from, Msg::Answer { origin, stored })
}

#[test]
fn a_write_takes_the_next_version_and_is_done_once_three_replicas_have_it() {
    let (mut client, origin, id) = client_running(config(), Op::Write(1, 8));

    answer(&mut client, origin, N1, Some(stored(4, Some(7))));
    assert!(answer(&mut client, origin, N2, None).sent().is_empty());
    let sent = answer(&mut client, origin, N3, Some(stored(3, Some(6)))).sent();
    let expected = Versioned { version: Version { counter: 5, writer: origin }, value: Some(8) };
    assert!(
        sent.len() == 5 && sent.iter().all(|sent| matches!(sent.msg, Msg::Store { stored, .. } if stored == expected))
    );

    let ack = Msg::Ack { origin, key: 1 };
    client.message(N1, ack.clone());
    assert!(client.message(N1, ack.clone()).replies().is_empty(), "a duplicate ack counts once");
    client.message(N2, ack.clone());
    assert_eq!(client.message(N3, ack).replies(), [(id, &Ret::Done)]);

    // The spare server gets hints for the two replicas that have not acknowledged.
    let hints = client.fire(Timer::Timeout(origin.number)).sent();
    let are_hints =
        hints.iter().map(|sent| matches!(sent.msg, Msg::Hint { replica, .. } if sent.to == N6 && replica.0 > 2));
    assert_eq!(are_hints.collect::<Vec<_>>(), [true, true]);
}

#[test]
fn a_read_returns_once_three_replicas_have_its_value() {
    let new = stored(2, Some(8));
    let (mut client, origin, id) = client_running(config(), Op::Read(1));
    answer(&mut client, origin, N1, Some(new));
    answer(&mut client, origin, N2, Some(stored(1, Some(7))));
    let written = answer(&mut client, origin, N3, None);
    assert_eq!((written.to(), written.replies()), (vec![N2, N3, NodeId(3), NodeId(4)], vec![]));

    client.message(N2, Msg::Ack { origin, key: 1 });
    assert_eq!(client.message(N3, Msg::Ack { origin, key: 1 }).replies(), [(id, &Ret::Value(Some(8)))]);

    // Without the write-back, the read returns at once and repairs in the background.
    let (mut client, origin, id) = client_running(Config { write_back: false, ..config() }, Op::Read(1));
    answer(&mut client, origin, N1, Some(new));
    answer(&mut client, origin, N2, Some(new));
    let done = answer(&mut client, origin, N3, None);
    assert_eq!((done.to(), done.replies()), (vec![N3], vec![(id, &Ret::Value(Some(8)))]));
    assert_eq!(answer(&mut client, origin, NodeId(3), None).to(), [NodeId(3)], "a late, stale answer is repaired too");
}

#[test]
fn a_spare_server_counts_only_in_a_sloppy_quorum() {
    for sloppy in [false, true] {
        let (mut client, origin, id) = client_running(Config { sloppy, ..config() }, Op::Write(1, 8));
        for node in [N1, N2, N3] {
            answer(&mut client, origin, node, None);
        }

        let ack = Msg::Ack { origin, key: 1 };
        client.message(N1, ack.clone());
        client.message(N2, ack.clone());
        assert!(client.fire(Timer::Timeout(origin.number)).to().contains(&N6));

        let expected = if sloppy { vec![(id, &Ret::Done)] } else { Vec::new() };
        assert_eq!(client.message(N6, ack).replies(), expected);
    }
}
