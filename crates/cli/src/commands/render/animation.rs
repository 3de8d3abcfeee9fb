//! Writes frames as a looping GIF. Each frame stores only the pixels that changed.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Display;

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
        let scale = (width as f32 / picture.width() as f32).min(height as f32 / picture.height() as f32).min(1.0);
        let mut next = self.shown.clone();
        next.pixels_mut().fill(picture.pixels()[0]);
        next.draw_pixmap(0, 0, picture.as_ref(), &PixmapPaint::default(), Transform::from_scale(scale, scale), None);

        let pairs = next.data().chunks(4).zip(self.shown.data().chunks(4));
        let is_changed: Vec<bool> = pairs.map(|(new, old)| new != old).collect();
        let changed = next.data().chunks(4).zip(&is_changed).filter(|(_, is_changed)| **is_changed);
        let (palette, indices) = quantize(&changed.flat_map(|(pixel, _)| pixel).copied().collect::<Vec<_>>());
        let mut indices = indices.into_iter();
        let index = |is_changed: &bool| if *is_changed { indices.next().unwrap_or(UNCHANGED) } else { UNCHANGED };
        let pixels: Vec<u8> = is_changed.iter().map(index).collect();
        let frame = Frame::from_palette_pixels(width as u16, height as u16, pixels, palette, Some(UNCHANGED));
        self.shown = next;
        self.encoder.write_frame(&Frame { delay: delay_cs, dispose: DisposalMethod::Keep, ..frame }).map_err(failed)
    }

    /// Ends the GIF, and returns the bytes of its file.
    pub fn finish(self) -> Result<Vec<u8>, Failure> {
        self.encoder.into_inner().map_err(failed)
    }
}

fn failed(cause: impl Display) -> Failure {
    Failure::Input(format!("cannot make a GIF: {cause}"))
}

/// Returns a palette of 256 RGB colors, and each RGBA pixel's index in it. The most common colors stay exact, so that a moving
/// message leaves no trail on a flat fill.
fn quantize(rgba: &[u8]) -> (Vec<u8>, Vec<u8>) {
    let pixels = || rgba.chunks(4).map(|pixel| [pixel[0], pixel[1], pixel[2]]);
    let mut counts = BTreeMap::<[u8; 3], usize>::new();
    for color in pixels() {
        *counts.entry(color).or_default() += 1;
    }
    let mut palette: Vec<[u8; 3]> = counts.keys().copied().collect();
    palette.sort_by_key(|color| Reverse(counts[color]));
    palette.resize(256, [0; 3]);
    let distance =
        |a: [u8; 3], b: [u8; 3]| a.into_iter().zip(b).map(|(a, b)| u32::from(a.abs_diff(b)).pow(2)).sum::<u32>();
    let nearest = |color| (0..UNCHANGED).min_by_key(|&index| distance(color, palette[usize::from(index)])).unwrap_or(0);
    let index_of: BTreeMap<_, _> = counts.into_keys().map(|color| (color, nearest(color))).collect();
    (palette.concat(), pixels().map(|color| index_of[&color]).collect())
}
