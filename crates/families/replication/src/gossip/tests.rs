//! Tests of a single node, event by event, and scripts with several nodes.

use sim::NodeId;
use sim::testing::{Bench, Sent, Unsynced};

use super::lab::GossipLab;
use super::swim::{Member, MemberList, MemberState};
use super::{Config, ENTRY, GossipKind, Mode, Msg, Node, Note, Op, StopRule, Timer, Topology, Value, Version};

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);

fn config() -> Config {
    Config {
        nodes: 3,
        fanout: 1,
        gossip_us: (1_000, 5_000),
        k: 1,
        feedback: true,
        probe_us: 3_000,
        ..Config::default()
    }
}

fn bench(me: NodeId, config: Config) -> Bench<Node> {
    Bench::boot(me, config.nodes, config).0
}

fn value(number: u64, by: NodeId) -> Value {
    Some(Version { number, by, boot: 0 })
}

fn gossip(kind: GossipKind, value: Value) -> Msg {
    Msg::Gossip { kind, value, members: MemberList::default() }
}

#[test]
fn a_square_of_four_has_four_links() {
    let config = Config { nodes: 4, topology: Topology::Square, ..Config::default() };
    let pairs = (1..=4).flat_map(|a| (a + 1..=4).map(move |b| (a, b)));
    let linked: Vec<_> = pairs.filter(|(a, b)| config.linked(NodeId(a - 1), NodeId(b - 1))).collect();
    assert_eq!(linked, [(1, 2), (1, 3), (2, 4), (3, 4)]);
}

#[test]
fn only_a_newer_value_is_adopted_and_it_survives_a_reboot() {
    let mut bench = bench(N2, config());
    for (offered, is_adopted) in
        [(value(2, N1), true), (value(1, N3), false), (value(2, N1), false), (value(2, N3), true)]
    {
        assert_eq!(
            bench.message(N1, gossip(GossipKind::Push, offered)).notes().len(),
            usize::from(is_adopted),
            "{offered:?}"
        );
    }
    assert_eq!(bench.node().value, value(2, N3));
    assert_eq!(bench.reboot(Unsynced::Kept).notes(), [&Note::Started(value(2, N3))]);

    // The version includes the boot count, so a version that was lost in a crash is never reused.
    let (_, effects) = bench.request(Op::Write);
    assert_eq!(effects.notes(), [&Note::Wrote(Version { number: 3, by: N2, boot: 1 })]);
}

#[test]
fn a_pull_is_answered_only_with_a_newer_value() {
    let mut bench = bench(N1, Config { mode: Mode::Pull, ..config() });
    assert_eq!(bench.message(N2, gossip(GossipKind::Pull, None)).sent(), [Sent::now(N2, Msg::News(value(1, N1)))]);
    assert!(bench.message(N2, gossip(GossipKind::Pull, value(1, N1))).sent().is_empty());

    // A pull carries only a version, so the receiver does not adopt it.
    bench.message(N2, gossip(GossipKind::Pull, value(7, N2)));
    assert_eq!(bench.node().value, value(1, N1));
}

#[test]
fn a_node_loses_interest_after_k_redundant_contacts_in_a_row() {
    let mut bench = bench(N1, Config { stop_rule: StopRule::Counter, k: 2, ..config() });
    let mut loses_interest =
        |was_new: bool| !bench.message(N2, Msg::Feedback { value: value(1, N1), was_new }).notes().is_empty();
    assert_eq!([false, true, false, false].map(&mut loses_interest), [false, false, false, true]);
    assert!(!bench.node().hot && bench.fire(Timer::Gossip).sent().is_empty());
}

#[test]
fn anti_entropy_continues_after_a_node_has_lost_interest() {
    let mut bench = bench(N1, Config { stop_rule: StopRule::Coin, anti_entropy_us: 20_000, ..config() });
    bench.message(N2, Msg::Feedback { value: value(1, N1), was_new: false });

    let sent = std::iter::repeat_with(|| bench.fire(Timer::Gossip).sent()).find(|sent| !sent.is_empty()).unwrap();
    assert_eq!(sent[0].msg, gossip(GossipKind::AntiEntropy, value(1, N1)));
    assert!((20_000..25_000).contains(&bench.now_us()));

    // The node also answers anti-entropy, although it has lost interest.
    assert_eq!(bench.message(N3, gossip(GossipKind::AntiEntropy, None)).sent()[0].msg, Msg::News(value(1, N1)));
}

#[test]
fn a_value_received_in_a_synchronous_round_spreads_in_the_next() {
    let mut bench = bench(N2, Config { synchronous: true, mode: Mode::PushPull, ..config() });
    bench.fire(Timer::Gossip);
    bench.message(N1, gossip(GossipKind::PushPull, value(1, N1)));
    assert!(bench.message(N3, gossip(GossipKind::Pull, None)).sent().is_empty());

    assert_eq!(bench.fire(Timer::Gossip).sent()[0].msg, gossip(GossipKind::PushPull, value(1, N1)));
    assert_eq!(bench.now_us(), 2_000);
    assert_eq!(bench.message(N3, gossip(GossipKind::Pull, None)).sent()[0].msg, Msg::News(value(1, N1)));
}

fn entry(incarnation: u32, state: MemberState) -> Member {
    Member { incarnation, state }
}

#[test]
fn an_unresponsive_member_is_probed_indirectly_then_suspected_then_declared_dead() {
    let mut bench = bench(N1, Config { swim: true, ..config() });
    let probed = bench.fire(Timer::Probe).to()[0];
    let helper = if probed == N2 { N3 } else { N2 };

    assert_eq!(bench.fire(Timer::IndirectProbe).sent(), [Sent::now(helper, Msg::ProbeRequest(probed))]);
    assert_eq!(bench.fire(Timer::Probe).notes(), [&Note::Suspects(probed)]);
    assert_eq!(bench.fire(Timer::Suspicion(probed)).notes(), [&Note::Dead(probed)]);
    assert_eq!(bench.node().members.entry(probed), entry(0, MemberState::Dead));
}

#[test]
fn an_indirect_ack_prevents_suspicion() {
    let mut bench = bench(N1, Config { swim: true, ..config() });
    let node = bench.fire(Timer::Probe).to()[0];
    let helper = if node == N2 { N3 } else { N2 };
    bench.message(helper, Msg::Ack { prober: N1, node, members: bench.node().members.table() });
    assert!(bench.fire(Timer::Probe).notes().is_empty());
}

#[test]
fn only_a_node_itself_raises_its_incarnation() {
    let mut bench = bench(N2, Config { swim: true, ..config() });
    let member_list = |members: [Member; 3]| Msg::Gossip {
        kind: GossipKind::Members,
        value: None,
        members: MemberList::new(members.into()),
    };
    let alive = entry(0, MemberState::Alive);

    let effects = bench.message(N1, member_list([alive, entry(4, MemberState::Suspect), entry(2, MemberState::Dead)]));
    assert_eq!(effects.notes(), [&Note::Refutes(5), &Note::Dead(N3)]);

    // Between entries with the same incarnation, the worse state wins.
    bench.message(N1, member_list([alive, alive, entry(2, MemberState::Alive)]));
    assert_eq!(bench.node().members.entry(N3), entry(2, MemberState::Dead));
    assert_eq!(bench.message(N1, member_list([alive, alive, entry(3, MemberState::Alive)])).notes(), [&Note::Back(N3)]);
    assert_eq!(bench.node().members.entry(N2), entry(5, MemberState::Alive));
}

#[test]
fn scripts() {
    testkit::check_folder(&testkit::OfLab::<GossipLab>::new(&ENTRY), "src/gossip/scripts");
}
