//! Tests of one replica, event by event. The claims of the algorithm's source belong here.

use sim::NodeId;
use sim::testing::{Bench, Sent, Unsynced};

use super::{Config, Msg, Note, Op, Replica, Timer};

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);

fn replica() -> Bench<Replica> {
    Bench::boot(N1, 2, Config { increment_us: 200_000, ..Config::default() }).0
}

#[test]
fn only_a_larger_value_is_adopted() {
    let mut replica = replica();
    assert_eq!(replica.message(N2, Msg::Gossip(7)).notes(), [&Note::Adopted(7)]);
    assert!(replica.message(N2, Msg::Gossip(7)).notes().is_empty());
    assert!(replica.message(N2, Msg::Gossip(3)).notes().is_empty());
    assert_eq!(replica.node().value, 7);
}

#[test]
fn a_value_is_on_disk_before_it_is_sent() {
    let mut replica = replica();
    assert_eq!(replica.fire(Timer::Increment).sent(), [Sent::durable(N2, Msg::Gossip(1))]);
    assert_eq!(replica.reboot(Unsynced::Kept).notes(), [&Note::Started(1)]);
}

#[test]
fn add_replies_with_the_new_value() {
    let (id, effects) = replica().request(Op::Add(10));
    assert_eq!(effects.replies(), [(id, &10)]);
}
