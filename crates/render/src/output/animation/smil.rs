//! Writes tracks as SVG elements with SMIL animations.

use std::f64::consts::TAU;
use std::fmt::Write as _;
use std::ops::Range;

use view::geometry::Point;

use super::FRAME_MS;
use super::frame::Transform;
use super::keyframes::{Keyframes, Sample};
use super::pose::{Geometry, ROUNDING, path_data};
use super::recorder::{Recorder, Track};
use crate::output::svg::portable_markup;
use crate::shapes::figure::{Figure, push_command, push_number};

/// The id of the animation that lasts as long as the story, and then starts again. All others begin relative to it.
const CLOCK: &str = "t";

/// The most that an interpolated shape strays from its recorded place, in the units of its layer.
const TOLERANCE: f64 = 0.4;

/// Consecutive tracks that appear, move and vanish together, such as the parts of a labeled message.
struct Group {
    frames: Range<u32>,
    transform: Transform,
    /// The offsets from the first frame. A group that stays in place has none.
    motion: Vec<Sample>,
    markup: String,
}

/// The element that times a recording, and repeats it.
pub fn clock(recording: &Recorder) -> String {
    let duration = seconds(recording.frame_count());
    format!(
        "<animate id=\"{CLOCK}\" attributeName=\"opacity\" from=\"1\" to=\"1\" begin=\"0s;{CLOCK}.end\" dur=\"{duration}\"/>"
    )
}

/// The elements of a recording.
pub fn markup(recording: &Recorder) -> String {
    let mut out = String::new();
    for run in groups(recording).chunk_by(|a, b| a.transform == b.transform) {
        let mut elements = String::new();
        for group in run {
            group.write(&mut elements, recording.frame_count());
        }

        match run[0].transform {
            Transform::IDENTITY => out.push_str(&elements),
            Transform { origin: Point { x, y }, scale } => {
                let _ = write!(out, "<g transform=\"translate({x} {y}) scale({scale:.3})\">{elements}</g>");
            }
        }
    }
    out
}

fn groups(recording: &Recorder) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for track in recording.tracks() {
        let group = Group::of(track);
        match groups.last_mut() {
            Some(last) if last.moves_with(&group) => last.markup.push_str(&group.markup),
            _ => groups.push(group),
        }
    }
    groups
}

impl Group {
    fn of(track: &Track) -> Self {
        let (motion, markup) = match offsets(track) {
            _ if track.samples.len() == 1 => (Vec::new(), element(&track.first)),
            Some(offsets) => (offsets, element(&track.first)),
            None => (Vec::new(), changing_element(track)),
        };
        Self { frames: track.frames.clone(), transform: track.transform, motion, markup }
    }

    fn moves_with(&self, other: &Self) -> bool {
        let is_together = |sample: &Sample| {
            let [ours, theirs] = [self, other].map(|group| group.offset(sample.frame));
            (ours.x - theirs.x).abs() <= ROUNDING && (ours.y - theirs.y).abs() <= ROUNDING
        };
        self.frames == other.frames
            && self.transform == other.transform
            && self.motion.iter().chain(&other.motion).all(is_together)
    }

    fn offset(&self, frame: u32) -> Point {
        let past = &self.motion[..self.motion.partition_point(|sample| sample.frame <= frame)];
        past.last().map_or(Point::new(0.0, 0.0), |sample| Point::new(sample.values[0], sample.values[1]))
    }

    fn write(&self, out: &mut String, frame_count: u32) {
        let is_always_shown = self.frames == (0..frame_count);
        if is_always_shown && self.motion.is_empty() {
            out.push_str(&self.markup);
            return;
        }

        if is_always_shown {
            out.push_str("<g>");
        } else {
            let _ = write!(
                out,
                "<g display=\"none\"><set attributeName=\"display\" to=\"inline\"{}/>",
                timing(&self.frames)
            );
        }
        if !self.motion.is_empty() {
            out.push_str(&animation("animateMotion", &self.motion, &self.frames, &numbers));
        }
        out.push_str(&self.markup);
        out.push_str("</g>\n");
    }
}

/// A track's offsets from its first frame, if it keeps its outline throughout.
fn offsets(track: &Track) -> Option<Vec<Sample>> {
    let mut offsets = Vec::new();
    for sample in &track.samples {
        let offset = track.form.translation(&track.samples[0].values, &sample.values)?;
        offsets.push(Sample { frame: sample.frame, values: offset.to_array().to_vec() });
    }
    Some(offsets)
}

fn element(figure: &Figure) -> String {
    portable_markup(std::slice::from_ref(figure))
}

/// The element of a path whose outline changes.
fn changing_element(Track { first, form, samples, frames, .. }: &Track) -> String {
    match form.geometry {
        Geometry::Path(ref commands) => {
            let change =
                animation("animate attributeName=\"d\"", samples, frames, &|values| path_data(commands, values));
            format!("{}>{change}</path>", element(first).trim_end_matches("/>"))
        }
        Geometry::Sweep { top, radius } => {
            // The circle has one dash, which is longer than the circle and slides back beyond its start.
            let dash = (TAU * radius).ceil() + 2.0;
            let offset = |length: &[f64]| numbers(&[dash - length[0].max(0.0)]);
            let change = animation("animate attributeName=\"stroke-dashoffset\"", samples, frames, &offset);
            let circle = element(&whole_circle(first, top, radius));
            format!("{} stroke-dasharray=\"{dash}\">{change}</path>", circle.trim_end_matches("/>"))
        }
        Geometry::Point => unreachable!("a point can only move"),
    }
}

/// A circle in the style of an arc, clockwise from its top.
fn whole_circle(arc: &Figure, top: Point, radius: f64) -> Figure {
    let mut circle = arc.clone();
    if let Figure::Path { d, .. } = &mut circle {
        d.clear();
        push_command(d, 'M', &top.to_array());
        for down in [2.0 * radius, -2.0 * radius] {
            push_command(d, 'a', &[radius, radius, 0.0, 1.0, 1.0, 0.0, down]);
        }
    }
    circle
}

/// An animation element. `tag` includes the attribute that it changes.
fn animation(tag: &str, changes: &[Sample], frames: &Range<u32>, format: &dyn Fn(&[f64]) -> String) -> String {
    let (mode, keyframes) = match Keyframes::fit(changes, frames, TOLERANCE) {
        Keyframes::Discrete(keyframes) => ("discrete", keyframes),
        Keyframes::Linear(keyframes) => ("linear", keyframes),
    };
    let values: Vec<String> = keyframes.iter().map(|keyframe| format(&keyframe.values)).collect();
    let mut out = format!("<{tag} values=\"{}\"", values.join(";"));

    let is_one_line = mode == "linear" && keyframes.len() == 2;
    if !is_one_line {
        let times: Vec<String> = keyframes.iter().map(|keyframe| key_time(keyframe.frame, frames)).collect();
        let _ = write!(out, " keyTimes=\"{}\" calcMode=\"{mode}\"", times.join(";"));
    }
    out + &timing(frames) + "/>"
}

fn timing(frames: &Range<u32>) -> String {
    format!(" begin=\"{CLOCK}.begin+{}\" dur=\"{}\"", seconds(frames.start), seconds(frames.end - frames.start))
}

fn seconds(frames: u32) -> String {
    format!("{}s", f64::from(frames * FRAME_MS) / 1_000.0)
}

/// The share of the frames that have passed. It is rounded down, by less than a millisecond, so that a jump is never late.
fn key_time(frame: u32, frames: &Range<u32>) -> String {
    let length = u64::from(frames.end - frames.start);
    let unit = 10_u64.pow((length * u64::from(FRAME_MS)).ilog10() + 1);
    let share = u64::from(frame - frames.start) * unit / length;
    (share as f64 / unit as f64).to_string()
}

fn numbers(values: &[f64]) -> String {
    let mut out = String::new();
    for value in values {
        if !out.is_empty() {
            out.push(' ');
        }
        push_number(&mut out, *value);
    }
    out
}
