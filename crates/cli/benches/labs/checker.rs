//! The linearizability checker by history length: five clients read and write one register.

use formats::jepsen::{self, Format};
use histories::Object;
use histories::linearizability::STATES_MAX;
use serde_json::{Value, json};
use sim::hash::mix;

use crate::measure::{best_of, cpu_ms, row};

const CLIENTS: usize = 5;
const VALUES: u64 = 5;

/// Returns the histories, with the expected verdicts.
pub fn bench() -> Value {
    let mut inputs = Vec::new();
    for (linearizable, kind) in [(true, "valid"), (false, "invalid")] {
        for operations in [100, 1_000, 10_000] {
            let (case, text) = (format!("{kind} history, {operations} operations"), history(operations, linearizable));
            let check = || {
                let report = jepsen::check(&text, Format::Jsonl, Object::Register, &json!(0), STATES_MAX);
                assert_eq!(report.expect("a well-formed history").linearizable, Some(linearizable), "{case}");
            };
            row(&case, "netsplit", best_of(5, || cpu_ms(check)), "ms", "");
            inputs.push(json!({"name": case, "history": text, "linearizable": linearizable}));
        }
    }
    inputs.into()
}

/// How far a client's operation is.
#[derive(Clone, Copy, PartialEq)]
enum Client {
    Idle,
    Reading,
    Writing(u64),
    Applied(&'static str, u64),
}

/// Clients advance in random order. The history ends in a write and a read, which is stale unless `linearizable`: to
/// reject it, a search has to rule out every order of what came before.
fn history(operations: usize, linearizable: bool) -> String {
    let mut lines = Vec::new();
    let mut log = |process: usize, kind: &str, f: &str, value: Option<u64>| {
        lines.push(json!({"process": process, "type": kind, "f": f, "value": value}).to_string());
    };
    let mut draws = 0;
    let mut draw = |below: u64| {
        draws += 1;
        mix(draws) % below
    };
    let (mut clients, mut register, mut left) = ([Client::Idle; CLIENTS], 0, operations - 2);
    while left > 0 || clients != [Client::Idle; CLIENTS] {
        let process = draw(CLIENTS as u64) as usize;
        clients[process] = match clients[process] {
            Client::Idle if left == 0 => Client::Idle,
            Client::Idle => {
                left -= 1;
                let value = (draw(2) == 0).then(|| draw(VALUES));
                log(process, "invoke", if value.is_some() { "write" } else { "read" }, value);
                value.map_or(Client::Reading, Client::Writing)
            }
            Client::Reading => Client::Applied("read", register),
            Client::Writing(value) => {
                register = value;
                Client::Applied("write", value)
            }
            Client::Applied(f, value) => {
                log(process, "ok", f, Some(value));
                Client::Idle
            }
        };
    }
    let last = (register + 1) % VALUES;
    log(0, "invoke", "write", Some(last));
    log(0, "ok", "write", Some(last));
    log(1, "invoke", "read", None);
    log(1, "ok", "read", Some(if linearizable { last } else { register }));
    lines.join("\n")
}
