//! Finds the essential parts that a drawn conversation lacks.

use super::labels::timestamp;
use super::{Highlight, Plot, RECENT_BUBBLES, Viewport};
use crate::shapes::figure::Figure;

/// Events of one person that are closer than this form a burst, in pixels. Only a person's latest event needs its texts there.
const BURST_GAP: f64 = 48.0;

impl Plot<'_> {
    /// Returns one sentence for each recent event that is out of view, and for each bubble in view that lacks its words or its
    /// timestamp.
    #[must_use]
    pub fn missing(&self, viewport: &Viewport) -> Vec<String> {
        let mut labels = self.draw(viewport, &Highlight::default()).labels;
        let mut take_text = |wanted: &str| {
            let found = labels.iter().position(|it| matches!(it, Figure::Text { text, .. } if text == wanted));
            found.map(|index| labels.swap_remove(index)).is_some()
        };
        let mut missing = Vec::new();
        for (age, event) in self.bubbles().enumerate() {
            let label = &self.event(event).label;
            if !(viewport.from..=viewport.until).contains(&self.moment(event)) {
                if age < RECENT_BUBBLES {
                    missing.push(format!("the event \"{label}\" is missing"));
                }
                continue;
            }

            let is_sibling = |other: &u32| *other != event && self.event(*other).process == self.event(event).process;
            let distance = |other: u32| (self.spot(viewport, other).x - self.spot(viewport, event).x).abs();
            let siblings = || self.bubbles().filter(is_sibling);
            let is_in_burst = siblings().any(|other| distance(other) < BURST_GAP);
            if is_in_burst && siblings().any(|other| other > event) {
                continue;
            }
            if !take_text(label) {
                missing.push(format!("the bubble \"{label}\" is missing"));
            }
            if self.event(event).stamp.lamport.is_some() && !take_text(&timestamp(self.diagram, event, self.clock)) {
                missing.push(format!("the timestamp of \"{label}\" is missing"));
            }
        }
        missing
    }
}
