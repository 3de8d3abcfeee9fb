//! Draws a story ahead of time, as one animated SVG that carries its source. The command line, the npm package and the page all draw
//! it here. `docs/FIGURES.md` describes the file.
//!
//! | Module | Job |
//! | --- | --- |
//! | `storyboard` | Decides which simulated moment each frame shows |
//! | `camera` | Draws a moment as a frame |
//! | `traffic` | Thins the routine messages of a busy lab |
//! | `captions` | Collects and draws the words below the picture |
//! | `recording` | Plays the storyboard through the camera |
//! | `sequence` | Paces and records a sequence diagram, in place of the four above |
//! | `panels` | Draws a still for a given width, with a panel for each marked step |
//! | `metadata` | Writes and reads the data that the file carries |

mod camera;
mod captions;
mod metadata;
mod panels;
mod recording;
pub mod sequence;
mod sizing;
mod storyboard;
mod traffic;

use std::ops::RangeInclusive;

use lab::InputError;
use render::output::animation::Document;
pub use render::output::animation::FRAME_MS;
pub(crate) use sizing::roomy_size;
use view::{Picture, Theme};

pub use metadata::{FORMAT_VERSION, Source, is_svg, source_of};
pub use panels::StillSheet;
pub use recording::REFRESH_FRAMES;
use recording::Recording;
use storyboard::check_duration;
pub use storyboard::{Shot, Storyboard};

/// The largest file, in bytes.
pub const BYTES_MAX: usize = 2 * 1024 * 1024;

/// The widths that a picture can be laid out for, in pixels.
pub const WIDTHS: RangeInclusive<u64> = 280..=1_600;

/// The width of a phone, and the smallest text that is readable on it, in pixels.
const PHONE_WIDTH: f64 = 390.0;
const PHONE_TEXT_MIN: f64 = 11.0;
/// The default width of the layout. The renderer's smallest text has 12 px, which a phone then shows at just over 11.
const WIDTH: f64 = 420.0;
/// The natural size of a picture with the default layout, as a multiple of that layout. It suits a column of text.
const ZOOM: f64 = 1.25;

/// The author's choices.
#[derive(Clone, Copy, Debug, Default)]
pub struct Options {
    /// Without a theme, the picture follows the reader's.
    pub theme: Option<Theme>,
    /// The width of the layout, in pixels. The default is readable on a phone.
    pub width: Option<u64>,
    /// The height of the layout, in pixels. The default has room for every step.
    pub height: Option<f64>,
    /// The default is the lab's own view.
    pub view: Option<Picture>,
}

/// A finished file.
#[derive(Debug)]
pub struct Animation {
    pub svg: String,
    /// Ways in which the picture falls short, each as a sentence for its author.
    pub warnings: Vec<String>,
}

/// Draws a story. `source` is the text that it was compiled from. The file has no comments unless that is a [`Source::Own`].
///
/// # Errors
///
/// Fails if the width is out of range, or if the story is too long or too busy.
pub fn draw<'a>(
    storyboard: &Storyboard,
    source: impl Into<Source<'a>>,
    options: Options,
) -> Result<Animation, InputError> {
    check_width(options.width)?;
    check_duration(storyboard.shots.iter().map(Shot::frame_count).sum())?;

    let chosen_width = options.width.map(|width| width as f64);
    let mut recording = match &storyboard.still.reveal.sequence {
        Some(last) => sequence::record(storyboard, last, chosen_width)?,
        None => Recording::of(storyboard, options.view, chosen_width.unwrap_or(WIDTH), options.height)?,
    };
    let width = recording.area.width;
    let mut panels = None;
    if !storyboard.panels.is_empty() {
        let sheet = StillSheet::new(&storyboard.panels, options.view, Some(width as u64))?;
        recording.smallest_text = recording.smallest_text.min(sheet.smallest_text);
        recording.omission = sheet.omission;
        panels = Some(sheet.panels);
    }

    let captions = recording.captions.draw(width, recording.picture.frame_count(), &storyboard.step_starts());
    let document = Document::new(
        recording.area,
        captions.height,
        [&recording.still, &captions.still],
        [&recording.picture, &captions.motion],
        panels.as_ref(),
    );
    let panel_size = panels.map(|it| it.cell);
    let metadata = metadata::write(storyboard, &recording, &document, panel_size, source.into(), options.theme)?;
    let zoom = if options.width.is_some() || width > WIDTH { 1.0 } else { ZOOM };
    let svg = document.svg(options.theme, zoom, &storyboard.title, &recording.description, &metadata);
    if svg.len() > BYTES_MAX {
        return Err(too_large());
    }

    Ok(Animation {
        svg,
        warnings: legibility_warning(&recording, options).into_iter().chain(recording.omission).collect(),
    })
}

/// # Errors
///
/// Fails if a picture cannot be laid out for this width.
pub fn check_width(width: Option<u64>) -> Result<(), InputError> {
    if let Some(width) = width.filter(|width| !WIDTHS.contains(width)) {
        let expected = format!("a number from {} to {}", WIDTHS.start(), WIDTHS.end());
        return Err(InputError::expected("width", expected, width));
    }
    Ok(())
}

fn too_large() -> InputError {
    let problem =
        format!("would be larger than {} MiB; shorten the story, or use fewer nodes or less load", BYTES_MAX >> 20);
    InputError::new("animation", problem)
}

/// An author who chose a width is not writing for phones, so the text need only be readable at that width.
fn legibility_warning(recording: &Recording, options: Options) -> Option<String> {
    // A diagram gets as wide as its lines and events need.
    if recording.area.width > options.width.map_or(WIDTH, |width| width as f64) {
        return None;
    }
    let (shown_width, screen) = match options.width {
        Some(width) => (width as f64, format!("at a width of {width} px")),
        None => (PHONE_WIDTH, format!("on a {PHONE_WIDTH} px phone")),
    };
    let text_size = recording.smallest_text * shown_width / recording.area.width;
    (text_size < PHONE_TEXT_MIN)
        .then(|| format!("the picture is too crowded to be read {screen}; use fewer nodes, or a larger --width"))
}
