//! The run and the nodes of a scenario whose story may be unfinished or wrong.

use lab::identifiers::number_in;
use lab::params::ParamInfo;
use serde_json::Value;
use session::{Catalog, Run};

use crate::scenario::cast::Cast;
use crate::scenario::mermaid;
use crate::scenario::setup::{Setup, read_lines};

pub(super) struct Outline {
    pub run: Run,
    pub cast: Cast,
}

impl Outline {
    /// A Mermaid diagram has none, because the editor writes only a scenario's own lines.
    pub fn read(catalog: &Catalog, text: &str) -> Option<Self> {
        if mermaid::is_diagram(text) {
            return None;
        }
        let lines = read_lines(text).ok()?;
        Self::of_run(Setup::read(catalog, &lines, &mut Vec::new()).ok()?.0.run)
    }

    pub fn of_run(run: Run) -> Option<Self> {
        let cast = Cast::of(&run).ok()?;
        Some(Self { run, cast })
    }

    /// The names that the first line lists.
    pub fn servers(&self) -> Vec<&str> {
        let first = self.run.entry.info.scenario.named_first;
        let servers = self.cast.members.iter().filter(|it| it.takes_name || it.id == first);
        let mut names: Vec<&str> = servers.map(|server| server.name.as_str()).collect();

        // The order of the identifiers is that of an election ring.
        let identifiers = &self.run.settings.identifiers;
        names.sort_by_key(|name| identifiers.iter().position(|&identifier| Some(identifier) == number_in(name)));
        names
    }

    /// A setting's value, as a line has it.
    pub fn value(&self, param: &ParamInfo) -> String {
        amount(&param.to_json(self.run.settings.get(self.run.variant.overrides, param)))
    }
}

/// A number, or a text without its quotes.
pub(super) fn bare(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// Like [`bare`], but a range with equal ends is one number.
pub(super) fn amount(value: &Value) -> String {
    let text = bare(value);
    match text.split_once("..") {
        Some((low, high)) if low == high => low.to_owned(),
        _ => text,
    }
}
