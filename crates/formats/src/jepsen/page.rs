//! The JSON interface of the *Check a history* dialog: returns a verdict with one row per
//! operation, or a drawing of some rows.

use checkers::txn::Isolation;
use render::pane::{Draw, Shape, write_shape};
use serde_json::{Value, json};
use view::pane::{Axis, Block, Item, Lane, Lanes, Mark, Pattern, Span};

use super::describe::{self, State};
use super::explain::Explainer;
use super::objects::by_key;
use super::read::{self, Event, Operation, Outcome};
use super::verdict::{Evidence, History};
use super::{Format, Model, Options, Parsed, STATES_MAX, initial, parse};
use lab::error::InputError;

/// Handles a request. `{text, format, model, init, isolation, negative_balances}` checks a history,
/// detecting an empty format or model. `{lanes, from, lines, width}` draws rows.
pub fn answer(request: &str) -> Result<String, InputError> {
    let request = lab::json::parse(request.as_bytes(), "not JSON")?;
    match request["text"].as_str() {
        Some(text) => check(text, &request),
        None => Ok(draw(&request)),
    }
}

fn check(text: &str, request: &Value) -> Result<String, InputError> {
    let format = Format::ALL.into_iter().find(|&(name, _)| request["format"] == name).map(|(_, format)| format);
    let model = Model::ALL.into_iter().find(|&(name, _)| request["model"] == name).map(|(_, model)| model);
    let init = request["init"].as_str().filter(|text| !text.is_empty()).map(initial).unwrap_or_default();
    match parse(text, format, model)? {
        Parsed::Object(history) => linearize(&history, &init),
        Parsed::Workload(history) => {
            let levels = Isolation::ALL.into_iter().filter(|&(name, _)| request["isolation"] == name);
            let isolation = levels.map(|(_, level)| level).collect();
            let options = Options { init, isolation, negative_balances: request["negative_balances"] == true };
            Ok(history.judge(&options)?.to_json().to_string())
        }
    }
}

fn linearize(history: &History<'_>, init: &Value) -> Result<String, InputError> {
    let verdict = history.judge(init, STATES_MAX)?;
    let mut explainer = Explainer::new(history.object, init, STATES_MAX);

    let mut keys = by_key(&history.operations);
    let violated = verdict.evidence.as_ref().map(|evidence| evidence.key);
    if let Some(position) = violated {
        keys[..=position].rotate_right(1);
    }
    let event = verdict.evidence.as_ref().map_or(u32::MAX, |evidence| evidence.event);
    let mut parts = Vec::new();
    for (position, indices) in keys.iter().enumerate() {
        let operations = history.select(indices);
        let evidence = verdict.evidence.as_ref().filter(|_| position == 0);
        let order = match evidence {
            Some(evidence) => evidence.violation.order.clone(),
            None => verdict.report.linearizable.and_then(|_| explainer.order(&operations, event, None)),
        };
        parts.push(key_json(&operations, order.as_deref(), State::new(history.object, init), evidence));
    }
    let mut checked = verdict.to_json();
    checked["excerpt"] = verdict.excerpt.into();
    Ok(with_list(&checked, "parts", &parts))
}

/// Serializes an object with one extra list field whose items are already JSON text. As `Value`s, a
/// long history would take ten times the memory.
fn with_list(object: &Value, name: &str, items: &[String]) -> String {
    let object = object.to_string();
    format!("{},\"{name}\":[{}]}}", &object[..object.len() - 1], items.join(","))
}

/// Serializes one key: a row per operation, and the line of each event. A row's `from` and `until`
/// are indices into these events.
fn key_json(
    operations: &[Operation],
    order: Option<&[usize]>,
    mut state: State,
    evidence: Option<&Evidence>,
) -> String {
    let events = operations.iter().flat_map(|it| std::iter::once(&it.call).chain(&it.end));
    let events = sim::order::sorted_pairs(events.map(|event| (event.order, event.line as u32)));
    let position = |event: &Event| events.partition_point(|&(order, _)| order < event.order);
    let row = |index: usize| {
        let it = &operations[index];
        let outcome = match it.outcome {
            Outcome::Ok | Outcome::Mismatch => "ok",
            Outcome::Failed => "failed",
            Outcome::Unknown | Outcome::Unseen => "unknown",
        };
        let mut row = json!({
            "process": describe::process(it), "label": describe::label(it), "outcome": outcome,
            "from": position(&it.call), "until": it.end.as_ref().map_or(events.len(), position),
            "lines": [it.call.line, it.end.as_ref().map(|end| end.line)],
        });
        match evidence {
            Some(evidence) if evidence.index == index => row["role"] = "unexplained".into(),
            Some(evidence) if evidence.violation.conflict == Some(index) => row["role"] = "conflict".into(),
            _ => {}
        }
        row
    };
    let (mut rows, mut now) = (vec![String::new(); operations.len()], 0);
    for (rank, &index) in (1_u32..).zip(order.unwrap_or_default()) {
        let (operation, mut row) = (&operations[index], row(index));
        state.apply(operation);
        row["rank"] = rank.into();
        row["state"] = state.text().into();
        // Extend an operation that timed out to the point where it takes effect.
        now = position(&operation.call).max(now);
        if operation.end.as_ref().is_some_and(|end| position(end) <= now) {
            row["until"] = (now + 1).into();
        }
        rows[index] = row.to_string();
    }
    for (index, unordered) in rows.iter_mut().enumerate().filter(|(_, text)| text.is_empty()) {
        *unordered = row(index).to_string();
    }
    let key = operations.first().filter(|it| !it.key.is_null()).map(|it| describe::value(&it.key));
    let lines: Vec<u32> = events.iter().map(|&(_, line)| line).collect();
    with_list(&json!({"key": key, "ordered": order.map(<[usize]>::len), "lines": lines}), "rows", &rows)
}

fn span(row: &Value) -> Span {
    let (label, rank) = (row["label"].as_str().unwrap_or_default(), row["rank"].as_u64());
    let item = Item::new(rank.map_or_else(|| label.to_owned(), |rank| format!("{rank}. {label}"))).hue(rank.map(|_| 0));
    let item = match (row["role"].as_str(), row["outcome"].as_str()) {
        (Some("unexplained"), _) => item.hue(None).pattern(Pattern::Fault).mark(Some(Mark::No)),
        (Some(_), _) => item.pattern(Pattern::Fault),
        (_, Some("failed")) => item.pattern(Pattern::Off),
        (_, Some("unknown")) => item.pattern(Pattern::Tentative),
        _ => item,
    };
    let from = row["from"].as_u64().unwrap_or(0);
    Span { item: item.full(from.to_string()), from, until: row["until"].as_u64() }
}

/// Draws lanes of rows as SVG, starting at event `from`. `lines` holds the line of each visible
/// event. Each row's group has a `data-from` attribute.
fn draw(request: &Value) -> String {
    let list = |value| read::items(value).unwrap_or_default();
    let lane = |rows| {
        let spans = list(rows).iter().map(span).collect();
        Lane { head: Item::new(rows[0]["process"].as_str().unwrap_or_default()), spans, ..Lane::default() }
    };
    let (from, lines) = (request["from"].as_u64().unwrap_or(0), list(&request["lines"]));
    let (until, lanes) = (from + lines.len() as u64, list(&request["lanes"]).iter().map(lane).collect());
    let block = Block::Lanes(Lanes { axis: Axis::Order, from, until, lanes, ..Lanes::default() });
    let drawing = block.draw(request["width"].as_f64().unwrap_or(0.0));
    let (width, height) = (drawing.width as u32, drawing.height as u32);
    let mut svg = format!("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\">");
    for mut part in drawing.parts {
        // The axis counts events, but users look for line numbers.
        if let (None, Some(Shape::Text { text, .. })) = (&part.item, part.shapes.last_mut()) {
            let line = text.parse().ok().and_then(|event: u64| lines.get(event.checked_sub(from)? as usize));
            *text = line.map(Value::to_string).unwrap_or_default();
        }
        svg += &format!("<g data-from=\"{}\">", part.item.and_then(|item| item.full).unwrap_or_default());
        part.shapes.iter().for_each(|shape| write_shape(&mut svg, shape));
        svg += "</g>";
    }
    svg + "</svg>"
}
