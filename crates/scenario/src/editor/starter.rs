//! The scenario with which a lab opens in the editor.

use lab::input::params::ParamInfo;
use session::{Catalog, Run};

use super::outline::Outline;
use crate::compile::check;
use crate::print;
use crate::resolve::operation;

/// A short story with a run's servers, variant and changed settings. An unchanged lab opens with its `written` story, whose
/// captions and claims may not hold for other settings.
#[must_use]
pub fn starter(catalog: &Catalog, run: &Run, written: Option<&str>) -> String {
    let id = run.entry.info.id;
    let bare = format!("{id}\n");
    let Some(outline) = Outline::of_run(Run { commands: Vec::new(), end: None, ..run.clone() }) else { return bare };
    let changes = changes(&outline);
    if !run.sites().is_empty() {
        return with_sites(&outline, &changes);
    }
    if changes.is_empty()
        && let Some(story) = written
    {
        return story.to_owned();
    }

    // The names already give the number of servers.
    let size = format!("set {} ", run.entry.info.scenario.size);
    let setup: String = changes.into_iter().filter(|line| !line.starts_with(&size)).collect();
    let headers = [format!("{id}: {}\n{setup}", outline.servers().join(", ")), format!("{bare}{setup}")];
    let mut texts = headers
        .iter()
        .filter_map(|header| Some(stories(&Outline::read(catalog, header)?).map(|story| format!("{header}{story}"))))
        .flatten();
    texts.find(|text| check(catalog, text).diagnostics.is_empty()).unwrap_or(bare)
}

/// A story in which the site with the most servers fails.
fn with_sites(outline: &Outline, changes: &[String]) -> String {
    let (info, sites) = (outline.run.entry.info, outline.run.sites());
    // The sites imply some settings, and a story has no traffic.
    let mut implied = outline.run.clone();
    let _ = implied.apply_site_settings(&[]);
    let is_implied = |param: &&ParamInfo| {
        let is_usual = info.capabilities.sites.is_some_and(|it| it.settings.iter().any(|(key, _)| *key == param.key))
            && implied.settings.get(&[], param) == outline.run.settings.get(&[], param);
        is_usual
            || info.scenario.traffic.contains(&param.key)
            || sites.fixed_setting(param.key, info.scenario.size).is_some()
    };
    let left_out: Vec<String> = info.params.iter().filter(is_implied).map(|it| format!("set {} ", it.key)).collect();
    let changes = changes.iter().filter(|line| !left_out.iter().any(|start| line.starts_with(start)));

    let largest = sites.list().iter().rev().max_by_key(|site| site.servers.len()).map_or("", |site| &site.name);
    format!(
        "{}: {}\n{}{}show survival table\ncrash {}, then wait 2s\n",
        info.id,
        outline.servers().join(", "),
        super::sites::set_up(outline),
        changes.cloned().collect::<String>(),
        print::name(largest),
    )
}

/// The set-up lines for everything in which a run differs from its lab's opening.
fn changes(outline: &Outline) -> Vec<String> {
    let (run, mut lines) = (&outline.run, Vec::new());
    let Ok(opening) = Run::of_opening(run.entry) else { return lines };
    if run.variant.id != opening.variant.id {
        lines.push(format!("variant {}\n", run.variant.id));
    }
    if run.seed != opening.seed {
        lines.push(format!("seed {}\n", run.seed));
    }
    for param in run.entry.info.params.iter().filter(|param| run.settings.has(param)) {
        if opening.settings.get(&[], param) != run.settings.get(&[], param) {
            lines.push(format!("set {} = {}\n", param.key, outline.value(param)));
        }
    }
    lines
}

/// Stories that may suit a lab, best first.
fn stories(outline: &Outline) -> [String; 3] {
    let request = outline.run.entry.info.ops.first().map(|op| format!("{}\n", operation::example(op, &outline.cast)));
    let outage = outline
        .servers()
        .last()
        .map(|name| format!("crash {name}: {name} goes down.\nrestart {name}: It comes back.\n"));
    let (request, outage) = (request.unwrap_or_default(), outage.unwrap_or_default());
    [format!("{request}{outage}"), outage, request]
}
