//! The deadline for delivery, batch by batch.

use check::testing::at;

use super::super::Op;
use super::*;

const A: Tx = Tx { origin: NodeId(0), id: 1, op: Op::Deposit(100) };
const B: Tx = Tx { id: 2, ..A };

#[test]
fn a_transaction_that_never_arrives_is_rejected() {
    for arrives in [true, false] {
        let mut oracle = OrderOracle::new(Names::servers(2).and("seq"), NodeId(2));
        oracle.await_delivery(at(0), 10, &mut [A].into_iter(), &|_| Some(NodeId(1)));
        oracle.await_delivery(at(12), 10, &mut [B].into_iter(), &|tx| (!arrives || tx == B).then_some(NodeId(1)));
        assert_eq!(oracle.violated(), !arrives);
    }
}
