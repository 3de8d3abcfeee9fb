//! Draws a still for a given width: one step, or several as panels.

use lab::InputError;
use render::layout::annotations::StillMarks;
use render::output::animation::{Panel, Panels};
use session::Session;
use view::geometry::Size;
use view::{Picture, Theme};

use super::camera::Camera;
use super::recording::describe_nodes;
use super::sizing::{roomy_size, stage_size};
use super::{PHONE_TEXT_MIN, check_width};
use crate::still::{Still, refuse_clipped};

/// The default width of a still with panels, and the least width of a panel beside another, in pixels.
const WIDTH: f64 = 800.0;
const PANEL_WIDTH_MIN: f64 = 320.0;

/// The panels of a still.
pub struct StillSheet {
    pub(super) panels: Panels,
    description: String,
    /// A text that lies outside its panel.
    clipped_text: Option<String>,
    /// The size of the smallest text, in pixels. It is 0 if a picture had to do without its text.
    pub(super) smallest_text: f64,
    /// The warning about events that the first panel leaves out. The others go on from it.
    pub(super) omission: Option<String>,
}

impl StillSheet {
    /// Draws the steps side by side as far as they lose nothing and their text stays readable, and otherwise stacked.
    ///
    /// # Errors
    ///
    /// Fails if the width is out of range, a step cannot be played, or a text lies outside its panel.
    pub fn new(stills: &[Still], view: Option<Picture>, width: Option<u64>) -> Result<Self, InputError> {
        check_width(width)?;
        let width = width.map_or(WIDTH, |width| width as f64);
        let view = stills[0].view(view);
        let mut sessions = Vec::new();
        for still in stills {
            let mut session = still.play()?;
            still.freeze(&mut session, Some(view));
            sessions.push(session);
        }
        align_panels(&mut sessions);

        let size_in =
            |columns| roomy_size(&sessions, view, stage_size(&sessions, view, Panels::stage_width(width, columns)));
        let (stacked, best) = size_in(1);

        // Four panels make two rows of two, rather than three and one.
        let fits = |&columns: &usize| width / columns as f64 >= PANEL_WIDTH_MIN && (stills.len(), columns) != (4, 3);
        for columns in (2..=stills.len()).rev().filter(fits) {
            let (size, clarity) = size_in(columns);
            // A comparison side by side is worth a flaw and a lost text in each panel.
            if clarity.content < best.content
                || clarity.texts + stills.len() < best.texts
                || clarity.flaws > best.flaws + stills.len()
            {
                continue;
            }
            let sheet = Self::in_columns(stills, &sessions, view, size, width, columns);
            let mut panels = stills.iter().zip(&sessions);
            let has_room = panels.all(|(still, it)| still.has_room(it, view, (size.width, size.height)));
            if sheet.smallest_text >= PHONE_TEXT_MIN && sheet.clipped_text.is_none() && has_room {
                return Ok(sheet);
            }
        }

        // A wider picture is better than one that cuts a diagram off.
        let mut needed = stacked.width;
        for (still, session) in stills.iter().zip(&sessions) {
            needed = still.fitting(session, view, (needed, stacked.height)).0;
        }
        let size = Size::new(needed, stacked.height);
        let sheet = Self::in_columns(stills, &sessions, view, size, width + needed - stacked.width, 1);
        refuse_clipped(sheet.clipped_text.as_deref())?;
        Ok(sheet)
    }

    /// Each panel's stage has this size.
    fn in_columns(
        stills: &[Still],
        sessions: &[Session],
        view: Picture,
        size: Size,
        width: f64,
        columns: usize,
    ) -> Self {
        let mut panels = Vec::new();
        let mut sentences = Vec::new();
        let mut smallest_text = f64::INFINITY;
        let mut clipped_text = None;
        for (number, (still, session)) in (1..).zip(stills.iter().zip(sessions)) {
            let stage = session.revealed_stage();
            let label = if stills.len() > 1 { format!("{number}. ") } else { String::new() };
            sentences.push(format!("{label}{} {}.", still.caption, describe_nodes(still, &stage)));

            let frame = Camera::new(view, size).draw(session, stage, None);
            clipped_text = clipped_text.or(frame.clipped_text(size.width).map(str::to_owned));
            smallest_text = smallest_text.min(frame.smallest_text().unwrap_or(0.0));
            panels.push(Panel { frame, caption: still.caption.clone(), alert: session.alert() });
        }
        let omission = stills[0].warning(&sessions[0], Some(view), Some((size.width, size.height)));
        Self {
            panels: Panels::new(panels, width, columns),
            description: sentences.join(" "),
            smallest_text,
            clipped_text,
            omission,
        }
    }

    /// Its size, in pixels.
    #[must_use]
    pub fn size(&self) -> Size {
        self.panels.size()
    }

    /// A sentence for its author, if it cannot be read or leaves out part of the story.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        let width = self.size().width;
        if self.smallest_text < PHONE_TEXT_MIN {
            return Some(format!(
                "the picture is too crowded to be read at a width of {width} px; use fewer nodes, or a larger --width"
            ));
        }
        self.omission.clone()
    }

    /// Writes it as a file.
    #[must_use]
    pub fn svg(&self, theme: Theme, title: &str) -> String {
        self.panels.svg(theme, title, &self.description)
    }
}

/// Gives all panels the same board, and room for the same arrows, so that a reader can compare them.
fn align_panels(sessions: &mut [Session]) {
    let all: Vec<StillMarks> = sessions.iter().filter_map(|it| it.reveal().annotations.still.clone()).collect();
    for session in sessions {
        let mut reveal = session.reveal().clone();
        let Some(still) = &mut reveal.annotations.still else { continue };
        still.blank_parts.retain(|part| all.iter().all(|other| other.blank_parts.contains(part)));
        still.blank_shelves.retain(|kind| all.iter().all(|other| other.blank_shelves.contains(kind)));
        still.planned_arrows = all.iter().flat_map(|other| other.arrows.clone()).collect();
        session.set_reveal(reveal);
    }
}
