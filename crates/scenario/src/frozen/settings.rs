//! Settings without `set` or without `=`.

use lab::info::LabInfo;
use lab::input::params::{ParamInfo, Setting};

use crate::problem::Problem;
use crate::resolve::settings::{find_param, param, value};
use crate::story::action::Settings;
use crate::story::request::Request;
use crate::words::{after, after_any, kebab, splits};

/// Reads `use round-robin`, `threshold 3` or `W=2`, unless the statement is about something else.
pub fn statement(info: &'static LabInfo, statement: &str) -> Option<Result<Settings, Problem>> {
    let chosen = || {
        let text = after_any(statement, &["use", "choose", "switch to", "enable"])?;
        // A noun may follow the choice: `async replication`.
        let choices = [text, text.rsplit_once(' ').map_or(text, |(choice, _)| choice)].map(kebab);
        let listed = choices.iter().find_map(|choice| {
            let param = info.params.iter().find(|param| param.choices().iter().any(|(word, _)| word == choice))?;
            Some(list(info, &format!("{}={choice}", param.key)))
        });
        list(info, &format!("{text}=on")).ok().map(Ok).or(listed)
    };
    let switched =
        |verbs: &[&str], value: &str| after_any(statement, verbs).map(|key| list(info, &format!("{key}={value}")));
    let is_other_line = after_any(statement, &["clients", "servers", "nodes", "variant", "seed", "title", "traffic"])
        .is_some()
        || Request::with_verb(info, statement, None).is_some();
    let bare = || if is_other_line && !statement.contains('=') { None } else { list(info, statement).ok().map(Ok) };

    after(statement, "set")
        .map(|text| list(info, text))
        .or_else(chosen)
        .or_else(|| switched(&["enable", "turn on"], "on"))
        .or_else(|| switched(&["disable", "turn off"], "off"))
        .or_else(bare)
}

/// Reads `N=3 W=1` or `W=2 and R=2`.
pub fn list(info: &'static LabInfo, text: &str) -> Result<Settings, Problem> {
    let text = text.replace(" and ", ",").replace(" = ", "=");
    let is_spaced = text.split(' ').all(|item| item.contains('='));
    let items = text.split(|it| it == ',' || is_spaced && it == ' ').filter(|item| !item.is_empty() || text.is_empty());
    items.map(|item| one(info, item.trim())).collect()
}

/// Reads `latency to 40ms`.
fn one(info: &'static LabInfo, text: &str) -> Result<(&'static ParamInfo, Setting), Problem> {
    let parts = text.split_once('=').or_else(|| splits(text, " to ").pop());
    let spaced = || splits(text, " ").into_iter().rfind(|(key, _)| find_param(info, &kebab(key)).is_some());
    let parts = parts.or_else(spaced).or_else(|| text.split_once(' '));
    let (key, written) = parts.ok_or_else(|| Problem::new("a setting needs a value: `set latency-ms = 40`"))?;
    let param = param(info, key)?;
    Ok((param, value(param, written)?))
}
