//! Puts names into a pane.

use view::Pane;
use view::pane::Block;

use super::Session;

impl Session {
    /// Applies [`Self::with_names`] to the labels and sentences of a pane. Its ids and actions stay as they are.
    ///
    /// Cells, column heads and tokens have little room, so an id there gives way only to an author's own name.
    #[must_use]
    pub fn pane_with_names(&self, mut pane: Pane) -> Pane {
        if self.display_names.is_some() || !self.renames.is_empty() {
            pane.edit_labels(&|text| *text = self.with_names(text));
        }
        if !self.renames.is_empty() {
            let edit = |text: &mut String| self.renames.edit(text);
            pane.edit_cells(&edit);
            for block in &mut pane.blocks {
                edit_tokens(block, &edit);
            }
        }
        pane
    }
}

/// Edits the short texts around a block's cells or nodes.
fn edit_tokens(block: &mut Block, edit: &dyn Fn(&mut String)) {
    match block {
        Block::Grid(grid) => {
            for column in &mut grid.columns {
                edit(column);
            }
        }
        Block::Graph(graph) => {
            for node in &mut graph.nodes {
                for item in node.holds.iter_mut().flatten().chain(&mut node.remark) {
                    edit(&mut item.text);
                }
            }
            for edge in &mut graph.edges {
                edit(&mut edge.item.text);
            }
        }
        Block::Lanes(lanes) => {
            for point in lanes.lanes.iter_mut().flat_map(|lane| &mut lane.points).chain(&mut lanes.marks) {
                edit(&mut point.item.text);
            }
            for arrow in &mut lanes.arrows {
                edit(&mut arrow.item.text);
            }
        }
        _ => {}
    }
}
