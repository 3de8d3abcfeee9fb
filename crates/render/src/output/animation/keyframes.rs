//! Reduces the samples of a changing value to a few keyframes.

use std::ops::Range;

/// The values that something has from a frame on.
#[derive(Clone, Debug, PartialEq)]
pub struct Sample {
    pub frame: u32,
    pub values: Vec<f64>,
}

/// The keyframes of one animation. The first is at its start.
#[derive(Debug, PartialEq)]
pub(super) enum Keyframes {
    /// Each value holds until the next.
    Discrete(Vec<Sample>),
    /// Values are interpolated. The last keyframe is at the end.
    Linear(Vec<Sample>),
}

impl Keyframes {
    /// Keyframes that stay within `tolerance` of the changes in every frame.
    pub fn fit(changes: &[Sample], frames: &Range<u32>, tolerance: f64) -> Self {
        let mut samples: Vec<Sample> = Vec::new();
        for change in changes {
            if let Some(previous) = samples.last()
                && previous.frame + 1 < change.frame
            {
                samples.push(Sample { frame: change.frame - 1, values: previous.values.clone() });
            }
            samples.push(change.clone());
        }
        let mut keyframes = simplify(&samples, tolerance);

        let only_jumps = changes[1..].windows(2).all(|pair| pair[0].frame + 1 < pair[1].frame);
        if only_jumps && changes.len() <= keyframes.len() {
            return Self::Discrete(changes.to_vec());
        }

        match &mut keyframes[..] {
            // Something that vanishes in motion keeps moving through its last frame.
            [.., before, last] if last.frame + 1 == frames.end && last.frame > before.frame + 1 => {
                *last = interpolate(before, last, frames.end);
            }
            [.., last] => {
                let values = last.values.clone();
                keyframes.push(Sample { frame: frames.end, values });
            }
            [] => {}
        }
        Self::Linear(keyframes)
    }
}

/// Drops the samples that are within `tolerance` of the line between those that stay (Douglas–Peucker).
#[must_use]
pub fn simplify(samples: &[Sample], tolerance: f64) -> Vec<Sample> {
    let Some(first) = samples.first() else { return Vec::new() };
    let mut kept = vec![first.clone()];
    let mut start = 0;
    // The ends of the stretches that are still to be checked, with the nearest on top.
    let mut ends = if samples.len() > 1 { vec![samples.len() - 1] } else { Vec::new() };

    while let Some(&end) = ends.last() {
        let errors = (start + 1..end).map(|index| (index, error(&samples[start], &samples[end], &samples[index])));
        match errors.max_by(|(_, a), (_, b)| a.total_cmp(b)) {
            Some((worst, error)) if error > tolerance => ends.push(worst),
            _ => {
                kept.push(samples[end].clone());
                start = end;
                ends.pop();
            }
        }
    }
    kept
}

/// The largest distance of a sample's values from the line between two others.
fn error(from: &Sample, to: &Sample, sample: &Sample) -> f64 {
    let expected = interpolate(from, to, sample.frame).values;
    expected.iter().zip(&sample.values).map(|(a, b)| (a - b).abs()).fold(0.0, f64::max)
}

fn interpolate(from: &Sample, to: &Sample, frame: u32) -> Sample {
    let share = f64::from(frame - from.frame) / f64::from(to.frame - from.frame);
    Sample { frame, values: from.values.iter().zip(&to.values).map(|(a, b)| a + (b - a) * share).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn samples(pairs: &[(u32, f64)]) -> Vec<Sample> {
        pairs.iter().map(|&(frame, value)| Sample { frame, values: vec![value] }).collect()
    }

    #[test]
    fn steady_motion_has_two_keyframes_and_goes_on_through_its_last_frame() {
        let changes = samples(&[(10, 0.0), (11, 5.1), (12, 9.9), (13, 15.0)]);
        assert_eq!(Keyframes::fit(&changes, &(10..14), 0.4), Keyframes::Linear(samples(&[(10, 0.0), (14, 20.0)])));
    }

    #[test]
    fn a_rest_in_the_middle_and_at_the_end_is_kept() {
        let changes = samples(&[(0, 0.0), (1, 5.0), (2, 10.0), (9, 15.0), (10, 20.0)]);
        let expected = samples(&[(0, 0.0), (2, 10.0), (8, 10.0), (10, 20.0), (20, 20.0)]);
        assert_eq!(Keyframes::fit(&changes, &(0..20), 0.4), Keyframes::Linear(expected));
    }

    #[test]
    fn separate_jumps_are_not_interpolated() {
        let changes = samples(&[(0, 0.0), (5, 30.0), (9, 10.0)]);
        assert_eq!(Keyframes::fit(&changes, &(0..20), 0.4), Keyframes::Discrete(changes));
    }
}
