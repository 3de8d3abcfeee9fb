//! Chooses the size that a figure's stage is laid out for.

use std::borrow::Borrow;

use session::Session;
use view::Picture;
use view::geometry::Size;

use super::camera::Camera;

/// The least height of the layout, as a share of its width and in pixels. Empty space is cropped afterwards.
const ASPECT_RATIO: f64 = 0.52;
pub const HEIGHT_MIN: f64 = 340.0;
/// A ring is as large as its height allows, so it gets more.
const RING_HEIGHT_MIN: f64 = 420.0;
/// The factors by which a stage may grow for the parts of its still that are not essential.
const ROOMY_GROWTHS: [f64; 3] = [1.25, 1.55, 1.9];

/// A rating of how well a still reads.
#[derive(Clone, Copy, Default)]
pub struct Clarity {
    /// The number of rows, logs and charts that have room, of arrows that can be followed, and of notes beside their subjects.
    pub content: usize,
    pub flaws: usize,
    /// The number of texts that have room.
    pub texts: usize,
}

impl Clarity {
    /// The sum for several sessions on a stage of this size.
    pub fn of(sessions: &[Session], view: Picture, size: Size) -> Self {
        let mut sum = Self::default();
        for session in sessions {
            let Self { content, flaws, texts } = Camera::new(view, size).clarity(session);
            sum.content += content;
            sum.flaws += flaws;
            sum.texts += texts;
        }
        sum
    }

    /// A row or a chart is worth more than a tidy line.
    const fn score(self) -> isize {
        2 * self.content.cast_signed() - self.flaws.cast_signed()
    }
}

/// The size of a stage that has room for the present moment of each session.
pub fn stage_size(sessions: impl IntoIterator<Item = impl Borrow<Session>>, view: Picture, width: f64) -> Size {
    let height_min = if view == Picture::Ring { RING_HEIGHT_MIN } else { HEIGHT_MIN };
    let least = Size::new(width, (width * ASPECT_RATIO).round().max(height_min));
    let mut camera = Camera::new(view, least);
    let mut height = least.height;
    for session in sessions {
        height = height.max(camera.height(session.borrow()).round());
    }
    Size::new(width, height)
}

/// Makes a stage taller, if the sessions then show more or have less clutter. Returns its size and their clarity there.
pub fn roomy_size(sessions: &[Session], view: Picture, least: Size) -> (Size, Clarity) {
    let mut best = (least, Clarity::of(sessions, view, least));
    let mut best_score = best.1.score();
    // Height has a price, so a single flaw is worth only the first growth.
    for (price, growth) in (0..).zip(ROOMY_GROWTHS) {
        let size = Size::new(least.width, (least.height * growth).round());
        let clarity = Clarity::of(sessions, view, size);
        if clarity.score() - price > best_score {
            best = (size, clarity);
            best_score = clarity.score() - price;
        }
    }
    best
}
