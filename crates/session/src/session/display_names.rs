//! Display names in narration: "Coordinator" in place of "n1". Traces and commands always use ids.

use lab::names::Names;
use lab::plain::PlainRecord;
use sim::NodeId;
use view::Sentence;

use super::Session;

impl Session {
    /// Makes sentences call nodes by their display names. A node keeps its id if it has no name, or shares its name.
    #[must_use]
    pub fn with_display_names(mut self) -> Self {
        self.display_names = self.unique_names();
        self
    }

    /// The display names, or `None` if all nodes go by their ids.
    pub(super) fn unique_names(&self) -> Option<Names> {
        let ids = (0..self.initial as u32).map(NodeId);
        let name = |id| self.core.identity(id, &self.names).name;
        let names: Vec<String> = ids.clone().map(name).collect();
        let is_unique = |name: &String| !name.is_empty() && names.iter().filter(|other| *other == name).count() == 1;
        names.iter().any(is_unique).then(|| {
            // Nodes that are added later keep their ids, which must not be counted on from the display names.
            let all = self.names.first(self.initial).with_added(lab::command::ADDED_MAX);
            let shown = (0..all.len()).map(|index| match names.get(index).filter(|name| is_unique(name)) {
                Some(name) => name.clone(),
                None => all.of(NodeId(index as u32)).to_owned(),
            });
            check::Names::new(shown).into()
        })
    }

    /// The names that sentences use as their subjects, in id order.
    #[must_use]
    pub fn subjects(&self) -> Vec<String> {
        (0..self.names.len() as u32).map(|index| self.sentence_names().of(NodeId(index)).to_owned()).collect()
    }

    /// Narrates a step, or returns `None` if this branch has not reached it.
    #[must_use]
    pub fn sentence(&self, step: u64) -> Option<Sentence> {
        self.core.look(step, self.sentence_names(), self.run.entry.info).map(PlainRecord::into_sentence)
    }

    pub(super) fn sentence_names(&self) -> &Names {
        self.display_names.as_ref().unwrap_or(&self.names)
    }
}
