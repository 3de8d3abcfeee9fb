//! Draws a still for a given width: one step, or several as panels.

use lab::InputError;
use render::output::animation::{Panel, Panels};
use session::Session;
use view::geometry::Size;
use view::{Picture, Theme};

use super::camera::Camera;
use super::recording::{describe_nodes, stage_size};
use super::{PHONE_TEXT_MIN, check_width};
use crate::still::Still;

/// The default width of a still with panels, and the least width of a panel beside another, in pixels.
const WIDTH: f64 = 800.0;
const PANEL_WIDTH_MIN: f64 = 320.0;
/// The room that a picture gets beyond its ink if it has to be wider, in pixels.
const OVERFLOW_MARGIN: f64 = 24.0;

/// The panels of a still.
pub struct StillSheet {
    pub(super) panels: Panels,
    description: String,
    /// The width that was asked for, and the distance by which a picture exceeds its panel, in pixels.
    asked_width: f64,
    overflow: f64,
    /// The size of the smallest text at that width, in pixels. It is 0 if a picture had to do without its text.
    pub(super) smallest_text: f64,
    /// The warning about events that the first panel leaves out. The others go on from it.
    pub(super) omission: Option<String>,
}

impl StillSheet {
    /// Draws the steps side by side as far as their text stays readable, and otherwise stacked.
    ///
    /// # Errors
    ///
    /// Fails if the width is out of range, or a step cannot be played.
    pub fn new(stills: &[Still], view: Option<Picture>, width: Option<u64>) -> Result<Self, InputError> {
        check_width(width)?;
        let width = width.map_or(WIDTH, |width| width as f64);
        let view = view.unwrap_or(stills[0].reveal.picture(stills[0].run.entry.info.opening.picture));
        let mut sessions = Vec::new();
        for still in stills {
            let mut session = still.play()?;
            still.rewind_to_evidence(&mut session);
            sessions.push(session);
        }

        // Four panels make two rows of two, rather than three and one.
        let fits = |&columns: &usize| width / columns as f64 >= PANEL_WIDTH_MIN && (stills.len(), columns) != (4, 3);
        for columns in (2..=stills.len()).rev().filter(fits) {
            let sheet = Self::in_columns(stills, &sessions, view, width, columns);
            if sheet.smallest_text >= PHONE_TEXT_MIN && sheet.overflow <= 0.0 {
                return Ok(sheet);
            }
        }

        // A diagram with many processes has a least width. A wider picture is better than one that cuts it off.
        let sheet = Self::in_columns(stills, &sessions, view, width, 1);
        if sheet.overflow <= 0.0 {
            return Ok(sheet);
        }
        let wider = Self::in_columns(stills, &sessions, view, width + sheet.overflow + OVERFLOW_MARGIN, 1);
        Ok(Self { smallest_text: wider.smallest_text * width / wider.size().width, asked_width: width, ..wider })
    }

    fn in_columns(stills: &[Still], sessions: &[Session], view: Picture, width: f64, columns: usize) -> Self {
        let size = stage_size(sessions, view, Panels::stage_width(width, columns));
        let mut panels = Vec::new();
        let mut sentences = Vec::new();
        let mut smallest_text = f64::INFINITY;
        let mut overflow: f64 = 0.0;
        for (number, (still, session)) in (1..).zip(stills.iter().zip(sessions)) {
            let stage = session.revealed_stage();
            let label = if stills.len() > 1 { format!("{number}. ") } else { String::new() };
            sentences.push(format!("{label}{} {}.", still.caption, describe_nodes(still, &stage)));

            let frame = Camera::new(view, size).draw(session, stage, None).frame;
            overflow = overflow.max(frame.bounds().map_or(0.0, |ink| (ink.right() - size.width - 2.0).ceil()));
            smallest_text = smallest_text.min(frame.smallest_text().unwrap_or(0.0));
            panels.push(Panel { frame, caption: still.caption.clone(), alert: session.latest_violation() });
        }
        let omission = stills[0].warning(&sessions[0], Some(view), Some((size.width, size.height)));
        Self {
            panels: Panels::new(panels, width, columns),
            description: sentences.join(" "),
            smallest_text,
            overflow,
            asked_width: width,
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
        let width = self.asked_width;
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
