//! Models beyond registers, after Jepsen's workloads of the same names: a set, a list and a bank.
//!
//! A read returns the whole object, so it exposes anomalies that a later write to a register would hide: a lost
//! element, a duplicate or a partial transfer.

use crate::linearizability::Model;

/// An operation on a [`GrowSet`] or a [`List`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CollectionOp {
    /// Adds an element; a list appends it.
    Add(i64),
    /// Reads all elements.
    Read,
}

/// A collection that only grows: see [`GrowSet`] and [`List`].
#[derive(Clone, Copy, Debug)]
pub struct Collection<const IS_SET: bool>;

/// A grow-only set. Reads list its elements in ascending order.
pub type GrowSet = Collection<true>;
/// An append-only list.
pub type List = Collection<false>;

impl<const IS_SET: bool> Model for Collection<IS_SET> {
    type Op = CollectionOp;
    /// The elements read, or `None` for an addition.
    type Ret = Option<Vec<i64>>;
    type State = Vec<i64>;
    type Key = ();

    fn key(_: &CollectionOp) {}

    fn init((): &()) -> Vec<i64> {
        Vec::new()
    }

    fn step(state: &Vec<i64>, op: &CollectionOp) -> (Vec<i64>, Self::Ret) {
        let mut next = state.clone();
        let CollectionOp::Add(element) = *op else { return (next, Some(state.clone())) };
        if !IS_SET {
            next.push(element);
        } else if let Err(index) = next.binary_search(&element) {
            next.insert(index, element);
        }
        (next, None)
    }

    fn reads_only(op: &CollectionOp) -> bool {
        *op == CollectionOp::Read
    }

    fn op_words(op: &CollectionOp) -> String {
        match op {
            CollectionOp::Add(element) if IS_SET => format!("add {element}"),
            CollectionOp::Add(element) => format!("append {element}"),
            CollectionOp::Read => "read".to_owned(),
        }
    }

    fn ret_words(ret: &Self::Ret) -> String {
        ret.as_ref().map_or_else(String::new, |elements| format!("{elements:?}"))
    }
}

/// An operation on a [`Bank`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BankOp {
    /// Moves money between two accounts, which are numbered from 0.
    Transfer {
        /// The source account.
        from: usize,
        /// The destination account.
        to: usize,
        /// The amount to transfer.
        amount: u64,
    },
    /// Reads all balances.
    Read,
}

/// The response to a [`BankOp`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum BankRet {
    /// The transfer succeeded.
    Done,
    /// The funds are insufficient, or an account does not exist.
    Declined,
    /// All balances.
    Balances(Vec<u64>),
}

/// The model of a bank whose accounts open with the same balance and cannot be overdrawn.
#[derive(Clone, Copy, Debug)]
pub struct Bank<const ACCOUNTS: usize, const OPENING: u32>;

impl<const ACCOUNTS: usize, const OPENING: u32> Model for Bank<ACCOUNTS, OPENING> {
    type Op = BankOp;
    type Ret = BankRet;
    type State = [u64; ACCOUNTS];
    type Key = ();

    fn key(_: &BankOp) {}

    fn init((): &()) -> Self::State {
        [OPENING.into(); ACCOUNTS]
    }

    fn step(state: &Self::State, op: &BankOp) -> (Self::State, BankRet) {
        match *op {
            BankOp::Transfer { from, to, amount } if from.max(to) < ACCOUNTS && state[from] >= amount => {
                let mut next = *state;
                next[from] -= amount;
                next[to] += amount;
                (next, BankRet::Done)
            }
            BankOp::Transfer { .. } => (*state, BankRet::Declined),
            BankOp::Read => (*state, BankRet::Balances(state.to_vec())),
        }
    }

    fn reads_only(op: &BankOp) -> bool {
        *op == BankOp::Read
    }

    fn op_words(op: &BankOp) -> String {
        match op {
            BankOp::Transfer { from, to, amount } => format!("transfer {amount} from account {from} to {to}"),
            BankOp::Read => "read".to_owned(),
        }
    }

    fn ret_words(ret: &BankRet) -> String {
        match ret {
            BankRet::Done => String::new(),
            BankRet::Declined => "declined".to_owned(),
            BankRet::Balances(balances) => format!("{balances:?}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::NodeId;

    use super::*;
    use crate::linearizability::{Incremental, Judgement};
    use crate::operations::OpId;
    use crate::verdict::At;

    /// Returns whether a history is linearizable. Rounds are sequential, and the operations within a round are
    /// concurrent.
    fn is_linearizable<M: Model<Key = ()>>(rounds: &[&[(M::Op, M::Ret)]]) -> bool {
        let mut checker = Incremental::<M>::default();
        let mut step = 0;
        let mut now = || {
            step += 1;
            At { step, time_us: step }
        };

        for round in rounds {
            let mut pending = Vec::new();
            for (client, (op, ret)) in (0..).zip(*round) {
                let at = now();
                let id = OpId { at_us: at.time_us, node: NodeId(client), ordinal: 0 };
                checker.invoke(id, at, op.clone());
                pending.push((id, ret.clone()));
            }
            for (id, ret) in pending {
                checker.answer(id, now(), ret);
            }
        }

        matches!(checker.judgement(), Judgement::Linearizable { .. })
    }

    const fn add(element: i64) -> (CollectionOp, Option<Vec<i64>>) {
        (CollectionOp::Add(element), None)
    }

    fn read(elements: &[i64]) -> (CollectionOp, Option<Vec<i64>>) {
        (CollectionOp::Read, Some(elements.to_vec()))
    }

    #[test]
    fn a_set_may_lack_an_element_only_while_it_is_being_added() {
        assert!(is_linearizable::<GrowSet>(&[&[add(2)], &[add(1), read(&[2])], &[add(2)], &[read(&[1, 2])]]));
        assert!(!is_linearizable::<GrowSet>(&[&[add(2)], &[add(1)], &[read(&[2])]]));
    }

    #[test]
    fn a_list_has_each_append_once_and_in_one_order() {
        assert!(is_linearizable::<List>(&[&[add(1), add(2)], &[read(&[2, 1]), read(&[2, 1])]]));
        assert!(!is_linearizable::<List>(&[&[add(1), add(2)], &[read(&[2, 1]), read(&[1, 2])]]));
        assert!(!is_linearizable::<List>(&[&[add(1)], &[read(&[1, 1])]]));
    }

    #[test]
    fn a_bank_rejects_partial_transfers_and_double_spending() {
        let transfer = |ret| (BankOp::Transfer { from: 0, to: 1, amount: 7 }, ret);
        let read_balances = |balances: [u64; 2]| (BankOp::Read, BankRet::Balances(balances.to_vec()));
        let concurrent_with_transfer = |other| is_linearizable::<Bank<2, 10>>(&[&[transfer(BankRet::Done), other]]);

        assert_eq!([[10, 10], [3, 17], [3, 10]].map(read_balances).map(concurrent_with_transfer), [true, true, false]);
        assert_eq!([BankRet::Declined, BankRet::Done].map(transfer).map(concurrent_with_transfer), [true, false]);
    }
}
