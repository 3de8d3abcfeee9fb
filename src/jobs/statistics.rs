//! The wasm half of the add-on `statistics`: it lists a lab's experiments, measures seeds, and summarizes and draws the results.
//! It keeps no state, so the worker can measure while the page draws.

use lab::InputError;
use lab::input::json;
use render::diagrams::pane::Draw;
use render::output::pane::inline_svg;
use search::distribution::Distribution;
use search::experiment::{self, SEEDS_MAX};
use serde_json::Value;
use view::pane::{Block, Cdf, CdfCurve, Histogram, Scale};

/// Answers a request; both are JSON.
pub fn answer(request: &str) -> Result<String, InputError> {
    let request = json::parse(request.as_bytes(), "not JSON")?;
    let answer = match text(&request["do"]) {
        "list" => experiments(text(&request["lab"])),
        "measure" => measure(&request)?,
        "draw" => draw(&request),
        _ => return Err(InputError::expected("do", "list, measure or draw", &request["do"])),
    };
    Ok(answer.to_string())
}

/// `[id, text]` for each experiment of a lab.
fn experiments(lab: &str) -> Value {
    let files = catalog::EXPERIMENTS.iter().filter(|file| file.lab == lab);
    files.map(|file| Value::Array(vec![file.id.into(), file.text.into()])).collect()
}

/// For each curve of `experiment`, `[value, violated]` for each of its seeds in `from..to`.
fn measure(request: &Value) -> Result<Value, InputError> {
    let (from, to) = (count(&request["from"]), count(&request["to"]));
    let mut curves = Vec::new();
    for curve in experiment::curves(catalog::catalog(), &request["experiment"])? {
        let mut samples = Vec::new();
        for seed in from..to.min(curve.seeds) {
            let sample = curve.sample(seed)?;
            samples.push(Value::Array(vec![sample.value.into(), sample.violated.into()]));
        }
        curves.push(Value::Array(samples));
    }
    Ok(Value::Array(curves))
}

/// `[summaries, cdf, histogram]` of a plot whose curves have `counts`. The pictures are SVG; only a single curve has a histogram.
fn draw(plot: &Value) -> Value {
    let mut cdf = Cdf {
        caption: "Cumulative share of seeds".into(),
        axis: text(&plot["axis"]).into(),
        decimals: count(&plot["decimals"]).min(6) as u8,
        scale: if plot["log"] == true { Scale::Log } else { Scale::Linear },
        reach: plot["range"][0].as_i64().zip(plot["range"][1].as_i64()),
        curves: Vec::new(),
    };
    let mut summaries = Vec::new();
    for curve in list(&plot["curves"]) {
        let mut found = Distribution::default();
        for pair in list(&curve["counts"]) {
            found.add(pair[0].as_u64(), count(&pair[1]));
        }
        summaries.push(found.summary());
        let signed = |&(value, count): &(u64, u64)| (i64::try_from(value).unwrap_or(i64::MAX), count);
        cdf.curves.push(CdfCurve {
            label: text(&curve["label"]).into(),
            counts: found.histogram.iter().map(signed).collect(),
            total: found.count(),
            reference: curve["paper"]["p50"].as_i64(),
        });
    }
    let width = count(&plot["width"]) as f64;
    let mut answer = vec![Value::Array(summaries), inline_svg(&cdf.draw(width)).into()];
    if let [only] = &cdf.curves[..] {
        let histogram = Histogram {
            caption: format!("Seeds by value: {}", cdf.axis),
            decimals: cdf.decimals,
            buckets: only.counts.iter().map(|&(value, count)| (value, value.saturating_add(1), count)).collect(),
            ..Histogram::default()
        };
        answer.push(inline_svg(&Block::Histogram(histogram).draw(width)).into());
    }
    Value::Array(answer)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn count(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0).min(SEEDS_MAX)
}
