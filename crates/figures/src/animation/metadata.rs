//! Writes the data that an animation carries for its player, and reads its source back.

use std::fmt::Write as _;

use lab::InputError;
use render::Color;
use render::output::animation::keyframes::{Sample, simplify};
use render::output::animation::{Document, FRAME_MS, METADATA_NAMESPACE};
use serde_json::{Map, Value, json};
use view::Theme;
use view::geometry::Size;

use super::BYTES_MAX;
use super::captions::Cue;
use super::recording::Recording;
use super::storyboard::{Shot, Storyboard};

/// The version of the file's format.
pub const FORMAT_VERSION: u64 = 2;

/// The error in a simulated time that is interpolated from `moments`, as a share of the mean time between two frames.
const MOMENT_TOLERANCE: f64 = 0.05;

/// The text that an animation was drawn from, and carries.
#[derive(Clone, Copy, Debug)]
pub enum Source<'a> {
    /// The figure is its own source, which its author may edit later. It keeps the comments.
    Own(&'a str),
    /// The author keeps the text elsewhere, so the figure carries the readers' copy.
    Fence {
        text: &'a str,
        /// The file name by which a page finds the fence's picture. It is a hash of the text with its comments.
        picture_name: Option<&'a str>,
    },
}

/// A text is for readers, unless the caller says that it is the figure's own.
impl<'a> From<&'a str> for Source<'a> {
    fn from(text: &'a str) -> Self {
        Self::Fence { text, picture_name: None }
    }
}

impl Source<'_> {
    fn carried_text(self) -> Result<String, InputError> {
        let text = match self {
            Self::Own(text) => text.to_owned(),
            Self::Fence { text, .. } => scenario::fence_for_readers(text).map_err(|error| error.as_input())?,
        };
        // The file's bytes do not depend on the editor that saved its source.
        Ok(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
    }
}

/// The metadata as JSON.
pub fn write(
    storyboard: &Storyboard,
    recording: &Recording,
    document: &Document,
    panel: Option<Size>,
    source: Source<'_>,
    theme: Option<Theme>,
) -> Result<String, InputError> {
    let mut steps = Vec::new();
    let mut first_frame = 0;
    let mut still_frame = 0;
    for (shot, digest) in storyboard.shots.iter().zip(&recording.digests) {
        steps.push(json!({
            "start_ms": first_frame * FRAME_MS,
            "end_ms": (first_frame + shot.times_us.len() as u32 - 1) * FRAME_MS,
            "digest": digest,
            "moments": moments(shot, first_frame),
        }));
        if steps.len() <= storyboard.still_shot + 1
            && let Some(index) = shot.times_us.iter().rposition(|&time_us| time_us <= recording.still_us)
        {
            still_frame = first_frame + index as u32;
        }
        first_frame += shot.frame_count() as u32;
    }

    let mut captions = Vec::new();
    for Cue { frame, caption } in &recording.captions.cues {
        let start_ms = frame * FRAME_MS;
        captions.push(
            json!({"start_ms": start_ms, "text": caption.text, "detail": caption.detail, "alert": caption.alert}),
        );
    }

    let failures = storyboard.failures.iter().map(|it| json!({"line": it.line, "message": it.problem}));
    let (area, stage) = (recording.area, recording.stage_size);
    let mut metadata = json!({
        "format": FORMAT_VERSION,
        "engine": session::ENGINE_VERSION,
        "version": env!("CARGO_PKG_VERSION"),
        "source": source.carried_text()?,
        "lab": storyboard.still.run.entry.info.id,
        "digest": recording.digests.last(),
        "theme": theme.map_or("auto", Theme::name),
        "duration_ms": recording.picture.frame_count() * FRAME_MS,
        "still_ms": still_frame * FRAME_MS,
        "width": area.width as u32,
        "picture_height": area.height as u32,
        "stage": {"top": -area.top as i32, "width": stage.width as u32, "height": stage.height as u32},
        "steps": steps,
        "captions": captions,
        "failures": failures.collect::<Vec<_>>(),
        "colors": colors(document),
    });
    if let Some(Size { width, height }) = panel {
        metadata["panels"] = json!({"count": storyboard.panels.len(), "width": width as u32, "height": height as u32});
    }
    if let Source::Fence { picture_name: Some(name), .. } = source {
        metadata["picture_name"] = name.into();
    }
    Ok(escape_for_formatters(&metadata.to_string()))
}

/// Escapes the characters of compact JSON that a formatter of XML may change. It may collapse white space, and put spaces around
/// an entity. A single space stays readable, because [`join_wrapped_lines`] restores it.
fn escape_for_formatters(json: &str) -> String {
    let mut out = String::new();
    for character in json.chars() {
        let is_fragile = match character {
            ' ' => out.ends_with(' '),
            // JavaScript counts U+FEFF as white space, and XML forbids the last two.
            '<' | '>' | '&' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => true,
            _ => character.is_whitespace(),
        };
        if is_fragile {
            let _ = write!(out, "\\u{:04x}", u32::from(character));
        } else {
            out.push(character);
        }
    }
    out
}

/// Undoes a formatter's line breaks. The JSON is written on one line, so each break with its indentation was a space.
/// `packages/embed/player/xml.js` does the same for the player.
fn join_wrapped_lines(text: &str) -> String {
    text.lines().map(str::trim_ascii).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Pairs of viewing time in ms and simulated time in µs.
fn moments(shot: &Shot, first_frame: u32) -> Vec<[u64; 2]> {
    let samples = (first_frame..).zip(&shot.times_us).map(|(frame, &us)| Sample { frame, values: vec![us as f64] });
    let frame_us = (shot.end.time_us - shot.times_us[0]) as f64 / shot.times_us.len() as f64;
    let kept = simplify(&samples.collect::<Vec<_>>(), (frame_us * MOMENT_TOLERANCE).max(1.0));
    kept.iter().map(|sample| [u64::from(sample.frame * FRAME_MS), sample.values[0] as u64]).collect()
}

/// The light and the dark value of each color in use.
fn colors(document: &Document) -> Map<String, Value> {
    let mut colors = Map::new();
    for ((name, light), (_, dark)) in Color::palette(Theme::Light).into_iter().zip(Color::palette(Theme::Dark)) {
        if document.uses_color(name) {
            colors.insert(name.to_owned(), json!([light, dark]));
        }
    }
    colors
}

/// Whether a text begins like an SVG file, of any origin. `packages/embed/still/draw.js` has the same rule.
#[must_use]
pub fn is_svg(text: &str) -> bool {
    let Some(markup) = text.trim_start_matches('\u{feff}').trim_start().strip_prefix('<') else { return false };
    let root = markup.strip_prefix("!DOCTYPE").unwrap_or(markup).trim_start();
    let name = root.split(|it: char| it.is_whitespace() || it == '/' || it == '>').next().unwrap_or_default();
    markup.starts_with('?') || markup.starts_with("!--") || name == "svg" || name.ends_with(":svg")
}

/// The text that an animation was drawn from.
///
/// # Errors
///
/// Fails if the file is too large, damaged, not an animation of ours, or from a newer version.
pub fn source_of(svg: &str) -> Result<String, InputError> {
    let wrong = |problem: String| InputError::new("", problem);
    if svg.len() > BYTES_MAX {
        return Err(wrong(format!("the picture is larger than {} MiB", BYTES_MAX >> 20)));
    }

    // Some editors add a document type. The parser limits its entities, and loads nothing.
    let options = roxmltree::ParsingOptions { allow_dtd: true, ..roxmltree::ParsingOptions::default() };
    let document = roxmltree::Document::parse_with_options(svg.trim_start_matches('\u{feff}').trim_start(), options)
        .map_err(|error| wrong(format!("the picture is damaged: {error}")))?;
    let Some(element) = document.descendants().find(|node| node.has_tag_name((METADATA_NAMESPACE, "netsplit"))) else {
        let problem =
            "the picture carries no story; only `render --animate` includes one, and an SVG optimizer may remove it";
        return Err(wrong(problem.to_owned()));
    };

    let metadata: Value = serde_json::from_str(&join_wrapped_lines(element.text().unwrap_or_default()))
        .map_err(|error| wrong(format!("the picture's metadata is damaged: {error}")))?;
    match (metadata["format"].as_u64(), metadata["source"].as_str()) {
        (Some(1..=FORMAT_VERSION), Some(source)) => Ok(source.to_owned()),
        (Some(format), _) if format > FORMAT_VERSION => Err(wrong(format!(
            "the picture is from a newer netsplit: it has format {format}, and this version reads format {FORMAT_VERSION}"
        ))),
        _ => Err(wrong("the picture's metadata is damaged: it has no format or no source".to_owned())),
    }
}
