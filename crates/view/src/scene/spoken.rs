//! A scene in words, for screen readers and the descriptions of exported pictures.

use super::{BoardPart, CallOutcome, CellState, Mark, Scene, Shelf, ShelfKind, StatusKind, TokenKind};

impl Scene {
    /// Describes a node's card, shelf and groups, one phrase per part.
    #[must_use]
    pub fn spoken_node(&self, node: usize) -> Vec<String> {
        let Some(card) = self.card(node) else { return Vec::new() };

        // The node's own description already says that it is down or paused.
        let status =
            card.status.iter().filter(|status| !matches!(status.kind, StatusKind::Crashed | StatusKind::Paused));
        let mut parts: Vec<String> = status.map(|status| status.text.clone()).collect();

        if let Some(token) = &card.token {
            let kind = match token.kind {
                TokenKind::Lock => "lock",
                TokenKind::Lease { .. } => "lease",
                TokenKind::Crown => "crown",
            };
            parts.push(format!("{} {kind}: {}", if token.valid { "holds a" } else { "invalid" }, token.label));
        }

        for row in card.rows.iter().filter(|row| !row.value.is_empty()) {
            let mark = match row.mark {
                Mark::Stale => " (stale)",
                Mark::Wrong => " (wrong)",
                Mark::Plain | Mark::Running | Mark::Changed => "",
            };
            let colon = if row.label.is_empty() { "" } else { ": " };
            parts.push(format!("{}{colon}{}{mark}", row.label, row.value));
        }

        parts.extend(self.overlay.as_ref().and_then(|overlay| overlay.spoken_table(node)));
        parts.extend(card.tally.iter().map(|tally| tally.text.clone()));
        if let Some(outcomes) = card.outcomes.as_ref().filter(|outcomes| !outcomes.is_empty()) {
            let words: Vec<&str> = outcomes.iter().map(|outcome| outcome.spoken()).collect();
            parts.push(format!("latest calls: {}", words.join(" ")));
        }

        parts.extend(self.shelves.iter().filter(|shelf| shelf.owner == node).map(Shelf::spoken));
        let groups = self.groups.iter().filter(|group| group.members.contains(&node));
        parts.extend(groups.map(|group| format!("in {}", group.label)));
        parts
    }

    /// Describes the parts that belong to no node: the callout, headlines, gates, calls and board.
    #[must_use]
    pub fn spoken(&self) -> Vec<String> {
        let mut parts: Vec<String> =
            self.callout.iter().map(|callout| format!("{} {}", callout.title, callout.text)).collect();
        parts.extend(self.headlines.iter().map(|headline| format!("{}: {}", headline.label, headline.value)));
        let gates = self.wires.iter().filter_map(|wire| wire.gate.as_ref());
        parts.extend(gates.map(|gate| format!("{}: {}", gate.title, gate.text)));
        if let Some(architecture) = &self.architecture {
            parts.extend(architecture.calls.iter().map(|call| architecture.spoken_call(call)));
        }
        parts.extend(self.board.iter().map(BoardPart::spoken));
        parts
    }
}

impl CallOutcome {
    const fn spoken(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Failed => "failed",
            Self::TimedOut => "timeout",
            Self::Waiting => "waiting",
        }
    }
}

impl Shelf {
    fn spoken(&self) -> String {
        if self.kind == ShelfKind::Queue {
            return format!("{} waiting", self.cells.len() as u64 + self.more);
        }

        let mut text = format!("{}:", self.label);
        for (position, cell) in (self.first..).zip(&self.cells) {
            text += &format!(" {}{}", cell.text, cell.state.spoken());
            for cursor in self.cursors.iter().filter(|cursor| cursor.before == position + 1) {
                text += &format!(" ({} up to here)", cursor.label);
            }
        }

        if self.cells.is_empty() {
            text += " empty";
        }
        if let Some(gap) = &self.gap {
            text += &format!(" ({gap})");
        }
        text
    }
}

impl CellState {
    /// Describes the state, as a suffix for the cell's text.
    pub(super) const fn spoken(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Pending => " (pending)",
            Self::AtRisk => " (at risk)",
            Self::Lost => " (lost)",
            Self::Done => " (done)",
            Self::Active => " (active)",
            Self::Waiting => " (waiting)",
            Self::Hollow => " (missing)",
            Self::Leased { .. } => " (leased)",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Card, Cell, Cursor, Group, Row, Status};
    use super::*;

    #[test]
    fn a_node_is_described_with_its_rows_log_and_groups() {
        let cell = |text: &str, state| Cell { text: text.into(), hue: None, state };
        let scene = Scene {
            cards: vec![Card {
                rows: vec![Row::new("Has", "x=4").mark_if(true, Mark::Stale), Row::new("Pending", "")],
                status: Some(Status::new(StatusKind::Blocked, "Blocked")),
                ..Card::new(0, 0)
            }],
            shelves: vec![Shelf {
                label: "Log",
                first: 4,
                cells: vec![cell("a", CellState::Plain), cell("b", CellState::AtRisk)],
                cursors: vec![Cursor { label: "committed", before: 5, hue: None }],
                ..Shelf::default()
            }],
            groups: vec![Group { label: "Read quorum".into(), members: vec![0], ..Group::default() }],
            ..Scene::default()
        };

        let log = "Log: a (committed up to here) b (at risk)";
        assert_eq!(scene.spoken_node(0), ["Blocked", "Has: x=4 (stale)", log, "in Read quorum"]);
    }
}
