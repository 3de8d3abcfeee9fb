//! The still picture of a figure: one moment with its caption. The command line, the npm package and printed pages all draw it here.

use lab::InputError;
use render::export_footer;
use render::reveal::Reveal;
use session::{Run, Session, picture};
use tours::{Plan, Tour, words};
use view::{Picture, Theme};

/// The size without the caption, in pixels. It fits a column of text with little scaling.
const SIZE: (f64, f64) = (800.0, 460.0);

/// The most events that are simulated for one picture.
const EVENTS_MAX: u32 = 400_000;

/// A moment to draw.
pub struct Still {
    /// The run, with all commands up to the moment.
    pub run: Run,
    /// The moment.
    pub time_us: u64,
    /// The parts of the picture that are shown.
    pub reveal: Reveal,
    /// The text below the picture. May be empty.
    pub caption: String,
}

impl Still {
    /// The end of a step, counted from 1. The default is the last step.
    ///
    /// # Errors
    ///
    /// Fails if there is no such step.
    pub fn of_step(tour: &Tour, plan: &Plan, number: Option<u64>) -> Result<Self, InputError> {
        let count = tour.steps.len();
        let index = number.map_or(count, |number| usize::try_from(number).unwrap_or(0)).wrapping_sub(1);
        let (Some(step), Some(stop)) = (tour.steps.get(index), plan.stops.get(index)) else {
            return Err(InputError::expected("step", format!("a number from 1 to {count}"), number.unwrap_or(0)));
        };
        let caption = words::plain(if step.slide.is_empty() { &step.words } else { &step.slide });
        Ok(Self { run: stop.full().clone(), time_us: stop.end_us, reveal: step.reveal.clone(), caption })
    }

    /// A moment of a run, without a caption.
    #[must_use]
    pub fn of_run(run: Run, time_us: u64) -> Self {
        Self { run, time_us, reveal: Reveal::default(), caption: String::new() }
    }

    /// Plays the run up to the moment.
    ///
    /// # Errors
    ///
    /// Fails if the run does not open, or the moment is too late.
    pub fn play(&self) -> Result<Session, InputError> {
        let mut session = self.run.open()?.with_display_names();
        session.set_reveal(self.reveal.clone());
        if !session.advance(self.time_us, EVENTS_MAX) {
            return Err(InputError::new(
                "still",
                format!("is over {EVENTS_MAX} events into the run; choose an earlier time"),
            ));
        }
        Ok(session)
    }

    /// Draws the session that [`Self::play`] returned, as SVG. The default view is the lab's own.
    #[must_use]
    pub fn draw(&self, session: &Session, view: Option<Picture>, theme: Theme, size: picture::Size) -> String {
        let view = view.unwrap_or(self.run.entry.info.picture);
        let svg = picture::of(view, session, self.time_us as f64, theme, size.or(Some(SIZE)));
        export_footer::append(&svg, &self.caption)
    }
}
