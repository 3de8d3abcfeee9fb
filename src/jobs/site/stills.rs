//! Draws the stills of the site's articles and tours. `xtask/src/site/stills.mjs` has the fields of a job.
//!
//! Each job gives `FILE.svg` and `FILE-narrow.svg`, which follow the reader's color scheme.

use catalog::address;
use figures::still::Still;
use render::layout::reveal::Reveal;
use render::output::svg::with_both_themes;
use serde_json::Value;
use session::{Run, picture};
use tours::{Plan, Tour};
use view::Theme;

use super::{Files, text};

/// The suffix and size of each file, in pixels.
const SIZES: [(&str, (f64, f64)); 2] = [("", (880.0, 500.0)), ("-narrow", (360.0, 480.0))];

/// A moment to draw. Without a time, it is the lab's opening.
struct Moment {
    run: Run,
    at_us: Option<u64>,
    reveal: Reveal,
}

struct Batch {
    /// The latest built-in tour, which the next job probably needs too.
    planned: Option<(Tour, Plan)>,
    files: Files,
}

pub fn draw_all(jobs: &[Value]) -> Result<Files, String> {
    let mut batch = Batch { planned: None, files: Files::new() };
    for job in jobs {
        let file = job["file"].as_str().ok_or("a still needs a file name")?;
        batch.draw(job, file).map_err(|error| format!("{file}: {error}"))?;
    }
    Ok(batch.files)
}

impl Batch {
    fn draw(&mut self, job: &Value, file: &str) -> Result<(), String> {
        let mut query = Vec::new();
        for (key, value) in job["query"].as_object().into_iter().flatten() {
            query.push((key.clone(), value.as_str().map_or_else(|| value.to_string(), str::to_owned)));
        }
        let mut options = address::read(&query, "");

        let moment = if let Some(tour) = job["tour"].as_str() {
            self.in_tour(tour, job, &query)?
        } else {
            let mut run = options.read_run().map_err(text)?;
            if !job["commands"].is_null() {
                run.set_commands(&job["commands"]).map_err(text)?;
            }
            Moment { run, at_us: job["at_us"].as_u64(), reveal: Reveal::default() }
        };
        if let Some(problem) = options.problems.pop() {
            return Err(problem);
        }

        let mut session = moment.run.open().map_err(text)?.with_display_names();
        let at_us = moment.at_us.unwrap_or(session.opening_us());
        session.set_reveal(moment.reveal);
        session.seek(at_us);

        let view = options.picture.unwrap_or(session.reveal().picture(moment.run.entry.info.opening.picture));
        for (suffix, size) in SIZES {
            let svg = picture::of(view, &session, at_us as f64, Theme::Light, Some(size));
            self.files.insert(format!("{file}{suffix}.svg"), with_both_themes(&svg).into());
        }
        Ok(())
    }

    /// The end of a built-in tour's step, unless the job gives a time.
    fn in_tour(&mut self, id: &str, job: &Value, query: &[(String, String)]) -> Result<Moment, String> {
        let planned = match self.planned.take() {
            Some((tour, plan)) if tour.id == id => (tour, plan),
            _ => plan_tour(id)?,
        };
        let (tour, plan) = self.planned.insert(planned);
        let Still { mut run, time_us, reveal, .. } =
            Still::of_step(tour, plan, job["step"].as_u64().or(Some(1))).map_err(text)?;

        for (node, name) in address::with_prefix(query, "name.") {
            run.set_name(&node, &name).map_err(text)?;
        }
        Ok(Moment { run, at_us: job["at_us"].as_u64().or(Some(time_us)), reveal })
    }
}

fn plan_tour(id: &str) -> Result<(Tour, Plan), String> {
    let source = catalog::catalog().find_tour(id).map_err(text)?.text().unwrap_or_default();
    let tour = Tour::read(catalog::catalog(), source).map_err(text)?;
    let plan = Plan::of(&tour).map_err(text)?;
    Ok((tour, plan))
}
