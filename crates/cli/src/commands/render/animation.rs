//! Writes frames as a looping GIF. Each frame stores only the pixels that changed.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::ops::Range;

use gif::{DisposalMethod, Encoder, Frame, Repeat};
use resvg::tiny_skia::{Pixmap, PixmapPaint, Transform};

use crate::exit::Failure;

/// The palette index of a transparent pixel.
const UNCHANGED: u8 = 255;

/// The time for which a frame is shown, in hundredths of a second. Up to 50 frames per simulated second play in real time,
/// and more than that in slow motion.
pub fn delay_cs(frame: u64, rate: u64) -> u16 {
    let rate = if rate <= 50 { rate } else { 25 };
    ((frame + 1) * 100 / rate - frame * 100 / rate) as u16
}

/// A GIF that is being written.
pub struct Animation {
    encoder: Encoder<Vec<u8>>,
    shown: Pixmap,
}

impl Animation {
    /// Starts a GIF of this many pixels.
    pub fn new(width: u32, height: u32) -> Result<Self, Failure> {
        let too_large = || failed("too large; see --scale");
        let side = |pixels: u32| u16::try_from(pixels).map_err(|_| too_large());
        let mut encoder = Encoder::new(Vec::new(), side(width)?, side(height)?, &[]).map_err(failed)?;
        encoder.set_repeat(Repeat::Infinite).map_err(failed)?;
        Ok(Self { encoder, shown: Pixmap::new(width, height).ok_or_else(too_large)? })
    }

    /// Appends a frame. One that is larger than the GIF is scaled down to fit.
    pub fn add(&mut self, picture: &Pixmap, delay_cs: u16) -> Result<(), Failure> {
        let (width, height) = (self.shown.width(), self.shown.height());
        let next = self.fitted(picture);
        let runs = changed_runs(&self.shown, &next);
        let palette = Palette::of(&runs);

        let mut pixels = vec![UNCHANGED; next.pixels().len()];
        for run in runs {
            pixels[run.pixels].fill(palette.index_of[&run.color]);
        }
        let palette = palette.colors.concat();
        let frame = Frame::from_palette_pixels(width as u16, height as u16, pixels, palette, Some(UNCHANGED));
        self.shown = next;
        self.encoder.write_frame(&Frame { delay: delay_cs, dispose: DisposalMethod::Keep, ..frame }).map_err(failed)
    }

    /// An opaque picture at the size of the GIF.
    fn fitted(&self, picture: &Pixmap) -> Pixmap {
        let (width, height) = (self.shown.width(), self.shown.height());
        if (picture.width(), picture.height()) == (width, height) {
            return picture.clone();
        }
        let scale = (width as f32 / picture.width() as f32).min(height as f32 / picture.height() as f32).min(1.0);
        let mut fitted = self.shown.clone();
        fitted.pixels_mut().fill(picture.pixels()[0]);
        fitted.draw_pixmap(0, 0, picture.as_ref(), &PixmapPaint::default(), Transform::from_scale(scale, scale), None);
        fitted
    }

    /// Ends the GIF, and returns the bytes of its file.
    pub fn finish(self) -> Result<Vec<u8>, Failure> {
        self.encoder.into_inner().map_err(failed)
    }
}

fn failed(cause: impl Display) -> Failure {
    Failure::Input(format!("cannot make a GIF: {cause}"))
}

type Rgb = [u8; 3];

/// Neighboring pixels that have changed to one color.
struct Run {
    pixels: Range<usize>,
    color: Rgb,
}

fn changed_runs(before: &Pixmap, after: &Pixmap) -> Vec<Run> {
    let width = after.width() as usize;
    let rows = before.data().chunks(4 * width).zip(after.data().chunks(4 * width));
    let mut runs: Vec<Run> = Vec::new();
    // Most rows of most frames stay as they are.
    for (row, (old, new)) in rows.enumerate().filter(|(_, (old, new))| old != new) {
        let (old, new) = (old.as_chunks::<4>().0, new.as_chunks::<4>().0);
        for column in (0..width).filter(|&column| old[column] != new[column]) {
            let [red, green, blue, _] = new[column];
            let (index, color) = (row * width + column, [red, green, blue]);
            match runs.last_mut() {
                Some(run) if run.pixels.end == index && run.color == color => run.pixels.end += 1,
                _ => runs.push(Run { pixels: index..index + 1, color }),
            }
        }
    }
    runs
}

/// The 256 colors of a frame. The most common ones stay exact, so that a moving message leaves no trail on a flat fill.
struct Palette {
    colors: Vec<Rgb>,
    /// The nearest entry for each color of the frame.
    index_of: BTreeMap<Rgb, u8>,
}

impl Palette {
    fn of(runs: &[Run]) -> Self {
        let mut counts = BTreeMap::<Rgb, usize>::new();
        for run in runs {
            *counts.entry(run.color).or_default() += run.pixels.len();
        }
        let mut colors: Vec<Rgb> = counts.keys().copied().collect();
        colors.sort_by_cached_key(|color| Reverse(counts[color]));
        let rare = colors.split_off(colors.len().min(UNCHANGED.into()));

        let mut index_of: BTreeMap<Rgb, u8> = colors.iter().copied().zip(0..UNCHANGED).collect();
        for color in rare {
            let nearest = (0..UNCHANGED).min_by_key(|&index| distance(color, colors[usize::from(index)]));
            index_of.insert(color, nearest.unwrap_or(0));
        }
        colors.resize(256, [0; 3]);
        Self { colors, index_of }
    }
}

/// The square of the distance between two colors.
fn distance(a: Rgb, b: Rgb) -> u32 {
    let square =
        |channel: usize| u32::from(a[channel].abs_diff(b[channel])) * u32::from(a[channel].abs_diff(b[channel]));
    square(0) + square(1) + square(2)
}
