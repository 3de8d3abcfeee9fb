//! The names that a lab gets when it builds a text: the author's, or else its own display names, or else the ids. Traces and
//! commands always use ids.
//!
//! The author's keys and values reach the lab with the names. Only a scenario's wording is applied to finished text.

use std::rc::Rc;

use lab::InputError;
use lab::commands::ADDED_MAX;
use lab::input::names::Glossary;
use lab::input::prose::replace_names;
use lab::runtime::erased::Vocabulary;
use sim::NodeId;
use view::scene::Scene;
use view::scene::architecture::Protection;
use view::{Pane, Renames, Sentence, Stage, Wording};

use super::Session;

impl Session {
    /// Makes sentences call nodes by their display names. A node keeps its id if it has no name, or shares its name.
    #[must_use]
    pub fn with_display_names(mut self) -> Self {
        self.has_display_names = true;
        self.update_names();
        self
    }

    /// Makes all texts use a scenario's words, keys and values.
    #[must_use]
    pub fn with_wording(mut self, wording: Wording) -> Self {
        self.reveal.wording = wording;
        self.update_names();
        self
    }

    /// Gives the author's words for the lab's keys and values.
    pub fn set_data(&mut self, data: Vec<(String, String)>) {
        if data != self.reveal.wording.data {
            self.reveal.wording.data = data;
            self.update_names();
        }
    }

    /// Gives a node a custom name.
    pub fn set_name(&mut self, id: &str, name: &str) -> Result<(), InputError> {
        self.run.set_name(id, name)?;
        self.update_names();
        Ok(())
    }

    /// Reads the display names again, for a lab whose nodes can change them during a run.
    pub fn update_display_names(&mut self) {
        if self.has_display_names {
            self.update_names();
        }
    }

    /// Rebuilds the names for texts, after a change of the nodes, of their names or of the wording.
    pub(super) fn update_names(&mut self) {
        let custom = self.run.custom_names.pairs();
        let wording = &self.reveal.wording;
        self.renames = Renames::new(custom.to_vec()).with_wording(wording.clone());
        self.scene_names = self.names.clone();
        self.sentence_names = self.names.clone();
        if self.renames.is_empty() && !self.has_display_names {
            return;
        }

        let display_names = self.unique_names();
        let ids = self.names.first(self.initial).with_added(ADDED_MAX);
        let name_of = |index| custom.iter().find(|(id, _)| id == ids.of(NodeId(index))).map(|(_, name)| name);
        let glossary = Rc::new(Glossary {
            ids: check::Names::clone(&ids),
            display_names: display_names.clone(),
            custom_names: (0..ids.len() as u32).map(|index| name_of(index).map(|it| self.renames.guard(it))).collect(),
            data: wording.data.iter().map(|(own, word)| (own.clone(), self.renames.guard(word))).collect(),
        });

        if !self.renames.is_empty() {
            self.scene_names = self.names.with_glossary(&glossary);
        }
        self.sentence_names = self.names.with_glossary(&glossary);
        if self.has_display_names {
            self.sentence_names = self.sentence_names.with_defaults(display_names.clone()).first(self.names.len());
        }

        // A shortened name must differ from the names that the author has left alone, too.
        if !custom.is_empty() {
            let others = (0..self.names.len() as u32).zip(display_names);
            let others = others.filter(|(index, own)| name_of(*index).is_none() && own != ids.of(NodeId(*index)));
            let pairs = custom.iter().cloned().chain(others.map(|(_, own)| (own.clone(), own)));
            self.renames = Renames::new(pairs.collect()).with_wording(wording.clone());
        }
    }

    /// The lab's display names of all nodes, including those that are yet to be added. A node without a unique one has its id.
    pub(super) fn unique_names(&self) -> Vec<String> {
        let name = |index| self.core.identity(NodeId(index), &self.names).name;
        let names: Vec<String> = (0..self.names.len() as u32).map(name).collect();
        let unique_name = |index: usize| {
            let name = names.get(index)?;
            // An added node takes no name away from an earlier one.
            let uses = names.iter().take(self.initial.max(index + 1)).filter(|other| *other == name).count();
            (!name.is_empty() && uses == 1).then_some(name.as_str())
        };

        let has_names = (0..self.initial).any(|index| unique_name(index).is_some());
        let ids = self.names.first(self.initial).with_added(ADDED_MAX);
        let shown = |index: usize| match unique_name(index) {
            Some(name) if has_names => name.to_owned(),
            _ => ids.of(NodeId(index as u32)).to_owned(),
        };
        (0..ids.len()).map(shown).collect()
    }

    /// Gives ids and display names to `count` more nodes.
    pub(super) fn add_names(&mut self, count: usize) {
        if count > 0 {
            self.names = self.names.with_added(count as u32);
            self.update_names();
        }
    }

    /// The names that sentences use as their subjects, in id order.
    #[must_use]
    pub fn subjects(&self) -> Vec<String> {
        (0..self.names.len() as u32).map(|index| self.renames.text(self.sentence_names.of(NodeId(index)))).collect()
    }

    /// The lab's own narration of a step, before an author's wording.
    pub(crate) fn narration(&self, step: u64) -> Option<lab::narration::Narration> {
        Some(self.core.look(step, &self.sentence_names, self.run.entry.info)?.narration)
    }

    /// Returns those of `steps` in which the variant's bug acts, each as it would have been without the bug.
    pub(crate) fn steps_without_bug(
        &self,
        steps: std::ops::RangeInclusive<u64>,
    ) -> Vec<lab::narration::record::PlainRecord> {
        if !self.has_bug() || steps.is_empty() {
            return Vec::new();
        }
        self.core.steps_without_bug(steps, self.run.config(), &self.sentence_names)
    }

    /// Applies the author's wording to a text of the lab.
    pub(crate) fn reworded(&self, text: &str) -> String {
        self.renames.text(text)
    }

    /// Narrates a step, or returns `None` if this branch has not reached it.
    #[must_use]
    pub fn sentence(&self, step: u64) -> Option<Sentence> {
        let mut record = self.core.look(step, &self.sentence_names, self.run.entry.info)?;
        self.name_all_sides(&mut record);
        self.demote_implied(&mut record);
        let mut sentence = record.into_sentence();
        let Sentence { text, statement, .. } = &mut sentence;
        self.renames.edit(text);
        self.renames.edit(&mut statement.action);
        for text in [&mut statement.subject, &mut statement.plural, &mut statement.reason].into_iter().flatten() {
            self.renames.edit(text);
        }
        Some(sentence)
    }

    /// Gives the nodes' names in place of their ids, in a text of the run's state: an id, a field or a verdict's basis.
    #[must_use]
    pub fn with_names(&self, text: &str) -> String {
        let nodes = (0..self.names.len() as u32).map(NodeId);
        let pairs: Vec<_> = nodes.map(|node| (self.names.of(node), self.sentence_names.of(node))).collect();
        self.renames.text(&replace_names(text, &pairs))
    }

    /// Fills the placeholders of an oracle's reason.
    #[must_use]
    pub fn reason(&self, template: &str) -> String {
        self.renames.text(&self.sentence_names.fill(template))
    }

    /// Puts the author's names and wording into prose that was written before the run. See [`lab::input::names::Names::in_prose`].
    #[must_use]
    pub fn in_prose(&self, text: &str) -> String {
        self.renames.text(&self.sentence_names.in_prose(text))
    }

    /// The run's custom names by id, and a scenario's wording.
    #[must_use]
    pub const fn renames(&self) -> &Renames {
        &self.renames
    }

    /// Gives a stage's nodes their custom names, and applies a scenario's wording to its texts.
    pub(super) fn reword_stage(&self, stage: &mut Stage) {
        let renames = &self.renames;
        if renames.is_empty() {
            return;
        }
        stage.renames = renames.clone();

        for node in &mut stage.nodes {
            let name = renames.name(&node.id);
            if name == node.id {
                renames.edit(&mut node.identity.name);
            } else {
                (node.identity.name, node.is_renamed) = (name.to_owned(), true);
            }
            renames.edit(&mut node.label);
            if let Some(remark) = &mut node.remark {
                renames.edit(remark);
            }
            for pool in &mut node.work.pools {
                renames.edit(&mut pool.name);
            }
        }
        for label in stage.messages.iter_mut().filter_map(|message| message.label.as_mut()) {
            renames.edit(&mut label.text);
        }
        for label in stage.losses.iter_mut().filter_map(|loss| loss.label.as_mut()) {
            renames.edit(label);
        }
        if let Some(scene) = &mut stage.scene {
            self.reword_scene(scene);
        }
    }

    fn reword_scene(&self, scene: &mut Scene) {
        for card in &mut scene.cards {
            card.rows.retain(|row| !self.reveal.wording.drops(&row.label));
        }

        scene.edit_texts(&|text| self.renames.edit(text));
        if let Some(callout) = &mut scene.callout {
            self.renames.edit(&mut callout.title);
            self.renames.edit(&mut callout.text);
        }

        for component in scene.architecture.iter_mut().flat_map(|it| &mut it.components) {
            self.renames.edit(&mut component.name);
            for row in &mut component.rows {
                self.renames.edit(row.label.to_mut());
                self.renames.edit(&mut row.value);
            }
            if let Some(status) = &mut component.status {
                self.renames.edit(&mut status.text);
            }
        }
        if self.renames.has_wording() {
            for call in scene.architecture.iter_mut().flat_map(|it| &mut it.calls) {
                let reworded = |it: &Protection| Protection { text: self.renames.reword(&it.text), ..it.clone() };
                call.protections = call.protections.iter().map(reworded).collect();
            }
        }
    }

    pub(super) fn reword_pane(&self, pane: &mut Pane) {
        if self.renames.has_wording() {
            let edit = |text: &mut String| self.renames.edit(text);
            pane.edit_labels(&edit);
            pane.edit_cells(&edit);
            pane.edit_tokens(&edit);
        }
    }

    pub(crate) const fn vocabulary(&self) -> Vocabulary<'_> {
        Vocabulary { short: &self.scene_names, shown: &self.sentence_names }
    }
}
