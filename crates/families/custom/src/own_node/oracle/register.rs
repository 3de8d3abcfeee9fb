//! Linearizability of the workloads `register` and `lin-kv`.

use algorithms::bounded::LastN;
use check::clients::ClientHistory;
use check::linearizability::Model;
use check::models::{Register, RegisterOp, RegisterRet};
use check::{At, Reason};
use histories::errors::{KEY_DOES_NOT_EXIST, PRECONDITION_FAILED};
use histories::{Completion, quote};
use sim::NodeId;

use super::super::Invocation;
use super::Reply;

/// A register for each key.
#[derive(Clone, Copy, Debug)]
pub(super) struct Registers;

impl Model for Registers {
    type Op = (u64, RegisterOp);
    type Ret = RegisterRet;
    type State = Option<i64>;
    type Key = u64;

    fn key((key, _): &Self::Op) -> u64 {
        *key
    }

    fn init(_: &u64) -> Option<i64> {
        None
    }

    fn step(state: &Option<i64>, (_, op): &Self::Op) -> (Option<i64>, RegisterRet) {
        Register::step(state, op)
    }

    fn reads_only((_, op): &Self::Op) -> bool {
        Register::reads_only(op)
    }

    fn op_words((_, op): &Self::Op) -> String {
        Register::op_words(op)
    }

    fn ret_words(ret: &RegisterRet) -> String {
        Register::ret_words(ret)
    }
}

/// The latest operations that wrote or returned a value, so that a violation can say where a read's value came from.
#[derive(Clone, Debug, Default)]
pub(super) struct Sightings(LastN<Sighting, 32>);

#[derive(Clone, Copy, Debug)]
struct Sighting {
    key_and_value: (u64, i64),
    is_write: bool,
    step: u64,
}

impl Sightings {
    /// Records the end of an operation. For a read, returns the steps of the latest write and the latest read of the same value.
    pub fn add(&mut self, step: u64, Reply { invocation, completion, .. }: Reply<'_>) -> Vec<u64> {
        let (pair, is_write) = match (invocation.f, completion) {
            ("write", _) => (&invocation.value, true),
            ("read", Completion::Ok(result)) => (result, false),
            _ => return Vec::new(),
        };
        let Some(key_and_value) = pair[0].as_u64().zip(pair[1].as_i64()) else { return Vec::new() };
        let latest =
            |is_write| self.0.iter().rev().find(|it| (it.key_and_value, it.is_write) == (key_and_value, is_write));
        let steps = if is_write {
            Vec::new()
        } else {
            [true, false].into_iter().filter_map(latest).map(|it| it.step).collect()
        };
        self.0.push(Sighting { key_and_value, is_write, step });
        steps
    }
}

type Clients = ClientHistory<Registers, NodeId>;

pub(super) fn invoke(clients: &mut Clients, at: At, client: NodeId, Invocation { f, value, .. }: &Invocation) {
    let (key, argument) = (value[0].as_u64().unwrap_or(0), &value[1]);
    let op = match *f {
        "write" => RegisterOp::Write(argument.as_i64().unwrap_or(0)),
        "cas" => RegisterOp::CompareAndSet(argument[0].as_i64(), argument[1].as_i64().unwrap_or(0)),
        _ => RegisterOp::Read,
    };
    clients.forget_keys_below(&key.saturating_sub(2));
    clients.invoke(at, client, client, (key, op));
}

/// Returns the reason if this reply cannot be linearized, and fails if it has no valid value. A write that was refused counts as
/// one that may have happened.
pub(super) fn complete(
    clients: &mut Clients,
    at: At,
    client: NodeId,
    reply: Reply<'_>,
) -> Result<Option<Reason>, String> {
    let ret = match (reply.invocation.f, reply.completion) {
        ("read", Completion::Ok(result)) if result[1].is_i64() || result[1].is_null() => {
            RegisterRet::Value(result[1].as_i64())
        }
        ("read", Completion::Ok(result)) => {
            return Err(format!("\"value\" must be an integer or null, not {}", quote(&result[1])));
        }
        ("write", Completion::Ok(_)) => RegisterRet::Written,
        ("cas", Completion::Ok(_)) => RegisterRet::Set(true),
        ("cas", error) if matches!(error.error_code(), Some(KEY_DOES_NOT_EXIST | PRECONDITION_FAILED)) => {
            RegisterRet::Set(false)
        }
        _ => {
            clients.give_up(at, client);
            return Ok(None);
        }
    };
    Ok(clients.check_answer(at, client, ret))
}
