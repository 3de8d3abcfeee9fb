//! The run and the nodes of a scenario whose story may be unfinished or wrong.

use lab::input::identifiers::number_in;
use lab::input::params::ParamInfo;
use session::{Catalog, Run};

use crate::parse::{mermaid, read_lines};
use crate::print;
use crate::read::set_up;
use crate::story::cast::Cast;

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
        let (header, rest) = lines.split_first()?;
        Self::of_run(set_up::read(catalog, header, rest, &mut Vec::new()).ok()?.0.setup.run)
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

        // In a ring election, the list gives the ring's order, which the identifiers record.
        let identifiers = &self.run.settings.identifiers;
        names.sort_by_key(|name| identifiers.iter().position(|&identifier| Some(identifier) == number_in(name)));
        names
    }

    /// A setting's value, as a line has it.
    pub fn value(&self, param: &ParamInfo) -> String {
        print::setting(param, self.run.settings.get(self.run.variant.overrides, param))
    }
}
