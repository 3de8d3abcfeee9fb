//! Every lab under extreme settings and random commands, with everything that the page shows computed along the way.
//!
//! Sweeps stay inside a lab's fault model and check its properties. This leaves the model, and only asks that nothing panics,
//! that time passes, and that the run replays. `e2e/chaos.spec.mjs` does the same to the page, without overflow checks.

use std::panic::{AssertUnwindSafe, catch_unwind};

use lab::Entry;
use lab::input::params::{ParamInfo, Setting};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_json::{Map, Value, json};
use session::{Run, Session, link};

use crate::decoders::{effort, one_line};
use crate::views::compute_views;

struct Chaos {
    runner: TestRunner,
    entry: &'static Entry,
    /// The lab, as `netsplit list --json` describes it.
    lab: Value,
    /// The run so far, to report if the next call panics.
    run: Value,
}

impl Chaos {
    fn between(&mut self, low: u64, high: u64) -> u64 {
        (low..=high).new_tree(&mut self.runner).unwrap().current()
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.between(0, items.len() as u64 - 1) as usize].clone()
    }

    fn listed(&mut self, list: &str, field: &str) -> Value {
        let index = self.between(1, self.lab[list].as_array().unwrap().len() as u64);
        self.lab[list][index as usize - 1][field].clone()
    }

    fn setting(&mut self, param: &ParamInfo) -> Value {
        // Large clusters are slow, and have their own tests.
        let max = if param.key == "nodes" { param.max.min(20) } else { param.max };
        let choices = [param.min, max, param.default.low, self.between(param.min, max)];
        let low = self.pick(&choices);
        param.to_json(Setting { low, high: self.pick(&choices).max(low) })
    }

    /// Replaces some arguments of an operation's example.
    fn vary(&mut self, value: &mut Value, node: &str) {
        match value {
            Value::Object(fields) => fields.values_mut().for_each(|value| self.vary(value, node)),
            Value::Array(items) => items.iter_mut().for_each(|value| self.vary(value, node)),
            _ if self.between(0, 2) > 0 => {}
            Value::Number(_) => *value = self.pick(&[0, 1, 7, -1, 1_000, 0xffff_ffff, (1_i64 << 53) - 1]).into(),
            _ => *value = self.pick(&[node, node, "", "y", "é🙂"]).into(),
        }
    }

    fn command(&mut self, session: &Session) -> Value {
        let names = session.processes();
        let (node, to) = (self.pick(&names), self.pick(&names));
        match self.between(0, 15) {
            0..=4 => {
                let info = self.pick(&self.entry.info.ops.iter().collect::<Vec<_>>());
                let accepting: Vec<_> = names.iter().filter(|name| info.can_be_sent_to(name)).cloned().collect();
                let node =
                    if info.can_be_sent_to(&node) || accepting.is_empty() { node } else { self.pick(&accepting) };
                let mut op = info.example();
                self.vary(&mut op, &to);
                json!({"do": "request", "node": node, "op": op})
            }
            5 => json!({"do": self.pick(&["crash", "crash", "crash", "pause", "remove-node"]), "node": node}),
            6 | 7 => match session.state().nodes.iter().find(|node| !node.up || node.paused) {
                Some(node) => json!({"do": if node.up { "resume" } else { "restart" }, "node": node.id}),
                None => json!({"do": "heal-all"}),
            },
            8 => {
                let servers = names.iter().filter(|name| name.starts_with('n')).count();
                json!({"do": "add-node", "node": format!("n{}", servers + 1)})
            }
            9 => json!({"do": self.pick(&["cut", "hold", "release"]), "from": node, "to": to}),
            10 => {
                let field = self.pick(&["loss_ppm", "duplicate_ppm", "reorder_ppm", "latency_us", "bandwidth_bps"]);
                json!({"do": "link", "from": node, "to": to, field: self.pick(&[0, 1, 500_000, 1_000_000])})
            }
            11 => {
                let id = session.state().in_flight.pop().map(|message| message.id);
                json!({"do": "message", "id": id, "act": self.pick(&["drop", "hold", "duplicate", "deliver"])})
            }
            12 => {
                let offset_us = self.pick(&[-86_400_000_000_i64, -500_000, 0, 500_000, 86_400_000_000]);
                json!({"do": "clock", "node": node, "offset_us": offset_us, "drift_ppm": self.pick(&[-500_000, 0, 500_000])})
            }
            13 => json!({"do": "disk", "node": node, "mode": self.pick(&["lose-unsynced", "torn", "slow", "full"])}),
            _ if session.live_settings().is_empty() => json!({"do": "heal-all"}),
            _ => {
                let (param, _) = self.pick(&session.live_settings());
                json!({"do": "set", "key": param.key, "value": self.setting(param)})
            }
        }
    }

    /// Whether the settings were accepted.
    fn episode(&mut self) -> bool {
        let mut set = Map::new();
        for param in self.entry.info.params {
            if self.between(0, 3) == 0 {
                set.insert(param.key.into(), self.setting(param));
            }
        }
        let (variant, seed) = (self.listed("variants", "id"), self.between(1, 1_000));
        self.run = json!({"format": 1, "lab": self.entry.info.id, "variant": variant, "seed": seed, "set": set, "commands": []});
        let opened = Run::from_json(catalog::catalog(), &self.run).and_then(|run| run.open());
        let Ok(mut session) = opened.inspect_err(one_line) else { return false };
        for turn in 0..=30 {
            let command = self.command(&session);
            let mut timed = command.clone();
            timed["at_us"] = session.time_us().into();
            self.run["commands"].as_array_mut().unwrap().push(timed);
            let _ = session.apply(&command).inspect_err(one_line);
            self.run["commands"] = session.run().to_json().get("commands").cloned().unwrap_or_else(|| json!([]));
            session.advance(session.time_us() + 5_000_000, self.pick(&[1, 10, 60]));
            if turn % 15 == 0 {
                compute_views(&session);
            }
        }
        let shared = link::decode(catalog::catalog(), &link::encode(&session.run()).unwrap()).unwrap();
        assert!(shared.open().unwrap().check_end().is_ok(), "the replay differs");
        assert!(session.advance(session.time_us() + 1, 20_000), "time stands still");
        true
    }
}

#[test]
fn no_lab_panics_or_hangs_under_random_commands() {
    let described = catalog::catalog().describe();
    let mut failed = Vec::new();
    for entry in crate::systems::entries() {
        let lab = described.as_array().unwrap().iter().find(|lab| lab["id"] == entry.info.id).unwrap().clone();
        let mut chaos = Chaos { runner: TestRunner::new(effort(12)), entry, lab, run: Value::Null };
        let cases = chaos.runner.config().cases;
        match catch_unwind(AssertUnwindSafe(|| (0..cases).filter(|_| chaos.episode()).count())) {
            Ok(played) => assert!(played > 0, "{}: no settings were accepted", entry.info.id),
            Err(_) => failed.push(chaos.run.to_string()),
        }
    }
    assert!(failed.is_empty(), "these runs failed, for the reasons above:\n{}", failed.join("\n"));
}

/// The stage numbers nodes without gaps, so after a removal a position is no longer a node's id.
#[test]
fn every_lab_can_be_drawn_while_all_its_nodes_are_replaced_and_removed() {
    let fails = |entry: &&'static Entry| {
        let remove_all = || {
            let mut session = Run::of_entry(entry).open().unwrap();
            session.advance(1_000_000, 100);
            if !entry.info.has_network() {
                for command in [json!({"do": "add-node", "node": "n2"}), json!({"do": "remove-node", "node": "n1"})] {
                    assert!(session.apply(&command).unwrap_err().to_string().contains("runs on one machine"));
                }
                return compute_views(&session);
            }
            let servers = session.processes().iter().filter(|name| name.starts_with('n')).count();
            for number in servers + 1..=servers + 2 {
                let add = json!({"do": "add-node", "node": format!("n{number}")});
                let _ = session.apply(&add).inspect_err(one_line);
            }
            for node in session.state().nodes {
                session.apply(&json!({"do": "remove-node", "node": node.id})).unwrap();
                session.advance(session.time_us() + 1_000_000, 20);
                compute_views(&session);
            }
        };
        catch_unwind(AssertUnwindSafe(remove_all)).is_err()
    };
    let failed: Vec<_> = crate::systems::entries().into_iter().filter(fails).map(|entry| entry.info.id).collect();
    assert!(failed.is_empty(), "{failed:?}");
}
