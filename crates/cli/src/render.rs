//! `netsplit render`: a moment of a run as a picture, a pane of it as data, or a stretch of it as the frames of a clip.

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use labs::command::{TIME_US_MAX, parse_duration};
use labs::export::{FRAMES_MAX, Subject};
use labs::{Run, Session, picture};
use view::Theme;

use crate::args::Failure;

/// Which moments of which run, and how.
pub struct RenderCall {
    /// The run.
    pub run: Box<Run>,
    /// The moments, and where their pictures go.
    pub moments: Moments,
    /// Light or dark.
    pub theme: Theme,
    /// What is drawn.
    pub subject: Subject,
    /// What a pane is asked.
    pub ask: view::PaneAsk,
    /// Whether a pane is printed as data.
    pub json: bool,
}

/// Times are in µs: everything due at or before them has run.
pub enum Moments {
    /// One, for a file or for stdout.
    One(u64, Option<String>),
    /// Several, for numbered files in a folder.
    Frames(Vec<u64>, String),
}

/// The times of `A..B@FPS`, in µs: so many for each simulated second, from A on, B left out.
pub fn frames(text: &str) -> Result<Vec<u64>, Failure> {
    let read = || {
        let (range, rate) = text.split_once('@')?;
        let (from, to) = range.split_once("..")?;
        let (from_us, to_us, rate) = (parse_duration(from)?, parse_duration(to)?, rate.parse::<u64>().ok()?);
        (from_us < to_us && to_us <= TIME_US_MAX && (1..=1_000_000).contains(&rate)).then_some((from_us, to_us, rate))
    };
    let wrong = || format!("--frames: takes A..B@FPS with A before B, such as 0s..5s@30, not \"{text}\"");
    let (from_us, to_us, rate) = read().ok_or_else(|| Failure::Input(wrong()))?;
    let count = ((to_us - from_us) * rate).div_ceil(1_000_000);
    if count > FRAMES_MAX as u64 {
        return Err(Failure::Input(format!("--frames: {text} is {count} frames; {FRAMES_MAX} is the most")));
    }
    Ok((0..count).map(|frame| from_us + frame * 1_000_000 / rate).collect())
}

/// Writes the pictures.
pub fn render(call: &RenderCall, out: &mut impl Write) -> Result<u8, Failure> {
    let mut session = call.run.open()?;
    let unwritable = |path: &str, error: io::Error| Failure::Input(format!("-o: {path}: {error}"));
    match &call.moments {
        Moments::One(at_us, None) => out.write_all(draw(call, &mut session, *at_us)?.as_bytes())?,
        Moments::One(at_us, Some(path)) => {
            fs::write(path, draw(call, &mut session, *at_us)?).map_err(|error| unwritable(path, error))?;
        }
        Moments::Frames(times_us, folder) => {
            fs::create_dir_all(folder).map_err(|error| unwritable(folder, error))?;
            let ending = if call.json { "json" } else { "svg" };
            for (frame, &at_us) in times_us.iter().enumerate() {
                let file = Path::new(folder).join(format!("{frame:04}.{ending}"));
                fs::write(file, draw(call, &mut session, at_us)?).map_err(|error| unwritable(folder, error))?;
            }
        }
    }
    Ok(0)
}

fn draw(call: &RenderCall, session: &mut Session, at_us: u64) -> Result<String, Failure> {
    session.seek(at_us);
    let info = match call.subject {
        Subject::Stage(stage) => return Ok(picture::of(stage, session, at_us as f64, call.theme)),
        Subject::Pane(info) => info,
    };
    let pane = session.whole_pane(labs::catalogue(), info.id, &call.ask);
    let pane = pane.ok_or_else(|| Failure::Input(format!("--lens: {} cannot be worked out", info.id)))?;
    Ok(if call.json {
        format!("{}\n", serde_json::json!(pane))
    } else {
        picture::pane(session, info, &pane, call.theme)
    })
}
