//! Plays a story whose picture is a sequence diagram. Its pace comes from its rows, because its time is not to scale.

use lab::InputError;
use render::LinkedCode;
use render::diagrams::sequence::Diagram;
use render::layout::reveal::SequenceStep;
use render::output::animation::{FRAME_MS, Frame, PictureArea, Recorder};
use session::SequenceCode;
use view::geometry::Size;
use view::lens::sequence::{Content, Row};

use super::captions::{Caption, Captions};
use super::recording::Recording;
use super::sizing::HEIGHT_MIN;
use super::storyboard::Storyboard;

/// The times that the rows take, in ms.
const ARROW_MS: u32 = 480;
const TEXT_MS: u32 = 320;
const PAUSE_MS: u32 = 800;

/// A frame of a step.
pub struct Moment {
    /// The number of rows that it shows.
    pub rows: f64,
    /// The simulated time at which the live figure takes over from it, in µs.
    pub time_us: u64,
}

/// The frames of a step. The last one shows the whole step.
#[must_use]
pub fn moments(step: &SequenceStep) -> Vec<Moment> {
    let rows = step.diagram.rows_of(step.step);
    let mut moments = Vec::new();
    let mut time_us = step.period_us.start;
    for (index, row) in rows.clone().zip(&step.diagram.rows[rows.clone()]) {
        time_us = row.time_us.clamp(time_us, step.period_us.end);
        let count = duration_ms(row) / FRAME_MS;
        let is_drawn_out = matches!(row.content, Content::Arrow(_) | Content::Arrival(_));
        for frame in 1..=count {
            let share = if is_drawn_out { f64::from(frame) / f64::from(count) } else { 1.0 };
            moments.push(Moment { rows: index as f64 + share, time_us });
        }
    }
    moments.push(Moment { rows: rows.end as f64, time_us: step.period_us.end });
    moments
}

const fn duration_ms(row: &Row) -> u32 {
    match row.content {
        Content::Arrow(_) | Content::Arrival(_) => ARROW_MS,
        Content::Departure(_) | Content::Chip(_) => TEXT_MS,
        Content::Heading(..) | Content::Gap(_) | Content::Remark(..) | Content::Note(..) => PAUSE_MS,
        Content::Begin(_) | Content::End(_) => 0,
    }
}

/// Records the diagram as it grows. Its headings take the place of captions.
pub fn record(storyboard: &Storyboard, last: &SequenceStep, width: Option<f64>) -> Result<Recording, InputError> {
    let code = SequenceCode::get();
    let diagram: Diagram = (code.lay_out)(last.diagram.clone(), width);
    let draw = |rows: f64| (code.draw)(&diagram, rows);

    let mut picture = Recorder::default();
    let mut digests = Vec::new();
    let mut shown = None;
    for shot in &storyboard.shots {
        for Moment { rows, .. } in shot.end.reveal.sequence.iter().flat_map(moments) {
            if shown.replace(rows) == Some(rows) {
                picture.repeat();
            } else {
                picture.add(&Frame::from(draw(rows)));
            }
        }
        for _ in 0..shot.rest_frames {
            picture.repeat();
        }
        digests.push(shot.end.play()?.digest());
    }

    let mut captions = Captions::default();
    captions.add(0, Caption::default(), true);
    let still = draw(last.rows_at(u64::MAX));
    let description = still.description().to_owned();
    let still = Frame::from(still);
    let width = diagram.size().width;
    let height = diagram.size().height.max(HEIGHT_MIN);
    Ok(Recording {
        picture,
        smallest_text: still.smallest_text().unwrap_or(0.0),
        still,
        still_us: storyboard.still.time_us,
        captions,
        digests,
        description,
        stage_size: Size::new(width, height),
        area: PictureArea { top: 0.0, width, height },
        omission: None,
    })
}
