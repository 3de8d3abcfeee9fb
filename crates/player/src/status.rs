//! The status of a run in a few words.

use lab::summary::{Severity, SummaryLine};
use session::contrast::worst_line;
use view::scene::StatusKind;

use crate::run_view::RunView;

impl RunView {
    /// The most severe line of the checks' summary. It is not green while the picture shows a node in trouble.
    pub fn status(&self) -> Option<SummaryLine> {
        match worst_line(&self.session.checks_summary()) {
            Some(line) if line.severity > Severity::Ok => Some(line),
            green => self.node_in_trouble().or(green),
        }
    }

    fn node_in_trouble(&self) -> Option<SummaryLine> {
        self.stage().scene.as_ref()?.cards.iter().find_map(|card| {
            let status = card.status.as_ref().filter(|status| status.kind == StatusKind::Trouble)?;
            let text = format!("{}: {}", self.stage().name(card.node), status.text);
            Some(SummaryLine { severity: Severity::Warning, brief: text.clone(), text })
        })
    }
}
