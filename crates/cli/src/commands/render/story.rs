//! Plays the steps of a scenario as a GIF, at the pace of the page and with their captions.

use figures::animation::{FRAME_MS, Shot, Storyboard, sequence};
use figures::still::Still;
use formats::export::Subject;
use render::diagrams::sequence::Diagram;
use session::Session;
use tours::{Plan, Tour};

use super::animation::Animation;
use super::lens::Lens;
use super::png::Rasterizer;
use crate::exit::Failure;

/// A GIF has one of this many of the storyboard's frames.
const FRAME_STRIDE: usize = 2;

/// The bytes of a GIF file with one step, counted from 1, or with all of them.
pub fn animate(tour: &Tour, plan: &Plan, step: Option<u64>, lens: &Lens, scale: u64) -> Result<Vec<u8>, Failure> {
    let shots = Storyboard::of_steps(tour, plan, step)?.shots;
    if let Some(step) = &tour.steps[0].reveal.sequence {
        return animate_sequence(&Diagram::new(step.diagram.clone(), None), &shots, lens, scale);
    }

    // All frames show the same area, so that the picture stays in place.
    let mut area = None;
    if let Subject::Stage(view) = lens.subject {
        for shot in &shots {
            let mut session = shot.end.play()?;
            for frame in frames(shot) {
                session.seek(frame.time_us);
                let content = Still::canvas(&session, view).content();
                area = Some(area.map_or(content, |area| content.union(&area)));
            }
        }
    }
    let draw = |still: &Still, session: &Session| -> Result<String, Failure> {
        let picture = match lens.subject {
            Subject::Stage(view) => {
                let canvas = Still::canvas(session, view);
                let area = area.unwrap_or_else(|| canvas.content());
                // Without the time in a title, frames in which nothing moves are equal.
                canvas.cropped_to(area).svg(lens.theme, "")
            }
            Subject::Pane(info) => lens.draw_pane(session, info)?,
        };
        Ok(still.with_caption(&picture, session))
    };

    let mut rasterizer = Rasterizer::new(scale as f32);
    let (mut width, mut height) = (0, 0);
    for Shot { end: still, .. } in &shots {
        let picture = rasterizer.draw(&draw(still, &still.play()?)?)?;
        width = picture.width().max(width);
        height = picture.height().max(height);
    }

    let mut clip = Animation::new(width, height)?;
    for shot in &shots {
        let mut session = shot.end.play()?;
        let mut pictures: Vec<(String, u16)> = Vec::new();
        for frame in frames(shot) {
            session.seek(frame.time_us);
            let picture = draw(&shot.end, &session)?;
            match pictures.last_mut() {
                Some((previous, delay_cs)) if *previous == picture => {
                    *delay_cs = delay_cs.saturating_add(frame.delay_cs)
                }
                _ => pictures.push((picture, frame.delay_cs)),
            }
        }
        for (picture, delay_cs) in pictures {
            clip.add(&rasterizer.draw(&picture)?, delay_cs)?;
        }
    }
    clip.finish()
}

/// A sequence diagram grows at its final size.
fn animate_sequence(diagram: &Diagram, shots: &[Shot], lens: &Lens, scale: u64) -> Result<Vec<u8>, Failure> {
    // The number of rows in each picture, and its number of frames.
    let mut pictures: Vec<(f64, u32)> = Vec::new();
    for shot in shots {
        let moments = shot.end.reveal.sequence.as_ref().map(sequence::moments).unwrap_or_default();
        let playing = moments.chunks(FRAME_STRIDE).map(|chunk| (chunk[chunk.len() - 1].rows, chunk.len() as u32));
        pictures.extend(playing.chain(moments.last().map(|last| (last.rows, shot.rest_frames))));
    }

    let mut rasterizer = Rasterizer::new(scale as f32);
    let mut draw = |rows: f64| rasterizer.draw(&diagram.draw(rows).svg(lens.theme, ""));
    let empty = draw(0.0)?;
    let mut clip = Animation::new(empty.width(), empty.height())?;
    for equal in pictures.chunk_by(|a, b| a.0.total_cmp(&b.0).is_eq()) {
        clip.add(&draw(equal[0].0)?, delay_cs(equal.iter().map(|(_, frames)| frames).sum()))?;
    }
    clip.finish()
}

fn delay_cs(frames: u32) -> u16 {
    u16::try_from(frames * FRAME_MS / 10).unwrap_or(u16::MAX)
}

struct Frame {
    time_us: u64,
    /// The time for which it is shown, in hundredths of a second.
    delay_cs: u16,
}

/// The frames of a step. The last one includes its rest.
fn frames(shot: &Shot) -> Vec<Frame> {
    let playing_us = &shot.times_us[..shot.times_us.len() - 1];

    let mut frames = Vec::new();
    for &time_us in playing_us.iter().step_by(FRAME_STRIDE) {
        frames.push(Frame { time_us, delay_cs: delay_cs(FRAME_STRIDE as u32) });
    }
    frames.push(Frame { time_us: shot.end.time_us, delay_cs: delay_cs(shot.rest_frames) });
    frames
}
