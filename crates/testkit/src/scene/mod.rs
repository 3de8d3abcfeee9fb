//! Checks that a lab's scene can be drawn well, and saves pictures of it.
//!
//! ```text
//! testkit::scene::check(&mut scenario.session_at_ms(0), 5_000_000);
//! testkit::scene::save(&scenario.session_at_ms(1_200), "blocked");
//! ```
//!
//! `check` plays on at five stage sizes, and fails on overlap, clipping, missing or shortened text, or a layout that
//! moves. The catalog also audits every tour step, at the sizes in `fixtures/stage-sizes.json`.

mod blank;
mod queries;

pub use blank::BlankScene;
pub use queries::*;

use render::output::audit;
use render::output::svg;
use render::{Arranger, Rect, Viewport};
use session::{Session, picture};
use view::Theme;

/// The number of moments that [`check`] looks at.
const MOMENTS: u64 = 40;

/// Plays on until a time, and checks the scene at several window sizes on the way.
///
/// # Panics
///
/// If something overlaps, is clipped or is shortened, or if a node moves although none was added, removed, dragged or cut off.
pub fn check(session: &mut Session, until_us: u64) {
    let problems = problems(session, until_us, MOMENTS);
    assert!(problems.is_empty(), "the scene has faults:\n{}", problems.join("\n"));
}

/// Like [`check`], for a given number of moments. It returns the first occurrence of each fault.
pub fn problems(session: &mut Session, until_us: u64, moments: u64) -> Vec<String> {
    let from_us = session.time_us();
    let mut windows = audit::VIEWPORTS.map(|viewport| (viewport, Arranger::default(), Vec::<Rect>::new()));
    let mut found: Vec<(String, String)> = Vec::new();
    let mut cluster = None;
    for moment in 0..=moments {
        session.seek(from_us + until_us.saturating_sub(from_us) * moment / moments);
        let stage = session.stage();
        let nodes: Vec<_> = stage.nodes.iter().map(|node| (node.id.clone(), node.position)).collect();
        let now = (nodes, stage.sides.clone(), session.distance_us() > 0);
        let is_same_cluster = cluster.as_ref() == Some(&now);
        cluster = Some(now);
        for (viewport, arranger, slots) in &mut windows {
            let mut stage = stage.clone();
            let layout = arranger.arrange(&mut stage, *viewport).expect("the lab has a scene");
            let mut faults = audit::problems(&stage, &layout);
            let dropped = (0..stage.scene.as_ref().map_or(0, |it| it.board.len())).find(|&it| !layout.shows_part(it));
            if let Some(part) = dropped.filter(|_| *viewport == audit::VIEWPORTS[0]) {
                faults.push(format!("a desktop has no room for part {part} of the board"));
            }
            let before = std::mem::replace(slots, (0..stage.nodes.len()).map(|node| layout.slot(node)).collect());
            if is_same_cluster && before != *slots {
                faults.push("the layout moves".to_owned());
            }
            let place = format!("at {} µs in {} × {}", stage.time_us, viewport.width, viewport.height);
            faults.retain(|fault| !found.iter().any(|(known, _)| known == fault));
            found.extend(faults.into_iter().map(|fault| (fault, place.clone())));
        }
    }
    found.into_iter().map(|(fault, place)| format!("{fault} {place}")).collect()
}

/// Writes the stage as `NAME.desktop.svg`, `NAME.phone.svg` and `NAME.dark.svg` into the folder `$NETSPLIT_SCENES`. Without that
/// variable it does nothing.
///
/// # Panics
///
/// If the files cannot be written.
pub fn save(session: &Session, name: &str) {
    let Some(folder) = std::env::var_os("NETSPLIT_SCENES").map(std::path::PathBuf::from) else { return };
    std::fs::create_dir_all(&folder).expect("the folder for scenes can be created");
    let (desktop, phone) = (Viewport::new(972.0, 620.0), Viewport::new(390.0, 540.0));
    let time_us = session.time_us() as f64;
    for (suffix, viewport, theme) in
        [("desktop", desktop, Theme::Light), ("phone", phone, Theme::Light), ("dark", desktop, Theme::Dark)]
    {
        let title = picture::title(session, time_us);
        let text = svg::picture(session.stage(), viewport, svg::Caption::Shown, time_us, theme, &title);
        std::fs::write(folder.join(format!("{name}.{suffix}.svg")), text).expect("a scene can be written");
    }
}
