//! The still picture of a figure: one moment with its caption. The command line, the npm package and printed pages all draw it here.

use lab::InputError;
use render::LinkedCode;
use render::layout::reveal::Reveal;
use render::output::export_footer;
use render::output::svg::Canvas;
use session::sequence::StillStep;
use session::{Run, SequenceCode, Session, diagram_sheet, picture};
use tours::{Plan, Tour, words};
use view::{Picture, Theme};

use crate::animation::roomy_size;

/// The size that a picture is laid out for, in pixels. It fits a column of text with little scaling.
const SIZE: (f64, f64) = (800.0, 460.0);

/// The widest that a picture grows, in pixels, and the factor by which it does.
const WIDTH_MAX: f64 = 1_600.0;
const GROWTH: f64 = 1.15;
/// The maximum width to which a diagram grows to reduce crowding.
const ROOMY_WIDTH_MAX: f64 = 1_200.0;

/// The most events that are simulated for one picture.
const EVENTS_MAX: u32 = 400_000;

/// A moment to draw.
#[derive(Clone)]
pub struct Still {
    /// The run, with all commands up to the moment.
    pub run: Run,
    /// The moment.
    pub time_us: u64,
    /// The parts of the picture that are shown.
    pub reveal: Reveal,
    /// The text below the picture. May be empty.
    pub caption: String,
    /// For a step of a scenario that waits for a claim, the moment that its caption describes.
    pub described_us: Option<u64>,
    /// For a fault with a length, its last moment.
    fault_end_us: Option<u64>,
    /// The step, if it is a scenario's.
    step: Option<StillStep>,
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
        let still_step = tour.scenario.as_ref().map(|scenario| StillStep {
            base_step: stop.base_step,
            start_us: stop.start_us,
            // Whatever a step has waited for is its subject, even if the traffic has caused it.
            hides_traffic: scenario.has_traffic && !scenario.steps[index].waits_for_claim,
            pending_drops: scenario.steps[index].pending_drops.clone(),
        });
        let described_us = tour.scenario.as_ref().and_then(|scenario| scenario.steps[index].described_us);
        let fault_end_us = tour.scenario.as_ref().and_then(|scenario| scenario.steps[index].fault_end_us);
        let reveal = step.reveal.clone();
        Ok(Self {
            run: stop.full().clone(),
            time_us: stop.end_us,
            reveal,
            caption,
            described_us,
            fault_end_us,
            step: still_step,
        })
    }

    /// The moments of a story's still: the step with this number, or else those that `still here` marks, or else the last.
    ///
    /// # Errors
    ///
    /// Fails if there is no such step.
    pub fn of_story(tour: &Tour, plan: &Plan, number: Option<u64>) -> Result<Vec<Self>, InputError> {
        match &tour.scenario {
            Some(scenario) if number.is_none() && !scenario.still_steps.is_empty() => {
                scenario.still_steps.iter().map(|&index| Self::of_step(tour, plan, Some(index as u64 + 1))).collect()
            }
            _ => Ok(vec![Self::of_step(tour, plan, number)?]),
        }
    }

    /// A moment of a run, without a caption.
    #[must_use]
    pub fn of_run(run: Run, time_us: u64) -> Self {
        Self {
            run,
            time_us,
            reveal: Reveal::default(),
            caption: String::new(),
            described_us: None,
            fault_end_us: None,
            step: None,
        }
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

    /// Takes the session that [`Self::play`] returned back to the claim that a scenario's step has waited for, or else to
    /// the first violation within the step. By the end of the step, the cluster has often moved on.
    pub fn rewind_to_evidence(&self, session: &mut Session) {
        // A ring compares the two ends of a step. A needless move is found when a change starts, before any key has moved.
        let step = self.step.as_ref().filter(|_| self.view(None) != Picture::Ring);
        let violation = step.and_then(|step| session.violation_since(step.base_step + 1));
        if self.reveal.sequence.is_none()
            && let Some(time_us) = self.described_us.or(violation.map(|violation| violation.time_us))
        {
            session.seek(time_us.min(self.time_us));
        }
    }

    /// Makes the session that [`Self::play`] returned show what a scenario's step did: it goes back to the moment that the
    /// caption describes, and replaces the traffic with the step's arrows. The default view is the lab's own.
    pub fn freeze(&self, session: &mut Session, view: Option<Picture>) {
        self.rewind_to_evidence(session);
        let (Some(step), None) = (&self.step, &self.reveal.sequence) else { return };
        if let Some(time_us) = self.fault_end_us.filter(|&time_us| time_us < session.time_us())
            && session.violation_since(step.base_step + 1).is_none()
        {
            session.seek(time_us);
        }

        let marks = match self.view(view) {
            Picture::Network => (SequenceCode::get().still_marks)(session, step),
            // These have arrows of their own.
            Picture::Ring | Picture::SpaceTime => (SequenceCode::get().fault_marks)(session, step),
            Picture::Sequence => return,
        };
        let mut reveal = self.reveal.clone();
        // The simple diagram has larger texts, and room for more events.
        reveal.keeps_full_diagram = false;
        reveal.annotations.still = Some(marks);
        session.set_reveal(reveal);
    }

    /// The given view, or else the one that the story or its lab has.
    #[must_use]
    pub fn view(&self, given: Option<Picture>) -> Picture {
        given.unwrap_or(self.reveal.picture(self.run.entry.info.opening.picture))
    }

    /// Draws the session that [`Self::play`] returned, as SVG. The default view is the lab's own. Without a size, the
    /// picture is cropped to its content.
    ///
    /// # Errors
    ///
    /// Fails if a text lies outside a picture without a size.
    pub fn draw(
        &self,
        session: &Session,
        view: Option<Picture>,
        theme: Theme,
        size: picture::Size,
    ) -> Result<String, InputError> {
        let view = self.view(view);
        let time_us = session.time_us() as f64;
        if view == Picture::Sequence {
            return Ok(Self::draw_sequence(session, theme, size.map(|it| it.0), size.map(|it| it.1)));
        }
        let canvas = match size {
            Some(_) => picture::canvas(view, session, time_us, size),
            None => picture::canvas(view, session, time_us, Some(self.default_size(session, view))).cropped(),
        };
        if size.is_none() && self.step.is_some() {
            refuse_clipped(canvas.clipped_text())?;
        }
        Ok(self.with_caption(&canvas.svg(theme, &picture::title(session, time_us)), session))
    }

    /// Widens a size until a scenario's space-time diagram has room for all of its processes and events. If no width has room
    /// for all events, it shows the latest at a readable size.
    pub(crate) fn fitting(&self, session: &Session, view: Picture, (mut width, height): (f64, f64)) -> (f64, f64) {
        let mut least_width = None;
        while view == Picture::SpaceTime && self.step.is_some() {
            let sheet = diagram_sheet::whole_run(session, session.time_us() as f64, Some((width, height)));
            width = width.max(sheet.size().width);
            let least_width = *least_width.get_or_insert(width);
            if !sheet.omits_story && (!sheet.is_crowded || width >= ROOMY_WIDTH_MAX) {
                break;
            } else if width >= WIDTH_MAX {
                return (least_width, height);
            }
            width = (width * GROWTH).round().min(WIDTH_MAX);
        }
        (width, height)
    }

    /// Whether a picture of this size has room for all events of a scenario's space-time diagram, without crowding them.
    pub(crate) fn has_room(&self, session: &Session, view: Picture, size: (f64, f64)) -> bool {
        if view != Picture::SpaceTime || self.step.is_none() {
            return true;
        }
        let sheet = diagram_sheet::whole_run(session, session.time_us() as f64, Some(size));
        !sheet.omits_story && !sheet.is_crowded
    }

    /// The size of a picture for which none is given. A story's may grow to show more.
    fn default_size(&self, session: &Session, view: Picture) -> (f64, f64) {
        let (width, height) = self.fitting(session, view, SIZE);
        if view != Picture::Network || self.step.is_none() {
            return (width, height);
        }
        let (size, _) = roomy_size(std::slice::from_ref(session), view, view::geometry::Size::new(width, height));
        let headlines = session.revealed_stage().scene.map_or(0, |scene| scene.headlines.len());
        (size.width, size.height + picture::caption(session).height(size.width, headlines))
    }

    /// Draws a session's sequence diagram, as SVG. It has no caption, because its headings and violations are in it.
    #[must_use]
    pub fn draw_sequence(session: &Session, theme: Theme, width: Option<f64>, height: Option<f64>) -> String {
        diagram_sheet::sequence(session, width, height).svg(theme, &picture::title(session, session.time_us() as f64))
    }

    /// Draws a story's still as the thumbnail on its lab's card. Of several panels, it is the last.
    ///
    /// # Errors
    ///
    /// Fails if the story does not play.
    pub fn thumbnail(tour: &Tour, plan: &Plan, theme: Theme) -> Result<String, InputError> {
        let still = Self::of_story(tour, plan, None)?.pop().ok_or_else(|| InputError::new("step", "is missing"))?;
        let mut session = still.play()?;
        still.rewind_to_evidence(&mut session);
        Ok(picture::thumbnail(&session, still.reveal.stage_picture(still.run.entry.info.opening.picture), theme))
    }

    /// A sentence for a scenario's author, if a diagram of this size leaves out part of the story. The default size is that of a file.
    #[must_use]
    pub fn warning(&self, session: &Session, view: Option<Picture>, size: picture::Size) -> Option<String> {
        if self.view(view) != Picture::SpaceTime || self.step.is_none() {
            return None;
        }
        let size = size.unwrap_or_else(|| self.fitting(session, Picture::SpaceTime, SIZE));
        diagram_sheet::whole_run(session, session.time_us() as f64, Some(size)).omits_story.then(|| {
            "the still has no room for the story's earlier events; add `show sequence`, or mark earlier steps with `still here`"
                .to_owned()
        })
    }

    /// Draws a session's present moment at the default size, uncropped.
    #[must_use]
    pub fn canvas(session: &Session, view: Picture) -> Canvas {
        picture::canvas(view, session, session.time_us() as f64, Some(SIZE))
    }

    /// Writes the caption below a picture of the session. A scenario also gets its latest violation there.
    #[must_use]
    pub fn with_caption(&self, picture: &str, session: &Session) -> String {
        let alert = if self.step.is_some() { session.alert() } else { String::new() };
        export_footer::append(picture, &alert, &self.caption)
    }
}

/// Fails if the audit of a finished picture has found a text that lies outside it.
pub(crate) fn refuse_clipped(text: Option<&str>) -> Result<(), InputError> {
    let Some(text) = text else { return Ok(()) };
    let problem =
        format!("cuts off \"{text}\". This is a bug in netsplit; please report it. Another --width may avoid it");
    Err(InputError::new("picture", problem))
}
