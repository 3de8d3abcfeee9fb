//! Turns tracks into SVG elements. A shape that comes back is written once, and shapes that move together share their animations.

use std::collections::BTreeMap;
use std::f64::consts::TAU;
use std::fmt::Write as _;
use std::ops::Range;

use view::geometry::Point;

use super::frame::Transform;
use super::keyframes::Sample;
use super::pose::{Geometry, ROUNDING, path_data};
use super::recorder::{Recorder, Track};
use super::smil;
use crate::output::svg::portable_markup;
use crate::shapes::bounds::bounding_box;
use crate::shapes::figure::{Figure, push_command};
use crate::shapes::rect::Rect;

/// A figure's lines may reach this far beyond its bounding box, in pixels.
const STROKE_REACH: f64 = 3.0;

/// One or more shapes that appear, move and vanish together.
struct Element {
    /// The ranges of frames in which it is shown, in order. An animated element has only one.
    lifetimes: Vec<Range<u32>>,
    transform: Transform,
    /// The offsets from its first frame. An element that stays in place has none.
    motion: Vec<Sample>,
    markup: String,
    /// The area that it covers, in pixels, if it is not animated.
    area: Option<Rect>,
}

/// The elements of a recording.
pub fn markup(recording: &Recorder) -> String {
    let elements = grouped(without_repeats(recording.tracks().map(Element::of)));

    let mut out = String::new();
    for run in elements.chunk_by(|a, b| a.transform == b.transform) {
        let markup: String = run.iter().map(|element| element.write(recording.frame_count())).collect();
        match run[0].transform {
            Transform::IDENTITY => out.push_str(&markup),
            Transform { origin: Point { x, y }, scale } => {
                let _ = write!(out, "<g transform=\"translate({x} {y}) scale({scale:.3})\">{markup}</g>");
            }
        }
    }
    out
}

/// Merges each element into the nearest equal one below it, unless something in between would then cover it.
fn without_repeats(elements: impl Iterator<Item = Element>) -> Vec<Element> {
    let mut kept: Vec<Element> = Vec::new();
    let mut index_by_markup: BTreeMap<String, usize> = BTreeMap::new();
    for element in elements {
        if let Some(&index) = index_by_markup.get(&element.markup)
            && element.area.is_some()
            && kept[index].transform == element.transform
            && !kept[index..].iter().any(|other| other.may_overlap(&element))
        {
            kept[index].add_lifetime(element.lifetimes[0].clone());
            continue;
        }

        if element.area.is_some() {
            index_by_markup.insert(element.markup.clone(), kept.len());
        }
        kept.push(element);
    }
    kept
}

/// Joins neighbors that appear and move together, such as the parts of a labeled message.
fn grouped(elements: Vec<Element>) -> Vec<Element> {
    let mut groups: Vec<Element> = Vec::new();
    for element in elements {
        match groups.last_mut() {
            Some(group) if group.moves_with(&element) => group.markup.push_str(&element.markup),
            _ => groups.push(element),
        }
    }
    groups
}

impl Element {
    fn of(track: &Track) -> Self {
        let Track { first, samples, frames, transform, .. } = track;
        let mut element = Self {
            lifetimes: vec![frames.clone()],
            transform: *transform,
            motion: Vec::new(),
            markup: plain(first),
            area: None,
        };

        if samples.len() == 1 {
            let bounds = bounding_box(std::slice::from_ref(first));
            element.area = bounds.map(|bounds| transform.apply(bounds).grown(STROKE_REACH));
        } else if let Some(offsets) = offsets(track) {
            element.motion = offsets;
        } else if let Geometry::Sweep { radius } = track.form.geometry {
            element.draw_sweep(track, radius);
        } else if let Geometry::Path(commands) = &track.form.geometry {
            let change = smil::change("d", samples, frames, &|values| path_data(commands, values));
            element.markup = format!("{}>{change}</path>", element.markup.trim_end_matches("/>"));
        }
        element
    }

    /// Draws an arc as a whole circle with one dash, which is longer than the circle and slides back beyond its start.
    fn draw_sweep(&mut self, Track { first, samples, frames, .. }: &Track, radius: f64) {
        let top = Point::new(samples[0].values[0], samples[0].values[1]);
        let dash = (TAU * radius).ceil() + 2.0;
        let mut dash_offsets = Vec::new();
        for Sample { frame, values } in samples {
            dash_offsets.push(Sample { frame: *frame, values: vec![dash - values[2]] });
            self.motion.push(Sample { frame: *frame, values: vec![values[0] - top.x, values[1] - top.y] });
        }

        self.motion.dedup_by(|a, b| a.values == b.values);
        if self.motion.len() == 1 {
            self.motion.clear();
        }
        let change = smil::change("stroke-dashoffset", &dash_offsets, frames, &smil::numbers);
        let circle = plain(&whole_circle(first, top, radius));
        self.markup = format!("{} stroke-dasharray=\"{dash}\">{change}</path>", circle.trim_end_matches("/>"));
    }

    fn add_lifetime(&mut self, frames: Range<u32>) {
        self.lifetimes.push(frames);
        self.lifetimes.sort_by_key(|frames| frames.start);
        self.lifetimes.dedup_by(|later, earlier| {
            let touches = earlier.end == later.start;
            if touches {
                earlier.end = later.end;
            }
            touches
        });
    }

    /// Whether two elements may cover the same point at the same time.
    fn may_overlap(&self, other: &Self) -> bool {
        let is_apart = self.area.zip(other.area).is_some_and(|(ours, theirs)| !ours.intersects(&theirs));
        let is_shown_during =
            |theirs: &Range<u32>| self.lifetimes.iter().any(|ours| ours.start < theirs.end && theirs.start < ours.end);
        !is_apart && other.lifetimes.iter().any(is_shown_during)
    }

    fn moves_with(&self, other: &Self) -> bool {
        let is_together = |sample: &Sample| {
            let [ours, theirs] = [self, other].map(|element| element.offset(sample.frame));
            (ours.x - theirs.x).abs() <= ROUNDING && (ours.y - theirs.y).abs() <= ROUNDING
        };
        self.lifetimes == other.lifetimes
            && self.transform == other.transform
            && self.motion.iter().chain(&other.motion).all(is_together)
    }

    fn offset(&self, frame: u32) -> Point {
        let past = &self.motion[..self.motion.partition_point(|sample| sample.frame <= frame)];
        past.last().map_or(Point::new(0.0, 0.0), |sample| Point::new(sample.values[0], sample.values[1]))
    }

    fn write(&self, frame_count: u32) -> String {
        let Self { lifetimes, markup, .. } = self;
        let motion = if self.motion.is_empty() { String::new() } else { smil::motion(&self.motion, &lifetimes[0]) };
        let is_always_shown = lifetimes[0] == (0..frame_count);

        if !is_always_shown {
            format!("<g display=\"none\">{}{motion}{markup}</g>\n", smil::show_during(lifetimes))
        } else if !motion.is_empty() {
            format!("<g>{motion}{markup}</g>\n")
        } else {
            markup.clone()
        }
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

fn plain(figure: &Figure) -> String {
    portable_markup(std::slice::from_ref(figure))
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
