//! Finds a lab's settings, and reads their values.

use lab::info::LabInfo;
use lab::input::params::{ParamInfo, Setting};

use crate::parse::syntax::Action;
use crate::parse::token::{Words, locate, text};
use crate::problem::Problem;
use crate::story::action::Settings;
use crate::words::{self, is_listed, kebab, unquoted};

/// Finds a setting by its key, its title, or one of the lab's words for it.
pub fn find_param(info: &'static LabInfo, name: &str) -> Option<&'static ParamInfo> {
    let key = info.scenario.setting_words.iter().find(|(words, _)| is_listed(words, name)).map_or(name, |(_, own)| own);
    let by_key = [key, &format!("{key}-ms")].into_iter().find_map(|key| info.params.iter().find(|it| it.key == key));
    by_key.or_else(|| info.params.iter().find(|it| kebab(it.short_title()) == name))
}

pub fn param(info: &'static LabInfo, name: &str) -> Result<&'static ParamInfo, Problem> {
    let key = kebab(name);
    let unknown = || Problem::unknown("setting", &key, &info.params.iter().map(|it| it.key).collect::<Vec<_>>());
    find_param(info, &key).ok_or_else(unknown)
}

/// Reads a value, which may have its unit: `40ms`, `2s`, `10%`.
pub fn value(param: &ParamInfo, text: &str) -> Result<Setting, Problem> {
    let text = unquoted(text.trim()).to_lowercase();
    let text = match words::duration(&text) {
        Some(us) if param.unit == "ms" && us.is_multiple_of(1_000) => (us / 1_000).to_string(),
        _ if is_listed("true|yes", &text) && param.kind() == "switch" => "on".to_owned(),
        _ if is_listed("false|no", &text) && param.kind() == "switch" => "off".to_owned(),
        _ if param.unit == "%" => text.trim_end_matches(['%', ' ']).to_owned(),
        _ => text.replace(' ', "-"),
    };
    param.parse(&text).map_err(|error| Problem::new(format!("{}: {}", param.key, error.problem)))
}

/// The settings of `set`, `enable` or `disable`.
pub fn of_action(info: &'static LabInfo, action: &Action<'_>) -> Option<Result<Settings, Problem>> {
    let assign = |key: Words<'_>, written: &str, place: Words<'_>| {
        let param = param(info, &text(key)).map_err(|problem| locate(problem, key))?;
        Ok((param, value(param, written).map_err(|problem| locate(problem, place))?))
    };
    match action {
        Action::Set(assignments) => {
            Some(assignments.iter().map(|it| assign(it.key, &text(it.value), it.value)).collect())
        }
        Action::Switch(key, is_on) => Some(assign(key, if *is_on { "on" } else { "off" }, key).map(|it| vec![it])),
        _ => None,
    }
}
