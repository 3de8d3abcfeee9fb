//! The answers to a user's moves and selections, from ground truth.

mod explain;
mod findings;
mod history;
mod reach;
mod request;

use lab::prelude::*;

use crate::cap::lab::ShopLab;
use crate::cap::oracle::ShopOracle;
use crate::cap::{Bugs, Config, Site};

pub use explain::name_request;
pub use history::History;

/// The state from which answers are worded.
pub struct Situation<'a> {
    history: &'a History,
    world: &'a World<Site>,
    config: &'a Config,
    oracle: &'a ShopOracle,
    names: &'a Names,
}

impl<'a> Situation<'a> {
    /// Returns `None` for a bug variant. It breaks the rules that the answers state, so the callouts explain it.
    pub fn new(history: &'a History, context: LabContext<'a, ShopLab>) -> Option<Self> {
        let LabContext { world, oracle, names, .. } = context;
        let config = world.config();
        (config.bugs == Bugs::default()).then_some(Self { history, world, config, oracle, names })
    }

    fn running_sites(&self) -> impl Iterator<Item = NodeId> {
        self.config.sites().filter(|&site| is_running(self.world, site))
    }

    /// Lists sites as the subject of a verb, which is given in the singular and the plural: "Paris and Madrid keep".
    fn subject(&self, sites: &[NodeId], singular: &str, plural: &str) -> String {
        match sites.len() {
            1 => format!("{} {singular}", self.names.list(sites)),
            2 | 3 => format!("{} {plural}", self.names.list(sites)),
            number => format!("{number} sites {plural}"),
        }
    }
}
