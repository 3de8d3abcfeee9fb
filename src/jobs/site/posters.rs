//! The files that the published page shows before its code arrives: each lab's posters, and the home page's lists.

use catalog::Destination;
use figures::animation::{self, Options, Storyboard};
use figures::still::Still;
use lab::input::params::Shape;
use lab::{Entry, InputError, LabInfo};
use serde_json::{Value, json};
use session::{LabListing, Run, picture};
use tours::{Plan, Tour};
use view::Theme;
use view::lens::LensKind;

use super::{Files, text};

/// The stages that the home page's animation is laid out for, in pixels: those of common laptops, tablets and phones.
const HOME_STAGES: [(u16, u16); 9] =
    [(860, 425), (860, 385), (860, 335), (690, 390), (590, 240), (390, 420), (390, 360), (390, 305), (360, 290)];
/// Its length at the lab's speed. It is longer than a slow download.
const HOME_SECONDS: f64 = 12.0;

pub fn draw_all() -> Result<Files, String> {
    let mut files = Files::new();
    let mut labs = Vec::new();
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().map_err(text)?;
        let in_lab = |error| format!("{}: {error}", entry.info.id);
        add_posters(&mut files, entry).map_err(in_lab)?;
        labs.push(describe(lab, entry).map_err(text).map_err(in_lab)?);
    }

    add_home_animations(&mut files).map_err(|error| format!("the home page's animation: {error}"))?;
    files.insert("labs.json".into(), Value::Array(labs).to_string().into());
    add_home_lists(&mut files);
    Ok(files)
}

const fn has_plain_opening(info: &LabInfo) -> bool {
    !info.opening.names.is_empty()
}

/// Adds a lab's opening, its card and any plain opening, with names such as `paxos-opening-light.svg`.
fn add_posters(files: &mut Files, entry: &'static Entry) -> Result<(), String> {
    let story = starter_story(entry)?;
    let plan = Plan::of(&story).map_err(text)?;
    for theme in [Theme::Light, Theme::Dark] {
        let name = |kind| format!("{}-{kind}-{}.svg", entry.info.id, theme.name());
        files.insert(name("opening"), picture::opening(entry, theme).map_err(text)?.into());
        files.insert(name("card"), Still::thumbnail(&story, &plan, theme).map_err(text)?.into());
        if has_plain_opening(entry.info) {
            files.insert(name("plain"), picture::plain_opening(entry, theme).map_err(text)?.into());
        }
    }
    Ok(())
}

/// Compiles a lab's starter story. It goes through the editor's split point, which keeps the stories out of this chunk.
fn starter_story(entry: &Entry) -> Result<Tour, String> {
    let ask_editor = crate::jobs::editor_runner().get().ok_or("the editor's code has not loaded")?;
    let answer = ask_editor(&json!({"ask": "starter", "lab": entry.info.id}).to_string()).map_err(text)?;
    let source = lab::input::json::parse(answer.as_bytes(), "not JSON").map_err(text)?;
    crate::loader::read_tour(source.as_str().unwrap_or_default()).map_err(text)
}

/// Adds the beginning of the home page's run as an animation for each stage, such as `raft-election-plain-860x425.svg`.
fn add_home_animations(files: &mut Files) -> Result<(), InputError> {
    let run = catalog::address::read(&[], "").read_run()?;
    let id = run.entry.info.id;
    let start_us = run.open()?.opening_us();
    let end_us = start_us + (HOME_SECONDS * run.entry.info.opening.speed * 1e6) as u64;
    let storyboard = Storyboard::of_range(Still::of_run(run, end_us), start_us..end_us, None)?;

    for (width, height) in HOME_STAGES {
        let options = Options { width: Some(width.into()), height: Some(height.into()), ..Options::default() };
        files.insert(format!("{id}-plain-{width}x{height}.svg"), animation::draw(&storyboard, "", options)?.svg.into());
    }
    files.insert("home-stages.json".into(), json!(HOME_STAGES).to_string().into());
    Ok(())
}

/// Describes a lab's first screen, for `assets/first.js`.
fn describe(lab: &LabListing, entry: &'static Entry) -> Result<Value, InputError> {
    let info = entry.info;
    let mut session = Run::of_opening(entry)?.open()?;
    session.seek(session.opening_us());
    let scene = session.stage().scene.unwrap_or_default();

    let variant = catalog::opening_run(entry)?.variant;
    let (title, text) =
        if variant.kind == lab::VariantKind::Correct { info.guide.prompt } else { (variant.title, variant.summary) };

    let mut controls = Vec::new();
    for control in &scene.controls {
        let Some(param) = info.params.iter().find(|param| param.key == control.key) else { continue };
        let kind = match param.shape {
            Shape::Number | Shape::Range => "slider",
            Shape::Switch => "switch",
            Shape::Choice(_) => "menu",
        };
        controls.push([control.label, kind]);
    }

    Ok(json!({
        "id": info.id,
        "title": info.title,
        "aliases": info.listing.aliases,
        "family": info.listing.family,
        "question": lab.family.question,
        "summary": info.listing.summary,
        "bugs": lab.card.bugs,
        "invitation": [title, text],
        "plainUnless": has_plain_opening(info).then_some(catalog::address::AUTHORED_PARAMS),
        "stage": info.opening.picture.id(),
        "headlines": scene.headlines.len(),
        "controls": controls,
        "editor": info.capabilities.lenses.iter().any(|lens| matches!(lens, LensKind::Script | LensKind::System)),
    }))
}

fn add_home_lists(files: &mut Files) {
    let href = |destination| catalog::address::of(destination, &[]);
    let subjects = catalog::SUBJECTS.each_ref().map(|it| {
        let (play, read) = (href(it.destination()), href(Destination::Article(it.article)));
        json!({"title": it.title, "question": it.question, "picture": it.picture, "play": play, "read": read})
    });
    files.insert("subjects.json".into(), json!(subjects).to_string().into());

    let editors = catalog::EDITORS.each_ref().map(|it| json!([it.title, it.detail, href(it.destination)]));
    files.insert("editors.json".into(), json!(editors).to_string().into());

    let pages = catalog::Page::LISTS.map(|page| json!([page.id(), page.title()]));
    files.insert("pages.json".into(), json!(pages).to_string().into());
}
