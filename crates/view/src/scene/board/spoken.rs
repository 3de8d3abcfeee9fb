//! The board in words, for screen readers.

use super::{BarRow, BoardPart, Content, Curve, Graph, Lane, Listing, SpanState, Strip, Strips};

/// The maximum number of cells or spans of one row that are read out.
const ITEMS_MAX: usize = 12;

impl BoardPart {
    pub(in crate::scene) fn spoken(&self) -> String {
        let items: Vec<String> = match &self.content {
            Content::Listing(listing) => listing.spoken(),
            Content::Strips(strips) => strips.rows.iter().map(|row| row.spoken(strips)).collect(),
            Content::Lanes(lanes) => {
                let marker = lanes.marker.iter().map(|marker| marker.label.clone());
                lanes.lanes.iter().map(Lane::spoken).chain(marker).collect()
            }
            Content::Ranges(ranges) => {
                let probe = ranges.probe.iter().map(|(label, _)| label.clone());
                probe.chain(ranges.rows.iter().map(BarRow::spoken)).collect()
            }
            Content::Histogram(columns) => {
                columns.iter().map(|column| format!("{}: {}", column.label, column.count)).collect()
            }
            Content::Curve(Curve { current, .. }) => current.iter().map(|(_, label)| label.clone()).collect(),
            Content::Graph(graph) => graph.spoken(),
            Content::Ruler(ruler) => {
                ruler.rows.iter().map(|row| format!("{}: {} {}", row.label, row.text, row.note)).collect()
            }
        };

        format!("{}{}{}", self.title, if self.title.is_empty() { "" } else { ": " }, items.join("; "))
    }
}

impl Listing {
    fn spoken(&self) -> Vec<String> {
        let next = self.current.and_then(|current| self.lines.get(current));
        let mut items: Vec<String> = next.iter().map(|line| format!("next is {}", line.trim())).collect();
        items.extend(self.rows.iter().map(|row| format!("{} {}", row.label, row.value)));
        items.extend(self.status.iter().map(|status| status.text.clone()));
        items
    }
}

impl Strip {
    fn spoken(&self, strips: &Strips) -> String {
        let mut text = format!("{}:", self.label);
        let unread = self.cells.len().saturating_sub(ITEMS_MAX);
        let (skipped, more) = if self.follow.is_some() { (unread, self.more) } else { (0, self.more + unread as u64) };

        for (column, cell) in self.cells.iter().enumerate().skip(skipped).take(ITEMS_MAX) {
            let heading = strips.headings.get(column).map_or(String::new(), |heading| format!(" {heading}"));
            text += &format!("{heading} {}{}", cell.text, cell.state.spoken());
        }
        if self.cells.is_empty() {
            text += " empty";
        }
        if more > 0 {
            text += &format!(" and {more} more");
        }

        for cursor in &self.cursors {
            text += &format!(", {} at {}", cursor.label, cursor.before);
        }
        if let Some((_, note)) = &self.note {
            text += &format!(", {note}");
        }
        text
    }
}

impl Lane {
    fn spoken(&self) -> String {
        let mut text = format!("{}:", self.label);
        for span in &self.spans[self.spans.len().saturating_sub(ITEMS_MAX)..] {
            let state = match span.state {
                SpanState::Working => "",
                SpanState::Blocked => " (blocked)",
                SpanState::Idle => " (idle)",
                SpanState::Next => " (next)",
                SpanState::Failed => " (failed)",
                SpanState::Wasted => " (wasted)",
            };
            text += &format!(" {}{state}", span.text);
        }
        text
    }
}

impl BarRow {
    fn spoken(&self) -> String {
        let mut text = format!("{}:", self.label);
        for bar in self.bars.iter().take(ITEMS_MAX) {
            let keys = if bar.low.0.is_empty() { String::new() } else { format!(" {} to {}", bar.low.0, bar.high.0) };
            text += &format!(" {}{keys}{},", bar.text, bar.state.spoken());
        }
        for (key, _) in self.keys.iter().take(ITEMS_MAX) {
            text += &format!(" {}{}", key.text, key.state.spoken());
        }
        if let Some((_, result)) = &self.result {
            text += &format!(" {result}");
        }
        text
    }
}

impl Graph {
    fn spoken(&self) -> Vec<String> {
        let named = self.tiles.iter().filter(|tile| !tile.title.is_empty());
        let spoken = |tile: &super::Tile| {
            let holder = tile.held_by.and_then(|holder| self.tiles.get(holder));
            let held = holder.map_or(String::new(), |holder| format!(" held by {}", holder.title));
            format!("{} {}{}{held}", tile.title, tile.text, tile.state.spoken())
        };
        named.map(spoken).collect()
    }
}
