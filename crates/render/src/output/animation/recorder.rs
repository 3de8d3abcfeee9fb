//! Follows each shape from frame to frame.

use std::collections::BTreeMap;
use std::ops::Range;

use super::frame::{Frame, Transform};
use super::keyframes::Sample;
use super::pose::Form;
use crate::shapes::figure::Figure;
use crate::shapes::identity::ShapeId;

/// A shape during consecutive frames in which only its geometry changes.
pub struct Track {
    pub frames: Range<u32>,
    pub transform: Transform,
    /// The figure in the first frame.
    pub first: Figure,
    pub form: Form,
    /// The values in the first frame, and in each frame in which they changed.
    pub samples: Vec<Sample>,
    /// The figure in the latest frame.
    latest: Figure,
    /// The index of the track that is painted next.
    above: Option<usize>,
}

/// Collects frames as tracks, in one painting order that is right for every frame.
#[derive(Default)]
pub struct Recorder {
    tracks: Vec<Track>,
    /// The index of the track that is painted first.
    bottom: Option<usize>,
    /// The shapes of the latest frame.
    shown: BTreeMap<ShapeId, Shown>,
    frame_count: u32,
}

#[derive(Clone, Copy)]
struct Shown {
    track: usize,
    /// The shape's position in its frame.
    rank: usize,
}

/// A shape that has the same form as in the previous frame.
struct Survivor {
    before: Shown,
    /// Its values, unless the figure is unchanged.
    values: Option<Vec<f64>>,
}

impl Recorder {
    /// The number of frames so far.
    #[must_use]
    pub const fn frame_count(&self) -> u32 {
        self.frame_count
    }

    /// The number of tracks so far. Each becomes an element.
    #[must_use]
    pub const fn track_count(&self) -> usize {
        self.tracks.len()
    }

    /// Appends a frame.
    pub fn add(&mut self, frame: &Frame) {
        let mut shapes = Vec::new();
        for layer in frame.layers() {
            shapes.extend(layer.figures.iter().map(|figure| (figure, layer.transform)));
        }
        let ids = ShapeId::of_frame(shapes.iter().map(|(figure, _)| figure.key()));

        let mut survivors = Vec::new();
        for (id, &(figure, transform)) in ids.iter().zip(&shapes) {
            survivors.push(self.survivor(id, figure, transform));
        }
        drop_reordered(&mut survivors);

        self.shown.clear();
        let mut below = None;
        for (rank, survivor) in survivors.into_iter().enumerate() {
            let (figure, transform) = shapes[rank];
            let track = match survivor {
                Some(survivor) => self.continue_track(survivor, figure),
                None => self.start_track(figure, transform, below),
            };
            self.shown.insert(ids[rank], Shown { track, rank });
            below = Some(track);
        }
        self.frame_count += 1;
    }

    /// Appends the latest frame once more.
    pub fn repeat(&mut self) {
        for shown in self.shown.values() {
            self.tracks[shown.track].frames.end += 1;
        }
        self.frame_count += 1;
    }

    /// The tracks in painting order.
    pub(super) fn tracks(&self) -> impl Iterator<Item = &Track> {
        std::iter::successors(self.bottom, |&index| self.tracks[index].above).map(|index| &self.tracks[index])
    }

    fn survivor(&self, id: &ShapeId, figure: &Figure, transform: Transform) -> Option<Survivor> {
        let before = *self.shown.get(id)?;
        let track = &self.tracks[before.track];
        if track.transform != transform {
            return None;
        }
        if track.latest.looks_like(figure) {
            return Some(Survivor { before, values: None });
        }

        let (form, values) = Form::split(figure);
        form.is_same_as(&track.form).then_some(Survivor { before, values: Some(values) })
    }

    fn continue_track(&mut self, Survivor { before, values }: Survivor, figure: &Figure) -> usize {
        let track = &mut self.tracks[before.track];
        track.frames.end += 1;
        if let Some(values) = values {
            track.samples.push(Sample { frame: self.frame_count, values });
            track.latest.clone_from(figure);
        }
        before.track
    }

    /// Starts a track right above the track `below`, or else at the bottom.
    fn start_track(&mut self, figure: &Figure, transform: Transform, below: Option<usize>) -> usize {
        let index = self.tracks.len();
        let link = match below {
            Some(below) => &mut self.tracks[below].above,
            None => &mut self.bottom,
        };
        let above = link.replace(index);

        let frame = self.frame_count;
        let (form, values) = Form::split(figure);
        self.tracks.push(Track {
            frames: frame..frame + 1,
            transform,
            first: figure.clone(),
            form,
            samples: vec![Sample { frame, values }],
            latest: figure.clone(),
            above,
        });
        index
    }
}

/// An element cannot change its place in the painting order, so a shape that does needs a new track. This keeps the longest
/// subsequence of survivors whose earlier ranks increase.
fn drop_reordered(survivors: &mut [Option<Survivor>]) {
    struct Tail {
        index: usize,
        rank: usize,
    }
    // For each length, the subsequence that ends with the lowest rank.
    let mut tails: Vec<Tail> = Vec::new();
    let mut predecessors = vec![None; survivors.len()];
    for (index, survivor) in survivors.iter().enumerate() {
        let Some(Survivor { before: Shown { rank, .. }, .. }) = *survivor else { continue };
        let length = tails.partition_point(|tail| tail.rank < rank);
        predecessors[index] = tails[..length].last().map(|tail| tail.index);
        match tails.get_mut(length) {
            Some(tail) => *tail = Tail { index, rank },
            None => tails.push(Tail { index, rank }),
        }
    }

    let mut next_kept = tails.last().map(|tail| tail.index);
    for (index, survivor) in survivors.iter_mut().enumerate().rev() {
        if next_kept == Some(index) {
            next_kept = predecessors[index];
        } else {
            *survivor = None;
        }
    }
}
