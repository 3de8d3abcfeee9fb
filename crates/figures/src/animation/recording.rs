//! Plays a storyboard, and records its frames.

use lab::InputError;
use render::Rect;
use render::output::animation::{FRAME_MS, Frame, PictureArea, Recorder};
use session::Session;
use view::geometry::Size;
use view::{Picture, Stage};

use super::camera::Camera;
use super::captions::{Caption, Captions};
use super::sizing::{roomy_size, stage_size};
use super::storyboard::{Shot, Storyboard};
use super::traffic::Traffic;
use super::{BYTES_MAX, too_large};
use crate::still::{Still, refuse_clipped};

/// The space above and below the picture's content, in pixels.
const MARGIN: f64 = 12.0;
/// No track takes fewer bytes, so this many cannot fit into a file.
const TRACKS_MAX: usize = BYTES_MAX / 80;

/// A story is busy once it has more tracks than these allow.
const QUIET_TRACKS: usize = 300;
const QUIET_TRACKS_PER_FRAME: usize = 1;
/// Every frame of a step whose index is a multiple of this is complete, even in a busy story.
pub const REFRESH_FRAMES: usize = 6;

/// The frames of a story, and the facts that its file states.
pub struct Recording {
    pub picture: Recorder,
    pub still: Frame,
    /// The simulated time that the still shows, in µs.
    pub still_us: u64,
    pub captions: Captions,
    /// The digest at the end of each step.
    pub digests: Vec<String>,
    /// The story in words.
    pub description: String,
    /// The size that the stage is laid out for.
    pub stage_size: Size,
    pub area: PictureArea,
    /// The size of the smallest text at the end of a step, in pixels. It is 0 if the text had to be left out.
    pub smallest_text: f64,
    /// The warning about events that the still leaves out.
    pub omission: Option<String>,
}

impl Recording {
    pub fn of(
        storyboard: &Storyboard,
        view: Option<Picture>,
        width: f64,
        height: Option<f64>,
    ) -> Result<Self, InputError> {
        let view = storyboard.still.view(view);
        let mut session = storyboard.still.play()?;
        storyboard.still.freeze(&mut session, Some(view));

        let stage_size = match height {
            Some(height) => Size::new(width, height),
            None => {
                // A step that cannot be played fails below.
                let ends = storyboard.shots.iter().filter_map(|shot| shot.end.play().ok());
                let (Size { width, height }, _) =
                    roomy_size(std::slice::from_ref(&session), view, stage_size(ends, view, width));
                Size::new(storyboard.still.fitting(&session, view, (width, height)).0, height)
            }
        };
        let width = stage_size.width;
        let omission = storyboard.still.warning(&session, Some(view), Some((width, stage_size.height)));
        let stage = session.revealed_stage();
        let caption = caption(storyboard, &storyboard.still, &session, &stage);
        let description = description(storyboard, &stage);
        let still = Camera::new(view, stage_size).draw(&session, stage, None);
        if height.is_none() && !storyboard.has_callouts {
            refuse_clipped(still.clipped_text(width))?;
        }

        let mut take = Take {
            camera: Camera::new(view, stage_size),
            traffic: Traffic::default(),
            picture: Recorder::default(),
            captions: Captions { cues: Vec::new(), still: caption },
            ink: still.bounds(),
            smallest_text: f64::INFINITY,
        };
        let mut digests = Vec::new();
        for shot in &storyboard.shots {
            digests.push(take.record(storyboard, shot)?);
        }

        let ink = take.ink.unwrap_or(Rect::new(0.0, 0.0, width, stage_size.height));
        let top = (ink.y - MARGIN).floor();
        let area = PictureArea { top, width, height: (ink.y + ink.height + MARGIN).ceil() - top };
        let Take { picture, captions, smallest_text, .. } = take;
        Ok(Self {
            picture,
            still,
            still_us: session.time_us(),
            captions,
            digests,
            description,
            stage_size,
            area,
            smallest_text,
            omission,
        })
    }
}

/// A recording in progress.
struct Take {
    camera: Camera,
    traffic: Traffic,
    picture: Recorder,
    captions: Captions,
    /// The area that any frame has drawn in.
    ink: Option<Rect>,
    smallest_text: f64,
}

impl Take {
    /// Records a step, and returns the digest at its end.
    fn record(&mut self, storyboard: &Storyboard, shot: &Shot) -> Result<String, InputError> {
        let mut session = shot.end.play()?;
        let digest = session.digest();

        let mut shown: Option<Frame> = None;
        for (index, &time_us) in shot.times_us.iter().enumerate() {
            let is_end = index + 1 == shot.times_us.len();
            let number = self.picture.frame_count();
            session.seek(time_us);
            let mut stage = session.revealed_stage();
            self.captions.add(number, caption(storyboard, &shot.end, &session, &stage), is_end);
            self.traffic.thin(&mut stage, &shot.times_us[index..]);

            // The picture rests at the end, so a glide must be over by then.
            let now_ms = (!is_end).then_some(f64::from(number * FRAME_MS));
            let frame = self.camera.draw(&session, stage, now_ms);
            let frame = match shown.take() {
                Some(mut shown) if !is_end && self.skips_refresh(index) => {
                    shown.update_motion(frame);
                    shown
                }
                _ => frame,
            };
            self.picture.add(&frame);
            if self.picture.track_count() > TRACKS_MAX {
                return Err(too_large());
            }

            self.ink = self.ink.into_iter().chain(frame.bounds()).reduce(|all, rect| all.union(&rect));
            if is_end {
                self.smallest_text = self.smallest_text.min(frame.smallest_text().unwrap_or(0.0));
            }
            shown = Some(frame);
        }

        for _ in 0..shot.rest_frames {
            self.picture.repeat();
        }
        Ok(digest)
    }

    /// Whether the frame with this index in its step keeps the previous cards and counters. In a busy story, they would
    /// otherwise change faster than anyone can read.
    fn skips_refresh(&self, index: usize) -> bool {
        let expected_tracks = QUIET_TRACKS + QUIET_TRACKS_PER_FRAME * self.picture.frame_count() as usize;
        let is_busy = self.picture.track_count() > expected_tracks;
        is_busy && !index.is_multiple_of(REFRESH_FRAMES) && !self.camera.is_gliding()
    }
}

fn caption(storyboard: &Storyboard, step: &Still, session: &Session, stage: &Stage) -> Caption {
    let callout = stage.scene.as_ref().and_then(|scene| scene.callout.as_ref());
    let detail = match callout {
        Some(callout) if storyboard.has_callouts => callout.title.clone(),
        _ => String::new(),
    };
    Caption { text: step.caption.clone(), detail, alert: session.alert() }
}

/// The captions in order, and then the nodes in the still.
fn description(storyboard: &Storyboard, stage: &Stage) -> String {
    let mut sentences = Vec::new();
    let mut annotations = "";
    for Shot { end, .. } in &storyboard.shots {
        let caption = end.caption.trim();
        let period = if caption.ends_with(char::is_alphanumeric) { "." } else { "" };
        sentences.push(format!("{caption}{period}"));
        if annotations != end.reveal.annotations.description {
            annotations = &end.reveal.annotations.description;
            sentences.push(annotations.to_owned());
        }
    }
    sentences.retain(|sentence| !sentence.is_empty());

    let moment = if storyboard.still_shot + 1 == storyboard.shots.len() { "At the end" } else { "In the still" };
    sentences.push(format!("{}: {}.", stage.renames.reword(moment), describe_nodes(&storyboard.still, stage)));
    sentences.join(" ")
}

/// The nodes that a still shows, in words.
pub fn describe_nodes(still: &Still, stage: &Stage) -> String {
    let mut nodes: Vec<String> = stage.shown_nodes().map(|index| stage.spoken_by_name(index)).collect();
    if still.reveal.versions.is_some() {
        nodes.extend(stage.scene.iter().flat_map(view::scene::Scene::spoken));
    }
    nodes.join("; ")
}
