//! Visits the texts of a scene that may mention a node.

use super::{BoardPart, Cell, Content, Row, Scene, Status};

type Edit<'a> = &'a dyn Fn(&mut String);

impl Scene {
    /// Edits every text that may mention a node, except the callout.
    pub fn edit_texts(&mut self, edit: Edit<'_>) {
        for card in &mut self.cards {
            edit_state(&mut card.rows, &mut card.status, edit);
            if let Some(token) = &mut card.token {
                edit(&mut token.label);
            }
        }

        for gate in self.wires.iter_mut().filter_map(|wire| wire.gate.as_mut()) {
            edit(&mut gate.text);
        }
        for group in &mut self.groups {
            edit(&mut group.label);
        }

        for shelf in &mut self.shelves {
            edit_cells(&mut shelf.cells, edit);
        }
        for part in &mut self.board {
            edit_part(part, edit);
        }

        for headline in &mut self.headlines {
            edit(headline.label.to_mut());
            edit(&mut headline.value);
        }
    }
}

fn edit_state(rows: &mut [Row], status: &mut Option<Status>, edit: Edit<'_>) {
    for row in rows {
        edit(row.label.to_mut());
        edit(&mut row.value);
    }
    if let Some(status) = status {
        edit(&mut status.text);
    }
}

fn edit_cells(cells: &mut [Cell], edit: Edit<'_>) {
    for cell in cells {
        edit(&mut cell.text);
    }
}

fn edit_part(part: &mut BoardPart, edit: Edit<'_>) {
    edit(&mut part.title);
    for button in &mut part.buttons {
        edit(button.text.to_mut());
        edit(&mut button.press.label);
    }

    let edit_label = |label: &mut String, chars: &mut usize| {
        let before = label.len();
        edit(label);
        if label.len() > before {
            *chars = label.chars().count().max(*chars);
        }
    };

    match &mut part.content {
        Content::Listing(listing) => edit_state(&mut listing.rows, &mut listing.status, edit),
        Content::Strips(strips) => {
            for strip in &mut strips.rows {
                edit_label(&mut strip.label, &mut strips.label_chars);
                edit_cells(&mut strip.cells, edit);
                for cursor in &mut strip.cursors {
                    edit(&mut cursor.label);
                }
                if let Some((_, note)) = &mut strip.note {
                    edit(note);
                }
            }
        }
        Content::Lanes(lanes) => {
            for lane in &mut lanes.lanes {
                edit(&mut lane.label);
                for span in &mut lane.spans {
                    edit(&mut span.text);
                }
            }
        }
        Content::Ranges(ranges) => {
            for row in &mut ranges.rows {
                edit_label(&mut row.label, &mut ranges.label_chars);
                for bar in &mut row.bars {
                    edit(&mut bar.text);
                }
            }
        }
        Content::Graph(graph) => {
            for tile in &mut graph.tiles {
                edit(&mut tile.title);
                edit(&mut tile.text);
            }
        }
        Content::Ruler(ruler) => {
            for row in &mut ruler.rows {
                edit(&mut row.label);
            }
        }
        Content::Histogram(_) | Content::Curve(_) => {}
    }
}
