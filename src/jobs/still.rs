//! Checks a figure, and draws its still picture or its animation. `packages/embed/still/draw.js` has the fields of the request and the answer.

mod animation;

use catalog::address::{self, StartupOptions};
use figures::animation::StillSheet;
use figures::still::Still;
use lab::InputError;
use lab::input::json;
use serde_json::{Value, json};
use session::LoadError;
use tours::figure::{FigurePlan, FigureScene, FigureSpec, FigureSubject};
use tours::{Plan, ScenarioPlan, Tour, TourError};
use view::{Picture, Theme};

use crate::loader::{load_code, load_compiler, load_diagram, load_toml_reader, read_tour};
use crate::platform::chunks;

/// Without a time, the picture is what the reader sees this long after the last command, in real µs.
const WATCHED_US: f64 = 5_000_000.0;

/// A request whose lab and tour have loaded.
pub struct Request {
    fields: Value,
    query: Vec<(String, String)>,
    options: StartupOptions,
    tour: Option<String>,
}

/// The error messages, one on each line.
pub struct Problems(pub String);

impl From<InputError> for Problems {
    fn from(error: InputError) -> Self {
        Self(error.to_string())
    }
}

impl From<TourError> for Problems {
    fn from(error: TourError) -> Self {
        Self(error.report("tour"))
    }
}

/// Reads a request, and loads what it needs.
pub async fn load(input: &str) -> Result<Request, Problems> {
    let (catalog, fields) = (catalog::catalog(), json::parse(input.as_bytes(), "not JSON")?);
    let pairs = fields["query"].as_object().into_iter().flatten();
    let query: Vec<_> =
        pairs.map(|(key, value)| (key.clone(), value.as_str().unwrap_or_default().to_owned())).collect();
    let fragment = fields["fragment"].as_str().unwrap_or_default();
    let options = address::read(&query, fragment);
    check(&options)?;
    let tour = if let Some(text) = fields["text"].as_str() {
        Some(text.to_owned())
    } else if tours::link::looks_like_tour(fragment) {
        Some(tours::link::decode(fragment)?)
    } else if let Some(id) = &options.tour {
        let entry = catalog.find_tour(id)?;
        chunks::fetch_tour(entry).await.map_err(Problems)?;
        entry.text().map(str::to_owned)
    } else {
        None
    };
    let lab = tour.as_deref().and_then(|text| scenario::lab_of(catalog, text)).unwrap_or(options.lab);
    load_code(lab).await.map_err(|LoadError(problem)| Problems(problem))?;
    let picture = options.picture.unwrap_or(lab.entry()?.info.opening.picture);
    let is_scenario = tour.as_deref().is_some_and(scenario::is_scenario);
    load_diagram(picture).await.map_err(|LoadError(problem)| Problems(problem))?;
    if is_scenario {
        // A still of the stage takes its arrows from the sequence diagram.
        load_diagram(Picture::Sequence).await.map_err(|LoadError(problem)| Problems(problem))?;
        load_compiler().await.map_err(|LoadError(problem)| Problems(problem))?;
    } else if tour.is_some() {
        load_toml_reader().await.map_err(|LoadError(problem)| Problems(problem))?;
    }
    Ok(Request { fields, query, options, tour })
}

/// A figure's still picture, and the time at which the figure begins.
struct Figure {
    still: Still,
    /// The steps of a scenario's still, if that is not a moment of the author's choice. `still` is the last of them.
    steps: Vec<Still>,
    start_us: u64,
}

/// Draws the picture, and returns it with the facts of its moment as JSON. For an animated SVG, it returns the source, and for
/// the text of a fence the readers' copy.
pub fn answer(mut request: Request) -> Result<String, Problems> {
    if let Some(svg) = request.fields["svg"].as_str() {
        return Ok(json!({"source": figures::animation::source_of(svg)?}).to_string());
    }
    if let Some(text) = request.fields["for_readers"].as_str() {
        return Ok(json!({"source": scenario::fence_for_readers(text)?}).to_string());
    }

    let mut compiled = request.tour.as_deref().map(read_tour).transpose()?;
    let Figure { mut still, steps, start_us } = match &mut compiled {
        Some(tour) => of_tour(&request, tour)?,
        None => of_run(&mut request)?,
    };
    let Request { fields, options, tour, .. } = &request;
    let info = still.run.entry.info;
    if let Some(unknown) = options.lenses.iter().flatten().find(|name| info.lens(name).is_none()) {
        let known: Vec<_> = info.capabilities.lenses.iter().map(|lens| lens.id()).collect();
        return Err(Problems(format!("lens: unknown lens {unknown}; expected one of {}", known.join(", "))));
    }
    still.time_us = fields["at_us"].as_u64().unwrap_or(still.time_us);
    if let Some(caption) = fields["caption"].as_str() {
        caption.clone_into(&mut still.caption);
    }
    let mut session = still.play()?;
    let digest = session.digest();

    let scenario = compiled.as_ref().and_then(|tour| tour.scenario.as_ref());
    let mut warnings = scenario.map(ScenarioPlan::still_warnings_json);
    let wants_animation = fields["animate"] == true;
    let animation =
        if wants_animation { animation::draw(&request, compiled.as_ref(), &still, start_us)? } else { None };
    let is_animated = animation.is_some();
    let svg = if let Some(animation) = animation {
        let about_whole_figure = animation.warnings.iter().map(|message| json!({"line": 0, "message": message}));
        warnings.get_or_insert_default().extend(about_whole_figure);
        animation.svg
    } else {
        // A poster's picture is the one that the live figure begins with.
        if fields["opening"] == true && steps.is_empty() {
            still.rewind_to_evidence(&mut session);
        } else if fields["at_us"].is_null() {
            still.freeze(&mut session, options.picture);
        }
        let theme = if options.theme == Some("dark") { Theme::Dark } else { Theme::Light };
        let size = fields["size"][0].as_f64().zip(fields["size"][1].as_f64());
        match (sheet(&request, &steps, size)?, &compiled) {
            (Some(sheet), Some(tour)) => {
                warnings.get_or_insert_default().extend(sheet.warning().map(|it| json!({"line": 0, "message": it})));
                sheet.svg(theme, &tour.title)
            }
            _ if still.reveal.sequence.is_some() && size.is_none() => {
                Still::draw_sequence(&session, theme, fields["width"].as_f64(), None)
            }
            _ => {
                if let Some(message) = still.warning(&session, options.picture, size) {
                    warnings.get_or_insert_default().push(json!({"line": 0, "message": message}));
                }
                still.draw(&session, options.picture, theme, size)?
            }
        }
    };

    let answer = json!({
        "svg": svg,
        "animated": is_animated,
        "caption": still.caption,
        "lab": info.id,
        "time_us": still.time_us,
        "digest": digest,
        "link": tour.as_deref().map(scenario::link).transpose()?,
        "scenario": scenario.map(ScenarioPlan::to_json),
        "warnings": warnings,
    });
    Ok(answer.to_string())
}

/// Draws a still that has panels or a given width. A poster has its `size`, and does without panels that do not fit into it.
fn sheet(request: &Request, steps: &[Still], size: Option<(f64, f64)>) -> Result<Option<StillSheet>, InputError> {
    // A figure that turns out to have no animation gets its usual still.
    let width = if request.fields["animate"] == true { None } else { request.fields["width"].as_u64() };
    match (steps.len(), width) {
        _ if steps.first().is_some_and(|step| step.reveal.sequence.is_some()) => {
            return figures::animation::check_width(width).map(|()| None);
        }
        (0, Some(_)) => {
            return Err(InputError::new("width", "applies only to a scenario's still, and to an animation"));
        }
        (0 | 1, None) => return Ok(None),
        _ => {}
    }

    let widths = figures::animation::WIDTHS;
    let room = size.map(|(width, _)| (width as u64).clamp(*widths.start(), *widths.end()));
    let sheet = StillSheet::new(steps, request.options.picture, room.or(width))?;
    Ok(size.is_none_or(|(_, height)| sheet.size().height <= height).then_some(sheet))
}

fn check(options: &StartupOptions) -> Result<(), Problems> {
    if options.problems.is_empty() { Ok(()) } else { Err(Problems(options.problems.join("\n"))) }
}

fn of_tour(Request { fields, query, .. }: &Request, tour: &mut Tour) -> Result<Figure, Problems> {
    for (id, name) in address::with_prefix(query, "name.") {
        tour.set_name(&id, &name)?;
    }
    let plan = Plan::of(tour)?;
    // A poster shows the opening, unless the author has chosen a picture.
    let has_marks = tour.scenario.as_ref().is_some_and(|it| !it.still_steps.is_empty()) && fields["step"].is_null();
    let is_opening = fields["opening"] == true && !has_marks;
    // Only a scenario plays on past its first step.
    let step = fields["step"].as_u64().or((is_opening || tour.scenario.is_none()).then_some(1));
    let mut steps = Still::of_story(tour, &plan, step)?;
    let mut still = steps[steps.len() - 1].clone();
    if is_opening || tour.scenario.is_none() || !fields["at_us"].is_null() {
        steps.clear();
    }
    let step_start_us = plan.stops[step.map_or(0, |number| number as usize - 1)].start_us;
    if is_opening {
        still.time_us = step_start_us;
    }
    // The picture has none of the figure's actions, but their errors are reported.
    let spec = FigureSpec::from_json(fields);
    FigurePlan::compile(&spec, FigureSubject::TourStep, still.run.clone())?;
    Ok(Figure { still, steps, start_us: spec.start_us.unwrap_or(step_start_us) })
}

fn of_run(Request { fields, options, .. }: &mut Request) -> Result<Figure, Problems> {
    let run = options.read_run()?;
    check(options)?;
    let spec = FigureSpec::from_json(fields);
    let subject = if options.linked { FigureSubject::Link } else { FigureSubject::Lab };
    let FigureScene { run, start_us, .. } = FigurePlan::compile(&spec, subject, run)?.opening;

    let time_us = if fields["opening"] == true || options.linked {
        start_us
    } else {
        let watched_us = WATCHED_US * options.speed.unwrap_or(run.entry.info.opening.speed);
        start_us.max(spec.last_command_us().unwrap_or(0)) + watched_us as u64
    };
    Ok(Figure { still: Still::of_run(run, time_us), steps: Vec::new(), start_us })
}
