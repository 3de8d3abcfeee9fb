//! Draws the moves that a reader might make.

use lab::commands::ops::OpInfo;
use netsplit_player::{Event, actions};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use serde_json::{Value, json};
use view::geometry::{Point, Size};

use crate::page::Page;

/// The kinds of move that every lab has, apart from requests and settings.
const COMMON_KINDS: [&str; 14] = [
    "crash",
    "crash-leader",
    "pause",
    "cut",
    "cut-one-way",
    "isolate",
    "partition",
    "slow-link",
    "lossy-link",
    "drag",
    "clock",
    "disk",
    "remove-node",
    "repair",
];

/// A seeded source of moves.
pub struct Moves(TestRunner);

impl Moves {
    pub fn new(seed: u8) -> Self {
        Self(TestRunner::new_with_rng(Config::default(), TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32])))
    }

    pub fn below(&mut self, end: usize) -> usize {
        (0..end).new_tree(&mut self.0).unwrap().current()
    }

    /// The common kinds, the lab's operations, and the settings on its stage.
    pub fn kinds(page: &Page) -> Vec<&'static str> {
        [COMMON_KINDS.to_vec(), Self::own_kinds(page)].concat()
    }

    /// The lab's operations, and the settings on its stage.
    pub fn own_kinds(page: &Page) -> Vec<&'static str> {
        let info = page.session().run_as_opened().entry.info;
        let controls = page.stage().scene.iter().flat_map(|scene| &scene.controls);
        let settings = controls.filter_map(|control| info.schema().live_param(control.key).ok()).map(|param| param.key);
        info.ops.iter().map(|op| op.id).chain(settings).collect()
    }

    /// Makes a move of any kind, and returns it as text.
    pub fn make_any(&mut self, page: &mut Page) -> Option<String> {
        let kinds = Self::kinds(page);
        (0..20).find_map(|_| {
            let kind = kinds[self.below(kinds.len())];
            self.make(page, kind)
        })
    }

    /// Makes a move of one kind, and returns it as text. It is `None` if a few tries found none that changes the run.
    pub fn make(&mut self, page: &mut Page, kind: &str) -> Option<String> {
        (0..8).find_map(|_| {
            if kind == "drag" {
                return self.drag(page);
            }
            let command = self.draw(page, kind)?;
            page.session().would_change(&command).ok()?.then(|| {
                page.send(Event::ExecuteJson(command.clone()));
                command.to_string()
            })
        })
    }

    fn drag(&mut self, page: &mut Page) -> Option<String> {
        let node = self.node(page);
        let Size { width, height } = page.stage().size();
        let spot = Point::new([0.0, width][self.below(2)], height * self.below(5) as f64 / 4.0);
        let applied = page.session().applied();
        page.drag(&node, spot);
        (page.session().applied() > applied).then(|| json!({"drag": node, "to": [spot.x, spot.y]}).to_string())
    }

    fn node(&mut self, page: &Page) -> String {
        page.stage().nodes[self.below(page.stage().nodes.len())].id.clone()
    }

    fn draw(&mut self, page: &Page, kind: &str) -> Option<Value> {
        let stage = page.stage();
        let info = page.session().run_as_opened().entry.info;
        let node = self.node(page);
        let link = stage.links.get(self.below(stage.links.len().max(1)));
        let ends = link.map(|link| (&stage.nodes[link.a].id, &stage.nodes[link.b].id));
        let others = || stage.nodes.iter().map(|it| &it.id).filter(|id| **id != node).collect::<Vec<_>>();

        Some(match kind {
            "crash" | "pause" => json!({"do": kind, "node": node}),
            "crash-leader" => json!({"do": "crash", "node": stage.nodes.iter().find(|it| it.in_charge)?.id}),
            "remove-node" if stage.nodes.len() > 2 => json!({"do": kind, "node": node}),
            "cut" => json!({"do": "cut", "from": ends?.0, "to": ends?.1}),
            "cut-one-way" => json!({"do": "cut", "from": ends?.0, "to": ends?.1, "both": false}),
            "slow-link" => json!({"do": "link", "from": ends?.0, "to": ends?.1, "latency_us": 400_000}),
            "lossy-link" => json!({"do": "link", "from": ends?.0, "to": ends?.1, "loss_ppm": 500_000}),
            "isolate" => json!({"do": "partition", "groups": [[&node], others()]}),
            "partition" => {
                let (one, other): (Vec<_>, Vec<_>) =
                    stage.nodes.iter().map(|it| &it.id).partition(|_| self.below(2) == 0);
                json!({"do": "partition", "groups": [one, other]})
            }
            "clock" => json!({"do": "clock", "node": node, "offset_us": 2_000_000}),
            "disk" => json!({"do": "disk", "node": node, "mode": "full"}),
            "repair" => repair(page)?,
            _ => match info.ops.iter().find(|op| op.id == kind) {
                Some(op) => self.request(page, op)?,
                None => self.setting(page, kind)?,
            },
        })
    }

    fn request(&mut self, page: &Page, op: &OpInfo) -> Option<Value> {
        let takers: Vec<_> = page.stage().nodes.iter().filter(|node| actions::accepts(node, op)).collect();
        Some(json!({"do": "request", "node": takers.get(self.below(takers.len().max(1)))?.id, "op": op.example()}))
    }

    fn setting(&mut self, page: &Page, key: &str) -> Option<Value> {
        let control = page.stage().scene.as_ref()?.controls.iter().find(|control| control.key == key)?;
        let param = page.session().run_as_opened().entry.info.schema().live_param(key).ok()?;
        let value = match param.choices() {
            [] => [control.min, control.max][self.below(2)],
            choices => self.below(choices.len()) as u64,
        };
        Some(json!({"do": "set", "key": key, "value": value}))
    }
}

/// The command that repairs the first fault on the stage.
pub fn repair(page: &Page) -> Option<Value> {
    let stage = page.stage();
    let node = stage.nodes.iter().find_map(|node| match node.condition {
        view::Condition::Up => None,
        view::Condition::Paused => Some(json!({"do": "resume", "node": node.id})),
        view::Condition::Crashed => Some(json!({"do": "restart", "node": node.id})),
    });
    node.or_else(|| stage.links.iter().any(|link| !link.up()).then(|| json!({"do": "heal-all"})))
}
