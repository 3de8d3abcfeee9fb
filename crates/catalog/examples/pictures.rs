//! Writes what the published page shows before its code is there, into the folder that it is given: for each lab its opening
//! moment, its plain opening if that differs, and its card, light and dark (`LAB-opening-light.svg`), and the home page's contents in `labs.json`,
//! `subjects.json`, `editors.json` and `pages.json`. `cargo xtask build` runs it.
//!
//! It is a program of its own because it needs every lab as native code, which a draft of the page does not wait for.

extern crate netsplit_catalog as catalog;

use std::error::Error;
use std::fs;
use std::path::PathBuf;

use catalog::Destination;
use lab::Entry;
use lab::InputError;
use lab::input::params::Shape;
use serde_json::json;
use session::{Run, picture};
use view::Theme;
use view::lens::LensKind;
use view::scene::Scene;

/// The lab's scene at its opening time, or an empty one if the lab has none.
fn opening_scene(entry: &'static Entry) -> Result<Scene, InputError> {
    let mut session = Run::of_opening(entry)?.open()?;
    let opening_us = session.opening_us();
    session.seek(opening_us);
    Ok(session.stage().scene.unwrap_or_default())
}

fn main() -> Result<(), Box<dyn Error>> {
    let out = PathBuf::from(std::env::args_os().nth(1).ok_or("expected the output folder as an argument")?);
    fs::create_dir_all(&out)?;
    let mut listing = Vec::new();
    for lab in catalog::catalog().iter() {
        let entry = lab.entry().map_err(|error| error.to_string())?;
        let info = entry.info;
        let has_plain = !info.plain_names.is_empty() || !info.plain_settings.is_empty();
        for theme in [Theme::Light, Theme::Dark] {
            let plain = has_plain.then(|| ("plain", picture::plain_opening(entry, theme)));
            for (what, picture) in [("opening", picture::opening(entry, theme)), ("card", picture::card(entry, theme))]
                .into_iter()
                .chain(plain)
            {
                let picture = picture.map_err(|error| format!("{}: {error}", info.id))?;
                fs::write(out.join(format!("{}-{what}-{}.svg", info.id, theme.name())), picture)?;
            }
        }
        let scene = opening_scene(entry).map_err(|error| format!("{}: {error}", info.id))?;
        let variant = catalog::opening_run(entry)?.variant;
        let invitation =
            if variant.kind == lab::VariantKind::Correct { info.prompt } else { (variant.title, variant.summary) };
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
        listing.push(json!({
            "id": info.id,
            "title": info.title,
            "aliases": info.aliases,
            "family": info.family,
            "summary": info.summary,
            "invitation": [invitation.0, invitation.1],
            "plainUnless": has_plain.then_some(catalog::address::AUTHORED_PARAMS),
            "stage": info.picture.id(),
            "headlines": scene.headlines.len(),
            "controls": controls,
            "editor": info.lenses.iter().any(|lens| matches!(lens, LensKind::Script | LensKind::System)),
        }));
    }
    fs::write(out.join("labs.json"), serde_json::to_string(&listing)?)?;
    let href = |destination| catalog::address::of(destination, &[]);
    let subjects = catalog::SUBJECTS.each_ref().map(|it| {
        let (play, read) = (href(it.destination()), href(Destination::Article(it.article)));
        json!({"title": it.title, "question": it.question, "picture": it.picture, "play": play, "read": read})
    });
    fs::write(out.join("subjects.json"), serde_json::to_string(&subjects)?)?;
    let editors = catalog::EDITORS.each_ref().map(|it| json!([it.title, it.detail, href(it.destination)]));
    fs::write(out.join("editors.json"), serde_json::to_string(&editors)?)?;
    let pages = catalog::Page::LISTS.map(|page| json!([page.id(), page.title()]));
    fs::write(out.join("pages.json"), serde_json::to_string(&pages)?)?;
    Ok(())
}
