//! Decides which simulated moment each frame of an animation shows.

use std::ops::Range;

use lab::InputError;
use render::interaction::pace::Pacer;
use render::output::animation::FRAME_MS;
use tours::{Plan, Tour, TourError};

use crate::still::Still;

/// The longest animation, in ms.
const DURATION_MS_MAX: u32 = 240_000;

/// The shortest time for which a step plays, in ms.
const PLAYING_MS_MIN: f64 = 1_000.0;
/// The rest before the first step and after each, and the one at the end of the story, in ms.
const REST_MS: u32 = 800;
const LAST_REST_MS: u32 = 3_000;
/// The pause at a violation, or at a claim that is over by the end of its step, in ms.
const EVIDENCE_MS: u32 = 1_600;
/// A caption stays for at least this long for each of its characters, in ms.
const READING_MS: u32 = 60;

/// A story, as the moments that its frames show.
pub struct Storyboard {
    pub title: String,
    /// Never empty.
    pub shots: Vec<Shot>,
    /// The picture for readers who see no motion.
    pub still: Still,
    /// The index of the shot that it belongs to.
    pub still_shot: usize,
    /// The steps that such readers see in its place, if the story marks several. The still is the last of them.
    pub panels: Vec<Still>,
    /// Whether the lab's callouts are written below the picture. A scenario has its own words.
    pub has_callouts: bool,
    /// The scenario's claims that are false.
    pub failures: Vec<TourError>,
}

/// One step of a story.
pub struct Shot {
    /// Its run and its caption, and the time at which it ends.
    pub end: Still,
    /// The simulated time of each frame, in µs. The last one is the step's end.
    pub times_us: Vec<u64>,
    /// The number of frames for which the last one stays after that.
    pub rest_frames: u32,
}

impl Storyboard {
    /// A scenario's steps, or only the one with this number, counted from 1.
    ///
    /// # Errors
    ///
    /// Fails if there is no such step, or if one is too long.
    pub fn of_steps(tour: &Tour, plan: &Plan, number: Option<u64>) -> Result<Self, InputError> {
        let mut panels = Still::of_story(tour, plan, number)?;
        let still = panels[panels.len() - 1].clone();
        if panels.len() == 1 {
            panels.clear();
        }
        let numbers = number.map_or(1..=tour.steps.len() as u64, |number| number..=number);
        let last = *numbers.end();

        let mut shots = Vec::new();
        for number in numbers {
            let index = number as usize - 1;
            let end = Still::of_step(tour, plan, Some(number))?;
            shots.push(Shot::new(end, plan.stops[index].start_us, tour.steps[index].speed, number == last)?);
        }
        if number.is_none() && !tour.steps[0].commands.is_empty() && still.reveal.sequence.is_none() {
            shots[0].add_lead_in();
        }

        let failures = tour.scenario.as_ref().map(|scenario| scenario.failures.clone()).unwrap_or_default();
        let marked = tour.scenario.as_ref().filter(|_| number.is_none()).and_then(|it| it.still_steps.last().copied());
        let still_shot = marked.unwrap_or(shots.len() - 1);
        Ok(Self { title: tour.title.clone(), shots, still, still_shot, panels, has_callouts: false, failures })
    }

    /// The first frame of each shot.
    pub(super) fn step_starts(&self) -> Vec<u32> {
        let mut starts = Vec::new();
        let mut frame = 0;
        for shot in &self.shots {
            starts.push(frame);
            frame += shot.frame_count() as u32;
        }
        starts
    }

    /// A range of the still's run. Without a speed, it is paced as on the page.
    ///
    /// # Errors
    ///
    /// Fails if the range is too long.
    pub fn of_range(still: Still, range_us: Range<u64>, speed: Option<f64>) -> Result<Self, InputError> {
        let mut end = still.clone();
        end.time_us = range_us.end;
        let shot = Shot::new(end, range_us.start.min(range_us.end), speed, true)?;
        let title = still.run.entry.info.title.to_owned();
        Ok(Self {
            title,
            shots: vec![shot],
            still,
            still_shot: 0,
            panels: Vec::new(),
            has_callouts: true,
            failures: Vec::new(),
        })
    }
}

impl Shot {
    fn new(mut end: Still, start_us: u64, speed: Option<f64>, is_last: bool) -> Result<Self, InputError> {
        if let Some(step) = &end.reveal.sequence {
            let times_us = super::sequence::moments(step).iter().map(|moment| moment.time_us).collect();
            return Ok(Self { end, times_us, rest_frames: if is_last { LAST_REST_MS } else { REST_MS } / FRAME_MS });
        }

        let mut session = end.play()?;
        end.rewind_to_evidence(&mut session);
        let evidence_us = session.time_us().max(start_us);
        // The last frame stays, so it has to agree with its caption.
        if is_last && end.described_us == Some(evidence_us) {
            end.time_us = evidence_us;
        }

        let mut times_us = match speed {
            Some(speed) => steady_times(start_us..end.time_us, speed)?,
            None => paced_times(&end, start_us)?,
        };
        if evidence_us < end.time_us {
            let place = times_us.partition_point(|&time_us| time_us <= evidence_us);
            times_us.splice(place..place, std::iter::repeat_n(evidence_us, (EVIDENCE_MS / FRAME_MS) as usize));
        }
        times_us.push(end.time_us);

        let reading_ms = READING_MS * end.caption.chars().count() as u32;
        let unread_ms = reading_ms.saturating_sub(times_us.len() as u32 * FRAME_MS);
        let rest_ms = unread_ms.max(if is_last { LAST_REST_MS } else { REST_MS });
        Ok(Self { end, times_us, rest_frames: rest_ms / FRAME_MS })
    }

    /// Begins just before the step, so that the reader sees what its first command changes.
    fn add_lead_in(&mut self) {
        if let Some(before_us) = self.times_us[0].checked_sub(1) {
            self.times_us.splice(0..0, std::iter::repeat_n(before_us, (REST_MS / FRAME_MS) as usize));
        }
    }

    /// The number of its frames, including the rest.
    #[must_use]
    pub fn frame_count(&self) -> u64 {
        self.times_us.len() as u64 + u64::from(self.rest_frames)
    }
}

/// The times of the frames before the end of a range, at a speed in simulated seconds per second.
fn steady_times(range_us: Range<u64>, speed: f64) -> Result<Vec<u64>, InputError> {
    let length_us = range_us.end - range_us.start;
    let playing_ms = (length_us as f64 / speed / 1_000.0).max(PLAYING_MS_MIN);
    let count = (playing_ms / f64::from(FRAME_MS)).round() as u64;
    check_duration(count)?;
    Ok((0..count).map(|frame| range_us.start + length_us * frame / count).collect())
}

/// The times of the frames before `end`, skipping dead time and slowing for key moments.
fn paced_times(end: &Still, start_us: u64) -> Result<Vec<u64>, InputError> {
    let speed = end.run.entry.info.opening.speed;
    let frame_us = f64::from(FRAME_MS) * 1_000.0 * speed;
    let mut session = end.play()?;
    session.seek(start_us);
    let mut pacer = Pacer::default();
    pacer.restart(&session.revealed_stage());

    let mut times_us = Vec::new();
    let mut time_us = start_us;
    while time_us < end.time_us {
        times_us.push(time_us);
        check_duration(times_us.len() as u64)?;
        session.seek(time_us);

        let factor = pacer.factor(&session.revealed_stage(), time_us as f64, speed, f64::from(FRAME_MS));
        // A skip stops at the next event, which may send a message that should be seen.
        let to_event_us = session.next_event_us().map_or(u64::MAX, |next_us| next_us.saturating_sub(time_us));
        time_us += ((frame_us * factor) as u64).min(to_event_us.max(frame_us as u64)).max(1);
    }
    Ok(times_us)
}

/// Fails if an animation with this many frames is too long.
pub fn check_duration(frames: u64) -> Result<(), InputError> {
    if frames > u64::from(DURATION_MS_MAX / FRAME_MS) {
        let problem =
            format!("would play for more than {} minutes; shorten the story, or split it", DURATION_MS_MAX / 60_000);
        return Err(InputError::new("animation", problem));
    }
    Ok(())
}
