//! `netsplit render`: a moment of a run as a picture, a pane of it as data, or a stretch of it as the frames of a clip.

mod animated_svg;
mod animation;
mod content;
mod files;
mod fonts;
mod lens;
mod png;
mod stamp;
mod story;

use std::io::{self, IsTerminal, Write};
use std::path::Path;

use clap::ValueHint;
use figures::animation::{StillSheet, WIDTHS};
use figures::still::Still;
use formats::export::{FRAMES_MAX, Subject};
use lab::commands::{TIME_US_MAX, parse_duration};
use lab::info::LabInfo;
use session::{Session, picture};
use tours::{Plan, Tour};
use view::{PaneQuery, Picture, Theme};

use self::content::Content;
use self::files::Writer;
use self::lens::Lens;
use crate::args::run_options::{RUN_HELP, RunOptions};
use crate::args::values;
use crate::diagnostics::{Policy, STRICT_HELP};
use crate::exit::{self, Failure};
use crate::help;
use crate::input::{self, STANDARD_STREAM};
use crate::output::say;

const NOTES: &str = "\
The output is SVG, or PNG if the name of the file ends in `.png`. A PNG is drawn with the page's
own font. Only for characters that it lacks, such as Cyrillic or Japanese, does a PNG or GIF use
the machine's fonts.

A scenario needs no `--at`: it is drawn at the end of a step, or at the violation or the awaited
claim within it, cropped and with the step's caption. `-o story.gif` plays the whole story, or the
step of `--step`.

`--animate` writes a scenario as one animated SVG, which plays in an <img> and carries its source.
The name NAME.netsplit.svg implies it. Every command that takes a scenario also takes that file.

A scenario with a false claim is not drawn. With `--strict`, neither is one with a warning.

An input is never replaced. Without `--force`, neither is a figure with another source, nor any
file but an earlier picture. docs/FILES.md in the repository has the rule.

`--frames` writes `0000.svg`, `0001.svg` and so on into the folder of `-o`: FPS frames for each
simulated second, from A up to, but not including, B. If the name ends in `.gif`, it writes a
looping GIF instead: in real time up to 50 FPS, and above that in slow motion, at 25 frames a second.

`netsplit list LAB` shows the lenses. With `--json`, a pane is printed as data, in which each
button has an `ask` field; `--ask` presses that button.";

const EXAMPLES: &[(&str, &str)] = &[
    ("The cluster after one second", "netsplit render raft-election --at 1s -o raft.png"),
    ("A story as an animated SVG", "printf 'raft: A, B, C\\ncrash A' | netsplit render - -o crash.netsplit.svg"),
    ("A dark space-time diagram", "netsplit render paxos --at 500ms --lens space-time --theme dark > paxos.svg"),
    ("Raft's logs as data", "netsplit render raft-log --at 2s --lens log --json"),
    ("The frames of a clip", "netsplit render raft-election --frames 150ms..200ms@200 -o frames"),
    ("An election in slow motion", "netsplit render raft-election --frames 150ms..200ms@200 -o raft.gif"),
];

const NO_MOMENT: &str = "--at: is missing; give the time to draw, such as 3.2s";

const MISPLACED_WIDTH: &str = "--width: applies only to a scenario's still, and to --animate";

const THEMES: [(&str, ThemeChoice); 3] = [
    ("light", ThemeChoice::Fixed(Theme::Light)),
    ("dark", ThemeChoice::Fixed(Theme::Dark)),
    ("auto", ThemeChoice::Auto),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum ThemeChoice {
    Fixed(Theme),
    /// The reader's color scheme.
    Auto,
}

/// The subject that `--lens` names. `stage` is the picture that the run or its story opens with.
fn subject(info: &'static LabInfo, lens: &str, stage: Picture) -> Result<Subject, Failure> {
    Ok(match Subject::find(info, lens).map_err(|error| error.within("--lens"))? {
        Subject::Stage(_) if lens == "stage" => Subject::Stage(stage),
        subject => subject,
    })
}

fn picture_of(tour: &Tour) -> Picture {
    tour.steps[0].reveal.picture(tour.run().entry.info.opening.picture)
}

/// The file format of a picture.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Format {
    Svg,
    Png,
    Gif,
}

/// Draw a moment of a run as SVG or PNG, or a clip as GIF
#[derive(clap::Args)]
#[command(after_help = help::text(NOTES, EXAMPLES))]
pub struct Args {
    #[arg(help = RUN_HELP)]
    run: String,

    /// The moment to draw, such as 0s or 3.2s
    #[arg(long = "at", value_name = "TIME", value_parser = values::moment)]
    at_us: Option<u64>,

    /// The step of a scenario, counted from 1 [default: those that `still here` marks, or the last]
    #[arg(long, value_name = "N", value_parser = values::number, conflicts_with_all = ["at_us", "frames"])]
    step: Option<u64>,

    /// Draw a whole scenario as an animated SVG
    #[arg(long, conflicts_with_all = ["at_us", "frames", "step", "json", "scale", "ask"])]
    animate: bool,

    /// The width of a scenario's picture in pixels, such as 720 for a slide [default: an animation fits a phone]
    #[arg(long, value_name = "N", conflicts_with_all = ["at_us", "frames"], value_parser = values::within(*WIDTHS.start(), *WIDTHS.end()))]
    width: Option<u64>,

    /// Draw a series of moments, such as 0s..5s@30
    #[arg(long, value_name = "A..B@FPS", value_parser = frames)]
    frames: Option<Frames>,

    /// The file to write, or the folder for --frames [default: stdout]
    #[arg(short, long, value_name = "PATH", value_hint = ValueHint::AnyPath)]
    output: Option<String>,

    /// Replace a file that is not an earlier output of this command
    #[arg(long)]
    force: bool,

    /// The image format, if the name of the file does not give it
    #[arg(long, conflicts_with = "json")]
    format: Option<Format>,

    /// Pixels per SVG pixel, from 1 to 8; a GIF has 1 unless this is given [default: 2]
    #[arg(long, value_name = "N", value_parser = values::within(1, 8))]
    scale: Option<u64>,

    /// The colors; an animation has auto, which follows the reader, unless this is given [default: light]
    #[arg(long, value_parser = values::choice(THEMES))]
    theme: Option<ThemeChoice>,

    /// The view: stage, network, space-time, sequence, or a pane of the lab
    #[arg(long, value_name = "ID", default_value = "stage")]
    lens: String,

    /// Press a button of the pane; repeatable
    #[arg(long, value_name = "KEY=VALUE", value_parser = values::assignment)]
    ask: Vec<(String, String)>,

    /// Print the pane as JSON
    #[arg(long)]
    json: bool,

    #[arg(long, help = STRICT_HELP)]
    strict: bool,

    #[command(flatten)]
    options: RunOptions,

    /// Refuse moments after this time
    #[arg(long = "for", value_name = "TIME", value_parser = values::duration)]
    horizon_us: Option<u64>,
}

impl Args {
    const fn policy(&self) -> Policy {
        Policy::Check.or_strict(self.strict)
    }

    /// The file or folder to write. None means stdout.
    fn path(&self) -> Option<&str> {
        self.output.as_deref().filter(|&path| path != STANDARD_STREAM)
    }

    /// The kind of output: what the options ask for, or else what the file's name promises.
    fn content(&self) -> Content {
        let named = self.path().and_then(Content::of_name);
        let is_one_moment = self.at_us.is_some() || self.step.is_some();
        match (self.format, named) {
            _ if self.animate => Content::Figure,
            _ if self.json => Content::Json,
            (Some(Format::Png), _) | (None, Some(Content::Png)) => Content::Png,
            (Some(Format::Gif), _) | (None, Some(Content::Gif)) => Content::Gif,
            (_, Some(Content::Figure)) if !is_one_moment && self.frames.is_none() => Content::Figure,
            _ => Content::Svg,
        }
    }

    /// Fails if the ending of `-o` does not fit the output.
    fn check_output_name(&self) -> Result<(), Failure> {
        let content = self.content();
        let named = self.path().and_then(Content::of_name);
        let is_raster = matches!(named, Some(Content::Png | Content::Gif))
            || matches!(self.format, Some(Format::Png | Format::Gif));
        if self.animate && is_raster {
            return Err(Failure::input("--animate: writes SVG; for a GIF, leave it out and use -o story.gif"));
        }

        let Some(path) = self.path() else { return Ok(()) };
        if self.frames.is_some() && content != Content::Gif {
            if named.is_some() {
                return Err(Failure::Input(format!("-o: {path} names one file; --frames writes a folder, or a .gif")));
            }
        } else if !content.fits(path) {
            let is_still_as_figure = named == Some(Content::Figure) && content == Content::Svg;
            let hint = if is_still_as_figure { ", without .netsplit before it" } else { "" };
            let ending = content.ending();
            return Err(Failure::Input(format!("-o: {path} cannot hold {content}; end the name in {ending}{hint}")));
        }
        Ok(())
    }

    fn lens(&self, info: &'static LabInfo, stage: Picture) -> Result<Lens, Failure> {
        let subject = subject(info, &self.lens, stage)?;
        if self.json && !matches!(subject, Subject::Pane(_)) {
            return Err(Failure::input("--json: prints a pane as data; choose the pane with --lens"));
        }

        let mut ask = PaneQuery::default();
        for (key, value) in &self.ask {
            ask.args.insert(key.clone(), value.clone());
        }
        let theme = match self.theme {
            Some(ThemeChoice::Fixed(theme)) => theme,
            Some(ThemeChoice::Auto) => return Err(Failure::input("--theme: auto needs --animate")),
            None => Theme::Light,
        };
        Ok(Lens { subject, theme, ask })
    }
}

/// The moments of a clip.
#[derive(Clone)]
struct Frames {
    times_us: Vec<u64>,
    /// Frames per simulated second.
    rate: u64,
}

/// Parses `A..B@FPS`.
fn frames(text: &str) -> Result<Frames, String> {
    let read = || {
        let (range, rate) = text.split_once('@')?;
        let (from, to) = range.split_once("..")?;
        let (from_us, to_us, rate) = (parse_duration(from)?, parse_duration(to)?, rate.parse::<u64>().ok()?);
        (from_us < to_us && to_us <= TIME_US_MAX && (1..=1_000_000).contains(&rate)).then_some((from_us, to_us, rate))
    };
    let wrong = || format!("takes A..B@FPS with A before B, such as 0s..5s@30, not \"{text}\"");
    let (from_us, to_us, rate) = read().ok_or_else(wrong)?;
    let count = ((to_us - from_us) * rate).div_ceil(1_000_000);
    if count > FRAMES_MAX as u64 {
        return Err(format!("{text} is {count} frames; the limit is {FRAMES_MAX}"));
    }
    Ok(Frames { times_us: (0..count).map(|frame| from_us + frame * 1_000_000 / rate).collect(), rate })
}

pub fn run(args: &Args, out: &mut impl Write) -> Result<u8, Failure> {
    let writer = Writer::new(args.options.files().chain([args.run.as_str()]), args.force);
    let path = args.path().map(Path::new);
    if let Some(path) = path {
        writer.refuse_input(path)?;
    }
    args.check_output_name()?;

    match (args.content(), &args.frames, path) {
        (Content::Figure, _, Some(path)) => writer.write_figure(path, &animated_svg::draw(args)?, &args.run)?,
        (Content::Figure, _, None) => out.write_all(animated_svg::draw(args)?.as_bytes())?,
        (_, Some(_), _) if args.at_us.is_some() => {
            return Err(Failure::input("--frames: cannot be combined with --at; give one of them"));
        }
        (Content::Gif, _, Some(path)) => writer.write_picture(path, &draw_gif(args)?, Content::Gif)?,
        (Content::Gif, _, None) => return Err(Failure::input("-o: is missing; a GIF needs a file")),
        (content, Some(Frames { times_us, .. }), Some(folder)) => {
            let mut renderer = Renderer::new(args, None)?;
            check_horizon(args, "--frames", times_us.last().copied().unwrap_or_default())?;
            writer.write_frames(folder, times_us.len(), content, |frame| renderer.draw(times_us[frame]))?;
        }
        (_, Some(_), None) => return Err(Failure::input("-o: is missing; --frames needs a folder, not stdout")),
        (content, None, Some(path)) => writer.write_picture(path, &draw_moment(args)?, content)?,
        (Content::Png, None, None) if io::stdout().is_terminal() => {
            return Err(Failure::input("-o: is missing; a PNG is not written to a terminal"));
        }
        (_, None, None) => out.write_all(&draw_moment(args)?)?,
    }
    Ok(exit::OK)
}

/// The contents of the file for the moment of `--at`, or for a scenario's still.
fn draw_moment(args: &Args) -> Result<Vec<u8>, Failure> {
    let mut sheet = None;
    let mut still = None;
    if let Some((tour, plan)) = scenario(args)? {
        let mut stills = Still::of_story(&tour, &plan, args.step)?;
        sheet = draw_sheet(args, &tour, &stills)?;
        still = stills.pop();
    } else if args.width.is_some() {
        return Err(Failure::input(MISPLACED_WIDTH));
    }

    let at_us = still.as_ref().map(|still| still.time_us).or(args.at_us);
    let mut renderer = Renderer { sheet, ..Renderer::new(args, still)? };
    let at_us = at_us.ok_or_else(|| Failure::input(NO_MOMENT))?;
    check_horizon(args, "--at", at_us)?;
    renderer.draw(at_us)
}

/// The bytes of a GIF of a scenario, of `--frames`, or of the moment of `--at`.
fn draw_gif(args: &Args) -> Result<Vec<u8>, Failure> {
    if args.width.is_some() {
        return Err(Failure::input(MISPLACED_WIDTH));
    }
    let scale = args.scale.unwrap_or(1);
    if let Some((tour, plan)) = scenario(args)? {
        check_horizon(args, "--step", Still::of_step(&tour, &plan, args.step)?.time_us)?;
        let lens = args.lens(tour.run().entry.info, picture_of(&tour))?;
        return story::animate(&tour, &plan, args.step, &lens, scale);
    }

    let mut renderer = Renderer::new(args, None)?;
    let (option, frames) = match (&args.frames, args.at_us) {
        (Some(frames), _) => ("--frames", frames.clone()),
        (None, Some(at_us)) => ("--at", Frames { times_us: vec![at_us], rate: 1 }),
        (None, None) => {
            return Err(Failure::input(
                "--frames: a GIF needs a range and a file, such as --frames 0s..5s@25 -o clip.gif",
            ));
        }
    };
    check_horizon(args, option, frames.times_us.last().copied().unwrap_or_default())?;
    renderer.animate(&frames, scale)
}

/// The compiled input, if it is a scenario and no time is given.
fn scenario(args: &Args) -> Result<Option<(Tour, Plan)>, Failure> {
    if args.at_us.is_some() || args.frames.is_some() {
        return Ok(None);
    }
    let Some(text) = input::scenario(&args.run)? else {
        // Stdin cannot be read again to look for other errors.
        return if args.run == STANDARD_STREAM { Err(Failure::input(NO_MOMENT)) } else { Ok(None) };
    };
    compile(args, &text).map(Some)
}

/// Compiles a scenario, and reports its diagnostics.
fn compile(args: &Args, text: &str) -> Result<(Tour, Plan), Failure> {
    args.options.refuse_all()?;
    let (mut tour, mut diagnostics) = input::playable(&args.run, text, input::compile(&args.run, text)?)?;
    if let Some(scenario) = &tour.scenario {
        diagnostics.add_warnings(&scenario.still_warnings);
    }
    diagnostics.report(args.policy())?;
    if args.lens == Picture::Sequence.id() {
        scenario::show_sequence(&mut tour).map_err(|error| error.within("--lens"))?;
    } else if args.lens != "stage" {
        tour.steps.iter_mut().for_each(|step| step.reveal.sequence = None);
    }
    let plan = Plan::of(&tour).map_err(|error| input::in_file(&args.run, &error))?;
    Ok((tour, plan))
}

/// Reports the warnings about a still, and draws it if it has panels or a given width.
fn draw_sheet(args: &Args, tour: &Tour, stills: &[Still]) -> Result<Option<String>, Failure> {
    let lens = args.lens(tour.run().entry.info, picture_of(tour))?;
    if let (Subject::Stage(Picture::Sequence), [still]) = (lens.subject, stills) {
        let width = args.width.map(|width| width as f64);
        return Ok(Some(Still::draw_sequence(&still.play()?, lens.theme, width, None)));
    }
    if let ([still], None) = (stills, args.width) {
        if let Subject::Stage(view @ Picture::SpaceTime) = lens.subject {
            let mut session = still.play()?;
            still.freeze(&mut session, Some(view));
            report_warnings(args, still.warning(&session, Some(view), None).as_slice())?;
        }
        return Ok(None);
    }
    let Subject::Stage(view) = lens.subject else {
        if args.width.is_some() {
            return Err(Failure::input("--width: applies only to a view of the stage"));
        }
        let warning = format!("{} has no panels, so it shows the last marked step", args.lens);
        return report_warnings(args, &[warning]).map(|()| None);
    };

    let sheet = StillSheet::new(stills, Some(view), args.width)?;
    report_warnings(args, sheet.warning().as_slice())?;
    Ok(Some(sheet.svg(lens.theme, &tour.title)))
}

/// Prints the ways in which a picture falls short. With `--strict`, any of them is a failure.
fn report_warnings(args: &Args, warnings: &[String]) -> Result<(), Failure> {
    for warning in warnings {
        say(&format!("{}: warning: {warning}", input::name(&args.run)));
    }
    if args.strict && !warnings.is_empty() { Err(Failure::Reported) } else { Ok(()) }
}

fn check_horizon(args: &Args, option: &str, at_us: u64) -> Result<(), Failure> {
    if args.horizon_us.is_some_and(|horizon_us| at_us > horizon_us) {
        let time = values::format_duration(at_us);
        return Err(Failure::Input(format!("{option}: {time} lies beyond the end of the run that --for sets")));
    }
    Ok(())
}

/// Draws moments of one run.
struct Renderer {
    session: Session,
    /// Present if the picture is a step of a scenario.
    still: Option<Still>,
    /// The finished picture, if that still has panels or a given width.
    sheet: Option<String>,
    lens: Lens,
    json: bool,
    /// Present if the output is PNG.
    rasterizer: Option<png::Rasterizer>,
}

impl Renderer {
    fn new(args: &Args, still: Option<Still>) -> Result<Self, Failure> {
        let session = match &still {
            Some(still) => still.play()?,
            None => {
                let (run, origin) = args.options.run_with_origin(&args.run)?;
                origin.report(args.policy())?;
                origin.open(&run)?.with_display_names()
            }
        };
        let info = session.run_as_opened().entry.info;
        let lens = args.lens(info, session.reveal().picture(info.opening.picture))?;

        if args.scale.is_some() && matches!(args.content(), Content::Svg | Content::Json) {
            return Err(Failure::input("--scale: applies only to PNG and GIF output"));
        }
        let rasterizer = (args.content() == Content::Png).then(|| png::Rasterizer::new(args.scale.unwrap_or(2) as f32));
        Ok(Self { session, still, sheet: None, lens, json: args.json, rasterizer })
    }

    /// The contents of the file for a moment. Everything due at or before it has run.
    fn draw(&mut self, at_us: u64) -> Result<Vec<u8>, Failure> {
        let text = self.text(at_us)?;
        match &mut self.rasterizer {
            Some(rasterizer) => rasterizer.encode(&text),
            None => Ok(text.into_bytes()),
        }
    }

    /// The bytes of a GIF file.
    fn animate(&mut self, frames: &Frames, scale: u64) -> Result<Vec<u8>, Failure> {
        let mut rasterizer = png::Rasterizer::new(scale as f32);
        let first = rasterizer.draw(&self.text(frames.times_us[0])?)?;
        let mut clip = animation::Animation::new(first.width(), first.height())?;
        for (frame, &at_us) in (0..).zip(&frames.times_us) {
            let picture = rasterizer.draw(&self.text(at_us)?)?;
            clip.add(&picture, animation::delay_cs(frame, frames.rate))?;
        }
        clip.finish()
    }

    /// A moment as SVG, or as JSON.
    fn text(&mut self, at_us: u64) -> Result<String, Failure> {
        if let Some(sheet) = self.sheet.take() {
            return Ok(sheet);
        }
        self.session.seek(at_us);
        if let Some(still) = &self.still
            && !self.json
        {
            let view = if let Subject::Stage(view) = self.lens.subject { Some(view) } else { None };
            still.freeze(&mut self.session, view);
        }

        let Self { session, lens, .. } = &*self;
        Ok(match (lens.subject, &self.still) {
            (Subject::Stage(view), Some(still)) => still.draw(session, Some(view), lens.theme, None)?,
            (Subject::Stage(view), None) => picture::of(view, session, at_us as f64, lens.theme, None),
            (Subject::Pane(info), _) if self.json => format!("{}\n", serde_json::json!(lens.pane(session, info)?)),
            (Subject::Pane(info), Some(still)) => still.with_caption(&lens.draw_pane(session, info)?, session),
            (Subject::Pane(info), None) => lens.draw_pane(session, info)?,
        })
    }
}
